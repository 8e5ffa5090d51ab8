/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Tests a new fence device, and finds the protocol, the key and the system of a BMC. */
#ifndef RELEVO_JOIN_BMC_H
#define RELEVO_JOIN_BMC_H

#include "verbs/join/join_device.h"

/* The first node whose relevo is too old to have fence_bmc, or NULL. */
const char *join_bmc_find_old_node(const struct join *join);

/* True if a device in the CIB is bound to another machine than the host, by their UUIDs. */
bool join_bmc_is_foreign(const struct join *join, const xmlNode *device, const char *name);

/* May change the device's agent and add parameters. Reports a device that would not fence. */
enum exit_code join_bmc_test(const struct join *join, struct join_device *device);

/*
 * Removes an existing device's outdated parameters and failures. It is called before the update of
 * the devices, and again after it.
 */
void join_bmc_plan_cleanup(struct join *join, const struct join_device *device, bool is_updated);

#endif
