// SPDX-License-Identifier: GPL-2.0-or-later
/* add_keys: a key that sshd cannot read would leave a new VM without a login. */
#include "verbs/add/add_keys.h"

#include <nettle/base64.h>
#include <stdint.h>

#include "base/child.h"
#include "base/file.h"
#include "base/value.h"
#include "cli/common.h"
#include "verbs/add/add_context.h"

#define KEYS_MAX  65536
#define KEYGEN_MS 20000

/* Runs ssh-keygen with one option on a text. Returns its output, or NULL. */
static const char *run_keygen(const char *option, const char *input)
{
	const char *const argv[] = { "ssh-keygen", option, "-f", "/dev/stdin", NULL };
	struct child child = { .argv = argv, .input = input };
	struct deadline deadline = deadline_in(KEYGEN_MS);
	auto_free char *output = NULL;
	size_t size;

	if (child_capture(&child, &deadline, (size_t)4 * KEYS_MAX, &output, &size) < 0 ||
		child.status != 0)
		return NULL;
	return arena_printf("%s", output);
}

/* Web pages have no-break spaces, and other systems end lines with carriage returns. */
static void normalize(char *text)
{
	const char *from = text + value_byte_order_mark(text, strlen(text));

	for (; *from; from++) {
		bool is_space = strncmp(from, "\xc2\xa0", 2) == 0;

		if (is_space || strncmp(from, "\r\n", 2) == 0)
			from++;
		*text++ = (char)(is_space || *from == '\t' ? ' ' : *from == '\r' ? '\n' : *from);
	}
	*text = '\0';
}

/* How many fields follow the type in a key (RFC 4253, 5656 and 8709), at least. */
static int count_fields(const char *type)
{
	int own = strstr(type, "ed25519") ? 1 : 2;

	if (strcmp(type, "ssh-dss") == 0)
		return 4;
	return strncmp(type, "sk-", 3) == 0 ? own + 1 : own;
}

/* A key is a series of fields, each after its length. Only ssh-keygen can judge a certificate. */
static bool is_cut_off(const char *type, const char *key)
{
	uint8_t *bytes = arena_alloc(BASE64_DECODE_LENGTH(strlen(key)) + 4);
	struct base64_decode_ctx decoder;
	size_t size = 0, at = 0;
	int fields = 0;

	base64_decode_init(&decoder);
	if (strstr(type, "-cert-") ||
		!base64_decode_update(&decoder, &size, bytes, strlen(key), key))
		return false;
	for (; at + 4 <= size; fields++) {
		size_t length = (size_t)bytes[at] << 24 | (size_t)bytes[at + 1] << 16 |
				(size_t)bytes[at + 2] << 8 | bytes[at + 3];

		if (!fields && length != strlen(type))
			return false; /* it is damaged in another way */
		if (length > size - at - 4)
			return true;
		at += 4 + length;
	}
	return at != size || fields <= count_fields(type);
}

/* True if a word of the line is a type of key, and the next is complete base64. Options may
 * precede. */
static bool has_key(const char *line)
{
	static const char base64[] =
		"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=";
	const struct words *words = words_split(line);

	for (int i = 0; i + 1 < words->count; i++) {
		const char *type = words->word[i], *key = words->word[i + 1];

		if ((strncmp(type, "ssh-", 4) == 0 || strncmp(type, "ecdsa-", 6) == 0 ||
			    strncmp(type, "sk-", 3) == 0) &&
			!key[strspn(key, base64)] && strlen(key) % 4 == 0)
			return !is_cut_off(type, key);
	}
	return false;
}

static enum exit_code split_keys(struct add *add, const char *text)
{
	struct words *keys = arena_alloc(sizeof(*keys));
	const char *fingerprints = run_keygen("-l", text);
	int readable = 0;

	for (int number = 1; *text; number++) {
		int length = (int)strcspn(text, "\n");
		const char *line = arena_printf("%.*s", length, text);

		text += length + (text[length] != '\0');
		line += strspn(line, " ");
		if (!*line || *line == '#')
			continue;
		if (!has_key(line))
			return cli_error(0,
				"each key is one line, as in the file of ssh-keygen that ends with .pub",
				"line %d of '%s' is not a complete ssh public key", number,
				add_options.key);
		words_add(keys, line);
	}
	if (!keys->count)
		return cli_error(0, NULL, "there is no key in '%s'", add_options.key);
	for (; fingerprints && *fingerprints; fingerprints++)
		readable += *fingerprints == '\n';
	if (readable < keys->count)
		add_note(add,
			"ssh-keygen -l reads only %d of the %d keys in '%s': nobody can log in with a damaged one",
			readable, keys->count, add_options.key);
	add->keys = keys;
	return EXIT_OK;
}

enum exit_code add_read_keys(struct add *add)
{
	const char *path = add_options.key, *converted;
	size_t size;
	auto_free char *text = file_text(path, KEYS_MAX, &size);

	if (!text)
		return cli_error(errno, NULL, "cannot read '%s'", path);
	if (strlen(text) != size)
		return cli_error(0, "save it as UTF-8", "'%s' is UTF-16, or not text", path);
	normalize(text);
	if (strstr(text, "PRIVATE KEY"))
		return cli_error(0, "the public one ends with .pub", "'%s' is a private key", path);
	if (strstr(text, "PuTTY-User-Key-File"))
		return cli_error(0, "PuTTYgen saves the public one", "'%s' is a private key", path);
	if (!strstr(text, "BEGIN SSH2 PUBLIC KEY"))
		return split_keys(add, text);
	converted = strstr(strstr(text, "BEGIN SSH2") + 1, "BEGIN SSH2")
			    ? NULL
			    : run_keygen("-i", arena_printf("%s\n", text));
	if (!converted)
		return cli_error(0, "ssh-keygen -i converts one key of that format",
			"'%s' has a damaged key of PuTTY, or several", path);
	return split_keys(add, converted);
}
