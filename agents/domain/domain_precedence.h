/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Pacemaker begins starts in the order of their priority, but a host with many cores then runs all
 * of them at once. So a start that no other precedes gets a lower nice value. The agent cannot use
 * the priority itself, because Pacemaker does not pass it on.
 */
#ifndef RELEVO_DOMAIN_PRECEDENCE_H
#define RELEVO_DOMAIN_PRECEDENCE_H

void domain_precedence_claim(void);

/* Restores the nice value, before a process is started that outlives the action. */
void domain_precedence_end(void);

#endif
