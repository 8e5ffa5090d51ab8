// SPDX-License-Identifier: GPL-2.0-or-later
/* restore_domain: the helper `backup` calls libvirt. */
#include "verbs/restore/restore_domain.h"

#include <fcntl.h>

#include "base/file.h"
#include "base/helper.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "guest/hypervisor.h"
#include "guest/vm_needs.h"
#include "libvirt/virt_xml.h"

#define START_TIMEOUT_MS 60000

/* Replaces the file name in a path, and keeps the directory. An empty path stays empty. */
static void rename_file(char *path, size_t size, const char *name, const char *suffix)
{
	char *slash = strrchr(path, '/');

	if (slash)
		snprintf(slash + 1, size - (size_t)(slash + 1 - path), "%s%s", name, suffix);
}

/* Gives a copy of a VM its own name, UUID and firmware files. */
static void rename_copy(struct guest_xml *guest, const char *name)
{
	struct domain_firmware *firmware = &guest->firmware;

	snprintf(guest->name, sizeof(guest->name), "%s", name);
	guest_new_uuid(guest->uuid);
	rename_file(firmware->variables, sizeof(firmware->variables), name, "_VARS.fd");
	if (firmware->kind == DOMAIN_TPM_FILE) {
		rename_file(firmware->tpm, sizeof(firmware->tpm), name, "_TPM");
	} else if (*firmware->tpm) {
		firmware->kind = DOMAIN_TPM_LIBVIRTS;
		snprintf(
			firmware->tpm, sizeof(firmware->tpm), DOMAIN_TPM_FOLDER "/%s", guest->uuid);
	}
}

/* True if rename_copy() can name a firmware file in the directory of this one after the VM. */
static bool has_room(const char *path, const char *name)
{
	const char *slash = strrchr(path, '/');

	return !slash || (size_t)(slash + 1 - path) + strlen(name) + sizeof("_VARS.fd") <=
				 sizeof((struct domain_firmware){ 0 }.variables);
}

enum exit_code restore_name_guest(struct restore *restore, const char *name)
{
	struct guest_xml *guest = &restore->guest;

	if (!name || strcmp(name, guest->name) == 0)
		return EXIT_OK;
	if (strchr(name, '/') || strlen(name) >= sizeof(guest->name) - 16)
		return cli_error(0, NULL, "'%s' cannot be a guest's name", name);
	if (!has_room(guest->firmware.variables, name) ||
		(guest->firmware.kind == DOMAIN_TPM_FILE && !has_room(guest->firmware.tpm, name)))
		return cli_error(ENAMETOOLONG, "choose a shorter --name",
			"cannot name the firmware files of '%s'", name);
	restore->is_copy = true;
	rename_copy(guest, name);
	return EXIT_OK;
}

/* A Xen VM's copy gets no network cards, because libvirt ignores <link state='down'/> for Xen. */
static const char *adapt_to_xen(const char *text, bool is_copy)
{
	xmlNode *root = xmlDocGetRootElement(arena_own_xml(xml_read(text, strlen(text))));

	if (!is_copy || hypervisor_of_domain(root) != &hypervisor_xen)
		return text;
	xml_remove_all(xml_child(root, "devices"), "interface");
	return arena_own(xml_write(root->doc));
}

/*
 * Passes a VM's XML to the helper in a private temporary file. Returns 0, or -errno and the reason.
 */
static int call_helper_with_xml(const struct restore *restore, const char *action,
	const struct guest_xml *guest, bool is_copy, bool start, struct answer *answer)
{
	const char *text = adapt_to_xen(
		guest_xml_write(restore->text, restore->size, guest, is_copy), is_copy);
	char path[] = "/run/relevo-restore.XXXXXX";
	const char *fields[] = { action, restore->hypervisor->uri, "", guest->name, path,
		start ? "start" : "", NULL };
	struct deadline deadline = deadline_start(START_TIMEOUT_MS);
	auto_close int fd = mkostemp(path, O_CLOEXEC);
	int r = fd < 0 ? -errno : file_write(path, text, strlen(text), 0600);

	snprintf(answer->text, sizeof(answer->text), "%s", strerror(-r));
	if (r == 0)
		r = helper_ask("backup", fields, NULL, &deadline, answer);
	if (fd >= 0)
		unlink(path);
	return r;
}

/* A VM that cannot start here may still be defined, so that the administrator can edit it. */
static enum exit_code check_definition(const struct restore *restore)
{
	static struct guest_xml other;
	struct answer answer;
	char name[64] = "relevo-";
	int r;

	guest_new_uuid(name + strlen(name));
	other = restore->guest;
	rename_copy(&other, name);
	r = call_helper_with_xml(restore, "try", &other, true, false, &answer);
	return r == 0 ? EXIT_OK
		      : cli_error(0, NULL, "libvirt would not define guest '%s': %s",
				restore->guest.name, answer.text);
}

enum exit_code restore_check_start(const struct restore *restore)
{
	static const char hint[] = "--stopped restores it without a start";
	const char *name = restore->guest.name;
	const xmlNode *domain =
		xmlDocGetRootElement(arena_own_xml(xml_read(restore->text, restore->size)));
	struct answer answer;

	if (restore->is_clustered)
		return EXIT_OK;
	if (hypervisor_of_domain(domain) != restore->hypervisor)
		return cli_error(0, "create the VM with relevo add, and restore it in place",
			"the backup is of a %s guest, and this is a %s host",
			hypervisor_of_domain(domain)->name, restore->hypervisor->name);
	for (const struct vm_need *need = vm_needs_of_domain(domain, restore->hypervisor->uri).list;
		need && !restore->stays_stopped; need = need->next)
		if (need->classes == NEED_UNMANAGED && access(need->name, F_OK) < 0)
			return cli_error(0, hint,
				"guest '%s' cannot start here: there is no '%s' (its %s)", name,
				need->name, need->detail);
	if (call_helper_with_xml(
		    restore, "check", &restore->guest, restore->is_copy, true, &answer) == 0)
		return EXIT_OK;
	return restore->stays_stopped ? check_definition(restore)
				      : cli_error(0, hint, "libvirt would not start guest '%s': %s",
						name, answer.text);
}

static const char *describe_network(const struct restore *restore)
{
	if (!restore->is_copy)
		return "";
	if (restore->hypervisor == &hypervisor_xen)
		return "; it has no network cards (virsh attach-interface adds one)";
	return "; its network cards are unplugged (virsh domif-setlink plugs one in)";
}

enum exit_code restore_define_guest(const struct restore *restore)
{
	struct answer answer;

	if (call_helper_with_xml(restore, "define", &restore->guest, restore->is_copy,
		    !restore->stays_stopped, &answer) != 0) {
		cli_error(0, "its disks are restored", "cannot %s guest '%s': %s",
			restore->stays_stopped ? "define" : "start", restore->guest.name,
			answer.text);
		return EXIT_PROBLEM;
	}
	cli_report(restore->guest.name, "restored%s%s", restore->stays_stopped ? "" : ", and runs",
		describe_network(restore));
	return EXIT_OK;
}
