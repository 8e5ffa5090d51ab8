/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Which BMC, outlet or VM a fence device switches for a node. Pure. */
#ifndef RELEVO_FENCE_OUTLET_H
#define RELEVO_FENCE_OUTLET_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "net/redfish.h"

struct fence_call {
	const xmlNode *device;
	const char *node; /* the target */
};

/* False unless the device is a fence_bmc with a valid address. */
bool fence_find_redfish_origin(const xmlNode *device, char ret[REDFISH_ORIGIN_MAX]);

/* True only if the configuration shows that both calls switch the same machine. */
bool fence_calls_share_outlet(struct fence_call one, struct fence_call other);

#endif
