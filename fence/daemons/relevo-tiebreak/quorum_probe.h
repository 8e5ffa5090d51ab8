/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A thread that keeps asking Corosync for its quorum. Corosync answers only between
 * synchronisations, so each answer proves that Pacemaker and sbd have been told the same.
 */
#ifndef RELEVO_QUORUM_PROBE_H
#define RELEVO_QUORUM_PROBE_H

#define QUORUM_PROBE_MS 200 /* between two questions */

enum quorum_claim {
	CLAIM_UNKNOWN, /* the running Corosync has not answered yet */
	CLAIM_INQUORATE,
	CLAIM_QUORATE,
};

/* 0 or -errno. The thread also joins GUARD_GROUP, and runs until the process ends. */
int quorum_probe_start(void);

unsigned quorum_probe_count_answers(void);
enum quorum_claim quorum_probe_get_claim(void);

/* For the end of Corosync, which a call that is blocked notices only seconds later. */
void quorum_probe_forget_claim(void);

#endif
