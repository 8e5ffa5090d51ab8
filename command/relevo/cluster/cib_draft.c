// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * cib_draft: a patch has format 2 of crm_diff(8). Pacemaker applies its deletions before its
 * creations, and ignores the deletion of what is absent. So a new element is deleted and created,
 * which can be repeated. A patch fails as a whole if an element that it modifies or extends is
 * gone.
 */
#include "cluster/cib_draft.h"

#include "base/xml_index.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/cluster_tools.h"

static xmlNode *own_root(xmlDoc *document)
{
	if (!document)
		abort();
	return xmlDocGetRootElement(arena_own_xml(document));
}

static xmlNode *new_root(const char *xml)
{
	return own_root(xml_read(xml, strlen(xml)));
}

struct cib_draft draft_begin(const xmlNode *cib)
{
	struct cib_draft draft = { .cib = cib ? own_root(xmlCopyDoc(cib->doc, 1))
					      : new_root("<cib><configuration/></cib>") };

	/* The base is a copy too, because the caller may make the same edit in its own CIB. */
	draft_advance(&draft);
	return draft;
}

void draft_advance(struct cib_draft *draft)
{
	draft->base = own_root(xmlCopyDoc(draft->cib->doc, 1));
}

static xmlNode *ensure_child(xmlNode *parent, const char *name)
{
	xmlNode *child = xml_child(parent, name);

	return child ? child : xml_add(parent, name, NULL);
}

xmlNode *draft_section(xmlNode *cib, const char *name)
{
	return ensure_child(ensure_child(cib, "configuration"), name);
}

xmlNode *draft_child(const xmlNode *parent, const char *id)
{
	return (xmlNode *)xml_child_by_id(parent, NULL, id);
}

xmlNode *draft_ensure(xmlNode *parent, const char *name, const char *id)
{
	xmlNode *child = (xmlNode *)xml_child_by_id(parent, name, id);

	return child ? child : xml_add(parent, name, "id", id, NULL);
}

void draft_set_property(xmlNode *cib, const char *name, const char *value)
{
	xmlNode *config = draft_section(cib, "crm_config");
	bool is_set = false;

	xml_each (set, config, "cluster_property_set")
		xml_each (pair, set, "nvpair")
			if (xml_is(pair, "name", name)) {
				xml_set((xmlNode *)pair, "value", value);
				is_set = true;
			}
	if (!is_set)
		xml_add(draft_ensure(config, "cluster_property_set", "cib-bootstrap-options"),
			"nvpair", "id", arena_printf("cib-bootstrap-options-%s", name), "name",
			name, "value", value, NULL);
}

bool draft_has_id(const xmlNode *element, const char *id)
{
	if (xml_is(element, "id", id))
		return true;
	xml_each (child, element, NULL)
		if (draft_has_id(child, id))
			return true;
	return false;
}

xmlNode *draft_add_ban(xmlNode *cib, const char *id, const char *resource, const char *suffix)
{
	xmlNode *location = xml_add(
		draft_section(cib, "constraints"), "rsc_location", "id", id, "rsc", resource, NULL);
	xmlNode *rule = xml_add(location, "rule", "id", arena_printf("%s.%s", id, suffix), "score",
		"-INFINITY", NULL);

	xml_add(rule, "expression", "id", arena_printf("%s.all", id), "attribute", "#uname",
		"operation", "defined", NULL);
	return location;
}

static bool has_same_attributes(const xmlNode *one, const xmlNode *other)
{
	return xml_has_attributes_of(one, other) && xml_has_attributes_of(other, one);
}

/* An element is identified by its name and its id; or by all attributes, if it has no id. */
static bool is_twin(const xmlNode *one, const xmlNode *other)
{
	const char *id = xml_get(other, "id");

	return xml_named(one, (const char *)other->name) &&
	       (*id ? xml_is(one, "id", id) : has_same_attributes(one, other));
}

/*
 * The element's twin among the children of `parent`, or NULL. `last` holds the previous twin, whose
 * successor is tried first, because a section can have thousands of children.
 */
static const xmlNode *find_twin(const xmlNode *parent, const xmlNode *element, const xmlNode **last)
{
	const xmlNode *twin = *last ? xml_next(*last, NULL) : NULL;

	if (!is_twin(twin, element))
		for (twin = xml_child(parent, NULL); twin && !is_twin(twin, element);)
			twin = xml_next(twin, NULL);
	if (twin)
		*last = twin;
	return twin;
}

/* Edits `target` as `old`, which may be NULL, was edited to become `new`. */
static void replay(xmlNode *target, const xmlNode *old, const xmlNode *new)
{
	const xmlNode *last = NULL;

	for (const xmlAttr *each = old ? old->properties : NULL; each; each = each->next)
		if (!xmlHasProp(new, each->name))
			xml_set(target, (const char *)each->name, NULL);
	for (const xmlAttr *each = new->properties; each; each = each->next)
		xml_set(target, (const char *)each->name, xml_get(new, (const char *)each->name));
	xml_each (child, old, NULL)
		if (!find_twin(new, child, &last))
			xml_remove((xmlNode *)find_twin(target, child, &(const xmlNode *){ NULL }));
	last = NULL;
	xml_each (child, new, NULL) {
		const xmlNode *twin = find_twin(old, child, &last), *own;

		if (twin && xml_same(twin, child))
			continue;
		own = find_twin(target, child, &(const xmlNode *){ NULL });
		if (own)
			replay((xmlNode *)own, twin, child);
		else if (!twin)
			xml_add_copy(target, child);
	}
}

void draft_merge(xmlNode *target, const xmlNode *update)
{
	replay(target, NULL, update);
}

void draft_replay(xmlNode *cib, const xmlNode *old_cib, const xmlNode *new_cib)
{
	replay(xml_child(cib, "configuration"), cib_configuration(old_cib),
		cib_configuration(new_cib));
}

/*
 * True if `parent` has a child that `other` lacks or has changed, and that no path can name.
 * Pacemaker takes a path without an id, as for <nvpair id-ref>, for the first sibling of that name.
 */
static bool has_unnamed_edit(const xmlNode *parent, const xmlNode *other)
{
	const xmlNode *last = NULL;

	xml_each (child, parent, NULL) {
		const char *name = (const char *)child->name;
		const xmlNode *twin;

		if (*xml_get(child, "id") ||
			(!*xml_get(child, "id-ref") && !xml_next(xml_child(parent, name), name)))
			continue;
		twin = find_twin(other, child, &last);
		if (!twin || !xml_same(twin, child))
			return true;
	}
	return false;
}

static const char *child_path(const char *path, const xmlNode *child)
{
	const char *id = xml_get(child, "id");

	return arena_printf(
		*id ? "%s/%s[@id='%s']" : "%s/%s%s", path, (const char *)child->name, id);
}

/* Appends a copy of an element with its attributes, but without its children. */
static xmlNode *add_shallow_copy(xmlNode *parent, const xmlNode *element)
{
	return xmlAddChild(parent, xmlDocCopyNode((xmlNode *)element, parent->doc, 2));
}

/* The same edits in the two forms that Pacemaker takes. */
struct difference {
	xmlNode *patch;  /* <diff> */
	xmlNode *update; /* <configuration>, with the path to each new or changed element */
	bool removes;    /* an element or an attribute, which an update cannot do */
};

static xmlNode *add_change(struct difference *difference, const char *operation, const char *path)
{
	return xml_add(difference->patch, "change", "operation", operation, "path", path, NULL);
}

/* Pacemaker takes all attributes from the <change-result>, and logs the <change-list>. */
static void compare_attributes(
	struct difference *difference, const char *path, const xmlNode *old, const xmlNode *new)
{
	xmlNode *change = add_change(difference, "modify", path);
	xmlNode *list = xml_add(change, "change-list", NULL);

	for (const xmlAttr *attribute = new->properties; attribute; attribute = attribute->next) {
		const char *name = (const char *)attribute->name;

		if (strcmp(xml_get(old, name), xml_get(new, name)) != 0)
			xml_add(list, "change-attr", "name", name, "operation", "set", "value",
				xml_get(new, name), NULL);
	}
	for (const xmlAttr *attribute = old->properties; attribute; attribute = attribute->next)
		difference->removes |= !xmlHasProp(new, attribute->name);
	add_shallow_copy(xml_add(change, "change-result", NULL), new);
}

/* The position of an element in a patch. Pacemaker counts comments too. */
static int find_position(const xmlNode *element)
{
	int position = 0;

	for (const xmlNode *each = element->prev; each; each = each->prev)
		position += each->type == XML_ELEMENT_NODE || each->type == XML_COMMENT_NODE;
	return position;
}

/*
 * A section such as <tags> is never deleted or created, because others may have added to it. `old`
 * or `new` is NULL for a section that only the other CIB has.
 */
static void compare_children(struct difference *difference, const char *path, const xmlNode *old,
	const xmlNode *new, xmlNode *update)
{
	bool are_sections = xml_named(old, "configuration") || xml_named(new, "configuration");
	const xmlNode *last = NULL;

	xml_each (child, old, NULL) {
		if (find_twin(new, child, &last))
			continue;
		difference->removes = true;
		if (are_sections)
			compare_children(difference, child_path(path, child), child, NULL, update);
		else
			add_change(difference, "delete", child_path(path, child));
	}
	last = NULL;
	xml_each (child, new, NULL) {
		const xmlNode *twin = find_twin(old, child, &last);
		bool is_replaced;
		xmlNode *part;

		if (twin ? xml_same(twin, child) : are_sections && !xml_child(child, NULL))
			continue;
		is_replaced =
			twin && (has_unnamed_edit(twin, child) || has_unnamed_edit(child, twin));
		difference->removes |= is_replaced;
		if (is_replaced || (!twin && !are_sections)) {
			add_change(difference, "delete", child_path(path, child));
			part = add_change(difference, "create", path);
			xml_set(part, "position", arena_printf("%d", find_position(child)));
			xml_add_copy(part, child);
			xml_add_copy(update, child);
			continue;
		}
		if (twin && !has_same_attributes(twin, child)) {
			compare_attributes(difference, child_path(path, child), twin, child);
			part = add_shallow_copy(update, child);
		} else {
			part = xml_add(update, (const char *)child->name, "id",
				*xml_get(child, "id") ? xml_get(child, "id") : NULL, NULL);
			if (xml_named(child,
				    "node")) /* the cluster may not know a joining node yet */
				xml_set(part, "uname", xml_get(child, "uname"));
		}
		compare_children(difference, child_path(path, child), twin, child, part);
	}
}

static struct difference compare(const xmlNode *old_cib, const xmlNode *new_cib)
{
	struct difference difference = { .patch = new_root("<diff format='2'/>"),
		.update = new_root("<configuration/>") };

	compare_children(&difference, "/cib/configuration", cib_configuration(old_cib),
		cib_configuration(new_cib), difference.update);
	return difference;
}

const char *draft_patch(const xmlNode *old_cib, const xmlNode *new_cib)
{
	const xmlNode *patch = compare(old_cib, new_cib).patch;

	return patch->children ? arena_printf("%s\n", xml_dump(patch, true)) : NULL;
}

const char *draft_take_update(struct cib_draft *draft)
{
	const xmlNode *update = compare(draft->base, draft->cib).update;
	xmlNode *cib = new_root("<cib/>");

	if (!update->children)
		return NULL;
	draft_advance(draft);
	xml_add_copy(cib, update);
	return arena_printf("%s\n", xml_dump(cib, true));
}

/*
 * An update is preferred, because it is merged into a set that another writer has just created,
 * which a patch would replace. A scope lets a user write whose ACL covers only that section.
 */
int draft_commit(const struct cib_draft *draft, char why[REASON_MAX])
{
	static const char *const patch[] = { "cibadmin", "--patch", "--xml-pipe", NULL };
	const char *modify[] = { "cibadmin", "--modify", "--allow-create", "--xml-pipe", NULL, NULL,
		NULL };
	struct difference difference = compare(draft->base, draft->cib);
	const xmlNode *update = difference.update;

	if (!difference.patch->children)
		return 0;
	if (difference.removes)
		return cluster_run_cibadmin(xml_dump(difference.patch, false), patch, why);
	if (update->children == update->last) {
		update = update->children;
		modify[4] = "--scope";
		modify[5] = (const char *)update->name;
	}
	return cluster_run_cibadmin(xml_dump(update, false), modify, why);
}

int draft_commit_record(const char *id, const char *value, char why[REASON_MAX])
{
	const char *const argv[] = { "cibadmin", "--modify", "--scope", "resources", "--xml-text",
		arena_printf("<nvpair id='%s' value='%s'/>", id, value), NULL };

	return cluster_change_config(argv, why);
}

int draft_create_lock(const xmlNode *constraint, char why[REASON_MAX])
{
	const char *const argv[] = { "cibadmin", "--create", "--scope", "constraints", "--xml-text",
		xml_dump(constraint, false), NULL };

	return cluster_change_config(argv, why);
}
