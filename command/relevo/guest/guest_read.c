// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * guest_read: looks up a VM in the CIB. Then it queries each host that may run the VM for its
 * facts, the VM's definition, and the definitions of the other VMs.
 */
#include "guest/guest_read.h"

#include "cib/node_verdict.h"
#include "cli/common.h"
#include "cluster/allow_list.h"
#include "cluster/constraints.h"
#include "cluster/fitness.h"
#include "cluster/host_lookup.h"
#include "cluster/node_status.h"
#include "cluster/replica_state.h"
#include "cluster/resource_status.h"
#include "cluster/session.h"
#include "cluster/vm_lookup.h"
#include "guest/guest.h"
#include "guest/guest_groups.h"
#include "guest/guest_identity.h"
#include "guest/guest_parts.h"
#include "guest/host_list.h"
#include "guest/hypervisor.h"
#include "guest/storage_users.h"
#include "guest/vm_definition.h"
#include "libvirt/virt_xml.h"
#include "remote/host_facts.h"
#include "remote/plan_cluster.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "remote/volume.h"

#define DEFAULT_FILE "/etc/relevo/%s.xml"
#define MODEL_MS     20000

/* VMs without failover are banned from all hosts but one, so they do not show the VM hosts. */
static bool knows_vm_hosts(const xmlNode *cib)
{
	cib_each_node (node, cib)
		if (cib_memory(node) >= 0)
			return true;
	cib_each_of_agent (primitive, cib, guest_agents)
		if (!allow_list_local_host(primitive))
			return true;
	return false;
}

/* In a cluster that has no VM host yet, any node but a director may become one. */
static struct words list_vm_hosts(const xmlNode *cib)
{
	struct words hosts = { 0 }, all = { 0 };

	cib_each_node (node, cib) {
		if (host_list_is_director(node))
			continue;
		words_add(&all, xml_get(node, "uname"));
		if (host_list_is_vm_host(node))
			words_add(&hosts, xml_get(node, "uname"));
	}
	return hosts.count && knows_vm_hosts(cib) ? hosts : all;
}

static void add_host(struct guest *guest, const char *name)
{
	guest->hosts[guest->count++] = name;
	guest->all = arena_printf("%s%s%s", guest->all, *guest->all ? " " : "", name);
}

/* Drops the hosts on which libvirt does not run, such as a quorum node. */
static void keep_hypervisors(struct guest *guest, const struct deadline *deadline)
{
	struct host_call calls[PLAN_HOSTS];
	int count = guest->count;

	for (int i = 0; i < count; i++)
		calls[i] = (struct host_call){ .host = guest->hosts[i],
			.commands = shell_command("relevo_probe_libvirt") };
	host_call_all(guest->self, calls, count, deadline);
	guest->count = 0;
	guest->all = "";
	for (int i = 0; i < count; i++)
		if (strcmp(arena_own(calls[i].text), "none\n") != 0)
			add_host(guest, calls[i].host);
}

/* Without --zone, a pool is that of this host's zone. A pair is taken as it is, even with a host
 * missing. */
static struct words list_candidates(const struct guest *guest, const struct guest_wish *wish)
{
	const xmlNode *cib = xmlDocGetRootElement(guest->cib);
	const xmlNode *like = wish->like && !wish->zone ? vm_lookup(cib, wish->like) : NULL;
	struct words all = like ? host_list_of(like) : list_vm_hosts(cib), in_zone = { 0 },
		     online = { 0 };
	const char *zone = wish->zone ? wish->zone : cib_zone(cib_node_by_name(cib, guest->self));

	for (int i = 0; i < all.count; i++)
		if ((!wish->zone && (like || all.count <= 2)) ||
			cib_is_in_zone(cib_node_by_name(cib, all.word[i]), zone))
			words_add(&in_zone, all.word[i]);
	for (int i = 0; i < in_zone.count; i++) {
		struct node_status node =
			status_find_node(monitor_status(guest->monitor), in_zone.word[i]);

		if ((node.online && !node.unclean) ||
			cib_memory(cib_node_by_name(cib, in_zone.word[i])) < 0)
			words_add(&online, in_zone.word[i]);
	}
	for (int i = 0; i < in_zone.count && online.count >= 2; i++)
		if (!words_contain(&online, in_zone.word[i]))
			cli_report(guest->name,
				"%s is left out, because it is not online (relevo join %s adds it to a pool later)",
				in_zone.word[i], in_zone.word[i]);
	return online.count >= 2 ? online : in_zone;
}

/* Chooses the listed hosts, or else those that may run this VM, or the candidates for a new one. */
static enum exit_code find_hosts(struct guest *guest, const struct guest_wish *wish)
{
	const xmlNode *cib = xmlDocGetRootElement(guest->cib);
	struct words chosen = { 0 };

	if (wish && wish->hosts) {
		struct words *names = words_split_list(wish->hosts);

		for (int i = 0; i < names->count; i++) {
			names->word[i] = host_require_in_cib(cib, names->word[i]);
			if (!names->word[i])
				return EXIT_REFUSED;
		}
		cib_each_node (node, cib)
			if (words_contain(names, xml_get(node, "uname")))
				words_add(&chosen, xml_get(node, "uname"));
	} else if (guest->primitive) {
		chosen = host_list_holders(guest->primitive);
	} else {
		chosen = wish ? list_candidates(guest, wish) : list_vm_hosts(cib);
	}
	if (plan_check_hosts(chosen.count) != EXIT_OK)
		return EXIT_REFUSED;
	for (int i = 0; i < chosen.count; i++)
		add_host(guest, chosen.word[i]);
	return EXIT_OK;
}

static void read_xml(struct guest *guest, int host)
{
	size_t size;
	const char *text = guest_host_definition(guest, host, &size), *why;
	struct domain_xml domain;

	if (domain_xml_parse(text, size, &domain, &why) < 0)
		return;
	guest->xml = arena_own_xml(xml_read(text, size));
	guest->text = arena_printf("%.*s", (int)size, text);
	guest->source = host;
	snprintf(guest->domain, sizeof(guest->domain), "%s", domain.name);
	snprintf(guest->uuid, sizeof(guest->uuid), "%s", domain.uuid);
}

enum definition_rank { RANK_RUNNING, RANK_ALLOWED, RANK_BANNED_FOR_NOW, RANK_BANNED };

/* A host may have missed changes while the VM was banned there and had no allow list. */
static enum definition_rank rank_definition(const struct guest *guest, const char *host)
{
	if (host_name_equal(host, guest->on))
		return RANK_RUNNING;
	if (guest->primitive && host_list_is_outdated(guest->primitive, host))
		return RANK_BANNED;
	if (!guest->primitive || !constraints_forbid(guest->primitive, host))
		return RANK_ALLOWED;
	return node_verdict_lasting(guest->primitive, host) == NODE_ALLOWED ? RANK_BANNED_FOR_NOW
									    : RANK_BANNED;
}

/* Takes the first definition of the best rank. */
static void read_definition(struct guest *guest)
{
	for (enum definition_rank rank = RANK_RUNNING; rank <= RANK_BANNED; rank++)
		for (int i = 0; i < guest->count && !guest->xml; i++)
			if (rank_definition(guest, guest->hosts[i]) == rank)
				read_xml(guest, i);
	if (!*guest->domain)
		snprintf(guest->domain, sizeof(guest->domain), "%s", guest->name);
}

struct commands guest_facts_command(const struct guest *guest, const char *domain)
{
	return shell_command(
		"relevo_guest_facts %s %s %s %s", guest->file, guest->uri, guest->name, domain);
}

/* The same, and the definitions of all VMs. */
static struct commands facts_command(const struct guest *guest, const char *domain)
{
	struct commands query = guest_facts_command(guest, domain);

	shell_append(&query, storage_users_query(xmlDocGetRootElement(guest->cib)));
	return query;
}

/*
 * VMs on other hosts may use the same storage. A host that does not answer is no reason to refuse,
 * because it may have nothing but the cluster software.
 */
static void query_other_hosts(struct guest *guest)
{
	const struct commands query = facts_command(guest, ""); /* their libvirt may hang */
	const struct words online =
		guest_list_online_hosts(xmlDocGetRootElement(guest->cib), guest->monitor);
	struct words others = { 0 };
	const struct host_call *calls;

	for (int i = 0; i < online.count; i++)
		if (guest_host_number(guest, online.word[i]) < 0)
			words_add(&others, online.word[i]);
	calls = host_ask_each(guest->self, &others, query, 20000);
	for (int i = 0; i < others.count; i++) {
		if (calls[i].status != 0)
			guest->unreachable = calls[i].host;
		guest->silence[guest->queried] = calls[i].status != 0 ? calls[i].why : NULL;
		guest->hosts[guest->queried] = calls[i].host;
		guest->reply[guest->queried++] = calls[i].text;
	}
}

enum exit_code guest_ask_hosts(const struct guest *guest, struct commands query, const char *ret[])
{
	struct host_call calls[PLAN_HOSTS] = { 0 };
	enum exit_code code = host_ask_all(calls, guest->self, guest->hosts, guest->count, query);

	for (int i = 0; i < guest->count; i++)
		ret[i] = arena_own(calls[i].text);
	return code;
}

static enum exit_code query_hosts(struct guest *guest, bool is_new)
{
	enum exit_code code =
		host_facts_read(guest->facts, guest->self, guest->hosts, guest->count);

	if (!guest->primitive)
		guest->uri = guest_hypervisor(guest)->uri;
	if (code == EXIT_OK)
		code = guest_ask_hosts(guest, facts_command(guest, guest->name), guest->reply);
	guest->queried = guest->count;
	if (code == EXIT_OK && !is_new && !guest_has_private_disks(guest))
		query_other_hosts(guest);
	return code;
}

/* Only the definition tells the name by which libvirt knows the VM. It is nearly always the same.
 */
static enum exit_code query_by_domain(struct guest *guest)
{
	enum exit_code code;

	if (!guest->primitive || strcmp(guest->domain, guest->name) == 0)
		return EXIT_OK;
	code = guest_ask_hosts(guest, facts_command(guest, guest->domain), guest->reply);
	guest->xml = NULL;
	if (code == EXIT_OK)
		read_definition(guest);
	return code;
}

/* Only its own host has the definition of a VM without failover, which --like needs. */
static enum exit_code fetch_model(struct guest *guest, const char *like)
{
	const xmlNode *model = vm_lookup(xmlDocGetRootElement(guest->cib), like);
	const char *host = allow_list_local_host(model), *file;
	auto_free char *text = NULL;
	char why[REASON_MAX];

	if (!host || host_name_equal(host, guest->hosts[0]))
		return EXIT_OK;
	file = cib_parameter(model, "config");
	text = host_run(guest->self, host, shell_command("cat %s", file), MODEL_MS, why);
	if (!text)
		return cli_error(0, "name another VM with --like",
			"cannot read the definition of '%s' on '%s': %s", like, host, why);
	guest->reply[0] = arena_printf("\1other %s\n%s%s", file, text, guest->reply[0]);
	return EXIT_OK;
}

/* All of the VM's hosts must be online, because a missing host would return with outdated parts. */
static enum exit_code check_nodes(const struct guest *guest)
{
	if (fitness_require_quorate_dc(xmlDocGetRootElement(guest->cib)) != EXIT_OK)
		return EXIT_REFUSED;
	status_each_node (node, monitor_status(guest->monitor))
		if (guest_host_number(guest, node.name) >= 0 && (!node.online || node.unclean))
			return cli_error(0,
				arena_printf(
					"try again when it is back, or after relevo leave %s if it is gone for good",
					node.name),
				"'%s' is missing: it would return with an outdated configuration of '%s'",
				node.name, guest->name);
	return EXIT_OK;
}

static void read_resource(struct guest *guest)
{
	guest->file = arena_printf(DEFAULT_FILE, guest->name);
	guest->uri =
		guest->primitive ? hypervisor_resource_uri(guest->primitive) : hypervisor_kvm.uri;
	if (guest->primitive && *hypervisor_resource_file(guest->primitive))
		guest->file = hypervisor_resource_file(guest->primitive);
	snprintf(guest->on, sizeof(guest->on), "%s",
		status_active_node(monitor_status(guest->monitor), guest->id));
}

static enum exit_code read_cluster(struct guest *guest)
{
	char why[REASON_MAX];
	const xmlNode *cib;

	if (!session_read(&guest->cib, &guest->monitor))
		return session_refuse();
	if (status_check_size(monitor_status(guest->monitor), why) < 0)
		return cli_error(0, NULL, "%s", why);
	guest->self = session_self();
	cib = xmlDocGetRootElement(guest->cib);
	guest->primitive = vm_lookup(cib, guest->name);
	guest->id = guest->primitive ? xml_get(guest->primitive, "id") : guest->name;
	if (vm_lookup_check_unique(cib, guest->name) != EXIT_OK)
		return EXIT_REFUSED;
	read_resource(guest);
	return EXIT_OK;
}

static enum exit_code check_zone(const struct guest *guest, const char *zone)
{
	struct words zones = { 0 };
	char list[NAME_LIST_MAX] = "";

	cib_each_node (node, xmlDocGetRootElement(guest->cib)) {
		if (cib_is_in_zone(node, zone))
			return EXIT_OK;
		if (!*cib_zone(node) || words_contain(&zones, cib_zone(node)))
			continue;
		words_add(&zones, cib_zone(node));
		name_list_add(list, "it has ", cib_zone(node));
	}
	return cli_error(0, *list ? list : "relevo join HOST --zone=ZONE puts a host into a zone",
		"the cluster has no zone '%s'", zone);
}

static enum exit_code begin_guest(struct guest *ret, const char *name)
{
	*ret = (struct guest){ .name = name, .all = "", .users = arena_alloc(sizeof(*ret->users)) };
	guest_groups_forget();
	/* The name becomes part of paths and XPath expressions. */
	if (!*name || strpbrk(name, "/ \t\r\n'\"\\$`;&|<>()[]{}*?#~!") || *name == '-' ||
		*name == '.' || strlen(name) > 200)
		return cli_error(0, "use the name of its cluster resource",
			"'%s' cannot be a guest's name", name);
	return EXIT_OK;
}

enum exit_code guest_locate(struct guest *ret, const char *name)
{
	enum exit_code code = begin_guest(ret, name);

	return code == EXIT_OK ? read_cluster(ret) : code;
}

enum exit_code guest_read_definitions(
	struct guest *ret, const char *self, xmlDoc *cib, xmlDoc *monitor, const xmlNode *primitive)
{
	enum exit_code code = begin_guest(ret, xml_get(primitive, "id"));

	ret->self = self;
	ret->cib = cib;
	ret->monitor = monitor;
	ret->primitive = primitive;
	ret->id = ret->name;
	read_resource(ret);
	if (code == EXIT_OK)
		code = find_hosts(ret, NULL);
	if (code == EXIT_OK)
		code = check_nodes(ret);
	if (code == EXIT_OK)
		code = guest_ask_hosts(
			ret, shell_command("relevo_own_definition %s", ret->file), ret->reply);
	ret->queried = ret->count;
	if (code == EXIT_OK)
		read_definition(ret);
	return code;
}

bool guest_is_local(const struct guest *guest)
{
	return guest->count == 1 && (!guest->primitive || allow_list_local_host(guest->primitive));
}

/* Its host cannot tell whether an image is private: the directory may be exported by now. */
static bool has_disk_outside(const struct guest *guest, const char *group)
{
	size_t size;
	const char *text = guest_host_definition(guest, 0, &size);
	const struct vm_definition *definition = vm_definition_read(text, size, guest->id);
	struct volume_id volume;

	vm_each_disk (disk, definition ? definition->domain : NULL)
		if (!disk.is_read_only &&
			(!volume_parse(disk.path, &volume) || strcmp(volume.group, group) != 0))
			return true;
	return false;
}

bool guest_has_private_disks(const struct guest *guest)
{
	const char *group = guest_resource_group(guest->primitive);

	return *group && guest_is_local(guest) && !has_disk_outside(guest, group) &&
	       !guest_find_group_sharer(guest, guest->facts, group);
}

/* True if a VM was made for several hosts, even if the others have left the cluster since. */
static bool has_vm_with_failover(const xmlNode *cib)
{
	cib_each_of_agent (vm, cib, guest_agents)
		if (replica_list_mirrors(vm).count || allow_list_is_pool(allow_list_find(vm)))
			return true;
	return false;
}

/*
 * True if one host is what the user has asked for, or all that the cluster can have. A second host
 * that is off, in another zone, not set up for VMs or not yet replaced must not cost a VM its
 * failover. Nor must an empty variable in --hosts=$A,$B.
 */
static bool wants_one_host(const struct guest *guest, const struct guest_wish *wish)
{
	const xmlNode *cib = xmlDocGetRootElement(guest->cib);
	int others = 0;

	if (guest->primitive)
		return guest_is_local(guest);
	if (wish->hosts)
		return !strpbrk(wish->hosts, ", ");
	if (wish->like && !wish->zone && allow_list_local_host(vm_lookup(cib, wish->like)))
		return true;
	cib_each_node (node, cib)
		others += !host_list_is_director(node) &&
			  guest_host_number(guest, xml_get(node, "uname")) < 0;
	return !others && !has_vm_with_failover(cib);
}

static enum exit_code check_host_count(const struct guest *guest, const struct guest_wish *wish)
{
	const char *hint = wish->zone ? "relevo join HOST --zone=ZONE puts a host into a zone"
				      : "name two cluster nodes, such as --hosts=a,b, or a --zone";

	if (guest->count > 1 || (guest->count == 1 && wants_one_host(guest, wish)))
		return EXIT_OK;
	if (guest->count == 1 && !wish->hosts)
		hint = arena_printf(
			"%s; --hosts=%s creates it without failover", hint, guest->hosts[0]);
	return cli_error(0, hint, "'%s' needs two hosts, and not %d", guest->name, guest->count);
}

/*
 * A VM has no allow list after an interrupted relevo add, or if its resource was deleted. On a host
 * that has nothing of it, the volumes and files that have the same paths are not its own. A VM that
 * was complete, or is on several hosts, may have users there, though.
 */
static void narrow_to_leftovers(struct guest *guest)
{
	bool was_complete = !guest_is_unfinished(guest);
	struct words hosts = { 0 };

	if (guest->primitive || !guest->xml || guest->mirrors)
		return;
	for (int i = 0; i < guest->count; i++)
		if (*reply_text(guest->reply[i], "file") || guest_find_tagged(guest, i, "") ||
			(was_complete && strchr(reply_text(guest->reply[i], "running"), '<')))
			words_add(&hosts, guest->hosts[i]);
	if (!hosts.count || hosts.count == guest->count)
		return;
	guest_keep_hosts(guest, &hosts);
	if (was_complete || hosts.count > 1)
		query_other_hosts(guest);
}

/* A cluster may have both KVM and Xen hosts. With fewer than two left, relevo add says why. */
static void keep_same_hypervisor(struct guest *guest)
{
	struct words hosts = hypervisor_list_hosts(guest);

	if (hosts.count >= 2 && hosts.count < guest->count)
		guest_keep_hosts(guest, &hosts);
}

static void drop_offline_hosts(struct guest *guest)
{
	int count = guest->count;

	guest->count = 0;
	guest->all = "";
	for (int i = 0; i < count; i++) {
		struct node_status node =
			status_find_node(monitor_status(guest->monitor), guest->hosts[i]);

		if (node.online || node.unclean)
			add_host(guest, guest->hosts[i]);
		else
			guest->missing = guest->hosts[i];
	}
	if (!guest->count && count) /* check_nodes() refuses it */
		add_host(guest, guest->missing);
}

static enum exit_code read_guest(
	struct guest *ret, const char *name, const struct guest_wish *wish, bool needs_all)
{
	const char *hosts = wish ? wish->hosts : NULL;
	bool is_new = wish;
	enum exit_code code = begin_guest(ret, name);

	if (code == EXIT_OK)
		code = plan_refuse_saved_cib();
	if (code == EXIT_OK)
		code = read_cluster(ret);
	if (code == EXIT_OK && is_new && !hosts && wish->zone)
		code = check_zone(ret, wish->zone);
	if (code == EXIT_OK)
		code = find_hosts(ret, wish);
	if (code == EXIT_OK && !needs_all && ret->primitive)
		drop_offline_hosts(ret);
	if (code == EXIT_OK)
		code = check_nodes(ret);
	if (code == EXIT_OK && is_new && !hosts && ret->count > 2)
		keep_hypervisors(ret, session_deadline());
	if (code == EXIT_OK && is_new)
		code = check_host_count(ret, wish);
	if (code == EXIT_OK)
		code = query_hosts(ret, is_new);
	if (code == EXIT_OK && is_new && wish->like)
		code = fetch_model(ret, wish->like);
	if (code != EXIT_OK)
		return code;
	read_definition(ret);
	code = query_by_domain(ret);
	if (code != EXIT_OK)
		return code;
	guest_find_parts(ret);
	if (is_new && !hosts && !ret->primitive)
		keep_same_hypervisor(ret);
	if (!is_new)
		narrow_to_leftovers(ret);
	if (ret->too_large)
		return cli_error(0, NULL,
			"'%s' has more than the %d disks, %d DRBD resources or %d replicas that relevo handles",
			name, GUEST_DISKS, GUEST_MIRRORS, GUEST_REPLICAS);
	return EXIT_OK;
}

enum exit_code guest_read(struct guest *ret, const char *name)
{
	return read_guest(ret, name, NULL, true);
}

enum exit_code guest_read_online(struct guest *ret, const char *name)
{
	return read_guest(ret, name, NULL, false);
}

enum exit_code guest_read_new(struct guest *ret, const char *name, const struct guest_wish *wish)
{
	return read_guest(ret, name, wish, true);
}

void guest_keep_hosts(struct guest *guest, const struct words *hosts)
{
	int count = guest->count;

	guest->count = 0;
	guest->all = "";
	for (int i = 0; i < count; i++) {
		if (!words_contain(hosts, guest->hosts[i]))
			continue;
		guest->facts[guest->count] = guest->facts[i];
		guest->reply[guest->count] = guest->reply[i];
		add_host(guest, guest->hosts[i]);
	}
	guest->queried = guest->count;
	guest->users = arena_alloc(sizeof(*guest->users));
	guest_groups_forget();
	guest->text = NULL;
	guest->xml = NULL;
	*guest->domain = *guest->uuid = '\0';
	memset(guest->disk, 0, sizeof(guest->disk));
	guest->source = guest->disks = guest->mirrors = guest->replicas = 0;
	read_definition(guest);
	guest_find_parts(guest);
}
