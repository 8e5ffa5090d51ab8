// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * remote_file: libvirt lets a client read a file as a volume of a storage pool. So the file's
 * directory is a transient pool of type dir for a moment, unless it is a pool already. Starting and
 * destroying such a pool changes nothing in the directory (libvirt.org/storage.html).
 *
 * An administrator's pool is never refreshed, because libvirt stops and unmounts a pool if the
 * refresh fails on any of its files.
 */
#include <errno.h>
#include <libvirt/virterror.h>
#include <libxml/entities.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/cleanup.h"
#include "remote_file.h"

/* A pool's name continues with the time of its creation, '-' and the VM's UUID. */
#define POOL_PREFIX "relevo-check-"

/* Seconds after which a pool counts as left over. A reader that loses its pool answers unknown. */
#define POOL_LIFETIME 60

/* How many readers may have a pool on the same directory. */
#define MAX_READERS 16

struct reader {
	virConnectPtr host;
	const char *path, *name; /* of the file */
	char directory[PATH_MAX];
	char pool_name[80];
	struct remote_file *file;
};

static enum remote_file_result keep_error(struct remote_file *file)
{
	snprintf(file->why, sizeof(file->why), "%s", virGetLastErrorMessage());
	return REMOTE_FILE_UNKNOWN;
}

static enum remote_file_result reject_file(struct remote_file *file, const char *why)
{
	snprintf(file->why, sizeof(file->why), "%s", why);
	return REMOTE_FILE_UNUSABLE;
}

static bool is_leftover_pool(const char *name)
{
	long long created;
	char *rest;

	if (!name || strncmp(name, POOL_PREFIX, strlen(POOL_PREFIX)) != 0)
		return false;
	created = strtoll(name + strlen(POOL_PREFIX), &rest, 10);
	return *rest == '-' && strlen(rest + 1) == VIR_UUID_STRING_BUFLEN - 1 &&
	       created < time(NULL) - POOL_LIFETIME;
}

/* libvirt keeps a transient pool if its reader has lost power or the connection. */
static void destroy_leftover_pools(virConnectPtr host)
{
	virStoragePoolPtr *pools = NULL;
	int count = virConnectListAllStoragePools(host, &pools,
		VIR_CONNECT_LIST_STORAGE_POOLS_TRANSIENT | VIR_CONNECT_LIST_STORAGE_POOLS_DIR);

	for (int i = 0; i < count; i++) {
		if (is_leftover_pool(virStoragePoolGetName(pools[i])))
			virStoragePoolDestroy(pools[i]);
		virStoragePoolFree(pools[i]);
	}
	free((void *)pools);
}

static virStoragePoolPtr create_pool(const struct reader *reader, const char *path)
{
	xmlChar *escaped = xmlEncodeSpecialChars(NULL, (const xmlChar *)path);
	virStoragePoolPtr pool = NULL;
	char *xml;

	if (escaped &&
		asprintf(&xml,
			"<pool type='dir'><name>%s</name><target><path>%s</path></target></pool>",
			reader->pool_name, (const char *)escaped) >= 0) {
		pool = virStoragePoolCreateXML(reader->host, xml, 0);
		free(xml);
	}
	xmlFree(escaped);
	return pool;
}

static void destroy_pool(virStoragePoolPtr pool)
{
	virStoragePoolDestroy(pool);
	virStoragePoolFree(pool);
}

/*
 * libvirt refuses a second pool with the same path, and compares paths as strings. With "/."
 * appended, as often as necessary, this pool conflicts with no other pool, present or future, and
 * no search for a volume by its path finds one of this pool.
 */
static virStoragePoolPtr create_private_pool(const struct reader *reader)
{
	char path[PATH_MAX + sizeof("/.") * MAX_READERS];
	size_t length = (size_t)snprintf(path, sizeof(path), "%s", reader->directory);
	virStoragePoolPtr pool = NULL;

	for (int i = 0; i < MAX_READERS; i++) {
		length += (size_t)snprintf(path + length, sizeof(path) - length, "/.");
		pool = create_pool(reader, path);
		if (pool || virGetLastErrorCode() != VIR_ERR_OPERATION_FAILED)
			break;
	}
	return pool;
}

static enum remote_file_result download_volume(const struct reader *reader, virStorageVolPtr volume)
{
	struct remote_file *file = reader->file;
	virStreamPtr stream = virStreamNew(reader->host, 0);
	int r = stream ? virStorageVolDownload(volume, stream, 0, DOMAIN_XML_MAX, 0) : -1;
	enum remote_file_result result;

	while (r >= 0 && (r = virStreamRecv(stream, file->text + file->size,
				  DOMAIN_XML_MAX + 1 - file->size)) > 0)
		file->size += (size_t)r;
	if (r == 0)
		r = virStreamFinish(stream);
	result = r < 0 ? keep_error(file) : REMOTE_FILE_READ;
	if (stream)
		virStreamFree(stream);
	return result;
}

static enum remote_file_result read_volume(const struct reader *reader, virStoragePoolPtr pool)
{
	virStorageVolPtr volume = virStorageVolLookupByName(pool, reader->name);
	enum remote_file_result result;
	virStorageVolInfo info;

	if (!volume)
		return keep_error(reader->file);
	if (virStorageVolGetInfo(volume, &info) < 0)
		result = keep_error(reader->file);
	else if (info.type != VIR_STORAGE_VOL_FILE || info.capacity > DOMAIN_XML_MAX)
		result = reject_file(reader->file, "it is not a regular file, or too large");
	else
		result = download_volume(reader, volume);
	virStorageVolFree(volume);
	return result;
}

/*
 * A pool also omits the files that libvirt may not open. A pool on the file's own path fails with
 * ENOENT only if the file does not exist.
 */
static bool is_missing(const struct reader *reader)
{
	virStoragePoolPtr pool = create_pool(reader, reader->path);
	const virError *error = virGetLastError();

	if (pool) {
		destroy_pool(pool);
		return false;
	}
	return error && error->code == VIR_ERR_SYSTEM_ERROR && error->domain != VIR_FROM_RPC &&
	       error->int1 == ENOENT && error->message && strstr(error->message, reader->path);
}

static enum remote_file_result read_through_private_pool(const struct reader *reader)
{
	virStoragePoolPtr pool = create_private_pool(reader);
	enum remote_file_result result =
		pool ? read_volume(reader, pool) : keep_error(reader->file);

	if (pool)
		destroy_pool(pool);
	if (result == REMOTE_FILE_UNKNOWN && is_missing(reader))
		return reject_file(reader->file, "it is missing");
	return result;
}

/* Other drivers, such as those for ESX and VirtualBox, have storage pools of their own kind. */
static bool has_host_storage(virConnectPtr host)
{
	const char *type = virConnectGetType(host);

	return type && (strcmp(type, "QEMU") == 0 || strcmp(type, "Xen") == 0);
}

enum remote_file_result remote_file_read(
	virConnectPtr host, const char *path, const char *uuid, struct remote_file *ret)
{
	struct reader reader = { .host = host, .path = path, .file = ret };
	const char *slash = strrchr(path, '/');
	enum remote_file_result result;
	virStoragePoolPtr existing;

	if (*path != '/' || !slash || slash - path >= PATH_MAX || !has_host_storage(host)) {
		snprintf(ret->why, sizeof(ret->why), "libvirt there cannot show this file");
		return REMOTE_FILE_UNKNOWN;
	}
	reader.name = slash + 1;
	snprintf(reader.directory, sizeof(reader.directory), "%.*s",
		slash == path ? 1 : (int)(slash - path), path);
	snprintf(reader.pool_name, sizeof(reader.pool_name), POOL_PREFIX "%lld-%.36s",
		(long long)time(NULL), uuid);
	destroy_leftover_pools(host);
	existing = virStoragePoolLookupByTargetPath(host, reader.directory);
	if (!existing)
		return read_through_private_pool(&reader);
	result = read_volume(&reader, existing);
	virStoragePoolFree(existing);
	return result;
}
