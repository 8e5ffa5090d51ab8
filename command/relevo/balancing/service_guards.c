// SPDX-License-Identifier: GPL-2.0-or-later
/* service_guards: a plan that only rewrites files and reloads needs nothing of the scheduler. */
#include "balancing/service_guards.h"

#include "balancing/service_hosts.h"
#include "balancing/service_resources.h"
#include "cli/common.h"
#include "cluster/constraints.h"
#include "cluster/fitness.h"
#include "cluster/node_status.h"

static bool changes_resources(const struct service *service)
{
	const struct words hosts = service_present_hosts(service);
	const struct served *present = &service->present;

	for (int i = 0; served_member(present, i); i++)
		if (!service_keeps(service, served_member(present, i)))
			return true;
	for (int i = 0; i < hosts.count; i++)
		if (!words_contain(&service->hosts, hosts.word[i]))
			return true;
	return hosts.count != service->hosts.count ||
	       present->addresses != service_list(&service->settings, SERVICE_ADDRESS)->count ||
	       (!present->balancer && service->settings.value[SERVICE_TO]);
}

static bool has_active_host(const struct service *service)
{
	for (int i = 0; i < service->hosts.count; i++) {
		struct node_status node =
			service_cluster_node(service->cluster, service->hosts.word[i]);

		if (node.online && !node.standby && !node.maintenance)
			return true;
	}
	return false;
}

/* A member that the service keeps is stopped only on the hosts that the service leaves. */
static enum exit_code check_managed(const struct service *service, const struct words *left)
{
	const xmlNode *cib = service->cluster->cib;
	const xmlNode *status = monitor_status(service->cluster->monitor);
	enum exit_code code = fitness_require_managed(cib, status, service->name, left);

	for (int i = 0; served_member(&service->present, i) && code == EXIT_OK; i++) {
		const xmlNode *member = served_member(&service->present, i);
		const char *id = xml_get(cib_clone(member) ?: member, "id");

		code = fitness_require_managed(cib, status, id, left);
		if (code == EXIT_OK && !service_keeps(service, member))
			code = fitness_require_stoppable(cib, status, id);
	}
	return code;
}

enum exit_code service_check_placement(const struct service *service)
{
	const struct words hosts = service_present_hosts(service);
	bool leaves_active_host = false;
	struct words left = { 0 };

	if (!changes_resources(service))
		return EXIT_OK;
	for (int i = 0; i < hosts.count; i++) {
		struct node_status node = service_cluster_node(service->cluster, hosts.word[i]);

		if (!node.online || words_contain(&service->hosts, hosts.word[i]))
			continue;
		words_add(&left, hosts.word[i]);
		leaves_active_host |= !node.standby;
	}
	if (check_managed(service, &left) != EXIT_OK)
		return EXIT_REFUSED;
	if (leaves_active_host && service->hosts.count && !has_active_host(service))
		return cli_error(0, "try again when one of them can run services",
			"'%s' would stop: its new hosts (%s) are offline, in standby or in maintenance",
			service->name, words_join(&service->hosts, ", "));
	return EXIT_OK;
}

static const xmlNode *find_dependent(
	const struct service *service, const xmlNode *cib, const xmlNode *member)
{
	cib_each_primitive (other, cib) {
		bool is_own = false;

		for (int i = 0; served_member(&service->present, i); i++)
			is_own |= xml_is(
				served_member(&service->present, i), "id", xml_get(other, "id"));
		if (!is_own && !served_is_stopped(other) && constraints_need(other, member))
			return other;
	}
	return NULL;
}

static bool deletes_file(const struct service *service)
{
	for (int i = 0; i < service->queried && !service->settings.value[SERVICE_TO]; i++) {
		enum service_file_state state = service->host[i].file.state;

		if (state != SERVICE_FILE_ABSENT && state != SERVICE_FILE_FOREIGN &&
			state != SERVICE_FILE_NEWER)
			return true;
	}
	return false;
}

/* The user's own balancer, or the service's after the user has deleted it from the tag. */
static const xmlNode *find_other_reader(const struct service *service)
{
	cib_each_primitive (other, service->cluster->cib)
		if (other != service->present.balancer && cib_kind(other) == KIND_BALANCER &&
			words_contain(words_split(cib_parameter(other, "config")), service->path))
			return other;
	return NULL;
}

enum exit_code service_check_dependents(
	const struct service *service, const struct cib_draft *draft)
{
	const xmlNode *reader = deletes_file(service) ? find_other_reader(service) : NULL;

	if (reader)
		return cli_error(0,
			"first delete that resource, or give it copies of the file and of the certificate in it",
			"'%s' is not in the tag '%s', and uses '%s', which would be deleted",
			xml_get(reader, "id"), service->name, service->path);
	for (int i = 0; served_member(&service->present, i); i++) {
		const xmlNode *member = served_member(&service->present, i), *dependent;
		const char *id = xml_get(member, "id");

		if (service_keeps(service, member))
			continue;
		dependent = find_dependent(service, draft->cib, cib_find_primitive(draft->cib, id));
		if (dependent)
			return cli_error(0,
				"first delete the constraint or the group that ties them",
				"'%s' would stop together with '%s'", xml_get(dependent, "id"), id);
	}
	return EXIT_OK;
}

void service_note_stopped(struct service *service)
{
	for (int i = 0; served_member(&service->present, i); i++) {
		const xmlNode *member = served_member(&service->present, i);
		const char *id = xml_get(member, "id");

		if (service_keeps(service, member) && served_is_stopped(member))
			service_note(service,
				"warning: %s stays stopped (crm_resource --resource %s --meta --set-parameter target-role --parameter-value Started)",
				id, id);
	}
}
