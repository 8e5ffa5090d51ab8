// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * add_source: imports a libvirt domain from another host, where it must be off, or from this host,
 * where it is shut down for the copy. The source disk is only read, and the old definition stays
 * until the new VM runs.
 */
#include "verbs/add/add_source.h"

#include <jansson.h>

#include "base/json.h"
#include "cli/common.h"
#include "guest/firmware_store.h"
#include "guest/guest_identity.h"
#include "guest/guest_parts.h"
#include "guest/hypervisor.h"
#include "guest/images/image_source.h"
#include "guest/vm_definition.h"
#include "remote/plan.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "verbs/add/add_context.h"
#include "verbs/add/add_devices.h"
#include "verbs/add/add_image.h"
#include "verbs/add/add_xl.h"

/* The arguments of ssh for --from: "-p", "22", "root@kvm1". NULL if the URI does not use ssh. */
static const struct words *ssh_arguments(void)
{
	const char *begin = strstr(add_options.from, "+ssh://");
	const char *host = begin ? begin + strlen("+ssh://") : "";
	int length = (int)strcspn(host, "/:"), port = 0;
	struct words *arguments;

	if (!length || *host == '-')
		return NULL;
	sscanf(host + length, ":%d", &port);
	arguments = words_split(port ? arena_printf("-p %d", port) : "");
	words_add(arguments, arena_printf("%.*s", length, host));
	return arguments;
}

static const char *source_uri(const struct add *add)
{
	return add_options.from ? add_options.from : guest_hypervisor(&add->guest)->uri;
}

/* The words that run a command on the host that has the source VM. */
static const struct words *run_on_source(const struct words *command)
{
	const struct words *login = add_options.from ? ssh_arguments() : NULL;
	struct words *remote = words_split("ssh -n");

	if (!login)
		return command;
	for (int i = 0; i < login->count; i++)
		words_add(remote, login->word[i]);
	words_add(remote, shell_command("env LC_ALL=C %p", command).text);
	return remote;
}

const struct words *add_read_command(const char *path)
{
	struct words *command = words_split("cat --");

	words_add(command, path);
	return run_on_source(command);
}

/* For Xen libvirt reports no size, and that of a VHD may lack the end of the disk. */
static enum exit_code read_image_size(const struct add *add, struct disk_source *source)
{
	struct words *command = words_split("qemu-img info --force-share --output=json");
	const char *reply;
	json_auto_t *info = NULL;
	char why[REASON_MAX] = "";

	for (int i = 0; i < source->arguments.count; i++)
		words_add(command, source->arguments.word[i]);
	reply = arena_own(host_run(add->guest.self, add->guest.self,
		shell_command("%p", run_on_source(command)), 60000, why));
	/* A login script may print a greeting first. */
	info = reply && strchr(reply, '{') ? json_read(strchr(reply, '{')) : NULL;
	source->size = (long long)json_number_value(json_object_get(info, "virtual-size"));
	if (source->size > 0)
		return EXIT_OK;
	return cli_error(0, NULL, "qemu-img does not report the size of '%s'%s%s", source->path,
		reply ? "" : ": ", reply ? "" : why);
}

/* Asks libvirt for the disk's capacity, and for the path of a volume in one of its pools. */
static enum exit_code ask_libvirt(struct add *add, const xmlNode *disk, struct disk_source *ret)
{
	const xmlNode *source = vm_reference_of(disk).source;
	struct words arguments = { 0 }, path;
	const char *reply;
	char why[REASON_MAX];

	words_add(&arguments, xml_get(xml_child(disk, "target"), "dev"));
	if (*xml_get(source, "pool")) {
		words_add(&arguments, xml_get(source, "pool"));
		words_add(&arguments, xml_get(source, "volume"));
	}
	reply = arena_own(host_run(add->guest.self, add->guest.self,
		shell_command(
			"relevo_source_disk %s %s %p", source_uri(add), add->name, &arguments),
		60000, why));
	if (!reply || sscanf(reply_text(reply, "size"), "%*s %lld", &ret->size) != 1)
		return cli_error(0, NULL,
			"libvirt does not report the size of the disk of '%s'%s%s", add->name,
			reply ? "" : ": ", reply ? "" : why);
	path = reply_lines(reply, "path");
	if (path.count)
		ret->path = path.word[0];
	return EXIT_OK;
}

static enum exit_code read_disk(struct add *add, const xmlNode *disk, struct disk_source *ret)
{
	const char *format = vm_reference_of(disk).format;

	ret->path = arena_printf("%s", vm_reference_of(disk).path);
	if (!add_is_xen(add) && ask_libvirt(add, disk, ret) != EXIT_OK)
		return EXIT_REFUSED;
	ret->name = ret->path;
	ret->format = vm_image_format(format);
	if (!add_open_image(&(struct image_source){ .path = ret->path, .format = ret->format },
		    &ret->arguments))
		return EXIT_REFUSED;
	return add_is_xen(add) || strcmp(ret->format, "vpc") == 0 ? read_image_size(add, ret)
								  : EXIT_OK;
}

static void skip_firmware(struct add *add, enum firmware_item item)
{
	if (item == FIRMWARE_TPM)
		add_note(add,
			"it gets a new TPM, because '%s' does not exist: have the recovery key of BitLocker or LUKS ready",
			add->firmware[item].path);
	else
		add_note(add, "it gets new UEFI variables, because '%s' does not exist",
			add->firmware[item].path);
	add->firmware[item].name = NULL;
}

enum exit_code add_check_firmware_files(struct add *add)
{
	for (int item = 0; item < FIRMWARE_ITEMS; item++) {
		const char *path = add->firmware[item].path;
		const char *reply;
		char why[REASON_MAX];

		if (!add->firmware[item].name)
			continue;
		reply = arena_own(host_run(add->guest.self, add->guest.self,
			shell_command("relevo_probe_file %p", add_read_command(path)), 60000, why));
		if (!reply)
			return cli_error(0, "the VM needs this file; with --from, log in as root",
				"cannot read the %s in '%s': %s",
				item == FIRMWARE_TPM ? "TPM state" : "UEFI variables", path, why);
		if (strstr(reply, "missing"))
			skip_firmware(add, item);
	}
	return EXIT_OK;
}

/* Records the definition, the disks and the firmware state of the source VM. */
static enum exit_code parse_source(struct add *add, const char *reply)
{
	const char *text = reply_text(reply, "xml");
	xmlDoc *document = arena_own_xml(xml_read_bare(text, strlen(text)));
	enum exit_code code;

	if (!document)
		return cli_error(0, NULL, "libvirt does not describe '%s'", add->name);
	code = add_check_source_type(add, xmlDocGetRootElement(document));
	if (code == EXIT_OK)
		code = add_take_devices(add, xmlDocGetRootElement(document), read_disk);
	if (code == EXIT_OK)
		code = add_check_firmware_files(add);
	add->source_xml = text;
	return code;
}

/* True if the VM has a managed save image. Its disk alone is then not its complete state. */
static bool has_managed_save(const char *state)
{
	const char *word = strstr(state, "Managed save:");

	return word && strncmp(word + 13 + strspn(word + 13, " "), "yes", 3) == 0;
}

static const char *adoption_hint(const struct add *add)
{
	return add_is_xen(add) ? "run this on the VM's host; --import=FILE names its xl file"
			       : "run this on the VM's host; virsh list --all shows the names";
}

enum exit_code add_read_source(struct add *add)
{
	const char *reply, *state;
	enum exit_code code;
	char snapshot[256], why[REASON_MAX];

	if (add_options.from && !ssh_arguments())
		return cli_error(0, "such as qemu+ssh://kvm1/system",
			"--from needs a libvirt URI that uses ssh");
	reply = arena_own(host_run(add->guest.self, add->guest.self,
		shell_command("relevo_source_facts %s %s", source_uri(add), add->name), 60000,
		why));
	if (!reply)
		return cli_error(0, add_options.adopt ? adoption_hint(add) : NULL,
			"cannot import '%s': %s", add->name, why);
	state = reply_text(reply, "state");
	add->was_running = strncmp(state, "shut off", 8) != 0;
	add->was_autostarted = strstr(state, "enable\n");
	code = has_managed_save(state)
		       ? cli_error(0, "virsh start, then virsh shutdown",
				 "'%s' is suspended: its saved memory depends on its disk",
				 add->name)
		       : parse_source(add, reply);
	if (code == EXIT_OK && add_options.adopt &&
		sscanf(reply_text(reply, "snapshots"), " %255s", snapshot) == 1)
		code = cli_error(0,
			arena_printf("delete it with virsh snapshot-delete %s SNAPSHOT", add->name),
			"'%s' has the snapshot '%s', which its new disk would not have", add->name,
			snapshot);
	if (code == EXIT_OK && add_options.from && add->was_running)
		return cli_error(0, "virsh shutdown there, and wait until it is off",
			"'%s' still runs at '%s'", add->name, add_options.from);
	return code;
}

void add_plan_shutdown(struct add *add)
{
	struct plan_step *step;

	if (add->xl.file) {
		add_plan_xl_shutdown(add);
		return;
	}
	if (add->was_autostarted) {
		step = plan_add_step(&add->plan, add->guest.self,
			"virsh -c %s autostart --disable %s", source_uri(add), add->name);
		step->undo = shell_command("virsh -c %s autostart %s", source_uri(add), add->name);
	}
	if (add->was_running) {
		step = plan_add_step(&add->plan, add->guest.self, "relevo_shut_down %s", add->name);
		step->title = "shutting down the VM";
		step->undo = shell_command("relevo_start_again %s", add->name);
	}
}

/* Exports a disk of the other host by NBD, through a tunnel between two Unix sockets. */
static struct commands plan_tunnel(struct add *add, const struct add_disk *disk)
{
	const struct words *login = ssh_arguments();
	const char *name = disk->target.name;
	struct commands export = shell_command(
		"qemu-nbd --fork --pid-file=/run/%s.nbd.pid --read-only --socket=/run/%s.nbd %p",
		name, name, &disk->source.arguments);
	const char *stop = shell_program(shell_command("relevo_stop_export %s", name));
	struct commands close_tunnel =
		shell_command("relevo_close_tunnel %s %s %p", name, stop, login);
	struct plan_step *step = plan_add_commands(&add->plan, add->guest.self, close_tunnel);

	shell_add(&step->run, "relevo_open_tunnel %s %s %p", name, export.text, login);
	step->title = "opening the source disk";
	step->undo = close_tunnel;
	return close_tunnel;
}

const struct words *add_plan_source(
	struct add *add, const struct add_disk *disk, struct commands *ret_close)
{
	struct words *arguments = words_split("-f raw");

	*ret_close = (struct commands){ 0 };
	if (!add_options.from)
		return &disk->source.arguments;
	*ret_close = plan_tunnel(add, disk);
	words_add(arguments, arena_printf("nbd+unix:///?socket=/run/%s.nbd", disk->target.name));
	return arguments;
}

void add_plan_release(struct add *add)
{
	const struct guest *guest = &add->guest;
	int self = guest_host_number(guest, guest->self);

	/* A resumed run has not read the source, and this host may have another VM of that name. */
	if (guest->primitive && self >= 0 &&
		guest_identify_domain(guest, self) == GUEST_OTHER_DOMAIN)
		return;
	if (add_options.adopt && !add->xl.file)
		plan_add_step(&add->plan, add->guest.self, "relevo_undefine %s", add->name);
}
