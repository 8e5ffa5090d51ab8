// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * join_hosts: what the hosts of a cluster that is made or extended say of themselves: names,
 * addresses, what is installed, and whether they belong to a cluster already.
 */
#include "verbs/join/join_hosts.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/host_name.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "cluster/corosync_conf.h"
#include "net/prefix.h"
#include "remote/host_facts.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "remote/watchdog_plan.h"
#include "verbs/join/join_context.h"

/* Programs and the packages that have them, by what a host is to be. */
#define FOR_RING                                                                                   \
	"corosync-keygen:corosync pacemakerd:pacemaker crm_mon:pacemaker-cli-utils "               \
	"fence_ipmi:relevo "
#define FOR_SITE                                                                                   \
	"ringd:relevo drbdadm:drbd-utils libvirtd:libvirt-daemon-system "                          \
	"virsh:libvirt-clients qemu-img:qemu-utils lvs:lvm2 openssl:openssl haproxy:haproxy "
#define FOR_QDEVICE "corosync-qdevice:corosync-qdevice "
#define FOR_QNETD   "corosync-qnetd:corosync-qnetd "
#define FOR_SBD     "sbd:sbd "

/* The first line of what a host has said in a part. */
static void copy_line(const struct join_host *host, const char *name, char *ret, size_t size)
{
	size_t length;
	const char *part = reply_part(host->reply, name, &length);

	snprintf(ret, size, "%.*s", (int)strcspn(part, "\n\1"), length ? part : "");
}

/* True for the file that the distribution has, or none: a ring of this host alone. */
static bool is_lonely(const char *conf)
{
	struct corosync_node hosts[PLAN_HOSTS];
	int count = corosync_conf_hosts(conf, hosts, PLAN_HOSTS);
	struct prefix prefix;

	for (int i = 0; i < count; i++)
		if (prefix_parse(hosts[i].address[0], &prefix) < 0 || !prefix_loopback(&prefix))
			return false;
	return true;
}

/* A host of an older ring is a site if it can run guests, or has half of a mirror. */
static bool is_site(const struct join *join, const struct join_host *host)
{
	size_t size;
	const char *part = reply_part(host->reply, "lacks", &size);
	const char *lacks = memmem(part, size, "libvirtd:", 9);
	auto_free char *word = NULL;

	if (!host->was_known || !host->is_site || !lacks)
		return host->is_site;
	part = reply_part(join->here->reply, "peers", &size);
	if (asprintf(&word, "on %s\n", host->uname) < 0)
		abort();
	return memmem(part, size, word, strlen(word));
}

static enum exit_code check_packages(const struct join *join, const struct join_host *host)
{
	char list[NAME_LIST_MAX] = "", word[128];
	size_t size;
	const char *part = reply_part(host->reply, "lacks", &size), *end = part + size;
	const char *wanted = !host->in_ring    ? FOR_QNETD
			     : !host->is_site  ? FOR_RING
			     : join->has_qnetd ? FOR_RING FOR_SITE FOR_QDEVICE
					       : FOR_RING FOR_SITE;

	for (; part < end && sscanf(part, "%127s", word) == 1; part += strcspn(part, "\n") + 1) {
		char *package = strchr(word, ':');
		auto_free char *entry = NULL;

		if (!package || asprintf(&entry, "%s ", word) < 0 ||
			!(strcmp(entry, FOR_SBD) == 0 ? join_needs_sbd(join, host)
						      : strstr(wanted, entry) != NULL))
			continue;
		*package++ = '\0';
		if (!strstr(list, package))
			name_list_add(list, "apt-get install -y ", package);
	}
	for (char *comma = list; (comma = strstr(comma, ", "));)
		memmove(comma, comma + 1, strlen(comma));
	return *list ? cli_error(0, list, "'%s' lacks packages", host->name) : EXIT_OK;
}

bool join_has_address(const struct join_host *host, const char *address)
{
	size_t size;
	const char *part = reply_part(host->reply, "addresses", &size);
	auto_free char *word = NULL;
	struct prefix prefix;

	if (prefix_parse(address, &prefix) < 0) /* a name */
		return true;
	if (asprintf(&word, " %s/", address) < 0)
		abort();
	return memmem(part, size, word, strlen(word));
}

/* True if corosync there has this host in its ring. */
static bool has_this_ring(const struct join *join, const struct join_host *host)
{
	struct corosync_node hosts[PLAN_HOSTS];
	size_t size;
	const char *part = reply_part(host->reply, "ring", &size);
	auto_free char *conf = strndup(part, size);
	int count = corosync_conf_hosts(conf, hosts, PLAN_HOSTS);

	for (int i = 0; i < count; i++)
		if (strcmp(hosts[i].address[0], join->here->ring.address[0]) == 0)
			return true;
	return false;
}

/* One that comes back empty is what it was, and runs nothing any more. */
static enum exit_code check_return(const struct join *join, const struct join_host *host)
{
	char guests[32], runs[32];

	if (!join->is_dead || host != join->there)
		return EXIT_OK;
	copy_line(host, "runs", runs, sizeof(runs));
	if (join->may_run && *runs && has_this_ring(join, host))
		return cli_error(0, "is UDP port 5405 open between them?",
			"nothing was done: '%s' is not off: pacemaker runs there, in this ring",
			host->name);
	copy_line(host, "guests", guests, sizeof(guests));
	if (atoi(guests) > 0)
		return cli_error(0, "end them there, or let it be fenced",
			"nothing was done: '%s' is not off, %s guests or mirrors are in use there",
			host->name, guests);
	for (int i = 0; i < host->ring.links; i++)
		if (!join_has_address(host, host->ring.address[i]))
			return cli_error(0, "give it that one",
				"'%s' had the address %s, and lacks it now", host->name,
				host->ring.address[i]);
	return EXIT_OK;
}

/* True for the ring that a first call has begun to make, also if this host alone still says so. */
static bool is_begun(const struct join *join, const char *conf)
{
	size_t mark = strlen(JOIN_FRESH);

	return strncmp(conf, JOIN_FRESH, mark) == 0 ||
	       (strncmp(join->old, JOIN_FRESH, mark) == 0 && strcmp(conf, join->old + mark) == 0);
}

/*
 * A host that comes has no ring but that of the distribution, or has this one already. From a host
 * that has none nothing is made anew that lives: it may have been installed again.
 */
static enum exit_code check_ring(const struct join *join, const struct join_host *host)
{
	size_t size;
	const char *part = reply_part(host->reply, "ring", &size);
	auto_free char *conf = strndup(part, size);
	char resources[32];
	bool lonely = is_lonely(conf);

	copy_line(host, "resources", resources, sizeof(resources));
	if (host == join->here)
		return lonely && atoi(resources) > 0
			       ? cli_error(0,
					 "it needs a nodelist with this host's address in the network",
					 "the ring of '%s' is for itself alone, and its cluster has %s resources",
					 host->name, resources)
			       : EXIT_OK;
	if (atoi(resources) > 0 ? join->is_fresh || lonely
				: join->is_fresh && !lonely && !is_begun(join, conf))
		return cli_error(0,
			arena_printf("if '%s' lives, type it there: relevo join %s", host->name,
				join->self),
			"nothing was done: '%s' is in a cluster of its own", host->name);
	if (!lonely && !has_this_ring(join, host))
		return cli_error(0, "relevo join is typed on a host of the cluster that lives",
			"nothing was done: '%s' is in another cluster", host->name);
	return EXIT_OK;
}

/* The address in a line of `ip -o addr`; false for one that comes and goes. */
static bool read_address(const char *at, char ret[64])
{
	auto_free char *line = strndup(at, strcspn(at, "\n"));

	if (strstr(line, " secondary ") || strstr(line, " temporary ") ||
		strstr(line, " deprecated "))
		return false;
	return sscanf(line, "%*s %*s inet6 %63s", ret) == 1 ||
	       sscanf(line, "%*s %*s inet %63s", ret) == 1;
}

/* The address in a network; false if the host has none there. */
static bool find_address(const struct join_host *host, const struct prefix *network, char ret[256])
{
	size_t size;
	const char *part = reply_part(host->reply, "addresses", &size), *end = part + size;
	struct prefix prefix;
	char text[64];

	for (; part < end; part += strcspn(part, "\n") + 1)
		if (read_address(part, text) && prefix_parse(text, &prefix) == 0 &&
			prefix_contains(network, &prefix)) {
			snprintf(ret, 256, "%.*s", (int)strcspn(text, "/"), text);
			return true;
		}
	return false;
}

/*
 * A network of this host in which all others have an address, too, and none the same: the next one
 * after `skip`.
 */
static bool find_network(const struct join *join, int skip, struct prefix *ret)
{
	size_t size;
	const char *part = reply_part(join->here->reply, "addresses", &size), *end = part + size;
	char text[64], own[256], other[256];

	for (; part < end; part += strcspn(part, "\n") + 1) {
		bool shared = read_address(part, text) && prefix_parse(text, ret) == 0 &&
			      find_address(join->here, ret, own);

		for (int i = 0; i < join->count && shared; i++)
			if (join->host[i].in_ring && &join->host[i] != join->here)
				shared = find_address(&join->host[i], ret, other) &&
					 strcmp(own, other) != 0;
		if (shared && skip-- == 0)
			return true;
	}
	return false;
}

/* The host's address in the network of one that this host has in the ring; false: it has none. */
static bool find_beside(
	const struct join *join, const struct join_host *host, const char *own, char ret[256])
{
	struct prefix network, address;

	for (int i = 0; find_network(join, i, &network); i++)
		if (prefix_parse(own, &address) == 0 && prefix_contains(&network, &address) &&
			find_address(host, &network, ret))
			return true;
	return false;
}

bool join_find_peer(const struct join *join, const char *own, char ret[256])
{
	size_t size;
	const char *part = reply_part(join->here->reply, "addresses", &size), *end = part + size;
	struct prefix network, address;
	char text[64];

	if (prefix_parse(own, &address) < 0)
		return false;
	for (; part < end; part += strcspn(part, "\n") + 1)
		if (read_address(part, text) && prefix_parse(text, &network) == 0 &&
			prefix_contains(&network, &address) &&
			find_address(join->there, &network, ret) && strcmp(ret, own) != 0)
			return true;
	/* The sites may have a router between them. */
	for (int i = 0; i < join->here->ring.links; i++)
		if (strcmp(join->here->ring.address[i], own) == 0 &&
			prefix_parse(join->there->ring.address[i], &network) == 0 &&
			network.family == address.family)
			return strcpy(ret, join->there->ring.address[i]);
	return false;
}

/* Both ends of each connection that ssh has made: addresses that work. */
static void read_ends(struct join *join)
{
	for (int i = 0; i < join->count; i++) {
		struct join_host *host = &join->host[i];
		char line[512];

		copy_line(host, "from", line, sizeof(line));
		if (host == join->here ||
			sscanf(line, "%255s %*s %255s", host->from, host->reached) != 2)
			continue;
		if (!*join->here->reached)
			strcpy(join->here->reached, host->from);
	}
}

/* In a new ring this host has one address for all: by cables to each there may be several. */
static enum exit_code find_common_link(struct join *join, const struct join_host *odd)
{
	struct prefix network;

	if (!find_network(join, 0, &network))
		return cli_error(0, "/etc/hosts needs addresses of one network",
			"the ring needs one address of this host, and '%s' is reached from %s, '%s' from %s",
			join->there->name, join->there->from, odd->name, odd->from);
	for (int i = 0; i < join->count; i++)
		if (join->host[i].in_ring)
			join->host[i].ring.links = find_address(
				&join->host[i], &network, join->host[i].ring.address[0]);
	return EXIT_OK;
}

static enum exit_code find_first_link(struct join *join)
{
	struct join_host *here = join->here;
	enum exit_code code = EXIT_OK;

	read_ends(join);
	for (int i = 0; i < join->count && join->is_fresh && !here->ring.links; i++)
		if (join->host[i].in_ring && &join->host[i] != here &&
			strcmp(join->host[i].from, here->reached) != 0)
			code = find_common_link(join, &join->host[i]);
	if (code != EXIT_OK)
		return code;
	for (int i = 0; i < join->count; i++) {
		struct join_host *host = &join->host[i];
		const char *own = here->ring.address[0];

		if (host->ring.links || !*host->reached)
			continue;
		if (!host->in_ring || strcmp(host->from, own) == 0 ||
			!find_beside(join, host, own, host->ring.address[0]))
			strcpy(host->ring.address[0], host->reached);
		host->ring.links = 1;
	}
	return EXIT_OK;
}

/* A second network of all hosts is a second link of a new ring. */
static void find_second_link(struct join *join)
{
	struct prefix network, first;

	if (prefix_parse(join->here->ring.address[0], &first) < 0)
		return;
	for (int i = 0; find_network(join, i, &network); i++) {
		if (network.family != first.family || prefix_contains(&network, &first))
			continue;
		for (int j = 0; j < join->count; j++)
			if (join->host[j].in_ring && find_address(&join->host[j], &network,
							     join->host[j].ring.address[1]))
				join->host[j].ring.links = 2;
		return;
	}
}

/* An old ring has as many links as it has. */
static enum exit_code find_links(struct join *join)
{
	int links = join->here->ring.links;
	enum exit_code code = find_first_link(join);

	if (code == EXIT_OK && join->is_fresh)
		find_second_link(join);
	if (code != EXIT_OK || join->is_fresh)
		return code;
	for (int i = 0; i < join->count; i++) {
		struct corosync_node *ring = &join->host[i].ring;

		for (; join->host[i].in_ring && ring->links < links; ring->links++) {
			const char *own = join->here->ring.address[ring->links];

			if (!find_beside(join, &join->host[i], own, ring->address[ring->links]))
				return cli_error(0, "give it one there",
					"the ring has %d links, and '%s' no address in the network of %s",
					links, join->host[i].name, own);
		}
	}
	return EXIT_OK;
}

enum exit_code join_read_hosts(struct join *join, const struct deadline *deadline)
{
	const char *hosts[PLAN_HOSTS];
	struct host_call calls[PLAN_HOSTS] = { 0 };
	enum exit_code code;

	(void)deadline; /* a host that is far away may take longer than the cluster here */
	for (int i = 0; i < join->count; i++)
		hosts[i] = join->host[i].name;
	code = host_ask_all(calls, join->self, hosts, join->count,
		shell_command("relevo_join_facts " JOIN_CIB " " WATCHDOG_HOST
			      " " FOR_RING FOR_SITE FOR_QDEVICE FOR_QNETD FOR_SBD));
	for (int i = 0; i < join->count; i++) {
		struct join_host *host = &join->host[i];

		host->reply = calls[i].text;
		if (code != EXIT_OK)
			continue;
		copy_line(host, "uname", host->uname, sizeof(host->uname));
		copy_line(host, "canonical", host->canonical, sizeof(host->canonical));
	}
	for (int i = 0; i < join->count && code == EXIT_OK; i++) {
		join->host[i].is_site = is_site(join, &join->host[i]);
		code = check_packages(join, &join->host[i]);
	}
	if (code == EXIT_OK)
		code = find_links(join);
	for (int i = 0; i < join->count && code == EXIT_OK; i++)
		if (join->host[i].in_ring && (code = check_ring(join, &join->host[i])) == EXIT_OK)
			code = check_return(join, &join->host[i]);
	for (int i = 0; i < join->count && code == EXIT_OK; i++)
		if (&join->host[i] != join->here &&
			host_name_equal(join->host[i].uname, join->here->uname))
			code = cli_error(0, "hostnamectl set-hostname NAME",
				"'%s' calls itself '%s', as this host does", join->host[i].name,
				join->here->uname);
	return code;
}
