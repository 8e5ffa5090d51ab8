// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * fencing_power: switches one or several plugs and proves it. It gives the command, then reads the
 * plugs until they are as wanted, within the timeouts of fencing_settings. A plug that cannot be
 * read is neither on nor off.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/log.h"
#include "base/value.h"
#include "fencing.h"

#define FIRST_PAUSE 20         /* ms; each pause is twice the one before */
#define ON_PATIENCE 3000       /* ms for a fenced node to come on: one that is broken never does */
#define FOREVER     1000000000 /* ms: eleven days */

/* True if disable_timeout=true: the caller ends what takes too long. */
static bool timeouts_disabled(void)
{
	bool flag = false;

	if (fencing_settings.disable_timeout)
		value_bool(fencing_settings.disable_timeout, &flag);
	return flag;
}

/* True if a device that answers may take as long as the caller waits. */
static bool caller_ends_it(const struct fencing_plugs *plugs)
{
	return timeouts_disabled() || (plugs->by_fencer && !fencing_settings.disable_timeout);
}

/* 0 means no timeout, as in the fence-agents project. */
static long timeout_or_forever(long ms)
{
	return ms && !timeouts_disabled() ? ms : FOREVER;
}

struct deadline fencing_deadline(void)
{
	long login = timeout_or_forever(fencing_settings.login_timeout);
	long shell = timeout_or_forever(fencing_settings.shell_timeout);

	return deadline_in(login + shell < FOREVER ? login + shell : FOREVER);
}

bool fencing_by_fencer(void)
{
	const char *service = getenv("PCMK_service");

	return service && strcmp(service, "pacemaker-fenced") == 0;
}

const char *fencing_power_name(int power)
{
	if (power == FENCE_ON)
		return "on";
	return power == FENCE_OFF ? "off" : "unknown";
}

static int read_plug(struct fencing_plugs *plugs, int i)
{
	struct deadline deadline = fencing_deadline();
	int r;

	plugs->answer.text[0] = '\0';
	r = plugs->agent->state(plugs->names[i], &deadline, &plugs->answer);
	if (r == 0 || r > FENCE_UNDONE)
		r = -EPROTO;
	log_trace("plug '%s' is %s: %s", plugs->names[i] ? plugs->names[i] : "",
		fencing_power_name(r), plugs->answer.text);
	return r;
}

int fencing_read(struct fencing_plugs *plugs)
{
	int all = -EINVAL;

	for (int i = 0; i < plugs->count; i++) {
		int r = read_plug(plugs, i);

		if (r != FENCE_ON && r != FENCE_OFF)
			return r;
		if (all != FENCE_ON)
			all = r;
	}
	return all;
}

/* Reads all plugs: `wanted` if all are so; else what the first one is that is not, or -errno. */
static int compare_plugs(struct fencing_plugs *plugs, int wanted)
{
	for (int i = 0; i < plugs->count; i++) {
		int r = read_plug(plugs, i);

		if (r != wanted)
			return r;
	}
	return plugs->count > 0 ? wanted : -EINVAL;
}

/* Gives the command to all plugs. 0, or -errno and the answer of the first one that refused it. */
static int command_plugs(struct fencing_plugs *plugs, bool on, struct fence_answer *ret_refusal)
{
	int first = 0;

	for (int i = 0; i < plugs->count; i++) {
		struct deadline deadline = fencing_deadline();
		struct fence_answer answer = { "" };
		int r = plugs->agent->set(plugs->names[i], on, &deadline, &answer);

		log_trace("switching '%s' %s: %s", plugs->names[i] ? plugs->names[i] : "",
			on ? "on" : "off", r < 0 ? answer.text : "taken");
		if (r < 0 && first == 0) {
			first = r;
			*ret_refusal = answer;
		}
	}
	return first;
}

/* True if the device would refuse the same command again. */
static bool is_final(int refusal)
{
	return refusal == -EACCES || refusal == -EPERM || refusal == -EOPNOTSUPP;
}

void fencing_wait(long ms)
{
	struct deadline deadline = deadline_in(ms);

	deadline_poll(&deadline, NULL, 0);
}

/* Why plugs that read as `power`, an enum fence_power or -errno, are not as wanted: -errno. */
static int failure_of(int power)
{
	if (power < 0)
		return power;
	return power == FENCE_UNDONE ? -ECANCELED : -ETIMEDOUT;
}

/*
 * Gives the command and reads the plugs until all are as wanted (0). Repeats the command while the
 * device refuses it. Gives up after power_timeout, which begins anew with each answer of the device
 * if the caller ends what takes too long. Then a plug that is still on after power_timeout is told
 * again: the device has lost the command, or somebody who rebooted the node has switched it on.
 */
static int switch_and_prove(struct fencing_plugs *plugs, bool on)
{
	const long allowed = timeout_or_forever(fencing_settings.power_timeout);
	const long timeout = plugs->holds_up && allowed > ON_PATIENCE ? ON_PATIENCE : allowed;
	long long until = deadline_now() + timeout, again = until;
	int wanted = on ? FENCE_ON : FENCE_OFF, commanded = -EAGAIN;
	struct fence_answer refusal;

	for (long pause = FIRST_PAUSE;; pause *= 2) {
		int power;

		if (commanded < 0) {
			commanded = command_plugs(plugs, on, &refusal);
			if (commanded == 0 && fencing_settings.power_wait)
				fencing_wait(fencing_settings.power_wait);
		}
		power = compare_plugs(plugs, wanted);
		if (power == wanted)
			return 0;
		if (power > 0 && caller_ends_it(plugs) && !plugs->holds_up)
			until = deadline_now() + timeout;
		if (deadline_now() >= until || is_final(commanded) || power == FENCE_UNDONE) {
			if (commanded < 0)
				plugs->answer = refusal;
			return commanded < 0 ? commanded : failure_of(power);
		}
		if (power == FENCE_ON && deadline_now() >= again) {
			again = deadline_now() + timeout;
			commanded = -EAGAIN;
		}
		if (pause > fencing_settings.status_sleep)
			pause = fencing_settings.status_sleep;
		fencing_wait(pause);
	}
}

int fencing_switch(struct fencing_plugs *plugs, bool on)
{
	int wanted = on ? FENCE_ON : FENCE_OFF, r = compare_plugs(plugs, wanted);

	if (r == wanted)
		return 1;
	if (r < 0 || r == FENCE_UNDONE)
		return failure_of(r);
	for (long tries = on ? fencing_settings.retry_on : 0;; tries--) {
		r = switch_and_prove(plugs, on);
		if (r == 0 || tries == 0)
			return r;
	}
}
