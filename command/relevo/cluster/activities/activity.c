// SPDX-License-Identifier: GPL-2.0-or-later
/* activity: turns records, bans, relocation constraints and node attributes into one list. */
#include "cluster/activities/activity.h"

#include "cib/constraint_lookup.h"
#include "cli/common.h"
#include "cli/quote.h"
#include "cluster/activities/drain_state.h"
#include "cluster/activities/relocation_state.h"

static struct activity *add_activity(struct activity **list, enum activity_kind kind)
{
	while (*list)
		list = &(*list)->next;
	*list = arena_alloc(sizeof(**list));
	**list = (struct activity){ .kind = kind,
		.state = OPERATION_UNKNOWN,
		.name = "",
		.subject = "",
		.resource = "",
		.node = "",
		.owner = "",
		.description = "",
		.finish = "",
		.cancel = "",
		.constraint = "",
		.disk = "" };
	return *list;
}

static bool has_prefix(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0;
}

/* relevo remove also takes the name of a VM's file, and records that name. */
static const char *find_resource(const xmlNode *cib, const struct operation_record *record)
{
	const char *file = arena_printf("/etc/relevo/%s.xml", record->subject);

	if (has_prefix(record->key, "host.") || has_prefix(record->key, "cluster."))
		return "";
	if (!cib_find_primitive(cib, record->subject))
		cib_each_primitive (primitive, cib)
			if (strcmp(cib_parameter(primitive, "config"), file) == 0)
				return xml_get(primitive, "id");
	return record->subject;
}

static void add_record(
	struct activity **list, const xmlNode *cib, const struct operation_record *record)
{
	static const char *const names[] = { [ACTIVITY_RESTORE] = "restore",
		[ACTIVITY_ROLLBACK] = "rollback",
		[ACTIVITY_REMOVAL] = "remove" };
	struct activity *activity = add_activity(list, ACTIVITY_RESTORE);

	activity->record = *record;
	activity->state = record->state;
	activity->subject = record->subject;
	activity->resource = find_resource(cib, record);
	activity->owner = record->host;
	if (record->command.count) {
		activity->name = record->command.word[0];
		activity->finish = "relevo";
	}
	while (activity->kind < ACTIVITY_OPERATION &&
		strcmp(names[activity->kind], activity->name) != 0)
		activity->kind++;
	for (int i = 0; i < record->command.count; i++)
		activity->finish = arena_printf(
			"%s %s", activity->finish, shell_word(record->command.word[i]));
	if (*record->cancel)
		activity->cancel = arena_printf(
			"relevo %s %s", shell_word(record->cancel), shell_word(record->subject));
}

/* The second expression of the ban's rule. */
static const xmlNode *find_holder(const xmlNode *location)
{
	const xmlNode *first = xml_child(xml_child(location, "rule"), "expression");

	return first ? xml_next(first, "expression") : NULL;
}

static void add_bans(struct activity **list, const xmlNode *cib)
{
	for (const xmlNode *ban = NULL;
		(ban = next_location(cib->doc, CONSTRAINT_INCOMPLETE, ban));) {
		const char *dot = strrchr(xml_get(ban, "id"), '.');
		struct activity *activity;

		if (!dot)
			continue;
		activity = add_activity(list, ACTIVITY_INCOMPLETE);
		activity->subject = activity->resource = xml_get(ban, "rsc");
		activity->constraint = xml_get(ban, "id");
		activity->disk = dot + 1;
	}
	for (const xmlNode *ban = NULL; (ban = next_location(cib->doc, CONSTRAINT_RESTORE, ban));) {
		struct activity *activity = add_activity(list, ACTIVITY_HOLD);

		activity->subject = activity->resource =
			xml_get(ban, "id") + strlen(CONSTRAINT_RESTORE);
		activity->constraint = xml_get(find_holder(ban), "id");
		activity->owner = xml_get(find_holder(ban), "value");
	}
}

static void describe_relocation(struct activity *activity)
{
	const char *name = activity->marker.name, *detail = activity->marker.detail;

	switch (activity->marker.kind) {
	case RELOCATION_DRAIN:
		activity->description = arena_printf("the drain of %s", name);
		activity->finish = arena_printf("relevo drain %s", shell_word(name));
		activity->cancel = arena_printf("%s --end", activity->finish);
		break;
	case RELOCATION_FAILBACK:
		activity->description = arena_printf("the failback to %s", name);
		activity->finish = arena_printf("relevo drain %s --end", shell_word(name));
		break;
	case RELOCATION_DRILL:
		activity->description =
			*name ? arena_printf("the drill '%s %s'", detail, name) : "a drill";
		activity->finish = "relevo drill --end";
		break;
	case RELOCATION_MOVE:
		activity->description = "the move of all services to their preferred nodes";
		activity->finish = "relevo move --home";
		if (!*name)
			break;
		activity->description = arena_printf(
			"the move of %s to %s", name, *detail ? detail : "its preferred node");
		activity->finish = arena_printf("relevo move %s %s", shell_word(name),
			*detail ? shell_word(detail) : "--home");
		break;
	}
}

static struct activity *add_relocation(struct activity **list, enum activity_kind kind,
	const xmlNode *cib, const struct relocation_marker *marker, bool is_stored)
{
	struct activity *activity = add_activity(list, kind);

	activity->marker = *marker;
	activity->has_marker = is_stored;
	activity->name = relocation_kind_name(marker->kind);
	activity->subject = marker->name;
	activity->owner = marker->node;
	if (is_stored)
		activity->state = relocation_owner_state(cib, marker);
	describe_relocation(activity);
	return activity;
}

const struct drained_resource *activities_drained(const xmlDoc *cib)
{
	struct drained_resource *list = NULL, **end = &list;

	for (const xmlNode *home = NULL; (home = drain_next_constraint(cib, home));) {
		*end = arena_alloc(sizeof(**end));
		**end = (struct drained_resource){ .id = xml_get(home, "rsc"),
			.node = xml_get(home, "node"),
			.is_promoted = *xml_get(home, "role"),
			.is_banned = cib_score(xml_get(home, "score")) < 0 };
		end = &(*end)->next;
	}
	return list;
}

static void add_relocations(struct activity **list, const xmlNode *cib, long long now)
{
	const struct drained_resource *drained = activities_drained(cib->doc);
	long long expires = timed_constraints_expiry(cib->doc);
	struct relocation_marker marker;
	bool is_stored;

	if (expires > now) {
		is_stored = relocation_read_timed(cib->doc, now, &marker);
		add_relocation(list, ACTIVITY_RELOCATION, cib, &marker, is_stored)->expires =
			expires;
	}
	if (drained) {
		is_stored = relocation_read_drain(cib->doc, &marker);
		add_relocation(list, ACTIVITY_DRAIN, cib, &marker, is_stored)->node = drained->node;
	}
	cib_each_node (node, cib)
		if (cib_option(node, "instance_attributes", DRAIN_UPGRADE_ATTRIBUTE)) {
			struct activity *upgrade = add_activity(list, ACTIVITY_UPGRADE);

			upgrade->name = "upgrade";
			upgrade->node = xml_get(node, "uname");
			upgrade->finish = "relevo drain --upgrade";
			upgrade->cancel = "relevo drain --upgrade --end";
		}
}

const struct activity *activities_expired(const xmlNode *cib, long long now)
{
	long long expires = timed_constraints_expiry(cib->doc);
	struct relocation_marker marker;
	struct activity *list = NULL;

	if (expires <= now && relocation_marker_read(cib->doc, TIMED_PREFIX, &marker))
		add_relocation(&list, ACTIVITY_RELOCATION, cib, &marker, true)->expires = expires;
	return list;
}

struct activity *activities_list(
	const xmlNode *cib, const struct operations *operations, long long now)
{
	struct activity *list = NULL;

	for (int i = 0; operations && i < operations->count; i++)
		add_record(&list, cib, &operations->each[i]);
	add_bans(&list, cib);
	for (struct activity *one = list; one; one = one->next)
		one->has_intact_disks = one->state == OPERATION_INTERRUPTED &&
					words_contain(&one->record.notes, REWRITE_NOTE_MARKS) &&
					!activities_find(list, ACTIVITY_INCOMPLETE, one->resource);
	add_relocations(&list, cib, now);
	return list;
}

struct activity *activities_read(const xmlNode *cib)
{
	struct operations operations;

	operations_read(&operations, cib);
	return activities_list(cib, &operations, time(NULL));
}

struct activity *activities_find(
	struct activity *list, enum activity_kind kind, const char *resource)
{
	while (list && (list->kind != kind || (resource && strcmp(list->resource, resource) != 0)))
		list = list->next;
	return list;
}

const struct activity *activities_find_record(const struct activity *list, const char *subcommand)
{
	while (list && (list->kind > ACTIVITY_OPERATION || strcmp(list->name, subcommand) != 0))
		list = list->next;
	return list;
}

bool activity_overwrites_disks(const struct activity *activity)
{
	return activity->kind == ACTIVITY_RESTORE || activity->kind == ACTIVITY_ROLLBACK;
}
