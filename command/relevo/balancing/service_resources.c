// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * service_resources: the balancer starts on new hosts before an address depends on it there, and
 * leaves old hosts after the addresses. So a change of hosts is a live migration.
 */
#include "balancing/service_resources.h"

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/activities/drain_state.h"
#include "cluster/constraints.h"
#include "cluster/node_status.h"
#include "guest/cib_entries.h"
#include "guest/host_list.h"
#include "guest/protection/protection.h"
#include "remote/cib_remove.h"
#include "remote/cib_steps.h"
#include "remote/plan.h"
#include "remote/shell.h"

#define HOME_SCORE "50" /* less than the stickiness, so that an address does not fail back */

static const struct entries_operation balancer_operations[] = {
	{ "start", "0s", 60 },
	{ "stop", "0s", 60 },
	{ "reload-agent", "0s", 60 },
	{ "monitor", "10s", 20 },
	{ 0 },
};

static const struct entries_operation address_operations[] = {
	{ "monitor", "10s", 20 },
	{ 0 },
};

void service_store(
	const struct service *service, struct cib_draft *draft, const char *key, const char *value)
{
	const char *id = arena_printf(SERVED_SETTINGS "%s", service->name);
	const char *name = arena_printf("%s.%s", id, key);
	xmlNode *set =
		draft_ensure(draft_section(draft->cib, "crm_config"), "cluster_property_set", id);
	xmlNode *pair = xml_child(set, "nvpair");

	while (pair && !xml_is(pair, "name", name))
		pair = xml_next(pair, "nvpair");
	if (!value || !*value) {
		xml_remove(pair);
		return;
	}
	if (!pair)
		pair = entries_add(entries_in(draft), set, "nvpair", name);
	xml_set(pair, "name", name);
	xml_set(pair, "value", value);
}

const xmlNode *service_find_address(const struct served *service, const char *item)
{
	for (int i = 0; i < service->addresses; i++) {
		const char *address =
			service_host_address(cib_parameter(service->address[i], "ip"));

		if (address && strcmp(address, service_bare_address(item)) == 0)
			return service->address[i];
	}
	return NULL;
}

static void add_name(const char *name, void *names)
{
	words_add_once(names, name);
}

struct words service_parameters(const xmlNode *primitive)
{
	struct words names = { 0 }, parameters = { 0 };

	cib_each_option(primitive, "instance_attributes", add_name, &names);
	for (int i = 0; i < names.count; i++)
		words_add(&parameters, arena_printf("%s=%s", names.word[i],
					       cib_parameter(primitive, names.word[i])));
	return parameters;
}

static void set_parameter(
	struct cib_draft *draft, xmlNode *primitive, const char *name, const char *value)
{
	if (strcmp(cib_parameter(primitive, name), value) != 0)
		entries_set(entries_in(draft), primitive, "instance_attributes", name, value);
}

static void add_to_tag(const struct service *service, struct cib_draft *draft, const char *id)
{
	xml_add(draft_ensure(draft_section(draft->cib, "tags"), "tag", service->name), "obj_ref",
		"id", id, NULL);
}

static void restrict_to(const struct service *service, struct cib_draft *draft,
	const xmlNode *resource, const struct words *hosts)
{
	const char *id = xml_get(resource, "id");

	xml_remove((xmlNode *)host_list_find(resource));
	cib_each_node (node, draft->cib)
		xml_remove(draft_child(draft_section(draft->cib, "constraints"),
			arena_printf("%s-may-run-on-%s", id, xml_get(node, "uname"))));
	entries_restrict(entries_in(draft), id, words_join(hosts, " "),
		service->settings.value[SERVICE_HOSTS] ? HOST_LIST_FIXED : HOST_LIST_POOL);
}

static xmlNode *find_in_draft(const struct cib_draft *draft, const xmlNode *primitive)
{
	return (xmlNode *)cib_find_primitive(draft->cib, xml_get(primitive, "id"));
}

static xmlNode *add_balancer(const struct service *service, struct cib_draft *draft)
{
	const struct cib_entries *entries = entries_in(draft);
	xmlNode *clone = xml_add(entries->resources, "clone", "id",
		arena_printf("%s-balancers", service->name), NULL);
	xmlNode *primitive;

	entries_set(entries, clone, "meta_attributes", "interleave", "true");
	primitive = entries_add_primitive(
		clone, arena_printf("%s-balancer", service->name), "balancer");
	set_parameter(draft, primitive, "config", service->path);
	entries_add_operations(entries, primitive, balancer_operations, NULL);
	add_to_tag(service, draft, xml_get(clone, "id"));
	return primitive;
}

/* A list of CPUs and the name of an interface are the user's own choice, and stay. */
static void write_pinning(
	const struct service *service, struct cib_draft *draft, xmlNode *primitive)
{
	const char *cpus = cib_parameter(primitive, "cpus"), *nic = cib_parameter(primitive, "nic");
	const char *address = service_list(&service->settings, SERVICE_ADDRESS)->word[0];

	if (service->settings.value[SERVICE_PIN] && (!*nic || service_host_address(nic)))
		set_parameter(draft, primitive, "nic", service_bare_address(address));
	if (service->settings.value[SERVICE_PIN] && (!*cpus || strcmp(cpus, "off") == 0))
		set_parameter(draft, primitive, "cpus", "auto");
	if (!service->settings.value[SERVICE_PIN] && *served_setting(&service->present, "pin") &&
		strcmp(cpus, "auto") == 0)
		set_parameter(draft, primitive, "cpus", "off");
}

/* The hosts on which the balancer has to run after its step. */
static struct words list_ready_hosts(const struct service *service, const xmlNode *primitive)
{
	struct words ready = { 0 };

	for (int i = 0; i < service->hosts.count && !served_is_stopped(primitive); i++) {
		const char *host = service->hosts.word[i];
		struct node_status node = service_cluster_node(service->cluster, host);

		if ((!served_has_host(&service->present, host) || !service->present.balancer ||
			    !service_is_settled(&service->present)) &&
			!node.standby && !node.maintenance && !constraints_forbid(primitive, host))
			words_add(&ready, host);
	}
	return ready;
}

static xmlNode *plan_balancer(
	const struct service *service, struct cib_draft *draft, struct plan *plan)
{
	xmlNode *primitive = service->present.balancer
				     ? find_in_draft(draft, service->present.balancer)
				     : add_balancer(service, draft);
	struct words hosts = { 0 }, ready;

	cib_each_node (node, service->cluster->cib) {
		const char *name = xml_get(node, "uname");

		if (words_contain(&service->hosts, name) ||
			(service->present.balancer && served_has_host(&service->present, name)))
			words_add(&hosts, name);
	}
	write_pinning(service, draft, primitive);
	restrict_to(service, draft, primitive->parent, &hosts);
	ready = list_ready_hosts(service, primitive);
	if (!plan_commit_draft(plan, draft, "starting the balancer") && ready.count)
		plan_add_step(plan, plan->self, "crm_resource --wait --timeout=600");
	if (ready.count)
		plan_add_step(plan, plan->self, "relevo_check_started_on %s %p",
			xml_get(primitive->parent, "id"), &ready)
			->title = "checking the balancer";
	return primitive->parent;
}

static xmlNode *add_address(
	const struct service *service, struct cib_draft *draft, const char *item)
{
	const char *id = arena_printf("%s-ip1", service->name);
	xmlNode *primitive;

	for (int number = 2; draft_has_id(cib_configuration(draft->cib), id); number++)
		id = arena_printf("%s-ip%d", service->name, number);
	primitive = entries_add_primitive(draft_section(draft->cib, "resources"), id, "vip");
	set_parameter(draft, primitive, "ip", service_bare_address(item));
	if (protection_is_on(draft->cib))
		protection_add_to_address(entries_in(draft), primitive);
	entries_set(entries_in(draft), primitive, "meta_attributes", "allow-migrate", "true");
	/* A cluster that relevo join has not made may have no default, or RHEL's of 1. */
	if (cib_score(cib_meta(primitive, "resource-stickiness")) <= cib_score(HOME_SCORE))
		entries_set(entries_in(draft), primitive, "meta_attributes", "resource-stickiness",
			"200");
	entries_add_operations(entries_in(draft), primitive, address_operations, NULL);
	add_to_tag(service, draft, id);
	return primitive;
}

static xmlNode *find_home(const struct cib_draft *draft, const xmlNode *primitive)
{
	xmlNode *home = draft_child(draft_section(draft->cib, "constraints"),
		arena_printf("%s-home", xml_get(primitive, "id")));

	return xml_is(home, "rsc", xml_get(primitive, "id")) ? home : NULL;
}

/* The host whose site, and then which itself, is the home of the fewest addresses. */
static const char *choose_home(const struct service *service, const struct words *homes)
{
	const xmlNode *cib = service->cluster->cib;
	const char *best = NULL;
	int least = INT_MAX;

	for (int i = 0; i < service->hosts.count; i++) {
		const char *host = service->hosts.word[i];
		const char *site = cib_site(cib_node_by_name(cib, host));
		int load = 0;

		for (int j = 0; j < homes->count; j++) {
			if (strcmp(cib_site(cib_node_by_name(cib, homes->word[j])), site) == 0)
				load += 2 * SERVED_ADDRESSES_MAX;
			load += strcmp(homes->word[j], host) == 0;
		}
		if (load < least) {
			least = load;
			best = host;
		}
	}
	return best;
}

static void set_home(struct cib_draft *draft, const xmlNode *primitive, const char *host)
{
	const char *id = xml_get(primitive, "id");
	xmlNode *home = find_home(draft, primitive);

	if (!home) {
		home = entries_add(entries_in(draft), draft_section(draft->cib, "constraints"),
			"rsc_location", arena_printf("%s-home", id));
		xml_set(home, "rsc", id);
		xml_set(home, "score", HOME_SCORE);
	}
	xml_set(home, "node", host);
}

/* A home stays as long as it is one of the hosts, even an absent one. A single address needs none.
 */
static void write_homes(const struct service *service, struct cib_draft *draft,
	xmlNode *const primitives[], int count)
{
	struct words homes = { 0 };

	for (int i = 0; i < count; i++) {
		xmlNode *home;

		if (service->homes.count)
			set_home(draft, primitives[i], service->homes.word[i]);
		home = find_home(draft, primitives[i]);
		if (words_contain(&service->hosts, xml_get(home, "node")) ||
			words_contain(&service->absent, xml_get(home, "node")))
			words_add(&homes, xml_get(home, "node"));
		else
			xml_remove(home);
	}
	for (int i = 0; i < count && count > 1; i++) {
		if (find_home(draft, primitives[i]))
			continue;
		words_add(&homes, choose_home(service, &homes));
		set_home(draft, primitives[i], homes.word[homes.count - 1]);
	}
}

/* Orders and colocates an address with the clone, or releases it from a clone that is removed. */
static void write_ties(const struct service *service, struct cib_draft *draft, const char *id)
{
	const char *clone = arena_printf("%s-balancers", service->name);

	if (!service->settings.value[SERVICE_TO] && !service->present.balancer)
		return;
	xml_remove(draft_child(
		draft_section(draft->cib, "constraints"), arena_printf("%s-after-%s", id, clone)));
	xml_remove(draft_child(
		draft_section(draft->cib, "constraints"), arena_printf("%s-on-%s", id, clone)));
	if (service->settings.value[SERVICE_TO])
		entries_tie(entries_in(draft), id, clone);
}

static void plan_addresses(
	const struct service *service, struct cib_draft *draft, struct plan *plan)
{
	const struct words *items = service_list(&service->settings, SERVICE_ADDRESS);
	bool is_settled = service_is_settled(&service->present);
	xmlNode *primitives[SERVED_ADDRESSES_MAX];
	struct commands checks = { 0 };

	for (int i = 0; i < items->count; i++) {
		const xmlNode *old = service_find_address(&service->present, items->word[i]);
		xmlNode *primitive = old ? find_in_draft(draft, old)
					 : add_address(service, draft, items->word[i]);

		primitives[i] = primitive;
		set_parameter(draft, primitive, "cidr_netmask", strchr(items->word[i], '/') + 1);
		restrict_to(service, draft, cib_top(primitive), &service->hosts);
		write_ties(service, draft, xml_get(primitive, "id"));
		if (!served_is_stopped(primitive) &&
			(!service->present.balancer ||
				!served_is_stopped(service->present.balancer)))
			shell_add(&checks, "relevo_check_started %s", xml_get(primitive, "id"));
	}
	write_homes(service, draft, primitives, items->count);
	if (!plan_commit_draft(plan, draft, "starting the addresses")) {
		if (is_settled || service->keeps_hosts)
			return;
		plan_add_step(plan, plan->self, "crm_resource --wait --timeout=600");
	}
	if (checks.text)
		plan_add_commands(plan, plan->self, checks)->title = "checking the addresses";
}

void service_plan_resources(
	const struct service *service, struct cib_draft *draft, struct plan *plan)
{
	const xmlNode *clone =
		service->settings.value[SERVICE_TO] ? plan_balancer(service, draft, plan) : NULL;

	plan_addresses(service, draft, plan);
	if (!clone)
		return;
	restrict_to(service, draft, clone, &service->hosts);
	plan_commit_draft(plan, draft, "stopping the balancer on its former hosts");
}

bool service_keeps(const struct service *service, const xmlNode *member)
{
	const struct words *items = service_list(&service->settings, SERVICE_ADDRESS);

	for (int i = 0; i < items->count; i++)
		if (service_find_address(&service->present, items->word[i]) == member)
			return true;
	return member == service->present.balancer && service->settings.value[SERVICE_TO];
}

static struct words list_unwanted(const struct service *service)
{
	struct words ids = { 0 };
	const xmlNode *member;

	for (int i = 0; (member = served_member(&service->present, i)); i++)
		if (!service_keeps(service, member))
			words_add(&ids, xml_get(member, "id"));
	return ids;
}

/* For messages: the addresses that a change drops, or else the service. */
static const char *name_unwanted(const struct service *service)
{
	const struct served *present = &service->present;
	struct words dropped = { 0 };

	for (int i = 0; i < present->addresses && service->settings.value[SERVICE_ADDRESS]; i++)
		if (!service_keeps(service, present->address[i]))
			words_add(&dropped, cib_parameter(present->address[i], "ip"));
	return dropped.count ? words_join(&dropped, ", ") : service->name;
}

enum exit_code service_plan_deletion(
	const struct service *service, struct cib_draft *draft, struct plan *plan)
{
	struct words ids = list_unwanted(service);
	struct commands check = shell_command("crm_resource --wait --timeout=600");

	if (!ids.count)
		return EXIT_OK;
	if (drain_check_removal(service->cluster->cib->doc, name_unwanted(service), &ids) !=
		EXIT_OK)
		return EXIT_REFUSED;
	for (int i = 0; i < ids.count; i++) {
		const xmlNode *primitive = cib_find_primitive(draft->cib, ids.word[i]);
		xmlNode *resource =
			(xmlNode *)(cib_clone(primitive) ? cib_clone(primitive) : primitive);

		entries_set(
			entries_in(draft), resource, "meta_attributes", "target-role", "Stopped");
		shell_add(&check, "relevo_check_stopped %s", xml_get(resource, "id"));
		shell_add(&check, "crm_resource --quiet --cleanup --resource %s",
			xml_get(resource, "id"));
	}
	plan_commit_draft(plan, draft, NULL);
	plan_add_commands(plan, plan->self, check)->title =
		arena_printf("stopping %s", words_join(&ids, ", "));
	if (cib_remove_resources(draft, &ids, arena_printf("'%s' stays as it is", service->name)) !=
		EXIT_OK)
		return EXIT_REFUSED;
	plan_commit_draft(plan, draft, NULL)->no_rollback = true;
	return EXIT_OK;
}
