// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * firmware: copies a VM's UEFI variables and TPM state between their files and its firmware store
 * (firmware_store.h). The agent's request has an action, the store, and then:
 * - restore: the VM's definition. Writes the files, before the VM starts. Answers warnings.
 * - replicate: the VM's name, its qemu process, and the name of a record. Starts the replicator.
 * - finish: the name of the record. Does the last save, if the replicator has not done it.
 *
 * From a shell, "firmware get STORE NAME" prints a file, and "firmware put STORE NAME" saves
 * standard input.
 */
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "base/helper.h"
#include "base/process.h"
#include "base/xml.h"
#include "firmware/firmware_replicator.h"
#include "firmware/firmware_restore.h"
#include "guest/firmware_check.h"
#include "guest/firmware_store.h"
#include "guest/guest_status.h"
#include "libvirt/virt_files.h"
#include "libvirt/virt_xml.h"

#define QCOW2_MAGIC "QFI\xfb"

struct definition {
	struct domain_xml domain;
	struct domain_firmware firmware;
	bool is_paused, is_arriving; /* by libvirt's status file */
};

static const char *check_domain(
	const xmlNode *domain, const char *store, const struct definition *definition)
{
	xml_each (disk, xml_child(domain, "devices"), "disk") {
		const xmlNode *source = xml_child(disk, "source");

		if (file_is_same(xml_get(source, *xml_get(source, "dev") ? "dev" : "file"), store))
			return "the firmware store is one of its disks";
	}
	if (*definition->firmware.tpm && !*definition->domain.uuid)
		return "it has a TPM, but no <uuid>";
	if (definition->firmware.kind == DOMAIN_TPM_FILE)
		return "its TPM has a <source> of type file, whose changes cannot be watched";
	if (definition->firmware.variables_are_no_file)
		return "its <nvram> is not a file";
	if (definition->firmware.has_varstore)
		return "its UEFI variables are in a <varstore>, which cannot be replicated";
	return NULL;
}

/* Reads a definition, or libvirt's status file of a running VM. Returns NULL, or what is wrong. */
static const char *read_definition(const char *path, const char *store, struct definition *ret)
{
	size_t size;
	auto_free char *text = file_text(path, DOMAIN_XML_MAX, &size), *plain = NULL;
	xmlDoc *document = text ? xml_read(text, size) : NULL;
	xmlNode *root = document ? xmlDocGetRootElement(document) : NULL;
	const char *why = "it is not libvirt's XML";

	if (!text)
		return strerror(errno);
	ret->is_paused = xml_is(root, "state", "paused");
	ret->is_arriving = ret->is_paused && (xml_is(root, "reason", "starting up") ||
						     xml_is(root, "reason", "migration") ||
						     strstr(xml_get(root, "reason"), "post-copy"));
	if (xml_named(root, "domstatus") && xml_child(root, "domain"))
		xmlFreeNode(xmlDocSetRootElement(document, xml_child(root, "domain")));
	plain = document ? xml_write(document) : NULL;
	if (plain && domain_xml_parse(plain, strlen(plain), &ret->domain, &why) == 0 &&
		domain_firmware_parse(plain, strlen(plain), &ret->firmware) == 0)
		why = check_domain(xmlDocGetRootElement(document), store, ret);
	xmlFreeDoc(document);
	return why;
}

/* Finds the path for a copy. Returns false if the VM does not have such a file. */
static bool find_path(struct definition *definition, enum firmware_item item,
	const struct firmware_copy *copy, char ret[PATH_MAX])
{
	struct domain_firmware *firmware = &definition->firmware;
	bool is_qcow2 = copy->size > 4 && memcmp(copy->data, QCOW2_MAGIC, 4) == 0;
	const char *name;

	if (item == FIRMWARE_TPM) {
		for (int i = 0; domain_firmware_tpm_file(firmware, i, &name, ret); i++)
			if (strcmp(name, copy->name) == 0)
				return true;
		return false;
	}
	if (!*firmware->variables)
		snprintf(firmware->variables, sizeof(firmware->variables),
			DOMAIN_NVRAM_FOLDER "/%s_VARS.%s", definition->domain.name,
			is_qcow2 ? "qcow2" : "fd");
	snprintf(ret, PATH_MAX, "%s", firmware->variables);
	return firmware->has_variables;
}

/* If the store has no copy yet, this node's file stays. */
static int restore_files(const struct firmware_store *store, struct definition *definition)
{
	const struct domain_firmware *firmware = &definition->firmware;
	char warnings[FIRMWARE_ITEMS][REASON_MAX] = { "" };

	for (int item = 0; item < FIRMWARE_ITEMS; item++) {
		const struct firmware_copy *copy = &store->copy[item];
		bool is_needed = item == FIRMWARE_TPM ? *firmware->tpm : firmware->has_variables;
		char path[PATH_MAX];
		int r;

		if (copy->is_damaged && is_needed)
			return helper_answer(EBADMSG,
				"both copies of the %s are damaged (restore a backup, or fill the store with zeroes to use this node's files)",
				firmware_item_title(item));
		if (!copy->data || !find_path(definition, item, copy, path))
			continue;
		r = firmware_restore(store, item, firmware, path, warnings[item]);
		if (r < 0)
			return helper_answer(-r, "%s", warnings[item]);
	}
	return helper_answer(
		0, "restored\t%s\t%s", warnings[FIRMWARE_VARIABLES], warnings[FIRMWARE_TPM]);
}

static int do_restore(const char *store_path, const char *file)
{
	struct definition definition = { 0 };
	const char *why = read_definition(file, store_path, &definition);
	struct firmware_store store;
	int r;

	if (why)
		return helper_answer(EINVAL, "'%s': %s", file, why);
	r = firmware_store_open(&store, store_path);
	if (r < 0)
		return helper_answer(-r, "%s", firmware_store_error(r));
	r = restore_files(&store, &definition);
	firmware_store_close(&store);
	return r;
}

/* The definition may have been edited since the VM's start, so libvirt's status file counts. */
static int do_replicate(const char *store, const char *name, const char *qemu, const char *record)
{
	static struct replicator_settings settings;
	struct firmware_place *variables = &settings.file[FIRMWARE_VARIABLES];
	struct definition definition = { 0 };
	char path[PATH_MAX];
	const char *why;
	int r;

	settings = (struct replicator_settings){ .guest = name, .record = record, .store = store };
	snprintf(path, sizeof(path), DOMAIN_STATUS_DIR "/%s.xml", name);
	why = read_definition(path, store, &definition);
	if (why)
		return helper_answer(EINVAL, "'%s': %s", path, why);
	if (process_parse(qemu, &settings.qemu) < 0)
		return helper_answer(EPROTO, "the request has no process");
	if (definition.is_arriving)
		return helper_answer(EAGAIN,
			"it is still starting or migrating, so this node's files may be outdated");
	settings.is_paused = definition.is_paused;
	snprintf(variables->path, sizeof(variables->path), "%s", definition.firmware.variables);
	variables->name = *variables->path ? FIRMWARE_VARIABLES_NAME : NULL;
	settings.file[FIRMWARE_TPM].name =
		domain_firmware_tpm_state(&definition.firmware, settings.file[FIRMWARE_TPM].path);
	r = replicator_start(&settings);
	if (r < 0)
		return helper_answer(-r, "cannot start the replicator: %s",
			r == -EBUSY ? "an earlier one has not exited" : strerror(-r));
	return helper_answer(0, "started");
}

static int do_finish(const char *record)
{
	char problem[REASON_MAX];
	int r = replicator_finish(record, problem);

	return r < 0 ? helper_answer(-r, "%s", problem) : helper_answer(0, "finished");
}

/* Returns NULL, or why it has failed. */
static const char *get_file(const struct firmware_store *store, const char *name)
{
	const struct firmware_copy *copy = &store->copy[firmware_item_by_name(name)];

	if (copy->is_damaged)
		return "both copies are damaged";
	if (!copy->data || strcmp(copy->name, name) != 0)
		return "it has no such file";
	if (fwrite(copy->data, copy->size, 1, stdout) != 1 || fflush(stdout) != 0)
		return strerror(errno);
	return NULL;
}

static const char *put_file(struct firmware_store *store, const char *name)
{
	static char data[FIRMWARE_FILE_MAX + 1];
	size_t size = fread(data, 1, sizeof(data), stdin);
	struct firmware_check check = firmware_check(firmware_item_by_name(name), data, size);
	int r;

	if (ferror(stdin) || size == 0)
		return "standard input is empty or cannot be read";
	r = firmware_store_save(store, name, data, size);
	/* It may be the only copy of an imported VM, so it is not refused. */
	if (r == 0 && firmware_is_torn(&check))
		fprintf(stderr,
			"firmware: '%s' is saved, but is incomplete: a start prefers an intact copy\n",
			name);
	else if (r == 0 && check.has_gap)
		fprintf(stderr,
			"firmware: '%s' is saved, but a live migration has damaged it (prefer an earlier copy)\n",
			name);
	return r < 0 ? firmware_store_error(r) : NULL;
}

static int run_command(int argc, char **argv)
{
	bool is_get = strcmp(argv[1], "get") == 0;
	struct firmware_store store;
	const char *why;
	int r;

	if (argc != 4 || (!is_get && strcmp(argv[1], "put") != 0) ||
		firmware_item_by_name(argv[3]) < 0) {
		fputs("usage: firmware get|put STORE nvram|tpm2-00.permall|tpm-00.permall\n",
			stderr);
		return 2;
	}
	r = firmware_store_open(&store, argv[2]);
	if (r < 0)
		why = firmware_store_error(r);
	else
		why = is_get ? get_file(&store, argv[3]) : put_file(&store, argv[3]);
	firmware_store_close(&store);
	if (why)
		fprintf(stderr, "firmware: cannot %s '%s' in '%s': %s\n", is_get ? "read" : "save",
			argv[3], argv[2], why);
	return why ? 1 : 0;
}

int main(int argc, char **argv)
{
	const char *fields[HELPER_FIELDS];
	char request[16384];

	if (argc > 1)
		return run_command(argc, argv);
	if (helper_request(request, sizeof(request), fields) < 0)
		return helper_answer(EPROTO, "the request is malformed");
	if (strcmp(fields[0], "restore") == 0)
		return do_restore(fields[1], fields[2]);
	if (strcmp(fields[0], "replicate") == 0)
		return do_replicate(fields[1], fields[2], fields[3], fields[4]);
	if (strcmp(fields[0], "finish") == 0)
		return do_finish(fields[2]);
	return helper_answer(EPROTO, "the request is malformed");
}
