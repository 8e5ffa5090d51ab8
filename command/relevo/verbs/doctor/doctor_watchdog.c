// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * doctor_watchdog: whether watchdog fencing resets a lost host in time, and spares a healthy one.
 * The right values are those of cluster_timeouts(), which relevo join sets.
 */
#include "verbs/doctor/doctor_watchdog.h"

#include "base/value.h"
#include "cib/corosync_conf.h"
#include "cib/fence_devices.h"
#include "cib/fence_levels.h"
#include "cli/common.h"
#include "cluster/fencing/cluster_timeouts.h"
#include "cluster/fencing/fencing_time.h"
#include "cluster/fencing/watchdog_state.h"
#include "cluster/quorum_settings.h"
#include "verbs/doctor/doctor_facts.h"
#include "verbs/doctor/doctor_findings.h"

/* The timeouts that go with this node's watchdog. False if that is not known. */
static bool find_timeouts(const struct doctor *doctor, struct cluster_timeouts *ret)
{
	const char *conf = doctor->facts->corosync_conf;

	if (!doctor->facts->watchdog)
		return false;
	*ret = configured_timeouts(doctor->facts->watchdog, conf ? conf : "");
	return true;
}

static void advise_join(struct doctor *doctor)
{
	doctor_advise(
		doctor, "%s", fencing_watchdog_command(doctor->cib, doctor->facts->corosync_conf));
}

void check_watchdog(struct doctor *doctor)
{
	const char *name = cib_fencing_option(doctor->cib, CIB_FENCING_WATCHDOG_TIMEOUT);
	struct cluster_timeouts right;
	long wait_s =
		find_timeouts(doctor, &right) ? watchdog_find_short_wait(doctor->cib, &right) : 0;

	if (!wait_s)
		return;
	doctor_find(
		doctor, "%s is %ld s, and sbd's watchdog needs %ld s", name, wait_s, right.wait_s);
	doctor_set_property(doctor, name, arena_printf("%lds", right.wait_s));
}

void check_watchdog_idle(struct doctor *doctor)
{
	const struct doctor_facts *facts = doctor->facts;

	if (!facts->node || !fence_is_diskless(doctor->cib) ||
		!fence_runs_watchdog(doctor->cib, facts->node))
		return;
	if (*facts->sbd_node && strcasecmp(facts->sbd_node, facts->node) != 0)
		doctor_find(doctor, "sbd watches node '%s', and this one is '%s'", facts->sbd_node,
			facts->node);
	else if (facts->sbd_lacks_watchdog)
		doctor_find(doctor, "SBD_WATCHDOG_DEV is /dev/null on '%s'", facts->node);
	else if (facts->tiebreak_runs == KNOWN_NO &&
		 watchdog_needs_tiebreak(doctor->cib, doctor->facts->corosync_conf))
		doctor_find(doctor,
			"relevo-tiebreak does not run on '%s', so a cut between two nodes may not reset it",
			facts->node);
	else
		return;
	advise_join(doctor);
}

void check_watchdog_policy(struct doctor *doctor)
{
	const char *policy = cib_property(doctor->cib, "no-quorum-policy");

	if (!fence_is_diskless(doctor->cib) || strcasecmp(policy, "suicide") == 0 ||
		strcasecmp(policy, "fence") == 0)
		return;
	doctor_find(doctor, "no-quorum-policy is %s", *policy ? policy : "stop");
	advise_join(doctor);
}

/* sbd distrusts a quorum device that is slower than its watchdog, with disks as well. */
static void check_qdevice(struct doctor *doctor, long watchdog_s)
{
	const char *conf = doctor->facts->corosync_conf;
	struct cluster_timeouts right = cluster_timeouts(NETWORK_UNCHANGED, watchdog_s, conf);
	long timeout_ms, sync_ms;

	if (!timeouts_read_qdevice(conf, &timeout_ms, &sync_ms))
		return;
	if (sync_ms / 1000 > watchdog_s)
		doctor_find(doctor,
			"the quorum device's sync_timeout is %ld ms, and sbd's watchdog has only %ld s",
			sync_ms, watchdog_s);
	else if (fence_is_diskless(doctor->cib) && timeout_ms * 12 / 10 >= sync_ms)
		doctor_find(doctor,
			"qnetd drops a lost host after %ld ms, and the survivor waits only %ld ms for the vote",
			timeout_ms * 12 / 10, sync_ms);
	else
		return;
	doctor_advise(doctor,
		"set timeout: %ld and sync_timeout: %ld in quorum.device of corosync.conf on all hosts, "
		"run corosync-cfgtool -R, and restart corosync-qdevice on each",
		right.qdevice_ms, right.qdevice_sync_ms);
}

void check_watchdog_reset(struct doctor *doctor)
{
	if (!doctor->facts->corosync_conf || !doctor->facts->watchdog)
		return;
	if (fence_is_diskless(doctor->cib) || doctor->facts->sbd_runs == KNOWN_YES)
		check_qdevice(doctor, doctor->facts->watchdog);
	if (fence_is_diskless(doctor->cib) &&
		!watchdog_suits_quorum(doctor->facts->corosync_conf)) {
		doctor_find(doctor, "two hosts have watchdog fencing and no quorum node or device");
		advise_join(doctor);
	}
}

void check_watchdog_margin(struct doctor *doctor)
{
	const struct doctor_facts *facts = doctor->facts;
	const char *conf = doctor->facts->corosync_conf;
	struct cluster_timeouts right;

	if (!fence_is_diskless(doctor->cib) || !find_timeouts(doctor, &right))
		return;
	if (right.watchdog_s < WATCHDOG_LEAST_S) {
		doctor_find(doctor, "sbd's watchdog timeout is %ld s, and a busy host needs %d s",
			right.watchdog_s, WATCHDOG_LEAST_S);
		advise_join(doctor);
	}
	if (facts->sbd_start_delay < right.start_delay_s) {
		doctor_find(doctor,
			"SBD_DELAY_START is %ld s, and the fencing of this host can take %ld s",
			facts->sbd_start_delay, right.start_delay_s);
		advise_join(doctor);
	}
	if (conf && watchdog_needs_quorumd(conf) &&
		(facts->quorumd_runs == KNOWN_NO || !watchdog_waits_for_all(conf))) {
		doctor_find(doctor,
			"without %s, '%s' resets itself if qnetd is unreachable while the other host is off",
			watchdog_waits_for_all(conf) ? "relevo-quorumd" : "wait_for_all",
			facts->node);
		advise_join(doctor);
	}
}

void check_watchdog_network(struct doctor *doctor)
{
	const char *conf = doctor->facts->corosync_conf;
	long timeout_ms, sync_ms;

	if (!conf || !fence_is_diskless(doctor->cib))
		return;
	if (timeouts_read_qdevice(conf, &timeout_ms, &sync_ms) && sync_ms < least_sync_ms(conf)) {
		doctor_find(doctor,
			"the quorum device's sync_timeout is %ld ms, and a cut can delay its vote for %ld ms",
			sync_ms, least_sync_ms(conf));
		advise_join(doctor);
	}
	if (cluster_timeouts(watchdog_kept_network(doctor->cib), 0, conf).changes_totem) {
		doctor_find(doctor,
			"with these Corosync timeouts, a network pause of more than %ld ms can reset all hosts",
			cluster_timeouts(NETWORK_UNCHANGED, 0, conf).pause_ms);
		advise_join(doctor);
	}
}

void check_watchdog_level(struct doctor *doctor)
{
	const char *name = cib_fencing_option(doctor->cib, CIB_FENCING_TIMEOUT);
	struct cluster_timeouts right;
	long ms = FENCE_TIMEOUT_MS;

	cib_each_node (node, doctor->cib) {
		const char *host = xml_get(node, "uname");

		if (!fence_is_diskless(doctor->cib) || !fence_runs_watchdog(doctor->cib, host) ||
			fence_has_watchdog(doctor->cib, host))
			continue;
		doctor_find(doctor, "no fencing level of node '%s' has the watchdog", host);
		advise_join(doctor);
	}
	value_duration(cib_property(doctor->cib, name), 1000, &ms);
	if (fence_is_diskless(doctor->cib) && find_timeouts(doctor, &right) &&
		ms < right.fencing_timeout_s * 1000) {
		doctor_find(doctor,
			"%s is %ld s, and the watchdog needs %ld s after a device that hangs", name,
			ms / 1000, right.fencing_timeout_s);
		advise_join(doctor);
	}
}

void check_softdog(struct doctor *doctor)
{
	if (!fence_is_diskless(doctor->cib) || doctor->facts->has_softdog != KNOWN_YES)
		return;
	doctor_find(doctor, "sbd on '%s' uses softdog", doctor->facts->node);
	doctor_advise(doctor,
		"enable the hardware watchdog in the firmware; sbd uses it from the next boot on");
}
