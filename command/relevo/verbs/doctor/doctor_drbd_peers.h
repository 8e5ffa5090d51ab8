/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Whether the fence-peer handler can tell which cluster node a DRBD peer is. */
#ifndef RELEVO_DOCTOR_DRBD_PEERS_H
#define RELEVO_DOCTOR_DRBD_PEERS_H

#include <libxml/tree.h>

#include "verbs/doctor/doctor_findings.h"

/* Reports the first peer in a <resource> of drbdadm dump-xml that the handler cannot identify. */
void report_unidentified_peer(struct doctor *doctor, const xmlNode *resource);

#endif
