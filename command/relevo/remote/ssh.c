// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * host: a line of shell on this host or another one. ssh keeps a connection for some seconds, as a
 * plan has many lines and each new one would cost a handshake.
 */
#include "remote/ssh.h"

#include <errno.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/child.h"
#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/host_name.h"
#include "base/log.h"
#include "base/state.h"
#include "cluster/cluster_tools.h"

#define OUTPUT_MAX (16 << 20)

/* ssh's own exit code, if it did not come to the line. */
#define SSH_FAILED 255

/* The line's words are English, whoever calls; LVM minds descriptors that it does not know. */
static const char begin[] = "PATH=$PATH:" PROGRAM_FOLDERS " LC_ALL=C LVM_SUPPRESS_FD_WARNINGS=1\n"
			    "export PATH LC_ALL LVM_SUPPRESS_FD_WARNINGS\nset -e\n";

/* A host that dies is noticed after 15 s. */
#define SSH_OPTIONS                                                                                \
	"-oBatchMode=yes", "-oConnectTimeout=10", "-oServerAliveInterval=5",                       \
		"-oServerAliveCountMax=3", "-oControlMaster=auto", "-oControlPersist=20",          \
		"-oControlPath=" STATE_DIR "/ssh-%C"

/* `text` between quotes, for free(); NULL: no memory. */
static char *quote(const char *text)
{
	char *ret = malloc(4 * strlen(text) + 3), *to = ret;

	if (!ret)
		return NULL;
	*to++ = '\'';
	for (; *text; text++)
		if (*text == '\'')
			to = stpcpy(to, "'\\''");
		else
			*to++ = *text;
	strcpy(to, "'");
	return ret;
}

static void explain(struct host_call *call, const struct child *child, bool here)
{
	const char *said = *child->error ? child->error : "it does not say why";

	call->status = child->status;
	if (!here && child->status == SSH_FAILED) {
		call->status = -1;
		snprintf(call->why, REASON_MAX,
			"cannot log in to '%s' by ssh: %s ('ssh %s true' must work without a question)",
			call->host, said, call->host);
	} else if (child->status) {
		snprintf(call->why, REASON_MAX, "%s", said);
	}
}

static int run(
	struct host_call *call, const char *script, bool here, const struct deadline *deadline)
{
	auto_free char *quoted = here ? NULL : quote(script);
	auto_free char *remote = NULL;
	char path[PATH_MAX];
	const char *const local[] = { path, "-c", script, NULL };
	const char *far[] = { path, SSH_OPTIONS, "--", call->host, NULL, NULL };
	struct child child = {
		.argv = here ? local : far,
		.input = call->input,
		.stop = call->stop,
		.take = call->take,
		.data = call->data,
	};
	int r = program_find(here ? "sh" : "ssh", path);

	if (r == 0 && !here && (!quoted || asprintf(&remote, "exec sh -c %s", quoted) < 0))
		r = -ENOMEM;
	far[ARRAY_SIZE(far) - 2] = remote;
	if (r == 0)
		r = child_capture(&child, deadline, OUTPUT_MAX, &call->text, &call->size);
	if (r == 0)
		explain(call, &child, here);
	return r;
}

static void make_call(const char *self, struct host_call *call, const struct deadline *deadline)
{
	bool here = host_name_equal(call->host, self);
	auto_free char *script = NULL;
	int r = asprintf(&script, "%s%s", begin, call->line) < 0 ? -ENOMEM : 0;

	call->status = -1;
	*call->why = '\0';
	call->text = NULL;
	call->size = 0;
	if (r == 0)
		r = run(call, script, here, deadline);
	if (r == -ENOENT)
		snprintf(call->why, REASON_MAX, "there is no ssh here (install openssh-client)");
	else if (r < 0)
		snprintf(call->why, REASON_MAX, "%s",
			r == -ECANCELED ? "it was ended" : strerror(-r));
	if (!call->text)
		call->text = strdup("");
}

struct job {
	const char *self;
	struct host_call *call;
	const struct deadline *deadline;
};

static void *run_job(void *data)
{
	struct job *job = data;

	make_call(job->self, job->call, job->deadline);
	return NULL;
}

void host_call_all(
	const char *self, struct host_call calls[], int count, const struct deadline *deadline)
{
	struct job jobs[PLAN_HOSTS];

	mkdir(STATE_DIR, 0700); /* for ssh's connection */
	count = count < PLAN_HOSTS ? count : PLAN_HOSTS;
	for (int i = 0; i < count; i++)
		jobs[i] = (struct job){ .self = self, .call = &calls[i], .deadline = deadline };
	cluster_at_once(run_job, jobs, sizeof(*jobs), count);
}

void ssh_disconnect(const char *self, const char *hosts)
{
	struct deadline deadline = deadline_in(2000);
	char path[PATH_MAX], name[256];
	const char *const argv[] = { path, SSH_OPTIONS, "-Oexit", "--", name, NULL };
	struct child child = { .argv = argv };

	if (program_find("ssh", path) < 0)
		return;
	while (sscanf(hosts, " %255s", name) == 1) {
		hosts += strspn(hosts, " ");
		hosts += strcspn(hosts, " ");
		if (!host_name_equal(name, self))
			child_run(&child, &deadline);
	}
}
