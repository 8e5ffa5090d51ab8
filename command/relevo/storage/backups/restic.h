/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Backups in a restic repository. Each is a snapshot with the tag "relevo" and the one file
 * /NAME.tar of backup_stream.h. Its host name is the VM's UUID, so restic forget groups a VM's
 * backups whichever host has made them, and never with those of another VM.
 */
#ifndef RELEVO_RESTIC_H
#define RELEVO_RESTIC_H

#include "cli/common.h"
#include "remote/stream_child.h"

struct restic_options {
	const char *repository, *password_file;
	bool no_lock;
};
extern struct restic_options restic_options;

#define RESTIC_OPTIONS                                                                                                     \
	{                                                                                                                  \
		.name = "restic",                                                                                          \
		.value_name = "REPOSITORY",                                                                                \
		.str = &restic_options.repository,                                                                         \
		.summary =                                                                                                 \
			"Use this restic repository, or the one that this file names, instead of a directory.",            \
	},                                                                                                                 \
	{                                                                                                                  \
		.name = "password_file", .value_name = "FILE",                                                             \
		.path = &restic_options.password_file,                                                                     \
		.summary =                                                                                                 \
			"The file with the repository's password. The default is that of restic's environment variables.", \
	}

/* Refuses these options if they do not fit together. */
enum exit_code restic_check_options(void);

/* Checks that the programs are installed, and that the repository can be opened. */
enum exit_code restic_open(void);

/* Finds a VM's snapshot whose id begins with `id`, or with NULL its latest, and reports it. */
enum exit_code restic_find(const char *guest, const char *id, const char **ret_id);

/* These start restic, and return 0, or -errno and the reason. */
int restic_start_backup(
	struct stream_child *ret, const char *guest, const char *uuid, char why[REASON_MAX]);
int restic_start_dump(struct stream_child *ret, const char *guest, const char *id, bool reads_all,
	char why[REASON_MAX]);

/* The id of the snapshot that a finished backup has stored, or "". */
const char *restic_saved_id(const struct stream_child *child);

#endif
