// SPDX-License-Identifier: GPL-2.0-or-later
/* add_context: the options of `relevo add`. */
#include "verbs/add/add_context.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/cleanup.h"
#include "cli/arena.h"
#include "cli/words.h"

struct add_options add_options;

bool add_is_import(void)
{
	return add_options.from || add_options.adopt;
}

void add_note(struct add *add, const char *format, ...)
{
	auto_free char *note = NULL;
	va_list args;
	int length;

	va_start(args, format);
	length = vasprintf(&note, format, args);
	va_end(args);
	if (length < 0)
		abort();
	if (!words_contain(&add->notes, note))
		words_add(&add->notes, arena_printf("%s", note));
}
