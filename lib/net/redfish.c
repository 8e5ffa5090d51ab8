// SPDX-License-Identifier: GPL-2.0-or-later
/* redfish: the texts that name a BMC, its key and its system. */
#include "redfish.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/value.h"

#define ALPHANUMERIC "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
#define HOST_MAX     255
#define UUID_DIGITS  32

int redfish_origin(const char *address, long port, char ret[REDFISH_ORIGIN_MAX])
{
	bool has_brackets = *address == '[';
	bool is_ipv6 = has_brackets || strchr(address, ':') != strrchr(address, ':');
	const char *host = address + has_brackets;
	size_t length = strspn(host, is_ipv6 ? ALPHANUMERIC ".-_:%" : ALPHANUMERIC ".-_");
	const char *rest = host + length;

	if (!length || length > HOST_MAX || (has_brackets && *rest++ != ']'))
		return -EINVAL;
	if (*rest == ':' && isdigit((unsigned char)rest[1]))
		port = strtol(rest + 1, (char **)&rest, 10);
	if (*rest || port < 1 || port > 65535)
		return -EINVAL;
	snprintf(ret, REDFISH_ORIGIN_MAX, "https://%s%.*s%s:%d", is_ipv6 ? "[" : "", (int)length,
		host, is_ipv6 ? "]" : "", (int)port);
	return 0;
}

bool redfish_is_pin(const char *text)
{
	const size_t prefix = strlen(REDFISH_PIN_PREFIX), end = REDFISH_PIN_MAX - 2;

	return strncmp(text, REDFISH_PIN_PREFIX, prefix) == 0 &&
	       strspn(text + prefix, ALPHANUMERIC "+/") == end - prefix &&
	       strcmp(text + end, "=") == 0;
}

void redfish_key_attribute(const char *origin, char ret[REDFISH_ORIGIN_MAX + 16])
{
	snprintf(ret, REDFISH_ORIGIN_MAX + 16, "relevo-bmc-key-%s", origin + strlen("https://"));
	for (char *c = ret; *c; c++)
		if (!isalnum((unsigned char)*c) && *c != '.')
			*c = '-';
}

const char *redfish_changed_key(const char *value, const char *pin)
{
	size_t length = strlen(pin);

	if (strncmp(value, "1 ", 2) != 0 || strncmp(value + 2, pin, length) != 0 ||
		value[2 + length] != ' ')
		return NULL;
	return redfish_is_pin(value + 3 + length) ? value + 3 + length : NULL;
}

/* The digits alone, in lower case. False if the text is no UUID. */
static bool read_digits(const char *text, char ret[UUID_DIGITS + 1])
{
	char uuid[37];

	if (!uuid_read(text, uuid))
		return false;
	snprintf(ret, UUID_DIGITS + 1, "%.8s%.4s%.4s%.4s%.12s", uuid, uuid + 9, uuid + 14,
		uuid + 19, uuid + 24);
	return true;
}

/* SMBIOS 2.6 has changed the byte order of the first three fields. Some BMCs reverse all bytes. */
static bool have_same_bytes(const char *one, const char *other)
{
	static const size_t orders[][16] = {
		{ 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15 },
		{ 3, 2, 1, 0, 5, 4, 7, 6, 8, 9, 10, 11, 12, 13, 14, 15 },
		{ 15, 14, 13, 12, 11, 10, 9, 8, 7, 6, 5, 4, 3, 2, 1, 0 },
		{ 15, 14, 13, 12, 11, 10, 9, 8, 6, 7, 4, 5, 0, 1, 2, 3 },
		{ 12, 13, 14, 15, 10, 11, 8, 9, 7, 6, 5, 4, 3, 2, 1, 0 },
	};

	for (size_t i = 0; i < sizeof(orders) / sizeof(*orders); i++) {
		size_t same = 0;

		while (same < 16 && memcmp(one + 2 * same, other + 2 * orders[i][same], 2) == 0)
			same++;
		if (same == 16)
			return true;
	}
	return false;
}

bool redfish_uuid_is_set(const char *text)
{
	char digits[UUID_DIGITS + 1];

	/* The last one is the example in AMI's firmware, which many boards have kept. */
	return read_digits(text, digits) && strspn(digits, "0") < UUID_DIGITS &&
	       strspn(digits, "f") < UUID_DIGITS &&
	       !have_same_bytes(digits, "03000200040005000006000700080009");
}

bool redfish_uuid_equal(const char *one, const char *other)
{
	char first[UUID_DIGITS + 1], second[UUID_DIGITS + 1];

	return redfish_uuid_is_set(one) && read_digits(one, first) && read_digits(other, second) &&
	       have_same_bytes(first, second);
}
