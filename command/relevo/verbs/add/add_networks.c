// SPDX-License-Identifier: GPL-2.0-or-later
/* add_networks: the inside and the outside of a firewall must not meet on a bridge unnoticed. */
#include "verbs/add/add_networks.h"

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "guest/guest_parts.h"
#include "guest/hypervisor.h"
#include "guest/vm_definition.h"
#include "remote/reply.h"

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
	if (*word && !words_contain(list, word))
		words_add(list, word);
}

static struct words list_packaged_networks(const struct ovf *ovf)
{
	struct words networks = { 0 };

	for (int i = 0; ovf && i < ovf->nics; i++)
		add_once(&networks, ovf->nic[i].network);
	return networks;
}

/* The bridge of the model's first NIC. */
static void find_model_bridge(const struct add *add, char ret[64])
{
	const struct vm_definition *model = guest_resource_definition(&add->guest, 0, add->model);

	snprintf(ret, 64, "%s",
		vm_reference_of(vm_first_device(model ? model->domain : NULL, "interface")).bridge);
}

enum exit_code add_choose_bridge(struct add *add)
{
	const struct guest *guest = &add->guest;
	struct words networks = list_packaged_networks(add->ovf);
	struct bridge_map map;
	size_t size;
	const char *list = reply_part(guest->reply[0], "bridges", &size);

	if (parse_bridges(&networks, &map) != EXIT_OK)
		return EXIT_REFUSED;
	if (map.others || map.bridges.count)
		snprintf(add->bridge, sizeof(add->bridge), "%s",
			map.others ? map.others : map.bridges.word[0]);
	else
		find_model_bridge(add, add->bridge);
	while (!*add->bridge &&
		sscanf(list, " /sys/class/net/%63[^/\1]/bridge", add->bridge) == 1) {
		list += strcspn(list, "\n");
		for (int i = 1; i < guest->count; i++)
			if (!guest_has_bridge(guest, i, add->bridge))
				*add->bridge = '\0';
	}
	words_add(&map.bridges, add->bridge);
	for (int k = 0; k < map.bridges.count; k++)
		for (int i = 0; i < guest->count; i++)
			if (!*map.bridges.word[k] ||
				!guest_has_bridge(guest, i, map.bridges.word[k]))
				return cli_error(0,
					"--bridge=NAME names one that all of its hosts have",
					"there is no bridge '%s' on '%s'",
					*map.bridges.word[k] ? map.bridges.word[k] : "for guests",
					guest->hosts[i]);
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
static xmlNode *write_packaged_nic(
	xmlNode *devices, const struct ovf_nic *card, const char *bridge, const char *xen_model)
{
	xmlNode *nic = xml_add(devices, "interface", "type", "bridge", NULL);
	const char *model = xen_model ? xen_model : card->model;

	xml_add(nic, "source", "bridge", bridge, NULL);
	if (*card->mac)
		xml_add(nic, "mac", "address", card->mac, NULL);
	if (*model)
		xml_add(nic, "model", "type", model, NULL);
	add_set_boot_order(nic, xen_model ? 0 : card->slot.boot);
	return nic;
}

void add_write_packaged_nics(struct add *add, xmlNode *devices)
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
			write_packaged_nic(devices, card, bridge, xen_model);
			add_note(add, "%s is connected to '%s'", name, bridge);
			add_once(&joined, mapped ? "" : card->network);
			continue;
		}
		if (!xen_model) /* Xen ignores <link> */
			xml_add(write_packaged_nic(devices, card, bridge, NULL), "link", "state",
				"down", NULL);
		add_note(add, "%s is %s, %s", name, xen_model ? "left out" : "unplugged",
			card->is_connected
				? "because that network has no bridge (--bridge=NETWORK:BRIDGE,...)"
				: "as it is disconnected in the package");
	}
	note_joined(add, &joined, add->bridge);
}

/* The bridge, libvirt network or device of a card, with its port group and VLAN: "ovs0.42". */
static const char *name_network(const xmlNode *nic)
{
	struct vm_reference card = vm_reference_of(nic);
	const xmlNode *source = card.source;
	const char *name = arena_printf("%s", *card.network  ? card.network
					      : *card.bridge ? card.bridge
							     : card.link);

	if (*xml_get(source, "portgroup"))
		name = arena_printf("%s.%s", name, xml_get(source, "portgroup"));
	xml_each (tag, xml_child(nic, "vlan"), "tag")
		name = arena_printf("%s.%s", name, xml_get(tag, "id"));
	return name;
}

static void move_nic(xmlNode *nic, const char *bridge)
{
	xml_set(nic, "type", "bridge");
	xml_set(nic, "trustGuestRxFilters", NULL);
	xml_remove_all(nic, "source");
	xml_remove_all(nic, "virtualport");
	xml_add(nic, "source", "bridge", bridge, NULL);
}

/* The networks that a file names are those of another site, so --import moves all cards. */
enum exit_code add_move_nics(struct add *add, xmlNode *devices)
{
	struct words networks = { 0 }, joined = { 0 };
	xmlNode *first = xml_child(devices, "interface");
	struct bridge_map map;
	bool has_others = false;

	if (!first && add_options.bridge)
		add_note(add, "--bridge has no effect, because it has no network card");
	xml_each (nic, devices, "interface")
		add_once(&networks, name_network(nic));
	if (parse_bridges(&networks, &map) != EXIT_OK)
		return EXIT_REFUSED;
	for (xmlNode *nic = first; nic; nic = xml_next(nic, "interface")) {
		const char *network = name_network(nic), *bridge = find_mapped(&map, network);

		if (bridge) {
			add_note(add, "its network '%s' moves to the bridge '%s'", network, bridge);
			if (xml_child(nic, "vlan"))
				add_note(add,
					"the VLAN tag of '%s' is dropped, so '%s' must lead to that VLAN",
					network, bridge);
			xml_remove_all(nic, "vlan");
			move_nic(nic, bridge);
		} else if (map.others && (add_options.import || nic == first)) {
			has_others = true;
			add_once(&joined, xml_child(nic, "vlan") ? "" : network);
			move_nic(nic, map.others);
		}
	}
	if (has_others)
		add_note(add, "its %s%s to the bridge '%s'",
			add_options.import && map.networks.count ? "other " : "",
			add_options.import ? "network cards move" : "first network card moves",
			map.others);
	note_joined(add, &joined, map.others);
	return EXIT_OK;
}
