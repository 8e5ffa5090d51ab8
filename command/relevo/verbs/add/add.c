// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relevo add: creates a VM on DRBD or on shared storage. All checks run before the first change.
 * An LVM tag marks the volumes as unfinished until the last step, so a repeated command removes the
 * leftovers and starts again.
 */

#include <ctype.h>

#include "balancing/served.h"
#include "balancing/service_follow.h"
#include "cli/common.h"
#include "cli/format.h"
#include "cli/size_option.h"
#include "cli/subcommand.h"
#include "cluster/activities/operation_state.h"
#include "cluster/cluster_tools.h"
#include "drbd/drbd.h"
#include "guest/drbd/new_drbd.h"
#include "guest/guest.h"
#include "guest/guest_identity.h"
#include "guest/guest_memory.h"
#include "guest/guest_parts.h"
#include "guest/guest_read.h"
#include "guest/hypervisor.h"
#include "guest/placement/placement.h"
#include "guest/protection/protection.h"
#include "libvirt/virt_xml.h"
#include "net/prefix.h"
#include "ocf/param.h"
#include "remote/cib_steps.h"
#include "remote/host_facts.h"
#include "remote/operation.h"
#include "remote/plan_cluster.h"
#include "remote/plan_run.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "storage/storage_proof.h"
#include "verbs/add/add_cluster.h"
#include "verbs/add/add_context.h"
#include "verbs/add/add_disk.h"
#include "verbs/add/add_hosts.h"
#include "verbs/add/add_image.h"
#include "verbs/add/add_import.h"
#include "verbs/add/add_ova.h"
#include "verbs/add/add_seed.h"
#include "verbs/add/add_source.h"
#include "verbs/add/add_system.h"
#include "verbs/add/add_xen.h"
#include "verbs/add/add_xl.h"
#include "verbs/subcommands.h"

static const struct param rows[] = {
	{
		.name = "image",
		.value_name = "FILE,...",
		.str = &add_options.image,
		.once = true,
		.summary =
			"Copy these disk images with an installed system, such as a cloud image, in any format that qemu-img reads.",
	},
	{
		.name = "iso",
		.value_name = "FILE",
		.str = &add_options.iso,
		.summary =
			"Install from this ISO image. The VM boots from it while its disk is empty.",
	},
	{
		.name = "from",
		.value_name = "URI",
		.str = &add_options.from,
		.summary =
			"Copy a stopped VM from another libvirt host, such as qemu+ssh://kvm1/system. The original is kept.",
	},
	{
		.name = "adopt",
		.flag = &add_options.adopt,
		.fallback = "false",
		.summary =
			"Import a VM from this host's libvirt or xl, shutting it down first. An LVM volume becomes a DRBD replica, or stays the disk of a VM without failover. Any other disk is copied, and the original is kept.",
	},
	{
		.name = "import",
		.value_name = "FILE",
		.str = &add_options.import,
		.summary =
			"Import an OVA, an OVF descriptor, a libvirt definition such as virt-v2v writes, or an xl configuration. The disks are copied. With --adopt, it names the xl file.",
	},
	{
		.name = "cdrom",
		.value_name = "FILE",
		.path = &add_options.cdrom,
		.once = true,
		.summary =
			"An ISO image for an additional CD drive, such as the virtio drivers for Windows.",
	},
	{
		.name = "xen",
		.value_name = "KIND",
		.str = &add_options.xen,
		.summary =
			"The kind of guest on Xen hosts: pv, pvh or hvm. The default is hvm, or is taken from --like.",
	},
	{
		.name = "uefi",
		.flag = &add_options.uefi,
		.fallback = "false",
		.summary = "Boot with UEFI instead of a BIOS. The variables are replicated.",
	},
	{
		.name = "secure-boot",
		.flag = &add_options.secure_boot,
		.fallback = "false",
		.summary =
			"Boot with UEFI and Secure Boot, with Microsoft's keys. --system=win11 implies this and --tpm.",
	},
	{
		.name = "tpm",
		.flag = &add_options.tpm,
		.fallback = "false",
		.summary = "Add an emulated TPM 2.0. Its state is replicated.",
	},
	{
		.name = "size",
		.value_name = "SIZE",
		.str = &add_options.size_text,
		.summary =
			"Size of the first disk, such as 20G. The default is the size of the image.",
	},
	{
		.name = "memory",
		.value_name = "SIZE",
		.str = &add_options.memory_text,
		.summary = "Memory, such as 2G. The default is 1 GiB, or is taken from --like.",
	},
	{
		.name = "max-memory",
		.value_name = "SIZE",
		.str = &add_options.max_memory_text,
		.summary =
			"Memory up to which relevo change can grow the VM while it runs. The VM needs a balloon driver.",
	},
	{
		.name = "vcpus",
		.value_name = "COUNT",
		.num = &add_options.vcpus,
		.min = 1,
		.max = 512,
		.summary = "Number of virtual CPUs. The default is 2, or is taken from --like.",
	},
	{
		.name = "pin",
		.flag = &add_options.pin,
		.fallback = "false",
		.summary = "Pin the virtual CPUs to CPUs of the host. Only for a VM with one host.",
	},
	{
		.name = "cpu",
		.value_name = "MODEL",
		.str = &add_options.cpu,
		.summary =
			"CPU model: a name from virsh cpu-models x86_64, or auto for the best model that all of its hosts provide. The default is the hosts' own CPU if they match, and otherwise auto.",
	},
	{
		.name = "like",
		.value_name = "GUEST",
		.str = &add_options.like,
		.summary =
			"Copy the devices, options and dependencies of this VM, but not its name, disks or addresses.",
	},
	{
		.name = "key",
		.value_name = "FILE",
		.str = &add_options.key,
		.summary =
			"Public ssh keys that may log in. The image needs cloud-init for this option, --address, --gateway and --user-data.",
	},
	{
		.name = "address",
		.value_name = "ADDRESS/LENGTH",
		.prefix = &add_options.address,
		.summary = "Static IP address, such as 192.0.2.155/24. The default is DHCP.",
	},
	{
		.name = "gateway",
		.value_name = "ADDRESS",
		.address = &add_options.gateway,
		.summary = "Default gateway.",
	},
	{
		.name = "user-data",
		.value_name = "FILE",
		.str = &add_options.user_data,
		.summary = "cloud-init user data for the first boot.",
	},
	{
		.name = "check",
		.value_name = "URL",
		.str = &add_options.check,
		.summary =
			"Restart the VM if this service in it has answered, and then fails for 3 minutes: http://ADDRESS[:PORT][/PATH] or tcp://ADDRESS:PORT.",
	},
	{
		.name = "home",
		.value_name = "HOST",
		.str = &add_options.home,
		.summary = "Preferred node. The default is the host with more free memory.",
	},
	{
		.name = "hosts",
		.value_name = "HOST,...",
		.str = &add_options.hosts,
		.summary =
			"The hosts of the VM: two for DRBD, any number for shared storage, or one for a VM without failover on a local disk. The default is this host and the best peer for DRBD, and otherwise all hosts of the zone that have the storage.",
	},
	{
		.name = "zone",
		.value_name = "NAME",
		.str = &add_options.zone,
		.summary =
			"Run the VM only on hosts of this zone. The default is the zone of this host.",
	},
	{
		.name = "apart",
		.value_name = "GROUP",
		.str = &add_options.apart,
		.summary =
			"Share a host with the other VMs of this group, or with the VM of this name, only if no other host is left.",
	},
	{
		.name = "priority",
		.value_name = "NUMBER",
		.str = &add_options.priority,
		.summary =
			"From 0 to 100000. In a pool, VMs with a higher priority are placed first, and others may be migrated or stopped for them.",
	},
	{
		.name = "volume-group",
		.value_name = "NAME",
		.str = &add_options.group,
		.summary =
			"LVM volume group. It is shared if the hosts see the same one, and is otherwise replicated by DRBD. The default is the volume group of the other VMs.",
	},
	{
		.name = "folder",
		.value_name = "DIRECTORY",
		.path = &add_options.directory,
		.summary =
			"Store the disks as files in this directory, which the hosts must share.",
	},
	{
		.name = "bridge",
		.value_name = "[NETWORK:]NAME[.VLAN],...",
		.str = &add_options.bridge,
		.summary =
			"Bridge for the network card, of Linux or Open vSwitch, with an optional VLAN tag: ovs0.42. The default is the bridge with the network of --address, or else that of the other VMs, or else the only one. For an imported VM with several networks, give a bridge for each, such as WAN:br0,LAN:br1.",
	},
	{
		.name = "no-start",
		.flag = &add_options.no_start,
		.fallback = "false",
		.summary = "Leave the VM stopped, until relevo start. Not with --adopt.",
	},
	{
		.name = "system",
		.value_name = "OS",
		.str = &add_options.system,
		.summary =
			"Operating system, a name from virt-install --osinfo list. The default is a generic Linux.",
	},
	PLAN_OPTIONS,
	{ .more = common_options },
};

#define NAME_LENGTH_MAX 50

/*
 * The name must be valid for LVM, DRBD, Pacemaker and libvirt (lvm(8), drbd.conf(5), XML's NCName).
 */
static enum exit_code check_guest_name(const char *name)
{
	static const char allowed[] =
		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";
	static const char *const reserved[] = { "_cdata", "_cmeta", "_corig", "_cvol", "_mimage",
		"_mlog", "_pmspare", "_rimage", "_rmeta", "_tdata", "_tmeta", "_vdata", "_vorigin",
		"_wcorig" };
	bool valid = isalpha((unsigned char)*name) && !name[strspn(name, allowed)] &&
		     strcmp(name, "all") != 0 && strncmp(name, "snapshot", 8) != 0 &&
		     strncmp(name, "pvmove", 6) != 0 && strlen(name) <= NAME_LENGTH_MAX;

	for (size_t i = 0; i < ARRAY_SIZE(reserved); i++)
		valid = valid && !strstr(name, reserved[i]);
	if (valid)
		return EXIT_OK;
	return cli_error(0, "a letter, then at most 49 letters, digits, '-', '_' and '.'",
		"'%s' cannot be the name of a guest, its volume and its DRBD resource", name);
}

/* --size applies to the first disk. */
static enum exit_code choose_disk_size(const struct add *add)
{
	long long size = add->disk->source.size;

	if (!add_options.size)
		add_options.size = size;
	if (size <= add_options.size)
		return EXIT_OK;
	if (add_is_import())
		return cli_error(0, "leave --size out", "the disk of '%s' is larger", add->name);
	return cli_error(0, "a larger --size", "the disk of the image has %s, and --size is %s",
		format_size(size), format_size(add_options.size));
}

static enum exit_code add_check_placement(void)
{
	if (add_options.zone && !*add_options.zone)
		return cli_error(0, "such as --zone=dmz", "--zone is empty");
	if (add_options.apart && placement_check_group("--apart", add_options.apart) != EXIT_OK)
		return EXIT_REFUSED;
	return add_options.priority ? placement_parse_priority("--priority", &add_options.priority)
				    : EXIT_OK;
}

static enum exit_code check_options(struct add *add)
{
	const char *name = add->name;
	enum exit_code code = check_guest_name(name);

	if (add_options.group && strncmp(add_options.group, "/dev/", 5) == 0) /* as LVM takes it */
		add_options.group += 5;
	if (code == EXIT_OK && add_options.size_text)
		code = size_option_parse(
			"--size=", add_options.size_text, SIZE_OF_DISK, &add_options.size);
	if (code == EXIT_OK && add_options.memory_text)
		code = size_option_parse(
			"--memory=", add_options.memory_text, SIZE_OF_MEMORY, &add_options.memory);
	if (code == EXIT_OK && add_options.max_memory_text)
		code = size_option_parse("--max-memory=", add_options.max_memory_text,
			SIZE_OF_MEMORY, &add_options.max_memory);
	if (code == EXIT_OK)
		code = add_check_placement();
	if (code == EXIT_OK)
		code = add_check_xen_option();
	if (code == EXIT_OK && add_options.check)
		code = protection_check_url("--check=", add_options.check);
	if (code != EXIT_OK)
		return code;
	if (!!add_options.image + !!add_options.iso + !!add_options.from +
			(add_options.import || add_options.adopt) !=
		1)
		return cli_error(0, "one of --image, --iso, --import, --from and --adopt",
			"'%s' needs exactly one source for its system", name);
	if (add_is_import() && add_options.like)
		return cli_error(0, "leave --like out", "'%s' stays as it is", name);
	if (add_options.adopt && add_options.no_start)
		return cli_error(0, "relevo stop stops it afterwards",
			"--adopt must start '%s', because it deletes the old definition only then",
			name);
	if (add_options.iso && access(add_options.iso, R_OK) < 0)
		return cli_error(errno, NULL, "cannot read '%s'", add_options.iso);
	if (add_options.iso && *add_options.iso != '/')
		return cli_error(0, NULL, "--iso needs a path that begins with '/'");
	if (add_options.iso && add_options.size < 1 << 20)
		return cli_error(0, "such as 20G", "--size is required for an empty disk");
	if (add_options.cdrom && access(add_options.cdrom, R_OK) < 0)
		return cli_error(errno, NULL, "cannot read '%s'", add_options.cdrom);
	if (add_options.iso)
		add_append_disk(add);
	code = add_options.image ? add_read_images(add) : EXIT_OK;
	if (code == EXIT_OK && add_options.image)
		code = choose_disk_size(add);
	return code == EXIT_OK ? add_check_seed(add) : code;
}

#define DEFAULT_MEMORY (1LL << 30) /* without --memory and --like */

/*
 * The hosts that were off when a VM of this name was removed, and still have its definition. That
 * is assumed only if another host lacks the file, and if nothing else of the VM is in use.
 */
static struct words list_stale_hosts(const struct guest *guest)
{
	struct words stale = { 0 }, none = { 0 };

	for (int i = 0; i < guest->count && guest->xml; i++) {
		if (*reply_text(guest->reply[i], "file"))
			words_add(&stale, guest->hosts[i]);
		if (guest_identify_domain(guest, i) != GUEST_NO_DOMAIN)
			return none;
	}
	return stale.count == guest->count || guest->mirrors || guest_is_unfinished(guest) ? none
											   : stale;
}

/* Refuses a name for which either host already has a definition or a libvirt domain. */
static enum exit_code check_name_unused(const struct guest *guest)
{
	for (int i = 0; i < guest->count; i++) {
		struct words others = guest_list_other_definitions(guest, i);
		const char *file = reply_text(guest->reply[i], "file");

		if (*file && !strstr(file, GUEST_UNFINISHED) && !list_stale_hosts(guest).count)
			return cli_error(0, "choose another name, or remove it",
				"there is a file '%s' on '%s'", guest->file, guest->hosts[i]);
		if (add_options.adopt && host_name_equal(guest->hosts[i], guest->self))
			continue;
		for (int j = 0; j < others.count; j++)
			if (strstr(others.word[j], arena_printf("<name>%s</name>", guest->name)))
				return cli_error(0, "choose another name",
					"libvirt on '%s' has a guest '%s'", guest->hosts[i],
					guest->name);
	}
	return EXIT_OK;
}

/* Of a VM that is meant to grow, only the memory with which it starts counts. */
static long long choose_memory(const struct add *add, const char *definition, long long maximum)
{
	bool may_grow = add_options.max_memory || add->xl.file ||
			(add_options.like && !guest_counts_maximum(add->model));
	long long current = guest_defined_memory(definition) >> 20 << 20;

	return may_grow && current > 0 && current < maximum ? current : maximum;
}

/* Memory and vCPUs default to the definition of the model or of the imported VM. */
static enum exit_code choose_sizes(struct add *add)
{
	struct domain_size size = { 0 };
	const char *text =
		add->source_xml ? add->source_xml : guest_resource_file(&add->guest, 0, add->model);

	add->memory = add_options.memory ? add_options.memory : DEFAULT_MEMORY;
	add->vcpus = add_options.vcpus ? add_options.vcpus : 2;
	if (add->ovf && add->ovf->memory && !add_options.memory)
		add->memory = add->ovf->memory;
	if (add->ovf && add->ovf->vcpus && !add_options.vcpus)
		add->vcpus = add->ovf->vcpus;
	if (!add_options.like && !add->source_xml)
		return EXIT_OK;
	if (!add->model && !add->source_xml)
		return cli_error(0, "relevo status lists them",
			"the cluster has no guest '%s' of ocf:relevo:domain", add_options.like);
	if (domain_size_parse(text, strlen(text), &size) < 0)
		return cli_error(0, NULL, "cannot read the file of '%s' on '%s'",
			add->source_xml ? add->name : add_options.like, add->guest.hosts[0]);
	if (!add_options.memory)
		add->memory = choose_memory(add, text, size.memory << 20);
	if (add->xl.file && !add_options.memory && !add_options.max_memory &&
		add->memory < size.memory << 20)
		add_options.max_memory = size.memory << 20; /* the maxmem of its file */
	if (!add_options.vcpus)
		add->vcpus = (long)size.cpus;
	return EXIT_OK;
}

/* Chooses the preferred node, the model and the sizes. Refuses a name that is in use. */
static enum exit_code choose_placement(struct add *add)
{
	enum exit_code code = check_name_unused(&add->guest);

	if (code == EXIT_OK)
		code = add_choose_model(add);
	if (code == EXIT_OK)
		code = add_choose_home(add);
	if (code == EXIT_OK)
		code = choose_sizes(add);
	if (code == EXIT_OK && add_options.max_memory && add_options.max_memory < add->memory)
		return cli_error(0, "give less --memory",
			"--max-memory is below the memory that '%s' starts with", add->name);
	return code == EXIT_OK
		       ? guest_check_memory(&add->guest,
				 add_options.max_memory ? add_options.max_memory : add->memory)
		       : code;
}

/* Runs all checks, so that nothing has to be refused after the first change. */
static enum exit_code prepare_add(struct add *add)
{
	enum exit_code code = add_check_hypervisor(add);

	if (code == EXIT_OK && add_options.adopt && !add_options.import && add_is_xen(add))
		code = add_find_xl_file(add);
	if (code == EXIT_OK && add_is_import())
		code = add_options.import ? add_read_import(add) : add_read_source(add);
	if (code == EXIT_OK)
		code = choose_disk_size(add);
	if (code == EXIT_OK)
		code = choose_placement(add);
	if (code == EXIT_OK)
		code = add_place_disks(add);
	if (code == EXIT_OK)
		code = add_write_definition(add);
	return code == EXIT_OK ? add_write_cluster(add) : code;
}

/* The earlier run of a resumed command may have started the VM. */
static bool stays_stopped(const struct add *add)
{
	const xmlNode *primitive = add->guest.primitive;

	return add_options.no_start && (!primitive || served_is_stopped(primitive));
}

/* The last steps. Once the VM runs and has written data, a failure no longer rolls it back. */
static void plan_start(struct add *add)
{
	struct plan_step *step =
		plan_add_step(&add->plan, add->guest.self, "crm_resource --wait --timeout=600");

	if (!stays_stopped(add)) {
		shell_add(&step->run, "relevo_check_started %s", add->name);
		step->title = "starting the VM";
	}
	add_plan_release(add);
	add_plan_end(add);
	step->next->no_rollback = true;
}

/* Removes the definition, which has the mark, and the seed if it was made for this UUID. */
static struct commands remove_files(struct add *add, const char *uuid, bool with_seed)
{
	struct words seed = add_seed_files(add);
	struct commands commands = { 0 };

	if (with_seed)
		shell_add(&commands, "relevo_remove_seed %s %p", uuid, &seed);
	shell_add(&commands, "rm -f %s", add->guest.file);
	return commands;
}

/* The first start would take over UEFI variables that an earlier VM of this name has left. */
static bool creates_variables(const struct add *add)
{
	return add->variables && !add_options.adopt;
}

static void plan_stale_files(struct add *add, const char *hosts, const struct words *seed)
{
	const struct guest *guest = &add->guest;
	struct plan_step *step;

	proof_require_same_guest(&add->plan, guest);
	step = plan_add_step(&add->plan, hosts, "relevo_remove_seed %s %p", guest->uuid, seed);
	if (creates_variables(add))
		shell_add(&step->run, "relevo_rename_if_present %s %s.kept", add->variables,
			add->variables);
	shell_add(&step->run, "relevo_rename_if_present %s %s.replaced", guest->file, guest->file);
	add_note(add, "the definition of an earlier VM on %s is kept as %s.replaced", hosts,
		guest->file);
}

/*
 * Makes sure that the files which the plan writes, and a rollback removes, do not exist: before the
 * user is asked, and again under the lock, because another command may have run meanwhile.
 */
static void plan_free_paths(struct add *add)
{
	const struct guest *guest = &add->guest;
	struct words seed = add_seed_files(add), stale = list_stale_hosts(guest);
	struct commands check = { 0 };
	bool is_unfinished = guest_is_unfinished(guest);

	plan_share_cluster(&add->plan, guest->all);
	if (creates_variables(add))
		shell_add(&check, "relevo_check_absent %s", add->variables);
	if (!is_unfinished)
		shell_add(&check, "relevo_check_absent %s", guest->file);
	if (add_has_seed())
		shell_add(&check, "relevo_check_seed_replaceable %s %p", guest->uuid, &seed);
	if (stale.count)
		plan_stale_files(add, words_join(&stale, " "), &seed);
	else if (check.text)
		plan_add_check(&add->plan, guest->all, "a file is in the way", check);
	if (is_unfinished) {
		proof_require_same_guest(&add->plan, guest);
		plan_add_step(&add->plan, guest->self, "relevo_check_cib_lacks %s %s",
			arena_printf("//primitive[@id='%s']", add->name),
			"the cluster has got it meanwhile");
		add_plan_cleanup(add);
		plan_add_commands(&add->plan, guest->all,
			remove_files(add, guest->uuid, !guest_has_original(guest)));
	}
	if (check.text)
		plan_add_commands(&add->plan, guest->all, check);
}

/*
 * The definition names the disk, so that `relevo remove` finds it, and is marked as unfinished
 * until the end. The volumes are created before the definition, and have their own tag.
 */
static void make_plan(struct add *add)
{
	struct plan *plan = &add->plan;
	const char *hosts = add->guest.all;
	struct plan_step *step;

	plan_free_paths(add);
	add_plan_disks(add);
	step = plan_add_step(plan, hosts, "mkdir -p /etc/relevo /var/lib/libvirt/images");
	shell_add(&step->run, "relevo_write_private %s", add->guest.file);
	step->input = add->definition;
	step->undo = remove_files(add, add->uuid, add_has_seed());
	if (creates_variables(add))
		shell_add(&step->undo, "rm -f %s", add->variables);
	if (add_has_seed())
		add_plan_seed(add);
	add_plan_cds(add);
	add_plan_content(add);
	plan_add_step(plan, hosts, "sync"); /* otherwise a power failure could lose the files */
	step = plan_commit_update(plan, add->cib_xml, NULL);
	step->undo =
		shell_command("relevo_remove_new_guest %s %p", add->cib_xpath, &add->resources);
	step->undo_required = true; /* the VM may still run, on either host */
	plan_start(add);
}

static void describe_memory(const struct add *add)
{
	const struct host_facts *home =
		&add->guest.facts[guest_host_number(&add->guest, add->home)];

	if (home->free_memory < add->memory && !add->was_running)
		printf("'%s' has only %s of memory free now: %s.\n", add->home,
			format_size(home->free_memory),
			home->is_xen ? "Xen may refuse to start this guest"
				     : "its kernel may kill another guest for this one");
	for (int i = 0; i < add->capacity.count; i++)
		puts(add->capacity.word[i]);
}

/* True without KVM, as on a host whose firmware has hardware virtualization disabled. */
static bool is_emulated(const struct add *add)
{
	xmlDoc *file = arena_own_xml(xml_read_bare(add->definition, strlen(add->definition)));

	return xml_is(xmlDocGetRootElement(file), "type", "qemu");
}

/* The old disks that are copied, and do not become replicas themselves. */
static const char *list_copied_disks(const struct add *add)
{
	const char *list = "";

	for (int i = 0; i < add->disks; i++)
		if (add->disk[i].source.name && !add->disk[i].target.is_adopted)
			list = arena_printf(
				"%s%s%s", list, *list ? ", " : "", add->disk[i].source.name);
	return list;
}

/* The other host of a pair. */
static const char *find_peer(const struct add *add)
{
	return add->guest.hosts[host_name_equal(add->guest.hosts[0], add->home)];
}

static void add_describe_apart(const struct add *add)
{
	struct words mates =
		placement_list_mates(xmlDocGetRootElement(add->guest.cib), NULL, add_options.apart);

	if (mates.count)
		printf("%s is kept apart from %s.\n", add->name, words_join(&mates, ", "));
	else if (add_options.apart)
		printf("%s is the first VM of the group '%s', so it is kept apart from none yet.\n",
			add->name, add_options.apart);
}

static void describe_plan(const struct add *add)
{
	const struct guest *guest = &add->guest;
	const char *hosts = guest->count > 2 ? "all" : words_join(words_split(guest->all), ", ");
	int width = strlen(hosts) < 7 ? 7 : (int)strlen(hosts);

	add_describe_disks(add, width);
	printf("  %-*s  %s: %s of memory, %ld CPU%s%s%s\n", width, hosts, guest->file,
		format_size(add->memory), add->vcpus, add->vcpus == 1 ? "" : "s",
		add_options.like ? ", otherwise like " : "",
		add_options.like ? add_options.like : "");
	if (add->networks.count)
		printf("  %-*s  %s\n", width, "network", words_join(&add->networks, ", "));
	printf("  %-*s  %s%s%s%s\n", width, "cluster", add->name,
		add->storage.kind->is_shared ? "" : " and its DRBD resource",
		add->model ? ", with the options of " : "",
		add->model ? xml_get(add->model, "id") : "");
	add_describe_apart(add);
	describe_memory(add);
	if (add_is_pinned(add))
		printf("Its vCPUs are pinned to cores of %s.\n", add->home);
	if (add->store)
		printf("Its firmware state (UEFI variables, TPM) is %s %s.\n",
			guest_is_local(guest) ? "kept in" : "replicated to",
			add->store->target.path);
	if (add_adopts_volume(add) && !guest_is_local(guest))
		printf("The replica on %s is synchronised while %s runs; until then %s depends on %s alone.\n",
			find_peer(add), add->name, add->name, add->home);
	if (is_emulated(add) && guest_is_local(guest))
		printf("%s runs without KVM, so it is slow.\n", add->name);
	else if (is_emulated(add))
		printf("%s runs without KVM: it is slow, and with qemu before 9.0 a live migration can crash it.\n"
		       "Switch on virtualisation in the hosts' firmware first. Or disable its live migration afterwards:\n"
		       "  relevo change %s live=off\n",
			add->name, add->name);
	if (add_options.no_start && !add_is_restore())
		printf("%s will not be started.\n", add->name);
	if (add->was_running)
		printf("%s will be shut down%s.\n", add->name,
			!*list_copied_disks(add) ? ", and restarted immediately"
						 : " while its disk is copied");
	if (guest_is_unfinished(guest))
		puts("An earlier run was interrupted: its leftovers are removed first.");
}

/* The VM does not run on its preferred node if that node has failed meanwhile. */
static void report_location(const struct add *add, const char *suffix)
{
	auto_free char *reply = host_run(add->guest.self, add->guest.self,
		shell_command("crm_resource --resource %s --locate", add->name), 20000, NULL);
	const char *old = list_copied_disks(add);
	char on[CLUSTER_NAME_MAX] = "";
	const char *at = reply ? strstr(reply, "running on: ") : NULL;

	if (at)
		sscanf(at, "running on: %255s", on);
	if (add_options.adopt)
		cli_report(add->name, "runs%s%s%s%s%s", *on ? " on " : "", on, suffix,
			*old ? ". Its old disk is kept, but no longer needed: " : "", old);
	else
		cli_report(add->name, "runs%s%s%s. To undo: relevo remove %s", *on ? " on " : "",
			on, suffix, add->name);
}

static void report_access(const struct add *add)
{
	struct prefix address = add_options.address;
	char text[PREFIX_TEXT_MAX];

	address.length = PREFIX_NO_LENGTH;
	if (add_has_seed() && add->keys)
		cli_report(add->name,
			"log in with your key, as the image's default user: ssh USER@%s",
			address.family ? prefix_format(&address, text)
				       : "ADDRESS (it asks DHCP for one)");
	if (add_options.iso)
		cli_report(
			add->name, "to see the installer: relevo console %s --screen", add->name);
	else
		cli_report(add->name, "its serial console: relevo console %s%s", add->name,
			add_is_xen(add) &&
					!strstr(add->definition ? add->definition : "", "<graphics")
				? ""
				: "; add --screen for its screen");
}

/* Reports where the VM runs, and the progress of the resync. */
static void report_result(const struct add *add)
{
	const struct new_drbd *mirror = &add->disk->target.mirror;
	struct host_facts facts[1] = { 0 };
	struct drbd drbd = { 0 };
	const char *suffix = "";

	if (stays_stopped(add)) {
		cli_report(add->name,
			"is in the cluster, and stopped. To start it: relevo start %s", add->name);
		return;
	}
	if (mirror->adopted && host_facts_read(facts, add->guest.self, &add->home, 1) == EXIT_OK &&
		(drbd_parse_proc(facts->states, &mirror->minor, 1, &drbd) == 1 ||
			drbd_parse_events(facts->states, mirror->name, &drbd) == 1) &&
		drbd.resync.known)
		suffix = arena_printf("; %d %% of its disk is in sync on %s",
			drbd.resync.permille / 10, find_peer(add));
	report_location(add, suffix);
	report_access(add);
}

static enum exit_code execute_plan(struct add *add)
{
	enum exit_code code = plan_execute(&add->plan);

	if (code == EXIT_OK && !plan_options.print && !add_is_restore())
		report_result(add);
	return code;
}

/* Finishes an interrupted run: the VM is in the CIB, but its volumes still have their tag. */
static enum exit_code resume_add(struct add *add)
{
	const struct guest *guest = &add->guest;
	struct operation *operation = add->plan.operation;

	if (!guest_is_unfinished(guest) && operation->is_repeated &&
		words_contain(&operation->earlier_notes, guest->uuid))
		return plan_conclude(&add->plan);
	if (!guest_is_unfinished(guest) && services_lack_vm(guest->cib, guest->id))
		return EXIT_OK;
	if (!guest_is_unfinished(guest))
		return cli_error(0, "relevo change changes it", "there is a guest '%s'", add->name);
	words_add(&operation->notes, guest->uuid);
	plan_start(add);
	if (!plan_options.print)
		printf("%s is in the cluster already: an earlier run was interrupted just before it finished.\n",
			add->name);
	return execute_plan(add);
}

static enum exit_code create_guest(struct add *add)
{
	enum exit_code code =
		services_check_new_vm(add->guest.cib, add->name, &add_options.address);

	if (code == EXIT_OK)
		code = prepare_add(add);
	if (code != EXIT_OK)
		return code;
	words_add(&add->plan.operation->notes, add->uuid);
	make_plan(add);
	code = plan_verify(&add->plan);
	if (code != EXIT_OK)
		return code;
	if (!plan_options.print)
		describe_plan(add);
	fflush(stdout);
	for (int i = 0; i < add->notes.count; i++)
		cli_report(add->name, "%s", add->notes.word[i]);
	return execute_plan(add);
}

/* A restore that has not finished before this VM was created was meant for an earlier VM. */
static void supersede_restore(const struct add *add)
{
	static const char note[] = "ends-restore";
	struct operation *own = add->plan.operation,
			 *restore = operation_new(add->guest.cib, "vm", add->name, REWRITE_TOPIC);

	if (add->guest.primitive ? words_contain(&own->earlier_notes, note) : restore->is_resumed) {
		words_add(&own->notes, note);
		operation_supersede_key(own, restore->key);
	}
}

static enum exit_code run_add(char *const operands[])
{
	static struct add add;
	enum exit_code code;

	add.name = operands[0];
	code = check_options(&add);
	if (code != EXIT_OK)
		return code;
	if (isatty(STDERR_FILENO))
		cli_report(add.name, "checking the hosts and the source, which can take minutes");
	code = add_choose_hosts(&add);
	add.plan = (struct plan){
		.subject = add.name,
		.self = add.guest.self,
		.hosts = add.guest.all,
	};
	add.plan.cleanup_hint = arena_printf(
		add_options.adopt ? "run the same command again to resume" : "relevo remove %s",
		add.name);
	if (code == EXIT_OK) {
		add.plan.operation = operation_new(add.guest.cib, "vm", add.name, NULL);
		/* After the last step of an adoption, remove would delete the original disk. */
		add.plan.operation->cancel = add_options.adopt ? "" : "remove";
		operation_warn_of_join(add.guest.cib);
		if (!add_is_restore())
			supersede_restore(&add);
		code = add.guest.primitive ? resume_add(&add) : create_guest(&add);
	}
	if (code == EXIT_OK && !add_is_restore()) /* which first writes the disks */
		code = services_follow_new_vm(add.guest.id, &add_options.address);
	return code;
}

static const struct argument_help argument_help[] = {
	{ "GUEST", "The name of the VM, which is also used for its volume and its DRBD resource." },
	{ 0 },
};

const struct subcommand add_subcommand = {
	.name = "add",
	.operands = "GUEST",
	.least = 1,
	.most = 1,
	.summary = "Create or import a VM, on DRBD or on shared storage",
	.text = "Creates the disks, the libvirt definition and the Pacemaker resources, and "
		"waits until the VM runs. The disks are replicated between two hosts by DRBD, "
		"or are in a volume group or a directory that the hosts share. Give exactly "
		"one source: --image, --iso, --from, --adopt or --import.\n"
		"Run the command where the image is, on a host that has the VM's storage. "
		"Root must be able to log in to the other hosts by ssh. It shows the plan and "
		"asks for confirmation. A failure is rolled back. After a power failure, run "
		"the same command to start again.",
	.arguments = argument_help,
	.examples = "relevo add web --image=debian-12.qcow2 --size=20G --key=id_ed25519.pub\n"
		    "relevo add win --iso=/srv/win11.iso --size=80G --memory=8G --system=win11\n"
		    "relevo add dns2 --image=dns.qcow2 --volume-group=san --zone=dmz --apart=dns\n"
		    "relevo add w1 --image=web.qcow2 --hosts=s1 --pin\n"
		    "relevo add old --image=old.raw --xen=pvh\n"
		    "relevo add db --import=db.ova --print\n",
	.exit_status[EXIT_OK] = "The VM runs in the cluster, or with --no-start is ready to.",
	.exit_status[EXIT_PROBLEM] =
		"A step failed. The output shows whether the changes were rolled back.",
	.options = rows,
	.run = run_add,
};
