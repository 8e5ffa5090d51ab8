/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Ends the constraint that keeps VMs on this host between the early promotion of their replicas and
 * their starts (start_preference.h).
 */
#ifndef RELEVO_DOMAIN_START_WATCH_H
#define RELEVO_DOMAIN_START_WATCH_H

/*
 * Waits until no VM needs the constraint: each has been promoted by its start, or its replica is
 * down, or the peer is no longer barred. Then has the constraint of `node` deleted. `resources`
 * names one DRBD resource of each VM, and ends with NULL.
 */
void domain_watch_starts(char *const resources[], const char *node);

#endif
