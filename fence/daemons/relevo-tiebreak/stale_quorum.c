// SPDX-License-Identifier: GPL-2.0-or-later
/* stale_quorum: votequorum is the only service that answers during a synchronisation. */
#include "stale_quorum.h"

#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "base/child.h"
#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/log.h"
#include "base/parallel.h"
#include "base/process.h"
#include "base/state.h"
#include "cib/corosync_conf.h"
#include "cib/quorum_guard.h"
#include "device_vote.h"
#include "fencing/sbd_config.h"
#include "quorum_probe.h"

#define COROSYNC_PID "/run/corosync.pid"
#define SBD_PID      "/run/sbd.pid"
#define RECORD       "tiebreak-quorum"
#define BLOCK_S      60  /* in addition to the watchdog timeout */
#define SYSTEMD_MS   500 /* qdevice waits for the heuristic */

/* The record lets a new daemon continue in the middle of a synchronisation. */
struct guard {
	struct process corosync;
	struct state record;
	struct device_query device;
	bool claims_quorum;
	long long kill_at; /* an instant of deadline_now(); 0: none */
	unsigned answers;  /* of the probe, at the last look */
};

/* During a synchronisation, the device's vote may still be the one for the previous membership. */
enum quorum_standing judge_standing(const struct votequorum_info *info)
{
	bool has_vote = info->flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE;
	unsigned members = info->total_votes - (has_vote ? info->qdevice_votes : 0);

	if (members >= info->quorum)
		return STANDING_SAFE;
	if (info->flags & VOTEQUORUM_INFO_AUTO_TIE_BREAKER && members == info->highest_expected / 2)
		return STANDING_CONTESTED;
	if (members + info->qdevice_votes < info->quorum)
		return STANDING_LOST;
	if (info->highest_expected < members + info->quorum)
		return STANDING_SAFE;
	if (has_vote || info->flags & VOTEQUORUM_INFO_QDEVICE_MASTER_WINS)
		return STANDING_CONTESTED;
	return STANDING_LOST;
}

static bool find_daemon(const char *pid_file, struct process *ret)
{
	size_t size;
	auto_free char *text = file_text(pid_file, 64, &size);
	int pid = text ? atoi(text) : 0;

	return pid > 1 && process_look(pid, ret) == 0;
}

/* sbd removes its pid file when it stops cleanly. systemd also does that after a kill. */
bool is_host_resetting(void)
{
	const char *argv[] = { "systemctl", "show", "--property=Result", "sbd.service", NULL };
	struct deadline deadline = deadline_in(SYSTEMD_MS);
	struct child child = { .argv = argv };
	struct process sbd;

	if (access(SBD_PID, F_OK) == 0)
		return !find_daemon(SBD_PID, &sbd);
	return child_run(&child, &deadline) == 0 && strcmp(child.output, "Result=signal\n") == 0;
}

/*
 * The restart of corosync-qdevice by systemd would start a killed Corosync again. sbd would then
 * feed the watchdog again, and the new Corosync could delay the majority's synchronisation until
 * that loses its quorum too. Corosync exits before it uses the network if its pid file is locked,
 * so a process that outlives this daemon waits for that lock. With disks, sbd may keep the host
 * running, which then needs its Corosync back.
 */
static void block_restart(void)
{
	const struct flock whole = { .l_type = F_WRLCK };
	char devices[3 * PATH_MAX];
	pid_t pid = fork();

	if (pid < 0)
		log_line(LOG_CRIT, "Corosync may start again (power this host off)");
	if (pid != 0) /* the parent reads no file, because a slow disk would delay the kill */
		return;
	signal(SIGTERM, SIG_DFL);
	signal(SIGINT, SIG_DFL);
	descriptor_close_range(0, ~0U); /* such as the lock that a new daemon needs */
	if (sbd_config_devices(devices, sizeof(devices)))
		_exit(0);
	alarm((unsigned)sbd_config_watchdog() + BLOCK_S);
	if (fcntl(open(COROSYNC_PID, O_WRONLY | O_CLOEXEC), F_SETLKW, &whole) == 0)
		pause();
	_exit(1);
}

/*
 * Corosync neither reports the loss nor shuts down while its synchronisation is unfinished. Without
 * sbd the majority uses a fence device, and relies on nothing that this node does.
 */
static void end_corosync(const struct process *corosync)
{
	struct process sbd;

	if (!find_daemon(SBD_PID, &sbd))
		return;
	log_line(LOG_CRIT, "ending Corosync: this node is excluded, but still claims quorum");
	if (corosync->pid)
		block_restart();
	if (!corosync->pid || process_signal(corosync, SIGKILL) < 0)
		log_line(LOG_CRIT, "cannot end Corosync (power this host off)");
}

static void load_guard(struct guard *ret)
{
	char corosync[PROCESS_TEXT_MAX], value[PROCESS_TEXT_MAX];

	*ret = (struct guard){ .device.fd = -1 };
	find_daemon(COROSYNC_PID, &ret->corosync);
	process_format(&ret->corosync, corosync);
	if (state_load(&ret->record, RECORD) == 0 &&
		state_get(&ret->record, "corosync", value, sizeof(value)) &&
		strcmp(value, corosync) == 0) {
		ret->claims_quorum =
			state_get(&ret->record, "quorate", value, sizeof(value)) != NULL;
		if (state_get(&ret->record, "kill-at", value, sizeof(value)))
			ret->kill_at = strtoll(value, NULL, 10);
	}
	state_set(&ret->record, "corosync", corosync);
}

static void save_guard(struct guard *guard, bool has_answered)
{
	char instant[24];

	snprintf(instant, sizeof(instant), "%lld", has_answered ? 0 : guard->kill_at);
	state_set(&guard->record, "kill-at", instant);
	state_set(&guard->record, "quorate", guard->claims_quorum ? "yes" : NULL);
	if (state_save_changes(&guard->record) == 0)
		guard->record.changed = false;
}

/* 0: no limit. Two nodes have no third one that could abort their synchronisation. */
static long read_limit_ms(enum quorum_standing standing)
{
	auto_free char *conf = standing == STANDING_SAFE ? NULL : corosync_conf_load();
	const char *text = conf ? conf : "";

	if (standing == STANDING_SAFE || corosync_conf_count(text) == 2)
		return 0;
	if (standing == STANDING_LOST)
		return GUARD_LOST_MS;
	return guard_contested_ms(text, corosync_conf_number(text, "quorum.device.sync_timeout",
						VOTEQUORUM_QDEVICE_DEFAULT_SYNC_TIMEOUT));
}

/* `since`: the instant from which the votes may have been as in `info`. */
static void update_guard(struct guard *guard, const struct votequorum_info *info, long long since)
{
	unsigned answers = quorum_probe_count_answers();
	enum quorum_claim claim = quorum_probe_get_claim();
	bool has_answered = answers != guard->answers;
	enum quorum_standing standing = judge_standing(info);
	enum device_vote vote = DEVICE_VOTE_UNKNOWN;
	long limit_ms;

	guard->answers = answers;
	if (claim != CLAIM_UNKNOWN)
		guard->claims_quorum = claim == CLAIM_QUORATE;
	else if (info->flags & VOTEQUORUM_INFO_QUORATE)
		guard->claims_quorum = true;
	if (standing == STANDING_CONTESTED && !has_answered)
		vote = device_query_poll(&guard->device);
	else
		device_query_close(&guard->device);
	if (vote == DEVICE_VOTE_REFUSED)
		standing = STANDING_LOST;
	limit_ms = guard->claims_quorum ? read_limit_ms(standing) : 0;
	if (!limit_ms)
		guard->kill_at = 0;
	else if (vote == DEVICE_VOTE_HELD)
		guard->kill_at = guard->device.asked_at + limit_ms;
	else if (has_answered || !guard->kill_at || since + limit_ms < guard->kill_at)
		guard->kill_at = since + limit_ms;
	save_guard(guard, has_answered);
}

static void follow_votes(votequorum_handle_t votes, bool (*should_stop)(void))
{
	long long not_before = deadline_now() + GUARD_FIRST_ANSWER_MS;
	long unwatched_ms = GUARD_RESTART_MS;
	struct guard guard;

	load_guard(&guard);
	for (; !should_stop(); poll(NULL, 0, GUARD_POLL_MS)) {
		struct votequorum_info info;
		cs_error_t error = votequorum_getinfo(votes, 0, &info); /* 0: this node */
		long long now = deadline_now();

		if (error == CS_ERR_TRY_AGAIN)
			continue;
		if (error != CS_OK)
			break;
		update_guard(&guard, &info, now - unwatched_ms);
		unwatched_ms = 0;
		if (guard.kill_at && now >= guard.kill_at && now >= not_before) {
			end_corosync(&guard.corosync);
			not_before = now + GUARD_LOST_MS;
		}
	}
	device_query_close(&guard.device);
}

void stale_quorum_follow(bool (*should_stop)(void))
{
	votequorum_callbacks_t callbacks = { 0 };
	votequorum_handle_t votes;

	if (votequorum_initialize(&votes, &callbacks) == CS_OK) {
		follow_votes(votes, should_stop);
		quorum_probe_forget_claim();
		votequorum_finalize(votes);
	}
}
