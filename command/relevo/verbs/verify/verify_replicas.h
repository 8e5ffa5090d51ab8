/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reads the replicas of a DRBD resource on its hosts. */
#ifndef RELEVO_VERIFY_REPLICAS_H
#define RELEVO_VERIFY_REPLICAS_H

#include "cli/common.h"
#include "drbd/drbd.h"
#include "remote/host_facts.h"
#include "remote/shell.h"
#include "verbs/verify/verify_compare.h"

struct replicas {
	const char *resource, *self;
	long long rate; /* bytes per second on each host */
	long settle_ms; /* how long a difference must last */

	struct words hosts; /* those with a disk */
	long long size[DRBD_VOLUMES], total_size;
	int volumes;
	struct words unreadable; /* the hosts on which the comparison had a read error */
	char why[2 * REASON_MAX];
};

/* Finds the disks on these hosts ("a b"), which must be in sync. Returns 0, or -errno and `why`. */
int replicas_find(struct replicas *replicas, const char *hosts);

/* The command that prints checksums of a volume on one host. */
struct commands replicas_checksum_command(const char *resource, int volume, long long rate);

/* "primary", "secondary" or "role unknown". `facts` may be NULL. */
const char *replicas_role(const struct host_facts *facts, const char *resource);

/*
 * A replica with a read error is reported and added to `unreadable`, and the other replicas are
 * still read to their end. Returns 0, or -errno and `why`: -EIO if no replica is left.
 */
int replicas_compare(struct replicas *replicas, struct comparison *ret);

#endif
