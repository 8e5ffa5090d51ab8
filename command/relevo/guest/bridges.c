// SPDX-License-Identifier: GPL-2.0-or-later
/* bridges: the parts "bridges" and "networks" of a host's reply come from relevo_bridge_facts. */
#include "guest/bridges.h"

#include "cli/xml_edit.h"
#include "guest/hypervisor.h"
#include "guest/vm_definition.h"
#include "remote/reply.h"
#include "remote/shell.h"

#define VLAN_MAX 4094

/* The kinds of bridge that relevo_bridge_facts prints, from the best choice for a VM. */
static const char *const suitable_kinds[] = { "linux openvswitch internal", "unused", "private" };

/* The kind of a host's bridge, or "" if it has no such bridge. */
static const char *find_kind(const struct guest *guest, int host, const char *name)
{
	struct words lines = reply_lines(guest->reply[host], "bridges");
	size_t length = strlen(name);

	for (int i = 0; i < lines.count; i++)
		if (strncmp(lines.word[i], name, length) == 0 && lines.word[i][length] == ' ')
			return lines.word[i] + length + 1;
	return "";
}

static int count_hosts_with(const struct guest *guest, const char *name)
{
	int count = 0;

	for (int i = 0; i < guest->count; i++)
		count += *find_kind(guest, i, name) != '\0';
	return count;
}

/* The bridges that all hosts have, and that are of one of these kinds on any host; NULL for all. */
static struct words list_common(const struct guest *guest, const char *kinds)
{
	struct words names = { 0 };

	for (int i = 0; i < guest->count; i++) {
		struct words lines = reply_lines(guest->reply[i], "bridges");

		for (int k = 0; k < lines.count; k++) {
			const char *name = words_split(lines.word[k])->word[0];

			if (count_hosts_with(guest, name) == guest->count &&
				(!kinds || strstr(kinds, find_kind(guest, i, name))))
				words_add_once(&names, name);
		}
	}
	return names;
}

static const char *list_choices(const struct guest *guest)
{
	struct words names = list_common(guest, NULL);

	return names.count ? arena_printf("all of its hosts have %s", words_join(&names, ", "))
			   : "create a bridge with the same name on all of its hosts";
}

/* Returns the bridge of a network. The tag is "" if it has none. */
static const char *split_network(const struct guest *guest, const char *text, const char **ret_tag)
{
	const char *dot = strrchr(text, '.');
	const char *name = dot ? arena_printf("%.*s", (int)(dot - text), text) : text;
	bool has_tag = dot && dot[1] && !dot[1 + strspn(dot + 1, "0123456789")] &&
		       !count_hosts_with(guest, text) && count_hosts_with(guest, name);

	*ret_tag = has_tag ? dot + 1 : "";
	return has_tag ? name : text;
}

static bool has_network(const struct guest *guest, const char *network)
{
	const char *tag;

	return count_hosts_with(guest, split_network(guest, network, &tag)) > 0;
}

bool bridges_is_switch(const struct guest *guest, const char *name)
{
	return strcmp(find_kind(guest, 0, name), "openvswitch") == 0;
}

const char *bridges_name_network(const xmlNode *nic)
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

/* The networks of the address that are on a bridge, or else the other interfaces that are in it. */
static struct words find_address(
	const struct guest *guest, const struct prefix *address, bool is_bridged)
{
	struct words networks = { 0 };

	for (int i = 0; i < guest->count && address->family; i++) {
		struct words lines = reply_lines(guest->reply[i], "networks");

		for (int k = 0; k < lines.count; k++) {
			const struct words *line = words_split(lines.word[k]);
			struct prefix subnet;

			if (line->count == 2 && prefix_parse(line->word[1], &subnet) == 0 &&
				subnet.length > 0 && prefix_contains(&subnet, address) &&
				has_network(guest, line->word[0]) == is_bridged)
				words_add_once(&networks, line->word[0]);
		}
	}
	return networks;
}

struct words bridges_find_address(const struct guest *guest, const struct prefix *address)
{
	return find_address(guest, address, true);
}

const char *bridges_choose(
	const struct guest *guest, const struct prefix *address, const char *usual)
{
	struct words found = bridges_find_address(guest, address);
	const struct words internal = list_common(guest, "internal");
	/* Nobody could reach a foreign address behind a host's NAT, or on a bridge without uplink.
	 */
	bool is_foreign = address->family && !found.count;
	size_t kinds = ARRAY_SIZE(suitable_kinds) - is_foreign;

	if (*usual && (found.count ? words_contain(&found, usual)
				   : !(is_foreign && words_contain(&internal, usual))))
		return usual;
	if (find_address(guest, address, false).count)
		kinds = 0;
	for (size_t i = 0; i < kinds && !found.count; i++)
		found = list_common(
			guest, is_foreign && !i ? "linux openvswitch" : suitable_kinds[i]);
	if (found.count == 1)
		return found.word[0];
	if (found.count)
		cli_error(0, "choose one with --bridge=NAME", "several bridges could suit '%s': %s",
			guest->name, words_join(&found, ", "));
	else
		cli_error(0, arena_printf("%s; --bridge=NAME chooses one", list_choices(guest)),
			"there is no bridge that suits '%s'", guest->name);
	return NULL;
}

static enum exit_code check_bridge(const struct guest *guest, const char *name)
{
	for (int i = 0; i < guest->count; i++) {
		const char *kind = find_kind(guest, i, name);

		if (!*kind)
			return cli_error(0, list_choices(guest), "there is no bridge '%s' on '%s'",
				name, guest->hosts[i]);
		if ((strcmp(kind, "openvswitch") == 0) != bridges_is_switch(guest, name))
			return cli_error(0, "make it the same kind of bridge on all hosts",
				"'%s' belongs to Open vSwitch on only one of '%s' and '%s'", name,
				guest->hosts[0], guest->hosts[i]);
	}
	return EXIT_OK;
}

/*
 * Xen's stock scripts each serve one kind of network, and libvirt chooses the right one if the card
 * names none. Only a card that stays on a bridge can keep a script of the user.
 */
static void write_source(xmlNode *nic, const char *name, bool is_switch)
{
	const char *script = xml_get(xml_child(nic, "script"), "path");
	const char *file = strrchr(script, '/') ? strrchr(script, '/') + 1 : script;

	if (!xml_is(nic, "type", "bridge") ||
		words_contain(words_split("vif-bridge vif-openvswitch vif-route vif-nat"), file))
		xml_remove_all(nic, "script");
	xml_set(nic, "type", "bridge");
	xml_set(nic, "trustGuestRxFilters", NULL);
	xml_remove_all(nic, "source");
	xml_remove_all(nic, "virtualport");
	xml_add(nic, "source", "bridge", name, NULL);
	if (is_switch)
		xml_add(nic, "virtualport", "type", "openvswitch", NULL);
}

enum exit_code bridges_connect(
	struct plan *plan, const struct guest *guest, xmlNode *nic, const char *network)
{
	const char *tag, *name = split_network(guest, network, &tag);
	bool is_switch = bridges_is_switch(guest, name);
	bool is_xen = guest_hypervisor(guest) == &hypervisor_xen;
	bool needs_linux_vlan = !is_switch && (*tag || xml_child(nic, "vlan"));

	if (check_bridge(guest, name) != EXIT_OK)
		return EXIT_REFUSED;
	if (*tag == '0' || strlen(tag) > 4 || atoi(tag) > VLAN_MAX)
		return cli_error(0, "from 1 to 4094", "'%s' in '%s' is no VLAN tag", tag, network);
	if (is_xen && is_switch && strchr(name, '.'))
		return cli_error(0, "rename the bridge",
			"Xen's script for Open vSwitch would take the dot in '%s' for a VLAN tag",
			name);
	if (is_xen && needs_linux_vlan) /* libvirt would ignore the tag */
		return cli_error(0, "use Open vSwitch, or a bridge on that VLAN without a tag",
			"a Xen VM cannot have a VLAN tag on the Linux bridge '%s'", name);
	if (needs_linux_vlan)
		plan_add_check(plan, guest->all, "the VM could not start",
			shell_command("relevo_check_need vlan %s %s", guest->uri, name));
	if (nic)
		write_source(nic, name, is_switch);
	if (nic && *tag) {
		xml_remove_all(nic, "vlan");
		xml_add(xml_add(nic, "vlan", NULL), "tag", "id", tag, NULL);
	}
	return EXIT_OK;
}

enum exit_code bridges_move(
	struct plan *plan, const struct guest *guest, xmlNode *nic, const char *network)
{
	if (has_network(guest, network))
		return bridges_connect(plan, guest, nic, network);
	write_source(nic, network, false);
	return EXIT_OK;
}
