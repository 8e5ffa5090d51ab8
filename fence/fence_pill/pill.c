// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * pill: carries out one order on one to three SBD disks, and counts what they show. All disks are
 * asked at once, each by a process of its own that is killed or abandoned when the time is over.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/parallel.h"
#include "fencing/sbd_config.h"
#include "pill.h"

/* The order, for the processes that carry it out. */
static struct {
	const struct pill_order *order;
	const char *paths[PILL_DEVICES];
} job;

const char *pill_parse(struct pill_devices *ret, char *paths)
{
	char *rest = paths, *path;

	memset(ret, 0, sizeof(*ret));
	ret->io = sbd_config_disk_timeout();
	while ((path = strsep(&rest, ",; \t"))) {
		if (!*path)
			continue;
		if (*path != '/')
			return "a path that is not absolute";
		if (ret->count == PILL_DEVICES)
			return "more than three disks";
		for (int i = 0; i < ret->count; i++)
			if (strcmp(ret->paths[i], path) == 0)
				return "the same disk twice";
		ret->paths[ret->count++] = path;
	}
	return ret->count ? NULL : "no disk";
}

/*
 * No pill replaces the message that sbd has ended, or the next attempt would take it for a pill
 * that was read. A test message does not replace a pill.
 */
static int send_message(
	const struct sbd_device *device, const struct pill_order *order, struct sbd_disk *disk)
{
	int slot = sbd_find(disk, order->name), r;

	if (slot < 0)
		return -PILL_NO_SLOT;
	if (disk->slots[slot].message == SBD_EXIT && sbd_message_kills(order->message))
		return -PILL_SBD_ENDED;
	if (sbd_message_kills(disk->slots[slot].message) && order->message == SBD_TEST)
		return -PILL_NOT_READ;
	r = sbd_device_send(device, (unsigned)slot, order->message, order->from);
	return r < 0 ? r : sbd_device_read(device, disk);
}

static int allocate_slot(const struct sbd_device *device, const char *name, struct sbd_disk *disk)
{
	int r;

	if (sbd_find(disk, name) >= 0)
		return 0;
	for (unsigned i = 0; i < disk->header.slots; i++) {
		if (disk->slots[i].used)
			continue;
		r = sbd_device_allocate(device, i, name);
		return r < 0 ? r : sbd_device_read(device, disk);
	}
	return -PILL_NO_FREE_SLOT;
}

static int carry_out(const char *path, const struct pill_order *order, struct pill_view *view)
{
	auto_sbd_device struct sbd_device device = SBD_DEVICE_NONE;
	bool alone = order->verb == PILL_CREATE || order->verb == PILL_VACANT;
	int r = sbd_device_open(path, alone, &device);

	view->id = device.id;
	view->inode = device.inode;
	if (r == 0 && order->verb == PILL_VACANT)
		return order->force ? 0 : sbd_device_vacant(&device);
	if (r == 0 && order->verb == PILL_CREATE)
		r = sbd_device_create(&device, &order->header);
	if (r == 0)
		r = sbd_device_read(&device, &view->disk);
	if (r == 0 && order->verb == PILL_SEND)
		r = send_message(&device, order, &view->disk);
	if (r == 0 && order->verb == PILL_ALLOCATE)
		r = allocate_slot(&device, order->name, &view->disk);
	return r;
}

static void run_job(int number, void *result)
{
	struct pill_view *view = result;

	view->error = carry_out(job.paths[number], job.order, view);
}

static bool same_disk(const struct pill_view *a, const struct pill_view *b)
{
	const struct sbd_header *one = &a->disk.header, *other = &b->disk.header;

	if (a->id && a->id == b->id && a->inode == b->inode)
		return true;
	return one->minor > 0 && other->minor > 0 &&
	       memcmp(one->uuid, other->uuid, sizeof(one->uuid)) == 0;
}

/* One disk with two names counts once. */
static void refuse_doubles(struct pill_devices *devices)
{
	for (int i = 1; i < devices->count; i++)
		for (int j = 0; j < i; j++)
			if (!devices->views[i].error && !devices->views[j].error &&
				same_disk(&devices->views[i], &devices->views[j]))
				devices->views[i].error = -PILL_DISK_TWICE;
}

void pill_ask(struct pill_devices *devices, const struct pill_order *order,
	const struct deadline *deadline)
{
	int numbers[PILL_DEVICES], errors[PILL_DEVICES], count = 0, r;
	char names[PILL_DEVICES][160];
	const char *guards[PILL_DEVICES];
	auto_free struct pill_view *views = calloc(PILL_DEVICES, sizeof(*views));

	for (int i = 0; i < devices->count; i++) {
		if (devices->silent[i])
			continue;
		devices->views[i].error = -ENOMEM;
		if (!views)
			continue;
		snprintf(names[count], sizeof(names[count]), "pill-%.140s", devices->paths[i]);
		guards[count] = names[count];
		job.paths[count] = devices->paths[i];
		numbers[count++] = i;
	}
	job.order = order;
	r = count ? parallel_guarded(
			    run_job, count, views, sizeof(*views), guards, errors, deadline)
		  : 0;
	for (int i = 0; i < count; i++) {
		struct pill_view *view = &devices->views[numbers[i]];

		*view = views[i];
		if (r < 0 || errors[i] < 0)
			view->error = r < 0 ? r : errors[i];
		devices->silent[numbers[i]] = r == 0 && errors[i] < 0;
	}
	refuse_doubles(devices);
}

bool pill_most(const struct pill_devices *devices, int number)
{
	return number > devices->count / 2;
}

long pill_wait(const struct sbd_header *header, long io)
{
	long least = (long)header->watchdog + (long)header->loop + io;
	long msgwait = (long)header->msgwait;

	return (msgwait > least ? msgwait : least) * 1000;
}

int pill_readable(const struct pill_devices *devices)
{
	int good = 0;

	for (int i = 0; i < devices->count; i++)
		good += devices->views[i].error == 0;
	return good;
}

static bool same_times(const struct sbd_header *a, const struct sbd_header *b)
{
	return a->watchdog == b->watchdog && a->allocate == b->allocate && a->loop == b->loop &&
	       a->msgwait == b->msgwait;
}

enum pill_majority pill_count(
	const struct pill_devices *devices, const char *name, struct pill_tally *ret)
{
	const struct sbd_header *first = NULL;
	struct pill_tally tally = { 0 };

	for (int i = 0; i < devices->count; i++) {
		const struct sbd_disk *disk = &devices->views[i].disk;
		int slot;

		if (devices->views[i].error)
			continue;
		if (first && !same_times(first, &disk->header))
			return PILL_TIMES_DIFFER;
		first = &disk->header;
		slot = sbd_find(disk, name);
		if (slot < 0)
			continue;
		tally.good++;
		tally.clear += disk->slots[slot].message == SBD_CLEAR;
		tally.kill += sbd_message_kills(disk->slots[slot].message);
		tally.exit += disk->slots[slot].message == SBD_EXIT;
	}
	if (!pill_most(devices, pill_readable(devices)))
		return PILL_FEW_READABLE;
	if (!pill_most(devices, tally.good))
		return PILL_FEW_SLOTS;
	tally.wait = pill_wait(first, devices->io);
	*ret = tally;
	return PILL_COUNTED;
}

static const char *problem_text(int error)
{
	switch (-error) {
	case PILL_NO_SLOT:
		return "has no slot for this node";
	case PILL_NO_FREE_SLOT:
		return "has no free slot";
	case PILL_SBD_ENDED:
		return "shows that the node's sbd was told to exit";
	case PILL_NOT_READ:
		return "has a pill for this node that was not read yet";
	case PILL_DISK_TWICE:
		return "is the same disk as another one";
	default:
		return sbd_device_why(error);
	}
}

void pill_problems(const struct pill_devices *devices, char *text, size_t size)
{
	size_t used = 0;

	*text = '\0';
	for (int i = 0; i < devices->count && used < size; i++)
		if (devices->views[i].error)
			used += (size_t)snprintf(text + used, size - used, "%s'%s' %s",
				used ? "; " : "", devices->paths[i],
				problem_text(devices->views[i].error));
}
