/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reads from a transition graph of Pacemaker which VMs on DRBD it starts on a node. Pure. */
#ifndef RELEVO_PLANNED_STARTS_H
#define RELEVO_PLANNED_STARTS_H

#include <stdbool.h>
#include <stddef.h>

/* Two texts with room for `size` bytes each. */
struct planned_starts {
	char *list;
	char *vms; /* the id of each listed VM, and a space */
	size_t size;
	bool (*accepts)(const char *vm); /* or NULL for all */
};

/*
 * Lists the resources of ocf:relevo:domain that have the parameter mirrors, and that the graph
 * starts on `node` without any other action than a monitor there. A VM that is stopped or migrated
 * first still runs somewhere, and is left out.
 *
 * Each VM has three fields in the list, each followed by a tab: the parameters mirrors, config and
 * firmware_store. A VM is left out if it does not fit, or if config or firmware_store has a tab or
 * a line end. The number of VMs, or -EBADMSG if the text is not a graph.
 */
int planned_starts_read(
	const char *graph, size_t graph_size, const char *node, struct planned_starts *ret);

#endif
