/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The configuration of this node's sbd daemon (sbd(8)): variables of the environment or else of
 * /etc/default/sbd or /etc/sysconfig/sbd. systemd gives them to sbd (EnvironmentFile=), so a file
 * is read as systemd reads it, and a value as sbd does.
 */
#ifndef RELEVO_SBD_CONFIG_H
#define RELEVO_SBD_CONFIG_H

#include <stdbool.h>
#include <stddef.h>

/* Copies SBD_DEVICE to `text`, and returns it. NULL if there is none, or if it is too long. */
const char *sbd_config_devices(char *text, size_t size);

/*
 * True if sbd heeds pacemaker, unless SBD_PACEMAKER says no: its default. Such an sbd lets a node
 * live that cannot read its disks, as long as its cluster is well.
 */
bool sbd_config_heeds_pacemaker(void);

/* Seconds after which the watchdog resets a node that has no disks; 0: there is no configuration.
 */
long sbd_config_watchdog(void);

/* Seconds for which an sbd without disks delays its start. */
long sbd_config_start_delay(void);

/* The node whose state sbd watches: -n in SBD_OPTS, or else the host's name. */
void sbd_config_node(char *name, size_t size);

/* True if sbd is told to use no watchdog. */
bool sbd_config_lacks_watchdog(void);

/* Seconds for which sbd waits for a disk that does not answer (-I in SBD_OPTS). */
long sbd_config_disk_timeout(void);

/*
 * The file whose first line sbd does not get, as it begins with a byte-order mark before a name; or
 * NULL.
 */
const char *sbd_config_marked(void);

/* The last value of a variable in the text of such a file; NULL if it is empty or too long. Pure.
 */
const char *sbd_config_parse(const char *file, const char *name, char *text, size_t size);

#endif
