/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A plan is made before it has its locks, and may wait minutes for its confirmation. Meanwhile
 * another volume, image or VM can get the name of the one that was checked.
 */
#ifndef RELEVO_STORAGE_PROOF_H
#define RELEVO_STORAGE_PROOF_H

#include "cli/common.h"
#include "guest/guest.h"
#include "guest/guest_steps.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/shell.h"

/*
 * Makes the plan refuse to begin if the VM's definition, volumes or allow list are not those that
 * were read, or if xl runs it. It also keeps the plan from running at the same time as relevo join
 * or leave.
 */
void proof_require_same_guest(struct plan *plan, const struct guest *guest);

/* A command that fails unless the volumes still have their UUIDs. It begins a destructive step. */
struct commands proof_check_volume(const struct host_volume *volume);
struct commands proof_check_volumes(const struct host_facts *facts, const struct words *paths);

/* The same for the UUID and the size. */
struct commands proof_check_size(const struct host_volume *volume);

/* Adds the step that gives a disk of the running VM this size. It fails if the disk is larger. */
void proof_grow_disk(struct plan *plan, const struct guest *guest, const struct guest_disk *disk,
	long long size);

/* Commands that remove these volumes of the host, or none if one has another UUID by then. */
struct commands proof_remove_volumes(const struct host_facts *facts, const struct words *paths);

/* These overwrite a volume that the plan has created, and fail unless the volume has its tag. */
struct commands proof_zero_new_volume(const char *tag, const char *path);
struct commands proof_create_new_metadata(const char *tag, const char *path, const char *resource);

/* Makes the replica on `source` the sync source for such a volume on `target`. */
void proof_plan_first_sync(struct plan *plan, const char *resource, const char *source,
	const char *target, const char *tag, const char *path);

/* Refuses if something uses a disk that an interrupted add has left, and its repetition deletes. */
enum exit_code proof_check_leftovers(const struct guest *guest);

/* Removes the volumes that a plan has created. They alone have its tag. */
struct commands proof_remove_new_volumes(const char *tag);

/* Refuses to delete a volume with which LVM would delete a snapshot. `name` is for the message. */
enum exit_code proof_check_no_snapshot(
	const struct host_facts *facts, const struct host_volume *volume, const char *name);

/*
 * Adds steps that remove files unless they were replaced, with a list for each of the VM's hosts.
 * It queries the hosts, and the files of one that does not answer cannot be removed.
 */
void proof_plan_file_removal(struct plan *plan, const struct guest *guest,
	const struct words paths[PLAN_HOSTS], const char *title, bool no_rollback);

#endif
