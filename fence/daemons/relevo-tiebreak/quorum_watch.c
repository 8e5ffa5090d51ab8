// SPDX-License-Identifier: GPL-2.0-or-later
/* quorum_watch: by notifications, because a question blocks while Corosync synchronises. */
#include "quorum_watch.h"

#include <poll.h>
#include <stddef.h>

static void note_quorum(
	quorum_handle_t handle, uint32_t quorate, uint64_t ring, uint32_t count, uint32_t *members)
{
	const void *watch = NULL;

	(void)ring, (void)count, (void)members;
	if (quorum_context_get(handle, &watch) == CS_OK && watch)
		((struct quorum_watch *)watch)->quorate = quorate;
}

bool quorum_watch_open(struct quorum_watch *watch)
{
	quorum_callbacks_t callbacks = { .quorum_notify_fn = note_quorum };
	uint32_t type;
	int quorate = 0;

	*watch = (struct quorum_watch){ 0 };
	if (quorum_initialize(&watch->handle, &callbacks, &type) != CS_OK) {
		watch->handle = 0;
		return false;
	}
	if (quorum_context_set(watch->handle, watch) != CS_OK ||
		quorum_trackstart(watch->handle, CS_TRACK_CHANGES) != CS_OK ||
		quorum_getquorate(watch->handle, &quorate) != CS_OK)
		return false;
	watch->quorate = quorate;
	return true;
}

void quorum_watch_close(struct quorum_watch *watch)
{
	if (watch->handle)
		quorum_finalize(watch->handle);
	watch->handle = 0;
}

bool quorum_watch_wait(struct quorum_watch *watch, int ms)
{
	struct pollfd changed = { .events = POLLIN };

	if (quorum_fd_get(watch->handle, &changed.fd) != CS_OK)
		return false;
	poll(&changed, 1, ms);
	return quorum_dispatch(watch->handle, CS_DISPATCH_ALL) == CS_OK;
}
