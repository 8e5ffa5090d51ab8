/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A planned move, by migrate_to on the old node, migrate_from on the new one and stop on the old
 * one: the new node asks for the address, and the old one hears that and hides it (vip_leave.c). It
 * goes on serving its open connections, which the new node passes on to it (vip_pass.c). Each has a
 * background process for that, with a record.
 */
#ifndef RELEVO_VIP_LEAVE_H
#define RELEVO_VIP_LEAVE_H

#include <stdbool.h>

#include "base/deadline.h"
#include "base/state.h"
#include "net/link.h"
#include "net/netlink.h"
#include "net/prefix.h"
#include "vip_place.h"

/*
 * True if the address can move so on this link, and no other has it: else it moves as by stop and
 * start. One that `returns` may still be hidden on lo.
 */
bool vip_move_possible(struct netlink *netlink, const struct vip_place *place, bool returns);

/*
 * Reads what the record of either node has: the address, and its link, whose index is -1 if it is
 * gone, as 0 would be any. What else there is is in `state`. 1, 0 if there is no record, or -errno.
 */
int vip_move_read(
	const char *record, struct state *state, struct prefix *address, struct link *link);

/* For migrate_to: starts the process that waits for the question. 0 or -errno. */
int vip_leave_begin(
	const struct vip_place *place, const char *record, const struct deadline *deadline);

/* True if the address leaves this node, or has left it and still has connections here. */
bool vip_leave_noted(const char *record);

/*
 * For stop: hides the address if it is to leave and is not hidden yet, as the new node was not
 * heard, or will not come. 1, and how many connections are open; 0 if it does not leave, or without
 * time for them; or -errno.
 */
int vip_leave_stop(struct netlink *netlink, const char *record, int *ret_count);

/* Before the address comes back to this node: ends the process, and keeps what it did. 0, -errno.
 */
int vip_leave_return(const char *record);

/* After that: removes what hid the address, and if it has not `returned` its connections. */
int vip_leave_end(struct netlink *netlink, const char *record, bool returned);

/* Clears up if the process has died. */
void vip_leave_tend(const char *record);

#endif
