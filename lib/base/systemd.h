/* SPDX-License-Identifier: GPL-2.0-or-later */
/* How a daemon reports its state to systemd (sd_notify(3)). */
#ifndef RELEVO_SYSTEMD_H
#define RELEVO_SYSTEMD_H

/* Sends a message such as "READY=1". 0, also if no systemd listens, or -errno. */
int notify_send(const char *text);

/* How often, in ms, systemd needs "WATCHDOG=1": half of its timeout. 0 if it has none. */
long notify_watchdog(void);

#endif
