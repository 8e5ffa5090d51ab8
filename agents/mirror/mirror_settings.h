/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What the parts of the agent mirror share: its parameters, which have the names that
 * ocf:linbit:drbd gives them, what pacemaker says and is told of the mirror, and what monitor
 * reports.
 */
#ifndef RELEVO_MIRROR_SETTINGS_H
#define RELEVO_MIRROR_SETTINGS_H

#include <stdbool.h>

#include "drbd/drbd.h"
#include "drbd/mirror_record.h"
#include "drbd/mirror_tools.h"
#include "ocf/param.h"

/* Who makes the mirror primary: pacemaker, or the resource on top of the mirror. */
enum mirror_role_by { MIRROR_BY_CLUSTER, MIRROR_BY_CONSUMER };

/* What a node is for that has no disk by DRBD's configuration. */
enum mirror_diskless { MIRROR_CLIENT, MIRROR_TIEBREAKER };

/* remove_master_score_if_peer_primary: false, true, and unexpected. */
enum mirror_if_primary { MIRROR_SCORE, MIRROR_NO_SCORE, MIRROR_UNLESS_EXPECTED };

struct mirror_scores {
	long consistent, remote, alone, best; /* the four of adjust_master_score */
	enum mirror_if_primary if_primary;
	bool tiebreaker; /* a node without a disk gets none */
};

struct mirror_settings {
	const char *resource, *config;
	int role_by;  /* enum mirror_role_by */
	int diskless; /* enum mirror_diskless */
	const char *scores_text, *if_peer_primary_text, *connect_text;
	struct mirror_scores scores; /* from the first two of these texts */
	long connect_timeout;        /* from the third, in ms; 0: start does not wait */
	const char *oldest_module, *module_below;
	const char *unfence_arguments;
	bool ignore_missing_notifications;
	bool promote_once; /* try once while the peer is primary */
	bool unfence;
	bool outdates_at_stop;    /* as long as another node is primary */
	bool connects_at_promote; /* not at start */
	bool require_fencing;
	bool promote_alone;
};

extern struct mirror_settings mirror_settings;

extern const struct param mirror_params[];

/* Reads the texts into `scores` and `connect_timeout`, and checks what no row can check alone. */
void mirror_check_settings(struct param_fault *fault);

/* The meta attributes of the clone, and pacemaker's notifications (OCF_RESKEY_CRM_meta_*). */

/* promoted-max, or master-max before pacemaker 2.1: how many primaries it wants. 1 by default. */
long mirror_meta_promoted_max(void);

/* True if pacemaker calls this node so. */
bool mirror_meta_is_self(const char *node);

/* True if the notification names another node with a promoted instance. */
bool mirror_meta_other_promoted(void);

/* The same, but for a node whose instance stops now: its name may be an old one. */
bool mirror_meta_other_stays_promoted(void);

/* True if this node's instance is about to be promoted. */
bool mirror_meta_is_before_promote(void);

/* True if the notification is about a start; if it comes after the operation, not before it. */
bool mirror_meta_is_start(void);
bool mirror_meta_is_post(void);

/*
 * Why a mirror cannot work in this clone, or NULL. `version`: of DRBD's module, 0 if it is not
 * known (before 9 there is one peer). `consumer`: as role_by=consumer, for which the clone must not
 * be promotable and needs no notifications.
 */
const char *mirror_meta_fault(unsigned version, bool consumer, bool ignore_missing_notifications);

/* What monitor says of a mirror with a problem, and who has made it primary. */

/*
 * Says what the problem is, since when, and which command helps; with a split brain how to choose a
 * side. The verdict's code.
 */
enum ocf mirror_report(const struct mirror *mirror, const struct mirror_record *record,
	const struct mirror_verdict *verdict, bool is_new);

#define MIRROR_REASON_MAX 1024

/* The same of a degraded mirror as text, which is returned. */
const char *mirror_reason(const struct mirror *mirror, const struct mirror_record *record,
	char text[MIRROR_REASON_MAX]);

/*
 * True for a minute after a secondary has lost its primary. The cluster is then about to promote
 * it, and a monitor must not call it degraded: if the lost node was pacemaker's DC, the new DC
 * would wait for the end of that monitor until its timeout and the cluster-delay are over, two
 * minutes (2.1.5: confirm_cancel_action() is not reached for what another DC has started).
 */
bool mirror_awaits_takeover(const struct mirror *mirror, const struct mirror_record *record,
	const struct mirror_verdict *verdict);

/*
 * True if the mirror is primary, and the cluster has not made it so: DRBD 9 promotes a mirror that
 * is mounted (auto-promote), drbd-reactor does, or a person. It is not the cluster's to demote
 * then.
 */
bool mirror_is_anothers(const struct mirror *mirror, const struct mirror_record *record);

/* Changes the verdict on such a mirror: the cluster has no promoted instance here. */
void mirror_judge_anothers(struct mirror_verdict *verdict);

/*
 * What pacemaker keeps of a mirror in attributes of the node: its promotion score, how far a resync
 * has come, and whether the only good copy is there. Its own tools set them in a detached process,
 * so that no action waits for them or fails because of them. Without pacemaker nothing happens.
 */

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

/* The promotion score: how well this node is suited to be the primary, by its data. Pure. */

/* Instead of a score: the one that pacemaker has must stay. */
#define MIRROR_SCORE_KEEP (-1)

/* Reads adjust_master_score. False if it is not four numbers, or one is lower than the last. */
bool mirror_scores_parse(const char *text, struct mirror_scores *ret);

/*
 * The score for a state: 0 is none; a state that passes by itself, such as Negotiating, keeps the
 * score. `expected`: pacemaker knows that a peer is primary.
 */
long mirror_score(const struct drbd *drbd, const struct mirror_scores *scores, bool expected);

/*
 * True of a primary with good data whose I/O waits for DRBD's quorum. Its guest may not end: so it
 * keeps its score, the best one, until another node can take the guest over.
 */
bool mirror_is_stranded(const struct drbd *drbd);

enum mirror_claim { MIRROR_STAYS, MIRROR_YIELDS, MIRROR_LOOKS_AGAIN };

/*
 * What a stranded primary does about the best score of the other nodes, `rival` (0: none). Until it
 * is `late` that may be older than the loss of the quorum.
 */
enum mirror_claim mirror_claim(const struct mirror_scores *scores, long rival, bool late);

#endif
