/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The frame around a restore or a rollback of a clustered VM: it stops the VM, keeps it from
 * starting on incomplete disks, and starts it again. relevo status shows an interrupted one, and
 * either command finishes it. The functions report their failures.
 */
#ifndef RELEVO_DISK_REWRITE_H
#define RELEVO_DISK_REWRITE_H

#include "cli/common.h"
#include "cli/prompt.h"
#include "cluster/activities/operation_state.h"
#include "relocate/target_role.h"
#include "remote/operation.h"

#define REWRITE_OPTIONS ROLE_FORCE_OPTION, ROLE_LIMIT_OPTION, YES_OPTION(role_options.yes)

struct disk_rewrite {
	const char *resource;
	struct operation *operation; /* NULL before disk_rewrite_begin() */
	struct words incomplete;     /* the disks that an earlier command has left so */
	struct words written;        /* the disks that this one has marked */
	bool starts;            /* this attempt or an earlier one has stopped or added the VM */
	bool exists, is_wanted; /* the CIB has the resource, and not with the role Stopped */
	bool has_stopped, has_written;
	bool keeps_generation; /* it has a fixed generation ID that is not renewed */
	bool may_be_damaged;   /* an earlier command may have written disks without a mark */
};

/* Reads the cluster, and changes nothing. The resource need not exist yet. */
enum exit_code disk_rewrite_begin(
	struct disk_rewrite *ret, const char *resource, const char *topic);

/* For a VM that keeps a fixed generation ID: says that it will stay stopped on its older data. */
void disk_rewrite_keep_generation(struct disk_rewrite *rewrite);

/*
 * Refuses a VM that the cluster cannot stop, or with `may_start` could not start again. Prints what
 * else a stop would interrupt.
 */
enum exit_code disk_rewrite_check_stop(const struct disk_rewrite *rewrite, bool may_start);

/* Writes the operation's record. The next three functions do that too. */
void disk_rewrite_record(struct disk_rewrite *rewrite);

/* Adds a note for a repetition of the command. */
void disk_rewrite_note(struct disk_rewrite *rewrite, const char *note);

enum exit_code disk_rewrite_stop(struct disk_rewrite *rewrite);

/* Comes before the first write to these disks. Only the first call has an effect. */
enum exit_code disk_rewrite_mark(struct disk_rewrite *rewrite, const struct words *disks);

/*
 * Ends the hold of volume_hold.h and the operation, and returns the exit code. After a failure that
 * has left the disks untouched, a VM that was stopped for this is started again. After a
 * success, `starts` tells whether the VM was started.
 */
enum exit_code disk_rewrite_end(struct disk_rewrite *rewrite, enum exit_code code, bool may_start);

/* True if the record promises that disks without a mark are intact. */
bool disk_rewrite_needs_marks(const struct disk_rewrite *rewrite);

#endif
