// SPDX-License-Identifier: GPL-2.0-or-later
/* fence_view_xml: finds the clone, the nodes, the options and the constraint in the CIB. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/host_name.h"
#include "base/value.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/fence_devices.h"
#include "cib_nodes.h"
#include "fence_view_xml.h"

#define PREFIX "drbd-fence-by-handler" /* as crm-fence-peer.9.sh has it */

struct reader {
	const struct fence_question *question;
	const xmlNode *cib, *configuration, *resources;
	const xmlNode *clone, *node, *peer;
	const char *why;
	bool by_consumer; /* the mirror has role_by=consumer */
	bool abroad;      /* the peer is no node of this cluster */
	struct fence_view view;
	struct fence_names names;
};

static enum fence_found fail(struct reader *reader, enum fence_found found, const char *why)
{
	reader->why = why;
	return found;
}

/* True if a primitive, perhaps by its template, manages this DRBD resource. */
static bool manages_resource(struct reader *reader, const xmlNode *primitive)
{
	if (!cib_is_agent(primitive, mirror_agents) ||
		strcmp(cib_parameter(primitive, "drbd_resource"), reader->question->resource) != 0)
		return false;
	reader->by_consumer = strcmp(cib_parameter(primitive, "role_by"), "consumer") == 0;
	return true;
}

static bool holds_mirror(struct reader *reader, const xmlNode *parent)
{
	for (const xmlNode *node = xml_child(parent, "primitive"); node;
		node = xml_next(node, "primitive"))
		if (manages_resource(reader, node))
			return true;
	return parent != reader->resources && xml_child(parent, "group") &&
	       holds_mirror(reader, xml_child(parent, "group"));
}

static bool is_clone(const struct reader *reader, const xmlNode *node)
{
	const char *id = reader->question->clone;

	return (xml_named(node, "clone") || xml_named(node, "master")) &&
	       (!*id || xml_is(node, "id", id));
}

static enum fence_found find_clone(struct reader *reader)
{
	bool by_id = *reader->question->clone;

	for (const xmlNode *node = xml_child(reader->resources, NULL); node;
		node = xml_next(node, NULL)) {
		if (!is_clone(reader, node) || (!holds_mirror(reader, node) && !by_id))
			continue;
		if (reader->clone)
			return fail(reader, FOUND_TWO_CLONES, "two clones manage it");
		reader->clone = node;
	}
	if (!reader->clone)
		return fail(reader, FOUND_NO_CLONE,
			by_id ? "the cluster has no clone of that id"
			      : "no clone of the cluster manages it");
	if (!drbd_name_is_good(xml_get(reader->clone, "id")))
		return fail(reader, FOUND_BAD_ID, "the clone's id is not valid");
	return FOUND_ALL;
}

/* Pacemaker does not apply the constraint to a plain clone, but the handlers do. */
static enum fence_found check_clone(struct reader *reader)
{
	if (xml_named(reader->clone, "master") || reader->by_consumer ||
		cib_is_true(cib_option(reader->clone, "meta_attributes", "promotable")))
		return FOUND_ALL;
	return fail(reader, FOUND_PLAIN_CLONE,
		"the clone that manages it is neither promotable nor has role_by=consumer");
}

/* The constraint of a resource has its name in the id, as several may be in one clone. */
static void name_constraint(struct reader *reader)
{
	const char *resource = reader->question->resource, *id = xml_get(reader->clone, "id");
	const char *prefix = *reader->question->prefix ? reader->question->prefix : PREFIX;
	size_t length = strlen(prefix), tail = strlen(resource);
	bool named = length > tail && prefix[length - tail - 1] == '-' &&
		     strcmp(prefix + length - tail, resource) == 0;

	snprintf(reader->view.clone, sizeof(reader->view.clone), "%s", id);
	snprintf(reader->view.constraint, sizeof(reader->view.constraint), "%s%s%s-%s", prefix,
		named ? "" : "-", named ? "" : resource, id);
}

/*
 * True if the other node of a cluster of two must be the peer, whatever DRBD calls it: the cluster
 * has names of its own for its nodes, DRBD has no other peer, and the clone runs on both.
 */
static bool is_peer_implied(const struct reader *reader)
{
	const char *most = cib_option(reader->clone, "meta_attributes", "clone-max");
	char host[DRBD_NAME_MAX] = "";

	sscanf(reader->question->allowed, "%127s", host);
	return reader->question->one_peer && *host &&
	       !host_name_matches(host, xml_get(reader->node, "uname")) &&
	       (!most || strcmp(most, "1") != 0);
}

/*
 * True if a peer that no node of the cluster is called after need not be one: it has no disk, or
 * each node is known to be another of the mirror's hosts.
 */
static bool may_be_abroad(const struct reader *reader)
{
	const struct fence_question *question = reader->question;

	return question->client || (!question->one_peer && !cib_has_stranger(reader->cib,
								   reader->node, question->others));
}

static enum fence_found find_nodes(struct reader *reader)
{
	const char *peer = reader->question->peer;

	reader->node = cib_find_node(reader->cib, reader->question->node, NULL);
	if (!reader->node)
		return fail(reader, FOUND_NO_THIS_NODE,
			cib_is_remote(reader->cib, reader->question->node)
				? "this is a Pacemaker Remote node, where only DRBD's own quorum can protect a DRBD resource"
				: "the cluster has no node of this node's name");
	if (*peer)
		reader->peer = cib_find_node(reader->cib, peer, reader->node);
	if (!reader->peer && (!*peer || is_peer_implied(reader)))
		reader->peer = cib_other_node(reader->cib, reader->node);
	reader->abroad = !reader->peer && *peer && may_be_abroad(reader);
	if (!reader->peer && *peer && !reader->abroad)
		return fail(reader, FOUND_NO_PEER, "the cluster has no node of the peer's name");
	snprintf(reader->names.node, sizeof(reader->names.node), "%s",
		xml_get(reader->node, "uname"));
	snprintf(
		reader->view.peer, sizeof(reader->view.peer), "%s", xml_get(reader->peer, "uname"));
	return FOUND_ALL;
}

/* The node's value of the attribute by which the constraint lets nodes through, or "". */
static const char *read_value(const struct reader *reader, const xmlNode *node)
{
	const char *name = reader->question->attribute;
	const char *value = *name ? cib_option(node, "instance_attributes", name) : NULL;

	return value && drbd_name_is_good(value) ? value : "";
}

/* Adds a node that the constraint is to let through; by its name if the peer has its value, too. */
static void allow_node(struct reader *reader, const char *name, const char *value)
{
	struct fence_names *names = &reader->names;
	size_t used = strlen(names->allowed);
	char mark[2 * DRBD_NAME_MAX];

	if (*value && strcasecmp(value, names->peer_value) != 0)
		snprintf(mark, sizeof(mark), "%s=%s", names->attribute, value);
	else
		snprintf(mark, sizeof(mark), "%s", name);
	if (!value_has_word(names->allowed, mark, strlen(mark)))
		snprintf(names->allowed + used, sizeof(names->allowed) - used, "%s%s",
			used ? " " : "", mark);
}

/* Translates the names of the nodes that may be promoted; the first is this node's. */
static void read_allowed(struct reader *reader)
{
	char list[FENCE_HOSTS_MAX], *rest = list, *name;
	struct fence_names *names = &reader->names;

	snprintf(names->attribute, sizeof(names->attribute), "%s", reader->question->attribute);
	snprintf(names->node_value, sizeof(names->node_value), "%s",
		read_value(reader, reader->node));
	snprintf(names->peer_value, sizeof(names->peer_value), "%s",
		read_value(reader, reader->peer));
	allow_node(reader, names->node, names->node_value);
	snprintf(list, sizeof(list), "%s", reader->question->allowed);
	strsep(&rest, " ");
	while ((name = strsep(&rest, " "))) {
		const xmlNode *node = cib_find_node(reader->cib, name, reader->node);

		if (drbd_name_is_good(name) && (!node || node != reader->peer))
			allow_node(reader, node ? xml_get(node, "uname") : name,
				read_value(reader, node));
	}
}

static const xmlNode *find_node_state(const struct reader *reader, const char *name)
{
	const xmlNode *node = xml_child(xml_child(reader->cib, "status"), "node_state");

	while (node && !xml_is(node, "uname", name))
		node = xml_next(node, "node_state");
	return node;
}

static enum fence_peer read_state(const struct reader *reader, const char *peer)
{
	const xmlNode *node = find_node_state(reader, peer);

	if (!node)
		return PEER_LOST;
	if (cib_node_is_down(node))
		return PEER_DOWN;
	if (!cib_node_has_state(node, "in_ccm", "true"))
		return PEER_LOST;
	if (cib_node_has_state(node, "crmd", "online") && xml_is(node, "join", "member"))
		return PEER_MEMBER;
	return xml_is(node, "expected", "down") ? PEER_BACK : PEER_MOVING;
}

/* A part of the cluster that has it knows what any other part has written to the CIB. */
static bool has_majority(const struct reader *reader)
{
	const xmlNode *node = NULL;
	int all = 0, here = 0;

	while ((node = cib_next_node(reader->cib, node))) {
		here += node == reader->node ||
			read_state(reader, xml_get(node, "uname")) == PEER_MEMBER;
		all++;
	}
	return 2 * here > all;
}

/* True if an expression of the constraint's rule lets this node, which may be NULL, through. */
static bool lets_through(const struct reader *reader, const xmlNode *rule, const xmlNode *node)
{
	const char *name = xml_get(node, "uname"), *value = node ? read_value(reader, node) : "";

	for (const xmlNode *at = xml_child(rule, NULL); at; at = xml_next(at, NULL))
		if (strcasecmp(xml_get(at, "value"),
			    xml_is(at, "attribute", "#uname") ? name : value) == 0)
			return true;
	return false;
}

/* False if the word does not fit. */
static bool add_word(char *list, size_t size, const char *separator, const char *word)
{
	size_t used = strlen(list);

	if (used + strlen(separator) + strlen(word) >= size)
		return false;
	snprintf(list + used, size - used, "%s%s", used ? separator : "", word);
	return true;
}

/* Reads whom the rule lets be promoted. False if no handler writes such a rule. */
static bool read_rule(struct reader *reader, const xmlNode *rule)
{
	const char *score = xml_get(rule, "score"), *role = xml_get(rule, "role");
	struct fence_view *view = &reader->view;

	if (strcmp(score, "-INFINITY") != 0 ||
		(strcmp(role, "Master") != 0 && strcmp(role, "Promoted") != 0))
		return false;
	for (const xmlNode *node = xml_child(rule, NULL); node; node = xml_next(node, NULL)) {
		const char *value = xml_get(node, "value");

		if (!xml_named(node, "expression") || !xml_is(node, "operation", "ne") ||
			!drbd_name_is_good(value) ||
			(!xml_is(node, "attribute", "#uname") &&
				!xml_is(node, "attribute", reader->names.attribute)))
			return false;
		if (!add_word(view->keepers, sizeof(view->keepers), ",", value))
			return false;
	}
	return *view->keepers && !xml_is(rule, "boolean-op", "or");
}

/* Finds the nodes that are allowed and that the constraint shuts out all the same. */
static void read_shut_out(struct reader *reader, const xmlNode *rule)
{
	char list[FENCE_HOSTS_MAX], *rest = list, *name;
	struct fence_names *names = &reader->names;

	snprintf(names->rule, sizeof(names->rule), "%s", xml_get(rule, "id"));
	snprintf(list, sizeof(list), "%s", reader->question->allowed);
	strsep(&rest, " ");
	while ((name = strsep(&rest, " "))) {
		const xmlNode *node = cib_find_node(reader->cib, name, reader->node);

		if (node && !lets_through(reader, rule, node))
			add_word(names->shut_out, sizeof(names->shut_out), " ",
				xml_get(node, "uname"));
	}
}

static enum fence_ban read_ban(struct reader *reader)
{
	const xmlNode *node =
		xml_child(xml_child(reader->configuration, "constraints"), "rsc_location");
	const xmlNode *rule;

	while (node && !xml_is(node, "id", reader->view.constraint))
		node = xml_next(node, "rsc_location");
	if (!node)
		return BAN_NONE;
	rule = xml_child(node, NULL);
	if (!xml_is(node, "rsc", reader->view.clone) || !rule || !xml_named(rule, "rule") ||
		xml_next(rule, NULL) || !read_rule(reader, rule))
		return BAN_STRANGE;
	read_shut_out(reader, rule);
	if (!lets_through(reader, rule, reader->node))
		return BAN_US;
	return lets_through(reader, rule, reader->peer) ? BAN_OTHER : BAN_PEER;
}

static void read_options(struct reader *reader)
{
	reader->view.promoted = cib_schema_is_2_1(reader->cib, false);
	reader->view.quorate = cib_is_true(xml_get(reader->cib, "have-quorum"));
	reader->view.majority = has_majority(reader);
	reader->view.stonith = cib_fences_nodes(reader->cib);
	reader->view.watchdog = fence_has_watchdog(reader->cib, reader->view.peer);
}

static enum fence_found read_cib(struct reader *reader)
{
	enum fence_found found;

	if (!reader->cib || !xml_named(reader->cib, "cib"))
		return fail(reader, FOUND_NO_CIB, "the answer is not a CIB");
	reader->configuration = xml_child(reader->cib, "configuration");
	reader->resources = xml_child(reader->configuration, "resources");
	found = find_clone(reader);
	if (found == FOUND_ALL)
		found = check_clone(reader);
	if (found == FOUND_ALL)
		found = find_nodes(reader);
	if (found != FOUND_ALL)
		return found;
	name_constraint(reader);
	read_allowed(reader);
	read_options(reader);
	reader->view.state = reader->abroad ? PEER_ABROAD : read_state(reader, reader->view.peer);
	reader->view.ban = read_ban(reader);
	return FOUND_ALL;
}

enum fence_found fence_view_read_cib(const xmlNode *cib, const struct fence_question *question,
	struct fence_view *ret, struct fence_names *ret_names, const char **ret_why)
{
	struct reader reader = { .question = question, .cib = cib };
	enum fence_found found = read_cib(&reader);

	*ret_why = reader.why;
	if (found == FOUND_ALL) {
		*ret = reader.view;
		*ret_names = reader.names;
	}
	return found;
}

enum fence_found fence_view_read(const char *text, size_t size,
	const struct fence_question *question, struct fence_view *ret,
	struct fence_names *ret_names, const char **ret_why)
{
	xmlDoc *document = xml_read(text, size);
	enum fence_found found =
		fence_view_read_cib(document ? xmlDocGetRootElement(document) : NULL, question, ret,
			ret_names, ret_why);

	xmlFreeDoc(document);
	return found;
}

static void set_attribute(xmlNode *node, const char *name, const char *value)
{
	xmlNewProp(node, BAD_CAST name, BAD_CAST value);
}

/* As crm-fence-peer.9.sh does it: the constraint's id with the part before the clone's. */
static void set_id(xmlNode *node, const struct fence_view *view, const char *part)
{
	int prefix = (int)(strlen(view->constraint) - strlen(view->clone));
	char id[sizeof(view->constraint) + 3 * DRBD_NAME_MAX];

	snprintf(id, sizeof(id), "%.*s%s-%s", prefix, view->constraint, part, view->clone);
	set_attribute(node, "id", id);
}

/* `mark`: the node's name, or ATTRIBUTE=VALUE. `kind` begins the id. */
static void add_expression(
	xmlNode *rule, const struct fence_view *view, const char *kind, const char *mark)
{
	xmlNode *expression = xmlNewChild(rule, NULL, BAD_CAST "expression", NULL);
	const char *value = strchr(mark, '=');
	char name[DRBD_NAME_MAX] = "#uname", part[DRBD_NAME_MAX + 8];

	if (value)
		snprintf(name, sizeof(name), "%.*s", (int)(value - mark), mark);
	value = value ? value + 1 : mark;
	snprintf(part, sizeof(part), "%s-%s", kind, value);
	set_id(expression, view, part);
	set_attribute(expression, "attribute", name);
	set_attribute(expression, "operation", "ne");
	set_attribute(expression, "value", value);
}

static void add_expressions(
	xmlNode *rule, const struct fence_view *view, const char *kind, const char *marks)
{
	char list[sizeof(((struct fence_names *)NULL)->allowed)], *rest = list, *mark;

	snprintf(list, sizeof(list), "%s", marks);
	while ((mark = strsep(&rest, " ")))
		add_expression(rule, view, kind, mark);
}

/* The element as text; frees it. */
static char *write_text(xmlNode *element)
{
	xmlBuffer *buffer = xmlBufferCreate();
	char *text;

	xmlNodeDump(buffer, NULL, element, 0, 0);
	text = strdup((const char *)xmlBufferContent(buffer));
	xmlBufferFree(buffer);
	xmlFreeNode(element);
	return text;
}

char *fence_constraint_write(const struct fence_view *view, const struct fence_names *names)
{
	xmlNode *location = xmlNewNode(NULL, BAD_CAST "rsc_location"), *rule;

	set_attribute(location, "id", view->constraint);
	set_attribute(location, "rsc", view->clone);
	rule = xmlNewChild(location, NULL, BAD_CAST "rule", NULL);
	set_id(rule, view, "rule");
	set_attribute(rule, "role", view->promoted ? "Promoted" : "Master");
	set_attribute(rule, "score", "-INFINITY");
	add_expressions(rule, view, "expr", names->allowed);
	return write_text(location);
}

char *fence_addition_write(const struct fence_view *view, const struct fence_names *names)
{
	xmlNode *rule = xmlNewNode(NULL, BAD_CAST "rule");

	set_attribute(rule, "id", names->rule);
	/* Of another kind: an attribute's value may be some node's name. */
	add_expressions(rule, view, "node", names->shut_out);
	return write_text(rule);
}

char *fence_seal_write(const struct fence_view *view)
{
	xmlNode *rule = xmlNewNode(NULL, BAD_CAST "rule");

	set_id(rule, view, "rule");
	set_attribute(rule, "boolean-op", "and");
	return write_text(rule);
}

/* Events are children of the result itself or of lists in it. */
static long long find_newest(const xmlNode *parent, const char *target)
{
	long long last = 0;

	for (const xmlNode *node = xml_child(parent, NULL); node; node = xml_next(node, NULL)) {
		long long when = 0;

		if (xml_named(node, "list"))
			when = find_newest(node, target);
		else if (xml_named(node, "fence_event") && xml_is(node, "target", target) &&
			 xml_is(node, "status", "success") &&
			 (xml_is(node, "action", "off") || xml_is(node, "action", "reboot")))
			when = pacemaker_time(xml_get(node, "completed"));
		if (when > last)
			last = when;
	}
	return last;
}

long long fence_history_read(const char *text, size_t size, const char *target)
{
	xmlDoc *document = xml_read_bare(text, size);
	long long last = find_newest(document ? xmlDocGetRootElement(document) : NULL, target);

	xmlFreeDoc(document);
	return last;
}
