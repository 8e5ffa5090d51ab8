// SPDX-License-Identifier: GPL-2.0-or-later
/* rule_logic: combines the conditions of a rule, each of which holds, does not hold, or may hold.
 */
#include "cib/rule_logic.h"

#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/value.h"
#include "base/xml.h"

/* Compares number by number. A missing one is 0, so 1.0 equals 1. */
static int compare_versions(const char *one, const char *other)
{
	for (;;) {
		char *one_end, *other_end;
		long first = strtol(one, &one_end, 10), second = strtol(other, &other_end, 10);

		if (first != second || (*one_end != '.' && *other_end != '.'))
			return (first > second) - (first < second);
		one = one_end + (*one_end == '.');
		other = other_end + (*other_end == '.');
	}
}

/* As strcmp(). Values that are no numbers are compared as strings. */
static int compare_values(const char *one, const char *other, const char *type)
{
	bool is_integer =
		*type ? strcmp(type, "integer") == 0 : !strchr(one, '.') && !strchr(other, '.');
	char *one_end, *other_end;
	long double first =
		is_integer ? (long double)strtoll(one, &one_end, 10) : strtod(one, &one_end);
	long double second = is_integer ? (long double)strtoll(other, &other_end, 10)
					: strtod(other, &other_end);

	if (strcmp(type, "version") == 0)
		return compare_versions(one, other);
	if (strcmp(type, "string") == 0 || one_end == one || other_end == other)
		return strcasecmp(one, other);
	return (first > second) - (first < second);
}

static bool is_accepted(const xmlNode *expression, const char *value)
{
	const char *operation = xml_get(expression, "operation");
	const char *type = xml_get(expression, "type");
	bool is_equal = strcmp(operation, "eq") == 0, is_unequal = strcmp(operation, "ne") == 0;
	int order;

	if (!value)
		return is_unequal || strcmp(operation, "not_defined") == 0;
	if (strstr(operation, "defined"))
		return strcmp(operation, "defined") == 0;
	if (!*type && (is_equal || is_unequal))
		type = "string";
	order = compare_values(value, xml_get(expression, "value"), type);
	if (is_equal || is_unequal)
		return is_equal == (order == 0);
	if (order == 0)
		return strcmp(operation, "lte") == 0 || strcmp(operation, "gte") == 0;
	return *operation == (order < 0 ? 'l' : 'g');
}

enum rule_holds rule_compare(const xmlNode *expression, const char *value)
{
	const char *source = xml_get(expression, "value-source");

	if (*source && strcmp(source, "literal") != 0)
		return RULE_MAY_HOLD;
	return is_accepted(expression, value) ? RULE_HOLDS : RULE_HOLDS_NOT;
}

/* Each attribute that the expression has must be the agent's. */
static enum rule_holds compare_agent(const xmlNode *expression, const xmlNode *agent)
{
	static const char *const names[] = { "class", "provider", "type" };

	if (!agent)
		return RULE_MAY_HOLD;
	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		const char *wanted = xml_get(expression, names[i]);

		if (*wanted && !xml_is(agent, names[i], wanted))
			return RULE_HOLDS_NOT;
	}
	return RULE_HOLDS;
}

static long read_interval(const char *text)
{
	long ms = 0;

	return *text && value_duration(text, 1000, &ms) < 0 ? 0 : ms;
}

static enum rule_holds compare_operation(
	const xmlNode *expression, const struct rule_subject *subject)
{
	const char *interval = xml_get(expression, "interval");

	if (!subject->operation)
		return RULE_MAY_HOLD;
	if (!xml_is(expression, "name", subject->operation) ||
		(*interval && read_interval(interval) != read_interval(subject->interval)))
		return RULE_HOLDS_NOT;
	return RULE_HOLDS;
}

bool rule_is_or(const xmlNode *rule)
{
	return strcasecmp(xml_get(rule, "boolean-op"), "or") == 0;
}

enum rule_holds rule_holds(const xmlNode *rule, const struct rule_subject *subject)
{
	bool is_or = rule_is_or(rule);
	enum rule_holds all = is_or ? RULE_HOLDS_NOT : RULE_HOLDS;

	if (subject->node && xml_named(rule, "expression") && xml_is(rule, "attribute", "#uname"))
		return rule_compare(rule, subject->node);
	if (xml_named(rule, "rsc_expression"))
		return compare_agent(rule, subject->agent);
	if (xml_named(rule, "op_expression"))
		return compare_operation(rule, subject);
	/* A rule without conditions refers to another one by its id-ref. */
	if (!xml_named(rule, "rule") || !xml_child(rule, NULL))
		return subject->decide ? subject->decide(rule, subject->data) : RULE_MAY_HOLD;
	xml_each (condition, rule, NULL) {
		enum rule_holds one = rule_holds(condition, subject);

		if (is_or ? one > all : one < all)
			all = one;
	}
	return all;
}
