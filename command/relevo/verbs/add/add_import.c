// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * add_import: a libvirt definition is trusted, as virsh define would trust it. Its disks are
 * checked like those of --image.
 */
#include "verbs/add/add_import.h"

#include <sys/stat.h>

#include "base/file.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "guest/firmware_store.h"
#include "guest/guest_identity.h"
#include "guest/guest_parts.h"
#include "guest/images/image.h"
#include "guest/vm_definition.h"
#include "guest/xl_config.h"
#include "libvirt/virt_xml.h"
#include "remote/shell.h"
#include "storage/backups/backup_files.h"
#include "verbs/add/add_context.h"
#include "verbs/add/add_devices.h"
#include "verbs/add/add_image.h"
#include "verbs/add/add_ova.h"
#include "verbs/add/add_seed.h"
#include "verbs/add/add_source.h"
#include "verbs/add/add_xl.h"
#include "verbs/add/ovf.h"

#define PATH_HINT                                                                                  \
	"write the path of the second into the definition, or move the definition to another directory"
#define TPM_HINT "rename the one that is not the VM's present TPM state"

bool add_is_restore(void)
{
	return add_options.import &&
	       strncmp(add_options.import, RESTORE_WORKSPACE, strlen(RESTORE_WORKSPACE)) == 0;
}

/*
 * The definition and its files may have been copied from another directory or host. If there are
 * two files, that is refused with the hint; without a hint, the path stays.
 */
static enum exit_code find_moved(const char **path, const char *hint)
{
	const char *slash = strrchr(*path, '/');
	const char *beside = add_beside_import(slash ? slash + 1 : *path);
	struct stat info;

	if (**path != '/' && access(add_beside_import(*path), F_OK) == 0)
		*path = add_beside_import(*path);
	if (stat(beside, &info) < 0 || file_is_same(beside, add_options.import))
		return EXIT_OK;
	if (access(*path, F_OK) < 0)
		*path = beside;
	else if (hint && !S_ISDIR(info.st_mode) && !file_is_same(*path, beside))
		return cli_error(0, hint, "both '%s' and '%s' could be the file that '%s' means",
			*path, beside, add_options.import);
	return EXIT_OK;
}

static enum exit_code check_used_once(const struct add *add, const struct disk_source *last)
{
	for (const struct add_disk *disk = add->disk; &disk->source != last; disk++)
		if (file_is_same(disk->source.name, last->name))
			return cli_error(0, "write the path of each disk into the definition",
				"two disks of '%s' would be copied from '%s'", add_options.import,
				last->name);
	return EXIT_OK;
}

static enum exit_code read_disk(struct add *add, const xmlNode *element, struct disk_source *ret)
{
	const char *path = vm_reference_of(element).path, *format = vm_reference_of(element).format;

	if (!*path)
		return cli_error(0, "virsh vol-path prints the path to put into the definition",
			"a disk of '%s' is a volume in a storage pool", add_options.import);
	ret->name = arena_printf("%s", path);
	ret->format = vm_image_format(format);
	if (find_moved(&ret->name, add_options.adopt ? NULL : PATH_HINT) != EXIT_OK ||
		check_used_once(add, ret) != EXIT_OK || add_check_image(add, ret) != EXIT_OK)
		return EXIT_REFUSED;
	if (!ret->snapshot)
		return EXIT_OK;
	return cli_error(0,
		shell_command("qemu-img snapshot -d %s %s", ret->snapshot, ret->name).text,
		"'%s' has the internal snapshot '%s', which its new disk would not have", ret->name,
		ret->snapshot);
}

/* relevo restore puts the cloud-init seed of a backup beside the definition. */
static void find_seed(struct add *add, const xmlNode *domain)
{
	const char *path = guest_seed_path(add->name), *source = add_beside_import(BACKUP_SEED);
	size_t size = 0;
	auto_free char *seed = domain && guest_disk_element(domain->doc, NULL, path)
				       ? file_text(source, BACKUP_SEED_MAX, &size)
				       : NULL;

	if (seed && !add_has_seed())
		add->cd[0] = (struct packaged_cd){ .source = source,
			.size = (long long)size,
			.hash = firmware_digest(seed, size, arena_alloc(FIRMWARE_DIGEST_MAX)),
			.path = path };
}

static enum exit_code find_firmware_files(struct add *add)
{
	struct firmware_source *variables = &add->firmware[FIRMWARE_VARIABLES];
	struct firmware_source *tpm = &add->firmware[FIRMWARE_TPM];

	/* The state in a backup counts, whatever the removed VM has left on this host. */
	if (tpm->name && add_is_restore() && access(add_beside_import(tpm->name), F_OK) == 0)
		tpm->path = add_beside_import(tpm->name);
	if ((variables->name && find_moved(&variables->path, PATH_HINT) != EXIT_OK) ||
		(tpm->name && find_moved(&tpm->path, TPM_HINT) != EXIT_OK) ||
		add_check_firmware_files(add) != EXIT_OK)
		return EXIT_REFUSED;
	if (tpm->name)
		add_note(add, "its TPM state is copied from '%s'", tpm->path);
	return EXIT_OK;
}

static enum exit_code read_definition(struct add *add, const xmlNode *domain)
{
	struct domain_xml identity;
	const char *why;
	enum exit_code code;

	add->source_xml = xml_dump(domain, false);
	if (domain_xml_parse(add->source_xml, strlen(add->source_xml), &identity, &why) < 0)
		return cli_error(0, NULL, "cannot import '%s': %s", add_options.import, why);
	code = add_check_source_type(add, domain);
	if (code == EXIT_OK)
		code = add_take_devices(add, domain, read_disk);
	if (code != EXIT_OK)
		return code;
	find_seed(add, domain);
	return find_firmware_files(add);
}

/* A VMware file has the same syntax, but for the dots in its keys. */
static bool is_xl_file(const char *path, const char *text, size_t size)
{
	const char *suffix = strrchr(path, '.');

	return text && strlen(text) == size && xl_config_is(text, size) && strchr(text, '=') &&
	       !(suffix && strcasecmp(suffix, ".vmx") == 0);
}

static enum exit_code refuse_adoption(const char *path)
{
	return cli_error(0, "give one of --import and --adopt",
		"--adopt takes a file only if it is an xl configuration, unlike '%s'", path);
}

static enum exit_code refuse_file(const char *path, bool is_xl)
{
	const char *suffix = strrchr(path, '.');
	const char *hint = "--image takes a disk; unpack a compressed file first";

	if (suffix && strcasecmp(suffix, ".vmx") == 0)
		hint = "virt-v2v -i vmx FILE -o local converts it";
	else if (is_xl)
		hint = "an xl configuration needs Xen hosts; --image takes its disks";
	return cli_error(0, hint,
		"'%s' is neither an OVA, an OVF descriptor nor a libvirt definition", path);
}

enum exit_code add_read_import(struct add *add)
{
	const char *path = add_options.import;
	auto_free char *text = NULL;
	char start[TAR_BLOCK] = "";
	ssize_t r = file_read(path, start, sizeof(start));
	const xmlNode *root;
	size_t size;

	if (r == -EINVAL || r == -EISDIR)
		return cli_error(
			0, "name the .ova, .ovf or .xml file", "'%s' is not a regular file", path);
	if (r < 0)
		return cli_error((int)-r, NULL, "cannot read '%s'", path);
	if (image_missing_program())
		return cli_error(0, NULL, "there is no %s", image_missing_program());
	if (add_is_tar_header(start))
		return add_options.adopt ? refuse_adoption(path) : add_read_ova(add);
	text = file_text(path, OVF_MAX, &size);
	if (!text && errno == EFBIG && *start == '<')
		return cli_error(0, "remove comments or embedded data",
			"'%s' is larger than %d MiB", path, (int)(OVF_MAX >> 20));
	if (add_is_xen(add) && is_xl_file(path, text, size)) {
		root = xmlDocGetRootElement(add_convert_xl(add, text, size));
		return root ? read_definition(add, root) : EXIT_REFUSED;
	}
	root = text ? xmlDocGetRootElement(arena_own_xml(xml_read_bare(text, size))) : NULL;
	if (add_options.adopt && root)
		return refuse_adoption(path);
	if (xml_named(root, "domain"))
		return read_definition(add, root);
	if (xml_named(root, "Envelope"))
		return add_read_ovf(add, text, size, false);
	if (!root && text && *start == '<')
		return cli_error(0, "xmllint shows where", "'%s' is not well-formed XML", path);
	return refuse_file(path, is_xl_file(path, text, size));
}
