// SPDX-License-Identifier: GPL-2.0-or-later
/* notify_config: addresses and URLs become headers and curl's options, so they are checked
 * strictly. */
#include "verbs/notify/notify_config.h"

#include <errno.h>
#include <jansson.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "base/json.h"
#include "base/value.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "cli/words.h"

#define VERSION     1
#define CONFIG_MAX  65536
#define ADDRESS_MAX 254

const char *channel_name(enum channel channel)
{
	static const char *const names[] = { "mail", "webhook", "script" };

	return names[channel];
}

struct words *notify_config_recipients(const struct notify_config *config)
{
	return words_split_list(config->target[CHANNEL_MAIL]);
}

/* True for visible ASCII characters other than these. */
static bool is_plain(const char *text, const char *forbidden)
{
	for (; *text; text++)
		if (*text <= ' ' || *text > '~' || strchr(forbidden, *text))
			return false;
	return true;
}

static enum exit_code check_address(const char *address, bool needs_domain)
{
	const char *at = strchr(address, '@');

	if (!is_plain(address, "<>()[],;:\\\"|/") || *address == '-' || at == address ||
		(at && (!at[1] || strchr(at + 1, '@'))) || strlen(address) > ADDRESS_MAX)
		return cli_error(0, "write only the address, such as ops@example.org",
			"'%s' is not a mail address", address);
	if (needs_domain && !at)
		return cli_error(0, NULL, "with --smtp, the address '%s' needs a domain", address);
	return EXIT_OK;
}

static enum exit_code check_url(const char *option, const char *url, const char *scheme)
{
	const char *rest =
		strncasecmp(url, scheme, strlen(scheme)) == 0 ? url + strlen(scheme) : "";

	rest += *rest == 's' || *rest == 'S';
	if (strncmp(rest, "://", 3) != 0 || !rest[3] || rest[3] == '/')
		return cli_error(0, NULL, "the URL of --%s must begin with %s://HOST or %ss://HOST",
			option, scheme, scheme);
	if (!is_plain(url, "\"\\"))
		return cli_error(0, "percent-encode it, such as %20 for a space",
			"the URL of --%s has a character that URLs do not allow", option);
	return EXIT_OK;
}

static enum exit_code check_mail(const struct notify_config *config)
{
	const struct words *recipients = notify_config_recipients(config);
	enum exit_code code = config->smtp ? check_url("smtp", config->smtp, "smtp") : EXIT_OK;

	if (!recipients->count)
		return cli_error(0, NULL, "--mail has no address");
	for (int i = 0; i < recipients->count && code == EXIT_OK; i++)
		code = check_address(recipients->word[i], config->smtp);
	return code == EXIT_OK && config->from ? check_address(config->from, true) : code;
}

enum exit_code notify_config_check(const struct notify_config *config)
{
	const char *webhook = config->target[CHANNEL_WEBHOOK],
		   *script = config->target[CHANNEL_SCRIPT];

	if (!config->target[CHANNEL_MAIL] && (config->smtp || config->from))
		return cli_error(0, NULL, "--smtp and --from need --mail=ADDRESS");
	if (!config->target[CHANNEL_MAIL] && !webhook && !script)
		return cli_error(
			0, "give --mail, --webhook or --script", "notifications have no target");
	if (script && value_path(script) < 0)
		return cli_error(0, NULL, "the script '%s' needs an absolute path", script);
	if (webhook && check_url("webhook", webhook, "http") != EXIT_OK)
		return EXIT_REFUSED;
	return config->target[CHANNEL_MAIL] ? check_mail(config) : EXIT_OK;
}

static const char *read_setting(const json_t *settings, const char *name)
{
	const char *value = json_member(settings, name);

	return *value ? arena_printf("%s", value) : NULL;
}

enum exit_code notify_config_load(struct notify_config *ret, const char *path)
{
	static const char hint[] =
		"relevo notify --mail=ADDRESS, --webhook=URL or --script=PATH sets them up";
	size_t size;
	auto_free char *text = file_text(path, CONFIG_MAX, &size);
	json_auto_t *settings = NULL;

	if (!text && errno == ENOENT)
		return cli_error(0, hint, "notifications are not set up on this node");
	if (!text)
		return cli_error(errno, NULL, "cannot read '%s'", path);
	settings = json_read(text + value_byte_order_mark(text, size));
	if ((int)json_number_value(json_object_get(settings, "version")) != VERSION)
		return cli_error(0, hint, "'%s' is not JSON with \"version\": %d", path, VERSION);
	for (int i = 0; i < CHANNELS; i++)
		ret->target[i] = read_setting(settings, channel_name((enum channel)i));
	ret->smtp = read_setting(settings, "smtp");
	ret->from = read_setting(settings, "from");
	ret->created = (long long)json_number_value(json_object_get(settings, "created"));
	return notify_config_check(ret);
}

static void write_setting(json_t *settings, const char *name, const char *value, bool hide)
{
	if (value)
		json_object_set_new(settings, name, json_text(hide ? "PUT-THE-URL-HERE" : value));
}

const char *notify_config_write(const struct notify_config *config, bool hide_urls)
{
	json_auto_t *settings =
		json_pack("{s:i, s:I}", "version", VERSION, "created", (json_int_t)config->created);
	auto_free char *text = NULL;

	for (int i = 0; i < CHANNELS; i++)
		write_setting(settings, channel_name((enum channel)i), config->target[i],
			hide_urls && i == CHANNEL_WEBHOOK);
	write_setting(settings, "smtp", config->smtp, hide_urls);
	write_setting(settings, "from", config->from, false);
	text = json_dumps(settings, JSON_INDENT(2));
	if (!text)
		abort();
	return arena_printf("%s\n", text);
}

const char *url_origin(const char *url)
{
	const char *authority = url + strcspn(url, ":") + strlen("://");
	size_t length = strcspn(authority, "/?#");
	const char *at = memrchr(authority, '@', length), *host = at ? at + 1 : authority;

	return arena_printf(
		"%.*s%.*s", (int)(authority - url), url, (int)(authority + length - host), host);
}
