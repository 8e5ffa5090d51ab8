/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The snapshot and the last backup of a VM, and the last verification of a DRBD resource. Each is a
 * meta attribute of its resource, so that every node knows it and it is removed with the resource.
 * A value begins with its format's version. A value of another version counts as missing.
 */
#ifndef RELEVO_DATA_RECORDS_H
#define RELEVO_DATA_RECORDS_H

#include "cli/common.h"
#include "cluster/cluster_state.h"

enum verify_result {
	VERIFY_NEVER,
	VERIFY_EQUAL,
	VERIFY_DIFFERENT,
	VERIFY_UNREADABLE, /* a backing device had a read error */
};

struct verify_record {
	enum verify_result result;
	long long time;   /* as time(2) */
	long long kib;    /* that differ */
	const char *host; /* those with a read error, "a" or "a,b"; otherwise "" */
};

/* "never", "equal", "different" or "unreadable" */
const char *verify_result_name(enum verify_result result);

struct verify_record verify_record_read(const xmlNode *primitive);

/* The same by DRBD's name for the resource. `cib` may be NULL. */
struct verify_record verify_record_of_resource(const xmlNode *cib, const char *resource);

/* The worst result and the oldest time of a service's DRBD resources. */
struct verify_record verify_record_of_service(
	const struct cluster_state *cluster, const struct cluster_service *service);

/* The time of the last backup of a VM, or the oldest of a group's VMs; 0: never; -1: no VM. */
long long backup_record_read(const xmlNode *resource);

/* A VM has a snapshot from the moment that it has this attribute, "1 TIME VOLUMES". */
#define SNAPSHOT_ATTRIBUTE "relevo-snapshot"
#define SNAPSHOT_FORMAT    "1 %lld %d"

struct snapshot_record {
	long long time; /* 0: there is none; it also identifies the snapshot */
	int volumes;    /* on each host */
};

/* That of a VM, or the oldest of a group's VMs. */
struct snapshot_record snapshot_record_read(const xmlNode *resource);

/*
 * The sentence about an unmerged overlay for which the agent would refuse the VM's next start, or
 * NULL. A VM that `is_active` has none if its stop saves its definition. The agent writes this
 * record.
 */
const char *overlay_record_read(const xmlNode *primitive, bool is_active);

/* Refuses to give other data to the disks of a VM that has such an overlay. */
enum exit_code overlay_record_allow_rewrite(const xmlNode *primitive);

/* True if a wrong clock has dated the record, so that its age is unknown. */
bool record_is_in_future(long long time, long long now);

/* A meta attribute of a VM, or a resource default for all VMs. */
#define BACKUP_MAX_AGE_ATTRIBUTE "relevo-backup-max-age"

/* The limit for a VM in seconds; 0: there is none; -1: the setting cannot be read. */
long backup_max_age(const xmlNode *primitive);

/* The attribute's value for such a limit. */
const char *backup_max_age_format(long seconds);

/* All after BACKUP_AGE_RECENT are problems. */
enum backup_age {
	BACKUP_AGE_UNLIMITED, /* not a VM, no limit, or stopped on purpose, which backup --all skips
			       */
	BACKUP_AGE_RECENT,
	BACKUP_AGE_EXCEEDED,
	BACKUP_AGE_NEVER,
	BACKUP_AGE_FUTURE,
	BACKUP_AGE_BAD_LIMIT,
};

/* Compares the last backup of a primitive with its limit. */
enum backup_age backup_age_check(
	const struct cluster_state *cluster, const xmlNode *primitive, long long now);

/* The worst result of a service's primitives. */
enum backup_age backup_age_of_service(
	const struct cluster_state *cluster, const struct cluster_service *service, long long now);

/* These need quorum. They return 0, or -errno and the reason. */
int verify_record_write(
	const xmlNode *primitive, struct verify_record record, char why[REASON_MAX]);
int backup_record_write(const xmlNode *primitive, long long time, char why[REASON_MAX]);

#endif
