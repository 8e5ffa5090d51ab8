// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * add: makes a guest on a mirror of two hosts. All is looked at before the first change. LVM's tag
 * on its volumes says until the end that it is unfinished: the same command then begins anew, and
 * removes what there is of it before.
 */
#include <errno.h>
#include <libxml/tree.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/host_name.h"
#include "base/log.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/constraints.h"
#include "cli/arena.h"
#include "cli/format.h"
#include "cli/message.h"
#include "cli/subcommand.h"
#include "cli/words.h"
#include "cluster/cluster_tools.h"
#include "drbd/drbd.h"
#include "guest/drbd_create.h"
#include "guest/guest.h"
#include "guest/guest_memory.h"
#include "guest/guest_parts.h"
#include "guest/guest_read.h"
#include "guest/image.h"
#include "libvirt/virt_xml.h"
#include "ocf/param.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/plan_run.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "verbs/add/add_cluster.h"
#include "verbs/add/add_context.h"
#include "verbs/add/add_disk.h"
#include "verbs/add/add_seed.h"
#include "verbs/add/add_source.h"
#include "verbs/add/add_system.h"
#include "verbs/subcommands.h"

static const struct param rows[] = {
	{
		.name = "image",
		.str = &add_options.image,
		.summary =
			"A disk with an installed system, in any format that qemu-img reads: a cloud image, say. It is copied.",
	},
	{
		.name = "iso",
		.str = &add_options.iso,
		.summary =
			"In its place: the CD of an installation, from which the guest boots while its disk is empty.",
	},
	{
		.name = "from",
		.str = &add_options.from,
		.summary =
			"Or the libvirt that has the guest, which is off, \"qemu+ssh://kvm1/system\". It is copied, and left there.",
	},
	{
		.name = "adopt",
		.flag = &add_options.adopt,
		.fallback = "false",
		.summary =
			"Or: it is a guest of libvirt on this host. It is shut down. A volume of LVM becomes half of the mirror; another disk is copied, and stays.",
	},
	{
		.name = "size",
		.bytes = &add_options.size,
		.summary = "The size of its disk, \"20G\". By default that of the image.",
	},
	{
		.name = "memory",
		.bytes = &add_options.memory,
		.summary = "Its memory, \"2G\". By default 1 GiB, or as --like has it.",
	},
	{
		.name = "vcpus",
		.num = &add_options.vcpus,
		.min = 1,
		.max = 512,
		.summary = "Its CPUs. By default 2, or as --like has it.",
	},
	{
		.name = "like",
		.str = &add_options.like,
		.summary =
			"Another guest, whose devices, options and constraints it gets, with a name, disk and addresses of its own.",
	},
	{
		.name = "key",
		.str = &add_options.key,
		.summary =
			"A file with public keys of ssh that may log in. The image needs cloud-init for this and the next three.",
	},
	{
		.name = "address",
		.prefix = &add_options.address,
		.summary = "Its IP address, \"192.0.2.155/24\". By default it asks DHCP.",
	},
	{
		.name = "gateway",
		.address = &add_options.gateway,
		.summary = "The way out of the network of --address.",
	},
	{
		.name = "user-data",
		.str = &add_options.user_data,
		.summary = "A file for cloud-init that says what else to do at the first start.",
	},
	{
		.name = "home",
		.str = &add_options.home,
		.summary =
			"The host on which it runs while both are up. By default the one with more free memory.",
	},
	{
		.name = "hosts",
		.str = &add_options.hosts,
		.summary =
			"The two hosts that get its disk, \"a,b\". By default those of the other guests.",
	},
	{
		.name = "volume-group",
		.str = &add_options.group,
		.summary = "LVM's, on both hosts. By default that of the other guests' mirrors.",
	},
	{
		.name = "folder",
		.path = &add_options.folder,
		.summary =
			"In place of a mirror: a folder that both hosts share, in which its disk is a file.",
	},
	{
		.name = "bridge",
		.str = &add_options.bridge,
		.summary = "The bridge of its network card. By default that of the other guests.",
	},
	{
		.name = "system",
		.str = &add_options.system,
		.summary =
			"What runs in it, by a name of virt-install --osinfo list. By default any Linux.",
	},
	PLAN_OPTIONS,
	{ .more = common_options },
};

#define NAME_LENGTH 50

/* What LVM, DRBD, pacemaker and libvirt take alike (lvm(8), drbd.conf(5), XML's NCName). */
static enum exit_code check_guest_name(const char *name)
{
	static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
	static const char others[] = "0123456789-_.";
	static const char *const kept[] = { "_cdata", "_cmeta", "_corig", "_cvol", "_mimage",
		"_mlog", "_pmspare", "_rimage", "_rmeta", "_tdata", "_tmeta", "_vdata", "_vorigin",
		"_wcorig" };
	bool good = *name && strchr(letters, *name) && strcmp(name, "all") != 0 &&
		    strncmp(name, "snapshot", 8) != 0 && strncmp(name, "pvmove", 6) != 0 &&
		    strlen(name) <= NAME_LENGTH;

	for (const char *c = name; *c; c++)
		good = good && (strchr(letters, *c) || strchr(others, *c));
	for (size_t i = 0; i < ARRAY_SIZE(kept); i++)
		good = good && !strstr(name, kept[i]);
	if (good)
		return EXIT_OK;
	return cli_error(0, "a letter, then at most 49 letters, digits, '-', '_' and '.'",
		"'%s' cannot be the name of a guest, its volume and its mirror", name);
}

/* What is no image, but is often taken for one, as qemu-img reads anything as a raw disk. */
static enum exit_code check_kind(const char *path)
{
	static const struct {
		const char *magic, *what, *hint;
	} kinds[] = {
		{ "\xfd"
		  "7zXZ",
			"is compressed", "unxz" },
		{ "\x1f\x8b", "is compressed", "gunzip" },
		{ "BZh", "is compressed", "bunzip2" },
		{ "\x28\xb5\x2f\xfd", "is compressed", "unzstd" },
		{ "PK\x03\x04", "is compressed", "unzip" },
		{ "<", "is a web page", "download it again" },
	};
	char text[16] = "";

	if (file_read(path, text, sizeof(text) - 1) < 0)
		return EXIT_OK; /* a device; qemu-img says what is wrong with others */
	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		if (strncmp(text, kinds[i].magic, strlen(kinds[i].magic)) == 0)
			return cli_error(0, kinds[i].hint, "'%s' %s", path, kinds[i].what);
	return EXIT_OK;
}

/* The disk's size, which has room for the image. */
static enum exit_code check_image(void)
{
	const char *missing = image_missing_program();
	char why[REASON_MAX], one[24], other[24];
	long long size;

	if (missing)
		return cli_error(0, NULL, "there is no %s", missing);
	if (!strchr(add_options.image, ':') && access(add_options.image, R_OK) < 0)
		return cli_error(errno, NULL, "cannot read the image '%s'", add_options.image);
	if (check_kind(add_options.image) != EXIT_OK)
		return EXIT_REFUSED;
	size = image_size(add_options.image, why);
	if (size < 0)
		return cli_error(0, NULL, "cannot read the image '%s': %s", add_options.image, why);
	if (!add_options.size)
		add_options.size = size;
	if (size <= add_options.size)
		return EXIT_OK;
	return cli_error(0, plan_options.print ? NULL : "a larger --size",
		"the disk of the image has %s, and --size is %s", format_bytes(one, size),
		format_bytes(other, add_options.size));
}

/* Checks the name and the options; the size may become that of the image. */
static enum exit_code check_wanted(const char *name)
{
	enum exit_code code = check_guest_name(name);

	if (code != EXIT_OK)
		return code;
	if (!!add_options.image + !!add_options.iso + !!add_options.from + add_options.adopt != 1)
		return cli_error(0, "one of --image, --iso, --from and --adopt",
			"it must be clear where the system of '%s' comes from", name);
	if (add_is_taken() && add_options.like)
		return cli_error(0, "leave --like out", "'%s' stays as it is", name);
	if (add_options.memory && add_options.memory < 1 << 20)
		return cli_error(0, "2G, say", "--memory is too small for a guest");
	if (add_options.iso && access(add_options.iso, R_OK) < 0)
		return cli_error(errno, NULL, "cannot read '%s'", add_options.iso);
	if (add_options.iso && *add_options.iso != '/')
		return cli_error(0, NULL, "--iso needs a path that begins with '/'");
	if (add_options.iso && add_options.size < 1 << 20)
		return cli_error(0, "20G, say", "--size says how large the disk is to be");
	code = add_options.image ? check_image() : EXIT_OK;
	return code == EXIT_OK ? add_check_seed() : code;
}

#define MEMORY (1LL << 30) /* if nobody says how much */

/* Refuses what either host has of this name. */
static enum exit_code check_free(const struct guest *guest)
{
	for (int i = 0; i < guest->count; i++) {
		const char *reply = guest->reply[i];
		auto_free char *element = NULL;
		size_t size;

		reply_part(reply, "file", &size);
		if (size && !guest_is_unfinished(guest))
			return cli_error(0, "take another name, or remove it",
				"there is a file '%s' on '%s'", guest->file, guest->hosts[i]);
		if (add_options.adopt && host_name_equal(guest->hosts[i], guest->self))
			continue;
		if (asprintf(&element, "<name>%s</name>", guest->name) < 0)
			abort();
		for (const char *at = reply; *(at = reply_part(at, "other", &size)); at += size)
			if (memmem(at, size, element, strlen(element)))
				return cli_error(0, "take another name",
					"libvirt on '%s' has a guest '%s'", guest->hosts[i],
					guest->name);
	}
	return EXIT_OK;
}

/* True if the guest of --like is at home on this node. */
static bool is_home_of(const struct add *add, const char *node)
{
	const xmlNode *cib = xmlDocGetRootElement(add->guest.cib);
	const xmlNode *like = add_options.like ? cib_find_primitive(cib, add_options.like) : NULL;
	const char *home = like ? constraints_home(like) : NULL;

	return home && host_name_equal(home, node);
}

/* The host on which the VM is installed must have the ISO. */
static enum exit_code check_cd(const struct add *add)
{
	auto_free char *reply = NULL;

	if (!add_options.iso)
		return EXIT_OK;
	reply = host_run(add->guest.self, add->home, shell_command("test -r %s", add_options.iso),
		20000, NULL);
	if (reply)
		return EXIT_OK;
	return cli_error(0, "copy it there, or take another --home", "there is no '%s' on '%s'",
		add_options.iso, add->home);
}

/*
 * Home is as --home says, or --like, or where the CD is, or more memory is free. The image is on
 * this host.
 */
static enum exit_code choose_home(struct add *add)
{
	const struct guest *guest = &add->guest;
	int home = guest->facts[1].spare > guest->facts[0].spare, self = -1;
	const char *wanted = add_options.home;

	for (int i = 0; i < 2; i++) {
		if (host_name_equal(guest->hosts[i], guest->self))
			self = i;
	}
	if ((add_options.iso || add_options.adopt) && self >= 0)
		home = self;
	for (int i = 0; i < 2; i++)
		if (wanted ? host_name_equal(guest->hosts[i], wanted)
			   : is_home_of(add, guest->hosts[i]))
			home = i;
	if (self < 0)
		return cli_error(0, "type it there",
			"'%s' will be on '%s' and '%s', and this is '%s'", add->name,
			guest->hosts[0], guest->hosts[1], guest->self);
	if (wanted && !host_name_equal(guest->hosts[home], wanted))
		return cli_error(0, NULL, "--home is '%s', and its disk will be on '%s' and '%s'",
			wanted, guest->hosts[0], guest->hosts[1]);
	add->home = guest->hosts[home];
	add->away = guest->hosts[!home];
	add->mirror.host[0] = self;
	add->mirror.host[1] = !self;
	return check_cd(add);
}

/* Memory and CPUs that were not given are as in the file of --like. */
static enum exit_code choose_sizes(struct add *add)
{
	struct domain_size size = { 0 };
	auto_free char *part = NULL;
	const char *text;
	size_t length;

	add->memory = add_options.memory ? add_options.memory : MEMORY;
	add->vcpus = add_options.vcpus ? add_options.vcpus : 2;
	if (!add_options.like && !add->taken)
		return EXIT_OK;
	if (!add->model && !add->taken)
		return cli_error(0, "relevo status lists them",
			"the cluster has no guest '%s' of ocf:relevo:domain", add_options.like);
	if (add->taken) {
		text = add->taken;
		length = strlen(text);
	} else {
		if (asprintf(&part, "other %s", cib_parameter(add->model, "config")) < 0)
			abort();
		text = reply_part(add->guest.reply[0], part, &length);
	}
	if (domain_size_parse(text, length, &size) < 0)
		return cli_error(0, NULL, "cannot read the file of '%s' on '%s'",
			add->taken ? add->name : add_options.like, add->guest.hosts[0]);
	if (!add_options.memory)
		add->memory = size.memory << 20;
	if (!add_options.vcpus)
		add->vcpus = (long)size.cpus;
	return EXIT_OK;
}

static void find_others(struct add *add)
{
	const xmlNode *cib = xmlDocGetRootElement(add->guest.cib), *node = NULL;

	while ((node = cib_next_node(cib, node)) && add->others < (int)ARRAY_SIZE(add->other)) {
		const char *name = xml_get(node, "uname");

		if (!host_name_equal(name, add->home) && !host_name_equal(name, add->away))
			add->other[add->others++] = name;
	}
}

/* Chooses its home, model and sizes; refuses a name that a host has already. */
static enum exit_code choose_place(struct add *add)
{
	enum exit_code code = check_free(&add->guest);

	add->model = add_find_model(xmlDocGetRootElement(add->guest.cib), add_options.like);
	if (add->model && add_options.like)
		add->mirror.like = cib_parameter(add->model, "mirrors");
	if (code == EXIT_OK)
		code = choose_home(add);
	if (code == EXIT_OK)
		code = choose_sizes(add);
	if (code == EXIT_OK)
		code = guest_check_memory(&add->guest, add->memory);
	if (code == EXIT_OK)
		find_others(add);
	return code;
}

/* Looks at everything, so that nothing has to be refused once something was changed. */
static enum exit_code prepare(struct add *add)
{
	enum exit_code code = add_is_taken() ? add_read_source(add) : EXIT_OK;

	add->mirror.size = add_options.size;
	if (code == EXIT_OK)
		code = choose_place(add);
	if (code == EXIT_OK)
		code = add_place_disk(add);
	if (code == EXIT_OK)
		code = add_write_system(add);
	return code == EXIT_OK ? add_write_cluster(add) : code;
}

static struct commands remove_from_cluster(const struct add *add)
{
	struct words resources = { 0 };

	words_add(&resources, add->name);
	if (!add_options.folder)
		words_add(&resources, arena_printf("%s-mirrors", add->name));
	return shell_command("relevo_remove_new_guest %s %p", add->forget, &resources);
}

/* The end of it. Once the guest runs, and has new data, nothing that fails takes it away again. */
static void plan_start(struct add *add)
{
	struct plan_step *step =
		plan_add_step(&add->plan, add->guest.self, "crm_resource --wait --timeout=600");

	shell_add(&step->run, "relevo_check_started %s", add->name);
	step->title = "it starts";
	add_plan_release(add);
	add_plan_end(add);
	step->next->no_rollback = true;
}

/*
 * The guest's file names its disk, so that relevo remove finds it, and has a mark until the end.
 * Its volumes come before: they have a mark of their own.
 */
static void make_plan(struct add *add)
{
	struct plan *plan = &add->plan;
	const char *both = add->guest.all, *seed = add_seed_path(add);
	const char *seed_directory =
		arena_printf("%.*s", (int)(strlen(seed) - strlen(".iso")), seed);
	struct commands remove_files =
		shell_command("rm -rf %s %s %s", add->guest.file, seed, seed_directory);
	struct plan_step *step;

	if (guest_is_unfinished(&add->guest)) {
		step = plan_add_commands(plan, both, add_remove_disk(add));
		shell_append(&step->run, remove_files);
		step->title = "what an earlier call has left is removed";
	}
	add_plan_disk(add);
	step = plan_add_step(plan, both, "mkdir -p /etc/relevo /var/lib/libvirt/images");
	shell_add(&step->run, "relevo_write_private %s", add->guest.file);
	step->input = add->text;
	step->undo = remove_files;
	if (add_has_seed())
		add_plan_seed(add);
	add_plan_content(add);
	plan_add_step(plan, both, "sync"); /* a power cut could still take the files away */
	step = plan_add_step(plan, add->guest.self, "cibadmin --modify --allow-create --xml-pipe");
	step->input = add->cluster;
	step->undo = remove_from_cluster(add);
	step->undo_required = true; /* the guest may still run, on either host */
	plan_start(add);
}

/* Which host, with all guests, would have the least memory left, and how much. */
static void describe_memory(const struct add *add)
{
	const char *counted = add_options.like && !add_options.memory
				      ? cib_option(add->model, "utilization", "host_memory")
				      : NULL;
	long long left[2], need = counted ? atoll(counted) << 20 : add->memory;
	int least, home = host_name_equal(add->guest.hosts[1], add->home);
	char size[24];

	if (add->guest.facts[home].spare < add->memory && !add->was_on)
		printf("'%s' has only %s of memory free now: its kernel may end another guest for this one.\n",
			add->home, format_bytes(size, add->guest.facts[home].spare));
	for (int i = 0; i < 2; i++)
		left[i] = guest_memory_left(&add->guest, i, need);
	least = left[1] < left[0];
	if (left[least] < 0)
		printf("If a site fails, '%s' lacks %s of memory for all guests.\n",
			add->guest.hosts[least], format_bytes(size, -left[least]));
	else
		printf("If a site fails, the other has %s of memory left%s.\n",
			format_bytes(size, left[least]),
			guest_memory_rest(&add->guest, least, left[least]));
}

/* As on a host whose firmware has the CPU's virtualisation switched off. */
static bool is_emulated(const struct add *add)
{
	xmlDoc *file = xml_read_bare(add->text, strlen(add->text));
	bool emulated = file && xml_is(xmlDocGetRootElement(file), "type", "qemu");

	xmlFreeDoc(file);
	return emulated;
}

static void describe(const struct add *add)
{
	const struct guest *guest = &add->guest;
	char size[24], both[256];
	int width;

	snprintf(both, sizeof(both), "%s, %s", guest->hosts[0], guest->hosts[1]);
	width = (int)strlen(both) < 7 ? 7 : (int)strlen(both);
	add_describe_disk(add, width);
	printf("  %-*s  %s: %s of memory, %ld CPU%s%s%s\n", width, both, guest->file,
		format_bytes(size, add->memory), add->vcpus, add->vcpus == 1 ? "" : "s",
		add_options.like ? ", else as " : "", add_options.like ? add_options.like : "");
	printf("  %-*s  %s%s%s%s\n", width, "cluster", add->name,
		add_options.folder ? "" : " and its mirror",
		add->model ? ", with the options of " : "",
		add->model ? xml_get(add->model, "id") : "");
	describe_memory(add);
	if (!add_options.folder)
		printf("%s's half of the mirror is filled while %s runs; until then %s depends on %s alone.\n",
			add->away, add->name, add->name, add->home);
	if (is_emulated(add))
		printf("%s runs without KVM: it is slow, and with qemu before 9.0 a live migration can crash it.\n"
		       "Switch on virtualisation in the hosts' firmware first. Or have it stop and start in place of that, afterwards:\n"
		       "  crm_resource --resource %s --meta --set-parameter allow-migrate --parameter-value false\n",
			add->name, add->name);
	if (add->was_on)
		printf("%s is shut down%s.\n", add->name,
			add->mirror.taken ? ", and starts again at once"
					  : ", and off while its disk is copied");
	if (guest_is_unfinished(guest))
		puts("An earlier call was cut off: what it has left is removed first.");
}

/* Where it runs, which is not at home if that has failed meanwhile. */
static void tell_place(const struct add *add, const char *more)
{
	auto_free char *reply = host_run(add->guest.self, add->guest.self,
		shell_command("crm_resource --resource %s --locate", add->name), 20000, NULL);
	const char *old = add->old_disk && !add->mirror.taken ? add->old_disk : "";
	char on[CLUSTER_NAME_MAX] = "";
	const char *at = reply ? strstr(reply, "running on: ") : NULL;

	if (at)
		sscanf(at, "running on: %71s", on);
	if (add_options.adopt)
		cli_report(add->name, "runs%s%s%s%s%s", *on ? " on " : "", on, more,
			*old ? ". Its old disk is left, and it needs that no more: " : "", old);
	else
		cli_report(add->name, "runs%s%s%s. To undo: relevo remove %s", *on ? " on " : "",
			on, more, add->name);
}

/* And how far the other half is. */
static void tell_end(const struct add *add)
{
	const char *const hosts[] = { add->home };
	struct host_facts facts[1] = { 0 };
	struct drbd drbd = { 0 };
	char more[300] = "";

	if (!add_options.folder && host_facts_read(facts, add->guest.self, hosts, 1) == EXIT_OK &&
		(drbd_parse_proc(facts->states, &add->mirror.minor, 1, &drbd) == 1 ||
			drbd_parse_events(facts->states, add->mirror.name, &drbd) == 1) &&
		drbd.resync.known)
		snprintf(more, sizeof(more), "; %d %% of its disk are equal on %s",
			drbd.resync.permille / 10, add->away);
	tell_place(add, more);
	host_facts_free(facts, 1);
}

/* The cluster has it, but the tag was not taken off its volumes. */
static enum exit_code finish(struct add *add)
{
	const struct guest *guest = &add->guest;
	enum exit_code code;

	if (!guest_is_unfinished(guest))
		return cli_error(0, "relevo change changes it", "there is a guest '%s'", add->name);
	plan_start(add);
	if (!plan_options.print)
		printf("%s is in the cluster already: an earlier call was cut off at its end.\n",
			add->name);
	code = plan_execute(&add->plan);
	if (code == EXIT_OK && !plan_options.print)
		tell_place(add, "");
	return code;
}

static enum exit_code run(char *const operands[], const struct deadline *deadline)
{
	static struct add add;
	enum exit_code code = check_wanted(operands[0]);

	add.name = operands[0];
	if (code != EXIT_OK)
		return code;
	code = guest_read_new(&add.guest, add.name, add_options.like, add_options.hosts, deadline);
	add.mirror = (struct new_drbd){
		.name = add.name,
		.group = add_options.group,
		.size = add_options.size,
		.host = { 0, 1 },
	};
	add.plan = (struct plan){
		.subject = add.name,
		.self = add.guest.self,
		.hosts = add.guest.all,
	};
	add.plan.cleanup_hint = arena_printf(
		add_options.adopt ? "the same command goes on" : "relevo remove %s", add.name);
	if (code == EXIT_OK && add.guest.primitive) {
		code = finish(&add);
	} else if (code == EXIT_OK && (code = prepare(&add)) == EXIT_OK) {
		make_plan(&add);
		if (!plan_options.print)
			describe(&add);
		code = plan_execute(&add.plan);
		if (code == EXIT_OK && !plan_options.print)
			tell_end(&add);
	}
	free(add.taken);
	free(add.text);
	free(add.cluster);
	guest_free(&add.guest);
	return code;
}

const struct subcommand add_subcommand = {
	.name = "add",
	.operands = "GUEST",
	.least = 1,
	.most = 1,
	.summary = "Add a guest on a mirror of two hosts",
	.text = "It makes a volume on both hosts, a mirror of them, the guest's file and its entries in the cluster, and waits until the guest runs. Before that it says what will be, and asks. Type it on one of the two hosts, where the image is; root there must be able to log in to the other one by ssh. The two halves of the mirror become equal while the guest runs. What fails is taken back; after a power cut the same command begins anew.",
	.options = rows,
	.run = run,
};
