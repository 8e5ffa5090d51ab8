// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * virt_resources: what a guest needs of its host beside disks, by its XML: the data of its
 * firmware, storage pools and networks.
 */
#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/xml.h"
#include "virt_xml.h"

/* Copies a path; one that does not fit counts as none. */
static void copy_path(char *ret, size_t size, const char *folder, const char *path)
{
	if (snprintf(ret, size, "%s%s", folder, path) >= (int)size)
		*ret = '\0';
}

/* The first <backend> of an emulated TPM after `tpm`, or from the first TPM on (NULL). */
static xmlNode *next_emulator(const xmlNode *domain, xmlNode **tpm)
{
	xmlNode *backend;

	do {
		*tpm = *tpm ? xml_next(*tpm, "tpm")
			    : xml_child(xml_child(domain, "devices"), "tpm");
		backend = *tpm ? xml_child(*tpm, "backend") : NULL;
	} while (*tpm && !xml_is(backend, "type", "emulator"));
	return backend;
}

static void read_tpm(const xmlNode *domain, const char *uuid, struct domain_firmware *ret)
{
	xmlNode *tpm = NULL, *backend = next_emulator(domain, &tpm);
	const xmlNode *source = xml_child(backend, "source");
	const char *path = xml_get(source, "path");

	ret->is_tpm_1_2 = xml_is(backend, "version", "1.2");
	if (*path)
		copy_path(ret->tpm, sizeof(ret->tpm), "", path);
	else if (backend)
		copy_path(ret->tpm, sizeof(ret->tpm), DOMAIN_TPM_FOLDER "/", uuid);
	if (*path)
		ret->kind = xml_is(source, "type", "file") ? DOMAIN_TPM_FILE : DOMAIN_TPM_DIR;
}

/* The path is the element's text or, as libvirt 8.5 and newer also allow, that of a <source>. */
static void read_variables(const xmlNode *domain, struct domain_firmware *ret)
{
	const xmlNode *os = xml_child(domain, "os"), *loader = xml_child(os, "loader");
	const xmlNode *nvram = xml_child(os, "nvram");
	const xmlNode *source = xml_child(nvram, "source");
	xmlChar *text = nvram && !source ? xmlNodeGetContent(nvram) : NULL;
	const char *path = text ? (const char *)text : xml_get(source, "file");

	if (*path == '/')
		copy_path(ret->variables, sizeof(ret->variables), "", path);
	ret->variables_are_no_file = source && !*xml_get(source, "file");
	ret->has_varstore = xml_child(os, "varstore") != NULL;
	/* If the firmware's own file can be written, it has them. */
	ret->has_variables =
		nvram ||
		(!ret->has_varstore &&
			(xml_is(os, "firmware", "efi") || xml_is(loader, "type", "pflash")) &&
			!xml_is(loader, "stateless", "yes") && !xml_is(loader, "readonly", "no"));
	xmlFree(text);
}

/* The document if it is a domain's, or NULL. */
static xmlDoc *read_domain(const char *text, size_t size, struct domain_xml *ret)
{
	const char *why;

	return domain_xml_parse(text, size, ret, &why) < 0 ? NULL : xml_read(text, size);
}

int domain_firmware_parse(const char *text, size_t size, struct domain_firmware *ret)
{
	struct domain_xml domain;
	xmlDoc *document = read_domain(text, size, &domain);
	const xmlNode *root = xmlDocGetRootElement(document);

	if (!document)
		return -EBADMSG;
	*ret = (struct domain_firmware){ 0 };
	read_tpm(root, domain.uuid, ret);
	read_variables(root, ret);
	xmlFreeDoc(document);
	return 0;
}

bool domain_firmware_tpm_file(const struct domain_firmware *firmware, int index,
	const char **ret_name, char ret_path[PATH_MAX])
{
	static const struct {
		enum domain_tpm kind;
		const char *name, *place;
	} rows[] = {
		{ DOMAIN_TPM_LIBVIRTS, "tpm2-00.permall", "/tpm2/tpm2-00.permall" },
		{ DOMAIN_TPM_LIBVIRTS, "tpm-00.permall", "/tpm1.2/tpm-00.permall" },
		{ DOMAIN_TPM_DIR, "tpm2-00.permall", "/tpm2-00.permall" },
		{ DOMAIN_TPM_DIR, "tpm-00.permall", "/tpm-00.permall" },
		{ DOMAIN_TPM_FILE, "tpm-state", "" },
	};

	for (size_t i = 0; *firmware->tpm && i < sizeof(rows) / sizeof(*rows); i++) {
		if (rows[i].kind != firmware->kind || index-- > 0)
			continue;
		*ret_name = rows[i].name;
		snprintf(ret_path, PATH_MAX, "%s%s", firmware->tpm, rows[i].place);
		return true;
	}
	return false;
}

const char *domain_firmware_tpm_state(
	const struct domain_firmware *firmware, char ret_path[PATH_MAX])
{
	int index = firmware->is_tpm_1_2 && firmware->kind != DOMAIN_TPM_FILE;
	const char *name;

	return domain_firmware_tpm_file(firmware, index, &name, ret_path) ? name : NULL;
}

char *domain_firmware_place_variables(const char *text, size_t size, const char *path)
{
	struct domain_firmware firmware;
	xmlDoc *document;
	xmlNode *os, *nvram;
	xmlChar *escaped;
	char *ret;

	if (!*path || domain_firmware_parse(text, size, &firmware) < 0 || !firmware.has_variables ||
		*firmware.variables)
		return NULL;
	document = xml_read(text, size);
	os = xml_child(xmlDocGetRootElement(document), "os");
	nvram = xml_child(os, "nvram");
	if (xml_child(nvram, "source")) { /* they are no file */
		xmlFreeDoc(document);
		return NULL;
	}
	if (!nvram)
		nvram = xmlNewChild(os, NULL, (const xmlChar *)"nvram", NULL);
	escaped = xmlEncodeSpecialChars(document, (const xmlChar *)path);
	xmlNodeSetContent(nvram, escaped);
	xmlFree(escaped);
	ret = xml_write(document);
	xmlFreeDoc(document);
	return ret;
}

char *domain_firmware_drop_features(char *text)
{
	xmlDoc *document = text ? xml_read(text, strlen(text)) : NULL;
	xmlNode *os = document ? xml_child(xmlDocGetRootElement(document), "os") : NULL;
	xmlNode *features = *xml_get(os, "firmware") ? NULL : xml_child(os, "firmware");

	if (features) {
		xmlUnlinkNode(features);
		xmlFreeNode(features);
		free(text);
		text = xml_write(document);
	}
	xmlFreeDoc(document);
	return text;
}

char *domain_firmware_keep_tpm(const char *text, size_t size)
{
	struct domain_xml domain;
	xmlDoc *document = read_domain(text, size, &domain);
	const xmlNode *root = xmlDocGetRootElement(document);
	xmlNode *tpm = NULL, *backend;
	bool change = false;
	char *ret = NULL;

	while (document && (backend = next_emulator(root, &tpm))) {
		if (*xml_get(backend, "persistent_state"))
			continue;
		xmlSetProp(backend, (const xmlChar *)"persistent_state", (const xmlChar *)"yes");
		change = true;
	}
	if (change)
		ret = xml_write(document);
	xmlFreeDoc(document);
	return ret;
}

struct list {
	struct domain_resource *all;
	int count;
};

static bool is_known(const struct list *list, bool pool, const char *name)
{
	for (int i = 0; i < list->count; i++)
		if (list->all[i].pool == pool && strcmp(list->all[i].name, name) == 0)
			return true;
	return false;
}

static int add_resource(struct list *list, const xmlNode *source, bool pool)
{
	xmlChar *name = xmlGetNoNsProp(source, (const xmlChar *)(pool ? "pool" : "network"));
	struct domain_resource *next = &list->all[list->count];
	int r = 0;

	if (!name || !*name || is_known(list, pool, (const char *)name))
		r = 0;
	else if (list->count == DOMAIN_RESOURCES_MAX ||
		 strlen((const char *)name) >= sizeof(next->name))
		r = -E2BIG;
	else {
		next->pool = pool;
		strcpy(next->name, (const char *)name);
		list->count++;
	}
	xmlFree(name);
	return r;
}

/* The node after this one, its children first; NULL at the end of `top`. */
static const xmlNode *next_of(const xmlNode *node, const xmlNode *top)
{
	if (node->children && node->type == XML_ELEMENT_NODE)
		return node->children;
	while (node != top && !node->next)
		node = node->parent;
	return node == top ? NULL : node->next;
}

static int collect_below(const xmlNode *devices, struct list *list)
{
	int r = 0;

	for (const xmlNode *node = devices; node && r == 0; node = next_of(node, devices)) {
		if (!xml_named(node, "source"))
			continue;
		r = add_resource(list, node, true);
		if (r == 0)
			r = add_resource(list, node, false);
	}
	return r;
}

static int collect_all(const xmlDoc *document, struct list *list)
{
	const xmlNode *root = xmlDocGetRootElement(document);
	int r = 0;

	if (!xml_named(root, "domain"))
		return -EBADMSG;
	for (const xmlNode *node = root->children; node && r == 0; node = node->next)
		if (xml_named(node, "devices"))
			r = collect_below(node, list);
	return r;
}

int domain_resources_parse(
	const char *text, size_t size, struct domain_resource ret[DOMAIN_RESOURCES_MAX])
{
	struct list list = { .all = ret };
	xmlDoc *document;
	int r;

	if (size > DOMAIN_XML_MAX)
		return -EBADMSG;
	document = xml_read(text, size);
	if (!document)
		return -EBADMSG;
	r = collect_all(document, &list);
	xmlFreeDoc(document);
	return r < 0 ? r : list.count;
}
