// SPDX-License-Identifier: GPL-2.0-or-later
/* service_plan: whatever is deleted comes last, so that everything before can be rolled back. */
#include "balancing/service_plan.h"

#include "balancing/service_conflicts.h"
#include "balancing/service_copies.h"
#include "balancing/service_guards.h"
#include "balancing/service_hosts.h"
#include "balancing/service_resources.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/cib_draft.h"
#include "remote/cib_steps.h"
#include "remote/plan.h"
#include "remote/plan_run.h"

static const char *find_resolver_failure(const struct service *service, const char *name)
{
	for (int i = 0; i < service->hosts.count; i++)
		if (!service_host_lookup(&service->host[i], name))
			return service->host[i].name;
	return NULL;
}

/* A host name that has never resolved is a typing error. */
static enum exit_code check_backends(struct service *service)
{
	const struct words *old = words_split_list(served_setting(&service->present, "backends"));

	for (const struct backend *server = service->backends.first; server;
		server = server->next) {
		const char *host =
			server->needs_lookup ? find_resolver_failure(service, server->host) : NULL;

		if (host && !server->vm && !words_contain(old, server->name) &&
			!service->keeps_hosts)
			return cli_error(0, "give its address",
				"the name '%s' does not resolve on '%s'", server->host, host);
		if (host && server->vm && !server->fallback)
			service_note(service,
				"warning: %s gets no requests, because its address is unknown and its name does not resolve on %s (relevo change %s address=ADDRESS)",
				server->vm, host, server->vm);
		else if (host)
			service_note(service, "warning: the name %s does not resolve on %s",
				server->host, host);
	}
	for (int i = 0; i < service->backends.unmatched.count && !service->keeps_hosts; i++)
		service_note(service,
			"'%s' matches no VM yet; relevo add makes a matching VM a backend",
			service->backends.unmatched.word[i]);
	return EXIT_OK;
}

/* Such a service passes its health checks, and yet fails each request of a browser. */
static void warn_of_plain_http(struct service *service)
{
	const struct service_settings *settings = &service->settings;
	const struct backend *server = service->backends.first;

	if (settings->value[SERVICE_TCP] || service->keeps_hosts)
		return;
	while (server && strcmp(server->port, "443") != 0)
		server = server->next;
	if (server || (!settings->value[SERVICE_TLS] &&
			      words_contain(service_list(settings, SERVICE_PORT), "443")))
		words_add(&service->notes,
			"warning: it uses plain HTTP on a port 443 ('tcp' passes TLS through, and 'certificate' ends it in front of backends on port 80)");
}

static enum exit_code check_hosts(const struct service *service)
{
	for (int i = 0; i < service->homes.count; i++)
		if (!words_contain(&service->hosts, service->homes.word[i]) &&
			!words_contain(&service->absent, service->homes.word[i]))
			return cli_error(0,
				arena_printf("its hosts are %s", words_join(&service->hosts, ", ")),
				"'%s' cannot be a home of '%s'", service->homes.word[i],
				service->name);
	return EXIT_OK;
}

static enum exit_code survey(struct service *service)
{
	bool has_balancer = service->settings.value[SERVICE_TO];
	enum exit_code code = service_choose_hosts(service);

	service->backends =
		backends_find(service->cluster->cib, &service->settings, service->leaving);
	if (code == EXIT_OK)
		code = check_hosts(service);
	if (code == EXIT_OK)
		code = service_query_hosts(
			service, has_balancer ? &service->hosts : &(struct words){ 0 });
	if (code == EXIT_OK && service->settings.value[SERVICE_TLS])
		code = service_choose_certificates(service);
	if (code != EXIT_OK)
		return code;
	service_choose_peers_port(service);
	warn_of_plain_http(service);
	return check_backends(service);
}

/* A former host stays a holder until it has been cleaned up, which needs it online. */
static const char *list_holders(const struct service *service, bool is_cleaned)
{
	struct words old = service_holders(service), holders = { 0 };

	for (int i = 0; i < service->hosts.count && service->settings.value[SERVICE_TO]; i++)
		words_add(&holders, service->hosts.word[i]);
	for (int i = 0; i < old.count; i++)
		if (!is_cleaned || !service_cluster_is_online(service->cluster, old.word[i]))
			words_add_once(&holders, old.word[i]);
	return words_join(&holders, ",");
}

static void plan_beginning(
	const struct service *service, struct cib_draft *draft, struct plan *plan)
{
	service_store(service, draft, "version",
		service->certificates > 1 ? SERVED_VERSION_SNI : SERVED_VERSION);
	for (int key = 0; key < SERVICE_KEYS; key++)
		service_store(service, draft, service_key_name(key), service->settings.value[key]);
	service_store(service, draft, "holders", list_holders(service, false));
	service_store(service, draft, "state", NULL);
	plan_commit_draft(plan, draft, NULL);
}

static void store_expiry(const struct service *service, struct cib_draft *draft)
{
	const struct certificate *first = service->first_to_renew;

	service_store(service, draft, "expires",
		first ? arena_printf("%lld", (long long)first->dates.ends) : NULL);
	service_store(service, draft, "lifetime",
		first ? arena_printf("%lld", (long long)(first->dates.ends - first->dates.begins))
		      : NULL);
	service_store(service, draft, "expiring",
		first && first->names.count && service->certificates > 1 ? first->names.word[0]
									 : NULL);
}

static void plan_end(const struct service *service, struct cib_draft *draft, struct plan *plan)
{
	const char *backends = words_join(&service->backends.names, ",");
	struct words all = { 0 };

	for (int key = 0; key < SERVICE_KEYS; key++)
		if (service->settings.value[key])
			words_add(&all, arena_printf("%d %s", key, service->settings.value[key]));
	words_add(&all, backends);
	words_add(&all, words_join(&service->hosts, " "));
	service_store(service, draft, "backends", backends);
	if (service->certificate || !service->settings.value[SERVICE_TLS])
		store_expiry(service, draft);
	service_store(service, draft, "holders", list_holders(service, true));
	if (!service->keeps_hosts)
		service_store(service, draft, "absent", words_join(&service->absent, ","));
	service_store(service, draft, "state", arena_printf("%08x", (unsigned)words_hash(&all)));
	plan_commit_draft(plan, draft, NULL);
}

static enum exit_code plan_deletion(
	const struct service *service, struct cib_draft *draft, struct plan *plan)
{
	enum exit_code code = service_check_dependents(service, draft);

	return code == EXIT_OK ? service_plan_deletion(service, draft, plan) : code;
}

/* If nothing changes, an absent host has current files, and stays in the allow list. */
static bool is_unchanged_but_for_absent(const struct service *service)
{
	for (int key = 0; key < SERVICE_KEYS; key++)
		if (strcmp(served_setting(&service->present, service_key_name(key)),
			    service->settings.value[key] ?: "") != 0)
			return false;
	return service_is_settled(&service->present) && !service->homes.count &&
	       service_find_missing_host(service);
}

/* `ret_has_work` is false if the steps would only note their own beginning and end. */
static enum exit_code plan_steps(
	struct service *service, struct cib_draft *draft, struct plan *plan, bool *ret_has_work)
{
	enum exit_code code = service_check_ids(service, draft);
	struct plan_step **begun;

	if (code == EXIT_OK)
		code = service_check_placement(service);
	if (code == EXIT_OK)
		code = service_check_addresses(service, plan);
	service_note_stopped(service);
	plan_beginning(service, draft, plan);
	begun = plan->end;
	if (code == EXIT_OK && service->settings.value[SERVICE_TO])
		code = service_plan_copies(service, plan);
	if (code != EXIT_OK || (plan->end == begun && is_unchanged_but_for_absent(service)))
		return code;
	for (int i = 0; i < service->absent.count; i++)
		service_note(service,
			"%s is left out, because it is not online (relevo serve %s adds it later)",
			service->absent.word[i], service->name);
	service_plan_resources(service, draft, plan);
	code = plan_deletion(service, draft, plan);
	service_plan_cleanup(service, plan);
	*ret_has_work = plan->end != begun;
	plan_end(service, draft, plan);
	*ret_has_work = *ret_has_work || draft_patch(service->cluster->cib, draft->cib);
	plan_check_cib(plan, draft->cib);
	return code;
}

enum exit_code service_plan(struct service *service, struct plan *plan)
{
	struct plan own = { .subject = service->name, .self = plan->self };
	enum exit_code code = survey(service);
	bool has_work = false;
	struct cib_draft draft;

	if (code != EXIT_OK)
		return code;
	draft = draft_begin(service->cluster->cib);
	code = plan_steps(service, &draft, &own, &has_work);
	if (code != EXIT_OK || !has_work)
		return code;
	code = plan_verify(&own);
	service_require_same_copies(service, plan);
	*(plan->end ? plan->end : &plan->steps) = own.steps;
	plan->end = own.end;
	return code;
}

enum exit_code service_plan_removal(struct service *service, struct plan *plan)
{
	const struct words holders = service_holders(service);
	enum exit_code code = service_query_hosts(service, &(struct words){ 0 });
	struct cib_draft draft;

	if (code != EXIT_OK)
		return code;
	for (int i = 0; i < holders.count; i++)
		if (!service_cluster_is_online(service->cluster, holders.word[i]))
			service_note(service,
				"%s is not online: delete %s, %s and " SERVED_CERTIFICATES
				" there by hand",
				holders.word[i], service->path, service->certificate_path,
				service->name);
	if (!service->present.addresses &&
		cib_find_primitive(service->cluster->cib, arena_printf("%s-ip1", service->name)))
		service_note(service, "warning: %s-ip1 stays, because it is not in the tag %s",
			service->name, service->name);
	service->settings = (struct service_settings){ 0 };
	service_require_same_copies(service, plan);
	draft = draft_begin(service->cluster->cib);
	service_store(service, &draft, "state", SERVICE_REMOVING);
	plan_commit_draft(plan, &draft, NULL);
	code = service_check_placement(service);
	if (code == EXIT_OK)
		code = plan_deletion(service, &draft, plan);
	service_plan_cleanup(service, plan);
	xml_remove(draft_child(draft_section(draft.cib, "crm_config"),
		arena_printf(SERVED_SETTINGS "%s", service->name)));
	plan_commit_draft(plan, &draft, NULL);
	return code;
}

void service_report_notes(const struct service *service)
{
	for (int i = 0; i < service->notes.count; i++)
		cli_report(service->name, "%s", service->notes.word[i]);
}
