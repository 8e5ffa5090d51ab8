// SPDX-License-Identifier: GPL-2.0-or-later
/* rules: where rules hold, and what is left of a configuration when some have ended. */
#include "base/cleanup.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "tap.h"

#define NOW 1795261225 /* 2026-11-21 11:40:25Z */

#define AGENT "<primitive class='ocf' provider='relevo' type='vip'/>"

#define NODE(operation, name)                                                                      \
	"<expression attribute='#uname' operation='" operation "' value='" name "'/>"
#define UNTIL(end)             "<date_expression operation='lt' end='" end "'/>"
#define BEFORE                 UNTIL("2026-11-21 12:40:24 +01:00")
#define LATER                  UNTIL("2026-11-21 11:40:26Z")
#define RULE(more, conditions) "<rule id='r' " more ">" conditions "</rule>"

static const struct {
	const char *rule, *what;
	enum rule_holds on_a;
	bool ended;
} rows[] = {
	{ RULE("", NODE("eq", "a")), "this node", RULE_HOLDS, false },
	{ RULE("", NODE("eq", "A")), "this node, in capitals", RULE_HOLDS, false },
	{ RULE("", NODE("ne", "A")), "all but this node, in capitals", RULE_HOLDS_NOT, false },
	{ RULE("", "<rsc_expression class='ocf' type='vip'/>"), "its agent", RULE_HOLDS, false },
	{ RULE("", "<rsc_expression class='ocf' provider='heartbeat'/>"), "another agent",
		RULE_HOLDS_NOT, false },
	{ RULE("", "<op_expression name='monitor' interval='10'/>"), "its operation", RULE_HOLDS,
		false },
	{ RULE("", "<op_expression name='monitor' interval='20s'/>"), "another interval",
		RULE_HOLDS_NOT, false },
	{ RULE("", "<op_expression name='start'/>"), "another operation", RULE_HOLDS_NOT, false },
	{ RULE("", NODE("eq", "b")), "another node", RULE_HOLDS_NOT, false },
	{ RULE("", NODE("ne", "a")), "all others", RULE_HOLDS_NOT, false },
	{ RULE("", NODE("gt", "a")), "an order of names", RULE_HOLDS_NOT, false },
	{ RULE("", NODE("lt", "b")), "... that includes it", RULE_HOLDS, false },
	{ RULE("", "<expression attribute='zone' operation='eq' value='a'/>"), "an attribute",
		RULE_MAY_HOLD, false },
	{ RULE("", NODE("eq", "a") LATER), "a move, not over", RULE_MAY_HOLD, false },
	{ RULE("", NODE("eq", "b") LATER), "... of another node", RULE_HOLDS_NOT, false },
	{ RULE("boolean-op='and'", NODE("eq", "a") BEFORE), "a move that is over", RULE_MAY_HOLD,
		true },
	{ RULE("boolean-op='OR'", NODE("eq", "a") BEFORE), "a node, or a time", RULE_HOLDS, false },
	{ RULE("boolean-op='or'", BEFORE BEFORE), "two times", RULE_MAY_HOLD, true },
	{ RULE("boolean-op='or'", BEFORE LATER), "two times, one to come", RULE_MAY_HOLD, false },
	{ RULE("", NODE("eq", "a") RULE("", BEFORE)), "a rule in a rule", RULE_MAY_HOLD, true },
	{ RULE("", UNTIL("last year")), "no time", RULE_MAY_HOLD, false },
	{ "<rule id-ref='r'/>", "a rule that stands elsewhere", RULE_MAY_HOLD, false },
	{ RULE("", BEFORE) RULE("", LATER), "two rules, one over", RULE_MAY_HOLD, false },
};

int main(void)
{
	xmlDoc *agent = xml_read(AGENT, strlen(AGENT));
	const struct rule_subject on_a = { .node = "a",
		.agent = xmlDocGetRootElement(agent),
		.operation = "monitor",
		.interval = "10s" };

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		char text[1024];
		xmlDoc *document;
		xmlNode *root;

		snprintf(text, sizeof(text),
			"<configuration><constraints><rsc_location>%s</rsc_location>"
			"<rsc_location node='a'/></constraints></configuration>",
			rows[i].rule);
		document = xml_read(text, strlen(text));
		root = xmlDocGetRootElement(document);
		same(rule_holds(xml_child(xml_child(xml_child(root, NULL), NULL), "rule"), &on_a),
			rows[i].on_a, rows[i].what);
		rules_forget_ended(root, NOW);
		same(xmlChildElementCount(xml_child(root, NULL)), rows[i].ended ? 1 : 2,
			"... and what is left");
		xmlFreeDoc(document);
	}
	xmlFreeDoc(agent);
	return done();
}
