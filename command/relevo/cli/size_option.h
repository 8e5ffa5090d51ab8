/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Sizes of disks and of memory on the command line. */
#ifndef RELEVO_SIZE_OPTION_H
#define RELEVO_SIZE_OPTION_H

#include "cli/message.h"

enum size_kind { SIZE_OF_DISK, SIZE_OF_MEMORY };

/*
 * Parses the size `text`, which the user has typed after `prefix`, such as "--size=". A number
 * without a unit counts bytes, so one that is too small for that is refused as ambiguous.
 */
enum exit_code size_option_parse(
	const char *prefix, const char *text, enum size_kind kind, long long *ret);

#endif
