// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * cib_draft: Pacemaker applies the deletions of a patch before its creations, and ignores the
 * deletion of what is absent. So an element is replaced by deleting and creating it.
 */
#include "balancing/cib_draft.h"

#include <string.h>

#include "base/xml.h"
#include "base/xml_index.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "guest/xml_edit.h"
#include "remote/shell.h"

struct cib_draft draft_begin(const xmlNode *cib)
{
	struct cib_draft draft = { .cib = xmlDocGetRootElement(xmlCopyDoc(cib->doc, 1)) };

	xml_remove_all(xml_child(draft.cib, "status"), NULL);
	draft.entries = (struct cib_entries){
		.cib = draft.cib,
		.resources = draft_section(&draft, "resources"),
		.constraints = draft_section(&draft, "constraints"),
	};
	draft.committed = xmlCopyDoc(draft.cib->doc, 1);
	return draft;
}

void draft_free(struct cib_draft *draft)
{
	xmlFreeDoc(draft->cib->doc);
	xmlFreeDoc(draft->committed);
}

xmlNode *draft_section(const struct cib_draft *draft, const char *name)
{
	xmlNode *configuration = xml_child(draft->cib, "configuration");
	xmlNode *section = xml_child(configuration, name);

	return section ? section : xml_add(configuration, name, NULL);
}

xmlNode *draft_child(const xmlNode *parent, const char *id)
{
	return (xmlNode *)xml_child_by_id(parent, NULL, id);
}

bool draft_has_id(const struct cib_draft *draft, const char *id)
{
	xmlNode *probe = entries_add(&draft->entries, draft->entries.resources, "primitive", id);
	bool is_used = !xml_is(probe, "id", id);

	xml_remove(probe);
	return is_used;
}

static bool has_attributes_of(const xmlNode *one, const xmlNode *other)
{
	for (const xmlAttr *attribute = other->properties; attribute; attribute = attribute->next) {
		const char *name = (const char *)attribute->name;

		if (strcmp(xml_get(one, name), xml_get(other, name)) != 0)
			return false;
	}
	return true;
}

/* The child of `parent` that has the same name and attributes as the element. */
static const xmlNode *find_twin(const xmlNode *parent, const xmlNode *element)
{
	xml_each (child, parent, (const char *)element->name)
		if (strcmp(xml_get(child, "id"), xml_get(element, "id")) == 0 &&
			has_attributes_of(child, element) && has_attributes_of(element, child))
			return child;
	return NULL;
}

static const char *child_path(const char *path, const xmlNode *child)
{
	const char *id = xml_get(child, "id");

	return arena_printf(
		*id ? "%s/%s[@id='%s']" : "%s/%s%s", path, (const char *)child->name, id);
}

/* A section such as <tags> is never deleted, because others may have added to it. */
static void compare(xmlNode *patch, const char *path, const xmlNode *old, const xmlNode *new)
{
	int position = 0;

	xml_each (child, old, NULL) {
		const xmlNode *twin = find_twin(new, child);

		if (!twin && !xml_named(old, "configuration"))
			xml_add(patch, "change", "operation", "delete", "path",
				child_path(path, child), NULL);
		else if (!twin || !xml_same(child, twin))
			compare(patch, child_path(path, child), child, twin);
	}
	xml_each (child, new, NULL) {
		const char *number = arena_printf("%d", position++);

		if (find_twin(old, child))
			continue;
		if (xml_named(new, "configuration")) {
			compare(patch, child_path(path, child), NULL, child);
			continue;
		}
		xml_add(patch, "change", "operation", "delete", "path", child_path(path, child),
			NULL);
		xml_add_copy(xml_add(patch, "change", "operation", "create", "path", path,
				     "position", number, NULL),
			child);
	}
}

const char *draft_patch(const xmlNode *old_cib, const xmlNode *new_cib)
{
	static const char empty[] = "<diff format='2'/>";
	xmlDoc *document = xml_read(empty, strlen(empty));
	xmlNode *patch = xmlDocGetRootElement(document);
	const char *text;

	compare(patch, "/cib/configuration", cib_configuration(old_cib),
		cib_configuration(new_cib));
	text = patch->children ? arena_printf("%s\n", xml_dump(patch, true)) : NULL;
	xmlFreeDoc(document);
	return text;
}

struct plan_step *draft_commit(struct cib_draft *draft, struct plan *plan, const char *title)
{
	const xmlNode *old = xmlDocGetRootElement(draft->committed);
	const char *patch = draft_patch(old, draft->cib);
	struct commands run = { 0 };
	struct plan_step *step;

	if (!patch)
		return NULL;
	xml_each (section, cib_configuration(draft->cib), NULL)
		if (!xml_child(cib_configuration(old), (const char *)section->name))
			shell_add(&run,
				"cibadmin --modify --allow-create --scope configuration --xml-text %s",
				arena_printf("<configuration><%s/></configuration>",
					(const char *)section->name));
	step = plan_add_commands(plan, plan->self, run);
	step->undo = title ? shell_command("relevo_patch_and_wait")
			   : shell_command("cibadmin --patch --xml-pipe");
	shell_append(&step->run, step->undo);
	step->title = title;
	step->input = patch;
	step->undo_input = draft_patch(draft->cib, old);
	step->undo_required = true;
	xmlFreeDoc(draft->committed);
	draft->committed = xmlCopyDoc(draft->cib->doc, 1);
	return step;
}
