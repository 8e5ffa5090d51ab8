/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reads a VM from the cluster and its hosts. */
#ifndef RELEVO_GUEST_READ_H
#define RELEVO_GUEST_READ_H

#include "base/deadline.h"
#include "cli/message.h"
#include "guest/guest.h"

/*
 * Reads a VM, and reports a failure. It also succeeds if only parts of the VM remain. The caller
 * calls guest_free().
 */
enum exit_code guest_read(struct guest *ret, const char *name, const struct deadline *deadline);
void guest_free(struct guest *guest);

/*
 * The same for a VM that will be created on two hosts. These are `hosts` ("a,b"); or else the hosts
 * that may run the VM `like`; or else the hosts with libvirt that may run any VM. `hosts` and
 * `like` may be NULL.
 */
enum exit_code guest_read_new(struct guest *ret, const char *name, const char *like,
	const char *hosts, const struct deadline *deadline);

/* Reads only what the cluster knows of a VM. This also works while one of its hosts is down. */
enum exit_code guest_locate(struct guest *ret, const char *name, const struct deadline *deadline);

#endif
