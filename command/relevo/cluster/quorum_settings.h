/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The quorum section of corosync.conf: what watchdog fencing needs there, and how qnetd chooses
 * between the sites. Pure. Functions that return the text treat it as those of corosync_conf.h do.
 */
#ifndef RELEVO_QUORUM_SETTINGS_H
#define RELEVO_QUORUM_SETTINGS_H

#include <stdbool.h>

#include "cluster/cluster_timeouts.h"

/*
 * True if quorum lets one host survive the loss of another under diskless sbd. With two_node, sbd
 * resets the survivor; two hosts without it lose quorum.
 */
bool watchdog_suits_quorum(const char *conf);

/* True for two nodes with qnetd and the algorithm ffsplit or lms. */
bool quorum_is_qnetd_pair(const char *conf);

/* True if a node that starts has no quorum until it has seen the other one. */
bool quorum_waits_for_all(const char *conf);

/* True for such a pair with lms and wait_for_all: its last node stays quorate without qnetd. */
bool quorum_keeps_last_node(const char *conf);

/* True for such a pair with ffsplit and wait_for_all, as releases before 0.21 have set it up. */
bool quorum_needs_quorumd(const char *conf);

/* Adds or removes all that diskless sbd needs. */
char *watchdog_add_to_corosync(char *conf, const struct cluster_timeouts *timeouts);
char *watchdog_remove_from_corosync(char *conf);

/* Undoes lms and wait_for_all, which suit only a pair. */
char *quorum_restore_ffsplit(char *conf);

/* Lets qnetd prefer the site that runs the VMs, unless the device has heuristics already. */
char *quorum_prefer_active_site(char *conf);

#endif
