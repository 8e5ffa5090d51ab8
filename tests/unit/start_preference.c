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

static void check_suits(const char *constraints, bool wanted, const char *what)
{
	char xml[2048];
	xmlDoc *document;

	snprintf(xml, sizeof(xml),
		"<cib><configuration><resources><group id='shop'><primitive id='vm'/><primitive id='ip'/></group>"
		"<primitive id='other'/><clone id='mirrors'><primitive id='r0' class='ocf' provider='relevo' type='mirror'/></clone>"
		"</resources><constraints>%s</constraints></configuration></cib>",
		constraints);
	document = xml_read_bare(xml, strlen(xml));
	same(start_preference_suits(xmlDocGetRootElement(document), "b", "vm"), wanted, what);
	xmlFreeDoc(document);
}

static void test_suits(void)
{
	check_suits(
		"<rsc_location rsc='shop' node='a' score='49999'/><rsc_location rsc='vm' node='b' score='INFINITY'/>"
		"<rsc_location rsc='vm'><rule score='-INFINITY'/></rsc_location><rsc_location rsc='other' node='a' score='INFINITY'/>"
		"<rsc_location id='relevo-early-start-1' rsc-pattern='shop' node='a' score='100000'/>"
		"<rsc_colocation rsc='vm' with-rsc='mirrors' score='INFINITY'/>",
		true, "a home, an allow list and a DRBD clone");
	check_suits("<rsc_location rsc='ip' node='a' score='INFINITY'/>", false,
		"the home of a group's other member");
	check_suits(
		"<rsc_location rsc-pattern='^sh' node='a' score='25000'/><rsc_location rsc='vm' node='b' score='-25000'/>",
		false, "scores add up");
	check_suits("<rsc_location rsc='vm'><rule score='100001'/></rsc_location>", false,
		"a rule, as of a drain");
	check_suits("<rsc_location rsc='vm'><rule score-attribute='ping'/></rsc_location>", false,
		"an unknown score");
	check_suits("<rsc_colocation rsc='vm' with-rsc='other' score='-1000'/>", false,
		"a dependent VM");
	check_suits("<rsc_colocation rsc='other' with-rsc='shop' score='INFINITY'/>", false,
		"a VM with a dependent");
	check_suits(
		"<rsc_colocation score='-1000'><resource_set><resource_ref id='vm'/></resource_set></rsc_colocation>",
		false, "a set");
}

int main(void)
{
	xmlDoc *document = xml_read_bare(text, strlen(text));
	const xmlNode *cib = xmlDocGetRootElement(document);
	const xmlNode *first = start_preference_next(cib, NULL);

	check(cib, "b", "www.example db ",
		"<rsc_location id='relevo-early-start-7' node='b' score='50000' rsc-pattern='^(www[.]example|shop)$'/>",
		"a dot is escaped, and a group stands for its member");
	check(cib, "b", "db gone ", "", "an unknown VM");
	check(cib, "b", "", "", "no VM");
	check(cib, "c", "db ", "", "an unknown node");
	ok(xml_is(first, "id", "relevo-early-start-7") && !start_preference_next(cib, first),
		"other constraints are no preferences");
	xmlFreeDoc(document);
	test_suits();
	return done();
}
