// SPDX-License-Identifier: GPL-2.0-or-later
/* add_networks: the inside and the outside of a firewall must not meet on a bridge unnoticed. */
#include "verbs/add/add_networks.h"

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "guest/bridges.h"
#include "guest/hypervisor.h"
#include "guest/vm_definition.h"

/* What --bridge says. */
struct bridge_map {
	struct words networks, bridges;
	const char *others; /* or NULL */
};

/* The longest of the networks with which an item begins, or NULL. Names may have ',' and ':'. */
static const char *match_network(const char *item, const struct words *networks)
{
	const char *found = NULL;

	for (int i = 0; i < networks->count; i++) {
		const char *name = networks->word[i];
		size_t length = strlen(name);

		if (length && strncmp(item, name, length) == 0 && item[length] == ':' &&
			(!found || length > strlen(found)))
			found = name;
	}
	return found;
}

static enum exit_code refuse_item(const char *item, const struct words *networks)
{
	if (!networks->count)
		return cli_error(0, "give only the name of a bridge",
			"--bridge=%s names a network, but the source has none", item);
	return cli_error(0, arena_printf("it has '%s'", words_join(networks, "', '")),
		"--bridge=%s names no network of the VM", item);
}

/* `networks` are those of the source. */
static enum exit_code parse_bridges(const struct words *networks, struct bridge_map *ret)
{
	const char *at = add_options.bridge ? add_options.bridge : "";

	*ret = (struct bridge_map){ 0 };
	while (*(at += strspn(at, ", "))) {
		const char *network = match_network(at, networks), *bridge;

		at += network ? strlen(network) + 1 : 0;
		at += strspn(at, " ");
		bridge = arena_printf("%.*s", (int)strcspn(at, ","), at);
		at += strlen(bridge);
		if (strchr(bridge, ':')) /* Linux allows none in the name of an interface */
			return refuse_item(bridge, networks);
		if (!*bridge)
			return cli_error(0, NULL, "--bridge names no bridge for '%s'", network);
		if (network ? words_contain(&ret->networks, network) : ret->others != NULL)
			return cli_error(0, "such as --bridge=WAN:br0,LAN:br1",
				"--bridge names two bridges for one network");
		if (network) {
			words_add(&ret->networks, network);
			words_add(&ret->bridges, bridge);
		} else {
			ret->others = bridge;
		}
	}
	return EXIT_OK;
}

/* The bridge that an item names for this very network, or NULL. */
static const char *find_mapped(const struct bridge_map *map, const char *network)
{
	for (int i = 0; i < map->networks.count; i++)
		if (strcmp(map->networks.word[i], network) == 0)
			return map->bridges.word[i];
	return NULL;
}

static void add_once(struct words *list, const char *word)
{
	if (*word)
		words_add_once(list, word);
}

static struct words list_packaged_networks(const struct ovf *ovf)
{
	struct words networks = { 0 };

	for (int i = 0; ovf && i < ovf->nics; i++)
		add_once(&networks, ovf->nic[i].network);
	return networks;
}

/* The network of a card that is on a bridge, and not in several VLANs; otherwise "". */
static const char *name_plain_network(const xmlNode *nic)
{
	const char *network = bridges_name_network(nic);
	bool is_trunk = strchr(network, ':') || xml_is(xml_child(nic, "vlan"), "trunk", "yes");
	const xmlNode *tag = xml_child(xml_child(nic, "vlan"), "tag");

	is_trunk |= tag && xml_next(tag, "tag");
	return xml_is(nic, "type", "bridge") && !is_trunk ? network : "";
}

enum exit_code add_choose_bridge(struct add *add)
{
	const struct vm_definition *model = guest_resource_definition(&add->guest, 0, add->model);
	struct words networks = list_packaged_networks(add->ovf);
	struct bridge_map map;

	if (parse_bridges(&networks, &map) != EXIT_OK)
		return EXIT_REFUSED;
	if (map.others || map.bridges.count)
		add->bridge = map.others ? map.others : map.bridges.word[0];
	else
		add->bridge = bridges_choose(&add->guest, &add_options.address,
			name_plain_network(
				vm_first_device(model ? model->domain : NULL, "interface")));
	if (!add->bridge)
		return EXIT_REFUSED;
	words_add_once(&map.bridges, add->bridge);
	for (int i = 0; i < map.bridges.count; i++)
		if (bridges_connect(&add->plan, &add->guest, NULL, map.bridges.word[i]) != EXIT_OK)
			return EXIT_REFUSED;
	return EXIT_OK;
}

static void note_joined(struct add *add, const struct words *networks, const char *bridge)
{
	if (networks->count > 1)
		add_note(add,
			"its networks '%s' become one on '%s' (--bridge=NETWORK:BRIDGE,... keeps them apart)",
			words_join(networks, "', '"), bridge);
}

/* The network of the first card that is connected. */
static const char *find_first_network(const struct ovf *ovf)
{
	for (int i = 0; i < ovf->nics; i++)
		if (ovf->nic[i].is_connected)
			return ovf->nic[i].network;
	return "";
}

/* `xen_model` is that of all cards on Xen, where it may be empty; NULL for KVM. */
static xmlNode *write_packaged_nic(struct add *add, xmlNode *devices, const struct ovf_nic *card,
	const char *bridge, const char *xen_model)
{
	xmlNode *nic = xml_add(devices, "interface", "type", "bridge", NULL);
	const char *model = xen_model ? xen_model : card->model;

	bridges_connect(
		&add->plan, &add->guest, nic, bridge); /* add_choose_bridge() has checked it */
	if (*card->mac)
		xml_add(nic, "mac", "address", card->mac, NULL);
	if (*model)
		xml_add(nic, "model", "type", model, NULL);
	add_set_boot_order(nic, xen_model ? 0 : card->slot.boot);
	return nic;
}

static void write_packaged_nics(struct add *add, xmlNode *devices)
{
	const xmlNode *old_model = xml_child(xml_child(devices, "interface"), "model");
	const char *xen_model =
		add_is_xen(add) ? arena_printf("%s", xml_get(old_model, "type")) : NULL;
	struct words networks = list_packaged_networks(add->ovf), joined = { 0 };
	struct bridge_map map;

	parse_bridges(&networks, &map); /* add_choose_bridge() has checked it */
	xml_remove_all(devices, "interface");
	for (int i = 0; i < add->ovf->nics; i++) {
		const struct ovf_nic *card = &add->ovf->nic[i];
		const char *mapped = find_mapped(&map, card->network);
		const char *bridge = mapped ? mapped : add->bridge;
		const char *name = arena_printf("its network card %d%s%s%s", i + 1,
			*card->network ? " in '" : "", card->network, *card->network ? "'" : "");
		bool is_first = strcmp(card->network, find_first_network(add->ovf)) == 0;

		if (card->is_connected &&
			(mapped || map.others || (is_first && !map.networks.count))) {
			write_packaged_nic(add, devices, card, bridge, xen_model);
			add_note(add, "%s is connected to '%s'", name, bridge);
			add_once(&joined, mapped ? "" : card->network);
			continue;
		}
		if (!xen_model) /* Xen ignores <link> */
			xml_add(write_packaged_nic(add, devices, card, bridge, NULL), "link",
				"state", "down", NULL);
		add_note(add, "%s is %s, %s", name, xen_model ? "left out" : "unplugged",
			card->is_connected
				? "because that network has no bridge (--bridge=NETWORK:BRIDGE,...)"
				: "as it is disconnected in the package");
	}
	note_joined(add, &joined, add->bridge);
}

void add_write_nics(struct add *add, xmlNode *devices)
{
	if (add->ovf)
		write_packaged_nics(add, devices);
	else /* add_choose_bridge() has checked it */
		bridges_connect(
			&add->plan, &add->guest, xml_child(devices, "interface"), add->bridge);
}

/* Xen's script for Open vSwitch takes BRIDGE.VLAN or BRIDGE:TRUNK:TRUNK as the bridge's name. */
static void convert_xen_vlans(xmlNode *nic)
{
	const char *at = strpbrk(vm_reference_of(nic).bridge, ".:");
	xmlNode *vlan;

	if (!at || xml_child(nic, "vlan") ||
		!strstr(xml_get(xml_child(nic, "script"), "path"), "openvswitch"))
		return;
	vlan = xml_add(nic, "vlan", NULL);
	xml_set(vlan, "trunk", *at == ':' ? "yes" : NULL);
	for (; at; at = *at == ':' ? strchr(at + 1, ':') : NULL)
		xml_add(vlan, "tag", "id", arena_printf("%d", atoi(at + 1)), NULL);
}

static enum exit_code map_nic(struct add *add, xmlNode *nic, const char *old, const char *network)
{
	bool had_tag = xml_child(nic, "vlan");

	xml_remove_all(nic, "vlan");
	if (bridges_move(&add->plan, &add->guest, nic, network) != EXIT_OK)
		return EXIT_REFUSED;
	add_note(add, "its network '%s' moves to the bridge '%s'", old, network);
	if (had_tag && !xml_child(nic, "vlan"))
		add_note(add, "the VLAN tag of '%s' is dropped, so '%s' must lead to that VLAN",
			old, network);
	return EXIT_OK;
}

/*
 * A card that --bridge does not move. The first one of a copy gets --address, and so its network.
 * A bridge of an old site may have the name of one that belongs to Open vSwitch here.
 */
static enum exit_code keep_nic(struct add *add, xmlNode *nic, bool is_first)
{
	const char *old = name_plain_network(nic), *network = old;

	if (*old && is_first && add_options.like)
		network = bridges_choose(&add->guest, &add_options.address, old);
	if (!network)
		return EXIT_REFUSED;
	if (strcmp(network, old) != 0)
		return map_nic(add, nic, old, network);
	if (xml_child(nic, "virtualport") || xml_child(nic, "script") ||
		!bridges_is_switch(&add->guest, vm_reference_of(nic).bridge))
		return EXIT_OK;
	return bridges_connect(
		&add->plan, &add->guest, nic, arena_printf("%s", vm_reference_of(nic).bridge));
}

/* The networks that a file names are those of another site, so --import moves all cards. */
enum exit_code add_move_nics(struct add *add, xmlNode *devices)
{
	struct words networks = { 0 }, joined = { 0 };
	xmlNode *first = xml_child(devices, "interface");
	struct bridge_map map;
	enum exit_code code = EXIT_OK;
	bool has_others = false;

	if (!first && add_options.bridge)
		add_note(add, "--bridge has no effect, because it has no network card");
	xml_each (nic, devices, "interface")
		add_once(&networks, bridges_name_network(nic));
	if (parse_bridges(&networks, &map) != EXIT_OK)
		return EXIT_REFUSED;
	for (xmlNode *nic = first; nic && code == EXIT_OK; nic = xml_next(nic, "interface")) {
		const char *network = bridges_name_network(nic);
		const char *bridge = find_mapped(&map, network);

		if (bridge) {
			convert_xen_vlans(nic);
			code = map_nic(add, nic, network, bridge);
		} else if (map.others && (add_options.import || nic == first)) {
			has_others = true;
			convert_xen_vlans(nic);
			code = bridges_move(&add->plan, &add->guest, nic, map.others);
			if (!xml_child(nic, "vlan") ||
				strcmp(bridges_name_network(nic), map.others) == 0)
				add_once(&joined, network);
		} else {
			code = keep_nic(add, nic, nic == first);
		}
	}
	if (has_others)
		add_note(add, "its %s%s to the bridge '%s'",
			add_options.import && map.networks.count ? "other " : "",
			add_options.import ? "network cards move" : "first network card moves",
			map.others);
	note_joined(add, &joined, map.others);
	return code;
}

void add_list_networks(struct add *add, const xmlNode *domain)
{
	struct words expected = bridges_find_address(&add->guest, &add_options.address);
	bool may_be_reachable = !expected.count;

	vm_each_device (nic, domain, "interface") {
		const char *network = name_plain_network(nic.element);

		if (xml_is(xml_child(nic.element, "link"), "state", "down"))
			continue;
		add_once(&add->networks, bridges_name_network(nic.element));
		may_be_reachable |= !*network || words_contain(&expected, network);
	}
	if (!may_be_reachable)
		add_note(add,
			"warning: its address is in the network of '%s', where it has no card",
			expected.word[0]);
}
