// SPDX-License-Identifier: GPL-2.0-or-later
/* stale_quorum: votequorum is the only service that answers during a synchronisation. */
#include "stale_quorum.h"

#include <signal.h>
#include <stdlib.h>
#include <syslog.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/log.h"
#include "base/process.h"
#include "quorum_watch.h"

#define COROSYNC_PID "/run/corosync.pid"
#define SBD_PID      "/run/sbd.pid"

#define POLL_MS 500

/* Longer than a merge of memberships. cluster_timeouts() adds it to Pacemaker's wait. */
#define STALE_QUORUM_MS 2000

bool has_stale_quorum(bool claims_quorum, const struct votequorum_info *info)
{
	if (info->flags & (VOTEQUORUM_INFO_QDEVICE_REGISTERED | VOTEQUORUM_INFO_AUTO_TIE_BREAKER))
		return false;
	return claims_quorum && info->total_votes < info->quorum;
}

static bool find_daemon(const char *pid_file, struct process *ret)
{
	size_t size;
	auto_free char *text = file_text(pid_file, 64, &size);
	int pid = text ? atoi(text) : 0;

	return pid > 1 && process_look(pid, ret) == 0;
}

/* sbd removes its file when it stops cleanly. */
bool is_host_resetting(void)
{
	struct process sbd;

	return access(SBD_PID, F_OK) == 0 && !find_daemon(SBD_PID, &sbd);
}

/*
 * Corosync neither reports the loss nor shuts down while its synchronisation is unfinished. Without
 * sbd the majority uses a fence device, and relies on nothing that this node does.
 */
static void end_corosync(void)
{
	struct process corosync, sbd;

	if (!find_daemon(SBD_PID, &sbd))
		return;
	log_line(LOG_CRIT, "ending Corosync: this node is excluded, but still claims quorum");
	if (!find_daemon(COROSYNC_PID, &corosync) || process_signal(&corosync, SIGKILL) < 0)
		log_line(LOG_CRIT, "cannot end Corosync (power this host off)");
}

static void follow_votes(
	struct quorum_watch *watch, votequorum_handle_t votes, bool (*should_stop)(void))
{
	struct deadline patience = deadline_in(STALE_QUORUM_MS);

	while (!should_stop() && quorum_watch_wait(watch, POLL_MS)) {
		struct votequorum_info info;
		bool is_stale = votequorum_getinfo(votes, 0, &info) == CS_OK && /* 0: this node */
				has_stale_quorum(watch->quorate, &info);

		if (is_stale && deadline_left(&patience) > 0)
			continue;
		if (is_stale)
			end_corosync();
		patience = deadline_in(STALE_QUORUM_MS);
	}
}

void stale_quorum_follow(bool (*should_stop)(void))
{
	votequorum_callbacks_t callbacks = { 0 };
	struct quorum_watch watch;
	votequorum_handle_t votes;

	if (quorum_watch_open(&watch) && votequorum_initialize(&votes, &callbacks) == CS_OK) {
		follow_votes(&watch, votes, should_stop);
		votequorum_finalize(votes);
	}
	quorum_watch_close(&watch);
}
