/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The operation history in the CIB (lrm_rsc_op): the last actions of each resource, their results
 * and durations. Pure.
 */
#ifndef RELEVO_HISTORY_H
#define RELEVO_HISTORY_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stddef.h>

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

/* True if it came there live, and was not started. */
bool history_came_live(const xmlNode *cib, const char *node, const char *resource);

/* When it was last stopped there; 0: its last action was another. */
long long history_stopped(const xmlNode *cib, const char *node, const char *resource);

/*
 * The milliseconds that the last such action took, on the node or, if it knows none, the most that
 * it took on another. -1: not known.
 */
long history_duration(
	const xmlNode *cib, const char *node, const char *resource, const char *action);

/*
 * The reason of a monitor that found it degraded there (exit codes 190 and 191), and since when;
 * "" if it did not say why, NULL if it is not degraded.
 */
const char *history_degraded(
	const xmlNode *cib, const char *node, const char *resource, long long *ret_since);

/* Such a reason for people, in `text`: DRBD 8.4's word 'peer' looks like the name of a host. */
const char *history_reword(const char *reason, char *text, size_t size);

/*
 * The failed action after `last` that the cluster has not forgotten, first with NULL: by a cleanup,
 * or by a failure-timeout. Its resource is the element above it.
 */
const xmlNode *history_next_failure(const xmlNode *node_state, const xmlNode *last);

/* True if the last result of a resource there is that of one that runs. */
bool history_runs(const xmlNode *cib, const char *node);

#endif
