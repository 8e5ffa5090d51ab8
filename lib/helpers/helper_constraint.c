// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * constraint: places and removes the location constraint that keeps a mirror's lost peers from
 * being promoted, for mirror-fence-peer. The request has a verb, the resource, this node or
 * nothing, the peer or nothing, the nodes that may be promoted all the same, the ms that are left;
 * "1" if DRBD has no other peer; the clone's id, the prefix and the attribute of fence_view.h, or
 * nothing; the hosts of all other peers; "1" if the peer has no disk; an unused
 * field; and "1" for a look that has no time to wait for a batch. The answer
 * is what the cluster's configuration says after that (fence_view.h):
 * - look changes nothing.
 * - tidy is a look that also deletes the start preferences of an older release.
 * - place succeeds once the constraint excludes the peer.
 * - replace is the same for one that lets the peer alone be promoted: it is an old one.
 * - admit succeeds once it lets all those nodes through, or there is none.
 * - remove succeeds once there is no constraint.
 * They change the constraint only if it is still as they read it, and can be repeated. Without
 * quorum they fail: what is changed then is this part's own, and may win when the parts meet.
 *
 * Requests that wait at the same time are served as one batch (request_queue.h). They share
 * the reads; each change is made by itself.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/helper.h"
#include "base/value.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/constraint_lookup.h"
#include "cib/pacemaker.h"
#include "constraint/cib_change.h"
#include "constraint/constraint_change.h"
#include "constraint/request_queue.h"
#include "drbd/fence_view_xml.h"

#define NAME_MS     5000 /* for Pacemaker to tell this node's name */
#define LEADER_NICE (-5)

static struct queue_batch batch;
static struct constraint_request *requests; /* one for each text of the batch */
static struct deadline deadline;            /* of the leader */

/* A loop over the requests that have not failed. */
#define each_request(request)                                                                      \
	for (struct constraint_request *request = requests; request < requests + batch.count;      \
		request++)                                                                         \
		if (!request->error)

/* Tells the requests this node's name in the cluster. Without one, the host's name is used. */
static void read_node_name(void)
{
	static char name[256];
	bool asked = false;

	each_request (request) {
		if (!request->asks_name)
			continue;
		if (!asked && !pacemaker_own_name(
				      name, sizeof(name), deadline_within(&deadline, NAME_MS)))
			*name = '\0';
		asked = true;
		if (drbd_name_is_good(name))
			request->question.node = name;
	}
}

static int run_query(struct pacemaker_call *call, char **ret_text)
{
	return pacemaker_run(call, deadline_within(&deadline, CIB_TOOL_MS), ret_text);
}

/* Returns the CIB for xmlFreeDoc(), or NULL if all requests have failed. */
static xmlDoc *read_views(void)
{
	const char *argv[] = { PACEMAKER_CIB, NULL };
	struct pacemaker_call call = { .argv = argv };
	auto_free char *text = NULL;
	int r = run_query(&call, &text);
	xmlDoc *document = r == PACEMAKER_DONE ? xml_read_bare(text, call.size) : NULL;
	const xmlNode *cib = document ? xmlDocGetRootElement(document) : NULL;
	char away[CONSTRAINT_WHY_MAX];

	snprintf(away, sizeof(away), "pacemaker does not answer here (%.400s)", call.why);
	each_request (request) {
		const char *why = NULL;

		if (r > 0 || r == -EIO)
			constraint_fail(request, -ENOTCONN, away);
		else if (r < 0)
			constraint_fail(request, r, call.why);
		else if (fence_view_read_cib(cib, &request->question, &request->view,
				 &request->names, &why) != FOUND_ALL)
			constraint_fail(request, -ENOENT, why);
	}
	return document;
}

/* Carries out all verbs but look, and reads what has come of them. */
static void change_constraints(void)
{
	bool any = false;

	each_request (request) {
		if (request->verb != CONSTRAINT_LOOK && !request->view.quorate)
			constraint_fail(request, -EAGAIN, CIB_NO_QUORUM);
		else
			any |= request->verb != CONSTRAINT_LOOK;
	}
	if (!any)
		return;
	each_request (request)
		constraint_change(request, &deadline);
	xmlFreeDoc(read_views());
	each_request (request)
		request->error = constraint_check_result(request);
}

/* Releases 0.29 to 0.31 pinned VMs to a host during a failover, and may have left that behind. */
static void delete_start_preferences(const xmlNode *cib)
{
	static const char path[] = "//rsc_location[starts-with(@id,'" CONSTRAINT_EARLY_START "')]";
	const char *argv[] = { "cibadmin", "--delete-all", "--force", "--xpath", path, NULL };
	struct pacemaker_call call = { .argv = argv };
	bool is_wanted = false, exists = false;

	each_request (request)
		is_wanted |=
			request->tidies && request->view.quorate && request->view.ban != BAN_US;
	xml_each (location, xml_child(cib_configuration(cib), "constraints"), "rsc_location")
		exists |= strncmp(xml_get(location, "id"), CONSTRAINT_EARLY_START,
				  strlen(CONSTRAINT_EARLY_START)) == 0;
	if (is_wanted && exists)
		cib_change(&call, &deadline);
}

/*
 * A constraint against a peer that does not answer lets this node write alone, so the other nodes
 * must have it. A node that was cut off while it placed the constraint has the only copy, and its
 * CIB still claims quorum. Once the token has been round again, all members have what was sent
 * before. Against a peer that is not fenced yet the same check comes before the constraint, too:
 * the peer may be the one with quorum. A removal is confirmed as well, because the handler records
 * it and does not try again.
 */
static bool needs_token_round(const struct constraint_request *request)
{
	const struct fence_view *view = &request->view;
	bool is_outvoted = view->state == PEER_LOST && view->majority;

	return view->quorate && (is_outvoted || request->verb == CONSTRAINT_REMOVE ||
					(constraint_is_peer_down(view) && view->ban == BAN_PEER));
}

static void confirm_quorum(void)
{
	bool asked = false, quorate = false;

	each_request (request) {
		if (!needs_token_round(request))
			continue;
		quorate = asked ? quorate : cib_confirm_quorum(&deadline);
		asked = true;
		request->view.quorate = quorate;
	}
}

/*
 * A promotion waits for the fencing history, so it is read only when the verdict depends on it: the
 * peer is down, and the constraint in place; or the peer is on its way back.
 */
static bool needs_history(const struct constraint_request *request)
{
	const struct fence_view *view = &request->view;
	bool down = view->state == PEER_DOWN && (view->ban == BAN_PEER || view->ban == BAN_US);

	return view->stonith && *view->peer && (down || view->state == PEER_BACK);
}

/* When the peer was last fenced. Without a history that is not proven, and the result is 0. */
static long long read_fencing_time(const char *peer)
{
	const char *argv[] = { PACEMAKER_FENCINGS(peer), NULL };
	struct pacemaker_call call = { .argv = argv };
	auto_free char *text = NULL;

	if (run_query(&call, &text) != PACEMAKER_DONE)
		return 0;
	return fence_history_read(text, call.size, peer);
}

static void read_history(void)
{
	const struct fence_view *last = NULL;

	each_request (request) {
		struct fence_view *view = &request->view;

		if (!needs_history(request))
			continue;
		view->fenced = last && strcmp(last->peer, view->peer) == 0
				       ? last->fenced
				       : read_fencing_time(view->peer);
		last = view;
	}
}

static void serve(void)
{
	xmlDoc *document;

	read_node_name();
	document = read_views();
	if (document) {
		change_constraints();
		delete_start_preferences(xmlDocGetRootElement(document));
	}
	xmlFreeDoc(document);
	confirm_quorum();
	queue_release(&batch);
	read_history();
}

/* The answer line of helper.h. */
static void write_answer(struct constraint_request *request, char ret[QUEUE_TEXT_MAX])
{
	char text[8192];

	if (request->asks_name)
		snprintf(request->view.node, sizeof(request->view.node), "%s", request->names.node);
	if (request->error == -EEXIST)
		snprintf(text, sizeof(text), "the constraint '%s' there is not this node's",
			request->view.constraint);
	else if (request->error)
		snprintf(text, sizeof(text), "%s",
			*request->why ? request->why : strerror(-request->error));
	else
		fence_view_format(&request->view, text, sizeof(text));
	helper_format_answer(ret, QUEUE_TEXT_MAX, -request->error, text);
}

static bool is_good_or_empty(const char *name)
{
	return !*name || drbd_name_is_good(name);
}

static enum constraint_verb read_verb(const char *word)
{
	static const char *const verbs[] = { [CONSTRAINT_LOOK] = "look",
		[CONSTRAINT_PLACE] = "place",
		[CONSTRAINT_REPLACE] = "replace",
		[CONSTRAINT_ADMIT] = "admit",
		[CONSTRAINT_REMOVE] = "remove" };

	for (size_t i = 0; i < ARRAY_SIZE(verbs); i++)
		if (strcmp(word, verbs[i]) == 0)
			return (enum constraint_verb)i;
	return CONSTRAINT_LOOK;
}

/* `text` is cut into fields, to which the request points. */
static void read_request(char *text, struct constraint_request *ret)
{
	const char *fields[HELPER_FIELDS];
	int r = helper_split_request(text, fields);
	struct fence_question *question = &ret->question;

	*question = (struct fence_question){ .resource = fields[1],
		.node = *fields[2] ? fields[2] : ret->host,
		.peer = fields[3],
		.allowed = fields[4],
		.one_peer = strcmp(fields[6], "1") == 0,
		.clone = fields[7],
		.prefix = fields[8],
		.attribute = fields[9],
		.others = fields[10],
		.client = strcmp(fields[11], "1") == 0 };
	sscanf(question->allowed, "%127s", ret->host);
	ret->verb = read_verb(fields[0]);
	ret->tidies = strcmp(fields[0], "tidy") == 0;
	ret->asks_name = !*fields[2];
	ret->is_alone = ret->verb == CONSTRAINT_LOOK && strcmp(fields[13], "1") == 0;
	if (r < 0 || !drbd_name_is_good(question->resource) || !drbd_name_is_good(question->node) ||
		!is_good_or_empty(question->peer) || !is_good_or_empty(question->clone) ||
		!is_good_or_empty(question->prefix) || !is_good_or_empty(question->attribute) ||
		value_integer(fields[5], &ret->ms) < 0 || ret->ms <= 0)
		constraint_fail(ret, -EPROTO, "the request is malformed");
}

/* CIB_file, CIB_shadow and CIB_server redirect cibadmin. Such a helper must not answer others. */
static bool uses_other_cib(void)
{
	for (char **variable = environ; *variable; variable++)
		if (strncmp(*variable, "CIB_", 4) == 0)
			return true;
	return false;
}

/* Serves the batch, and returns the answer to the leader's own request. */
static void lead(char ret[QUEUE_TEXT_MAX])
{
	requests = calloc((size_t)batch.count, sizeof(*requests));
	if (!requests) {
		helper_format_answer(ret, QUEUE_TEXT_MAX, ENOMEM, strerror(ENOMEM));
		return;
	}
	for (int i = 0; i < batch.count; i++)
		read_request(batch.texts[i], &requests[i]);
	/* Many VMs may wait for this process, while their own starts compete for the CPUs. */
	setpriority(PRIO_PROCESS, 0, LEADER_NICE);
	serve();
	/* If the leader's time has cut a step short, the others try again with their own. */
	for (int i = 1; i < batch.count && deadline_left(&deadline) > 0; i++) {
		write_answer(&requests[i], ret);
		queue_answer(&batch, i, ret);
	}
	write_answer(&requests[0], ret);
}

int main(void)
{
	static char text[QUEUE_TEXT_MAX], copy[QUEUE_TEXT_MAX], answer[QUEUE_TEXT_MAX];
	static struct constraint_request own;
	int role = QUEUE_LEADER;

	helper_read_request(text, sizeof(text));
	read_request(strcpy(copy, text), &own);
	if (own.error)
		return helper_answer(-own.error, "%s", own.why);
	deadline = deadline_in(own.ms);
	if (own.is_alone || uses_other_cib())
		queue_skip(text, &batch);
	else
		role = queue_enter(text, &deadline, &batch, answer);
	if (role < 0)
		return helper_answer(-role, "pacemaker has not answered an earlier request yet");
	if (role == QUEUE_LEADER)
		lead(answer);
	return fputs(answer, stdout) < 0 || fflush(stdout) != 0;
}
