// SPDX-License-Identifier: GPL-2.0-or-later
/* start_preference: a pattern names the VMs, because a reference would prevent their deletion. */
#include "start_preference.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/cleanup.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/constraint_lookup.h"
#include "drbd/drbd.h"

/* Above a VM's home, and well below the scores of a drain and of a manual move. */
#define SCORE 50000

static bool is_preference(const xmlNode *location)
{
	return strncmp(xml_get(location, "id"), CONSTRAINT_EARLY_START,
		       strlen(CONSTRAINT_EARLY_START)) == 0;
}

static bool refers_to(const char *id, const xmlNode *top)
{
	cib_each_part (part, top)
		if (constraints_refer_to(id, part))
			return true;
	return constraints_refer_to(id, top);
}

/* A set with an id-ref is not followed, and counts. */
static bool has_in_set(const xmlNode *constraint, const xmlNode *top)
{
	xml_each (set, constraint, "resource_set") {
		if (*xml_get(set, "id-ref"))
			return true;
		xml_each (reference, set, "resource_ref")
			if (refers_to(xml_get(reference, "id"), top))
				return true;
	}
	return false;
}

/* By how much a location constraint can favour another node. A ban never does. */
static long weigh_location(const xmlNode *location, const char *node_name)
{
	long score = cib_score(xml_get(location, "score")), sum = 0;

	if (*xml_get(location, "node")) {
		score = strcasecmp(xml_get(location, "node"), node_name) == 0 ? -score : score;
		return score > 0 ? score : 0;
	}
	xml_each (reference, location, "rule") {
		const xmlNode *rule = cib_follow_reference(reference);

		score = *xml_get(rule, "score") ? cib_score(xml_get(rule, "score")) : CIB_INFINITY;
		sum += score == -CIB_INFINITY ? 0 : labs(score);
	}
	return sum;
}

static bool is_with_mirror(const xmlNode *cib, const xmlNode *colocation)
{
	const xmlNode *top = cib_find_top(cib, xml_get(colocation, "with-rsc"));
	const xmlNode *first = xml_named(top, "clone") ? cib_next_part(top, NULL) : NULL;

	return first && cib_is_agent(first, mirror_agents) &&
	       cib_score(xml_get(colocation, "score")) == CIB_INFINITY;
}

bool start_preference_suits(const xmlNode *cib, const char *node_name, const char *vm)
{
	const xmlNode *top = cib_find_top(cib, vm);
	long against = 0;

	if (!top)
		return false;
	xml_each (colocation, xml_child(cib_configuration(cib), "constraints"), "rsc_colocation")
		if (has_in_set(colocation, top) ||
			refers_to(xml_get(colocation, "with-rsc"), top) ||
			(refers_to(xml_get(colocation, "rsc"), top) &&
				!is_with_mirror(cib, colocation)))
			return false;
	constraints_each (location, top, "rsc_location")
		if (!is_preference(location) && (constraints_location_selects(location, top) ||
							refers_to(xml_get(location, "rsc"), top) ||
							has_in_set(location, top)))
			against += weigh_location(location, node_name);
	return against < SCORE;
}

/* A pattern selects top-level resources. Of an id's characters, only the dot is special in it. */
static bool write_pattern(FILE *to, const xmlNode *cib, char *vms)
{
	const char *separator = "^(";

	for (const char *vm; (vm = strsep(&vms, " "));) {
		const xmlNode *top = *vm ? cib_find_top(cib, vm) : NULL;

		if (!*vm)
			continue;
		if (!top)
			return false;
		fputs(separator, to);
		for (const char *at = xml_get(top, "id"); *at; at++)
			fprintf(to, *at == '.' ? "[%c]" : "%c", *at);
		separator = "|";
	}
	fputs(")$", to);
	return *separator == '|';
}

char *start_preference_write(const xmlNode *cib, const char *node_name, char *vms)
{
	const xmlNode *node = cib_node_by_name(cib, node_name);
	auto_free char *text = NULL;
	bool is_complete;
	size_t size;
	FILE *to = node && drbd_name_is_good(node_name) ? open_memstream(&text, &size) : NULL;

	if (!to)
		return NULL;
	fprintf(to,
		"<rsc_location id='" CONSTRAINT_EARLY_START
		"%s' node='%s' score='%d' rsc-pattern='",
		xml_get(node, "id"), xml_get(node, "uname"), SCORE);
	is_complete = write_pattern(to, cib, vms);
	fputs("'/>", to);
	return fclose(to) == 0 && is_complete ? strdup(text) : NULL;
}

const xmlNode *start_preference_next(const xmlNode *cib, const xmlNode *last)
{
	const xmlNode *constraints = xml_child(cib_configuration(cib), "constraints");
	const xmlNode *next =
		last ? xml_next(last, "rsc_location") : xml_child(constraints, "rsc_location");

	while (next && !is_preference(next))
		next = xml_next(next, "rsc_location");
	return next;
}
