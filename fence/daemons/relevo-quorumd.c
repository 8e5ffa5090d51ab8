// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relevo-quorumd: keeps the last node of a two-node cluster quorate without the quorum device.
 * With watchdog fencing a node resets itself when it loses quorum, so without this daemon every
 * maintenance of one site would depend on the connection from the other site to qnetd.
 */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "base/log.h"
#include "base/state.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/pacemaker.h"
#include "ocf/metadata.h"
#include "relevo-quorumd/extra_vote.h"
#include "relevo-quorumd/vote_session.h"

#define NAME  "relevo-quorumd"
#define USAGE 2

/* Exists while this node is the last one. It goes with corosync's other persistent state. */
#define LAST_NODE_FILE "/var/lib/corosync/relevo-last-node"
#define LAST_NODE_TEXT "relevo-last-node 1\n"

#define POLL_MS      1000 /* Pacemaker and wait_for_all send no notification */
#define RETRY_MS     100
#define STEP_MS      20 /* for a change to go round the cluster */
#define PACEMAKER_MS 5000

static const char summary[] = "keeps the last node quorate without the quorum device";

static const char description[] =
	"With watchdog fencing a node resets itself when it loses quorum. In a cluster of two nodes "
	"and a quorum device, " NAME " gives this node all three votes while Pacemaker reports the "
	"other node as shut down or fenced, so that an outage of qnetd does not reset it. It restores "
	"normal voting when the other node returns. It needs wait_for_all and expected_votes in "
	"corosync.conf, and "
	"cancels that wait on the node that ran last. It runs in the foreground; "
	"relevo join --watchdog enables its service.";

static const char *const action_texts[] = {
	[VOTE_RECORD_LAST_NODE] = "recording that this node is the last one",
	[VOTE_FORGET_LAST_NODE] = "recording that the other node has returned",
	[VOTE_CANCEL_WAIT] = "cancelling wait_for_all",
	[VOTE_TAKE_EXTRA] = "taking an extra vote while the other node is down",
	[VOTE_RETURN_EXTRA] = "returning the extra vote",
	[VOTE_TAKE_ALL] = "taking the vote of the quorum device, too",
	[VOTE_TAKE_THIRD] = "taking a third vote, because the other node does not answer",
	[VOTE_RETURN_THIRD] = "returning the third vote",
	[VOTE_SUSPEND_DEVICE] = "suspending the vote of the quorum device",
	[VOTE_RESTORE_DEVICE] = "restoring the vote of the quorum device",
	[VOTE_RESTORE_EXPECTED] = "restoring the expected votes",
	[VOTE_EXPECT_FOUR] = "lowering the expected votes to four",
};

/* Logs a message unless it repeats the previous one. */
static void log_change(int priority, const char *what, const char *why)
{
	static char previous[REASON_MAX];
	char line[REASON_MAX];

	snprintf(line, sizeof(line), "%s%s%s", what, why ? ": " : "", why ? why : "");
	if (strcmp(line, previous) != 0)
		log_line(priority, "%s", line);
	memcpy(previous, line, sizeof(line));
}

/* False also if Pacemaker does not answer. */
static bool is_peer_down(uint32_t id)
{
	char path[64];
	const char *const argv[] = { PACEMAKER_CIB, "--no-children", "--xpath", path, NULL };
	struct pacemaker_call call = { .argv = argv };
	struct deadline deadline = deadline_in(PACEMAKER_MS);
	auto_free char *text = NULL;
	xmlDoc *state;
	bool is_down;

	snprintf(path, sizeof(path), "/cib/status/node_state[@id='%u']", id);
	if (pacemaker_run(&call, &deadline, &text) != PACEMAKER_DONE)
		return false;
	state = xml_read(text, call.size);
	is_down = state && cib_node_is_down(xmlDocGetRootElement(state));
	xmlFreeDoc(state);
	return is_down;
}

static int forget_last_node(void)
{
	int r = file_remove(LAST_NODE_FILE);

	return r < 0 ? r : file_sync_folder(LAST_NODE_FILE);
}

/* Returns NULL, or why the action failed. */
static const char *carry_out(struct vote_session *session, enum vote_action action)
{
	static char why[64];
	cs_error_t error;
	int r;

	if (action == VOTE_RECORD_LAST_NODE) {
		r = file_write(LAST_NODE_FILE, LAST_NODE_TEXT, strlen(LAST_NODE_TEXT), 0644);
		return r < 0 ? strerror(-r) : NULL;
	}
	if (action == VOTE_FORGET_LAST_NODE) {
		r = forget_last_node();
		return r < 0 ? strerror(-r) : NULL;
	}
	error = vote_session_change(session, action);
	snprintf(why, sizeof(why), "corosync refuses with error %d", error);
	return error == CS_OK ? NULL : why;
}

/* An action that is not due yet. The daemon keeps reading the state, which may call for another. */
struct pending {
	enum vote_action action;
	long long since;
	int rotations; /* of the token: one before the delay, and one after it */
};

/*
 * Returns 0 if the pending action is due, or else the milliseconds until the next look. The first
 * rotation ends after Corosync's synchronisation, so that the delay also lets corosync-qdevice
 * start and register again. It could not register once the link has failed.
 */
static int await_pending(
	const struct vote_session *session, const struct vote_state *state, struct pending *pending)
{
	bool needs_rotation = extra_vote_needs_rotation(pending->action) && pending->rotations < 2;
	bool is_early = deadline_now() - pending->since <
			extra_vote_delay(state, pending->action, session->token);

	if (!needs_rotation || (pending->rotations == 1 && is_early))
		return is_early ? STEP_MS : 0;
	if (!vote_session_await_rotation(session))
		return RETRY_MS;
	if (pending->rotations++ == 0)
		pending->since = deadline_now();
	return 1;
}

/* Takes one step. Returns the milliseconds until the next one, or -ENOTCONN. */
static int adjust_votes(struct vote_session *session, struct pending *pending)
{
	struct pending previous = *pending;
	const char *unsupported, *failure;
	struct vote_state state;
	enum vote_action action;
	cs_error_t error = vote_session_read(session, &state, &unsupported);
	int pause;

	pending->action = VOTE_KEEP;
	if (error == CS_ERR_TRY_AGAIN) /* corosync is forming a new membership */
		return RETRY_MS;
	if (error != CS_OK)
		return -ENOTCONN;
	if (unsupported) {
		log_change(LOG_WARNING, "leaving the votes alone", unsupported);
		return POLL_MS;
	}
	state.is_last_node = access(LAST_NODE_FILE, F_OK) == 0;
	state.peer_is_down = extra_vote_needs_peer_state(&state) && is_peer_down(session->peer_id);
	action = extra_vote_next(&state);
	if (action == VOTE_KEEP && state.device_is_stuck && state.own_votes > 1 && state.peer_votes)
		log_change(LOG_WARNING, "keeping the extra vote",
			"corosync refuses the quorum device (do not reload it, but reboot the other node)");
	if (action == VOTE_KEEP)
		return POLL_MS;
	*pending = previous;
	if (action != pending->action)
		*pending = (struct pending){ .action = action, .since = deadline_now() };
	pause = await_pending(session, &state, pending);
	if (pause > 0)
		return pause;
	pending->action = VOTE_KEEP;
	failure = carry_out(session, action);
	log_change(failure ? LOG_ERR : LOG_NOTICE, action_texts[action], failure);
	return failure ? POLL_MS : STEP_MS;
}

/* Until corosync stops. */
static void follow_corosync(struct vote_session *session)
{
	struct pollfd changed = { .fd = session->fd, .events = POLLIN };
	struct pending pending = { .action = VOTE_KEEP };
	int pause;

	log_change(LOG_INFO, "connected to corosync", NULL);
	while ((pause = adjust_votes(session, &pending)) >= 0)
		poll(&changed, 1, pause);
	vote_session_close(session);
}

/* A signal ends the daemon. The extra vote stays: returning it could cost this node its quorum. */
static int serve(void)
{
	struct deadline now = deadline_in(0);
	int lock = state_lock(NAME, &now);
	struct vote_session session;

	if (lock < 0) {
		fprintf(stderr, NAME ": cannot start: %s (it runs once, as root)\n",
			lock == -ETIMEDOUT ? "it is running already" : strerror(-lock));
		return 1;
	}
	signal(SIGPIPE, SIG_IGN);
	log_open(NAME, "");
	for (;;) {
		if (vote_session_open(&session) == CS_OK)
			follow_corosync(&session);
		else
			log_change(LOG_INFO, "waiting for corosync", NULL);
		poll(NULL, 0, POLL_MS);
	}
}

static void print_manual(void)
{
	const struct manual_head head = {
		.page = NAME,
		.section = "8",
		.summary = summary,
		.program = NAME,
		.arguments = "[\\fB\\-\\-help\\fR | \\fB\\-\\-version\\fR]",
		.description = description,
	};

	metadata_head(&head, stdout);
	markup(stdout, markup_troff, ".SH FILES\n", LAST_NODE_FILE, "\n", NULL);
	metadata_examples("systemctl status " NAME "\ncorosync-quorumtool -s", stdout);
	metadata_see_also(NAME, stdout);
}

int main(int argc, char **argv)
{
	const char *option = argc == 2 ? argv[1] : "";

	if (argc == 1)
		return serve();
	if (strcmp(option, "--help") == 0 || strcmp(option, "-h") == 0) {
		printf("usage: " NAME " [--help | --version]\n%s\n", description);
	} else if (strcmp(option, "--version") == 0) {
		puts("relevo " NAME " " RELEVO_VERSION);
	} else if (strcmp(option, "--manpage") == 0) {
		print_manual();
	} else if (strcmp(option, "--completion") == 0) {
		puts("complete -W '--help --version' " NAME);
	} else {
		fputs(NAME ": the only options are --help and --version\n", stderr);
		return USAGE;
	}
	return fflush(stdout) != 0;
}
