// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * join_hosts: queries the hosts of a new or growing cluster for their names, addresses and
 * installed packages, and for whether they already belong to a cluster.
 */
#include "verbs/join/join_hosts.h"

#include <sys/socket.h>

#include "cib/corosync_conf.h"
#include "cli/common.h"
#include "cluster/host_lookup.h"
#include "guest/host_list.h"
#include "net/prefix.h"
#include "remote/host_facts.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "remote/watchdog_plan.h"
#include "verbs/join/join_context.h"

/* The required programs and their packages, for each role of a host. */
#define FOR_NODE                                                                                   \
	"corosync-keygen:corosync pacemakerd:pacemaker crm_mon:pacemaker-cli-utils "               \
	"fence_ipmi:relevo tar:tar "
#define FOR_VM_HOST                                                                                \
	"ringd:relevo-ringd drbdadm:drbd-utils libvirtd:libvirt-daemon-system "                    \
	"virsh:libvirt-clients qemu-img:qemu-utils lvs:lvm2 openssl:openssl libxl:libvirt-daemon-driver-xen "
#define FOR_DIRECTOR "haproxy:haproxy openssl:openssl "
#define FOR_QDEVICE  "corosync-qdevice:corosync-qdevice "
#define FOR_QNETD    "corosync-qnetd:corosync-qnetd "
#define FOR_SBD      "sbd:sbd "

bool join_is_default_conf(const char *conf)
{
	struct corosync_node hosts[PLAN_HOSTS];
	int count = corosync_conf_hosts(conf, hosts, PLAN_HOSTS);
	struct prefix prefix;

	for (int i = 0; i < count; i++)
		if (prefix_parse(hosts[i].address[0], &prefix) < 0 || !prefix_loopback(&prefix))
			return false;
	return true;
}

/* An existing node counts as a VM host if it has libvirt, or has a DRBD replica. */
static bool can_run_guests(const struct join *join, const struct join_host *host)
{
	const char *lacks = strstr(reply_text(host->reply, "lacks"), "libvirtd:");

	if (host->was_member && join_is_quorum_node(cib_node_by_name(join->cib, host->name)))
		return false;
	if (!host->was_member || !host->runs_guests || !lacks)
		return host->runs_guests;
	return strstr(
		reply_text(join->local->reply, "peers"), arena_printf("on %s\n", host->uname));
}

/* A VM host runs the cluster's load balancers unless there are directors. */
static bool needs_haproxy(const struct join *join, const struct join_host *host)
{
	if (!host->is_new || !cib_next_of_agent(join->cib, balancer_agents, NULL))
		return false;
	cib_each_node (node, join->cib)
		if (host_list_is_director(node))
			return false;
	return true;
}

static const char *list_required_programs(const struct join *join, const struct join_host *host)
{
	if (!host->is_node)
		return FOR_QNETD;
	if (host->is_director)
		return join->has_qnetd ? FOR_NODE FOR_DIRECTOR FOR_QDEVICE : FOR_NODE FOR_DIRECTOR;
	if (!host->runs_guests)
		return FOR_NODE;
	return arena_printf(FOR_NODE FOR_VM_HOST "%s%s", join->has_qnetd ? FOR_QDEVICE : "",
		needs_haproxy(join, host) ? FOR_DIRECTOR : "");
}

/* This comes before the advice to install libvirt, because its package starts it. */
static enum exit_code check_xendomains(const struct join_host *host)
{
	if (!*reply_text(host->reply, "xendomains") || !host->runs_guests)
		return EXIT_OK;
	return cli_error(0, "shut them down first, also before you install libvirt",
		"nothing was done: libvirtd's start would stop xendomains on '%s', and so all VMs there",
		host->name);
}

static enum exit_code check_modular_libvirt(const struct join_host *host)
{
	const char *daemon = join_host_fact(host, "modular");

	if (!*daemon || !host->runs_guests)
		return EXIT_OK;
	return cli_error(0, "switch it to libvirtd first: see docs/platforms.md",
		"nothing was done: '%s' uses libvirt's modular daemon %s, which conflicts with libvirtd",
		host->name, daemon);
}

static enum exit_code check_packages(const struct join *join, const struct join_host *host)
{
	const struct words lacks = reply_lines(host->reply, "lacks");
	const struct words *wanted = words_split(arena_printf("%s%s",
		list_required_programs(join, host), join_needs_sbd(join, host) ? FOR_SBD : ""));
	struct words packages = { 0 };

	for (int i = 0; i < lacks.count; i++) {
		const char *colon = strchr(lacks.word[i], ':');

		if (colon && words_contain(wanted, lacks.word[i]))
			words_add_once(&packages, colon + 1);
	}
	if (!packages.count)
		return EXIT_OK;
	return cli_error(0, arena_printf("apt-get install -y %s", words_join(&packages, " ")),
		"'%s' lacks packages", host->name);
}

const char *join_tls_uri(const struct join_host *host)
{
	const char *uri = join_host_fact(host, "uri");

	return arena_printf("%.*s+tls://%s/system", (int)strcspn(uri, ":"), uri, host->name);
}

bool join_has_address(const struct join_host *host, const char *address)
{
	struct prefix prefix;

	if (prefix_parse(address, &prefix) < 0) /* a host name */
		return true;
	return strstr(reply_text(host->reply, "addresses"), arena_printf(" %s/", address));
}

/* True if the host's corosync.conf lists this host. */
static bool lists_this_host(const struct join *join, const struct join_host *host)
{
	return corosync_conf_lists(
		reply_text(host->reply, "ring"), join->local->corosync.address[0]);
}

/* A replacement must have the addresses of the old host, and must run nothing. */
static enum exit_code check_replacement(const struct join *join, const struct join_host *host)
{
	const char *guests = join_host_fact(host, "guests"), *runs = join_host_fact(host, "runs");

	if (!join->is_replacement || host != join->joining)
		return EXIT_OK;
	if (join->needs_confirmation && *runs && lists_this_host(join, host))
		return cli_error(0, "is UDP port 5405 open between them?",
			"nothing was done: '%s' is not off: pacemaker runs there, in this cluster",
			host->name);
	if (atoi(guests) > 0)
		return cli_error(0, "stop them there, or fence the host",
			"nothing was done: '%s' is not off, %s guests or DRBD resources are in use there",
			host->name, guests);
	for (int i = 0; i < host->corosync.links; i++)
		if (!join_has_address(host, host->corosync.address[i]))
			return cli_error(0, "give it that one",
				"'%s' had the address %s, and lacks it now", host->name,
				host->corosync.address[i]);
	return EXIT_OK;
}

/*
 * True for the corosync.conf of an interrupted first join, even if only this host has the marker.
 */
static bool is_unfinished_cluster(const struct join *join, const char *conf)
{
	size_t marker_length = strlen(JOIN_MARKER_NEW);

	return strncmp(conf, JOIN_MARKER_NEW, marker_length) == 0 ||
	       (strncmp(join->old_conf, JOIN_MARKER_NEW, marker_length) == 0 &&
		       strcmp(conf, join->old_conf + marker_length) == 0);
}

/* A quorum node may have outlived its cluster, but only the user can know that. */
static const char *advise_on_other_cluster(const struct join *join, const struct join_host *host)
{
	if (host == join->quorum_host)
		return arena_printf(
			"run relevo join %s on a VM host of that cluster; if all are lost, see \"After the loss of both hosts\" in docs/backup.md",
			join->self);
	return arena_printf("if '%s' is up, run it there: relevo join %s", host->name, join->self);
}

/*
 * A joining host must have the distribution's corosync.conf, or already be in this cluster. A host
 * without a cluster never replaces another host's cluster, because it may itself have been
 * reinstalled.
 */
static enum exit_code check_cluster_conf(const struct join *join, const struct join_host *host)
{
	const char *conf = reply_text(host->reply, "ring");
	const char *resources = join_host_fact(host, "resources");
	bool is_default = join_is_default_conf(conf);

	if (host == join->local)
		return is_default && atoi(resources) > 0
			       ? cli_error(0,
					 "it needs a nodelist with this host's address in the network",
					 "Corosync on '%s' is configured for that host alone, and its cluster has %s resources",
					 host->name, resources)
			       : EXIT_OK;
	if (atoi(resources) > 0
			? join->is_new_cluster || is_default
			: join->is_new_cluster && !is_default && !is_unfinished_cluster(join, conf))
		return cli_error(0, advise_on_other_cluster(join, host),
			"nothing was done: '%s' is in a cluster of its own", host->name);
	if (!is_default && !lists_this_host(join, host))
		return cli_error(0, "run relevo join on a running node of the cluster",
			"nothing was done: '%s' is in another cluster", host->name);
	if (host->is_new && atoi(resources) > 0 &&
		strcmp(join_host_fact(host, "cluster"), join_host_fact(join->local, "cluster")) !=
			0)
		return cli_error(0, "if it is ours, copy our key there",
			"nothing was done: '%s' has another cluster name or key", host->name);
	return EXIT_OK;
}

/* Parses the lines of `ip -o addr`, without the addresses that are not permanent. */
static void read_addresses(struct join_host *host)
{
	const struct words lines = reply_lines(host->reply, "addresses");

	for (int i = 0; i < lines.count; i++) {
		const char *line = lines.word[i];
		struct join_address address;

		if (strstr(line, " secondary ") || strstr(line, " temporary ") ||
			strstr(line, " deprecated ") ||
			sscanf(line, "%*s %63s %*s %63s", address.interface, address.text) != 2 ||
			prefix_parse(address.text, &address.network) < 0)
			continue;
		address.text[strcspn(address.text, "/")] = '\0';
		arena_append(host->address, host->addresses, address);
	}
}

/* Finds the host's address in a network. Returns false if it has none. */
static bool find_address(const struct join_host *host, const struct prefix *network, char ret[256])
{
	for (int i = 0; i < host->addresses; i++)
		if (prefix_contains(network, &host->address[i].network))
			return strcpy(ret, host->address[i].text);
	return false;
}

/* Finds the networks of this host in which each other node has a different address. */
static void find_shared_networks(struct join *join)
{
	for (int number = 0; number < join->local->addresses; number++) {
		const struct prefix *network = &join->local->address[number].network;
		char own[256], other[256];
		bool shared = find_address(join->local, network, own);

		for (int i = 0; i < join->count && shared; i++)
			if (join->host[i].is_node && &join->host[i] != join->local)
				shared = find_address(&join->host[i], network, other) &&
					 strcmp(own, other) != 0;
		if (shared)
			arena_append(join->network, join->networks, *network);
	}
}

/* True if a network contains an address, or an address of a name. pcs writes names. */
static bool network_has(const struct prefix *network, const char *name)
{
	const struct words addresses = host_resolve(name);
	struct prefix address;

	for (int i = 0; i < addresses.count; i++)
		if (prefix_parse(addresses.word[i], &address) == 0 &&
			prefix_contains(network, &address))
			return true;
	return false;
}

/* Finds the host's address in the same network as this host's Corosync address `own`. */
static bool find_address_near(
	const struct join *join, const struct join_host *host, const char *own, char ret[256])
{
	for (int i = 0; i < join->networks; i++)
		if (network_has(&join->network[i], own) &&
			find_address(host, &join->network[i], ret))
			return true;
	return false;
}

bool join_find_peer_address(const struct join *join, const char *own, char ret[256])
{
	const struct join_address *local = join->local->address;
	struct prefix network, address;

	if (prefix_parse(own, &address) < 0)
		return false;
	for (int i = 0; i < join->local->addresses; i++)
		if (prefix_contains(&local[i].network, &address) &&
			find_address(join->joining, &local[i].network, ret) &&
			strcmp(ret, own) != 0)
			return true;
	/* The sites may have a router between them. */
	for (int i = 0; i < join->local->corosync.links; i++)
		if (strcmp(join->local->corosync.address[i], own) == 0 &&
			prefix_parse(join->joining->corosync.address[i], &network) == 0 &&
			network.family == address.family)
			return strcpy(ret, join->joining->corosync.address[i]);
	return false;
}

/* Records both addresses of each ssh connection, because these are known to work. */
static void read_ssh_addresses(struct join *join)
{
	for (int i = 0; i < join->count; i++) {
		struct join_host *host = &join->host[i];

		if (host == join->local || sscanf(join_host_fact(host, "from"), "%255s %*s %255s",
						   host->ssh_source, host->ssh_address) != 2)
			continue;
		if (!*join->local->ssh_address)
			strcpy(join->local->ssh_address, host->ssh_source);
	}
}

/* Corosync needs one address of this host for all nodes, but direct cables give it one for each. */
static enum exit_code find_common_link(struct join *join, const struct join_host *other)
{
	if (!join->networks)
		return cli_error(0, "/etc/hosts needs addresses of one network",
			"Corosync needs one address of this host, and '%s' is reached from %s, '%s' from %s",
			join->joining->name, join->joining->ssh_source, other->name,
			other->ssh_source);
	for (int i = 0; i < join->count; i++)
		if (join->host[i].is_node)
			join->host[i].corosync.links = find_address(&join->host[i],
				&join->network[0], join->host[i].corosync.address[0]);
	return EXIT_OK;
}

static enum exit_code find_first_link(struct join *join)
{
	struct join_host *local = join->local;
	enum exit_code code = EXIT_OK;

	read_ssh_addresses(join);
	for (int i = 0; i < join->count && join->is_new_cluster && !local->corosync.links; i++)
		if (join->host[i].is_node && &join->host[i] != local &&
			strcmp(join->host[i].ssh_source, local->ssh_address) != 0)
			code = find_common_link(join, &join->host[i]);
	if (code != EXIT_OK)
		return code;
	for (int i = 0; i < join->count; i++) {
		struct join_host *host = &join->host[i];
		const char *own = local->corosync.address[0];

		if (host->corosync.links || !*host->ssh_address)
			continue;
		if (!host->is_node || strcmp(host->ssh_source, own) == 0 ||
			!find_address_near(join, host, own, host->corosync.address[0]))
			strcpy(host->corosync.address[0], host->ssh_address);
		host->corosync.links = 1;
	}
	return EXIT_OK;
}

/* In a new cluster, a second network that all nodes share becomes a second link. */
static void find_second_link(struct join *join)
{
	struct prefix first;

	if (prefix_parse(join->local->corosync.address[0], &first) < 0)
		return;
	for (int i = 0; i < join->networks; i++) {
		if (join->network[i].family != first.family ||
			prefix_contains(&join->network[i], &first))
			continue;
		for (int j = 0; j < join->count; j++)
			if (join->host[j].is_node && find_address(&join->host[j], &join->network[i],
							     join->host[j].corosync.address[1]))
				join->host[j].corosync.links = 2;
		return;
	}
}

/*
 * A single host gets an address that later hosts can reach: that of its name, else one on the
 * interface of its default route, else the first. The USB link to a BMC is often link-local.
 */
static enum exit_code find_own_link(struct join_host *host)
{
	const char *uplink = join_host_fact(host, "uplink");
	int best = -1;

	for (int i = 0; i < host->addresses; i++) {
		const char *text = host->address[i].text;
		struct prefix address;
		int rank;

		if (strncmp(text, "169.254.", 8) == 0 ||
			prefix_parse(arena_printf("%s/%d", text, strchr(text, ':') ? 128 : 32),
				&address) < 0)
			continue;
		rank = 2 * network_has(&address, host->name) +
		       (strcmp(host->address[i].interface, uplink) == 0);
		if (rank <= best)
			continue;
		best = rank;
		snprintf(host->corosync.address[0], sizeof(host->corosync.address[0]), "%s", text);
		host->corosync.links = 1;
	}
	if (best >= 0)
		return EXIT_OK;
	return cli_error(
		0, "give it a permanent one", "'%s' has no address for Corosync", host->name);
}

/* In an existing cluster, a new node needs an address for each link. */
static enum exit_code find_links(struct join *join)
{
	int links = join->local->corosync.links;
	enum exit_code code;

	if (join_options.alone)
		return join->is_new_cluster ? find_own_link(join->local) : EXIT_OK;
	find_shared_networks(join);
	code = find_first_link(join);
	if (code == EXIT_OK && join->is_new_cluster)
		find_second_link(join);
	if (code != EXIT_OK || join->is_new_cluster)
		return code;
	for (int i = 0; i < join->count; i++) {
		struct corosync_node *node = &join->host[i].corosync;

		for (; join->host[i].is_node && node->links < links; node->links++) {
			const char *own = join->local->corosync.address[node->links];

			if (!find_address_near(
				    join, &join->host[i], own, node->address[node->links]))
				return cli_error(0, "give it one there",
					"Corosync has %d links, and '%s' has no address in the network of %s",
					links, join->host[i].name, own);
		}
	}
	return EXIT_OK;
}

/* ssh reaches a host by many names. Added under a second one, a member would lose its CIB. */
static enum exit_code check_distinct(const struct join *join)
{
	for (int i = 1; i < join->count; i++)
		for (int j = 0; j < i; j++) {
			const struct join_host *one = &join->host[i], *other = &join->host[j];

			if (!host_name_equal(one->uname, other->uname))
				continue;
			if (other == join->local)
				return cli_error(0, "hostnamectl set-hostname NAME",
					"'%s' has the host name '%s', as this host does", one->name,
					other->uname);
			return cli_error(0,
				"name each host once, as the cluster does; or: hostnamectl set-hostname NAME",
				"nothing was done: '%s' and '%s' both have the host name '%s'",
				other->name, one->name, one->uname);
		}
	return EXIT_OK;
}

/* A new node gets the letter case of its host name. The user decides whether it has a domain. */
static const char *spell_new_node(const struct join_host *host)
{
	int length = (int)strcspn(host->uname, ".");

	if (host_name_equal(host->name, host->uname))
		return host->uname;
	if (!host_name_matches(host->name, host->uname))
		return host->name;
	return arena_printf("%.*s%s", length, host->uname, host->name + length);
}

enum exit_code join_read_hosts(struct join *join)
{
	const char *hosts[JOIN_HOSTS];
	struct host_call calls[JOIN_HOSTS] = { 0 };
	enum exit_code code;
	/* a distant host may need longer than the local cluster */
	for (int i = 0; i < join->count; i++)
		hosts[i] = join->host[i].name;
	code = host_ask_all(calls, join->self, hosts, join->count,
		shell_command("relevo_join_facts " JOIN_CIB " " WATCHDOG_HOST
			      " " FOR_NODE FOR_VM_HOST FOR_DIRECTOR FOR_QDEVICE FOR_QNETD FOR_SBD));
	for (int i = 0; i < join->count; i++) {
		struct join_host *host = &join->host[i];

		host->reply = arena_own(calls[i].text);
		if (code != EXIT_OK)
			continue;
		host->uname = join_host_fact(host, "uname");
		host->canonical = join_host_fact(host, "canonical");
		read_addresses(host);
		if (host->is_node && !host->was_member)
			host->name = spell_new_node(host);
	}
	for (int i = 0; i < join->count && code == EXIT_OK; i++) {
		join->host[i].runs_guests = can_run_guests(join, &join->host[i]);
		code = check_xendomains(&join->host[i]);
		if (code == EXIT_OK)
			code = check_modular_libvirt(&join->host[i]);
		if (code == EXIT_OK)
			code = check_packages(join, &join->host[i]);
	}
	if (code == EXIT_OK)
		code = find_links(join);
	for (int i = 0; i < join->count && code == EXIT_OK; i++)
		if (join->host[i].is_node &&
			(code = check_cluster_conf(join, &join->host[i])) == EXIT_OK)
			code = check_replacement(join, &join->host[i]);
	return code == EXIT_OK ? check_distinct(join) : code;
}
