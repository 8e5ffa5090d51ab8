// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * constraint_change: each call of cibadmin is conditional, so a constraint that another node has
 * written since the CIB was read stays as it is. A creation fails if the id exists, and a deletion
 * or modification selects the constraint by the nodes that it allows.
 */
#include "constraint_change.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "cib_change.h"
#include "drbd/shared_update.h"

#define XPATH_MAX 3072
#define MATCH_MAX 768

#define CREATE "cibadmin", "--create", "--scope", "constraints"

/* Begins the condition that a CIB has none of some constraints. */
#define LACKS "not(configuration/constraints/*["

void constraint_fail(struct constraint_request *request, int error, const char *why)
{
	request->error = error;
	snprintf(request->why, sizeof(request->why), "%s", why);
}

/* A peer that the view does not name is taken for a member, as it is after a resync. */
static bool is_against_member(const struct constraint_request *request)
{
	return request->view.state == PEER_MEMBER || !*request->view.peer;
}

static void run_change(struct constraint_request *request, const char *argv[],
	const char *condition, const struct deadline *deadline)
{
	struct pacemaker_call call = { .argv = argv };
	const struct added_epochs epochs = { .before = !is_against_member(request),
		.after = is_against_member(request),
		.condition = request->sums_agree ? condition : NULL };

	request->change_error = cib_update(&call, &epochs, deadline);
	if (request->change_error < 0)
		snprintf(request->why, sizeof(request->why), "%s", call.why);
}

/* XPath's condition for an expression that allows a node, by its name or its attribute's value. */
static void match_node(const struct constraint_request *request, const char *name,
	const char *value, char ret[MATCH_MAX])
{
	snprintf(ret, MATCH_MAX,
		"[@operation='ne' and ((@attribute='#uname' and @value='%s') or (@attribute='%s' "
		"and @value='%s'))]",
		name, request->names.attribute, value);
}

/* The XPath of `part` of the constraint ("": all of it), if it `allows` this node or does not. */
static void write_path(const struct constraint_request *request, bool allows, const char *part,
	char ret[XPATH_MAX])
{
	char match[MATCH_MAX];

	match_node(request, request->names.node, request->names.node_value, match);
	snprintf(ret, XPATH_MAX,
		"/cib/configuration/constraints/rsc_location[@id='%s' and @rsc='%s' and %s(rule/expression%s)]%s",
		request->view.constraint, request->view.clone, allows ? "" : "not", match, part);
}

static void delete_part(struct constraint_request *request, bool allows, const char *part,
	const struct deadline *deadline)
{
	char path[XPATH_MAX];

	write_path(request, allows, part, path);
	run_change(request, (const char *[]){ "cibadmin", "--delete", "--xpath", path, NULL }, NULL,
		deadline);
}

static void create_constraint(struct constraint_request *request, const struct deadline *deadline)
{
	auto_free char *text = fence_constraint_write(&request->view, &request->names);
	char condition[XPATH_MAX];

	snprintf(condition, sizeof(condition), LACKS "@id='%s'])", request->view.constraint);
	if (text)
		run_change(request, (const char *[]){ CREATE, "--xml-text", text, NULL }, condition,
			deadline);
	else
		request->change_error = -ENOMEM;
}

/* Deletes the exception that lets the peer be promoted, unless it is this node's as well. */
static void exclude_peer(struct constraint_request *request, const struct deadline *deadline)
{
	const struct fence_names *names = &request->names;
	bool shared = strcasecmp(names->peer_value, names->node_value) == 0;
	char part[1024], match[MATCH_MAX];

	match_node(request, request->view.peer, shared ? "" : names->peer_value, match);
	snprintf(part, sizeof(part), "/rule/expression%s", match);
	delete_part(request, true, part, deadline);
}

/* Allows the nodes that are shut out, if this node is still allowed itself. */
static void admit_nodes(struct constraint_request *request, const struct deadline *deadline)
{
	auto_free char *text = fence_addition_write(&request->view, &request->names);
	char path[XPATH_MAX];
	const char *argv[] = { "cibadmin", "--modify", "--xpath", path, "--xml-text", text, NULL };

	write_path(request, true, "/rule", path);
	if (text)
		run_change(request, argv, NULL, deadline);
	else
		request->change_error = -ENOMEM;
}

bool constraint_wants_ban(const struct constraint_request *request)
{
	return request->verb == CONSTRAINT_PLACE || request->verb == CONSTRAINT_REPLACE;
}

static bool allows_this_node(const struct fence_view *view)
{
	return view->ban == BAN_PEER || view->ban == BAN_OTHER;
}

static bool is_creation(const struct constraint_request *request)
{
	return !request->error && constraint_wants_ban(request) && request->view.ban == BAN_NONE;
}

/* Against a member the added epochs would come last, and be lost in a power failure. */
static bool is_shared_creation(const struct constraint_request *request)
{
	return is_creation(request) && request->may_share && !is_against_member(request);
}

static bool is_removal(const struct constraint_request *request)
{
	return !request->error && request->verb == CONSTRAINT_REMOVE &&
	       allows_this_node(&request->view);
}

static void change_one(struct constraint_request *request, const struct deadline *deadline)
{
	enum fence_ban ban = request->view.ban;

	if (is_creation(request)) {
		create_constraint(request, deadline);
	} else if (is_removal(request)) {
		delete_part(request, true, "", deadline);
	} else if (request->verb == CONSTRAINT_REPLACE && ban == BAN_US) {
		delete_part(request, false, "", deadline);
		if (request->change_error == 0)
			create_constraint(request, deadline);
	} else if (constraint_wants_ban(request) && ban == BAN_OTHER) {
		exclude_peer(request, deadline);
	} else if (request->verb == CONSTRAINT_ADMIT && allows_this_node(&request->view) &&
		   *request->names.shut_out) {
		admit_nodes(request, deadline);
	}
}

/* Writes the XML of the shared update and its condition. The number of constraints, or -1. */
static int write_creations(
	const struct constraint_request requests[], int count, FILE *xml, FILE *condition)
{
	int found = 0;

	fputs("<constraints>", xml);
	fputs(LACKS, condition);
	for (const struct constraint_request *at = requests; at < requests + count; at++) {
		auto_free char *one = NULL;

		if (!is_shared_creation(at))
			continue;
		one = fence_constraint_write(&at->view, &at->names);
		if (!one)
			return -1;
		fputs(one, xml);
		fprintf(condition, "%s@id='%s'", found++ ? " or " : "", at->view.constraint);
	}
	fputs("</constraints>", xml);
	fputs("])", condition);
	return fflush(xml) == 0 && fflush(condition) == 0 ? found : -1;
}

/* True if several constraints were created. Each node creates all of them or none. */
static bool create_together(const struct constraint_request requests[], int count,
	const xmlNode *cib, const struct deadline *deadline)
{
	const char *argv[] = { CREATE, "--xml-pipe", NULL };
	struct pacemaker_call call = { .argv = argv };
	auto_free char *text = NULL;
	auto_free char *condition = NULL;
	struct added_epochs epochs = { .before = shared_update_margin(cib) };
	size_t sizes[2];
	FILE *xml = open_memstream(&text, &sizes[0]), *test = open_memstream(&condition, &sizes[1]);
	int found = xml && test ? write_creations(requests, count, xml, test) : -1;

	if (xml)
		fclose(xml);
	if (test)
		fclose(test);
	call.input = text;
	epochs.condition = condition;
	return found > 1 && cib_update(&call, &epochs, deadline) == 0;
}

/* True if the removals of several requests were carried out. */
static bool remove_together(
	const struct constraint_request requests[], int count, const struct deadline *deadline)
{
	const char *argv[] = { "cibadmin", "--delete-all", "--force", "--xpath", NULL, NULL };
	struct pacemaker_call call = { .argv = argv };
	auto_free char *paths = NULL;
	int found = 0;
	size_t size;
	FILE *all = open_memstream(&paths, &size);

	if (!all)
		return false;
	for (const struct constraint_request *at = requests; at < requests + count; at++) {
		char path[XPATH_MAX];

		if (!is_removal(at))
			continue;
		write_path(at, true, "", path);
		fprintf(all, "%s%s", found++ ? "|" : "", path);
	}
	if (fclose(all) != 0 || found < 2)
		return false;
	argv[4] = paths;
	return cib_update(&call, &(struct added_epochs){ .after = 1 }, deadline) == 0;
}

/* If a shared update fails, each request gets its own, so that one conflict fails only one. */
void constraint_change_all(struct constraint_request requests[], int count, const xmlNode *cib,
	const struct deadline *deadline)
{
	bool sums_agree = shared_update_sums_agree(cib), may_share = shared_update_is_allowed(cib);
	bool created, removed;

	for (struct constraint_request *at = requests; at < requests + count; at++) {
		at->sums_agree = sums_agree;
		at->may_share = may_share && shared_update_allows_peer(cib, at->view.peer);
	}
	created = create_together(requests, count, cib, deadline);
	removed = remove_together(requests, count, deadline);
	for (struct constraint_request *at = requests; at < requests + count; at++) {
		bool is_done = (created && is_shared_creation(at)) || (removed && is_removal(at));

		if (!at->error && !is_done)
			change_one(at, deadline);
	}
}

int constraint_check_result(const struct constraint_request *request)
{
	enum fence_ban ban = request->view.ban;
	int r = request->change_error;

	if (request->verb == CONSTRAINT_LOOK)
		return 0;
	if (request->verb != CONSTRAINT_ADMIT)
		return ban == (constraint_wants_ban(request) ? BAN_PEER : BAN_NONE) ? 0
		       : r < 0                                                      ? r
										    : -EEXIST;
	if (ban == BAN_US || ban == BAN_STRANGE)
		return -EEXIST;
	return !*request->names.shut_out ? 0 : r < 0 ? r : -EIO;
}
