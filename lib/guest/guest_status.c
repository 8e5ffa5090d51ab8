// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * guest_status: reads the file that libvirt's daemon keeps of a guest, without an XML library, and
 * finds out whether a daemon keeps it.
 */
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "base/hash.h"
#include "base/process.h"
#include "guest_status.h"

/* How much of a file is read: that element is in its first lines. */
#define DOMAIN_STATUS_MAX 4096

/* What has not been read yet of a text. */
struct rest {
	const char *at, *end;
};

static bool starts_with(const struct rest *rest, const char *words)
{
	size_t length = strlen(words);

	return (size_t)(rest->end - rest->at) >= length && memcmp(rest->at, words, length) == 0;
}

static bool is_blank(char c)
{
	return c == ' ' || c == '\t' || c == '\n' || c == '\r';
}

/* True if there were blanks. */
static bool skip_blanks(struct rest *rest)
{
	const char *begin = rest->at;

	while (rest->at < rest->end && is_blank(*rest->at))
		rest->at++;
	return rest->at > begin;
}

/* Skips what stands before an element; false if a part of that has no end. */
static bool skip_prolog(struct rest *rest)
{
	for (skip_blanks(rest); starts_with(rest, "<!--") || starts_with(rest, "<?");
		skip_blanks(rest)) {
		const char *close = starts_with(rest, "<?") ? "?>" : "-->";
		size_t left;

		rest->at += strlen(close) == 2 ? 2 : 4;
		left = (size_t)(rest->end - rest->at);
		rest->at = memmem(rest->at, left, close, strlen(close));
		if (!rest->at)
			return false;
		rest->at += strlen(close);
	}
	return true;
}

/*
 * Reads a word up to `stop`, of lower case letters, digits and the characters in `others`. False if
 * it is empty, too long or has another character.
 */
static bool take_word(struct rest *rest, const char *others, char stop, char *word, size_t size)
{
	size_t used = 0;

	while (rest->at < rest->end && *rest->at != stop) {
		if (!islower((unsigned char)*rest->at) && !isdigit((unsigned char)*rest->at) &&
			!memchr(others, *rest->at, strlen(others)))
			return false;
		if (used + 1 >= size)
			return false;
		word[used++] = *rest->at++;
	}
	word[used] = '\0';
	return used > 0 && rest->at++ < rest->end;
}

static bool take_pid(const char *digits, pid_t *ret)
{
	char *end;
	long number = strtol(digits, &end, 10);

	if (!isdigit((unsigned char)*digits) || *end || number <= 0 || number > 0x7fffffff)
		return false;
	*ret = (pid_t)number;
	return true;
}

/* Reads one attribute, name='value'. False if it is malformed, or one of ours is there twice. */
static bool take_attribute(struct rest *rest, struct domain_status *status)
{
	char name[16], value[32], quote;

	if (!take_word(rest, "", '=', name, sizeof(name)) || rest->at == rest->end)
		return false;
	quote = *rest->at++;
	if ((quote != '\'' && quote != '"') || !take_word(rest, " -", quote, value, sizeof(value)))
		return false;
	if (strcmp(name, "pid") == 0 && strcmp(value, "0") == 0)
		return true; /* Xen's guests have none */
	if (strcmp(name, "pid") == 0)
		return status->pid == 0 && take_pid(value, &status->pid);
	if (strcmp(name, "reason") == 0) {
		bool first = !status->reason[0];

		snprintf(status->reason, sizeof(status->reason), "%s", value);
		return first;
	}
	if (strcmp(name, "state") != 0)
		return true;
	if (status->state[0] || strlen(value) >= sizeof(status->state))
		return false;
	memcpy(status->state, value, strlen(value) + 1);
	return true;
}

/* The number of a guest of Xen, in the element <domain> that follows; 0 if there is none. */
static pid_t find_number(const struct rest *rest)
{
	static const char words[] = "<domain type='xen' id='";
	const char *at = memmem(rest->at, (size_t)(rest->end - rest->at), words, strlen(words));
	struct rest digits = { at ? at + strlen(words) : rest->end, rest->end };
	char text[16];
	pid_t number = 0;

	if (!take_word(&digits, "", '\'', text, sizeof(text)) || !take_pid(text, &number))
		return 0;
	return number;
}

/*
 * Pure: reads the attributes of the first element in `text`, which may end anywhere after it; for a
 * guest of Xen also its number, from the <domain> in it. 0, or -EBADMSG if it is not a <domstatus>
 * with a state as libvirt writes it.
 */
static int domain_status_parse(const char *text, size_t size, struct domain_status *ret)
{
	struct rest rest = { text, text + size };
	struct domain_status status = { 0 };

	if (!skip_prolog(&rest) || !starts_with(&rest, "<domstatus"))
		return -EBADMSG;
	rest.at += strlen("<domstatus");
	while (!starts_with(&rest, ">") && !starts_with(&rest, "/>")) {
		bool apart = skip_blanks(&rest);

		if (starts_with(&rest, ">") || starts_with(&rest, "/>"))
			break;
		if (!apart || !take_attribute(&rest, &status))
			return -EBADMSG;
	}
	if (!status.state[0])
		return -EBADMSG;
	if (!status.pid)
		status.pid = find_number(&rest);
	*ret = status;
	return 0;
}

int domain_status_words(const char *text, struct domain_status *ret)
{
	const char *comma = strchr(text, ','), *end = text + strlen(text);
	struct rest state = { text, comma ? comma + 1 : end + 1 };
	struct rest reason = { comma ? comma + 2 : end, end + 1 };
	struct domain_status status = { 0 };

	if (!take_word(&state, " -", comma ? ',' : '\0', status.state, sizeof(status.state)))
		return -EBADMSG;
	if (comma && (comma[1] != ' ' ||
			     !take_word(&reason, " -", '\0', status.reason, sizeof(status.reason))))
		return -EBADMSG;
	*ret = status;
	return 0;
}

static long long to_ms(const struct timespec *time)
{
	return (long long)time->tv_sec * 1000 + time->tv_nsec / 1000000;
}

/* Reads the first bytes of a file in the daemon's folder. Their number or -errno. */
static ssize_t read_start(
	const char *folder, const char *name, const char *suffix, char *bytes, size_t size)
{
	char path[512];
	auto_close int fd = -1;
	struct stat status;
	ssize_t got;

	if (!*name || strchr(name, '/') ||
		(size_t)snprintf(path, sizeof(path), "%s/%s%s", folder, name, suffix) >=
			sizeof(path))
		return -ENOENT;
	fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
	if (fd < 0 || fstat(fd, &status) < 0)
		return -errno;
	if (!S_ISREG(status.st_mode))
		return -EBADMSG;
	got = read(fd, bytes, size);
	return got < 0 ? -errno : got;
}

int domain_status_load(const char *folder, const char *name, struct domain_status *ret)
{
	char text[DOMAIN_STATUS_MAX];
	ssize_t size = read_start(folder, name, ".xml", text, sizeof(text));

	return size < 0 ? (int)size : domain_status_parse(text, (size_t)size, ret);
}

int domain_status_monitor(const char *folder, const char *name, char *ret, size_t size)
{
	static const char words[] = "<monitor path='";
	char text[DOMAIN_STATUS_MAX];
	ssize_t got = read_start(folder, name, ".xml", text, sizeof(text));
	const char *path = got < 0 ? NULL : memmem(text, (size_t)got, words, strlen(words)), *end;

	if (got < 0)
		return (int)got;
	path = path ? path + strlen(words) : text + got;
	end = memchr(path, '\'', (size_t)(text + got - path));
	if (!end)
		return -ENOENT;
	return snprintf(ret, size, "%.*s", (int)(end - path), path) < (int)size ? 0 : -ENAMETOOLONG;
}

int domain_status_has_overlay(const char *name, char ret_path[PATH_MAX], long long *ret_sources)
{
	auto_free char *text = NULL;
	uint64_t hash = HASH_START;
	bool has_overlay;
	size_t size;

	snprintf(ret_path, PATH_MAX, DOMAIN_STATUS_DIR "/%s.xml", name);
	text = file_text(ret_path, DOMAIN_STATUS_WHOLE_MAX, &size);
	if (!text)
		return -errno;
	/* The element that ends a chain has no attribute. */
	has_overlay = strstr(text, "<backingStore type=") != NULL;
	/* libvirt writes each element on a line of its own. */
	for (char *rest = text; rest && (rest = strstr(rest, "<source "));)
		hash = hash_text(hash, strsep(&rest, "\n"));
	*ret_sources = (long long)(hash >> 1) | 1;
	return has_overlay;
}

pid_t domain_status_pid(const char *name)
{
	char text[24];
	ssize_t size = read_start(DOMAIN_STATUS_DIR, name, ".pid", text, sizeof(text) - 1);
	pid_t pid;

	if (size < 0)
		return (pid_t)size;
	text[size] = '\0';
	text[strcspn(text, "\n")] = '\0';
	return take_pid(text, &pid) ? pid : -EBADMSG;
}

/* Finds the daemon that keeps the files: its pid, and when it took its lock. False if none runs. */
static bool find_daemon(const char *folder, pid_t *ret_pid, long long *ret_since)
{
	struct flock lock = { .l_type = F_WRLCK, .l_whence = SEEK_SET };
	char path[128];
	auto_close int fd = -1;
	struct stat status;

	snprintf(path, sizeof(path), "%s/driver.pid", folder);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0 || fcntl(fd, F_GETLK, &lock) < 0 || lock.l_type == F_UNLCK ||
		fstat(fd, &status) < 0)
		return false;
	*ret_pid = lock.l_pid;
	*ret_since = to_ms(&status.st_mtim);
	return true;
}

bool domain_status_kept(const char *folder)
{
	long long since;
	pid_t pid;

	return find_daemon(folder, &pid, &since);
}

/* When the process was started, in ms since 1970 by the clock as it is now; 0 if not known. */
static long long get_start_time(pid_t pid)
{
	struct timespec now, up;
	struct process process;

	if (process_look(pid, &process) < 0 || clock_gettime(CLOCK_REALTIME, &now) < 0 ||
		clock_gettime(CLOCK_BOOTTIME, &up) < 0)
		return 0;
	return to_ms(&now) - to_ms(&up) + (long long)process.start * 1000 / sysconf(_SC_CLK_TCK);
}

bool domain_status_left(const char *folder, const char *name)
{
	struct domain_status status;
	long long since, written;
	char path[512];
	struct stat file;
	pid_t daemon;

	if (!find_daemon(folder, &daemon, &since) ||
		domain_status_load(folder, name, &status) < 0 || status.pid)
		return false;
	snprintf(path, sizeof(path), "%s/%s.xml", folder, name);
	if (lstat(path, &file) < 0)
		return false;
	written = to_ms(&file.st_mtim);
	/* Both must agree: after the clock was set, one of them may be wrong. */
	return written < since && written < get_start_time(daemon);
}
