// SPDX-License-Identifier: GPL-2.0-or-later
/* service_command: turns the user's words into settings, and describes and runs their plan. */
#include "balancing/service_command.h"

#include "balancing/service_certificates.h"
#include "balancing/service_conflicts.h"
#include "balancing/service_context.h"
#include "balancing/service_hosts.h"
#include "balancing/service_plan.h"
#include "cli/common.h"
#include "cluster/host_lookup.h"
#include "cluster/session.h"
#include "remote/operation.h"
#include "remote/plan_cluster.h"
#include "remote/plan_run.h"

#define CHANGES "address, to, port, tcp, check, certificate, sticky, pin, hosts, zone and home"

bool service_exists(const char *name)
{
	const xmlNode *cib = xmlDocGetRootElement(session_cib());
	struct served service;

	return cib &&
	       (served_find(cib, name, &service) ||
		       (service_is_interrupted(cib->doc, name) && !cib_find_primitive(cib, name)));
}

/* Spells each name as the cluster does. */
static enum exit_code find_nodes(const xmlNode *cib, const char *list, struct words *ret)
{
	const struct words *names = words_split_list(list);

	*ret = (struct words){ 0 };
	for (int i = 0; i < names->count; i++) {
		const char *node = host_require_in_cib(cib, names->word[i]);

		if (!node)
			return EXIT_REFUSED;
		words_add(ret, node);
	}
	return EXIT_OK;
}

/* The hosts are kept in the cluster's order, so that the same hosts are the same setting. */
static enum exit_code sort_hosts(struct service *service)
{
	const char **value = &service->settings.value[SERVICE_HOSTS];
	struct words named, sorted;

	if (find_nodes(service->cluster->cib, *value, &named) != EXIT_OK)
		return EXIT_REFUSED;
	sorted = service_select_nodes(service->cluster->cib, &named);
	*value = words_join(&sorted, ",");
	return EXIT_OK;
}

/* The same spelling for a change such as "-B", which may also name a host that has left. */
static const char *spell_changes(const xmlNode *cib, const char *list)
{
	struct words *items = words_split_list(list);

	for (int i = 0; i < items->count; i++) {
		int signs = (int)strspn(items->word[i], "+-");
		const char *node = host_lookup_in_cib(cib, items->word[i] + signs);

		if (node)
			items->word[i] = arena_printf("%.*s%s", signs, items->word[i], node);
	}
	return words_join(items, ",");
}

static enum exit_code set_value(
	struct service *service, enum service_key key, const char *text, bool is_repeated)
{
	const char **value = service->settings.value, *why;
	bool is_relative = (*text == '+' || *text == '-') && text[1];

	if (key == SERVICE_HOSTS && is_relative && !value[key]) {
		struct words present = service_present_hosts(service);

		value[key] = words_join(&present, ",");
	}
	if (key == SERVICE_HOSTS && is_relative)
		text = spell_changes(service->cluster->cib, text);
	why = service_set(&service->settings, key, text, is_repeated);
	if (!why && is_relative && !value[key])
		why = "nothing would be left";
	if (why)
		return cli_error(0,
			arena_printf(
				"such as %s=%s", service_key_name(key), service_key_example(key)),
			"invalid value for '%s': %s", service_key_name(key), why);
	for (int other = SERVICE_PORT;
		other <= SERVICE_PEERS_PORT && key == SERVICE_TO && !value[key]; other++)
		value[other] = NULL;
	if (key == SERVICE_ZONE)
		value[SERVICE_HOSTS] = NULL;
	return key == SERVICE_HOSTS && value[key] ? sort_hosts(service) : EXIT_OK;
}

static enum exit_code apply_word(struct service *service, const char *word, bool is_repeated)
{
	int length = (int)strcspn(word, "=");
	const char *name = arena_printf("%.*s", length, word);
	const char *text = word[length] ? word + length + 1 : "";

	if (*text && strcasecmp(name, "certificate") == 0)
		return service_set_certificate(service, text);
	if (*text && strcasecmp(name, "home") == 0)
		return find_nodes(service->cluster->cib, text, &service->homes);
	for (int key = 0; key < SERVICE_KEYS && *text; key++)
		if (key != SERVICE_TLS && key != SERVICE_PEERS_PORT &&
			strcasecmp(name, service_key_name(key)) == 0)
			return set_value(service, key, text, is_repeated);
	return cli_error(0, "give a value to one of " CHANGES,
		"'%s' is not a valid change of the service '%s'", word, service->name);
}

static bool is_changed(
	const struct service *service, const struct service_settings *old, enum service_key key)
{
	return strcmp(old->value[key] ?: "", service->settings.value[key] ?: "") != 0;
}

/* A service from an older release only gets the warning, so that it can still be changed. */
static enum exit_code check_ports(struct service *service, const struct service_settings *old)
{
	static const char hint[] =
		"if 'port' names just the ports in 'to', each port reaches its own backends";
	enum port_mix mix = service_find_port_mix(&service->settings, old);
	const char *ports = service->settings.value[SERVICE_PORT];

	if (mix == PORTS_MIXED && (is_changed(service, old, SERVICE_PORT) ||
					  service_find_port_mix(old, old) != PORTS_MIXED))
		return cli_error(0, hint,
			"cannot serve '%s': clients of port %s would reach the backends of another port",
			service->name, ports);
	if (mix != PORTS_APART)
		service_note(service,
			"warning: clients of port %s reach all backends, whatever port those have (%s)",
			ports, hint);
	return EXIT_OK;
}

static enum exit_code apply_words(
	struct service *service, const struct words *words, const struct plan *plan)
{
	const struct service_settings old = service->settings;
	const char *why;
	int addresses;

	if (service_is_being_removed(&service->present))
		return cli_error(0, arena_printf("relevo remove %s finishes that", service->name),
			"the removal of '%s' was interrupted", service->name);
	for (int i = 0; i < words->count; i++)
		if (apply_word(service, words->word[i], plan->operation->is_resumed) != EXIT_OK)
			return EXIT_REFUSED;
	why = service_complete(&service->settings);
	if (why)
		return cli_error(0, "relevo serve --help lists the settings",
			"cannot serve '%s': %s", service->name, why);
	addresses = service_list(&service->settings, SERVICE_ADDRESS)->count;
	if (service->homes.count && service->homes.count != addresses)
		return cli_error(0, "name one for each address, in the same order",
			"'%s' has %d addresses, but %d homes are given", service->name, addresses,
			service->homes.count);
	return check_ports(service, &old);
}

static const char *describe_list(const struct service *service, enum service_key key)
{
	return words_join(service_list(&service->settings, key), ", ");
}

static void describe_service(const struct service *service)
{
	const char *const *value = service->settings.value;
	const struct words *backends = &service->backends.names;

	printf("%s serves %s on %s.\n", service->name, describe_list(service, SERVICE_ADDRESS),
		words_join(&service->hosts, ", "));
	if (value[SERVICE_TO]) {
		printf("  balancer  %s on port %s%s%s%s%s, in %s\n",
			value[SERVICE_TCP] ? "TCP" : "HTTP", describe_list(service, SERVICE_PORT),
			value[SERVICE_TLS] ? ", with TLS" : "",
			value[SERVICE_STICKY] ? ", sticky by " : "",
			value[SERVICE_STICKY] ? value[SERVICE_STICKY] : "",
			value[SERVICE_PIN] ? ", pinned" : "", service->path);
		printf("  backends  %s%s\n", backends->count ? words_join(backends, ", ") : "none",
			service_has_port_pools(&service->settings) ? "; each port reaches its own"
								   : "");
		printf("  check     %s%s\n",
			value[SERVICE_CHECK] ? "HTTP GET " : "a TCP connection",
			value[SERVICE_CHECK] ?: "");
	} else if (service->present.balancer) {
		puts("Its balancer is removed.");
	}
	if (value[SERVICE_PEERS_PORT] && service->hosts.count > 1)
		printf("The hosts exchange sessions on TCP port %s, which their firewalls must allow.\n",
			value[SERVICE_PEERS_PORT]);
	if (service->hosts.count == 1)
		printf("%s has only one host, and cannot fail over.\n", service->name);
}

static enum exit_code execute(const struct service *service, struct plan *plan, const char *result)
{
	enum exit_code code;

	fflush(stdout);
	service_report_notes(service);
	if (!plan->steps && plan->operation->is_resumed)
		return plan_conclude(plan);
	if (!plan->steps) {
		cli_report(service->name, "nothing to do");
		return EXIT_OK;
	}
	plan->hosts = service_lock_hosts(service->cluster, &service->hosts);
	plan_add_lock(plan, SERVICE_LOCK, SERVICE_LOCK_WHAT, plan->hosts);
	plan_share_cluster(plan, plan->hosts);
	service_require_same_cib(service->cluster->cib, plan, service->settings.value[SERVICE_TO]);
	code = plan_execute(plan);
	if (code == EXIT_OK && !plan_options.print)
		cli_report(service->name, "%s", result);
	return code;
}

static enum exit_code converge(struct service *service, struct plan *plan, const char *result)
{
	enum exit_code code = service_plan(service, plan);

	if (code != EXIT_OK)
		return code;
	if (plan->steps && !plan_options.print)
		describe_service(service);
	return execute(service, plan, result);
}

static enum exit_code check_same_settings(
	const struct service *service, const struct service_settings *old)
{
	for (int key = 0; key < SERVICE_KEYS; key++) {
		if (is_changed(service, old, key))
			return cli_error(0,
				arena_printf("relevo change %s changes it", service->name),
				"there is a service '%s' with another value for '%s'",
				service->name,
				key == SERVICE_TLS ? "certificate" : service_key_name(key));
	}
	return EXIT_OK;
}

static enum exit_code read_service(struct service *ret, const char *name)
{
	struct service_cluster *cluster = arena_alloc(sizeof(*cluster));
	enum exit_code code = service_cluster_read(cluster);

	return code == EXIT_OK ? service_open(ret, cluster, name) : code;
}

enum exit_code service_create(const char *name, const struct words *options)
{
	struct service_settings old;
	struct service service;
	struct plan plan;
	const char *zone;
	bool is_new;

	if (read_service(&service, name) != EXIT_OK)
		return EXIT_REFUSED;
	zone = cib_zone(cib_node_by_name(service.cluster->cib, service.cluster->self));
	old = service.settings;
	plan = service_new_plan(&service);
	is_new = !service.present.settings;
	if (is_new && *zone)
		service.settings.value[SERVICE_ZONE] = zone;
	if (is_new)
		plan.operation->cancel = "remove";
	if (apply_words(&service, options, &plan) != EXIT_OK ||
		(!is_new && check_same_settings(&service, &old) != EXIT_OK))
		return EXIT_REFUSED;
	operation_warn_of_join(service.cluster->document);
	return converge(&service, &plan,
		is_new ? arena_printf("runs. To undo: relevo remove %s", name) : "up to date");
}

enum exit_code service_change(const char *name, const struct words *changes)
{
	struct service service;
	struct plan plan;

	if (read_service(&service, name) != EXIT_OK)
		return EXIT_REFUSED;
	if (!service.present.settings)
		return cli_error(0, "relevo serve creates one", "there is no service '%s'", name);
	plan = service_new_plan(&service);
	if (apply_words(&service, changes, &plan) != EXIT_OK)
		return EXIT_REFUSED;
	return converge(&service, &plan, "changed");
}

enum exit_code service_remove(const char *name)
{
	struct service service;
	const char *addresses;
	enum exit_code code;
	struct plan plan;

	if (read_service(&service, name) != EXIT_OK)
		return EXIT_REFUSED;
	addresses = describe_list(&service, SERVICE_ADDRESS);
	plan = service_new_plan(&service);
	code = service.present.settings ? service_plan_removal(&service, &plan) : EXIT_OK;
	if (code != EXIT_OK)
		return code;
	plan.confirm = name;
	if (plan.steps && !plan_options.print)
		printf("%s serves %s. This removes it permanently%s.\n", name, addresses,
			service.present.balancer ? ", with its balancer; the backends stay" : "");
	return execute(&service, &plan, "removed");
}
