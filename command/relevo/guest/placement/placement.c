// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * placement: Pacemaker bans a VM from a node whose total score is negative. So a spare host
 * gets no penalty, but the others get a bonus, and VMs that avoid each other get a base that keeps
 * all totals positive. The base also has them placed before the other VMs of their priority. If
 * they came later, the VMs of any failed host could take their memory.
 */
#include "guest/placement/placement.h"

#include "base/value.h"
#include "base/xml_index.h"
#include "cli/xml_edit.h"

#define HOME_SCORE      100
#define NOT_SPARE_SCORE "50"
/* More than the stickiness, so that VMs separate when a host returns. */
#define APART_SCORE "-1000"
/*
 * The VM that is placed first loses a thousandth of the other's score on each host, rounded. With
 * this base and a stickiness of 200, that is 11 on the other's host and 10 elsewhere.
 */
#define APART_BASE   "10320"
#define PRIORITY_MAX 100000

enum exit_code placement_check_group(const char *option, const char *group)
{
	if (*group && !group[strspn(group,
			      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.")])
		return EXIT_OK;
	return cli_error(0, "one word of letters, digits, '-', '_' and '.'",
		"'%s' cannot be the group of %s", group, option);
}

enum exit_code placement_parse_priority(const char *option, const char **text)
{
	long priority;

	if (value_integer(*text, &priority) < 0 || priority < 0 || priority > PRIORITY_MAX)
		return cli_error(
			0, "a number from 0 to 100000", "'%s' cannot be a %s", *text, option);
	*text = arena_printf("%ld", priority);
	return EXIT_OK;
}

struct words placement_list_mates(const xmlNode *cib, const char *id, const char *group)
{
	struct words mates = { 0 };

	cib_each_of_agent (vm, cib, guest_agents) {
		const char *name = xml_get(vm, "id"),
			   *other = cib_option(vm, "meta_attributes", PLACEMENT_APART);
		bool is_in_group =
			group && (strcmp(name, group) == 0 || (other && strcmp(other, group) == 0));

		if ((is_in_group || (id && other && strcmp(other, id) == 0)) &&
			!(id && strcmp(name, id) == 0))
			words_add(&mates, name);
	}
	return mates;
}

/*
 * Adds a location constraint with a score for the nodes whose attribute does not have the value.
 * For Pacemaker, an attribute that a node lacks is unequal to any value.
 */
static void add_score_unless(const struct cib_entries *entries, const char *resource,
	const char *suffix, const char *score, const char *attribute, const char *value)
{
	xmlNode *location = entries_add(entries, entries->constraints, "rsc_location",
		arena_printf("%s%s", resource, suffix));
	xmlNode *rule = entries_add(
		entries, location, "rule", arena_printf("%s-rule", xml_get(location, "id")));
	xmlNode *expression =
		entries_add(entries, rule, "expression", arena_printf("%s-1", xml_get(rule, "id")));

	xml_set(location, "rsc", resource);
	xml_set(rule, "score", score);
	xml_set(expression, "attribute", attribute);
	xml_set(expression, "operation", "ne");
	xml_set(expression, "value", value);
}

static void add_base(const struct cib_entries *entries, const char *resource)
{
	const xmlNode *constraints = xml_child(cib_configuration(entries->cib), "constraints");

	/* In an opt-in cluster a score would let a VM without an allow list run anywhere. */
	if ((cib_is_opt_in(entries->cib) && cib_find_primitive(entries->cib, resource)) ||
		xml_child_by_id(
			constraints, "rsc_location", arena_printf("%s-apart-base", resource)))
		return;
	add_score_unless(entries, resource, "-apart-base", APART_BASE, "#kind", "container");
}

/* Pacemaker places `first` before `second`, whatever their priorities are. */
static void add_avoidance(const struct cib_entries *entries, const char *first, const char *second)
{
	xmlNode *colocation = entries_add(entries, entries->constraints, "rsc_colocation",
		arena_printf("%s-apart-from-%s", second, first));

	xml_set(colocation, "score", APART_SCORE);
	xml_set(colocation, "rsc", second);
	xml_set(colocation, "with-rsc", first);
}

void placement_write_apart(const struct cib_entries *entries, const xmlNode *primitive)
{
	const char *id = xml_get(primitive, "id"),
		   *priority = cib_option(cib_top(primitive), "meta_attributes", "priority");
	const char *group = cib_option(primitive, "meta_attributes", PLACEMENT_APART);
	struct words mates = placement_list_mates(entries->cib, id, group);
	bool is_older = false; /* than the VMs that follow it in the CIB */

	if (!priority)
		priority = cib_option(xml_child(cib_configuration(entries->cib), "rsc_defaults"),
			"meta_attributes", "priority");
	if (group || mates.count)
		add_base(entries, id);
	cib_each_of_agent (vm, entries->cib, guest_agents) {
		const char *mate = xml_get(vm, "id");

		is_older |= vm == primitive;
		if (!words_contain(&mates, mate))
			continue;
		if (cib_score(priority) + is_older > cib_score(cib_meta(vm, "priority")))
			add_avoidance(entries, id, mate);
		else
			add_avoidance(entries, mate, id);
		add_base(entries, mate);
	}
}

void placement_write_home(
	const struct cib_entries *entries, const char *id, const char *host, long score)
{
	xmlNode *home = entries_add(
		entries, entries->constraints, "rsc_location", arena_printf("%s-home", id));

	xml_set(home, "rsc", id);
	xml_set(home, "node", host);
	xml_set(home, "score",
		score >= CIB_INFINITY ? "INFINITY"
				      : arena_printf("%ld", score ? score : HOME_SCORE));
}

void placement_write_zone(const struct cib_entries *entries, const char *id, const char *zone)
{
	add_score_unless(entries, id, "-zone", "-INFINITY", "zone", zone);
}

void placement_write_spare_last(const struct cib_entries *entries, const char *id)
{
	add_score_unless(entries, id, "-spare-last", NOT_SPARE_SCORE, "spare", "true");
}
