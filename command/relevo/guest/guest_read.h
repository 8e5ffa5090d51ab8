/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reads a VM from the cluster and its hosts. */
#ifndef RELEVO_GUEST_READ_H
#define RELEVO_GUEST_READ_H

#include "base/deadline.h"
#include "cli/message.h"
#include "guest/guest.h"

/*
 * Reads all of it, for guest_free(). EXIT_OK, also if there is no such guest any more but a part
 * of it; or what was told.
 */
enum exit_code guest_read(struct guest *ret, const char *name, const struct deadline *deadline);
void guest_free(struct guest *guest);

/*
 * The same for a guest that is to be made on two hosts: those in `hosts` ("a,b"), else those that
 * may run the guest `like`, else those that may run any (NULL for either) and have libvirt.
 */
enum exit_code guest_read_new(struct guest *ret, const char *name, const char *like,
	const char *hosts, const struct deadline *deadline);

#endif
