// SPDX-License-Identifier: GPL-2.0-or-later
/* cib_edits: the command for a record carries no edit, because the scheduler reads no records. */
#include "remote/cib_edits.h"

#include <libxml/xpath.h>

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/cib_draft.h"
#include "cluster/cib_effects.h"

/* A merge if it has `update`, an edit of an <nvpair> if it has `name`, and else a deletion. */
struct cib_edit {
	const char *section; /* the child of <configuration> that is created if it is missing */
	const xmlNode *update;
	const char *xpath;  /* the owner of the sets, or what is deleted */
	const char *sets;   /* such as "meta_attributes" */
	const char *set_id; /* NULL: any set */
	const char *name, *value;
	bool keeps_value;
};

static const char *copy_text(const char *text)
{
	return text ? arena_printf("%s", text) : NULL;
}

static struct commands carry(struct commands command, struct cib_edit edit)
{
	struct cib_edit *copy = arena_alloc(sizeof(*copy));
	struct carried_edit *carried = arena_alloc(sizeof(*carried));

	if (edit.name && cib_effects_is_record(edit.name))
		return command;
	*copy = edit;
	copy->set_id = copy_text(edit.set_id);
	copy->name = copy_text(edit.name);
	copy->value = copy_text(edit.value);
	carried->edit = copy;
	command.edits = carried;
	return command;
}

static const struct words *output_option(enum edit_output output)
{
	return words_split(output == EDIT_QUIET ? "--quiet" : "");
}

static struct commands edit_resource(
	enum edit_output output, const char *id, const char *kind_option, struct cib_edit edit)
{
	struct words options = *output_option(output);

	words_add(&options, "--resource");
	words_add(&options, id);
	if (kind_option)
		words_add(&options, kind_option);
	if (edit.set_id)
		words_add(&options, edit.set_id);
	edit.xpath = arena_printf("/cib/configuration/resources//*[@id='%s']", id);
	if (!edit.value)
		return carry(
			shell_command("relevo_if_present crm_resource %p --delete-parameter %s",
				&options, edit.name),
			edit);
	return carry(shell_command("crm_resource %p --set-parameter %s --parameter-value %s",
			     &options, edit.name, edit.value),
		edit);
}

struct commands edit_parameter(
	enum edit_output output, const char *id, const char *name, const char *value)
{
	struct cib_edit edit = { .sets = "instance_attributes", .name = name, .value = value };

	return edit_resource(output, id, NULL, edit);
}

struct commands edit_parameter_in_set(
	const char *id, const char *set, const char *name, const char *value)
{
	struct cib_edit edit = {
		.sets = "instance_attributes", .set_id = set, .name = name, .value = value
	};

	return edit_resource(EDIT_QUIET, id, "--set-name", edit);
}

struct commands edit_meta(
	enum edit_output output, const char *id, const char *name, const char *value)
{
	struct cib_edit edit = { .sets = "meta_attributes", .name = name, .value = value };

	return edit_resource(output, id, "--meta", edit);
}

struct commands edit_utilization(const char *id, const char *name, const char *value)
{
	struct cib_edit edit = { .sets = "utilization", .name = name, .value = value };

	return edit_resource(EDIT_QUIET, id, "--utilization", edit);
}

static struct commands edit_attribute(const struct words *options, struct cib_edit edit)
{
	if (!edit.value)
		return carry(
			shell_command("crm_attribute %p --name %s --delete", options, edit.name),
			edit);
	return carry(shell_command("crm_attribute %p --name %s --update %s", options, edit.name,
			     edit.value),
		edit);
}

struct commands edit_node_attribute(
	enum edit_output output, const char *node, const char *name, const char *value)
{
	struct words options = *output_option(output);
	struct cib_edit edit = { .sets = "instance_attributes", .name = name, .value = value };

	words_add(&options, "--node");
	words_add(&options, node);
	edit.xpath = arena_printf("/cib/configuration/nodes/node[@uname='%s']", node);
	return edit_attribute(&options, edit);
}

static struct cib_edit describe_option(const char *section, const char *name, const char *value)
{
	return (struct cib_edit){ .section = value ? section : NULL,
		.xpath = arena_printf("/cib/configuration/%s", section),
		.sets = strcmp(section, "crm_config") == 0 ? "cluster_property_set"
							   : "meta_attributes",
		.name = name,
		.value = value };
}

struct commands edit_cluster_option(const char *name, const char *value)
{
	return edit_attribute(&(struct words){ 0 }, describe_option("crm_config", name, value));
}

struct commands edit_option(const char *section, const char *name, const char *value)
{
	return edit_attribute(words_split(arena_printf("--type %s", section)),
		describe_option(section, name, value));
}

struct commands edit_option_if_unset(const char *section, const char *name, const char *value)
{
	struct cib_edit edit = describe_option(section, name, value);

	edit.keeps_value = true;
	return carry(shell_command("relevo_set_default %s %s %s", section, name, value), edit);
}

struct commands edit_delete_each(const struct words *xpaths)
{
	return carry(shell_command("relevo_cib_delete %p", xpaths),
		(struct cib_edit){ .xpath = words_join(xpaths, "|") });
}

struct commands edit_delete(const char *xpath)
{
	return edit_delete_each(&(struct words){ &xpath, 1 });
}

struct commands edit_merge_section(const xmlNode *section)
{
	const char *name = (const char *)section->name;

	return carry(shell_command("cibadmin --modify --allow-create --scope %s --xml-text %s",
			     name, xml_dump(section, false)),
		(struct cib_edit){ .section = name, .update = section });
}

struct commands edit_unsimulated(struct commands commands)
{
	commands.edits = NULL;
	return commands;
}

static void apply_pair(xmlNode *owner, const struct cib_edit *edit)
{
	const char *set_id = edit->set_id;
	bool is_found = false;

	xml_each (set, owner, edit->sets) {
		if (set_id && !xml_is(set, "id", set_id))
			continue;
		for (xmlNode *pair = xml_child(set, "nvpair"), *next; pair; pair = next) {
			next = xml_next(pair, "nvpair");
			if (!xml_is(pair, "name", edit->name))
				continue;
			is_found = true;
			if (!edit->value)
				xml_remove(pair);
			else if (!edit->keeps_value)
				xml_set(pair, "value", edit->value);
		}
	}
	if (is_found || !edit->value)
		return;
	if (!set_id)
		set_id = arena_printf(
			"%s-%s-%s", (const char *)owner->name, xml_get(owner, "id"), edit->sets);
	xml_add(draft_ensure(owner, edit->sets, set_id), "nvpair", "id",
		arena_printf("%s-%s", set_id, edit->name), "name", edit->name, "value", edit->value,
		NULL);
}

static void apply_to_selected(xmlNode *cib, const struct cib_edit *edit)
{
	xmlXPathContext *context = xmlXPathNewContext(cib->doc);
	xmlXPathObject *result = xmlXPathEval((const xmlChar *)edit->xpath, context);
	xmlNodeSet *selected = result ? result->nodesetval : NULL;

	/* Backwards, so that a child is freed before its parent, and the set keeps neither. */
	while (selected && selected->nodeNr > 0) {
		xmlNode *element = selected->nodeTab[--selected->nodeNr];

		if (edit->name)
			apply_pair(element, edit);
		else
			xml_remove(element);
	}
	xmlXPathFreeObject(result);
	xmlXPathFreeContext(context);
}

void edit_apply(xmlNode *cib, struct commands commands)
{
	for (const struct carried_edit *each = commands.edits; each; each = each->next) {
		const struct cib_edit *edit = each->edit;
		xmlNode *section = edit->section ? draft_section(cib, edit->section) : NULL;

		if (edit->update)
			draft_merge(section, edit->update);
		else if (*edit->xpath)
			apply_to_selected(cib, edit);
	}
}
