// SPDX-License-Identifier: GPL-2.0-or-later
/* add_context: the options of `relevo add`. */
#include "verbs/add/add_context.h"

struct add_options add_options;

bool add_is_import(void)
{
	return add_options.from || add_options.adopt;
}
