/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reads the definitions of VMs, and finds the devices below their disks. */
#ifndef RELEVO_DOCTOR_FILES_H
#define RELEVO_DOCTOR_FILES_H

#include <libxml/tree.h>
#include <stddef.h>

#include "base/deadline.h"
#include "verbs/doctor/doctor_facts.h"

/*
 * Reads a file in a child process, because its file system may hang. Returns 0, or -errno and the
 * reason in `why`.
 */
int doctor_read_file(const char *path, const struct deadline *deadline, size_t most, char **ret,
	size_t *ret_size, char *why, size_t why_size);

/*
 * Fills in a guest from its definition. Returns -errno after a timeout or without permission. A
 * missing or invalid file is not an error: it is recorded in `problem`.
 */
int doctor_read_guest(struct doctor_guest *guest, const struct deadline *deadline);

/* Fills in what the kernel says of the disks of all guests. */
void doctor_inspect_disks(struct doctor_guest *guests, int count, const struct deadline *deadline);

/* Adds the DRBD volumes to the identities of the disks, because their devices may be down. */
void doctor_name_drbd_disks(struct doctor_facts *facts);

/*
 * A Filesystem resource that `resource` depends on and that is not mounted here: the one that
 * contains `path`, or any if `path` is NULL. NULL if there is none.
 */
const xmlNode *doctor_find_unmounted(const xmlNode *cib, const xmlNode *resource, const char *path);

/* Finds the DRBD devices below disks on file systems that are not mounted here. */
void doctor_place_disks(struct doctor_guest *guest, const xmlNode *cib);

#endif
