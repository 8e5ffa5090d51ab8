// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relevo-tiebreak: gives a cut between two nodes, which both reach a third, one stable result.
 * Corosync assumes that connectivity is transitive, and otherwise forms new memberships without
 * end. The daemon only adjusts this node's consensus timeout; Corosync still decides about quorum.
 */
#include <corosync/cmap.h>
#include <corosync/votequorum.h>
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "base/deadline.h"
#include "base/log.h"
#include "base/process.h"
#include "base/state.h"
#include "base/systemd.h"
#include "ocf/metadata.h"
#include "relevo-tiebreak/host_rank.h"
#include "relevo-tiebreak/stale_quorum.h"

#define NAME    "relevo-tiebreak"
#define OPTIONS "--is-active | --help | --version"
#define USAGE   2

#define CONSENSUS_KEY "totem.consensus"

/*
 * The configured value, for the daemon's next start. Corosync deletes this key at a reload, when it
 * also resets the timeout.
 */
#define CONFIGURED_KEY "totem.relevo_configured_consensus"

#define RANK_MS 5000 /* between two looks at the VMs and DRBD */
#define POLL_MS 500

/* Longer than a merge of memberships, and short enough for the watchdog to fire within the wait. */
#define STALE_QUORUM_MS 2000

static const char summary[] = "prefers the site with the VMs when the sites lose each other";

static const char description[] =
	"If two nodes lose each other but reach a third, " NAME " makes Corosync exclude the one "
	"without VMs, and keeps the excluded node from disturbing the others. For this it adjusts "
	"the consensus timeout of the local Corosync, and restores the value when it ends. If "
	"Corosync is excluded but still reports quorum, it kills Corosync. It runs "
	"in the foreground; relevo join enables its service in clusters of three or more nodes. "
	"With --is-active, it only exits with 0 if this host runs VMs or has the only usable "
	"replica, and otherwise with 1. corosync-qdevice calls this as a heuristic.";

static volatile sig_atomic_t is_stopping;

struct session {
	votequorum_handle_t votequorum;
	cmap_handle_t cmap;
	int fd; /* readable after a change of quorum */
};

static void request_stop(int number)
{
	(void)number;
	is_stopping = 1;
}

static cs_error_t open_session(struct session *session)
{
	votequorum_callbacks_t callbacks = { 0 };
	cs_error_t error = votequorum_initialize(&session->votequorum, &callbacks);

	if (error == CS_OK)
		error = cmap_initialize(&session->cmap);
	if (error == CS_OK)
		error = votequorum_trackstart(session->votequorum, 0, CS_TRACK_CHANGES);
	if (error == CS_OK)
		error = votequorum_fd_get(session->votequorum, &session->fd);
	return error;
}

static void close_session(const struct session *session)
{
	if (session->cmap)
		cmap_finalize(session->cmap);
	if (session->votequorum)
		votequorum_finalize(session->votequorum);
}

static cs_error_t set_consensus(cmap_handle_t cmap, bool quorate, enum host_rank rank)
{
	static const char *const reasons[] = {
		[RANK_ACTIVE] = "as configured",
		[RANK_STANDBY] = "while this host is on standby",
		[RANK_EMPTY] = "while this host has no VM and no replica",
	};
	uint32_t current = 0, configured, wanted;
	cs_error_t error = cmap_get_uint32(cmap, "runtime.config." CONSENSUS_KEY, &current);

	configured = current;
	if (error == CS_OK)
		error = cmap_get_uint32(cmap, CONFIGURED_KEY, &configured);
	if (error != CS_OK && error != CS_ERR_NOT_EXIST)
		return error;
	wanted = host_consensus_ms(configured, quorate, rank);
	if (wanted == current)
		return CS_OK;
	/* Before and after, because a reload or the daemon's death may come between the writes. */
	error = cmap_set_uint32(cmap, CONFIGURED_KEY, configured);
	if (error == CS_OK)
		error = cmap_set_uint32(cmap, CONSENSUS_KEY, wanted);
	if (error == CS_OK)
		error = cmap_set_uint32(cmap, CONFIGURED_KEY, configured);
	if (error == CS_OK)
		log_line(LOG_INFO, "the consensus timeout is %u ms %s", wanted,
			quorate ? reasons[rank] : "while this host has no quorum");
	return error;
}

/* Two nodes have no third one to disturb. */
static cs_error_t adjust_consensus(cmap_handle_t cmap, bool quorate, enum host_rank rank)
{
	uint32_t third_node;
	cs_error_t error = cmap_get_uint32(cmap, "nodelist.node.2.nodeid", &third_node);

	if (error == CS_ERR_NOT_EXIST || is_stopping)
		return set_consensus(cmap, true, RANK_ACTIVE);
	return error == CS_OK ? set_consensus(cmap, quorate, rank) : error;
}

static bool is_corosync(pid_t pid, const char *cmdline, size_t size, const void *data)
{
	const char *name = memchr(cmdline, '\0', size) ? basename(cmdline) : "";

	(void)data;
	return strcmp(name, "corosync") == 0 && process_is_local(pid);
}

/* Corosync neither reports the loss nor shuts down while its synchronisation is unfinished. */
static void end_corosync(void)
{
	struct process corosync;

	log_line(LOG_CRIT, "ending Corosync: this node is excluded, but still claims quorum");
	if (process_find(is_corosync, NULL, &corosync) <= 0 ||
		process_signal(&corosync, SIGKILL) < 0)
		log_line(LOG_CRIT, "cannot end Corosync (power this host off)");
}

/* Until Corosync stops, or until a signal came and the timeout is restored. */
static void follow_corosync(const struct session *session)
{
	struct pollfd changed = { .fd = session->fd, .events = POLLIN };
	struct deadline next_look = deadline_in(0), patience = deadline_in(STALE_QUORUM_MS);
	enum host_rank rank = RANK_EMPTY;
	bool was_quorate = false, is_adjusted = false;
	struct votequorum_info info;

	while (votequorum_dispatch(session->votequorum, CS_DISPATCH_ALL) == CS_OK) {
		cs_error_t error =
			votequorum_getinfo(session->votequorum, 0, &info); /* this node */
		bool is_last_round = is_stopping;
		bool quorate = error == CS_OK && info.flags & VOTEQUORUM_INFO_QUORATE;

		notify_send("WATCHDOG=1");
		if (error != CS_OK || !has_stale_quorum(&info)) {
			patience = deadline_in(STALE_QUORUM_MS);
		} else if (deadline_left(&patience) <= 0) {
			end_corosync();
			return;
		}
		if (error == CS_OK && (!is_adjusted || quorate != was_quorate || is_last_round)) {
			error = adjust_consensus(session->cmap, quorate, rank);
			is_adjusted = error == CS_OK;
			was_quorate = quorate;
		}
		if (error == CS_ERR_TRY_AGAIN) { /* a new membership is being synchronised */
			poll(NULL, 0, POLL_MS / 5);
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
		struct session session = { 0 };

		if (open_session(&session) == CS_OK)
			follow_corosync(&session);
		close_session(&session);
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
