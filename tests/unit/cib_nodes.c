// SPDX-License-Identifier: GPL-2.0-or-later
/* cib_nodes: nodes whose names in the cluster are not those of the hosts. */
#include "drbd/cib_nodes.h"
#include "base/host_name.h"
#include "base/xml.h"
#include "drbd/drbd.h"
#include "tap.h"

#define CIB(nodes) "<cib><configuration><nodes>" nodes "</nodes></configuration></cib>"

static void found(const char *cib, const char *name, const char *except, const char *wanted)
{
	xmlDoc *document = xml_read(cib, strlen(cib));
	const xmlNode *root = xmlDocGetRootElement(document);
	const xmlNode *other = *except ? cib_find_node(root, except, NULL) : NULL;

	ok(strcmp(xml_get(cib_find_node(root, name, other), "uname"), wanted) == 0,
		"'%s' but not '%s' is '%s'", name, except, wanted);
	xmlFreeDoc(document);
}

static void only_other(const char *cib, const char *node, const char *wanted)
{
	xmlDoc *document = xml_read(cib, strlen(cib));
	const xmlNode *root = xmlDocGetRootElement(document);

	same_text(xml_get(cib_other_node(root, cib_find_node(root, node, NULL)), "uname"), wanted,
		"the other node of two");
	xmlFreeDoc(document);
}

static void remote(const char *cib, const char *node, bool wanted)
{
	xmlDoc *document = xml_read(cib, strlen(cib));

	ok(cib_is_remote(xmlDocGetRootElement(document), node) == wanted, "%s is %s remote node",
		node, wanted ? "a" : "no");
	xmlFreeDoc(document);
}

int main(void)
{
	static const char pair[] = CIB("<node uname='alpha'/><node uname='beta.north'/>"
				       "<node uname='gamma' type='remote'/><node uname=\"a'b\"/>");
	static const char sites[] =
		CIB("<node uname='x.north'/><node uname='x.south'/><node uname='y'/>");

	found(pair, "alpha", "", "alpha");
	found(pair, "ALPHA", "", "alpha");
	found(pair, "alpha.example.org", "", "alpha");
	found(pair, "beta", "alpha", "beta.north");
	found(pair, "beta.south", "", "");
	found(pair, "alph", "", "");
	found(pair, "alpha.south", "alpha", "");
	found(pair, "gamma", "", "");
	found(pair, "a'b", "", "");
	found(sites, "x", "", "");
	found(sites, "x", "x.north", "x.south");
	found(sites, "x.north", "", "x.north");
	remote(pair, "gamma", true);
	remote(pair, "alpha", false);
	only_other(pair, "alpha", "beta.north");
	only_other(sites, "y", "");
	ok(!host_name_matches("", ".x") && !host_name_matches("a.x", "a.y"), "two domains");
	return done();
}
