/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The quorum section of corosync.conf: what watchdog fencing needs there, and how qnetd chooses
 * between the sites. Pure. Functions that return the text treat it as those of corosync_conf.h do.
 */
#ifndef RELEVO_QUORUM_SETTINGS_H
#define RELEVO_QUORUM_SETTINGS_H

#include <stdbool.h>

#include "cluster/fencing/cluster_timeouts.h"

/*
 * True if quorum lets one host survive the loss of another under diskless sbd. With two_node, sbd
 * resets the survivor; two hosts without it lose quorum.
 */
bool watchdog_suits_quorum(const char *conf);

/* True for two nodes with qnetd and ffsplit: these need wait_for_all and relevo-quorumd. */
bool watchdog_needs_quorumd(const char *conf);
bool watchdog_waits_for_all(const char *conf);

/* True for a pair without a third vote. two_node implies wait_for_all (votequorum(5)). */
bool quorum_is_two_node(const char *conf);

/* Adds or removes all that diskless sbd needs. */
char *watchdog_add_to_corosync(char *conf, const struct cluster_timeouts *timeouts);
char *watchdog_remove_from_corosync(char *conf);

/* Lets qnetd prefer the site that runs the VMs, unless the device has heuristics already. */
char *quorum_prefer_active_site(char *conf);

#endif
