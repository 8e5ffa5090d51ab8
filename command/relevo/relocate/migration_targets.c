// SPDX-License-Identifier: GPL-2.0-or-later
/* migration_targets: asks each host once, and all in parallel, which definitions it lacks. */
#include "relocate/migration_targets.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "base/deadline.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "cli/words.h"
#include "cluster/cluster_tools.h"
#include "guest/definition_path.h"
#include "remote/shell.h"
#include "remote/ssh.h"

#define QUERY_MS 5000

struct survey {
	struct words hosts, paths;
	struct host_call *calls; /* one for each host */
};

/* The definition of a VM that live-migrates, if all hosts need it at this path; or NULL. */
static const char *find_definition(const struct service_move *service, const xmlNode *cib)
{
	const xmlNode *primitive = cib_find_primitive(cib, service->id);
	const char *path;

	if (service->change != MOVE_LIVE || !primitive || cib_kind(primitive) != KIND_GUEST)
		return NULL;
	path = cib_parameter(primitive, "config");
	return *path == '/' && !definition_path_may_vary_in(cib, service->id, path) ? path : NULL;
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

/* True if the host's reply has the line "STATE PATH". */
static bool reports(
	const struct survey *survey, const char *host, const char *state, const char *path)
{
	for (int i = 0; i < survey->hosts.count; i++)
		if (strcmp(survey->calls[i].host, host) == 0)
			return strstr(survey->calls[i].text, arena_printf("%s %s\n", state, path));
	return false;
}

enum exit_code migration_targets_check(const struct service_moves *services, const xmlDoc *cib)
{
	const char **paths = arena_alloc((size_t)(services->count + 1) * sizeof(*paths));
	struct survey survey = { 0 };
	enum exit_code code = EXIT_OK;

	for (int i = 0; i < services->count; i++) {
		paths[i] = find_definition(&services->each[i], xmlDocGetRootElement(cib));
		if (!paths[i])
			continue;
		words_add(&survey.paths, paths[i]);
		add_once(&survey.hosts, services->each[i].home);
		add_once(&survey.hosts, services->each[i].to);
	}
	if (!survey.hosts.count)
		return EXIT_OK;
	ask_hosts(&survey);
	for (int i = 0; i < services->count && code == EXIT_OK; i++) {
		const struct service_move *service = &services->each[i];

		if (paths[i] && reports(&survey, service->home, "present", paths[i]) &&
			reports(&survey, service->to, "missing", paths[i]))
			code = cli_error(0, arena_printf("copy it from '%s'", service->home),
				"nothing was done: '%s' would migrate to '%s', which lacks its definition '%s'",
				service->id, service->to, paths[i]);
	}
	for (int i = 0; i < survey.hosts.count; i++)
		free(survey.calls[i].text);
	return code;
}
