// SPDX-License-Identifier: GPL-2.0-or-later
/* firmware_writer: the record changes before the store does, so a kill leaves the claim valid. */
#include "firmware_writer.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/deadline.h"
#include "base/process.h"
#include "firmware_replaced.h"

#define KEY_MAX 32

/* How long the last save waits for a VM that still runs to complete a write. */
#define FINISH_MS 1500

static const char *name_key(enum firmware_item item, const char *field, char ret[KEY_MAX])
{
	snprintf(ret, KEY_MAX, "%s.%s", item == FIRMWARE_TPM ? "tpm" : "variables", field);
	return ret;
}

static int set_field(
	struct state *record, enum firmware_item item, const char *field, const char *value)
{
	char key[KEY_MAX];

	return state_set(record, name_key(item, field, key), value);
}

static char *get_field(const struct state *record, enum firmware_item item, const char *field,
	char *value, size_t size)
{
	char key[KEY_MAX];

	return state_get(record, name_key(item, field, key), value, size);
}

/* True if the field has the digest of this content. */
static bool has_digest(const struct state *record, enum firmware_item item, const char *field,
	const char *data, size_t size)
{
	char digest[FIRMWARE_DIGEST_MAX], recorded[FIRMWARE_DIGEST_MAX];

	return get_field(record, item, field, recorded, sizeof(recorded)) &&
	       strcmp(recorded, firmware_digest(data, size, digest)) == 0;
}

int writer_claim(struct state *record, const struct firmware_store *store, enum firmware_item item,
	const struct firmware_place *place)
{
	const struct firmware_copy *copy = &store->copy[item];
	char digest[FIRMWARE_DIGEST_MAX];
	int r = set_field(record, item, "name", place->name);

	if (r == 0)
		r = set_field(record, item, "file", place->path);
	if (r == 0)
		r = set_field(
			record, item, "stored", firmware_digest(copy->data, copy->size, digest));
	set_field(record, item, "saving", NULL);
	return r < 0 ? r : state_save(record);
}

bool writer_has_claim(const struct state *record, enum firmware_item item)
{
	char digest[FIRMWARE_DIGEST_MAX];

	return get_field(record, item, "stored", digest, sizeof(digest));
}

enum firmware_moment writer_choose_moment(const struct firmware_store *store,
	enum firmware_item item, const struct firmware_file *file)
{
	const struct firmware_copy *copy = &store->copy[item];
	struct firmware_check stored = { 0 };

	if (copy->data)
		stored = firmware_check(item, copy->data, copy->size);
	return firmware_choose_moment(item, &stored, &file->check);
}

/* A full /run does not keep a change from the store. The claim is then void, which is safe. */
int writer_save(struct state *record, struct firmware_store *store, enum firmware_item item,
	const struct firmware_place *place, const struct firmware_file *file)
{
	char digest[FIRMWARE_DIGEST_MAX];
	int r;

	set_field(record, item, "saving", firmware_digest(file->data, file->size, digest));
	state_save(record);
	r = firmware_store_save(store, place->name, file->data, file->size);
	if (r < 0)
		return r;
	writer_claim(record, store, item, place);
	firmware_mark_saved(place->path, file->data, file->size);
	return 0;
}

/* Reads the store again, because another host may have written to it. */
static int save_if_writer(struct state *record, const char *store_path, enum firmware_item item,
	const struct firmware_place *place, const struct firmware_file *file)
{
	struct firmware_store store;
	const struct firmware_copy *copy = &store.copy[item];
	int r = firmware_store_open(&store, store_path);

	if (r < 0)
		return r;
	if (firmware_store_has(&store, place->name, file->data, file->size))
		r = 0;
	else if (!has_digest(record, item, "stored", copy->data, copy->size) &&
		 !has_digest(record, item, "saving", copy->data, copy->size))
		r = -EREMCHG;
	else if (writer_choose_moment(&store, item, file) == FIRMWARE_SAVE_NEVER)
		r = firmware_file_damage(file);
	else
		r = writer_save(record, &store, item, place, file);
	firmware_store_close(&store);
	return r;
}

/* A missing file is no change: libvirt deletes the TPM of a VM that has migrated. */
static int finish_item(struct state *record, const char *store, enum firmware_item item,
	const struct firmware_place *place, bool is_running)
{
	auto_firmware_file struct firmware_file file = { 0 };
	struct deadline deadline = deadline_in(FINISH_MS);
	char digest[FIRMWARE_DIGEST_MAX];
	int r = is_running ? firmware_file_await(&file, item, place->path, &deadline)
			   : firmware_file_read(&file, item, place->path);

	if (r < 0)
		return r == -ENOENT ? 0 : r;
	/* Then the store is not even opened, because its DRBD resource may have been demoted. */
	if (has_digest(record, item, "stored", file.data, file.size) &&
		!get_field(record, item, "saving", digest, sizeof(digest)))
		return 0;
	return save_if_writer(record, store, item, place, &file);
}

static bool is_vm_running(const struct state *record)
{
	char text[PROCESS_TEXT_MAX];
	struct process qemu;

	return state_get(record, "qemu", text, sizeof(text)) && process_parse(text, &qemu) == 0 &&
	       process_alive(&qemu);
}

int writer_finish(struct state *record, char ret_problem[REASON_MAX])
{
	bool is_running = is_vm_running(record), is_finished = !is_running, has_claims = false;
	char store[PATH_MAX] = "";
	int result = 0;

	*ret_problem = '\0';
	state_get(record, "store", store, sizeof(store));
	for (int item = 0; item < FIRMWARE_ITEMS; item++) {
		char name[NAME_MAX];
		struct firmware_place place = { get_field(record, item, "name", name, sizeof(name)),
			"" };
		int r;

		if (!writer_has_claim(record, item) || !place.name ||
			!get_field(record, item, "file", place.path, sizeof(place.path)))
			continue;
		has_claims = true;
		r = finish_item(record, store, item, &place, is_running);
		if (r < 0) {
			result = r;
			writer_explain(r, place.path, store, ret_problem);
		}
		if (!is_running &&
			(r == 0 || firmware_is_damage(r) || r == -EREMCHG || r == -EFBIG))
			set_field(record, item, "stored", NULL);
		else
			is_finished = false;
	}
	/* Without a claim nothing was attempted, so an earlier problem stands. */
	if (has_claims)
		state_set(record, "problem", result < 0 ? ret_problem : NULL);
	state_set(record, "finished", is_finished ? "yes" : NULL);
	state_save(record);
	return result;
}

void writer_explain(int error, const char *path, const char *store, char ret[REASON_MAX])
{
	const char *why = firmware_store_error(error);

	if (firmware_is_damage(error) || error == -EAGAIN)
		why = firmware_file_error(error);
	else if (error == -EREMCHG)
		why = "another node has written to the store since";
	snprintf(ret, REASON_MAX, "cannot copy '%.200s' to '%.150s': %s", path, store, why);
}
