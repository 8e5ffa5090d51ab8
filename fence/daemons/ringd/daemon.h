/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What a service does: it tells systemd how it is (sd_notify(3)), and drops what it needn't be. */
#ifndef RELEVO_DAEMON_H
#define RELEVO_DAEMON_H

#include <linux/capability.h>
#include <stdint.h>

/* Tells it, "READY=1" say. 0, also without a systemd that listens, or -errno. */
int notify_send(const char *text);

/* How often, in ms, systemd is to hear "WATCHDOG=1": half of what it waits. 0: it does not wait. */
long notify_watchdog(void);

/* A privilege is what root may do beyond other users (capabilities(7)). */
#define PRIVILEGE(capability) (UINT64_C(1) << (capability))

/*
 * Gives up all of them but `kept`, PRIVILEGE(CAP_NET_ADMIN) say, for this process and its children,
 * for good: it stays root's, and may open what is root's. 0 or -errno.
 */
int privilege_drop_but(uint64_t kept);

#endif
