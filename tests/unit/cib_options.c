// SPDX-License-Identifier: GPL-2.0-or-later
/* cib_options: which set and which name counts, and whether the cluster fences nodes. */
#include "base/xml.h"
#include "cib/cib.h"
#include "tap.h"

#define SET(head, pairs) "<cluster_property_set " head ">" pairs "</cluster_property_set>"
#define FIRST            "id='cib-bootstrap-options'"
#define OLD(value)       "<nvpair id='o' name='stonith-enabled' value='" value "'/>"
#define RENAMED(value)   "<nvpair id='n' name='fencing-enabled' value='" value "'/>"
#define CIB(version, sets)                                                                         \
	"<cib crm_feature_set='" version "'><configuration><crm_config>" sets                      \
	"</crm_config></configuration></cib>"
#define RULE "<rule id='u'><date_expression id='d' operation='date_spec'/></rule>"

static void fences(const char *cib, bool wanted, const char *what)
{
	xmlDoc *document = xml_read(cib, strlen(cib));

	ok(document && cib_fences_nodes(xmlDocGetRootElement(document)) == wanted, "%s: %s", what,
		wanted ? "fences" : "fences nobody");
	xmlFreeDoc(document);
}

static void names(void)
{
	fences(CIB("3.20.5", ""), true, "nothing set");
	fences(CIB("3.16.2", SET(FIRST, OLD("false"))), false, "2.1, stonith-enabled=false");
	fences(CIB("3.20.5", SET(FIRST, OLD("false"))), false, "3.0.2, stonith-enabled=false");
	fences(CIB("3.20.5", SET(FIRST, OLD("false") RENAMED("true"))), true,
		"3.0.2, fencing-enabled=true beside it");
	fences(CIB("3.20.5", SET(FIRST, RENAMED("false") OLD("true"))), false,
		"3.0.2, fencing-enabled=false beside stonith-enabled=true");
	fences(CIB("3.16.2", SET(FIRST, RENAMED("false"))), true,
		"2.1 does not know fencing-enabled=false");
	fences(CIB("3.16.2", SET(FIRST, RENAMED("false") OLD("true"))), true,
		"... nor beside true");
	fences(CIB("3.16.2", SET(FIRST, RENAMED("false") OLD("off"))), false, "2.1, both say no");
	fences(CIB("4.0.0", SET(FIRST, RENAMED("false") OLD("true"))), false, "a later release");
}

static void words(void)
{
	fences(CIB("3.20.5", SET(FIRST, RENAMED("No"))), false, "No");
	fences(CIB("3.20.5", SET(FIRST, RENAMED("0"))), false, "0");
	fences(CIB("3.20.5", SET(FIRST, RENAMED("never"))), true,
		"a word that is neither yes nor no");
	fences(CIB("3.20.5", SET(FIRST, RENAMED("#default"))), true, "#default");
}

static void sets(void)
{
	fences(CIB("3.20.5", SET("id='x' score='9'", OLD("false")) SET(FIRST, OLD("true"))), true,
		"cib-bootstrap-options counts before a score");
	fences(CIB("3.20.5", SET("id='x' score='9'", OLD("false")) SET("id='y'", OLD("true"))),
		false, "the highest score counts");
	fences(CIB("3.20.5", SET("id='x' score='-INFINITY'", OLD("false"))
				     SET("id='y' score='-5'", OLD("true"))),
		true, "... also below 0");
	fences(CIB("3.20.5", SET("id='x'", OLD("false")) SET("id='y'", OLD("true"))), true,
		"of two alike the last counts");
	fences(CIB("3.20.5", SET("id='x' score='9'", OLD("false")) SET("id='y'", OLD("#default"))),
		true, "#default forgets what a higher score says");
	fences(CIB("3.20.5", SET("id='x' score='9'", OLD("#default")) SET("id='y'", OLD("false"))),
		false, "... and not what a lower one says");
	fences(CIB("3.20.5", SET("id='x' score='9'", RULE OLD("false"))), true,
		"a no that holds only at times is none");
	fences(CIB("3.20.5", SET("id='x' score='9'", RULE OLD("true")) SET("id='y'", OLD("false"))),
		true, "... but a yes is one");
	fences(CIB("3.20.5",
		       SET("id='x'", "<nvpair id-ref='o'/>") "<other>" OLD("false") "</other>"),
		false, "a value that stands elsewhere");
	fences(CIB("3.20.5", SET("id='x'", "<nvpair id-ref='none'/>")), true, "... or nowhere");
}

static void references(void)
{
	static const char text[] =
		"<r><clone><meta_attributes id-ref='m'/></clone><b><meta_attributes id='m'>"
		"<nvpair name='promotable' value='Yes'/></meta_attributes></b></r>";
	xmlDoc *document = xml_read(text, strlen(text));
	const xmlNode *clone = xml_child(xmlDocGetRootElement(document), "clone");

	ok(cib_is_true(cib_option(clone, "meta_attributes", "promotable")),
		"a set that another resource has");
	ok(!cib_option(clone, "meta_attributes", "notify"), "... has not everything");
	ok(!cib_is_true(NULL) && !cib_is_true("") && !cib_is_true("2"), "what is no yes");
	xmlFreeDoc(document);
}

/* As crm_simulate --show-scores has them. */
static void scores(void)
{
	same(cib_score("+INFINITY"), CIB_INFINITY, "a score may have a sign");
	same(cib_score("-INFINITY"), -CIB_INFINITY, "... or the other");
	same(cib_score("2000000"), CIB_INFINITY, "more than a million is INFINITY");
	same(cib_score("-99999999999999999999"), -CIB_INFINITY, "... also below zero");
	same(cib_score("50x"), 50, "what follows a number is passed over");
	same(cib_score("infinity"), 0, "pacemaker does not know the word in small letters");
	same(cib_score(NULL), 0, "no score");
}

int main(void)
{
	scores();
	names();
	words();
	sets();
	references();
	return done();
}
