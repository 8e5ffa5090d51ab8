// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * sbd: SBD's mailboxes on a shared disk, as the sbd daemon reads them (sbd(8); its layout is that
 * of src/sbd.h and src/sbd-md.c of sbd 1.5): sector 0 is the header, sector 1+2i names the node
 * that has slot i, sector 2+2i is its mailbox. Numbers are big endian. Whole sectors are read and
 * written, and what was written is read back.
 */
#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "pill.h"

#define VERSION 2
/* O_DIRECT needs a buffer that is aligned to a sector; none is larger. */
#define ALIGNMENT 4096

/* Where the fields of a header are. */
enum {
	MAGIC = 0,
	MAJOR = 8,
	SLOTS = 9,
	SECTOR = 12,
	WATCHDOG = 16,
	ALLOCATE = 20,
	LOOP = 24,
	MSGWAIT = 28,
	MINOR = 32,
	UUID = 33,
};

static const char magic[8] = { 'S', 'B', 'D', '_', 'S', 'B', 'D', '_' };

static const char *const words[] = { "clear", "test", "reset", "off", "exit", "crashdump" };

unsigned sbd_node_sector(unsigned slot)
{
	return 1 + 2 * slot;
}

unsigned sbd_mailbox_sector(unsigned slot)
{
	return 2 + 2 * slot;
}

static uint32_t get_number(const unsigned char *bytes)
{
	return (uint32_t)bytes[0] << 24 | (uint32_t)bytes[1] << 16 | (uint32_t)bytes[2] << 8 |
	       bytes[3];
}

static void put_number(unsigned char *bytes, uint32_t number)
{
	for (int i = 0; i < 4; i++)
		bytes[i] = (unsigned char)(number >> (24 - 8 * i));
}

int sbd_header_parse(const unsigned char *bytes, uint32_t sector, struct sbd_header *ret)
{
	struct sbd_header header = {
		.version = bytes[MAJOR],
		.minor = bytes[MINOR],
		.slots = bytes[SLOTS],
		.sector = get_number(bytes + SECTOR),
		.watchdog = get_number(bytes + WATCHDOG),
		.allocate = get_number(bytes + ALLOCATE),
		.loop = get_number(bytes + LOOP),
		.msgwait = get_number(bytes + MSGWAIT),
	};

	if (memcmp(bytes + MAGIC, magic, sizeof(magic)) != 0)
		return -ENODATA;
	if (header.version != VERSION)
		return -EPROTONOSUPPORT;
	if (header.sector != sector || header.slots == 0)
		return -EBADMSG;
	memcpy(header.uuid, bytes + UUID, sizeof(header.uuid));
	*ret = header;
	return 0;
}

/* Copies a name; on the disk it need not end with a zero byte. */
static void copy_name(char name[SBD_NAME_MAX + 1], const unsigned char *bytes)
{
	memcpy(name, bytes, SBD_NAME_MAX);
	name[SBD_NAME_MAX] = '\0';
}

int sbd_disk_parse(const unsigned char *bytes, size_t size, uint32_t sector, struct sbd_disk *ret)
{
	struct sbd_header header;
	int r = size < sector ? -ENODATA : sbd_header_parse(bytes, sector, &header);

	if (r < 0)
		return r;
	if (size < (size_t)sector * sbd_node_sector(header.slots))
		return -ENOSPC;
	memset(ret, 0, sizeof(*ret));
	ret->header = header;
	for (unsigned i = 0; i < header.slots; i++) {
		const unsigned char *node = bytes + (size_t)sector * sbd_node_sector(i);
		const unsigned char *mailbox = bytes + (size_t)sector * sbd_mailbox_sector(i);
		struct sbd_slot *slot = &ret->slots[i];

		slot->used = node[0] != 0;
		copy_name(slot->name, node + 1);
		slot->message = mailbox[0] < SBD_UNDEFINED ? mailbox[0] : SBD_UNDEFINED;
		copy_name(slot->from, mailbox + 1);
	}
	return 0;
}

void sbd_header_format(const struct sbd_header *header, unsigned char *sector)
{
	memset(sector, 0, header->sector);
	memcpy(sector + MAGIC, magic, sizeof(magic));
	sector[MAJOR] = VERSION;
	sector[SLOTS] = (unsigned char)header->slots;
	put_number(sector + SECTOR, header->sector);
	put_number(sector + WATCHDOG, header->watchdog);
	put_number(sector + ALLOCATE, header->allocate);
	put_number(sector + LOOP, header->loop);
	put_number(sector + MSGWAIT, header->msgwait);
	sector[MINOR] = (unsigned char)header->minor;
	memcpy(sector + UUID, header->uuid, sizeof(header->uuid));
}

static void write_sector(
	unsigned char first, const char *name, uint32_t size, unsigned char *sector)
{
	memset(sector, 0, size);
	sector[0] = first;
	memcpy(sector + 1, name, strnlen(name, SBD_NAME_MAX));
}

void sbd_node_format(const char *name, uint32_t size, unsigned char *sector)
{
	write_sector(1, name, size, sector);
}

void sbd_mailbox_format(
	enum sbd_message message, const char *from, uint32_t size, unsigned char *sector)
{
	write_sector((unsigned char)message, from, size, sector);
}

int sbd_find(const struct sbd_disk *disk, const char *name)
{
	for (unsigned i = 0; i < disk->header.slots; i++)
		if (disk->slots[i].used &&
			strncasecmp(disk->slots[i].name, name, SBD_NAME_MAX) == 0)
			return (int)i;
	return -ENOENT;
}

const char *sbd_message_word(enum sbd_message message)
{
	return message < SBD_UNDEFINED ? words[message] : "undefined";
}

int sbd_message_parse(const char *word)
{
	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		if (strcasecmp(word, words[i]) == 0)
			return (int)i;
	return -EINVAL;
}

bool sbd_message_kills(enum sbd_message message)
{
	return message == SBD_RESET || message == SBD_OFF || message == SBD_CRASHDUMP;
}

void sbd_device_close(struct sbd_device *device)
{
	if (device->fd >= 0)
		close(device->fd);
	free(device->buffer);
	*device = SBD_DEVICE_NONE;
}

/* For a file: the smallest sectors, and no O_DIRECT, which some file systems refuse. */
static int open_kind(const char *path, bool alone, struct sbd_device *device)
{
	struct stat status;
	int sector = SBD_SECTOR_MIN, flags = O_RDWR | O_SYNC | O_CLOEXEC | O_NOCTTY;

	if (stat(path, &status) < 0)
		return -errno;
	if (S_ISBLK(status.st_mode))
		flags |= O_DIRECT | (alone ? O_EXCL : 0);
	else if (!S_ISREG(status.st_mode))
		return -ENOTBLK;
	device->fd = open(path, flags);
	if (device->fd < 0)
		return -errno;
	if (S_ISBLK(status.st_mode) && ioctl(device->fd, BLKSSZGET, &sector) < 0)
		return -errno;
	if (sector < SBD_SECTOR_MIN || sector > SBD_SECTOR_MAX)
		return -EBADMSG;
	device->sector = (uint32_t)sector;
	device->id = S_ISBLK(status.st_mode) ? status.st_rdev : status.st_dev;
	device->inode = S_ISBLK(status.st_mode) ? 0 : status.st_ino;
	return 0;
}

int sbd_device_open(const char *path, bool alone, struct sbd_device *ret)
{
	auto_sbd_device struct sbd_device device = SBD_DEVICE_NONE;
	void *buffer;
	int r = open_kind(path, alone, &device);

	if (r < 0)
		return r;
	device.size = (size_t)device.sector * sbd_node_sector(SBD_SLOTS_MAX);
	if (posix_memalign(&buffer, ALIGNMENT, device.size) != 0)
		return -ENOMEM;
	device.buffer = buffer;
	memset(device.buffer, 0, device.size);
	*ret = device;
	device = SBD_DEVICE_NONE;
	return 0;
}

/* Reads `size` bytes from the beginning; fewer, where the device ends. */
static ssize_t read_start(const struct sbd_device *device, size_t size)
{
	size_t used = 0;

	while (used < size) {
		ssize_t part = pread(device->fd, device->buffer + used, size - used, (off_t)used);

		if (part < 0 && errno != EINTR)
			return -errno;
		if (part == 0 || (part > 0 && part % device->sector != 0))
			break;
		if (part > 0)
			used += (size_t)part;
	}
	return (ssize_t)used;
}

int sbd_device_read(const struct sbd_device *device, struct sbd_disk *ret)
{
	struct sbd_header header;
	ssize_t size = read_start(device, device->sector);
	int r;

	if (size < 0)
		return (int)size;
	if ((size_t)size < device->sector)
		return -ENODATA;
	r = sbd_header_parse(device->buffer, device->sector, &header);
	if (r < 0)
		return r;
	size = read_start(device, (size_t)device->sector * sbd_node_sector(header.slots));
	return size < 0 ? (int)size
			: sbd_disk_parse(device->buffer, (size_t)size, device->sector, ret);
}

/* Writes the first `count` sectors of the buffer from sector `first` on, and reads them back. */
static int write_back(const struct sbd_device *device, unsigned first, unsigned count)
{
	size_t size = (size_t)count * device->sector;
	off_t at = (off_t)first * device->sector;
	auto_free void *written = malloc(size);
	ssize_t part;

	if (!written)
		return -ENOMEM;
	memcpy(written, device->buffer, size);
	part = pwrite(device->fd, device->buffer, size, at);
	if (part < 0)
		return -errno;
	if ((size_t)part != size)
		return -ENOSPC;
	memset(device->buffer, 0, size);
	part = pread(device->fd, device->buffer, size, at);
	if (part < 0)
		return -errno;
	return (size_t)part == size && memcmp(device->buffer, written, size) == 0 ? 0 : -EIO;
}

int sbd_device_allocate(const struct sbd_device *device, unsigned slot, const char *name)
{
	sbd_node_format(name, device->sector, device->buffer);
	return write_back(device, sbd_node_sector(slot), 1);
}

int sbd_device_send(
	const struct sbd_device *device, unsigned slot, enum sbd_message message, const char *from)
{
	sbd_mailbox_format(message, from, device->sector, device->buffer);
	return write_back(device, sbd_mailbox_sector(slot), 1);
}

int sbd_device_vacant(const struct sbd_device *device)
{
	ssize_t size = read_start(device, device->size);
	struct sbd_disk disk;

	if (size < 0)
		return (int)size;
	if (sbd_disk_parse(device->buffer, (size_t)size, device->sector, &disk) == 0) {
		for (unsigned i = 0; i < disk.header.slots; i++)
			if (disk.slots[i].used)
				return -EEXIST;
		return 0;
	}
	/* Checks the whole buffer, not only `size`: a file may end within a sector. */
	for (size_t i = 0; i < device->size; i++)
		if (device->buffer[i])
			return -ENOTEMPTY;
	return 0;
}

int sbd_device_create(const struct sbd_device *device, const struct sbd_header *header)
{
	struct sbd_header own = *header;
	int r;

	own.sector = device->sector;
	memset(device->buffer, 0, device->size);
	r = write_back(device, 0, sbd_node_sector(own.slots));
	if (r < 0)
		return r;
	sbd_header_format(&own, device->buffer);
	return write_back(device, 0, 1);
}

const char *sbd_device_why(int error)
{
	switch (-error) {
	case 0:
		return "is good";
	case ETIMEDOUT:
		return "did not answer in time";
	case EBUSY:
		return "is in use, or an earlier process still waits for it";
	case ECHILD:
		return "could not be read: its process died";
	case ENOTBLK:
		return "is not a block device";
	case ENODATA:
		return "holds no SBD header";
	case EPROTONOSUPPORT:
		return "holds an SBD header of another version";
	case EBADMSG:
		return "holds an SBD header for sectors of another size, or without slots";
	case EEXIST:
		return "is an SBD disk with nodes in its slots";
	case ENOTEMPTY:
		return "holds other data";
	case ENOSPC:
		return "is too small for its slots";
	default:
		return strerror(-error);
	}
}
