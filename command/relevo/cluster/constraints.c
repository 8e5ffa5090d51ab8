// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * constraints: finds which constraints tie or forbid a resource. Each is a pair of resources, or
 * several if it has sets. A resource in a group or a clone is as good as the whole of it.
 */
#include <search.h>
#include <stdint.h>

#include "base/xml_index.h"
#include "cib/node_verdict.h"
#include "cli/common.h"
#include "cluster/constraints.h"

/* A kind of constraint that ties two resources: the element, and what names them. */
struct tie {
	const char *element, *from, *to;
	bool (*counts)(const xmlNode *constraint);
	bool either; /* in sets the direction does not matter */
};

static bool is_mandatory_order(const xmlNode *constraint)
{
	const char *kind = xml_get(constraint, "kind"), *score = xml_get(constraint, "score");

	return *kind ? strcasecmp(kind, "Mandatory") == 0 : strcmp(score, "0") != 0;
}

static bool is_mandatory_colocation(const xmlNode *constraint)
{
	const xmlNode *set = xml_child(constraint, "resource_set");
	const char *score = xml_get(constraint, "score");

	return cib_score(*score ? score : xml_get(set, "score")) == CIB_INFINITY;
}

static const struct tie order = { "rsc_order", "first", "then", is_mandatory_order, false };
static const struct tie colocation = { "rsc_colocation", "rsc", "with-rsc", is_mandatory_colocation,
	true };

/* A search for a chain of constraints, of any length, that ends at `to`. */
struct search {
	const struct tie *tie;
	const xmlNode *to;
	void *visited; /* the resources that were searched from, for tsearch(3) */
};

static int compare_addresses(const void *a, const void *b)
{
	return ((uintptr_t)a > (uintptr_t)b) - ((uintptr_t)a < (uintptr_t)b);
}

static bool leads(struct search *search, const xmlNode *from);

/* True if `id` is that of the resource or of a part, or of a tag or a template with either. */
static bool stands_for(const char *id, const xmlNode *top)
{
	const xmlNode *tags = xml_child(cib_configuration(xmlDocGetRootElement(top->doc)), "tags");

	if (!*id)
		return false;
	xml_each (member, xml_child_by_id(tags, "tag", id), "obj_ref")
		if (cib_has(top, xml_get(member, "id")))
			return true;
	cib_each_part (part, top)
		if (xml_is(part, "template", id))
			return true;
	return cib_has(top, id);
}

/* True if `id` names the resource that is searched for, or is tied to it. */
static bool arrives(struct search *search, const xmlNode *constraint, const char *id)
{
	const xmlNode *next;

	if (stands_for(id, search->to))
		return true;
	next = cib_find_top(xmlDocGetRootElement(constraint->doc), id);
	if (next && !xml_named(next, "template"))
		return leads(search, next);
	xml_each (top, search->to->parent, NULL)
		if (!xml_named(top, "template") && stands_for(id, top) && leads(search, top))
			return true;
	return false;
}

/* True if a constraint with sets has `from`, and after it what leads to `to`. */
static bool sets_lead(struct search *search, const xmlNode *constraint, const xmlNode *from)
{
	bool has_from = false, has_to = false;

	xml_each (set, constraint, "resource_set")
		xml_each (member, set, "resource_ref") {
			const char *id = xml_get(member, "id");

			if (has_from && arrives(search, constraint, id))
				return true;
			has_from |= stands_for(id, from);
			has_to |= stands_for(id, search->to);
		}
	return search->tie->either && has_from && has_to;
}

static bool leads(struct search *search, const xmlNode *from)
{
	const struct tie *tie = search->tie;

	if (tfind(from, &search->visited, compare_addresses))
		return false;
	if (!tsearch(from, &search->visited, compare_addresses))
		abort();
	constraints_each (constraint, from, tie->element) {
		if (!tie->counts(constraint))
			continue;
		if (sets_lead(search, constraint, from))
			return true;
		if (stands_for(xml_get(constraint, tie->from), from) &&
			arrives(search, constraint, xml_get(constraint, tie->to)))
			return true;
	}
	return false;
}

static void keep_node(void *node)
{
	(void)node;
}

static bool is_tied(const struct tie *tie, const xmlNode *from, const xmlNode *to)
{
	struct search search = { .tie = tie, .to = to };
	bool found = leads(&search, from);

	tdestroy(search.visited, keep_node);
	return found;
}

/* A group starts its members from the first to the last. */
static bool is_member_before(const xmlNode *top, const xmlNode *first, const xmlNode *then)
{
	const xmlNode *part = cib_next_part(top, NULL);

	while (part && part != first && part != then)
		part = cib_next_part(top, part);
	return part != then || first == then;
}

bool constraints_order(const xmlNode *first, const xmlNode *then)
{
	const xmlNode *top = cib_top(first), *other = cib_top(then);

	return top == other ? is_member_before(top, first, then) : is_tied(&order, top, other);
}

bool constraints_join(const xmlNode *resource, const xmlNode *with)
{
	resource = cib_top(resource);
	with = cib_top(with);
	return resource == with || is_tied(&colocation, resource, with);
}

bool constraints_need(const xmlNode *resource, const xmlNode *other)
{
	return constraints_order(other, resource) ||
	       (constraints_join(resource, other) && !constraints_order(resource, other));
}

static bool names(const xmlNode *location, const xmlNode *resource)
{
	xml_each (set, location, "resource_set")
		xml_each (reference, cib_follow_reference(set), "resource_ref")
			if (constraints_refer_to(xml_get(reference, "id"), resource))
				return true;
	return constraints_location_selects(location, resource);
}

/* True if a location constraint names the resource, or a group or clone that it is in. */
static bool concerns(const xmlNode *location, const xmlNode *resource)
{
	for (; resource && *xml_get(resource, "id"); resource = resource->parent)
		if (names(location, resource))
			return true;
	return false;
}

bool constraints_allow(const xmlNode *resource, const char *node)
{
	return node_verdict(resource, node) == NODE_ALLOWED;
}

bool constraints_forbid(const xmlNode *resource, const char *node)
{
	return node_verdict(resource, node) <= NODE_OUTSCORED;
}

bool constraints_ban_for_now(const xmlNode *resource)
{
	constraints_each (location, resource, "rsc_location") {
		const xmlNode *rule = xml_child(location, "rule");

		if (cib_score(xml_get(rule ? rule : location, "score")) < 0 &&
			constraints_is_temporary(location) &&
			(concerns(location, resource) ||
				cib_has(resource, xml_get(location, "rsc"))))
			return true;
	}
	return false;
}

static long score_of(const xmlNode *location)
{
	return cib_score(xml_get(location, "score"));
}

/* What crm_resource --move, relevo drain and a failover have placed is no lasting wish. */
static bool is_lasting(const xmlNode *location)
{
	const char *id = xml_get(location, "id");

	return strncmp(id, "cli-", 4) != 0 && strncmp(id, "relevo-drain-", 13) != 0 &&
	       strncmp(id, CONSTRAINT_EARLY_START, strlen(CONSTRAINT_EARLY_START)) != 0;
}

/* True for a lasting constraint between a node and the resource, or something in it. */
static bool is_wish(const xmlNode *location, const xmlNode *top)
{
	return *xml_get(location, "node") && is_lasting(location) &&
	       (cib_has(top, xml_get(location, "rsc")) || concerns(location, top));
}

/* How much a resource would like to be on a node. */
static long liking(const xmlNode *top, const char *node)
{
	long sum = 0;

	constraints_each (location, top, "rsc_location") {
		if (strcasecmp(xml_get(location, "node"), node) != 0 || !is_wish(location, top))
			continue;
		if (score_of(location) == -CIB_INFINITY)
			return -CIB_INFINITY;
		sum += score_of(location);
	}
	return sum;
}

const char *constraints_home(const xmlNode *resource)
{
	const xmlNode *top = cib_top(resource), *known;
	const char *home = NULL;
	bool alone = false;
	long best = 0;

	if (xml_named(top, "bundle") ||
		((xml_named(top, "clone") || xml_named(top, "master")) && !cib_is_promotable(top)))
		return NULL;
	constraints_each (location, top, "rsc_location") {
		const char *node = xml_get(location, "node");
		long score =
			score_of(location) > 0 && is_wish(location, top) ? liking(top, node) : 0;

		if (score > best) {
			best = score;
			home = node;
			alone = true;
		} else if (home && score == best && strcasecmp(node, home) != 0) {
			alone = false;
		}
	}
	if (!alone)
		return NULL;
	/* As the cluster spells it. Remote nodes are not among these. */
	known = cib_node_by_name(xmlDocGetRootElement(top->doc), home);
	return known ? xml_get(known, "uname") : home;
}

long constraints_home_score(const xmlNode *resource)
{
	const char *home = constraints_home(resource);

	return home ? liking(cib_top(resource), home) : 0;
}
