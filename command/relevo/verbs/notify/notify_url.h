/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The URL of a mail server or webhook as people write it, and which of its parts are secret. Pure.
 */
#ifndef RELEVO_NOTIFY_URL_H
#define RELEVO_NOTIFY_URL_H

#include <stdbool.h>

/* The strings are in the arena. */
struct url {
	const char *scheme;          /* such as "https" */
	bool uses_tls;               /* https or smtps */
	const char *login;           /* percent-encoded, without the '@'; NULL: none */
	const char *user, *password; /* decoded; NULL: none */
	const char *host;
	const char *port; /* such as ":587", or "" */
	const char *path; /* with the query, or "" */

	/* The path has an '@', so the host and port may be part of a password that has a '/'. */
	bool is_host_doubtful;
};

enum url_result { URL_VALID, URL_BAD_SCHEME, URL_BAD_HOST, URL_AMBIGUOUS, URL_BAD_CHARACTER };

/*
 * `scheme` is "http" or "smtp", and the URL may add an 's'. The login needs no percent-encoding,
 * except for '/', '?' and '#' in an HTTP URL. If more than one part could be the server, the
 * result is URL_AMBIGUOUS.
 */
enum url_result url_parse(const char *text, const char *scheme, struct url *ret);

/*
 * Older releases stored an SMTP URL as it was typed, after a test with curl, for which the server
 * ends at the first '/', '?' or '#'. Returns such a URL (or NULL) with only that meaning.
 */
const char *url_upgrade_smtp(const char *text);

/* The URL as curl accepts it. */
const char *url_format(const struct url *url);

/* The scheme, host and port, for messages. */
const char *url_origin(const struct url *url);

/* Replaces the password, a webhook's path and the tokens in them by "***". */
const char *url_hide_secrets(const struct url *url, const char *text);

/* The first line that is neither empty nor a comment, without spaces and quotes around it; or "".
 */
const char *url_find_in_text(const char *text);

/* True for visible ASCII characters other than these. */
bool text_is_visible(const char *text, const char *forbidden);

#endif
