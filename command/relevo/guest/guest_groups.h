/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Volume groups that several hosts share, as on a SAN. Each host keeps its own mapping of an active
 * volume, which is wrong after another host has resized or removed the volume.
 */
#ifndef RELEVO_GUEST_GROUPS_H
#define RELEVO_GUEST_GROUPS_H

#include "cli/message.h"
#include "guest/guest.h"
#include "remote/host_facts.h"

/*
 * Another host that sees the same volume group, or NULL if the group is local. The first call may
 * query the cluster nodes that do not run the VM.
 */
const char *guest_find_group_sharer(
	const struct guest *guest, const struct host_facts *host, const char *group);

/* Refuses a shared group. `action` is what cannot be done there, such as "grow '/dev/san/g1'". */
enum exit_code guest_check_group_local(const struct guest *guest, const struct host_facts *host,
	const char *group, const char *action, const char *hint);

#endif
