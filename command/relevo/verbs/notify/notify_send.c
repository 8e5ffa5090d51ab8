// SPDX-License-Identifier: GPL-2.0-or-later
/* notify_send: curl gets its URL on standard input, because other users can read its arguments. */
#include "verbs/notify/notify_send.h"

#include <errno.h>
#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#include "base/child.h"
#include "base/cleanup.h"
#include "base/deadline.h"
#include "cli/arena.h"
#include "cli/words.h"
#include "verbs/notify/notify_config.h"
#include "verbs/notify/notify_event.h"
#include "verbs/notify/notify_message.h"

#define SEND_SECONDS 20
#define SUBJECT_MAX  900 /* RFC 5322 allows lines of 998 characters */
#define ENCODED_LINE 72  /* RFC 2045 allows 76 */

/* Node names are ASCII, so anything else is replaced rather than encoded. */
static const char *to_ascii(const char *text)
{
	char *ascii = (char *)arena_printf("%.*s", SUBJECT_MAX, text);

	for (char *c = ascii; *c; c++)
		if (*c < ' ' || *c > '~')
			*c = '?';
	return ascii;
}

static const char *find_sender(const struct message *message, const struct notify_config *config)
{
	return config->from ? config->from : arena_printf("relevo@%s", to_ascii(message->node));
}

static void write_quoted_printable(const char *text, FILE *to)
{
	int column = 0;

	for (const unsigned char *c = (const unsigned char *)text; *c; c++) {
		bool is_literal =
			(*c > ' ' && *c <= '~' && *c != '=') || (*c == ' ' && c[1] != '\n');

		if (*c == '\n') {
			fputc('\n', to);
			column = 0;
			continue;
		}
		if (column >= ENCODED_LINE) {
			fputs("=\n", to);
			column = 0;
		}
		column += is_literal ? fprintf(to, "%c", *c) : fprintf(to, "=%02X", *c);
	}
}

const char *message_to_mail(const struct message *message, const struct notify_config *config)
{
	const struct words *recipients = notify_config_recipients(config);
	const char *sender = find_sender(message, config);
	time_t when = (time_t)message->time;
	auto_free char *text = NULL;
	char date[64];
	struct tm parts;
	size_t size;
	FILE *to = open_memstream(&text, &size);

	if (!to)
		abort();
	strftime(date, sizeof(date), "%a, %d %b %Y %H:%M:%S %z", localtime_r(&when, &parts));
	fprintf(to, "From: %s\nTo:", sender);
	for (int i = 0; i < recipients->count; i++)
		fprintf(to, "%s %s", i ? ",\n" : "", recipients->word[i]);
	fprintf(to, "\nSubject: %s\nDate: %s\nMessage-ID: <%lld.%d.%s>\n",
		to_ascii(message->subject), date, message->time, (int)getpid(),
		arena_printf("relevo@%s", to_ascii(message->node)));
	fputs("Auto-Submitted: auto-generated\nMIME-Version: 1.0\n"
	      "Content-Type: text/plain; charset=utf-8\nContent-Transfer-Encoding: quoted-printable\n\n",
		to);
	write_quoted_printable(message->text, to);
	fclose(to);
	return arena_printf("%s", text);
}

/* Slack and Mattermost show only "text", so it begins with the subject. */
const char *message_to_json(const struct message *message)
{
	json_auto_t *object = json_pack("{s:i, s:s, s:I, s:s, s:s, s:s, s:s}", "version", 1,
		"event", event_name(message->event), "time", (json_int_t)message->time, "cluster",
		message->cluster, "node", message->node, "subject", message->subject, "text",
		arena_printf("%s\n\n%s", message->subject, message->text));
	auto_free char *text = json_dumps(object, JSON_COMPACT);

	if (!text)
		abort();
	return arena_printf("%s", text);
}

/* Returns NULL or the reason. `child` gets the program's output. */
static const char *run_program(struct child *child)
{
	struct deadline deadline = deadline_in((SEND_SECONDS + 1) * 1000LL);
	int r = child_run(child, &deadline);

	if (r == -ETIMEDOUT)
		return arena_printf("%s has not exited after %d s", child->argv[0], SEND_SECONDS);
	if (r < 0)
		return arena_printf("cannot run %s: %s", child->argv[0], strerror(-r));
	if (child->status == 0)
		return NULL;
	return arena_printf("%s",
		*child->first ? child->first
			      : arena_printf("%s exited with %d", child->argv[0], child->status));
}

/* `options` are lines of curl's configuration. The last one takes the path of the body. */
static const char *run_curl(
	struct child *child, const char *url, const char *options, const char *body)
{
	static const char *const argv[] = { "curl", "--disable", "--silent", "--show-error",
		"--globoff", "--config", "-", NULL };
	auto_close int fd = memfd_create("message", MFD_CLOEXEC);

	if (fd < 0 || write(fd, body, strlen(body)) != (ssize_t)strlen(body))
		return arena_printf("cannot store the message: %s", strerror(errno));
	child->argv = argv;
	child->input = arena_printf("url = \"%s\"\nmax-time = %d\n%s/proc/%d/fd/%d\n", url,
		SEND_SECONDS, options, (int)getpid(), fd);
	return run_program(child);
}

/* SMTP needs CRLF, and its SIZE must count those characters. */
static const char *with_crlf(const char *text)
{
	char *converted = arena_alloc(2 * strlen(text) + 1), *at = converted;

	for (; *text; text++) {
		if (*text == '\n')
			*at++ = '\r';
		*at++ = *text;
	}
	return converted;
}

/* curl greets with the URL's path. Without one it would take the name of the uploaded file. */
static const char *add_greeting(const char *url, const char *node)
{
	const char *authority = url + strcspn(url, ":") + strlen("://");
	size_t length = strcspn(authority, "/");
	size_t name_length =
		strspn(node, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-.");

	if (strlen(authority) > length + 1)
		return url;
	return arena_printf("%.*s/%s", (int)(authority + length - url), url,
		name_length && !node[name_length] ? node : "localhost");
}

static const char *send_by_smtp(const struct message *message, const struct notify_config *config)
{
	const struct words *recipients = notify_config_recipients(config);
	/* A password is sent only after STARTTLS. */
	const char *options = arena_printf("%smail-from = \"%s\"\n",
		strchr(config->smtp, '@') ? "ssl-reqd\n" : "", find_sender(message, config));
	struct child child = { 0 };

	for (int i = 0; i < recipients->count; i++)
		options = arena_printf("%smail-rcpt = \"%s\"\n", options, recipients->word[i]);
	return run_curl(&child, add_greeting(config->smtp, message->node),
		arena_printf("%supload-file = ", options),
		with_crlf(message_to_mail(message, config)));
}

static const char *send_by_sendmail(
	const struct message *message, const struct notify_config *config)
{
	const char *const argv[] = { "sendmail", "-i", "-t", config->from ? "-f" : NULL,
		config->from, NULL };
	struct child child = { .argv = argv, .input = message_to_mail(message, config) };

	return run_program(&child);
}

/* A redirection is a failure too, because the message has not arrived. */
static const char *send_webhook(const struct message *message, const char *url)
{
	struct child child = { 0 };
	const char *why = run_curl(&child, url,
		"header = \"Content-Type: application/json\"\noutput = /dev/null\n"
		"write-out = \"%{http_code}\"\ndata-binary = @",
		message_to_json(message));

	if (why || *child.output == '2')
		return why;
	return arena_printf("%s answers with HTTP status %.3s", url_origin(url), child.output);
}

static const char *run_script(const struct message *message, const char *path)
{
	const char *const argv[] = { path, event_name(message->event), message->subject, NULL };
	struct child child = { .argv = argv, .input = message->text };

	return run_program(&child);
}

const char *message_send(
	const struct message *message, const struct notify_config *config, enum channel channel)
{
	if (channel == CHANNEL_WEBHOOK)
		return send_webhook(message, config->target[channel]);
	if (channel == CHANNEL_SCRIPT)
		return run_script(message, config->target[channel]);
	return config->smtp ? send_by_smtp(message, config) : send_by_sendmail(message, config);
}
