/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The cluster, as pacemaker's own tools on this node print it in XML. They work on any node of the
 * cluster, also without quorum, and run as children that cannot outlast the deadline.
 */
#ifndef RELEVO_CLUSTER_H
#define RELEVO_CLUSTER_H

#include "cli/common.h"

#define CLUSTER_NAME_MAX 256        /* bytes of a DNS name */
#define CLUSTER_CIB_MAX  (64 << 20) /* bytes of a CIB in a file */

enum cluster_document {
	CLUSTER_CIB,      /* <cib>: the configuration, and what each node has reported */
	CLUSTER_MONITOR,  /* <pacemaker-result> of crm_mon: nodes, resources, failures, fencing */
	CLUSTER_FENCINGS, /* <pacemaker-result> of stonith_admin: the fencing history */
};

/* One call of a cluster tool, with its input and output. */
struct cluster_call {
	const char *const *argv; /* argv[0] is its name */
	const char *input;       /* or NULL */
	long most;               /* its own timeout in ms; 0: only the common deadline */
	int error;               /* 0 or -errno, as that of cluster_parse() */
	int status;              /* its exit code */
	char why[REASON_MAX];
	char *text; /* its output, if error is 0; the caller frees it */
	size_t size;
	struct deadline deadline; /* set by cluster_call_all() */
};

/*
 * Calls `work` in a thread for each job of `size` bytes, and waits for all. The jobs may start
 * child processes.
 */
void cluster_at_once(void *(*work)(void *job), void *jobs, size_t size, int count);

/* Runs the calls in parallel and waits for them. A non-zero exit code is not an error here. */
void cluster_call_all(struct cluster_call calls[], int count, const struct deadline *deadline);

/*
 * CIB_file or CIB_shadow, if that variable makes Pacemaker's tools read a file instead of the live
 * cluster; otherwise NULL.
 */
const char *cluster_from_file(void);

/*
 * Prepares the call for a document, and parses its output for xmlFreeDoc(). 0 or -errno, and a line
 * in `why`: -ENOENT, no pacemaker is installed here; -ENOTCONN, it does not run;
 * -ETIMEDOUT, it does not answer.
 */
struct cluster_call cluster_call_for(enum cluster_document which);
int cluster_parse(const struct cluster_call *call, xmlDoc **ret, char why[REASON_MAX]);

/* A hint for the user about such an error, or NULL. */
const char *cluster_hint(int error);

/*
 * Runs a tool that changes the configuration, but only with quorum. Otherwise this node's CIB would
 * get a higher version, and could replace that of the quorate nodes. attrd_updater needs no quorum,
 * because a transient attribute leaves that version alone. 0 or -errno and a line in `why`.
 */
int cluster_run_cibadmin(const char *input, const char *const argv[], char why[REASON_MAX]);

/*
 * Deletes all matching elements from the CIB, in the same way. Pacemaker evaluates the
 * XPath when it writes, so a condition in it is safe from other writers. Prefer an absolute path,
 * because an ACL for only one section denies a search of the CIB.
 */
int cluster_delete_all(const char *xpath, char why[REASON_MAX]);

/* 0 if this node has quorum; otherwise -errno and a line in `why`. */
int cluster_check_quorum(char why[REASON_MAX]);

/* cluster_run_cibadmin() without input. XML is written through cib_draft.h instead. */
int cluster_change_config(const char *const argv[], char why[REASON_MAX]);

#endif
