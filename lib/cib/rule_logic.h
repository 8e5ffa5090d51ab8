/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The one evaluator of rules (Pacemaker Explained, "Rules"). It does not read the CIB. Pure. */
#ifndef RELEVO_RULE_LOGIC_H
#define RELEVO_RULE_LOGIC_H

#include <libxml/tree.h>
#include <stdbool.h>

/* A condition about something that the subject does not tell may hold. */
enum rule_holds { RULE_HOLDS_NOT, RULE_MAY_HOLD, RULE_HOLDS };

/* What a rule is asked about. Any part may be NULL. */
struct rule_subject {
	const char *node;      /* its name */
	const xmlNode *agent;  /* with a resource's class, provider and type */
	const char *operation; /* with `interval`, "" if it has none */
	const char *interval;

	/* Decides the conditions that need the CIB or the clock: see node_rules.h. */
	enum rule_holds (*decide)(const xmlNode *condition, const void *data);
	const void *data;
};

enum rule_holds rule_holds(const xmlNode *rule, const struct rule_subject *subject);

/* Whether an <expression> holds for this value of its attribute; NULL if that is not set. */
enum rule_holds rule_compare(const xmlNode *expression, const char *value);

bool rule_is_or(const xmlNode *rule);

#endif
