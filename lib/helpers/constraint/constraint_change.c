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

#define XPATH_MAX 3072
#define MATCH_MAX 768

#define CREATE "cibadmin", "--create", "--scope", "constraints"

void constraint_fail(struct constraint_request *request, int error, const char *why)
{
	request->error = error;
	snprintf(request->why, sizeof(request->why), "%s", why);
}

static void run_change(
	struct constraint_request *request, const char *argv[], const struct deadline *deadline)
{
	struct pacemaker_call call = { .argv = argv };

	request->change_error = cib_change(&call, deadline);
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
	run_change(request, (const char *[]){ "cibadmin", "--delete", "--xpath", path, NULL },
		deadline);
}

static void create_constraint(struct constraint_request *request, const struct deadline *deadline)
{
	auto_free char *text = fence_constraint_write(&request->view, &request->names);

	if (text)
		run_change(request, (const char *[]){ CREATE, "--xml-text", text, NULL }, deadline);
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
		run_change(request, argv, deadline);
	else
		request->change_error = -ENOMEM;
}

static bool constraint_wants_ban(const struct constraint_request *request)
{
	return request->verb == CONSTRAINT_PLACE || request->verb == CONSTRAINT_REPLACE;
}

static bool allows_this_node(const struct fence_view *view)
{
	return view->ban == BAN_PEER || view->ban == BAN_OTHER;
}

/*
 * A peer that is cut off may have made one change of its own (cib_change.h). This second change
 * keeps that peer's CIB from undoing the first one.
 */
static void seal_constraint(struct constraint_request *request, const struct deadline *deadline)
{
	auto_free char *text = fence_seal_write(&request->view);
	char path[XPATH_MAX];
	const char *modify[] = { "cibadmin", "--modify", "--xpath", path, "--xml-text", text,
		NULL };
	const char *bump[] = { "cibadmin", "--bump", NULL };
	bool is_new = text && constraint_wants_ban(request) && request->view.ban != BAN_OTHER;

	write_path(request, true, "/rule", path);
	if (is_new)
		run_change(request, modify, deadline);
	if (!is_new || request->change_error < 0)
		run_change(request, bump, deadline);
}

void constraint_change(struct constraint_request *request, const struct deadline *deadline)
{
	enum fence_ban ban = request->view.ban;

	if (constraint_wants_ban(request) && ban == BAN_NONE) {
		create_constraint(request, deadline);
	} else if (request->verb == CONSTRAINT_REMOVE && allows_this_node(&request->view)) {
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
	} else {
		return;
	}
	if (request->verb != CONSTRAINT_ADMIT && request->change_error == 0)
		seal_constraint(request, deadline);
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
