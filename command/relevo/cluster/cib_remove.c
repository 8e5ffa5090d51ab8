// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * guest_cib: takes resources out of the cluster's configuration, with all that names them. What is
 * to go is unlinked from a copy, and each step of that written down as cibadmin --patch reads it
 * (format 2 of crm_diff(8)): all of it happens, or nothing.
 */
#include "cluster/cib_remove.h"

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

struct cut {
	xmlNode *cib;   /* the copy */
	xmlNode *patch; /* <diff> */
	char *gone;     /* ids, each between two line ends */
};

static void note_gone(struct cut *cut, const char *id)
{
	char *longer;

	if (asprintf(&longer, "%s%s\n", cut->gone, id) < 0)
		abort();
	free(cut->gone);
	cut->gone = longer;
}

static bool is_gone(const struct cut *cut, const char *id)
{
	auto_free char *line = NULL;

	if (asprintf(&line, "\n%s\n", id) < 0)
		abort();
	return *id && strstr(cut->gone, line);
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

static xmlNode *write_change(struct cut *cut, const xmlNode *node, const char *operation)
{
	xmlNode *change = xmlNewChild(cut->patch, NULL, TEXT("change"), NULL);
	auto_free char *path = write_path(node);

	xmlSetProp(change, TEXT("operation"), TEXT(operation));
	xmlSetProp(change, TEXT("path"), TEXT(path));
	return change;
}

static void delete (struct cut *cut, xmlNode *node)
{
	write_change(cut, node, "delete");
	xmlUnlinkNode(node);
	xmlFreeNode(node);
}

static void set_attribute(struct cut *cut, xmlNode *node, const char *name, const char *value)
{
	xmlNode *change = write_change(cut, node, "modify"), *part;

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

/* Deletes a resource, with the group or clone around it that would be empty. */
static void delete_resource(struct cut *cut, const char *id)
{
	xmlNode *node = (xmlNode *)cib_find_primitive(cut->cib, id);

	if (!node)
		return;
	note_gone(cut, id);
	for (; has_only(node->parent, node); node = node->parent)
		note_gone(cut, xml_get(node->parent, "id"));
	delete (cut, node);
}

/* Takes the references out of a set, a tag or a role; how many others it has left. */
static int delete_references(
	struct cut *cut, xmlNode *owner, const char *element, const char *attribute)
{
	int left = 0;

	for (xmlNode *child = xml_child(owner, element), *next; child; child = next) {
		next = xml_next(child, element);
		if (is_gone(cut, xml_get(child, attribute)))
			delete (cut, child);
		else
			left++;
	}
	return left;
}

static void trim_tags(struct cut *cut, xmlNode *configuration)
{
	for (xmlNode *tag = xml_child(xml_child(configuration, "tags"), "tag"), *next; tag;
		tag = next) {
		next = xml_next(tag, "tag");
		if (delete_references(cut, tag, "obj_ref", "id") > 0)
			continue;
		note_gone(cut, xml_get(tag, "id"));
		delete (cut, tag);
	}
}

/* True if a regular expression, which may match a part, matches any resource that stays. */
static bool matches_others(const struct cut *cut, const char *pattern)
{
	const xmlNode *resources = xml_child(cib_configuration(cut->cib), "resources");
	const xmlNode *node = xml_child(resources, NULL);
	bool found = false;
	regex_t regex;

	if (regcomp(&regex, pattern, REG_EXTENDED | REG_NOSUB) != 0)
		return true; /* nobody can tell */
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

/* True if it matches one that goes. */
static bool matches_gone(const struct cut *cut, const char *pattern)
{
	auto_free char *names = strdup(cut->gone);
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
 * Takes the names that go out of "^(g1|g5|m[1-5])$" or "g1|g5": alternatives that match nothing
 * else. One as m[1-5] stays, as it names nobody once m5 is gone. For free(); "" if none is left.
 */
static char *trim_pattern(const struct cut *cut, const char *pattern)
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
		if (matches_gone(cut, whole) && !matches_others(cut, whole))
			continue;
		strcat(strcat(kept, any ? "|" : ""), word);
		any = true;
	}
	strcat(kept, pattern + end);
	return any ? kept : strcpy(kept, "");
}

/* False if it has sets, and those that are left do not tie anything. */
static bool trim_sets(struct cut *cut, xmlNode *constraint)
{
	bool pair = xml_named(constraint, "rsc_order") || xml_named(constraint, "rsc_colocation");
	const xmlNode *last = cut->patch->last;
	int left = 0;

	for (xmlNode *set = xml_child(constraint, "resource_set"), *next; set; set = next) {
		int some = delete_references(cut, set, "resource_ref", "id");

		next = xml_next(set, "resource_set");
		left += some;
		if (!some)
			delete (cut, set);
	}
	return last == cut->patch->last || left > pair;
}

static void trim_constraint(struct cut *cut, xmlNode *constraint)
{
	static const char *const names[] = { "rsc", "with-rsc", "first", "then" };
	const char *pattern = xml_get(constraint, "rsc-pattern");
	auto_free char *trimmed = trim_pattern(cut, pattern);
	bool useful = *trimmed || !*pattern;

	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		useful = useful && !is_gone(cut, xml_get(constraint, names[i]));
	if (!useful || !trim_sets(cut, constraint))
		delete (cut, constraint);
	else if (strcmp(pattern, trimmed) != 0)
		set_attribute(cut, constraint, "rsc-pattern", trimmed);
}

static const xmlNode *find_id(const xmlNode *node, const char *id)
{
	const xmlNode *found = xml_is(node, "id", id) ? node : NULL;

	for (const xmlNode *child = xml_child(node, NULL); child && !found;
		child = xml_next(child, NULL))
		found = find_id(child, id);
	return found;
}

/* An element that takes its content from one that is gone (id-ref), or NULL. */
static const xmlNode *find_borrower(const struct cut *cut, const xmlNode *node)
{
	const char *source = xml_get(node, "id-ref");
	const xmlNode *found = *source && !find_id(cut->cib, source) ? node : NULL;

	for (const xmlNode *child = xml_child(node, NULL); child && !found;
		child = xml_next(child, NULL))
		found = find_borrower(cut, child);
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

static void cut_out(struct cut *cut, const char *const ids[])
{
	xmlNode *configuration = xml_child(cut->cib, "configuration");
	xmlNode *role = xml_child(xml_child(configuration, "acls"), "acl_role");
	xmlNode *constraint = xml_child(xml_child(configuration, "constraints"), NULL);

	for (; *ids; ids++)
		delete_resource(cut, *ids);
	trim_tags(cut, configuration);
	for (; role; role = xml_next(role, "acl_role"))
		delete_references(cut, role, "acl_permission", "reference");
	for (xmlNode *next; constraint; constraint = next) {
		next = xml_next(constraint, NULL);
		trim_constraint(cut, constraint);
	}
}

char *cib_removal_patch(const xmlNode *cib, const char *const ids[], char why[REASON_MAX])
{
	xmlDoc *copy = xmlCopyDoc(cib->doc, 1), *patch = xmlNewDoc(TEXT("1.0"));
	struct cut cut = { .gone = strdup("\n") };
	const xmlNode *borrower;
	char *ret = NULL;

	if (!copy || !patch || !cut.gone)
		abort();
	cut.cib = xmlDocGetRootElement(copy);
	cut.patch = xmlNewNode(NULL, TEXT("diff"));
	xmlDocSetRootElement(patch, cut.patch);
	cut_out(&cut, ids);
	borrower = find_borrower(&cut, xml_child(cut.cib, "configuration"));
	if (borrower)
		snprintf(why, REASON_MAX,
			"'%s' of the cluster's configuration takes its %s from '%s'",
			xml_get(borrower->parent, "id"), (const char *)borrower->name,
			xml_get(borrower, "id-ref"));
	else
		ret = cut.patch->children ? print_patch(cut.patch) : strdup("");
	free(cut.gone);
	xmlFreeDoc(patch);
	xmlFreeDoc(copy);
	return ret;
}
