/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A minimal HTTP server for one request on a connected socket. */
#ifndef RELEVO_HTTP_SERVER_H
#define RELEVO_HTTP_SERVER_H

#include "cli/common.h"

#define HTTP_REQUEST_MAX (16 * 1024)

/* What a client wants. */
struct http_request {
	bool head;            /* a HEAD request */
	bool wants_dashboard; /* instead of the metrics */
};

/*
 * Parses a request. Returns 0 if it is incomplete, 200 for GET or HEAD of the metrics or the
 * dashboard, and otherwise the error status. Pure.
 */
int http_request_parse(const char *text, size_t size, struct http_request *ret);

/* Reads a request from `fd`: its status as above, or -errno. */
int http_request_read(int fd, const struct deadline *deadline, struct http_request *ret);

/* Sends `body` for status 200, and otherwise the reason phrase. Returns 0 or -errno. */
int http_respond(int fd, int status, const struct http_request *request, const char *body,
	const struct deadline *deadline);

#endif
