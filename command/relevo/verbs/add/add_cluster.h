/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The resources and constraints of a new VM. */
#ifndef RELEVO_ADD_CLUSTER_H
#define RELEVO_ADD_CLUSTER_H

#include "cli/message.h"
#include "verbs/add/add_context.h"

/*
 * Builds the CIB entries of the VM and its DRBD resource, and the constraints between them.
 * Refuses a name that the CIB already has.
 */
enum exit_code add_write_cluster(struct add *add);

/* Sets the model: the VM that --like names, or the first KVM VM on DRBD, or none. Refuses Xen. */
enum exit_code add_choose_model(struct add *add);

#endif
