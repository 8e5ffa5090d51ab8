/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The operations that a subcommand has begun and not finished. remote/operation.h writes them.
 *
 * The record of an operation is a cluster property, so it outlives the host that wrote it. While
 * the command runs, it renews a lease. That is a private node attribute, which never enters the CIB
 * and so aborts no transition.
 */
#ifndef RELEVO_OPERATION_STATE_H
#define RELEVO_OPERATION_STATE_H

#include "cli/common.h"

/* The names of the property and of the attribute are these prefixes and the operation's key. */
#define OPERATION_PROPERTY "relevo-unfinished-"
#define OPERATION_LEASE    "relevo-running-"

/* A lease is "1 TIME PID", and is valid this long. */
#define OPERATION_LEASE_FORMAT  "1 %lld %d"
#define OPERATION_LEASE_SECONDS 60

/* Whether the command still runs. That is unknown if the attribute manager does not answer. */
enum operation_state { OPERATION_INTERRUPTED, OPERATION_RUNNING, OPERATION_UNKNOWN };

struct operation_record {
	long long time;               /* of the last attempt, as time(2) */
	const char *host, *directory; /* where the command ran */
	const char *subject;          /* the VM, host or DRBD resource */
	struct words command;         /* the words after "relevo"; none if the format is unknown */
	bool is_masked;               /* a value in the command was replaced by its name */
	const char *cancel;           /* the subcommand that cancels it for the subject, or "" */
	struct words notes;           /* what the subcommand needs to resume */

	const char *key;            /* set by operations_read() */
	enum operation_state state; /* the same */
};

struct operations {
	struct operation_record *each;
	int count;
};

/* Pure: the value of the property, in the arena. It is printable ASCII without quotes. */
const char *operation_record_format(const struct operation_record *record);

/* Pure: the reverse, in the arena. False if the format is unknown. */
bool operation_record_parse(const char *value, struct operation_record *ret);

/* Pure: the process that holds a lease at this time, or 0 if the lease is not valid. */
int operation_lease_holder(const char *lease, long long now);

/* Queries a node's lease, in the arena. "" if there is none, NULL if the query has failed. */
const char *operation_lease_query(
	const char *key, const char *node, const struct deadline *deadline);

/* Reads the records in the CIB, and queries their leases. The result is in the arena. */
void operations_read(struct operations *ret, const xmlNode *cib);

/*
 * corosync.conf begins with one of these markers until all of its nodes are members. The first
 * marks a new cluster. The second is followed by the names of the hosts that are being added.
 */
#define JOIN_MARKER_NEW   "# unfinished: relevo join\n"
#define JOIN_MARKER_ADDED "# unfinished: relevo join "

/* Returns the names in the second marker, if `*conf` begins with it, and advances past its line. */
struct words join_marker_parse(const char **conf);

/* A copy of `conf` that begins with the second marker, unless there are no names. */
const char *join_marker_prepend(const struct words *names, const char *conf);

/*
 * Pure: true if relevo join has not finished with this corosync.conf, which may be NULL. The file
 * is the only record while a new cluster has no quorum, and the only one of older releases.
 */
bool corosync_conf_is_unfinished(const char *conf);

/* The topic of a restore or a rollback, if the VM's own disks are written. */
#define REWRITE_TOPIC "restore"

/* With this note, the disks are intact unless incomplete_disks.h says otherwise. */
#define REWRITE_NOTE_MARKS "marks"

#endif
