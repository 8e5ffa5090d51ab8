// SPDX-License-Identifier: GPL-2.0-or-later
/* vip_settings: the parameters, and the checks that one row cannot express. */
#include <ctype.h>
#include <errno.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#include "base/cleanup.h"
#include "base/value.h"
#include "net/address.h"
#include "net/prefix.h"
#include "net/route.h"
#include "ocf/param.h"
#include "vip_announcer.h"
#include "vip_settings.h"

struct vip_settings vip;

/* What a parameter of IPaddr2's Cluster IP is that this agent has no use for. */
#define CLUSTER_IP(its_name, its_text)                                                             \
	{                                                                                          \
		.name = its_name, .str = &vip.given.ignored, .fallback = "",                       \
		.summary = "Has no effect.", .text = "Has no effect: " its_text                    \
	}

const struct param vip_params[] = {
	{
		.name = "ip",
		.aliases = { "ipv6addr" },
		.prefix = &vip.ip,
		.required = true,
		.unique_group = "address",
		.summary = "The virtual IPv4 or IPv6 address.",
		.text = "An address such as 192.0.2.10 or 2001:db8::10, optionally with a prefix "
			"length: 192.0.2.10/24.",
	},
	{
		.name = "cidr_netmask",
		.aliases = { "netmask" },
		.str = &vip.given.netmask,
		.fallback = "",
		.summary = "Prefix length of the address, such as 24.",
		.text = "Prefix length of the address, such as 24, or for IPv4 a netmask such as "
			"255.255.255.0. The default is the prefix length of the interface's "
			"network that contains the address.",
	},
	{
		.name = "nic",
		.str = &vip.given.nic,
		.fallback = "",
		.summary = "The interface that gets the address, such as eth0.",
		.text = "Name or alternative name of the interface that gets the address; "
			"eth0:web also sets a label. The default is the interface whose network "
			"contains the address. If there is no such interface, a host address "
			"(/32, or /128 for IPv6) is added to the interface of the default route.",
	},
	{
		.name = "proto",
		.str = &vip.given.protocol,
		.fallback = "",
		.summary = "Use only routes of this protocol, such as kernel, to find the "
			   "interface.",
		.text = "Without nic, only routes of this protocol are used to find the "
			"interface: kernel, static, dhcp, another name from ip-route(8), or a "
			"number.",
	},
	{
		.name = "iflabel",
		.str = &vip.given.label,
		.fallback = "",
		.summary = "Label of an IPv4 address, for ifconfig.",
		.text = "Label of an IPv4 address, which is appended to the interface name: web "
			"gives eth0:web. The result must not exceed 15 characters.",
	},
	{
		.name = "broadcast",
		.str = &vip.given.broadcast,
		.fallback = "",
		.summary = "Broadcast address of an IPv4 address, or + or -.",
		.text = "An IPv4 address, or + for the highest address of the network (the default), or - for the lowest.",
	},
	{
		.name = "preferred_lft",
		.str = &vip.given.preferred,
		.fallback = "forever",
		.reloadable = true,
		.summary = "Preferred lifetime of the address, in seconds.",
		.text = "Preferred lifetime of the address, in seconds, or forever (RFC 4862, "
			"5.5.4). With 0, the node responds at the address, but does not use it as "
			"the source of new connections. For IPv4, no other number has an effect.",
	},
	{
		.name = "arp_targets",
		.str = &vip.given.targets,
		.fallback = "",
		.reloadable = true,
		.summary = "Neighbours that also get each announcement by unicast.",
		.text = "Up to eight addresses, separated by spaces. Each announcement is also "
			"sent to these neighbours by unicast, for firewalls and routers that "
			"ignore broadcast announcements. The word gateway stands for the gateway "
			"of the interface.",
	},
	{
		.name = "unique_clone_address",
		.flag = &vip.unique_clone,
		.fallback = "false",
		.summary = "Each instance of a clone has its own address.",
		.text = "Adds the number of the clone's instance to the address. "
			"The clone needs globally-unique=true.",
	},
	{
		.name = "lvs_support",
		.flag = &vip.lvs,
		.fallback = "false",
		.summary = "On nodes where the resource does not run, the address may be on lo.",
		.text = "For LVS with direct routing and IPv4: on nodes where the resource does "
			"not run, the address may be on lo. The monitor ignores the address on "
			"lo, a start removes it, and a stop restores it.",
	},
	{
		.name = "lvs_ipv6_addrlabel",
		.flag = &vip.addrlabel,
		.fallback = "true",
		.summary = "Do not use the IPv6 address as the source of outgoing connections.",
		.text = "Gives an IPv6 address a label of its own, so that source address selection (RFC 6724) prefers the other addresses of the node. "
			"Has no effect for IPv4.",
	},
	{
		.name = "lvs_ipv6_addrlabel_value",
		.num = &vip.addrlabel_value,
		.max = 0x7fffffff,
		.fallback = "99",
		.summary = "The address label used by lvs_ipv6_addrlabel.",
	},
	{
		.name = "network_namespace",
		.str = &vip.namespace,
		.fallback = "",
		.summary = "Network namespace of the interface, as ip-netns(8) names it.",
	},
	{
		.name = "arp_count",
		.num = &vip.arp_count,
		.max = 1000,
		.fallback = "5",
		.reloadable = true,
		.summary = "Number of announcements in each burst after a start.",
		.text = "Number of announcements sent at a start, and again five seconds later. "
			"For IPv4 these are alternating gratuitous ARP requests and replies, for "
			"IPv6 unsolicited neighbour advertisements. 0 sends none.",
	},
	{
		.name = "arp_interval",
		.ms = &vip.arp_interval,
		.bare = 1,
		.max = 60000,
		.fallback = "200ms",
		.reloadable = true,
		.summary = "Interval between announcements, by default in ms.",
	},
	{
		.name = "arp_count_refresh",
		.num = &vip.arp_count_refresh,
		.max = 1000,
		.fallback = "0",
		.reloadable = true,
		.summary = "Number of announcements sent by each monitor.",
		.text = "Number of announcements sent by each monitor, for IPv4 and IPv6. They "
			"help neighbours that learnt a wrong MAC address while the cluster was "
			"split.",
	},
	{
		.name = "arp_bg",
		.aliases = { "background" },
		.str = &vip.given.arp_bg,
		.fallback = "",
		.reloadable = true,
		.summary = "Send the first burst of announcements in the background.",
		.text = "true or false. With true, the default, a start returns after the first "
			"announcement; with false it waits for the first burst. The second burst "
			"is always sent in the background.",
	},
	{
		.name = "arp_sender",
		.str = &vip.given.ignored,
		.fallback = "",
		.reloadable = true,
		.summary = "Has no effect.",
		.text = "Has no effect: in IPaddr2 it chooses the program that sends announcements. "
			"This agent sends them itself, also on InfiniBand.",
	},
	{
		.name = "send_arp_opts",
		.str = &vip.given.ignored,
		.fallback = "",
		.reloadable = true,
		.summary = "Has no effect.",
		.text = "Has no effect: in IPaddr2 these are options of that program, such as -A for ARP replies. "
			"This agent always sends requests and replies in turn.",
	},
	{
		.name = "run_arping",
		.flag = &vip.run_arping,
		.fallback = "false",
		.reloadable = true,
		.summary = "Check before a start whether another host has the IPv4 address.",
		.text = "Before adding an IPv4 address, probe the network with ARP for half a "
			"second. If another host has the address, the start fails, so that the "
			"cluster may try another node. For IPv6 the kernel always checks this, "
			"unless nodad is set.",
	},
	{
		.name = "nodad",
		.flag = &vip.nodad,
		.fallback = "false",
		.reloadable = true,
		.summary = "No duplicate address detection for IPv6.",
	},
	{
		.name = "optimistic_dad",
		.flag = &vip.optimistic,
		.fallback = "false",
		.reloadable = true,
		.summary = "The IPv6 address is used while duplicate address detection runs.",
		.text = "A start does not wait for duplicate address detection (RFC 4429), and "
			"the next monitor reports the result. Sets optimistic_dad of the "
			"interface.",
	},
	{
		.name = "noprefixroute",
		.flag = &vip.noprefixroute,
		.fallback = "false",
		.summary = "The kernel adds no route to the address's network.",
	},
	{
		.name = "virtual_mac",
		.num = &vip.virtual_mac,
		.max = 255,
		.fallback = "0",
		.summary = "Number of a virtual MAC address that moves with the address, or 0 for "
			   "none.",
		.text = "From 1 to 255: the address is put on a macvlan of the interface with the MAC address 00:00:5e:00:01 and this number, as VRRP uses them, so that the ARP caches of neighbours stay valid after a failover. "
			"Each monitor announces the MAC address, because switches forget it. "
			"No other cluster or VRRP router on the same segment may use the number, nor a resource that may run on another node. "
			"Sets arp_ignore=1 and arp_announce=2 on the interface.",
	},
	{
		.name = "check_link_status",
		.str = &vip.given.link,
		.fallback = "fail",
		.reloadable = true,
		.summary =
			"What monitor reports when the interface has no carrier: fail, degrade or ignore.",
		.text = "With fail, the default, the monitor fails if the interface is down or "
			"has no carrier, and reports the resource as degraded if only a member of "
			"a bond is affected. With degrade, the resource is degraded in both "
			"cases. A dead uplink below a bridge that keeps its carrier degrades the "
			"resource, and fails it only if the word fail is given or the caller does "
			"not know the degraded state. With ignore, "
			"nothing is checked. true and yes mean fail; false and no mean ignore.",
	},
	{
		.name = "kill_connections",
		.flag = &vip.kill_connections,
		.fallback = "true",
		.reloadable = true,
		.summary = "Close the connections of the address at a stop.",
		.text = "Unless this is false, a stop closes the TCP and UDP connections of this "
			"node that use the address, if the kernel can (SOCK_DESTROY), and deletes "
			"its tracked connections, so that peers notice at once. Listening sockets "
			"stay open.",
	},
	{
		.name = "handover",
		.ms = &vip.handover,
		.max = 86400000,
		.fallback = "60s",
		.reloadable = true,
		.summary = "How long open connections may continue after a planned move.",
		.text = "With the meta attribute allow-migrate=true, connections that are open "
			"when the cluster moves the address are forwarded by the new node to the "
			"old one, until they are closed or this time expires. With 0 the move "
			"closes them.",
	},
	{
		.name = "flush_routes",
		.flag = &vip.flush_routes,
		.fallback = "false",
		.reloadable = true,
		.summary = "Flush the kernel's routing cache at a stop.",
	},
	{
		.name = "mac",
		.str = &vip.given.mac,
		.fallback = "",
		.summary = "MAC address of a Cluster IP.",
		.text = "For a Cluster IP, which is a clone that shares one address between its "
			"instances: the multicast MAC address that all its nodes answer with. The "
			"default is derived from the address.",
	},
	{
		.name = "clusterip_hash_seed",
		.str = &vip.given.seed,
		.fallback = "",
		.summary = "Number that changes which node of a Cluster IP answers which client.",
		.text = "For a Cluster IP: a decimal or hexadecimal (0x) hash seed, which changes "
			"which node answers which client. The default is derived from the address.",
	},
	CLUSTER_IP(
		"clusterip_hash", "the client's address alone selects the node of a Cluster IP."),
	CLUSTER_IP("clusterip_mac_mangle",
		"all nodes of a Cluster IP always answer ARP with its MAC address."),
	CLUSTER_IP(
		"clusterip_firewall", "this agent configures nf_tables directly for a Cluster IP."),
	CLUSTER_IP("clusterip_table", "a Cluster IP has a table of its own."),
	CLUSTER_IP("clusterip_chain", "a Cluster IP has a table of its own."),
	{ 0 },
};

static const struct param *find_row(const char *name)
{
	return param_find(vip_params, name);
}

static void check_netmask(struct param_fault *fault)
{
	const char *netmask = vip.given.netmask;
	int length, r = prefix_parse_length(vip.ip.family, netmask, &length);

	if (r == 0 && length == 0)
		r = -ERANGE;
	if (r < 0)
		param_blame(fault, find_row("cidr_netmask"), netmask, "is not a prefix length");
	else if (vip.ip.length != PREFIX_NO_LENGTH && vip.ip.length != length)
		param_blame(fault, find_row("cidr_netmask"), netmask,
			"differs from the prefix length in ip");
	else
		vip.ip.length = length;
}

static void check_nic(struct param_fault *fault)
{
	const char *nic = vip.given.nic, *label = vip.given.label;
	const char *colon = strchr(nic, ':');
	size_t length = strcspn(nic, ":");

	vip.nic[0] = '\0';
	snprintf(vip.label, sizeof(vip.label), "%s", colon ? colon + 1 : label);
	if (*nic && (length == 0 || length >= sizeof(vip.nic) || strpbrk(nic, "/ ")))
		param_blame(fault, find_row("nic"), nic, "cannot be a link's name");
	else
		snprintf(vip.nic, sizeof(vip.nic), "%.*s", (int)length, nic);
	if (strlen(colon ? colon + 1 : label) + 3 > IF_NAMESIZE)
		param_blame(fault, find_row(colon ? "nic" : "iflabel"), colon ? nic : label,
			"is too long: link, colon and label have at most 15 characters");
	else if (strpbrk(vip.label, "/: "))
		param_blame(fault, find_row(colon ? "nic" : "iflabel"), colon ? nic : label,
			"cannot be a label");
}

/* Parses a broadcast address; vip_choice.c handles + and -, for which it knows the length. */
static void check_broadcast(struct param_fault *fault)
{
	const char *broadcast = vip.given.broadcast;
	struct prefix address;

	memset(vip.broadcast, 0, sizeof(vip.broadcast));
	if (*broadcast == '\0' || strcmp(broadcast, "+") == 0 || strcmp(broadcast, "-") == 0)
		return;
	if (prefix_parse(broadcast, &address) < 0 || address.family != AF_INET ||
		address.length != PREFIX_NO_LENGTH || vip.ip.family != AF_INET)
		param_blame(fault, find_row("broadcast"), broadcast, "is not a broadcast address");
	else
		memcpy(vip.broadcast, address.bytes, sizeof(vip.broadcast));
}

static void check_protocol(struct param_fault *fault)
{
	const char *protocol = vip.given.protocol;

	vip.protocol = *protocol ? route_protocol(protocol) : 0;
	if (vip.protocol < 0)
		param_blame(fault, find_row("proto"), protocol, "is not a routing protocol");
}

/* Parses a boolean that may be empty, as IPaddr2's default is. */
static void check_background(struct param_fault *fault)
{
	const char *text = vip.given.arp_bg;

	vip.arp_bg = true;
	if (*text && value_bool(text, &vip.arp_bg) < 0)
		param_blame(fault, find_row("arp_bg"), text, "is neither true nor false");
}

/* Parses check_link_status, which in IPaddr2 is a boolean. */
static void check_link_status(struct param_fault *fault)
{
	static const char *const words[] = {
		[VIP_LINK_FAIL] = "fail",
		[VIP_LINK_DEGRADE] = "degrade",
		[VIP_LINK_IGNORE] = "ignore",
	};
	const char *text = vip.given.link;
	bool checked = true;

	for (size_t i = 0; i < ARRAY_SIZE(words); i++) {
		vip.link = (enum vip_link)i;
		if (strcasecmp(text, words[i]) == 0)
			return;
	}
	if (value_bool(text, &checked) < 0)
		param_blame(fault, find_row("check_link_status"), text,
			"is none of fail, degrade, ignore");
	vip.link = checked ? VIP_LINK_FAIL : VIP_LINK_IGNORE;
}

static void check_preferred(struct param_fault *fault)
{
	const char *preferred = vip.given.preferred;
	long seconds;

	vip.preferred = ADDRESS_FOREVER;
	if (strcmp(preferred, "forever") == 0)
		return;
	if (value_integer(preferred, &seconds) < 0 || seconds < 0 || seconds >= ADDRESS_FOREVER)
		param_blame(fault, find_row("preferred_lft"), preferred,
			"is neither a number of seconds nor forever");
	else
		vip.preferred = (uint32_t)seconds;
}

static void check_targets(struct param_fault *fault)
{
	const char *targets = vip.given.targets;
	auto_free char *list = strdup(targets);
	char *rest = NULL;

	vip.target_count = 0;
	for (char *word = strtok_r(list, " ,", &rest); word; word = strtok_r(NULL, " ,", &rest)) {
		struct prefix target = { .length = PREFIX_NO_LENGTH };

		if (vip.target_count == ANNOUNCER_TARGETS) {
			param_blame(fault, find_row("arp_targets"), targets, "has more than eight");
			return;
		}
		if (strcmp(word, "gateway") != 0 &&
			(prefix_parse(word, &target) < 0 || target.family != vip.ip.family ||
				target.length != PREFIX_NO_LENGTH ||
				prefix_same_address(&target, &vip.ip))) {
			param_blame(fault, find_row("arp_targets"), word,
				"is neither gateway nor another address of the family of ip");
			return;
		}
		vip.targets[vip.target_count++] = target;
	}
}

/* A meta attribute of the clone, which the cluster passes like a parameter. */
static long read_meta(const char *name, long otherwise)
{
	char variable[64];

	snprintf(variable, sizeof(variable), "OCF_RESKEY_CRM_meta_%s", name);
	return value_environment(variable, otherwise);
}

/* Adds a clone instance's number to the last four bytes; false if that is more than they hold. */
static bool add_to_address(struct prefix *prefix, long number)
{
	uint8_t *bytes = prefix->bytes + prefix_size(prefix->family);
	unsigned long rest = (unsigned long)number;

	for (int i = 1; i <= 4; i++) {
		rest += bytes[-i];
		bytes[-i] = (uint8_t)rest;
		rest >>= 8;
	}
	return number >= 0 && rest == 0;
}

/* Parses the MAC address and the number of a Cluster IP, or makes them of the address. */
static void check_cluster_ip(struct param_fault *fault)
{
	static const uint8_t start[] = { 0x03, 0x72 }; /* of a group, and local to this network */
	const char *mac = vip.given.mac, *seed = vip.given.seed;
	const uint8_t *end = vip.ip.bytes + prefix_size(vip.ip.family) - 4;
	unsigned long long number = 0;
	int used = 0, count;
	char *rest = NULL;

	memcpy(vip.mac, start, sizeof(start));
	memcpy(vip.mac + sizeof(start), end, 4);
	memcpy(&vip.seed, end, sizeof(vip.seed));
	vip.seed = ntohl(vip.seed);
	if (!vip.shared)
		return;
	if (*seed)
		number = strtoull(seed, &rest, 0);
	if (*seed && (!isdigit((unsigned char)*seed) || *rest || number > UINT32_MAX))
		param_blame(fault, find_row("clusterip_hash_seed"), seed, "is not a 32-bit number");
	else if (*seed)
		vip.seed = (uint32_t)number;
	if (!*mac)
		return;
	count = sscanf(mac, "%2hhx%*1[:-]%2hhx%*1[:-]%2hhx%*1[:-]%2hhx%*1[:-]%2hhx%*1[:-]%2hhx%n",
		vip.mac, vip.mac + 1, vip.mac + 2, vip.mac + 3, vip.mac + 4, vip.mac + 5, &used);
	if (count != 6 || mac[used] || !(vip.mac[0] & 1))
		param_blame(fault, find_row("mac"), mac, "is not a multicast MAC address");
}

/* Reads what the clone is that this instance belongs to, if it does. */
static void read_clone(void)
{
	const char *unique = getenv("OCF_RESKEY_CRM_meta_globally_unique");

	vip.part = (uint32_t)read_meta("clone", 0);
	vip.parts = (uint32_t)read_meta("clone_max", 1);
	vip.shared = read_meta("clone_max", 1) > 1 && !vip.unique_clone;
	vip.globally_unique = false;
	if (unique)
		value_bool(unique, &vip.globally_unique);
}

static void check_clone(struct param_fault *fault)
{
	if (vip.lvs && vip.shared)
		param_blame_conflict(fault, find_row("lvs_support"), NULL, "a clone");
	check_cluster_ip(fault);
	if (!vip.unique_clone)
		return;
	if (vip.virtual_mac)
		param_blame_conflict(fault, find_row("unique_clone_address"), NULL,
			"virtual_mac: its instances would have one MAC");
	if (!vip.globally_unique)
		param_blame(fault, find_row("unique_clone_address"), NULL,
			"needs a clone with globally-unique=true");
	if (!add_to_address(&vip.ip, read_meta("clone", 0)))
		param_blame(fault, find_row("unique_clone_address"), NULL,
			"leads beyond the last address");
}

static void check_family(struct param_fault *fault)
{
	char text[PREFIX_TEXT_MAX];
	const char *unusable = prefix_unusable(&vip.ip);

	if (unusable && !fault->code) {
		param_blame(fault, find_row("ip"), prefix_format(&vip.ip, text), "%s", unusable);
		snprintf(
			fault->hint, sizeof(fault->hint), "give an unused address of your network");
	}
	if (prefix_link_local(&vip.ip) && !vip.nic[0])
		param_blame(fault, find_row("nic"), NULL,
			"is missing: every link has a network of link-local addresses");
	if (vip.lvs && strcmp(vip.nic, "lo") == 0)
		param_blame_conflict(fault, find_row("lvs_support"), NULL, "nic=lo");
	if (vip.lvs && vip.ip.family == AF_INET6)
		param_blame(fault, find_row("lvs_support"), NULL,
			"is for IPv4 (for IPv6 there is lvs_ipv6_addrlabel)");
	vip.addrlabel &= vip.ip.family == AF_INET6;
	vip.link_given = param_given(find_row("check_link_status")) &&
			 strcasecmp(vip.given.link, "fail") == 0;
	vip.addrlabel_given = param_given(find_row("lvs_ipv6_addrlabel"));
}

/* True for lo, also with a label: lo:web. */
static bool is_lo(const char *nic)
{
	return strncmp(nic, "lo", 2) == 0 && (nic[2] == '\0' || nic[2] == ':');
}

void vip_sort_haresources(void)
{
	const char *lvs = param_given(find_row("lvs_support"));
	struct prefix address;

	if (*vip.given.netmask && !isdigit((unsigned char)*vip.given.netmask)) {
		if (*vip.given.nic)
			vip.given.broadcast = vip.given.nic;
		vip.given.nic = vip.given.netmask;
		vip.given.netmask = "";
	}
	if (prefix_parse(vip.given.nic, &address) == 0) {
		vip.given.broadcast = vip.given.nic;
		vip.given.nic = "";
	}
	if (!lvs)
		vip.lvs = vip.ip.family == AF_INET && !prefix_loopback(&vip.ip) &&
			  !is_lo(vip.given.nic);
}

void vip_check(struct param_fault *fault)
{
	if (strchr(vip.namespace, '/') || vip.namespace[0] == '.')
		param_blame(fault, find_row("network_namespace"), vip.namespace,
			"cannot be a namespace's name");
	check_nic(fault);
	check_broadcast(fault);
	check_preferred(fault);
	check_protocol(fault);
	check_background(fault);
	check_link_status(fault);
	read_clone();
	if (!vip.ip.family)
		return; /* its own row has reported that */
	if (*vip.given.netmask)
		check_netmask(fault);
	check_clone(fault);
	check_family(fault);
	check_targets(fault);
}
