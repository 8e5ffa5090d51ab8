// SPDX-License-Identifier: GPL-2.0-or-later
/* service_context: what each command for a service reads first. */
#include "balancing/service_context.h"

#include "cli/common.h"
#include "cluster/fitness.h"
#include "cluster/node_status.h"
#include "cluster/session.h"
#include "guest/host_list.h"
#include "remote/operation.h"
#include "remote/plan_cluster.h"

enum exit_code service_cluster_read(struct service_cluster *ret)
{
	*ret = (struct service_cluster){ 0 };
	if (plan_refuse_saved_cib() != EXIT_OK)
		return EXIT_REFUSED;
	if (!session_read(&ret->document, &ret->monitor))
		return session_refuse();
	ret->cib = xmlDocGetRootElement(ret->document);
	ret->self = session_self();
	return fitness_require_quorate_dc(ret->cib);
}

struct node_status service_cluster_node(const struct service_cluster *cluster, const char *host)
{
	return status_find_node(monitor_status(cluster->monitor), host);
}

bool service_cluster_is_online(const struct service_cluster *cluster, const char *host)
{
	struct node_status node = service_cluster_node(cluster, host);

	return node.online && !node.unclean;
}

static bool serves(const xmlNode *cib, const char *host)
{
	served_each (service, cib)
		if (served_has_host(&service, host))
			return true;
	return false;
}

/* A quorum node need not accept ssh. */
const char *service_lock_hosts(const struct service_cluster *cluster, const struct words *more)
{
	struct words hosts = { 0 };

	cib_each_node (node, cluster->cib) {
		const char *name = xml_get(node, "uname");

		if (service_cluster_is_online(cluster, name) &&
			(host_list_is_director(node) || host_list_is_vm_host(node) ||
				serves(cluster->cib, name) || (more && words_contain(more, name))))
			words_add(&hosts, name);
	}
	return words_join(&hosts, " ");
}

enum exit_code service_open(
	struct service *ret, const struct service_cluster *cluster, const char *name)
{
	*ret = (struct service){
		.cluster = cluster,
		.name = name,
		.path = arena_printf("/etc/relevo/%s.cfg", name),
		.certificate_path = arena_printf(SERVED_CERTIFICATE, name),
	};
	if (!served_find(cluster->cib, name, &ret->present))
		return EXIT_OK;
	if (!served_is_supported(&ret->present))
		return cli_error(0, "upgrade relevo on this host",
			"the service '%s' has settings of version '%s', and this release knows only " SERVED_VERSION
			" and " SERVED_VERSION_SNI,
			name, served_setting(&ret->present, "version"));
	for (int key = 0; key < SERVICE_KEYS; key++) {
		const char *text = served_setting(&ret->present, service_key_name(key));
		const char *why = *text ? service_set(&ret->settings, key, text, false) : NULL;

		if (why)
			return cli_error(0, "correct it with crm_attribute",
				"the property " SERVED_SETTINGS "%s.%s is invalid: %s", name,
				service_key_name(key), why);
	}
	return EXIT_OK;
}

static struct operation *new_operation(const xmlDoc *cib, const char *name)
{
	return operation_new(cib, SERVICE_OPERATION, name, NULL);
}

struct plan service_new_plan(const struct service *service)
{
	return (struct plan){
		.subject = service->name,
		.self = service->cluster->self,
		.hosts = service_lock_hosts(service->cluster, NULL),
		.operation = new_operation(service->cluster->document, service->name),
		.cleanup_hint = "run the same command again",
	};
}

bool service_is_interrupted(const xmlDoc *cib, const char *name)
{
	return new_operation(cib, name)->is_resumed;
}

bool service_is_being_removed(const struct served *service)
{
	return strcmp(served_setting(service, "state"), SERVICE_REMOVING) == 0;
}

bool service_is_settled(const struct served *service)
{
	return *served_setting(service, "state") && !service_is_being_removed(service);
}
