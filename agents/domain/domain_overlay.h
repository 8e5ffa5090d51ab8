/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * After an external snapshot a VM writes to an overlay that its definition does not name, so a
 * start from the definition would lose those writes. The same holds for any other file to which a
 * block job has moved a disk, so that counts as an overlay, too. While that lasts, monitor and stop
 * keep a record in the CIB (agent_record.h), and no node boots a VM that has the record.
 */
#ifndef RELEVO_DOMAIN_OVERLAY_H
#define RELEVO_DOMAIN_OVERLAY_H

#include "domain.h"
#include "ocf/resource_agent.h"

/*
 * True if the running guest writes to such an overlay; `why` says which. With `records`, the record
 * is written or deleted accordingly. An error leaves the record as it is, and fails no action.
 */
bool domain_overlay_check(struct domain *domain, const struct call *call, bool records);

/* Notes the disks of a guest that was just started, so that a later check sees any change. */
void domain_overlay_note_start(const struct domain *domain, const struct call *call);

/*
 * False and a reason if the resource's `records` include that of an overlay. Otherwise the state
 * called `name` notes the absence, which spares the first monitor its query.
 */
bool domain_overlay_allows_boot(struct domain *domain, const char *records, const char *name);

#endif
