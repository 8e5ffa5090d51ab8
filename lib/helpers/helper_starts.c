// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * starts: asks Pacemaker's scheduler which VMs on DRBD are about to start on a node. The request
 * has the node's name and how many ms that may take. The answer is the list of planned_starts.h.
 * The helper also makes these VMs prefer the node (start_preference.h), for which the caller holds
 * FAILOVER_PREFERENCE_LOCK. The list is empty where each constraint needs an update of its own,
 * because starts and frozen VMs would only queue behind the early promotions.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "base/helper.h"
#include "base/value.h"
#include "base/xml.h"
#include "cib/pacemaker.h"
#include "constraint/cib_change.h"
#include "drbd/shared_update.h"
#include "starts/planned_starts.h"
#include "starts/start_preference.h"

#define GRAPH_MAX  (64 << 20)
#define OPTION_MAX 64

/* Writes "OPTION=PATH" for a new file in memory, which disappears with this process. */
static const char *add_file(const char *option, char ret[OPTION_MAX])
{
	int fd = memfd_create("relevo", MFD_CLOEXEC);

	snprintf(ret, OPTION_MAX, "%s=/proc/%d/fd/%d", option, (int)getpid(), fd);
	return ret;
}

static int prefer_node(const xmlNode *cib, const char *node, struct planned_starts *starts,
	const struct deadline *deadline)
{
	const char *argv[] = { "cibadmin", "--modify", "--allow-create", "--scope", "constraints",
		"--xml-pipe", NULL };
	auto_free char *text = start_preference_write(cib, node, starts->vms);
	struct pacemaker_call call = { .argv = argv, .input = text };
	int r;

	if (!text)
		return helper_answer(EBADMSG, "the CIB lacks this node or one of its VMs");
	r = cib_change(&call, deadline);
	return r < 0 ? helper_answer(-r, "%s", call.why) : helper_answer(0, "%s", starts->list);
}

/* `path` has the CIB on which the plan is based. */
static int answer_starts(const char *path, const char *node, struct planned_starts *starts,
	const struct deadline *deadline)
{
	size_t size;
	auto_free char *text = *starts->list ? file_text(path, GRAPH_MAX, &size) : NULL;
	xmlDoc *document = text ? xml_read_bare(text, size) : NULL;
	const xmlNode *cib = document ? xmlDocGetRootElement(document) : NULL;
	int code = cib && shared_update_allows_absent(cib)
			   ? prefer_node(cib, node, starts, deadline)
			   : helper_answer(0, "%s", "");

	xmlFreeDoc(document);
	return code;
}

int main(void)
{
	static char list[HELPER_ANSWER_MAX - 64], vms[sizeof(list)];
	struct planned_starts starts = { .list = list, .vms = vms, .size = sizeof(list) };
	char buffer[1024], cib[OPTION_MAX], graph[OPTION_MAX];
	const char *fields[HELPER_FIELDS];
	/* Without --save-output, crm_simulate leaves a file in Pacemaker's directory if killed. */
	const char *argv[] = { "crm_simulate", "--live-check", "--run", "--quiet",
		add_file("--save-output", cib), add_file("--save-graph", graph), NULL };
	struct pacemaker_call call = { .argv = argv };
	struct deadline deadline;
	auto_free char *text = NULL;
	size_t size;
	long ms;

	if (helper_request(buffer, sizeof(buffer), fields) < 0 || !*fields[0] ||
		value_integer(fields[1], &ms) < 0 || ms <= 0)
		return helper_answer(EPROTO, "the request is malformed");
	deadline = deadline_in(ms);
	if (pacemaker_run(&call, &deadline, NULL) != PACEMAKER_DONE)
		return helper_answer(EIO, "%s", call.why);
	text = file_text(strchr(graph, '/'), GRAPH_MAX, &size);
	if (!text || planned_starts_read(text, size, fields[0], &starts) < 0)
		return helper_answer(EBADMSG, "crm_simulate has saved no transition graph");
	return answer_starts(strchr(cib, '/'), fields[0], &starts, &deadline);
}
