// SPDX-License-Identifier: GPL-2.0-or-later
/* service: sends a request to an address by TCP or HTTP, and judges the answer. */
#include <ctype.h>
#include <errno.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>

#include "base/cleanup.h"
#include "base/value.h"
#include "service.h"
#include "stream.h"

#define REQUEST_MAX 4608 /* the longest parameter, and the rest of the request */

/* The part that has not been read yet. */
struct rest {
	const char *at, *end;
	bool ended;
};

struct head {
	int status;
	bool chunked, sized;
	size_t size; /* of the body, if `sized` */
};

static size_t bytes_left(const struct rest *rest)
{
	return (size_t)(rest->end - rest->at);
}

/* The result when the text ends too early. */
static int need_more(const struct rest *rest)
{
	return rest->ended ? -EBADMSG : 0;
}

/* Reads a line without its CR LF or LF. 1, or as need_more(). */
static int read_line(struct rest *rest, struct rest *ret_line)
{
	const char *feed = memchr(rest->at, '\n', bytes_left(rest));

	if (!feed)
		return bytes_left(rest) > HTTP_HEAD_MAX ? -EBADMSG : need_more(rest);
	*ret_line = (struct rest){ .at = rest->at, .end = feed };
	if (feed > rest->at && feed[-1] == '\r')
		ret_line->end--;
	rest->at = feed + 1;
	return 1;
}

/* "HTTP/1.1 200 OK": the number, or -EBADMSG. */
static int read_status(const struct rest *line)
{
	const char *at = line->at;

	if (bytes_left(line) < 12 || memcmp(at, "HTTP/1.", 7) != 0 ||
		!isdigit((unsigned char)at[7]))
		return -EBADMSG;
	if (at[8] != ' ' || at[9] < '1' || at[9] > '5' || !isdigit((unsigned char)at[10]) ||
		!isdigit((unsigned char)at[11]) || (bytes_left(line) > 12 && at[12] != ' '))
		return -EBADMSG;
	return (at[9] - '0') * 100 + (at[10] - '0') * 10 + (at[11] - '0');
}

/* Reads a number; one that is too large becomes SIZE_MAX / 2. False if it is none. */
static bool read_size(const struct rest *value, unsigned base, size_t *ret)
{
	size_t size = 0;
	const char *at = value->at;

	for (; at < value->end && isxdigit((unsigned char)*at); at++) {
		unsigned digit = (unsigned)(isdigit((unsigned char)*at)
						    ? *at - '0'
						    : tolower((unsigned char)*at) - 'a' + 10);

		if (digit >= base)
			return false;
		size = size > SIZE_MAX / 64 ? SIZE_MAX / 2 : size * base + digit;
	}
	*ret = size;
	return at > value->at && (at == value->end || *at == ';' || *at == ' ' || *at == '\t');
}

/* The value of a header line with this name, without blanks before it. */
static bool is_header(const struct rest *line, const char *name, struct rest *ret_value)
{
	size_t length = strlen(name);

	if (bytes_left(line) <= length || strncasecmp(line->at, name, length) != 0 ||
		line->at[length] != ':')
		return false;
	*ret_value = (struct rest){ .at = line->at + length + 1, .end = line->end };
	while (bytes_left(ret_value) && (*ret_value->at == ' ' || *ret_value->at == '\t'))
		ret_value->at++;
	return true;
}

static int read_header(const struct rest *line, struct head *head)
{
	static const char chunked[] = "chunked";
	struct rest value;

	if (is_header(line, "Content-Length", &value)) {
		if (head->sized || !read_size(&value, 10, &head->size))
			return -EBADMSG;
		head->sized = true;
	}
	if (is_header(line, "Transfer-Encoding", &value)) {
		if (bytes_left(&value) < strlen(chunked) ||
			strncasecmp(value.at, chunked, strlen(chunked)) != 0)
			return -EBADMSG;
		head->chunked = true;
	}
	return 1;
}

/* 1 when the head is complete, 0 or -EBADMSG. */
static int read_head(struct rest *rest, struct head *head)
{
	const char *begin = rest->at;
	struct rest line;
	int r = read_line(rest, &line);

	if (r <= 0)
		return r;
	*head = (struct head){ .status = read_status(&line) };
	if (head->status < 0)
		return -EBADMSG;
	while ((r = read_line(rest, &line)) == 1 && bytes_left(&line))
		if (rest->at - begin > HTTP_HEAD_MAX || read_header(&line, head) < 0)
			return -EBADMSG;
	return r;
}

/* Adds bytes to the body, as many as fit. */
static void add_to_body(struct http_answer *answer, const char *bytes, size_t size)
{
	size_t room = HTTP_BODY_MAX - answer->length;

	if (size > room)
		size = room;
	memcpy(answer->body + answer->length, bytes, size);
	answer->length += size;
}

static int read_sized(const struct rest *rest, size_t size, struct http_answer *answer)
{
	if (bytes_left(rest) < size && bytes_left(rest) < HTTP_BODY_MAX)
		return need_more(rest);
	add_to_body(answer, rest->at, bytes_left(rest) < size ? bytes_left(rest) : size);
	return 1;
}

static int read_chunks(struct rest *rest, struct http_answer *answer)
{
	struct rest line;
	size_t size;
	int r;

	while ((r = read_line(rest, &line)) == 1) {
		if (!read_size(&line, 16, &size))
			return -EBADMSG;
		if (size == 0)
			return 1;
		if (bytes_left(rest) < size + 1 &&
			answer->length + bytes_left(rest) < HTTP_BODY_MAX)
			return need_more(rest);
		add_to_body(answer, rest->at, bytes_left(rest) < size ? bytes_left(rest) : size);
		if (answer->length == HTTP_BODY_MAX)
			return 1;
		rest->at += size;
		r = read_line(rest, &line);
		if (r <= 0 || bytes_left(&line))
			return r <= 0 ? r : -EBADMSG;
	}
	return r;
}

static int read_body(struct rest *rest, const struct head *head, struct http_answer *answer)
{
	if (head->status == 204 || head->status == 304)
		return 1;
	if (head->chunked)
		return read_chunks(rest, answer);
	if (head->sized)
		return read_sized(rest, head->size, answer);
	if (!rest->ended && bytes_left(rest) < HTTP_BODY_MAX)
		return 0;
	add_to_body(answer, rest->at, bytes_left(rest));
	return 1;
}

int http_parse(const char *text, size_t size, bool ended, struct http_answer *ret)
{
	struct rest rest = { text, text + size, ended };
	struct head head = { 0 };
	int r;

	do {
		r = read_head(&rest, &head);
	} while (r == 1 && head.status < 200);
	ret->length = 0;
	if (r == 1)
		r = read_body(&rest, &head, ret);
	ret->status = head.status;
	ret->body[ret->length] = '\0';
	return r;
}

int http_request(char *text, size_t size, const char *host, const char *path)
{
	int length = snprintf(text, size,
		"GET %s HTTP/1.1\r\nHost: %s\r\nUser-Agent: relevo\r\nAccept: */*\r\n"
		"Connection: close\r\n\r\n",
		path, host);

	return length < 0 || (size_t)length >= size ? -EMSGSIZE : length;
}

/* Splits "[2001:db8::1]:80" or "192.0.2.1:80"; the port is empty if there is none. */
static const char *split_port(char *host, char **ret_address, char **ret_port)
{
	char *bracket = *host == '[' ? strchr(host, ']') : NULL;
	char *after = bracket ? bracket + 1 : host + strcspn(host, ":");

	*ret_address = bracket ? host + 1 : host;
	*ret_port = *after == ':' ? after + 1 : after;
	if (*after && *after != ':')
		return "has no address";
	*after = '\0';
	if (bracket)
		*bracket = '\0';
	return NULL;
}

static const char *parse_host(const char *text, size_t length, struct service *service)
{
	char host[sizeof(service->host)], *address, *port;
	const char *why;
	long number = 80;

	if (length >= sizeof(host))
		return "has no literal address";
	memcpy(host, text, length);
	host[length] = '\0';
	memcpy(service->host, host, length + 1);
	why = split_port(host, &address, &port);
	if (why)
		return why;
	if (prefix_parse(address, &service->address) < 0 ||
		service->address.length != PREFIX_NO_LENGTH ||
		(service->address.family == AF_INET6) != (*text == '['))
		return "has no literal address (one of IPv6 needs brackets)";
	if ((!*port && !service->http) || (*port && value_integer(port, &number) < 0) ||
		number < 1 || number > 65535)
		return "has no port";
	service->port = (int)number;
	return NULL;
}

static const char *parse_url(const char *text, struct service *service)
{
	size_t length;

	service->http = strncmp(text, "http://", 7) == 0;
	if (!service->http && strncmp(text, "tcp://", 6) != 0)
		return "begins with neither tcp:// nor http://";
	text += service->http ? 7 : 6;
	length = strcspn(text, "/");
	service->path = text[length] ? text + length : "/";
	if (text[length] && !service->http)
		return "has a path, which is not allowed with tcp://";
	for (const char *c = service->path; *c; c++)
		if ((unsigned char)*c <= ' ' || *c == 0x7f)
			return "has a space in its path";
	return parse_host(text, length, service);
}

int service_parse(const char *text, struct service *ret, const char **ret_reason)
{
	struct service service = { 0 };

	*ret_reason = parse_url(text, &service);
	if (*ret_reason)
		return -EINVAL;
	*ret = service;
	return 0;
}

/* Reads the whole answer. 0, or -errno as of recv(2) or -EBADMSG. */
static int read_answer(int fd, const struct deadline *deadline, struct http_answer *answer)
{
	auto_free char *text = malloc(HTTP_ANSWER_MAX);
	size_t used = 0;
	int r = text ? 0 : -ENOMEM;

	while (r == 0) {
		ssize_t got = tcp_receive(fd, text + used, HTTP_ANSWER_MAX - used, deadline);

		if (got < 0)
			return (int)got;
		used += (size_t)got;
		r = http_parse(text, used, got == 0 || used == HTTP_ANSWER_MAX, answer);
	}
	return r < 0 ? r : 0;
}

static int check_answer(const struct http_answer *answer, const struct service_answer *expected,
	char *ret_reason, size_t size)
{
	if (answer->status != expected->status)
		snprintf(ret_reason, size, "answers %d, not %d", answer->status, expected->status);
	else if (expected->text &&
		 !memmem(answer->body, answer->length, expected->text, strlen(expected->text)))
		snprintf(ret_reason, size, "answers without the text '%.80s'", expected->text);
	else
		return 0;
	return -EBADMSG;
}

static int request_page(int fd, const struct service *service,
	const struct service_answer *expected, const struct deadline *deadline, char *ret_reason,
	size_t size)
{
	auto_free struct http_answer *answer = malloc(sizeof(*answer));
	char request[REQUEST_MAX];
	int length = http_request(request, sizeof(request), service->host, service->path);
	int r = answer ? length : -ENOMEM;

	if (r >= 0)
		r = tcp_send(fd, request, (size_t)length, deadline);
	if (r == 0)
		r = read_answer(fd, deadline, answer);
	if (r == 0)
		return check_answer(answer, expected, ret_reason, size);
	if (r == -ETIMEDOUT)
		snprintf(ret_reason, size, "does not answer in time");
	else if (r == -EBADMSG)
		snprintf(ret_reason, size, "sends an incomplete HTTP response");
	else
		snprintf(ret_reason, size, "does not answer: %s", strerror(-r));
	return r;
}

int service_ask(const struct service *service, const struct service_answer *expected,
	const struct deadline *deadline, char *ret_reason, size_t size)
{
	auto_close int fd = tcp_connect(&service->address, service->port, deadline);

	if (fd < 0) {
		snprintf(ret_reason, size, "cannot be reached: %s", strerror(-fd));
		return fd;
	}
	return service->http ? request_page(fd, service, expected, deadline, ret_reason, size) : 0;
}
