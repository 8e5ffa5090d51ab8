// SPDX-License-Identifier: GPL-2.0-or-later
/* start_preference: the constraint's pattern. domain-failover has the real scheduler. */
#include "helpers/starts/start_preference.h"

#include <stdio.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/xml.h"
#include "tap.h"

static const char text[] =
	"<cib><configuration><nodes><node id='7' uname='b'/></nodes><resources>"
	"<primitive id='www.example'/><group id='shop'><primitive id='db'/></group></resources>"
	"<constraints><rsc_location id='home'/><rsc_location id='relevo-early-start-7'/>"
	"<rsc_location id='last'/></constraints></configuration></cib>";

static void check(
	const xmlNode *cib, const char *node, const char *ids, const char *wanted, const char *what)
{
	auto_free char *written = NULL;
	char vms[64];

	snprintf(vms, sizeof(vms), "%s", ids);
	written = start_preference_write(cib, node, vms);
	same_text(written ? written : "", wanted, what);
}

int main(void)
{
	xmlDoc *document = xml_read_bare(text, strlen(text));
	const xmlNode *cib = xmlDocGetRootElement(document);
	const xmlNode *first = start_preference_next(cib, NULL);

	check(cib, "b", "www.example db ",
		"<rsc_location id='relevo-early-start-7' node='b' score='100000' rsc-pattern='^(www[.]example|shop)$'/>",
		"a dot is escaped, and a group stands for its member");
	check(cib, "b", "db gone ", "", "an unknown VM");
	check(cib, "b", "", "", "no VM");
	check(cib, "c", "db ", "", "an unknown node");
	ok(xml_is(first, "id", "relevo-early-start-7") && !start_preference_next(cib, first),
		"other constraints are no preferences");
	xmlFreeDoc(document);
	return done();
}
