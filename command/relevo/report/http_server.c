// SPDX-License-Identifier: GPL-2.0-or-later
/* http_server: reads one HTTP request from a socket, and writes the response. */
#include "report/http_server.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>

#include "cli/common.h"
#include "report/dashboard.h"

static const char *reason_phrase(int status)
{
	switch (status) {
	case 200:
		return "OK";
	case 404:
		return "Not Found: the dashboard is at /, the metrics are at /metrics";
	case 405:
		return "Method Not Allowed";
	case 431:
		return "Request Header Fields Too Large";
	default:
		return "Bad Request";
	}
}

/* "GET /metrics?x HTTP/1.1" */
static int parse_line(const char *line, struct http_request *ret)
{
	char method[16], path[256], rest[16];
	int major, fields = sscanf(line, "%15[A-Z] %255[^ ?]%*[^ ] HTTP/%d%15s", method, path,
			   &major, rest);

	if (fields < 3)
		fields = sscanf(line, "%15[A-Z] %255[^ ?] HTTP/%d%15s", method, path, &major, rest);
	if (fields < 3 || major != 1)
		return 400;
	ret->head = strcmp(method, "HEAD") == 0;
	if (!ret->head && strcmp(method, "GET") != 0)
		return 405;
	ret->wants_dashboard = strcmp(path, "/") == 0;
	return ret->wants_dashboard || strcmp(path, "/metrics") == 0 ? 200 : 404;
}

/*
 * True if the Accept header lists HTML, as a browser's does. Other clients get the metrics at "/"
 * too, where they were served up to 0.16.
 */
static bool accepts_html(const char *text, const char *end)
{
	static const char name[] = "accept:";

	while ((text = memchr(text, '\n', (size_t)(end - text)))) {
		const char *next;

		text++;
		next = memchr(text, '\n', (size_t)(end - text));
		next = next ? next : end;
		if ((size_t)(next - text) > strlen(name) &&
			strncasecmp(text, name, strlen(name)) == 0)
			return memmem(text, (size_t)(next - text), "text/html", 9);
	}
	return false;
}

int http_request_parse(const char *text, size_t size, struct http_request *ret)
{
	const char *end = memmem(text, size, "\r\n\r\n", 4);
	char line[512];
	size_t length;
	int status;

	*ret = (struct http_request){ 0 };
	if (!end)
		end = memmem(text, size, "\n\n", 2);
	if (!end)
		return size >= HTTP_REQUEST_MAX ? 431 : 0;
	length = (size_t)((const char *)memchr(text, '\n', size) - text);
	if (length >= sizeof(line) || memchr(text, '\0', length))
		return 400;
	memcpy(line, text, length);
	line[length] = '\0';
	status = parse_line(line, ret);
	ret->wants_dashboard = ret->wants_dashboard && accepts_html(text, end);
	return status;
}

int http_request_read(int fd, const struct deadline *deadline, struct http_request *ret)
{
	char text[HTTP_REQUEST_MAX];
	size_t used = 0;
	int status = 0;

	while (status == 0) {
		struct pollfd polled = { .fd = fd, .events = POLLIN };
		int r = deadline_poll(deadline, &polled, 1);
		ssize_t part = r < 0 ? r : read(fd, text + used, sizeof(text) - used);

		if (r < 0)
			return r;
		if (part <= 0)
			return part < 0 ? -errno : -EPIPE;
		used += (size_t)part;
		status = http_request_parse(text, used, ret);
	}
	return status;
}

static int write_all(int fd, const char *text, size_t size, const struct deadline *deadline)
{
	while (size) {
		struct pollfd polled = { .fd = fd, .events = POLLOUT };
		int r = deadline_poll(deadline, &polled, 1);
		ssize_t part = r < 0 ? r : write(fd, text, size);

		if (r < 0)
			return r;
		if (part < 0 && errno != EAGAIN)
			return -errno;
		if (part > 0) {
			text += part;
			size -= (size_t)part;
		}
	}
	return 0;
}

/* Prints the headers for the dashboard, which must not be cached. */
static void print_html_headers(FILE *to)
{
	time_t now = time(NULL);
	char date[64];
	struct tm tm;

	gmtime_r(&now, &tm);
	strftime(date, sizeof(date), "%a, %d %b %Y %H:%M:%S GMT", &tm);
	fprintf(to,
		"Content-Type: text/html; charset=utf-8\r\nDate: %s\r\nCache-Control: no-store\r\n"
		"X-Content-Type-Options: nosniff\r\nReferrer-Policy: no-referrer\r\n"
		"Content-Security-Policy: ",
		date);
	dashboard_print_policy(to);
	fputs("; frame-ancestors 'none'\r\n", to);
}

int http_respond(int fd, int status, const struct http_request *request, const char *body,
	const struct deadline *deadline)
{
	struct arena_text head;
	FILE *to = arena_text_open(&head);
	int r;

	if (status != 200)
		body = arena_printf("%s\n", reason_phrase(status));
	fprintf(to, "HTTP/1.1 %d %.*s\r\n", status, (int)strcspn(reason_phrase(status), ":"),
		reason_phrase(status));
	if (status == 200 && request->wants_dashboard)
		print_html_headers(to);
	else
		fputs("Content-Type: text/plain; version=0.0.4; charset=utf-8\r\n", to);
	fprintf(to, "Content-Length: %zu\r\n%sConnection: close\r\n\r\n", strlen(body),
		status == 405 ? "Allow: GET, HEAD\r\n" : "");
	arena_text_close(&head);
	/* A client that stops reading must not hold this process. */
	fcntl(fd, F_SETFL, fcntl(fd, F_GETFL) | O_NONBLOCK);
	r = write_all(fd, head.text, head.size, deadline);
	if (r == 0 && !request->head)
		r = write_all(fd, body, strlen(body), deadline);
	shutdown(fd, SHUT_WR);
	return r;
}
