/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Finds the disks, DRBD resources and volumes of a VM, and queries its state. Pure. */
#ifndef RELEVO_GUEST_PARTS_H
#define RELEVO_GUEST_PARTS_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "guest/guest.h"
#include "remote/host_facts.h"

/* The pure part: finds disks and mirrors in what was read. */
void guest_find_parts(struct guest *guest);

/* The primitive of the cluster that starts a mirror, or NULL. */
const xmlNode *guest_mirror_primitive(const struct guest *guest, const char *mirror);

/* LVM's tag for its volumes, for free(); and whether a volume (NULL: none) has it with this end. */
char *guest_tag(const char *name);
bool guest_has_tag(const struct guest *guest, const struct host_volume *volume, const char *end);

/*
 * The disk that is being added (GUEST_COMES) or removed (GUEST_GOES) with this volume, by its tag;
 * for free(), or NULL.
 */
char *guest_disk_under_way(
	const struct guest *guest, const struct host_volume *volume, const char *end);

/* True if a call of relevo add was cut off: what libvirt has of that name is not to go with it. */
bool guest_is_unfinished(const struct guest *guest);

/* True if a volume on the host of this number belongs to the guest. */
bool guest_has_volume(const struct guest *guest, int host, const struct host_volume *volume);

/* The number of a host by its name, or -1. */
int guest_host_number(const struct guest *guest, const char *host);

/* libvirt's XML of the running guest, for free(); NULL: it does not run. */
char *guest_running(const struct guest *guest);

/* The disk that the guest calls so, or NULL. */
const struct guest_disk *guest_find_disk(const struct guest *guest, const char *name);

/* The bytes that the running guest sees, as `virsh domblkinfo --all` lists them; 0: not known. */
long long guest_disk_size(const struct guest *guest, const struct guest_disk *disk);

/* True for a file that was made for this guest by its name, "g5-vdb.raw". */
bool guest_is_own(const struct guest *guest, const char *path);

/* Why a mirror's data is not good on all hosts that have a part of it, or NULL. */
const char *guest_mirror_trouble(const struct guest *guest, const char *mirror);

/* True if the guest's file is the same on all hosts. */
bool guest_has_one_file(const struct guest *guest);

/* What libvirt does with the guest on a host, "Backup"; "" for nothing. */
const char *guest_job(const struct guest *guest, int host);

/* True if the host has this bridge. */
bool guest_has_bridge(const struct guest *guest, int host, const char *name);

/* True if libvirt on that host has a definition of it. */
bool guest_is_defined(const struct guest *guest, int host);

/* The <volume> whose DRBD device is `path` on any of the VM's hosts, or NULL. */
const xmlNode *guest_find_drbd_volume(const struct guest *guest, const char *path);

#endif
