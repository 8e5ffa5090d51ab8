// SPDX-License-Identifier: GPL-2.0-or-later
/* agent_record: finds one record in the output of cibadmin. */
#include "cib/agent_record.h"
#include "tap.h"

static const char records[] = "<xpath-query>\n"
			      "<nvpair id=\"a\" name=\"relevo-empty\"/>\n"
			      "<nvpair id=\"b\" name=\"relevo-running\" value=\"other\"/>\n"
			      "<nvpair value=\"1 first\" id=\"c\" name=\"relevo-run\"/>\n"
			      "<nvpair id=\"d\" name=\"relevo-overlay\" value=\"1 last\"/>\n"
			      "</xpath-query>\n";

static void finds(const char *name, const char *expected)
{
	char value[32];

	ok(agent_records_find(records, name, value, sizeof(value)), "%s is found", name);
	same_text(value, expected, "... with its own value");
}

int main(void)
{
	char value[32];

	finds("relevo-empty", "");
	finds("relevo-run", "1 first");
	finds("relevo-overlay", "1 last");
	ok(!agent_records_find(records, "relevo-over", value, sizeof(value)),
		"a prefix is not found");
	ok(!agent_records_find(NULL, "relevo-run", value, sizeof(value)),
		"nor is anything without output");
	return done();
}
