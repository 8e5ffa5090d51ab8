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

/* A host on which a VM will have to start or arrive. */
struct arrival {
	const struct service_move *vm;
	const char *host, *path;
	bool may_be_mounted; /* a resource of the cluster may bring the definition to the host */
};

struct survey {
	struct arrival *arrivals;
	int count;
	struct words hosts, paths;
	struct host_call *calls; /* one for each host */
};

static bool has_target(const struct service_move *service)
{
	return (service->change == MOVE_LIVE || service->change == MOVE_RESTART) && *service->to;
}

static void add_once(struct words *list, const char *word)
{
	if (!words_contain(list, word))
		words_add(list, word);
}

static void add_arrival(
	struct survey *survey, const struct service_move *vm, const char *host, const xmlNode *cib)
{
	const xmlNode *primitive = cib_find_primitive(cib, vm->id);
	const char *path = primitive ? hypervisor_resource_file(primitive) : "";

	if (*path != '/' || cib_kind(primitive) != KIND_GUEST ||
		definition_path_has_rules(primitive))
		return;
	survey->arrivals[survey->count++] = (struct arrival){
		.vm = vm,
		.host = host,
		.path = path,
		.may_be_mounted = definition_path_may_be_mounted(cib, path) ||
				  (vm->change != MOVE_LIVE && vm_needs_file_provider(primitive)),
	};
	add_once(&survey->paths, path);
	add_once(&survey->hosts, vm->home);
	add_once(&survey->hosts, host);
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
	const struct host_call *call = survey->calls;

	while (strcmp(call->host, host) != 0)
		call++;
	return call;
}

/* The mount point below which the host has or lacks the file, or NULL if `state` is not the case.
 */
static const char *find_mount(
	const struct survey *survey, const char *host, const char *state, const char *path)
{
	const char *start = arena_printf("%s %s\t", state, path);
	const char *line = strstr(find_call(survey, host)->text, start);

	if (!line)
		return NULL;
	line += strlen(start);
	return arena_printf("%.*s", (int)strcspn(line, "\n"), line);
}

static bool is_system_disk(const char *mount)
{
	return words_contain(words_split("/ /etc /usr /var"), mount);
}

/*
 * A host may lack a definition only if the VM's present host has it on a file system that the other
 * host has not mounted, and a resource may mount it. Adds the hosts that leave this open to
 * `silent`.
 */
static enum exit_code check_arrival(
	const struct survey *survey, const struct arrival *arrival, struct words *silent)
{
	const char *home = arrival->vm->home, *path = arrival->path;
	const char *empty_mount = find_mount(survey, arrival->host, "missing", path);
	const char *source_mount = find_mount(survey, home, "present", path);

	if (!empty_mount && !find_mount(survey, arrival->host, "present", path))
		add_once(silent, arrival->host);
	if (!empty_mount ||
		(arrival->may_be_mounted && source_mount && !is_system_disk(source_mount) &&
			strcmp(source_mount, empty_mount) != 0))
		return EXIT_OK;
	if (arrival->may_be_mounted && !source_mount &&
		!find_mount(survey, home, "missing", path)) {
		add_once(silent, home);
		return EXIT_OK;
	}
	return cli_error(0,
		source_mount ? arena_printf("copy it from '%s'", home)
			     : "copy it from another host, or restore it",
		"nothing was moved: '%s' would have to run on '%s', which lacks its definition '%s'",
		arrival->vm->id, arrival->host, arrival->path);
}

static enum exit_code check_definitions(
	const struct service_moves *services, const xmlNode *cib, bool fails_back)
{
	struct survey survey = { .arrivals = arena_alloc((size_t)(2 * services->count + 1) *
							 sizeof(*survey.arrivals)) };
	enum exit_code code = EXIT_OK;
	struct words silent = { 0 };

	for (int i = 0; i < services->count; i++) {
		const struct service_move *service = &services->each[i];

		if (has_target(service))
			add_arrival(&survey, service, service->to, cib);
		if (service->change == MOVE_STOP || (fails_back && move_leaves(service)))
			add_arrival(&survey, service, service->home, cib);
	}
	if (!survey.count)
		return EXIT_OK;
	ask_hosts(&survey);
	for (int i = 0; i < survey.count && code == EXIT_OK; i++)
		code = check_arrival(&survey, &survey.arrivals[i], &silent);
	for (int i = 0; i < silent.count && code == EXIT_OK; i++) {
		const struct host_call *call = find_call(&survey, silent.word[i]);

		cli_report("note", "the VMs' definitions on '%s' were not checked: %s", call->host,
			call->status ? call->why : "only root can see them");
	}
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

		if (has_target(service) && strcmp(service->to, service->home) != 0 && primitive &&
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

enum exit_code migration_targets_check(
	const struct service_moves *services, const xmlDoc *cib, bool fails_back)
{
	enum exit_code code = check_definitions(services, xmlDocGetRootElement(cib), fails_back);

	return code == EXIT_OK ? check_storage(services, cib) : code;
}
