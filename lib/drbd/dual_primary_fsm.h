/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The state machine of the dual-primary phase, in which both nodes may be primary for the DRBD
 * resources of a VM that live-migrates. It decides the next step on each node, also after a failure
 * or a crash. To open a node's end is to allow two primaries there; to close it is to restore a
 * single primary and the connection's options.
 *
 * All functions here are pure. window_run() executes the steps: in the agent domain on the source,
 * and in the helper `window`, which ringd starts, on the target. The VM holds its DRBD devices
 * open, so the node that runs it cannot be demoted and stays primary.
 */
#ifndef RELEVO_DUAL_PRIMARY_FSM_H
#define RELEVO_DUAL_PRIMARY_FSM_H

#include <stdbool.h>
#include <stdint.h>

#include "drbd.h"
#include "mirror_tools.h"

/* The task of a process. Every job first recovers what an earlier process left open on its node. */
enum dual_primary_job {
	DUAL_PRIMARY_JOB_MIGRATE, /* source, migrate_to: open both ends, migrate, close both */
	DUAL_PRIMARY_JOB_RECEIVE, /* target, asked by the source: open the local end */
	DUAL_PRIMARY_JOB_SETTLE,  /* start, stop, arrival of the VM: close what is open */
	DUAL_PRIMARY_JOB_SWEEP,   /* probe, ringd: the same, unless a migration is running */
	DUAL_PRIMARY_JOB_RELEASE, /* target, asked by the source: close the local end */
};

/* Each state names the step that the caller executes next. A step returns 0 or -errno. */
enum dual_primary_state {
	DUAL_PRIMARY_BEGIN,
	DUAL_PRIMARY_LOAD_JOURNAL,   /* read an earlier process's journal: window_load() */
	DUAL_PRIMARY_CHECK,          /* check each resource: dual_primary_check() */
	DUAL_PRIMARY_SAVE_JOURNAL,   /* record what must be restored */
	DUAL_PRIMARY_ALLOW,          /* allow two primaries locally, with protocol C */
	DUAL_PRIMARY_PROMOTE,        /* target: promote while the source is connected */
	DUAL_PRIMARY_OPEN_PEER,      /* source: have ringd run JOB_RECEIVE on the target */
	DUAL_PRIMARY_MIGRATE,        /* source: migrate the VM */
	DUAL_PRIMARY_CLOSE_LOCAL,    /* close the local end: dual_primary_judge_busy() */
	DUAL_PRIMARY_CLOSE_PEER,     /* source: have ringd run JOB_RELEASE on the target */
	DUAL_PRIMARY_EXPIRE_JOURNAL, /* mark the journal as expired, so that ringd retries */
	DUAL_PRIMARY_END,            /* no more steps: `result` is final */
};

/* Set `job`, and leave the rest zero. The fields are small because the explorer stores millions. */
struct dual_primary_fsm {
	uint8_t job;                  /* enum dual_primary_job */
	uint8_t state;                /* enum dual_primary_state */
	bool recovering;              /* cleaning up after an earlier process */
	bool close_local, close_peer; /* the ends that still have to be closed */
	bool peer_first;              /* close the peer's end before the local one */
	int16_t result; /* 0; 1: an earlier phase was closed; -errno of the first failure */
};

/* The outcome of the step of the current state. */
struct dual_primary_event {
	int r;
	bool target; /* after LOAD_JOURNAL: this node was the target of the migration */
	bool gone;   /* after MIGRATE: the VM has left this node */
};

/* Enters the next state and returns it. `ret_why` is the reason for giving up, or NULL. */
enum dual_primary_state dual_primary_fsm_next(
	struct dual_primary_fsm *fsm, const struct dual_primary_event *event, const char **ret_why);

/*
 * The reason why a resource must not become dual-primary with `peer` (NULL: there is no such peer),
 * or NULL. The caller has read the resource's state and policy. `target`: this node is about to be
 * promoted, and the source may have opened its end already.
 */
const char *dual_primary_check(
	const struct mirror *mirror, const struct drbd_peer *peer, bool target);

/* What it means for CLOSE_LOCAL that the demotion failed because the device is in use. */
enum dual_primary_busy {
	DUAL_PRIMARY_BUSY_VM,      /* the VM uses it, and only this node is primary: go on */
	DUAL_PRIMARY_BUSY_BOTH,    /* both nodes are primary: wait until one releases it */
	DUAL_PRIMARY_BUSY_UNKNOWN, /* the user is unknown, and the peer disconnected: fail */
};

/* `peer` and `target` as above; `here`: the VM was seen running on this node. */
enum dual_primary_busy dual_primary_judge_busy(
	const struct drbd *drbd, const struct drbd_peer *peer, bool target, bool here);

#endif
