/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What a host has found out about itself. `relevo health --check` publishes the report as JSON in
 * one transient node attribute, and only when the report changes. Codes are never renamed or
 * reused. Pure.
 */
#ifndef RELEVO_HOST_REPORT_H
#define RELEVO_HOST_REPORT_H

#include <jansson.h>

#include "cli/common.h"

#define HOST_REPORT_ATTRIBUTE "relevo-health"

/* The cluster property that is true once the hosts are meant to publish their reports. */
#define HOST_HEALTH_PROPERTY "relevo-health-checks"

/*
 * A private attribute, "1 MINUTE" since 1970, that the rounds renew. A report outlives the timer,
 * and a time in the report itself would abort a transition each minute.
 */
#define HEALTH_HEARTBEAT_ATTRIBUTE "relevo-health-round"

/* The beginnings of the lines in the system log, which relevo log reads. */
#define HEALTH_LOG_FAULT    "host fault: "
#define HEALTH_LOG_REPAIRED "host fault ended: "
#define HEALTH_LOG_LEAVES   "host gives up " /* the service, a space and the fault follow */

enum fault_code {
	FAULT_UNKNOWN,        /* a code of a later release */
	FAULT_UPLINK,         /* an interface has no path to the switch */
	FAULT_GATEWAY,        /* the default gateway does not answer */
	FAULT_REDUNDANCY,     /* a Corosync link, or one port of a bond or bridge, is dead */
	FAULT_STORAGE_ERRORS, /* shared storage is missing, or returns errors */
	FAULT_STORAGE_HANGS,  /* shared storage or the disk of a replica does not answer */
	FAULT_STORAGE_FULL,
	FAULT_REPLICA_FAILED, /* DRBD has detached the disk of a replica */
	FAULT_LACK,           /* something else is missing that a start needs */
	FAULT_CODES,
};

struct host_fault {
	enum fault_code code;
	const char *subject;    /* the interface, path or volume group; identifies it with `code` */
	const char *text;       /* for people, after "HOST: ". It stays the same while it lasts. */
	struct words resources; /* the primitives that cannot work on this host */
	bool hits_all;          /* no resource can start on this host */
	bool is_over; /* it has just ended: the host is not yet trusted with these resources */

	/* By the host's deadline_now(); 0 in a published report. */
	long long begun, observed;
};

struct host_faults {
	struct host_fault *each;
	int count;
};

/* NOLINTBEGIN(bugprone-macro-parentheses): the first argument is a declared name */
#define host_faults_each(fault, faults)                                                            \
	for (const struct host_fault *fault = (faults)->each;                                      \
		fault && fault < (faults)->each + (faults)->count; fault++)
/* NOLINTEND(bugprone-macro-parentheses) */

struct host_report {
	bool is_known; /* false if the host has published nothing that this release can read */
	struct host_faults faults;
	const char *question; /* "", or a token with which the host asks the others for a check */
	struct words answers; /* the tokens of other hosts that it had seen before its last check */
	bool is_evacuating;   /* all its resources are to leave, because it may be fenced */
	const char *obstacle; /* "", or why a resource with a fault stays on the host */
};

/* Adds a fault, or returns the one that has the same code and subject. The strings must last. */
struct host_fault *host_faults_add(
	struct host_faults *faults, enum fault_code code, const char *subject, const char *text);

/* The fault with the same code and subject, or NULL. */
const struct host_fault *host_faults_get(
	const struct host_faults *faults, const struct host_fault *wanted);

/* True if there is a fault with this code that has not ended. */
bool host_faults_have(const struct host_faults *faults, enum fault_code code);

const char *fault_code_name(enum fault_code code);

/* True if such a fault is a reason for a running service to leave the host. */
bool fault_ends_service(enum fault_code code);

/* A JSON array for json_decref(), and the faults of such an array, which may be NULL. */
json_t *host_faults_format(const struct host_faults *faults);
struct host_faults host_faults_parse(const json_t *array);

/* The value of the attribute, in the arena. */
const char *host_report_format(const struct host_report *report);

/* Reads such a value, which may be NULL. */
struct host_report host_report_parse(const char *text);

/* The report of a node in a <cib>. */
struct host_report host_report_of(const xmlNode *cib, const char *node);

/* NULL, or the node's report that the storage of this VM's resource hangs. With NULL for `node`,
 * that of any node. `vm` may be NULL. */
const char *host_report_hang(const xmlNode *vm, const char *node);

#define HANG_HINT "repair that first, or shut that host down"

#endif
