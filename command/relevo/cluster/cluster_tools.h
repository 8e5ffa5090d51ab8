/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The cluster, as pacemaker's own tools on this node print it in XML. They work on any node of the
 * cluster, also without quorum, and run as children that cannot outlast the deadline.
 */
#ifndef RELEVO_CLUSTER_H
#define RELEVO_CLUSTER_H

#include <libxml/tree.h>
#include <stddef.h>

#include "base/deadline.h"
#include "base/log.h"

#define CLUSTER_NAME_MAX 72

enum cluster_document {
	CLUSTER_CIB,      /* <cib>: the configuration, and what each node has reported */
	CLUSTER_MONITOR,  /* <pacemaker-result> of crm_mon: nodes, resources, failures, fencing */
	CLUSTER_FENCINGS, /* <pacemaker-result> of stonith_admin: whom the fencer has fenced */
};

/* A program of the cluster that is called: what it is given, and what it says. */
struct cluster_call {
	const char *const *argv; /* argv[0] is its name */
	const char *input;       /* or NULL */
	long most;               /* ms that it may take, if that is less than all have; or 0 */
	int error;               /* 0 or -errno, as that of cluster_read() */
	int status;              /* its exit code */
	char why[REASON_MAX];
	char *text; /* all that it said, if error is 0; the caller frees it */
	size_t size;
};

/*
 * Calls `work` for each of the jobs, which have `size` bytes, in threads, and waits for all. So
 * they may start children. CLUSTER_AT_ONCE is the most.
 */
#define CLUSTER_AT_ONCE 32
void cluster_at_once(void *(*work)(void *job), void *jobs, size_t size, int count);

/*
 * Makes all the calls at once but those that have their text already, and waits for them. An exit
 * code that is not 0 is no error here.
 */
void cluster_call_all(struct cluster_call calls[], int count, const struct deadline *deadline);

/*
 * The environment's variable that has pacemaker's tools read a file in place of the cluster,
 * CIB_file or CIB_shadow; NULL: they ask the cluster.
 */
const char *cluster_from_file(void);

/* The cluster's name for this node, or the host's if pacemaker does not tell. */
void cluster_own_name(char name[CLUSTER_NAME_MAX], const struct deadline *deadline);

/* The call that gets a document, and the document in what it said; errors as cluster_read(). */
struct cluster_call cluster_call_for(enum cluster_document which);
int cluster_parse(struct cluster_call *call, xmlDoc **ret);

/*
 * Reads a document, for xmlFreeDoc(). 0 or -errno, and a line in `why`: -ENOENT, no pacemaker is
 * installed here; -ENOTCONN, it does not run; -ETIMEDOUT, it does not answer.
 */
int cluster_read(enum cluster_document which, const struct deadline *deadline, xmlDoc **ret,
	char why[REASON_MAX]);

/* A node by its name in the document of crm_mon; NULL if there is none, or no document. */
const xmlNode *monitor_find_node(const xmlDoc *monitor, const char *name);

/* What helps against such an error, for a person; or NULL. */
const char *cluster_hint(int error);

/* Runs cibadmin. 0 or -errno and a line in `why`. */
int cluster_run_cibadmin(const char *input, const char *const argv[],
	const struct deadline *deadline, char why[REASON_MAX]);

#endif
