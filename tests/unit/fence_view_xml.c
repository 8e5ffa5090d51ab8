// SPDX-License-Identifier: GPL-2.0-or-later
/* fence_view_xml: CIBs of several pacemakers, and the constraint that is made for them. */
#include <stdlib.h>

#include "drbd/fence_view.h"
#include "tap.h"

#define AGENT "class='ocf' provider='linbit' type='drbd'"
#define OURS  "class='ocf' provider='relevo' type='mirror'"
#define RES(value)                                                                                 \
	"<instance_attributes id='i'><nvpair id='n' name='drbd_resource' value='" value            \
	"'/></instance_attributes>"
#define PROMOTABLE                                                                                 \
	"<meta_attributes id='m'><nvpair id='p' name='promotable' "                                \
	"value='true'/></meta_attributes>"
#define PRIMITIVE "<primitive id='r0' " AGENT ">" RES("r0") "</primitive>"
#define CLONE     "<clone id='ms'>" PROMOTABLE PRIMITIVE "</clone>"
#define PLAIN(role_by)                                                                             \
	"<clone id='ms'><primitive id='r0' " OURS "><instance_attributes id='i'>"                  \
	"<nvpair id='n' name='drbd_resource' value='r0'/><nvpair id='b' name='role_by' "           \
	"value='" role_by "'/></instance_attributes></primitive></clone>"
#define CIB(head, config, resources, constraints, status)                                          \
	"<cib " head                                                                               \
	" have-quorum='1'><configuration><crm_config><cluster_property_set id='o'>" config         \
	"</cluster_property_set></crm_config><nodes><node id='1' uname='a'/><node id='2' "         \
	"uname='b'/></nodes><resources>" resources "</resources><constraints>" constraints         \
	"</constraints></configuration><status>" status "</status></cib>"
#define PLACE(site, room)                                                                          \
	"<instance_attributes id='i'><nvpair name='site' value='" site "'/><nvpair name='room' "   \
	"value='" room "'/></instance_attributes>"
/* a and d are at one site; a and b are in rooms of one name. */
#define NODES                                                                                      \
	"<node uname='a'>" PLACE("north", "1") "</node><node uname='b'>" PLACE(                    \
		"south", "1") "</node><node uname='d'>" PLACE("north", "2") "</node>"
#define NEW          "validate-with='pacemaker-3.9'"
#define WITH(part)   CIB(NEW, "", part, "", "")
#define STATE(rest)  CIB(NEW, "", CLONE, "", "<node_state id='2' uname='b' " rest "/>")
#define BAN(content) CIB(NEW, "", CLONE, content, "")
#define ID           "drbd-fence-by-handler-r0-ms"
#define NOT(node)    "<expression id='e' attribute='#uname' operation='ne' value='" node "'/>"
#define RULE(role, content)                                                                        \
	"<rsc_location id='" ID "' rsc='ms'><rule id='u' role='" role                              \
	"' score='-INFINITY'>" content "</rule></rsc_location>"

static const struct fence_question ours = { .resource = "r0",
	.node = "a",
	.peer = "b",
	.allowed = "a",
	.others = "",
	.clone = "",
	.prefix = "",
	.attribute = "" };

static struct fence_view answered(
	const struct fence_question *question, const char *cib, const char *what)
{
	struct fence_view view = { 0 };
	struct fence_names names;
	const char *why = NULL;

	same(fence_view_read(cib, strlen(cib), question, &view, &names, &why), FOUND_ALL, what);
	if (why)
		printf("# %s\n", why);
	return view;
}

static struct fence_view taken(const char *cib, const char *what)
{
	return answered(&ours, cib, what);
}

static void refused(const char *cib, const char *node, const char *peer, enum fence_found found,
	const char *what)
{
	struct fence_question question = ours;
	struct fence_view view = { .fenced = 77 };
	struct fence_names names;
	const char *why = NULL;

	question.node = node;
	question.peer = peer;
	same(fence_view_read(cib, strlen(cib), &question, &view, &names, &why), found, what);
	ok(why && *why, "... and why: %s", why ? why : "");
	same(view.fenced, 77, "... and nothing is told");
}

static void clones(void)
{
	struct fence_view view = taken(WITH(CLONE), "ocf:linbit:drbd in a clone");

	same_text(view.clone, "ms", "... its id");
	same_text(view.constraint, ID, "... the constraint's id is upstream's");
	ok(view.promoted && view.quorate && view.stonith, "... Promoted, quorum, fencing");
	ok(!view.majority, "... one of two nodes is not most of them");
	view = taken(STATE("in_ccm='true' crmd='online' join='member' expected='member'"), "both");
	ok(view.majority, "... are");
	taken(WITH("<clone id='ms'>" PROMOTABLE "<primitive id='r' " OURS
		   ">" RES("r0") "</primitive></clone>"),
		"ocf:relevo:mirror");
	view = taken(CIB("validate-with='pacemaker-2.10'", "",
			     "<master id='ms'>" PRIMITIVE "</master>", "", ""),
		"a <master> of pacemaker 2.0");
	ok(!view.promoted, "... calls it Master");
	ok(taken(CIB("validate-with='pacemaker-4.0'", "", CLONE, "", ""), "pacemaker 3").promoted,
		"... calls it Promoted");
	ok(!taken(CIB("validate-with='pacemaker-3.6'", "", CLONE, "", ""), "late 2.0").promoted,
		"... calls it Master");
	taken(WITH("<template id='t' " AGENT "/><clone id='ms'>" PROMOTABLE
		   "<primitive id='r' template='t'>" RES("r0") "</primitive></clone>"),
		"by a template");
	taken(WITH("<template id='t' " AGENT
		   ">" RES("r0") "</template><clone id='ms'>" PROMOTABLE
				 "<primitive id='r' template='t'/></clone>"),
		"all in a template");
	taken(WITH("<clone id='ms'>" PROMOTABLE "<group id='g'>" PRIMITIVE "</group></clone>"),
		"in a group");
	taken(WITH("<clone id='x'>" PROMOTABLE "<primitive id='q' " AGENT
		   ">" RES("r1") "</primitive></clone>" CLONE),
		"beside another resource");
	refused(WITH(""), "a", "b", FOUND_NO_CLONE, "no clone");
	refused(WITH(PRIMITIVE), "a", "b", FOUND_NO_CLONE, "no clone, only a primitive");
	refused(WITH("<clone id='ms'>" PRIMITIVE "</clone>"), "a", "b", FOUND_PLAIN_CLONE,
		"a plain clone");
	refused(WITH(PLAIN("cluster")), "a", "b", FOUND_PLAIN_CLONE, "also of our agent");
	view = taken(WITH(PLAIN("consumer")), "but not one whose consumer makes it primary");
	same_text(view.constraint, ID, "... which has a constraint of the same name");
	refused(WITH(CLONE "<clone id='x'>" PROMOTABLE PRIMITIVE "</clone>"), "a", "b",
		FOUND_TWO_CLONES, "two clones");
	refused(WITH("<clone id='m&apos;s'>" PROMOTABLE PRIMITIVE "</clone>"), "a", "b",
		FOUND_BAD_ID, "an id that would break out of XPath");
	refused(WITH(CLONE), "a", "x", FOUND_NO_PEER, "no such peer");
	refused(WITH(CLONE), "x", "b", FOUND_NO_THIS_NODE, "no such node");
	refused("", "a", "b", FOUND_NO_CIB, "nothing");
	refused("<xml/>", "a", "b", FOUND_NO_CIB, "no CIB");
}

static void options(void)
{
	ok(!taken(CIB(NEW, "<nvpair id='s' name='stonith-enabled' value='false'/>", CLONE, "", ""),
		   "a cluster that fences nobody")
			.stonith,
		"... is seen");
	ok(!taken("<cib><configuration><nodes><node uname='a'/><node "
		  "uname='b'/></nodes><resources>" CLONE "</resources></configuration></cib>",
		   "no quorum")
			.quorate,
		"... is seen");
}

/* What the handler's options change. */
static void wishes(void)
{
	static const char two[] = WITH(CLONE "<clone id='x'>" PROMOTABLE PRIMITIVE "</clone>");
	struct fence_question question = ours;

	question.clone = "x";
	same_text(answered(&question, two, "two clones, and one is named").clone, "x",
		"... it is taken");
	question.clone = "y";
	same(fence_view_read(two, strlen(two), &question, &(struct fence_view){ 0 },
		     &(struct fence_names){ 0 }, &(const char *){ NULL }),
		FOUND_NO_CLONE, "a clone that is not there");
	question = ours;
	question.prefix = "no-master";
	same_text(answered(&question, WITH(CLONE), "a prefix").constraint, "no-master-r0-ms",
		"... begins the id, and the resource follows");
	question.prefix = "no-r0";
	same_text(answered(&question, WITH(CLONE), "one that names the resource").constraint,
		"no-r0-ms", "... stands alone");
}

static void peer(const char *cib, enum fence_peer wanted, const char *what)
{
	same(taken(cib, what).state, wanted, "... its state");
}

static void peers(void)
{
	struct fence_question question = ours;

	peer(STATE("in_ccm='true' crmd='online' join='member' expected='member'"), PEER_MEMBER,
		"a member");
	peer(STATE("in_ccm='1700000000' crmd='1700000001' join='member' expected='member'"),
		PEER_MEMBER, "a member since pacemaker 2.1.7");
	peer(STATE("in_ccm='true' crmd='offline' join='down' expected='member'"), PEER_MOVING,
		"without its controller");
	peer(STATE("in_ccm='true' crmd='offline' join='down' expected='down'"), PEER_BACK,
		"back in the ring only");
	peer(STATE("in_ccm='true' crmd='online' join='down' expected='down'"), PEER_BACK,
		"about to join");
	peer(STATE("in_ccm='false' crmd='offline' join='down' expected='down'"), PEER_DOWN, "down");
	peer(STATE("in_ccm='0' crmd='0' join='down' expected='down'"), PEER_DOWN,
		"down since pacemaker 2.1.7");
	peer(STATE("in_ccm='false' crmd='offline' join='member' expected='member'"), PEER_LOST,
		"lost");
	peer(STATE("in_ccm='false' crmd='offline' join='down'"), PEER_LOST, "nothing expected");
	peer(WITH(CLONE), PEER_LOST, "never seen");
	question.peer = "";
	same_text(answered(&question, WITH(CLONE), "a peer without a name").peer, "b",
		"... is the only other node");
}

static void ban(const char *cib, enum fence_ban wanted, const char *what)
{
	same(taken(cib, what).ban, wanted, "... whom it keeps out");
}

static void bans(void)
{
	ban(WITH(CLONE), BAN_NONE, "no constraint");
	ban(BAN(RULE("Master", NOT("a"))), BAN_PEER, "for us");
	ban(BAN(RULE("Promoted", NOT("a"))), BAN_PEER, "for us, in new words");
	ban(BAN(RULE("Master", NOT("b"))), BAN_US, "for the peer");
	ban(BAN(RULE("Master", NOT("a") NOT("b"))), BAN_OTHER, "for both");
	ban(BAN("<rsc_location id='" ID "' rsc='ms' node='b' score='-INFINITY'/>"), BAN_STRANGE,
		"of another shape");
	ban(BAN(RULE("Started", NOT("a"))), BAN_STRANGE, "of another role");
	ban(BAN(RULE("Master", "")), BAN_STRANGE, "for nobody");
	ban(BAN(RULE("Master", "<expression id='e' attribute='site' operation='ne' value='a'/>")),
		BAN_STRANGE, "by another attribute");
	ban(BAN("<rsc_location id='cli-ban' rsc='ms' node='a' score='-INFINITY'/>"), BAN_NONE,
		"of another name");
}

/* What is written reads as the constraint that it is meant to be. */
static void written(const char *cib, const struct fence_question *question, const char *allowed,
	const char *mark)
{
	struct fence_question wish = *question;
	struct fence_names names = { 0 };
	struct fence_view view = { 0 };
	char *text, whole[4096];
	const char *why;

	wish.allowed = allowed;
	same(fence_view_read(cib, strlen(cib), &wish, &view, &names, &why), FOUND_ALL,
		"a constraint for it");
	text = fence_constraint_write(&view, &names);
	snprintf(whole, sizeof(whole),
		"<cib " NEW "><configuration><nodes>" NODES "</nodes><resources>" CLONE
		"</resources><constraints>%s</constraints></configuration></cib>",
		text);
	same(answered(question, whole, "... can be read").ban, BAN_PEER,
		"... and keeps the peer out");
	ok(strstr(text, mark), "... it has %s", mark);
	free(text);
}

static void constraints(void)
{
	struct fence_question question = ours;
	const char *cib = "<cib " NEW "><configuration><nodes>" NODES "</nodes><resources>" CLONE
			  "</resources></configuration></cib>";

	written(WITH(CLONE), &ours, "a", "role=\"Promoted\"");
	written(WITH(CLONE), &ours, "a c", "value=\"c\"");
	written(CIB("validate-with='pacemaker-2.10'", "", CLONE, "", ""), &ours, "a",
		"role=\"Master\"");
	written(cib, &ours, "A.example.org c", "id=\"drbd-fence-by-handler-r0-expr-a-ms\"");
	question.attribute = "site";
	written(cib, &question, "a d", "attribute=\"site\" operation=\"ne\" value=\"north\"");
	question.attribute = "room";
	written(cib, &question, "a", "attribute=\"#uname\" operation=\"ne\" value=\"a\"");
	question.attribute = "none";
	written(cib, &question, "a", "attribute=\"#uname\" operation=\"ne\" value=\"a\"");
}

/* DRBD 9: a cluster of four nodes, and a constraint that has lost some of them. */
#define FOUR(constraint)                                                                           \
	"<cib " NEW " have-quorum='1'><configuration><nodes><node uname='a'/><node uname='b'/>"    \
	"<node uname='c'/><node uname='d'/></nodes><resources>" CLONE                              \
	"</resources><constraints>" constraint "</constraints></configuration></cib>"

static void shut_out(const char *cib, const char *allowed, const char *wanted, const char *what)
{
	struct fence_question question = ours;
	struct fence_names names = { 0 };
	struct fence_view view = { 0 };
	const char *why;
	char *text;

	question.peer = "";
	question.allowed = allowed;
	same(fence_view_read(cib, strlen(cib), &question, &view, &names, &why), FOUND_ALL, what);
	same_text(names.shut_out, wanted, "... who is shut out");
	if (!*wanted)
		return;
	text = fence_addition_write(&view, &names);
	ok(strstr(text, "<rule id=\"u\"><expression id=\"drbd-fence-by-handler-r0-node-c-ms\" "
			"attribute=\"#uname\" operation=\"ne\" value=\"c\"/>") == text,
		"... it is added to the rule: %s", text);
	free(text);
}

static void several(void)
{
	static const char by_site[] =
		"<cib " NEW "><configuration><nodes>" NODES "</nodes><resources>" CLONE
		"</resources><constraints>" RULE("Promoted",
			"<expression id='e' attribute='site' operation='ne' value='north'/>") "</constraints></configuration></cib>";
	struct fence_question question = ours;
	struct fence_names names;
	struct fence_view view;
	const char *why;

	shut_out(FOUR(RULE("Promoted", NOT("a") NOT("b"))), "a b c", "c", "one of two is back");
	shut_out(FOUR(RULE("Promoted", NOT("a"))), "a c.example.org d", "c d", "two are back");
	shut_out(FOUR(RULE("Promoted", NOT("a") NOT("c"))), "a c", "", "nobody is");
	shut_out(FOUR(""), "a c", "", "no constraint");
	view = answered(&ours, FOUR(RULE("Promoted", NOT("a") NOT("c") NOT("d"))), "b is lost");
	same_text(view.keepers, "a,c,d", "... and the others may be promoted");

	question.attribute = "site";
	question.peer = "";
	question.allowed = "a b d";
	same(fence_view_read(by_site, strlen(by_site), &question, &view, &names, &why), FOUND_ALL,
		"a constraint by an attribute of the nodes");
	same_text(names.shut_out, "b", "... lets those in who have its value");
	question = ours;

	question.peer = "far";
	question.others = "b c d";
	same(answered(&question, FOUR(""), "a peer that is none of the nodes").state, PEER_ABROAD,
		"... is outside, if each of them is another");
	question.others = "b d";
	same(fence_view_read(FOUR(""), strlen(FOUR("")), &question, &view, &names, &why),
		FOUND_NO_PEER, "... but c may be it, by another name");
	question.client = true;
	same(answered(&question, FOUR(""), "... which does not matter").state, PEER_ABROAD,
		"... if it has no disk");
	question.client = false;
	question.others = "b c d";
	question.one_peer = true;
	same(fence_view_read(FOUR(""), strlen(FOUR("")), &question, &view, &names, &why),
		FOUND_NO_PEER, "a mirror's only peer is always looked for");
}

/* The constraint lets all other hosts of the largest cluster be promoted. */
static void many_keepers(void)
{
	static char expressions[8192], cib[16384];
	struct fence_view view, parsed;
	char name[DRBD_NAME_MAX], text[8192];
	int used = 0;

	for (int i = 2; i < CLUSTER_HOSTS_MAX; i++) {
		snprintf(name, sizeof(name), "h%099d", i);
		used += snprintf(
			expressions + used, sizeof(expressions) - (size_t)used, NOT("%s"), name);
	}
	snprintf(cib, sizeof(cib), BAN(RULE("Promoted", NOT("a") "%s")), expressions);
	view = taken(cib, "a constraint for 31 hosts with long names");
	same(view.ban, BAN_PEER, "... bans the peer");
	fence_view_format(&view, text, sizeof(text));
	same(fence_view_parse(&parsed, text), 0, "... reaches the handler");
	ok(strstr(parsed.keepers, name), "... with its last host");
}

int main(void)
{
	several();
	clones();
	options();
	wishes();
	peers();
	bans();
	constraints();
	many_keepers();
	return done();
}
