// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * stale: the ways in which a replica or a CIB falls behind without a failover: disk errors,
 * maintenance, a total power cut, and a configuration that is edited, lost or restored.
 */
#include "world.h"

static bool enter_standby(struct world *world, int i)
{
	if (world->node[i].standby || !is_member(world, i) || !is_quorate(world, i) ||
		world->moving || !stop_mirror(world, i))
		return false;
	world->node[i].standby = true;
	return true;
}

static bool leave_standby(struct world *world, int i)
{
	if (!world->node[i].standby)
		return false;
	world->node[i].standby = false;
	return true;
}

static bool stop_vm(struct world *world, int i)
{
	const struct node *node = &world->node[i];

	if (!is_member(world, i) || !node->guest || node->frozen || world->moving)
		return false;
	stop_guest(world, i);
	world->vm_stopped = true;
	return true;
}

static bool start_vm(struct world *world, int i)
{
	(void)i;
	if (!world->vm_stopped)
		return false;
	world->vm_stopped = false;
	return true;
}

/* Each host returns by the repair "power-back", so every order is tried. */
static bool cut_all_power(struct world *world, int i)
{
	if (world->node[0].off || world->node[1].off)
		return false;
	for (i = 0; i < 2; i++)
		stop_power(world, i);
	world->blackout = true;
	return true;
}

/* pacemaker-based accepts changes without quorum, and each one raises the epoch. */
static bool edit_alone(struct world *world, int i)
{
	struct node *node = &world->node[i];

	if (node->off || node->ring != RING_OUT)
		return false;
	node->cib.epoch += EPOCH_GAP + 1;
	return true;
}

static void erase_cib(struct world *world, struct cib *cib)
{
	world->cib.epoch++;
	world->third.epoch++;
	world->node[0].cib.epoch++;
	world->node[1].cib.epoch++;
	cib->epoch = cib->only = 0;
}

static bool lose_host_cib(struct world *world, int i)
{
	if (!world->node[i].off)
		return false;
	erase_cib(world, &world->node[i].cib);
	return true;
}

/* While a host is a member, the quorum node gets the CIB back from that host. */
static bool lose_third_cib(struct world *world, int i)
{
	(void)i;
	if (setup->qnetd || (!world->voteless && (is_member(world, 0) || is_member(world, 1))))
		return false;
	erase_cib(world, world->voteless ? &world->third : &world->cib);
	return true;
}

/* Of a configuration, the model has only the handler's constraint. */
static bool restore_configuration(struct world *world, int only)
{
	if (world->cib.only == only || (only && !(world->past_constraints & only)))
		return false;
	world->cib.only = (uint8_t)only;
	world->cib.epoch++;
	world->restored = true;
	return true;
}

static bool restore_without_constraint(struct world *world, int i)
{
	(void)i;
	return restore_configuration(world, 0);
}

static bool restore_with_constraint(struct world *world, int i)
{
	return restore_configuration(world, 1 + i);
}

const struct event stale_events[] = {
	{ "disk", "the disk of @ has an error, and DRBD detaches it", drbd_detach, .kind = FAULT },
	{ "attach", "the disk of @ works again, and a person attaches it", drbd_reattach,
		.kind = REPAIR },
	{ "standby", "a person puts @ in standby", enter_standby, .kind = FAULT },
	{ "unstandby", "@ returns from standby", leave_standby, .kind = REPAIR },
	{ "stop-vm", "a person stops the guest on @", stop_vm, .kind = FAULT },
	{ "start-vm", "a person has the guest started", start_vm, .kind = REPAIR, .common = true },
	{ "blackout", "both hosts lose their power", cut_all_power, .kind = FAULT, .common = true },
	{ 0 },
};

/* A restore has the kind REPAIR, so that it happens at any moment and is not counted. */
const struct event cib_events[] = {
	{ "edit", "a person edits the CIB on @, which has no quorum", edit_alone, .kind = FAULT },
	{ "cib-lost", "@ loses its CIB", lose_host_cib, .kind = FAULT },
	{ "cib-lost-c", "c loses its CIB", lose_third_cib, .kind = FAULT, .common = true },
	{ "restore", "an earlier configuration without a constraint is loaded",
		restore_without_constraint, .kind = REPAIR, .common = true },
	{ "restore-ban", "an earlier configuration with a constraint against ~ is loaded",
		restore_with_constraint, .kind = REPAIR },
	{ 0 },
};
