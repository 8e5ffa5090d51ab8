/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Which files of a directory are a backup, and of which VM. Backups of every release have the VM's
 * definition and SHA256SUMS, so these two decide. All results are in the arena.
 */
#ifndef RELEVO_BACKUP_FILES_H
#define RELEVO_BACKUP_FILES_H

#include "cli/common.h"

/* The cloud-init seed that relevo add has made for the VM. */
#define BACKUP_SEED     "seed.iso"
#define BACKUP_SEED_MAX (8 << 20)

struct backup_files {
	const char *uuid;    /* of the VM; "" if the definition is missing or has none */
	int drives;          /* in the definition, with CDs */
	struct words images; /* that a complete backup has: "vda.qcow2" */
	struct words
		names; /* all that relevo backup may write for this VM, in the order of removal */
	bool has_sums; /* SHA256SUMS exists, and is well-formed */
	struct words listed, digests; /* its lines */
};

/* Reads the definition and the checksums in an open directory. */
void backup_files_read(int directory_fd, struct backup_files *ret);

/* Pure: appends the lines of SHA256SUMS to `listed` and `digests`. False at a malformed one. */
bool backup_sums_parse(const char *text, struct backup_files *files);

/* True if the name is a regular file whose content has the listed checksum. */
bool backup_file_matches(int directory_fd, const struct backup_files *files, const char *name);

/* Reading a disk to its end may take hours. */
#define COMPARE_TIMEOUT_MS (1LL << 40)

/* True if an image or a disk is proven to contain only zeroes. */
bool backup_disk_is_empty(const char *path, const char *format);

/* Followed by a VM's name: the directory from which relevo restore has relevo add import it. */
#define RESTORE_WORKSPACE "/var/lib/relevo-restore/"

/* Removes a directory in which a restore has put copies of small files, with all its files. */
void backup_remove_workspace(const char *directory);

#endif
