/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * SHA-256 comes from nettle. These two wrappers take data of any type, and hide that nettle 4.0
 * removed the length argument of sha256_digest().
 */
#ifndef RELEVO_DIGEST_H
#define RELEVO_DIGEST_H

#include <nettle/sha2.h>
#include <nettle/version.h>
#include <stddef.h>
#include <stdint.h>

static inline void digest_update(struct sha256_ctx *hash, const void *data, size_t size)
{
	sha256_update(hash, size, data);
}

static inline void digest_finish(struct sha256_ctx *hash, uint8_t ret[SHA256_DIGEST_SIZE])
{
#if NETTLE_VERSION_MAJOR >= 4
	sha256_digest(hash, ret);
#else
	sha256_digest(hash, SHA256_DIGEST_SIZE, ret);
#endif
}

#endif
