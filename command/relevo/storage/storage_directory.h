/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Each disk is an image in a directory that the hosts share, as by NFS, or of the only host. */
#ifndef RELEVO_STORAGE_DIRECTORY_H
#define RELEVO_STORAGE_DIRECTORY_H

#include "storage/storage_kind.h"

extern const struct storage_kind storage_directory;

/* Those of the VM's hosts on which the directory is on a shared file system. */
enum exit_code storage_directory_hosts(
	struct words *ret, const struct guest *guest, const char *directory);

/* Deletes those images that are the VM's own: the disk `only`, or all. False if there is none. */
bool storage_directory_plan_removal(
	struct plan *plan, const struct guest *guest, const struct guest_disk *only);

#endif
