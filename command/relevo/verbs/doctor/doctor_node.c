// SPDX-License-Identifier: GPL-2.0-or-later
/* doctor_node: checks this node's network, clock and daemons. */
#include "verbs/doctor/doctor_node.h"

#include "base/value.h"
#include "cli/common.h"
#include "cli/quote.h"
#include "cluster/constraints.h"
#include "cluster/node_status.h"
#include "cluster/old_connections.h"
#include "cluster/replica_state.h"
#include "cluster/votes.h"
#include "guest/guest_parts.h"
#include "verbs/doctor/doctor_facts.h"
#include "verbs/doctor/doctor_findings.h"

/* The most that IP, UDP, knet and its encryption add to the data of a packet. */
#define HEADERS 200

/* The seconds by which a clock may be ahead without a finding. */
#define CLOCK_TOLERANCE 5

/* Characters that need no quoting in a command or a file name. */
#define PLAIN "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.-"

void check_address_link(struct doctor *doctor)
{
	for (doctor_each(link, doctor->facts, link, links)) {
		const char *name = shell_word(link->name);

		if (!link->problem)
			continue;
		doctor_find(doctor, "interface '%s' of address '%s' %s on '%s'", link->name,
			link->resource, link->problem, doctor->facts->node);
		if (!link->missing) {
			doctor_shell(doctor, "ip link set %s up", name);
		} else if (link->other) {
			doctor_advise(doctor,
				"'%s' has that network here; the command gives it the second name until "
				"the next boot",
				link->other);
			doctor_shell(doctor, "ip link property add dev %s altname %s", link->other,
				name);
		} else {
			doctor_advise(doctor, "create it, as on the other nodes");
		}
	}
}

/* Advises how to stop the link's network manager from removing the address. */
static void advise_keeping_address(struct doctor *doctor, const struct doctor_link *link)
{
	if (link->manager == MANAGER_NETWORKD) {
		const char *folder = shell_word(link->file);

		doctor_advise(doctor,
			"KeepConfiguration=static for the link, also where netplan has written '%s'. It "
			"counts from systemd-networkd's next start on",
			link->file);
		doctor_shell(doctor,
			"mkdir -p /etc/systemd/network/%s.d && printf '[Network]\\nKeepConfiguration=static\\n' "
			">/etc/systemd/network/%s.d/relevo.conf",
			folder, folder);
		return;
	}
	doctor_advise(doctor,
		"ignore-carrier=yes in a section [device] for the link (NetworkManager.conf); then: "
		"nmcli general reload");
	if (!link->name[strspn(link->name, PLAIN)])
		doctor_shell(doctor,
			"printf '[device-%s]\\nmatch-device=interface-name:%s\\nignore-carrier=yes\\n' "
			">/etc/NetworkManager/conf.d/relevo-%s.conf",
			link->name, link->name, link->name);
}

void check_address_removed(struct doctor *doctor)
{
	for (int i = 0; i < doctor->facts->links; i++) {
		const struct doctor_link *link = &doctor->facts->link[i];
		bool known = link->manager == MANAGER_NONE;

		for (int j = 0; j < i && !known; j++)
			known = strcmp(doctor->facts->link[j].name, link->name) == 0;
		if (known)
			continue;
		doctor_find(doctor, "%s removes address '%s' from '%s' on '%s'",
			link->manager == MANAGER_NETWORKD
				? "each start of systemd-networkd, as by an update,"
				: "NetworkManager, when the link has no carrier for some seconds,",
			link->resource, link->name, doctor->facts->node);
		advise_keeping_address(doctor, link);
	}
}

void check_address_left(struct doctor *doctor)
{
	cib_each_primitive (address, doctor->cib) {
		cib_each_node (node, doctor->cib) {
			const char *node_name = xml_get(node, "uname");
			long left = old_connections_count(doctor->facts->old_connections,
				doctor->cib, xml_get(address, "id"), node_name);

			if (left > 0) {
				doctor_find(doctor,
					"%ld connections to '%s' are still open on '%s'", left,
					xml_get(address, "id"), node_name);
				doctor_advise(doctor, "keep '%s' running until they are closed",
					node_name);
			} else if (left < 0) {
				doctor_find(doctor,
					"a move of '%s' has left state on '%s' that was never removed",
					xml_get(address, "id"), node_name);
				/* A refresh could restart the other resources in its group. */
				doctor_advise(doctor,
					"run this on '%s', where \"not running\" is a normal result",
					node_name);
				doctor_command(doctor, "crm_resource", "--force-check",
					"--resource", xml_get(address, "id"), NULL);
			}
		}
	}
}

/* The name of the node with corosync's number, which is its id in the CIB. */
static const char *node_name_by_id(const struct doctor *doctor, int number)
{
	cib_each_node (node, doctor->cib)
		if (atoi(xml_get(node, "id")) == number)
			return xml_get(node, "uname");
	return "";
}

void check_ring(struct doctor *doctor)
{
	status_each_node (node, doctor->monitor)
		for (doctor_each(path, doctor->facts, path, paths)) {
			if (!path->link.is_down || path->link.node != node.id || !node.online)
				continue;
			doctor_find(doctor, "corosync on '%s' does not reach '%s' by link %d",
				doctor->facts->node, node.name, path->link.number);
			doctor_advise(doctor,
				"look for the cable, the interface, or a firewall that closes UDP ports "
				"5405 and up; corosync-cfgtool -s shows all links");
		}
}

#define SMALLEST_MTU 576 /* of IPv4, which knet assumes for a new link */

void check_mtu(struct doctor *doctor)
{
	for (doctor_each(path, doctor->facts, path, paths)) {
		if (path->link.is_down || path->link.mtu + HEADERS >= path->own_mtu)
			continue;
		if (path->link.mtu < SMALLEST_MTU) /* knet has not measured the link yet */
			continue;
		doctor_find(doctor,
			"'%s' sends packets of up to %d bytes, and '%s' gets at most %d bytes of data in "
			"one (link %d)",
			doctor->facts->node, path->own_mtu,
			node_name_by_id(doctor, path->link.node), path->link.mtu,
			path->link.number);
		doctor_advise(doctor,
			"give all interfaces and switches between them one MTU; ip link shows it");
	}
}

void check_encryption(struct doctor *doctor)
{
	const xmlNode *node = xml_child(xml_child(cib_configuration(doctor->cib), "nodes"), "node");

	if (doctor->facts->encrypted != KNOWN_NO || !xml_next(node, "node"))
		return;
	doctor_find(doctor, "corosync on '%s' sends its messages unsigned and in clear text",
		doctor->facts->node);
	doctor_advise(doctor,
		"corosync-keygen on one node; copy its /etc/corosync/authkey to the others, and write "
		"'crypto_cipher: aes256' and 'crypto_hash: sha256' into 'totem' of each corosync.conf, "
		"whose transport is knet; then once");
	doctor_shell(doctor, "corosync-cfgtool -R");
}

void check_saved(struct doctor *doctor)
{
	if (doctor->facts->cib_is_saved != KNOWN_NO)
		return;
	doctor_find(doctor, "pacemaker on '%s' no longer saves the cluster's configuration",
		doctor->facts->node);
	doctor_advise(doctor, "free some space in /var/lib/pacemaker, then there");
	/* SIGPIPE makes it save the CIB again, from the next configuration change on. */
	doctor_shell(doctor, "pkill -PIPE -x pacemaker-based && sleep 1 && %s",
		"crm_attribute --name save --update now && crm_attribute --name save --delete");
}

/* The latest time that a node has written into its history, by its own clock. */
static long latest_result(const xmlNode *state)
{
	long latest = 0, time;

	xml_each (resource, xml_child(xml_child(state, "lrm"), "lrm_resources"), "lrm_resource")
		xml_each (result, resource, "lrm_rsc_op")
			if (value_integer(xml_get(result, "last-rc-change"), &time) == 0 &&
				time > latest)
				latest = time;
	return latest;
}

void check_clock(struct doctor *doctor)
{
	const xmlNode *state = xml_child(xml_child(doctor->cib, "status"), "node_state");

	if (doctor->facts->clock_is_set == KNOWN_NO) {
		doctor_find(doctor, "the clock of '%s' is not synchronised", doctor->facts->node);
		doctor_advise(doctor, "install chrony or systemd-timesyncd first");
		doctor_shell(doctor, "timedatectl set-ntp true");
	}
	for (; state && doctor->facts->node && !doctor->file;
		state = xml_next(state, "node_state")) {
		long ahead = latest_result(state) - (long)doctor->facts->now;

		if (ahead <= CLOCK_TOLERANCE)
			continue;
		doctor_find(doctor, "the clock of '%s' is at least %ld s ahead of that of '%s'",
			xml_get(state, "uname"), ahead, doctor->facts->node);
		doctor_advise(doctor, "on both nodes");
		doctor_shell(doctor, "timedatectl set-ntp true");
	}
}

/*
 * crm_mon shows "<3.15.1" for a node without the attribute #feature-set, which Pacemaker 3.0 can
 * lose in a restart. No node can be older than the DC, whose feature set is that of the CIB.
 */
static const char *read_feature_set(const struct doctor *doctor, const struct node_status *node)
{
	const char *version = node->feature_set;
	const char *least = xml_get(doctor->cib, "crm_feature_set");

	return *version == '<' && strverscmp(least, version + 1) >= 0 ? "" : version;
}

void check_versions(struct doctor *doctor)
{
	struct node_status first = status_next_node(doctor->monitor, NULL);
	const char *version = read_feature_set(doctor, &first);

	status_each_node (node, doctor->monitor) {
		const char *other = read_feature_set(doctor, &node);

		if (!*version || !*other || strcmp(version, other) == 0 || !node.online)
			continue;
		doctor_find(doctor,
			"pacemaker on '%s' and on '%s' is not the same version (feature set %s and %s)",
			first.name, node.name, version, other);
		doctor_advise(doctor, "update the older one");
	}
}

void check_ports(struct doctor *doctor)
{
	for (doctor_each(port, doctor->facts, port, ports)) {
		if (!port->error)
			continue;
		doctor_find(doctor, "'%s' does not answer '%s' on TCP port %d%s%s: %s", port->node,
			doctor->facts->node, port->port, port->address ? " of " : "",
			port->address ? port->address : "", strerror(port->error));
		if (port->port == MIGRATION_PORT_MIN)
			doctor_advise(doctor, "let TCP ports %d to %d through the firewall of '%s'",
				MIGRATION_PORT_MIN, MIGRATION_PORT_MAX, port->node);
		else
			doctor_advise(doctor, "let TCP port %d through the firewall of '%s'",
				port->port, port->node);
	}
}

void check_ringd(struct doctor *doctor)
{
	cib_each_of_agent (guest, doctor->cib, guest_agents)
		if (doctor->facts->ringd_runs == KNOWN_NO && replica_list_mirrors(guest).count &&
			constraints_allow(guest, doctor->facts->node)) {
			doctor_find(doctor, "ringd does not run on '%s'", doctor->facts->node);
			doctor_shell(doctor, "systemctl enable --now ringd");
			return;
		}
}

void check_device_vote(struct doctor *doctor)
{
	const struct votes *votes = &doctor->facts->votes;

	for (int i = 0; i < votes->count; i++) {
		const char *name = node_name_by_id(doctor, (int)votes->node[i].id);
		const char *quoted = shell_word(name);

		if (!votes_lacks_device(votes, votes->node[i].id))
			continue;
		doctor_find(doctor, "'%s' has no vote from the quorum device", name);
		doctor_advise(doctor,
			"check that corosync-qnetd runs, that its TCP port 5403 is open, and that corosync-qnetd-tool -l lists no other cluster under this one's name; if relevo-quorumd on one host logs 'keeping the extra vote', reboot the other host, and otherwise");
		doctor_shell(doctor, "ssh %s systemctl restart corosync-qdevice", quoted);
	}
}

/* Finds a SHUTDOWNCMD of NUT as the manual had it before release 0.22.1. */
void check_ups_command(struct doctor *doctor)
{
	const struct doctor_facts *facts = doctor->facts;

	if (!facts->ups_file)
		return;
	doctor_find(doctor, "SHUTDOWNCMD in %s runs relevo shutdown without %s", facts->ups_file,
		facts->ups_omissions);
	doctor_advise(doctor,
		"once all hosts have this release, use the line under \"Shut down from a UPS\" in docs/maintenance.md, and restart nut-monitor");
}
