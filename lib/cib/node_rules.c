// SPDX-License-Identifier: GPL-2.0-or-later
/* node_rules: supplies rule_logic.h with node attributes, dates and referenced rules. */
#include "cib/node_rules.h"

#include <string.h>
#include <time.h>

#include "base/cleanup.h"
#include "base/xml.h"
#include "cib/cib.h"

#define NESTED_REFERENCES 4

const char *node_rules_attribute(const struct rule_node *place, const char *name)
{
	bool is_site = strcmp(name, "#site-name") == 0;
	const char *value, *cluster;

	if (strcmp(name, "#uname") == 0)
		return place->node ? xml_get(place->node, "uname") : place->name;
	if (strcmp(name, "#id") == 0)
		return xml_get(place->node, "id");
	if (strcmp(name, "#kind") == 0)
		return "cluster";
	if (is_site)
		name++;
	value = cib_option(place->transient, "instance_attributes", name);
	if (!value)
		value = cib_option(place->node, "instance_attributes", name);
	if (value || (!is_site && strcmp(name, "#cluster-name") != 0))
		return value;
	cluster = cib_property(place->cib, "cluster-name");
	return *cluster ? cluster : NULL;
}

/* True if an administrator sets the attribute: some node has it permanently, and none has it
 * transiently. */
static bool is_lasting(const xmlNode *cib, const char *name)
{
	bool is_set = false;

	xml_each (state, xml_child(cib, "status"), "node_state")
		if (cib_option(
			    xml_child(state, "transient_attributes"), "instance_attributes", name))
			return false;
	for (const xmlNode *node = NULL; !is_set && (node = cib_next_node(cib, node));)
		is_set = cib_option(node, "instance_attributes", name);
	return is_set;
}

bool node_rules_know(const struct rule_node *place, const char *name)
{
	static const char *const built_in[] = { "#uname", "#id", "#kind", "#site-name",
		"#cluster-name" };

	if (!place->node)
		return strcmp(name, "#uname") == 0;
	for (size_t i = 0; i < ARRAY_SIZE(built_in); i++)
		if (strcmp(name, built_in[i]) == 0)
			return true;
	return strcmp(name, "#is_dc") != 0 && !strchr(name, '%') &&
	       (!place->only_lasting || is_lasting(place->cib, name));
}

/* A date, or a date and time, is local without a zone. 0: it is not understood. */
static long long read_time(const char *text)
{
	static const char *const formats[] = { "%Y-%m-%d", "%Y-%m-%d %T", "%Y-%m-%dT%T" };

	for (size_t i = 0; i < ARRAY_SIZE(formats); i++) {
		struct tm local = { .tm_isdst = -1 };
		const char *end = strptime(text, formats[i], &local);

		if (end && !*end)
			return mktime(&local);
	}
	return pacemaker_time(text);
}

/* A date_spec or a duration is not evaluated. */
static enum rule_holds evaluate_date(const xmlNode *expression)
{
	long long start = read_time(xml_get(expression, "start"));
	long long end = read_time(xml_get(expression, "end"));
	long long now = time(NULL);

	if (xml_child(expression, NULL) || (!start && *xml_get(expression, "start")) ||
		(!end && *xml_get(expression, "end")))
		return RULE_MAY_HOLD;
	return now >= start && (!end || now < end) ? RULE_HOLDS : RULE_HOLDS_NOT;
}

struct question {
	const struct rule_node *place;
	int references; /* how many more id-refs may be followed, because they could form a loop */
};

static enum rule_holds decide(const xmlNode *condition, const void *data);

static enum rule_holds evaluate(const xmlNode *rule, const struct rule_node *place, int references)
{
	const struct question question = { place, references };

	return rule_holds(rule, &(struct rule_subject){ .decide = decide, .data = &question });
}

static enum rule_holds decide(const xmlNode *condition, const void *data)
{
	const struct question *question = data;
	const struct rule_node *place = question->place;
	const char *name = xml_get(condition, "attribute");

	if (xml_named(condition, "expression") && node_rules_know(place, name))
		return rule_compare(condition, node_rules_attribute(place, name));
	if (xml_named(condition, "date_expression") && !place->only_lasting)
		return evaluate_date(condition);
	if (*xml_get(condition, "id-ref") && question->references > 0)
		return evaluate(cib_follow_reference(condition), place, question->references - 1);
	return RULE_MAY_HOLD;
}

enum rule_holds node_rules_evaluate(const xmlNode *rule, const struct rule_node *place)
{
	return evaluate(rule, place, place->skips_references ? 0 : NESTED_REFERENCES);
}
