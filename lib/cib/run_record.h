/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A VM's saved memory fits its disks only until they change. A VM that resumes its memory removes
 * the file, but one that boots may have missed it. So the resource gets a new random record at each
 * boot, and whenever its disks get other data. A save keeps a copy of the record, and a restore
 * requires that copy to be current.
 */
#ifndef RELEVO_RUN_RECORD_H
#define RELEVO_RUN_RECORD_H

#include <stdbool.h>

#include "base/deadline.h"
#include "base/log.h"
#include "cib/agent_record.h"

/* A meta attribute: the format's version, 1, and a random number. Records are only compared. */
#define RUN_RECORD_NAME "relevo-run"
#define RUN_RECORD_MAX  64

/* The copy is in a file whose name is that of the saved memory with this suffix. */
#define RUN_RECORD_SUFFIX ".run"

/* Returns 0, or -errno and `why`. Without a record, `ret` is "". */
int run_record_read(const char *resource, const struct deadline *deadline, char ret[RUN_RECORD_MAX],
	char why[REASON_MAX]);

/* A record that no resource has had. */
void run_record_create(char ret[RUN_RECORD_MAX]);

/*
 * Outdates all saved memory of the resource, or returns -EAGAIN without quorum. A resource without
 * a record gets its first one only if it `saves` its memory. Same result.
 */
int run_record_renew(
	const char *resource, bool saves, const struct deadline *deadline, char why[REASON_MAX]);

#endif
