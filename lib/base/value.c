// SPDX-License-Identifier: GPL-2.0-or-later
/* value: strict parsers for what an administrator writes. */
#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "cleanup.h"
#include "value.h"

struct unit {
	const char *name;
	long long factor;
};

int value_bool(const char *text, bool *ret)
{
	static const char *const yes[] = { "true", "on", "yes", "y", "1" };
	static const char *const no[] = { "false", "off", "no", "n", "0" };

	for (size_t i = 0; i < ARRAY_SIZE(yes); i++) {
		if (strcasecmp(text, yes[i]) == 0) {
			*ret = true;
			return 0;
		}
		if (strcasecmp(text, no[i]) == 0) {
			*ret = false;
			return 0;
		}
	}
	return -EINVAL;
}

/* The number at the start of `text`; `ret_rest` is what follows it. */
static int leading_number(const char *text, long long *ret, const char **ret_rest)
{
	const char *digits = *text == '-' || *text == '+' ? text + 1 : text;
	long long number;
	char *end;

	if (!isdigit((unsigned char)*digits))
		return -EINVAL;
	errno = 0;
	number = strtoll(text, &end, 10);
	if (errno)
		return -errno;
	*ret = number;
	*ret_rest = end;
	return 0;
}

int value_integer(const char *text, long *ret)
{
	long long number;
	const char *rest;
	int r = leading_number(text, &number, &rest);

	if (r < 0)
		return r;
	if (*rest)
		return -EINVAL;
	*ret = (long)number;
	return 0;
}

/* A number times the unit that follows it; the row without a name ends the units. */
static int number_with_unit(
	const char *text, const struct unit *units, long long bare, long long *ret)
{
	long long number, factor = 0, product;
	const char *rest;
	int r = leading_number(text, &number, &rest);

	if (r < 0)
		return r;
	if (*rest == '\0')
		factor = bare;
	for (const struct unit *u = units; factor == 0 && u->name; u++)
		if (strcasecmp(rest, u->name) == 0)
			factor = u->factor;
	if (factor == 0)
		return -EINVAL;
	if (number < 0 || __builtin_mul_overflow(number, factor, &product))
		return -ERANGE;
	*ret = product;
	return 0;
}

size_t value_byte_order_mark(const char *text, size_t size)
{
	return size >= 3 && memcmp(text, "\xef\xbb\xbf", 3) == 0 ? 3 : 0;
}

bool value_has_word(const char *list, const char *word, size_t length)
{
	while (list && *list) {
		size_t size;

		list += strspn(list, " ");
		size = strcspn(list, " ");
		if (size && size == length && memcmp(list, word, length) == 0)
			return true;
		list += size;
	}
	return false;
}

int value_hex_digit(char c)
{
	if (c >= '0' && c <= '9')
		return c - '0';
	return isxdigit((unsigned char)c) ? tolower((unsigned char)c) - 'a' + 10 : -1;
}

long value_environment(const char *name, long otherwise)
{
	const char *text = getenv(name);
	long number;

	return text && value_integer(text, &number) == 0 ? number : otherwise;
}

int value_duration(const char *text, long bare, long *ret)
{
	static const struct unit units[] = {
		{ "ms", 1 },
		{ "msec", 1 },
		{ "s", 1000 },
		{ "sec", 1000 },
		{ "m", 60000 },
		{ "min", 60000 },
		{ "h", 3600000 },
		{ "hr", 3600000 },
		{ 0 },
	};
	long long ms;
	int r = number_with_unit(text, units, bare, &ms);

	if (r < 0)
		return r;
	*ret = (long)ms;
	return 0;
}

/* The bytes of a unit such as "G", "Gi", "GB" or "GiB"; 0 for another text. */
static long long size_unit(const char *text)
{
	static const char prefixes[] = "kmgt";
	const char *prefix = *text ? strchr(prefixes, tolower((unsigned char)*text)) : NULL;

	if (!prefix || (text[1] && strcasecmp(text + 1, "i") != 0 &&
			       strcasecmp(text + 1, "b") != 0 && strcasecmp(text + 1, "ib") != 0))
		return 0;
	return 1LL << (10 * (prefix - prefixes + 1));
}

int value_size(const char *text, long bare, long long *ret)
{
	long long number, factor, product, thousandths = 0;
	const char *rest;
	int r = leading_number(text, &number, &rest);

	if (r < 0)
		return r;
	factor = *rest ? 0 : bare;
	if (*rest == '.' && isdigit((unsigned char)rest[1])) {
		rest++;
		for (int weight = 100; weight && isdigit((unsigned char)*rest); weight /= 10)
			thousandths += (long long)(*rest++ - '0') * weight;
	}
	if (!factor)
		factor = size_unit(rest + (*rest == ' '));
	if (!factor)
		return -EINVAL;
	/* A fraction is rounded up to whole MiB, as LVM and libvirt would round it anyway. */
	thousandths = factor * thousandths / 1000;
	if (factor > 1 << 20)
		thousandths = (thousandths + (1 << 20) - 1) >> 20 << 20;
	if (number < 0 || (*text == '-' && thousandths) ||
		__builtin_mul_overflow(number, factor, &product) ||
		__builtin_add_overflow(product, thousandths, &product))
		return -ERANGE;
	*ret = product;
	return 0;
}

int value_path(const char *text)
{
	return *text == '/' ? value_text(text) : -EINVAL;
}

int value_text(const char *text)
{
	for (const char *c = text; *c; c++)
		if ((unsigned char)*c < ' ' || *c == 0x7f)
			return -EINVAL;
	return strlen(text) > VALUE_MAX ? -ERANGE : 0;
}

bool uuid_read(const char *text, char ret[37])
{
	char found[37], *to = found;
	int digits = 0;

	for (const char *c = text; *c; c++) {
		if (*c == '-' || isspace((unsigned char)*c))
			continue;
		if (!isxdigit((unsigned char)*c) || digits == 32)
			return false;
		if (digits == 8 || digits == 12 || digits == 16 || digits == 20)
			*to++ = '-';
		*to++ = (char)tolower((unsigned char)*c);
		digits++;
	}
	*to = '\0';
	if (digits == 32)
		memcpy(ret, found, sizeof(found));
	return digits == 32;
}
