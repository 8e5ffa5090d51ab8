// SPDX-License-Identifier: GPL-2.0-or-later
/* backup_identity: only the resource's definition file shows that a UUID was invented. */
#include "verbs/backup/backup_identity.h"

#include <stdint.h>

#include "base/digest.h"
#include "base/file.h"
#include "cli/common.h"
#include "cluster/session.h"
#include "guest/hypervisor.h"
#include "guest/storage_users.h"
#include "guest/vm_definition.h"
#include "libvirt/virt_definition.h"
#include "libvirt/virt_xml.h"
#include "verbs/backup/backup_resource.h"

#define CIB_TIMEOUT_MS 10000

static int compare_words(const void *one, const void *other)
{
	return strcmp(*(const char *const *)one, *(const char *const *)other);
}

static const char *join_sorted(struct words *words)
{
	const char *text = "";

	if (words->count > 1)
		qsort((void *)words->word, (size_t)words->count, sizeof(*words->word),
			compare_words);
	for (int i = 0; i < words->count; i++)
		text = arena_printf("%s%s\n", text, words->word[i]);
	return text;
}

static const char *list_disks(const char *definition)
{
	struct words paths = { 0 };

	for (const struct storage_use *use = storage_read_definition(definition)->uses; use;
		use = use->next)
		if (use->role == STORAGE_DISK)
			words_add(&paths, use->path);
	return join_sorted(&paths);
}

/* Guest nodes and remote nodes come and go, so only Corosync's nodes count. */
static const char *list_nodes(const xmlNode *cib)
{
	struct words names = { 0 };

	cib_each_node (node, cib)
		words_add(&names, xml_get(node, "uname"));
	return join_sorted(&names);
}

/* The model may only guess the disks of an xl configuration, so that may have further paths. */
static bool has_disks(const char *text, size_t size, const char *disks)
{
	const struct vm_definition *definition = vm_definition_read(text, size, "");
	char *rest = (char *)arena_printf("%s", disks);
	const char *path;

	if (!definition || !definition->is_xl)
		return strcmp(list_disks(text), disks) == 0;
	while ((path = strsep(&rest, "\n")) && *path)
		if (!vm_refers_to(definition, path))
			return false;
	return true;
}

static bool lacks_uuid(const xmlNode *primitive, const char *guest, const char *disks)
{
	auto_free char *text = NULL;
	struct domain_xml domain;
	char why[REASON_MAX];
	size_t size;

	if (!*cib_parameter(primitive, "uuid"))
		text = file_text(hypervisor_resource_file(primitive), DOMAIN_XML_MAX, &size);
	return text &&
	       domain_definition_parse(text, size, guest, "", &domain, why, sizeof(why)) == 0 &&
	       !*domain.uuid && has_disks(text, size, disks);
}

static const char *format_digest(const char *text)
{
	uint8_t digest[SHA256_DIGEST_SIZE];
	struct sha256_ctx hash;
	const char *digits = "";

	sha256_init(&hash);
	digest_update(&hash, text, strlen(text));
	digest_finish(&hash, digest);
	for (size_t i = 0; i < sizeof(digest); i++)
		digits = arena_printf("%s%02x", digits, digest[i]);
	return digits;
}

const char *backup_identity(const char *guest)
{
	session_within(CIB_TIMEOUT_MS);
	const char *file = access("domain.xml", F_OK) == 0 ? "./domain.xml" : "./guest.xml";
	size_t size;
	auto_free char *running = file_text(file, DOMAIN_XML_MAX, &size);
	const char *disks;
	char why[REASON_MAX];
	const xmlNode *cib, *primitive;

	/* A domain that is defined in libvirt keeps its UUID. */
	if (!running || access(arena_printf("/etc/libvirt/qemu/%s.xml", guest), F_OK) == 0 ||
		access(arena_printf("/etc/libvirt/libxl/%s.xml", guest), F_OK) == 0 ||
		backup_read_resource(guest, &primitive, why) != 0 || !primitive)
		return "";
	cib = xmlDocGetRootElement(primitive->doc);
	disks = list_disks(running);
	if (!*disks || !lacks_uuid(primitive, guest, disks))
		return "";
	return format_digest(arena_printf("%s\n%s\n%s\n%s", cib_property(cib, "cluster-name"),
		list_nodes(cib), guest, disks));
}
