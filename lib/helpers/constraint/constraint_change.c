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
#include "base/helper.h"
#include "base/xml.h"
#include "cib/cib.h"

#define XPATH_MAX 3072
#define MATCH_MAX 768

#define CREATE "cibadmin", "--create", "--scope", "constraints"

void constraint_fail(struct constraint_request *request, int error, const char *why)
{
	request->error = error;
	snprintf(request->why, sizeof(request->why), "%s", why);
}

int constraint_run_tool(
	struct pacemaker_call *call, const struct deadline *deadline, char **ret_text)
{
	return pacemaker_run(call, deadline_within(deadline, CONSTRAINT_TOOL_MS), ret_text);
}

/* A CIB in a file needs no corosync. */
int constraint_confirm_quorum(const struct deadline *deadline)
{
	const char *const fields[] = { "round", NULL };
	struct answer answer;
	int r = helper_ask(
		"quorum", fields, NULL, deadline_within(deadline, CONSTRAINT_TOOL_MS), &answer);

	if (r == 0)
		return strcmp(answer.text, "yes") == 0;
	return r == -ENOTCONN && getenv("CIB_file") ? 1 : r;
}

static void run_change(
	struct constraint_request *request, const char *argv[], const struct deadline *deadline)
{
	struct pacemaker_call call = { .argv = argv };
	int r = constraint_run_tool(&call, deadline, NULL);

	if (r != PACEMAKER_DONE)
		snprintf(request->why, sizeof(request->why), "%s", call.why);
	request->change_error = r > 0 ? -EIO : r;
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

/*
 * By how much a new constraint raises the CIB's epoch. When partitions meet, the CIB with the
 * higher epoch wins, and a peer that was cut off may have made one update for each resource in its
 * last moment. So each constraint counts, also in a shared update. Where a quorum device votes, no
 * other node may have this partition's CIB, so a constraint against a peer that is down counts
 * twice.
 */
static int count_epochs(const struct constraint_request *request)
{
	return constraint_is_peer_down(&request->view) && !request->view.majority ? 2 : 1;
}

/*
 * Adds all but the one epoch that the update itself adds. That comes first, because Pacemaker saves
 * the epoch only with a change of the configuration. False if the epoch may be too low.
 *
 * Each node applies the request to its own CIB, also a returning node whose CIB is older or newer.
 * So the request must be a sum, which keeps the distances between all copies as single updates do.
 * A number could lift an old CIB above a good one. Above 1,000,000 the sum fails.
 */
static bool raise_epoch(int count, const struct deadline *deadline)
{
	char text[64];
	const char *bump[] = { "cibadmin", "--bump", NULL };
	const char *add[] = { "cibadmin", "--modify", "--xml-text", text, NULL };
	struct pacemaker_call call = { .argv = count == 2 ? bump : add };

	snprintf(text, sizeof(text), "<cib epoch='epoch+=%d'/>", count - 1);
	return count <= 1 || constraint_run_tool(&call, deadline, NULL) == PACEMAKER_DONE;
}

static void create_constraint(struct constraint_request *request, const struct deadline *deadline)
{
	auto_free char *text = fence_constraint_write(&request->view, &request->names);

	request->change_error = -ENOMEM;
	if (!text)
		return;
	raise_epoch(count_epochs(request), deadline);
	run_change(request, (const char *[]){ CREATE, "--xml-text", text, NULL }, deadline);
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

static bool wants_ban(const struct constraint_request *request)
{
	return request->verb == CONSTRAINT_PLACE || request->verb == CONSTRAINT_REPLACE;
}

static bool allows_this_node(const struct fence_view *view)
{
	return view->ban == BAN_PEER || view->ban == BAN_OTHER;
}

static bool is_creation(const struct constraint_request *request)
{
	return !request->error && wants_ban(request) && request->view.ban == BAN_NONE;
}

/*
 * A peer that is in the ring receives the updates, too. It could take the epochs of a shared update
 * and miss its constraints: if it is cut off between the two, or has placed one of them itself
 * while it was away. Its CIB could then win, and all constraints would be lost.
 */
static bool is_shared_creation(const struct constraint_request *request)
{
	return is_creation(request) && request->may_share &&
	       (request->view.state == PEER_DOWN || request->view.state == PEER_LOST);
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
	} else if (wants_ban(request) && ban == BAN_OTHER) {
		exclude_peer(request, deadline);
	} else if (request->verb == CONSTRAINT_ADMIT && allows_this_node(&request->view) &&
		   *request->names.shut_out) {
		admit_nodes(request, deadline);
	}
}

static void refuse_bans(struct constraint_request requests[], int count)
{
	for (struct constraint_request *at = requests; at < requests + count; at++)
		if (!at->error && wants_ban(at))
			constraint_fail(at, -EAGAIN, CONSTRAINT_NO_QUORUM);
}

/*
 * A node that has just been cut off still has a CIB that claims quorum. It must not gain the epochs
 * of a whole batch, because its CIB could then win. So the token goes round first. No peer is
 * barred if that finds no quorum, or takes too long, as on an isolated node that waits for its
 * quorum device. True if the quorum is confirmed; if Corosync cannot be asked, single updates
 * follow.
 */
static bool confirm_or_refuse(
	struct constraint_request requests[], int count, const struct deadline *deadline)
{
	int r = constraint_confirm_quorum(deadline);

	if (r == 0 || r == -ETIMEDOUT || r == -EAGAIN)
		refuse_bans(requests, count);
	return r == 1;
}

/* True if several constraints were created. Pacemaker creates all of them or none. */
static bool create_together(
	struct constraint_request requests[], int count, const struct deadline *deadline)
{
	struct pacemaker_call call = { .argv = (const char *[]){ CREATE, "--xml-pipe", NULL } };
	auto_free char *text = NULL;
	int found = 0, epochs = 0;
	size_t size;
	FILE *all = open_memstream(&text, &size);

	if (!all)
		return false;
	fputs("<constraints>", all);
	for (const struct constraint_request *at = requests; at < requests + count; at++) {
		auto_free char *one = is_shared_creation(at)
					      ? fence_constraint_write(&at->view, &at->names)
					      : NULL;

		if (!one)
			continue;
		fputs(one, all);
		epochs += count_epochs(at);
		found++;
	}
	fputs("</constraints>", all);
	if (fclose(all) != 0 || found < 2 || !confirm_or_refuse(requests, count, deadline))
		return false;
	call.input = text;
	if (raise_epoch(epochs, deadline) &&
		constraint_run_tool(&call, deadline, NULL) == PACEMAKER_DONE)
		return true;
	/* The single updates add their epochs again, and the failure may be due to a partition. */
	if (constraint_confirm_quorum(deadline) != 1)
		refuse_bans(requests, count);
	return false;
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
	return constraint_run_tool(&call, deadline, NULL) == PACEMAKER_DONE;
}

/* If a shared update fails, each request gets its own, so that one conflict fails only one. */
void constraint_change_all(
	struct constraint_request requests[], int count, const struct deadline *deadline)
{
	bool created = create_together(requests, count, deadline);
	bool removed = remove_together(requests, count, deadline);

	for (int i = 0; i < count; i++) {
		struct constraint_request *request = &requests[i];

		if ((created && is_shared_creation(request)) || (removed && is_removal(request)))
			continue;
		/* A series of single updates must end when this node is cut off, as a batch would.
		 */
		if (count > 1 && !request->error && wants_ban(request) &&
			request->view.ban != BAN_PEER)
			confirm_or_refuse(request, count - i, deadline);
		if (!request->error)
			change_one(request, deadline);
	}
}

int constraint_check_result(const struct constraint_request *request)
{
	enum fence_ban ban = request->view.ban;
	int r = request->change_error;

	if (request->verb == CONSTRAINT_LOOK)
		return 0;
	if (request->verb != CONSTRAINT_ADMIT)
		return ban == (wants_ban(request) ? BAN_PEER : BAN_NONE) ? 0 : r < 0 ? r : -EEXIST;
	if (ban == BAN_US || ban == BAN_STRANGE)
		return -EEXIST;
	return !*request->names.shut_out ? 0 : r < 0 ? r : -EIO;
}
