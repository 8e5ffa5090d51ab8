// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * change_disk: grows a disk while its VM runs. An LVM tag records the target size until all volumes
 * have it, so that repeating "+10G" after an interruption adds the space only once.
 */
#include "verbs/change/change_disk.h"

#include "cli/common.h"
#include "cli/format.h"
#include "guest/guest.h"
#include "guest/guest_parts.h"
#include "guest/hypervisor.h"
#include "remote/host_facts.h"
#include "storage/storage.h"
#include "storage/storage_kind.h"
#include "verbs/change/change_context.h"

/* Finds the increment and the target size of an interrupted resize. Returns false without one. */
static bool find_pending_resize(const struct guest *guest, const struct change_request *request,
	long long *ret_increment, long long *ret_target)
{
	const char *prefix = guest_tag(guest, arena_printf(".%s.by-", request->disk));

	for (int i = 0; i < guest->count; i++)
		guest_each_volume (volume, &guest->facts[i]) {
			const char *at = strstr(volume->tags, prefix);

			if (at && sscanf(at + strlen(prefix), "%lld.to-%lld", ret_increment,
					  ret_target) == 2)
				return true;
		}
	return false;
}

/*
 * The tag that records a resize: its increment and target size. The tag of an interrupted run is
 * reused, however this request is written, so that the last step removes it.
 */
static const char *format_resize_tag(
	const struct guest *guest, const struct change_request *request, long long target)
{
	long long increment = request->relative ? request->amount : 0;

	find_pending_resize(guest, request, &increment, &target);
	return guest_tag(
		guest, arena_printf(".%s.by-%lld.to-%lld", request->disk, increment, target));
}

/* Determines the disk's new size, or reports why it cannot. */
static enum exit_code choose_target_size(const struct change *change,
	const struct change_request *request, long long current, long long *ret)
{
	const struct guest *guest = &change->guest;
	long long increment, pending_target;

	*ret = request->relative ? current + request->amount : request->amount;
	if (find_pending_resize(guest, request, &increment, &pending_target)) {
		if (request->relative ? increment != request->amount
				      : pending_target != request->amount)
			return cli_error(0, NULL,
				"an earlier change of '%s' to %s was interrupted: relevo change %s %s=%lld completes it",
				request->disk, format_size(pending_target), guest->name,
				request->disk, pending_target);
		*ret = pending_target; /* may be below the present size, because LVM rounds to
					  extents */
		return EXIT_OK;
	}
	if (change->goal) {
		long long goal = strtoll(change->goal, NULL, 10);

		*ret = goal > current ? goal : current;
	}
	if (*ret < current)
		return cli_error(0, "its data would be truncated",
			"'%s' has %s and cannot be made smaller", request->disk,
			format_size(current));
	return EXIT_OK;
}

/* Xen grows no image. Only blkback notices that a device has grown, and a loop device does not. */
static enum exit_code check_backend(
	const struct guest *guest, const struct guest_disk *disk, bool *ret_is_live)
{
	const xmlNode *element = guest_disk_element(guest_running(guest), disk->name, disk->path);
	const xmlNode *driver = xml_child(element, "driver");
	bool is_raw = element && (!*xml_get(driver, "type") || xml_is(driver, "type", "raw"));
	bool is_kernel =
		!*xml_get(driver, "name") || xml_is(driver, "name", hypervisor_xen.disk_driver);

	*ret_is_live = true;
	if (!guest_hypervisor(guest)->lacks[FEATURE_IMAGE_GROWTH])
		return EXIT_OK;
	*ret_is_live = is_kernel && !storage_has_files(disk);
	if (is_raw)
		return EXIT_OK;
	return cli_error(0, "stop the VM, and use qemu-img resize",
		"Xen cannot grow '%s', because '%s' does not run with it as a raw disk", disk->name,
		guest->name);
}

enum exit_code change_disk_size(struct change *change, const struct change_request *request)
{
	const struct guest *guest = &change->guest;
	const struct guest_disk *disk = guest_find_disk(guest, request->disk);
	char list[NAME_LIST_MAX] = "";
	bool is_resumed, is_live;
	enum exit_code code;
	long long current, target, increment, pending_target;

	for (int i = 0; i < guest->disks; i++)
		name_list_add(list, "it has ", guest->disk[i].name);
	if (!disk || disk->read_only || !storage_of_disk(disk))
		return cli_error(
			0, list, "'%s' has no disk '%s' that can grow", guest->name, request->disk);
	current = guest_disk_size(guest, disk);
	if (!*guest->on || !current)
		return cli_error(0, "start it first",
			"a disk grows while its guest runs, and '%s' does not", guest->name);
	code = check_backend(guest, disk, &is_live);
	if (code == EXIT_OK)
		code = choose_target_size(change, request, current, &target);
	if (code != EXIT_OK)
		return code;
	change->goal = arena_printf("%lld", target);
	is_resumed = find_pending_resize(guest, request, &increment, &pending_target);
	if (target == current && !is_resumed) {
		change_describe(change, disk->name, "has %s already", format_size(current));
		return EXIT_OK;
	}
	change->disks.new_size = target;
	code = storage_of_disk(disk)->grow_disk(
		change_disks(change), &(struct grown_disk){ .disk = disk,
					      .target = target,
					      .tag = format_resize_tag(guest, request, target),
					      .is_resumed = is_resumed });
	change_describe(change, disk->name, "%s %s. It cannot be made smaller again.",
		change_format_transition(format_size(current), format_size(change->disks.new_size)),
		is_live ? "now" : "at its next start");
	return code;
}

enum exit_code change_move(struct change *change, const struct change_request *request)
{
	const struct guest_disk *disk = guest_find_disk(&change->guest, request->disk);
	const struct storage_kind *kind = disk ? storage_of_disk(disk) : NULL;
	bool moves;

	if (!kind || !kind->move_disk)
		return cli_error(0, NULL, "'%s' has no disk '%s' on DRBD", change->guest.name,
			request->disk);
	if (kind->move_disk(change_disks(change), disk, request->argument, &moves) != EXIT_OK)
		return EXIT_REFUSED;
	change_describe(change, disk->name,
		moves ? "moves to %s now, one site after the other. During each resync, the other site has the only UpToDate replica."
		      : "is on %s already",
		request->argument);
	return EXIT_OK;
}
