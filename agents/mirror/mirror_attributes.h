/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What pacemaker keeps of a mirror in attributes of the node: its promotion score, how far a resync
 * has come, and whether the only good copy is there. Its own tools set them in a detached process,
 * so that no action waits for them or fails because of them. Without pacemaker nothing happens.
 */
#ifndef RELEVO_MIRROR_ATTRIBUTES_H
#define RELEVO_MIRROR_ATTRIBUTES_H

#include <stdbool.h>

#include "drbd/mirror_tools.h"
#include "mirror_score.h"

/*
 * Sets the promotion score if it is not the one that was set last, or if `always`; 0 removes it.
 * `name` is the state of the instance. If several calls overlap the last one wins.
 */
void mirror_set_score(const char *name, long score, bool always);

/*
 * The same for a primary of which mirror_is_stranded() is true: it has the best score as long as no
 * other node has one, and else none.
 */
void mirror_set_score_stranded(const char *name, const struct mirror_scores *scores, bool always);

/*
 * mirror_set_score() for the attribute mirror-RESOURCE-score, by which a rule can keep the resource
 * on top of the mirror away from a node without good data (role_by=consumer). -1 removes it.
 */
void mirror_set_data_score(const char *name, const char *resource, long score, bool always);

/*
 * While a resync runs, sets the attribute mirror-RESOURCE-resync to its progress once a minute
 * ("66.7% finish 0:00:09"); afterwards removes it.
 */
void mirror_set_progress(const char *name, struct mirror *mirror);

/*
 * Sets the attribute mirror-RESOURCE-only-copy to "yes" while no other node has good data, and
 * removes it afterwards.
 */
void mirror_set_only_copy(const char *name, struct mirror *mirror);

/*
 * Sets the attribute mirror-RESOURCE-problem, or with NULL removes it if it was set. Pacemaker
 * keeps a monitor's reason only when its exit code changes, so this has the later ones.
 */
void mirror_set_problem(const char *name, struct mirror *mirror, const char *reason);

/* Sets mirror-RESOURCE-state to a list of replica_codes.h, or with NULL removes it. */
void mirror_set_state(const char *name, struct mirror *mirror, const char *codes);

/*
 * True if the cluster's configuration has a resource of this name, also if the cluster cannot be
 * asked. The record of one that was renamed or deleted stays until a reboot.
 */
bool mirror_is_of_cluster(const char *resource);

#endif
