// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * add_placement: Pacemaker bans a VM from a node whose total score is negative. So a spare host
 * gets no penalty, but the others get a bonus, and VMs that avoid each other get a base that keeps
 * all totals positive. The base also has them placed before the other VMs of their priority. If
 * they came later, the VMs of any failed host could take their memory.
 */
#include "verbs/add/add_placement.h"

#include "base/value.h"
#include "base/xml_index.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "guest/cib_entries.h"
#include "guest/guest_cpu.h"
#include "verbs/add/add_context.h"

#define HOME_SCORE "100"
/* Of VMs with one priority, Pacemaker first places those with the highest score on their host. */
#define LOCAL_SCORE     "INFINITY"
#define NOT_SPARE_SCORE "50"
/* More than the stickiness, so that VMs separate when a host returns. */
#define APART_SCORE "-1000"
/*
 * The VM that is placed first loses a thousandth of the other's score on each host, rounded. With
 * this base and a stickiness of 200, that is 11 on the other's host and 10 elsewhere.
 */
#define APART_BASE      "10320"
#define APART_ATTRIBUTE "relevo-apart"
#define PRIORITY_MAX    100000

static const char *const suffixes[] = { "-zone", "-spare-last", "-apart-" };

enum exit_code add_check_placement(void)
{
	const char *apart = add_options.apart;
	long priority;

	if (add_options.zone && !*add_options.zone)
		return cli_error(0, "such as --zone=dmz", "--zone is empty");
	if (apart &&
		(!*apart ||
			apart[strspn(apart,
				"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.")]))
		return cli_error(0, "one word of letters, digits, '-', '_' and '.'",
			"'%s' cannot be the group of --apart", apart);
	if (!add_options.priority)
		return EXIT_OK;
	if (value_integer(add_options.priority, &priority) < 0 || priority < 0 ||
		priority > PRIORITY_MAX)
		return cli_error(0, "a number from 0 to 100000", "'%s' cannot be a --priority",
			add_options.priority);
	add_options.priority = arena_printf("%ld", priority);
	return EXIT_OK;
}

struct words add_list_mates(const xmlNode *cib)
{
	struct words mates = { 0 };

	cib_each_of_agent (vm, cib, guest_agents) {
		const char *group = cib_option(vm, "meta_attributes", APART_ATTRIBUTE);

		if (add_options.apart && (xml_is(vm, "id", add_options.apart) ||
						 (group && strcmp(group, add_options.apart) == 0)))
			words_add(&mates, xml_get(vm, "id"));
	}
	return mates;
}

void add_describe_apart(const struct add *add)
{
	struct words mates = add_list_mates(xmlDocGetRootElement(add->guest.cib));

	if (mates.count)
		printf("%s is kept apart from %s.\n", add->name, words_join(&mates, ", "));
	else if (add_options.apart)
		printf("%s is the first VM of the group '%s', so it is kept apart from none yet.\n",
			add->name, add_options.apart);
}

/* Adds a location constraint with a rule, and returns the rule. */
static xmlNode *add_rule(const struct cib_entries *entries, const char *resource,
	const char *suffix, const char *score)
{
	xmlNode *location = entries_add(entries, entries->constraints, "rsc_location",
		arena_printf("%s%s", resource, suffix));
	xmlNode *rule = entries_add(
		entries, location, "rule", arena_printf("%s-rule", xml_get(location, "id")));

	xml_set(location, "rsc", resource);
	xml_set(rule, "score", score);
	return rule;
}

/* For Pacemaker, an attribute that a node lacks is unequal to any value. */
static void add_unequal(
	const struct cib_entries *entries, xmlNode *rule, const char *attribute, const char *value)
{
	xmlNode *expression =
		entries_add(entries, rule, "expression", arena_printf("%s-1", xml_get(rule, "id")));

	xml_set(expression, "attribute", attribute);
	xml_set(expression, "operation", "ne");
	xml_set(expression, "value", value);
}

static void add_base(const struct cib_entries *entries, const char *resource)
{
	add_unequal(entries, add_rule(entries, resource, "-apart-base", APART_BASE), "#kind",
		"container");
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

static void write_apart(
	const struct add *add, const struct cib_entries *entries, xmlNode *primitive)
{
	const xmlNode *configuration = cib_configuration(entries->cib);
	const char *priority = cib_option(primitive, "meta_attributes", "priority");
	struct words mates = add_list_mates(entries->cib);

	if (!priority)
		priority = cib_option(
			xml_child(configuration, "rsc_defaults"), "meta_attributes", "priority");
	entries_set(entries, primitive, "meta_attributes", APART_ATTRIBUTE, add_options.apart);
	add_base(entries, add->name);
	for (int i = 0; i < mates.count; i++) {
		const char *mate = mates.word[i];

		if (cib_score(priority) >
			cib_score(cib_meta(cib_find_primitive(entries->cib, mate), "priority")))
			add_avoidance(entries, add->name, mate);
		else
			add_avoidance(entries, mate, add->name);
		/* In an opt-in cluster a score would let the other VM run anywhere. */
		if (!cib_is_opt_in(entries->cib) &&
			!xml_child_by_id(xml_child(configuration, "constraints"), "rsc_location",
				arena_printf("%s-apart-base", mate)))
			add_base(entries, mate);
	}
}

void add_write_placement(
	const struct add *add, const struct cib_entries *entries, xmlNode *primitive)
{
	xmlNode *home = entries_add(
		entries, entries->constraints, "rsc_location", arena_printf("%s-home", add->name));
	bool is_local = add->host_list == HOST_LIST_LOCAL;

	xml_set(home, "rsc", add->name);
	xml_set(home, "node", add->home);
	xml_set(home, "score", is_local ? LOCAL_SCORE : HOME_SCORE);
	entries_restrict(entries, add->name, add->guest.all, add->host_list);
	if (*add->zone)
		add_unequal(entries, add_rule(entries, add->name, "-zone", "-INFINITY"), "zone",
			add->zone);
	if (add->storage.kind->is_shared && !is_local)
		add_unequal(entries, add_rule(entries, add->name, "-spare-last", NOT_SPARE_SCORE),
			"spare", "true");
	entries_set(entries, primitive, "meta_attributes", "priority", add_options.priority);
	if (add_options.apart)
		write_apart(add, entries, primitive);
}

bool add_is_placement(const xmlNode *constraint, const char *id)
{
	const char *own = xml_get(constraint, "id");

	if (strncmp(own, id, strlen(id)) != 0)
		return false;
	for (size_t i = 0; i < ARRAY_SIZE(suffixes); i++)
		if (strncmp(own + strlen(id), suffixes[i], strlen(suffixes[i])) == 0)
			return true;
	return false;
}

bool add_is_pinned(const struct add *add)
{
	return add->host_list == HOST_LIST_LOCAL &&
	       (add_options.pin || (add_options.like && guest_is_pinned(add->model)));
}
