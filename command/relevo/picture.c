// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * picture: who is in the cluster, what runs where, and on which mirrors. Names are from the
 * configuration, places from the scheduler's view of the status. Tickets let several clusters share
 * a service: it runs where its ticket is, and booth or an administrator gives that to another one.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/cleanup.h"
#include "base/value.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/constraints.h"
#include "drbd/fence_view.h"
#include "look.h"
#include "net/connection.h"

/* The default of adjust_master_score, and which of its four numbers a node with good data has. */
#define SCORES "5 10 1000 10000"
#define ALONE  2

#define FROZEN "has its I/O suspended" /* as the agent says it */

static void read_mirrors(struct picture *picture)
{
	for (int i = 0; i < picture->services; i++) {
		const struct picture_service *service = &picture->service[i];
		const xmlNode *primitive = cib_next_part(service->resource, NULL);
		const char *name = cib_parameter(primitive, "drbd_resource");

		if (service->kind != KIND_MIRROR)
			continue;
		picture->mirror[picture->mirrors++] = (struct picture_mirror){
			.service = i,
			.resource = *name ? name : service->name,
			.primitive = primitive,
		};
	}
}

static void link_mirror(struct picture *picture, int service, int mirror)
{
	struct picture_service *one = &picture->service[service];

	for (int i = 0; i < one->mirrors; i++)
		if (one->mirror[i] == mirror)
			return;
	if (one->mirrors < SERVICE_MIRRORS)
		one->mirror[one->mirrors++] = mirror;
}

/* The service with this id, or a part of this id; -1: none. */
static int find_service(const struct picture *picture, const char *id)
{
	for (int i = 0; *id && i < picture->services; i++)
		if (cib_has(picture->service[i].resource, id))
			return i;
	return -1;
}

/* The mirror that a service is; -1: it is none. */
static int find_mirror(const struct picture *picture, int service)
{
	for (int i = 0; i < picture->mirrors; i++)
		if (picture->mirror[i].service == service)
			return i;
	return -1;
}

/* Links the services of a colocation to each mirror in it. */
static void read_colocation(struct picture *picture, const xmlNode *constraint)
{
	int found[32] = { find_service(picture, xml_get(constraint, "rsc")),
		find_service(picture, xml_get(constraint, "with-rsc")) };
	int count = 2;

	xml_each (set, constraint, "resource_set")
		for (const xmlNode *one = xml_child(set, "resource_ref");
			one && count < (int)ARRAY_SIZE(found); one = xml_next(one, "resource_ref"))
			found[count++] = find_service(picture, xml_get(one, "id"));
	for (int i = 0; i < count; i++) {
		int mirror = found[i] < 0 ? -1 : find_mirror(picture, found[i]);

		for (int j = 0; mirror >= 0 && j < count; j++)
			if (found[j] >= 0 && find_mirror(picture, found[j]) < 0)
				link_mirror(picture, found[j], mirror);
	}
}

/* Of a guest, its parameter "mirrors" has DRBD's names. */
static void read_guest(struct picture *picture, int service)
{
	const xmlNode *resource = picture->service[service].resource;

	cib_each_part (part, resource) {
		const char *names = cib_parameter(part, "mirrors");

		for (int i = 0; i < picture->mirrors; i++)
			if (value_has_word(names, picture->mirror[i].resource,
				    strlen(picture->mirror[i].resource)))
				link_mirror(picture, service, i);
	}
}

static void link_mirrors(struct picture *picture)
{
	const xmlNode *constraints =
		xml_child(xml_child(picture->cib, "configuration"), "constraints");

	for (int i = 0; i < picture->mirrors; i++)
		link_mirror(picture, picture->mirror[i].service, i);
	for (int i = 0; i < picture->services; i++)
		read_guest(picture, i);
	xml_each (one, constraints, "rsc_colocation")
		if (*xml_get(one, "score") != '-')
			read_colocation(picture, one);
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

/* One that is in standby is as good as none. */
static bool is_here(const xmlNode *cib, const char *ticket)
{
	const xmlNode *state =
		xml_child(xml_child(xml_child(cib, "status"), "tickets"), "ticket_state");

	while (state && !xml_is(state, "id", ticket))
		state = xml_next(state, "ticket_state");
	return cib_is_true(xml_get(state, "granted")) && !cib_is_true(xml_get(state, "standby"));
}

/*
 * The ticket that a resource needs, or one in it, and whether this cluster has it; of several one
 * that it has not. NULL: it needs none.
 */
static const char *find_ticket(const xmlNode *cib, const xmlNode *resource, bool *ret_here)
{
	const xmlNode *constraint =
		xml_child(xml_child(cib_configuration(cib), "constraints"), "rsc_ticket");
	const char *found = NULL;

	*ret_here = true;
	for (; constraint && *ret_here; constraint = xml_next(constraint, "rsc_ticket"))
		if (names(constraint, resource)) {
			found = xml_get(constraint, "ticket");
			*ret_here = is_here(cib, found);
		}
	return found;
}

static void find_tickets(struct picture *picture)
{
	for (int i = 0; i < picture->services; i++) {
		struct picture_service *service = &picture->service[i];
		bool here;

		service->ticket = find_ticket(picture->cib, service->resource, &here);
		service->away = !here;
		for (int j = 0; j < service->mirrors && !service->away; j++) {
			int below = picture->mirror[service->mirror[j]].service;
			const char *ticket =
				find_ticket(picture->cib, picture->service[below].resource, &here);

			service->ticket = ticket ? ticket : service->ticket;
			service->away = !here;
		}
	}
}

/* For picture_make(): the mirrors, and the tickets, of the services that it has found. */
static void picture_add_mirrors(struct picture *picture)
{
	read_mirrors(picture);
	link_mirrors(picture);
	find_tickets(picture);
}

/* The lowest promotion score of a node whose own data are good. */
static long least_score(const struct picture_mirror *mirror)
{
	const char *scores = cib_parameter(mirror->primitive, "adjust_master_score");
	long numbers[4] = { 0 };

	if (sscanf(scores, "%ld %ld %ld %ld", &numbers[0], &numbers[1], &numbers[2], &numbers[3]) !=
		4)
		sscanf(SCORES, "%ld %ld %ld %ld", &numbers[0], &numbers[1], &numbers[2],
			&numbers[3]);
	return numbers[ALONE];
}

/*
 * What the agent's reason says between the mirror's name, which a long one lacks, and the time: "is
 * being synchronised".
 */
static void copy_words(const char *reason, char *words, size_t size)
{
	const char *begin = strncmp(reason, "mirror '", 8) == 0 ? strstr(reason, "' ") : NULL;
	const char *end;

	begin = begin ? begin + 2 : reason;
	end = strstr(begin, " since ");
	snprintf(words, size, "%.*s", end ? (int)(end - begin) : (int)strlen(begin), begin);
}

/* True if the score of a node that has such scores says that its data are not good. */
static bool has_low_score(
	const struct picture *picture, const struct picture_mirror *mirror, int node)
{
	const struct picture_service *service = &picture->service[mirror->service];
	char name[256];
	const char *score;

	if (!service->promotable ||
		*cib_parameter(mirror->primitive, "remove_master_score_if_peer_primary"))
		return false;
	snprintf(name, sizeof(name), "master-%s", xml_get(mirror->primitive, "id"));
	score = history_attribute(picture->cib, picture->node[node].name, name);
	return !score || cib_score(score) < least_score(mirror);
}

void picture_copy_problem(
	const struct picture *picture, int mirror, int node, char *words, size_t size)
{
	const struct picture_mirror *one = &picture->mirror[mirror];
	const struct picture_service *service = &picture->service[one->service];
	const char *reason = history_degraded(
		picture->cib, picture->node[node].name, xml_get(one->primitive, "id"), NULL);

	*words = '\0';
	if (!((service->on | service->copies) >> node & 1)) {
		snprintf(words, size, "does not run");
		return;
	}
	if (reason)
		copy_words(reason, words, size);
	/* These are the other node's. */
	if (strncmp(words, "synchronises ", 13) == 0 || strncmp(words, "has a peer ", 11) == 0)
		*words = '\0';
	if (!*words && has_low_score(picture, one, node))
		snprintf(words, size, "is not up to date");
}

/*
 * True if the copy lacks only a node that has left the cluster: nothing was written there since, as
 * DRBD lets none write that has lost its peer and cannot fence it. DRBD 8.4 calls its only peer
 * 'peer', and I/O that waits for a fencing names none: that is gone if the mirror is up on no other
 * node of the cluster.
 */
static bool has_lost_dead_peer(
	const struct picture *picture, int mirror, int node, const char *words)
{
	const struct picture_service *service = &picture->service[picture->mirror[mirror].service];
	node_set gone = 0;
	char name[128] = "peer";
	int peer;

	if (sscanf(words, "has lost '%127[^']'", name) != 1 &&
		strncmp(words, FROZEN, strlen(FROZEN)) != 0)
		return false;
	for (int i = 0; i < picture->nodes; i++)
		if (picture->node[i].state == NODE_LOST || picture->node[i].state == NODE_OFF)
			gone |= 1ULL << i;
	peer = picture_find(picture, name);
	if (peer >= 0)
		return gone >> peer & 1;
	return strcmp(name, "peer") == 0 &&
	       !((service->on | service->copies) & ~gone & ~(1ULL << node));
}

void picture_copy_fault(
	const struct picture *picture, int mirror, int node, char *words, size_t size)
{
	picture_copy_problem(picture, mirror, node, words, size);
	if (has_lost_dead_peer(picture, mirror, node, words))
		*words = '\0';
}

/* The first node with the attribute mirror-RESOURCE-KIND, and its value; or -1 and NULL. */
static int find_attribute(
	const struct picture *picture, int mirror, const char *kind, const char **ret_value)
{
	char name[256];

	snprintf(name, sizeof(name), "mirror-%.200s-%s", picture->mirror[mirror].resource, kind);
	for (int i = 0; i < picture->nodes; i++) {
		*ret_value = history_attribute(picture->cib, picture->node[i].name, name);
		if (*ret_value && **ret_value)
			return i;
	}
	*ret_value = NULL;
	return -1;
}

const char *picture_resync(const struct picture *picture, int mirror)
{
	const char *value;

	find_attribute(picture, mirror, "resync", &value);
	return value;
}

int picture_only_copy(const struct picture *picture, int mirror)
{
	const char *value;

	return find_attribute(picture, mirror, "only-copy", &value);
}

int picture_sole_copy(const struct picture *picture, int mirror)
{
	int first = picture_only_copy(picture, mirror);
	char name[256];

	snprintf(name, sizeof(name), "mirror-%.200s-only-copy", picture->mirror[mirror].resource);
	for (int i = first + 1; first >= 0 && i < picture->nodes; i++)
		if (history_attribute(picture->cib, picture->node[i].name, name))
			return -1;
	return first;
}

/* Agents of pacemaker's that serve nobody: they tell the cluster something of a node. */
static const char *const helpers[] = { "attribute", "ping", "pingd", "ifspeed", "SysInfo",
	"ClusterMon", "HealthCPU", "HealthIOWait", "HealthSMART", "controld", NULL };

const char *picture_kind(const struct picture_service *service)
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

const char *picture_state(enum node_state state)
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

int picture_find(const struct picture *picture, const char *name)
{
	for (int i = 0; i < picture->nodes; i++)
		if (strcmp(picture->node[i].name, name) == 0)
			return i;
	return -1;
}

int picture_way_home(const struct picture *picture, const struct picture_service *service)
{
	int home = service->home ? picture_find(picture, service->home) : -1;

	if (home < 0 || !service->on || service->lost || !service->managed)
		return -1;
	return service->on >> home & 1 ? -1 : home;
}

node_set picture_site(const struct picture *picture, const char *site)
{
	node_set set = 0;

	for (int i = 0; i < picture->nodes; i++)
		if (strcmp(picture->node[i].site, site) == 0)
			set |= 1ULL << i;
	return set;
}

/* Places */

struct places {
	node_set all;      /* where all of it runs */
	node_set some;     /* where a part of it does */
	node_set promoted; /* where it has that role */
};

static struct places leaf_places(const struct picture *picture, const xmlNode *leaf)
{
	struct places places = { 0 };
	bool promoted = cib_is_promoted(leaf);

	if (!xml_is(leaf, "active", "true") || xml_is(leaf, "failed", "true"))
		return places;
	xml_each (node, leaf, "node") {
		int number = picture_find(picture, xml_get(node, "name"));

		if (number >= 0)
			places.all |= 1ULL << number;
	}
	places.some = places.all;
	places.promoted = promoted ? places.all : 0;
	return places;
}

/*
 * A bundle's replica: its container, address and connection are on a node, and the service is on
 * the guest node that has the connection's name.
 */
static struct places replica_places(const struct picture *picture, const xmlNode *replica)
{
	struct places places = { 0 };
	node_set guests = 0;
	bool whole = true;

	xml_each (child, replica, NULL) {
		struct places part = leaf_places(picture, child);
		int guest = picture_find(picture, xml_get(child, "id"));

		guests |= guest < 0 ? 0 : 1ULL << guest;
		places.some |= part.some;
		places.promoted |= part.promoted;
		whole = whole && part.some;
	}
	places.all = whole ? places.some & guests : 0;
	return places;
}

static struct places find_places(const struct picture *picture, const xmlNode *element)
{
	bool together = xml_named(element, "group");
	struct places places = { .all = together ? ~0ULL : 0 };

	if (xml_named(element, "resource"))
		return leaf_places(picture, element);
	if (xml_named(element, "replica"))
		return replica_places(picture, element);
	xml_each (child, element, NULL) {
		struct places part = find_places(picture, child);

		places.all = together ? places.all & part.all : places.all | part.all;
		places.some |= part.some;
		places.promoted |= part.promoted;
	}
	places.all &= places.some;
	return places;
}

static const xmlNode *find_status(const struct picture *picture, const char *id)
{
	const xmlNode *element = xml_child(xml_child(picture->status, "resources"), NULL);

	while (element && !xml_is(element, "id", id))
		element = xml_next(element, NULL);
	return element;
}

static bool is_starting(const xmlNode *element)
{
	xml_each (child, element, NULL)
		if (is_starting(child))
			return true;
	return xml_is(element, "role", "Starting");
}

/* Where the service runs, and where else a copy of it. */
static void read_places(struct picture_service *service, const struct picture *picture)
{
	const xmlNode *element = find_status(picture, service->name);
	struct places places = { 0 };

	if (element)
		places = find_places(picture, element);
	service->promotable = xml_is(element, "multi_state", "true");
	service->on = service->promotable ? places.promoted : places.all;
	service->copies = places.some & ~service->on;
	service->starting = !service->clone && is_starting(element);
	service->lost = service->on;
	for (int i = 0; i < picture->nodes; i++)
		if (service->on >> i & 1 && picture->node[i].state != NODE_LOST)
			service->lost = false;
}

/* Those of a primitive in the element, with its numbered copies. */
static struct places find_part(
	const struct picture *picture, const xmlNode *element, const char *primitive)
{
	size_t length = strlen(primitive);
	const char *id = xml_get(element, "id");
	struct places places = { 0 };

	if (xml_named(element, "resource"))
		return strncmp(id, primitive, length) == 0 && (!id[length] || id[length] == ':')
			       ? leaf_places(picture, element)
			       : places;
	xml_each (child, element, NULL) {
		struct places part = find_part(picture, child, primitive);

		places.all |= part.all;
		places.promoted |= part.promoted;
	}
	return places;
}

node_set picture_places(const struct picture *picture, const struct picture_service *service,
	const char *primitive, bool promoted)
{
	struct places places = find_part(picture, find_status(picture, service->name), primitive);

	return promoted ? places.promoted : places.all;
}

long picture_left(const struct picture *picture, const struct picture_service *service, int node)
{
	long count = 0;

	for (const xmlNode *part = cib_next_part(service->resource, NULL); part;
		part = cib_next_part(service->resource, part)) {
		char name[256];
		long left;

		snprintf(name, sizeof(name), CONNECTION_LEFT "%s", xml_get(part, "id"));
		left = connection_left(
			history_attribute(picture->cib, picture->node[node].name, name),
			time(NULL));
		count += left > 0 ? left : 0;
	}
	return count;
}

/* Nodes */

static enum node_state read_state(const xmlNode *node)
{
	if (xml_is(node, "unclean", "true"))
		return NODE_LOST;
	if (xml_is(node, "pending", "true") || xml_is(node, "shutdown", "true"))
		return NODE_JOINING;
	if (!xml_is(node, "online", "true"))
		return NODE_OFF;
	if (xml_is(node, "maintenance", "true"))
		return NODE_MAINTENANCE;
	if (xml_is(node, "standby", "true") || xml_is(node, "standby_onfail", "true"))
		return NODE_STANDBY;
	return NODE_ONLINE;
}

bool picture_is_quorate(const xmlNode *cib)
{
	return xml_is(cib, "have-quorum", "1") || xml_is(cib, "have-quorum", "true");
}

static const char *find_site(const xmlNode *cib, const char *name)
{
	const xmlNode *node = cib_next_node(cib, NULL);

	while (node && !xml_is(node, "uname", name))
		node = cib_next_node(cib, node);
	return node ? cib_site(node) : name;
}

static void add_site(struct picture *picture, const char *site)
{
	for (int i = 0; i < picture->sites; i++)
		if (strcmp(picture->site[i], site) == 0)
			return;
	picture->site[picture->sites++] = site;
}

/* Remote nodes, too: services may run there. */
static void read_nodes(struct picture *picture, const char *fencings)
{
	const xmlNode *node = xml_child(xml_child(picture->status, "nodes"), "node");

	for (; node && picture->nodes < PICTURE_NODES; node = xml_next(node, "node")) {
		const char *name = xml_get(node, "name");

		picture->node[picture->nodes++] = (struct picture_node){
			.name = name,
			.site = find_site(picture->cib, name),
			.id = atol(xml_get(node, "id")),
			.state = read_state(node),
			.fenced = *fencings ? fence_history_read(fencings, strlen(fencings), name)
					    : 0,
		};
		add_site(picture, picture->node[picture->nodes - 1].site);
	}
}

/* Services */

static long long find_since(const struct picture *picture, const struct picture_service *service)
{
	bool spread = service->clone && (service->on & (service->on - 1));
	long long found = 0;

	for (int i = 0; i < picture->nodes; i++) {
		long long since = 0;

		for (const xmlNode *part = cib_next_part(service->resource, NULL);
			part && service->on >> i & 1;
			part = cib_next_part(service->resource, part)) {
			long long when = history_since(
				picture->cib, picture->node[i].name, xml_get(part, "id"));

			since = when > since ? when : since;
		}
		if (since && (!found || (spread ? since < found : since > found)))
			found = since;
	}
	return found;
}

static node_set find_degraded(const struct picture *picture, const struct picture_service *service)
{
	node_set degraded = 0;

	for (int i = 0; i < picture->nodes; i++)
		for (const xmlNode *part = cib_next_part(service->resource, NULL);
			part && (service->on | service->copies) >> i & 1;
			part = cib_next_part(service->resource, part))
			if (history_degraded(
				    picture->cib, picture->node[i].name, xml_get(part, "id"), NULL))
				degraded |= 1ULL << i;
	return degraded;
}

static bool is_service(const xmlNode *agent)
{
	if (!agent || xml_is(agent, "class", "stonith"))
		return false;
	for (int i = 0; helpers[i]; i++)
		if (xml_is(agent, "provider", "pacemaker") && xml_is(agent, "type", helpers[i]))
			return false;
	return true;
}

/*
 * True if an administrator wants it to run, and of a promotable clone an instance promoted: pcs
 * stops what is in a group or clone, and not the whole.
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

/* False if the cluster leaves a member of a group alone, or all instances of a clone. */
static bool is_managed(const xmlNode *status)
{
	bool together = xml_named(status, "group") || xml_named(status, "replica");
	const xmlNode *child = xml_named(status, "resource") ? NULL : xml_child(status, NULL);

	if (xml_is(status, "managed", "false"))
		return false;
	if (!child)
		return true;
	for (; child; child = xml_next(child, NULL))
		if (is_managed(child) != together)
			return !together;
	return together;
}

/* False for what is no service, such as a fence device. */
static bool describe_service(
	const struct picture *picture, const xmlNode *resource, struct picture_service *ret)
{
	const xmlNode *first = cib_next_part(resource, NULL);
	const xmlNode *agent = first ? cib_agent(first) : NULL;
	bool group = first && cib_next_part(resource, first);

	if (!is_service(agent))
		return false;
	*ret = (struct picture_service){
		.name = xml_get(resource, "id"),
		.resource = resource,
		.kind = group ? KIND_GROUP : cib_kind(first),
		.agent = group ? "" : xml_get(agent, "type"),
		.clone = xml_named(resource, "clone") || xml_named(resource, "master"),
		.home = constraints_home(resource),
		.wanted = is_wanted(resource),
		.managed = is_managed(find_status(picture, xml_get(resource, "id"))),
	};
	read_places(ret, picture);
	ret->since = find_since(picture, ret);
	ret->degraded = find_degraded(picture, ret);
	return true;
}

static int read_services(struct picture *picture)
{
	const xmlNode *resources = xml_child(xml_child(picture->cib, "configuration"), "resources");
	size_t count = 0;

	xml_each (one, resources, NULL)
		count++;
	picture->service = calloc(count + 1, sizeof(*picture->service));
	picture->mirror = calloc(count + 1, sizeof(*picture->mirror));
	if (!picture->service || !picture->mirror)
		return -ENOMEM;
	xml_each (one, resources, NULL) {
		struct picture_service *service = &picture->service[picture->services];

		if (xml_named(one, "template") || !describe_service(picture, one, service))
			continue;
		picture->services++;
		for (int i = 0; i < picture->nodes; i++)
			if ((service->on | service->copies) >> i & 1)
				picture->node[i].runs = true;
	}
	return 0;
}

int picture_make(
	struct picture *ret, const xmlNode *cib, const xmlNode *status, const char *fencings)
{
	int r;

	*ret = (struct picture){
		.cib = cib,
		.status = status,
		.quorate = picture_is_quorate(cib),
		.fencing = cib_fences_nodes(cib),
		.has_history = *fencings,
	};
	read_nodes(ret, fencings);
	r = read_services(ret);
	if (r < 0)
		return r;
	picture_add_mirrors(ret);
	return 0;
}

void picture_free(struct picture *picture)
{
	free(picture->service);
	free(picture->mirror);
	picture->service = NULL;
	picture->mirror = NULL;
}
