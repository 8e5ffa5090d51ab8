// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * backup_xen: a snapshot is below DRBD and needs no VM, so it neither delays a migration, a stop or
 * a failover, nor is it spoilt by one.
 */
#include "verbs/backup/backup_xen.h"

#include <ctype.h>
#include <fcntl.h>

#include "base/file.h"
#include "base/helper.h"
#include "cli/common.h"
#include "cli/subcommand.h"
#include "cluster/allow_list.h"
#include "cluster/node_status.h"
#include "cluster/resource_status.h"
#include "cluster/session.h"
#include "guest/guest_parts.h"
#include "guest/hypervisor.h"
#include "guest/storage_users.h"
#include "guest/vm_definition.h"
#include "guest/xen.h"
#include "guest/xl_config.h"
#include "libvirt/virt_definition.h"
#include "libvirt/virt_xml.h"
#include "remote/volume_hold.h"
#include "storage/backups/backup_files.h"
#include "storage/incomplete_disks.h"
#include "storage/shared_group.h"
#include "storage/vm_hold.h"
#include "verbs/backup/backup_domain.h"
#include "verbs/backup/backup_resource.h"

#define ASK_TIMEOUT_MS 60000
#define STOP_HINT      "stop the VM to back it up"

static const char *copy_lower_case(const char *text)
{
	char *lower = (char *)arena_printf("%s", text);

	for (char *c = lower; *c; c++)
		*c = (char)tolower((unsigned char)*c);
	return lower;
}

static void read_resource(struct xen_backup *xen, const xmlNode *cib)
{
	const xmlNode *primitive = backup_find_resource(cib, xen->guest);

	cib_each_primitive (other, cib) {
		words_add(&xen->managed_groups, shared_group_of_resource(other));
		if (cib_is_agent(other, guest_agents) && !allow_list_local_host(other))
			words_add(&xen->managed_groups, guest_resource_group(other));
	}
	if (!primitive)
		return;
	xen->primitive = primitive;
	xen->uri = hypervisor_resource_uri(primitive);
	xen->uuid = copy_lower_case(cib_parameter(primitive, "uuid"));
	xen->file = hypervisor_resource_file(primitive);
}

static enum exit_code read_cluster(struct xen_backup *xen)
{
	const xmlNode *cib = xmlDocGetRootElement(session_cib());

	if (!cib && (session_error() == -ENOENT || session_error() == -ENOTCONN))
		return EXIT_OK;
	if (!cib)
		return cli_error(0, "wait until it answers",
			"cannot tell whether other hosts share the disks of guest '%s': %s",
			xen->guest, session_why());
	read_resource(xen, cib);
	cib_each_node (node, cib)
		if (!host_name_equal(xml_get(node, "uname"), session_self()))
			words_add(&xen->peers, xml_get(node, "uname"));
	return EXIT_OK;
}

/* Why the VM is not proven to be stopped on all hosts, or NULL. */
static const char *find_activity(const struct xen_backup *xen)
{
	session_within(ASK_TIMEOUT_MS + cli_options.timeout);
	struct xen_guest found;
	int r = xen_find_guest(hypervisor_xen.uri, xen->guest, session_deadline(), &found);
	xmlDoc *status;

	if (r != 0)
		return r < 0 ? arena_printf("Xen does not answer: %s", strerror(-r))
			     : "it was started";
	if (!xen->primitive)
		return NULL;
	status = session_monitor();
	if (!status)
		return session_why();
	return status_stays_stopped(monitor_status(status), xml_get(xen->primitive, "id"))
		       ? NULL
		       : "the cluster runs it, or is about to start it";
}

/* libvirt has no domain of a stopped resource. It invents a UUID for an xl configuration. */
static enum exit_code identify_by_file(struct xen_backup *xen)
{
	size_t size;
	auto_free char *text = file_text(xen->file, DOMAIN_XML_MAX, &size);
	struct domain_xml domain;
	char why[REASON_MAX];

	if (!text)
		return cli_error(errno, "run this on one of its hosts",
			"cannot read '%s', the definition of guest '%s'", xen->file, xen->guest);
	if (domain_definition_parse(text, size, xen->guest, "", &domain, why, sizeof(why)) < 0)
		return cli_error(0, NULL, "cannot read '%s': %s", xen->file, why);
	if (!*domain.uuid && !xl_config_is(text, size))
		return cli_error(0, "add a <uuid>, or back it up while it runs",
			"the stopped guest '%s' has no UUID in '%s'", xen->guest, xen->file);
	if (!*domain.uuid && !*xen->uuid)
		guest_new_uuid(domain.uuid);
	if (*domain.uuid)
		xen->uuid = arena_printf("%s", domain.uuid);
	return EXIT_OK;
}

static enum exit_code identify_guest(struct xen_backup *xen)
{
	static const char hint[] =
		"virsh list shows the names; call this on the node where it runs";
	struct xen_guest found;
	const char *activity, *uuid;

	if (backup_identify_domain(xen->uri, xen->guest, &xen->is_running, &uuid) != EXIT_OK)
		return EXIT_REFUSED;
	if (xen->is_running || !*xen->file)
		xen->uuid = uuid;
	if (xen->is_running)
		return EXIT_OK;
	if (xen_find_guest(hypervisor_xen.uri, xen->guest, session_deadline(), &found) == 1)
		return cli_error(0, "start it through libvirt or ocf:relevo:domain",
			"guest '%s' was started with xl, so libvirt cannot describe it",
			xen->guest);
	if (!*uuid && !*xen->file)
		return cli_error(0, hint, "guest '%s' does not run here", xen->guest);
	activity = find_activity(xen);
	if (activity)
		return cli_error(0, hint, "guest '%s' does not run here: %s", xen->guest, activity);
	return *xen->file ? identify_by_file(xen) : EXIT_OK;
}

enum exit_code backup_xen_find(const char *guest, struct xen_backup **ret)
{
	struct xen_backup *xen = arena_alloc(sizeof(*xen));

	xen->guest = guest;
	xen->uri = hypervisor_xen.uri;
	xen->uuid = xen->file = "";
	if (read_cluster(xen) != EXIT_OK)
		return EXIT_REFUSED;
	*ret = hypervisor_of_uri(xen->uri) == &hypervisor_xen ? xen : NULL;
	return *ret ? identify_guest(xen) : EXIT_OK;
}

/* Has the helper write guest.xml. `ret_id` is the number of the running domain, or 0. */
static enum exit_code write_definition(const struct xen_backup *xen, int *ret_id)
{
	const char *fields[] = { "describe", xen->uri, xen->uuid, xen->guest, ".",
		xen->is_running ? "" : xen->file, NULL };
	struct deadline deadline = deadline_in(ASK_TIMEOUT_MS);
	struct answer answer;

	if (helper_ask("backup", fields, NULL, &deadline, &answer) < 0)
		return cli_error(0, NULL, "cannot back up guest '%s': %s", xen->guest, answer.text);
	*ret_id = atoi(backup_find_item(&answer, "id") ?: "0");
	backup_report_items(xen->guest, &answer);
	if (xen->is_running == (*ret_id > 0))
		return EXIT_OK;
	return cli_error(0, "try again", "guest '%s' has just started or stopped", xen->guest);
}

static enum exit_code read_disks(struct xen_backup *xen)
{
	auto_close int directory_fd = open(".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	size_t size;
	auto_free char *text = file_text("./guest.xml", DOMAIN_XML_MAX, &size);
	const struct vm_definition *definition = text ? vm_definition_read(text, size, "") : NULL;
	struct backup_files files;

	backup_files_read(directory_fd, &files);
	if (files.drives > GUEST_XML_DISKS)
		return cli_error(0, NULL,
			"cannot back up guest '%s': it has %d drives, and the limit is %d",
			xen->guest, files.drives, GUEST_XML_DISKS);
	if (!definition)
		return cli_error(0, NULL, "cannot read the definition of guest '%s'", xen->guest);
	vm_each_disk (disk, definition->domain) {
		if (!words_contain(&files.images, arena_printf("%s.qcow2", disk.target)))
			continue;
		if (*disk.path != '/' || !(disk.is_file || disk.is_block))
			return cli_error(0, NULL,
				"cannot back up guest '%s': its disk '%s' is not named by the path of a file or device",
				xen->guest, disk.target);
		xen->disks[xen->count++] = disk;
	}
	return EXIT_OK;
}

/* The first disk that is read during a hold instead of from a snapshot, or NULL. */
static const struct vm_reference *find_shared_device(const struct xen_backup *xen)
{
	for (int i = 0; i < xen->count; i++)
		if (vm_hold_is_needed_to_read(xen->primitive, xen->is_running, xen->disks[i].path))
			return &xen->disks[i];
	return NULL;
}

static enum exit_code hold_volumes(const struct xen_backup *xen, const struct vm_reference *shared)
{
	struct vm_hold hold = {
		.primitive = xen->primitive, .name = xen->guest, .uuid = xen->uuid
	};

	if (xen->is_running)
		return cli_error(0, STOP_HINT,
			"cannot back up guest '%s' while it runs: other hosts share its disk '%s', so a snapshot is unsafe",
			xen->guest, shared->path);
	if (vm_hold_begin(&hold) != EXIT_OK)
		return EXIT_REFUSED;
	cli_report(xen->guest, "the cluster cannot start it until its disks are copied");
	return EXIT_OK;
}

/* Opening a file makes NFS fetch its attributes. Returns 0 or -errno. */
static int read_attributes(const char *path, struct stat *ret)
{
	auto_close int fd = -1;

	if (stat(path, ret) < 0)
		return -errno;
	if (!S_ISREG(ret->st_mode))
		return 0;
	fd = open(path, O_RDONLY | O_CLOEXEC);
	return fd < 0 || fstat(fd, ret) < 0 ? -errno : 0;
}

static enum exit_code check_files(struct xen_backup *xen)
{
	for (int i = 0; i < xen->count; i++) {
		struct vm_reference *disk = &xen->disks[i];
		int r = read_attributes(disk->path, &xen->files[i]);

		if (r < 0)
			return cli_error(-r, NULL, "cannot back up guest '%s': cannot read '%s'",
				xen->guest, disk->path);
		guest_xml_move_disk(disk, disk->path, vm_image_format(disk->format),
			S_ISBLK(xen->files[i].st_mode));
		if (disk->is_file && xen->is_running)
			return cli_error(0, STOP_HINT ", or put its disks on LVM",
				"cannot back up guest '%s' while it runs: its disk '%s' is a file, of which Xen takes no snapshot",
				xen->guest, disk->path);
	}
	return EXIT_OK;
}

static enum exit_code plan_snapshots(struct xen_backup *xen, long long size)
{
	struct backup_snapshots *snapshots = &xen->snapshots;
	char why[REASON_MAX];

	backup_snapshots_remove_old(storage_this_host(), storage_this_host());
	if (backup_snapshots_plan(snapshots,
		    xen->primitive && allow_list_local_host(xen->primitive), size, why) < 0)
		return cli_error(0, NULL, "cannot back up guest '%s': %s", xen->guest, why);
	for (int i = 0; i < snapshots->devices.count; i++) {
		const char *group = snapshots->snapshot[i].group;

		if (words_contain(&xen->managed_groups, group))
			return cli_error(0, NULL,
				"cannot back up guest '%s': the cluster activates the volumes of '%s', where a snapshot is unsafe",
				xen->guest, group);
		if (xen->peers.count && backup_snapshots_check_group(group, &xen->peers, why) < 0)
			return cli_error(0, NULL, "cannot back up guest '%s': %s", xen->guest, why);
	}
	return EXIT_OK;
}

/* The snapshot of a single volume is of one instant without a pause. */
static enum exit_code take_snapshots(struct xen_backup *xen, int id, long long size)
{
	struct backup_snapshots *snapshots = &xen->snapshots;
	const struct backup_snapshot *snapshot = snapshots->snapshot;
	char why[REASON_MAX];
	const char *problem;
	long took;

	snapshots->guest = xen->guest;
	snapshots->uuid = xen->uuid;
	for (int i = 0; i < xen->count; i++)
		if (!xen->disks[i].is_file)
			words_add(&snapshots->devices, xen->disks[i].path);
	if (!snapshots->devices.count)
		return EXIT_OK;
	if (plan_snapshots(xen, size) != EXIT_OK)
		return EXIT_REFUSED;
	took = backup_snapshots_create(snapshots, xen->count > 1 ? id : 0, why);
	problem = took < 0 ? why : NULL;
	if (!problem && !xen->is_running)
		problem = find_activity(xen);
	if (problem) {
		cli_error(0, NULL, "cannot back up guest '%s': %s", xen->guest, problem);
		return EXIT_PROBLEM;
	}
	if (id && xen->count > 1)
		cli_report(xen->guest, "it was paused for %ld ms", took);
	for (int i = 0; i < xen->count; i++)
		if (!xen->disks[i].is_file) {
			xen->disks[i].path = snapshot->path;
			xen->sizes[i] = snapshot++->size;
		}
	return EXIT_OK;
}

/* A backup of half-restored disks could expire the one that is needed to finish the restore. */
static enum exit_code check_complete(const struct xen_backup *xen)
{
	session_within(ASK_TIMEOUT_MS + cli_options.timeout);
	xmlDoc *cib;

	if (!xen->primitive || xen->is_running)
		return EXIT_OK;
	cib = session_cib();
	if (!cib)
		return cli_error(0, "wait until it answers", "cannot back up guest '%s': %s",
			xen->guest, session_why());
	if (!incomplete_disks_list(xmlDocGetRootElement(cib), xml_get(xen->primitive, "id")).count)
		return EXIT_OK;
	return cli_error(0, "relevo status shows how to finish it",
		"cannot back up guest '%s': a restore or a rollback has partly overwritten its disks",
		xen->guest);
}

enum exit_code backup_xen_begin(struct xen_backup *xen, long long snapshot_size)
{
	const struct vm_reference *shared;
	enum exit_code code;
	int id = 0;

	if (check_complete(xen) != EXIT_OK || write_definition(xen, &id) != EXIT_OK ||
		read_disks(xen) != EXIT_OK)
		return EXIT_REFUSED;
	shared = find_shared_device(xen);
	code = shared ? hold_volumes(xen, shared) : EXIT_OK;
	if (code == EXIT_OK)
		code = check_files(xen);
	if (code == EXIT_OK && !shared)
		code = take_snapshots(xen, id, snapshot_size);
	if (code == EXIT_OK)
		code = check_complete(xen);
	if (code == EXIT_OK && xen->is_running)
		cli_report(xen->guest,
			"its file systems are only crash-consistent, because Xen cannot freeze them");
	return code;
}

/* No program can write to a file without changing its change time. */
static bool has_changed(const char *path, const struct stat *before)
{
	struct stat now;

	return read_attributes(path, &now) < 0 || now.st_ino != before->st_ino ||
	       now.st_ctim.tv_sec != before->st_ctim.tv_sec ||
	       now.st_ctim.tv_nsec != before->st_ctim.tv_nsec;
}

/* Why a disk that was read without a snapshot may have changed meanwhile, or NULL. */
static const char *find_change(const struct xen_backup *xen)
{
	bool is_direct = false;

	for (int i = 0; i < xen->count; i++) {
		if (xen->disks[i].is_file && has_changed(xen->disks[i].path, &xen->files[i]))
			return arena_printf("'%s' has changed during the copy", xen->disks[i].path);
		is_direct |= xen->sizes[i] == 0;
	}
	return is_direct && !xen->is_running ? find_activity(xen) : NULL;
}

int backup_xen_end(struct xen_backup *xen, char why[REASON_MAX])
{
	int r = backup_snapshots_remove(&xen->snapshots, why);
	const char *change = r == 0 ? find_change(xen) : NULL;

	volume_hold_end();
	if (change)
		snprintf(why, REASON_MAX, "%s", change);
	return change ? -1 : r;
}
