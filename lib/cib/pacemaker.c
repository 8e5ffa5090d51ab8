// SPDX-License-Identifier: GPL-2.0-or-later
/* pacemaker: runs one of its tools as a child, and reads how that has ended. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/child.h"
#include "base/cleanup.h"
#include "pacemaker.h"

/* A CIB of some thousand resources has a few megabytes. */
#define OUTPUT_MAX (64 << 20)

/* The first row that fits counts; what a row leaves out fits always. */
static const struct {
	const char *tool;
	int status;
	const char *words; /* on standard error */
	enum pacemaker_end end;
} ends[] = {
	/* crm_exit_t, from 2.0 on: CRM_EX_DISCONNECT and CRM_EX_NOSUCH. */
	{ .status = 102, .end = PACEMAKER_AWAY },
	{ .status = 105, .end = PACEMAKER_NO_SUCH },
	/* CRM_EX_CONFIG, for an attribute that no node has. */
	{ .tool = "attrd_updater", .status = 78, .end = PACEMAKER_NO_SUCH },
	/* 1.1 ends with the errno value. */
	{ .tool = "cibadmin", .status = ENXIO, .end = PACEMAKER_NO_SUCH },
	/* Its words differ between releases; the first are those of ENOTCONN in all. */
	{ .words = "Transport endpoint is not connected", .end = PACEMAKER_AWAY },
	{ .words = "not running", .end = PACEMAKER_AWAY },
};

static enum pacemaker_end read_end(const struct child *child)
{
	if (child->status == 0)
		return PACEMAKER_DONE;
	for (size_t i = 0; i < ARRAY_SIZE(ends); i++)
		if ((!ends[i].tool || strcmp(ends[i].tool, child->argv[0]) == 0) &&
			(!ends[i].status || ends[i].status == child->status) &&
			(!ends[i].words || strstr(child->errors, ends[i].words)))
			return ends[i].end;
	return PACEMAKER_FAILED;
}

int pacemaker_run(struct pacemaker_call *call, const struct deadline *deadline, char **ret_text)
{
	struct child child = { .argv = call->argv, .input = call->input, .light = call->light };
	int r = ret_text ? child_capture(&child, deadline, OUTPUT_MAX, ret_text, &call->size)
			 : child_run(&child, deadline);

	call->status = child.status;
	snprintf(call->said, sizeof(call->said), "%s", r < 0 ? strerror(-r) : child.error);
	if (r < 0) {
		snprintf(call->why, sizeof(call->why), "%s: %s", call->argv[0], call->said);
		return r;
	}
	snprintf(call->why, sizeof(call->why), "%s exited with %d%s%s", call->argv[0], child.status,
		*call->said ? ": " : "", call->said);
	return (int)read_end(&child);
}

int pacemaker_ask(const char *const argv[], const struct deadline *deadline, char **ret_text,
	char why[REASON_MAX])
{
	struct pacemaker_call call = { .argv = argv };
	int r = pacemaker_run(&call, deadline, ret_text);

	memcpy(why, call.why, REASON_MAX);
	if (r == PACEMAKER_DONE || r == PACEMAKER_NO_SUCH)
		return r == PACEMAKER_DONE;
	return r < 0 ? r : -EIO;
}

bool pacemaker_own_name(char *ret, size_t size, const struct deadline *deadline)
{
	const char *argv[] = { "crm_node", "--name", NULL };
	struct pacemaker_call call = { .argv = argv };
	auto_free char *text = NULL;

	if (pacemaker_run(&call, deadline, &text) != PACEMAKER_DONE)
		return false;
	snprintf(ret, size, "%.*s", (int)strcspn(text, "\n"), text);
	return true;
}

bool pacemaker_has_cib(void)
{
	return getenv("CIB_file") || access("/var/lib/pacemaker/cib/cib.xml", F_OK) == 0;
}

bool pacemaker_is_caller(void)
{
	return getenv("OCF_RESKEY_crm_feature_set") != NULL;
}
