/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Where resources run, according to the <cluster_status> of Pacemaker's scheduler. Pure. */
#ifndef RELEVO_RESOURCE_STATUS_H
#define RELEVO_RESOURCE_STATUS_H

#include "cli/common.h"
#include "cluster/node_set.h"

struct resource_places {
	/* Failed instances do not count in these. */
	node_set all;  /* every member runs there */
	node_set some; /* a member runs there */
	node_set promoted;
	/* Failed instances count in these, and starting instances do not. */
	node_set started, started_promoted;
};

/* The element with this id anywhere below `parent`, or NULL. */
const xmlNode *status_find_resource(const xmlNode *parent, const char *id);

/* The names of some nodes, "a b", for free(). */
char *status_format_nodes(const xmlNode *status, node_set nodes);

/* True if a resource in the element has a role such as Starting or Migrating. */
bool status_is_changing(const xmlNode *element);

/* The places of a primitive, group, clone or bundle; none for NULL. */
struct resource_places status_places(const xmlNode *status, const xmlNode *element);

/* Those of a primitive in the element, with its numbered copies. */
struct resource_places status_part_places(
	const xmlNode *status, const xmlNode *element, const char *primitive);

bool status_is_starting(const xmlNode *element);

/* False if the cluster leaves a member of a group alone, or all instances of a clone. */
bool status_is_managed(const xmlNode *element);

/* A node on which the primitive is active, also if it has failed there; "" if there is none. */
const char *status_active_node(const xmlNode *status, const char *primitive);

/* True if the primitive exists, is active nowhere, and the cluster will not start it by itself. */
bool status_stays_stopped(const xmlNode *status, const char *primitive);

#endif
