// SPDX-License-Identifier: GPL-2.0-or-later
/* format: sizes and durations in human-readable units. */
#include "cli/format.h"

#include <stdio.h>

#include "base/cleanup.h"
#include "cli/arena.h"

const char *format_bytes(char ret[24], long long bytes)
{
	static const char *const units[] = { "bytes", "KiB", "MiB", "GiB", "TiB" };
	double size = (double)bytes;
	int unit = 0;

	for (; size >= 1024 && unit < 4; unit++)
		size /= 1024;
	snprintf(ret, 24, "%.*f %s", size < 10 && size - (int)size >= 0.05 ? 1 : 0, size,
		units[unit]);
	return ret;
}

const char *format_size(long long bytes)
{
	return format_bytes(arena_alloc(24), bytes);
}

char *format_age(long long seconds, char *text, size_t size)
{
	static const struct {
		long long seconds;
		const char *unit, *subunit;
		long long subunit_seconds;
	} units[] = {
		{ 86400, "d", "h", 3600 },
		{ 3600, "h", "min", 60 },
		{ 60, "min", NULL, 0 },
		{ 1, "s", NULL, 0 },
	};

	for (size_t i = 0; i < ARRAY_SIZE(units); i++) {
		long long rest;

		if (seconds < units[i].seconds)
			continue;
		rest = units[i].subunit_seconds
			       ? seconds % units[i].seconds / units[i].subunit_seconds
			       : 0;
		if (rest)
			snprintf(text, size, "%lld %s %lld %s", seconds / units[i].seconds,
				units[i].unit, rest, units[i].subunit);
		else
			snprintf(text, size, "%lld %s", seconds / units[i].seconds, units[i].unit);
		return text;
	}
	snprintf(text, size, "0 s");
	return text;
}
