/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What `relevo verify` and the helper `checksums` agree on. */
#ifndef RELEVO_REPLICA_CHECKSUMS_H
#define RELEVO_REPLICA_CHECKSUMS_H

#define CHECKSUM_HELPER     RELEVO_LIBEXEC "/checksums"
#define CHECKSUM_BLOCK      4096
#define CHECKSUM_REGION_MAX 1048576
#define CHECKSUM_DIGITS     16 /* of SHA-256, in hexadecimal */
#define CHECKSUM_READ_ERROR 3  /* the helper's exit code */

#endif
