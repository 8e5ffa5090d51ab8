/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Inspects the interfaces of virtual IPs and Corosync's links. */
#ifndef RELEVO_DOCTOR_LINKS_H
#define RELEVO_DOCTOR_LINKS_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "base/deadline.h"
#include "verbs/doctor/doctor_facts.h"

/*
 * Fills `ret` but for its resource. `nic` is "eth0" or "eth0:label", or "": then it is the one that
 * has the address's network. False if there is none, or if the kernel does not answer.
 */
bool doctor_look_up_link(
	const char *nic, const char *ip, const struct deadline *deadline, struct doctor_link *ret);

/* True if the cluster makes an interface where it starts this address. */
bool doctor_makes_link(const xmlNode *cib, const xmlNode *address);

/*
 * Adds how packets get from this node to the others: how large they may be, which corosync's knet
 * tries out all the time, and whether they are encrypted.
 */
void doctor_gather_paths(struct doctor_facts *facts, const struct deadline *deadline);

#endif
