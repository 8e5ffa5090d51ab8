// SPDX-License-Identifier: GPL-2.0-or-later
/* fence_state: reads the history of a device's operations, and have-watchdog. */
#include "cib/fence_state.h"

#include <stdlib.h>

#include "base/xml.h"
#include "base/xml_index.h"
#include "cib/cib.h"

#define RC_NOT_INSTALLED     "5"
#define RC_PENDING           "193"
#define STATUS_NOT_INSTALLED "7"

/* A start or a recurring monitor contacts the device. A probe only asks the fencer. */
static bool is_failure(const xmlNode *operation)
{
	bool contacts =
		xml_is(operation, "operation", "start") ||
		(xml_is(operation, "operation", "monitor") && !xml_is(operation, "interval", "0"));

	return xml_is(operation, "rc-code", RC_NOT_INSTALLED) ||
	       xml_is(operation, "op-status", STATUS_NOT_INSTALLED) ||
	       (contacts && !xml_is(operation, "rc-code", "0") &&
		       !xml_is(operation, "rc-code", RC_PENDING));
}

static long long read_number(const xmlNode *operation, const char *name)
{
	return strtoll(xml_get(operation, name), NULL, 10);
}

/* All results of a recurring monitor have the same call-id. `one` may be NULL. */
static bool is_later(const xmlNode *one, const xmlNode *other)
{
	if (!one)
		return false;
	if (read_number(one, "call-id") != read_number(other, "call-id"))
		return read_number(one, "call-id") > read_number(other, "call-id");
	return read_number(one, "last-rc-change") > read_number(other, "last-rc-change");
}

bool fence_state_has_failed(const xmlNode *device, const xmlNode *node)
{
	const xmlNode *status = xml_child(xmlDocGetRootElement(node->doc), "status");
	const xmlNode *state = xml_child_by_id(status, "node_state", xml_get(node, "id"));
	const xmlNode *history =
		xml_child_by_id(xml_child(xml_child(state, "lrm"), "lrm_resources"), "lrm_resource",
			xml_get(device, "id"));
	const xmlNode *failed = NULL, *worked = NULL;

	xml_each (operation, history, "lrm_rsc_op")
		if (is_failure(operation))
			failed = is_later(failed, operation) ? failed : operation;
		else if (xml_is(operation, "rc-code", "0") &&
			 !xml_is(operation, "operation", "stop"))
			worked = is_later(worked, operation) ? worked : operation;
	return failed && !is_later(worked, failed);
}

/* Each new DC writes the property, so it is missing only where no Pacemaker has run. */
const xmlNode *fence_state_dc_without_sbd(const xmlNode *cib)
{
	const char *value = cib_property(cib, "have-watchdog");

	if (!*value || cib_is_true(value))
		return NULL;
	cib_each_node (node, cib)
		if (xml_is(node, "id", xml_get(cib, "dc-uuid")))
			return node;
	return NULL;
}
