/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The quorum that Corosync has last reported, which is what Pacemaker and sbd believe. */
#ifndef RELEVO_QUORUM_WATCH_H
#define RELEVO_QUORUM_WATCH_H

#include <corosync/quorum.h>
#include <stdbool.h>

struct quorum_watch {
	quorum_handle_t handle;
	bool quorate;
};

/* False if Corosync does not run. `watch` must stay in place until it is closed, in either case. */
bool quorum_watch_open(struct quorum_watch *watch);
void quorum_watch_close(struct quorum_watch *watch);

/* Waits for a report or a signal, at most `ms`. False if Corosync has stopped. */
bool quorum_watch_wait(struct quorum_watch *watch, int ms);

#endif
