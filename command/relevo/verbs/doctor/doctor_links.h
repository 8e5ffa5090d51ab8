/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Inspects the interfaces of virtual IPs and Corosync's links. */
#ifndef RELEVO_DOCTOR_LINKS_H
#define RELEVO_DOCTOR_LINKS_H

#include "cli/common.h"
#include "verbs/doctor/doctor_facts.h"

/*
 * Fills `ret` but for its resource. `nic` is "eth0" or "eth0:label", or "": then it is the one that
 * has the address's network. False if there is none, or if the kernel does not answer.
 */
bool doctor_look_up_link(
	const char *nic, const char *ip, const struct deadline *deadline, struct doctor_link *ret);

/* True if the address depends on a resource that creates an interface. */
bool doctor_makes_link(const xmlNode *cib, const xmlNode *address);

/*
 * Adds the state of Corosync's links to the other nodes: their path MTU, which knet probes
 * continuously, and whether they are encrypted.
 */
void doctor_gather_paths(struct doctor_facts *facts, const struct deadline *deadline);

#endif
