// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * join_disks: creates the backing disks of a host that was reinstalled, has lost its disks, or
 * replaces a removed host. They get the sizes that they have on the surviving host, which is the
 * sync source.
 */
#include "verbs/join/join_disks.h"

#include "cib/corosync_conf.h"
#include "cli/common.h"
#include "cli/format.h"
#include "cli/xml_edit.h"
#include "drbd/drbd.h"
#include "guest/drbd/drbd_config.h"
#include "guest/drbd/drbd_create.h"
#include "guest/drbd/drbd_edit.h"
#include "guest/guest_groups.h"
#include "remote/cleanup_steps.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "remote/volume.h"
#include "storage/remaining_replica.h"
#include "storage/replica_disks.h"
#include "verbs/join/join_context.h"
#include "verbs/join/join_hosts.h"

/* Lists the disks that an interrupted run has begun to overwrite. */
#define CLAIMED_DISKS "/etc/relevo/joining"

struct backing_disk {
	/* `path` is on the joining host, and `local_path` is the same disk on this host. */
	const char *resource, *path, *local_path;
	long long size, present_size; /* bytes here, and on the joining host; 0: it is missing */
	char content[64];             /* the type of its present content, or "" */
	bool is_volume;               /* it is created with lvcreate */
	bool is_vacant;               /* its replica belongs to no host yet */
};

static struct {
	struct backing_disk *disk;
	int count;
	struct host_facts facts[2]; /* of this host and the joining host */

	struct words shared; /* the DRBD resources on both hosts, now or after the join */

	struct words renewed; /* the resources that get new disks on the joining host */
	const struct replica_proof *proof;
	struct commands assign_vacant; /* give the vacant replicas to the joining host */
	const char *kept_disk; /* an unused disk of the joining host that has data, or NULL */
} storage;

/* Lists each disk once, even if several resources keep their metadata on it. */
static void add_disk(const char *resource, const xmlNode *remote, const xmlNode *local)
{
	struct backing_disk disk = {
		.resource = resource, .path = xml_text(remote), .local_path = xml_text(local)
	};

	disk.is_vacant = remote && xml_is(remote->parent->parent, "name", DRBD_VACANT_HOST);
	if (*disk.path != '/')
		return;
	for (int i = 0; i < storage.count; i++)
		if (volume_same(storage.disk[i].path, disk.path))
			return;
	arena_append(storage.disk, storage.count, disk);
}

/* The resource may use a dedicated replication link, which the administrator has to set up. */
static enum exit_code check_address(const struct join *join, const xmlNode *section)
{
	const char *address = xml_text(xml_child(section, "address"));

	if (!*address || join_has_address(join->joining, address))
		return EXIT_OK;
	return cli_error(0, "set up that link there first",
		"'%s' lacks the address %s, by which its DRBD resources are reached",
		join->joining->name, address);
}

/* True if DRBD's name for a host is that of a node other than the joining one. */
static bool is_other_node(const struct join *join, const char *name)
{
	if (host_name_equal(name, join->local->uname) || strcmp(name, DRBD_VACANT_HOST) == 0)
		return true;
	for (int i = 0; i < join->members; i++)
		if (!host_name_equal(join->member[i].name, join->joining->name) &&
			host_name_matches(join->member[i].name, name))
			return true;
	return false;
}

/* DRBD finds a host's section by its uname, which may be mistyped after a reinstallation. */
static enum exit_code check_name(const struct join *join, const xmlDoc *config)
{
	const char *found = NULL;

	drbd_config_each (resource, config) {
		xml_each (section, resource, "host")
			if (drbd_host_has_uname(section, join->joining->uname))
				return EXIT_OK;
			else if (!is_other_node(join, xml_get(section, "name")))
				found = xml_get(section, "name");
	}
	if (!found)
		return EXIT_OK;
	return cli_error(0,
		arena_printf("if it was '%s': hostnamectl set-hostname %s, there", found, found),
		"nothing was done: '%s' has the host name '%s', and no DRBD resource knows that name",
		join->joining->name, join->joining->uname);
}

/* Gives the vacant replica of a removed host to the joining host. */
static enum exit_code assign_vacant_replica(
	struct join *join, const xmlNode *replica, const xmlNode *local)
{
	const char *local_address = xml_text(xml_child(local, "address"));
	char address[256];

	if (!join_find_peer_address(join, local_address, address))
		return cli_error(0, "set up that link there first",
			"'%s' has no address in the network of %s, by which DRBD resource '%s' is reached",
			join->joining->name, local_address, xml_get(replica->parent, "name"));
	shell_append(&storage.assign_vacant,
		drbd_replace_peer(replica, join->joining->uname, address, false));
	return EXIT_OK;
}

static enum exit_code find_disks(struct join *join, const xmlNode *resource)
{
	const xmlNode *remote = drbd_config_host(resource, join->joining->uname);
	const xmlNode *local_section = drbd_config_host(resource, join->local->uname),
		      *local = xml_child(local_section, "volume");
	const char *name = xml_get(resource, "name");
	enum exit_code code;

	if (remote && !drbd_host_has_uname(remote, join->joining->uname)) {
		if (!is_other_node(join, xml_get(remote, "name")))
			return cli_error(0, "drbdadm needs the exact name: correct one of them",
				"nothing was done: DRBD resource '%s' has '%s' for the host name '%s'",
				name, xml_get(remote, "name"), join->joining->uname);
		remote = NULL;
	}
	code = join->is_replacement ? check_address(join, remote) : EXIT_OK;
	if (code == EXIT_OK && remote && !local && join->is_replacement)
		return cli_error(0, "run it on the host that has the other replica",
			"nothing was done: DRBD resource '%s' of '%s' has no replica here", name,
			join->joining->name);
	/* The data of this host's VMs does not go to a host of another zone. */
	if (code == EXIT_OK && local && !remote &&
		join_share_zone(join->future.cib, join->joining->name, join->self) &&
		(remote = drbd_config_host(resource, DRBD_VACANT_HOST)))
		code = assign_vacant_replica(join, remote, local_section);
	if (code != EXIT_OK || !local || !remote)
		return code;
	words_add(&storage.shared, name);
	if (!drbd_host_is_diskless(remote))
		words_add(&join->replicas, arena_printf("%s", name));
	xml_each (volume, remote, "volume") {
		while (local && !xml_is(local, "vnr", xml_get(volume, "vnr")))
			local = xml_next(local, "volume");
		add_disk(name, xml_child(volume, "disk"), xml_child(local, "disk"));
		add_disk(name, xml_child(volume, "meta-disk"), xml_child(local, "meta-disk"));
	}
	return EXIT_OK;
}

/* This host's replicas are the sync sources. The steps that read them begin the plan. */
static enum exit_code prove_sources(struct join *join)
{
	struct replica_request request = { .purpose = REPLICA_JOIN,
		.subject = join->joining->name,
		.cib = join->cib,
		.resources = storage.renewed,
		.kept = join->self,
		.other = join->joining->name,
		.facts = storage.facts,
		.hosts = 2,
		.sharers = storage.shared };

	for (int i = 0; i < storage.count; i++)
		if (storage.disk[i].present_size)
			words_add(&request.disks, storage.disk[i].path);
	storage.proof = replica_prove(&join->plan, &request);
	return storage.proof ? EXIT_OK : EXIT_REFUSED;
}

/* Asks both hosts for the sizes of the disks, and the joining host for their content. */
static enum exit_code inspect_disks(struct join *join)
{
	struct words local = { 0 }, remote = { 0 };
	struct host_call calls[2] = { { .host = join->self }, { .host = join->joining->name } };
	struct deadline deadline = deadline_in(60000);
	const char *at[2];

	for (int i = 0; i < storage.count; i++) {
		words_add(&local, storage.disk[i].local_path);
		words_add(&remote, storage.disk[i].path);
	}
	shell_add(&calls[0].commands, "relevo_disk_sizes %p", &local);
	shell_add(&calls[1].commands, "relevo_inspect_disks " CLAIMED_DISKS " %p", &remote);
	host_call_all(join->self, calls, 2, &deadline);
	at[0] = calls[0].text;
	at[1] = calls[1].text;
	for (int i = 0; i < storage.count; i++) {
		sscanf(at[0], "%lld", &storage.disk[i].size);
		sscanf(at[1], "%lld%*1[ ]%63[^\n]", &storage.disk[i].present_size,
			storage.disk[i].content);
		for (int j = 0; j < 2; j++)
			at[j] += strcspn(at[j], "\n") + (strchr(at[j], '\n') != NULL);
	}
	for (int i = 0; i < 2; i++) {
		free(calls[i].text);
		if (calls[i].status != 0)
			return cli_error(0, NULL,
				"nothing was done: '%s' does not report its disk sizes: %s",
				calls[i].host, calls[i].why);
	}
	return EXIT_OK;
}

/* True if --overwrite names the disk. */
static bool may_overwrite(const char *path)
{
	return join_options.overwrite &&
	       strstr(arena_printf(",%s,", join_options.overwrite), arena_printf(",%s,", path));
}

/*
 * True if a resource gets new disks on the joining host. A host that is not being replaced keeps
 * its data, unless --overwrite names the disk.
 */
static bool needs_new_disks(struct join *join, const char *name)
{
	const char *occupied = NULL;

	if (!join->is_replacement && replica_is_attached(&storage.facts[1], name))
		return false;
	for (int i = 0; i < storage.count; i++) {
		const struct backing_disk *disk = &storage.disk[i];

		if (strcmp(disk->resource, name) != 0)
			continue;
		if (join->is_replacement || disk->is_vacant || may_overwrite(disk->path))
			return true;
		if (*disk->content)
			occupied = disk->path;
	}
	if (occupied && !storage.kept_disk)
		storage.kept_disk = occupied;
	return !occupied;
}

/* True if the joining host's own DRBD configuration gives it a replica of this resource. */
static bool is_configured_on_joining_host(const struct join *join, const char *name)
{
	const xmlNode *resource = drbd_config_find(storage.facts[1].drbd, name);

	return drbd_host_has_uname(
		drbd_config_host(resource, join->joining->uname), join->joining->uname);
}

/* Drops the disks that stay as they are from the list. */
static void drop_intact_disks(struct join *join)
{
	bool *lacks = arena_alloc(sizeof(*lacks) * (size_t)storage.count);
	int count = 0;

	for (int i = 0; i < storage.count; i++)
		lacks[i] = needs_new_disks(join, storage.disk[i].resource);
	for (int i = 0; i < storage.count; i++) {
		if (!lacks[i])
			continue;
		join->lacks_files |= storage.disk[i].is_vacant ||
				     !is_configured_on_joining_host(join, storage.disk[i].resource);
		words_add_once(&storage.renewed, storage.disk[i].resource);
		storage.disk[count++] = storage.disk[i];
	}
	storage.count = count;
}

/* An existing disk must be large enough and empty. A missing disk can be created only by LVM. */
static enum exit_code check_disk(
	const struct join *join, struct backing_disk *disk, long long needed[])
{
	const struct host_volume *local_volume =
		host_find_volume(&storage.facts[0], disk->local_path);
	const struct host_facts *facts = &storage.facts[1];
	struct volume_id volume = { .group = "" };
	const struct host_group *group;

	if (local_volume && volume_parse(disk->path, &volume) &&
		drbd_check_sectors(&storage.facts[0], local_volume->group, facts, volume.group) !=
			EXIT_OK)
		return EXIT_REFUSED;
	if (disk->present_size && *disk->content && !may_overwrite(disk->path))
		return cli_error(0,
			arena_printf("to destroy its data, add --overwrite=%s", disk->path),
			"'%s' on '%s' is not empty (%s)", disk->path, join->joining->name,
			disk->content);
	if (disk->present_size && disk->present_size < disk->size)
		return cli_error(0, NULL, "'%s' on '%s' is too small: it needs %s", disk->path,
			join->joining->name, format_size(disk->size));
	if (disk->present_size)
		return EXIT_OK;
	if (host_find_volume(facts, disk->path))
		return cli_error(0, arena_printf("there: lvchange --activate y %s", disk->path),
			"nothing was done: '%s' on '%s' is not active, and may hold data",
			disk->path, join->joining->name);
	disk->is_volume = volume_parse(disk->path, &volume) && local_volume;
	if (!disk->is_volume)
		return cli_error(0, "it needs the disks that it had", "there is no '%s' on '%s'",
			disk->path, join->joining->name);
	group = host_find_group(facts, volume.group);
	if (!group)
		return cli_error(0, arena_printf("there: vgcreate %s DISK", volume.group),
			"there is no volume group '%s' on '%s'", volume.group, join->joining->name);
	needed[group - facts->group] += disk->size;
	return guest_check_space(
		facts, group->name, needed[group - facts->group], "vgextend, there");
}

/* True if the cluster has VMs or DRBD resources. A quorum node does not have their files. */
static bool has_guests(const struct join *join)
{
	cib_each_primitive (primitive, join->cib)
		if (cib_kind(primitive) == KIND_GUEST || cib_kind(primitive) == KIND_MIRROR)
			return true;
	return false;
}

static enum exit_code check_mirrors(struct join *join, const xmlDoc *config)
{
	enum exit_code code = join->is_replacement ? check_name(join, config) : EXIT_OK;
	long long *needed = arena_alloc(sizeof(*needed) * (size_t)storage.facts[1].groups);

	drbd_config_each (resource, config)
		if (code == EXIT_OK)
			code = find_disks(join, resource);
	if (code == EXIT_OK && storage.count)
		code = inspect_disks(join);
	if (code == EXIT_OK)
		drop_intact_disks(join);
	if (code == EXIT_OK)
		code = prove_sources(join);
	for (int i = 0; i < storage.count && code == EXIT_OK; i++)
		code = check_disk(join, &storage.disk[i], needed);
	return code;
}

enum exit_code join_check_disks(struct join *join)
{
	const char *const hosts[] = { join->self, join->joining->name };
	enum exit_code code;

	if (join_options.alone || join->joining->is_director)
		return EXIT_OK;
	if (join->is_replacement && !join->local->runs_guests && has_guests(join))
		return cli_error(0, "run it on a host that has them",
			"nothing was done: '%s' has no guests and DRBD resources to give to '%s'",
			join->self, join->joining->name);
	join->lacks_files = join->is_replacement;
	if (join->is_new_cluster || !join->joining->runs_guests ||
		!(join->is_replacement || *reply_text(join->local->reply, "peers")))
		return EXIT_OK;
	code = host_facts_read(storage.facts, join->self, hosts, 2);
	return code == EXIT_OK ? check_mirrors(join, storage.facts[0].drbd) : code;
}

void join_describe_disks(const struct join *join)
{
	long long sum = 0;
	int mirrors = storage.renewed.count;

	for (int i = 0; i < storage.count; i++)
		sum += storage.disk[i].size;
	if (mirrors)
		printf("  %-8s %d DRBD resource%s (%s with metadata), synchronised from %s while the guests run\n",
			join->joining->name, mirrors, mirrors == 1 ? "" : "s", format_size(sum),
			join->self);
	if (storage.kept_disk)
		printf("  %-8s keeps what is on %s, which its DRBD resource does not use now (--overwrite "
		       "resynchronises it)\n",
			join->joining->name, storage.kept_disk);
}

/* Creates the disks and DRBD's metadata on the joining host. */
static void plan_volumes(struct join *join)
{
	struct commands prepare = { 0 };
	struct plan_step *step;

	for (int i = 0; i < storage.count; i++) {
		const struct backing_disk *disk = &storage.disk[i];
		struct volume_id volume;

		shell_add(&prepare, "relevo_claim_disk " CLAIMED_DISKS " %s", disk->path);
		if (disk->is_volume && volume_parse(disk->path, &volume))
			shell_add(&prepare,
				"relevo_ensure_volume %s --wipesignatures y --size %lldb --name %s %s",
				disk->path, disk->size, volume.name, volume.group);
	}
	shell_add(&prepare, "sync");
	shell_add(&prepare, "modprobe drbd");
	/* The surviving host keeps its metadata, which makes it the sync source. */
	step = replica_plan_metadata(&join->plan, storage.proof, prepare);
	step->title = arena_printf("creating empty replicas on %s", join->joining->name);
	if (join->joining->is_new)
		step->done = shell_command("relevo_runs_new_conf");
}

static void plan_cleanup(struct join *join)
{
	struct words ids = { 0 };
	struct commands commands;

	cib_each_primitive (primitive, join->cib)
		words_add(&ids, xml_get(primitive, "id"));
	commands = cleanup_failures(join->cib, &ids, join->joining->name);
	for (int i = 0; i < storage.renewed.count; i++) {
		const xmlNode *mirror = cib_find_mirror(join->cib, storage.renewed.word[i]);

		if (mirror)
			shell_append(&commands,
				cleanup_retry(xml_get(mirror, "id"), join->joining->name, "start"));
	}
	if (commands.text)
		plan_add_commands(&join->plan, join->self, commands);
}

/* This host's files are edited last, so that a repeated command still finds the vacant replicas. */
void join_plan_disks(struct join *join)
{
	struct plan *plan = &join->plan;
	const char *host = join->joining->name;

	if (storage.assign_vacant.text)
		plan_add_commands(plan, host, storage.assign_vacant);
	if (storage.count)
		plan_volumes(join);
	if (storage.assign_vacant.text)
		plan_add_commands(plan, join->self, storage.assign_vacant)->title =
			arena_printf("adding the replicas on %s to DRBD's configuration", host);
	if (storage.shared.count)
		plan_add_step(plan, join->self, "relevo_drbd_adjust_vacant %p", &storage.shared);
	/* A host that is in the cluster has already tried to start the resources without disks. */
	if (storage.count && !join->joining->is_new) {
		plan_add_step(plan, host, "relevo_drbd_adjust %p", &storage.renewed);
		plan_cleanup(join);
	}
}
