// SPDX-License-Identifier: GPL-2.0-or-later
/* service_conflicts: only what a plan adds is checked, because the rest is the service's own. */
#include "balancing/service_conflicts.h"

#include "balancing/service_resources.h"
#include "cli/common.h"
#include "remote/plan.h"
#include "remote/shell.h"

#define FIRST_PEERS_PORT 10240

/* relevo change and remove also find a VM by the name of its definition. */
static bool is_vm_name(const xmlNode *cib, const char *name)
{
	cib_each_primitive (vm, cib) {
		const char *file = strrchr(cib_parameter(vm, "config"), '/');

		if (cib_kind(vm) == KIND_GUEST &&
			(xml_is(vm, "id", name) ||
				(file && strcmp(file, arena_printf("/%s.xml", name)) == 0)))
			return true;
	}
	return false;
}

enum exit_code service_check_ids(const struct service *service, const struct cib_draft *draft)
{
	const struct served *present = &service->present;
	struct words ids = { 0 };

	if (!present->settings && is_vm_name(draft->cib, service->name))
		return cli_error(0, "choose another name for the service", "there is a VM '%s'",
			service->name);
	if (!present->addresses && !present->balancer)
		words_add(&ids, service->name);
	if (service->settings.value[SERVICE_TO] && !present->balancer) {
		words_add(&ids, arena_printf("%s-balancer", service->name));
		words_add(&ids, arena_printf("%s-balancers", service->name));
	}
	for (int i = 0; i < ids.count; i++)
		if (draft_has_id(cib_configuration(draft->cib), ids.word[i]))
			return cli_error(0, "choose another name",
				"the cluster's configuration has '%s' already", ids.word[i]);
	return EXIT_OK;
}

static bool is_address(const char *text, const char *address)
{
	const char *canonical = text ? service_host_address(text) : NULL;

	return canonical && strcmp(canonical, address) == 0;
}

const char *service_find_address_user(const xmlNode *cib, const char *address, const char *except)
{
	served_each (other, cib) {
		const struct words *items = words_split_list(served_setting(&other, "address"));

		for (int i = 0; i < items->count && strcmp(other.name, except) != 0; i++)
			if (is_address(items->word[i], address))
				return other.name;
	}
	cib_each_primitive (primitive, cib) {
		bool is_vip = cib_kind(primitive) == KIND_ADDRESS;

		if (xml_is(primitive, "id", except))
			continue;
		if (is_address(backends_vm_address(primitive), address) ||
			(is_vip &&
				(is_address(cib_parameter(primitive, "ip"), address) ||
					is_address(cib_parameter(primitive, "ipv6addr"), address))))
			return xml_get(primitive, "id");
	}
	return NULL;
}

/* The agent must find an interface for the address on each host where it is new. */
static void check_network(
	const struct service *service, struct plan *plan, const char *item, const xmlNode *old)
{
	struct words parameters = old ? service_parameters(old) : (struct words){ 0 },
		     hosts = { 0 };

	if (!old) {
		words_add(&parameters, arena_printf("ip=%s", service_bare_address(item)));
		words_add(&parameters, arena_printf("cidr_netmask=%s", strchr(item, '/') + 1));
	}
	for (int i = 0; i < service->hosts.count; i++)
		if (service_cluster_is_online(service->cluster, service->hosts.word[i]) &&
			(!old || !served_has_host(&service->present, service->hosts.word[i])))
			words_add(&hosts, service->hosts.word[i]);
	if (!hosts.count)
		return;
	plan_add_check(plan, words_join(&hosts, " "), arena_printf("%s has no network", item),
		shell_command("relevo_check_served_network %p", &parameters));
	if (old)
		return;
	plan_add_check(plan, words_join(&hosts, " "), "there is an address conflict",
		shell_command("relevo_check_not_local %s", service_bare_address(item)));
	plan_add_check(plan, hosts.word[0], "there is an address conflict",
		shell_command("relevo_check_unanswered %s", service_bare_address(item)));
}

enum exit_code service_check_addresses(const struct service *service, struct plan *plan)
{
	const struct words *items = service_list(&service->settings, SERVICE_ADDRESS);

	for (int i = 0; i < items->count; i++) {
		const char *address = service_bare_address(items->word[i]);
		const xmlNode *old = service_find_address(&service->present, items->word[i]);
		const char *user = old ? NULL
				       : service_find_address_user(
						 service->cluster->cib, address, service->name);

		if (user)
			return cli_error(0, "choose another address", "'%s' has the address %s",
				user, address);
		check_network(service, plan, items->word[i], old);
	}
	return EXIT_OK;
}

static bool is_port_used(const struct service *service, const char *port)
{
	served_each (other, service->cluster->cib)
		if (strcmp(served_setting(&other, "peers-port"), port) == 0)
			return true;
	for (int i = 0; i < service->queried; i++)
		if (words_contain(&service->host[i].ports, port))
			return true;
	return false;
}

void service_choose_peers_port(struct service *service)
{
	const char *sticky = service->settings.value[SERVICE_STICKY];
	const char **port = &service->settings.value[SERVICE_PEERS_PORT];

	if (!sticky || strcmp(sticky, "source") != 0) {
		*port = NULL;
		return;
	}
	for (int number = FIRST_PEERS_PORT; !*port; number++)
		if (!is_port_used(service, arena_printf("%d", number)))
			*port = arena_printf("%d", number);
}

void service_require_same_cib(const xmlNode *cib, struct plan *plan, bool with_vms)
{
	const char *test = "";
	int services = 0, vms = 0;

	served_each (service, cib) {
		const char *state = served_setting(&service, "state");

		services++;
		test = arena_printf("%s and string(crm_config/*/nvpair[@name='" SERVED_SETTINGS
				    "%s.state']/@value)='%s'",
			test, service.name, state);
	}
	cib_each_primitive (primitive, cib)
		vms += xml_is(primitive, "type", "domain");
	if (with_vms)
		test = arena_printf(
			"%s and count(resources//primitive[@type='domain'])=%d", test, vms);
	plan_add_check(plan, plan->self, "the cluster has changed",
		shell_command("relevo_check_same_cib %s %s",
			arena_printf(
				"/cib/configuration[count(crm_config/*[starts-with(@id,'" SERVED_SETTINGS
				"')])=%d%s]/nodes",
				services, test),
			"its services or VMs are not those that this command has read"))
		->needs_locks = true;
}
