/* SPDX-License-Identifier: GPL-2.0-or-later */
/* HTTPS requests to one BMC. No link or redirect leads them to another host, port or scheme. */
#ifndef RELEVO_REDFISH_SESSION_H
#define RELEVO_REDFISH_SESSION_H

#include <curl/curl.h>
#include <stdbool.h>

#include "base/deadline.h"
#include "base/json.h"
#include "net/redfish.h"

#define REDFISH_REPLY_MAX (1 << 20)

struct redfish_session {
	const char *const *fields; /* of the helper's request */
	struct deadline deadline;
	long silence_ms; /* 0 once the BMC has answered a request */
	bool logs_in;    /* requests have the credentials */

	char path[REDFISH_PATH_MAX]; /* of the last request, after its redirects */
	char key[REDFISH_PIN_MAX];   /* for the verb "key": the pin of the BMC's key, or "" */
	char why[400];

	CURL *easy;
	CURLM *multi;
	long long heard; /* the instant of the BMC's last bytes */
	size_t size;
	char body[REDFISH_REPLY_MAX + 1];
	char error[CURL_ERROR_SIZE];
};

/* Sets the reason, and returns `error`. */
int redfish_fail(struct redfish_session *session, int error, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* Contacts nobody yet. The session lasts as long as the process. 0 or -errno. */
int redfish_open(struct redfish_session *ret, const char *const fields[]);

/*
 * A GET is repeated while the BMC is unavailable. 0, or -errno and the reason: -EKEYREJECTED
 * for a certificate that is not trusted, -EKEYREVOKED for another key than the pinned one, -EACCES
 * for a refused login, -EPERM for a missing privilege, -EALREADY if the system's state forbids the
 * request, -EBUSY for another conflict, -EAGAIN if the request may work later, and -EOPNOTSUPP if
 * it will not.
 */
int redfish_get(struct redfish_session *session, const char *link, json_t **ret);
int redfish_post(struct redfish_session *session, const char *link, const char *payload);

#endif
