// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * constraint: places and removes the location constraint that keeps a mirror's lost peers from
 * being promoted, for mirror-fence-peer. The request has a verb, the resource, this node, the peer
 * or nothing, the nodes that may be promoted all the same, the ms that are left; "1" if DRBD has no
 * other peer; the clone's id, the prefix and the attribute of fence_view.h, or nothing; the
 * hosts of all other peers; "1" if the peer has no disk; and "1" if this node's data may be older
 * than the peer's. The answer is what the cluster's configuration says after that (fence_view.h):
 * - look changes nothing.
 * - place succeeds once the constraint excludes the peer.
 * - replace is the same for one that lets the peer alone be promoted: it is an old one.
 * - admit succeeds once it lets all those nodes through, or there is none.
 * - remove succeeds once there is no constraint.
 * They change the constraint only if it is still as they read it, and can be repeated. Without
 * quorum they fail: what is changed then is this part's own, and may win when the parts meet.
 */
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/helper.h"
#include "base/value.h"
#include "cib/pacemaker.h"
#include "drbd/fence_view.h"

#define REQUEST_MAX  16384
#define OWN_PATH_MAX 3072

static struct {
	const char *verb;
	struct fence_question question;
	struct deadline deadline;
	struct fence_view view;
	struct fence_names names;
	bool behind;
	char why[512];
} request;

/* Runs a tool. 0, or -errno and the reason. `ret_text` gets its whole output, or is NULL. */
static int run_program(const char *argv[], char **ret_text, size_t *ret_size)
{
	struct pacemaker_call call = { .argv = argv };
	int r = pacemaker_run(&call, &request.deadline, ret_text);

	if (ret_size)
		*ret_size = call.size;
	if (r != PACEMAKER_DONE)
		snprintf(request.why, sizeof(request.why), "%s", call.why);
	return r > 0 ? -EIO : r;
}

/*
 * Reads when the peer was fenced; without a history that is not proven. A promotion waits for this,
 * so it is asked only when the verdict depends on it: the peer is down, and the constraint in
 * place. A node that may be behind needs to know before that, and so does one whose peer is on its
 * way back.
 */
static void read_history(void)
{
	bool down = request.view.state == PEER_DOWN &&
		    (request.behind || request.view.ban == BAN_PEER || request.view.ban == BAN_US);
	const char *argv[] = { PACEMAKER_FENCINGS(request.view.peer), NULL };
	auto_free char *text = NULL;
	size_t size;

	if (request.view.stonith && *request.view.peer &&
		(down || request.view.state == PEER_BACK) && run_program(argv, &text, &size) == 0)
		request.view.fenced = fence_history_read(text, size, request.view.peer);
}

/* True from the peer's shutdown or fencing until it has joined again. */
static bool is_peer_down(void)
{
	return request.view.state == PEER_DOWN || request.view.state == PEER_BACK;
}

/*
 * A constraint against a peer that does not answer lets this node write alone, so the other nodes
 * must have it. A node that was cut off while it placed the constraint has the only copy, and its
 * CIB still claims quorum. Once the token has been round again, all members have what was sent
 * before. Against a peer that is not fenced yet the same check comes before the constraint, too:
 * the peer may be the one with quorum. A removal is confirmed as well, because the handler records
 * it and does not try again. A CIB in a file needs no corosync.
 */
static void confirm_quorum(void)
{
	const char *const fields[] = { "round", NULL };
	struct fence_view *view = &request.view;
	bool is_outvoted = view->state == PEER_LOST && view->majority;
	bool is_removal = strcmp(request.verb, "remove") == 0;
	struct answer answer;
	int r;

	if (!view->quorate ||
		!(is_outvoted || is_removal || (is_peer_down() && view->ban == BAN_PEER)))
		return;
	r = helper_ask("quorum", fields, NULL, &request.deadline, &answer);
	if (r != -ENOTCONN || !getenv("CIB_file"))
		view->quorate = r == 0 && strcmp(answer.text, "yes") == 0;
}

static int read_view(void)
{
	const char *argv[] = { PACEMAKER_CIB, NULL };
	auto_free char *text = NULL;
	const char *why = NULL;
	size_t size;
	int r = run_program(argv, &text, &size);

	if (r == -EIO) {
		char said[sizeof(request.why)];

		memcpy(said, request.why, sizeof(said));
		snprintf(request.why, sizeof(request.why),
			"pacemaker does not answer here (%.400s)", said);
		return -ENOTCONN;
	}
	if (r < 0)
		return r;
	if (fence_view_read(text, size, &request.question, &request.view, &request.names, &why) !=
		FOUND_ALL) {
		snprintf(request.why, sizeof(request.why), "%s", why);
		return -ENOENT;
	}
	return 0;
}

/* XPath's condition for an expression that lets a node through, by its name or its value. */
static void match_node(char *text, size_t size, const char *name, const char *value)
{
	snprintf(text, size,
		"[@operation='ne' and ((@attribute='#uname' and @value='%s') or (@attribute='%s' "
		"and @value='%s'))]",
		name, request.names.attribute, value);
}

/* The XPath of `part` of the constraint ("": all of it), if it lets this node be promoted. */
static void write_own_path(char path[OWN_PATH_MAX], const char *part)
{
	char match[768];

	match_node(match, sizeof(match), request.names.node, request.names.node_value);
	snprintf(path, OWN_PATH_MAX,
		"//constraints/rsc_location[@id='%s' and @rsc='%s' and rule/expression%s]%s",
		request.view.constraint, request.view.clone, match, part);
}

/* Deletes that part of the constraint. The cluster checks and deletes in one step. */
static int delete_own(const char *part)
{
	char path[OWN_PATH_MAX];

	write_own_path(path, part);
	return run_program(
		(const char *[]){ "cibadmin", "--delete", "--xpath", path, NULL }, NULL, NULL);
}

/*
 * Where a quorum device votes, nobody else may have this part's configuration. A peer that was cut
 * off may have placed a constraint of its own in its last moment, and when both are back the one
 * with more changes counts. So who goes on without a peer that is down makes one more.
 * That comes first, because Pacemaker saves the epoch only with a change of the configuration.
 */
static int create_constraint(void)
{
	auto_free char *text = fence_constraint_write(&request.view, &request.names);
	const char *argv[] = { "cibadmin", "--create", "--scope", "constraints", "--xml-text", text,
		NULL };

	if (!text)
		return -ENOMEM;
	if (is_peer_down() && !request.view.majority)
		run_program((const char *[]){ "cibadmin", "--bump", NULL }, NULL, NULL);
	return run_program(argv, NULL, NULL);
}

/* Deletes the exception that lets the peer be promoted, unless it is this node's as well. */
static int exclude_peer(void)
{
	const struct fence_names *names = &request.names;
	bool shared = strcasecmp(names->peer_value, names->node_value) == 0;
	char part[1024], match[768];

	match_node(match, sizeof(match), request.view.peer, shared ? "" : names->peer_value);
	snprintf(part, sizeof(part), "/rule/expression%s", match);
	return delete_own(part);
}

/* Deletes a constraint that does not let this node through, and creates its own. */
static int replace_constraint(void)
{
	char path[OWN_PATH_MAX], match[768];
	int r;

	match_node(match, sizeof(match), request.names.node, request.names.node_value);
	snprintf(path, sizeof(path),
		"//constraints/rsc_location[@id='%s' and @rsc='%s' and not(rule/expression%s)]",
		request.view.constraint, request.view.clone, match);
	r = run_program(
		(const char *[]){ "cibadmin", "--delete", "--xpath", path, NULL }, NULL, NULL);
	return r < 0 ? r : create_constraint();
}

/* Succeeds if the constraint excludes the peer afterwards, whoever placed it. */
static int place_constraint(void)
{
	int r = 0, read;

	if (request.view.ban == BAN_NONE)
		r = create_constraint();
	else if (request.view.ban == BAN_US && strcmp(request.verb, "replace") == 0)
		r = replace_constraint();
	else if (request.view.ban == BAN_OTHER)
		r = exclude_peer();
	read = read_view();
	if (read < 0)
		return read;
	if (request.view.ban == BAN_PEER)
		return 0;
	return r < 0 ? r : -EEXIST;
}

/* Lets the nodes through that are shut out, if this node still is let through itself. */
static int admit_nodes(void)
{
	const char *argv[] = { "cibadmin", "--modify", "--xpath", NULL, "--xml-text", NULL, NULL };
	bool ours = request.view.ban == BAN_PEER || request.view.ban == BAN_OTHER;
	auto_free char *text = NULL;
	char path[OWN_PATH_MAX];
	int r = 0, read;

	if (ours && *request.names.shut_out) {
		text = fence_addition_write(&request.view, &request.names);
		write_own_path(path, "/rule");
		argv[3] = path;
		argv[5] = text;
		r = text ? run_program(argv, NULL, NULL) : -ENOMEM;
	}
	read = read_view();
	if (read < 0)
		return read;
	if (request.view.ban == BAN_US || request.view.ban == BAN_STRANGE)
		return -EEXIST;
	if (!*request.names.shut_out)
		return 0;
	return r < 0 ? r : -EIO;
}

static int remove_constraint(void)
{
	int r = 0, read;

	if (request.view.ban == BAN_PEER || request.view.ban == BAN_OTHER)
		r = delete_own("");
	read = read_view();
	if (read < 0)
		return read;
	if (request.view.ban == BAN_NONE)
		return 0;
	return r < 0 ? r : -EEXIST;
}

static bool is_good_or_empty(const char *name)
{
	return !*name || drbd_name_is_good(name);
}

static int read_request(const char *fields[HELPER_FIELDS])
{
	struct fence_question question = { .resource = fields[1],
		.node = fields[2],
		.peer = fields[3],
		.allowed = fields[4],
		.one_peer = strcmp(fields[6], "1") == 0,
		.clone = fields[7],
		.prefix = fields[8],
		.attribute = fields[9],
		.others = fields[10],
		.client = strcmp(fields[11], "1") == 0 };
	long ms;

	if (!drbd_name_is_good(question.resource) || !drbd_name_is_good(question.node) ||
		!is_good_or_empty(question.peer) || !is_good_or_empty(question.clone) ||
		!is_good_or_empty(question.prefix) || !is_good_or_empty(question.attribute) ||
		value_integer(fields[5], &ms) < 0 || ms <= 0)
		return -EPROTO;
	request.verb = fields[0];
	request.behind = strcmp(fields[12], "1") == 0;
	request.question = question;
	request.deadline = deadline_in(ms);
	return 0;
}

int main(void)
{
	char buffer[REQUEST_MAX], text[2048];
	const char *fields[HELPER_FIELDS];
	int r;

	if (helper_request(buffer, sizeof(buffer), fields) < 0 || read_request(fields) < 0)
		return helper_answer(EPROTO, "the request is malformed");
	r = read_view();
	if (r == 0 && strcmp(request.verb, "look") != 0 && !request.view.quorate) {
		snprintf(request.why, sizeof(request.why), "this partition is not quorate");
		r = -EAGAIN;
	}
	if (r == 0 && (strcmp(request.verb, "place") == 0 || strcmp(request.verb, "replace") == 0))
		r = place_constraint();
	else if (r == 0 && strcmp(request.verb, "admit") == 0)
		r = admit_nodes();
	else if (r == 0 && strcmp(request.verb, "remove") == 0)
		r = remove_constraint();
	if (r == -EEXIST)
		return helper_answer(EEXIST, "the constraint '%s' there is not this node's",
			request.view.constraint);
	if (r < 0)
		return helper_answer(-r, "%s", *request.why ? request.why : strerror(-r));
	confirm_quorum();
	read_history();
	fence_view_format(&request.view, text, sizeof(text));
	return helper_answer(0, "%s", text);
}
