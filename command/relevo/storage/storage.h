/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Identifies the kind of storage of a new VM and of existing disks, and proves their removal. */
#ifndef RELEVO_STORAGE_H
#define RELEVO_STORAGE_H

#include "cli/common.h"
#include "guest/guest.h"
#include "storage/storage_kind.h"

struct storage_choice {
	const struct storage_kind *kind;
	const char *place;  /* as in struct new_disk */
	struct words hosts; /* those of the candidates that have the storage */
};

/*
 * Finds out what the storage of a new VM is, whose hosts are still the candidates. The user has
 * named a `directory`, a volume `group`, or neither: then it is that of `model` (or NULL), or the
 * only one. Refuses while something uses a disk that an interrupted run has left.
 */
enum exit_code storage_discover(struct storage_choice *ret, const struct guest *guest,
	const char *directory, const char *group, const xmlNode *model);

/* NULL if relevo does not manage what the disk is on. */
const struct storage_kind *storage_of_disk(const struct guest_disk *disk);

/* True for a disk that is an image in a directory. */
bool storage_has_files(const struct guest_disk *disk);

/* By the path alone: true for any block device, and for a device that DRBD replicates. */
bool storage_is_device(const char *path);
bool storage_is_replicated(const char *path);

/* True if the parameters of a VM's resource name its storage, so that it can be a model. */
bool storage_is_named_by(const xmlNode *primitive);

/* True if any host of the VM has a volume group. */
bool storage_has_groups(const struct guest *guest);

/* Why a drive that is no image of the VM stays when the VM is removed; NULL for a volume. */
const char *storage_describe_left(const struct guest *guest, const struct guest_disk *disk);

/* The kind of a disk with this name that only an interrupted removal has left, or NULL. */
const struct storage_kind *storage_of_leftover(const struct guest *guest, const char *name);

/* The firmware store if it is a file of the VM, or NULL. */
const char *storage_find_store_file(const struct guest *guest);

/* Shows that nothing else uses the disks of a VM. Only storage_prove_removal() makes one. */
struct removal_proof;

/*
 * Proves that the disk `only` may be removed, or with NULL all disks of the VM. With `keep`, one
 * copy of each stays. `plan` gets the checks for the removal of the whole VM, and is otherwise
 * NULL. Reports a refusal, and returns NULL.
 */
const struct removal_proof *storage_prove_removal(
	struct plan *plan, const struct guest *guest, const struct guest_disk *only, bool keep);

/*
 * Plans the removal of all disks and the firmware store of a stopped VM. The VM's shutdown may have
 * damaged a copy that is kept, so the copies are checked again before `plan_storage_stop` stops the
 * DRBD resources.
 */
void storage_plan_removal(struct plan *plan, const struct removal_proof *proof,
	void (*plan_storage_stop)(struct plan *plan, const struct guest *guest));

/* Plans the removal of the disk with this name, or of its leftovers, after the VM has released it.
 */
enum exit_code storage_remove_disk(struct disk_change *change, const struct removal_proof *proof,
	const char *name, bool *ret_is_deleted);

#endif
