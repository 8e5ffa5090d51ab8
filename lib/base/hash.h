/* SPDX-License-Identifier: GPL-2.0-or-later */
/* FNV-1a with 64 bits, for names and for noticing changes. Stored data contains its values. */
#ifndef RELEVO_HASH_H
#define RELEVO_HASH_H

#include <stdint.h>

#define HASH_START UINT64_C(0xcbf29ce484222325)

static inline uint64_t hash_text(uint64_t hash, const char *text)
{
	for (; *text; text++)
		hash = (hash ^ (unsigned char)*text) * UINT64_C(0x100000001b3);
	return hash;
}

#endif
