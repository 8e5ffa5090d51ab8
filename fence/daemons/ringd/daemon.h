/* SPDX-License-Identifier: GPL-2.0-or-later */
/* How ringd drops the privileges that it does not need. */
#ifndef RELEVO_DAEMON_H
#define RELEVO_DAEMON_H

#include <linux/capability.h>
#include <stdint.h>

/* A privilege is what root may do beyond other users (capabilities(7)). */
#define PRIVILEGE(capability) (UINT64_C(1) << (capability))

/*
 * Gives up all of them but `kept`, PRIVILEGE(CAP_NET_ADMIN) say, for this process and its children,
 * for good: it stays root's, and may open what is root's. 0 or -errno.
 */
int privilege_drop_but(uint64_t kept);

#endif
