// SPDX-License-Identifier: GPL-2.0-or-later
/* helper: both ends of the conversation between an agent and a program in libexec/relevo. */
#include <ctype.h>
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "child.h"
#include "cleanup.h"
#include "helper.h"

#define REQUEST_MAX 16384

static const char begun[] = "begun\n";

/* These are linked to libvirt, and in a package that a node without guests does not need. */
static const char *const for_guests[] = { "backup", "config", "migrate", "snapshot", "tune", "virt",
	"watch" };

int helper_parse(const char *line, struct answer *ret)
{
	int length = (int)strcspn(line, "\n");
	char *end;
	long error;

	if (line[length] != '\n')
		return -EPROTO;
	if (strncmp(line, "ok ", 3) == 0) {
		snprintf(ret->text, sizeof(ret->text), "%.*s", length - 3, line + 3);
		return 0;
	}
	if (strncmp(line, "error ", 6) != 0)
		return -EPROTO;
	if (!isdigit((unsigned char)line[6]))
		return -EPROTO;
	error = strtol(line + 6, &end, 10);
	if (*end != ' ' || error <= 0 || error > 4095)
		return -EPROTO;
	snprintf(ret->text, sizeof(ret->text), "%.*s", (int)(line + length - end - 1), end + 1);
	return -(int)error;
}

/* Puts a line for each field into `request`; -EMSGSIZE or -EINVAL if that can't be done. */
static int write_request(char *request, size_t size, const char *const fields[])
{
	size_t used = 0;

	for (int i = 0; fields[i]; i++) {
		size_t length = strlen(fields[i]);

		if (strchr(fields[i], '\n'))
			return -EINVAL;
		if (used + length + 2 > size)
			return -EMSGSIZE;
		memcpy(request + used, fields[i], length);
		used += length;
		request[used++] = '\n';
	}
	request[used] = '\0';
	return 0;
}

static void say_why(struct answer *ret, int r, const struct child *child)
{
	if (r == -EBUSY)
		snprintf(ret->text, sizeof(ret->text), "an earlier call still hangs in it");
	else if (r == -ETIMEDOUT)
		snprintf(ret->text, sizeof(ret->text), "it did not answer in time%s",
			child->abandoned ? " and cannot be killed" : "");
	else if (r == -EPROTO)
		snprintf(ret->text, sizeof(ret->text), "it exited with %d%s%s", child->status,
			child->error[0] ? ": " : "", child->error);
	else
		snprintf(ret->text, sizeof(ret->text), "%s", strerror(-r));
}

/* Why the helper cannot be run. */
static void say_missing(struct answer *ret, int r, const char *name, const char *path)
{
	for (size_t i = 0; r == -ENOENT && i < ARRAY_SIZE(for_guests); i++) {
		if (strcmp(name, for_guests[i]) == 0) {
			snprintf(ret->text, sizeof(ret->text),
				"'%s' is missing (install the package relevo-libvirt)", path);
			return;
		}
	}
	snprintf(ret->text, sizeof(ret->text), "'%s' cannot be run: %s", path, strerror(-r));
}

int helper_ask(const char *name, const char *const fields[], const char *guard,
	const struct deadline *deadline, struct answer *ret)
{
	char path[256], own[256], request[REQUEST_MAX];
	const char *argv[] = { path, NULL };
	struct child child = {
		.argv = argv, .input = request, .guard = guard ? own : NULL, .alone = true
	};
	int r = write_request(request, sizeof(request), fields);

	snprintf(own, sizeof(own), "%s.%s", guard ? guard : "", name);
	snprintf(path, sizeof(path), RELEVO_LIBEXEC "/%s", name);
	if (r == 0)
		r = child_run(&child, deadline);
	/* Of the helper; a file that it looked for and did not find has the same number. */
	if (r == -ENOENT || r == -EACCES || r == -ENOTDIR) {
		say_missing(ret, r, name, path);
		return -ENOEXEC;
	}
	ret->text[0] = '\0';
	ret->begun = strncmp(child.output, begun, strlen(begun)) == 0;
	if (r == 0) {
		r = helper_parse(child.output + (ret->begun ? strlen(begun) : 0), ret);
		if (r != -EPROTO || ret->text[0])
			return r;
	}
	say_why(ret, r, &child);
	return r;
}

void helper_read_request(char *buffer, size_t size)
{
	size_t used = 0;
	ssize_t part;

	while (used < size - 1 && (part = read(STDIN_FILENO, buffer + used, size - 1 - used)) > 0)
		used += (size_t)part;
	buffer[used] = '\0';
}

int helper_split_request(char *text, const char *fields[HELPER_FIELDS])
{
	char *at = text;

	for (int i = 0; i < HELPER_FIELDS; i++)
		fields[i] = "";
	for (int i = 0; i < HELPER_FIELDS && *at; i++) {
		char *end = strchr(at, '\n');

		if (!end)
			return -EPROTO;
		*end = '\0';
		fields[i] = at;
		at = end + 1;
	}
	return *at ? -EPROTO : 0;
}

int helper_request(char *buffer, size_t size, const char *fields[HELPER_FIELDS])
{
	helper_read_request(buffer, size);
	return helper_split_request(buffer, fields);
}

void helper_begin(void)
{
	fputs(begun, stdout);
	fflush(stdout);
}

void helper_format_answer(char *ret, size_t size, int error, const char *text)
{
	if (error)
		snprintf(ret, size, "error %d %s\n", error, text);
	else
		snprintf(ret, size, "ok %s\n", text);
	for (char *c = ret; c[1]; c++)
		if (*c == '\n')
			*c = ' ';
}

int helper_answer(int error, const char *format, ...)
{
	char text[HELPER_ANSWER_MAX], line[HELPER_ANSWER_MAX + 16];
	va_list args;

	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	helper_format_answer(line, sizeof(line), error, text);
	fputs(line, stdout);
	return fflush(stdout) == 0 ? 0 : 1;
}
