/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A VM's saved memory fits its disks only until the VM runs again, on any node. So a start with the
 * parameter `snapshot` gives the resource a new random record, and every other start deletes the
 * record. A save keeps a copy of the record, and a restore requires that copy to be current.
 */
#ifndef RELEVO_RUN_RECORD_H
#define RELEVO_RUN_RECORD_H

#include "base/deadline.h"
#include "base/log.h"

/* A meta attribute: the format's version, 1, and a random number. Records are only compared. */
#define RUN_RECORD_NAME "relevo-run"
#define RUN_RECORD_MAX  64

/* A format that takes the id of the resource. */
#define RUN_RECORD_XPATH                                                                           \
	"/cib/configuration/resources//primitive[@id='%s']/meta_attributes"                        \
	"/nvpair[@name='" RUN_RECORD_NAME "']"

/*
 * The resource of the current action, or NULL if it has no record: Pacemaker has not scheduled the
 * action, or the resource is a clone, with a VM of its own on each node.
 */
const char *run_record_resource(void);

/* These return 0, or -errno and `why`. Without a record, `ret` is "". */
int run_record_read(const char *resource, const struct deadline *deadline, char ret[RUN_RECORD_MAX],
	char why[REASON_MAX]);
int run_record_renew(const char *resource, const struct deadline *deadline, char why[REASON_MAX]);

/* Deletes the record of the current action's resource, in a process that no failover waits for. */
void run_record_discard(void);

#endif
