/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Changes where Pacemaker runs a VM, and whether it migrates live. */
#ifndef RELEVO_CHANGE_PLACEMENT_H
#define RELEVO_CHANGE_PLACEMENT_H

#include "verbs/change/change_context.h"

bool change_is_placement(const struct change_request *request);

/* Plans all such requests as one edit of the CIB. Refuses if a VM would stop or restart. */
enum exit_code change_placement(
	struct change *change, const struct change_request requests[], int count);

#endif
