/* SPDX-License-Identifier: GPL-2.0-or-later */
/* backup.json has the version of a backup's format. Backups of 0.19.0 and older lack the file. */
#ifndef RELEVO_BACKUP_MANIFEST_H
#define RELEVO_BACKUP_MANIFEST_H

#include "cli/common.h"

#define BACKUP_MANIFEST "backup.json"

struct backup_manifest {
	bool is_known;        /* this release knows the format */
	bool is_clustered;    /* the VM was a cluster resource; false if that is not recorded */
	long long time;       /* of the copy; 0 if it is not recorded */
	long long sequence;   /* orders a VM's backups in one directory without the clock; or 0 */
	const char *identity; /* of a VM without a UUID of its own, in the arena; or "" */
	const char *address;  /* by which load balancers reach the VM; or NULL */
};

/* A copy of the text in the arena, if a VM can have it as its IP address; otherwise NULL. */
const char *backup_manifest_address(const char *text);

/* Writes the file into the current directory. Returns 0 or -errno. */
int backup_manifest_write(const char *guest, const struct backup_manifest *facts);

/* Reads the file in an open directory. */
void backup_manifest_read(int directory_fd, struct backup_manifest *ret);

/* Refuses a backup whose format this release does not know. */
enum exit_code backup_manifest_check(const char *directory);

#endif
