// SPDX-License-Identifier: GPL-2.0-or-later
/* migration_targets: asks all hosts in parallel what they lack for the VMs that will move. */
#include "relocate/migration_targets.h"

#include "cli/common.h"
#include "cluster/session.h"
#include "guest/definition_path.h"
#include "guest/hypervisor.h"
#include "guest/vm_needs.h"
#include "relocate/fencing_risk.h"
#include "storage/storage_access.h"

#define STORAGE_MS 30000 /* a host reports after 12 s that its storage hangs */

/* Each VM has a question about its present host, and then one about its target if it has one. */
struct survey {
	struct storage_access *questions;
	int count;
	struct words notes;
};

static bool has_target(const struct service_move *service)
{
	return (service->change == MOVE_LIVE || service->change == MOVE_RESTART) && *service->to;
}

static bool needs_home(const struct service_move *service, bool fails_back)
{
	return service->change == MOVE_STOP || (fails_back && move_leaves(service));
}

/* Returns the question about the present host, or NULL if the service is no VM that has to start.
 */
static const struct storage_access *add_questions(struct survey *survey,
	const struct service_move *service, const xmlNode *cib, bool fails_back)
{
	const xmlNode *vm = cib_find_primitive(cib, service->id);
	struct storage_access *home = &survey->questions[survey->count];

	if (!vm || cib_kind(vm) != KIND_GUEST || *hypervisor_resource_file(vm) != '/' ||
		(!has_target(service) && !needs_home(service, fails_back)))
		return NULL;
	survey->questions[survey->count++] = (struct storage_access){
		.vm = vm, .host = service->home, .wants_only_definition = true
	};
	if (has_target(service))
		survey->questions[survey->count++] = (struct storage_access){ .vm = vm,
			.host = service->to,
			.is_live = service->change == MOVE_LIVE,
			.wants_only_definition = strcmp(service->to, service->home) == 0 };
	return home;
}

static void note_unchecked(struct survey *survey, const struct storage_access *question,
	const char *subject, const char *verb)
{
	const char *note = arena_printf("%s '%s' %s not checked: %s", subject, question->host, verb,
		question->unchecked ? question->unchecked : "a path has a line break");

	words_add_once(&survey->notes, note);
}

static bool is_system_disk(const char *mount)
{
	return words_contain(words_split("/ /etc /usr /var"), mount);
}

/*
 * A host may lack a definition only if the VM's present host has it on a file system that the other
 * host has not mounted, and a resource may mount it.
 */
static const char *check_definition(struct survey *survey, const struct service_move *service,
	const struct storage_access *home, const struct storage_access *arrival)
{
	const xmlNode *vm = home->vm;
	const char *path = hypervisor_resource_file(vm);
	const struct storage_access *silent = arrival;

	if (arrival->state == DEFINITION_PRESENT || definition_path_has_rules(vm))
		return NULL;
	if (arrival->state == DEFINITION_MISSING &&
		(definition_path_may_be_mounted(xmlDocGetRootElement(vm->doc), path) ||
			(service->change != MOVE_LIVE && vm_needs_file_provider(vm)))) {
		if (home->state == DEFINITION_PRESENT && !is_system_disk(home->mount) &&
			strcmp(home->mount, arrival->mount) != 0)
			return NULL;
		silent = home;
	}
	if (silent->state == DEFINITION_UNKNOWN) {
		note_unchecked(survey, silent, "the VMs' definitions on", "were");
		return NULL;
	}
	return arena_printf("'%s' would have to run on '%s', which lacks its definition '%s' (%s)",
		service->id, arrival->host, path,
		home->state == DEFINITION_PRESENT ? arena_printf("copy it from '%s'", home->host)
						  : "copy it from another host, or restore it");
}

static const char *check_needs(struct survey *survey, const struct storage_access *arrival)
{
	const char *reason = arrival->problem ? arrival->problem : arrival->lack;

	if (reason)
		return arena_printf("'%s' would move to '%s', where %s", xml_get(arrival->vm, "id"),
			arrival->host, reason);
	if (arrival->wants_only_definition || !arrival->unchecked)
		return NULL;
	if (storage_access_applies(arrival->vm))
		note_unchecked(survey, arrival, "the storage of", "was");
	if (arrival->state != DEFINITION_UNKNOWN)
		note_unchecked(survey, arrival, "the VMs' networks and files on", "were");
	return NULL;
}

const char **migration_targets_find_faults(
	const struct service_moves *services, const xmlDoc *cib, bool fails_back)
{
	const size_t most = 2 * (size_t)services->count + 1;
	struct survey survey = { .questions = arena_alloc(most * sizeof(*survey.questions)) };
	const struct storage_access **homes =
		arena_alloc(most * sizeof(const struct storage_access *));
	const struct deadline deadline = deadline_in(STORAGE_MS);
	const char **faults = arena_alloc(most * sizeof(*faults));
	bool has_fault = false;

	for (int i = 0; i < services->count; i++)
		homes[i] = add_questions(
			&survey, &services->each[i], xmlDocGetRootElement(cib), fails_back);
	if (!survey.count)
		return faults;
	storage_access_ask(session_self(), survey.questions, survey.count, &deadline);
	for (int i = 0; i < services->count; i++) {
		const struct service_move *service = &services->each[i];

		if (homes[i])
			faults[i] = fencing_risk_explain(homes[i]);
		if (homes[i] && !faults[i] && has_target(service))
			faults[i] = check_definition(&survey, service, homes[i], homes[i] + 1);
		if (homes[i] && !faults[i] && needs_home(service, fails_back))
			faults[i] = check_definition(&survey, service, homes[i], homes[i]);
		if (homes[i] && !faults[i] && has_target(service))
			faults[i] = check_needs(&survey, homes[i] + 1);
		has_fault |= faults[i] != NULL;
	}
	for (int i = 0; i < survey.notes.count && !has_fault; i++)
		cli_report("note", "%s", survey.notes.word[i]);
	return faults;
}

enum exit_code migration_targets_check(
	const struct service_moves *services, const xmlDoc *cib, bool fails_back)
{
	const char **faults = migration_targets_find_faults(services, cib, fails_back);

	for (int i = 0; i < services->count; i++)
		if (faults[i])
			return cli_error(0, NULL, "nothing was moved: %s", faults[i]);
	return EXIT_OK;
}
