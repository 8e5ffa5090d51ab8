// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * mirror_settings: the parameters and their checks, the clone's meta attributes from the
 * environment, and the line of monitor's report. Nothing here looks at the system.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <time.h>
#include <unistd.h>

#include "base/state.h"
#include "base/value.h"
#include "drbd/drbd.h"
#include "drbd/failover_marker.h"
#include "drbd/mirror_record.h"
#include "drbd/mirror_tools.h"
#include "mirror_score.h"
#include "mirror_settings.h"
#include "ocf/ocf.h"
#include "ocf/param.h"

/* For how many seconds a secondary without its primary is not called degraded. */
#define TAKEOVER 60

/* For how many seconds at most a failover postpones the report of a lost peer. */
#define LONGEST_FAILOVER 600

/* The KiB that are on this node only, of the peers with a split brain. */
static long long count_unsynced(const struct drbd *drbd, unsigned split)
{
	long long most = 0;

	for (int i = 0; i < drbd->peers; i++)
		if (mirror_is_split(&drbd->peer[i], split) && drbd->peer[i].out_of_sync > most)
			most = drbd->peer[i].out_of_sync;
	return most;
}

const char *mirror_reason(const struct mirror *mirror, const struct mirror_record *record,
	char text[MIRROR_REASON_MAX])
{
	char since[PROBLEM_TIME_MAX], advice[400], unsynced[64] = "";

	mirror_verdict_advice(
		&mirror->drbd, record->split, mirror->resource, advice, sizeof(advice));
	if (record->split)
		snprintf(unsynced, sizeof(unsynced), ", %lld KiB here are not on the peer",
			count_unsynced(&mirror->drbd, record->split));
	snprintf(text, MIRROR_REASON_MAX, "mirror '%.60s' %s since %s%s%s%s%s", mirror->resource,
		record->problem, problem_time((time_t)record->since, since), unsynced,
		*advice ? " (" : "", advice, *advice ? ")" : "");
	return text;
}

enum ocf mirror_report(const struct mirror *mirror, const struct mirror_record *record,
	const struct mirror_verdict *verdict, bool is_new)
{
	char text[MIRROR_REASON_MAX];

	if (verdict->code != OCF_DEGRADED && verdict->code != OCF_DEGRADED_PROMOTED)
		return ocf_fail(verdict->code, 0, NULL, "mirror '%s' %s since %s", mirror->resource,
			verdict->words, problem_time((time_t)record->since, text));
	return ocf_degraded(is_new, verdict->code, "%s", mirror_reason(mirror, record, text));
}

bool mirror_awaits_takeover(const struct mirror *mirror, const struct mirror_record *record,
	const struct mirror_verdict *verdict)
{
	long long age = (long long)time(NULL) - record->since;

	return verdict->code == OCF_DEGRADED && record->follows && !record->consumer &&
	       !verdict->alone && !drbd_peer_is_primary(&mirror->drbd) && age >= 0 &&
	       age < TAKEOVER;
}

/* True if nothing else is wrong, and DRBD will reconnect by itself. */
static bool has_only_lost_peer(const struct mirror_verdict *verdict)
{
	struct replica_code code;
	size_t position = 0;

	return replica_codes_next(verdict->codes, &position, &code) &&
	       code.condition == REPLICA_PEER_LOST &&
	       !replica_codes_next(verdict->codes, &position, &code) && !verdict->alone;
}

/* The failover may be that of a third host, while this primary has lost only its link. */
static bool is_in_failover(const struct mirror *mirror)
{
	long long verdict = failover_marker_of(mirror->resource);

	return failover_marker_is_set() &&
	       (mirror->drbd.role != DRBD_PRIMARY ||
		       (verdict >= 0 && deadline_now() - verdict < LONGEST_FAILOVER * 1000LL));
}

bool mirror_postpones_report(const struct mirror *mirror, const struct mirror_record *record,
	const struct mirror_verdict *verdict)
{
	long long age = record->postponed ? (long long)time(NULL) - record->since : 0;
	bool has_lost_primary = record->follows && mirror->drbd.role != DRBD_PRIMARY;

	if (!record->consumer || mirror->drbd.peers != 1 || !has_only_lost_peer(verdict) ||
		(*record->problem && !record->postponed) || age < 0)
		return false;
	return (has_lost_primary && age < TAKEOVER) ||
	       (age < LONGEST_FAILOVER && is_in_failover(mirror));
}

bool mirror_is_anothers(const struct mirror *mirror, const struct mirror_record *record)
{
	return mirror_is_9(mirror) && mirror->drbd.role == DRBD_PRIMARY && record->secondary &&
	       !record->consumer;
}

void mirror_judge_anothers(struct mirror_verdict *verdict)
{
	char words[MIRROR_WORDS_MAX];

	snprintf(words, sizeof(words), "was promoted outside the cluster%s%.140s",
		*verdict->words ? "; " : "", verdict->words);
	snprintf(verdict->words, sizeof(verdict->words), "%s", words);
	replica_codes_add(verdict->codes, REPLICA_FOREIGN_PRIMARY, NULL);
	verdict->code = OCF_DEGRADED;
}

#define META "OCF_RESKEY_CRM_meta_"

/* The value of a meta attribute, or NULL. */
static const char *meta(const char *name)
{
	char variable[96];

	snprintf(variable, sizeof(variable), META "%s", name);
	return getenv(variable);
}

static bool meta_is(const char *name, const char *wanted)
{
	const char *value = meta(name);

	return value && strcmp(value, wanted) == 0;
}

/* A number that pacemaker 2.0 gives under another name; 1 if it gives neither. */
static long get_number(const char *name, const char *old_name)
{
	return value_environment(name, value_environment(old_name, 1));
}

long mirror_meta_promoted_max(void)
{
	return get_number(META "promoted_max", META "master_max");
}

/* This node, as pacemaker calls it. */
static const char *find_self(char host[256])
{
	const char *self = meta("on_node");

	gethostname(host, 255);
	host[255] = '\0';
	return self ? self : host;
}

bool mirror_meta_is_self(const char *node)
{
	char host[256];

	return strcasecmp(find_self(host), node) == 0;
}

/* True if a list of nodes has one that is neither this one nor in the list `except`. */
static bool has_other(const char *names, const char *except)
{
	char host[256];
	const char *self = find_self(host);

	while (names && *names) {
		size_t size;

		names += strspn(names, " ");
		size = strcspn(names, " ");
		if (size && !value_has_word(self, names, size) &&
			!value_has_word(except, names, size))
			return true;
		names += size;
	}
	return false;
}

static const char *promoted_nodes(void)
{
	const char *names = meta("notify_promoted_uname");

	return names ? names : meta("notify_master_uname");
}

bool mirror_meta_other_promoted(void)
{
	return has_other(promoted_nodes(), NULL);
}

bool mirror_meta_other_stays_promoted(void)
{
	return has_other(promoted_nodes(), meta("notify_stop_uname"));
}

bool mirror_meta_is_before_promote(void)
{
	bool after = mirror_meta_is_post() && meta_is("notify_operation", "promote");
	char host[256];
	const char *self = find_self(host);

	return !after && value_has_word(meta("notify_promote_uname"), self, strlen(self));
}

bool mirror_meta_is_start(void)
{
	return meta_is("notify_operation", "start");
}

bool mirror_meta_is_post(void)
{
	return meta_is("notify_type", "post");
}

static bool is_promotable(void)
{
	return meta("promoted_max") || meta("master_max");
}

const char *mirror_meta_fault(unsigned version, bool consumer, bool ignore_missing_notifications)
{
	const char *notify = meta("notify");
	bool notified = meta("notify_start_uname");

	if (!meta("clone_max"))
		return NULL; /* a person or heartbeat calls: there is no clone */
	if (value_environment(META "clone_node_max", 1) != 1)
		return "clone-node-max must be 1";
	if (version && version >> 16 < 9 && value_environment(META "clone_max", 1) > 2)
		return "clone-max must be 2: DRBD 8.4 replicates to one peer";
	if (consumer)
		return is_promotable()
			       ? "with role_by=consumer the clone must not be promotable (remove promotable=true or role_by)"
			       : NULL;
	if (get_number(META "promoted_node_max", META "master_node_max") != 1)
		return "promoted-node-max must be 1";
	if (mirror_meta_promoted_max() > 2)
		return "promoted-max must be 1 or 2";
	if (mirror_meta_promoted_max() == 2 && value_environment(META "clone_max", 1) > 2)
		return "with promoted-max=2 clone-max must be 2";
	if (notify)
		value_bool(notify, &notified);
	return notified || ignore_missing_notifications
		       ? NULL
		       : "the clone needs notify=true (or set ignore_missing_notifications=true)";
}

/* DRBD's tools get a name as an argument, and use it in paths below /var/run. */
#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.:+%@=-"
#define NAME_MAX_BYTES  127 /* SHARED_SECRET_MAX of drbd-utils and of the module */

struct mirror_settings mirror_settings;

static const char *const role_by[] = { "cluster", "consumer", NULL };
static const char *const diskless[] = { "client", "tiebreaker", NULL };

const struct param mirror_params[] = {
	{
		.name = "drbd_resource",
		.str = &mirror_settings.resource,
		.required = true,
		.unique_group = "drbd_resource",
		.summary = "Name of the DRBD resource.",
	},
	{
		.name = "drbdconf",
		.path = &mirror_settings.config,
		.fallback = "/etc/drbd.conf",
		.reloadable = true,
		.scope = OCF_ERR_INSTALLED,
		.summary = "Path of DRBD's configuration.",
	},
	{
		.name = "adjust_master_score",
		.str = &mirror_settings.scores_text,
		.fallback = "0 10 1000 10000",
		.reloadable = true,
		.summary = "Four promotion scores, from the worst data to the best.",
		.text = "Four promotion scores, each at least as high as the previous one. The "
			"first applies if the disk is only Consistent, and the second if only a "
			"peer has UpToDate data. The third applies if the disk is UpToDate and "
			"the state of the peer's disk is unknown. The fourth applies if the disk "
			"is UpToDate and the peer's state is known, or if this node is primary. A "
			"node configured as diskless gets the third or fourth score minus 1. A "
			"score of 0 prevents promotion, unless a constraint prefers the node.",
	},
	{
		.name = "remove_master_score_if_peer_primary",
		.str = &mirror_settings.if_peer_primary_text,
		.fallback = "false",
		.reloadable = true,
		.summary = "No promotion score while the peer is primary: true, false, unexpected.",
		.text = "Whether a node has no promotion score while its peer is primary: true, "
			"false, or unexpected (only if Pacemaker's last notification named no "
			"other promoted instance). This can delay a failover until DRBD notices "
			"that the peer is gone, and then until the next monitor.",
	},
	{
		.name = "fail_promote_early_if_peer_primary",
		.flag = &mirror_settings.promote_once,
		.fallback = "false",
		.reloadable = true,
		.summary = "Try to promote only once while the peer is primary.",
		.text = "Try to promote only once while the peer is primary. Otherwise promote tries until its timeout, because DRBD may take a while to notice that a peer has lost power.",
	},
	{
		.name = "ignore_missing_notifications",
		.flag = &mirror_settings.ignore_missing_notifications,
		.fallback = "false",
		.reloadable = true,
		.summary = "Accept a clone that does not have notify=true.",
	},
	{
		.name = "wfc_timeout",
		.str = &mirror_settings.connect_text,
		.fallback = "5s",
		.reloadable = true,
		.summary = "How long a start waits for the peers to connect. 0 disables the wait.",
		.text = "How long start waits for the peers to connect. A number without a unit is in seconds. With 0, or a word such as no, start does not wait.",
	},
	{
		.name = "unfence_if_all_uptodate",
		.flag = &mirror_settings.unfence,
		.fallback = "false",
		.reloadable = true,
		.summary = "Call DRBD's unfence-peer handler once every disk is UpToDate.",
		.text = "Run drbdadm unfence-peer on the primary once every disk is UpToDate: after promote, and after a resync. No action waits for it.",
	},
	{
		.name = "unfence_extra_args",
		.str = &mirror_settings.unfence_arguments,
		.fallback = "--quiet --flock-required --flock-timeout 0 "
			    "--unfence-only-if-owner-match",
		.reloadable = true,
		.summary = "Arguments that the unfence-peer handler finds in its environment.",
	},
	{
		.name = "require_drbd_module_version_ge",
		.str = &mirror_settings.oldest_module,
		.fallback = "8.0.0",
		.reloadable = true,
		.summary = "Minimum version of the DRBD kernel module.",
	},
	{
		.name = "require_drbd_module_version_lt",
		.str = &mirror_settings.module_below,
		.fallback = "10.0.0",
		.reloadable = true,
		.summary = "The DRBD kernel module must be older than this version.",
	},
	{
		.name = "stop_outdates_secondary",
		.flag = &mirror_settings.outdates_at_stop,
		.fallback = "false",
		.reloadable = true,
		.summary = "Mark this node's data as Outdated at a stop while a peer is primary.",
		.text = "Mark this node's data as Outdated when its instance stops or has lost "
			"its peer while Pacemaker's notification names another promoted instance. "
			"The node then cannot be promoted until it has reconnected to its peer. "
			"DRBD's fencing policy with a fence-peer handler is more reliable.",
	},
	{
		.name = "connect_only_after_promote",
		.flag = &mirror_settings.connects_at_promote,
		.fallback = "false",
		.reloadable = true,
		.summary = "Connect to the peers after promote, not at start.",
		.text = "Bring up only the disk at start, and connect to the peers after promote. "
			"This is for a DRBD resource whose peer is not a node of this cluster: if "
			"both ends use this setting, the unpromoted instance never connects. "
			"Ignored with role_by=consumer.",
	},
	{
		.name = "require_fencing",
		.flag = &mirror_settings.require_fencing,
		.fallback = "false",
		.reloadable = true,
		.summary = "Refuse to promote while DRBD's fencing policy is dont-care.",
		.text = "Refuse to promote while DRBD's fencing policy is dont-care. With that policy a primary that loses its peer keeps writing, and nothing keeps the peer from being promoted with older data. By default this is only a warning in the log.",
	},
	{
		.name = "role_by",
		.choice = &mirror_settings.role_by,
		.choices = role_by,
		.fallback = "cluster",
		.summary = "What promotes the DRBD resource: cluster or consumer.",
		.text = "What promotes the DRBD resource. With cluster, Pacemaker promotes it in "
			"a promotable clone. With consumer, the resource that uses the device "
			"promotes it, such as a domain that is live-migrated. The clone must then "
			"not be promotable and needs no notify=true, and this agent only keeps "
			"the DRBD resource up and connected.",
	},
	{
		.name = "diskless",
		.choice = &mirror_settings.diskless,
		.choices = diskless,
		.fallback = "client",
		.reloadable = true,
		.summary = "Role of a diskless node: client or tiebreaker.",
		.text = "Role of a node that is diskless in DRBD's configuration (disk none, DRBD "
			"9). A client may be promoted, and reads and writes over the network. A "
			"tiebreaker only votes in DRBD's quorum, and is promoted neither by the "
			"cluster nor for a guest.",
	},
	{
		.name = "promote_alone",
		.flag = &mirror_settings.promote_alone,
		.fallback = "false",
		.reloadable = true,
		.summary = "Without pacemaker: become primary although the peer is not connected.",
		.text = "Become primary although the peer is not connected. This is for Heartbeat "
			"and for manual calls, where you must be sure that the peer is off or "
			"secondary. Ignored under Pacemaker, where quorum and fencing decide.",
	},
	{ 0 },
};

static void blame(struct param_fault *fault, const char *name, const char *value, const char *words)
{
	param_blame(fault, param_find(mirror_params, name), value, "%s", words);
}

/* Why this cannot be the name of a DRBD resource, or NULL. */
static const char *name_fault(const char *name)
{
	if (name[strspn(name, NAME_CHARACTERS)])
		return "has a character that DRBD does not allow in a resource's name";
	if (strlen(name) > NAME_MAX_BYTES)
		return "is too long for the name of a DRBD resource";
	if (strcmp(name, "all") == 0)
		return "means every resource to drbdadm";
	return *name == '-' || *name == '.' ? "cannot be the name of a DRBD resource" : NULL;
}

static void check_version(struct param_fault *fault, const char *name, const char *value)
{
	if (!drbd_version(value))
		blame(fault, name, value, "is not a version such as 8.4.11");
}

static bool parse_if_primary(const char *text, enum mirror_if_primary *ret)
{
	bool flag;

	if (strcmp(text, "unexpected") == 0)
		*ret = MIRROR_UNLESS_EXPECTED;
	else if (value_bool(text, &flag) == 0)
		*ret = flag ? MIRROR_NO_SCORE : MIRROR_SCORE;
	else
		return false;
	return true;
}

void mirror_check_settings(struct param_fault *fault)
{
	struct mirror_settings *settings = &mirror_settings;
	const char *why = settings->resource ? name_fault(settings->resource) : NULL;

	if (why) {
		blame(fault, "drbd_resource", settings->resource, why);
		settings->resource = NULL;
	}
	if (value_duration(settings->connect_text, 1000, &settings->connect_timeout) < 0)
		settings->connect_timeout = 0; /* as ocf:linbit:drbd has it */
	if (!mirror_scores_parse(settings->scores_text, &settings->scores))
		blame(fault, "adjust_master_score", settings->scores_text,
			"is not four scores from 0 to 1000000, the lowest first");
	settings->scores.tiebreaker = settings->diskless == MIRROR_TIEBREAKER;
	if (!parse_if_primary(settings->if_peer_primary_text, &settings->scores.if_primary))
		blame(fault, "remove_master_score_if_peer_primary", settings->if_peer_primary_text,
			"is none of true, false and unexpected");
	check_version(fault, "require_drbd_module_version_ge", settings->oldest_module);
	check_version(fault, "require_drbd_module_version_lt", settings->module_below);
}
