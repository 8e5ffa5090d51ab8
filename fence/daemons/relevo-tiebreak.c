// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relevo-tiebreak: gives a cut between two nodes, which both reach a third, one stable result.
 * Corosync assumes that connectivity is transitive, and otherwise forms new memberships without
 * end. The daemon adjusts this node's consensus timeout, and ends a Corosync whose quorum is stale.
 */
#include <errno.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/log.h"
#include "base/state.h"
#include "base/systemd.h"
#include "ocf/metadata.h"
#include "relevo-tiebreak/consensus.h"
#include "relevo-tiebreak/host_rank.h"
#include "relevo-tiebreak/quorum_probe.h"
#include "relevo-tiebreak/stale_quorum.h"

#define NAME    "relevo-tiebreak"
#define OPTIONS "--is-active | --help | --version"
#define USAGE   2

#define RECONNECT_MS  500
#define CHILD_HUNG_MS 15000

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

static struct {
	pid_t pid; /* 0: it has ended */
	int status;
	atomic_bool *has_run; /* in shared memory */
	unsigned answers;     /* of the probe, when the child last ran */
} child;

static void request_stop(int number)
{
	(void)number;
	is_stopping = 1;
}

static bool should_child_stop(void)
{
	*child.has_run = true;
	return is_stopping;
}

/* The time is counted in Corosync's answers, because the child has to wait while there are none. */
static void end_hung_child(void)
{
	unsigned answers = quorum_probe_count_answers();

	if (atomic_exchange(child.has_run, false))
		child.answers = answers;
	if (answers - child.answers <= CHILD_HUNG_MS / QUORUM_PROBE_MS)
		return;
	log_line(LOG_ERR, "ending: the process that sets the consensus timeout hangs");
	kill(child.pid, SIGKILL);
	child.answers = answers;
}

/* The parent ends last, so that a stop during a synchronisation leaves no stale quorum. */
static bool should_parent_stop(void)
{
	notify_send("WATCHDOG=1");
	if (!child.pid || waitpid(child.pid, &child.status, WNOHANG) != 0) {
		child.pid = 0;
		return true;
	}
	if (is_stopping)
		kill(child.pid, SIGTERM);
	end_hung_child();
	return false;
}

/* Corosync spins at this priority while it waits for the quorum device. */
static void raise_priority(void)
{
	const struct sched_param highest = { .sched_priority = sched_get_priority_max(SCHED_RR) };

	if (sched_setscheduler(0, SCHED_RR, &highest) < 0)
		log_line(LOG_NOTICE, "running without real-time priority: %s", strerror(errno));
}

static void follow_corosync(void (*follow)(bool (*)(void)), bool (*should_stop)(void))
{
	while (!should_stop()) {
		struct deadline next = deadline_in(RECONNECT_MS);

		follow(should_stop);
		if (!should_stop())
			poll(NULL, 0, deadline_left(&next));
	}
}

/* A child sets the timeout, because cmap blocks in the very state that the parent has to end. */
static int serve(void)
{
	const struct sigaction stop = { .sa_handler = request_stop };
	struct deadline now = deadline_in(0);
	int lock = state_lock(NAME, &now), r;

	if (lock < 0) {
		fprintf(stderr, NAME ": cannot start: %s (it runs once, as root)\n",
			lock == -ETIMEDOUT ? "it is running already" : strerror(-lock));
		return 1;
	}
	signal(SIGPIPE, SIG_IGN);
	sigaction(SIGTERM, &stop, NULL);
	sigaction(SIGINT, &stop, NULL);
	signal(SIGCHLD, SIG_DFL);
	log_open(NAME, "");
	child.has_run = mmap(NULL, sizeof(*child.has_run), PROT_READ | PROT_WRITE,
		MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	child.pid = child.has_run == MAP_FAILED ? -1 : fork();
	if (child.pid < 0) {
		perror(NAME ": cannot start");
		return 1;
	}
	if (child.pid == 0) {
		close(lock);
		prctl(PR_SET_PDEATHSIG, SIGKILL);
		follow_corosync(consensus_follow, should_child_stop);
		return 0;
	}
	raise_priority();
	r = quorum_probe_start();
	if (r < 0) {
		fprintf(stderr, NAME ": cannot start: %s\n", strerror(-r));
		return 1;
	}
	follow_corosync(stale_quorum_follow, should_parent_stop);
	return child.status != 0;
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
			  "\ncorosync-cmapctl -g runtime.config.totem.consensus",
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

		/* qnetd would take the vote back from the survivor. */
		return host_rank(&facts) != RANK_ACTIVE || is_host_resetting();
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
