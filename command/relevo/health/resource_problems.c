// SPDX-License-Identifier: GPL-2.0-or-later
/* resource_problems: finds degraded, unmanaged and failed resources, each with a remedy. */
#include "health/resource_problems.h"

#include "cib/agent_record.h"
#include "cli/common.h"
#include "cli/format.h"
#include "cluster/data_records.h"
#include "cluster/history.h"
#include "cluster/replica_state.h"
#include "cluster/resource_status.h"

void advise_resync(struct finder *finder, const char *host)
{
	set_advice(finder,
		"This clears when the replicas are in sync again. The command shows the progress.",
		"ssh", host, "drbdadm", "status", NULL);
}

void advise_cleanup(struct finder *finder, const char *advice, const char *id)
{
	const xmlNode *primitive = cib_find_primitive(finder->query->cluster.cib, id);
	const char *role = primitive ? cib_meta(primitive, "target-role") : NULL;

	/* A role that is set on the primitive would override that of its clone. */
	if (primitive && cib_clone(primitive))
		id = xml_get(cib_clone(primitive), "id");
	if (role && strcasecmp(role, "Stopped") == 0)
		set_advice(finder, "This clears the failure, and leaves it stopped.", "relevo",
			"stop", id, NULL);
	else
		set_advice(finder, advice, "relevo", "start", id, NULL);
}

/* Points to DRBD's status for a DRBD resource, and to the agent's monitor for any other. */
static void advise_degraded(
	struct finder *finder, const struct cluster_service *service, int node, const char *id)
{
	const struct cluster_state *cluster = &finder->query->cluster;
	const char *host = cluster->node[node].name;

	if (service->drbd < 0)
		set_advice(finder, "This shows what its agent finds.", "ssh", host, "crm_resource",
			"--force-check", "-V", "--resource", id, NULL);
	else if (mirror_has_split_brain(cluster, service->drbd))
		set_advice(finder,
			"This shows what each host would lose, and asks before it discards anything.",
			"relevo", "recover", cluster->mirror[service->drbd].resource, NULL);
	else if (replica_resync_progress(cluster, service->drbd))
		advise_resync(finder, host);
	else if (node_set_count(cluster_mirror_nodes(cluster, service->drbd)) < 2)
		set_advice(finder,
			"Bring the other replica back: DRBD then reconnects automatically.", NULL);
	else
		set_advice(finder,
			"Repair the link or the disk first. If DRBD then stays degraded, this attaches the disk and connects the replicas.",
			"relevo", "recover", cluster->mirror[service->drbd].resource, NULL);
}

static void find_degraded(struct finder *finder, const struct cluster_service *service)
{
	const struct cluster_state *cluster = &finder->query->cluster;

	for (int i = 0; i < cluster->nodes; i++)
		for (const xmlNode *part = cib_next_part(service->resource, NULL);
			part && node_set_has(service->degraded, i);
			part = cib_next_part(service->resource, part)) {
			const char *reason = history_degraded(
				cluster->cib, cluster->node[i].name, xml_get(part, "id"), NULL);
			char text[PROBLEM_MAX / 2];

			if (!reason)
				continue;
			advise_degraded(finder, service, i, xml_get(part, "id"));
			report_problem(finder, PROBLEM_DEGRADED,
				about_resource_on(service->name, node_set_of(i)),
				"is degraded on %s%s%s", cluster->node[i].name, *reason ? ": " : "",
				history_reword(reason, text, sizeof(text)));
		}
}

/* The cause may be maintenance mode of the cluster or a node, or the service's is-managed. */
static void report_unmanaged(struct finder *finder, const struct cluster_service *service)
{
	static const char back[] = "After the maintenance, this makes the cluster manage it again.";
	const struct cluster_state *cluster = &finder->query->cluster;
	int node = 0;

	while (node < cluster->nodes && cluster->node[node].state != NODE_MAINTENANCE)
		node++;
	if (cib_is_true(cib_property(cluster->cib, "maintenance-mode")))
		set_advice(finder, back, "crm_attribute", "--name", "maintenance-mode", "--update",
			"false", NULL);
	else if (node < cluster->nodes && node_set_has(service_nodes(service), node))
		set_advice(finder, back, "crm_attribute", "--node", cluster->node[node].name,
			"--name", "maintenance", "--update", "false", NULL);
	else
		set_advice(finder, back, "crm_resource", "--resource", service->name, "--meta",
			"--set-parameter", "is-managed", "--parameter-value", "true", NULL);
	report_problem(finder, PROBLEM_UNMANAGED,
		about_resource_on(service->name, service_nodes(service)),
		"is unmanaged: the cluster does not start, stop or move it");
}

static void find_overlay(
	struct finder *finder, const struct cluster_service *service, const xmlNode *primitive)
{
	const struct cluster_state *cluster = &finder->query->cluster;
	const char *id = xml_get(primitive, "id"), *overlay = overlay_record_read(primitive, false);
	node_set nodes = { 0 };
	int node;

	if (!overlay)
		return;
	node = cluster_node_number(cluster, status_active_node(cluster->status, id));
	if (node >= 0) {
		nodes = node_set_of(node);
		set_advice(finder,
			"On its host, merge each such disk with virsh blockcommit VM DISK --active --pivot --delete --base PATH, where PATH is the disk in the VM's definition. Then run virsh snapshot-delete VM SNAPSHOT --metadata. If the report says to correct the definition, follow Keep the new disk in the manual instead. If this report stays although the definition leads to the VM's current disks, stop the VM and delete the meta attribute " OVERLAY_RECORD_NAME
			".",
			NULL);
	} else if (*cib_parameter(primitive, "snapshot")) {
		set_advice(finder,
			"If the VM's memory was saved, this resumes it, and you can then merge the overlay. Otherwise the start fails: see External snapshots in the manual.",
			"relevo", "start", service->name, NULL);
	} else {
		set_advice(finder,
			"Run relevo stop first, so that the cluster leaves the disks alone. If the report says to correct the definition, follow Keep the new disk in the manual. Merge each other disk with qemu-img commit -b PATH OVERLAY, where PATH is the disk in the VM's definition. Skip the merge if the VM has run without that overlay since, as after an earlier merge: it would damage the disk. This then allows relevo start.",
			"crm_resource", "--resource", id, "--meta", "--delete-parameter",
			OVERLAY_RECORD_NAME, NULL);
	}
	if (overlay_record_read(primitive, node >= 0))
		report_problem(finder, PROBLEM_DIVERTED, about_resource_on(service->name, nodes),
			"cannot boot again until its disks match its definition: %s", overlay);
	else
		report_problem(finder, PROBLEM_DEGRADED, about_resource_on(service->name, nodes),
			"cannot fail over until its disks match its definition: %s", overlay);
}

void find_service_problems(struct finder *finder, const struct cluster_service *service)
{
	if (!service->managed)
		report_unmanaged(finder, service);
	find_degraded(finder, service);
	cib_each_part (part, service->resource)
		find_overlay(finder, service, part);
}

/* The nodes in a list such as "a,b". */
static node_set find_listed_nodes(const struct cluster_state *cluster, const char *list)
{
	const struct words *names = words_split_list(list);
	node_set nodes = { 0 };

	for (int i = 0; i < cluster->nodes; i++)
		for (int j = 0; j < names->count; j++)
			if (strcasecmp(names->word[j], cluster->node[i].name) == 0)
				node_set_add(&nodes, i);
	return nodes;
}

static void find_failed_verification(struct finder *finder, const struct cluster_drbd *mirror)
{
	struct verify_record record = verify_record_read(mirror->primitive);
	const char *when = format_date(record.time);

	if (record.result != VERIFY_DIFFERENT && record.result != VERIFY_UNREADABLE)
		return;
	set_advice(finder,
		"Look for errors of the disks in the kernel logs of both hosts. This compares the replicas again, and names the command that repairs one.",
		"relevo", "verify", mirror->resource, NULL);
	if (record.result == VERIFY_DIFFERENT)
		report_problem(finder, PROBLEM_REPLICAS_DIFFER, about_resource(mirror->resource),
			"its replicas differed in %s when relevo verify compared them at %s",
			format_size(record.kib * 1024), when);
	else
		report_problem(finder, PROBLEM_REPLICA_UNREADABLE,
			about_resource_on(mirror->resource,
				find_listed_nodes(&finder->query->cluster, record.host)),
			"relevo verify could not read its replica on %s at %s", record.host, when);
}

void find_failed_verifications(struct finder *finder)
{
	for (int i = 0; i < finder->query->cluster.mirrors; i++)
		find_failed_verification(finder, &finder->query->cluster.mirror[i]);
}

/*
 * Pacemaker counts the resource as stopped after such a probe, and only avoids the node. The codes
 * are "invalid parameter" and "not installed", and the status is that of a missing agent.
 */
static enum problem_code classify_failure(const xmlNode *record)
{
	bool is_probe = xml_is(record, "operation", "monitor") && xml_is(record, "interval", "0");
	bool is_missing = xml_is(record, "rc-code", "2") || xml_is(record, "rc-code", "5") ||
			  xml_is(record, "op-status", "7");

	return is_probe && is_missing ? PROBLEM_NOT_INSTALLED : PROBLEM_ACTION_FAILED;
}

const char *explain_failure(const xmlNode *record)
{
	if (*xml_get(record, "exit-reason"))
		return xml_get(record, "exit-reason");
	if (xml_is(record, "op-status", "2"))
		return "timed out";
	return xml_is(record, "rc-code", "7")
		       ? "not running"
		       : arena_printf("exit code %s", xml_get(record, "rc-code"));
}

void find_failed_actions(struct finder *finder)
{
	const struct cluster_state *cluster = &finder->query->cluster;

	for (int i = 0; i < cluster->nodes; i++) {
		const xmlNode *state = history_node(cluster->cib, cluster->node[i].name);

		for (const xmlNode *one = history_next_failure(state, NULL); one;
			one = history_next_failure(state, one)) {
			const char *when = format_date(atoll(xml_get(one, "last-rc-change")));

			advise_cleanup(finder,
				"After the cause is fixed, this clears the failure so that the cluster tries again.",
				xml_get(one->parent, "id"));
			report_problem(finder, classify_failure(one),
				about_resource_on(xml_get(one->parent, "id"), node_set_of(i)),
				"%s failed on %s at %s: %s", xml_get(one, "operation"),
				cluster->node[i].name, when, explain_failure(one));
		}
	}
}
