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
 * Completes the request with what an interrupted run has recorded. Its tag is reused, however this
 * request is written, so that the last step removes it.
 */
static enum exit_code choose_target_size(const struct change *change,
	const struct change_request *request, long long current, struct grown_disk *ret)
{
	const struct guest *guest = &change->guest;
	long long increment = request->relative ? request->amount : 0;

	ret->target = request->relative ? current + request->amount : request->amount;
	ret->is_resumed = find_pending_resize(guest, request, &increment, &ret->target);
	if (ret->is_resumed && request->amount != (request->relative ? increment : ret->target))
		return cli_error(0, NULL,
			"an earlier change of '%s' to %s was interrupted: relevo change %s %s=%lld completes it",
			request->disk, format_size(ret->target), guest->name, request->disk,
			ret->target);
	if (!ret->is_resumed && change->goal)
		ret->target = atoll(change->goal) > current ? atoll(change->goal) : current;
	/* A recorded target may be below the present size, because LVM rounds to extents. */
	if (!ret->is_resumed && ret->target < current)
		return cli_error(0, "its data would be truncated",
			"'%s' has %s and cannot be made smaller", request->disk,
			format_size(current));
	ret->tag = guest_tag(
		guest, arena_printf(".%s.by-%lld.to-%lld", request->disk, increment, ret->target));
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
	struct grown_disk grown = { .disk = disk };
	bool is_live;
	enum exit_code code;
	long long current;

	for (int i = 0; i < guest->disks; i++)
		name_list_add(list, "it has ", guest->disk[i].name);
	if (!disk || disk->read_only || !storage_of_disk(disk))
		return cli_error(
			0, list, "'%s' has no disk '%s' that can grow", guest->name, request->disk);
	current = guest_disk_size(guest, disk);
	if (!*guest->on)
		return cli_error(0, "start it first",
			"a disk grows while its guest runs, and '%s' does not", guest->name);
	if (!current)
		return cli_error(0, "check that the VM has this disk, and that its storage answers",
			"libvirt on '%s' does not report the size of '%s'", guest->on, disk->name);
	code = check_backend(guest, disk, &is_live);
	if (code == EXIT_OK)
		code = choose_target_size(change, request, current, &grown);
	if (code != EXIT_OK)
		return code;
	change->goal = arena_printf("%lld", grown.target);
	if (grown.target == current && !grown.is_resumed) {
		change_describe(change, disk->name, "has %s already", format_size(current));
		return EXIT_OK;
	}
	change->disks.new_size = grown.target;
	code = storage_of_disk(disk)->grow_disk(change_disks(change), &grown);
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
