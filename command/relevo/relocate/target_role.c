// SPDX-License-Identifier: GPL-2.0-or-later
/* target_role: the scheduler predicts the result before the role is written. */
#include "relocate/target_role.h"

#include "balancing/served.h"
#include "base/xml_index.h"
#include "cli/common.h"
#include "cli/prompt.h"
#include "cli/subcommand.h"
#include "cli/xml_edit.h"
#include "cluster/cib_draft.h"
#include "cluster/cluster_state.h"
#include "cluster/constraints.h"
#include "cluster/data_records.h"
#include "cluster/fitness.h"
#include "cluster/resource_status.h"
#include "cluster/scheduler.h"
#include "cluster/session.h"
#include "cluster/vm_lookup.h"
#include "relocate/fencing_risk.h"
#include "relocate/role_wait.h"
#include "relocate/start_guard.h"
#include "remote/cleanup_steps.h"

#define SERVICES_HINT "relevo status lists the services"

static const xmlNode *find_resource(const xmlNode *cib, const char *id)
{
	const xmlNode *top = cib_find_top(cib, id);

	if (!top && cib_find_mirror(cib, id))
		return cib_top(cib_find_mirror(cib, id));
	if (!top || xml_is(top, "id", id))
		return top;
	if (cib_find_primitive(cib, id))
		return cib_find_primitive(cib, id);
	return xml_child(top, "group"); /* of a clone */
}

static void add_resource(struct role_change *change, const xmlNode *resource)
{
	words_add(&change->resources, arena_printf("%s", xml_get(resource, "id")));
	cib_each_part (part, resource)
		words_add(&change->primitives, arena_printf("%s", xml_get(part, "id")));
}

static enum exit_code find_service(struct role_change *change, bool is_start)
{
	const xmlNode *cib = change->cib, *resource = find_resource(cib, change->name);
	struct served served;

	if (served_find(cib, change->name, &served)) {
		for (int i = 0; i < served.addresses; i++)
			add_resource(change, served.address[i]);
		if (served.clone)
			add_resource(change, served.clone);
	} else if (resource) {
		add_resource(change, resource);
	}
	if (!change->primitives.count)
		return cli_error(0,
			cib_knows_node(cib, change->name)
				? "that is a node, for which there are relevo drain and relevo shutdown"
				: SERVICES_HINT,
			"the cluster has no service '%s'", change->name);
	if (!is_start &&
		cib_is_agent(cib_find_primitive(cib, change->primitives.word[0]), fence_agents))
		return cli_error(0, SERVICES_HINT, "'%s' is a fence device", change->name);
	return EXIT_OK;
}

static enum exit_code begin_change(struct role_change *ret, const char *name, bool is_start)
{
	*ret = (struct role_change){ .name = name };
	if (session_require_live() != EXIT_OK)
		return EXIT_REFUSED;
	ret->cib = xmlDocGetRootElement(session_cib());
	if (!ret->cib)
		return session_refuse();
	ret->name = vm_spell(ret->cib, name);
	if (find_service(ret, is_start) != EXIT_OK || fitness_require_quorum(ret->cib) != EXIT_OK)
		return EXIT_REFUSED;
	ret->restart = operation_new(ret->cib->doc, "vm", ret->name, "restart");
	return EXIT_OK;
}

enum exit_code role_change_begin(struct role_change *ret, const char *name)
{
	return begin_change(ret, name, false);
}

/* Sets the role in the resource's own sets and in those of its members. Returns how many had one.
 */
static int replace_roles(xmlNode *resource, const char *role)
{
	int count = 0;

	for (xmlNode *child = xml_child(resource, NULL); child; child = xml_next(child, NULL)) {
		if (xml_named(child, "primitive") || xml_named(child, "group"))
			replace_roles(child, role);
		if (!xml_named(child, "meta_attributes"))
			continue;
		for (xmlNode *pair = xml_child(child, "nvpair"); pair;
			pair = xml_next(pair, "nvpair"))
			if (xml_is(pair, "name", "target-role")) {
				xml_set(pair, "value", role);
				count += !xml_child(child, "rule");
			}
	}
	return count;
}

/* The ids are those that crm_resource would choose. */
static void set_role(xmlNode *resource, const char *role)
{
	const char *id = arena_printf("%s-meta_attributes", xml_get(resource, "id"));
	xmlNode *set = xml_child(resource, "meta_attributes");

	if (replace_roles(resource, role))
		return;
	while (set && (!*xml_get(set, "id") || xml_child(set, "rule")))
		set = xml_next(set, "meta_attributes");
	xml_add(set ? set : xml_add(resource, "meta_attributes", "id", id, NULL), "nvpair", "id",
		arena_printf("%s-target-role", id), "name", "target-role", "value", role, NULL);
}

static struct cib_draft draft_role(
	const struct role_change *change, const xmlNode *cib, const char *role)
{
	struct cib_draft draft = draft_begin(cib);

	for (int i = 0; i < change->resources.count; i++) {
		const xmlNode *resource = find_resource(draft.cib, change->resources.word[i]);

		if (resource)
			set_role((xmlNode *)resource, role);
	}
	return draft;
}

static const char *name_role(bool runs)
{
	return runs ? "Started" : "Stopped";
}

/* The other resources that only the new role would stop, move or restart. */
static struct words list_interrupted(const struct role_change *change, const xmlDoc *after)
{
	const xmlNode *action = NULL;
	struct words names = { 0 };

	while ((action = scheduler_next_action(after, action))) {
		const char *id = role_action_primitive(action);
		const xmlNode *primitive = cib_find_primitive(change->cib, id);

		if (primitive && !cib_is_agent(primitive, fence_agents) &&
			!xml_is(action, "action", "start") &&
			!xml_is(action, "action", "promote") &&
			!xml_is(action, "action", "reload") &&
			!xml_is(action, "action", "migrate") &&
			!words_contain(&change->primitives, id) &&
			!role_has_action(change->reply, id))
			words_add_once(&names, id);
	}
	return names;
}

/* A resource that the primitive is ordered after, and that is stopped on purpose; or NULL. */
static const char *find_stopped_dependency(const struct role_change *change, const char *id)
{
	const xmlNode *cib = change->cib;

	xml_each (order, xml_child(cib_configuration(cib), "constraints"), "rsc_order") {
		const xmlNode *first = find_resource(cib, xml_get(order, "first"));

		if (first && xml_is(order, "then", id) &&
			served_is_stopped(cib_next_part(first, NULL)))
			return xml_get(order, "first");
	}
	return NULL;
}

static enum exit_code refuse_role(const struct role_change *change, const char *id, bool runs)
{
	const char *needed = runs ? find_stopped_dependency(change, id) : NULL;

	if (needed)
		return cli_error(0, arena_printf("relevo start %s", needed),
			"'%s' cannot start, because it needs '%s', which is stopped", id, needed);
	if (runs)
		return cli_error(0, "relevo status shows the nodes and their memory",
			"'%s' cannot start: no node that is online may run it, has room for it, and has what it needs",
			id);
	return cli_error(0, "relevo status shows why", "the cluster cannot stop '%s' now%s%s", id,
		*role_describe_failures(change) ? ": " : "", role_describe_failures(change));
}

/* scheduler_settle() with both documents in the arena. NULL if it does not answer. */
static const xmlDoc *settle(xmlNode *cib, const xmlNode **ret_cib)
{
	xmlDoc *reply = NULL, *final_cib = NULL;
	bool answers = scheduler_settle(cib->doc, &reply, &final_cib);

	*ret_cib = xmlDocGetRootElement(arena_own_xml(final_cib));
	arena_own_xml(reply);
	return answers ? reply : NULL;
}

/* A service that waits for memory takes the room of one that stops. */
static bool loses_its_place(const struct role_change *change, const xmlNode *stopped)
{
	const xmlDoc *reply = settle(draft_role(change, stopped, name_role(true)).cib, &stopped);

	return reply && role_find_straggler(change, scheduler_final_status(reply), true);
}

/* Why a stop may get a host fenced, or NULL. */
static const char *find_fencing_risk(const struct role_change *change)
{
	const xmlNode *status = scheduler_status(change->reply);
	const char *risk = NULL;

	for (int i = 0; i < change->primitives.count && !risk; i++) {
		const char *id = change->primitives.word[i];

		risk = fencing_risk_suspect(
			cib_find_primitive(change->cib, id), status_active_node(status, id));
	}
	return risk;
}

/* The agent would refuse a boot, though not the resumption of saved memory. */
static enum exit_code check_overlays(
	const struct role_change *change, const struct words *primitives, bool runs)
{
	for (int i = 0; i < primitives->count; i++) {
		const char *id = primitives->word[i];
		bool is_active = *status_active_node(scheduler_status(change->reply), id);
		const xmlNode *primitive = cib_find_primitive(change->cib, id);
		const char *overlay = overlay_record_read(primitive, is_active);

		if (!overlay)
			continue;
		if (change->is_restart ||
			(runs && !is_active && !*cib_parameter(primitive, "snapshot")))
			return cli_error(0, "relevo status says what to do",
				"'%s' cannot boot until its disks match its definition: %s", id,
				overlay);
		if (!runs)
			cli_print_line(stdout,
				"Warning: '%s' cannot boot again until its disks match its definition: %s.",
				id, overlay);
	}
	return EXIT_OK;
}

static enum exit_code check_prediction(struct role_change *change, bool runs)
{
	xmlNode *cib = draft_role(change, change->cib, name_role(runs)).cib;
	const xmlNode *final_cib;
	const char *straggler, *risk;
	const xmlDoc *after;
	struct words others;

	if (runs)
		cleanup_simulate(cib, &change->cleaned);
	after = settle(cib, &final_cib);
	if (!after)
		return cli_error(
			0, "try a longer --timeout", "Pacemaker's scheduler does not answer");
	straggler = role_find_straggler(change, scheduler_final_status(after), runs);
	others = list_interrupted(change, after);
	if (straggler)
		return refuse_role(change, straggler, runs);
	if (change->is_restart && change->is_active && !runs && !change->needs_cleanup &&
		loses_its_place(change, final_cib))
		return cli_error(0,
			"relevo status shows which services wait for room; stop them first",
			"'%s' could not start again after its stop", change->name);
	if (check_overlays(change, &others, false) != EXIT_OK)
		return EXIT_REFUSED;
	if (others.count)
		cli_print_line(stdout, "This also interrupts: %s", words_join(&others, ", "));
	risk = runs || change->spares_hosts ? NULL : find_fencing_risk(change);
	if (risk)
		cli_print_line(stdout, "Warning: %s.", risk);
	else if (!others.count)
		return EXIT_OK;
	return cli_confirm(role_options.yes || change->is_confirmed, NULL, stdout);
}

enum exit_code role_change_check_managed(struct role_change *change)
{
	char why[REASON_MAX];
	int r = role_read_cluster(change, why);
	const char *risk;

	if (r < 0)
		return cli_error(0, cluster_hint(r), "%s", why);
	for (int i = 0; i < change->resources.count; i++) {
		const xmlNode *top = cib_find_top(change->cib, change->resources.word[i]);

		if (fitness_require_managed(change->cib, scheduler_status(change->reply),
			    xml_get(top, "id"), NULL) != EXIT_OK)
			return EXIT_REFUSED;
	}
	risk = change->spares_hosts ? find_fencing_risk(change) : NULL;
	if (risk)
		return cli_error(
			0, "repair that first, or accept the risk with relevo stop", "%s", risk);
	return EXIT_OK;
}

/* A VM cannot start while its DRBD resources are kept down by their failures. */
static void list_cleaned(struct role_change *change, const xmlNode *status)
{
	struct cluster_state *cluster = arena_alloc(sizeof(*cluster));
	bool is_read = cluster_state_read(cluster, change->cib, status, "") == 0;

	for (int i = 0; i < change->primitives.count; i++) {
		int number = is_read ? cluster_service_of(cluster, change->primitives.word[i]) : -1;

		words_add_once(&change->cleaned, change->primitives.word[i]);
		if (number >= 0)
			cleanup_add_service(&change->cleaned, cluster, &cluster->service[number]);
	}
	cluster_state_free(cluster);
}

enum exit_code role_change_check(struct role_change *change, bool runs)
{
	const xmlNode *status;
	bool is_down;

	if (role_change_check_managed(change) != EXIT_OK ||
		check_overlays(change, &change->primitives, runs) != EXIT_OK)
		return EXIT_REFUSED;
	status = scheduler_status(change->reply);
	list_cleaned(change, status);
	is_down = role_find_straggler(change, status, true);
	change->is_active = role_find_straggler(change, status, false);
	change->needs_cleanup = is_down && *role_describe_failures(change);
	if (runs && (change->is_restart || is_down) &&
		start_guard_check(change->cib, &change->primitives) != EXIT_OK)
		return EXIT_REFUSED;
	if (runs)
		start_guard_cancel_rewrites(change->cib, &change->primitives, change->restart);
	return check_prediction(change, runs);
}

/*
 * The draft's base has empty roles, so that the role is also written if it was set when the CIB was
 * read: somebody may have changed it since. 0, or -errno and the reason.
 */
static int write_role(const struct role_change *change, bool runs, char why[REASON_MAX])
{
	const xmlNode *base = draft_role(change, change->cib, "").cib;
	struct cib_draft draft = draft_role(change, base, name_role(runs));

	return draft_commit(&draft, why);
}

enum exit_code role_change_request(struct role_change *change, bool runs)
{
	char why[REASON_MAX];
	int r = runs ? cleanup_run(&change->cleaned, why) : 0;

	if (r >= 0)
		r = write_role(change, runs, why);
	/* Otherwise only a start could clear the failures of a service that is to stay stopped. */
	if (r == 0 && !runs && !change->is_active)
		r = cleanup_run(&change->cleaned, why);
	if (r >= 0)
		return EXIT_OK;
	cli_error(0, cluster_hint(r), "cannot %s '%s': %s", runs ? "start" : "stop", change->name,
		why);
	return EXIT_PROBLEM;
}

enum exit_code role_change_run(const char *name, bool runs)
{
	struct role_change change;
	enum exit_code code = begin_change(&change, name, runs);

	if (code == EXIT_OK && runs)
		code = start_guard_delete_stale_bans(change.cib, &change.primitives);
	if (code == EXIT_OK)
		code = role_change_check(&change, runs);
	if (code == EXIT_OK)
		code = role_change_request(&change, runs);
	if (code == EXIT_OK && change.restart->is_resumed)
		operation_finish(change.restart);
	return code == EXIT_OK ? role_change_await(&change, runs) : code;
}
