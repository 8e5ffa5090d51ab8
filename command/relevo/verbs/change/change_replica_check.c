// SPDX-License-Identifier: GPL-2.0-or-later
/* change_replica_check: whatever can be known is checked while the old replica still runs. */
#include "verbs/change/change_replica_check.h"

#include <fnmatch.h>

#include "cib/corosync_conf.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/node_status.h"
#include "guest/drbd/drbd_config.h"
#include "guest/drbd/drbd_create.h"
#include "guest/drbd/drbd_edit.h"
#include "guest/drbd/drbd_model.h"
#include "guest/guest.h"
#include "guest/guest_check.h"
#include "guest/guest_cpu.h"
#include "guest/guest_firmware.h"
#include "guest/guest_groups.h"
#include "guest/guest_identity.h"
#include "guest/guest_parts.h"
#include "guest/guest_xml.h"
#include "guest/host_list.h"
#include "guest/hypervisor.h"
#include "guest/protection/second_network.h"
#include "guest/vm_definition.h"
#include "guest/vm_needs.h"
#include "guest/vm_portable.h"
#include "remote/host_facts.h"
#include "remote/shell.h"
#include "remote/volume.h"
#include "storage/guest_users.h"
#include "storage/storage_proof.h"

#define BY_HAND "move the replica by hand"

enum exit_code replica_check_guest(const struct guest *guest)
{
	const xmlNode *domain = xmlDocGetRootElement(guest->xml);
	const char *store = cib_parameter(guest->primitive, "firmware_store"), *user;
	const xmlNode *volume = *store ? guest_find_drbd_volume(guest, store) : NULL;
	struct domain_firmware firmware;

	if (!guest->mirrors)
		return cli_error(0, NULL, "'%s' has no disk on DRBD", guest->name);
	if (cib_top(guest->primitive) != guest->primitive)
		return cli_error(0, BY_HAND, "'%s' is part of '%s'", guest->name,
			xml_get(cib_top(guest->primitive), "id"));
	guest_each_disk (disk, guest)
		if (*disk->mirror ? !guest_has_mirror(guest, disk->mirror) : !disk->read_only)
			return cli_error(0, BY_HAND,
				"'%s' of '%s' is not on one of the VM's own DRBD resources",
				disk->name, guest->name);
	if (guest_read_firmware(domain, &firmware) &&
		!(volume && guest_has_mirror(guest, drbd_volume_resource(volume))))
		return cli_error(0, *store ? BY_HAND : "first change it with firmware=replicated",
			"the firmware state of '%s' is not on one of its DRBD resources",
			guest->name);
	xml_each (device, xml_child(domain, "devices"), NULL)
		if (vm_is_host_device(device))
			return cli_error(0, BY_HAND, "'%s' uses a device of its host", guest->name);
	user = guest_find_disk_user(guest, NULL);
	if (user)
		return cli_error(0, BY_HAND, "'%s' also uses a disk of '%s'", user, guest->name);
	return guest_check_disk_users(guest, NULL, DISKS_OVERWRITTEN);
}

/* The file is copied to the target and deleted on the old host, both as a whole. */
static enum exit_code check_files(const struct guest *guest)
{
	guest_each_replica (replica, guest) {
		struct drbd_lines lines;

		if (drbd_resource_lines(guest, replica, &lines) < 0 || !lines.is_whole_file ||
			fnmatch("/etc/drbd.d/*.res", replica->file, FNM_PATHNAME) != 0)
			return cli_error(0, "give it a file of its own, /etc/drbd.d/NAME.res",
				"DRBD resource '%s' cannot be moved with '%s' on '%s'",
				replica->mirror, replica->file, replica->host->host);
	}
	return EXIT_OK;
}

/* A volume that the move may delete. */
static enum exit_code check_removable(
	const struct guest *guest, const struct host_facts *facts, const struct host_volume *volume)
{
	if (proof_check_no_snapshot(facts, volume, volume->path) != EXIT_OK)
		return EXIT_REFUSED;
	return guest_check_group_local(
		guest, facts, volume->group, arena_printf("remove '%s'", volume->path), BY_HAND);
}

/* The old replica is about to be tagged. It must be the peer that the kept host sees. */
static enum exit_code check_old_replica(const struct replica_move *move)
{
	const struct guest *guest = &move->guest;
	const struct host_facts *old = &guest->facts[MOVE_OLD];
	struct words paths = replica_move_volumes(move, MOVE_OLD);
	enum exit_code code = EXIT_OK;

	for (int i = 0; i < move->names.count; i++) {
		const xmlNode *config = drbd_config_find(old->drbd, move->names.word[i]);

		if (!drbd_config_own_host(config, old) ||
			!drbd_config_own_host(config, &guest->facts[MOVE_KEPT]))
			return cli_error(0, "make its files equal on both hosts",
				"DRBD resource '%s' on '%s' does not replicate with '%s'",
				move->names.word[i], old->host, guest->hosts[MOVE_KEPT]);
	}
	for (int i = 0; i < paths.count && code == EXIT_OK; i++) {
		const struct host_volume *volume = host_find_volume(old, paths.word[i]);

		if (!volume || !guest_has_volume(guest, MOVE_OLD, volume))
			return cli_error(0, BY_HAND,
				"'%s' on '%s' is not an LVM volume that only '%s' uses",
				paths.word[i], old->host, guest->name);
		code = check_removable(guest, old, volume);
	}
	return code;
}

enum exit_code replica_check_sources(const struct replica_move *move)
{
	const struct guest *guest = &move->guest;
	enum exit_code code = check_files(guest);

	if (code == EXIT_OK && move->phase == MOVE_BEGINS)
		code = check_old_replica(move);
	for (int i = MOVE_OLD; i < guest->count; i++)
		guest_each_volume (volume, &guest->facts[i])
			if (code == EXIT_OK && replica_move_has_tag(move, volume))
				code = check_removable(guest, &guest->facts[i], volume);
	return code == EXIT_OK ? guest_check_own_definition(guest) : code;
}

static enum exit_code check_node(const struct guest *guest)
{
	const xmlNode *cib = xmlDocGetRootElement(guest->cib);
	const struct host_facts *facts = &guest->facts[MOVE_TARGET];
	const xmlNode *node = cib_node_by_name(cib, facts->host);
	const char *zone = cib_zone(cib_node_by_name(cib, guest->hosts[MOVE_KEPT]));

	if (!host_list_is_vm_host(node))
		return cli_error(0, "relevo join prepares a host for VMs", "'%s' is not a VM host",
			facts->host);
	if (!cib_is_in_zone(node, zone))
		return cli_error(0, "choose a host of the VM's zone",
			"'%s' is in the zone '%s', but '%s' in '%s'", facts->host, cib_zone(node),
			guest->name, zone);
	if (status_find_node(monitor_status(guest->monitor), facts->host).standby)
		return cli_error(0, "end that first", "'%s' is on standby", facts->host);
	if (!*facts->module || !facts->drbd || strtol(facts->module, NULL, 10) >= 9)
		return cli_error(0, "install drbd-utils, and a kernel that has the module",
			"there is no DRBD 8.4 on '%s'", facts->host);
	if (guest_identify_domain(guest, MOVE_TARGET) == GUEST_OTHER_DOMAIN)
		return cli_error(0, "rename or undefine it", "libvirt on '%s' has another VM '%s'",
			facts->host, guest->domain);
	return hypervisor_check_host(guest, facts);
}

/* The target's address on the Corosync link on which the kept host has `own`; or NULL. */
static const char *find_cluster_address(const struct guest *guest, const char *own)
{
	auto_free char *conf = corosync_conf_load();
	struct corosync_node *nodes = arena_alloc(PLAN_HOSTS * sizeof(*nodes));
	int count = conf ? corosync_conf_hosts(conf, nodes, PLAN_HOSTS) : 0;
	const struct corosync_node *ends[2] = { NULL };

	for (int i = 0; i < count; i++)
		for (int host = MOVE_KEPT; host <= MOVE_TARGET; host++)
			if (host_name_equal(nodes[i].name, guest->hosts[host]))
				ends[host] = &nodes[i];
	for (int i = 0; ends[MOVE_KEPT] && ends[MOVE_TARGET] && i < ends[MOVE_TARGET]->links; i++)
		if (strcmp(ends[MOVE_KEPT]->address[i], own) == 0)
			return ends[MOVE_TARGET]->address[i];
	return NULL;
}

/* The sites may have a router between them. The target then is in the old host's network. */
static enum exit_code choose_address(
	const struct guest *guest, struct moved_resource *resource, const struct words *networks)
{
	const char *own = xml_text(xml_child(resource->own, "address"));
	const char *address = drbd_address_near(networks, own);

	if (!address)
		address =
			drbd_address_near(networks, xml_text(xml_child(resource->peer, "address")));
	if (!address)
		address = find_cluster_address(guest, own);
	if (!address || strcmp(address, own) == 0)
		return cli_error(0, "set up that link there first",
			"'%s' has no address in the network of %s, by which DRBD resource '%s' is reached",
			guest->hosts[MOVE_TARGET], own, resource->name);
	resource->address = address;
	return EXIT_OK;
}

/* The resource inherits its protocol and its fencing from each host's own section "common". */
static enum exit_code check_common(const struct guest *guest)
{
	static const char *const options[][2] = { { "net", "protocol" }, { "net", "cram-hmac-alg" },
		{ "net", "shared-secret" }, { "net", "allow-two-primaries" },
		{ "net", "after-sb-0pri" }, { "net", "after-sb-1pri" }, { "net", "after-sb-2pri" },
		{ "net", "verify-alg" }, { "net", "csums-alg" }, { "net", "data-integrity-alg" },
		{ "disk", "fencing" }, { "handlers", "fence-peer" },
		{ "handlers", "unfence-peer" } };
	const xmlNode *kept = xmlDocGetRootElement(guest->facts[MOVE_KEPT].drbd);
	const xmlNode *target = xmlDocGetRootElement(guest->facts[MOVE_TARGET].drbd);

	for (size_t i = 0; i < ARRAY_SIZE(options); i++) {
		const char *section = options[i][0], *name = options[i][1];

		if (strcmp(drbd_section_option(xml_child(kept, "common"), section, name),
			    drbd_section_option(xml_child(target, "common"), section, name)) != 0)
			return cli_error(0, "make /etc/drbd.d/global_common.conf equal",
				"DRBD's common option '%s' differs between '%s' and '%s'", name,
				guest->hosts[MOVE_KEPT], guest->hosts[MOVE_TARGET]);
	}
	return EXIT_OK;
}

/* The target may have the resource only as a copy of the kept host's file. */
static enum exit_code check_numbers(
	const struct guest *guest, const struct moved_resource *resource)
{
	const struct host_facts *facts = &guest->facts[MOVE_TARGET];
	const xmlNode *present = drbd_config_find(facts->drbd, resource->name);
	const char *hint = "choose another host, or renumber one of the resources";
	int port = (int)strtol(xml_get(xml_child(resource->peer, "address"), "port"), NULL, 10);

	drbd_config_each (other, facts->drbd) {
		bool is_in_file = strcmp(drbd_config_file(other, NULL), resource->file) == 0;

		if (other == present ? !is_in_file || !drbd_config_own_host(other, guest->facts)
				     : is_in_file)
			return cli_error(0, "rename or remove it",
				"'%s' has another DRBD resource '%s' at %s", facts->host,
				xml_get(other, "name"), xml_get(other, "conf-file-line"));
	}
	if (drbd_is_port_taken(facts, resource->name, port))
		return cli_error(0, hint, "TCP port %d of DRBD resource '%s' is in use on '%s'",
			port, resource->name, facts->host);
	xml_each (volume, resource->peer, "volume") {
		int minor = (int)strtol(xml_get(xml_child(volume, "device"), "minor"), NULL, 10);

		if (drbd_is_minor_taken(facts, resource->name, minor))
			return cli_error(0, hint,
				"/dev/drbd%d of DRBD resource '%s' is in use on '%s'", minor,
				resource->name, facts->host);
	}
	return EXIT_OK;
}

/*
 * The target gets the path that the kept host's file names for its peer. A volume larger than the
 * old one would make the DRBD device grow.
 */
static enum exit_code add_volume(struct replica_move *move, const char *path, const char *source)
{
	const struct guest *guest = &move->guest;
	const struct host_facts *kept = guest->facts, *target = &guest->facts[MOVE_TARGET];
	const struct host_volume *model = host_find_volume(kept, source);
	const struct host_volume *present = host_find_volume(target, path);
	struct volume_id id;
	long long size;

	if (!model || !volume_parse(path, &id))
		return cli_error(0, BY_HAND, "'%s' is not an LVM volume", model ? path : source);
	if (!host_find_group(target, id.group))
		return cli_error(0, arena_printf("there: vgcreate %s DISK", id.group),
			"there is no volume group '%s' on '%s'", id.group, target->host);
	if (present && !replica_move_has_tag(move, present))
		return cli_error(0, "lvrename or lvremove it", "there is a volume '%s' on '%s'",
			path, target->host);
	if (move->volumes == GUEST_REPLICAS)
		return cli_error(0, BY_HAND, "'%s' has too many volumes", guest->name);
	size = model->size;
	if (move->phase == MOVE_BEGINS && strcmp(path, source) == 0) {
		const struct host_volume *old = host_find_volume(&guest->facts[MOVE_OLD], path);

		size = old && old->size < size ? old->size : size;
		if (present && present->size < size)
			return cli_error(0, "lvremove it",
				"'%s' on '%s', which an interrupted move has left, is too small",
				path, target->host);
	}
	move->volume[move->volumes++] =
		(struct moved_volume){ .path = arena_printf("/dev/%s/%s", id.group, id.name),
			.group = arena_printf("%s", id.group),
			.size = size };
	if (drbd_check_sectors(kept, model->group, target, id.group) != EXIT_OK)
		return EXIT_REFUSED;
	return guest_check_group_local(guest, target, id.group, arena_printf("create '%s'", path),
		"DRBD needs a local group on each host");
}

static enum exit_code add_volumes(struct replica_move *move, const struct moved_resource *resource)
{
	static const char *const kinds[] = { "disk", "meta-disk" };
	enum exit_code code = EXIT_OK;

	xml_each (volume, resource->peer, "volume") {
		const xmlNode *own = xml_child(resource->own, "volume");

		while (own && !xml_is(own, "vnr", xml_get(volume, "vnr")))
			own = xml_next(own, "volume");
		for (size_t i = 0; i < ARRAY_SIZE(kinds) && code == EXIT_OK; i++)
			if (!xml_has_text(xml_child(volume, kinds[i]), "internal"))
				code = add_volume(move, xml_text(xml_child(volume, kinds[i])),
					xml_text(xml_child(own, kinds[i])));
	}
	return code;
}

static enum exit_code check_free_space(const struct replica_move *move)
{
	const struct host_facts *target = &move->guest.facts[MOVE_TARGET];

	for (int i = 0; i < target->groups; i++) {
		const struct host_group *group = &target->group[i];
		long long needed = 0;

		for (int j = 0; j < move->volumes; j++)
			if (strcmp(move->volume[j].group, group->name) == 0 &&
				!host_find_volume(target, move->volume[j].path))
				needed += guest_round_to_extents(group, move->volume[j].size);
		if (guest_check_space(target, group->name, needed,
			    "vgextend gives it another disk") != EXIT_OK)
			return EXIT_REFUSED;
	}
	return EXIT_OK;
}

/* The move itself brings the seed and the disks on DRBD. The target must have everything else. */
static void check_media_and_devices(struct plan *plan, const struct guest *guest)
{
	xmlDoc *rest = arena_own_xml(xmlCopyDoc(guest->xml, true));
	const xmlNode *domain = xmlDocGetRootElement(rest);
	struct words files;

	guest_each_disk (disk, guest)
		if (disk->own || *disk->mirror)
			xml_remove(vm_find_disk(domain, NULL, disk->path).element);
	guest_check_needs(plan, guest, domain, NEED_MEDIUM | NEED_DEVICE, "the VM could not start");
	/* The needs have a list of their own for writable files, such as the image of a floppy. */
	files = vm_needs_of_domain(domain, guest->uri).files;
	for (int i = 0; i < files.count; i++)
		plan_add_check(plan, guest->all, "the VM could not start",
			shell_command("relevo_check_path %s", files.word[i]));
}

/* The checks of a new VM, for the target alone. */
static enum exit_code check_start(const struct guest *guest, struct plan *plan)
{
	static struct guest newcomer;
	const xmlNode *domain = xmlDocGetRootElement(guest->xml);
	struct domain_firmware firmware;

	newcomer = *guest;
	newcomer.count = MOVE_TARGET + 1;
	newcomer.all = guest->hosts[MOVE_TARGET];
	newcomer.primitive = NULL;
	guest_check_dependencies(plan, &newcomer, domain);
	if (guest_read_firmware(domain, &firmware))
		guest_check_firmware_hosts(plan, &newcomer, domain);
	guest_each_disk (disk, guest)
		if (disk->own)
			plan_add_check(plan, newcomer.all, "a file is in the way",
				shell_command("relevo_check_seed_replaceable %s %s", guest->uuid,
					disk->path));
	check_media_and_devices(plan, &newcomer);
	guest_check_definition(plan, &newcomer, guest->text);
	return guest_check_equal_cpus(&newcomer, guest->xml);
}

/* QEMU 7.2 does not start without it, and libvirt's trial does not notice. */
static enum exit_code check_disk_io(const struct guest *guest)
{
	const struct host_facts *target = &guest->facts[MOVE_TARGET];

	if (guest_xml_uses_io_uring(guest->xml) && !target->has_io_uring)
		return cli_error(0,
			"enable io_uring there; or write io='threads' in the VM's definition, and restart it",
			"'%s' uses io_uring, which QEMU cannot use on '%s'", guest->name,
			target->host);
	return EXIT_OK;
}

enum exit_code replica_check_target(struct replica_move *move, struct plan *plan)
{
	const struct guest *guest = &move->guest;
	const struct host_facts *target = &guest->facts[MOVE_TARGET];
	const struct words *networks = host_read_networks(guest->self, target->host);
	enum exit_code code = check_node(guest);

	if (code == EXIT_OK)
		code = check_common(guest);
	if (code == EXIT_OK)
		code = check_disk_io(guest);
	for (int i = 0; i < move->names.count && code == EXIT_OK; i++) {
		struct moved_resource *resource = &move->resource[i];

		code = check_numbers(guest, resource);
		if (code == EXIT_OK)
			code = add_volumes(move, resource);
		if (code == EXIT_OK && !xml_is(resource->peer, "name", target->name))
			code = choose_address(guest, resource, networks);
		if (resource->address)
			plan_add_check(plan,
				arena_printf("%s %s", guest->hosts[MOVE_KEPT], target->host),
				"DRBD could not connect",
				shell_command("relevo_drbd_check_link %s %s %s", target->name,
					resource->address,
					xml_get(xml_child(resource->peer, "address"), "port")));
		if (resource->address)
			plan_add_check(plan, guest->hosts[MOVE_KEPT],
				"DRBD's file cannot be rewritten",
				drbd_replace_peer(
					resource->peer, target->name, resource->address, true));
		if (!drbd_config_find(target->drbd, resource->name))
			plan_add_check(plan, target->host, "a file is in the way",
				shell_command("relevo_check_empty %s", resource->file));
	}
	if (code == EXIT_OK)
		code = check_free_space(move);
	return code == EXIT_OK ? check_start(guest, plan) : code;
}
