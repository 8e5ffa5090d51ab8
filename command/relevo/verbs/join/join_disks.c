// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * join_disks: the disks below the mirrors of a host that comes back empty, has lost its disks, or
 * takes the place of one that has left. They get the size that they have on the host that lives,
 * whose data then fills them.
 */
#include "verbs/join/join_disks.h"

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/deadline.h"
#include "base/host_name.h"
#include "base/value.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "cli/format.h"
#include "cli/message.h"
#include "cli/words.h"
#include "cluster/corosync_conf.h"
#include "drbd/drbd.h"
#include "guest/drbd_edit.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "remote/volume.h"
#include "verbs/join/join_context.h"
#include "verbs/join/join_hosts.h"

#define DISKS  128
#define GROUPS 64

/* Names those that a call which was cut off had begun to fill. */
#define BEGUN "/etc/relevo/joining"

struct lost_disk {
	char resource[DRBD_NAME_MAX], path[256], model[256]; /* there, and on this host */
	long long size, old; /* here, and what is there; 0: nothing */
	char holds[64];      /* what is on it, or "" */
	bool is_volume;      /* LVM makes it */
	bool is_vacant;      /* its half is nobody's so far */
};

static struct {
	struct lost_disk disk[DISKS];
	int count;
	struct host_facts facts[2]; /* here, there */

	/* Names of mirrors, with a blank before each. */
	const char *shared;   /* of both hosts, now or afterwards */
	const char *attached; /* have a disk there */
	const char *stale;    /* are not good here */

	struct commands given; /* give it the vacant replicas */
	const char *kept;      /* a disk there that holds something, and is not in use; or NULL */
} lost = { .shared = "", .attached = "", .stale = "" };

static bool is_in(const char *names, const char *name)
{
	return value_has_word(names, name, strlen(name));
}

/* The name must be exact, because drbdadm compares it with the host's uname. */
static const xmlNode *side_of(const xmlNode *resource, const char *name)
{
	const xmlNode *side = xml_child(resource, "host");

	while (side && !xml_is(side, "name", name))
		side = xml_next(side, "host");
	return side;
}

/* A disk is there once, also if several mirrors have DRBD's data on it. */
static void add_disk(const char *resource, const xmlNode *there, const xmlNode *here)
{
	struct lost_disk *disk = &lost.disk[lost.count];

	xml_copy_text(disk->path, sizeof(disk->path), there);
	xml_copy_text(disk->model, sizeof(disk->model), here);
	snprintf(disk->resource, sizeof(disk->resource), "%s", resource);
	disk->is_vacant = there && xml_is(there->parent->parent, "name", DRBD_VACANT_HOST);
	if (*disk->path != '/' || lost.count == DISKS - 1)
		return;
	for (int i = 0; i < lost.count; i++)
		if (volume_same(lost.disk[i].path, disk->path))
			return;
	lost.count++;
}

/* A mirror's address may be that of a link of its own, which somebody has set up. */
static enum exit_code check_address(const struct join *join, const xmlNode *resource)
{
	char address[256];

	xml_copy_text(address, sizeof(address),
		xml_child(side_of(resource, join->there->uname), "address"));
	if (!*address || join_has_address(join->there, address))
		return EXIT_OK;
	return cli_error(0, "set up that link there first",
		"'%s' lacks the address %s, by which its mirrors are reached", join->there->name,
		address);
}

/* True if DRBD's name for a host is that of a node other than the joining one. */
static bool is_other(const struct join *join, const char *name)
{
	struct corosync_node nodes[PLAN_HOSTS];
	int count = corosync_conf_hosts(join->old, nodes, PLAN_HOSTS);

	if (host_name_equal(name, join->here->uname) || strcmp(name, DRBD_VACANT_HOST) == 0)
		return true;
	for (int i = 0; i < count; i++)
		if (!host_name_equal(nodes[i].name, join->there->name) &&
			host_name_matches(nodes[i].name, name))
			return true;
	return false;
}

/* DRBD finds a host's half by the name that it gives to itself, which was typed anew there. */
static enum exit_code check_name(const struct join *join, const xmlNode *config)
{
	const char *found = NULL;

	xml_each (resource, config, "resource") {
		if (side_of(resource, join->there->uname))
			return EXIT_OK;
		xml_each (side, resource, "host")
			if (!is_other(join, xml_get(side, "name")))
				found = xml_get(side, "name");
	}
	if (!found)
		return EXIT_OK;
	return cli_error(0,
		arena_printf("if it was '%s': hostnamectl set-hostname %s, there", found, found),
		"nothing was done: '%s' calls itself '%s', and no mirror knows that name",
		join->there->name, join->there->uname);
}

/* The half that a host has left behind becomes that of the one that comes. */
static enum exit_code take_vacant(struct join *join, const xmlNode *replica, const xmlNode *here)
{
	char own[256], address[256];

	xml_copy_text(own, sizeof(own), xml_child(here, "address"));
	if (!join_find_peer(join, own, address))
		return cli_error(0, "set up that link there first",
			"'%s' has no address in the network of %s, by which mirror '%s' is reached",
			join->there->name, own, xml_get(replica->parent, "name"));
	shell_append(&lost.given, drbd_replace_peer(replica, join->there->uname, address, false));
	return EXIT_OK;
}

static enum exit_code find_disks(struct join *join, const xmlNode *resource)
{
	const xmlNode *there = side_of(resource, join->there->uname);
	const xmlNode *own = side_of(resource, join->here->uname), *here = xml_child(own, "volume");
	const char *name = xml_get(resource, "name");
	enum exit_code code = join->is_dead ? check_address(join, resource) : EXIT_OK;

	if (code == EXIT_OK && there && !here && join->is_dead)
		return cli_error(0, "type it on the host that has the other half",
			"nothing was done: mirror '%s' of '%s' has no half here", name,
			join->there->name);
	if (code == EXIT_OK && here && !there && (there = side_of(resource, DRBD_VACANT_HOST)))
		code = take_vacant(join, there, own);
	if (code != EXIT_OK || !here || !there)
		return code;
	lost.shared = arena_printf("%s %s", lost.shared, name);
	xml_each (volume, there, "volume") {
		while (here && !xml_is(here, "vnr", xml_get(volume, "vnr")))
			here = xml_next(here, "volume");
		add_disk(name, xml_child(volume, "disk"), xml_child(here, "disk"));
		add_disk(name, xml_child(volume, "meta-disk"), xml_child(here, "meta-disk"));
	}
	return EXIT_OK;
}

/* What fills the new disks must be whole: else the only good half may be on an old one. */
static enum exit_code check_state(struct join *join, const char *name)
{
	if (!is_in(lost.stale, name))
		return EXIT_OK;
	return cli_error(0,
		arena_printf(
			"look at drbdadm dstate %s; only if those are lost: drbdadm primary --force %s",
			name, name),
		"nothing was done: mirror '%s' is not UpToDate here, the good data may be on disks of '%s'",
		name, join->there->name);
}

/* Asks both hosts for the sizes and states of the disks, and the joining host for their content. */
static enum exit_code measure(struct join *join)
{
	const struct words *resources = words_split(lost.shared);
	struct words here = { 0 }, there = { 0 };
	struct host_call calls[2] = { { .host = join->self }, { .host = join->there->name } };
	struct deadline deadline = deadline_in(60000);
	const char *at[2];

	for (int i = 0; i < lost.count; i++) {
		words_add(&here, lost.disk[i].model);
		words_add(&there, lost.disk[i].path);
	}
	shell_add(&calls[0].commands, "relevo_disk_sizes %p", &here);
	shell_add(&calls[0].commands, "relevo_drbd_list_stale %p", resources);
	shell_add(&calls[1].commands, "relevo_inspect_disks " BEGUN " %p", &there);
	shell_add(&calls[1].commands, "relevo_drbd_list_attached %p", resources);
	host_call_all(join->self, calls, 2, &deadline);
	at[0] = calls[0].text;
	at[1] = calls[1].text;
	for (int i = 0; i < lost.count; i++) {
		sscanf(at[0], "%lld", &lost.disk[i].size);
		sscanf(at[1], "%lld%*1[ ]%63[^\n]", &lost.disk[i].old, lost.disk[i].holds);
		for (int j = 0; j < 2; j++)
			at[j] += strcspn(at[j], "\n") + (strchr(at[j], '\n') != NULL);
	}
	lost.stale = arena_printf("%s", at[0]);
	lost.attached = arena_printf("%s", at[1]);
	for (int i = 0; i < 2; i++) {
		free(calls[i].text);
		if (calls[i].status != 0)
			return cli_error(0, NULL,
				"nothing was done: '%s' does not say how large its disks are: %s",
				calls[i].host, calls[i].why);
	}
	return EXIT_OK;
}

/* True if --overwrite names it. */
static bool is_named(const char *path)
{
	const char *list = join_options.overwrite, *at = list;

	while (at && (at = strstr(at, path))) {
		const char *end = at + strlen(path);

		if ((at == list || at[-1] == ',') && (!*end || *end == ','))
			return true;
		at = end;
	}
	return false;
}

/*
 * True if a mirror is to get new disks there. A host that has not died keeps what it has, unless
 * somebody names it.
 */
static bool is_lacking(struct join *join, const char *name)
{
	const char *held = NULL;

	if (!join->is_dead && is_in(lost.attached, name))
		return false;
	for (int i = 0; i < lost.count; i++) {
		const struct lost_disk *disk = &lost.disk[i];

		if (strcmp(disk->resource, name) != 0)
			continue;
		if (join->is_dead || disk->is_vacant || is_named(disk->path))
			return true;
		if (*disk->holds)
			held = disk->path;
	}
	if (held && !lost.kept)
		lost.kept = arena_printf("%s", held);
	return !held;
}

/* True if DRBD there has a half of this mirror for that host. */
static bool is_known(const struct join *join, const char *name)
{
	const xmlDoc *config = lost.facts[1].drbd;

	xml_each (resource, config ? xmlDocGetRootElement(config) : NULL, "resource")
		if (xml_is(resource, "name", name))
			return side_of(resource, join->there->uname);
	return false;
}

/* Forgets the disks that stay as they are. */
static void keep_lacking(struct join *join)
{
	bool lacks[DISKS];
	int count = 0;

	for (int i = 0; i < lost.count; i++)
		lacks[i] = is_lacking(join, lost.disk[i].resource);
	for (int i = 0; i < lost.count; i++) {
		if (!lacks[i])
			continue;
		join->lacks_files |=
			lost.disk[i].is_vacant || !is_known(join, lost.disk[i].resource);
		lost.disk[count++] = lost.disk[i];
	}
	lost.count = count;
}

/* What is there must be large enough and empty; what is not can be made only by LVM. */
static enum exit_code check_disk(const struct join *join, struct lost_disk *disk, long long need[])
{
	const struct host_volume *model = host_find_volume(&lost.facts[0], disk->model);
	const struct host_facts *facts = &lost.facts[1];
	struct volume_id volume = { .group = "" };
	const char *group = volume.group;
	char size[24];

	if (disk->old && *disk->holds && !is_named(disk->path))
		return cli_error(0,
			arena_printf("if all on it may be lost: --overwrite=%s", disk->path),
			"'%s' on '%s' holds something (%s)", disk->path, join->there->name,
			disk->holds);
	if (disk->old && disk->old < disk->size)
		return cli_error(0, NULL, "'%s' on '%s' is too small: it needs %s", disk->path,
			join->there->name, format_bytes(size, disk->size));
	if (disk->old)
		return EXIT_OK;
	disk->is_volume = volume_parse(disk->path, &volume) && model;
	for (int i = 0; i < facts->groups && i < GROUPS && disk->is_volume; i++)
		if (strcmp(facts->group[i].name, group) == 0) {
			need[i] += disk->size;
			return need[i] <= facts->group[i].room
				       ? EXIT_OK
				       : cli_error(0, "vgextend, there",
						 "the volume group '%s' on '%s' lacks %s", group,
						 join->there->name,
						 format_bytes(
							 size, need[i] - facts->group[i].room));
		}
	if (!disk->is_volume)
		return cli_error(0, "it needs the disks that it had", "there is no '%s' on '%s'",
			disk->path, join->there->name);
	return cli_error(0, arena_printf("there: vgcreate %s DISK", group),
		"there is no volume group '%s' on '%s'", group, join->there->name);
}

/* True if the cluster has guests, which a host without any knows nothing of. */
static bool has_guests(const struct join *join)
{
	cib_each_primitive (one, xmlDocGetRootElement(join->cib))
		if (cib_kind(one) == KIND_GUEST || cib_kind(one) == KIND_MIRROR)
			return true;
	return false;
}

static enum exit_code check_mirrors(struct join *join, const xmlNode *config)
{
	enum exit_code code = join->is_dead ? check_name(join, config) : EXIT_OK;
	long long need[GROUPS] = { 0 };

	xml_each (resource, config, "resource")
		if (code == EXIT_OK)
			code = find_disks(join, resource);
	if (code == EXIT_OK && lost.count)
		code = measure(join);
	if (code == EXIT_OK)
		keep_lacking(join);
	for (int i = 0; i < lost.count && code == EXIT_OK; i++)
		code = check_state(join, lost.disk[i].resource);
	for (int i = 0; i < lost.count && code == EXIT_OK; i++)
		code = check_disk(join, &lost.disk[i], need);
	return code;
}

enum exit_code join_check_disks(struct join *join)
{
	const char *const hosts[] = { join->self, join->there->name };
	enum exit_code code;
	size_t size;

	if (join->is_dead && !join->here->is_site && has_guests(join))
		return cli_error(0, "type it on one that has",
			"nothing was done: '%s' has no guests and mirrors to give to '%s'",
			join->self, join->there->name);
	join->lacks_files = join->is_dead;
	reply_part(join->here->reply, "peers", &size);
	if (join->is_fresh || !join->there->is_site || !(join->is_dead || size))
		return EXIT_OK;
	code = host_facts_read(lost.facts, join->self, hosts, 2);
	if (code == EXIT_OK)
		code = check_mirrors(
			join, lost.facts[0].drbd ? xmlDocGetRootElement(lost.facts[0].drbd) : NULL);
	host_facts_free(lost.facts, 2);
	return code;
}

void join_describe_disks(const struct join *join)
{
	long long sum = 0;
	int mirrors = 0;
	char size[24];

	for (int i = 0; i < lost.count; i++) {
		sum += lost.disk[i].size;
		mirrors += i == 0 || strcmp(lost.disk[i].resource, lost.disk[i - 1].resource) != 0;
	}
	if (mirrors)
		printf("  %-8s %d mirror%s (%s with DRBD's own data), which %s fills while the guests run\n",
			join->there->name, mirrors, mirrors == 1 ? "" : "s",
			format_bytes(size, sum), join->self);
	if (lost.kept)
		printf("  %-8s keeps what is on %s, which its mirror does not use now (--overwrite "
		       "fills it anew)\n",
			join->there->name, lost.kept);
}

/* Creates the disks and DRBD's metadata on the joining host. Returns their resources. */
static struct words plan_volumes(struct join *join)
{
	struct plan_step *step =
		plan_add_commands(&join->plan, join->there->name, (struct commands){ 0 });
	struct words resources = { 0 };

	for (int i = 0; i < lost.count; i++) {
		const struct lost_disk *disk = &lost.disk[i];
		struct volume_id volume;

		shell_add(&step->run, "relevo_claim_disk " BEGUN " %s", disk->path);
		if (disk->is_volume && volume_parse(disk->path, &volume))
			shell_add(&step->run,
				"relevo_ensure_volume %s --wipesignatures y --size %lldb --name %s %s",
				disk->path, disk->size, volume.name, volume.group);
		if (!words_contain(&resources, disk->resource))
			words_add(&resources, disk->resource);
	}
	shell_add(&step->run, "sync");
	shell_add(&step->run, "modprobe drbd");
	/* The surviving host keeps its metadata, which makes it the sync source. */
	shell_add(&step->run, "drbdadm create-md --force %p", &resources);
	step->title = arena_printf("%s gets empty disks for the mirrors", join->there->name);
	if (join->there->is_new)
		step->done = shell_command("relevo_runs_new_conf");
	return resources;
}

/* This host's files are edited last, so that a repeated command still finds the vacant replicas. */
void join_plan_disks(struct join *join)
{
	struct plan *plan = &join->plan;
	const char *host = join->there->name;
	struct words resources = { 0 };

	if (lost.given.text)
		plan_add_commands(plan, host, lost.given);
	if (lost.count)
		resources = plan_volumes(join);
	if (lost.given.text)
		plan_add_commands(plan, join->self, lost.given)->title =
			arena_printf("the mirrors learn that %s has their second half", host);
	if (*lost.shared)
		plan_add_step(
			plan, join->self, "relevo_drbd_adjust_vacant %p", words_split(lost.shared));
	/* A host that is in the cluster has already tried to start the resources without disks. */
	if (resources.count && !join->there->is_new) {
		plan_add_step(plan, host, "relevo_drbd_adjust %p", &resources);
		plan_add_step(plan, join->self, "crm_resource --cleanup --node %s", host);
	}
}
