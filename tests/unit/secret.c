// SPDX-License-Identifier: GPL-2.0-or-later
/* secret: files and programs that give a password, and those that must not. */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/secret.h"
#include "tap.h"

#define PATH "/run/secret-unit"

static char secret[SECRET_MAX];

static int file_of(const char *text, size_t size, mode_t mode)
{
	int fd = open(PATH, O_WRONLY | O_CREAT | O_TRUNC, 0600);

	if (fd < 0 || write(fd, text, size) < 0 || fchmod(fd, mode) < 0)
		return -errno;
	close(fd);
	return secret_read(PATH, secret);
}

static int file(const char *text, mode_t mode)
{
	return file_of(text, strlen(text), mode);
}

static int ask(const char *command)
{
	struct deadline deadline = deadline_in(20000);

	return secret_ask(command, &deadline, secret);
}

static int script(const char *text)
{
	file(text, 0700);
	return ask(PATH);
}

/* Its words, with '|' between them; NULL if it is refused. */
static const char *split(const char *command)
{
	static char joined[256];
	const char *words[SECRET_WORDS + 1];
	char text[256];

	snprintf(text, sizeof(text), "%s", command);
	if (secret_split(text, words) < 0)
		return "refused";
	joined[0] = '\0';
	for (int i = 0; words[i]; i++)
		snprintf(joined + strlen(joined), sizeof(joined) - strlen(joined), "%s%s",
			i ? "|" : "", words[i]);
	return joined;
}

static void commands(void)
{
	static const struct {
		const char *command, *words;
	} rows[] = {
		{ "cat /etc/pw", "cat|/etc/pw" },
		{ "  /usr/bin/pass \t show\tbmc/a ", "/usr/bin/pass|show|bmc/a" },
		{ "cat '/etc/my pw'", "cat|/etc/my pw" },
		{ "a \"b \\\"c\\\" \\d\" '' e\\ f g'h'\"i\"", "a|b \"c\" \\d||e f|ghi" },
		{ "get host#1 a~ x=y", "get|host#1|a~|x=y" },
		{ "cat /etc/pw | head -n 1", "refused" },
		{ "cat $HOME/pw", "refused" },
		{ "cat \"$HOME/pw\"", "refused" },
		{ "cat ~/pw", "refused" },
		{ "echo `id`", "refused" },
		{ "cat 'x", "refused" },
		{ "cat x\\", "refused" },
		{ " ", "refused" },
		{ "", "refused" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		same_text(split(rows[i].command), rows[i].words, rows[i].command);
}

int main(void)
{
	char big[SECRET_MAX + 8];

	memset(big, 'a', sizeof(big) - 1);
	big[sizeof(big) - 1] = '\0';
	same(file("pass word \nmore\n", 0600), 0, "a file");
	same_text(secret, "pass word ", "... its first line, with its spaces");
	same(file("pass\r\n", 0400), 0, "a line end of elsewhere");
	same_text(secret, "pass", "... is none of it");
	same(file("\xef\xbb\xbfword\r\n", 0600), 0, "a byte-order mark");
	same_text(secret, "word", "... is skipped");
	same(file("\xef\xbb\xbf", 0600), -EBADMSG, "only a byte-order mark");
	same(file_of("\xff\xfep\0w\0", 6, 0600), -EILSEQ, "UTF-16");
	same(file("pass", 0640), -EPERM, "one that a group may read");
	same(file("pass", 0602), -EPERM, "one that all may write");
	same(file("", 0600), -EBADMSG, "an empty one");
	same(file("\nx", 0600), -EBADMSG, "an empty line");
	same(file("a\tb", 0600), -EBADMSG, "a control character");
	same(file(big, 0600), -EBADMSG, "one too long");
	big[256] = '\0';
	same(file(big, 0600), -EBADMSG, "... by one byte");
	big[255] = '\0';
	same(file(big, 0600), 0, "the longest");
	same(secret_read("/run", secret), -EPERM, "a folder");
	same(secret_read("/dev/zero", secret), -EPERM, "a device");
	same(secret_read("/run/no-such-file", secret), -ENOENT, "none");
	same(script("#!/bin/sh\necho from script\n"), 0, "a program");
	same_text(secret, "from script", "... its first line");
	same(script("#!/bin/sh\necho x; exit 1\n"), -ECHILD, "one that fails");
	same(script("#!/bin/sh\n"), -EBADMSG, "one that says nothing");
	file("of a command\n", 0600);
	same(ask("cat " PATH), 0, "a command with an argument");
	same_text(secret, "of a command", "... its first line");
	same(ask("no-such-program " PATH), -ENOENT, "one that is not there");
	same(ask("./cat " PATH), -EINVAL, "one by a relative path");
	commands();
	unlink(PATH);
	secret_guard();
	same(prctl(PR_GET_DUMPABLE), 0, "no core");
	return done();
}
