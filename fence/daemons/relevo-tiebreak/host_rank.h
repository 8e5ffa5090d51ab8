/* SPDX-License-Identifier: GPL-2.0-or-later */
/* How much the cluster would lose with this host, and the consensus timeout that follows from it.
 */
#ifndef RELEVO_HOST_RANK_H
#define RELEVO_HOST_RANK_H

#include <stdbool.h>
#include <stdint.h>

enum host_rank {
	RANK_ACTIVE,  /* it runs VMs, or has data that no other host has */
	RANK_STANDBY, /* it has replicas or services, or could not run the VMs of its peer */
	RANK_EMPTY, /* a quorum node, a host that has just booted, or one that needs its peer's disk
		     */
};

struct rank_facts {
	bool runs_vm;
	bool serves; /* it runs an address or a load balancer, as a director does */
	bool has_replica, has_primary;
	bool has_stale_replica; /* one is not UpToDate */
	bool lacks_data;        /* one is Inconsistent or Diskless */
	bool needs_peer;        /* a primary's own disk is not UpToDate */
	bool peer_lacks_data;   /* a replica of a peer is Inconsistent or Diskless */
	bool is_primary_lines;  /* the lines at hand describe a primary resource */
};

/* Pure: adds a line of `drbdsetup events2 --now all` to a struct rank_facts. */
void rank_facts_add_drbd(void *facts, const char *line);

/* Asks neither Corosync nor Pacemaker, which do not answer while the membership changes. */
struct rank_facts rank_facts_read(void);

/* Pure. */
enum host_rank host_rank(const struct rank_facts *facts);

/*
 * Pure: the consensus timeout for this host. The two rules follow from totemsrp.c.
 *
 * If two members lose each other, a third one excludes the node that is reported to it first. A
 * node reports when its consensus timeout expires, so a lower rank waits a little longer.
 *
 * The excluded node then starts a new membership through the third one, as often as its consensus
 * timeout expires, and the majority completes nothing. The majority ignores the node while it
 * waits for consensus, so a node without quorum waits long. It still joins as soon as all links
 * work.
 */
uint32_t host_consensus_ms(uint32_t configured_ms, bool quorate, enum host_rank rank);

#endif
