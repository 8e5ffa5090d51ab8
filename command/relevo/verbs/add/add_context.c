// SPDX-License-Identifier: GPL-2.0-or-later
/* add_context: the options of `relevo add`. */
#include "verbs/add/add_context.h"

#include <stdarg.h>

#include "cli/arena.h"
#include "cli/words.h"

struct add_options add_options;

bool add_is_import(void)
{
	return add_options.from || add_options.adopt;
}

void add_note(struct add *add, const char *format, ...)
{
	const char *note;
	va_list args;

	va_start(args, format);
	note = arena_vprintf(format, args);
	va_end(args);
	if (!words_contain(&add->notes, note))
		words_add(&add->notes, note);
}
