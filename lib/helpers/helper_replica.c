// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * replica: answers the request of a DRBD peer (replica_request.h) for ringd, which must not wait
 * for DRBD. The fields are the request's number, the resource, and the ms that are left. The answer
 * is the reply's number.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "base/cleanup.h"
#include "base/helper.h"
#include "base/log.h"
#include "base/state.h"
#include "base/value.h"
#include "drbd/mirror_record.h"
#include "drbd/replica_proof.h"
#include "drbd/replica_trust.h"

#define SETTLE_MS 1000 /* for this node to reach a state that the peer has seen already */
#define PAUSE_MS  50

static struct mirror mirror;
static struct deadline deadline;

/* As mirror_look(), but waits a moment for a state. */
static int await_state(bool (*is_reached)(const struct drbd *drbd))
{
	struct deadline limit = deadline_slice(&deadline, SETTLE_MS);
	int r;

	while ((r = mirror_look(&mirror, false, &deadline)) == 1 && !is_reached(&mirror.drbd) &&
		deadline_left(&limit) > 0)
		deadline_pause(&limit, PAUSE_MS);
	return r;
}

static enum replica_reply confirm_sync(void)
{
	if (await_state(replica_is_in_sync) != 1 || !replica_is_in_sync(&mirror.drbd))
		return REPLY_NO;
	replica_proof_confirm(&mirror, &deadline);
	return REPLY_YES;
}

static enum replica_reply outdate(enum replica_request request)
{
	struct deadline now = deadline_in(0);
	char name[DRBD_NAME_MAX + 8];
	auto_close int lock = -1;
	enum replica_reply reply;
	int r = await_state(drbd_has_closed_connection);
	bool is_outdated;

	reply = r < 0 ? REPLY_SILENT : replica_judge_outdate(r ? &mirror.drbd : NULL, request);
	if (reply != REPLY_YES || r == 0)
		return reply;
	/* The handler of a local promotion holds this lock, and has locked DRBD. */
	snprintf(name, sizeof(name), "fence-%s", mirror.resource);
	lock = state_lock(name, &now);
	if (lock == -ETIMEDOUT || replica_proof_revoke(mirror.resource, &deadline) < 0)
		return REPLY_SILENT;
	is_outdated = drbd_has_closed_connection(&mirror.drbd) &&
		      mirror_outdate_volumes(&mirror, deadline_within_part(&deadline, 2)) == 0;
	/* Without the trust the replica is not promoted, unless its metadata allows that. */
	if (mirror_look(&mirror, false, &deadline) != 1 ||
		replica_judge_outdate(&mirror.drbd, REQUEST_OUTDATE) != REPLY_YES ||
		(request == REQUEST_YIELD && !is_outdated))
		return REPLY_SILENT;
	log_line(LOG_NOTICE, "lets the peer continue alone; the disk here is %s",
		drbd_disk_name(mirror.drbd.disk));
	return REPLY_YES;
}

int main(void)
{
	static char buffer[1024], guard[DRBD_NAME_MAX + 16];
	const char *fields[HELPER_FIELDS];
	struct mirror_record record;
	long request, ms;

	if (helper_request(buffer, sizeof(buffer), fields) < 0 ||
		value_integer(fields[0], &request) < 0 || request <= REQUEST_LOCATE ||
		request >= REQUEST_KINDS || !drbd_name_is_good(fields[1]) ||
		value_integer(fields[2], &ms) < 0 || ms <= 0)
		return helper_answer(EPROTO, "the request is malformed");
	log_open("replica", fields[1]);
	deadline = deadline_in(ms);
	snprintf(guard, sizeof(guard), "replica-%s.tool", fields[1]);
	mirror = (struct mirror){ .resource = fields[1], .guard = guard };
	if (mirror_read_version(&mirror) == 0 && mirror_is_9(&mirror))
		return helper_answer(0, "%d", REPLY_NO_SERVICE);
	mirror_record_find(&record, mirror.resource);
	mirror_record_give_minors(&record, &mirror);
	return helper_answer(0, "%d",
		request == REQUEST_SYNCED ? confirm_sync()
					  : outdate((enum replica_request)request));
}
