// SPDX-License-Identifier: GPL-2.0-or-later
/* process: finds and watches processes in /proc, and signals the right one by pidfd_open(2). */
#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "cleanup.h"
#include "file.h"
#include "process.h"

/* Longest command line that is searched: qemu's has a few KiB. */
#define CMDLINE_MAX 65536

#define XEN_BACKENDS "/sys/bus/xen-backend/devices"

/* Reads a file of /proc/PID whole; its size or -errno, -ESRCH if the process is gone. */
static ssize_t read_file(pid_t pid, const char *name, char *bytes, size_t size)
{
	char path[64];
	auto_close int fd = -1;
	size_t used = 0;
	ssize_t part;

	snprintf(path, sizeof(path), "/proc/%d/%s", (int)pid, name);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return errno == ENOENT ? -ESRCH : -errno;
	while (used < size && (part = read(fd, bytes + used, size - used)) != 0) {
		if (part < 0)
			return -errno;
		used += (size_t)part;
	}
	return (ssize_t)used;
}

/* The start of a field in /proc/PID/stat, from field 3, where `text` is; NULL if it has fewer. */
static const char *find_field(const char *text, int number)
{
	for (int i = 3; i < number && text; i++) {
		text = strchr(text, ' ');
		text = text ? text + 1 : NULL;
	}
	return text;
}

/*
 * True if nothing of the process runs. If only its first thread has ended, the state is that of a
 * zombie, too, but others (field 20 counts them all) may still write to its disks.
 */
static bool has_ended(const char *state)
{
	const char *threads = find_field(state, 20);

	return (*state == 'Z' || *state == 'X') && (!threads || atoi(threads) <= 1);
}

int process_parse_stat(const char *text, unsigned long long *ret_start)
{
	/* Field 2 is the name in parentheses and may hold any character: look for its last end. */
	const char *field = strrchr(text, ')');
	unsigned long long start;
	char *end;

	if (!field || field[1] != ' ')
		return -EBADMSG;
	field += 2;
	if (has_ended(field))
		return -ESRCH;
	field = find_field(field, 22);
	if (!field)
		return -EBADMSG;
	start = strtoull(field, &end, 10);
	if (end == field)
		return -EBADMSG;
	*ret_start = start;
	return 0;
}

int process_look(pid_t pid, struct process *ret)
{
	char text[1024];
	ssize_t size = read_file(pid, "stat", text, sizeof(text) - 1);
	unsigned long long start;
	int r;

	if (size < 0)
		return (int)size;
	text[size] = '\0';
	r = process_parse_stat(text, &start);
	if (r < 0)
		return r;
	*ret = (struct process){ pid, start };
	return 0;
}

bool process_alive(const struct process *process)
{
	struct process now;
	int r = process_look(process->pid, &now);

	return r == 0 ? now.start == process->start : r != -ESRCH;
}

int process_find(bool (*match)(pid_t pid, const char *cmdline, size_t size, const void *data),
	const void *data, struct process *ret)
{
	auto_free char *cmdline = malloc(CMDLINE_MAX + 1);
	DIR *proc = opendir("/proc");
	struct dirent *entry;
	int found = 0, doubt = 0;

	if (!proc || !cmdline) {
		if (proc)
			closedir(proc);
		return -errno;
	}
	while (found == 0 && (entry = readdir(proc))) {
		pid_t pid = (pid_t)atoi(entry->d_name);
		ssize_t size;
		int r;

		if (!isdigit((unsigned char)entry->d_name[0]))
			continue;
		size = read_file(pid, "cmdline", cmdline, CMDLINE_MAX);
		if (size < 0 && size != -ESRCH)
			doubt = (int)size;
		if (size <= 0)
			continue;
		cmdline[size] = '\0';
		if (!match(pid, cmdline, (size_t)size, data))
			continue;
		r = process_look(pid, ret);
		if (r == 0)
			found = 1;
		else if (r != -ESRCH)
			doubt = r;
	}
	closedir(proc);
	return found ? found : doubt;
}

/* Its command line with an end, which the caller frees; its size, 0 for none, or -errno. */
static ssize_t read_cmdline(pid_t pid, char **ret)
{
	ssize_t size;

	*ret = malloc(CMDLINE_MAX + 1);
	if (!*ret)
		return -ENOMEM;
	size = read_file(pid, "cmdline", *ret, CMDLINE_MAX);
	(*ret)[size < 0 ? 0 : size] = '\0';
	return size;
}

bool process_may_match(const struct process *process,
	bool (*match)(pid_t pid, const char *cmdline, size_t size, const void *data),
	const void *data)
{
	auto_free char *cmdline = NULL;
	ssize_t size = read_cmdline(process->pid, &cmdline);

	return size <= 0 || match(process->pid, cmdline, (size_t)size, data);
}

int process_match(pid_t pid,
	bool (*match)(pid_t pid, const char *cmdline, size_t size, const void *data),
	const void *data, struct process *ret)
{
	auto_free char *cmdline = NULL;
	ssize_t size = read_cmdline(pid, &cmdline);
	int r;

	if (size <= 0)
		return size < 0 && size != -ESRCH ? (int)size : 0;
	if (!match(pid, cmdline, (size_t)size, data))
		return 0;
	r = process_look(pid, ret);
	return r < 0 ? (r == -ESRCH ? 0 : r) : 1;
}

bool process_is_local(pid_t pid)
{
	char path[64], theirs[64] = "", ours[64] = "";

	snprintf(path, sizeof(path), "/proc/%d/ns/pid", (int)pid);
	if (readlink(path, theirs, sizeof(theirs) - 1) < 0)
		return errno == EACCES || errno == EPERM;
	return readlink("/proc/self/ns/pid", ours, sizeof(ours) - 1) > 0 &&
	       strcmp(theirs, ours) == 0;
}

int process_open(const struct process *process)
{
	auto_close int fd = (int)syscall(SYS_pidfd_open, process->pid, 0);

	if (fd < 0)
		return -errno;
	return process_alive(process) ? steal_fd(&fd) : -ESRCH;
}

int process_wait(const struct process *process, const struct deadline *deadline)
{
	auto_close int fd = process_open(process);
	struct pollfd polled = { .fd = fd, .events = POLLIN };
	int r;

	if (fd < 0)
		return fd == -ESRCH ? 0 : fd;
	r = deadline_poll(deadline, &polled, 1);
	return r < 0 ? r : 0;
}

int process_signal(const struct process *process, int signal)
{
	auto_close int fd = process_open(process);

	if (fd < 0)
		return fd == -ESRCH ? 0 : fd;
	if (syscall(SYS_pidfd_send_signal, fd, signal, NULL, 0) < 0)
		return errno == ESRCH ? 0 : -errno;
	return 0;
}

char *process_format(const struct process *process, char text[PROCESS_TEXT_MAX])
{
	snprintf(text, PROCESS_TEXT_MAX, "%d %llu", (int)process->pid, process->start);
	return text;
}

int process_parse(const char *text, struct process *ret)
{
	unsigned long long start;
	char rest;
	int pid;

	if (sscanf(text, "%d %llu%c", &pid, &start, &rest) != 2 || pid <= 0)
		return -EBADMSG;
	*ret = (struct process){ pid, start };
	return 0;
}

long long meminfo_parse(const char *text, const char *key)
{
	size_t length = strlen(key);
	long long number = 0;

	while (text && (strncmp(text, key, length) != 0 || text[length] != ':')) {
		text = strchr(text, '\n');
		if (text)
			text++;
	}
	if (!text)
		return -EBADMSG;
	text += length + 1;
	text += strspn(text, " \t");
	if (!isdigit((unsigned char)*text))
		return -EBADMSG;
	for (; isdigit((unsigned char)*text); text++)
		if (__builtin_mul_overflow(number, 10, &number) ||
			__builtin_add_overflow(number, *text - '0', &number))
			return -EBADMSG;
	return strncmp(text, " kB\n", 4) == 0 ? number : -EBADMSG;
}

long long meminfo_read(const char *key)
{
	char text[8192];
	ssize_t size = file_read("/proc/meminfo", text, sizeof(text) - 1);

	if (size < 0)
		return size;
	text[size] = '\0';
	return meminfo_parse(text, key);
}

int opener_parse_mount(const char *line, unsigned major, unsigned minor, char *text, size_t size)
{
	unsigned on_major, on_minor;
	int begin = 0;

	/* 36 35 147:0 / /srv rw ... */
	if (sscanf(line, "%*d %*d %u:%u %*s %n", &on_major, &on_minor, &begin) != 2 || !begin)
		return 0;
	if (on_major != major || on_minor != minor)
		return 0;
	snprintf(text, size, "%.*s", (int)strcspn(line + begin, " \n"), line + begin);
	return *text != '\0';
}

static bool find_mount(unsigned major, unsigned minor, char *text, size_t size)
{
	FILE *file = fopen("/proc/self/mountinfo", "re");
	char line[1024], path[128];
	bool found = false;

	while (file && !found && fgets(line, sizeof(line), file))
		found = opener_parse_mount(line, major, minor, path, sizeof(path));
	if (file)
		fclose(file);
	if (found)
		snprintf(text, size, "the mount '%s'", path);
	return found;
}

/* The next name in a folder that begins with a letter or digit; NULL at its end. */
static const char *next_name(DIR *folder)
{
	struct dirent *entry;

	do
		entry = folder ? readdir(folder) : NULL;
	while (entry && entry->d_name[0] == '.');
	return entry ? entry->d_name : NULL;
}

/* `path` is the folder "holders" of a device in sysfs. */
static bool find_holder(const char *path, char *text, size_t size)
{
	DIR *folder = opendir(path);
	const char *holder;

	holder = next_name(folder);
	if (holder)
		snprintf(text, size, "device %s", holder);
	if (folder)
		closedir(folder);
	return holder != NULL;
}

bool opener_find_xen(const char *backends, unsigned major, unsigned minor, char *text, size_t size)
{
	DIR *folder = opendir(backends);
	const char *name;
	char wanted[24];
	bool found = false;

	snprintf(wanted, sizeof(wanted), "%x:%x\n", major, minor);
	while (!found && (name = next_name(folder))) {
		char path[PATH_MAX], device[sizeof(wanted)] = "";

		snprintf(path, sizeof(path), "%s/%s/physical_device", backends, name);
		found = strncmp(name, "vbd-", 4) == 0 &&
			file_read(path, device, sizeof(device) - 1) > 0 &&
			strcmp(device, wanted) == 0;
		if (found)
			snprintf(text, size, "Xen domain %ld", strtol(name + 4, NULL, 10));
	}
	if (folder)
		closedir(folder);
	return found;
}

/* What processes are searched for: a file by its path, or a device if that is NULL. */
struct target {
	dev_t device;
	const char *file;
};

/*
 * True if the link leads to the target. Nothing but devices is looked at themselves: a file may
 * hang.
 */
static bool is_target(const char *path, const struct target *wanted)
{
	char target[PATH_MAX];
	struct stat status;
	ssize_t length = readlink(path, target, sizeof(target));

	if (wanted->file)
		return length == (ssize_t)strlen(wanted->file) &&
		       memcmp(target, wanted->file, (size_t)length) == 0;
	return length > 5 && memcmp(target, "/dev/", 5) == 0 && stat(path, &status) == 0 &&
	       S_ISBLK(status.st_mode) && status.st_rdev == wanted->device;
}

static bool has_open(const char *pid, const struct target *target)
{
	char path[600];
	bool found = false;
	const char *fd;
	DIR *folder;

	snprintf(path, sizeof(path), "/proc/%s/fd", pid);
	folder = opendir(path);
	while (!found && (fd = next_name(folder))) {
		snprintf(path, sizeof(path), "/proc/%s/fd/%s", pid, fd);
		found = is_target(path, target);
	}
	if (folder)
		closedir(folder);
	return found;
}

static void name_process(const char *pid, char *text, size_t size)
{
	char path[64], command[64] = "?";
	FILE *file;

	snprintf(path, sizeof(path), "/proc/%.20s/comm", pid);
	file = fopen(path, "re");
	if (file && fgets(command, sizeof(command), file))
		command[strcspn(command, "\n")] = '\0';
	if (file)
		fclose(file);
	snprintf(text, size, "process %.20s (%s)", pid, command);
}

static bool find_process(const struct target *target, char *text, size_t size)
{
	DIR *folder = opendir("/proc");
	const char *pid;
	bool found = false;

	while (!found && (pid = next_name(folder))) {
		found = isdigit((unsigned char)*pid) && has_open(pid, target);
		if (found)
			name_process(pid, text, size);
	}
	if (folder)
		closedir(folder);
	return found;
}

static bool find_device_user(const char *holders, dev_t device, char *text, size_t size)
{
	const struct target target = { .device = device };

	return find_mount(major(device), minor(device), text, size) ||
	       find_holder(holders, text, size) ||
	       opener_find_xen(XEN_BACKENDS, major(device), minor(device), text, size) ||
	       find_process(&target, text, size);
}

void opener_name(const char *name, unsigned major, unsigned minor, char *text, size_t size)
{
	char holders[128];

	snprintf(holders, sizeof(holders), "/sys/block/%s/holders", name);
	if (!find_device_user(holders, makedev(major, minor), text, size))
		snprintf(text, size, "the kernel");
}

bool opener_is_stacked(unsigned major, unsigned minor)
{
	char holders[64], text[NAME_MAX + 32];

	snprintf(holders, sizeof(holders), "/sys/dev/block/%u:%u/holders", major, minor);
	return find_mount(major, minor, text, sizeof(text)) ||
	       find_holder(holders, text, sizeof(text));
}

bool opener_find(const char *path, char *text, size_t size)
{
	char real[PATH_MAX], holders[128];
	struct target target = { .file = real };
	struct stat status;

	if (!realpath(path, real) || stat(real, &status) < 0)
		return false;
	if (!S_ISBLK(status.st_mode))
		return find_process(&target, text, size);
	snprintf(holders, sizeof(holders), "/sys/dev/block/%u:%u/holders", major(status.st_rdev),
		minor(status.st_rdev));
	return find_device_user(holders, status.st_rdev, text, size);
}
