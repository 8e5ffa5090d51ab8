/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Runs Pacemaker's scheduler (crm_simulate). */
#ifndef RELEVO_SCHEDULER_H
#define RELEVO_SCHEDULER_H

#include "cli/common.h"
#include "cluster/cluster_tools.h"
#include "cluster/forecast.h"
#include "cluster/resource_status.h"

/* The present state for the text of a CIB, for cluster_parse(). The caller frees its text. */
struct cluster_call scheduler_read_state(const char *text, const struct deadline *deadline);

/* Runs the pending simulations on a CIB, which `text` holds too, until the deadline. */
void scheduler_simulate(struct forecast_site simulations[], int count, const xmlNode *cib,
	const char *text, const struct deadline *deadline);

/* The same on a CIB that only exists in a plan. */
void scheduler_simulate_draft(struct forecast_site simulations[], int count, const xmlNode *cib,
	const struct deadline *deadline);

/* Roughly how many milliseconds so many simulations take for the text of a CIB. */
long scheduler_estimate(const char *text, int count);

/*
 * The state and the next actions for a CIB, or for the live cluster (NULL). `failing` is a node
 * that is assumed lost, or NULL. The document is for xmlFreeDoc(). Returns 0, or -errno and a
 * reason.
 */
int scheduler_ask(xmlDoc *cib, const char *failing, xmlDoc **ret, char why[REASON_MAX]);

/* The same, but `ret` is the <cib> after all actions. */
int scheduler_final_cib(xmlDoc *cib, xmlDoc **ret, char why[REASON_MAX]);

/* Both the reply and the <cib> after all actions. The caller frees them, also after a failure. */
bool scheduler_settle(xmlDoc *cib, xmlDoc **ret_reply, xmlDoc **ret_cib);

/* The state after all actions in such a reply, like scheduler_status(). */
const xmlNode *scheduler_final_status(const xmlDoc *reply);

/*
 * Turns off schema validation in the CIB's text. Pacemaker has already validated it, and
 * validation is half of the scheduler's work. Returns false if validation is required:
 * Pacemaker 3 (feature set 3.20) always validates, and schemas before 3 must be upgraded.
 */
bool scheduler_skip_validation(char *text, const xmlNode *cib);

/* The <cluster_status> of a reply, for resource_status.h; or NULL. */
const xmlNode *scheduler_status(const xmlDoc *reply);

/* The <rsc_action> after `last`, or the first with NULL. */
const xmlNode *scheduler_next_action(const xmlDoc *reply, const xmlNode *last);

/* True if the cluster has nothing left to do. */
bool scheduler_is_idle(const xmlDoc *reply);

#endif
