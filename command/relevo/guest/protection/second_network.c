// SPDX-License-Identifier: GPL-2.0-or-later
/* second_network: all hosts use the same Corosync link, because links need not reach each other. */
#include "guest/protection/second_network.h"

#include "cib/corosync_conf.h"
#include "cli/common.h"
#include "cluster/host_lookup.h"
#include "net/prefix.h"
#include "remote/shell.h"
#include "remote/ssh.h"

#define QUERY_MS 20000

struct second_network second_network_read(const xmlNode *cib, const char *self)
{
	const char *choice = cib ? cib_property(cib, REPLICATION_PROPERTY) : "";

	return (struct second_network){ .choice = *choice ? choice : REPLICATION_AUTO,
		.conf = arena_own(corosync_conf_load()),
		.self = self };
}

static bool parse_network(const char *choice, struct prefix *ret)
{
	return prefix_parse(choice, ret) == 0 && ret->length > 0;
}

bool second_network_is_valid(const char *choice)
{
	struct prefix network;

	return strcmp(choice, REPLICATION_AUTO) == 0 || strcmp(choice, REPLICATION_NAMES) == 0 ||
	       parse_network(choice, &network);
}

bool second_network_is_chosen(const struct second_network *network)
{
	return strcmp(network->choice, REPLICATION_AUTO) != 0;
}

bool second_network_exists(const struct second_network *network)
{
	if (second_network_is_chosen(network))
		return strcmp(network->choice, REPLICATION_NAMES) != 0;
	return network->conf && __builtin_popcount(corosync_conf_links(network->conf)) > 1;
}

const char *second_network_recorded(const xmlNode *node)
{
	return cib_option(node, "instance_attributes", MIGRATION_ADDRESS_ATTRIBUTE);
}

bool host_name_has_address(const char *host, const char *address)
{
	const struct words own = host_resolve(host), given = host_resolve(address);

	return given.count && words_contain(&own, given.word[0]);
}

const struct words *host_read_networks(const char *self, const char *host)
{
	char *reply = arena_own(
		host_run(self, host, shell_command("relevo_drbd_networks"), QUERY_MS, NULL));
	struct words *networks = arena_alloc(sizeof(*networks));

	for (char *rest = reply, *line; (line = strsep(&rest, "\n"));)
		if (*line)
			words_add(networks, line);
	return networks;
}

/* A cluster that was set up by hand may have its dedicated link first. pcs writes names. */
static const char *find_link_address(const char *conf, const char *host)
{
	struct corosync_node *nodes = arena_alloc(PLAN_HOSTS * sizeof(*nodes));
	int count = corosync_conf_hosts(conf, nodes, PLAN_HOSTS), link = 1, found;
	struct words names = { 0 }, addresses;

	for (int i = 0; i < count; i++) {
		words_add(&names, nodes[i].name);
		if (*nodes[i].name && host_name_has_address(nodes[i].name, nodes[i].address[1]))
			link = 0;
	}
	found = host_lookup(&names, host);
	for (int i = 0; i < count && found < 0; i++) /* crmsh lists only addresses */
		for (int j = 0; j < nodes[i].links; j++)
			if (host_name_has_address(host, nodes[i].address[j])) {
				found = i;
				link = j == 1 ? 0 : 1;
			}
	if (found < 0 || nodes[found].links < 2)
		return NULL;
	addresses = host_resolve(nodes[found].address[link]);
	return addresses.count ? addresses.word[0] : NULL;
}

enum exit_code second_network_address(
	const struct second_network *network, const char *host, const char **ret)
{
	const struct words *own;
	struct prefix wanted, address;

	*ret = NULL;
	if (!second_network_exists(network))
		return EXIT_OK;
	if (!second_network_is_chosen(network)) {
		*ret = find_link_address(network->conf, host);
		return EXIT_OK;
	}
	own = host_read_networks(network->self, host);
	for (int i = 0; i < own->count && parse_network(network->choice, &wanted); i++)
		if (prefix_parse(own->word[i], &address) == 0 &&
			prefix_contains(&wanted, &address)) {
			*ret = arena_printf("%.*s", (int)strcspn(own->word[i], "/"), own->word[i]);
			return EXIT_OK;
		}
	return cli_error(0, "give it one, or choose another network with relevo join --replication",
		"nothing was done: '%s' %s in the replication network %s", host,
		own->count ? "has no address" : "does not report its address", network->choice);
}
