// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relevo-tiebreak: gives a cut between two nodes, which both reach a third, one stable result.
 * Corosync assumes that connectivity is transitive, and otherwise forms new memberships without
 * end. The daemon only adjusts this node's consensus timeout; Corosync still decides about quorum.
 */
#include <corosync/cmap.h>
#include <corosync/quorum.h>
#include <corosync/votequorum.h>
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/log.h"
#include "base/process.h"
#include "base/state.h"
#include "base/systemd.h"
#include "cib/corosync_conf.h"
#include "ocf/metadata.h"
#include "relevo-tiebreak/host_rank.h"
#include "relevo-tiebreak/stale_quorum.h"

#define NAME    "relevo-tiebreak"
#define OPTIONS "--is-active | --help | --version"
#define USAGE   2

#define CONSENSUS_KEY "totem.consensus"

#define COROSYNC_PID "/run/corosync.pid"
#define SBD_PID      "/run/sbd.pid"

#define RANK_MS 5000 /* between two looks at the VMs and DRBD */
#define POLL_MS 500

/* Longer than a merge of memberships, and short enough for the watchdog to fire within the wait. */
#define STALE_QUORUM_MS 2000

static const char summary[] = "prefers the site with the VMs when the sites lose each other";

static const char description[] =
	"If two nodes lose each other but reach a third, " NAME " makes Corosync exclude the one "
	"without VMs, and keeps the excluded node from disturbing the others. For this it adjusts "
	"the consensus timeout of the local Corosync, and restores the value when it ends. If "
	"Corosync is excluded but still reports quorum, and sbd runs, it kills Corosync. It runs "
	"in the foreground; relevo join enables its service in clusters of three or more nodes. "
	"With --is-active, it only exits with 0 if this host runs VMs or has the only usable "
	"replica, and otherwise with 1. corosync-qdevice calls this as a heuristic.";

static volatile sig_atomic_t is_stopping;

/* votequorum also answers during a synchronisation; quorum has what Pacemaker believes. */
struct session {
	quorum_handle_t quorum;
	votequorum_handle_t votequorum;
	cmap_handle_t cmap;
	int fd;       /* readable after a change of quorum */
	bool quorate; /* as last reported */
};

static struct session session;

static void request_stop(int number)
{
	(void)number;
	is_stopping = 1;
}

static void note_quorum(
	quorum_handle_t handle, uint32_t quorate, uint64_t ring, uint32_t count, uint32_t *members)
{
	(void)handle, (void)ring, (void)count, (void)members;
	session.quorate = quorate;
}

static cs_error_t open_session(void)
{
	quorum_callbacks_t callbacks = { .quorum_notify_fn = note_quorum };
	votequorum_callbacks_t no_callbacks = { 0 };
	uint32_t type;
	int quorate = 0;
	cs_error_t error = quorum_initialize(&session.quorum, &callbacks, &type);

	if (error == CS_OK)
		error = votequorum_initialize(&session.votequorum, &no_callbacks);
	if (error == CS_OK)
		error = cmap_initialize(&session.cmap);
	if (error == CS_OK)
		error = quorum_trackstart(session.quorum, CS_TRACK_CHANGES);
	if (error == CS_OK)
		error = quorum_getquorate(session.quorum, &quorate);
	if (error == CS_OK)
		error = quorum_fd_get(session.quorum, &session.fd);
	session.quorate = quorate;
	return error;
}

static void close_session(void)
{
	if (session.cmap)
		cmap_finalize(session.cmap);
	if (session.votequorum)
		votequorum_finalize(session.votequorum);
	if (session.quorum)
		quorum_finalize(session.quorum);
	session = (struct session){ 0 };
}

/* From the file, because the running value may be one that this daemon has set. */
static uint32_t read_configured_ms(uint32_t token_ms)
{
	auto_free char *conf = corosync_conf_load();
	long ms = corosync_conf_number(conf ? conf : "", CONSENSUS_KEY, 0);

	return ms > 0 ? (uint32_t)ms : token_ms * 12 / 10;
}

static cs_error_t adjust_consensus(enum host_rank rank)
{
	static const char *const reasons[] = {
		[RANK_ACTIVE] = "as configured",
		[RANK_STANDBY] = "while this host is on standby",
		[RANK_EMPTY] = "while this host has no VM and no data that a VM could use",
	};
	uint32_t third_node, token = 0, current = 0, wanted;
	bool quorate = session.quorate || is_stopping;
	cs_error_t error = cmap_get_uint32(session.cmap, "nodelist.node.2.nodeid", &third_node);

	if (error == CS_ERR_NOT_EXIST) /* the reload that removed the node has reset the timeout */
		return CS_OK;
	if (error == CS_OK)
		error = cmap_get_uint32(session.cmap, "runtime.config.totem.token", &token);
	if (error == CS_OK)
		error = cmap_get_uint32(session.cmap, "runtime.config." CONSENSUS_KEY, &current);
	if (error != CS_OK)
		return error;
	rank = is_stopping ? RANK_ACTIVE : rank;
	wanted = host_consensus_ms(read_configured_ms(token), quorate, rank);
	if (wanted == current)
		return CS_OK;
	error = cmap_set_uint32(session.cmap, CONSENSUS_KEY, wanted);
	if (error == CS_OK)
		log_line(LOG_INFO, "the consensus timeout is %u ms %s", wanted,
			quorate ? reasons[rank] : "while this host has no quorum");
	return error;
}

static bool find_daemon(const char *pid_file, struct process *ret)
{
	size_t size;
	auto_free char *text = file_text(pid_file, 64, &size);
	int pid = text ? atoi(text) : 0;

	return pid > 1 && process_look(pid, ret) == 0;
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

/* Until Corosync stops, or until a signal came and the timeout is restored. */
static void follow_corosync(void)
{
	struct pollfd changed = { .fd = session.fd, .events = POLLIN };
	struct deadline next_look = deadline_in(0), patience = deadline_in(STALE_QUORUM_MS);
	enum host_rank rank = RANK_EMPTY;
	bool was_quorate = false, is_adjusted = false;

	while (quorum_dispatch(session.quorum, CS_DISPATCH_ALL) == CS_OK) {
		bool is_last_round = is_stopping;
		struct votequorum_info info;
		cs_error_t error = votequorum_getinfo(session.votequorum, 0, &info); /* this node */

		notify_send("WATCHDOG=1");
		if (error != CS_OK || !has_stale_quorum(session.quorate, &info)) {
			patience = deadline_in(STALE_QUORUM_MS);
		} else if (deadline_left(&patience) <= 0) {
			end_corosync();
			patience = deadline_in(STALE_QUORUM_MS);
		}
		if (error == CS_OK &&
			(!is_adjusted || session.quorate != was_quorate || is_last_round)) {
			error = adjust_consensus(rank);
			is_adjusted = error == CS_OK;
			was_quorate = session.quorate;
		}
		if (error == CS_ERR_TRY_AGAIN) { /* a new membership is being synchronised */
			poll(&changed, 1, POLL_MS / 5);
		} else if (error != CS_OK || is_last_round) {
			return;
		} else if (deadline_left(&next_look) <= 0) {
			struct rank_facts facts = rank_facts_read();

			rank = host_rank(&facts);
			is_adjusted = false; /* a reload may also have reset the timeout */
			next_look = deadline_in(RANK_MS);
		} else {
			poll(&changed, 1, POLL_MS);
		}
	}
}

static int serve(void)
{
	const struct sigaction stop = { .sa_handler = request_stop };
	struct deadline now = deadline_in(0);
	int lock = state_lock(NAME, &now);

	if (lock < 0) {
		fprintf(stderr, NAME ": cannot start: %s (it runs once, as root)\n",
			lock == -ETIMEDOUT ? "it is running already" : strerror(-lock));
		return 1;
	}
	signal(SIGPIPE, SIG_IGN);
	sigaction(SIGTERM, &stop, NULL);
	sigaction(SIGINT, &stop, NULL);
	log_open(NAME, "");
	while (!is_stopping) {
		if (open_session() == CS_OK)
			follow_corosync();
		close_session();
		notify_send("WATCHDOG=1");
		if (!is_stopping)
			poll(NULL, 0, 2 * POLL_MS);
	}
	return 0;
}

static void print_manual(void)
{
	const struct manual_head head = {
		.page = NAME,
		.section = "8",
		.summary = summary,
		.program = NAME,
		.arguments =
			"[\\fB\\-\\-is\\-active\\fR | \\fB\\-\\-help\\fR | \\fB\\-\\-version\\fR]",
		.description = description,
	};

	metadata_head(&head, stdout);
	metadata_examples("systemctl status " NAME
			  "\ncorosync-cmapctl -g runtime.config." CONSENSUS_KEY,
		stdout);
	metadata_see_also(NAME, stdout);
}

int main(int argc, char **argv)
{
	const char *option = argc == 2 ? argv[1] : "";

	if (argc == 1)
		return serve();
	if (strcmp(option, "--is-active") == 0) {
		struct rank_facts facts = rank_facts_read();

		return host_rank(&facts) != RANK_ACTIVE;
	}
	if (strcmp(option, "--help") == 0 || strcmp(option, "-h") == 0) {
		printf("usage: " NAME " [" OPTIONS "]\n%s\n", description);
	} else if (strcmp(option, "--version") == 0) {
		puts("relevo " NAME " " RELEVO_VERSION);
	} else if (strcmp(option, "--manpage") == 0) {
		print_manual();
	} else if (strcmp(option, "--completion") == 0) {
		puts("complete -W '--is-active --help --version' " NAME);
	} else {
		fputs(NAME ": the only options are --is-active, --help and --version\n", stderr);
		return USAGE;
	}
	return fflush(stdout) != 0;
}
