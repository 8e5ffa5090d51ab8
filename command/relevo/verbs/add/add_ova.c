// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * add_ova: nothing is unpacked, so no name in an archive becomes a path. qemu-img is told each
 * disk's format, and never gets an image that refers to another file.
 */
#include "verbs/add/add_ova.h"

#include <fcntl.h>
#include <sys/stat.h>

#include "base/child.h"
#include "cli/common.h"
#include "guest/guest_identity.h"
#include "guest/images/image_source.h"
#include "remote/plan.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "verbs/add/add_context.h"
#include "verbs/add/add_image.h"
#include "verbs/add/ovf.h"

#define TAR_TYPE        156 /* offsets in a member's header */
#define TAR_MAGIC       257
#define TAR_MS          600000
#define LISTING_MAX     65536
#define OMISSIONS_SHOWN 20

#define UNPACK_HINT "unpack it with tar -xf, and import the .ovf file"

/* The bytes of a disk in a file. */
struct extent {
	const char *path;
	long long offset, size;
};

/* Runs tar with a NULL-terminated list of options. Reports a failure, and returns NULL. */
static char *run_tar(const char *const options[], const char *member, size_t most, size_t *ret_size)
{
	struct words *argv =
		words_split("tar --force-local --no-unquote --no-anchored --exclude=._* --file");
	struct deadline deadline = deadline_in(TAR_MS);
	struct child child = { 0 };
	char *text = NULL;
	int r;

	words_add(argv, add_options.import);
	for (; *options; options++)
		words_add(argv, *options);
	words_add(argv, "--");
	words_add(argv, member);
	words_add(argv, NULL);
	child.argv = argv->word;
	unsetenv("TAR_OPTIONS");
	setenv("LC_ALL", "C", 1);
	r = child_capture(&child, &deadline, most, &text, ret_size);
	arena_own(text);
	if (r == 0 && child.status == 0)
		return text;
	cli_error(-r, r == 0 ? "export or download it again" : NULL, "cannot read '%s' in '%s'%s%s",
		member, add_options.import, r == 0 ? ": " : "", r == 0 ? child.first : "");
	return NULL;
}

static bool read_block(const char *path, long long offset, unsigned char ret[TAR_BLOCK])
{
	auto_close int fd = open(path, O_RDONLY | O_CLOEXEC);

	memset(ret, 0, TAR_BLOCK);
	return fd >= 0 && pread(fd, ret, TAR_BLOCK, offset) > 0;
}

bool add_is_tar_header(const void *block)
{
	return memcmp((const char *)block + TAR_MAGIC, "ustar", 5) == 0;
}

/* tar prints the block of a member's header. A plain file's data follows that directly. */
static enum exit_code find_member(const char *name, struct extent *ret)
{
	static const char *const options[] = { "--list", "--verbose", "--block-number",
		"--numeric-owner", "--quoting-style=escape", "--no-wildcards", NULL };
	size_t size;
	char *listing = run_tar(options, name, LISTING_MAX, &size);
	unsigned char header[TAR_BLOCK];
	long long block = 0;
	int members = 0, files = 0;

	if (!listing)
		return EXIT_REFUSED;
	for (char *rest = listing, *line; (line = strsep(&rest, "\n"));) {
		members += *line && !strstr(line, ": ** ");
		files += sscanf(line, "block %*d: -%*s %*s %lld", &ret->size) == 1 &&
			 sscanf(line, "block %lld", &block) == 1;
	}
	if (members != 1 || files != 1)
		return cli_error(0, "export the VM again",
			"'%s' in '%s' is a link, or is there more than once", name,
			add_options.import);
	ret->path = add_options.import;
	ret->offset = (block + 1) * TAR_BLOCK;
	if (!read_block(ret->path, block * TAR_BLOCK, header) || !add_is_tar_header(header) ||
		(header[TAR_TYPE] && header[TAR_TYPE] != '0') ||
		memmem(header, sizeof(header), "GNUSparseFile", 13))
		return cli_error(
			0, UNPACK_HINT, "'%s' cannot be read in place from '%s'", name, ret->path);
	return EXIT_OK;
}

/* A link that was unpacked from an archive could lead to any file of this host. */
static enum exit_code find_file(const char *name, struct extent *ret)
{
	struct stat status;

	*ret = (struct extent){ .path = add_beside_import(name) };
	if (lstat(ret->path, &status) < 0)
		return cli_error(errno, "it belongs beside the .ovf file",
			"cannot read the disk '%s'", ret->path);
	if (!S_ISREG(status.st_mode))
		return cli_error(
			0, "put the disk itself there", "'%s' is not a regular file", ret->path);
	ret->size = status.st_size;
	return EXIT_OK;
}

/*
 * Returns qemu's driver for a disk, or NULL if opening it would open other files: a VMDK that is a
 * descriptor or has no capacity, a qcow2 image with a backing file or an external data file, or a
 * differencing VHD.
 */
static const char *probe_format(const unsigned char start[TAR_BLOCK])
{
	static const char zero[8];

	if (memcmp(start, "KDMV", 4) == 0)
		return memcmp(start + 12, zero, 8) == 0 ? NULL : "vmdk";
	if (memcmp(start, "QFI\xfb", 4) == 0)
		return memcmp(start + 8, zero, 8) != 0 || (start[7] >= 3 && start[79] & 4)
			       ? NULL
			       : "qcow2";
	if (memcmp(start, "conectix", 8) == 0)
		return start[63] == VHD_DIFFERENCING ? NULL : "vpc";
	if (memcmp(start + 64, "\x7f\x10\xda\xbe", 4) == 0)
		return "vdi";
	if (memcmp(start, "vhdxfile", 8) == 0)
		return "vhdx";
	if (memcmp(start, "COWD", 4) == 0 || memmem(start, TAR_BLOCK, "createType", 10))
		return NULL;
	return "raw";
}

/* `kind` is "disk" or "CD". */
static enum exit_code check_extent(const struct ovf_disk *disk, const struct extent *extent,
	const char *kind, unsigned char ret_start[TAR_BLOCK])
{
	if (!read_block(extent->path, extent->offset, ret_start) || extent->size == 0)
		return cli_error(
			0, "export or download it again", "the %s '%s' is empty", kind, disk->file);
	if (memcmp(ret_start, "\x1f\x8b", 2) == 0)
		return cli_error(0,
			"unpack the package with tar -xf and this file with gunzip, and import the .ovf file",
			"the %s '%s' is compressed with gzip", kind, disk->file);
	if (!disk->is_compressed && extent->size < disk->file_size)
		return cli_error(0, "export or download it again",
			"the %s '%s' is truncated: it has %lld of %lld bytes", kind, disk->file,
			extent->size, disk->file_size);
	return EXIT_OK;
}

static enum exit_code open_disk(
	const struct ovf_disk *disk, const struct extent *extent, struct disk_source *ret)
{
	unsigned char start[TAR_BLOCK];

	if (check_extent(disk, extent, "disk", start) != EXIT_OK)
		return EXIT_REFUSED;
	ret->name = ret->path = arena_printf("%s", disk->file);
	ret->format = probe_format(start);
	if (!ret->format)
		return cli_error(0,
			"if you trust it, qemu-img convert -O vmdk makes one file of it",
			"the disk '%s' refers to other files", disk->file);
	/* A raw disk has all of its bytes, so a smaller file is in a format that qemu does not
	 * know. */
	if (strcmp(ret->format, "raw") == 0 && extent->size < disk->capacity)
		return cli_error(0,
			"if it is compressed, unpack the package and the disk, and import the .ovf file",
			"the disk '%s' is truncated, or has an unknown format", disk->file);
	if (strcmp(ret->format, "raw") == 0 &&
		add_is_fixed_vhd(extent->path, extent->offset, extent->size))
		ret->format = "vpc";
	ret->arguments = *image_source_arguments(&(struct image_source){
		.path = extent->path,
		.format = ret->format,
		.offset = extent->offset,
		.length = (extent->size + TAR_BLOCK - 1) / TAR_BLOCK * TAR_BLOCK,
	});
	return add_check_packaged_image(ret, extent->size);
}

/* gunzip has removed the suffix of a compressed disk. */
static const char *name_unpacked(const struct ovf_disk *disk)
{
	const char *suffix = strrchr(disk->file, '.'), *name;

	if (!disk->is_compressed || !suffix || strcmp(suffix, ".gz") != 0)
		return disk->file;
	name = arena_printf("%.*s", (int)(suffix - disk->file), disk->file);
	return access(add_beside_import(name), F_OK) == 0 ? name : disk->file;
}

/* An archive that cannot be listed counts as having it, so that find_member() reports why. */
static bool has_file(const char *name, bool is_archive)
{
	static const char *const options[] = { "--list", "--quoting-style=literal", "--wildcards",
		NULL };
	const char *listing;
	size_t size;

	if (!is_archive)
		return access(add_beside_import(name), F_OK) == 0;
	listing = run_tar(options, "*", LISTING_MAX, &size);
	return !listing || strstr(listing, arena_printf("%s\n", name));
}

static enum exit_code omit_cd(struct add *add, const char *name, const char *why)
{
	add_note(add, "its CD '%s' is not carried over, because %s", name, why);
	return EXIT_OK;
}

/* The copies have the checksum in their name, so a file of that name needs no other proof. */
static enum exit_code open_cd(
	struct add *add, const struct ovf_disk *cd, bool is_archive, struct packaged_cd *ret)
{
	const char *name = is_archive ? cd->file : name_unpacked(cd);
	struct extent extent = { .path = "" };
	unsigned char start[TAR_BLOCK];
	auto_free char *hash = NULL;
	char why[REASON_MAX];

	if (add_is_xen(add) || !has_file(name, is_archive))
		return omit_cd(
			add, name, add_is_xen(add) ? "the hosts run Xen" : "that file is missing");
	if ((is_archive ? find_member(name, &extent) : find_file(name, &extent)) != EXIT_OK)
		return EXIT_REFUSED;
	if (!extent.size)
		return omit_cd(add, name, "that file is empty");
	if (check_extent(cd, &extent, "CD", start) != EXIT_OK)
		return EXIT_REFUSED;
	hash = host_run(add->guest.self, add->guest.self,
		shell_command(
			"relevo_hash_part %s %lld %lld", extent.path, extent.offset, extent.size),
		TAR_MS, why);
	if (!hash)
		return cli_error(0, NULL, "cannot read the CD '%s': %s", name, why);
	*ret = (struct packaged_cd){ .source = extent.path,
		.offset = extent.offset,
		.size = extent.size,
		.hash = arena_printf("%.16s", hash) };
	ret->path = arena_printf(GUEST_SEED_DIRECTORY "/%s-cd-%s.iso", add->name, ret->hash);
	add_note(add, "its CD '%s' is copied to '%s' on each host, and relevo remove keeps that",
		name, ret->path);
	return EXIT_OK;
}

/* libvirt puts e1000 on a PCI bus, which comes before virtio on PCI Express. */
static bool has_e1000_after_virtio(const struct ovf *ovf)
{
	bool has_virtio = false;

	for (int i = 0; i < ovf->nics; i++) {
		if (has_virtio && strcmp(ovf->nic[i].model, "e1000") == 0)
			return true;
		has_virtio |= strcmp(ovf->nic[i].model, "virtio") == 0;
	}
	return false;
}

static void note_omissions(struct add *add, const struct ovf *ovf)
{
	add_note(add,
		"it gets a new UUID, other controllers and card models, and new MAC addresses where the package has none; a licence may depend on these");
	if (ovf->vcpus > 1 && !ovf->cores && !add_is_xen(add))
		add_note(add,
			"its vCPUs are cores of one socket, because the package gives no topology");
	if (has_e1000_after_virtio(ovf) && !add_is_xen(add))
		add_note(add,
			"its e1000 cards come before its virtio cards in PCI order, unlike in the package, so its system may number them differently");
	if (ovf->tpm)
		add_note(add,
			"it gets a new TPM, because a package does not contain its state: have the recovery key of BitLocker or LUKS ready");
	if (ovf->devices.count)
		add_note(add, "not carried over: %s",
			words_summarize(&ovf->devices, OMISSIONS_SHOWN));
	if (ovf->properties.count)
		add_note(add,
			"it gets no OVF environment, so it may have no address and no login (for a cloud image, give its disk to --image with --key). These properties are not carried over: %s",
			words_summarize(&ovf->properties, OMISSIONS_SHOWN));
}

enum exit_code add_read_ovf(struct add *add, const char *text, size_t size, bool is_archive)
{
	struct ovf *ovf = arena_alloc(sizeof(*ovf));
	const char *why = ovf_parse(text, size, ovf);

	if (why)
		return cli_error(0, "virt-v2v -i ova FILE -o local may convert it",
			"cannot import '%s': %s", add_options.import, why);
	add->ovf = ovf;
	for (int i = 0; i < ovf->disks; i++) {
		const struct ovf_disk *disk = &ovf->disk[i];
		struct add_disk *new = add_append_disk(add);
		struct extent extent = { .path = "" };

		if (!new)
			return EXIT_REFUSED;
		if (*disk->file &&
			((is_archive ? find_member(disk->file, &extent)
				     : find_file(name_unpacked(disk), &extent)) != EXIT_OK ||
				open_disk(disk, &extent, &new->source) != EXIT_OK))
			return EXIT_REFUSED;
		if (new->source.size < disk->capacity)
			new->source.size = disk->capacity;
	}
	for (int i = 0; i < ovf->cds; i++)
		if (open_cd(add, &ovf->cd[i], is_archive, &add->cd[i]) != EXIT_OK)
			return EXIT_REFUSED;
	note_omissions(add, ovf);
	return EXIT_OK;
}

enum exit_code add_read_ova(struct add *add)
{
	static const char *const options[] = { "--extract", "--to-stdout", "--wildcards",
		"--ignore-case", "--occurrence=1", NULL };
	size_t size;
	const char *text = run_tar(options, "*.ovf", OVF_MAX, &size);

	return text ? add_read_ovf(add, text, size, true) : EXIT_REFUSED;
}

void add_plan_cds(struct add *add)
{
	const struct guest *guest = &add->guest;

	for (const struct packaged_cd *cd = add->cd; cd < add->cd + OVF_CDS; cd++) {
		struct commands copy = { 0 };
		struct plan_step *step;

		if (!cd->path)
			continue;
		plan_add_check(&add->plan, guest->all, "the CD cannot be copied",
			shell_command("relevo_check_room %s %lld", cd->path, cd->size));
		/*
		 * A rollback keeps a copy that was there before, except in a resumed command. The
		 * path has the VM's name and the checksum, so the package still has the same image.
		 */
		step = plan_add_step(&add->plan, guest->all, "rm -f %s.part", cd->path);
		step->done = shell_command("test -e %s", cd->path);
		step->undo = shell_command("rm -f %s %s.part", cd->path, cd->path);
		for (int i = 0; i < guest->count; i++)
			shell_add(&copy, "relevo_copy_part %s %lld %lld %s %s %s", cd->source,
				cd->offset, cd->size, cd->path, cd->hash,
				host_name_equal(guest->hosts[i], guest->self) ? ""
									      : guest->hosts[i]);
		plan_add_commands(&add->plan, guest->self, copy)->title = "copying the CD";
	}
}
