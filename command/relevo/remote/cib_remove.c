// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * cib_remove: removes resources from the CIB, with every reference to them. Elements are unlinked
 * from a copy, and each step is recorded as a patch for cibadmin --patch (format 2 of crm_diff(8)),
 * which is applied atomically.
 */
#include "remote/cib_remove.h"

#include <libxml/tree.h>
#include <regex.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/log.h"
#include "base/xml.h"
#include "cib/cib.h"

#define TEXT(text) ((const xmlChar *)(text))

struct removal {
	xmlNode *cib;   /* the copy */
	xmlNode *patch; /* <diff> */
	char *gone;     /* the deleted ids, each between two newlines */
};

static void mark_deleted(struct removal *removal, const char *id)
{
	char *longer;

	if (asprintf(&longer, "%s%s\n", removal->gone, id) < 0)
		abort();
	free(removal->gone);
	removal->gone = longer;
}

static bool is_deleted(const struct removal *removal, const char *id)
{
	auto_free char *line = NULL;

	if (asprintf(&line, "\n%s\n", id) < 0)
		abort();
	return *id && strstr(removal->gone, line);
}

/* "/cib/configuration/resources/primitive[@id='g5']", for free(). */
static char *write_path(const xmlNode *node)
{
	bool root = !xml_named(node->parent, NULL);
	auto_free char *above = root ? strdup("") : write_path(node->parent);
	const char *id = root ? "" : xml_get(node, "id");
	char *path;

	if (asprintf(&path, *id ? "%s/%s[@id='%s']" : "%s/%s%s", above, (const char *)node->name,
		    id) < 0)
		abort();
	return path;
}

static xmlNode *write_change(struct removal *removal, const xmlNode *node, const char *operation)
{
	xmlNode *change = xmlNewChild(removal->patch, NULL, TEXT("change"), NULL);
	auto_free char *path = write_path(node);

	xmlSetProp(change, TEXT("operation"), TEXT(operation));
	xmlSetProp(change, TEXT("path"), TEXT(path));
	return change;
}

static void delete (struct removal *removal, xmlNode *node)
{
	write_change(removal, node, "delete");
	xmlUnlinkNode(node);
	xmlFreeNode(node);
}

static void set_attribute(
	struct removal *removal, xmlNode *node, const char *name, const char *value)
{
	xmlNode *change = write_change(removal, node, "modify"), *part;

	xmlSetProp(node, TEXT(name), TEXT(value));
	part = xmlNewChild(change, NULL, TEXT("change-list"), NULL);
	part = xmlNewChild(part, NULL, TEXT("change-attr"), NULL);
	xmlSetProp(part, TEXT("name"), TEXT(name));
	xmlSetProp(part, TEXT("operation"), TEXT("set"));
	xmlSetProp(part, TEXT("value"), TEXT(value));
	part = xmlNewChild(change, NULL, TEXT("change-result"), NULL);
	part = xmlAddChild(part, xmlCopyNode(node, 2)); /* 2: its attributes, no children */
}

static bool is_resource(const xmlNode *node)
{
	static const char *const names[] = { "primitive", "group", "clone", "master", "bundle" };

	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		if (xml_named(node, names[i]))
			return true;
	return false;
}

/* True if a group, clone or bundle has no resource but `only`. */
static bool has_only(const xmlNode *parent, const xmlNode *only)
{
	for (const xmlNode *child = xml_child(parent, NULL); child; child = xml_next(child, NULL))
		if (is_resource(child) && child != only)
			return false;
	return is_resource(parent);
}

/* Deletes a resource, and its group or clone if that would become empty. */
static void delete_resource(struct removal *removal, const char *id)
{
	xmlNode *node = (xmlNode *)cib_find_primitive(removal->cib, id);

	if (!node)
		return;
	mark_deleted(removal, id);
	for (; has_only(node->parent, node); node = node->parent)
		mark_deleted(removal, xml_get(node->parent, "id"));
	delete (removal, node);
}

/* Deletes the references from a set, tag or role. Returns how many references remain. */
static int delete_references(
	struct removal *removal, xmlNode *owner, const char *element, const char *attribute)
{
	int left = 0;

	for (xmlNode *child = xml_child(owner, element), *next; child; child = next) {
		next = xml_next(child, element);
		if (is_deleted(removal, xml_get(child, attribute)))
			delete (removal, child);
		else
			left++;
	}
	return left;
}

static void trim_tags(struct removal *removal, xmlNode *configuration)
{
	for (xmlNode *tag = xml_child(xml_child(configuration, "tags"), "tag"), *next; tag;
		tag = next) {
		next = xml_next(tag, "tag");
		if (delete_references(removal, tag, "obj_ref", "id") > 0)
			continue;
		mark_deleted(removal, xml_get(tag, "id"));
		delete (removal, tag);
	}
}

/* True if a regular expression matches any part of the id of a remaining resource. */
static bool matches_others(const struct removal *removal, const char *pattern)
{
	const xmlNode *resources = xml_child(cib_configuration(removal->cib), "resources");
	const xmlNode *node = xml_child(resources, NULL);
	bool found = false;
	regex_t regex;

	if (regcomp(&regex, pattern, REG_EXTENDED | REG_NOSUB) != 0)
		return true; /* an invalid pattern may match anything */
	while (node && !found) {
		const xmlNode *next = xml_child(node, NULL);

		found = is_resource(node) && regexec(&regex, xml_get(node, "id"), 0, NULL, 0) == 0;
		while (!next && node != resources) {
			next = xml_next(node, NULL);
			node = node->parent;
		}
		node = next;
	}
	regfree(&regex);
	return found;
}

/* True if the regular expression matches a deleted resource. */
static bool matches_deleted(const struct removal *removal, const char *pattern)
{
	auto_free char *names = strdup(removal->gone);
	char *rest = names, *name;
	bool found = false;
	regex_t regex;

	if (regcomp(&regex, pattern, REG_EXTENDED | REG_NOSUB) != 0)
		return false;
	while (!found && (name = strsep(&rest, "\n")))
		found = *name && regexec(&regex, name, 0, NULL, 0) == 0;
	regfree(&regex);
	return found;
}

/*
 * Removes the alternatives of "^(g1|g5|m[1-5])$" or "g1|g5" that are only names of deleted
 * resources. An alternative such as m[1-5] stays. Returns the pattern for free(); "" if no
 * alternative remains.
 */
static char *trim_pattern(const struct removal *removal, const char *pattern)
{
	size_t length = strlen(pattern), begin = 0, end = length;
	auto_free char *list = NULL;
	char *kept = calloc(1, length + 1), *rest, *word;
	bool any = false;

	if (length > 4 && strncmp(pattern, "^(", 2) == 0 && strcmp(pattern + length - 2, ")$") == 0)
		begin = 2, end = length - 2;
	rest = list = strndup(pattern + begin, end - begin);
	if (!kept || !list)
		abort();
	if (strpbrk(list, "()\\")) /* an alternative may be a part of something */
		return strcpy(kept, pattern);
	strncat(kept, pattern, begin);
	while ((word = strsep(&rest, "|"))) {
		auto_free char *whole = NULL;

		if (asprintf(&whole, begin ? "^(%s)$" : "%s", word) < 0)
			abort();
		if (matches_deleted(removal, whole) && !matches_others(removal, whole))
			continue;
		strcat(strcat(kept, any ? "|" : ""), word);
		any = true;
	}
	strcat(kept, pattern + end);
	return any ? kept : strcpy(kept, "");
}

/* False if the constraint has sets, and the remaining sets no longer relate any resources. */
static bool trim_sets(struct removal *removal, xmlNode *constraint)
{
	bool pair = xml_named(constraint, "rsc_order") || xml_named(constraint, "rsc_colocation");
	const xmlNode *last = removal->patch->last;
	int left = 0;

	for (xmlNode *set = xml_child(constraint, "resource_set"), *next; set; set = next) {
		int some = delete_references(removal, set, "resource_ref", "id");

		next = xml_next(set, "resource_set");
		left += some;
		if (!some)
			delete (removal, set);
	}
	return last == removal->patch->last || left > pair;
}

static void trim_constraint(struct removal *removal, xmlNode *constraint)
{
	static const char *const names[] = { "rsc", "with-rsc", "first", "then" };
	const char *pattern = xml_get(constraint, "rsc-pattern");
	auto_free char *trimmed = trim_pattern(removal, pattern);
	bool useful = *trimmed || !*pattern;

	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		useful = useful && !is_deleted(removal, xml_get(constraint, names[i]));
	if (!useful || !trim_sets(removal, constraint))
		delete (removal, constraint);
	else if (strcmp(pattern, trimmed) != 0)
		set_attribute(removal, constraint, "rsc-pattern", trimmed);
}

static const xmlNode *find_id(const xmlNode *node, const char *id)
{
	const xmlNode *found = xml_is(node, "id", id) ? node : NULL;

	for (const xmlNode *child = xml_child(node, NULL); child && !found;
		child = xml_next(child, NULL))
		found = find_id(child, id);
	return found;
}

/* An element whose id-ref refers to a deleted element, or NULL. */
static const xmlNode *find_dangling_reference(const struct removal *removal, const xmlNode *node)
{
	const char *source = xml_get(node, "id-ref");
	const xmlNode *found = *source && !find_id(removal->cib, source) ? node : NULL;

	for (const xmlNode *child = xml_child(node, NULL); child && !found;
		child = xml_next(child, NULL))
		found = find_dangling_reference(removal, child);
	return found;
}

/* The changes as text, a line for each; for free(). */
static char *print_patch(xmlNode *patch)
{
	xmlBuffer *buffer = xmlBufferCreate();
	char *ret;

	for (xmlNode *change = patch->children; change; change = change->next) {
		xmlNodeDump(buffer, patch->doc, change, 0, 0);
		xmlBufferCat(buffer, TEXT("\n"));
	}
	if (asprintf(&ret, "<diff format=\"2\">\n%s</diff>\n", xmlBufferContent(buffer)) < 0)
		abort();
	xmlBufferFree(buffer);
	return ret;
}

static void remove_resources(struct removal *removal, const char *const ids[])
{
	xmlNode *configuration = xml_child(removal->cib, "configuration");
	xmlNode *role = xml_child(xml_child(configuration, "acls"), "acl_role");
	xmlNode *constraint = xml_child(xml_child(configuration, "constraints"), NULL);

	for (; *ids; ids++)
		delete_resource(removal, *ids);
	trim_tags(removal, configuration);
	for (; role; role = xml_next(role, "acl_role"))
		delete_references(removal, role, "acl_permission", "reference");
	for (xmlNode *next; constraint; constraint = next) {
		next = xml_next(constraint, NULL);
		trim_constraint(removal, constraint);
	}
}

char *cib_removal_patch(const xmlNode *cib, const char *const ids[], char why[REASON_MAX])
{
	xmlDoc *copy = xmlCopyDoc(cib->doc, 1), *patch = xmlNewDoc(TEXT("1.0"));
	struct removal removal = { .gone = strdup("\n") };
	const xmlNode *borrower;
	char *ret = NULL;

	if (!copy || !patch || !removal.gone)
		abort();
	removal.cib = xmlDocGetRootElement(copy);
	removal.patch = xmlNewNode(NULL, TEXT("diff"));
	xmlDocSetRootElement(patch, removal.patch);
	remove_resources(&removal, ids);
	borrower = find_dangling_reference(&removal, xml_child(removal.cib, "configuration"));
	if (borrower)
		snprintf(why, REASON_MAX,
			"'%s' of the cluster's configuration takes its %s from '%s'",
			xml_get(borrower->parent, "id"), (const char *)borrower->name,
			xml_get(borrower, "id-ref"));
	else
		ret = removal.patch->children ? print_patch(removal.patch) : strdup("");
	free(removal.gone);
	xmlFreeDoc(patch);
	xmlFreeDoc(copy);
	return ret;
}
