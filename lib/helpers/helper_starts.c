// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * starts: asks Pacemaker's scheduler which VMs on DRBD are about to start on a node. The request
 * has the node's name and how many ms that may take. The answer is the list of planned_starts.h.
 * It is empty where each constraint needs an update of its own, because starts and frozen VMs would
 * only queue behind the early promotions.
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
#include "drbd/shared_update.h"
#include "starts/planned_starts.h"

#define GRAPH_MAX  (64 << 20)
#define OPTION_MAX 64

/* Writes "OPTION=PATH" for a new file in memory, which disappears with this process. */
static const char *add_file(const char *option, char ret[OPTION_MAX])
{
	int fd = memfd_create("relevo", MFD_CLOEXEC);

	snprintf(ret, OPTION_MAX, "%s=/proc/%d/fd/%d", option, (int)getpid(), fd);
	return ret;
}

static bool may_share(const char *path)
{
	size_t size;
	auto_free char *text = file_text(path, GRAPH_MAX, &size);
	xmlDoc *cib = text ? xml_read_bare(text, size) : NULL;
	bool may = cib && constraint_may_share(xmlDocGetRootElement(cib));

	xmlFreeDoc(cib);
	return may;
}

int main(void)
{
	char buffer[1024], cib[OPTION_MAX], graph[OPTION_MAX], list[HELPER_ANSWER_MAX - 64];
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
	if (!text || planned_starts_read(text, size, fields[0], list, sizeof(list)) < 0)
		return helper_answer(EBADMSG, "crm_simulate has saved no transition graph");
	return helper_answer(0, "%s", may_share(strchr(cib, '/')) ? list : "");
}
