// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * status_service: the details come from the CIB and from this host's copy of the definition, so no
 * other host has to answer. The text is printed from the same details as the JSON.
 */
#include "report/status_service.h"

#include "balancing/served.h"
#include "base/file.h"
#include "base/json.h"
#include "cli/format.h"
#include "cli/plain.h"
#include "cluster/constraints.h"
#include "cluster/memory_use.h"
#include "cluster/session.h"
#include "cluster/vm_lookup.h"
#include "guest/host_list.h"
#include "guest/vm_definition.h"
#include "report/problems.h"
#include "report/status_backends.h"
#include "report/status_data.h"
#include "report/status_format.h"
#include "report/status_json.h"
#include "report/status_table.h"

#define DEFINITION_MAX (4 << 20)

struct selection {
	const struct cluster_state *cluster;
	const char *name;
	bool *is_shown;     /* for each service */
	bool *is_concerned; /* the same, with the DRBD resources below them */
	node_set hosts;     /* on which they run */
	struct problems problems;
};

static bool select_service(struct selection *selection, const char *id)
{
	const struct cluster_state *cluster = selection->cluster;
	int number = cluster_service_of(cluster, id), mirror = cluster_mirror_number(cluster, id);
	const struct cluster_service *service;

	if (number < 0 && mirror < 0)
		return false;
	number = number < 0 ? cluster->mirror[mirror].service : number;
	service = &cluster->service[number];
	selection->is_shown[number] = selection->is_concerned[number] = true;
	for (int i = 0; i < service->mirrors; i++)
		selection->is_concerned[cluster->mirror[service->mirror[i]].service] = true;
	selection->hosts = node_set_or(selection->hosts, service->on);
	return true;
}

static bool select_by_name(struct selection *selection)
{
	struct served served;

	if (!served_find(selection->cluster->cib, selection->name, &served))
		return select_service(
			selection, vm_spell(selection->cluster->cib, selection->name));
	for (int i = 0; served_member(&served, i); i++)
		select_service(selection, xml_get(served_member(&served, i), "id"));
	return true;
}

static bool is_unprepared(const xmlNode *vm, const char *host)
{
	constraints_each (ban, vm, "rsc_location")
		if (constraints_is_unprepared(ban) && xml_is(ban, "rsc", xml_get(vm, "id")) &&
			xml_is(ban, "node", host))
			return true;
	return false;
}

/* True for a problem of the service, of its hosts, or of the whole cluster. */
static bool is_relevant(const struct selection *selection, const struct problem *problem)
{
	const struct cluster_state *cluster = selection->cluster;
	const char *resource = problem->resource ?: problem->about;
	int number = cluster_service_of(cluster, resource);
	int mirror = cluster_mirror_number(cluster, resource);

	return !*problem->about || strcmp(problem->about, selection->name) == 0 ||
	       (number >= 0 && selection->is_concerned[number]) ||
	       (mirror >= 0 && selection->is_concerned[cluster->mirror[mirror].service]) ||
	       (!problem->resource && node_set_overlaps(problem->nodes, selection->hosts));
}

static json_t *text_or_null(const char *text)
{
	return text && *text ? json_text(text) : json_null();
}

/* relevo change does not update the definition on a host that the VM has left or is unprepared for.
 */
static bool may_be_outdated(const xmlNode *vm)
{
	const struct words holders = host_list_holders(vm);

	return !cluster_from_file() &&
	       (!words_contain(&holders, session_self()) || is_unprepared(vm, session_self()));
}

static void add_devices(json_t *details, const xmlNode *vm)
{
	const char *path = cib_parameter(vm, "config");
	size_t size;
	auto_free char *text = may_be_outdated(vm) ? NULL : file_text(path, DEFINITION_MAX, &size);
	const struct vm_definition *definition =
		text ? vm_definition_read(text, size, xml_get(vm, "id")) : NULL;

	if (!definition) {
		json_array_append_new(json_object_get(details, "unreadable"), json_text(path));
		return;
	}
	vm_each_disk (disk, definition->domain)
		json_array_append_new(json_object_get(details, "disks"),
			json_pack("{s:o, s:o, s:b}", "target", json_text(disk.target), "source",
				text_or_null(*disk.path     ? disk.path
					     : *disk.volume ? disk.volume
							    : xml_get(disk.source, "name")),
				"removable", disk.is_removable));
	vm_each_device (card, definition->domain, "interface")
		json_array_append_new(json_object_get(details, "cards"),
			json_pack("{s:o, s:o, s:o}", "mac",
				text_or_null(xml_get(xml_child(card.element, "mac"), "address")),
				"network",
				text_or_null(*card.bridge    ? card.bridge
					     : *card.network ? card.network
							     : card.link),
				"vlan",
				text_or_null(xml_get(
					xml_child(xml_child(card.element, "vlan"), "tag"), "id"))));
}

static json_t *read_details(
	const struct cluster_state *cluster, const struct cluster_service *service)
{
	const xmlNode *first = cib_next_part(service->resource, NULL);
	json_t *details = json_pack("{s:o, s:i, s:o, s:[], s:[], s:[], s:[]}", "hosts",
		status_names_json(cluster, service_allowed_nodes(cluster, service)), "priority",
		atoi(cib_meta(first, "priority") ?: "0"), "apart",
		text_or_null(cib_meta(first, "relevo-apart")), "addresses", "disks", "cards",
		"unreadable");

	cib_each_part (part, service->resource) {
		const char *address = cib_kind(part) == KIND_ADDRESS
					      ? cib_parameter(part, "ip")
					      : cib_meta(part, SERVED_VM_ADDRESS);

		if (address && *address)
			json_array_append_new(
				json_object_get(details, "addresses"), json_text(address));
		if (cib_kind(part) == KIND_GUEST)
			add_devices(details, part);
	}
	return details;
}

static const char *get_text(const json_t *object, const char *key, const char *fallback)
{
	return json_string_value(json_object_get(object, key)) ?: fallback;
}

static void print_field(const char *label, const char *value, FILE *to)
{
	if (value && *value)
		fprintf(to, "  %-20s %s\n", label, plain_text(value));
}

static void print_devices(const json_t *details, FILE *to)
{
	json_t *one;
	size_t i;

	json_array_foreach (json_object_get(details, "disks"), i, one)
		print_field(json_is_true(json_object_get(one, "removable")) ? "CD" : "disk",
			arena_printf("%s %s", get_text(one, "target", ""),
				get_text(one, "source", "(empty)")),
			to);
	json_array_foreach (json_object_get(details, "cards"), i, one)
		print_field("network card",
			arena_printf("%s on %s%s%s", get_text(one, "mac", "(no fixed MAC address)"),
				get_text(one, "network", "no bridge"),
				get_text(one, "vlan", NULL) ? ", VLAN " : "",
				get_text(one, "vlan", "")),
			to);
	json_array_foreach (json_object_get(details, "addresses"), i, one)
		print_field("address", json_string_value(one), to);
	json_array_foreach (json_object_get(details, "unreadable"), i, one)
		print_field("disks and cards",
			arena_printf(
				"unknown, because this host has no current and readable %s; ask one of its hosts",
				json_string_value(one)),
			to);
}

static void print_details(const struct cluster_query *query, int number, long long now, FILE *to)
{
	const struct cluster_state *cluster = &query->cluster;
	const struct cluster_service *service = &cluster->service[number];
	json_t *details = read_details(cluster, service);
	node_set hosts = service_allowed_nodes(cluster, service);
	const char *text;

	cli_print_line(to, "%s (%s)", service->name, service_kind_name(service));
	print_field("runs on", status_place(cluster, service), to);
	if (service->since && node_set_any(service->on))
		print_field("for",
			service->starting ? "starting" : format_age(now - service->since), to);
	print_field("memory", service->memory ? memory_format(service->memory) : NULL, to);
	print_devices(details, to);
	status_mirror(cluster, service, &text);
	print_field("DRBD", text, to);
	print_field("hosts", node_set_any(hosts) ? status_node_list(cluster, hosts) : "none", to);
	print_field(
		"zone", node_set_any(hosts) ? cluster->node[node_set_first(hosts)].zone : NULL, to);
	print_field("home", service->home, to);
	print_field("priority",
		arena_printf("%lld", json_integer_value(json_object_get(details, "priority"))), to);
	print_field("apart", get_text(details, "apart", NULL), to);
	print_field("if its host fails", status_describe_forecast(query, number, FAILURE_HOST), to);
	print_field(status_has_sites(cluster) ? "if its site is lost" : "if it loses power",
		status_describe_forecast(query, number, FAILURE_SITE), to);
	status_last_backup(service, now, &text);
	print_field("last backup", text, to);
	print_field("snapshot", status_snapshot(service, now), to);
	json_decref(details);
}

static void print_text(const struct cluster_query *query, struct selection *selection, FILE *to)
{
	for (int i = 0; i < query->cluster.services; i++)
		if (selection->is_shown[i])
			print_details(query, i, time(NULL), to);
	for (struct balanced one = { 0 }; balanced_next(query, &one);)
		if (strcmp(one.name, selection->name) == 0)
			print_field("backends up", balanced_format_count(&one), to);
	fputc('\n', to);
	status_print_problems(&selection->problems, to);
}

/* The object of `relevo status --json`, with only these services and their problems. */
static void print_json(const struct cluster_query *query, struct selection *selection,
	const json_t *outage_log, FILE *to)
{
	json_auto_t *all = status_json(query, &selection->problems, outage_log, time(NULL));
	json_t *services = json_object_get(all, "services");

	for (int i = query->cluster.services - 1; i >= 0; i--)
		if (selection->is_shown[i])
			json_object_update_new(json_array_get(services, (size_t)i),
				read_details(&query->cluster, &query->cluster.service[i]));
		else
			json_array_remove(services, (size_t)i);
	json_dumpf(all, to, JSON_COMPACT);
	fputc('\n', to);
}

enum exit_code status_print_service(const struct cluster_query *query, const char *name,
	const json_t *outage_log, bool as_json, FILE *to)
{
	size_t size = ((size_t)query->cluster.services + 1) * sizeof(bool);
	struct selection selection = { .cluster = &query->cluster,
		.name = name,
		.is_shown = arena_alloc(size),
		.is_concerned = arena_alloc(size) };
	struct problems all;

	if (vm_lookup_check_unique(query->cluster.cib, name) != EXIT_OK)
		return EXIT_REFUSED;
	if (!select_by_name(&selection))
		return cli_error(0, "relevo status lists them",
			"the cluster has no VM or service '%s'", name);
	all = problems_find(query);
	for (int i = 0; i < all.count; i++)
		if (is_relevant(&selection, &all.each[i]))
			arena_append(
				selection.problems.each, selection.problems.count, all.each[i]);
	if (as_json)
		print_json(query, &selection, outage_log, to);
	else
		print_text(query, &selection, to);
	return selection.problems.count ? EXIT_PROBLEM : EXIT_OK;
}
