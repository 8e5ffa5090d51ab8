/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Random bytes for names and identifiers. */
#ifndef RELEVO_RANDOM_H
#define RELEVO_RANDOM_H

#include <sys/random.h>

/* getrandom() does not keep failing once the system has booted. */
static inline void random_fill(void *bytes, size_t size)
{
	while (getrandom(bytes, size, 0) != (ssize_t)size)
		continue;
}

#endif
