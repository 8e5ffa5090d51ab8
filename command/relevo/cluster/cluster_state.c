// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * cluster_state: finds the nodes, the services, where they run, and their DRBD resources. Names
 * come from the configuration, and locations from the scheduler. Tickets let several clusters share
 * a service: it runs in the cluster to which booth or an administrator has granted its ticket.
 */
#include "cluster/cluster_state.h"

#include "base/key_table.h"
#include "base/value.h"
#include "base/xml_index.h"
#include "cli/common.h"
#include "cluster/activities/activity.h"
#include "cluster/allow_list.h"
#include "cluster/constraints.h"
#include "cluster/history.h"
#include "cluster/node_status.h"
#include "cluster/old_connections.h"
#include "cluster/resource_status.h"
#include "drbd/fence_view.h"

static void add_mirror(struct cluster_state *cluster, struct cluster_service *service)
{
	const xmlNode *primitive = cib_next_part(service->resource, NULL);
	const char *name = cib_parameter(primitive, "drbd_resource");

	service->drbd = cluster->mirrors;
	cluster->mirror[cluster->mirrors++] = (struct cluster_drbd){
		.service = (int)(service - cluster->service),
		.resource = *name ? name : service->name,
		.primitive = primitive,
	};
}

static void link_mirror(struct cluster_state *cluster, int service, int mirror)
{
	struct cluster_service *one = &cluster->service[service];

	for (int i = 0; i < one->mirrors; i++)
		if (one->mirror[i] == mirror)
			return;
	arena_append(one->mirror, one->mirrors, mirror);
	if (cluster->mirror[mirror].service != service)
		cluster->service[cluster->mirror[mirror].service].is_below = true;
}

int cluster_service_number(const struct cluster_state *cluster, const char *name)
{
	key_table_each (i, cluster->services_by_name, name, cluster->services)
		if (strcmp(cluster->service[i].name, name) == 0)
			return i;
	return -1;
}

int cluster_mirror_number(const struct cluster_state *cluster, const char *resource)
{
	for (int i = 0; i < cluster->mirrors; i++)
		if (strcmp(cluster->mirror[i].resource, resource) == 0)
			return i;
	return -1;
}

int cluster_service_of(const struct cluster_state *cluster, const char *id)
{
	const xmlNode *top = cib_find_top(cluster->cib, id);

	return top ? cluster_service_number(cluster, xml_get(top, "id")) : -1;
}

/* Links the services of a colocation to each mirror in it. */
static void read_colocation(struct cluster_state *cluster, const xmlNode *constraint)
{
	int *found = NULL, count = 0;

	arena_append(found, count, cluster_service_of(cluster, xml_get(constraint, "rsc")));
	arena_append(found, count, cluster_service_of(cluster, xml_get(constraint, "with-rsc")));
	xml_each (set, constraint, "resource_set")
		xml_each (one, set, "resource_ref")
			arena_append(found, count, cluster_service_of(cluster, xml_get(one, "id")));
	for (int i = 0; i < count; i++) {
		int mirror = found[i] < 0 ? -1 : cluster->service[found[i]].drbd;

		for (int j = 0; mirror >= 0 && j < count; j++)
			if (found[j] >= 0 && cluster->service[found[j]].drbd < 0)
				link_mirror(cluster, found[j], mirror);
	}
}

/* The first candidate after `after` for any name in a space-separated list. */
static int next_listed(const struct key_table *table, const char *list, int after)
{
	int first = KEY_TABLE_END;

	while (*(list += strspn(list, " "))) {
		size_t length = strcspn(list, " ");
		int position = key_table_next_prefix(table, list, length, after);

		if (position < first)
			first = position;
		list += length;
	}
	return first;
}

/* A VM's parameter "mirrors" lists the names of its DRBD resources. */
static void link_named_mirrors(
	struct cluster_state *cluster, const struct key_table *by_name, int service)
{
	const xmlNode *resource = cluster->service[service].resource;

	cib_each_part (part, resource) {
		const char *names = cib_parameter(part, "mirrors");

		for (int i = next_listed(by_name, names, -1); i < cluster->mirrors;
			i = next_listed(by_name, names, i))
			if (value_has_word(names, cluster->mirror[i].resource,
				    strlen(cluster->mirror[i].resource)))
				link_mirror(cluster, service, i);
	}
}

static void link_mirrors(struct cluster_state *cluster)
{
	const xmlNode *constraints = xml_child(cib_configuration(cluster->cib), "constraints");
	struct key_table *by_name = key_table_new(cluster->mirrors);

	for (int i = 0; i < cluster->mirrors; i++) {
		key_table_add(by_name, cluster->mirror[i].resource, i);
		link_mirror(cluster, cluster->mirror[i].service, i);
	}
	for (int i = 0; i < cluster->services; i++)
		link_named_mirrors(cluster, by_name, i);
	key_table_free(by_name);
	xml_each (one, constraints, "rsc_colocation")
		if (*xml_get(one, "score") != '-')
			read_colocation(cluster, one);
}

static bool names(const xmlNode *constraint, const xmlNode *resource)
{
	if (cib_has(resource, xml_get(constraint, "rsc")))
		return true;
	xml_each (set, constraint, "resource_set")
		xml_each (one, set, "resource_ref")
			if (cib_has(resource, xml_get(one, "id")))
				return true;
	return false;
}

/* A ticket in standby counts as not granted. */
static bool is_ticket_granted(const xmlNode *cib, const char *ticket)
{
	const xmlNode *state = xml_child_by_id(
		xml_child(xml_child(cib, "status"), "tickets"), "ticket_state", ticket);

	return cib_is_true(xml_get(state, "granted")) && !cib_is_true(xml_get(state, "standby"));
}

/*
 * The ticket that a resource or one of its members depends on, or NULL; and whether it is granted.
 * Of several tickets, one that is not granted is preferred.
 */
static const char *find_ticket(const xmlNode *cib, const xmlNode *resource, bool *ret_here)
{
	const char *found = NULL;

	*ret_here = true;
	constraints_each (constraint, resource, "rsc_ticket")
		if (*ret_here && names(constraint, resource)) {
			found = xml_get(constraint, "ticket");
			*ret_here = is_ticket_granted(cib, found);
		}
	return found;
}

static void find_tickets(struct cluster_state *cluster)
{
	for (int i = 0; i < cluster->services; i++) {
		struct cluster_service *service = &cluster->service[i];
		bool here;

		service->ticket = find_ticket(cluster->cib, service->resource, &here);
		service->away = !here;
		for (int j = 0; j < service->mirrors && !service->away; j++) {
			int below = cluster->mirror[service->mirror[j]].service;
			const char *ticket =
				find_ticket(cluster->cib, cluster->service[below].resource, &here);

			service->ticket = ticket ? ticket : service->ticket;
			service->away = !here;
		}
	}
}

/* Pacemaker's agents that only report on a node, and provide no service. */
static const char *const monitoring_agents[] = { "attribute", "ping", "pingd", "ifspeed", "SysInfo",
	"ClusterMon", "HealthCPU", "HealthIOWait", "HealthSMART", "controld", NULL };

const char *service_kind_name(const struct cluster_service *service)
{
	static const char *const words[] = {
		[KIND_GUEST] = "guest",
		[KIND_ADDRESS] = "address",
		[KIND_MIRROR] = "mirror",
		[KIND_BALANCER] = "balancer",
		[KIND_GROUP] = "group",
	};

	return service->kind == KIND_OTHER ? service->agent : words[service->kind];
}

const char *node_state_name(enum node_state state)
{
	static const char *const words[] = {
		[NODE_ONLINE] = "online",
		[NODE_STANDBY] = "standby",
		[NODE_MAINTENANCE] = "maintenance",
		[NODE_JOINING] = "joining",
		[NODE_OFF] = "off",
		[NODE_LOST] = "lost",
	};

	return words[state];
}

int cluster_node_number(const struct cluster_state *cluster, const char *name)
{
	for (int i = 0; i < cluster->nodes; i++)
		if (strcmp(cluster->node[i].name, name) == 0)
			return i;
	return -1;
}

int service_failback_node(
	const struct cluster_state *cluster, const struct cluster_service *service)
{
	int home = service->home ? cluster_node_number(cluster, service->home) : -1;

	if (home < 0 || !node_set_any(service->on) || service->lost || !service->managed)
		return -1;
	return node_set_has(service->on, home) ? -1 : home;
}

/* The state of the host of a VM without failover that does not run; otherwise NODE_ONLINE. */
static enum node_state find_awaited_state(
	const struct cluster_state *cluster, const struct cluster_service *service)
{
	const xmlDoc *cib = service->resource->doc;

	if (!service->local_host || (node_set_any(service->on) && !service->lost))
		return NODE_ONLINE;
	for (const struct drained_resource *one = activities_drained(cib); one; one = one->next)
		if (one->is_banned && strcmp(one->id, service->name) == 0)
			return NODE_STANDBY;
	for (int i = 0; i < cluster->nodes; i++)
		if (host_name_equal(cluster->node[i].name, service->local_host))
			return cluster->node[i].state;
	return NODE_ONLINE;
}

bool service_waits_for_host(
	const struct cluster_state *cluster, const struct cluster_service *service)
{
	enum node_state state = find_awaited_state(cluster, service);

	return state != NODE_ONLINE && state != NODE_MAINTENANCE;
}

bool service_is_drained(const struct cluster_state *cluster, const struct cluster_service *service)
{
	return find_awaited_state(cluster, service) == NODE_STANDBY;
}

node_set service_nodes(const struct cluster_service *service)
{
	return node_set_or(service->on, service->copies);
}

bool service_may_have_replicas(
	const struct cluster_state *cluster, const struct cluster_service *service, int node)
{
	for (int i = 0; i < service->mirrors; i++)
		if (constraints_forbid(cluster->mirror[service->mirror[i]].primitive,
			    cluster->node[node].name))
			return false;
	return true;
}

node_set service_allowed_nodes(
	const struct cluster_state *cluster, const struct cluster_service *service)
{
	node_set set = { 0 };

	for (int i = 0; i < cluster->nodes; i++)
		if (!constraints_forbid(service->resource, cluster->node[i].name) &&
			service_may_have_replicas(cluster, service, i))
			node_set_add(&set, i);
	return set;
}

node_set cluster_hosts(const struct cluster_state *cluster)
{
	node_set set = { 0 };

	for (int i = 0; i < cluster->nodes; i++)
		if (cluster->node[i].is_host)
			node_set_add(&set, i);
	return set;
}

node_set cluster_members(const struct cluster_state *cluster)
{
	node_set set = { 0 };

	for (int i = 0; i < cluster->nodes; i++)
		if (cluster->node[i].state != NODE_OFF && cluster->node[i].state != NODE_LOST)
			node_set_add(&set, i);
	return set;
}

node_set cluster_mirror_nodes(const struct cluster_state *cluster, int mirror)
{
	const struct cluster_service *service = &cluster->service[cluster->mirror[mirror].service];

	return node_set_and(service_nodes(service), cluster_members(cluster));
}

node_set cluster_site_nodes(const struct cluster_state *cluster, const char *site)
{
	node_set set = { 0 };

	for (int i = 0; i < cluster->nodes; i++)
		if (strcmp(cluster->node[i].site, site) == 0)
			node_set_add(&set, i);
	return set;
}

static const xmlNode *find_status(const struct cluster_state *cluster, const char *id)
{
	return xml_child_by_id(xml_child(cluster->status, "resources"), NULL, id);
}

/* The part of the status that has this primitive. */
static const xmlNode *find_status_around(const struct cluster_state *cluster, const char *primitive)
{
	int number = cluster_service_of(cluster, primitive);

	return number < 0 ? cluster->status : find_status(cluster, cluster->service[number].name);
}

const char *cluster_primitive_host(const struct cluster_state *cluster, const char *primitive)
{
	return status_active_node(find_status_around(cluster, primitive), primitive);
}

bool cluster_primitive_stays_stopped(const struct cluster_state *cluster, const char *primitive)
{
	int number = cluster_service_of(cluster, primitive);

	return (number >= 0 && cluster->service[number].away) ||
	       status_stays_stopped(find_status_around(cluster, primitive), primitive);
}

/* Finds where the service is active, and where its other instances run. */
static void read_locations(struct cluster_service *service, const struct cluster_state *cluster)
{
	const xmlNode *element = find_status(cluster, service->name);
	struct resource_places places = status_places(cluster->status, element);

	service->managed = status_is_managed(element);
	service->promotable = xml_is(element, "multi_state", "true");
	service->on = service->promotable ? places.promoted : places.all;
	service->copies = node_set_minus(places.some, service->on);
	service->starting = !service->clone && status_is_starting(element);
	service->lost = node_set_any(service->on);
	for (int i = 0; i < cluster->nodes; i++)
		if (node_set_has(service->on, i) && cluster->node[i].state != NODE_LOST)
			service->lost = false;
}

node_set service_part_nodes(const struct cluster_state *cluster,
	const struct cluster_service *service, const char *primitive, bool promoted)
{
	struct resource_places places =
		status_part_places(cluster->status, find_status(cluster, service->name), primitive);

	return promoted ? places.promoted : places.all;
}

long service_open_connections(
	const struct cluster_state *cluster, const struct cluster_service *service, int node)
{
	long count = 0;

	cib_each_part (part, service->resource) {
		long left = old_connections_count(cluster->old_connections, cluster->cib,
			xml_get(part, "id"), cluster->node[node].name);

		count += left > 0 ? left : 0;
	}
	return count;
}

/* Nodes */

static enum node_state read_state(const struct node_status *node)
{
	if (node->unclean)
		return NODE_LOST;
	/* A node that has left may keep the attribute of its shutdown. */
	if (node->pending || (node->shutting_down && node->online))
		return NODE_JOINING;
	if (!node->online)
		return NODE_OFF;
	if (node->maintenance)
		return NODE_MAINTENANCE;
	return node->standby || node->standby_after_failure ? NODE_STANDBY : NODE_ONLINE;
}

bool cluster_is_quorate(const xmlNode *cib)
{
	return xml_is(cib, "have-quorum", "1") || xml_is(cib, "have-quorum", "true");
}

bool cluster_ignores_quorum(const xmlNode *cib)
{
	return strcasecmp(cib_property(cib, "no-quorum-policy"), "ignore") == 0;
}

static void add_site(struct cluster_state *cluster, const char *site)
{
	for (int i = 0; i < cluster->sites; i++)
		if (strcmp(cluster->site[i], site) == 0)
			return;
	cluster->site[cluster->sites++] = site;
}

/* Reports group the nodes by this text, so all nodes of a zone get the first one's spelling. */
static const char *spell_zone(const struct cluster_state *cluster, const xmlNode *node)
{
	for (int i = 0; i < cluster->nodes; i++)
		if (cib_is_in_zone(node, cluster->node[i].zone))
			return cluster->node[i].zone;
	return cib_zone(node);
}

/* Includes remote nodes, because services may run there. */
static void read_nodes(struct cluster_state *cluster, const char *fencings)
{
	status_each_node (node, cluster->status) {
		const xmlNode *configured = cib_node_by_name(cluster->cib, node.name);
		const char *zone = configured ? spell_zone(cluster, configured) : "";

		cluster->node[cluster->nodes++] = (struct cluster_node){
			.name = node.name,
			.site = configured ? cib_site(configured) : node.name,
			.zone = zone,
			.memory = configured ? cib_memory(configured) : -1,
			.is_spare = configured && cib_is_spare(configured),
			.id = node.id,
			.is_host = node.is_member,
			.container = xml_get(node.element, "id_as_resource"),
			.state = read_state(&node),
			.is_leaving = node.shutting_down && node.online,
			.fenced = *fencings ? fence_history_read(
						      fencings, strlen(fencings), node.name)
					    : 0,
			.health = host_report_of(cluster->cib, node.name),
		};
		add_site(cluster, cluster->node[cluster->nodes - 1].site);
	}
}

/* Services */

/* Reads since when the service is active on a node, and whether it is degraded there. */
static void read_history(
	struct cluster_service *service, const struct cluster_state *cluster, int node)
{
	const char *name = cluster->node[node].name;
	bool spread = service->clone && node_set_count(service->on) > 1;
	long long since = 0;

	cib_each_part (part, service->resource) {
		long long when = history_since(cluster->cib, name, xml_get(part, "id"));

		since = when > since ? when : since;
		if (history_degraded(cluster->cib, name, xml_get(part, "id"), NULL))
			node_set_add(&service->degraded, node);
	}
	if (since && node_set_has(service->on, node) &&
		(!service->since || (spread ? since < service->since : since > service->since)))
		service->since = since;
}

static bool is_service(const xmlNode *agent)
{
	if (!agent || xml_is(agent, "class", "stonith"))
		return false;
	for (int i = 0; monitoring_agents[i]; i++)
		if (xml_is(agent, "provider", "pacemaker") &&
			xml_is(agent, "type", monitoring_agents[i]))
			return false;
	return true;
}

/*
 * True if target-role lets the resource run, and a promotable clone be promoted. The primitives are
 * checked because pcs disables the members of a group or clone, not the parent.
 */
static bool is_wanted(const xmlNode *resource)
{
	cib_each_part (part, resource) {
		const char *role = cib_meta(part, "target-role");
		const xmlNode *clone = cib_clone(part);
		bool demoted =
			role && clone && cib_is_promotable(clone) &&
			(strcasecmp(role, "Unpromoted") == 0 || strcasecmp(role, "Slave") == 0);

		if (!demoted && (!role || strcasecmp(role, "Stopped") != 0))
			return true;
	}
	return false;
}

/* False for a resource that is not a service, such as a fence device. */
static bool describe_service(
	const struct cluster_state *cluster, const xmlNode *resource, struct cluster_service *ret)
{
	const xmlNode *first = cib_next_part(resource, NULL);
	const xmlNode *agent = first ? cib_agent(first) : NULL;
	bool group = first && cib_next_part(resource, first);

	if (!is_service(agent))
		return false;
	*ret = (struct cluster_service){
		.name = xml_get(resource, "id"),
		.resource = resource,
		.drbd = -1,
		.kind = group ? KIND_GROUP : cib_kind(first),
		.agent = group ? "" : xml_get(agent, "type"),
		.clone = xml_named(resource, "clone") || xml_named(resource, "master"),
		.home = constraints_home(resource),
		.local_host = allow_list_local_host(resource),
		.wanted = is_wanted(resource),
	};
	cib_each_part (part, resource)
		ret->memory += cib_memory(part) > 0 ? cib_memory(part) : 0;
	read_locations(ret, cluster);
	return true;
}

static void read_services(struct cluster_state *cluster)
{
	const xmlNode *resources = xml_child(cib_configuration(cluster->cib), "resources");
	size_t count = xmlChildElementCount((xmlNode *)resources);

	cluster->service = arena_alloc(count * sizeof(*cluster->service));
	cluster->mirror = arena_alloc(count * sizeof(*cluster->mirror));
	cluster->services_by_name = key_table_new((int)count);
	xml_each (one, resources, NULL) {
		struct cluster_service *service = &cluster->service[cluster->services];

		if (xml_named(one, "template") || !describe_service(cluster, one, service))
			continue;
		key_table_add(cluster->services_by_name, service->name, cluster->services++);
		if (service->kind == KIND_MIRROR)
			add_mirror(cluster, service);
		for (int i = 0; i < cluster->nodes; i++)
			if (node_set_has(service_nodes(service), i)) {
				cluster->node[i].runs = true;
				read_history(service, cluster, i);
			}
	}
}

int cluster_state_read(
	struct cluster_state *ret, const xmlNode *cib, const xmlNode *status, const char *fencings)
{
	*ret = (struct cluster_state){
		.cib = cib,
		.status = status,
		.quorate = cluster_is_quorate(cib),
		.fencing = cib_fences_nodes(cib),
		.has_history = *fencings,
		.oldest_operation = history_oldest(cib, NULL),
	};
	if (status_count_nodes(status) > CLUSTER_NODES_MAX)
		return -E2BIG;
	read_nodes(ret, fencings);
	read_services(ret);
	link_mirrors(ret);
	find_tickets(ret);
	return 0;
}

void cluster_state_free(struct cluster_state *cluster)
{
	key_table_free(cluster->services_by_name);
	cluster->services_by_name = NULL;
}
