// SPDX-License-Identifier: GPL-2.0-or-later
/* ring_ask: the client of ringd's socket. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/value.h"
#include "ring_ask.h"

#define ANSWER_MAX (16 << 20)
#define MARGIN_MS  2000

/* Writes the reason, and returns -error. */
static int set_why(int error, const char *words, char *why, size_t size)
{
	snprintf(why, size, "%s", words);
	return -error;
}

static int connect_ringd(char *why, size_t size)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX, .sun_path = RING_SOCKET };
	auto_close int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);

	if (fd < 0)
		return set_why(errno, strerror(errno), why, size);
	if (connect(fd, (struct sockaddr *)&address, sizeof(address)) < 0) {
		if (errno == ENOENT || errno == ECONNREFUSED)
			return set_why(errno, "ringd does not run on this host", why, size);
		return set_why(errno, strerror(errno), why, size);
	}
	return steal_fd(&fd);
}

/* A busy ringd closes the connection, and SIGPIPE would end a fence-peer handler. */
static bool send_request(int fd, const char *verb, int ms, const char *argument)
{
	char *line;
	int size = asprintf(&line, "%s %d %s\n", verb, ms, argument);
	bool is_sent;

	if (size < 0)
		return false;
	is_sent = send(fd, line, (size_t)size, MSG_NOSIGNAL) == size;
	free(line);
	return is_sent;
}

/* Reads until ringd closes the connection. */
static char *read_all(int fd, const struct deadline *deadline, char *why, size_t size)
{
	size_t used = 0, room = 65536;
	char *text = malloc(room);

	while (text) {
		struct pollfd polled = { .fd = fd, .events = POLLIN };
		int r = deadline_poll(deadline, &polled, 1);
		ssize_t part = r < 0 ? -1 : read(fd, text + used, room - 1 - used);

		if (part == 0)
			break;
		if (part < 0 || used >= ANSWER_MAX) {
			errno = -set_why(
				r < 0 ? -r : EIO, "ringd did not answer in time", why, size);
			free(text);
			return NULL;
		}
		used += (size_t)part;
		if (used == room - 1) {
			char *more = realloc(text, room *= 2);

			if (!more)
				free(text);
			text = more;
		}
	}
	if (text)
		text[used] = '\0';
	return text;
}

char *ring_ask(const char *verb, const char *argument, const struct deadline *deadline, char *why,
	size_t size)
{
	auto_close int fd = connect_ringd(why, size);
	int left = deadline_left(deadline), margin = left / 4;
	char *text, *end;
	long error;

	if (fd < 0) {
		errno = -fd;
		return NULL;
	}
	/* ringd gets a little less time, so that its reason comes before this deadline. */
	if (margin > MARGIN_MS)
		margin = MARGIN_MS;
	if (!send_request(fd, verb, left - margin, argument)) {
		errno = -set_why(EIO, "ringd closed the connection", why, size);
		return NULL;
	}
	text = read_all(fd, deadline, why, size);
	if (!text)
		return NULL;
	if (strncmp(text, "ok ", 3) == 0) {
		memmove(text, text + 3, strlen(text + 3) + 1);
		return text;
	}
	error = strncmp(text, "error ", 6) == 0 ? strtol(text + 6, &end, 10) : 0;
	if (error > 0 && error < 4096) {
		end[strcspn(end, "\n")] = '\0';
		set_why(0, *end ? end + 1 : end, why, size);
	} else {
		error = -set_why(EPROTO, "ringd exited before it answered", why, size);
	}
	free(text);
	errno = (int)error;
	return NULL;
}

static const char *const names[GUEST_STATES] = { "unknown", "absent", "off", "moving", "on" };

const char *guest_state_name(int state)
{
	return state >= 0 && state < GUEST_STATES ? names[state] : names[GUEST_UNKNOWN];
}

enum guest_state guest_state_parse(const char *name)
{
	for (int i = 0; i < GUEST_STATES; i++)
		if (strcmp(name, names[i]) == 0)
			return (enum guest_state)i;
	return GUEST_UNKNOWN;
}

int guest_uuid_parse(const char *text, uint8_t uuid[RING_UUID_SIZE])
{
	uint8_t read[RING_UUID_SIZE];

	for (int i = 0; i < RING_UUID_SIZE; i++) {
		int high, low;

		if ((i == 4 || i == 6 || i == 8 || i == 10) && *text++ != '-')
			return -EINVAL;
		high = value_hex_digit(text[0]);
		low = high < 0 ? -1 : value_hex_digit(text[1]);
		if (low < 0)
			return -EINVAL;
		read[i] = (uint8_t)(high << 4 | low);
		text += 2;
	}
	if (*text)
		return -EINVAL;
	memcpy(uuid, read, sizeof(read));
	return 0;
}

char *guest_uuid_format(const uint8_t uuid[RING_UUID_SIZE], char text[RING_UUID_TEXT])
{
	char *at = text;

	for (int i = 0; i < RING_UUID_SIZE; i++) {
		if (i == 4 || i == 6 || i == 8 || i == 10)
			*at++ = '-';
		at += sprintf(at, "%02x", uuid[i]);
	}
	return text;
}

bool guest_name_is_good(const char *name)
{
	size_t length = strnlen(name, RING_NAME_MAX);

	for (size_t i = 0; i < length; i++)
		if ((unsigned char)name[i] < ' ' || name[i] == 0x7f)
			return false;
	return length > 0 && length < RING_NAME_MAX;
}
