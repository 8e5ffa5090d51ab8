/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The operation history in the CIB (lrm_rsc_op): the last actions of each resource, their results
 * and durations. Pure.
 */
#ifndef RELEVO_HISTORY_H
#define RELEVO_HISTORY_H

#include "cli/common.h"

/* True if the id is that of the resource or of one of its clone instances. */
bool history_is_instance(const char *id, const char *resource);

/* True if the operation of a record or of a planned action is start, promote or migrate_from. */
bool history_is_start(const xmlNode *action);

/* The <node_state> of a node, or NULL. */
const xmlNode *history_node(const xmlNode *cib, const char *node);

/* A transient attribute of the node, or NULL. */
const char *history_attribute(const xmlNode *cib, const char *node, const char *name);

/*
 * Since when a resource runs there, in seconds of time(2): when it was started, promoted or taken
 * over, else when a monitor first found it so. 0: not known.
 */
long long history_since(const xmlNode *cib, const char *node, const char *resource);

/* When it was last started or promoted there; 0: not known. */
long long history_begun(const xmlNode *cib, const char *node, const char *resource);

/* The time of the oldest record that the node has, with NULL any; 0: there is none. */
long long history_oldest(const xmlNode *cib, const char *node);

/* True if the resource arrived on the node by live migration. */
bool history_came_live(const xmlNode *cib, const char *node, const char *resource);

/* True if the node has a record of migrate_from, whatever its result. */
bool history_has_arrival(const xmlNode *cib, const char *node, const char *resource);

/* When it was last stopped there; 0: its last action was another. */
long long history_stopped(const xmlNode *cib, const char *node, const char *resource);

/*
 * The duration of the last such action on the node in ms. Without one, the longest on any other
 * node; -1 if unknown.
 */
long history_duration(
	const xmlNode *cib, const char *node, const char *resource, const char *action);

/*
 * The reason of a monitor that found it degraded there (exit codes 190 and 191), and since when;
 * "" if it did not say why, NULL if it is not degraded.
 */
const char *history_degraded(
	const xmlNode *cib, const char *node, const char *resource, long long *ret_since);

/*
 * Rewords such a reason into `text` for display. DRBD 8.4's word 'peer' looks like a host name. The
 * agent's commands for a split brain are dropped, because it offers to discard the data on each
 * node, including the one that runs the VM.
 */
const char *history_reword(const char *reason, char *text, size_t size);

/*
 * The next failed action after `last` (NULL: the first) that no cleanup or failure-timeout has
 * cleared. Its parent element is the resource.
 */
const xmlNode *history_next_failure(const xmlNode *node_state, const xmlNode *last);

/*
 * The same for a failed migrate_to or migrate_from. Pacemaker keeps that record until a cleanup or
 * the next such action, even after the failure-timeout; but see migration_records.h.
 */
const xmlNode *history_next_failed_migration(const xmlNode *node_state, const xmlNode *last);

/* True if no other action of the resource has followed on that node, and none is pending. */
bool history_is_last_action(const xmlNode *record);

/* The transient attribute of its node, and its value, that mark a failure's record as cleared. */
const char *history_cleared_attribute(const xmlNode *record);
const char *history_cleared_value(const xmlNode *record);

/* The resource's pending action on that node, or else its latest; or NULL. */
const xmlNode *history_last_action(const xmlNode *node_state, const char *resource);

/* True if such an action, which may be NULL, is pending, or has left the resource running. */
bool history_shows_active(const xmlNode *record);

/* True if the node has the record of a successful migrate_to with this target. */
bool history_has_departure(const xmlNode *node_state, const char *resource, const char *target);

/* True if the node's history shows a running resource other than a fence device. */
bool history_runs(const xmlNode *cib, const char *node);

#endif
