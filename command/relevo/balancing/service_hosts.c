// SPDX-License-Identifier: GPL-2.0-or-later
/* service_hosts: a host's name is always spelled as in the CIB. */
#include "balancing/service_hosts.h"

#include <sys/socket.h>

#include "balancing/service_haproxy.h"
#include "base/state.h"
#include "cib/corosync_conf.h"
#include "cli/common.h"
#include "cluster/host_lookup.h"
#include "guest/host_list.h"
#include "net/prefix.h"
#include "remote/host_facts.h"
#include "remote/plan_cluster.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"

struct words service_present_hosts(const struct service *service)
{
	struct words hosts = { 0 };

	cib_each_node (node, service->cluster->cib)
		if (served_has_host(&service->present, xml_get(node, "uname")))
			words_add(&hosts, xml_get(node, "uname"));
	return hosts;
}

struct words service_select_nodes(const xmlNode *cib, const struct words *names)
{
	struct words hosts = { 0 };

	cib_each_node (node, cib)
		for (int i = 0; i < names->count; i++)
			if (host_name_equal(names->word[i], xml_get(node, "uname")))
				words_add_once(&hosts, xml_get(node, "uname"));
	return hosts;
}

/* In a cluster that has no VM host, any node may serve. */
static struct words list_candidates(const xmlNode *cib, const char *zone)
{
	struct words directors = { 0 }, vm_hosts = { 0 }, all = { 0 };
	bool has_vm_hosts = false;

	cib_each_node (node, cib) {
		has_vm_hosts = has_vm_hosts || host_list_is_vm_host(node);
		if (!cib_is_in_zone(node, zone))
			continue;
		words_add(&all, xml_get(node, "uname"));
		if (host_list_is_director(node))
			words_add(&directors, xml_get(node, "uname"));
		else if (host_list_is_vm_host(node))
			words_add(&vm_hosts, xml_get(node, "uname"));
	}
	if (directors.count)
		return directors;
	return has_vm_hosts ? vm_hosts : all;
}

/* A host that is off would return with outdated files. An address alone has no files. */
static void leave_out_absent(struct service *service, bool is_named)
{
	const struct words all = service->hosts;

	service->hosts = service->absent = (struct words){ 0 };
	for (int i = 0; i < all.count; i++) {
		bool stays = service_cluster_is_online(service->cluster, all.word[i]) ||
			     (!service->settings.value[SERVICE_TO] &&
				     (is_named || served_has_host(&service->present, all.word[i])));

		words_add(stays ? &service->hosts : &service->absent, all.word[i]);
	}
}

enum exit_code service_choose_hosts(struct service *service)
{
	const char **named = &service->settings.value[SERVICE_HOSTS];
	const char *zone = service->settings.value[SERVICE_ZONE];

	if (service->keeps_hosts && service_is_settled(&service->present)) {
		service->hosts = service_present_hosts(service);
	} else if (*named) {
		service->hosts =
			service_select_nodes(service->cluster->cib, words_split_list(*named));
		*named = words_join(&service->hosts, ",");
	} else {
		service->hosts = list_candidates(service->cluster->cib, zone ? zone : "");
	}
	leave_out_absent(service, *named);
	if (!service->hosts.count)
		return cli_error(0, "name its hosts, or another zone",
			"no host that is online can serve '%s'", service->name);
	return plan_check_hosts(service->hosts.count);
}

const char *service_find_missing_host(const struct service *service)
{
	const struct words present = service_present_hosts(service);
	const char *missing = NULL;
	int online = 0;

	for (int i = 0; i < present.count; i++)
		if (words_contain(&service->absent, present.word[i]))
			missing = present.word[i];
		else if (words_contain(&service->hosts, present.word[i]))
			online++;
		else
			return NULL;
	return online == service->hosts.count ? missing : NULL;
}

const char *service_group_hosts(const struct words *hosts, const struct words *values, int first)
{
	struct words group = { 0 };

	for (int i = 0; i < hosts->count; i++) {
		if (strcmp(values->word[i] ?: "", values->word[first] ?: "") != 0)
			continue;
		if (i < first)
			return NULL;
		words_add(&group, hosts->word[i]);
	}
	return words_join(&group, " ");
}

struct words service_holders(const struct service *service)
{
	return service_select_nodes(service->cluster->cib,
		words_split_list(served_setting(&service->present, "holders")));
}

static const char *word_at(const struct words list, int index)
{
	return index < list.count ? list.word[index] : "";
}

/* A file with the bytes 0 or 1 does not arrive complete, and is not one of ours. */
static const char *read_file(const char *reply, const char *part, const char *size)
{
	const char *text = reply_text(reply, part);

	if (strcmp(size, arena_printf("%zu", strlen(text))) != 0)
		return "(not a text file)\n";
	return *text ? text : NULL;
}

static struct service_host parse_host(const char *name, const struct host_call *call)
{
	const struct words sums = *words_split(reply_text(call->text, "sums"));
	struct service_host host = {
		.name = arena_printf("%s", call->host),
		.hostname = word_at(reply_lines(call->text, "hostname"), 0),
		.version = word_at(reply_lines(call->text, "version"), 0),
		.sums = reply_text(call->text, "sums"),
		.text = read_file(call->text, "file", word_at(sums, 1)),
		.certificate = read_file(call->text, "certificate", word_at(sums, 3)),
		.up = reply_lines(call->text, "servers"),
		.ports = reply_lines(call->text, "ports"),
		.addresses = reply_lines(call->text, "addresses"),
	};

	if (*reply_text(call->text, "others"))
		host.certificate = arena_printf(
			"%s%s", host.certificate ?: "", reply_text(call->text, "others"));
	if (host.text)
		host.file = service_file_parse(name, host.text, strlen(host.text));
	return host;
}

const char *service_host_lookup(const struct service_host *host, const char *name)
{
	const char *start = arena_printf("%s=", name);

	for (int i = 0; i < host->addresses.count; i++)
		if (strncmp(host->addresses.word[i], start, strlen(start)) == 0)
			return host->addresses.word[i] + strlen(start);
	return NULL;
}

/* The address in the file stays while it is one of the name's, and while the name has none. */
static const char *choose_fallback(const struct service *service, const struct backend *server)
{
	const char *old = NULL, *found = NULL;

	for (int i = 0; i < service->queried && !old; i++)
		old = service_haproxy_fallback(service->host[i].text, server);
	for (int i = 0; i < service->queried; i++) {
		const struct service_host *host = &service->host[i];
		const char *address = service_host_lookup(host, server->host);

		if (old &&
			words_contain(&host->addresses, arena_printf("%s=%s", server->host, old)))
			return old;
		if (address && !found)
			found = service_host_address(address);
	}
	return found ? found : old;
}

static const char *find_socket(const struct service *service)
{
	const xmlNode *balancer = service->present.balancer;

	if (balancer && *cib_parameter(balancer, "socket"))
		return cib_parameter(balancer, "socket");
	return balancer ? arena_printf(STATE_DIR "/balancer-%s.sock", xml_get(balancer, "id")) : "";
}

enum exit_code service_query_hosts(struct service *service, const struct words *hosts)
{
	const struct words holders = service_holders(service);
	struct words all = *words_split(words_join(hosts, " ")), names = { 0 };
	struct host_call *calls;
	enum exit_code code;

	for (int i = 0; i < holders.count; i++)
		if (service_cluster_is_online(service->cluster, holders.word[i]))
			words_add_once(&all, holders.word[i]);
	for (const struct backend *server = service->backends.first; server; server = server->next)
		if (server->needs_lookup)
			words_add(&names, server->host);
	calls = arena_alloc((size_t)(all.count + 1) * sizeof(*calls));
	service->host = arena_alloc((size_t)(all.count + 1) * sizeof(*service->host));
	service->queried = all.count;
	code = host_ask_all(calls, service->cluster->self, all.word, all.count,
		shell_command("relevo_service_facts %s %s %s %p", service->path,
			service->certificate_path, find_socket(service), &names));
	for (int i = 0; i < all.count; i++) {
		service->host[i] = parse_host(service->name, &calls[i]);
		free(calls[i].text);
	}
	for (struct backend *server = service->backends.first; server; server = server->next)
		if (server->needs_lookup)
			server->fallback = choose_fallback(service, server);
	return code;
}

/* Debian gives a host's own name a loopback address, which is of no use to the others. */
static const char *resolve(const char *name)
{
	const struct words addresses = host_resolve(name);
	const char *found = NULL;
	struct prefix address;

	for (int i = 0; i < addresses.count && !found; i++)
		if (prefix_parse(addresses.word[i], &address) == 0 && !prefix_loopback(&address))
			found = service_host_address(addresses.word[i]);
	return found;
}

enum exit_code service_find_peers(const struct service *service, struct words *ret)
{
	auto_free char *conf = corosync_conf_load();
	int count = conf ? corosync_conf_count(conf) : 0;
	struct corosync_node *nodes = arena_alloc((size_t)(count + 1) * sizeof(*nodes));

	if (count > 0) {
		count = corosync_conf_hosts(conf, nodes, count);
		corosync_nodes_name(nodes, count, service->cluster->document);
	}
	for (int i = 0; i < service->hosts.count; i++) {
		const char *name = service->hosts.word[i], *address;

		for (int j = 0; j < count; j++)
			if (host_name_equal(nodes[j].name, service->hosts.word[i]) &&
				nodes[j].links)
				name = nodes[j].address[0];
		address = resolve(name);
		/* A cluster of one host may have no other address. */
		if (!address && service->hosts.count == 1)
			address = "127.0.0.1";
		if (!address)
			return cli_error(0, "give it one in /etc/hosts",
				"'%s' has no address at which the other balancers can reach it",
				name);
		words_add(ret, address);
	}
	return EXIT_OK;
}
