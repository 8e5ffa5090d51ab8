// SPDX-License-Identifier: GPL-2.0-or-later
/* service_settings: a value that passes its parser is safe in HAProxy's file and in the CIB. */
#include "balancing/service_settings.h"

#include "balancing/served.h"
#include "base/value.h"
#include "cli/common.h"
#include "net/prefix.h"

#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_."
#define WILDCARDS       "*?[]!"
#define ITEM_MAX        255 /* bytes */
#define NO_PORT         "has no port from 1 to 65535"

/* Returns NULL and the canonical form, which is NULL for "off"; or what is wrong with the text. */
typedef const char *item_parser(const char *text, const char **ret);

static bool consists_of(const char *text, const char *characters)
{
	return *text && !text[strspn(text, characters)];
}

static const char *format_prefix(const struct prefix *prefix)
{
	return prefix_format(prefix, arena_alloc(PREFIX_TEXT_MAX));
}

static const char *parse_address(const char *text, const char **ret)
{
	struct prefix prefix;

	if (prefix_parse(text, &prefix) < 0)
		return "is not an IP address with the length of its network";
	if (prefix.length <= 0)
		return "lacks the length of its network";
	if (prefix_unusable(&prefix))
		return prefix_unusable(&prefix);
	if (prefix_loopback(&prefix) || prefix_link_local(&prefix))
		return "is a loopback or link-local address";
	*ret = format_prefix(&prefix);
	return NULL;
}

const char *service_host_address(const char *text)
{
	struct prefix prefix;

	if (prefix_parse(text, &prefix) < 0 || prefix_unusable(&prefix) ||
		prefix_link_local(&prefix))
		return NULL;
	prefix.length = PREFIX_NO_LENGTH;
	return format_prefix(&prefix);
}

const char *service_bare_address(const char *item)
{
	return arena_printf("%.*s", (int)strcspn(item, "/"), item);
}

static const char *parse_port(const char *text, const char **ret)
{
	long number;

	if (!consists_of(text, "0123456789") || value_integer(text, &number) < 0 || number < 1 ||
		number > 65535)
		return NO_PORT;
	*ret = arena_printf("%ld", number);
	return NULL;
}

const char *service_endpoint(const char *host, const char *port)
{
	return arena_printf(strchr(host, ':') ? "[%s]:%s" : "%s:%s", host, port);
}

struct service_target service_target(const char *item)
{
	const char *colon = strrchr(item, ':');
	int length = (int)(colon - item);
	struct service_target target = { .host = arena_printf("%.*s", length, item),
		.port = colon + 1 };

	if (*item == '[' && colon[-1] == ']' && strchr(target.host, ':'))
		target.host = arena_printf("%.*s", length - 2, item + 1);
	if (strchr(target.host, ':') || consists_of(target.host, "0123456789."))
		target.kind = TARGET_ADDRESS;
	else if (strchr(target.host, '.') && !strpbrk(target.host, WILDCARDS))
		target.kind = TARGET_NAME;
	return target;
}

static const char *parse_target(const char *text, const char **ret)
{
	struct service_target target;
	const char *host, *port;

	if (strstr(text, "://"))
		return "is a URL, and a backend is only HOST:PORT";
	if (!strchr(text, ':'))
		return NO_PORT;
	target = service_target(text);
	host = target.host;
	if (parse_port(target.port, &port))
		return NO_PORT;
	if (strchr(host, ':') && *text != '[')
		return "needs brackets around an IPv6 address";
	if (target.kind == TARGET_ADDRESS)
		host = strchr(host, '/') ? NULL : service_host_address(host);
	else if (!consists_of(host, NAME_CHARACTERS WILDCARDS) || strchr("-.", *host))
		host = NULL;
	if (!host)
		return "does not begin with a VM, a pattern, a host name or a host's address";
	*ret = service_endpoint(host, port);
	return NULL;
}

static const char *parse_flag(const char *text, const char **ret)
{
	bool is_on;

	if (value_bool(text, &is_on) < 0)
		return "is neither yes nor no";
	*ret = is_on ? "yes" : NULL;
	return NULL;
}

static const char *parse_sticky(const char *text, const char **ret)
{
	if (strcasecmp(text, "cookie") == 0) {
		*ret = "cookie";
		return NULL;
	}
	if (parse_flag(strcasecmp(text, "source") == 0 ? "yes" : text, ret))
		return "is not yes, no or cookie";
	if (*ret)
		*ret = "source";
	return NULL;
}

/* The characters of a path and a query (RFC 3986), except the quote that encloses it in the file.
 */
static const char *parse_path(const char *text, const char **ret)
{
	if (*text != '/' || !consists_of(text, NAME_CHARACTERS "/~%!$&()*+,;=:@?"))
		return "is not the path of a URL";
	*ret = text;
	return NULL;
}

static const char *parse_name(const char *text, const char **ret)
{
	if (!consists_of(text, NAME_CHARACTERS) || *text == '-')
		return "is not a name";
	*ret = text;
	return NULL;
}

static const struct {
	const char *name, *example;
	item_parser *parse;
	int most; /* items; 0 if it is not a list */
} keys[SERVICE_KEYS] = {
	[SERVICE_ADDRESS] = { "address", "192.0.2.100/24", parse_address, SERVED_ADDRESSES_MAX },
	[SERVICE_TO] = { "to", "'web*:80,192.0.2.7:80'", parse_target, 256 },
	[SERVICE_PORT] = { "port", "80,443", parse_port, 16 },
	[SERVICE_TCP] = { "tcp", "yes", parse_flag, 0 },
	[SERVICE_CHECK] = { "check", "/health", parse_path, 0 },
	[SERVICE_STICKY] = { "sticky", "yes", parse_sticky, 0 },
	[SERVICE_PIN] = { "pin", "yes", parse_flag, 0 },
	[SERVICE_TLS] = { "tls", "yes", parse_flag, 0 },
	[SERVICE_PEERS_PORT] = { "peers-port", "10240", parse_port, 0 },
	[SERVICE_HOSTS] = { "hosts", "a,b", parse_name, 32 },
	[SERVICE_ZONE] = { "zone", "dmz", parse_name, 0 },
};

const char *service_key_name(enum service_key key)
{
	return keys[key].name;
}

const char *service_key_example(enum service_key key)
{
	return keys[key].example;
}

const struct words *service_list(const struct service_settings *settings, enum service_key key)
{
	return words_split_list(settings->value[key] ? settings->value[key] : "");
}

static const char *parse_item(enum service_key key, const char *text, const char **ret)
{
	const char *why;

	if (strlen(text) > ITEM_MAX)
		return arena_printf("'%.20s...' is longer than %d bytes", text, ITEM_MAX);
	why = keys[key].parse(arena_printf("%s", text), ret);
	return why ? arena_printf("'%s' %s", text, why) : NULL;
}

/* An address is the same item with any length. */
static int find_item(const struct words *list, const char *item)
{
	size_t length = strcspn(item, "/");

	for (int i = 0; i < list->count; i++)
		if (strcspn(list->word[i], "/") == length &&
			strncmp(list->word[i], item, length) == 0)
			return i;
	return -1;
}

static const char *add_item(struct words *list, enum service_key key, const char *text)
{
	const char *item = NULL, *why = parse_item(key, text, &item);
	int index = item ? find_item(list, item) : -1;

	if (!item)
		return why;
	if (index >= 0 && !words_contain(list, item))
		return arena_printf("'%s' is already in the list with another length", text);
	if (index < 0 && list->count == keys[key].most)
		return arena_printf("'%s' exceeds the limit of %d items", text, keys[key].most);
	if (index < 0)
		words_add(list, item);
	return NULL;
}

static const char *remove_item(
	struct words *list, enum service_key key, const char *text, bool is_repeated)
{
	const char *item = key == SERVICE_ADDRESS ? service_host_address(text) : NULL;
	const char *why = item ? NULL : parse_item(key, text, &item);
	int index = item ? find_item(list, item) : -1;

	if (!item)
		return why;
	if (index < 0)
		return is_repeated ? NULL : arena_printf("'%s' is not in the list", text);
	list->count--;
	for (int i = index; i < list->count; i++)
		list->word[i] = list->word[i + 1];
	return NULL;
}

/* A sign also applies to the items after it. */
static const char *set_list(
	struct service_settings *settings, enum service_key key, const char *text, bool is_repeated)
{
	const struct words *items = words_split_list(text);
	struct words list = { 0 };
	const char *why = items->count ? NULL : "the list is empty";
	char sign = '\0';

	for (int i = 0; i < items->count && !why; i++) {
		const char *item = items->word[i];
		bool has_sign = *item == '+' || *item == '-';

		if (has_sign && i == 0)
			list = *service_list(settings, key);
		else if (has_sign && !sign)
			return arena_printf("'%s' has a sign, but the first item has none", item);
		if (has_sign)
			sign = *item++;
		why = sign == '-' ? remove_item(&list, key, item, is_repeated)
				  : add_item(&list, key, item);
	}
	if (!why)
		settings->value[key] = list.count ? words_join(&list, ",") : NULL;
	return why;
}

const char *service_set(
	struct service_settings *settings, enum service_key key, const char *text, bool is_repeated)
{
	if (strcmp(text, "-") == 0) {
		settings->value[key] = NULL;
		return NULL;
	}
	if (keys[key].most)
		return set_list(settings, key, text, is_repeated);
	return parse_item(key, text, &settings->value[key]);
}

bool service_port_has_tls(const struct service_settings *settings, const char *port)
{
	return settings->value[SERVICE_TLS] &&
	       (settings->value[SERVICE_TCP] || strcmp(port, "80") != 0);
}

static struct words list_backend_ports(const struct service_settings *settings)
{
	const struct words *targets = service_list(settings, SERVICE_TO);
	struct words ports = { 0 };

	for (int i = 0; i < targets->count; i++)
		words_add_once(&ports, service_target(targets->word[i]).port);
	return ports;
}

/* NULL if the backends have different ports. */
static const char *default_port(const struct service_settings *settings)
{
	const struct words ports = list_backend_ports(settings);

	if (settings->value[SERVICE_TLS] && !settings->value[SERVICE_TCP])
		return "443";
	return ports.count == 1 ? ports.word[0] : NULL;
}

static int count_common_ports(const struct service_settings *settings)
{
	const struct words ports = list_backend_ports(settings);
	int count = 0;

	for (int i = 0; i < ports.count; i++)
		count += words_contain(service_list(settings, SERVICE_PORT), ports.word[i]);
	return count;
}

bool service_has_port_pools(const struct service_settings *settings)
{
	int common = count_common_ports(settings);

	return common > 1 && common == service_list(settings, SERVICE_PORT)->count &&
	       common == list_backend_ports(settings).count;
}

const char *service_pool(
	const char *name, const struct service_settings *settings, const char *port)
{
	if (!service_has_port_pools(settings) ||
		strcmp(port, service_list(settings, SERVICE_PORT)->word[0]) == 0)
		return arena_printf(SERVED_BACKEND, name);
	return arena_printf(SERVED_BACKEND ":%s", name, port);
}

enum port_mix service_find_port_mix(
	const struct service_settings *settings, const struct service_settings *old)
{
	int listening = service_list(settings, SERVICE_PORT)->count;
	int behind = list_backend_ports(settings).count, common = count_common_ports(settings);
	bool is_tcp = settings->value[SERVICE_TCP];

	if (service_has_port_pools(settings) || listening + behind <= 2)
		return PORTS_APART;
	if (common > 1 || (is_tcp && service_has_port_pools(old)))
		return PORTS_MIXED;
	if (listening > 1 && behind > 1)
		return is_tcp ? PORTS_MIXED : PORTS_MAY_MIX;
	return is_tcp && common ? PORTS_MAY_MIX : PORTS_APART;
}

static const char *check_balancer(const struct service_settings *settings)
{
	const struct words *targets = service_list(settings, SERVICE_TO);
	const char *const *value = settings->value;

	if (!value[SERVICE_PORT])
		return "its backends have different ports, so 'port' must name all of them, or one for all backends";
	if (value[SERVICE_TLS] && !service_port_has_tls(settings, value[SERVICE_PORT]))
		return "port 80 has no TLS, so the certificate needs another port, such as 443";
	if (value[SERVICE_TCP] && value[SERVICE_STICKY] &&
		strcmp(value[SERVICE_STICKY], "cookie") == 0)
		return "a cookie needs HTTP, not TCP";
	for (int i = 0; i < targets->count; i++)
		if (find_item(service_list(settings, SERVICE_ADDRESS),
			    service_target(targets->word[i]).host) >= 0)
			return arena_printf(
				"the backend '%s' is its own address", targets->word[i]);
	return NULL;
}

const char *service_complete(struct service_settings *settings)
{
	const char **value = settings->value;

	if (!value[SERVICE_ADDRESS])
		return "it needs an address";
	for (int key = SERVICE_PORT; key <= SERVICE_PEERS_PORT && !value[SERVICE_TO]; key++)
		if (value[key])
			return arena_printf("'%s' is for a balancer, and 'to' names no backends",
				key == SERVICE_TLS ? "certificate" : keys[key].name);
	if (!value[SERVICE_TO])
		return NULL;
	if (!value[SERVICE_PORT])
		value[SERVICE_PORT] = default_port(settings);
	return check_balancer(settings);
}
