/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The writer of a firmware store is the host on which the VM runs. The replicator's record proves
 * that, also after the replicator and the VM have ended. For each ITEM, "variables" or "tpm", whose
 * file is the VM's current one, the record has:
 *
 *	ITEM.name    the file's name in the store
 *	ITEM.file    its path on this host
 *	ITEM.stored  the digest of the store's copy, of which the file is a later state
 *	ITEM.saving  during a save, the digest of the new copy
 *
 * A store with any other copy has had another writer since, and this host's file is outdated.
 * The caller holds the record's lock.
 */
#ifndef RELEVO_FIRMWARE_WRITER_H
#define RELEVO_FIRMWARE_WRITER_H

#include <limits.h>
#include <stdbool.h>

#include "base/log.h"
#include "base/state.h"
#include "guest/firmware_file.h"
#include "guest/firmware_store.h"

struct firmware_place {
	const char *name; /* in the store; NULL if the VM does not have this item */
	char path[PATH_MAX];
};

/* Records that this host's file continues the store's copy. Returns 0 or -errno. */
int writer_claim(struct state *record, const struct firmware_store *store, enum firmware_item item,
	const struct firmware_place *place);

bool writer_has_claim(const struct state *record, enum firmware_item item);

/* When this file may replace the store's copy. */
enum firmware_moment writer_choose_moment(const struct firmware_store *store,
	enum firmware_item item, const struct firmware_file *file);

/* Saves a claimed file. Returns 0 or -errno, as firmware_store_save(). */
int writer_save(struct state *record, struct firmware_store *store, enum firmware_item item,
	const struct firmware_place *place, const struct firmware_file *file);

/*
 * The last save: saves each claimed file that has changed, unless it is torn or the store has had
 * another writer. Once the VM has ended, a claim remains only if another attempt may succeed, and
 * the record gets "finished" if there is none. Sets the record's "problem". Returns 0, or -errno
 * and the reason.
 */
int writer_finish(struct state *record, char ret_problem[REASON_MAX]);

/* Describes why a file is not in the store. */
void writer_explain(int error, const char *path, const char *store, char ret[REASON_MAX]);

#endif
