// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * doctor_links: the network of this node: the interfaces of virtual IPs, and corosync's paths
 * to the other nodes. It asks the kernel by netlink, and reads what systemd-networkd and
 * NetworkManager have written of a link below /run, and their configuration.
 */
#include "verbs/doctor/doctor_links.h"

#include <glob.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include "base/file.h"
#include "base/value.h"
#include "cli/common.h"
#include "cluster/constraints.h"
#include "health/corosync_links.h"
#include "net/address.h"
#include "net/link.h"
#include "net/netlink.h"
#include "net/prefix.h"
#include "net/route.h"
#include "verbs/doctor/doctor_facts.h"
#include "verbs/doctor/doctor_findings.h"

#define FILE_MAX  (1 << 20)
#define SYSTEMD   "{/etc,/run,/usr/local/lib,/usr/lib,/lib}/systemd/"
#define FILES_OF  "/run/systemd/netif/links/%d"
#define DEVICE_OF "/run/NetworkManager/devices/%d"
#define MANAGER   "{/etc,/run,/usr/lib}/NetworkManager/{NetworkManager.conf,conf.d/*.conf}"

/* The last value of a setting in the INI sections with this prefix, or NULL. */
static const char *read_setting(const char *path, const char *section, const char *name)
{
	size_t size, length = strlen(name);
	auto_free char *text = file_text(path, FILE_MAX, &size);
	char *rest = text ? text + value_byte_order_mark(text, size) : NULL;
	const char *value = NULL;
	bool inside = !*section;

	for (const char *line; (line = strsep(&rest, "\r\n"));) {
		const char *at = line + strspn(line, " \t");

		if (*at == '[')
			inside = strncmp(at + 1, section, strlen(section)) == 0;
		if (!inside || strncmp(at, name, length) != 0)
			continue;
		at += length + strspn(at + length, " \t");
		if (*at != '=')
			continue;
		at += 1 + strspn(at + 1, " \t\"");
		value = arena_printf("%.*s", (int)strcspn(at, " \t\""), at);
	}
	return value;
}

/* The same for several files. The file whose name sorts last wins, in whichever directory. */
static const char *read_settings(const char *pattern, const char *section, const char *name)
{
	const char *last = "", *value = NULL;
	glob_t files;

	if (glob(pattern, GLOB_BRACE, NULL, &files) != 0)
		return NULL;
	for (size_t i = 0; i < files.gl_pathc; i++) {
		const char *base = strrchr(files.gl_pathv[i], '/') + 1;
		const char *found = read_setting(files.gl_pathv[i], section, name);

		if (found && strcmp(base, last) > 0) {
			value = found;
			last = base;
		}
	}
	globfree(&files);
	return value;
}

/* True if networkd leaves addresses of others alone on a link with this .network file. */
static bool networkd_keeps(const char *path)
{
	const char *pattern = arena_printf(SYSTEMD "network/%s.d/*.conf", strrchr(path, '/') + 1);
	const char *value = read_settings(pattern, "Network]", "KeepConfiguration");
	bool keeps = false;

	if (!value)
		value = read_setting(path, "Network]", "KeepConfiguration");
	if (!value)
		value = read_settings(
			SYSTEMD "networkd.conf{,.d/*.conf}", "Network]", "KeepConfiguration");
	if (!value) /* its older name */
		value = read_settings(pattern, "DHCP", "CriticalConnection");
	if (!value)
		value = read_setting(path, "DHCP", "CriticalConnection");
	return value && (strcmp(value, "static") == 0 || (value_bool(value, &keeps) == 0 && keeps));
}

/* True if NetworkManager leaves a link's addresses alone while it has no carrier. */
static bool manager_keeps(const char *link)
{
	bool keeps = false;
	glob_t files;

	if (glob(MANAGER, GLOB_BRACE, NULL, &files) != 0)
		return false;
	for (size_t i = 0; i < files.gl_pathc && !keeps; i++) {
		const char *value = read_setting(files.gl_pathv[i], "", "ignore-carrier");
		const char *device = read_setting(files.gl_pathv[i], "device", "match-device");

		if (!value || (device && !strchr(device, '*') && !strstr(device, link)))
			continue;
		/* [main] has a list of devices, [device] a yes */
		if (value_bool(value, &keeps) < 0)
			keeps = strchr(value, '*') || strstr(value, link);
	}
	globfree(&files);
	return keeps;
}

/* Finds the network manager that would remove a foreign address from the link. */
static void find_manager(const struct link *link, struct doctor_link *ret)
{
	const char *file = read_setting(arena_printf(FILES_OF, link->index), "", "NETWORK_FILE");
	const char *managed =
		read_setting(arena_printf(DEVICE_OF, link->index), "device", "managed");

	if (file && *file == '/' && !networkd_keeps(file)) {
		ret->manager = MANAGER_NETWORKD;
		ret->file = strrchr(file, '/') + 1;
	}
	if (managed && strcmp(managed, "true") == 0 && !manager_keeps(link->name))
		ret->manager = MANAGER_NETWORK_MANAGER;
}

/* The interface that has the address's network, if there is one. */
static bool find_other(struct netlink *netlink, const char *ip, struct link *ret)
{
	struct prefix prefix;
	struct address address;

	return prefix_parse(ip, &prefix) == 0 &&
	       address_neighbour(netlink, &prefix, &address) == 1 &&
	       link_get(netlink, NULL, address.index, ret) == 0;
}

bool doctor_look_up_link(
	const char *nic, const char *ip, const struct deadline *deadline, struct doctor_link *ret)
{
	auto_netlink struct netlink netlink = { 0 };
	struct link link;
	int r;

	ret->name = arena_printf("%.*s", (int)strcspn(nic, ":"), nic);
	if (netlink_open(&netlink, 0, deadline) < 0)
		return false;
	if (!*ret->name) {
		if (!find_other(&netlink, ip, &link))
			return false;
		ret->name = arena_printf("%s", link.name);
		find_manager(&link, ret);
		return true;
	}
	r = link_get(&netlink, ret->name, 0, &link);
	if (r == -ENODEV) {
		ret->missing = true;
		ret->problem = "is missing";
		if (find_other(&netlink, ip, &link))
			ret->other = arena_printf("%s", link.name);
	} else if (r == 0) {
		ret->problem = link_problem(&link);
		find_manager(&link, ret);
	}
	return r == 0 || r == -ENODEV;
}

bool doctor_makes_link(const xmlNode *cib, const xmlNode *address)
{
	cib_each_of_agent (link, cib, link_agents)
		if (link != address && constraints_need(address, link))
			return true;
	return false;
}

/*
 * Pure: whether corosync signs and encrypts what it sends, by the count of such packets, or by its
 * transport in the configuration map: only knet can.
 */
static enum known doctor_is_encrypted(const char *stats, const char *map)
{
	static const char count[] = "stats.knet.handle.tx_crypt_packets (u64) = ";
	const char *at = strstr(stats, count);

	if (at)
		return at[strlen(count)] == '0' ? KNOWN_NO : KNOWN_YES;
	return strstr(map, "totem.transport (str) = udp") ? KNOWN_NO : KNOWN_NOT;
}

/* The MTU of this node's interface to an address; 0: not known. */
static int doctor_own_mtu(const struct prefix *address, const struct deadline *deadline)
{
	auto_netlink struct netlink netlink = { 0 };
	auto_close int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	struct ifreq request = { 0 };
	struct route route;

	if (fd < 0 || netlink_open(&netlink, 0, deadline) < 0 ||
		route_find(&netlink, address, &route) < 0 ||
		!if_indextoname((unsigned)route.index, request.ifr_name) ||
		ioctl(fd, SIOCGIFMTU, &request) < 0)
		return 0;
	return request.ifr_mtu;
}

void doctor_gather_paths(struct doctor_facts *facts, const struct deadline *deadline)
{
	struct corosync_links links;

	if (!corosync_links_read(deadline, &links) || !corosync_links_read_map(&links, deadline))
		return;
	facts->encrypted = doctor_is_encrypted(links.stats, links.map);
	for (int i = 0; i < links.count; i++) {
		const struct corosync_link *link = &links.each[i];
		struct doctor_path path = { .link = *link };
		struct prefix address;

		if (corosync_links_address(&links, link->node, link->number, &address))
			path.own_mtu = doctor_own_mtu(&address, deadline);
		arena_append(facts->path, facts->paths, path);
	}
}
