/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Whether the storage of a running guest completes requests. A monitor judges a block device by
 * its counters in sysfs and never opens it, because an open device can be neither demoted nor
 * deactivated. A file is read by a child that can be abandoned, and only one such child exists.
 * `name` is that of the instance's state.
 */
#ifndef RELEVO_DOMAIN_STORAGE_H
#define RELEVO_DOMAIN_STORAGE_H

#include <stddef.h>
#include <sys/types.h>

#include "base/deadline.h"
#include "domain.h"

#define DOMAIN_DISKS_MAX  128
#define DOMAIN_GROUPS_MAX 64

/* What the guest's QEMU has open, or what Xen's blkback serves to it. */
struct domain_disks {
	size_t count;
	struct domain_disk {
		char path[1024];
		dev_t device;   /* 0 for a file */
		int descriptor; /* in QEMU */
		bool is_written;
	} disk[DOMAIN_DISKS_MAX];
	struct domain_user { /* QEMU's */
		uid_t uid;
		gid_t gid, groups[DOMAIN_GROUPS_MAX];
		size_t group_count;
	} user;
};

/*
 * Adds the guest's disks to `ret`, and the firmware `store` as a file, unless it is NULL. Touches
 * no file system that can hang.
 */
void domain_storage_list(const struct domain *domain, const char *store, struct domain_disks *ret);

enum domain_storage {
	DOMAIN_STORAGE_WORKS,
	DOMAIN_STORAGE_SLOW,    /* a disk has completed nothing during this check */
	DOMAIN_STORAGE_STALLED, /* nor since an earlier check, several seconds ago */
};

/* Takes a few seconds at most. Unless the storage works, `why` is the disk's path. */
enum domain_storage domain_storage_check(
	struct domain *domain, const char *name, const struct deadline *deadline);

/*
 * True if QEMU's own descriptor of a file gives errors, and a new one does not. So it is once an
 * NFS server has dropped QEMU's lock, and only a restart helps. An earlier check must have found
 * the same several seconds ago, because the stop would fail on a server that is back only for a
 * moment.
 */
bool domain_storage_is_forfeited(
	const struct domain *domain, const char *name, const struct deadline *deadline);

/*
 * After QEMU was ended by force, and its mirrors and volumes were released: waits until the kernel
 * has no write pending for its other `disks`. NFS and io_uring let a process exit before that, and
 * only a device's last close flushes its cache. A write that has failed is not pending. Files on a
 * local file system are flushed only `with_local`: no other node sees them before an unmount.
 * 0, or -ETIMEDOUT and the reason.
 */
int domain_storage_await_writes(struct domain *domain, const struct domain_disks *disks,
	bool with_local, const char *name, const struct deadline *deadline);

#endif
