// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * redfish_session: each request has HTTP Basic authentication. A BMC allows only a few Redfish
 * sessions, and an agent that the fencer kills would leave one open.
 */
#include "redfish_session.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/cleanup.h"
#include "redfish_reply.h"

#define REDIRECTS_MAX 4
#define POLL_MS       50
#define RETRY_MS      1000
#define RETRY_MAX_S   5 /* iDRAC asks for 30 s, and is often back sooner */

int redfish_fail(struct redfish_session *session, int error, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vsnprintf(session->why, sizeof(session->why), format, args);
	va_end(args);
	return error;
}

static size_t take_body(char *bytes, size_t size, size_t count, void *data)
{
	struct redfish_session *session = data;

	if (size * count > REDFISH_REPLY_MAX - session->size)
		return 0;
	memcpy(session->body + session->size, bytes, size * count);
	session->size += size * count;
	return size * count;
}

/* Only libcurl's trace shows the progress of a handshake. It has the password, and goes nowhere. */
static int note_traffic(CURL *easy, curl_infotype type, const char *bytes, size_t size, void *data)
{
	struct redfish_session *session = data;

	(void)easy, (void)bytes, (void)size;
	if (type == CURLINFO_SSL_DATA_IN || type == CURLINFO_HEADER_IN || type == CURLINFO_DATA_IN)
		session->heard = deadline_now();
	return 0;
}

/* False if this libcurl cannot check what the request demands. */
static bool set_trust(CURL *easy, const char *pin, const char *ca)
{
	if (strcmp(ca, "system") != 0) { /* loading those costs more than the rest of a call */
		curl_easy_setopt(easy, CURLOPT_CAPATH, NULL);
		curl_easy_setopt(easy, CURLOPT_CAINFO, *ca ? ca : NULL);
	}
	curl_easy_setopt(easy, CURLOPT_SSL_VERIFYPEER, *ca ? 1L : 0L);
	curl_easy_setopt(easy, CURLOPT_SSL_VERIFYHOST, *ca ? 2L : 0L);
	return !*pin || curl_easy_setopt(easy, CURLOPT_PINNEDPUBLICKEY, pin) == CURLE_OK;
}

int redfish_open(struct redfish_session *ret, const char *const fields[])
{
	CURL *easy = ret->easy = curl_easy_init();

	ret->fields = fields;
	ret->multi = curl_multi_init();
	ret->deadline = deadline_in(strtol(fields[REDFISH_TIME], NULL, 10));
	ret->silence_ms = strtol(fields[REDFISH_SILENCE], NULL, 10);
	if (!easy || !ret->multi || !set_trust(easy, fields[REDFISH_PIN], fields[REDFISH_CA]))
		return redfish_fail(ret, -EOPNOTSUPP, "libcurl cannot be set up");
	curl_easy_setopt(easy, CURLOPT_CERTINFO, (long)(strcmp(fields[REDFISH_VERB], "key") == 0));
	curl_easy_setopt(easy, CURLOPT_PROXY, "");
	curl_easy_setopt(easy, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
	curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, ret->error);
	curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, take_body);
	curl_easy_setopt(easy, CURLOPT_WRITEDATA, ret);
	curl_easy_setopt(easy, CURLOPT_DEBUGFUNCTION, note_traffic);
	curl_easy_setopt(easy, CURLOPT_DEBUGDATA, ret);
	curl_easy_setopt(easy, CURLOPT_VERBOSE, 1L);
	return 0;
}

static bool have_same_part(CURLU *one, CURLU *other, CURLUPart part)
{
	auto_free char *first = NULL, *second = NULL;

	return curl_url_get(one, part, &first, CURLU_DEFAULT_PORT) == CURLUE_OK &&
	       curl_url_get(other, part, &second, CURLU_DEFAULT_PORT) == CURLUE_OK &&
	       strcasecmp(first, second) == 0;
}

/* Keeps only the path and the query of a link. The URL of a request is always the origin's. */
static int follow_link(struct redfish_session *session, const char *link)
{
	CURLU *origin = curl_url(), *url;
	auto_free char *path = NULL, *query = NULL;
	bool is_own;

	curl_url_set(origin, CURLUPART_URL, session->fields[REDFISH_ORIGIN], 0);
	url = curl_url_dup(origin);
	is_own = *link && curl_url_set(url, CURLUPART_URL, link, 0) == CURLUE_OK &&
		 have_same_part(origin, url, CURLUPART_SCHEME) &&
		 have_same_part(origin, url, CURLUPART_HOST) &&
		 have_same_part(origin, url, CURLUPART_PORT) &&
		 curl_url_get(url, CURLUPART_PATH, &path, 0) == CURLUE_OK && *path == '/';
	curl_url_get(url, CURLUPART_QUERY, &query, 0);
	curl_url_cleanup(url);
	curl_url_cleanup(origin);
	if (!is_own || strlen(path) + (query ? strlen(query) : 0) + 2 > sizeof(session->path))
		return redfish_fail(session, -EOPNOTSUPP,
			"it refers to '%.100s', which is not a path on this BMC", link);
	snprintf(session->path, sizeof(session->path), "%s%s%s", path, query ? "?" : "",
		query ? query : "");
	return 0;
}

static int explain_transfer(struct redfish_session *session, CURLcode code)
{
	const char *words = *session->error ? session->error : curl_easy_strerror(code);

	if (code == CURLE_SSL_PINNEDPUBKEYNOTMATCH)
		return redfish_fail(session, -EKEYREVOKED, "its key is not the pinned one");
	if (code == CURLE_PEER_FAILED_VERIFICATION)
		return redfish_fail(
			session, -EKEYREJECTED, "its certificate is not trusted: %.150s", words);
	if (code == CURLE_WRITE_ERROR)
		return redfish_fail(session, -EFBIG, "its reply is larger than 1 MiB");
	return code == CURLE_OK ? 0 : redfish_fail(session, -EIO, "%s", words);
}

/* A transfer stays in place until the next one, because removing it can wait for the resolver. */
static int await_transfer(struct redfish_session *session)
{
	const CURLMsg *message;
	CURLcode code;
	int count;

	session->heard = deadline_now();
	curl_multi_add_handle(session->multi, session->easy);
	while (curl_multi_perform(session->multi, &count) == CURLM_OK && count > 0) {
		if (session->silence_ms && deadline_now() - session->heard >= session->silence_ms)
			return redfish_fail(session, -ETIMEDOUT, "it does not answer on %s",
				session->fields[REDFISH_ORIGIN]);
		if (deadline_left(&session->deadline) == 0)
			return redfish_fail(session, -ETIMEDOUT, "it did not answer in time");
		curl_multi_poll(session->multi, NULL, 0, POLL_MS, NULL);
	}
	message = curl_multi_info_read(session->multi, &count);
	code = message ? message->data.result : CURLE_FAILED_INIT;
	return explain_transfer(session, code);
}

/* libcurl has the certificates only after a request that has opened a connection. */
static void note_key(struct redfish_session *session)
{
	struct curl_certinfo *chain = NULL;

	curl_easy_getinfo(session->easy, CURLINFO_CERTINFO, &chain);
	if (!chain || chain->num_of_certs < 1)
		return;
	for (const struct curl_slist *field = chain->certinfo[0]; field; field = field->next)
		if (strncmp(field->data, "Cert:", strlen("Cert:")) == 0)
			redfish_pin_certificate(field->data, session->key);
}

/* One request for the session's path. The HTTP status, or -errno. */
static long send_request(struct redfish_session *session, const char *payload)
{
	static struct curl_slist accept = { (char *)"Accept: application/json", NULL },
				 for_get = { (char *)"OData-Version: 4.0", &accept },
				 for_post = { (char *)"Content-Type: application/json", &for_get };
	char url[REDFISH_ORIGIN_MAX + REDFISH_PATH_MAX];
	CURL *easy = session->easy;
	long status;

	curl_multi_remove_handle(session->multi, easy);
	snprintf(url, sizeof(url), "%s%s", session->fields[REDFISH_ORIGIN], session->path);
	curl_easy_setopt(easy, CURLOPT_URL, url);
	curl_easy_setopt(easy, CURLOPT_HTTPHEADER, payload ? &for_post : &for_get);
	if (payload)
		curl_easy_setopt(easy, CURLOPT_POSTFIELDS, payload);
	else
		curl_easy_setopt(easy, CURLOPT_HTTPGET, 1L);
	if (session->logs_in) {
		curl_easy_setopt(easy, CURLOPT_USERNAME, session->fields[REDFISH_USERNAME]);
		curl_easy_setopt(easy, CURLOPT_PASSWORD, session->fields[REDFISH_PASSWORD]);
	}
	session->size = 0;
	session->error[0] = '\0';
	status = await_transfer(session);
	session->body[session->size] = '\0';
	if (status == 0) {
		curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &status);
		session->silence_ms = 0;
		note_key(session);
	}
	return status;
}

/* Waits before a request is repeated. False if there is no time for that. */
static bool await_retry(struct redfish_session *session)
{
	curl_off_t seconds = 0;
	long ms = RETRY_MS;

	curl_easy_getinfo(session->easy, CURLINFO_RETRY_AFTER, &seconds);
	if (seconds > 0)
		ms = 1000 * (long)(seconds < RETRY_MAX_S ? seconds : RETRY_MAX_S);
	if (deadline_left(&session->deadline) < ms + RETRY_MS)
		ms = RETRY_MS;
	if (deadline_left(&session->deadline) < ms + RETRY_MS)
		return false;
	deadline_pause(&session->deadline, ms);
	return true;
}

/* iLO answers 400 where others answer 409, also for a while after a change of the power. */
static int classify_status(const struct redfish_session *session, long status, bool is_post)
{
	if (status == 429 || status >= 500)
		return -EAGAIN;
	if (is_post && (strcasestr(session->body, "already") ||
			       strstr(session->body, "InvalidOperationForSystemState")))
		return -EALREADY;
	if (status == 409)
		return is_post ? -EBUSY : -EAGAIN;
	return -EOPNOTSUPP;
}

static int explain_status(struct redfish_session *session, long status, bool is_post)
{
	const char *user = session->fields[REDFISH_USERNAME];
	const char *password = session->fields[REDFISH_PASSWORD];
	int error = classify_status(session, status, is_post);
	json_auto_t *body = redfish_parse(session->body);
	const char *message = redfish_error(body);
	char detail[200];

	if (*password && strstr(message, password))
		message = "";
	snprintf(detail, sizeof(detail), "HTTP %d%s%.160s", (int)status, *message ? ": " : "",
		message);
	if (status == 401)
		return redfish_fail(session, -EACCES,
			"it refuses the user '%.64s' or the password (%s)", user, detail);
	if (status == 403)
		return redfish_fail(session, -EPERM,
			"user '%.64s' lacks a privilege for %.100s (%s)", user, session->path,
			detail);
	return redfish_fail(
		session, error, "the request for %.100s fails (%s)", session->path, detail);
}

/* A POST is not repeated here, because the caller reads the state before it tries again. */
static int exchange(struct redfish_session *session, const char *link, const char *payload)
{
	int r = follow_link(session, link), redirects = 0;

	while (r == 0) {
		long status = send_request(session, payload);
		char *location = NULL;

		if (status < 0)
			return (int)status;
		if (status / 100 == 2)
			return 0;
		curl_easy_getinfo(session->easy, CURLINFO_REDIRECT_URL, &location);
		if (location && redirects++ < REDIRECTS_MAX)
			r = follow_link(session, location);
		else if (status < 500 || payload || !await_retry(session))
			r = explain_status(session, status, payload);
	}
	return r;
}

int redfish_get(struct redfish_session *session, const char *link, json_t **ret)
{
	int r = exchange(session, link, NULL);

	if (r < 0)
		return r;
	*ret = redfish_parse(session->body);
	if (!*ret)
		return redfish_fail(
			session, -EPROTO, "its reply for %.100s is not Redfish", session->path);
	return 0;
}

int redfish_post(struct redfish_session *session, const char *link, const char *payload)
{
	return exchange(session, link, payload);
}
