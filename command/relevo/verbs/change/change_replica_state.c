// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * change_replica_state: the phase follows from the allow lists and from the kept host's DRBD files.
 * The operation's record only remembers which hosts may have leftovers.
 */
#include "verbs/change/change_replica_state.h"

#include "cli/common.h"
#include "cluster/host_lookup.h"
#include "cluster/node_status.h"
#include "guest/drbd/drbd_config.h"
#include "guest/guest.h"
#include "guest/guest_parts.h"
#include "guest/guest_read.h"
#include "guest/host_list.h"
#include "remote/host_facts.h"
#include "remote/shell.h"
#include "remote/ssh.h"

#define HOST_NOTE "replica-host:"

/* The names in a resource's allow list. Unlike host_list_of(), this ignores the bans of a drain. */
static struct words list_allowed(const xmlNode *resource)
{
	struct words hosts = { 0 };

	xml_each (entry, xml_child(host_list_find(resource), "rule"), "expression")
		words_add_once(&hosts, xml_get(entry, "value"));
	return hosts;
}

static enum exit_code read_clone(
	struct replica_move *move, const struct guest *guest, const char *name)
{
	const xmlNode *primitive = guest_mirror_primitive(guest, name);
	const xmlNode *clone = primitive ? cib_clone(primitive) : NULL;

	if (!clone || primitive->parent != clone ||
		strcmp(cib_parameter(primitive, "role_by"), "consumer") != 0)
		return cli_error(0, "move its replica by hand",
			"DRBD resource '%s' is not in a clone of its own with role_by=consumer",
			name);
	words_add(&move->names, name);
	words_add(&move->clones, xml_get(clone, "id"));
	return EXIT_OK;
}

static enum exit_code read_resource(
	struct moved_resource *ret, const struct host_facts *kept, const char *name)
{
	const xmlNode *config = drbd_config_find(kept->drbd, name);
	int count = 0;

	*ret = (struct moved_resource){ .name = name,
		.file = drbd_config_file(config, NULL),
		.own = drbd_config_own_host(config, kept) };
	xml_each (section, config, "host") {
		if (section != ret->own)
			ret->peer = section;
		count++;
	}
	if (!ret->own)
		return cli_error(
			0, NULL, "DRBD resource '%s' has no replica on '%s'", name, kept->host);
	if (count != 2)
		return cli_error(0, "move its replica by hand",
			"DRBD resource '%s' has %d hosts, and relevo handles neither a tiebreaker nor a third replica",
			name, count);
	if (strtol(kept->module, NULL, 10) >= 9)
		return cli_error(0, "move its replica by hand",
			"'%s' has DRBD %s, and relevo moves replicas only with DRBD 8.4",
			kept->host, kept->module);
	return EXIT_OK;
}

/* The cluster node of a section in DRBD's configuration, or NULL. */
static const char *find_node(const struct guest *guest, const xmlNode *section)
{
	for (int i = 0; i < guest->count; i++)
		if (drbd_host_has_uname(section, guest->facts[i].name))
			return guest->hosts[i];
	return drbd_host_node(section, xmlDocGetRootElement(guest->cib));
}

/* The one node that has the other replica of all resources. */
static enum exit_code find_peer(
	const struct replica_move *move, const struct guest *guest, const char **ret)
{
	const xmlNode *first = move->resource[0].peer;

	for (int i = 1; i < move->names.count; i++)
		if (!xml_is(move->resource[i].peer, "name", xml_get(first, "name")))
			return cli_error(0, "move their replicas by hand",
				"DRBD resources '%s' and '%s' are on different hosts",
				move->resource[0].name, move->resource[i].name);
	*ret = find_node(guest, first);
	if (*ret)
		return EXIT_OK;
	return cli_error(0, "move it by hand",
		"the other replica of '%s' is on '%s', which is not a cluster node",
		move->resource[0].name, xml_get(first, "name"));
}

/* The index of the host whose replica stays, or -1 after an error message. */
static int find_kept(const struct guest *guest, const struct words *allowed, const char *target)
{
	const char *name = allowed->count == 1 ? allowed->word[0] : *guest->on ? guest->on : target;
	int host = guest_host_number(guest, name);

	if (*guest->on && (host < 0 || !host_name_equal(name, guest->on))) {
		cli_error(0, "try again when the cluster has moved it", "'%s' may not stay on '%s'",
			guest->name, guest->on);
		return -1;
	}
	if (host < 0)
		cli_error(0, "start it on the host whose replica is to stay",
			"'%s' does not run, so either replica could be meant", guest->name);
	return host;
}

/* Sets the phase, and lists the kept host, the target and the present peer. */
static enum exit_code find_hosts(
	struct replica_move *move, const struct guest *guest, const char *target, struct words *ret)
{
	struct words allowed = list_allowed(guest->primitive);
	int kept = find_kept(guest, &allowed, target);
	enum exit_code code = kept < 0 ? EXIT_REFUSED : EXIT_OK;
	const char *peer = NULL;

	for (int i = 0; i < guest->mirrors && code == EXIT_OK; i++)
		code = read_resource(&move->resource[i], &guest->facts[kept], guest->mirror[i]);
	for (int i = 0; i < guest->mirrors && code == EXIT_OK; i++)
		code = read_clone(move, guest, guest->mirror[i]);
	if (code == EXIT_OK && allowed.count != 1)
		code = find_peer(move, guest, &peer);
	if (code != EXIT_OK)
		return code;
	if (strcmp(target, guest->hosts[kept]) == 0 && !peer)
		return cli_error(0, "name the host for the second one",
			"'%s' has the only replica of '%s'", target, guest->name);
	if (strcmp(target, guest->hosts[kept]) == 0)
		target = peer;
	move->phase = !peer ? MOVE_DETACHED : strcmp(peer, target) ? MOVE_BEGINS : MOVE_ARRIVED;
	words_add(ret, guest->hosts[kept]);
	words_add(ret, target);
	if (move->phase == MOVE_BEGINS)
		words_add(ret, peer);
	return EXIT_OK;
}

static bool is_online(const struct guest *guest, const char *host)
{
	struct node_status node = status_find_node(monitor_status(guest->monitor), host);

	return node.online && !node.unclean;
}

/* Adds the hosts of interrupted runs, which may have had another target. */
static void add_earlier_hosts(struct replica_move *move, const struct guest *guest,
	struct operation *operation, struct words *hosts)
{
	for (int i = 0; i < hosts->count; i++)
		words_add(&operation->notes, arena_printf(HOST_NOTE "%s", hosts->word[i]));
	for (int i = 0; i < operation->earlier_notes.count; i++) {
		const char *note = operation->earlier_notes.word[i], *host;

		if (strncmp(note, HOST_NOTE, strlen(HOST_NOTE)) != 0 ||
			words_contain(&operation->notes, note))
			continue;
		host = note + strlen(HOST_NOTE);
		words_add(&operation->notes, note);
		words_add(is_online(guest, host) && hosts->count < PLAN_HOSTS ? hosts
									      : &move->missing,
			host);
	}
}

static enum exit_code query_hosts(
	struct guest *ret, const struct guest *guest, const struct words *hosts)
{
	enum exit_code code;

	for (int i = 0; i < hosts->count; i++) {
		if (!is_online(guest, hosts->word[i]))
			return cli_error(0, "try again when it is back", "'%s' is not online",
				hosts->word[i]);
		ret->hosts[i] = hosts->word[i];
	}
	ret->count = ret->queried = hosts->count;
	ret->all = words_join(hosts, " ");
	code = host_facts_read(ret->facts, ret->self, ret->hosts, ret->count);
	if (code == EXIT_OK)
		code = guest_ask_hosts(ret, guest_facts_command(ret, ret->domain), ret->reply);
	if (code == EXIT_OK)
		guest_find_parts(ret);
	return code;
}

/* The same VM without hosts, and without what is derived from them. */
static void copy_guest(struct guest *ret, const struct guest *guest)
{
	*ret = *guest;
	memset(ret->facts, 0, sizeof(ret->facts));
	memset(ret->disk, 0, sizeof(ret->disk));
	ret->count = ret->queried = ret->source = ret->disks = ret->mirrors = ret->replicas = 0;
}

/* The clones allow the target only after its volumes, metadata and files are complete. */
static bool is_syncing(const struct replica_move *move)
{
	const struct guest *guest = &move->guest;

	for (int i = 0; i < move->names.count; i++) {
		struct words allowed =
			list_allowed(guest_mirror_primitive(guest, move->names.word[i]));

		if (!words_contain(&allowed, guest->hosts[MOVE_TARGET]) ||
			!drbd_host_has_uname(
				move->resource[i].peer, guest->facts[MOVE_TARGET].name) ||
			!drbd_config_find(guest->facts[MOVE_TARGET].drbd, move->names.word[i]))
			return false;
	}
	return true;
}

static const char *tag_suffix(const struct guest *guest)
{
	return arena_printf(":replica%s%s", *guest->uuid ? "." : "", guest->uuid);
}

enum exit_code replica_move_read(struct replica_move *ret, const struct guest *guest,
	const char *target, struct operation *operation)
{
	const char *node = host_require_in_cib(xmlDocGetRootElement(guest->cib), target);
	struct words hosts = { 0 };
	enum exit_code code;

	memset(ret, 0, sizeof(*ret));
	copy_guest(&ret->guest, guest);
	ret->tag = guest_tag(guest, tag_suffix(guest));
	if (!node)
		return EXIT_REFUSED;
	code = find_hosts(ret, guest, node, &hosts);
	if (code != EXIT_OK)
		return code;
	add_earlier_hosts(ret, guest, operation, &hosts);
	code = query_hosts(&ret->guest, guest, &hosts);
	if (code == EXIT_OK && ret->guest.too_large)
		code = cli_error(
			0, NULL, "'%s' has more replicas than relevo handles", guest->name);
	if (code == EXIT_OK && ret->phase == MOVE_DETACHED && is_syncing(ret))
		ret->phase = MOVE_SYNCING;
	return code;
}

bool replica_move_has_volume(const struct replica_move *move, int host)
{
	return guest_find_tagged(&move->guest, host, tag_suffix(&move->guest));
}

bool replica_move_has_tag(const struct replica_move *move, const struct host_volume *volume)
{
	return guest_has_tag(&move->guest, volume, tag_suffix(&move->guest));
}

struct words replica_move_volumes(const struct replica_move *move, int host)
{
	const struct guest *guest = &move->guest;
	struct words paths = { 0 };

	guest_each_replica (replica, guest) {
		if (replica->host != &guest->facts[host])
			continue;
		words_add(&paths, replica->backing);
		if (*replica->meta)
			words_add(&paths, replica->meta);
	}
	return paths;
}
