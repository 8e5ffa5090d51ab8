// SPDX-License-Identifier: GPL-2.0-or-later
/* add_hosts: these are proposals. The scheduler then judges whether the VM fits (guest_memory.h).
 */
#include "verbs/add/add_hosts.h"

#include "cli/common.h"
#include "cluster/allow_list.h"
#include "cluster/constraints.h"
#include "cluster/host_lookup.h"
#include "cluster/node_status.h"
#include "cluster/resource_status.h"
#include "guest/guest.h"
#include "guest/guest_cpu.h"
#include "guest/guest_parts.h"
#include "guest/guest_read.h"
#include "guest/host_list.h"
#include "guest/hypervisor.h"
#include "guest/placement/placement.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "storage/storage.h"
#include "verbs/add/add_context.h"

static const xmlNode *find_node(const struct guest *guest, int host)
{
	return cib_node_by_name(xmlDocGetRootElement(guest->cib), guest->hosts[host]);
}

/* The VM whose storage is the default: that of --like, or the first one that may run on all
 * candidates or on this host. */
static const xmlNode *find_storage_model(const struct guest *guest)
{
	bool needs_directory = !guest_is_local(guest) && !storage_has_groups(guest);

	cib_each_of_agent (vm, xmlDocGetRootElement(guest->cib), domain_agent) {
		bool suits = (needs_directory || storage_is_named_by(vm)) &&
			     (allow_list_local_host(vm) != NULL) == guest_is_local(guest) &&
			     !constraints_forbid(vm, guest_nearest_host(guest)->host);

		if (add_options.like ? xml_is(vm, "id", add_options.like) : suits)
			return vm;
	}
	return NULL;
}

/* The MiB that a host has left for VMs. */
static long long count_room(const struct guest *guest, int host)
{
	long long room = cib_memory(find_node(guest, host));

	if (room < 0)
		return guest->facts[host].free_memory >> 20;
	cib_each_of_agent (vm, xmlDocGetRootElement(guest->cib), guest_agents)
		if (cib_memory(vm) > 0 &&
			host_name_equal(status_active_node(
						monitor_status(guest->monitor), xml_get(vm, "id")),
				guest->hosts[host]))
			room -= cib_memory(vm);
	return room;
}

/* Any one objection outweighs all of those after it, and any amount of room. */
static long long rate_host(const struct guest *guest, int host, bool objection)
{
	struct node_status node =
		status_find_node(monitor_status(guest->monitor), guest->hosts[host]);
	int objections = 8 * objection + 4 * (node.standby || node.maintenance) +
			 2 * cib_is_spare(find_node(guest, host));
	struct words mates =
		placement_list_mates(xmlDocGetRootElement(guest->cib), NULL, add_options.apart);

	for (int i = 0; i < mates.count; i++)
		objections |= host_name_equal(
			status_active_node(monitor_status(guest->monitor), mates.word[i]),
			guest->hosts[host]);
	return count_room(guest, host) - ((long long)objections << 40);
}

static bool is_same_site(const struct guest *guest, int one, int other)
{
	return strcasecmp(cib_site(find_node(guest, one)), cib_site(find_node(guest, other))) == 0;
}

/*
 * The peer of this host: that of an interrupted run, or the best one at another site. Only relevo
 * join can tell a VM host from a quorum node that has libvirt and the volume group too.
 */
static int choose_peer(const struct add *add, int self)
{
	const struct guest *guest = &add->guest;
	long long best = LLONG_MIN;
	int peer = -1;

	for (int i = 0; i < guest->count; i++) {
		long long rating = rate_host(guest, i, is_same_site(guest, self, i));

		if (i == self || cib_memory(find_node(guest, i)) < 0 ||
			!words_contain(&add->storage.hosts, guest->hosts[i]))
			continue;
		if (guest_find_tagged(guest, i, "") ||
			(add_options.home && host_name_equal(add_options.home, guest->hosts[i])))
			rating = LLONG_MAX;
		if (rating > best) {
			best = rating;
			peer = i;
		}
	}
	return peer;
}

static enum exit_code choose_pair(const struct add *add, struct words *ret)
{
	const struct guest *guest = &add->guest;
	int self = guest_host_number(guest, guest->self);
	int peer = self < 0 || add_options.hosts ? -1 : choose_peer(add, self);
	struct words lacking = { 0 };

	for (int i = 0; i < guest->count; i++)
		if (!words_contain(&add->storage.hosts, guest->hosts[i]))
			words_add(&lacking, guest->hosts[i]);
	if (add->storage.place && add->storage.hosts.count < 2)
		return cli_error(0,
			"check with vgs there; a group on a SAN needs its LUN mapped, and no system ID",
			"'%s' needs two hosts, and the volume group '%s' is missing on %s",
			add->name, add->storage.place, words_join(&lacking, ", "));
	if (peer < 0)
		return cli_error(0,
			arena_printf("choose two, for example with --hosts=%s,%s", guest->hosts[0],
				guest->hosts[1]),
			"'%s' needs two hosts, and %d nodes qualify", add->name, guest->count);
	*ret = (struct words){ 0 };
	words_add(ret, guest->hosts[self]);
	words_add(ret, guest->hosts[peer]);
	return EXIT_OK;
}

static void narrow_hosts(struct add *add, const struct words *hosts)
{
	for (int i = 0; i < add->guest.count && add->storage.kind->is_shared; i++)
		if (!words_contain(hosts, add->guest.hosts[i]))
			add_note(add, "it will not run on %s, which lacks '%s'",
				add->guest.hosts[i], add->storage.place);
	add->storage.place = add->storage.place ? arena_printf("%s", add->storage.place) : NULL;
	add->storage.hosts = (struct words){ 0 };
	guest_keep_hosts(&add->guest, hosts);
}

/* The VM is in the zone that all its hosts are in, if there is one. */
static enum exit_code find_zone(struct add *add)
{
	const struct guest *guest = &add->guest;

	add->zone = add_options.zone ? add_options.zone : cib_zone(find_node(guest, 0));
	for (int i = 0; i < guest->count; i++) {
		if (cib_is_in_zone(find_node(guest, i), add->zone))
			continue;
		if (add_options.zone)
			return cli_error(0, "leave --hosts or --zone out",
				"'%s' is not in the zone '%s'", guest->hosts[i], add->zone);
		add->zone = "";
		break;
	}
	return EXIT_OK;
}

/* DRBD removes its leftovers in any local group, but shared storage only its own. */
static enum exit_code check_leftovers(const struct add *add)
{
	const struct guest *guest = &add->guest;

	for (int i = 0; i < guest->count && add->storage.kind->is_shared; i++)
		guest_each_volume (volume, &guest->facts[i])
			if (guest_has_tag(guest, volume, "") &&
				strcmp(volume->group, add->storage.place) != 0)
				return cli_error(0, arena_printf("relevo remove %s", add->name),
					"an interrupted run has left '%s' on '%s'", volume->path,
					guest->hosts[i]);
	return EXIT_OK;
}

/* A copy of a VM whose hosts were chosen by hand keeps to those too. */
static enum host_list_kind choose_list_kind(const struct add *add)
{
	const xmlNode *like =
		add_options.like && !add_options.zone
			? cib_find_primitive(xmlDocGetRootElement(add->guest.cib), add_options.like)
			: NULL;
	const xmlNode *list = like ? host_list_find(like) : NULL;

	if (guest_is_local(&add->guest))
		return HOST_LIST_LOCAL;
	if (!add->storage.kind->is_shared || add_options.hosts || allow_list_is_local(list))
		return HOST_LIST_FIXED;
	return list ? host_list_kind(list) : HOST_LIST_POOL;
}

enum exit_code add_choose_hosts(struct add *add)
{
	const struct guest_wish wish = {
		.hosts = add_options.hosts, .zone = add_options.zone, .like = add_options.like
	};
	struct guest *guest = &add->guest;
	enum exit_code code = guest_read_new(guest, add->name, &wish);
	struct words hosts;
	const char *home;

	if (code != EXIT_OK || guest->primitive)
		return code;
	home = add_options.home
		       ? host_lookup_in_cib(xmlDocGetRootElement(guest->cib), add_options.home)
		       : NULL;
	if (home) /* add_choose_home() refuses any other name */
		add_options.home = home;
	if (add_options.pin && guest_check_pinnable(guest) != EXIT_OK)
		return EXIT_REFUSED;
	if (guest_is_local(guest) && guest_host_number(guest, guest->self) < 0)
		return cli_error(0, arena_printf("run the command on %s", guest->hosts[0]),
			"'%s' will have its disks on '%s' alone, and this is '%s'", add->name,
			guest->hosts[0], guest->self);
	code = storage_discover(&add->storage, guest, add_options.directory, add_options.group,
		find_storage_model(guest));
	if (code == EXIT_OK && !add->storage.place && !storage_has_groups(guest))
		return cli_error(0,
			"create one with vgcreate, or name a shared directory with --folder",
			"the hosts of '%s' have no volume group", add->name);
	hosts = add->storage.hosts;
	if (code == EXIT_OK && !add->storage.kind->is_shared && guest->count > 2)
		code = choose_pair(add, &hosts);
	/* Otherwise the storage itself says what a host lacks. */
	if (code == EXIT_OK && !add_options.hosts && hosts.count >= 2 && hosts.count < guest->count)
		narrow_hosts(add, &hosts);
	if (code == EXIT_OK)
		code = check_leftovers(add);
	if (code != EXIT_OK)
		return code;
	if (guest_host_number(guest, guest->self) < 0 && add_options.adopt)
		return cli_error(0, arena_printf("run it on %s", guest->hosts[0]),
			"'%s' will not run on '%s', where --adopt would take it from", add->name,
			guest->self);
	if (!add->storage.kind->is_shared && is_same_site(guest, 0, 1))
		add_note(add,
			"warning: both replicas are at the site '%s', so its data is lost with that site",
			cib_site(find_node(guest, 0)));
	add->host_list = choose_list_kind(add);
	return find_zone(add);
}

/* The host on which the VM starts must have its CDs. `path` may be NULL. */
static enum exit_code check_iso(const struct add *add, const char *path)
{
	if (!path || arena_own(host_run(add->guest.self, add->home,
			     shell_command("relevo_check_medium %s", path), 20000, NULL)))
		return EXIT_OK;
	return cli_error(0, "copy it there, or choose another --home",
		"there is no file or block device '%s' on '%s'", path, add->home);
}

enum exit_code add_choose_home(struct add *add)
{
	const struct guest *guest = &add->guest;
	const char *like_home =
		add_options.like && add->model ? constraints_home(add->model) : NULL;
	int self = guest_host_number(guest, guest->self), home = 0;

	for (int i = 1; i < guest->count; i++)
		if (rate_host(guest, i, false) > rate_host(guest, home, false))
			home = i;
	if ((add_options.iso || add_options.cdrom || add_options.adopt) && self >= 0)
		home = self;
	if (like_home && guest->count == 2 && !add_options.apart &&
		guest_host_number(guest, like_home) >= 0)
		home = guest_host_number(guest, like_home);
	if (add_options.home)
		home = guest_host_number(guest, add_options.home);
	if (home < 0)
		return cli_error(0, NULL, "--home is '%s', and its disk will be on '%s'",
			add_options.home, words_join(words_split(guest->all), "' and '"));
	add->home = guest->hosts[home];
	return check_iso(add, add_options.iso) == EXIT_OK ? check_iso(add, add_options.cdrom)
							  : EXIT_REFUSED;
}
