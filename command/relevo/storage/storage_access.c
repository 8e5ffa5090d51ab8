// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * storage_access: a host first sends its own copies of the definitions, and then checks what they
 * need. What several VMs need is checked once.
 */
#include "storage/storage_access.h"

#include "cli/common.h"
#include "cluster/allow_list.h"
#include "guest/definition_path.h"
#include "guest/host_list.h"
#include "guest/hypervisor.h"
#include "guest/vm_needs.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "remote/volume.h"

#define WARN_MS       10000
#define DEFINITION_MS 10000
#define WRITER_MS     30000

#define STORAGE_HANGS 124 /* an exit code of relevo_check_need */

/* The needs that each host checks in one call of relevo_check_needs. */
struct queries {
	struct words hosts;
	struct words *lines;     /* for each of the hosts */
	struct host_call *calls; /* the same, after run_queries() */
};

enum verdict { NEED_MET, NEED_UNMET, NEED_UNCHECKED };

struct answer {
	enum verdict verdict;
	const char *text; /* the output of the check, or why the check was not made */
	bool hangs;       /* the storage or the host does not answer */
};

/* The lines for one question, by the part of the answer that they decide. */
struct requirements {
	struct words storage, other, advised;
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

static const char *format_need(const char *kind, const char *name)
{
	return arena_printf("%s - %s", kind, name);
}

static void add_need(struct queries *queries, const char *host, const char *line)
{
	int count = queries->hosts.count, number = find_or_add(&queries->hosts, host);

	if (number == count)
		arena_append(queries->lines, count, (struct words){ 0 });
	words_add_once(&queries->lines[number], line);
}

static void add_needs(struct queries *queries, const char *host, const struct words *lines)
{
	for (int i = 0; i < lines->count; i++)
		add_need(queries, host, lines->word[i]);
}

static void run_queries(const char *self, struct queries *queries, const struct deadline *deadline)
{
	int count = queries->hosts.count;

	if (!count)
		return;
	queries->calls = arena_alloc((size_t)count * sizeof(*queries->calls));
	for (int i = 0; i < count; i++)
		queries->calls[i] = (struct host_call){ .host = queries->hosts.word[i],
			.commands = shell_command("relevo_check_needs"),
			.input = arena_printf("%s\n", words_join(&queries->lines[i], "\n")) };
	host_call_all(self, queries->calls, count, deadline);
	for (int i = 0; i < count; i++)
		arena_own(queries->calls[i].text);
}

/* Parses the reply of relevo_check_needs. The answers that precede a failure of the call count. */
static struct answer read_answer(struct queries *queries, const char *host, const char *line)
{
	int number = find_or_add(&queries->hosts, host);
	const struct host_call *call = &queries->calls[number];
	size_t size;
	const char *part = reply_part(call->text,
		arena_printf("need-%d", find_or_add(&queries->lines[number], line)), &size);
	const char *text = memchr(part, '\n', size);
	int status = atoi(part);

	/* A call that has failed may have been interrupted within its last part. */
	if (!text || (call->status && !part[size]))
		return (struct answer){ .verdict = NEED_UNCHECKED,
			.text = call->status ? call->why : "its storage hangs",
			.hangs = call->status < 0 };
	while (part + size > text + 1 && part[size - 1] == '\n')
		size--;
	text = arena_printf("%.*s", (int)(part + size - text - 1), text + 1);
	if (status == 0)
		return (struct answer){ .verdict = NEED_MET, .text = text };
	return (struct answer){ status == PLAN_UNCHECKED ? NEED_UNCHECKED : NEED_UNMET,
		*text ? text : arena_printf("the check '%s' fails", line),
		status == STORAGE_HANGS };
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

bool storage_access_applies(const xmlNode *vm)
{
	return *cib_parameter(vm, "volume_group") ? !vm_needs_other_resources(vm)
						  : needs_files_in_advance(vm);
}

static void add_drawbacks(struct words *lines, const char *path, bool is_live)
{
	words_add(lines, format_need("locks", path));
	words_add(lines, format_need("errors", path));
	if (is_live)
		words_add(lines, format_need("migration", path));
}

/* A host in a fixed list may have its own copy of a file, or be the server of the others. */
static void list_storage(const struct storage_access *question, const struct vm_needs *needs,
	struct requirements *ret)
{
	const xmlNode *vm = question->vm;
	const char *group = cib_parameter(vm, "volume_group");
	bool is_pool = allow_list_is_pool(allow_list_find(vm));

	if (*group && !strchr(group, '\n'))
		words_add(&ret->storage, format_need("group", group));
	if (*group && question->is_live && !allow_list_local_host(vm))
		words_add(&ret->storage, format_need("hook", question->host));
	for (int i = 0; is_pool && i < needs->groups.count; i++)
		words_add(&ret->storage, format_need("group", needs->groups.word[i]));
	if (!needs_files_in_advance(vm))
		return;
	for (int i = 0; i < needs->files.count; i++) {
		words_add(&ret->storage,
			format_need(is_pool ? "shared" : "present", needs->files.word[i]));
		if (question->wants_drawbacks)
			add_drawbacks(&ret->advised, needs->files.word[i],
				question->is_live && !has_migrate_option(vm, "--unsafe"));
	}
}

/* What a resource of the cluster may provide exists only where that resource runs. */
static struct requirements list_requirements(const struct storage_access *question)
{
	const xmlNode *vm = question->vm;
	const struct vm_needs needs = vm_needs_of(vm, question->definition);
	struct requirements found = { 0 };
	unsigned classes = 0;

	if (storage_access_applies(vm) && !question->skips_storage)
		list_storage(question, &needs, &found);
	if (!needs.list || definition_path_has_rules(vm)) /* this host may use another file */
		return found;
	if (vm_needs_select(&needs, NEED_SETUP | NEED_FIRMWARE).count &&
		!vm_needs_network_provider(vm))
		classes |= NEED_SETUP | NEED_FIRMWARE;
	if (vm_needs_select(&needs, NEED_FILE | NEED_MEDIUM).count && !vm_needs_file_provider(vm) &&
		!question->skips_storage)
		classes |= NEED_FILE | (has_migrate_option(vm, "--copy-storage") ? 0 : NEED_MEDIUM);
	found.other = vm_needs_select(&needs, classes);
	return found;
}

/* The line that fetches a VM's definition, or NULL if there is nothing to fetch. */
static const char *find_definition_need(const struct storage_access *question)
{
	const char *path = hypervisor_resource_file(question->vm);

	if (question->state != DEFINITION_UNKNOWN || *path != '/' || strchr(path, '\n'))
		return NULL;
	return format_need("config", path);
}

static void fetch_definitions(const char *self, struct storage_access questions[], int count,
	const struct deadline *deadline)
{
	const struct deadline slice = deadline_slice(deadline, DEFINITION_MS);
	struct queries queries = { 0 };

	for (int i = 0; i < count; i++)
		if (find_definition_need(&questions[i]))
			add_need(&queries, questions[i].host, find_definition_need(&questions[i]));
	run_queries(self, &queries, &slice);
	for (struct storage_access *question = questions; question && question < questions + count;
		question++) {
		const char *line = find_definition_need(question), *text;
		struct answer answer;

		if (!line)
			continue;
		answer = read_answer(&queries, question->host, line);
		if (answer.verdict == NEED_UNCHECKED) {
			question->unchecked = answer.text;
			continue;
		}
		text = answer.text + strcspn(answer.text, "\n");
		question->mount = arena_printf("%.*s", (int)(text - answer.text), answer.text);
		question->state =
			answer.verdict == NEED_MET ? DEFINITION_PRESENT : DEFINITION_MISSING;
		if (*text)
			question->definition = vm_definition_read(
				text + 1, strlen(text + 1), xml_get(question->vm, "id"));
	}
}

/* The reasons why needs are not met, each once. Records in the question if one is unchecked. */
static struct words list_failures(
	struct queries *queries, struct storage_access *question, const struct words *lines)
{
	struct words reasons = { 0 };

	for (int i = 0; i < lines->count; i++) {
		const struct answer answer = read_answer(queries, question->host, lines->word[i]);

		if (answer.verdict == NEED_UNMET)
			words_add_once(&reasons, answer.text);
		else if (answer.verdict == NEED_UNCHECKED && !question->unchecked)
			question->unchecked = answer.text;
	}
	return reasons;
}

static const char *first_word(struct words list)
{
	return list.count ? list.word[0] : NULL;
}

void storage_access_ask(const char *self, struct storage_access questions[], int count,
	const struct deadline *deadline)
{
	struct requirements *asked = arena_alloc((size_t)(count + 1) * sizeof(*asked));
	struct queries queries = { 0 };

	fetch_definitions(self, questions, count, deadline);
	for (int i = 0; i < count; i++) {
		if (questions[i].state == DEFINITION_UNKNOWN || questions[i].wants_only_definition)
			continue;
		asked[i] = list_requirements(&questions[i]);
		add_needs(&queries, questions[i].host, &asked[i].storage);
		add_needs(&queries, questions[i].host, &asked[i].advised);
	}
	/* These come last, because only the checks of storage notice that it hangs. */
	for (int i = 0; i < count; i++)
		add_needs(&queries, questions[i].host, &asked[i].other);
	run_queries(self, &queries, deadline);
	for (int i = 0; i < count; i++) {
		struct storage_access *question = &questions[i];

		question->problem =
			first_word(list_failures(&queries, question, &asked[i].storage));
		question->lack = first_word(list_failures(&queries, question, &asked[i].other));
		question->drawbacks = list_failures(&queries, question, &asked[i].advised);
		question->is_late = question->unchecked && deadline_left(deadline) <= 0;
	}
}

static struct answer ask_writer(const char *self, const char *writer, const char *line)
{
	const struct deadline deadline = deadline_in(WRITER_MS);
	struct queries queries = { 0 };

	add_need(&queries, writer, line);
	run_queries(self, &queries, &deadline);
	return read_answer(&queries, writer, line);
}

/* Returns NULL, or why the host does not meet the need or cannot check it. */
static const char *find_lack(const char *self, const char *writer, const char *line)
{
	const struct answer answer = ask_writer(self, writer, line);

	return answer.verdict == NEED_MET ? NULL : answer.text;
}

/*
 * Outside a pool, a local directory may be intended: the writer may have its own copy, or be the
 * server of the others. But it is neither if it lacks a file that another host has on a shared
 * mount.
 */
static const char *check_fixed_writer(
	const struct words *holders, const char *self, const char *writer, const char *path)
{
	const char *reason = find_lack(self, writer, format_need("directory", path));
	const struct deadline deadline = deadline_in(WARN_MS);
	const char *line = format_need("shared", path);
	struct queries queries = { 0 };

	for (int i = 0; reason && i < holders->count; i++)
		if (!host_name_equal(holders->word[i], writer))
			add_need(&queries, holders->word[i], line);
	run_queries(self, &queries, &deadline);
	for (int i = 0; i < queries.hosts.count; i++) {
		const struct answer answer = read_answer(&queries, queries.hosts.word[i], line);

		if (answer.verdict == NEED_MET)
			return reason;
		if (answer.verdict == NEED_UNCHECKED)
			cli_report("note",
				"whether '%s' has '%s' on shared storage was not checked: %s",
				queries.hosts.word[i], path, answer.text);
	}
	return NULL;
}

const char *storage_access_check_writer(
	const xmlNode *vm, const char *self, const char *writer, const char *path)
{
	const xmlNode *list = allow_list_find(vm);
	const struct words holders = host_list_holders(vm);
	bool is_pool = allow_list_is_pool(list);
	struct volume_id volume;
	struct answer file;
	bool is_shared = storage_access_applies(vm) && !allow_list_local_host(vm);

	if (list && !words_contain(&holders, writer))
		return arena_printf("'%s' is not a host of '%s' (run the command on one of: %s)",
			writer, xml_get(vm, "id"), words_join(&holders, ", "));
	if (strchr(path, '\n'))
		return NULL;
	if (is_shared && volume_parse(path, &volume) &&
		(is_pool || strcmp(volume.group, cib_parameter(vm, "volume_group")) == 0))
		return find_lack(self, writer, format_need("group", volume.group));
	if (strncmp(path, "/dev/", 5) == 0)
		return NULL;
	file = ask_writer(self, writer, format_need("present", path));
	if (file.hangs)
		return file.text;
	if (!is_shared || !needs_files_in_advance(vm))
		return NULL;
	if (is_pool)
		return find_lack(self, writer, format_need("directory", path));
	return file.verdict == NEED_MET ? NULL : check_fixed_writer(&holders, self, writer, path);
}

void storage_access_require_group(
	struct plan *plan, const char *hosts, const char *group, bool needs_locks)
{
	struct commands check = shell_command("relevo_reach_group %s", group);

	for (const struct plan_check *other = plan->checks; other; other = other->next)
		if (strcmp(other->run.text, check.text) == 0 && other->needs_locks == needs_locks)
			return;
	plan_add_check(plan, hosts, "the shared storage is incomplete", check)->needs_locks =
		needs_locks;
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
	const struct deadline deadline = deadline_in(WARN_MS);
	struct words *found = arena_alloc((size_t)(hosts->count + 1) * sizeof(*found));
	struct words lines = { 0 }, drawbacks = { 0 };
	struct queries queries = { 0 };

	add_drawbacks(&lines, directory, true);
	for (int i = 0; i < hosts->count; i++)
		add_needs(&queries, hosts->word[i], &lines);
	run_queries(self, &queries, &deadline);
	for (int i = 0; i < hosts->count; i++) {
		found[i] = list_failures(
			&queries, &(struct storage_access){ .host = hosts->word[i] }, &lines);
		for (int j = 0; j < found[i].count; j++)
			words_add_once(&drawbacks, found[i].word[j]);
	}
	for (int i = 0; i < drawbacks.count; i++) {
		struct words affected = { 0 };

		for (int j = 0; j < hosts->count; j++)
			if (words_contain(&found[j], drawbacks.word[i]))
				words_add(&affected, hosts->word[j]);
		cli_report("warning", "on %s: %s", words_join(&affected, ", "), drawbacks.word[i]);
	}
}
