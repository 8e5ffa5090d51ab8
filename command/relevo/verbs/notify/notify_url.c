// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * notify_url: mail providers issue logins such as ops@example.org and passwords with any character,
 * so the login is split off here, and curl gets it percent-encoded (RFC 3986).
 */
#include "verbs/notify/notify_url.h"

#include <ctype.h>
#include <nettle/base64.h>
#include <stdint.h>

#include "base/value.h"
#include "cli/common.h"

#define PORT_MAX    65535
#define TOKEN_MIN   4        /* characters of a token that has a digit */
#define WORD_MAX    11       /* characters; a longer word is a token even without a digit */
#define SASL_OPTION ";AUTH=" /* in a login, this tells curl the mechanism */
#define LETTERS     "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define DIGITS      "0123456789"
#define SPACES      " \t\r\n"

static const char *copy_range(const char *begin, const char *end)
{
	return arena_printf("%.*s", (int)(end - begin), begin);
}

static bool is_escape(const char *text)
{
	return *text == '%' && value_hex_digit(text[1]) >= 0 && value_hex_digit(text[2]) >= 0;
}

static const char *decode(const char *text)
{
	char *decoded = arena_alloc(strlen(text) + 1), *at = decoded;

	for (; *text; text++) {
		if (is_escape(text)) {
			*at++ = (char)(value_hex_digit(text[1]) * 16 + value_hex_digit(text[2]));
			text += 2;
		} else {
			*at++ = *text;
		}
	}
	return decoded;
}

/* Keeps what is already encoded. */
static const char *encode(const char *text)
{
	char *encoded = arena_alloc(3 * strlen(text) + 1), *at = encoded;

	for (; *text; text++) {
		if (isalnum((unsigned char)*text) || strchr("-._~!$&'()*+,=", *text) ||
			is_escape(text) || strncasecmp(text, SASL_OPTION, strlen(SASL_OPTION)) == 0)
			*at++ = *text;
		else
			at += snprintf(at, 4, "%%%02X", (unsigned char)*text);
	}
	return encoded;
}

static const char *decode_without_option(const char *text)
{
	const char *option = strcasestr(text, SASL_OPTION);

	return decode(option ? copy_range(text, option) : text);
}

static void read_login(const char *login, struct url *url)
{
	const char *colon = strchr(login, ':');
	const char *user = colon ? copy_range(login, colon) : login;

	url->user = decode_without_option(user);
	url->password = colon ? decode_without_option(colon + 1) : NULL;
	url->login = colon ? arena_printf("%s:%s", encode(user), encode(colon + 1)) : encode(user);
}

/* The host is shown in messages, so it must not be the rest of a query. */
static bool read_host(const char *text, struct url *url)
{
	const char *end =
		*text == '[' ? strchr(text, ']') : text + strspn(text, LETTERS DIGITS "-._");

	if (!end || end == text)
		return false;
	end += *end == ']';
	url->host = copy_range(text, end);
	url->port = end;
	return !*end || (*end == ':' && !end[1 + strspn(end + 1, DIGITS)] &&
				strtol(end + 1, NULL, 10) <= PORT_MAX);
}

/* True if the text begins with a host, perhaps with a port, and one of `ends` follows. */
static bool begins_with_server(const char *text, const char *ends)
{
	const char *end = text + strspn(text, LETTERS DIGITS "-._");

	if (*text == '[' && strchr(text, ']'))
		end = strchr(text, ']') + 1;
	if (end > text && *end == ':' && isdigit((unsigned char)end[1]))
		end += 1 + strspn(end + 1, DIGITS);
	return end > text && *end && strchr(ends, *end) &&
	       strncasecmp(end, SASL_OPTION, strlen(SASL_OPTION)) != 0;
}

/* A password such as "P@ss#1" has no server in it: a URL for SMTP has no use for a fragment. */
static bool is_server_after_password(const char *text)
{
	const char *query = strchr(text, '?');
	bool is_qualified = strcspn(text, ".:[") < strcspn(text, "/?#,; ");

	if (!isalnum((unsigned char)*text) && *text != '[')
		return false;
	return (is_qualified && begins_with_server(text, "/?#,; ")) || strpbrk(text, "/ ") ||
	       (query && strchr(query, '='));
}

/*
 * True if the text before the last '@' could contain the server. That '@' would then belong to an
 * address in a path, a query or a comment, and the password would go to the address's domain.
 * After a password, even a mistyped server counts.
 */
static bool may_contain_server(const char *login)
{
	const char *password = login + strcspn(login, ":");

	for (const char *at = login; (at = strchr(at, '@')); at++)
		if (at > password ? is_server_after_password(at + 1)
				  : begins_with_server(at + 1, "/?#,; "))
			return true;
	return begins_with_server(login, "/?# ");
}

bool text_is_visible(const char *text, const char *forbidden)
{
	for (; *text; text++)
		if (*text <= ' ' || *text > '~' || strchr(forbidden, *text))
			return false;
	return true;
}

enum url_result url_parse(const char *text, const char *scheme, struct url *ret)
{
	const char *rest, *at, *path;

	if (strncasecmp(text, scheme, strlen(scheme)) != 0)
		return URL_BAD_SCHEME;
	rest = text + strlen(scheme);
	*ret = (struct url){ .uses_tls = *rest == 's' || *rest == 'S' };
	rest += ret->uses_tls;
	ret->scheme = arena_printf("%s%s", scheme, ret->uses_tls ? "s" : "");
	if (strncmp(rest, "://", 3) != 0 || !rest[3] || rest[3] == '/')
		return URL_BAD_SCHEME;
	rest += 3;
	/* A webhook's path may have an '@', as that of Microsoft Teams does. */
	at = memrchr(rest, '@', strcspn(rest, strcmp(scheme, "http") == 0 ? "/?#" : ""));
	if (at) {
		const char *login = copy_range(rest, at);

		if (value_text(login) == -EINVAL)
			return URL_BAD_CHARACTER;
		if (may_contain_server(login))
			return URL_AMBIGUOUS;
		read_login(login, ret);
		rest = at + 1;
	}
	if (!text_is_visible(rest, "\"\\"))
		return URL_BAD_CHARACTER;
	path = rest + strcspn(rest, "/?#");
	if (!read_host(copy_range(rest, path), ret))
		return URL_BAD_HOST;
	ret->path = path;
	ret->is_host_doubtful =
		(ret->login || *ret->port) &&
		(strchr(path, '@') || (strcmp(scheme, "smtp") == 0 && strstr(path, "%40")));
	return URL_VALID;
}

const char *url_upgrade_smtp(const char *text)
{
	const char *tail, *at;
	struct url url;

	if (!text || url_parse(text, "smtp", &url) != URL_AMBIGUOUS)
		return text;
	tail = strstr(text, "://") + 3;
	tail += strcspn(tail, "/?#");
	for (size_t start = (size_t)(tail - text); (at = strchr(text + start, '@'));)
		text = arena_printf("%s%%40%s", copy_range(text, at), at + 1);
	return text;
}

const char *url_format(const struct url *url)
{
	return arena_printf("%s://%s%s%s%s%s", url->scheme, url->login ? url->login : "",
		url->login ? "@" : "", url->host, url->port, url->path);
}

const char *url_origin(const struct url *url)
{
	if (url->is_host_doubtful)
		return arena_printf("%s://***", url->scheme);
	return arena_printf("%s://%s%s", url->scheme, url->host, url->port);
}

static size_t word_length(const char *text)
{
	size_t length = 0;

	while (isalnum((unsigned char)text[length]) || (unsigned char)text[length] >= 0x80)
		length++;
	return length;
}

static bool has_word(const char *text, const char *word, size_t length)
{
	while (*text) {
		size_t found = word_length(text);

		if (found == length && memcmp(text, word, length) == 0)
			return true;
		text += found ? found : 1;
	}
	return false;
}

/* Newlines stand for the NULs of SASL PLAIN (RFC 4616). */
static const char *to_base64(const char *text)
{
	size_t size = strlen(text);
	char *encoded = arena_alloc(BASE64_ENCODE_RAW_LENGTH(size) + 1);
	uint8_t *bytes = arena_alloc(size + 1);

	for (size_t i = 0; i < size; i++)
		bytes[i] = text[i] == '\n' ? 0 : (uint8_t)text[i];
	base64_encode_raw(encoded, size, bytes);
	return encoded;
}

/* The password as it is written, and as SMTP and HTTP transmit it. A user alone is a token. */
static struct words list_secrets(const struct url *url)
{
	const char *password = url->password ? url->password : "";
	const char *secret = *password ? password : url->user;
	struct words secrets = { 0 };

	if (url->login) {
		words_add(&secrets, secret);
		words_add(&secrets, encode(secret));
		words_add(&secrets, to_base64(secret));
		words_add(&secrets, to_base64(arena_printf("%s:%s", url->user, password)));
		words_add(&secrets, to_base64(arena_printf("\n%s\n%s", url->user, password)));
	}
	if (strncmp(url->scheme, "http", 4) == 0 && strlen(url->path) > 1) {
		words_add(&secrets, url->path + 1);
		words_add(&secrets, decode(url->path + 1));
		words_add(&secrets,
			copy_range(url->path + 1, url->path + 1 + strcspn(url->path + 1, "?")));
	}
	if (url->is_host_doubtful) {
		words_add(&secrets, url->host);
		words_add(&secrets, url->port + (*url->port == ':'));
	}
	return secrets;
}

/*
 * The length of the secret or token at the start of the text, or 0. Ordinary words of a password
 * stay, because their absence from a well-known error would reveal them.
 */
static size_t measure_secret(const struct words *secrets, const char *text)
{
	size_t word = word_length(text), found = 0;
	bool is_token = word > WORD_MAX || (word >= TOKEN_MIN && strcspn(text, DIGITS) < word);

	for (int i = 0; i < secrets->count; i++) {
		size_t length = strlen(secrets->word[i]);

		if (length > found && length >= word &&
			strncmp(text, secrets->word[i], length) == 0)
			found = length;
		if (!found && is_token && has_word(secrets->word[i], text, word))
			found = word;
	}
	return found;
}

const char *url_hide_secrets(const struct url *url, const char *text)
{
	struct words secrets = list_secrets(url);
	char *hidden = arena_alloc(3 * strlen(text) + 1), *at = hidden;

	while (*text) {
		size_t secret = measure_secret(&secrets, text), word = word_length(text);
		size_t kept = word ? word : 1;

		at = secret ? stpcpy(at, "***") : mempcpy(at, text, kept);
		text += secret ? secret : kept;
	}
	return hidden;
}

const char *url_find_in_text(const char *text)
{
	const char *end;

	text += value_byte_order_mark(text, strlen(text));
	while (*(text += strspn(text, SPACES)) == '#')
		text += strcspn(text, "\r\n");
	end = text + strcspn(text, "\r\n");
	while (end > text && strchr(SPACES, end[-1]))
		end--;
	if (end - text >= 2 && strchr("\"'", *text) && end[-1] == *text)
		return copy_range(text + 1, end - 1);
	return copy_range(text, end);
}
