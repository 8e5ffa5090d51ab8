// SPDX-License-Identifier: GPL-2.0-or-later
/* notify_send: curl gets its URL on standard input, because other users can read its arguments. */
#include "verbs/notify/notify_send.h"

#include <sys/mman.h>

#include "base/child.h"
#include "cli/common.h"
#include "cli/plain.h"
#include "verbs/notify/notify_config.h"
#include "verbs/notify/notify_event.h"
#include "verbs/notify/notify_message.h"
#include "verbs/notify/notify_url.h"
#include "verbs/notify/notify_webhook.h"

#define SEND_SECONDS    20
#define CURL_NO_HOST    6   /* its exit code for a name that does not resolve */
#define CURL_TLS_ERROR  35  /* ... for a failed handshake */
#define CURL_SEND_ERROR 55  /* ... for a refused sender or recipient */
#define ENCODED_LINE    72  /* RFC 2045 allows 76 */
#define REPLY_SHOWN     150 /* bytes; the line of a failed step has 255 */

const char *message_to_ascii(const char *text)
{
	char *ascii = (char *)arena_printf("%s", text);

	for (char *c = ascii; *c; c++)
		if (*c < ' ' || *c > '~')
			*c = '?';
	return ascii;
}

static const char *find_sender(const struct message *message, const struct notify_config *config)
{
	return config->from ? config->from
			    : arena_printf("relevo@%s", message_to_ascii(message->node));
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

/* Node names are ASCII, so anything else in a header is replaced rather than encoded. */
const char *message_to_mail(const struct message *message, const struct notify_config *config)
{
	const struct words *recipients = notify_config_recipients(config);
	const char *sender = find_sender(message, config);
	time_t when = (time_t)message->time;
	struct arena_text mail;
	char date[64];
	struct tm parts;
	FILE *to = arena_text_open(&mail);

	strftime(date, sizeof(date), "%a, %d %b %Y %H:%M:%S %z", localtime_r(&when, &parts));
	fprintf(to, "From: %s\nTo:", sender);
	for (int i = 0; i < recipients->count; i++)
		fprintf(to, "%s %s", i ? ",\n" : "", recipients->word[i]);
	fprintf(to, "\nSubject: %s\nDate: %s\nMessage-ID: <%lld.%d.%s>\n",
		message_to_ascii(message->subject), date, message->time, (int)getpid(),
		arena_printf("relevo@%s", message_to_ascii(message->node)));
	fputs("Auto-Submitted: auto-generated\nMIME-Version: 1.0\n"
	      "Content-Type: text/plain; charset=utf-8\nContent-Transfer-Encoding: quoted-printable\n\n",
		to);
	write_quoted_printable(message->text, to);
	return arena_text_close(&mail);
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

/* A string in curl's configuration. The text has no control characters. */
static const char *quote_for_curl(const char *text)
{
	return arena_printf("\"%s\"", text_replace(text_replace(text, '\\', "\\\\"), '"', "\\\""));
}

/* `options` are lines of curl's configuration. The last one takes the path of the body. */
static const char *run_curl(
	struct child *child, const struct url *url, const char *options, const char *body)
{
	static const char *const argv[] = { "curl", "--disable", "--silent", "--show-error",
		"--globoff", "--config", "-", NULL };
	auto_close int fd = memfd_create("message", MFD_CLOEXEC);
	const char *why;

	if (fd < 0 || write(fd, body, strlen(body)) != (ssize_t)strlen(body))
		return arena_printf("cannot store the message: %s", strerror(errno));
	child->argv = argv;
	child->input = arena_printf("url = %s\nmax-time = %d\n%s/proc/%d/fd/%d\n",
		quote_for_curl(url_format(url)), SEND_SECONDS, options, (int)getpid(), fd);
	why = run_program(child);
	/* If the host was left out, the end of a password with an '@' is taken for it. */
	if (why && url->login && child->status == CURL_NO_HOST)
		return "cannot resolve the host name after the last '@' of the URL (check the name and DNS)";
	/* curl's errors name only the host and the port. */
	return why && url->is_host_doubtful ? url_hide_secrets(url, why) : why;
}

/* Appends a receiver's explanation as part of one line. It may quote the request. */
static const char *add_reply(const char *why, const struct url *url, const char *raw)
{
	const char *reply = url_hide_secrets(url, raw);
	char *line = arena_alloc(strlen(reply) + 1), *at = line, shown[REPLY_SHOWN + 1];
	bool is_html = reply[strspn(reply, " \t\r\n")] == '<', is_in_tag = false;

	for (; *reply; reply++) {
		is_in_tag |= is_html && *reply == '<';
		if (!is_in_tag && (unsigned char)*reply > ' ')
			*at++ = *reply;
		else if (at > line && at[-1] != ' ')
			*at++ = ' ';
		is_in_tag &= *reply != '>';
	}
	if (at == line)
		return why;
	if (at[-1] == ' ')
		at[-1] = '\0';
	return arena_printf("%s: %s", why, plain_format(shown, sizeof(shown), line));
}

/* curl greets with the URL's path. Without one it would take the name of the uploaded file. */
static void add_greeting(struct url *url, const char *node)
{
	size_t length =
		strspn(node, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-.");

	if (strlen(url->path) <= 1)
		url->path = arena_printf("/%s", length && !node[length] ? node : "localhost");
}

/* The lines of an SMTP dialogue that have an error code. curl itself shows at most the code. */
static const char *find_refusal(const char *dialogue)
{
	const struct words *lines = words_split_at(dialogue, "\r\n");
	const char *refusal = "";

	for (int i = 0; i < lines->count; i++)
		if (*lines->word[i] == '4' || *lines->word[i] == '5')
			refusal = arena_printf("%s %s", refusal, lines->word[i]);
	return refusal;
}

/* True if the last line is a 220 other than the greeting, and so the answer to STARTTLS. */
static bool ends_at_starttls(const char *dialogue)
{
	const char *capabilities = strstr(dialogue, "\n250");
	const char *answer = capabilities ? strstr(capabilities, "\n220") : NULL;

	return answer && !strstr(answer, "\n250");
}

static const char *list_envelope(const struct message *message, const struct notify_config *config)
{
	const struct words *recipients = notify_config_recipients(config);
	const char *options =
		arena_printf("mail-from = %s\n", quote_for_curl(find_sender(message, config)));

	for (int i = 0; i < recipients->count; i++)
		options = arena_printf(
			"%smail-rcpt = %s\n", options, quote_for_curl(recipients->word[i]));
	return options;
}

/*
 * A login needs TLS with a valid certificate. Without a login, STARTTLS is opportunistic as between
 * mail servers (RFC 7435): any certificate is accepted, and a relay without working TLS gets the
 * mail in clear. `child` gets the server's side of the dialogue.
 */
static const char *submit_mail(
	struct child *child, const struct url *url, const char *envelope, const char *mail)
{
	const char *options = arena_printf("%sdump-header = -\nupload-file = ", envelope);
	bool is_opportunistic = !url->login && !url->uses_tls;
	const char *why = run_curl(child, url,
		arena_printf("%s\n%s", is_opportunistic ? "ssl\ninsecure" : "ssl-reqd", options),
		mail);

	if (why && is_opportunistic && ends_at_starttls(child->output) &&
		!run_curl(child, url, options, mail))
		return NULL;
	return why;
}

static bool has_temporary_error(const char *dialogue)
{
	return *dialogue == '4' || strstr(dialogue, "\n4");
}

/*
 * A mailbox that was deleted must not keep an alarm from the other recipients; a test message shows
 * it. A temporary error is a failure, so that the message is retried.
 */
static const char *send_by_smtp(const struct message *message, const struct notify_config *config)
{
	/* SMTP needs CRLF, and its SIZE must count those characters. */
	const char *mail = text_replace(message_to_mail(message, config), '\n', "\r\n");
	const char *envelope = list_envelope(message, config), *why;
	struct child child = { 0 };
	struct url url;

	if (url_parse(config->smtp, "smtp", &url) != URL_VALID)
		abort();
	add_greeting(&url, message->node);
	why = submit_mail(&child, &url, envelope, mail);
	if (why && child.status == CURL_SEND_ERROR && message->event != EVENT_TEST &&
		!has_temporary_error(child.output)) {
		why = submit_mail(
			&child, &url, arena_printf("mail-rcpt-allowfails\n%s", envelope), mail);
		if (!why && has_temporary_error(child.output))
			why = "not all recipients were accepted";
		else if (!why)
			cli_report("notify", "%s",
				add_reply("a recipient was skipped", &url,
					find_refusal(child.output)));
	}
	if (why && !url.uses_tls && strcmp(url.port, ":465") == 0)
		return arena_printf("%s (port 465 needs smtps://)", why);
	if (why && url.uses_tls && child.status == CURL_TLS_ERROR &&
		(strcmp(url.port, ":587") == 0 || strcmp(url.port, ":25") == 0))
		return arena_printf(
			"%s (port %s needs smtp://, which uses STARTTLS)", why, url.port + 1);
	return why ? add_reply(why, &url, find_refusal(child.output)) : NULL;
}

static const char *send_by_sendmail(
	const struct message *message, const struct notify_config *config)
{
	const char *const argv[] = { "sendmail", "-i", "-t", config->from ? "-f" : NULL,
		config->from, NULL };
	struct child child = { .argv = argv, .input = message_to_mail(message, config) };

	return run_program(&child);
}

/* What curl prints: a response of any length, and then the three digits of its status. */
struct response {
	char text[4096]; /* the beginning */
	size_t size;
	char status[4];
};

static void take_response(void *data, const char *bytes, size_t size)
{
	struct response *response = data;

	for (size_t i = 0; i < size; i++, response->size++) {
		if (response->size < sizeof(response->text) - 1)
			response->text[response->size] = bytes[i];
		memmove(response->status, response->status + 1, 2);
		response->status[2] = bytes[i];
	}
}

/* A truncated body ends at a space, because a part of a secret would not be recognised. */
static const char *finish_body(struct response *response)
{
	char *end = strrchr(response->text, ' ');

	if (response->size >= 3 && response->size < sizeof(response->text))
		end = response->text + response->size - 3;
	*(end ? end : response->text) = '\0';
	return response->text;
}

/* A redirection is a failure too, because the message has not arrived. */
static const char *send_webhook(const struct message *message, const struct notify_config *config)
{
	struct response response = { 0 };
	struct child child = { .take = take_response, .data = &response };
	const char *options = "write-out = \"%{http_code}\"\n", *why, *body;
	struct webhook_request request;
	struct url url;

	if (url_parse(config->target[CHANNEL_WEBHOOK], "http", &url) != URL_VALID)
		abort();
	request = webhook_build(message, webhook_choose_format(config->webhook_format, &url), &url);
	for (int i = 0; i < request.headers.count; i++)
		options = arena_printf(
			"%sheader = %s\n", options, quote_for_curl(request.headers.word[i]));
	why = run_curl(
		&child, &request.url, arena_printf("%sdata-binary = @", options), request.body);
	if (why)
		return why;
	body = finish_body(&response);
	if (webhook_was_accepted(response.status, body))
		return NULL;
	why = arena_printf("%s answers with HTTP status %s", url_origin(&url), response.status);
	return add_reply(why, &url, webhook_find_error(body));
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
		return send_webhook(message, config);
	if (channel == CHANNEL_SCRIPT)
		return run_script(message, config->target[channel]);
	return config->smtp ? send_by_smtp(message, config) : send_by_sendmail(message, config);
}
