// SPDX-License-Identifier: GPL-2.0-or-later
/* notify_config: addresses and URLs become headers and curl's options, so they are checked
 * strictly. */
#include "verbs/notify/notify_config.h"

#include <jansson.h>

#include "base/file.h"
#include "base/json.h"
#include "base/secret.h"
#include "base/value.h"
#include "cli/common.h"
#include "verbs/notify/notify_url.h"
#include "verbs/notify/notify_webhook.h"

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

/* A URL that was given to the wrong option may have a password. */
static const char *hide_url(const char *value)
{
	const char *scheme_end = strstr(value, "://");

	return scheme_end ? arena_printf("%.*s://...", (int)(scheme_end - value), value) : value;
}

static bool is_address(const char *address)
{
	const char *at = strchr(address, '@');

	return text_is_visible(address, "<>()[],;:\\\"|/") && *address != '-' && at != address &&
	       (!at || (at[1] && !strchr(at + 1, '@'))) && strlen(address) <= ADDRESS_MAX;
}

static enum exit_code check_address(const char *address, const char *needs_domain)
{
	if (!is_address(address))
		return cli_error(0, "write only the address, such as ops@example.org",
			"'%s' is not a mail address", hide_url(address));
	if (needs_domain && !strchr(address, '@'))
		return cli_error(
			0, NULL, "with %s, the address '%s' needs a domain", needs_domain, address);
	return EXIT_OK;
}

static enum exit_code check_url(const char *option, const char **text, const char *scheme)
{
	struct url url;

	switch (url_parse(*text, scheme, &url)) {
	case URL_VALID:
		*text = url_format(&url);
		return EXIT_OK;
	case URL_BAD_SCHEME:
		return cli_error(0, NULL,
			"the URL of --%s must begin with %s://HOST or %ss://HOST, or be in a file that exists",
			option, scheme, scheme);
	case URL_BAD_HOST:
		return cli_error(0,
			"write USER:PASSWORD@HOST:PORT, and percent-encode the password",
			"the URL of --%s has no valid host and port", option);
	case URL_AMBIGUOUS:
		return cli_error(0, "end it after the port, or percent-encode the password",
			"the URL of --%s seems to have an address after the server", option);
	default:
		return cli_error(0, "percent-encode it, such as %20 for a space",
			"the URL of --%s has a character that URLs do not allow", option);
	}
}

static enum exit_code check_mail(struct notify_config *config)
{
	const struct words *recipients = notify_config_recipients(config);
	enum exit_code code = config->smtp ? check_url("smtp", &config->smtp, "smtp") : EXIT_OK;

	if (code == EXIT_OK && !recipients->count)
		return cli_error(0, NULL, "--mail has no address");
	for (int i = 0; i < recipients->count && code == EXIT_OK; i++)
		code = check_address(recipients->word[i], config->smtp ? "--smtp" : NULL);
	return code == EXIT_OK && config->from ? check_address(config->from, "--from") : code;
}

enum exit_code notify_config_check(struct notify_config *config)
{
	const char **webhook = &config->target[CHANNEL_WEBHOOK];
	const char *script = config->target[CHANNEL_SCRIPT];

	if (!config->target[CHANNEL_MAIL] && (config->smtp || config->from))
		return cli_error(0, NULL, "--smtp and --from need --mail=ADDRESS");
	if (!*webhook && config->webhook_format != WEBHOOK_AUTO)
		return cli_error(0, NULL, "--receiver needs --webhook=URL");
	if (!config->target[CHANNEL_MAIL] && !*webhook && !script)
		return cli_error(
			0, "give --mail, --webhook or --script", "notifications have no target");
	if (script && value_path(script) < 0)
		return cli_error(
			0, NULL, "the script '%s' needs an absolute path", hide_url(script));
	if (*webhook && check_url("webhook", webhook, "http") != EXIT_OK)
		return EXIT_REFUSED;
	return config->target[CHANNEL_MAIL] ? check_mail(config) : EXIT_OK;
}

const char *notify_config_login_address(const struct notify_config *config)
{
	struct url url;

	if (!config->smtp || url_parse(config->smtp, "smtp", &url) != URL_VALID || !url.password)
		return NULL;
	return strchr(url.user, '@') && is_address(url.user) ? url.user : NULL;
}

static enum exit_code read_url_file(const char *path, const char **ret)
{
	auto_close int fd = secret_open(path);
	char *text = arena_alloc(CONFIG_MAX + 1);
	ssize_t size;

	if (fd == -EPERM)
		return cli_error(0, "chmod 600, and chown root",
			"'%s' is not a regular file, or other users may read or write it", path);
	size = fd < 0 ? -1 : read(fd, text, CONFIG_MAX + 1);
	if (size < 0)
		return cli_error(fd < 0 ? -fd : errno, NULL, "cannot read '%s'", path);
	if (size > CONFIG_MAX)
		return cli_error(0, NULL, "'%s' is too large for a file with a URL", path);
	if (memchr(text, '\0', (size_t)size))
		return cli_error(0, "save it as UTF-8", "'%s' is in UTF-16, or is not text", path);
	*ret = url_find_in_text(text);
	if (!**ret)
		return cli_error(0, "put the URL on its first line", "'%s' has no URL", path);
	if (strlen(*ret) > VALUE_MAX)
		return cli_error(
			0, NULL, "the URL in '%s' has more than %d characters", path, VALUE_MAX);
	return EXIT_OK;
}

/* Anything else may be a URL without its scheme, so no message may show it as a file name. */
enum exit_code notify_config_read_url(const char **value)
{
	if (!*value)
		return EXIT_OK;
	if ((**value == '/' && !strchr(*value, '@')) || access(*value, F_OK) == 0)
		return read_url_file(*value, value);
	*value = url_find_in_text(*value);
	return EXIT_OK;
}

static const char *read_setting(const json_t *settings, const char *name)
{
	const char *value = json_member(settings, name);

	return *value ? arena_printf("%s", value) : NULL;
}

static int find_webhook_format(const char *name)
{
	for (int i = 0; webhook_format_names[i]; i++)
		if (strcmp(webhook_format_names[i], name) == 0)
			return i;
	return *name ? -1 : WEBHOOK_AUTO;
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
	ret->smtp = url_upgrade_smtp(read_setting(settings, "smtp"));
	ret->from = read_setting(settings, "from");
	ret->webhook_format = find_webhook_format(json_member(settings, "receiver"));
	if (ret->webhook_format < 0)
		return cli_error(0, hint, "'%s' has an unknown \"receiver\"", path);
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
	if (config->webhook_format != WEBHOOK_AUTO)
		write_setting(
			settings, "receiver", webhook_format_names[config->webhook_format], false);
	text = json_dumps(settings, JSON_INDENT(2));
	if (!text)
		abort();
	return arena_printf("%s\n", text);
}
