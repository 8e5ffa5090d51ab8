// SPDX-License-Identifier: GPL-2.0-or-later
/* backup_files: the names are those that the helper `backup` and `relevo backup` write. */
#include "storage/backups/backup_files.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdint.h>
#include <sys/stat.h>

#include "base/child.h"
#include "base/digest.h"
#include "base/file.h"
#include "cli/common.h"
#include "guest/images/image.h"
#include "guest/vm_definition.h"
#include "libvirt/virt_xml.h"
#include "storage/backups/backup_manifest.h"

#define DIGITS ((size_t)2 * SHA256_DIGEST_SIZE)

bool backup_sums_parse(const char *text, struct backup_files *files)
{
	while (*(text += strspn(text, "\r\n"))) {
		const char *line = text, *name;

		text += strcspn(line, "\r\n");
		if (*line == '#')
			continue;
		if ((size_t)(text - line) <= DIGITS + 2 ||
			strspn(line, "0123456789abcdefABCDEF") != DIGITS || line[DIGITS] != ' ' ||
			!strchr(" *", line[DIGITS + 1]))
			return false;
		name = line + DIGITS + 2;
		if (strncmp(name, "./", 2) == 0)
			name += 2;
		words_add(&files->listed, arena_printf("%.*s", (int)(text - name), name));
		words_add(&files->digests, arena_printf("%.*s", (int)DIGITS, line));
	}
	return true;
}

static char *read_file(int directory_fd, const char *name, size_t *ret_size)
{
	return file_text(
		arena_printf("/proc/self/fd/%d/%s", directory_fd, name), DOMAIN_XML_MAX, ret_size);
}

static void read_disks(const char *text, size_t size, struct backup_files *files)
{
	xmlDoc *document = xml_read(text, size);

	vm_each_disk (disk, xmlDocGetRootElement(document)) {
		const char *image = arena_printf("%s.qcow2", disk.target);

		files->drives++;
		if (disk.is_read_only || !disk.source || strchr(image, '/'))
			continue;
		words_add(&files->images, image);
		words_add(&files->names, image);
	}
	xmlFreeDoc(document);
}

void backup_files_read(int directory_fd, struct backup_files *ret)
{
	/* The definition comes last, because it proves whose the other files are. */
	static const char *const small_files[] = { "nvram", "tpm2-00.permall", "tpm-00.permall",
		"tpm-state", BACKUP_SEED, BACKUP_MANIFEST, IMAGE_SUMS, "guest.xml", "domain.xml" };
	size_t size;
	auto_free char *sums = read_file(directory_fd, IMAGE_SUMS, &size);
	auto_free char *text = read_file(directory_fd, "domain.xml", &size);
	struct domain_xml domain;
	const char *why;

	*ret = (struct backup_files){ .uuid = "" };
	ret->has_sums = sums && backup_sums_parse(sums, ret);
	if (!text)
		text = read_file(directory_fd, "guest.xml", &size);
	if (text && domain_xml_parse(text, size, &domain, &why) == 0) {
		ret->uuid = arena_printf("%s", domain.uuid);
		read_disks(text, size, ret);
	}
	for (size_t i = 0; i < ARRAY_SIZE(small_files); i++)
		words_add(&ret->names, small_files[i]);
}

bool backup_file_matches(int directory_fd, const struct backup_files *files, const char *name)
{
	static char buffer[1 << 20];
	auto_close int fd =
		openat(directory_fd, name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	uint8_t digest[SHA256_DIGEST_SIZE];
	char digits[DIGITS + 1];
	struct sha256_ctx hash;
	struct stat info;
	ssize_t size;

	if (fd < 0 || fstat(fd, &info) < 0 || !S_ISREG(info.st_mode))
		return false;
	sha256_init(&hash);
	while ((size = read(fd, buffer, sizeof(buffer))) > 0)
		digest_update(&hash, buffer, (size_t)size);
	digest_finish(&hash, digest);
	for (size_t i = 0; i < sizeof(digest); i++)
		snprintf(digits + 2 * i, 3, "%02x", digest[i]);
	for (int i = 0; i < files->listed.count; i++)
		if (strcmp(files->listed.word[i], name) == 0)
			return size == 0 && strcasecmp(files->digests.word[i], digits) == 0;
	return false;
}

bool backup_disk_is_empty(const char *path, const char *format)
{
	const char *argv[] = { "qemu-img", "compare", "-q", "-f", "raw", "-F", format, "/dev/null",
		path, NULL };
	struct deadline deadline = deadline_in(COMPARE_TIMEOUT_MS);
	struct child child = { .argv = argv };

	return child_run(&child, &deadline) == 0 && child.status == 0;
}

void backup_remove_workspace(const char *directory)
{
	DIR *files = opendir(directory);

	if (!files)
		return;
	for (const struct dirent *file; (file = readdir(files));)
		unlinkat(dirfd(files), file->d_name, 0);
	closedir(files);
	rmdir(directory);
}
