// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * virt_notes: sets a managed save aside, reads the XML of a saved guest of Xen, and notes what the
 * administrator should know of a guest that is being started.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/helper.h"
#include "base/state.h"
#include "guest/qemu.h"
#include "guest/xen.h"
#include "virt_files.h"
#include "virt_helper.h"
#include "virt_xml.h"

#define VERSION 2

#define XEN_IMAGE_HEAD 64

/* Pure: the length of the XML after this header, at most `most`; -EBADMSG if it is no header. */
static long xen_image_length(const char head[XEN_IMAGE_HEAD], long most)
{
	static const char magic[] = "libvirt-xml\n \0 \r"; /* its last NUL is not in the file */
	size_t length = sizeof(magic) - 1;
	uint32_t numbers[2];

	memcpy(numbers, head + length, sizeof(numbers));
	if (memcmp(head, magic, length) != 0 || numbers[0] > VERSION || numbers[1] == 0 ||
		numbers[1] > most)
		return -EBADMSG;
	return (long)numbers[1];
}

char *xen_image_xml(const char *path, size_t most)
{
	auto_close int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	char head[XEN_IMAGE_HEAD], *xml;
	long length;

	if (fd < 0)
		return NULL;
	errno = EBADMSG;
	if (read(fd, head, sizeof(head)) != sizeof(head))
		return NULL;
	length = xen_image_length(head, (long)most);
	xml = length < 0 ? NULL : calloc((size_t)length + 1, 1);
	if (xml && read(fd, xml, (size_t)length) != length) {
		free(xml);
		xml = NULL;
		errno = EBADMSG;
	}
	return xml;
}

__attribute__((format(printf, 2, 3))) static void add_note(
	struct virt_notes *notes, const char *format, ...)
{
	size_t used = strlen(notes->text);
	va_list args;

	if (used + 2 > sizeof(notes->text))
		return;
	notes->text[used++] = '\t';
	va_start(args, format);
	vsnprintf(notes->text + used, sizeof(notes->text) - used, format, args);
	va_end(args);
}

/* Gives the file a second name, under which libvirt does not know it. 0 or -errno. */
static int link_save(const char *folder, const char *name, char ret[PATH_MAX], struct stat *file)
{
	char path[PATH_MAX];

	if (!folder || snprintf(path, PATH_MAX, "%s/%s.save", folder, name) >= PATH_MAX ||
		snprintf(ret, PATH_MAX, "%s/%s.save.unused", folder, name) >= PATH_MAX)
		return -ENOTSUP;
	if (stat(path, file) < 0 || (unlink(ret) < 0 && errno != ENOENT) || link(path, ret) < 0)
		return -errno;
	return 0;
}

int virt_set_save_aside(
	virDomainPtr domain, const struct virt_request *request, struct virt_notes *notes)
{
	const char *folder = qemu_is_here(request->uri)  ? "/var/lib/libvirt/qemu/save"
			     : xen_is_here(request->uri) ? "/var/lib/libvirt/libxl/save"
							 : NULL;
	char path[PATH_MAX], when[PROBLEM_TIME_MAX];
	struct stat file;
	int r;

	if (virDomainIsActive(domain) != 0 || virDomainHasManagedSaveImage(domain, 0) != 1)
		return 0;
	r = link_save(folder, virDomainGetName(domain), path, &file);
	if (r < 0) {
		helper_answer(EIO,
			"its managed save, which may be old, cannot be set aside: %s (virsh managedsave-remove removes it)",
			strerror(-r));
		return -1;
	}
	if (virDomainManagedSaveRemove(domain, 0) < 0) {
		virt_answer_error();
		return -1;
	}
	add_note(notes,
		"is booted, and not restored from its managed save of %s, because its disks may have changed since (that save is now '%s')",
		problem_time(file.st_mtime, when), path);
	return 0;
}

static void note_place(struct virt_notes *notes, const char *what, const char *path)
{
	if (*path && virt_is_on_system(path))
		add_note(notes,
			"keeps its %s in '%s' on this node alone, and starts without that on another (set the parameter firmware_store, or put it on shared storage)",
			what, path);
}

void virt_note_start(
	virDomainPtr domain, const struct virt_request *request, struct virt_notes *notes)
{
	auto_free char *xml = qemu_is_here(request->uri) ? virDomainGetXMLDesc(domain, 0) : NULL;
	struct domain_firmware firmware;
	int autostart = 0;

	if (virDomainGetAutostart(domain, &autostart) == 0 && autostart)
		add_note(notes,
			"is also started by libvirt itself, on any node that defines it (turn that off: virsh autostart --disable)");
	if (!xml || notes->has_firmware_store ||
		domain_firmware_parse(xml, strlen(xml), &firmware) < 0)
		return;
	if (*firmware.tpm && !*request->uuid && virDomainIsPersistent(domain) == 0)
		add_note(notes, "has a new TPM after each start, because its XML has no <uuid>");
	else
		note_place(notes, "TPM", firmware.tpm);
	note_place(notes, "UEFI variables", firmware.variables);
}
