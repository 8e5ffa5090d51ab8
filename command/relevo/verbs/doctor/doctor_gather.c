// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * doctor_gather: collects this node's facts from its files, the kernel and the cluster's tools.
 * Each fact has its own share of the time, and stays unknown if that runs out.
 */
#include "verbs/doctor/doctor_gather.h"

#include <poll.h>
#include <sys/timex.h>
#include <sys/types.h>

#include "balancing/served.h"
#include "base/child.h"
#include "base/process.h"
#include "base/xml_index.h"
#include "cib/corosync_conf.h"
#include "cib/fence_devices.h"
#include "cli/common.h"
#include "cluster/constraints.h"
#include "cluster/fencing/pill_time.h"
#include "cluster/local_firmware.h"
#include "cluster/node_status.h"
#include "cluster/old_connections.h"
#include "cluster/votes.h"
#include "drbd/drbd.h"
#include "drbd/mirror_tools.h"
#include "fencing/sbd_config.h"
#include "guest/drbd/drbd_config.h"
#include "guest/guest_migrate.h"
#include "guest/hypervisor.h"
#include "net/stream.h"
#include "remote/host_facts.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "ring/ring_ask.h"
#include "verbs/doctor/doctor_certificates.h"
#include "verbs/doctor/doctor_facts.h"
#include "verbs/doctor/doctor_files.h"
#include "verbs/doctor/doctor_hypervisor.h"
#include "verbs/doctor/doctor_jobs.h"
#include "verbs/doctor/doctor_links.h"
#include "verbs/doctor/doctor_protection.h"
#include "verbs/doctor/doctor_qnetd.h"
#include "verbs/doctor/doctor_shared.h"
#include "verbs/doctor/doctor_storage.h"
#include "verbs/doctor/doctor_validate.h"

#define CONFIG_MAX (16 << 20)
#define SAVED_CIB  "/var/lib/pacemaker/cib/cib.xml"
/* The time in ms that Pacemaker may take to save a change, and the polling interval. */
#define SAVE_TIME     2000
#define SAVE_INTERVAL 100
#define PORT_TIMEOUT  2000
#define COPY_TIMEOUT  3000
#define SUM_LENGTH    64 /* of a SHA-256 digest in hexadecimal */

/* Notes a check that has timed out or could not run, unless `text` is NULL. */
static void add_failed_check(struct doctor_facts *facts, const char *text)
{
	if (!text)
		return;
	words_add(&facts->gaps, text);
	facts->failed_checks++;
}

/* The next primitive of these agents that this node may run. */
static const xmlNode *next_allowed_here(const struct doctor_facts *facts, const xmlNode *cib,
	const xmlNode *node, const char *const agents[])
{
	do
		node = cib_next_of_agent(cib, agents, node);
	while (node && !constraints_allow(node, facts->node));
	return node;
}

static void gather_firmware(struct doctor_facts *facts, const struct deadline *deadline)
{
	const xmlNode **resources = arena_alloc((size_t)facts->guests * sizeof(const xmlNode *));
	const unsigned char *found;
	bool is_complete = true;

	for (int i = 0; i < facts->guests; i++)
		resources[i] = facts->guest[i].primitive;
	found = local_firmware_find(resources, facts->guests, deadline);
	for (int i = 0; i < facts->guests; i++)
		if (found && found[i] != LOCAL_FIRMWARE_UNKNOWN)
			facts->guest[i].firmware = found[i];
		else
			is_complete = false;
	if (!is_complete)
		add_failed_check(
			facts, "the UEFI variables and TPMs of VMs: their files cannot be read");
}

static void gather_guests(
	struct doctor_facts *facts, const xmlNode *cib, const struct deadline *deadline)
{
	for (const xmlNode *node = NULL;
		(node = next_allowed_here(facts, cib, node, guest_agents));) {
		struct doctor_guest guest = { .primitive = node,
			.resource = xml_get(node, "id"),
			.file = hypervisor_resource_file(node) };
		int r;

		if (!*guest.file || doctor_find_unmounted(cib, node, guest.file))
			continue;
		r = doctor_read_guest(&guest, deadline);
		if (r < 0)
			words_add(&facts->gaps, guest.problem);
		else
			arena_append(facts->guest, facts->guests, guest);
		facts->failed_checks += r == -ETIMEDOUT;
	}
	gather_firmware(facts, deadline);
}

/* DRBD's configuration, in each file that a mirror names. */
static void gather_drbd(
	struct doctor_facts *facts, const xmlNode *cib, const struct deadline *deadline)
{
	struct host_call call = { .host = facts->node };
	struct words files = { 0 };

	for (const xmlNode *node = NULL;
		(node = next_allowed_here(facts, cib, node, mirror_agents));) {
		const struct doctor_mirror mirror = { .primitive = node,
			.name = cib_parameter(node, "drbd_resource"),
			.file = cib_parameter(node, "drbdconf") };

		arena_append(facts->mirror, facts->mirrors, mirror);
		words_add_once(&files, mirror.file);
	}
	if (!files.count)
		return;
	call.commands = shell_command("relevo_drbd_configs %p", &files);
	host_call_all(facts->node, &call, 1, deadline);
	if (call.status != 0)
		add_failed_check(facts, "DRBD's configuration: drbdadm timed out");
	for (struct reply_cursor part = { .rest = arena_own(call.text) }; reply_next(&part);)
		if (strcmp(part.name, "rejected") == 0) {
			facts->drbd_file = part.detail;
			facts->drbd_problem =
				arena_printf("%.*s", (int)strcspn(part.text, "\n"), part.text);
		}
	facts->drbd = host_read_drbd(call.text, facts->node);
	xml_freeze(facts->drbd);
	for (int i = 0; i < facts->mirrors; i++)
		facts->mirror[i].resource = drbd_config_find(facts->drbd, facts->mirror[i].name);
}

/* UUID_JUST_CREATED of DRBD 8.4; the lowest bit is the role. */
static bool has_no_generation(int minor, const struct deadline *deadline)
{
	const char *const argv[] = { "drbdsetup", "get-gi", arena_printf("%d", minor), NULL };
	struct child child = { .argv = argv };
	auto_free char *text = NULL;
	size_t size;

	return child_capture(&child, deadline, 4096, &text, &size) == 0 && !child.status &&
	       (strtoull(text, NULL, 16) | 1) == 5;
}

static bool is_new_replica(const struct drbd *drbd, const struct deadline *deadline)
{
	if (drbd->disk != DRBD_UPTODATE || drbd->peers != 1 ||
		strcmp(drbd->peer[0].name, "peer") != 0)
		return false;
	for (int i = 0; i < drbd->volumes; i++)
		if (has_no_generation(drbd->minors[i], deadline))
			return true;
	return false;
}

/* Finds the connections and the missing generation identifiers of this node's DRBD resources. */
static void gather_drbd_state(struct doctor_facts *facts, const struct deadline *deadline)
{
	for (int i = 0; i < facts->mirrors; i++) {
		struct doctor_mirror *known = &facts->mirror[i];
		struct mirror mirror = { .resource = known->name,
			.config = *known->file ? known->file : "/etc/drbd.conf" };

		if (!*mirror.resource || mirror_look(&mirror, true, deadline) != 1)
			continue;
		known->state = mirror.drbd;
		known->is_new = is_new_replica(&mirror.drbd, deadline);
	}
}

static void gather_quorum(struct doctor_facts *facts, const struct deadline *deadline)
{
	const char *text;
	size_t size;

	if (doctor_read_file(COROSYNC_CONF, deadline, CONFIG_MAX, &text, &size) < 0)
		return;
	facts->corosync_conf = text;
	facts->two_node =
		corosync_conf_number(text, "quorum.two_node", 0) == 1 ? KNOWN_YES : KNOWN_NO;
}

/*
 * True if the saved configuration is as new as the cluster's. Pacemaker counts each change; a
 * number that was only raised (cibadmin --bump) is not saved. cib-last-written is no help: in the
 * file it is the time of the writing.
 */
static bool is_up_to_date(const xmlNode *saved, const xmlNode *cib)
{
	long age = atol(xml_get(cib, "admin_epoch")) - atol(xml_get(saved, "admin_epoch"));

	return age < 0 ||
	       (age == 0 && atol(xml_get(saved, "epoch")) >= atol(xml_get(cib, "epoch"))) ||
	       xml_same(cib_configuration(saved), cib_configuration(cib));
}

static void gather_saved(
	struct doctor_facts *facts, const xmlNode *cib, const struct deadline *deadline)
{
	struct deadline writing = deadline_slice(deadline, SAVE_TIME);

	do {
		const char *text;
		size_t size;
		xmlDoc *saved;

		if (doctor_read_file(SAVED_CIB, deadline, CONFIG_MAX, &text, &size) < 0)
			return;
		saved = arena_own_xml(xml_read(text, size));
		facts->cib_is_saved = saved && is_up_to_date(xmlDocGetRootElement(saved), cib)
					      ? KNOWN_YES
					      : KNOWN_NO;
	} while (facts->cib_is_saved == KNOWN_NO && deadline_left(&writing) > 0 &&
		 poll(NULL, 0, SAVE_INTERVAL) == 0);
}

static void gather_clock(struct doctor_facts *facts)
{
	struct timex clock = { 0 };

	if (adjtimex(&clock) >= 0)
		facts->clock_is_set = clock.status & STA_UNSYNC ? KNOWN_NO : KNOWN_YES;
	facts->now = time(NULL);
}

static void gather_ringd(struct doctor_facts *facts, const struct deadline *deadline)
{
	char why[256];
	auto_free char *answer =
		ring_ask("show", "", deadline_within_part(deadline, 4), why, sizeof(why));

	if (answer)
		facts->ringd_runs = KNOWN_YES;
	else if (errno == ENOENT || errno == ECONNREFUSED)
		facts->ringd_runs = KNOWN_NO;
}

/* `data` is the program's name. sbd's processes are called "sbd: inquisitor" and the like. */
static bool is_program(pid_t pid, const char *cmdline, size_t size, const void *data)
{
	const char *end = memchr(cmdline, '\0', size);
	const char *slash = end ? memrchr(cmdline, '/', strcspn(cmdline, ":")) : NULL;
	const char *name = slash ? slash + 1 : cmdline;

	(void)pid;
	return end && strcspn(name, ":") == strlen(data) && strncmp(name, data, strlen(data)) == 0;
}

static enum known find_program(const char *name)
{
	struct process process;
	int r = process_find(is_program, name, &process);

	if (r < 0)
		return KNOWN_NOT;
	return r ? KNOWN_YES : KNOWN_NO;
}

static void gather_sbd(
	struct doctor_facts *facts, const xmlNode *cib, const struct deadline *deadline)
{
	const char *const argv[] = { RELEVO_LIBEXEC "/watchdog-host", "device", NULL };
	struct child child = { .argv = argv };

	facts->watchdog = sbd_config_watchdog();
	facts->sbd_start_delay = sbd_config_start_delay();
	facts->sbd_runs = find_program("sbd");
	if (!fence_runs_watchdog(cib, facts->node))
		return;
	sbd_config_node(facts->sbd_node, sizeof(facts->sbd_node));
	facts->sbd_lacks_watchdog = sbd_config_lacks_watchdog();
	facts->quorumd_runs = find_program("relevo-quorumd");
	facts->tiebreak_runs = find_program("relevo-tiebreak");
	if (child_run(&child, deadline) == 0 && child.status == 0)
		facts->has_softdog =
			strncmp(child.output, "softdog", 7) == 0 ? KNOWN_YES : KNOWN_NO;
}

/* A file of Network UPS Tools (NUT) that this user may not read counts as none. */
static void gather_ups(struct doctor_facts *facts, const struct deadline *deadline)
{
	/* Debian has the first, and the RPM distributions the second. */
	static const char *const files[] = { "/etc/nut/upsmon.conf", "/etc/ups/upsmon.conf", NULL };
	const char *const *file = files;
	auto_free char *reply = NULL;

	while (*file && access(*file, R_OK) != 0)
		file++;
	if (!*file)
		return;
	reply = host_run(facts->node, facts->node,
		shell_command("relevo_find_ups_omissions %s", *file), deadline_left(deadline),
		NULL);
	if (!reply) {
		add_failed_check(facts, "the UPS: upsmon.conf cannot be read");
	} else if (*reply) {
		facts->ups_file = *file;
		facts->ups_omissions = words_join(words_split(reply), " and ");
	}
}

static void add_port(struct doctor_facts *facts, const char *node, const char *address, int port)
{
	for (int i = 0; i < facts->ports; i++)
		if (facts->port[i].port == port && strcmp(facts->port[i].node, node) == 0 &&
			!facts->port[i].address == !address)
			return;
	arena_append(facts->port, facts->ports,
		(struct doctor_port){ .node = node, .address = address, .port = port });
}

/*
 * Adds the ports that a live migration to a node needs. A migration with its own address, port or
 * URI is skipped, because the agent tests those before it migrates.
 */
static void add_ports(struct doctor_facts *facts, const xmlNode *guest, const char *node)
{
	const char *const own[] = { "node_ip_attribute", "migration_network_suffix", "remoteuri",
		"migrateuri", "migrateport", "migrate_options", "migration_uri" };
	struct migrate_uri_parts parts = {
		.hypervisor = hypervisor_resource_uri(guest),
		.target = node,
		.transport = cib_parameter(guest, "migration_transport"),
	};
	const char *address = cib_option(cib_node_by_name(xmlDocGetRootElement(guest->doc), node),
		"instance_attributes", cib_parameter(guest, "migration_address_attribute"));
	char uri[MIGRATE_URI_MAX];
	int port;

	for (size_t i = 0; i < ARRAY_SIZE(own); i++)
		if (*cib_parameter(guest, own[i]))
			return;
	if (migrate_uri_remote(&parts, uri, sizeof(uri)) < 0)
		return;
	port = migrate_uri_control_port(uri);
	if (port)
		add_port(facts, node, NULL, port);
	if (hypervisor_of_uri(parts.hypervisor) == &hypervisor_xen ||
		(strncmp(parts.hypervisor, "qemu", 4) == 0 && !migrate_has_place())) {
		add_port(facts, node, NULL,
			MIGRATION_PORT_MIN); /* also the fallback for the address */
		add_port(facts, node, address, MIGRATION_PORT_MIN);
	}
}

static bool is_online_peer(const struct doctor_facts *facts, const struct node_status *node)
{
	return node->online && node->is_member && !host_name_equal(node->name, facts->node);
}

struct port_probe {
	const struct doctor_port *ports;
	const struct deadline *deadline;
};

static void probe_port(const void *data, int number, void *result)
{
	const struct port_probe *probe = data;
	const struct doctor_port *port = &probe->ports[number];
	int r = reach_tcp(port->address ? port->address : port->node, port->port,
		deadline_within(probe->deadline, PORT_TIMEOUT));

	/* A name that does not resolve is not a firewall problem. */
	*(int *)result = r == -ENOENT ? 0 : -r;
}

static void gather_ports(struct doctor_facts *facts, const xmlNode *cib, const xmlNode *monitor,
	const struct deadline *deadline)
{
	const xmlNode *guest = NULL;
	const int *errors;

	while ((guest = next_allowed_here(facts, cib, guest, guest_agents)))
		status_each_node (node, monitor)
			if (cib_is_true(cib_meta(guest, "allow-migrate")) &&
				is_online_peer(facts, &node) && constraints_allow(guest, node.name))
				add_ports(facts, guest, node.name);
	errors = doctor_run_jobs(probe_port, &(struct port_probe){ facts->port, deadline },
		facts->ports, sizeof(*errors), deadline);
	for (int i = 0; i < facts->ports; i++)
		facts->port[i].error = errors[i];
}

/* The files of this node that must be the same on the other nodes of their resources. */
struct replicated_files {
	struct doctor_copy *file;
	int count;
};

static struct replicated_files list_replicated_files(
	const struct doctor_facts *facts, const xmlNode *cib)
{
	struct replicated_files list = { 0 };

	for (int i = 0; i < facts->guests; i++)
		arena_append(list.file, list.count,
			(struct doctor_copy){ .resource = facts->guest[i].resource,
				.file = facts->guest[i].file });
	served_each (service, cib)
		if (service.balancer && served_has_host(&service, facts->node))
			arena_append(list.file, list.count,
				(struct doctor_copy){ .resource = xml_get(service.balancer, "id"),
					.file = service.file,
					.service = service.name });
	return list;
}

/*
 * The checksum of a file in the output of sha256sum, "SUM  FILE", or NULL. The lines are in the
 * order of the files, so the search begins at `rest`, which it advances.
 */
static const char *find_sum(const char **rest, const char *file)
{
	const char *key = arena_printf("  %s\n", file), *found = strstr(*rest, key);

	if (!found || found - *rest < SUM_LENGTH)
		return NULL;
	*rest = found + strlen(key);
	return found - SUM_LENGTH;
}

/* Fetches the checksums from nodes that allow root to log in without a prompt. */
static const struct host_call *fetch_checksums(const struct doctor_facts *facts,
	const struct replicated_files *list, const struct words *hosts,
	const struct deadline *deadline)
{
	const struct host_call *calls;
	struct words files = { 0 };

	for (int i = 0; i < list->count; i++)
		words_add(&files, list->file[i].file);
	calls = host_ask_each(facts->node, hosts, shell_command("relevo_checksums %p", &files),
		deadline_left(deadline_within(deadline, COPY_TIMEOUT)));
	for (int i = 1; i < hosts->count; i++)
		ssh_disconnect(facts->node, hosts->word[i]);
	return calls;
}

/* With `there` the same as `here`, it finds the services' files that are missing on this node. */
static void compare_copies(struct doctor_facts *facts, const xmlNode *cib,
	const struct replicated_files *list, const struct host_call *here,
	const struct host_call *there)
{
	const char *local_lines = here->text, *remote_lines = there->text;

	for (int i = 0; i < list->count; i++) {
		struct doctor_copy copy = list->file[i];
		const char *local = find_sum(&local_lines, copy.file);
		const char *remote = find_sum(&remote_lines, copy.file);
		bool is_wrong = local ? !remote || memcmp(local, remote, SUM_LENGTH) != 0
				      : here == there && copy.service;

		if (!is_wrong ||
			!constraints_allow(cib_find_primitive(cib, copy.resource), there->host))
			continue;
		copy.node = there->host;
		copy.missing = !remote;
		arena_append(facts->copy, facts->copies, copy);
	}
}

static bool needs_files(const struct replicated_files *list, const xmlNode *cib, const char *node)
{
	for (int i = 0; i < list->count; i++)
		if (constraints_allow(cib_find_primitive(cib, list->file[i].resource), node))
			return true;
	return false;
}

/* The comparison needs root, and a login without a prompt. */
static void gather_copies(struct doctor_facts *facts, const xmlNode *cib, const xmlNode *monitor,
	const struct deadline *deadline)
{
	const struct host_call *calls;
	const struct replicated_files list = list_replicated_files(facts, cib);
	const char *what = facts->guests ? "the VM definitions" : "the files of the services";
	struct words hosts = *words_split(facts->node);

	if (geteuid() != 0 || !list.count)
		return;
	status_each_node (node, monitor) {
		if (!is_online_peer(facts, &node) || !needs_files(&list, cib, node.name))
			continue;
		if (hosts.count < PLAN_HOSTS)
			words_add(&hosts, node.name);
		else
			words_add(&facts->gaps, arena_printf("%s on '%s': run relevo doctor there",
							what, node.name));
	}
	if (hosts.count == 1 && list.count == facts->guests)
		return;
	calls = fetch_checksums(facts, &list, &hosts, deadline);
	if (calls[0].status == 0)
		compare_copies(facts, cib, &list, &calls[0], &calls[0]);
	for (int i = 1; i < hosts.count; i++)
		if (calls[0].status == 0 && calls[i].status == 0 &&
			doctor_compare_sectors(facts, calls[i].host, deadline) == 0)
			compare_copies(facts, cib, &list, &calls[0], &calls[i]);
		else
			words_add(
				&facts->gaps, arena_printf("%s on '%s': ssh fails, or is too slow",
						      what, calls[i].host));
}

static void gather_links(
	struct doctor_facts *facts, const xmlNode *cib, const struct deadline *deadline)
{
	const xmlNode *node = NULL;

	while ((node = next_allowed_here(facts, cib, node, address_agents))) {
		struct doctor_link link = { .resource = xml_get(node, "id") };
		const char *ip = cib_parameter(node, "ip");

		if (!*ip)
			ip = cib_parameter(node, "ipv6addr");
		if (!doctor_look_up_link(cib_parameter(node, "nic"), ip, deadline, &link) ||
			(link.missing && doctor_makes_link(cib, node)))
			continue;
		arena_append(facts->link, facts->links, link);
	}
}

void doctor_gather(struct doctor_facts *ret, const xmlNode *cib, const xmlNode *monitor,
	const char *node, const char *validation_obstacle, const struct deadline *deadline)
{
	struct deadline first_part = deadline_part(deadline, 2), files;

	*ret = (struct doctor_facts){ .node = node };
	gather_clock(ret);
	gather_links(ret, cib, &first_part);
	gather_quorum(ret, &first_part);
	gather_sbd(ret, cib, &first_part);
	ret->pill = pill_time_read(cib, &first_part);
	gather_ringd(ret, &first_part);
	gather_ups(ret, &first_part);
	if (next_allowed_here(ret, cib, NULL, guest_agents))
		add_failed_check(ret, doctor_gather_certificates(ret, &first_part));
	add_failed_check(ret, doctor_gather_service_certificates(ret, cib, &first_part));
	/* The definitions and the disks may be on a network file system that hangs. */
	files = deadline_part(&first_part, 2);
	gather_guests(ret, cib, &files);
	gather_drbd(ret, cib, &first_part);
	add_failed_check(ret, doctor_locate_disks(ret, cib, deadline_within_part(&first_part, 2)));
	if (validation_obstacle)
		words_add(&ret->gaps, validation_obstacle);
	else
		doctor_gather_agents(ret, cib, &first_part);
	if (!monitor)
		return;
	if (ret->corosync_conf && corosync_conf_has_qdevice(ret->corosync_conf) &&
		!votes_ask(&ret->votes, deadline_within_part(deadline, 4)))
		add_failed_check(ret, "the vote of the quorum device: Corosync does not answer");
	add_failed_check(ret, doctor_gather_storage(ret, cib, deadline_within_part(deadline, 4)));
	if (ret->guests && !doctor_gather_hypervisor(ret, deadline_within_part(deadline, 4)))
		add_failed_check(ret, "the hypervisor: xl does not answer");
	doctor_gather_health_timer(ret, cib, deadline_within_part(deadline, 4));
	gather_saved(ret, cib, &first_part);
	gather_drbd_state(ret, &first_part);
	doctor_gather_paths(ret, &first_part);
	gather_copies(ret, cib, monitor, deadline);
	gather_ports(ret, cib, monitor, deadline);
	doctor_gather_shared(ret, deadline);
	if (ret->corosync_conf && corosync_conf_has_qdevice(ret->corosync_conf))
		doctor_gather_qnetd(ret, monitor, deadline);
	ret->old_connections = old_connections_query(cib);
}
