/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Connects the network cards of a new VM to the hosts' bridges. --bridge is a list of items. An
 * item NETWORK:BRIDGE is for the cards in that network of the source, and a plain BRIDGE for the
 * others.
 */
#ifndef RELEVO_ADD_NETWORKS_H
#define RELEVO_ADD_NETWORKS_H

#include "cli/common.h"
#include "verbs/add/add_context.h"

/* For a definition that relevo generates: sets `bridge` to that of --bridge, or chooses one. */
enum exit_code add_choose_bridge(struct add *add);

/*
 * Connects the card of such a definition, or replaces it by those of the package. Without --bridge,
 * only the first network of a package gets a bridge, and the cards in any other are unplugged.
 */
void add_write_nics(struct add *add, xmlNode *devices);

/* Applies --bridge to the cards of an existing definition. */
enum exit_code add_move_nics(struct add *add, xmlNode *devices);

/* Sets `networks`, and warns if --address belongs to another one. */
void add_list_networks(struct add *add, const xmlNode *domain);

#endif
