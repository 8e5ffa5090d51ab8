// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * cib_remove: removes resources from the CIB, with every reference to them. The elements are
 * removed from a draft, whose patch is applied atomically.
 */
#include "remote/cib_remove.h"

#include <regex.h>

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/cib_draft.h"

struct removal {
	xmlNode *cib;      /* of the draft */
	struct words gone; /* the deleted ids */
};

static void mark_deleted(struct removal *removal, const char *id)
{
	words_add(&removal->gone, arena_printf("%s", id));
}

static bool is_deleted(const struct removal *removal, const char *id)
{
	return *id && words_contain(&removal->gone, id);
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
	xml_remove(node);
}

/* Deletes the references from a set, tag or role. Returns how many references remain. */
static int delete_references(
	struct removal *removal, xmlNode *owner, const char *element, const char *attribute)
{
	int left = 0;

	for (xmlNode *child = xml_child(owner, element), *next; child; child = next) {
		next = xml_next(child, element);
		if (is_deleted(removal, xml_get(child, attribute)))
			xml_remove(child);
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
		xml_remove(tag);
	}
}

/* Adds the ids of all resources below an element. */
static void list_resources(const xmlNode *parent, struct words *ret)
{
	xml_each (child, parent, NULL) {
		if (is_resource(child))
			words_add(ret, xml_get(child, "id"));
		list_resources(child, ret);
	}
}

/* True if the regular expression is valid, and matches any part of one of the ids. */
static bool matches_any(const struct words *ids, const char *pattern)
{
	bool found = false;
	regex_t regex;

	if (regcomp(&regex, pattern, REG_EXTENDED | REG_NOSUB) != 0)
		return false;
	for (int i = 0; i < ids->count && !found; i++)
		found = regexec(&regex, ids->word[i], 0, NULL, 0) == 0;
	regfree(&regex);
	return found;
}

/*
 * Removes the alternatives of "^(g1|g5|m[1-5])$" or "g1|g5" that are only names of deleted
 * resources. An alternative such as m[1-5] stays. Returns "" if no alternative remains.
 */
static const char *trim_pattern(const struct removal *removal, const char *pattern)
{
	int length = (int)strlen(pattern);
	int edge = length > 4 && strncmp(pattern, "^(", 2) == 0 &&
				   strcmp(pattern + length - 2, ")$") == 0
			   ? 2
			   : 0;
	char *rest = (char *)arena_printf("%.*s", length - 2 * edge, pattern + edge), *word;
	struct words others = { 0 }, kept = { 0 };

	if (!*rest || strpbrk(rest, "()\\")) /* an alternative may be a part of something */
		return pattern;
	list_resources(xml_child(cib_configuration(removal->cib), "resources"), &others);
	while ((word = strsep(&rest, "|"))) {
		const char *whole = arena_printf(edge ? "^(%s)$" : "%s", word);

		if (!matches_any(&removal->gone, whole) || matches_any(&others, whole))
			words_add(&kept, word);
	}
	return kept.count ? arena_printf(edge ? "^(%s)$" : "%s", words_join(&kept, "|")) : "";
}

/* False if the constraint has sets, and the remaining sets no longer relate any resources. */
static bool trim_sets(struct removal *removal, xmlNode *constraint)
{
	bool pair = xml_named(constraint, "rsc_order") || xml_named(constraint, "rsc_colocation");
	bool is_trimmed = false;
	int left = 0;

	for (xmlNode *set = xml_child(constraint, "resource_set"), *next; set; set = next) {
		unsigned long before = xmlChildElementCount(set);
		int some = delete_references(removal, set, "resource_ref", "id");

		next = xml_next(set, "resource_set");
		left += some;
		is_trimmed |= !some || xmlChildElementCount(set) < before;
		if (!some)
			xml_remove(set);
	}
	return !is_trimmed || left > pair;
}

static void trim_constraint(struct removal *removal, xmlNode *constraint)
{
	static const char *const names[] = { "rsc", "with-rsc", "first", "then" };
	const char *pattern = xml_get(constraint, "rsc-pattern");
	const char *trimmed = trim_pattern(removal, pattern);
	bool useful = *trimmed || !*pattern;

	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		useful = useful && !is_deleted(removal, xml_get(constraint, names[i]));
	if (!useful || !trim_sets(removal, constraint))
		xml_remove(constraint);
	else if (strcmp(pattern, trimmed) != 0)
		xml_set(constraint, "rsc-pattern", trimmed);
}

/* An element whose id-ref refers to a deleted element, or NULL. */
static const xmlNode *find_dangling_reference(const struct removal *removal, const xmlNode *node)
{
	const char *source = xml_get(node, "id-ref");
	const xmlNode *found = *source && !draft_has_id(removal->cib, source) ? node : NULL;

	for (const xmlNode *child = xml_child(node, NULL); child && !found;
		child = xml_next(child, NULL))
		found = find_dangling_reference(removal, child);
	return found;
}

static void remove_resources(struct removal *removal, const struct words *ids)
{
	xmlNode *configuration = xml_child(removal->cib, "configuration");
	xmlNode *role = xml_child(xml_child(configuration, "acls"), "acl_role");
	xmlNode *constraint = xml_child(xml_child(configuration, "constraints"), NULL);

	for (int i = 0; i < ids->count; i++)
		delete_resource(removal, ids->word[i]);
	trim_tags(removal, configuration);
	for (; role; role = xml_next(role, "acl_role"))
		delete_references(removal, role, "acl_permission", "reference");
	for (xmlNode *next; constraint; constraint = next) {
		next = xml_next(constraint, NULL);
		trim_constraint(removal, constraint);
	}
}

enum exit_code cib_remove_resources(
	struct cib_draft *draft, const struct words *ids, const char *refusal)
{
	struct removal removal = { .cib = draft->cib };
	const xmlNode *borrower;

	remove_resources(&removal, ids);
	borrower = find_dangling_reference(&removal, cib_configuration(removal.cib));
	if (!borrower)
		return EXIT_OK;
	return cli_error(0, "give that entry its own copy first",
		"%s: '%s' of the cluster's configuration takes its %s from '%s'", refusal,
		xml_get(borrower->parent, "id"), (const char *)borrower->name,
		xml_get(borrower, "id-ref"));
}
