// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * restore_use: checks whether the VM to restore is in use: in the cluster, according to the CIB and
 * crm_mon, or in libvirt on this node.
 */
#include "verbs/restore/restore_use.h"

#include <errno.h>
#include <libxml/tree.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/helper.h"
#include "base/log.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/message.h"
#include "cluster/cluster_tools.h"
#include "cluster/node_status.h"
#include "cluster/resource_status.h"
#include "guest/guest_xml.h"
#include "libvirt/virt_xml.h"
#include "verbs/restore/restore_context.h"

/* The cluster resource that runs a VM. */
struct cluster_guest {
	char resource[256]; /* "" if no resource runs this VM */
	char firmware_store[PATH_MAX];
	bool stopped; /* the cluster runs it nowhere, and will not start it by itself */
};

static bool runs_guest(const xmlNode *primitive, const char *guest)
{
	const char *name = cib_parameter(primitive, "name"), *why;
	const char *path = cib_parameter(primitive, "config");
	struct domain_xml domain;
	auto_free char *text = NULL;
	size_t size;

	if (!*path)
		path = cib_parameter(primitive, "xmfile");
	if (*name)
		return strcmp(name, guest) == 0;
	text = *path ? file_text(path, DOMAIN_XML_MAX, &size) : NULL;
	if (!text || domain_xml_parse(text, size, &domain, &why) < 0)
		return xml_is(primitive, "id", guest);
	return strcmp(domain.name, guest) == 0;
}

/*
 * Finds the resource that runs a VM, by the VM's name. Returns 0, -ENOENT if Pacemaker is not
 * installed, or another -errno and the reason. If this node lacks a resource's definition, the
 * resource's id counts as the VM's name.
 */
static int find_resource(const char *guest, const struct deadline *deadline,
	struct cluster_guest *ret, char why[REASON_MAX])
{
	const xmlNode *cib, *found = NULL;
	xmlDoc *document;
	int r = cluster_read(CLUSTER_CIB, deadline, &document, why);

	if (r < 0)
		return r;
	cib = xmlDocGetRootElement(document);
	do
		found = cib_next_primitive(cib, found);
	while (found && !(cib_kind(found) == KIND_GUEST && runs_guest(found, guest)));
	snprintf(ret->resource, sizeof(ret->resource), "%s", found ? xml_get(found, "id") : "");
	snprintf(ret->firmware_store, sizeof(ret->firmware_store), "%s",
		found ? cib_parameter(found, "firmware_store") : "");
	xmlFreeDoc(document);
	ret->stopped = true;
	if (!*ret->resource)
		return 0;
	r = cluster_read(CLUSTER_MONITOR, deadline, &document, why);
	if (r < 0)
		return r;
	ret->stopped = status_stays_stopped(monitor_status(document), ret->resource);
	xmlFreeDoc(document);
	return 0;
}

/* The VM must not run here, and no cluster may start it while its disks are written. */
static enum exit_code check_stopped(struct restore *restore, const struct deadline *deadline)
{
	const char *name = restore->guest.name;
	const char *fields[] = { "look", "qemu:///system", "", name, NULL };
	struct cluster_guest found = { .stopped = true };
	struct deadline cluster_deadline = deadline_part(deadline, 2); /* leave time for libvirt */
	char why[REASON_MAX];
	struct answer answer;
	int r = find_resource(name, &cluster_deadline, &found, why);

	/* The cluster may run it elsewhere, on the same disks, and start it a second time. */
	if (r < 0 && (*found.resource || (r == -ETIMEDOUT && !restore->is_copy)))
		return cli_error(0, "wait until it answers, or stop it on this node",
			"pacemaker does not report whether the cluster runs guest '%s': %s", name,
			why);
	if (r < 0 && r != -ENOENT && !restore->is_copy && !restore->warned)
		cli_report(name, "cannot determine whether it runs on another node: %s", why);
	restore->warned = true;
	restore->is_clustered = *found.resource;
	snprintf(restore->resource, sizeof(restore->resource), "%s", found.resource);
	memcpy(restore->firmware_store, found.firmware_store, sizeof(found.firmware_store));
	if (!found.stopped) {
		snprintf(why, sizeof(why),
			"stop it first: crm_resource --resource %s --meta --set-parameter target-role --parameter-value Stopped",
			found.resource);
		return cli_error(0, why, "the cluster runs guest '%s'", name);
	}
	r = helper_ask("backup", fields, NULL, deadline, &answer);
	if (r < 0)
		return cli_error(
			0, NULL, "cannot ask libvirt for guest '%s': %s", name, answer.text);
	if (strcmp(answer.text, "running") == 0)
		return cli_error(0, "shut it down, or restore it under another --name",
			"guest '%s' runs", name);
	if (restore->is_copy && (strcmp(answer.text, "absent") != 0 || restore->is_clustered))
		return cli_error(0, "choose another --name", "there is a guest '%s' already", name);
	return EXIT_OK;
}

/*
 * Finds a libvirt domain by UUID, or by name if `uuid` is empty. Both results are "" without one.
 */
static enum exit_code identify_domain(const char *uuid, const char *name,
	const struct deadline *deadline, struct answer *answer, const char **ret_name,
	const char **ret_uuid)
{
	const char *fields[] = { "identify", "qemu:///system", uuid, name, NULL };
	char *tab;

	if (helper_ask("virt", fields, NULL, deadline, answer) < 0)
		return cli_error(0, NULL, "cannot ask libvirt for guest '%s': %s",
			*name ? name : uuid, answer->text);
	tab = strchr(answer->text, '\t');
	*ret_name = tab ? answer->text : "";
	*ret_uuid = tab ? tab + 1 : "";
	if (tab)
		*tab = '\0';
	return EXIT_OK;
}

/* Without this check, libvirt would refuse the definition only after the disks were written. */
static enum exit_code check_identity(const struct restore *restore, const struct deadline *deadline)
{
	static const char hint[] = "undefine that one, or restore it under another --name";
	const struct guest_xml *guest = &restore->guest;
	const char *name, *uuid;
	struct answer answer;
	enum exit_code code;

	if (restore->is_clustered)
		return EXIT_OK;
	code = identify_domain("", guest->name, deadline, &answer, &name, &uuid);
	if (code == EXIT_OK && *uuid && strcasecmp(uuid, guest->uuid) != 0)
		return cli_error(0, hint,
			"cannot restore guest '%s': libvirt has another guest of this name, with UUID %s",
			guest->name, uuid);
	if (code == EXIT_OK)
		code = identify_domain(guest->uuid, "", deadline, &answer, &name, &uuid);
	if (code == EXIT_OK && *name && strcmp(name, guest->name) != 0)
		return cli_error(0, hint,
			"cannot restore guest '%s': libvirt has a guest '%s' with the same UUID",
			guest->name, name);
	return code;
}

/* Finds a disk's path in a tab-separated list of "vda=PATH", or returns NULL. Modifies the list. */
static const char *find_disk_path(char *list, const char *disk)
{
	size_t length = strlen(disk);
	char *item;

	while ((item = strsep(&list, "\t")))
		if (strncmp(item, disk, length) == 0 && item[length] == '=')
			return item + length + 1;
	return NULL;
}

/*
 * Refuses new paths for an existing VM, which would otherwise next start from the restored disks
 * although the user only wanted to inspect them.
 */
static enum exit_code check_disk_paths(
	const struct restore *restore, const struct deadline *deadline)
{
	const struct guest_xml *guest = &restore->guest;
	const char *fields[] = { "disks", "qemu:///system", guest->uuid, guest->name, NULL };
	struct answer answer, list;

	if (restore->is_clustered || restore->is_copy || restore->replace)
		return EXIT_OK;
	if (helper_ask("backup", fields, NULL, deadline, &answer) < 0)
		return cli_error(
			0, NULL, "cannot ask libvirt for guest '%s': %s", guest->name, answer.text);
	for (int i = 0; i < guest->count; i++) {
		const struct guest_xml_disk *disk = &guest->disks[i];
		const char *current;

		list = answer;
		current = find_disk_path(list.text, disk->name);
		if (current && strcmp(current, disk->place) != 0)
			return cli_error(0,
				"--name=NAME restores a second guest, --replace changes this one",
				"guest '%s' has its disk '%s' at '%s', and not at '%s'",
				guest->name, disk->name, current, disk->place);
	}
	return EXIT_OK;
}

enum exit_code restore_check_use(struct restore *restore, const struct deadline *deadline)
{
	enum exit_code code = check_stopped(restore, deadline);

	if (code == EXIT_OK)
		code = check_identity(restore, deadline);
	return code == EXIT_OK ? check_disk_paths(restore, deadline) : code;
}
