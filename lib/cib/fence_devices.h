/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The fence devices in the configuration, and which nodes they are for. Names are read and compared
 * as pacemaker's fencer does it. fence_forecast.h tells whether a node can be fenced. Pure.
 */
#ifndef RELEVO_FENCE_DEVICES_H
#define RELEVO_FENCE_DEVICES_H

#include <libxml/tree.h>
#include <stdbool.h>

/* A node attribute: when relevo drill cut last saw a fence device switch the node off. */
#define FENCE_DEVICE_TESTED "relevo-fence-device-tested"

/* The first device (NULL), or the one after `last`, also a stopped one; NULL at the end. */
const xmlNode *fence_device_next(const xmlNode *cib, const xmlNode *last);

/* The same among the devices for which fence_device_is_for() is true. */
const xmlNode *fence_device_next_for(const xmlNode *cib, const char *node, const xmlNode *last);

/* True for a device that is stopped: the fencer does not know it. */
bool fence_device_is_stopped(const xmlNode *device);

/* The last port that pcmk_host_map has for the node, for free(); or NULL. */
char *fence_device_port(const xmlNode *device, const char *node);

/* The same for the text of a map. Without a `cib`, it is read as before Pacemaker 3.0.2. */
char *fence_map_port(const xmlNode *cib, const char *map, const char *node);

/* True if the agent switches only the nodes in a list of its own, and that lacks the node. */
bool fence_agent_refuses(const xmlNode *device, const char *node);

/* True if pcmk_host_list or pcmk_host_map has the node. */
bool fence_device_lists(const xmlNode *device, const char *node);

/* True if a device is for a node: it names it, or leaves that to an agent that may know it. */
bool fence_device_is_for(const xmlNode *device, const char *node);

/* What pacemaker reads of a time, in whole seconds: "5", "5s" or "PT5S". */
long fence_seconds(const char *text);

/* The device's pcmk_delay_base for a node, in seconds. */
long fence_device_base_delay(const xmlNode *device, const char *node);

/* True if the cluster expects diskless sbd on the node. */
bool fence_runs_watchdog(const xmlNode *cib, const char *node);

/* True if Pacemaker may take the node for fenced because it has waited for its watchdog. */
bool fence_has_watchdog(const xmlNode *cib, const char *node);

/* The crm_feature_set of releases in which the fencer has changed. */
#define PACEMAKER_2_1_6 "3.17.4"
#define PACEMAKER_2_1_8 "3.19.5"
bool fence_is_pacemaker_since(const xmlNode *cib, const char *feature_set);

/* pcmk_ACTION_timeout in ms; 0: not set. Before 2.1.8 the unit is ignored: "2min" is 2 s. */
long fence_device_timeout(const xmlNode *device, const char *action);

/* priority-fencing-delay in seconds; 0 also if no priority can favour one node over another. */
long fence_priority_delay(const xmlNode *cib);

/* As fence_device_is_for(), but false for a device that fences only guests. */
bool fence_device_is_for_host(const xmlNode *device, const char *node);

/* True if its agent is one of relevo's. */
bool fence_device_is_own(const xmlNode *device);

/* True if a fence device writes poison pills, which needs sbd with disks. */
bool fence_uses_pills(const xmlNode *cib);

/* True if the cluster has watchdog fencing by an sbd without disks. */
bool fence_is_diskless(const xmlNode *cib);

#endif
