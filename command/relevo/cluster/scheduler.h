/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Runs Pacemaker's scheduler (crm_simulate). */
#ifndef RELEVO_SCHEDULER_H
#define RELEVO_SCHEDULER_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "base/deadline.h"
#include "cluster/cluster_state.h"
#include "cluster/cluster_tools.h"

#define TRIAL_OPTION_MAX 320 /* bytes of an option with a node's name */
#define TRIAL_KEY_MAX    65  /* bytes of a question's name, with its end */

/* One question. All but the first three are filled by scheduler_try(). */
struct trial {
	const char *site; /* that fails; NULL: none */
	const char *host; /* the only node of it that fails; NULL: all */
	bool quorate;     /* the others keep quorum */
	char *graph;      /* text: the <transition_graph> after the failure; NULL: not known */

	char key[TRIAL_KEY_MAX];
	char fail[CLUSTER_NODES_MAX][TRIAL_OPTION_MAX];
	const char *argv[CLUSTER_NODES_MAX + 8];
	struct trial_file {
		char option[64]; /* that names it to the scheduler */
		int fd;          /* -1: none */
	} cib, saved;            /* in memory: its copy of the CIB, and the graph */
};

/*
 * Asks all questions at once, about a CIB and the same as text. Each call has what it said of the
 * present, for cluster_parse(), and its text is the caller's. Then trial_free().
 */
void scheduler_try(struct trial trials[], struct cluster_call calls[], int count,
	const xmlNode *cib, const char *text, const struct deadline *deadline);
void trial_free(struct trial *trial);

/*
 * The CIB's text, but not to be validated: pacemaker did that when it took it, and that is half of
 * the scheduler's work. NULL if this one must be: pacemaker 3 (feature set 3.20) validates always,
 * and configurations of schemas before 3 must be converted; or no memory.
 */
char *scheduler_skip_validation(const char *text, const xmlNode *cib);

#endif
