// SPDX-License-Identifier: GPL-2.0-or-later
/* backup_manifest: version 1 has the same other files as a backup without a version. */
#include "storage/backups/backup_manifest.h"

#include <jansson.h>

#include "base/file.h"
#include "base/json.h"
#include "cli/common.h"
#include "net/prefix.h"

#define MANIFEST_MAX 65536
#define VERSION      1

const char *backup_manifest_address(const char *text)
{
	struct prefix address;

	if (!text || prefix_parse(text, &address) < 0 || prefix_unusable(&address))
		return NULL;
	return arena_printf("%s", text);
}

int backup_manifest_write(const char *guest, const struct backup_manifest *facts)
{
	json_auto_t *manifest = json_pack("{s:i, s:o, s:I, s:I, s:s, s:s*, s:b, s:s*}", "version",
		VERSION, "guest", json_text(guest), "time", (json_int_t)facts->time, "sequence",
		(json_int_t)facts->sequence, "relevo", RELEVO_VERSION, "identity",
		*facts->identity ? facts->identity : NULL, "clustered", facts->is_clustered,
		"address", facts->address);
	auto_free char *json = json_dumps(manifest, JSON_INDENT(2));
	const char *text = json ? arena_printf("%s\n", json) : NULL;

	return text ? file_write("./" BACKUP_MANIFEST, text, strlen(text), 0600) : -ENOMEM;
}

void backup_manifest_read(int directory_fd, struct backup_manifest *ret)
{
	const char *path = arena_printf("/proc/self/fd/%d/" BACKUP_MANIFEST, directory_fd);
	size_t size;
	auto_free char *text = file_text(path, MANIFEST_MAX, &size);
	bool is_missing = !text && errno == ENOENT;
	json_auto_t *manifest = text ? json_read(text) : NULL;

	ret->is_known = is_missing || json_whole_number(manifest, "version") == VERSION;
	ret->identity = arena_printf("%s", json_member(manifest, "identity"));
	ret->is_clustered = json_is_true(json_object_get(manifest, "clustered"));
	ret->address = backup_manifest_address(json_member(manifest, "address"));
	ret->time = json_whole_number(manifest, "time");
	ret->sequence = json_whole_number(manifest, "sequence");
}

enum exit_code backup_manifest_check(const char *directory)
{
	const char *path = arena_printf("%s/" BACKUP_MANIFEST, directory);
	size_t size;
	auto_free char *text = file_text(path, MANIFEST_MAX, &size);
	json_auto_t *manifest = NULL;
	double version;

	if (!text && (errno == ENOENT || errno == ENOTDIR))
		return EXIT_OK;
	if (!text)
		return cli_error(errno, NULL, "cannot read '%s'", path);
	manifest = json_read(text);
	version = json_number_value(json_object_get(manifest, "version"));
	if (version < 1)
		return cli_error(
			0, "take another backup", "'%s' is damaged: it has no version", path);
	if (version > VERSION)
		return cli_error(0, "upgrade relevo on this host",
			"the backup '%s' has format version %.0f, and this relevo knows only version %d",
			directory, version, VERSION);
	return EXIT_OK;
}
