/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A record is a meta attribute by which an agent tells later actions of its resource on any node.
 * Pacemaker does not pass meta attributes to an agent, so the agent queries the CIB.
 */
#ifndef RELEVO_AGENT_RECORD_H
#define RELEVO_AGENT_RECORD_H

#include <stdbool.h>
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

/* Reads all records of the resource with one query, for free(). Returns 0, or -errno and `why`. */
int agent_records_read(const char *resource, const struct deadline *deadline, char **ret_records,
	char why[REASON_MAX]);

/* Pure: true if they include the record `name`. `ret` is its value, with any XML entities, or "".
 */
bool agent_records_find(const char *records, const char *name, char *ret, size_t size);

/* Queries the CIB for one record: 1, 0 or -errno. */
int agent_record_exists(const char *resource, const char *name, const struct deadline *deadline);

/* A NULL value deletes the record. Returns 0, or -errno and `why`: -EAGAIN without quorum. */
int agent_record_write(const char *resource, const char *name, const char *value,
	const struct deadline *deadline, char why[REASON_MAX]);

#endif
