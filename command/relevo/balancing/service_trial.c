// SPDX-License-Identifier: GPL-2.0-or-later
/* service_trial: only a pool that has a backend now must have one afterwards. */
#include "balancing/service_trial.h"

#include "balancing/service_hosts.h"
#include "cli/common.h"
#include "remote/shell.h"

#define TRIAL_SECONDS 70 /* the user may have raised "timeout check" to that of a request */

/*
 * A VM that is being removed may be the last backend. Its server is named VM or VM:PORT. An older
 * release has put the servers of all ports into one pool.
 */
static bool counts_for_port(const struct service *service, const char *name, const char *port)
{
	bool has_pools = service_has_port_pools(&service->settings) &&
			 strcmp(served_setting(&service->present, "to"),
				 service->settings.value[SERVICE_TO]) == 0;

	for (const struct backend *server = service->backends.first; server; server = server->next)
		if (has_pools && strcmp(server->name, name) == 0)
			return strcmp(server->port, port) == 0;
	return strcmp(arena_printf("%.*s", (int)strcspn(name, ":"), name),
		       service->leaving ?: "") != 0;
}

static bool has_server_up(
	const struct service *service, const struct service_host *host, const char *port)
{
	const char *pool = arena_printf(SERVED_BACKEND ":%s", service->name, port);
	bool is_new =
		!words_contain(words_split_list(served_setting(&service->present, "port")), port);

	if (is_new && service_has_port_pools(&service->settings))
		return false;
	if (!host->text || !strstr(host->text, arena_printf("\nbackend %s\n", pool)))
		pool = arena_printf(SERVED_BACKEND, service->name);
	pool = arena_printf("%s/", pool);
	for (int i = 0; i < host->up.count; i++)
		if (strncmp(host->up.word[i], pool, strlen(pool)) == 0 &&
			counts_for_port(service, host->up.word[i] + strlen(pool), port))
			return true;
	return false;
}

/* A new host must reach the backends that any other host reaches. */
static const char *list_required_pools(
	const struct service *service, const struct service_host *host)
{
	const struct words *ports = service_list(&service->settings, SERVICE_PORT);
	bool is_new = !served_has_host(&service->present, host->name);
	struct words pools = { 0 };

	for (int i = 0; i < ports->count; i++)
		for (int j = 0; j < service->queried; j++)
			if ((is_new || host == &service->host[j]) &&
				has_server_up(service, &service->host[j], ports->word[i]))
				words_add_once(&pools, service_pool(service->name,
							       &service->settings, ports->word[i]));
	return words_join(&pools, " ");
}

void service_insert_trial(const struct service *service, struct plan_step **place, const char *file)
{
	struct words required = { 0 };
	struct plan trial = { 0 };

	for (int i = 0; i < service->hosts.count && *place; i++)
		words_add(&required, list_required_pools(service, &service->host[i]));
	for (int i = 0; i < required.count; i++) {
		const char *hosts = service_group_hosts(&service->hosts, &required, i);
		struct plan_step *step;

		if (!*required.word[i] || !hosts)
			continue;
		step = plan_add_step(&trial, hosts, "relevo_try_backends %d %p", TRIAL_SECONDS,
			words_split(required.word[i]));
		step->title = "checking the backends";
		step->input = file;
		step->shows_output = true;
	}
	if (!trial.steps)
		return;
	*trial.end = *place;
	*place = trial.steps;
}
