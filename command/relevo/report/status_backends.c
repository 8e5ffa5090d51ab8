// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * status_backends: the agent writes a report only when it changes, so a report has no age. It
 * counts as current while the cluster runs a recurring monitor of the balancer on that node.
 */
#include "report/status_backends.h"

#include <jansson.h>

#include "balancing/certificate_dates.h"
#include "balancing/served.h"
#include "balancing/service_backends.h"
#include "balancing/service_context.h"
#include "base/xml_index.h"
#include "cli/common.h"
#include "cluster/activities/operation_state.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "cluster/history.h"
#include "cluster/private_attributes.h"
#include "health/problem.h"
#include "net/backend_report.h"
#include "report/status_format.h"

#define NAMES_SHOWN 8

static const char *const balancer_agent[] = { "ocf:relevo:balancer", NULL };

/* "a, b and 3 more". A report may count more servers than it names. */
static const char *finish_list(const struct words *names, int count)
{
	struct words shown = { 0 };
	size_t used = 0;

	for (int i = 0; i < names->count && shown.count < NAMES_SHOWN; i++)
		if (used + strlen(names->word[i]) + sizeof(",  and 100000000 more") <= CELL) {
			words_add(&shown, names->word[i]);
			used = strlen(words_join(&shown, ", "));
		}
	if (count <= shown.count)
		return words_join(&shown, ", ");
	return arena_printf(
		"%s%s%d more", words_join(&shown, ", "), used ? " and " : "", count - shown.count);
}

static const struct cluster_service *find_service(
	const struct cluster_state *cluster, const char *id)
{
	int number = cluster_service_of(cluster, id);

	return number < 0 ? NULL : &cluster->service[number];
}

/* Pacemaker deletes the record RESOURCE_monitor_INTERVAL when it cancels that monitor. */
static bool is_monitored(const struct cluster_state *cluster, const char *id, int node)
{
	const xmlNode *state = history_node(cluster->cib, cluster->node[node].name);
	const xmlNode *entries = xml_child(xml_child(state, "lrm"), "lrm_resources");
	const struct cluster_service *service = find_service(cluster, id);

	if (!service || !service->managed || cluster->node[node].state == NODE_MAINTENANCE)
		return false;
	xml_each (record, xml_child_by_id(entries, "lrm_resource", id), "lrm_rsc_op")
		if (xml_is(record, "operation", "monitor") && !xml_is(record, "interval", "0") &&
			xml_is(record, "id", xml_get(record, "operation_key")))
			return true;
	return false;
}

bool balanced_read_report(const struct cluster_query *query, const struct balanced *one, int node,
	struct backend_report *ret)
{
	const char *id = xml_get(one->balancer, "id"), *value;

	if (!query->backend_reports || !node_set_has(one->nodes, node) ||
		!is_monitored(&query->cluster, id, node))
		return false;
	value = private_attributes_find(query->backend_reports, BACKEND_REPORT_ATTRIBUTE, id,
		query->cluster.node[node].name);
	return value && backend_report_parse(value, strcspn(value, "\"\n"), ret);
}

/* A server is taken to be the VM of its name, which ":PORT" may follow. */
static bool is_down_by_intent(const struct cluster_state *cluster, const char *server)
{
	const char *id = arena_printf("%.*s", (int)strcspn(server, ":"), server);
	const xmlNode *primitive = cib_find_primitive(cluster->cib, id);
	const struct cluster_service *vm = find_service(cluster, id);

	return vm && primitive && cib_kind(primitive) == KIND_GUEST &&
	       (!vm->wanted || service_waits_for_host(cluster, vm));
}

/* A balancer that was configured by hand may have equal server names in several backends. */
static const char *display_name(const struct balanced *one, const char *name)
{
	return one->is_served ? backend_server_name(name) : name;
}

/* Lists the servers that are down but should not be, and returns their number. */
static int list_failed(const struct cluster_state *cluster, const struct balanced *one,
	const struct backend_report *report, struct words *ret)
{
	int count = report->count[BACKEND_DOWN];
	char name[BACKEND_NAME_MAX];

	for (const char *list = report->down; backend_list_next(&list, name);) {
		if (is_down_by_intent(cluster, backend_server_name(name)))
			count--;
		else
			words_add(ret, arena_printf("%s", display_name(one, name)));
	}
	return count;
}

/* A backend that the user has added to a service, as for ACME, does not answer its requests. */
static int count_own_if_all_down(const struct balanced *one, const struct backend_report *report)
{
	char backend[BACKEND_NAME_MAX];

	snprintf(backend, sizeof(backend), SERVED_BACKEND, one->name);
	if (!one->is_served || strstr(report->others, arena_printf("%s:", backend)))
		return -1; /* the pool of another port may have a server */
	return backend_report_all_down(report, backend);
}

static bool has_usable_server(const struct balanced *one, const struct backend_report *report)
{
	return (report->count[BACKEND_UP] || report->count[BACKEND_UNCHECKED]) &&
	       count_own_if_all_down(one, report) < 0;
}

static bool is_worse(const struct cluster_state *cluster, const struct balanced *one,
	const struct backend_report *report)
{
	struct words unused = { 0 };
	int failed = list_failed(cluster, one, report, &unused);
	int failed_before = list_failed(cluster, one, &one->report, &unused);

	if (has_usable_server(one, report) != has_usable_server(one, &one->report))
		return !has_usable_server(one, report);
	if (failed != failed_before)
		return failed > failed_before;
	return report->count[BACKEND_UP] < one->report.count[BACKEND_UP];
}

static void read_reports(const struct cluster_query *query, struct balanced *one)
{
	const struct cluster_state *cluster = &query->cluster;
	const char *id = xml_get(one->balancer, "id");
	const struct cluster_service *service = one->balancer ? find_service(cluster, id) : NULL;
	struct backend_report report;

	one->worst = -1;
	if (!service)
		return;
	one->nodes = node_set_and(
		service_part_nodes(cluster, service, id, false), cluster_members(cluster));
	for (int i = 0; i < cluster->nodes; i++) {
		if (!balanced_read_report(query, one, i, &report))
			continue;
		node_set_add(&one->known, i);
		one->views_differ |= one->worst >= 0 && strcmp(report.down, one->report.down) != 0;
		if (one->worst < 0 || is_worse(cluster, one, &report)) {
			one->worst = i;
			one->report = report;
		}
	}
}

static bool advance(const struct cluster_state *cluster, struct balanced *one)
{
	const xmlNode *primitive = one->is_served ? NULL : one->balancer;
	struct served served = one->served;

	if (!primitive && served_next(cluster->cib, &served)) {
		*one = (struct balanced){
			.name = served.name,
			.is_served = true,
			.served = served,
			.balancer = served.balancer,
		};
		return true;
	}
	do
		primitive = cib_next_of_agent(cluster->cib, balancer_agent, primitive);
	while (primitive && served_find_by_member(cluster->cib, xml_get(primitive, "id"), &served));
	if (primitive)
		*one = (struct balanced){ .name = xml_get(primitive, "id"), .balancer = primitive };
	return primitive != NULL;
}

bool balanced_next(const struct cluster_query *query, struct balanced *one)
{
	if (!advance(&query->cluster, one))
		return false;
	read_reports(query, one);
	return true;
}

bool balanced_is_known(const struct balanced *one)
{
	return one->worst >= 0 && !node_set_any(node_set_minus(one->nodes, one->known));
}

/* A configuration of one's own may need no servers, for example if it only redirects. */
bool balanced_has_no_backend_up(const struct balanced *one)
{
	return one->worst >= 0 && !has_usable_server(one, &one->report) &&
	       (one->is_served || backend_report_total(&one->report) > 0);
}

/* Output */

const char *balanced_format_addresses(const struct balanced *one)
{
	struct words list = { 0 };

	for (int i = 0; i < one->served.addresses; i++)
		words_add(&list, cib_parameter(one->served.address[i], "ip"));
	return finish_list(&list, one->served.addresses);
}

const char *balanced_format_count(const struct balanced *one)
{
	const int *count = one->report.count;

	if (!balanced_is_known(one))
		return one->balancer ? "unknown" : "";
	return arena_printf("%d of %d%s%s", count[BACKEND_UP], backend_report_total(&one->report),
		count[BACKEND_RESTING] ? arena_printf(", %d in maintenance", count[BACKEND_RESTING])
				       : "",
		count[BACKEND_UNCHECKED]
			? arena_printf(", %d not checked", count[BACKEND_UNCHECKED])
			: "");
}

const char *balanced_format_down(const struct balanced *one)
{
	struct words names = { 0 };
	char name[BACKEND_NAME_MAX];

	for (const char *list = one->report.down; backend_list_next(&list, name);)
		words_add(&names, arena_printf("%s", display_name(one, name)));
	return finish_list(&names, one->report.count[BACKEND_DOWN]);
}

const char *backend_state_name(enum backend_state state)
{
	static const char *const words[BACKEND_STATES] = {
		[BACKEND_UP] = "up",
		[BACKEND_DOWN] = "down",
		[BACKEND_RESTING] = "maintenance",
		[BACKEND_UNCHECKED] = "unchecked",
	};

	return words[state];
}

static json_t *report_json(const struct balanced *one, const struct backend_report *report)
{
	json_t *down = json_array();
	json_t *all = json_pack("{s:i}", "total", backend_report_total(report));
	char name[BACKEND_NAME_MAX];

	for (enum backend_state state = 0; state < BACKEND_STATES; state++)
		json_object_set_new(
			all, backend_state_name(state), json_integer(report->count[state]));
	for (const char *list = report->down; backend_list_next(&list, name);)
		json_array_append_new(down, json_string(display_name(one, name)));
	json_object_set_new(all, "down_names", down);
	return all;
}

json_t *balanced_json(const struct cluster_query *query)
{
	json_t *list = json_array();
	struct backend_report report;

	for (struct balanced one = { 0 }; balanced_next(query, &one);) {
		json_t *addresses = json_array(), *nodes = json_object();

		for (int i = 0; i < one.served.addresses; i++)
			json_array_append_new(
				addresses, json_string(cib_parameter(one.served.address[i], "ip")));
		for (int i = 0; i < query->cluster.nodes; i++)
			if (node_set_has(one.nodes, i))
				json_object_set_new(nodes, query->cluster.node[i].name,
					balanced_read_report(query, &one, i, &report)
						? report_json(&one, &report)
						: json_null());
		json_array_append_new(
			list, json_pack("{s:s, s:s?, s:o, s:o, s:o}", "name", one.name, "resource",
				      one.balancer ? xml_get(one.balancer, "id") : NULL,
				      "addresses", addresses, "backends",
				      balanced_is_known(&one) ? report_json(&one, &one.report)
							      : json_null(),
				      "backends_by_node", nodes));
	}
	return list;
}

/* Problems */

/* In a configuration of one's own, a server may be down by design, like a database's standby. */
static void find_failed_backends(struct finder *finder, const struct balanced *one)
{
	static const char advice[] =
		"Check that the servers run, and that they answer the balancer's health check.";
	const struct cluster_state *cluster = &finder->query->cluster;
	int total = backend_report_total(&one->report);
	int own = count_own_if_all_down(one, &one->report);
	struct words names = { 0 };
	int failed = list_failed(cluster, one, &one->report, &names);
	const char *from = "";

	if (!one->is_served && !(failed > 0 && balanced_has_no_backend_up(one)))
		return;
	if (own >= 0 && total > one->report.count[BACKEND_DOWN])
		total = own;
	if (one->views_differ)
		from = arena_printf(", seen from %s", cluster->node[one->worst].name);
	if (balanced_has_no_backend_up(one) && total == 0) {
		set_advice(finder, "Add a VM whose name matches the service's pattern.", NULL);
		report_problem(finder, PROBLEM_BALANCER, about_resource(one->name),
			"has no backends, and so answers no request");
	} else if (balanced_has_no_backend_up(one)) {
		set_advice(finder, advice, NULL);
		report_problem(finder, PROBLEM_BALANCER, about_resource(one->name),
			"none of its %d backends is up%s", total, from);
	} else if (one->is_served && total > 0 && !one->report.count[BACKEND_UP] && !failed) {
		set_advice(
			finder, "This is normal for two seconds after a start or a reload.", NULL);
		report_problem(finder, PROBLEM_BALANCER, about_resource(one->name),
			"no backend has passed a health check yet");
	} else if (failed > 0) {
		set_advice(finder, advice, NULL);
		report_problem(finder, PROBLEM_BALANCER, about_resource(one->name),
			"%d of %d backends %s down%s: %s", failed, total,
			failed == 1 ? "is" : "are", from, finish_list(&names, failed));
	}
}

/* A balancer that was configured by hand may have no monitor, or an agent of an older release. */
static void find_unknown_backends(struct finder *finder, const struct balanced *one)
{
	node_set unknown = node_set_minus(one->nodes, one->known);

	if (!one->is_served || !finder->query->backend_reports || !node_set_any(unknown))
		return;
	set_advice(finder,
		"The balancer's monitor reports them within a minute, unless the cluster does not manage the balancer there, or that node has an older release of relevo.",
		NULL);
	report_problem(finder, PROBLEM_BALANCER, about_resource_on(one->name, unknown),
		"the state of its backends is unknown on %s",
		status_node_list(&finder->query->cluster, unknown));
}

/* relevo serve spells a name with other than ASCII characters differently for HAProxy. */
static bool is_ascii(const char *name)
{
	while (*name && (unsigned char)*name < 128)
		name++;
	return !*name;
}

/* True if the balancer on this node runs without a VM that the service selects. */
static bool report_missing_backends(struct finder *finder, const struct balanced *one, int node)
{
	const struct cluster_state *cluster = &finder->query->cluster;
	struct words names = { 0 };
	struct backend_report report;

	if (!balanced_read_report(finder->query, one, node, &report))
		return false;
	cib_each_primitive (vm, cluster->cib) {
		const char *id = xml_get(vm, "id");

		if (cib_kind(vm) != KIND_GUEST || !is_ascii(id) ||
			!backends_select(served_setting(&one->served, "to"), id) ||
			!backend_report_lacks(&report, id))
			continue;
		words_add(&names, id);
	}
	if (!names.count)
		return false;
	set_advice(finder, "This writes its file again, and reloads its balancers.", "relevo",
		"serve", one->name, NULL);
	report_problem(finder, PROBLEM_BALANCER, about_resource_on(one->name, node_set_of(node)),
		"its balancer on %s is out of date, and lacks %s: run relevo serve %s",
		cluster->node[node].name, finish_list(&names, names.count), one->name);
	return true;
}

/* A host that was not online was left out, or stays a holder outside the allow list. */
static void find_returned_hosts(struct finder *finder, const struct balanced *one)
{
	const struct words *noted = words_split_list(arena_printf("%s,%s",
		served_setting(&one->served, "holders"), served_setting(&one->served, "absent")));
	const struct cluster_state *cluster = &finder->query->cluster;

	for (int i = 0; i < cluster->nodes; i++) {
		const char *name = cluster->node[i].name;

		if (!node_set_has(cluster_members(cluster), i) || !words_contain(noted, name) ||
			served_has_host(&one->served, name))
			continue;
		set_advice(finder, "This updates the files of that host.", "relevo", "serve",
			one->name, NULL);
		report_problem(finder, PROBLEM_BALANCER,
			about_resource_on(one->name, node_set_of(i)),
			"%s has missed a change, and does not run it: run relevo serve %s", name,
			one->name);
	}
}

static bool has_operation(const struct operations *operations, enum operation_state state)
{
	for (int i = 0; i < operations->count; i++)
		if (operations->each[i].state == state)
			return true;
	return false;
}

/* A command that runs is about to update the service, and an interrupted one is reported already.
 */
static void find_outdated_service(struct finder *finder, const struct balanced *one)
{
	const struct operations *operations = &finder->query->operations;
	const char *subcommand = service_is_being_removed(&one->served) ? "remove" : "serve";

	if (!served_is_supported(&one->served) || has_operation(operations, OPERATION_RUNNING))
		return;
	if (service_is_settled(&one->served)) {
		find_returned_hosts(finder, one);
		for (int i = 0; i < finder->query->cluster.nodes; i++)
			if (report_missing_backends(finder, one, i))
				break;
	} else if (!has_operation(operations, OPERATION_INTERRUPTED)) {
		set_advice(
			finder, "This finishes the change.", "relevo", subcommand, one->name, NULL);
		report_problem(finder, PROBLEM_UNFINISHED, about_resource(one->name),
			"its last change has not finished: run relevo %s %s", subcommand,
			one->name);
	}
}

time_t balanced_certificate_end(const struct balanced *one)
{
	return (time_t)strtoll(served_setting(&one->served, "expires"), NULL, 10);
}

/* An older release has not stored the lifetime. */
static void find_expiring_certificate(struct finder *finder, const struct balanced *one)
{
	time_t lifetime = (time_t)strtoll(served_setting(&one->served, "lifetime"), NULL, 10);
	struct certificate_dates dates = { .ends = balanced_certificate_end(one) };
	const char *name = served_setting(&one->served, "expiring");

	if (dates.ends <= 0)
		return;
	dates.begins = lifetime > 0 ? dates.ends - lifetime : 0;
	if (time(NULL) <= certificate_renewal_time(&dates))
		return;
	set_advice(finder,
		"Clients refuse an expired certificate. Name the renewed file, also if you have copied it to the hosts by hand.",
		NULL);
	report_problem(finder, PROBLEM_BALANCER, about_resource(one->name),
		"its certificate%s%s %s on %s: run relevo change %s certificate=FILE",
		*name ? " for " : "", name, dates.ends > time(NULL) ? "expires" : "expired",
		certificate_format_day(dates.ends), one->name);
}

void find_backend_problems(struct finder *finder)
{
	for (struct balanced one = { 0 }; balanced_next(finder->query, &one);) {
		find_failed_backends(finder, &one);
		find_unknown_backends(finder, &one);
		find_expiring_certificate(finder, &one);
		if (one.is_served)
			find_outdated_service(finder, &one);
	}
}
