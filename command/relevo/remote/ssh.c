// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * ssh: connections persist for some seconds, because a plan has many steps and each would otherwise
 * cost a handshake.
 */
#include "remote/ssh.h"

#include <sys/stat.h>

#include "base/child.h"
#include "base/state.h"
#include "cib/corosync_conf.h"
#include "cli/common.h"
#include "cli/quote.h"
#include "cluster/cluster_tools.h"
#include "remote/agent_reason.h"
#include "remote/script_library.h"
#include "remote/shell.h"

/* The exit code of ssh itself. */
#define SSH_FAILED 255

/* Precedes a reply on both outputs. Its first character occurs only once in it. */
#define MARKER "<relevo-reply>"

/* A host that dies is noticed after 15 s. */
#define SSH_OPTIONS                                                                                \
	"-oBatchMode=yes", "-oConnectTimeout=10", "-oServerAliveInterval=5",                       \
		"-oServerAliveCountMax=3", "-oControlMaster=auto", "-oControlPersist=20",          \
		control_path

/* Each command has its own connections, because ssh_disconnect() ends all sessions that use them.
 */
static char control_path[sizeof("-oControlPath=" STATE_DIR "/ssh-2147483647-%C")];

static void prepare_control_path(void)
{
	mkdir(STATE_DIR, 0700);
	snprintf(control_path, sizeof(control_path), "-oControlPath=" STATE_DIR "/ssh-%d-%%C",
		(int)getpid());
}

#define LOGIN_MS 20000

/* The options by which one host is reached over another link. */
static struct {
	const char *host, *address, *key_alias;
} detour;

struct job {
	struct host_call *call;
	const struct deadline *deadline;
	const char *program;
	bool is_local;
	size_t matched; /* bytes of the marker's line that were seen */
	FILE *reply;
};

static bool reply_has_begun(const struct job *job)
{
	return job->matched == strlen(MARKER "\n");
}

static void receive_output(void *data, const char *bytes, size_t size)
{
	static const char marker[] = MARKER "\n";
	struct job *job = data;

	for (; size && !reply_has_begun(job); bytes++, size--)
		job->matched =
			*bytes == marker[job->matched] ? job->matched + 1 : *bytes == *marker;
	if (size && job->call->take)
		job->call->take(job->call->data, bytes, size);
	else if (ftell(job->reply) <= SSH_REPLY_MAX)
		fwrite(bytes, 1, size, job->reply);
}

static void explain_exit(const struct job *job, const struct child *child)
{
	struct host_call *call = job->call;
	bool is_silent = !*child->error || strcmp(child->error, MARKER) == 0;
	const char *error = is_silent ? "no error message" : child->error;

	if (!job->is_local && child->status == SSH_FAILED) {
		snprintf(call->why, REASON_MAX,
			"cannot log in to '%s' by ssh: %s ('ssh %s true' must work without a prompt)",
			call->host, error, call->host);
	} else if (!reply_has_begun(job)) {
		snprintf(call->why, REASON_MAX,
			"'%s' does not run commands: %s ('ssh %s uname' must work)", call->host,
			error, call->host);
	} else {
		call->status = child->status;
		if (child->status && strstr(child->errors, AGENT_USAGE_WORDS))
			agent_find_reason(child->errors, call->why);
		else if (child->status && strstr(error, DRBDADM_LAST_WORDS))
			drbdadm_find_reason(child->errors, call->why);
		else if (child->status)
			snprintf(call->why, REASON_MAX, "%s", error);
	}
}

static int run_shell(struct job *job)
{
	auto_free char *program = shell_quote(job->program), *marker = shell_quote(MARKER),
		       *remote = NULL;
	const char *const sh[] = { "sh", "-c", job->program, "sh", MARKER, NULL };
	const char *ssh[] = { "ssh", SSH_OPTIONS, "--", job->call->host, NULL, NULL };
	const char *by_address[] = { "ssh", SSH_OPTIONS, detour.address, detour.key_alias, "--",
		job->call->host, NULL, NULL };
	bool has_detour = detour.host && strcmp(detour.host, job->call->host) == 0;
	struct child child = {
		.argv = job->is_local ? sh
			: has_detour  ? by_address
				      : ssh,
		.input = job->call->input,
		.stop = job->call->stop,
		.take = receive_output,
		.data = job,
	};
	int r;

	if (asprintf(&remote, "exec sh -c %s sh %s", program, marker) < 0)
		abort();
	ssh[ARRAY_SIZE(ssh) - 2] = by_address[ARRAY_SIZE(by_address) - 2] = remote;
	r = child_run(&child, job->deadline);
	if (r < 0)
		return r;
	if (ftell(job->reply) > SSH_REPLY_MAX)
		return -EFBIG;
	explain_exit(job, &child);
	return 0;
}

static void *run_job(void *data)
{
	struct job *job = data;
	struct host_call *call = job->call;
	int r;

	call->status = -1;
	*call->why = '\0';
	job->reply = open_memstream(&call->text, &call->size);
	if (!job->reply)
		abort();
	r = run_shell(job);
	if (fclose(job->reply) != 0)
		abort();
	if (r == 0)
		return NULL;
	*call->text = '\0';
	call->size = 0;
	if (r == -ENOENT)
		snprintf(call->why, REASON_MAX, "there is no ssh here (install openssh-client)");
	else
		snprintf(call->why, REASON_MAX, "%s",
			r == -ECANCELED ? "it was killed" : strerror(-r));
	return NULL;
}

void host_call_all(
	const char *self, struct host_call calls[], int count, const struct deadline *deadline)
{
	struct job *jobs = arena_alloc((size_t)count * sizeof(*jobs));

	prepare_control_path();
	for (int i = 0; i < count; i++)
		jobs[i] = (struct job){
			.call = &calls[i],
			.deadline = deadline,
			.program = arena_printf(
				"%s%s", script_preamble, shell_program(calls[i].commands)),
			.is_local = host_name_equal(calls[i].host, self),
		};
	cluster_at_once(run_job, jobs, sizeof(*jobs), count);
}

char *host_run(const char *self, const char *host, struct commands commands, long timeout_ms,
	char why[REASON_MAX])
{
	struct deadline deadline = deadline_in(timeout_ms);
	struct host_call call = { .host = host, .commands = commands };

	host_call_all(self, &call, 1, &deadline);
	if (call.status == 0)
		return call.text;
	if (why)
		memcpy(why, call.why, REASON_MAX);
	free(call.text);
	return NULL;
}

void ssh_disconnect(const char *self, const char *hosts)
{
	const struct words *names = words_split(hosts);
	struct deadline deadline = deadline_in(2000);

	prepare_control_path();
	for (int i = 0; i < names->count; i++) {
		const char *const argv[] = { "ssh", SSH_OPTIONS, "-Oexit", "--", names->word[i],
			NULL };
		struct child child = { .argv = argv };

		if (!host_name_equal(names->word[i], self))
			child_run(&child, &deadline);
	}
}

static bool can_log_in(const char *self, const char *host)
{
	return arena_own(host_run(self, host, shell_command("true"), LOGIN_MS, NULL));
}

void ssh_find_working_link(const char *self, const char *host, const char *corosync_conf)
{
	static struct corosync_node nodes[CLUSTER_HOSTS_MAX];
	int count =
		corosync_conf ? corosync_conf_hosts(corosync_conf, nodes, CLUSTER_HOSTS_MAX) : 0;

	if (!count || can_log_in(self, host))
		return;
	detour.host = host;
	detour.key_alias = arena_printf("-oHostKeyAlias=%s", host);
	for (int i = 0; i < count; i++)
		/* The name usually stands for the first link. */
		for (int link = nodes[i].links - 1; link >= 0 && strcmp(nodes[i].name, host) == 0;
			link--) {
			detour.address = arena_printf("-oHostName=%s", nodes[i].address[link]);
			if (can_log_in(self, host))
				return;
		}
	detour.host = NULL;
}
