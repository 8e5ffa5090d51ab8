/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The bridges of a VM's hosts, Linux's and those of Open vSwitch, and the network cards on them.
 * A network is written as BRIDGE or BRIDGE.VLAN. A bridge that has the whole text as its name wins.
 */
#ifndef RELEVO_BRIDGES_H
#define RELEVO_BRIDGES_H

#include "cli/common.h"
#include "guest/guest.h"
#include "net/prefix.h"
#include "remote/plan.h"

/* The bridge, libvirt network or device of a card, with its port group and VLANs: "ovs0.42". */
const char *bridges_name_network(const xmlNode *nic);

/* True if the first host has a bridge of Open vSwitch with this name. */
bool bridges_is_switch(const struct guest *guest, const char *name);

/* The networks in which the hosts have an address of the same subnet as `address`. */
struct words bridges_find_address(const struct guest *guest, const struct prefix *address);

/*
 * The network of `address`, or else `usual` unless that is "", or else the only bridge that suits
 * VMs, unless the address belongs to an interface without a bridge. Reports why it returns NULL.
 */
const char *bridges_choose(
	const struct guest *guest, const struct prefix *address, const char *usual);

/*
 * Connects an <interface> to a network, or refuses one that cannot work on all hosts. The card
 * keeps its <vlan> unless the network has one. With NULL for `nic`, it only checks.
 */
enum exit_code bridges_connect(
	struct plan *plan, const struct guest *guest, xmlNode *nic, const char *network);

/* The same, but leaves a bridge that no host has, and a hook may create, to guest_check.h. */
enum exit_code bridges_move(
	struct plan *plan, const struct guest *guest, xmlNode *nic, const char *network);

#endif
