// SPDX-License-Identifier: GPL-2.0-or-later
/* guest_reload: reads the operation history, as Pacemaker's scheduler does. */
#include "storage/guest_reload.h"

#include "base/value.h"
#include "cli/common.h"

/* The operation history of how the VM arrived on its present node. */
struct start_record {
	int call_id;        /* of the last such operation */
	bool needs_restart; /* by one of its records, changing the parameter restarts the VM */
};

static void read_start_record(
	const struct guest *guest, const xmlNode *node, const char *name, struct start_record *ret)
{
	const char *restart_parameters = xml_get(node, "op-force-restart");
	int call = atoi(xml_get(node, "call-id"));

	if ((xml_named(node, "node_state") && !xml_is(node, "uname", guest->on)) ||
		(xml_named(node, "lrm_resource") && !xml_is(node, "id", guest->id)))
		return;
	if (xml_named(node, "lrm_rsc_op") && xml_is(node, "interval", "0") &&
		xml_is(node, "rc-code", "0") && call >= ret->call_id) {
		ret->needs_restart = (call == ret->call_id && ret->needs_restart) ||
				     !*restart_parameters ||
				     value_has_word(restart_parameters, name, strlen(name));
		ret->call_id = call;
	}
	for (const xmlNode *child = xml_child(node, NULL); child; child = xml_next(child, NULL))
		read_start_record(guest, child, name, ret);
}

enum exit_code guest_check_reload(const struct guest *guest, const char *name)
{
	const xmlNode *status = xml_child(xmlDocGetRootElement(guest->cib), "status");
	struct start_record record = { 0 };

	if (*guest->on && status)
		read_start_record(guest, status, name, &record);
	if (!record.needs_restart)
		return EXIT_OK;
	return cli_error(0, "live-migrate it to its other host once",
		"'%s' would be restarted: since an update or a crm_resource --refresh the cluster does not know that its agent can change '%s'",
		guest->name, name);
}
