// SPDX-License-Identifier: GPL-2.0-or-later
/* migration_targets: asks all hosts in parallel which definitions and storage they lack. */
#include "relocate/migration_targets.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "base/deadline.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "cli/words.h"
#include "cluster/cluster_tools.h"
#include "guest/definition_path.h"
#include "guest/hypervisor.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "storage/storage_access.h"
#include "storage/vm_needs.h"

#define QUERY_MS   5000
#define STORAGE_MS 25000 /* a host reports after 12 s that its storage hangs */

/* The definitions that must exist before VMs start, and the hosts' replies about them. */
struct survey {
	struct words hosts, paths;
	struct host_call *calls; /* one for each host */
};

static bool starts_anew(const struct service_move *service)
{
	return (service->change == MOVE_LIVE || service->change == MOVE_RESTART) && *service->to;
}

/* The definition of a VM that migrates or restarts, if all hosts need it at this path; or NULL. */
static const char *find_definition(const struct service_move *service, const xmlNode *cib)
{
	const xmlNode *primitive = cib_find_primitive(cib, service->id);
	const char *path;

	if (!starts_anew(service) || !primitive || cib_kind(primitive) != KIND_GUEST)
		return NULL;
	path = hypervisor_resource_file(primitive);
	return *path == '/' && !definition_path_may_vary_in(cib, service->id, path) ? path : NULL;
}

/* True if a resource that starts on the target just before the VM may bring its definition. */
static bool may_be_provided(const struct service_move *service, const xmlNode *cib)
{
	return service->change == MOVE_RESTART &&
	       vm_needs_file_provider(cib_find_primitive(cib, service->id));
}

static void add_once(struct words *list, const char *word)
{
	if (!words_contain(list, word))
		words_add(list, word);
}

static void ask_hosts(struct survey *survey)
{
	struct deadline deadline = deadline_in(QUERY_MS);
	char self[CLUSTER_NAME_MAX];

	cluster_own_name(self, deadline_within_part(&deadline, 2));
	survey->calls = arena_alloc((size_t)survey->hosts.count * sizeof(*survey->calls));
	for (int i = 0; i < survey->hosts.count; i++)
		survey->calls[i] = (struct host_call){ .host = survey->hosts.word[i],
			.commands = shell_command("relevo_show_presence %p", &survey->paths) };
	host_call_all(self, survey->calls, survey->hosts.count, &deadline);
}

static const struct host_call *find_call(const struct survey *survey, const char *host)
{
	for (int i = 0; i < survey->hosts.count; i++)
		if (strcmp(survey->calls[i].host, host) == 0)
			return &survey->calls[i];
	return NULL;
}

/* True if the host's reply has the line "STATE PATH". */
static bool reports(
	const struct survey *survey, const char *host, const char *state, const char *path)
{
	const struct host_call *call = find_call(survey, host);

	return call && strstr(call->text, arena_printf("%s %s\n", state, path));
}

static enum exit_code check_definition(const struct survey *survey,
	const struct service_move *service, const char *path, const xmlNode *cib)
{
	const char *remedy = "restore it; relevo doctor shows which hosts lack it";

	if (!reports(survey, service->to, "missing", path))
		return EXIT_OK;
	if (may_be_provided(service, cib) && !reports(survey, service->home, "local", path))
		return EXIT_OK;
	if (reports(survey, service->home, "present", path))
		remedy = arena_printf("copy it from '%s'", service->home);
	return cli_error(0, remedy,
		"nothing was moved: '%s' would have to run on '%s', which lacks its definition '%s'",
		service->id, service->to, path);
}

static void note_unchecked(
	const struct survey *survey, const struct service_moves *services, const char *paths[])
{
	struct words silent = { 0 };

	for (int i = 0; i < services->count; i++) {
		const char *host = services->each[i].to;
		const struct host_call *call = find_call(survey, host);

		if (!paths[i] || words_contain(&silent, host) ||
			reports(survey, host, "present", paths[i]) ||
			reports(survey, host, "missing", paths[i]))
			continue;
		words_add(&silent, host);
		cli_report("note", "the VMs' definitions on '%s' were not checked: %s", host,
			call->status ? call->why : "only root can see them");
	}
}

static enum exit_code check_definitions(const struct service_moves *services, const xmlNode *cib)
{
	const char **paths = arena_alloc((size_t)(services->count + 1) * sizeof(*paths));
	struct survey survey = { 0 };
	enum exit_code code = EXIT_OK;

	for (int i = 0; i < services->count; i++) {
		const struct service_move *service = &services->each[i];

		paths[i] = find_definition(service, cib);
		if (!paths[i])
			continue;
		add_once(&survey.paths, paths[i]);
		if (*service->home)
			add_once(&survey.hosts, service->home);
		add_once(&survey.hosts, service->to);
	}
	if (!survey.hosts.count)
		return EXIT_OK;
	ask_hosts(&survey);
	for (int i = 0; i < services->count && code == EXIT_OK; i++)
		if (paths[i])
			code = check_definition(&survey, &services->each[i], paths[i], cib);
	if (code == EXIT_OK)
		note_unchecked(&survey, services, paths);
	for (int i = 0; i < survey.hosts.count; i++)
		free(survey.calls[i].text);
	return code;
}

/* Lists the VMs on shared storage that change their host, and returns their number. */
static int list_arrivals(
	const struct service_moves *services, const xmlNode *cib, struct storage_access ret[])
{
	int count = 0;

	for (int i = 0; i < services->count; i++) {
		const struct service_move *service = &services->each[i];
		const xmlNode *primitive = cib_find_primitive(cib, service->id);

		if (starts_anew(service) && strcmp(service->to, service->home) != 0 && primitive &&
			storage_access_applies(primitive))
			ret[count++] = (struct storage_access){ .vm = primitive,
				.host = service->to,
				.is_live = service->change == MOVE_LIVE };
	}
	return count;
}

static enum exit_code check_storage(const struct service_moves *services, const xmlDoc *cib)
{
	struct storage_access *arrivals =
		arena_alloc((size_t)(services->count + 1) * sizeof(*arrivals));
	int count = list_arrivals(services, xmlDocGetRootElement(cib), arrivals);
	struct deadline deadline = deadline_in(STORAGE_MS);
	struct words silent = { 0 };
	char self[CLUSTER_NAME_MAX];

	if (!count)
		return EXIT_OK;
	cluster_own_name(self, deadline_within(&deadline, QUERY_MS));
	storage_access_ask(self, arrivals, count, &deadline);
	for (int i = 0; i < count; i++)
		if (arrivals[i].problem)
			return cli_error(0, NULL,
				"nothing was moved: '%s' would move to '%s', where %s",
				xml_get(arrivals[i].vm, "id"), arrivals[i].host,
				arrivals[i].problem);
	for (int i = 0; i < count; i++) {
		if (!arrivals[i].unchecked || words_contain(&silent, arrivals[i].host))
			continue;
		words_add(&silent, arrivals[i].host);
		cli_report("note", "the storage of '%s' was not checked: %s", arrivals[i].host,
			arrivals[i].unchecked);
	}
	return EXIT_OK;
}

enum exit_code migration_targets_check(const struct service_moves *services, const xmlDoc *cib)
{
	enum exit_code code = check_definitions(services, xmlDocGetRootElement(cib));

	return code == EXIT_OK ? check_storage(services, cib) : code;
}

enum exit_code migration_targets_check_round_trip(
	const struct service_moves *services, const xmlDoc *cib)
{
	struct service_moves both = {
		.each = arena_alloc((size_t)(2 * services->count + 1) * sizeof(*both.each)),
		.count = 2 * services->count,
	};

	for (int i = 0; i < services->count; i++) {
		const struct service_move *away = &services->each[i];

		both.each[i] = *away;
		both.each[services->count + i] = (struct service_move){
			.id = away->id,
			.change = away->change == MOVE_STOP ? MOVE_RESTART : away->change,
			.home = away->to,
			.to = away->home,
		};
	}
	return migration_targets_check(&both, cib);
}
