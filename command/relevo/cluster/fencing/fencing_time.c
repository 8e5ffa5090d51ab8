// SPDX-License-Identifier: GPL-2.0-or-later
/* fencing_time: adds Corosync's detection of a failure to the time that the fencing takes. */
#include "cluster/fencing/fencing_time.h"

#include "cib/corosync_conf.h"
#include "cib/fence_forecast.h"
#include "cli/common.h"
#include "cluster/fencing/cluster_timeouts.h"
#include "cluster/quorum_settings.h"

struct fencing_context fencing_context_make(const char *conf, long watchdog_s, long pill_s)
{
	return (struct fencing_context){
		.conf = conf,
		.facts = { .watchdog_s = watchdog_s ? watchdog_s : SBD_DEFAULT_S,
			.pill_s = pill_s,
			.uses_state = true },
	};
}

long fencing_time(const xmlNode *cib, const char *node, enum failure failure,
	const struct fencing_context *context)
{
	const struct fence_scenario question = {
		.cib = cib, .node = node, .failure = failure, .facts = context->facts
	};
	long detection_ms = context->conf ? failure_detection_ms(context->conf) : 0;
	struct fence_prospect answer;

	if (!cib_fences_nodes(cib))
		return detection_ms;
	answer = fence_forecast(&question);
	return answer.obstacle == FENCE_OBSTACLE_NONE ? detection_ms + answer.ms
						      : FENCING_NEEDS_PERSON;
}

long fencing_time_of_both(long one, long other)
{
	if (one == FENCING_NEEDS_PERSON || other == FENCING_NEEDS_PERSON)
		return FENCING_NEEDS_PERSON;
	return one > other ? one : other;
}

/* Names the two nodes with the lowest IDs. */
static void find_lowest_nodes(const xmlNode *cib, const char *ret_names[2])
{
	const xmlNode *first = NULL, *second = NULL;

	cib_each_node (node, cib) {
		long id = atol(xml_get(node, "id"));

		if (!first || id < atol(xml_get(first, "id"))) {
			second = first;
			first = node;
		} else if (!second || id < atol(xml_get(second, "id"))) {
			second = node;
		}
	}
	ret_names[0] = xml_get(first, "uname");
	ret_names[1] = second ? xml_get(second, "uname") : NULL;
}

/* relevo join lists the sites first in corosync.conf, but the quorum node can have a lower ID. */
const char *fencing_watchdog_command(const xmlNode *cib, const char *conf)
{
	struct corosync_node listed[2];
	const char *names[2];

	find_lowest_nodes(cib, names);
	if (conf && names[1] && corosync_conf_hosts(conf, listed, 2) == 2 && *listed[0].name &&
		*listed[1].name) {
		names[0] = listed[0].name;
		names[1] = listed[1].name;
	}
	return arena_printf("on %s, run: relevo join %s%s --watchdog", names[0],
		names[1] ? names[1] : "HOST",
		!names[1] || (conf && !watchdog_suits_quorum(conf)) ? " --vote=qnetd:HOST" : "");
}
