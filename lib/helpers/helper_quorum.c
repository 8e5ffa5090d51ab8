// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * quorum: asks corosync (libquorum) whether this node's partition is quorate. The answer is "yes"
 * or "no". A node that was cut off says "yes" until its token is overdue; with the request "round"
 * it answers only when the token has been round the ring, or there is a new ring.
 */
#include <corosync/cpg.h>
#include <corosync/quorum.h>
#include <errno.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>

#include "base/helper.h"

#define GROUP    "relevo-round"
#define PAUSE_MS 5 /* while corosync makes a new ring */

static bool is_member;

/* The errno value for an error of corosync; ENOTCONN if it does not run here. */
static int error_of(cs_error_t error)
{
	switch (error) {
	case CS_ERR_LIBRARY:
	case CS_ERR_NOT_EXIST:
	case CS_ERR_BAD_HANDLE:
		return ENOTCONN;
	case CS_ERR_ACCESS:
		return EACCES;
	case CS_ERR_TRY_AGAIN:
		return EAGAIN;
	default:
		return EIO;
	}
}

static void note_members(cpg_handle_t handle, const struct cpg_name *group,
	const struct cpg_address *members, size_t count, const struct cpg_address *left,
	size_t left_count, const struct cpg_address *joined, size_t joined_count)
{
	(void)handle, (void)group, (void)members, (void)count, (void)left, (void)left_count;
	for (size_t i = 0; i < joined_count; i++)
		is_member |= joined[i].pid == (uint32_t)getpid();
}

/* Joining a group is a message, which leaves only with the token. Who asks has the deadline. */
static cs_error_t await_token(void)
{
	const struct cpg_name group = { .length = sizeof(GROUP) - 1, .value = GROUP };
	cpg_callbacks_t callbacks = { .cpg_confchg_fn = note_members };
	cpg_handle_t handle;
	cs_error_t error;

	while ((error = cpg_initialize(&handle, &callbacks)) == CS_ERR_TRY_AGAIN)
		poll(NULL, 0, PAUSE_MS);
	if (error != CS_OK)
		return error;
	while ((error = cpg_join(handle, &group)) == CS_ERR_TRY_AGAIN)
		poll(NULL, 0, PAUSE_MS);
	while (error == CS_OK && !is_member)
		error = cpg_dispatch(handle, CS_DISPATCH_ONE);
	cpg_finalize(handle);
	return error;
}

static int answer_quorum(void)
{
	quorum_callbacks_t callbacks = { 0 };
	quorum_handle_t handle;
	uint32_t type = 0;
	int quorate = 0;
	cs_error_t error = quorum_initialize(&handle, &callbacks, &type);

	if (error != CS_OK)
		return helper_answer(error_of(error), "cannot query corosync: error %d", error);
	error = quorum_getquorate(handle, &quorate);
	quorum_finalize(handle);
	if (error != CS_OK)
		return helper_answer(error_of(error), "corosync does not answer: error %d", error);
	if (type != QUORUM_SET)
		return helper_answer(ENODATA, "corosync has no quorum provider");
	return helper_answer(0, "%s", quorate ? "yes" : "no");
}

int main(void)
{
	const char *fields[HELPER_FIELDS];
	char request[32];
	cs_error_t error;

	if (helper_request(request, sizeof(request), fields) < 0)
		return helper_answer(EPROTO, "the request is malformed");
	error = strcmp(fields[0], "round") == 0 ? await_token() : CS_OK;
	if (error != CS_OK)
		return helper_answer(error_of(error), "cannot query corosync: error %d", error);
	return answer_quorum();
}
