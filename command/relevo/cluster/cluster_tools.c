// SPDX-License-Identifier: GPL-2.0-or-later
/* cluster_tools: runs several of Pacemaker's tools in parallel, and explains their failures. */
#include "cluster/cluster_tools.h"

#include <grp.h>
#include <pthread.h>
#include <signal.h>

#include "cib/pacemaker.h"
#include "cli/common.h"
#include "cli/session_scope.h"

static const char *const commands[][6] = {
	[CLUSTER_CIB] = { PACEMAKER_CIB },
	[CLUSTER_MONITOR] = { "crm_mon", "--one-shot", "--output-as=xml" },
	[CLUSTER_FENCINGS] = { PACEMAKER_FENCINGS("*") },
};

/* To a user without access, Pacemaker appears not to be running. */
static bool has_cluster_access(void)
{
	const struct group *group = getgrnam("haclient");

	return geteuid() == 0 || !group || group_member(group->gr_gid);
}

static int explain_failure(enum pacemaker_end end, struct cluster_call *call)
{
	const char *file = getenv("CIB_file"), *variable = cluster_from_file();

	if (variable && strcmp(call->argv[0], "cibadmin") == 0) {
		snprintf(call->why, REASON_MAX,
			"%s is set, and '%s' %s (unset %s to query the cluster)", variable,
			getenv(variable),
			!file || access(file, R_OK) < 0 ? "cannot be read" : "is not a CIB",
			variable);
		return -ENOTCONN;
	}
	if (end == PACEMAKER_AWAY) {
		snprintf(call->why, REASON_MAX, "%s",
			has_cluster_access()
				? "pacemaker does not run here"
				: "pacemaker does not run here, or not for this user: only root and the group haclient may ask");
		return -ENOTCONN;
	}
	return 0;
}

static int make_call(struct cluster_call *call)
{
	struct pacemaker_call tool = { .argv = call->argv, .input = call->input, .light = true };
	int r = pacemaker_run(&tool, &call->deadline, &call->text);

	if (r == -ENOENT || r == -EACCES) {
		snprintf(call->why, REASON_MAX, "pacemaker is not installed here (there is no %s)",
			call->argv[0]);
		return -ENOENT;
	}
	if (r != PACEMAKER_DONE)
		memcpy(call->why, tool.why, REASON_MAX);
	if (r < 0)
		return r;
	call->size = tool.size;
	call->status = tool.status;
	return r == PACEMAKER_DONE ? 0 : explain_failure(r, call);
}

void cluster_at_once(void *(*work)(void *job), void *jobs, size_t size, int count)
{
	struct sigaction ignore = { .sa_handler = SIG_IGN }, old;
	auto_free pthread_t *threads = calloc((size_t)count + 1, sizeof(*threads));
	int started = 0;

	/*
	 * child_run() ignores SIGPIPE too, but one thread would restore it too early for another.
	 */
	sigaction(SIGPIPE, &ignore, &old);
	for (int i = 0; i < count; i++) {
		void *job = (char *)jobs + (size_t)i * size;

		/* The last one needs no thread. */
		if (threads && i < count - 1 &&
			pthread_create(&threads[started], NULL, work, job) == 0)
			started++;
		else
			work(job);
	}
	for (int i = 0; i < started; i++)
		pthread_join(threads[i], NULL);
	sigaction(SIGPIPE, &old, NULL);
}

static void *run_job(void *data)
{
	struct cluster_call *call = data;

	call->error = make_call(call);
	return NULL;
}

void cluster_call_all(struct cluster_call calls[], int count, const struct deadline *deadline)
{
	/* Pacemaker's tools initialize GnuTLS themselves when they connect to a remote cluster. */
	setenv("GNUTLS_NO_IMPLICIT_INIT", "1", 1);
	for (int i = 0; i < count; i++)
		calls[i].deadline =
			calls[i].most ? deadline_slice(deadline, calls[i].most) : *deadline;
	cluster_at_once(run_job, calls, sizeof(*calls), count);
}

const char *cluster_from_file(void)
{
	return getenv("CIB_file") ? "CIB_file" : getenv("CIB_shadow") ? "CIB_shadow" : NULL;
}

struct cluster_call cluster_call_for(enum cluster_document which)
{
	return (struct cluster_call){ .argv = commands[which] };
}

static int check_result(const struct cluster_call *call, char why[REASON_MAX])
{
	if (call->error == 0 && call->status == 0)
		return 0;
	snprintf(why, REASON_MAX, "%s", call->why);
	return call->error ? call->error : -EIO;
}

int cluster_parse(const struct cluster_call *call, xmlDoc **ret, char why[REASON_MAX])
{
	int r = check_result(call, why);

	if (r < 0)
		return r;
	*ret = xml_read_bare(call->text, call->size);
	if (*ret)
		return 0;
	/*
	 * Before Pacemaker 2.1, crm_simulate has no --output-as: it prints nothing and exits with
	 * 0.
	 */
	if (call->size == 0)
		snprintf(why, REASON_MAX, "this needs pacemaker 2.1 or newer");
	else
		snprintf(why, REASON_MAX, "%s printed no XML", call->argv[0]);
	return -EBADMSG;
}

const char *cluster_hint(int error)
{
	return (error == -ENOENT || error == -ENOTCONN) && !cluster_from_file()
		       ? "run it on a node of the cluster"
		       : NULL;
}

int cluster_run_cibadmin(const char *input, const char *const argv[], char why[REASON_MAX])
{
	struct cluster_call call = { .argv = argv, .input = input };
	bool is_transient = strcmp(argv[0], "attrd_updater") == 0;
	int r = is_transient ? 0 : cluster_check_quorum(why);

	if (r < 0)
		return r;
	cluster_call_all(&call, 1, session_deadline());
	free(call.text);
	return check_result(&call, why);
}

int cluster_delete_all(const char *xpath, char why[REASON_MAX])
{
	const char *const argv[] = { "cibadmin", "--delete-all", "--force", "--xpath", xpath,
		NULL };

	return cluster_run_cibadmin(NULL, argv, why);
}

int cluster_check_quorum(char why[REASON_MAX])
{
	static const char *const ask[] = { "crm_node", "--quorum", NULL };
	struct cluster_call call = { .argv = ask };
	bool is_quorate;

	cluster_call_all(&call, 1, session_deadline());
	is_quorate = call.error == 0 && call.text && *call.text == '1';
	free(call.text);
	if (is_quorate)
		return 0;
	snprintf(why, REASON_MAX, "%s", call.error ? call.why : "this node has no quorum");
	return call.error ? call.error : -ENOLINK;
}

int cluster_change_config(const char *const argv[], char why[REASON_MAX])
{
	return cluster_run_cibadmin(NULL, argv, why);
}
