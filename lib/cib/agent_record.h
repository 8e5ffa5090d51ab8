/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A record is a meta attribute by which an agent tells later actions of its resource on any node.
 */
#ifndef RELEVO_AGENT_RECORD_H
#define RELEVO_AGENT_RECORD_H

#include <stddef.h>

#include "base/deadline.h"
#include "base/log.h"

/*
 * The record of a VM that writes to the overlay of an external snapshot: the format's version, 1,
 * and a sentence for people. Programs read only its presence.
 */
#define OVERLAY_RECORD_NAME   "relevo-overlay"
#define OVERLAY_RECORD_PREFIX "1 "

/*
 * The resource of the current action, or NULL if it has no records: the caller is not Pacemaker, or
 * the resource is a clone, with a VM of its own on each node.
 */
const char *agent_record_resource(void);

/* Returns 0, or -errno and `why`. Without that record, `ret` is "". XML entities stay in it. */
int agent_record_read(const char *resource, const char *name, const struct deadline *deadline,
	char *ret, size_t size, char why[REASON_MAX]);

/* A NULL value deletes the record. Same result, and -EAGAIN without quorum. */
int agent_record_write(const char *resource, const char *name, const char *value,
	const struct deadline *deadline, char why[REASON_MAX]);

#endif
