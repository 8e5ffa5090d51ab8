/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Keeps the consensus timeout of the local Corosync at the value of host_consensus_ms(). */
#ifndef RELEVO_CONSENSUS_H
#define RELEVO_CONSENSUS_H

#include <stdbool.h>

/*
 * Waits for Corosync, and follows it until it stops, or until `should_stop` is true and the
 * configured timeout is restored. It blocks while Corosync synchronises a membership.
 */
void consensus_follow(bool (*should_stop)(void));

#endif
