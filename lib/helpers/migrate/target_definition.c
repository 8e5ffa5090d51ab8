// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * target_definition: libvirt lets a client read a file as a volume of a storage pool. So the file's
 * directory is a transient pool of type dir for a moment, unless it is a pool already. Starting and
 * destroying such a pool changes nothing in the directory (libvirt.org/storage.html).
 */
#include <errno.h>
#include <libvirt/virterror.h>
#include <libxml/entities.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "base/cleanup.h"
#include "libvirt/virt_definition.h"
#include "libvirt/virt_xml.h"
#include "target_definition.h"

/* Concurrent migrations use the same pool, and one may destroy it while another is reading. */
#define ATTEMPTS    5
#define RETRY_PAUSE 100 /* ms */

struct remote_file {
	virConnectPtr target;
	char directory[PATH_MAX];
	const char *name;
	char pool_name[64]; /* has the VM's UUID, so that no other pool is taken for this one */
	char *text;         /* has room for DOMAIN_XML_MAX + 1 bytes */
	size_t size;
	char why[512];
};

/* Keeps libvirt's last error. -ENOENT if it is about the file, else -ENOTSUP or -EAGAIN. */
static int keep_error(struct remote_file *file)
{
	const virError *error = virGetLastError();
	bool is_system =
		error && error->code == VIR_ERR_SYSTEM_ERROR && error->domain != VIR_FROM_RPC;
	int number = is_system ? error->int1 : 0;

	if (error && error->code == VIR_ERR_NO_STORAGE_VOL) {
		snprintf(file->why, sizeof(file->why), "it is missing or unreadable");
		return -ENOENT;
	}
	snprintf(file->why, sizeof(file->why), "%s", virGetLastErrorMessage());
	/* Only if it is about this directory, and not about one of libvirt's own files. */
	if ((number == ENOENT || number == ENOTDIR) && strstr(file->why, file->directory))
		return -ENOENT;
	return error && error->code == VIR_ERR_NO_SUPPORT ? -ENOTSUP : -EAGAIN;
}

static virStoragePoolPtr create_pool(const struct remote_file *file)
{
	xmlChar *path = xmlEncodeSpecialChars(NULL, (const xmlChar *)file->directory);
	virStoragePoolPtr pool = NULL;
	char *xml;

	if (path &&
		asprintf(&xml,
			"<pool type='dir'><name>%s</name><target><path>%s</path></target></pool>",
			file->pool_name, (const char *)path) >= 0) {
		pool = virStoragePoolCreateXML(file->target, xml, 0);
		free(xml);
	}
	xmlFree(path);
	return pool;
}

static int download_volume(struct remote_file *file, virStorageVolPtr volume)
{
	virStreamPtr stream = virStreamNew(file->target, 0);
	int r = stream ? virStorageVolDownload(volume, stream, 0, DOMAIN_XML_MAX, 0) : -1;

	file->size = 0;
	while (r >= 0 && (r = virStreamRecv(stream, file->text + file->size,
				  DOMAIN_XML_MAX + 1 - file->size)) > 0)
		file->size += (size_t)r;
	if (r == 0)
		r = virStreamFinish(stream);
	if (r < 0)
		r = keep_error(file);
	if (stream)
		virStreamFree(stream);
	return r;
}

static int read_volume(struct remote_file *file, virStoragePoolPtr pool)
{
	virStorageVolPtr volume = virStorageVolLookupByName(pool, file->name);
	virStorageVolInfo info;
	int r;

	if (!volume)
		return keep_error(file);
	if (virStorageVolGetInfo(volume, &info) < 0) {
		r = keep_error(file);
	} else if (info.type != VIR_STORAGE_VOL_FILE || info.capacity > DOMAIN_XML_MAX) {
		snprintf(file->why, sizeof(file->why), "it is not a regular file, or too large");
		r = -ENOENT;
	} else {
		r = download_volume(file, volume);
	}
	virStorageVolFree(volume);
	return r;
}

/* 0, or as keep_error(). */
static int read_through_pool(struct remote_file *file)
{
	virStoragePoolPtr pool = virStoragePoolLookupByTargetPath(file->target, file->directory);
	bool existed = pool;
	int r;

	if (!existed)
		pool = create_pool(file);
	if (!pool)
		return keep_error(file);
	if (existed && virStoragePoolRefresh(pool, 0) < 0)
		r = keep_error(file);
	else
		r = read_volume(file, pool);
	if (strcmp(virStoragePoolGetName(pool), file->pool_name) == 0)
		virStoragePoolDestroy(pool);
	virStoragePoolFree(pool);
	return r;
}

static int read_remote_file(
	struct remote_file *file, const char *path, const struct deadline *deadline)
{
	const char *slash = strrchr(path, '/');
	int r;

	if (!file->text || !slash || slash - path >= PATH_MAX) {
		snprintf(
			file->why, sizeof(file->why), "%s", strerror(file->text ? EINVAL : ENOMEM));
		return -EAGAIN;
	}
	snprintf(file->directory, sizeof(file->directory), "%.*s",
		slash == path ? 1 : (int)(slash - path), path);
	file->name = slash + 1;
	r = read_through_pool(file);
	for (int i = 1; r == -EAGAIN && i < ATTEMPTS && deadline_left(deadline) > 0; i++) {
		deadline_pause(deadline, RETRY_PAUSE);
		r = read_through_pool(file);
	}
	return r;
}

/* True if the file describes this VM. */
static bool describes_vm(struct remote_file *file, const struct domain_claim *claim,
	const char *uuid, const char *name)
{
	struct domain_xml described;

	if (domain_definition_parse(file->text, file->size, claim->name, claim->instance,
		    &described, file->why, sizeof(file->why)) < 0)
		return false;
	if (*described.uuid ? strcmp(described.uuid, uuid) == 0 : strcmp(described.name, name) == 0)
		return true;
	snprintf(file->why, sizeof(file->why), "it describes another guest, '%s'%s%s",
		described.name, *described.uuid ? " with the UUID " : "", described.uuid);
	return false;
}

/* Other drivers, such as those for ESX and VirtualBox, have storage pools of their own kind. */
static bool has_host_storage(virConnectPtr target)
{
	const char *type = virConnectGetType(target);

	return type && (strcmp(type, "QEMU") == 0 || strcmp(type, "Xen") == 0);
}

enum target_definition target_definition_check(virConnectPtr target, virDomainPtr domain,
	const struct domain_claim *claim, const struct deadline *deadline, struct answer *ret_why)
{
	auto_free char *text = calloc(1, DOMAIN_XML_MAX + 2);
	struct remote_file file = { .target = target, .text = text };
	char uuid[VIR_UUID_STRING_BUFLEN] = "";
	int r;

	if (!has_host_storage(target)) {
		snprintf(ret_why->text, sizeof(ret_why->text),
			"libvirt's driver there does not show the files of its host");
		return TARGET_DEFINITION_UNKNOWN;
	}
	virDomainGetUUIDString(domain, uuid);
	snprintf(file.pool_name, sizeof(file.pool_name), "relevo-%s", uuid);
	r = read_remote_file(&file, claim->config, deadline);
	if (r == 0 && describes_vm(&file, claim, uuid, virDomainGetName(domain)))
		return TARGET_DEFINITION_FOUND;
	if (r < 0 && r != -ENOENT) {
		snprintf(ret_why->text, sizeof(ret_why->text),
			"its definition there could not be checked: %s", file.why);
		return TARGET_DEFINITION_UNKNOWN;
	}
	snprintf(ret_why->text, sizeof(ret_why->text),
		"the target lacks its definition '%.300s': %s (copy the file there)", claim->config,
		file.why);
	return TARGET_DEFINITION_WRONG;
}
