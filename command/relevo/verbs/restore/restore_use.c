// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * restore_use: checks whether the VM to restore is in use: in the cluster, according to the CIB and
 * crm_mon, or in libvirt on this node.
 */
#include "verbs/restore/restore_use.h"

#include "base/helper.h"
#include "cli/common.h"
#include "cluster/node_status.h"
#include "cluster/resource_status.h"
#include "cluster/session.h"
#include "drbd/device_writer.h"
#include "guest/guest_xml.h"
#include "guest/hypervisor.h"
#include "guest/shared_volumes.h"
#include "guest/storage_users.h"
#include "guest/xen.h"
#include "storage/storage.h"
#include "storage/vm_hold.h"
#include "verbs/restore/restore_context.h"
#include "verbs/restore/restore_match.h"
#include "verbs/restore/restore_targets.h"

#define LVM_TIMEOUT_MS 60000

/* 0 for another VM. The UUID counts more than the name, which a VM may have changed. */
static int rank_user(const struct restore *restore, const struct storage_user *user)
{
	bool same_name = strcmp(user->name, restore->guest.name) == 0;
	bool same_uuid = *user->uuid && strcmp(user->uuid, restore->guest.uuid) == 0;

	if (user->source == STORAGE_BY_XL)
		return 0;
	if (*user->resource && (same_name || same_uuid))
		return 2 + 2 * same_uuid + same_name;
	/* Only a running cluster's resource may have another name or UUID than the backup. */
	if (restore->is_copy || !same_name || (*user->uuid && !same_uuid))
		return 0;
	return user->source == STORAGE_BY_RESOURCE ? 2 : 1;
}

/* Finds the VM's present definition: that of its resource, or else that of libvirt. */
static void find_present(struct restore *restore)
{
	int best = 0;

	restore->present = NULL;
	for (const struct storage_user *user = restore->users.hosts->first; user; user = user->next)
		if (rank_user(restore, user) > best) {
			best = rank_user(restore, user);
			restore->present = user;
		}
	restore->resource = restore->present ? restore->present->resource : "";
	restore->is_clustered = *restore->resource;
	restore->firmware_store = restore->is_clustered ? restore->present->firmware_store : "";
	if (restore->is_clustered)
		snprintf(restore->guest.name, sizeof(restore->guest.name), "%s",
			restore->present->name);
}

/* A Pacemaker Remote node has no CIB of its own, and a reinstalled host has none yet. Pacemaker's
 * authkey proves nothing, because Debian's package creates one. */
static bool is_cluster_host(const struct restore *restore)
{
	return restore->users.is_saved_cib ||
	       access("/etc/systemd/system/multi-user.target.wants/pacemaker_remote.service",
		       F_OK) == 0 ||
	       access("/etc/corosync/authkey", F_OK) == 0;
}

/* The VM may have been renamed, or added again with another UUID. */
static bool has_namesake_resource(const struct restore *restore)
{
	for (const struct storage_user *user = restore->users.hosts->first; user; user = user->next)
		if (user->source == STORAGE_BY_RESOURCE &&
			(strcmp(user->name, restore->guest.name) == 0 ||
				(*user->uuid && strcmp(user->uuid, restore->guest.uuid) == 0)))
			return true;
	return access(arena_printf("/etc/relevo/%s.xml", restore->guest.name), F_OK) == 0;
}

/* Without Pacemaker, only libvirt's own definition shows that the data to replace is not a
 * resource's. */
static bool may_be_resource(const struct restore *restore)
{
	return has_namesake_resource(restore) ||
	       (restore->replace && !restore->is_copy && !restore->present);
}

static enum exit_code check_cluster(struct restore *restore)
{
	const char *name = restore->guest.name;
	char *why = restore->users.cluster_why;
	int r = restore->users.cluster_error;
	bool stopped = true;
	xmlDoc *document = restore->is_clustered ? session_monitor() : NULL;

	if (restore->is_clustered)
		r = document ? 0 : session_explain(why);
	if (document) {
		const char *node = status_active_node(monitor_status(document), restore->resource);

		stopped = status_stays_stopped(monitor_status(document), restore->resource);
		restore->active_node = *node ? arena_printf("%s", node) : NULL;
	}
	if (r < 0 && is_cluster_host(restore) && may_be_resource(restore))
		return cli_error(0, "start Pacemaker here, or restore a copy with --name",
			"guest '%s' may be a cluster resource that runs on another node: %s", name,
			why);
	/* The cluster may run it elsewhere, on the same disks, and start it a second time. */
	if (r < 0 && (restore->is_clustered || (r == -ETIMEDOUT && !restore->is_copy)))
		return cli_error(0, "wait until it answers",
			"pacemaker does not report whether the cluster runs guest '%s': %s", name,
			why);
	if (r < 0 && r != -ENOENT && !restore->is_copy && !restore->warned)
		cli_report(name, "cannot determine whether it runs on another node: %s", why);
	restore->warned = true;
	restore->must_stop = !stopped && restore->may_stop && restore_list_own_disks(restore).count;
	if (stopped || restore->must_stop)
		return EXIT_OK;
	return cli_error(0,
		restore->replace
			? arena_printf("run this on one of its hosts, or first relevo stop %s",
				  restore->resource)
			: "--replace stops it and overwrites its disks, --name=NAME restores a second guest",
		"the cluster runs guest '%s'", name);
}

/* libvirt does not know a guest that xl has started, so Xen is asked for the name and the UUID. */
static enum exit_code restore_xen_check_stopped(const struct restore *restore)
{
	const struct guest_xml *guest = &restore->guest;
	struct xen_guest found;
	int r;

	if (restore->hypervisor != &hypervisor_xen)
		return EXIT_OK;
	r = xen_find_guest(hypervisor_xen.uri, guest->name, session_deadline(), &found);
	if (r == 0 && *guest->uuid)
		r = xen_find_guest(hypervisor_xen.uri, guest->uuid, session_deadline(), &found);
	if (r < 0)
		return cli_error(-r, "xenstored must run and answer",
			"cannot ask Xen for guest '%s'", guest->name);
	if (r == 0)
		return EXIT_OK;
	return cli_error(0, "shut it down, or restore it under another --name",
		"guest '%s' runs as Xen domain %d", guest->name, found.id);
}

/* Asks a helper about a domain: by UUID, or by name if `uuid` is empty. Reports a failure. */
static enum exit_code ask_libvirt(const struct restore *restore, const char *helper,
	const char *action, const char *uuid, const char *name, struct answer *ret)
{
	const char *fields[] = { action, restore->hypervisor->uri, uuid, name, NULL };

	if (helper_ask(helper, fields, NULL, session_deadline(), ret) < 0)
		return cli_error(0, NULL, "cannot ask libvirt for guest '%s': %s",
			*name ? name : uuid, ret->text);
	return EXIT_OK;
}

static enum exit_code check_stopped(const struct restore *restore)
{
	const char *name = restore->guest.name;
	struct answer answer;

	if (ask_libvirt(restore, "backup", "look", "", name, &answer) != EXIT_OK)
		return EXIT_REFUSED;
	if (restore->must_stop) /* libvirt has answered, which the check after the stop needs */
		return EXIT_OK;
	if (strcmp(answer.text, "running") == 0)
		return cli_error(0, "shut it down, or restore it under another --name",
			"guest '%s' runs", name);
	if (restore_xen_check_stopped(restore) != EXIT_OK)
		return EXIT_REFUSED;
	if (restore->is_copy && (strcmp(answer.text, "absent") != 0 || restore->is_clustered))
		return cli_error(0, "choose another --name", "there is a guest '%s' already", name);
	return EXIT_OK;
}

/* Without this check, libvirt would refuse the definition only after the disks were written. */
static enum exit_code check_identity(const struct restore *restore)
{
	static const char hint[] = "undefine that one, or restore it under another --name";
	const struct guest_xml *guest = &restore->guest;
	struct answer answer; /* the name, a tab and the UUID, if there is such a domain */
	char *tab;

	if (restore->is_clustered)
		return EXIT_OK;
	if (ask_libvirt(restore, "virt", "identify", "", guest->name, &answer) != EXIT_OK)
		return EXIT_REFUSED;
	tab = strchr(answer.text, '\t');
	if (tab && tab[1] && strcasecmp(tab + 1, guest->uuid) != 0)
		return cli_error(0, hint,
			"cannot restore guest '%s': libvirt has another guest of this name, with UUID %s",
			guest->name, tab + 1);
	if (ask_libvirt(restore, "virt", "identify", guest->uuid, "", &answer) != EXIT_OK)
		return EXIT_REFUSED;
	tab = strchr(answer.text, '\t');
	if (tab)
		*tab = '\0';
	if (tab && *answer.text && strcmp(answer.text, guest->name) != 0)
		return cli_error(0, hint,
			"cannot restore guest '%s': libvirt has a guest '%s' with the same UUID",
			guest->name, answer.text);
	return EXIT_OK;
}

/*
 * Refuses new paths for an existing VM, which would otherwise next start from the restored disks
 * although the user only wanted to inspect them.
 */
static enum exit_code check_disk_paths(const struct restore *restore)
{
	const struct guest_xml *guest = &restore->guest;

	if (restore->is_clustered || !restore->present || restore->replace)
		return EXIT_OK;
	for (const struct storage_use *use = restore->present->uses; use; use = use->next)
		for (int i = 0; i < guest->count && use->role == STORAGE_DISK; i++)
			if (strcmp(use->target, guest->disks[i].target) == 0 &&
				strcmp(use->path, guest->disks[i].path) != 0)
				return cli_error(0,
					"--name=NAME restores a second guest, --replace changes this one",
					"guest '%s' has its disk '%s' at '%s', and not at '%s'",
					guest->name, use->target, use->path, guest->disks[i].path);
	return EXIT_OK;
}

void restore_find_guest(struct restore *restore)
{
	restore->guest = restore->requested;
	storage_users_read(&restore->users);
	find_present(restore);
	restore_map_targets(restore);
}

enum exit_code restore_check_use(struct restore *restore)
{
	enum exit_code code = check_cluster(restore);

	if (code == EXIT_OK)
		code = check_stopped(restore);
	if (code == EXIT_OK)
		code = check_identity(restore);
	return code == EXIT_OK ? check_disk_paths(restore) : code;
}

/*
 * The LVM tag of a volume names the VM that owns it. An inactive volume has no device, so a file
 * would be created under its name.
 */
static enum exit_code check_target(const struct restore *restore, const struct vm_reference *disk)
{
	const char *own = restore->is_clustered ? restore->present->uuid : restore->guest.uuid;
	const char *hint = arena_printf("%s=PLACE restores it elsewhere", disk->target);
	struct deadline deadline = deadline_in(LVM_TIMEOUT_MS);
	char uuid[37], why[REASON_MAX];

	if (!storage_is_device(disk->path) || storage_is_replicated(disk->path) ||
		strncmp(disk->path, "/dev/shm/", strlen("/dev/shm/")) == 0)
		return EXIT_OK;
	if (shared_volumes_find_vm(disk->path, &deadline, uuid, why) < 0)
		return cli_error(0, hint, "cannot tell whose volume '%s' is: %s", disk->path, why);
	if (*uuid && strcmp(uuid, own) != 0)
		return cli_error(0, hint,
			"cannot restore disk '%s' to '%s': the volume belongs to the VM with UUID %s",
			disk->target, disk->path, uuid);
	if (!disk->is_block && strchr(disk->path + strlen("/dev/"), '/') &&
		access(disk->path, F_OK) < 0)
		return cli_error(0, hint,
			"cannot restore disk '%s' to '%s': there is no such device", disk->target,
			disk->path);
	return EXIT_OK;
}

enum exit_code restore_hold_volumes(struct restore *restore)
{
	struct vm_hold hold;
	struct words places = { 0 };
	enum exit_code code = EXIT_OK;

	restore->is_held = false;
	for (int i = 0; code == EXIT_OK && i < restore->guest.count; i++)
		code = check_target(restore, &restore->guest.disks[i]);
	if (code != EXIT_OK || !restore->is_clustered)
		return code;
	hold = (struct vm_hold){ .primitive =
					 cib_find_primitive(restore->users.cib, restore->resource),
		.name = restore->guest.name,
		.uuid = restore->present->uuid,
		.user = restore->present,
		.writes = restore_list_own_disks(restore).count > 0 };
	for (int i = 0; i < restore->guest.count; i++)
		words_add(&places, restore->guest.disks[i].path);
	if (restore->must_stop)
		return restore->active_node ? vm_hold_check(&hold, &places) : EXIT_OK;
	for (int i = 0; i < restore->guest.count; i++)
		if (restore_find_disk_at(restore, restore->guest.disks[i].path))
			device_writer_claim(restore->guest.disks[i].path);
	if (!disk_rewrite_needs_marks(&restore->rewrite) && vm_hold_can_be_omitted(&hold))
		return EXIT_OK;
	restore->is_held = true;
	return vm_hold_begin(&hold);
}
