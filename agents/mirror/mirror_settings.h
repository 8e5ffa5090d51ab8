/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The parameters of the agent mirror, which have the names of ocf:linbit:drbd, what Pacemaker tells
 * it about the clone, and what monitor reports.
 */
#ifndef RELEVO_MIRROR_SETTINGS_H
#define RELEVO_MIRROR_SETTINGS_H

#include <stdbool.h>

#include "drbd/mirror_record.h"
#include "drbd/mirror_tools.h"
#include "mirror_score.h"
#include "ocf/ocf.h"
#include "ocf/param.h"

/* Who makes the mirror primary: pacemaker, or the resource on top of the mirror. */
enum mirror_role_by { MIRROR_BY_CLUSTER, MIRROR_BY_CONSUMER };

/* What a node is for that has no disk by DRBD's configuration. */
enum mirror_diskless { MIRROR_CLIENT, MIRROR_TIEBREAKER };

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
 * True if the monitor of a plain clone postpones its report of a lost peer, so as not to interrupt
 * the starts of a failover (failover_marker.h). A secondary that has lost its primary also does so
 * for the minute in which the failover begins; if only the link has failed, the primary reports it.
 * `record` is as the previous call left it. Once any problem is reported, none is postponed.
 */
bool mirror_postpones_report(const struct mirror *mirror, const struct mirror_record *record,
	const struct mirror_verdict *verdict);

/*
 * True if the mirror is primary, and the cluster has not made it so: DRBD 9 promotes a mirror that
 * is mounted (auto-promote), drbd-reactor does, or a person. It is not the cluster's to demote
 * then.
 */
bool mirror_is_anothers(const struct mirror *mirror, const struct mirror_record *record);

/* Changes the verdict on such a mirror: the cluster has no promoted instance here. */
void mirror_judge_anothers(struct mirror_verdict *verdict);

#endif
