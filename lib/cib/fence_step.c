// SPDX-License-Identifier: GPL-2.0-or-later
/* fence_step: the fencer waits for a delay, calls the agent with a timeout, and retries a failure.
 */
#include "cib/fence_step.h"

#include <stdio.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/value.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/fence_devices.h"
#include "cib/fence_kinds.h"
#include "cib/fence_levels.h"
#include "cib/node_verdict.h"

/* An assumption: a device that answers has switched a host off and on after this time. */
#define SWITCH_MS 2000

/* The fencer repeats a failed call after a pause, unless this share of the timeout has passed. */
#define DEFAULT_TRIES  2
#define RETRY_PAUSE_MS 1000
#define RETRY_PERCENT  70

static long read_ms(const char *text, long fallback)
{
	long ms = fallback;

	value_duration(text, 1000, &ms);
	return ms < FENCE_LONGEST_MS ? ms : FENCE_LONGEST_MS;
}

static long read_parameter(const xmlNode *device, const char *name, long fallback)
{
	return read_ms(cib_parameter(device, name), fallback);
}

/* The parameter pcmk_ACTION_SUFFIX. */
static const char *read_for_action(const xmlNode *device, const char *action, const char *suffix)
{
	char name[32];

	snprintf(name, sizeof(name), "pcmk_%s_%s", action, suffix);
	return cib_parameter(device, name);
}

/* The longest that the fencer waits before it calls the agent. */
static long find_delay(const xmlNode *device, const char *node)
{
	long seconds = fence_seconds(cib_parameter(device, "pcmk_delay_max"));

	if (seconds <= 0)
		seconds = fence_device_base_delay(device, node);
	if (seconds <= 0)
		return 0;
	return seconds < FENCE_LONGEST_MS / 1000 ? 1000 * seconds : FENCE_LONGEST_MS;
}

/* How long an agent waits for a silent device. The defaults are those of the agents. */
static long find_silence(const xmlNode *device)
{
	long login_ms = read_parameter(device, "login_timeout", 5000);
	bool ignores_timeouts = true;

	if (fence_device_is_own(device)) {
		const struct fence_kind *kind = fence_kind_of(device);
		long ms = login_ms + read_parameter(device, "shell_timeout",
					     kind->shell_s ? 1000 * kind->shell_s : 3000);
		long silent_ms = read_parameter(device, "silence_timeout", 1000 * kind->silence_s);

		return silent_ms && silent_ms < ms ? silent_ms : ms;
	}
	value_bool(cib_parameter(device, "disable_timeout"), &ignores_timeouts);
	if (ignores_timeouts || fence_agent_lacks_timeout(device))
		return FENCE_LONGEST_MS;
	return login_ms + read_parameter(device, "power_timeout", 20000);
}

/* True if the action is replaced by one that switches nothing off. */
static bool is_harmless(const xmlNode *device, const char *action)
{
	static const char *const harmless[] = { "on", "status", "monitor", "list", "metadata" };
	const char *replacement = read_for_action(device, action, "action");

	if (!*replacement)
		replacement = cib_parameter(device, "action");
	for (size_t i = 0; i < ARRAY_SIZE(harmless); i++)
		if (strcmp(replacement, harmless[i]) == 0)
			return true;
	/* Only relevo's agent switches the node off after the diagnostic interrupt. */
	return strcmp(replacement, "diag") == 0 && !fence_device_is_own(device);
}

/* True if the node may have a DRBD replica, to which it can write without any shared disk. */
static bool has_local_disks(const struct fence_scenario *question)
{
	cib_each_of_agent (mirror, question->cib, mirror_agents)
		if (node_verdict_lasting(mirror, question->node) != NODE_BANNED)
			return true;
	return false;
}

/* One call of the agent, without a time limit. */
static struct fence_step call_agent(const struct fence_scenario *question, const xmlNode *device,
	const char *action, long limit_ms)
{
	const struct fence_kind *kind = fence_kind_of(device);
	long pill_ms = 1000 * question->facts.pill_s;
	struct fence_step step = { .ms = read_parameter(device, "delay", 0) };

	if (fence_device_is_own(device))
		step.ms += read_parameter(device, "role_delay", 0);
	if (kind->effect == EFFECT_UNVERIFIED || is_harmless(device, action)) {
		step.obstacle = FENCE_OBSTACLE_UNVERIFIED;
	} else if (fence_agent_refuses(device, question->node)) {
		step.obstacle = FENCE_OBSTACLE_OTHER_TARGET;
	} else if (kind->effect == EFFECT_FAILS) {
		step.obstacle = FENCE_OBSTACLE_AGENT_FAILS;
		step.ms += kind->wait ? read_parameter(device, kind->wait, 1000 * kind->wait_s) : 0;
	} else if (kind->effect == EFFECT_PILL) {
		/* An unknown msgwait may be almost as long as the timeout. */
		step.ms = pill_ms ? step.ms + pill_ms : limit_ms - 1;
		step.is_guessed = !pill_ms;
	} else if (question->failure == FAILURE_SITE) {
		step.obstacle = FENCE_OBSTACLE_SITE_LOST;
		step.ms += find_silence(device);
	} else {
		step.ms += SWITCH_MS + read_parameter(device, "power_wait", 0);
		if (kind->effect == EFFECT_STORAGE && has_local_disks(question))
			step.obstacle = FENCE_OBSTACLE_UNVERIFIED;
	}
	return step;
}

long fence_step_default_timeout(const xmlNode *cib)
{
	long ms = read_ms(cib_property(cib, cib_fencing_option(cib, CIB_FENCING_TIMEOUT)), 0);

	return ms > 0 ? ms : FENCE_TIMEOUT_MS;
}

struct fence_step fence_step_run(
	const struct fence_scenario *question, const xmlNode *device, const char *action)
{
	long delay_ms = find_delay(device, question->node);
	long limit_ms, tries, call_ms;
	struct fence_step step;

	if (xml_is(cib_agent(device), "type", "fence_kdump")) /* it has no action "reboot" */
		action = "off";
	limit_ms = fence_device_timeout(device, action);
	if (limit_ms <= 0)
		limit_ms = fence_step_default_timeout(question->cib);
	if (limit_ms > FENCE_LONGEST_MS)
		limit_ms = FENCE_LONGEST_MS;
	if (value_integer(read_for_action(device, action, "retries"), &tries) < 0)
		tries = DEFAULT_TRIES;
	step = call_agent(question, device, action, limit_ms);
	call_ms = step.ms;
	if (step.obstacle != FENCE_OBSTACLE_NONE && step.obstacle != FENCE_OBSTACLE_UNVERIFIED)
		for (; tries > 1 && step.ms < limit_ms / 100 * RETRY_PERCENT; tries--)
			step.ms += RETRY_PAUSE_MS + call_ms;
	step.timed_out = step.ms >= limit_ms;
	if (step.timed_out)
		step.ms = limit_ms;
	if (step.timed_out && step.obstacle == FENCE_OBSTACLE_NONE)
		step.obstacle = FENCE_OBSTACLE_TIMEOUT;
	step.ms += delay_ms;
	step.allowed_ms = limit_ms + read_parameter(device, "pcmk_delay_max", 0);
	return step;
}
