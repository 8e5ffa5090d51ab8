// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * firmware_restore: the store wins even on the host that has lost its power, because qemu and swtpm
 * do not flush their files, which may then be older than the store. A torn copy gets into the store
 * from an earlier release, from one of its backups, or by "firmware put".
 */
#include "firmware_restore.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "firmware_replaced.h"
#include "guest/firmware_check.h"
#include "guest/firmware_file.h"
#include "libvirt/virt_files.h"

/* The best that the store has: its newest copy that is not torn, or one that is recoverable. */
static const struct firmware_copy *find_usable_copy(
	const struct firmware_copy *newest, const struct firmware_copy *older, int item)
{
	struct firmware_check first = firmware_check(item, newest->data, newest->size);
	struct firmware_check second = firmware_check(item, older->data, older->size);

	if (!firmware_is_torn(&first))
		return newest;
	if (!firmware_is_torn(&second) && strcmp(older->name, newest->name) == 0)
		return older;
	if (first.state == FIRMWARE_UNFINISHED)
		return newest;
	return second.state == FIRMWARE_UNFINISHED ? older : NULL;
}

/* For a store whose newest copy is torn. `usable` may be NULL. */
static bool is_local_better(const struct firmware_file *local, const struct firmware_copy *usable)
{
	if (!local->data || local->check.state == FIRMWARE_BROKEN)
		return false;
	return !usable || (!firmware_is_torn(&local->check) &&
				  !firmware_is_continuation(
					  local->data, local->size, usable->data, usable->size));
}

static bool differs(const struct firmware_file *local, const struct firmware_copy *copy)
{
	return local->size != copy->size || memcmp(local->data, copy->data, copy->size) != 0;
}

/* The VM's first changes overwrite both slots, so the store's copy is kept. */
static int use_local_file(enum firmware_item item, const char *path,
	const struct firmware_file *local, const struct firmware_copy *copy, char *ret_message)
{
	int r = differs(local, copy) ? firmware_keep_replaced(item, path, copy->data, copy->size)
				     : 0;

	if (r < 0) {
		snprintf(ret_message, REASON_MAX,
			"cannot write '%.300s" FIRMWARE_REPLACED_SUFFIX "': %s", path,
			strerror(-r));
		return r;
	}
	snprintf(ret_message, REASON_MAX,
		"its copy of the %s is incomplete, so this node's '%.300s' is used (may be older)%s",
		firmware_item_title(item), path,
		r ? " (the store's copy is kept beside it, as " FIRMWARE_REPLACED_SUFFIX ")" : "");
	return 0;
}

static int use_copy(enum firmware_item item, const struct domain_firmware *firmware,
	const char *path, const struct firmware_file *local, const struct firmware_copy *copy,
	char *ret_message)
{
	size_t used = strlen(ret_message); /* by a warning about the copy */
	int r;

	if (local->size && differs(local, copy)) {
		r = firmware_keep_replaced(item, path, local->data, local->size);
		if (r < 0) {
			snprintf(ret_message, REASON_MAX,
				"cannot write '%.300s" FIRMWARE_REPLACED_SUFFIX "': %s", path,
				strerror(-r));
			return r;
		}
		if (r > 0 && !firmware_is_marked_saved(path, local->data, local->size))
			snprintf(ret_message + used, REASON_MAX - used,
				"%sit replaces this node's %s, which may have had later changes (the file is kept as '%.300s" FIRMWARE_REPLACED_SUFFIX
				"')",
				used ? "; " : "", firmware_item_title(item), path);
	}
	r = virt_write_firmware_file(firmware, path, copy->data, copy->size, FILE_TO_OWNER);
	if (r < 0)
		snprintf(ret_message, REASON_MAX, "cannot write '%.300s': %s", path, strerror(-r));
	else
		firmware_mark_saved(path, copy->data, copy->size);
	return r;
}

int firmware_restore(const struct firmware_store *store, enum firmware_item item,
	const struct domain_firmware *firmware, const char *path, char ret_message[REASON_MAX])
{
	const struct firmware_copy *newest = &store->copy[item];
	struct firmware_copy older = firmware_store_older_copy(store, item);
	const struct firmware_copy *usable = find_usable_copy(newest, &older, item);
	struct firmware_check check = firmware_check(item, newest->data, newest->size);
	auto_firmware_file struct firmware_file local = { 0 };
	int r = firmware_file_read(&local, item, path);

	*ret_message = '\0';
	/* Another user's link (-ELOOP) is not the VM's file, and is replaced. */
	if (r < 0 && r != -ENOENT && r != -ELOOP) {
		snprintf(ret_message, REASON_MAX, "cannot read '%.300s': %s", path, strerror(-r));
		return r;
	}
	if (firmware_is_torn(&check) && is_local_better(&local, usable))
		return use_local_file(item, path, &local, usable ? usable : newest, ret_message);
	if (!usable) {
		snprintf(ret_message, REASON_MAX,
			"its copy of the %s is damaged, and no file here is intact (start it where it last ran, or restore a backup)",
			firmware_item_title(item));
		return -EBADMSG;
	}
	if (usable == &older)
		snprintf(ret_message, REASON_MAX,
			"its newest copy of the %s is incomplete, so the one before is used",
			firmware_item_title(item));
	else if (check.has_gap)
		snprintf(ret_message, REASON_MAX,
			"a live migration has damaged its copy of the UEFI variables (check the boot entries and keys)");
	return use_copy(item, firmware, path, &local, usable, ret_message);
}
