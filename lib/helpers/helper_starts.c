// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * starts: asks Pacemaker's scheduler which VMs on DRBD are about to start on a node, and makes them
 * prefer that node (start_preference.h). The request has the node's name and how many ms that may
 * take. The answer is the list of planned_starts.h. It is empty where each constraint needs an
 * update of its own, because starts and frozen VMs would only queue behind the early promotions.
 *
 * With "end" as a third field, the helper deletes the node's preference instead. For both, the
 * caller holds FAILOVER_PREFERENCE_LOCK.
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
#include "constraint/cib_upkeep.h"
#include "drbd/drbd.h"
#include "drbd/shared_update.h"
#include "starts/planned_starts.h"
#include "starts/start_preference.h"

#define GRAPH_MAX  (64 << 20)
#define OPTION_MAX 64

static const char *node;
static const xmlNode *cib; /* on which the plan is based */
static struct deadline deadline;

/* Writes "OPTION=PATH" for a new file in memory, which disappears with this process. */
static const char *add_file(const char *option, char ret[OPTION_MAX])
{
	int fd = memfd_create("relevo", MFD_CLOEXEC);

	snprintf(ret, OPTION_MAX, "%s=/proc/%d/fd/%d", option, (int)getpid(), fd);
	return ret;
}

static bool accepts(const char *vm)
{
	return start_preference_suits(cib, node, vm);
}

static int prefer_node(struct planned_starts *starts)
{
	const char *argv[] = { "cibadmin", "--modify", "--allow-create", "--scope", "constraints",
		"--xml-pipe", NULL };
	auto_free char *text = start_preference_write(cib, node, starts->vms);
	struct pacemaker_call call = { .argv = argv, .input = text };
	int r;

	if (!text)
		return helper_answer(EBADMSG, "the CIB lacks this node or one of its VMs");
	r = cib_change(&call, &deadline);
	return r < 0 ? helper_answer(-r, "%s", call.why) : helper_answer(0, "%s", starts->list);
}

static int answer_starts(const char *graph_path)
{
	static char list[HELPER_ANSWER_MAX - 64], vms[sizeof(list)];
	struct planned_starts starts = { list, vms, sizeof(list), accepts };
	size_t size;
	auto_free char *graph = file_text(graph_path, GRAPH_MAX, &size);
	int count = graph && cib ? planned_starts_read(graph, size, node, &starts) : -EBADMSG;

	if (count < 0)
		return helper_answer(EBADMSG, "crm_simulate has saved no transition graph");
	return count && shared_update_is_allowed(cib) ? prefer_node(&starts)
						      : helper_answer(0, "%s", "");
}

static int plan_starts(void)
{
	char output[OPTION_MAX], graph[OPTION_MAX];
	/* Without --save-output, crm_simulate leaves a file in Pacemaker's directory if killed. */
	const char *argv[] = { "crm_simulate", "--live-check", "--run", "--quiet",
		add_file("--save-output", output), add_file("--save-graph", graph), NULL };
	struct pacemaker_call call = { .argv = argv };
	auto_free char *text = NULL;
	xmlDoc *document;
	size_t size;
	int code;

	if (pacemaker_run(&call, &deadline, NULL) != PACEMAKER_DONE)
		return helper_answer(EIO, "%s", call.why);
	text = file_text(strchr(output, '/'), GRAPH_MAX, &size);
	document = text ? xml_read_bare(text, size) : NULL;
	cib = document ? xmlDocGetRootElement(document) : NULL;
	code = answer_starts(strchr(graph, '/'));
	xmlFreeDoc(document);
	return code;
}

int main(void)
{
	static char buffer[1024];
	const char *fields[HELPER_FIELDS];
	long ms;
	int r;

	if (helper_request(buffer, sizeof(buffer), fields) < 0 || !drbd_name_is_good(fields[0]) ||
		value_integer(fields[1], &ms) < 0 || ms <= 0)
		return helper_answer(EPROTO, "the request is malformed");
	node = fields[0];
	deadline = deadline_in(ms);
	if (strcmp(fields[2], "end") != 0)
		return plan_starts();
	r = upkeep_delete_preference(node, &deadline);
	return helper_answer(-r, "%s", r < 0 ? "the CIB cannot be changed" : "");
}
