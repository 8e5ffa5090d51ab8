/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What relevo does with the disks of a VM, for each kind of storage. The functions check, and add
 * steps to a plan. Those that return an exit code report a refusal. `add_entries`, `plan_finish`,
 * `finish_disk` and `move_disk` may be NULL. storage.h finds the kind.
 */
#ifndef RELEVO_STORAGE_KIND_H
#define RELEVO_STORAGE_KIND_H

#include "cli/common.h"
#include "guest/cib_entries.h"
#include "guest/drbd/new_drbd.h"
#include "guest/guest.h"
#include "remote/plan.h"
#include "remote/shell.h"

/* A disk of a new VM, or its firmware store. */
struct new_disk {
	const char *name;    /* "web", "web-disk2" */
	const char *place;   /* the directory or the volume group; NULL: DRBD chooses the group */
	const char *owner;   /* the VM's UUID, by the time that steps are planned */
	const xmlNode *like; /* the VM whose storage options the user wants, or NULL */
	const struct host_volume *old_volume; /* of this host, that has the content now; or NULL */
	bool is_old_raw;                      /* so that it could be used as it is */
	bool is_store;
	bool is_empty;                   /* nothing is copied to it */
	long long size;                  /* bytes */
	const struct new_disk *previous; /* in the same plan, or NULL */
	struct words *notes;             /* gets what the user should know */

	const char *path; /* "/dev/drbd5", "/srv/guests/g5.qcow2" */
	bool is_adopted;  /* `old_volume` stays in use, so the VM must start on this host */
	struct new_drbd mirror;
};

/* A change of the disks of an existing VM. */
struct disk_change {
	const struct guest *guest;
	struct plan *early, *plan; /* the steps before the definition is written, and after */
	bool is_taken; /* a request adds or removes a disk whose kind allows only one at a time */
	struct new_drbd new_mirror;
	struct commands finish; /* what `finish_disk` runs */
	long long new_size;     /* `grow_disk` sets it if the VM may get more than the target */
};

/* A disk that is added to an existing VM. */
struct added_disk {
	char name[32];  /* the target, "vdb", or FIRMWARE_SUFFIX; replaced by that of an interrupted
			   run */
	long long size; /* bytes */
	const xmlDoc *definition,
		*running;    /* NULL for the firmware store; `running` also if it is stopped */
	const char *path;    /* the result */
	const char *summary; /* "a volume of vg, ", or "" */
};

/* A disk that grows while its VM runs. */
struct grown_disk {
	const struct guest_disk *disk;
	long long target; /* bytes */
	const char *tag;  /* an LVM tag that records the request; a kind may append to it */
	bool is_resumed;  /* a volume has that tag already */
};

struct storage_kind {
	const char *format; /* of a disk, for QEMU */
	bool is_block;
	bool is_shared; /* any number of hosts; otherwise each has a replica, and there are two */
	bool wants_io_uring; /* a suspended disk blocks only a worker thread of the kernel */

	/* A new VM, on the hosts of `guest`. `last` is its last disk. */
	enum exit_code (*allocate)(struct new_disk *disk, const struct guest *guest);
	void (*describe)(const struct new_disk *disk, const struct guest *guest, int width);
	void (*plan_cleanup)(
		struct plan *plan, const struct guest *guest, const struct new_disk *last);
	void (*plan_create)(
		struct plan *plan, const struct guest *guest, const struct new_disk *disk);
	/* Adds a step in which this host writes the disk with these commands; a new disk has
	 * zeroes. */
	struct plan_step *(*plan_write)(struct plan *plan, const struct guest *guest,
		const struct new_disk *disk, struct commands write);
	/* The commands that copy an image, or with NULL create an empty disk or store. */
	struct commands (*fill)(const struct new_disk *disk, const struct words *source);
	/* Adds the disk's resources, and the parameters of the VM's `primitive`. `model` is a VM,
	 * or NULL. */
	void (*add_entries)(const struct cib_entries *entries, const struct guest *guest,
		const struct new_disk *disk, xmlNode *primitive, const xmlNode *model);
	void (*plan_finish)(
		struct plan *plan, const struct guest *guest, const struct new_disk *last);

	/* An existing VM. A new disk is hot-plugged between `add_disk` and `finish_disk`. */
	enum exit_code (*grow_disk)(struct disk_change *change, const struct grown_disk *grown);
	enum exit_code (*add_disk)(struct disk_change *change, struct added_disk *added);
	void (*finish_disk)(struct disk_change *change);
	/* To another volume group, unless the disk is there already. */
	enum exit_code (*move_disk)(struct disk_change *change, const struct guest_disk *disk,
		const char *group, bool *ret_moves);
	/* After the VM has released it. The definition may no longer have a disk of this name. */
	enum exit_code (*remove_disk)(
		struct disk_change *change, const char *name, bool *ret_is_deleted);
};

#endif
