// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * How the agent talks to pound 4.x: requests on its control socket, as poundctl(8) sends them (JSON
 * over HTTP), and parsers for the answers, the configuration and what pound writes on standard
 * error.
 */
#include <ctype.h>
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "balancer_health.h"
#include "balancer_process.h"
#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/json.h"
#include "net/service.h"
#include "net/stream.h"
#include "pound.h"

/* The most bytes that are read of its configuration. */
#define CONFIG_MAX (8 * 1024 * 1024)

/* What poundctl sends for "list". */
#define LIST_REQUEST "GET /listener/ HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"

/* A server that pound sends requests to. */
struct pound_backend {
	char service[64]; /* name of its service; "listener" or "global" if that has none */
	char address[64]; /* as pound writes it */
	bool first;       /* of its service */
	enum server_state state;
};

typedef void backend_visitor(const struct pound_backend *backend, void *data);

/* `place` stands for the name of a service that has none. */
static void read_service(
	const json_t *service, const char *place, backend_visitor *each, void *data)
{
	const char *name = json_member(service, "name");
	struct pound_backend backend = { .first = true };
	const json_t *server;
	size_t i;

	snprintf(backend.service, sizeof(backend.service), "%s", *name ? name : place);
	json_array_foreach (json_object_get(service, "backends"), i, server) {
		if (strcmp(json_member(server, "type"), "backend") != 0)
			continue;
		snprintf(backend.address, sizeof(backend.address), "%s",
			json_member(server, "address"));
		backend.state = !json_is_true(json_object_get(server, "enabled")) ? SERVER_RESTING
				: json_is_true(json_object_get(server, "alive"))  ? SERVER_UP
										  : SERVER_DOWN;
		each(&backend, data);
		backend.first = false;
	}
}

/* Of a listener, or of all. False if it has no list of services. */
static bool read_services(
	const json_t *parent, const char *place, backend_visitor *each, void *data)
{
	const json_t *services = json_object_get(parent, "services"), *service;
	size_t i;

	json_array_foreach (services, i, service)
		read_service(service, place, each, data);
	return json_is_array(services);
}

/* Calls `each` for each server in the answer to poundctl's "list". 0 or -EBADMSG. */
static int pound_parse_list(const char *text, backend_visitor *each, void *data)
{
	json_auto_t *answer = json_read(text);
	const json_t *listener;
	bool is_list = false;
	size_t i;

	json_array_foreach (json_object_get(answer, "listeners"), i, listener)
		is_list |= read_services(listener, "listener", each, data);
	is_list |= read_services(answer, "global", each, data);
	return is_list ? 0 : -EBADMSG;
}

/* Reads the path in a line such as: Control "/run/pound.sock". */
static bool read_path(const char *line, const char *word, char *ret, size_t size)
{
	size_t length = strlen(word), end;

	line += strspn(line, " \t");
	if (strncasecmp(line, word, length) != 0 || (line[length] != ' ' && line[length] != '\t'))
		return false;
	line += length + strspn(line + length, " \t");
	if (*line++ != '"')
		return false;
	end = strcspn(line, "\"\n");
	if (line[end] != '"' || *line != '/' || end >= size)
		return false;
	snprintf(ret, size, "%.*s", (int)end, line);
	return true;
}

/* Finds the path of the control socket in a configuration; false if there is none. */
static bool pound_parse_control(const char *text, char *ret, size_t size)
{
	bool section = false;

	for (const char *line = text; *line; line += *line == '\n') {
		const char *word = line + strspn(line, " \t");
		size_t length = strcspn(word, " \t\r\n");

		if (read_path(line, "Control", ret, size) ||
			(section && read_path(line, "Socket", ret, size)))
			return true;
		if (length == 7 && strncasecmp(word, "Control", 7) == 0)
			section = true;
		else if (length == 3 && strncasecmp(word, "End", 3) == 0)
			section = false;
		line += strcspn(line, "\n");
	}
	return false;
}

/* True for a line that is no error, such as the one after a warning or after the cause. */
static bool is_remark(const char *line, size_t length)
{
	static const char *const remarks[] = { "warning: ", " is deprecated", "see section ",
		"starting...", "pound terminated" };

	for (size_t i = 0; i < ARRAY_SIZE(remarks); i++)
		if (memmem(line, length, remarks[i], strlen(remarks[i])))
			return true;
	return length == 0;
}

/*
 * The message in a line that names a place in a file, "pound: /etc/pound.cfg:16.4-10: ...", without
 * the program's name; else NULL. With `warning` that of any line but pound's warnings and remarks.
 */
static const char *pound_find_error(const char *line, bool warning)
{
	static const char name[] = "pound: ";
	const char *end = line + strcspn(line, "\n");

	if (strncmp(line, name, strlen(name)) == 0)
		line += strlen(name);
	if (is_remark(line, (size_t)(end - line)))
		return NULL;
	for (const char *at = line; !warning && at + 1 < end; at++)
		if (*at == ':' && at > line && isdigit((unsigned char)at[1]))
			return line;
	return warning ? line : NULL;
}

static void pound_find_socket(struct balancer *balancer)
{
	auto_free char *text = calloc(1, CONFIG_MAX + 1);
	ssize_t size = text ? file_read(balancer->config, text, CONFIG_MAX) : -1;

	if (size < 0 || !pound_parse_control(text, balancer->socket, sizeof(balancer->socket)))
		balancer->socket[0] = '\0';
}

/*
 * Asks for the list of services and servers, which the caller frees. `ret_list` points into the
 * answer. 0 or -errno.
 */
static int request_list(const struct balancer *balancer, const struct deadline *deadline,
	char **ret_answer, const char **ret_list)
{
	auto_free struct http_answer *head = malloc(sizeof(*head));
	auto_free char *answer = NULL;
	ssize_t size = control_ask(
		balancer->socket, LIST_REQUEST, strlen(LIST_REQUEST), deadline, &answer);
	int r = !head      ? -ENOMEM
		: size < 0 ? (int)size
			   : http_parse(answer, (size_t)size, true, head);
	const char *body = r < 0 ? NULL : strstr(answer, "\r\n\r\n");

	if (r < 0)
		return r;
	if (head->status != 200 || !body)
		return -EBADMSG;
	/* pound sends its length and no chunks, and it may be longer than http_parse() keeps. */
	*ret_list = body + 4;
	*ret_answer = answer;
	answer = NULL;
	return 0;
}

/*
 * pound makes its socket before it goes to the background, so the process that SO_PEERCRED names
 * may have ended: the main process is taken from its pid file instead.
 */
static int pound_get_view(
	const struct balancer *balancer, const struct deadline *deadline, struct balancer_view *ret)
{
	auto_free char *answer = NULL;
	const char *list;
	int r = request_list(balancer, deadline, &answer, &list);

	if (r == 0)
		*ret = (struct balancer_view){
			.main = balancer->main.pid, .worker = balancer->main.pid, .sessions = -1
		};
	return r;
}

static void add_backend(const struct pound_backend *backend, void *data)
{
	/* Another listener may have a service of the same name. */
	if (backend->first)
		balancer_health_end(data);
	balancer_health_add_server(data, backend->service, backend->address, backend->state);
}

static int pound_get_health(const struct balancer *balancer, const struct deadline *deadline,
	struct balancer_health *ret)
{
	auto_free char *answer = NULL;
	const char *list;
	int r = request_list(balancer, deadline, &answer, &list);

	if (r == 0)
		r = pound_parse_list(list, add_backend, ret);
	if (r == 0)
		balancer_health_end(ret);
	return r;
}

const struct balancer_program pound_program = {
	.name = "pound",
	.binary = "pound",
	.config = "/etc/pound/pound.cfg",
	.run = { "-v" }, /* else only the system log is told why it cannot start */
	.check = { "-c" },
	.soft_stop = SIGINT, /* sessions then have the time of its Grace statement */
	.find_socket = pound_find_socket,
	.get_view = pound_get_view,
	.get_health = pound_get_health,
	.find_message = pound_find_error,
};
