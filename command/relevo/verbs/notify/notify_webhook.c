// SPDX-License-Identifier: GPL-2.0-or-later
/* notify_webhook: names and reasons stay text in each format, and never mention or link anything.
 */
#include "verbs/notify/notify_webhook.h"

#include <fnmatch.h>
#include <jansson.h>
#include <stdint.h>

#include "base/json.h"
#include "cli/common.h"
#include "verbs/notify/notify_event.h"
#include "verbs/notify/notify_message.h"
#include "verbs/notify/notify_url.h"

#define SHORTENED "[Shortened. relevo status shows all problems.]\n"

const char *const webhook_format_names[] = {
	[WEBHOOK_AUTO] = "auto",
	[WEBHOOK_JSON] = "json",
	[WEBHOOK_SLACK] = "slack",
	[WEBHOOK_TEAMS] = "teams",
	[WEBHOOK_DISCORD] = "discord",
	[WEBHOOK_NTFY] = "ntfy",
	NULL,
};

/* The first match counts. */
static const struct {
	const char *host, *path; /* patterns */
	enum webhook_format format;
} services[] = {
	{ "hooks.slack.com", "/services/*", WEBHOOK_SLACK },
	{ "hooks.slack-gov.com", "/services/*", WEBHOOK_SLACK },
	{ "chat.googleapis.com", "*", WEBHOOK_SLACK },
	{ "*.logic.azure.*", "*", WEBHOOK_TEAMS },
	{ "*.api.powerplatform.com", "*", WEBHOOK_TEAMS },
	{ "discord.com", "*", WEBHOOK_DISCORD },
	{ "*.discord.com", "*", WEBHOOK_DISCORD },
	{ "discordapp.com", "*", WEBHOOK_DISCORD },
	{ "*.discordapp.com", "*", WEBHOOK_DISCORD },
	/* ntfy's templates take their values from JSON. */
	{ "ntfy.*", "*[?&]tpl=*", WEBHOOK_JSON },
	{ "ntfy.*", "*[?&]template=*", WEBHOOK_JSON },
	{ "ntfy.*", "*", WEBHOOK_NTFY },
};

enum webhook_format webhook_choose_format(int configured, const struct url *url)
{
	if (configured != WEBHOOK_AUTO)
		return (enum webhook_format)configured;
	for (size_t i = 0; i < ARRAY_SIZE(services); i++)
		if (fnmatch(services[i].host, url->host, FNM_CASEFOLD) == 0 &&
			fnmatch(services[i].path, url->path, 0) == 0)
			return services[i].format;
	return WEBHOOK_JSON;
}

/* Takes the reference. */
static const char *dump_json(json_t *object)
{
	auto_free char *text = json_dumps(object, JSON_COMPACT);

	if (!text)
		abort();
	json_decref(object);
	return arena_printf("%s", text);
}

/* Markdown is off in a code block, and only backticks can end the block. */
static const char *to_code_block(const char *text)
{
	return arena_printf("```\n%s```", text_replace(text, '`', "\\x60"));
}

/* Mattermost and Rocket.Chat show only "text", so it begins with the subject. */
static json_t *pack_event(const struct message *message, const char *text)
{
	return json_pack("{s:i, s:s, s:I, s:s, s:s, s:s, s:s}", "version", 1, "event",
		event_name(message->event), "time", (json_int_t)message->time, "cluster",
		message->cluster, "node", message->node, "subject", message->subject, "text",
		arena_printf("%s\n\n%s", message->subject, text));
}

static const char *format_json(const struct message *message, const char *text)
{
	return dump_json(pack_event(message, text));
}

/* Google Chat refuses any other key. */
static const char *format_slack(const struct message *message, const char *text)
{
	text = arena_printf(
		"%s\n%s", text_replace(message->subject, '`', "\\x60"), to_code_block(text));
	text = text_replace(
		text_replace(text_replace(text, '&', "&amp;"), '<', "&lt;"), '>', "&gt;");
	return dump_json(json_pack("{s:s}", "text", text));
}

static const char *format_discord(const struct message *message, const char *text)
{
	const char *subject = message->subject;

	for (const char *special = "\\*_~`|[<"; *special; special++)
		subject = text_replace(subject, *special, arena_printf("\\%c", *special));
	return dump_json(json_pack("{s:s, s:{s:[]}}", "content",
		arena_printf("**%s**\n%s", subject, to_code_block(text)), "allowed_mentions",
		"parse"));
}

/* Unlike a TextBlock, a TextRun is not Markdown. */
static void add_card_line(json_t *body, const char *line, const char *weight, const char *spacing)
{
	json_array_append_new(body,
		json_pack("{s:s, s:s, s:[{s:s, s:s, s:s}]}", "type", "RichTextBlock", "spacing",
			spacing, "inlines", "type", "TextRun", "text", line, "weight", weight));
}

/* The templates of Teams post the Adaptive Card. A user's own workflow may read the other keys. */
static const char *format_teams(const struct message *message, const char *text)
{
	json_t *object = pack_event(message, text), *body = json_array();
	const char *spacing = "default";

	add_card_line(body, message->subject, "bolder", spacing);
	while (*text) {
		int length = (int)strcspn(text, "\n");

		if (length)
			add_card_line(body, arena_printf("%.*s", length, text), "default", spacing);
		spacing = length ? "none" : "default";
		text += length + (text[length] == '\n');
	}
	json_object_set_new(object, "type", json_string("message"));
	json_object_set_new(object, "attachments",
		json_pack("[{s:s, s:n, s:{s:s, s:s, s:s, s:o}}]", "contentType",
			"application/vnd.microsoft.card.adaptive", "contentUrl", "content",
			"$schema", "http://adaptivecards.io/schemas/adaptive-card.json", "type",
			"AdaptiveCard", "version", "1.2", "body", body));
	return dump_json(object);
}

/* The subject is in a header. */
static const char *format_ntfy(const struct message *message, const char *text)
{
	(void)message;
	return text;
}

/* Each limit is applied to the bytes of the whole body, which is never less than what is counted.
 */
static const struct format {
	const char *(*write)(const struct message *message, const char *text);
	size_t limit;
} formats[] = {
	[WEBHOOK_JSON] = { format_json, SIZE_MAX },
	[WEBHOOK_SLACK] = { format_slack, 4000 },     /* it may split a longer message */
	[WEBHOOK_TEAMS] = { format_teams, 28000 },    /* it refuses more than 28 KB */
	[WEBHOOK_DISCORD] = { format_discord, 2000 }, /* it refuses more characters */
	[WEBHOOK_NTFY] = { format_ntfy, 4000 },       /* from 4096 bytes it makes an attachment */
};

/* The whole lines within `length` bytes. Only a first line is cut, so that no command is. */
static const char *shorten(const char *text, size_t length)
{
	const char *line_end = memrchr(text, '\n', length);

	if (line_end)
		length = (size_t)(line_end - text);
	while (length && ((unsigned char)text[length] & 0xc0) == 0x80)
		length--;
	return arena_printf("%.*s\n" SHORTENED, (int)length, text);
}

static const char *write_body(const struct message *message, const struct format *format)
{
	const char *body = format->write(message, message->text);
	size_t length = strlen(message->text);

	if (length > format->limit)
		length = format->limit;
	for (; strlen(body) > format->limit && length > 0; length = length * 9 / 10)
		body = format->write(message, shorten(message->text, length));
	return body;
}

/*
 * Without wait=true, Discord reports success for a message that it has not stored. The suffix
 * /slack selects an endpoint for another format.
 */
static const char *complete_discord_path(const char *path)
{
	static const char suffix[] = "/slack";
	size_t length = strcspn(path, "?#"), suffix_length = strlen(suffix);
	const char *query = arena_printf("%.*s", (int)strcspn(path + length, "#"), path + length);

	if (length >= suffix_length &&
		strncmp(path + length - suffix_length, suffix, suffix_length) == 0)
		length -= suffix_length;
	if (!strstr(query, "wait="))
		query = arena_printf("%s%cwait=true", query, *query ? '&' : '?');
	return arena_printf("%.*s%s", (int)length, path, query);
}

struct webhook_request webhook_build(
	const struct message *message, enum webhook_format format, const struct url *url)
{
	struct webhook_request request = { .url = *url,
		.body = write_body(message, &formats[format]) };

	if (format == WEBHOOK_DISCORD)
		request.url.path = complete_discord_path(url->path);
	if (format != WEBHOOK_NTFY) {
		words_add(&request.headers, "Content-Type: application/json");
		return request;
	}
	words_add(&request.headers, "Content-Type: text/plain; charset=utf-8");
	words_add(&request.headers, arena_printf("Title: %s", message->subject));
	if (message->is_outage)
		words_add(&request.headers, "Priority: high");
	return request;
}

/* The Office 365 connectors of Teams report their errors with status 200. */
bool webhook_was_accepted(const char *status, const char *body)
{
	return *status == '2' && !strstr(body, "Microsoft Teams endpoint returned HTTP error") &&
	       !strstr(body, "Webhook message delivery failed");
}

const char *webhook_find_error(const char *body)
{
	json_auto_t *object = json_read(body);
	const char *texts[] = {
		json_member(json_object_get(object, "error"), "message"), /* Teams, Google Chat */
		json_member(object, "error"),                             /* ntfy */
		json_member(object, "message"),                           /* Discord, Mattermost */
	};

	for (size_t i = 0; i < ARRAY_SIZE(texts); i++)
		if (*texts[i])
			return arena_printf("%s", texts[i]);
	return body;
}
