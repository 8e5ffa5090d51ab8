// SPDX-License-Identifier: GPL-2.0-or-later
/* fencing_risk: a host that does not answer shows no risk, so that a VM can always be stopped. */
#include "relocate/fencing_risk.h"

#include "cli/common.h"
#include "cluster/history.h"
#include "cluster/host_health/host_report.h"
#include "cluster/replica_state.h"
#include "cluster/session.h"
#include "guest/guest_parts.h"
#include "guest/health_marks.h"
#include "storage/disk_openers.h"

/* A stop demotes the VM's DRBD resources, and deactivates its shared volumes. */
static bool releases_devices(const xmlNode *vm)
{
	return replica_list_mirrors(vm).count || *guest_resource_group(vm);
}

static const char *find_held_device(const struct storage_access *home)
{
	const struct vm_definition *definition = home->definition;
	struct words hosts = { 0 };

	if (!definition || !releases_devices(home->vm))
		return NULL;
	words_add(&hosts, home->host);
	vm_each_disk (disk, definition->domain) {
		const char *opener =
			disk.is_written && disk.is_block && !disk.is_shareable
				? disk_identify_foreign_opener(session_self(), hosts, disk.path,
					  definition->name, definition->uuid)
				: NULL;

		if (opener)
			return arena_printf("%s uses '%s'", opener, disk.path);
	}
	return NULL;
}

static const char *describe_risk(const char *cause, const xmlNode *vm, const char *host)
{
	return arena_printf(
		"%s, so the stop of '%s' may fail, and %s would then be fenced with all its VMs",
		cause, xml_get(vm, "id"), host);
}

const char *fencing_risk_explain(const struct storage_access *home)
{
	const char *cause = host_report_hang(home->vm, home->host);

	if (!cause)
		cause = find_held_device(home);
	return cause ? describe_risk(cause, home->vm, home->host) : NULL;
}

const char *fencing_risk_ask(const xmlNode *primitive, const char *host)
{
	struct storage_access home = {
		.vm = primitive, .host = host, .wants_only_definition = true
	};

	if (!primitive || !*host || cib_kind(primitive) != KIND_GUEST)
		return NULL;
	if (releases_devices(primitive))
		storage_access_ask(session_self(), &home, 1, session_deadline());
	return fencing_risk_explain(&home);
}

const char *fencing_risk_suspect(const xmlNode *primitive, const char *host)
{
	const char *risk = fencing_risk_ask(primitive, host), *reason;

	if (risk || !primitive || !*host)
		return risk;
	reason = history_degraded(
		xmlDocGetRootElement(primitive->doc), host, xml_get(primitive, "id"), NULL);
	return reason && strstr(reason, HEALTH_REASON_STALLED)
		       ? describe_risk("it " HEALTH_REASON_STALLED, primitive, host)
		       : NULL;
}
