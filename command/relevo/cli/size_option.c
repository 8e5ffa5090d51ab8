// SPDX-License-Identifier: GPL-2.0-or-later
/* size_option: other tools take MiB, KiB or GiB for a number without a unit. */
#include "cli/size_option.h"

#include <stdbool.h>
#include <string.h>

#include "base/value.h"
#include "cli/arena.h"
#include "cli/message.h"

#define MIB (1LL << 20)

/* Suggests what a number without a unit probably means. */
static const char *suggest(long long number, enum size_kind kind)
{
	if (kind == SIZE_OF_MEMORY && number >= 256 << 10)
		return arena_printf("%lldK", number);
	if (number >= (kind == SIZE_OF_MEMORY ? 128 : 4096))
		return arena_printf("%lldM", number);
	return arena_printf("%lldG", number);
}

enum exit_code size_option_parse(
	const char *prefix, const char *text, enum size_kind kind, long long *ret)
{
	bool has_unit = text[strspn(text, "+0123456789")];

	if (value_size(text, 1, ret) < 0 || *ret == 0)
		return cli_error(
			0, "write it as 512M, 20G or 1.5T", "'%s%s' is not a size", prefix, text);
	if (!has_unit && *ret < (kind == SIZE_OF_MEMORY ? 32 * MIB : MIB))
		return cli_error(0,
			arena_printf("write %s%s, for example", prefix, suggest(*ret, kind)),
			"'%s%s' needs a unit", prefix, text);
	if (*ret < MIB)
		return cli_error(0, "the minimum is 1M", "'%s%s' is too small", prefix, text);
	if (*ret > MIB << 30)
		return cli_error(0, "the maximum is 1024T", "'%s%s' is too large", prefix, text);
	return EXIT_OK;
}
