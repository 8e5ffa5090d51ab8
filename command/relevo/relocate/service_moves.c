// SPDX-License-Identifier: GPL-2.0-or-later
/* service_moves: compares the scheduler's replies before and during a relocation. */
#include "relocate/service_moves.h"

#include "cli/common.h"
#include "cluster/node_status.h"
#include "cluster/resource_status.h"
#include "cluster/scheduler.h"

/* The nodes on which a service has started, as "a b", for free(). */
static char *read_place(const xmlDoc *reply, const xmlNode *element, enum move_kind kind)
{
	const xmlNode *status = scheduler_status(reply);
	struct resource_places places = status_places(status, element);

	return status_format_nodes(
		status, kind == MOVE_PROMOTED ? places.started_promoted : places.started);
}

static void add_service(
	struct service_moves *to, const xmlNode *element, const xmlNode *top, enum move_kind kind)
{
	auto_free char *home = read_place(to->document, element, kind);

	arena_append(to->each, to->count,
		(struct service_move){ .element = element,
			.id = xml_get(element, "id"),
			.top = xml_get(top, "id"),
			.kind = kind,
			.home = arena_printf("%s", home),
			.to = "" });
}

/* Pacemaker adds a guest node's connection by itself, and no constraint can refer to it. */
static bool is_guest_connection(const struct service_moves *services, const xmlNode *element)
{
	return xml_is(element, "resource_agent", "ocf:pacemaker:remote") &&
	       status_find_node(scheduler_status(services->document), xml_get(element, "id"))
		       .is_guest;
}

/* Adds the services below `parent`. */
static void add_services(struct service_moves *to, const xmlNode *parent, const xmlNode *top)
{

	xml_each (child, parent, NULL) {
		if (xml_named(child, "group")) {
			add_services(to, child, child);
			continue;
		}
		if (strncmp(xml_get(child, "resource_agent"), "stonith:", 8) == 0 ||
			is_guest_connection(to, child))
			continue;
		add_service(to, child, top ? top : child,
			xml_named(child, "resource") ? MOVE_PRIMITIVE : MOVE_CLONE);
		if (xml_is(child, "multi_state", "true"))
			add_service(to, child, child, MOVE_PROMOTED);
	}
}

static void find_kept_stopped(struct service_moves *services, const xmlDoc *reply)
{
	const xmlNode *resources = xml_child(scheduler_status(reply), "resources");

	for (int i = 0; i < services->count; i++) {
		struct service_move *service = &services->each[i];
		const xmlNode *element = status_find_resource(resources, service->id);
		const xmlNode *instance = xml_child(
			xml_child(element, "group") ? xml_child(element, "group") : element,
			"resource");

		service->is_kept_stopped =
			status_stays_stopped(
				element, instance ? xml_get(instance, "id") : service->id) ||
			(i > 0 && service[-1].is_kept_stopped &&
				strcmp(service[-1].top, service->top) == 0);
	}
}

void service_moves_begin(xmlDoc *reply, struct service_moves *ret)
{

	*ret = (struct service_moves){ .document = arena_own_xml(reply) };
	add_services(ret, xml_child(scheduler_status(reply), "resources"), NULL);
	find_kept_stopped(ret, reply);
}

bool move_is_named_by(const struct service_move *service, const char *name)
{
	char plain[256];

	snprintf(plain, sizeof(plain), "%.*s", (int)strcspn(name, ":"), name);
	return strcmp(service->id, name) == 0 || strcmp(service->id, plain) == 0 ||
	       (service->kind != MOVE_PRIMITIVE && status_find_resource(service->element, plain));
}

static enum move_change classify_action(const struct service_move *service, const xmlNode *action)
{
	if (service->kind == MOVE_CLONE)
		return MOVE_PARTLY;
	if (service->kind == MOVE_PROMOTED && xml_is(action, "action", "promote"))
		return MOVE_RESTART;
	if (service->kind == MOVE_PROMOTED)
		return service->change || !cib_is_promoted(action) ? service->change : MOVE_STOP;
	if (xml_is(action, "action", "migrate"))
		return MOVE_LIVE;
	return xml_is(action, "action", "stop") ? MOVE_STOP : MOVE_RESTART;
}

/* The target node: "dest" for a move, "source" for a promotion, and "node" for a start. */
static const char *find_destination(const xmlNode *action)
{
	if (*xml_get(action, "dest"))
		return xml_get(action, "dest");
	return *xml_get(action, "source") ? xml_get(action, "source") : xml_get(action, "node");
}

void service_moves_predict(struct service_moves *services, const xmlDoc *reply)
{
	const xmlNode *action = NULL;

	while ((action = scheduler_next_action(reply, action)))
		for (int i = 0; i < services->count; i++) {
			struct service_move *service = &services->each[i];
			enum move_change change;

			if (!*service->home ||
				!move_is_named_by(service, xml_get(action, "resource")))
				continue;
			change = classify_action(service, action);
			if (change != MOVE_NONE && change != service->change)
				service->to = arena_printf(
					"%s", change == MOVE_STOP ? "" : find_destination(action));
			service->change = change;
		}
}

int service_moves_ask(xmlDoc *cib, struct service_moves *ret, char why[REASON_MAX])
{
	xmlDoc *reply = NULL;
	int r = scheduler_ask(cib, NULL, &reply, why);

	if (r == 0)
		service_moves_begin(reply, ret);
	return r;
}

int service_moves_forecast(xmlDoc *cib, struct service_moves *ret, char why[REASON_MAX])
{
	int r = service_moves_ask(cib, ret, why);

	if (r == 0)
		service_moves_predict(ret, ret->document);
	return r;
}

void service_moves_update(struct service_moves *services, const xmlDoc *reply, long long when)
{
	const xmlNode *resources = xml_child(scheduler_status(reply), "resources");

	for (int i = 0; i < services->count; i++) {
		struct service_move *service = &services->each[i];
		auto_free char *place = read_place(
			reply, status_find_resource(resources, service->id), service->kind);

		service->left |= strcmp(place, service->home) != 0;
		if (!service->stay_count || strcmp(place, move_current_place(service)) != 0)
			arena_append(service->stays, service->stay_count,
				(struct service_stay){ when, arena_printf("%s", place) });
	}
	find_kept_stopped(services, reply);
}

bool move_is_down(const struct service_move *service)
{
	return !*move_current_place(service) && !service->is_kept_stopped;
}

const char *move_current_place(const struct service_move *service)
{
	return service->stay_count ? service->stays[service->stay_count - 1].place : service->home;
}

bool move_is_pending(const struct service_move *service)
{
	return service->change != MOVE_NONE && service->kind != MOVE_CLONE && !service->left &&
	       strcmp(service->to, service->home) != 0;
}

/* During a live migration, Pacemaker lists the service on both nodes. */
const char *move_first_destination(const struct service_move *service)
{
	for (int i = 0; i < service->stay_count; i++) {
		const char *place = service->stays[i].place;

		if (*place && !strchr(place, ' ') && strcmp(place, service->home) != 0)
			return place;
	}
	return NULL;
}

bool move_is_home(const struct service_move *service)
{
	return strcmp(move_current_place(service), service->home) == 0;
}

bool move_leaves(const struct service_move *service)
{
	return service->change != MOVE_NONE && service->change != MOVE_PARTLY;
}

bool service_moves_any_leaves(const struct service_moves *services)
{
	for (int i = 0; i < services->count; i++)
		if (move_leaves(&services->each[i]))
			return true;
	return false;
}

static bool is_mirror(const struct service_move *clone)
{
	const char *agent =
		strrchr(xml_get(xml_child(clone->element, "resource"), "resource_agent"), ':');

	return agent && (strcmp(agent, ":mirror") == 0 || strcmp(agent, ":drbd") == 0);
}

void move_describe(const struct service_move *service, FILE *to)
{
	switch (service->change) {
	case MOVE_NONE:
		break;
	case MOVE_LIVE:
		cli_print_line(to, "  %s live-migrates from %s to %s", service->id, service->home,
			service->to);
		break;
	case MOVE_RESTART:
		if (strcmp(service->to, service->home) == 0) {
			cli_print_line(to, "  %s restarts on %s", service->id, service->home);
			break;
		}
		cli_print_line(to, "  %s %s %s and %s %s", service->id,
			service->kind == MOVE_PROMOTED ? "is demoted on" : "stops on",
			service->home, service->kind == MOVE_PROMOTED ? "promoted on" : "starts on",
			service->to);
		break;
	case MOVE_STOP:
		cli_print_line(to, "  %s stops on %s, and stays stopped until the failback",
			service->id, service->home);
		break;
	case MOVE_PARTLY:
		cli_print_line(to, "  %s%s", service->id,
			is_mirror(service) ? ": this DRBD resource has only one replica meanwhile"
					   : ": fewer nodes run it meanwhile");
		break;
	}
}
