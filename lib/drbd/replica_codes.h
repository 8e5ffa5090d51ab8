/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The state of a degraded replica as the agent publishes it for programs, in the node attribute
 * mirror-RESOURCE-state: a version, and a code for each condition, with the peer if it concerns
 * one. For example "1 sync-source:b split-brain:c". Codes are never renamed or reused. Pure.
 */
#ifndef RELEVO_REPLICA_CODES_H
#define RELEVO_REPLICA_CODES_H

#include <stdbool.h>
#include <stddef.h>

#define REPLICA_CODES_MAX 200 /* bytes of the attribute's value */
#define REPLICA_PEER_MAX  128

enum replica_condition {
	REPLICA_UNKNOWN, /* a code or a version of a later release, or a list that did not fit */
	REPLICA_SPLIT_BRAIN,
	REPLICA_FAILS_IO, /* it was demoted by force */
	REPLICA_NO_QUORUM,
	REPLICA_SUSPENDED,
	REPLICA_NO_VOLUME,
	REPLICA_SYNC_TARGET,
	REPLICA_BAD_DISK,        /* not UpToDate, and no resync is running */
	REPLICA_MIXED_ROLES,     /* only some volumes are primary */
	REPLICA_FOREIGN_PRIMARY, /* promoted by someone other than the cluster */
	REPLICA_PEER_LOST,
	REPLICA_SYNC_SOURCE,
	REPLICA_PEER_BAD_DISK,
	REPLICA_OUT_OF_DATE, /* beside another code: Inconsistent or Outdated, without a resync */
	REPLICA_UNVERIFIED,  /* beside another code: the peer may have newer data */
};

struct replica_code {
	enum replica_condition condition;
	char peer[REPLICA_PEER_MAX]; /* or "" */
};

/* Appends a code to a list, which is "" at first. `peer` may be NULL. */
void replica_codes_add(
	char list[REPLICA_CODES_MAX], enum replica_condition condition, const char *peer);

/* Reads the code at *position, which is 0 at first. False at the end of the list. */
bool replica_codes_next(const char *list, size_t *position, struct replica_code *ret);

#endif
