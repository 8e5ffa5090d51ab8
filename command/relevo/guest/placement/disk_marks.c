// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * disk_marks: a mark is an empty directory with a random name, which no copy can have. The marks
 * are deleted before any host is admitted. So a repeated command finds those of an interrupted one.
 */
#include "guest/placement/disk_marks.h"

#include "cli/common.h"
#include "guest/guest_xml.h"

#define MARK_PREFIX ".relevo-join-"

/* Each source has a mark of its own, because two zones may have different exports at one path. */
struct source {
	const char *host, *mark;
	struct words disks;
	struct source *next;
};

static struct {
	struct source *sources;
	struct words targets;
} marks;

static struct source *find_or_add_source(const char *host)
{
	struct source **end = &marks.sources;
	char uuid[37];

	while (*end && strcmp((*end)->host, host) != 0)
		end = &(*end)->next;
	if (*end)
		return *end;
	guest_new_uuid(uuid);
	*end = arena_alloc(sizeof(**end));
	**end = (struct source){ .host = host, .mark = arena_printf(MARK_PREFIX "%s", uuid) };
	return *end;
}

const char *disk_marks_add(const char *source, const char *target, const struct words *disks)
{
	struct source *entry = find_or_add_source(source);

	for (int i = 0; i < disks->count; i++)
		words_add_once(&entry->disks, disks->word[i]);
	words_add_once(&marks.targets, target);
	return entry->mark;
}

static const char *as_lines(const struct words *words)
{
	return arena_printf("%s\n", words_join(words, "\n"));
}

void disk_marks_plan(struct plan *plan)
{
	struct words awaited = { 0 };
	struct plan_step *step;

	if (!marks.sources)
		return;
	for (const struct source *source = marks.sources; source; source = source->next) {
		step = plan_add_step(plan, source->host, "relevo_mark_disks %s", source->mark);
		step->input = as_lines(&source->disks);
		step->shows_output = true;
		for (int i = 0; i < source->disks.count; i++)
			words_add(&awaited,
				arena_printf("%s %s", source->mark, source->disks.word[i]));
	}
	step = plan_add_step(plan, words_join(&marks.targets, " "), "relevo_await_marks");
	step->input = as_lines(&awaited);
	step->title = "checking that the hosts share the VMs' directories";
	for (const struct source *source = marks.sources; source; source = source->next)
		plan_add_step(plan, source->host, "relevo_unmark_disks " MARK_PREFIX)->input =
			as_lines(&source->disks);
}
