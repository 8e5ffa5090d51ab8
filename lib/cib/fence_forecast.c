// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * fence_forecast: tries levels and devices as stonith_choose_peer() and request_peer_fencing() do
 * in Pacemaker's fencer, for a target that no longer answers.
 */
#include "cib/fence_forecast.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/xml.h"
#include "base/xml_index.h"
#include "cib/cib.h"
#include "cib/fence_devices.h"
#include "cib/fence_kinds.h"
#include "cib/fence_levels.h"
#include "cib/fence_location.h"
#include "cib/fence_outlet.h"
#include "cib/fence_state.h"
#include "cib/fence_step.h"

/* The fencer's timers run this much longer than the timeouts from which they are derived. */
#define GRACE_PERCENT 120

/* Which nodes may fence. If a scope has no node, the next one applies. */
enum scope { SCOPE_SURVIVORS, SCOPE_OTHERS, SCOPE_ALL };

struct walk {
	const struct fence_scenario *question;
	const xmlNode *target; /* its <node>; NULL for a remote node */
	enum scope scope;
	const char *action;   /* "reboot" or "off" */
	const xmlNode *level; /* that is being tried, or NULL */
	long allowed_ms;      /* the timeouts from which the fencer derives its total timeout */
	bool has_called;      /* an agent was called */
	bool is_guessed;      /* a time was not known */
	const char *victim;   /* the other node that a device may switch off instead */
	struct fence_call known[8]; /* the first devices that were run, each with its victim */
	struct fence_prospect answer;
};

/* The nodes that can fence */

static bool is_member(const xmlNode *cib, const xmlNode *node)
{
	const xmlNode *state =
		xml_child_by_id(xml_child(cib, "status"), "node_state", xml_get(node, "id"));

	return cib_node_has_state(state, "in_ccm", "true") &&
	       cib_node_has_state(state, "crmd", "online");
}

static bool is_peer(const struct walk *walk, const xmlNode *node)
{
	const struct fence_scenario *question = walk->question;

	if (node == walk->target)
		return walk->scope == SCOPE_ALL;
	if (walk->scope != SCOPE_SURVIVORS)
		return true;
	if (question->leaving && xml_is(node, "uname", question->leaving))
		return false;
	if (question->failure == FAILURE_SITE && walk->target &&
		strcmp(cib_site(node), cib_site(walk->target)) == 0)
		return false;
	return !question->facts.members_only || is_member(question->cib, node);
}

/* The next peer after `last` (NULL: the first) that may use the device (NULL: any peer). */
static const xmlNode *next_peer(const struct walk *walk, const xmlNode *device, const xmlNode *last)
{
	do
		last = cib_next_node(walk->question->cib, last);
	while (last && (!is_peer(walk, last) || (device && !fence_location_allows(device, last))));
	return last;
}

static bool may_use(const struct walk *walk, const xmlNode *device, const xmlNode *node)
{
	return fence_location_allows(device, node) &&
	       !(walk->question->facts.uses_state && fence_state_has_failed(device, node));
}

static struct walk begin_walk(const struct fence_scenario *question)
{
	const char *action =
		cib_property(question->cib, cib_fencing_option(question->cib, CIB_FENCING_ACTION));
	struct walk walk = { .question = question };

	walk.action = strstr(action, "off") ? "off" : "reboot";
	cib_each_node (node, question->cib)
		if (strcasecmp(xml_get(node, "uname"), question->node) == 0)
			walk.target = node;
	while (walk.scope != SCOPE_ALL && !next_peer(&walk, NULL, NULL))
		walk.scope++;
	return walk;
}

/* One device */

static bool is_for_target(const struct walk *walk, const xmlNode *device)
{
	const char *node = walk->question->node;
	const xmlNode *remote = walk->target ? NULL : cib_find_primitive(walk->question->cib, node);

	if (remote && cib_is_agent(remote, remote_agents))
		return fence_device_is_for(device, node);
	return fence_device_is_for_host(device, node);
}

/* Why no peer would offer the device (NULL: there is no such resource) for the target. */
static enum fence_obstacle check_device(const struct walk *walk, const xmlNode *device)
{
	enum fence_obstacle obstacle = FENCE_OBSTACLE_BANNED;

	if (!device || !cib_is_agent(device, fence_agents) || cib_is_agent(device, watchdog_agents))
		return FENCE_OBSTACLE_UNKNOWN_DEVICE;
	if (!is_for_target(walk, device))
		return FENCE_OBSTACLE_OTHER_TARGET;
	if (fence_device_is_stopped(device))
		return FENCE_OBSTACLE_STOPPED;
	for (const xmlNode *peer = NULL; (peer = next_peer(walk, device, peer));) {
		if (may_use(walk, device, peer))
			return FENCE_OBSTACLE_NONE;
		obstacle = FENCE_OBSTACLE_DEVICE_FAILED;
	}
	return obstacle;
}

/* True if the fencer could use the device when another host fails. */
static bool is_used_for(const struct walk *walk, const xmlNode *device, const xmlNode *node)
{
	const struct fence_scenario question = { .cib = walk->question->cib,
		.node = xml_get(node, "uname") };
	const xmlNode *level;
	struct walk other;

	if (node == walk->target || !fence_device_is_for(device, question.node))
		return false;
	other = begin_walk(&question);
	if (check_device(&other, device) != FENCE_OBSTACLE_NONE)
		return false;
	level = fence_level_next(question.cib, question.node, NULL);
	if (!level)
		return true;
	while (level && !fence_level_has_device(level, xml_get(device, "id")))
		level = fence_level_after(level);
	return level != NULL;
}

/* Another host for which the same BMC or outlet is switched, or NULL. */
static const char *find_victim(const struct walk *walk, const xmlNode *device)
{
	const struct fence_call call = { device, walk->question->node };

	cib_each_node (node, walk->question->cib) {
		struct fence_call other = { .node = xml_get(node, "uname") };

		while (node != walk->target &&
			(other.device = fence_device_next_for(
				 walk->question->cib, other.node, other.device)))
			if (fence_calls_share_outlet(call, other) &&
				is_used_for(walk, other.device, node))
				return other.node;
	}
	return NULL;
}

/* Without levels, each peer tries the same few devices. */
static const char *recall_victim(struct walk *walk, const xmlNode *device)
{
	for (size_t i = 0; i < ARRAY_SIZE(walk->known); i++) {
		if (!walk->known[i].device)
			walk->known[i] = (struct fence_call){ device, find_victim(walk, device) };
		if (walk->known[i].device == device)
			return walk->known[i].node;
	}
	return find_victim(walk, device);
}

/*
 * True if nothing would read a poison pill. Pacemaker records that only for the DC. The other nodes
 * are assumed to be like it, unless it is fenced in another way, as a quorum node may be.
 */
static bool lacks_sbd(const struct walk *walk, const xmlNode *pill)
{
	const xmlNode *dc = fence_state_dc_without_sbd(walk->question->cib), *device = NULL;

	if (!dc || !walk->question->facts.uses_state)
		return false;
	if (dc == walk->target)
		return true;
	while ((device = fence_device_next(walk->question->cib, device)))
		if (fence_kind_of(device)->effect == EFFECT_SWITCHES &&
			is_used_for(walk, device, dc))
			return false;
	return is_used_for(walk, pill, dc);
}

static struct fence_step run_device(struct walk *walk, const xmlNode *device, const char *action)
{
	struct fence_step step = fence_step_run(walk->question, device, action);
	long delay_s = walk->has_called ? 0 : fence_priority_delay(walk->question->cib);

	walk->answer.ms += delay_s < FENCE_LONGEST_MS / 1000 ? 1000 * delay_s : FENCE_LONGEST_MS;
	walk->has_called = true;
	walk->is_guessed |= step.is_guessed;
	walk->victim = step.obstacle == FENCE_OBSTACLE_NONE ? recall_victim(walk, device) : NULL;
	if (walk->victim)
		step.obstacle = FENCE_OBSTACLE_SHARED_PLUG;
	if (step.obstacle == FENCE_OBSTACLE_NONE && fence_kind_of(device)->effect == EFFECT_PILL &&
		lacks_sbd(walk, device))
		step.obstacle = FENCE_OBSTACLE_NO_SBD;
	return step;
}

/* Obstacles */

static void print_false_success(const struct walk *walk, const char *id, const char *type, FILE *to)
{
	const char *node = walk->question->node;

	if (walk->answer.obstacle == FENCE_OBSTACLE_SHARED_PLUG)
		fprintf(to,
			"fence device '%s' would switch off the same machine for node '%s' and for '%s'",
			id, node, walk->victim);
	else if (walk->answer.obstacle == FENCE_OBSTACLE_NO_SBD)
		fprintf(to,
			"fence device '%s' needs sbd on node '%s', and the cluster runs without sbd (have-watchdog=false)",
			id, node);
	else if (fence_kind_of(walk->answer.device)->effect == EFFECT_STORAGE)
		fprintf(to,
			"fence device '%s' (%s) cuts off only shared disks, and node '%s' can still write to its DRBD replicas",
			id, type, node);
	else
		fprintf(to,
			"fence device '%s' (%s) reports success without switching off node '%s'",
			id, type, node);
}

static void print_obstacle(const struct walk *walk, const char *id, FILE *to)
{
	const xmlNode *cib = walk->question->cib, *device = walk->answer.device;
	const char *type = device ? xml_get(cib_agent(device), "type") : "";
	const char *node = walk->question->node;
	bool is_live = walk->question->facts.members_only && walk->scope == SCOPE_SURVIVORS;

	switch (walk->answer.obstacle) {
	case FENCE_OBSTACLE_NONE:
		break;
	case FENCE_OBSTACLE_NO_DEVICE:
		fprintf(to, "there is no fence device for node '%s'", node);
		if (cib_is_true(cib_property(cib, "have-watchdog")) && !fence_watchdog_wait(cib))
			fprintf(to, ", and %s is not set",
				cib_fencing_option(cib, CIB_FENCING_WATCHDOG_TIMEOUT));
		break;
	case FENCE_OBSTACLE_AGENT_FAILS:
		fprintf(to, "fence device '%s' (%s) cannot switch off node '%s'", id, type, node);
		break;
	case FENCE_OBSTACLE_SITE_LOST:
		fprintf(to, "fence device '%s' is lost with the site of node '%s'", id, node);
		break;
	case FENCE_OBSTACLE_NO_WATCHDOG:
		fprintf(to, "watchdog fencing is off for node '%s'", node);
		break;
	case FENCE_OBSTACLE_EARLY_WATCHDOG:
		fprintf(to, "the watchdog of node '%s' counts only in the last level", node);
		break;
	case FENCE_OBSTACLE_OTHER_TARGET:
		fprintf(to, "fence device '%s' is not for node '%s'", id, node);
		break;
	case FENCE_OBSTACLE_UNKNOWN_DEVICE:
		fprintf(to, "fence device '%s' for node '%s' does not exist", id, node);
		break;
	case FENCE_OBSTACLE_TIMEOUT:
		fprintf(to, "fence device '%s' for node '%s' takes longer than its timeout", id,
			node);
		break;
	case FENCE_OBSTACLE_LATE_WATCHDOG:
		fprintf(to,
			"the fencing of node '%s' times out before the wait for its watchdog ends",
			node);
		break;
	case FENCE_OBSTACLE_BANNED:
		fprintf(to, "no other %snode may use fence device '%s' for node '%s'",
			is_live ? "online " : "", id, node);
		break;
	case FENCE_OBSTACLE_STOPPED:
		fprintf(to, "fence device '%s' for node '%s' is stopped", id, node);
		break;
	case FENCE_OBSTACLE_DEVICE_FAILED:
		fprintf(to, "fence device '%s' has failed on each node that may use it", id);
		break;
	case FENCE_OBSTACLE_UNVERIFIED:
	case FENCE_OBSTACLE_NO_SBD:
	case FENCE_OBSTACLE_SHARED_PLUG:
		print_false_success(walk, id, type, to);
		break;
	}
}

/* Records an obstacle, unless one that explains more is known. */
static void note_obstacle(
	struct walk *walk, enum fence_obstacle obstacle, const xmlNode *device, const char *id)
{
	struct fence_prospect *answer = &walk->answer;
	FILE *to;

	if (obstacle <= answer->obstacle)
		return;
	*answer = (struct fence_prospect){
		.obstacle = obstacle, .ms = answer->ms, .level = walk->level, .device = device
	};
	to = fmemopen(answer->reason, sizeof(answer->reason) - 1, "w");
	if (!to)
		abort();
	print_obstacle(walk, id, to);
	if (walk->level)
		fprintf(to, " (fencing level %s, '%s')", xml_get(walk->level, "index"),
			xml_get(walk->level, "id"));
	fclose(to);
}

static void succeed(struct walk *walk)
{
	walk->answer = (struct fence_prospect){
		.ms = walk->answer.ms,
		.level = walk->level,
		.lacks_msgwait = walk->is_guessed,
	};
}

/* The fencer counts whole seconds. */
static long add_grace(long ms)
{
	return ms / 1000 * GRACE_PERCENT / 100 * 1000;
}

/*
 * Two timers can end the fencing. After that of the query, no wait begins; and it also ends the
 * wait if no agent was called. The total timeout includes the wait only in a level, from
 * Pacemaker 2.1.6.
 */
static void wait_for_watchdog(struct walk *walk)
{
	const xmlNode *cib = walk->question->cib;
	long wait_s = fence_watchdog_wait(cib), default_ms = fence_step_default_timeout(cib);
	long wait_ms, end_ms, allowed_ms = walk->allowed_ms;

	if (wait_s < 0)
		wait_s = 2 * walk->question->facts.watchdog_s;
	wait_ms = wait_s < FENCE_LONGEST_MS / 1000 ? 1000 * wait_s : FENCE_LONGEST_MS;
	end_ms = walk->answer.ms + wait_ms;
	if (walk->level && fence_is_pacemaker_since(cib, PACEMAKER_2_1_6))
		allowed_ms += wait_ms;
	if ((walk->has_called ? walk->answer.ms : end_ms) >= add_grace(default_ms) ||
		end_ms >= add_grace(allowed_ms ? allowed_ms : default_ms)) {
		note_obstacle(walk, FENCE_OBSTACLE_LATE_WATCHDOG, NULL, FENCE_WATCHDOG);
		return;
	}
	walk->answer.ms = end_ms;
	succeed(walk);
	walk->answer.by_watchdog = true;
}

/* With levels */

/* No peer offers the watchdog of a dead node. The fencer waits for it when no level is left. */
static bool try_watchdog_level(struct walk *walk)
{
	if (!fence_runs_watchdog(walk->question->cib, walk->question->node)) {
		note_obstacle(walk, FENCE_OBSTACLE_NO_WATCHDOG, NULL, FENCE_WATCHDOG);
		return false;
	}
	if (fence_level_after(walk->level)) {
		note_obstacle(walk, FENCE_OBSTACLE_EARLY_WATCHDOG, NULL, FENCE_WATCHDOG);
		return false;
	}
	wait_for_watchdog(walk);
	return true;
}

/* Several devices are all switched off before any is switched on. */
static const char *choose_action(const struct walk *walk, const char *list)
{
	return strchr(list, ',') ? "off" : walk->action;
}

/* The timeouts of the level's devices that some peer offers. */
static long sum_timeouts(const struct walk *walk, const xmlNode *level)
{
	auto_free char *list = fence_level_devices(level);
	const char *action = choose_action(walk, list);
	char *rest = NULL;
	long ms = 0;

	for (char *id = strtok_r(list, ", ", &rest); id; id = strtok_r(NULL, ", ", &rest)) {
		const xmlNode *device = cib_find_primitive(walk->question->cib, id);
		enum fence_obstacle obstacle = check_device(walk, device);

		if (obstacle == FENCE_OBSTACLE_NONE || obstacle == FENCE_OBSTACLE_DEVICE_FAILED)
			ms += fence_step_run(walk->question, device, action).allowed_ms;
	}
	return ms;
}

/* The fencer still calls a device whose monitor has failed. At worst that device is silent. */
static long time_failed_device(struct walk *walk, const xmlNode *device, const char *action)
{
	struct fence_scenario silent = *walk->question;

	silent.failure = FAILURE_SITE;
	walk->has_called = true;
	return fence_step_run(&silent, device, action).ms;
}

/* A level needs all its devices. True if the fencer ends with this level. */
static bool try_level(struct walk *walk)
{
	auto_free char *list = fence_level_devices(walk->level);
	const char *action = choose_action(walk, list);
	const xmlNode *unverified = NULL;
	enum fence_obstacle pretence = FENCE_OBSTACLE_NONE;
	bool is_off = false;
	char *rest = NULL;

	for (char *id = strtok_r(list, ", ", &rest); id; id = strtok_r(NULL, ", ", &rest)) {
		const xmlNode *device = cib_find_primitive(walk->question->cib, id);
		struct fence_step step = { .obstacle = check_device(walk, device) };

		if (strcmp(id, FENCE_WATCHDOG) == 0)
			return try_watchdog_level(walk);
		if (step.obstacle == FENCE_OBSTACLE_NONE)
			step = run_device(walk, device, action);
		else if (step.obstacle == FENCE_OBSTACLE_DEVICE_FAILED)
			step.ms = time_failed_device(walk, device, action);
		walk->answer.ms += step.ms;
		if (step.obstacle == FENCE_OBSTACLE_NONE) {
			is_off = true;
		} else if (step.obstacle == FENCE_OBSTACLE_UNVERIFIED ||
			   step.obstacle == FENCE_OBSTACLE_NO_SBD) {
			unverified = device;
			pretence = step.obstacle;
		} else {
			note_obstacle(walk, step.obstacle, device, id);
			return step.obstacle == FENCE_OBSTACLE_SHARED_PLUG;
		}
	}
	if (is_off)
		succeed(walk);
	else if (unverified)
		note_obstacle(walk, pretence, unverified, xml_get(unverified, "id"));
	return is_off || unverified;
}

static struct fence_prospect try_levels(struct walk walk, const xmlNode *first)
{
	note_obstacle(&walk, FENCE_OBSTACLE_NO_DEVICE, NULL, "");
	for (const xmlNode *level = first; level; level = fence_level_after(level))
		walk.allowed_ms += sum_timeouts(&walk, level);
	walk.level = first;
	while (walk.level && !try_level(&walk))
		walk.level = fence_level_after(walk.level);
	return walk.answer;
}

/* Without levels */

/* What one peer achieves with all its devices, if it tries the failing ones first. */
struct effort {
	long failing_ms, fencing_ms, allowed_ms;
	bool fences, timed_out;
};

static struct effort try_peer(struct walk *walk, const xmlNode *peer)
{
	struct effort effort = { 0 };
	const xmlNode *device = NULL;

	while ((device =
			fence_device_next_for(walk->question->cib, walk->question->node, device))) {
		struct fence_step step;

		if (!is_for_target(walk, device) || fence_device_is_stopped(device) ||
			!may_use(walk, device, peer))
			continue;
		step = run_device(walk, device, walk->action);
		note_obstacle(walk, step.obstacle, device, xml_get(device, "id"));
		effort.allowed_ms += step.allowed_ms;
		if (step.obstacle == FENCE_OBSTACLE_NONE) {
			effort.fences = true;
			effort.fencing_ms =
				step.ms > effort.fencing_ms ? step.ms : effort.fencing_ms;
		} else {
			effort.failing_ms += step.ms;
			effort.timed_out |= step.timed_out;
		}
	}
	return effort;
}

/* The fencer asks one peer after another, and then waits for the watchdog. A timeout ends both. */
static struct fence_prospect try_devices(struct walk walk)
{
	const xmlNode *peer = NULL, *device = NULL;
	bool fences = false, timed_out = false;
	long slowest_ms = 0;

	note_obstacle(&walk, FENCE_OBSTACLE_NO_DEVICE, NULL, "");
	while ((peer = next_peer(&walk, NULL, peer))) {
		struct effort effort = try_peer(&walk, peer);

		/* The total timeout is that of the first peer, which may be any. */
		if (effort.allowed_ms && (!walk.allowed_ms || effort.allowed_ms < walk.allowed_ms))
			walk.allowed_ms = effort.allowed_ms;
		fences |= effort.fences;
		timed_out |= effort.timed_out && !effort.fences;
		if (!effort.fences)
			walk.answer.ms += effort.failing_ms;
		else if (effort.failing_ms + effort.fencing_ms > slowest_ms)
			slowest_ms = effort.failing_ms + effort.fencing_ms;
	}
	walk.answer.ms += slowest_ms;
	if (walk.answer.obstacle >= FENCE_OBSTACLE_UNVERIFIED || timed_out)
		return walk.answer;
	if (fences) {
		succeed(&walk);
		return walk.answer;
	}
	while ((device = fence_device_next(walk.question->cib, device)))
		if (is_for_target(&walk, device))
			note_obstacle(
				&walk, check_device(&walk, device), device, xml_get(device, "id"));
	if (fence_runs_watchdog(walk.question->cib, walk.question->node))
		wait_for_watchdog(&walk);
	return walk.answer;
}

static bool is_worse(const struct fence_prospect *one, const struct fence_prospect *other)
{
	if (one->obstacle != other->obstacle)
		return one->obstacle > other->obstacle;
	return one->ms > other->ms;
}

struct fence_prospect fence_forecast(const struct fence_scenario *question)
{
	const struct walk walk = begin_walk(question);
	const xmlNode *first = fence_topology_next(question->cib, question->node, NULL);
	struct fence_prospect worst;

	if (!first)
		return try_devices(walk);
	worst = try_levels(walk, first);
	while ((first = fence_topology_next(question->cib, question->node, first))) {
		struct fence_prospect answer = try_levels(walk, first);

		if (is_worse(&answer, &worst))
			worst = answer;
	}
	return worst;
}

static bool can_switch_off(struct walk *walk, const xmlNode *device)
{
	return check_device(walk, device) == FENCE_OBSTACLE_NONE &&
	       run_device(walk, device, walk->action).obstacle == FENCE_OBSTACLE_NONE;
}

bool fence_forecast_uses(const struct fence_scenario *question, const struct fence_prospect *answer,
	const xmlNode *device, const xmlNode *node)
{
	struct walk walk;

	if (answer->obstacle != FENCE_OBSTACLE_NONE || !fence_device_is_for(device, question->node))
		return false;
	walk = begin_walk(question);
	/* A device that would hit another host, or report a false success, is an obstacle of the
	 * answer. */
	if (answer->level ? !fence_level_has_device(answer->level, xml_get(device, "id"))
			  : fence_step_run(question, device, walk.action).obstacle !=
				    FENCE_OBSTACLE_NONE)
		return false;
	return check_device(&walk, device) == FENCE_OBSTACLE_NONE && is_peer(&walk, node) &&
	       may_use(&walk, device, node);
}

const xmlNode *fence_forecast_find_device(
	const xmlNode *cib, const char *node, const xmlNode **ret_idle)
{
	const struct fence_scenario question = { .cib = cib, .node = node };
	struct walk walk = begin_walk(&question);
	const xmlNode *device = NULL;

	*ret_idle = NULL;
	while ((device = fence_device_next(cib, device))) {
		enum fence_obstacle obstacle = check_device(&walk, device);

		if (can_switch_off(&walk, device))
			return device;
		if (obstacle == FENCE_OBSTACLE_STOPPED || obstacle == FENCE_OBSTACLE_BANNED)
			*ret_idle = device;
	}
	return NULL;
}

int fence_forecast_find_unfenced(const char *text, size_t size, char *host, size_t host_size)
{
	xmlDoc *document = xml_read(text, size);
	const xmlNode *cib = document ? xmlDocGetRootElement(document) : NULL;
	const xmlNode *node = cib_next_node(cib, NULL);
	int r = xml_named(cib, "cib") ? 0 : -EBADMSG;

	for (; r == 0 && node; node = cib_next_node(cib, node)) {
		const struct fence_scenario question = { .cib = cib,
			.node = xml_get(node, "uname") };

		if (fence_forecast(&question).obstacle == FENCE_OBSTACLE_NONE)
			continue;
		snprintf(host, host_size, "%s", question.node);
		r = 1;
	}
	xmlFreeDoc(document);
	return r;
}
