// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * cib_entries: nothing here is copied from another resource, except the values of named options.
 */
#include "guest/cib_entries.h"

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/replica_state.h"
#include "guest/drbd/drbd_create.h"
#include "guest/drbd/new_drbd.h"
#include "guest/guest.h"
#include "guest/guest_parts.h"
#include "guest/host_list.h"
#include "remote/cib_steps.h"
#include "remote/plan.h"

/* Those of the agent that suit any DRBD resource. */
static const char mirror_parameters[] =
	"wfc_timeout stop_outdates_secondary unfence_if_all_uptodate unfence_extra_args promote_alone "
	"require_fencing require_drbd_module_version_ge require_drbd_module_version_lt";

static const struct entries_operation mirror_operations[] = {
	{ "start", "0s", 240 },
	{ "stop", "0s", 120 },
	{ "monitor", "10s", 60 },
	{ 0 },
};

struct cib_entries entries_begin(const xmlNode *cib)
{
	struct cib_draft empty = draft_begin(NULL);
	struct cib_entries entries = *entries_in(&empty);

	entries.cib = cib;
	return entries;
}

const struct cib_entries *entries_in(const struct cib_draft *draft)
{
	struct cib_entries *entries = arena_alloc(sizeof(*entries));

	entries->cib = draft->cib;
	entries->resources = draft_section(draft->cib, "resources");
	entries->constraints = draft_section(draft->cib, "constraints");
	return entries;
}

xmlNode *entries_add(
	const struct cib_entries *entries, xmlNode *parent, const char *name, const char *id)
{
	const char *unique = id;

	for (int i = 2; draft_has_id(cib_configuration(entries->cib), unique) ||
			draft_has_id(entries->resources->parent, unique);
		i++)
		unique = arena_printf("%s-%d", id, i);
	return xml_add(parent, name, "id", unique, NULL);
}

xmlNode *entries_add_primitive(xmlNode *parent, const char *id, const char *type)
{
	return xml_add(parent, "primitive", "id", id, "class", "ocf", "provider", "relevo", "type",
		type, NULL);
}

void entries_set(const struct cib_entries *entries, xmlNode *resource, const char *sets,
	const char *name, const char *value)
{
	const char *id = xml_get(resource, "id");
	const char *suffix = strcmp(sets, "instance_attributes") == 0 ? "options"
			     : strcmp(sets, "meta_attributes") == 0   ? "meta"
								      : sets;
	xmlNode *set = NULL, *pair;

	if (!value || !*value)
		return;
	for (xmlNode *child = xml_child(resource, sets); child; child = xml_next(child, sets))
		set = child;
	if (!set)
		set = entries_add(entries, resource, sets, arena_printf("%s-%s", id, suffix));
	pair = xml_child(set, "nvpair");
	while (pair && !xml_is(pair, "name", name))
		pair = xml_next(pair, "nvpair");
	if (!pair)
		pair = entries_add(entries, set, "nvpair", arena_printf("%s-%s", id, name));
	xml_set(pair, "name", name);
	xml_set(pair, "value", value);
}

static void raise_failure_timeout(const struct cib_entries *entries, xmlNode *primitive)
{
	/* The cluster's defaults apply to a copy that belongs to the CIB's document. */
	xmlNode *copy = xmlDocCopyNode(primitive, entries->cib->doc, 1);
	long given_s = cib_failure_timeout(copy);
	long needed_s = cib_least_failure_timeout(copy, cib_longest_timeout(entries->cib));

	xmlFreeNode(copy);
	if (given_s > 0 && given_s < needed_s)
		entries_set(entries, primitive, "meta_attributes", "failure-timeout",
			arena_printf("%lds", needed_s));
}

void entries_add_operations(const struct cib_entries *entries, xmlNode *primitive,
	const struct entries_operation operations[], const xmlNode *model)
{
	static const char *const settings[] = { "interval", "timeout", "on-fail", "start-delay" };
	xmlNode *list = xml_add(primitive, "operations", NULL);

	for (const struct entries_operation *row = operations; row->name; row++) {
		const xmlNode *given = model ? cib_operation(model, row->name) : NULL;
		xmlNode *operation = entries_add(entries, list, "op",
			arena_printf("%s-%s", xml_get(primitive, "id"), row->name));

		xml_set(operation, "name", row->name);
		xml_set(operation, "interval", row->interval);
		if (row->timeout_s)
			xml_set(operation, "timeout", arena_printf("%ds", row->timeout_s));
		/* An operation for one role belongs to a promotable clone. */
		for (size_t i = 0; i < ARRAY_SIZE(settings) && !*xml_get(given, "role"); i++)
			if (*xml_get(given, settings[i]))
				xml_set(operation, settings[i], xml_get(given, settings[i]));
	}
	raise_failure_timeout(entries, primitive);
}

void entries_restrict(const struct cib_entries *entries, const char *resource, const char *nodes,
	enum host_list_kind kind)
{
	const struct words *hosts = words_split(nodes);

	host_list_write(entries->constraints, resource, kind, hosts);
	for (int i = 0; i < hosts->count && cib_is_opt_in(entries->cib); i++) {
		xmlNode *location = entries_add(entries, entries->constraints, "rsc_location",
			arena_printf("%s-may-run-on-%s", resource, hosts->word[i]));

		xml_set(location, "rsc", resource);
		xml_set(location, "node", hosts->word[i]);
		xml_set(location, "score", "0");
	}
}

const char *entries_add_mirror(const struct cib_entries *entries, const struct guest *guest,
	const struct new_drbd *mirror, const xmlNode *model)
{
	const char *id = arena_printf("%s-mirrors", mirror->name);
	const struct words *names = words_split(mirror_parameters);
	xmlNode *clone = xml_add(entries->resources, "clone", "id", id, NULL), *primitive;

	entries_set(entries, clone, "meta_attributes", "clone-max",
		mirror->tiebreaker.node ? "3" : "2");
	entries_set(entries, clone, "meta_attributes", "interleave", "true");
	primitive = entries_add_primitive(clone, arena_printf("%s-mirror", mirror->name), "mirror");
	entries_set(entries, primitive, "instance_attributes", "drbd_resource", mirror->name);
	entries_set(entries, primitive, "instance_attributes", "role_by", "consumer");
	if (mirror->tiebreaker.node)
		entries_set(entries, primitive, "instance_attributes", "diskless", "tiebreaker");
	for (int i = 0; model && i < names->count; i++)
		entries_set(entries, primitive, "instance_attributes", names->word[i],
			cib_parameter(model, names->word[i]));
	entries_add_operations(entries, primitive, mirror_operations, model);
	entries_restrict(entries, id, drbd_all_hosts(guest, mirror), HOST_LIST_FIXED);
	return id;
}

const xmlNode *entries_find_mirror(const xmlNode *primitive)
{
	struct words names = replica_list_mirrors(primitive);
	const xmlNode *found =
		names.count ? cib_find_mirror(xmlDocGetRootElement(primitive->doc), names.word[0])
			    : NULL;

	return found && cib_clone(found) ? found : NULL;
}

xmlNode *entries_tie(const struct cib_entries *entries, const char *guest, const char *clone)
{
	xmlNode *order = entries_add(entries, entries->constraints, "rsc_order",
		arena_printf("%s-after-%s", guest, clone));
	xmlNode *colocation = entries_add(entries, entries->constraints, "rsc_colocation",
		arena_printf("%s-on-%s", guest, clone));

	xml_set(order, "kind", "Mandatory");
	xml_set(order, "first", clone);
	xml_set(order, "then", guest);
	xml_set(colocation, "score", "INFINITY");
	xml_set(colocation, "rsc", guest);
	xml_set(colocation, "with-rsc", clone);
	return colocation;
}

/*
 * If the VM is barred from the only host on which the clone runs, Pacemaker 2.1.5 would move that
 * instance to a returning host, and start another one. The restarted replica is only Consistent.
 */
void entries_tie_to_mirror(const struct cib_entries *entries, const char *guest, const char *clone)
{
	xmlNode *colocation = entries_tie(entries, guest, clone);

	if (cib_schema_is_2_1(entries->cib, true))
		xml_set(colocation, "influence", "false");
}

void entries_apply(const struct cib_entries *entries, xmlNode *cib)
{
	draft_merge(xml_child(cib, "configuration"), entries->resources->parent);
}

enum exit_code entries_plan_check(const struct cib_entries *entries, struct plan *plan)
{
	xmlNode *cib = draft_begin(entries->cib).cib;

	xml_each (resource, entries->resources, NULL) {
		const char *const ids[] = { xml_get(resource, "id"),
			xml_get(xml_child(resource, "primitive"), "id") };

		for (size_t i = 0; i < ARRAY_SIZE(ids); i++)
			if (draft_has_id(cib_configuration(entries->cib), ids[i]))
				return cli_error(0, "choose another name",
					"the cluster's configuration has '%s' already", ids[i]);
	}
	entries_apply(entries, cib);
	plan_check_cib(plan, cib);
	return EXIT_OK;
}

const char *entries_xpath(const struct cib_entries *entries)
{
	const char *all = "";

	xml_each (part, entries->resources->parent, NULL)
		xml_each (entry, part, NULL)
			all = arena_printf("%s%s//%s[@id='%s']", all, *all ? "|" : "",
				(const char *)entry->name, xml_get(entry, "id"));
	return all;
}

const char *entries_end(struct cib_entries *entries)
{
	return arena_printf("%s\n", xml_dump(entries->resources->parent, true));
}
