// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * storage_access: a host first sends its own copies of the definitions, and then checks what they
 * need. What several VMs need is checked once.
 */
#include "storage/storage_access.h"

#include <stdlib.h>
#include <string.h>

#include "base/xml.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "cluster/allow_list.h"
#include "guest/host_list.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "remote/volume.h"
#include "storage/vm_needs.h"

#define WARN_MS 10000

/* Lines "KIND NAME" for relevo_survey_storage. */
struct requirements {
	struct words needed, advised;
};

struct survey {
	struct storage_access *questions;
	struct requirements *requirements; /* for each question */
	int count;
	struct words hosts;
	struct host_call *calls; /* for each host */
	struct words *inputs;    /* for each host, the lines of its present call */
};

/* Returns the position of the word. */
static int find_or_add(struct words *list, const char *word)
{
	for (int i = 0; i < list->count; i++)
		if (strcmp(list->word[i], word) == 0)
			return i;
	words_add(list, word);
	return list->count - 1;
}

static bool has_migrate_option(const xmlNode *vm, const char *option)
{
	return strstr(cib_parameter(vm, "migrate_options"), option);
}

/* Any resource that a VM waits for may mount its files, unless it is known to do something else. */
static bool needs_files_in_advance(const xmlNode *vm)
{
	return !has_migrate_option(vm, "--copy-storage") && !vm_needs_mirrors(vm).count &&
	       !vm_needs_file_provider(vm);
}

bool storage_access_applies(const xmlNode *primitive)
{
	const char *path = cib_parameter(primitive, "config");

	if (!cib_is_agent(primitive, guest_agents) || *path != '/' || strchr(path, '\n'))
		return false;
	return *cib_parameter(primitive, "volume_group") ? !vm_needs_other_resources(primitive)
							 : needs_files_in_advance(primitive);
}

static void require(struct words *list, const char *kind, const char *name)
{
	words_add(list, arena_printf("%s %s", kind, name));
}

/* A host in a fixed list may have its own copy of a file, or be the server of the others. */
static struct requirements list_requirements(
	const struct storage_access *question, const char *definition)
{
	const xmlNode *vm = question->vm, *list = host_list_find(vm);
	const char *group = cib_parameter(vm, "volume_group");
	bool is_pool = list && host_list_kind(list) == HOST_LIST_POOL;
	struct vm_needs needs = vm_needs_read(vm, definition);
	struct requirements found = { 0 };

	if (*group && !strchr(group, '\n'))
		require(&found.needed, "group", group);
	if (*group && question->is_live && !allow_list_local_host(vm))
		require(&found.needed, "hook", question->host);
	for (int i = 0; is_pool && i < needs.groups.count; i++)
		require(&found.needed, "group", needs.groups.word[i]);
	if (!needs_files_in_advance(vm))
		return found;
	for (int i = 0; i < needs.files.count; i++) {
		const char *file = needs.files.word[i];

		require(&found.needed, is_pool ? "shared" : "present", file);
		if (question->wants_drawbacks)
			require(&found.advised, "locks", file);
		if (question->wants_drawbacks && question->is_live &&
			!has_migrate_option(vm, "--unsafe"))
			require(&found.advised, "migration", file);
	}
	return found;
}

/* Calls the hosts that have input. The questions about one that fails stay unchecked. */
static void call_hosts(struct survey *survey, const char *self, struct commands commands,
	const struct deadline *deadline)
{
	struct host_call *calls = arena_alloc((size_t)survey->hosts.count * sizeof(*calls));
	int count = 0;

	for (int i = 0; i < survey->hosts.count; i++)
		if (survey->inputs[i].count)
			calls[count++] = (struct host_call){ .host = survey->hosts.word[i],
				.commands = commands,
				.input = arena_printf(
					"%s\n", words_join(&survey->inputs[i], "\n")) };
	host_call_all(self, calls, count, deadline);
	for (int i = 0; i < count; i++) {
		struct host_call *kept = &survey->calls[find_or_add(&survey->hosts, calls[i].host)];

		free(kept->text);
		*kept = calls[i];
	}
	for (int i = 0; i < survey->count; i++) {
		struct storage_access *question = &survey->questions[i];
		const struct host_call *call =
			&survey->calls[find_or_add(&survey->hosts, question->host)];

		if (!call->status || question->unchecked)
			continue;
		question->unchecked = arena_printf("%s", call->why);
		question->is_late = deadline_left(deadline) <= 0;
	}
}

/* The part of a host's reply that belongs to a line of its input, or "". */
static const char *find_answer(
	struct survey *survey, const char *host, const char *part, const char *line)
{
	int number = find_or_add(&survey->hosts, host);
	size_t size;
	const char *text = reply_part(survey->calls[number].text,
		arena_printf("%s-%d", part, find_or_add(&survey->inputs[number], line)), &size);

	while (size && text[size - 1] == '\n')
		size--;
	return arena_printf("%.*s", (int)size, text);
}

static void add_input(struct survey *survey, const char *host, const struct words *lines)
{
	for (int i = 0; i < lines->count; i++)
		find_or_add(&survey->inputs[find_or_add(&survey->hosts, host)], lines->word[i]);
}

static void read_requirements(
	struct survey *survey, const char *self, const struct deadline *deadline)
{
	struct storage_access *questions = survey->questions;

	for (int i = 0; i < survey->count; i++)
		find_or_add(&survey->inputs[find_or_add(&survey->hosts, questions[i].host)],
			cib_parameter(questions[i].vm, "config"));
	call_hosts(survey, self, shell_command("relevo_show_definitions"), deadline);
	for (int i = 0; i < survey->count; i++)
		if (!questions[i].unchecked)
			survey->requirements[i] = list_requirements(
				&questions[i], find_answer(survey, questions[i].host, "definition",
						       cib_parameter(questions[i].vm, "config")));
}

static void read_answer(struct survey *survey, int number)
{
	struct storage_access *question = &survey->questions[number];
	const struct requirements *asked = &survey->requirements[number];

	for (int i = 0; i < asked->needed.count && !question->problem; i++) {
		const char *reason =
			find_answer(survey, question->host, "failure", asked->needed.word[i]);

		question->problem = *reason ? reason : NULL;
	}
	for (int i = 0; i < asked->advised.count; i++) {
		const char *reason =
			find_answer(survey, question->host, "failure", asked->advised.word[i]);

		if (*reason)
			find_or_add(&question->drawbacks, reason);
	}
}

void storage_access_ask(const char *self, struct storage_access questions[], int count,
	const struct deadline *deadline)
{
	struct survey survey = { .questions = questions, .count = count };

	if (!count)
		return;
	survey.requirements = arena_alloc((size_t)count * sizeof(*survey.requirements));
	survey.calls = arena_alloc((size_t)count * sizeof(*survey.calls));
	survey.inputs = arena_alloc((size_t)count * sizeof(*survey.inputs));
	read_requirements(&survey, self, deadline);
	memset(survey.inputs, 0, (size_t)count * sizeof(*survey.inputs));
	for (int i = 0; i < count; i++) {
		add_input(&survey, questions[i].host, &survey.requirements[i].needed);
		add_input(&survey, questions[i].host, &survey.requirements[i].advised);
	}
	call_hosts(&survey, self, shell_command("relevo_survey_storage"), deadline);
	for (int i = 0; i < count; i++)
		if (!questions[i].unchecked)
			read_answer(&survey, i);
	for (int i = 0; i < survey.hosts.count; i++)
		free(survey.calls[i].text);
}

const char *storage_access_check_writer(const xmlNode *vm, const char *self, const char *path)
{
	const xmlNode *list = host_list_find(vm);
	const struct words holders = host_list_holders(vm);
	struct commands check = { 0 };
	struct volume_id volume;
	char why[REASON_MAX];

	if (list && !words_contain(&holders, self))
		return arena_printf("'%s' is not a host of '%s' (run the command on one of: %s)",
			self, xml_get(vm, "id"), words_join(&holders, ", "));
	if (!storage_access_applies(vm) || allow_list_local_host(vm))
		return NULL;
	if (volume_parse(path, &volume) &&
		(allow_list_is_pool(list) ||
			strcmp(volume.group, cib_parameter(vm, "volume_group")) == 0))
		check = shell_command("relevo_reach_group %s", volume.group);
	else if (strncmp(path, "/dev/", 5) != 0 && allow_list_is_pool(list) &&
		 needs_files_in_advance(vm))
		check = shell_command("relevo_reach_directory %s", path);
	if (!check.text || arena_own(host_run(self, self, check, 30000, why)))
		return NULL;
	return arena_printf("%s", why);
}

void storage_access_require_group(struct plan *plan, const char *hosts, const char *group)
{
	struct commands check = shell_command("relevo_reach_group %s", group);

	for (const struct plan_check *other = plan->checks; other; other = other->next)
		if (strcmp(other->run.text, check.text) == 0)
			return;
	plan_add_check(plan, hosts, "the shared storage is incomplete", check);
}

void storage_access_plan_hook(struct plan *plan, const xmlNode *cib, const char *host)
{
	cib_each_of_agent (vm, cib, guest_agents) {
		struct words hosts = { 0 };

		if (*cib_parameter(vm, "volume_group") && !allow_list_local_host(vm))
			hosts = host_list_of(vm);
		if (!words_contain(&hosts, host))
			continue;
		plan_add_step(plan, host, "relevo_enable_shared_volumes")->shows_output = true;
		return;
	}
}

void storage_access_warn(const char *self, const struct words *hosts, const char *directory)
{
	struct host_call *calls = arena_alloc((size_t)hosts->count * sizeof(*calls));
	struct deadline deadline = deadline_in(WARN_MS);
	struct words drawbacks = { 0 };

	for (int i = 0; i < hosts->count; i++)
		calls[i] = (struct host_call){ .host = hosts->word[i],
			.commands = shell_command("relevo_warn_of_mounts %s", ""),
			.input = arena_printf("%s\n", directory) };
	host_call_all(self, calls, hosts->count, &deadline);
	for (int i = 0; i < hosts->count; i++)
		for (const char *line = calls[i].text, *end; (end = strchr(line, '\n'));
			line = end + 1)
			find_or_add(&drawbacks, arena_printf("%.*s", (int)(end - line), line));
	for (int i = 0; i < drawbacks.count; i++) {
		struct words affected = { 0 };

		for (int j = 0; j < hosts->count; j++)
			if (strstr(calls[j].text, drawbacks.word[i]))
				words_add(&affected, hosts->word[j]);
		cli_report("warning", "on %s: %s", words_join(&affected, ", "), drawbacks.word[i]);
	}
	for (int i = 0; i < hosts->count; i++)
		free(calls[i].text);
}
