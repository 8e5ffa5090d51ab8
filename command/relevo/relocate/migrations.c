// SPDX-License-Identifier: GPL-2.0-or-later
/* migrations: follows each announced migration in the scheduler's status and in the history. */
#include "relocate/migrations.h"

#include "cib/migration_records.h"
#include "cli/common.h"
#include "cli/format.h"
#include "cluster/constraints.h"
#include "cluster/history.h"
#include "cluster/resource_status.h"
#include "cluster/scheduler.h"
#include "cluster/session.h"

#define IDLE_WAIT_MS 10000
#define IDLE_POLL_MS 500

/* The longest silence while a VM migrates. */
#define PROGRESS_MS 60000

static void add_migration(struct migrations *list, const xmlDoc *cib, const char *id,
	const char *from, const char *to)
{
	const xmlNode *primitive = cib_find_primitive(xmlDocGetRootElement(cib), id);

	if (primitive)
		arena_append(list->each, list->count,
			(struct migration){ .id = arena_printf("%s", id),
				.from = from,
				.to = to,
				.is_vm = cib_kind(primitive) == KIND_GUEST,
				.was_on_target =
					history_has_arrival(xmlDocGetRootElement(cib), to, id),
				.source_start =
					history_begun(xmlDocGetRootElement(cib), from, id) });
}

static bool has_dependent(const char *id, const struct service_moves *predicted, const xmlDoc *cib)
{
	const xmlNode *root = xmlDocGetRootElement(cib), *first = cib_find_primitive(root, id);

	for (int i = 0; i < predicted->count; i++) {
		const xmlNode *then = predicted->each[i].change == MOVE_RESTART
					      ? cib_find_primitive(root, predicted->each[i].id)
					      : NULL;

		if (then && constraints_order(first, then))
			return true;
	}
	return false;
}

struct migrations migrations_predicted(const struct service_moves *predicted, const xmlDoc *cib)
{
	struct migrations list = { 0 };

	for (int i = 0; i < predicted->count; i++) {
		const struct service_move *service = &predicted->each[i];

		/* A resource that is listed on two nodes is migrating already. */
		if (service->change == MOVE_LIVE && !strchr(service->home, ' '))
			add_migration(&list, cib, service->id, service->home, service->to);
	}
	for (int i = 0; i < list.count; i++)
		list.each[i].has_dependent = has_dependent(list.each[i].id, predicted, cib);
	return list;
}

const char *migrations_format(const struct migrations *migrations)
{
	struct words pairs = { 0 };

	for (int i = 0; i < migrations->count; i++)
		words_add(&pairs,
			arena_printf("%s %s", migrations->each[i].id, migrations->each[i].from));
	return words_join(&pairs, " ");
}

struct migrations migrations_parse(const char *text, const xmlDoc *cib)
{
	const struct words *words = words_split(text);
	struct migrations list = { .inherited = true };

	for (int i = 0; i + 1 < words->count; i += 2)
		add_migration(&list, cib, words->word[i], words->word[i + 1], "");
	return list;
}

void migrations_clear_history(const struct migrations *migrations)
{
	struct deadline idle = deadline_in(IDLE_WAIT_MS);

	for (int i = 0; i < migrations->count;) {
		const struct migration *migration = &migrations->each[i];
		char why[REASON_MAX];
		int r = 0;

		if (migration->was_on_target)
			r = migration_records_delete(
				migration->id, migration->to, false, session_deadline(), why);
		if (r == 0) {
			i++;
		} else if (r == -EBUSY && deadline_left(&idle) > 0) {
			deadline_pause(&idle, IDLE_POLL_MS);
		} else {
			cli_report("warning",
				"the records of earlier migrations stay: %s (change nothing in the cluster until the migrations have ended)",
				r == -EBUSY ? "the cluster has pending actions" : why);
			return;
		}
	}
}

int migrations_count_vms(const struct migrations *migrations)
{
	int count = 0;

	for (int i = 0; i < migrations->count; i++)
		count += migrations->each[i].is_vm;
	return count;
}

bool migrations_have_arrived(const struct migrations *migrations)
{
	for (int i = 0; i < migrations->count; i++)
		if (migrations->each[i].state != MIGRATION_ARRIVED)
			return false;
	return true;
}

/* Scales the remaining estimates by the speed so far. Returns ms, or 0 if that is unknown. */
static long long estimate_rest(const struct migrations *migrations, long long now)
{
	double done = 0, rest = 0;

	for (int i = 0; i < migrations->count; i++) {
		const struct migration *migration = &migrations->each[i];
		double weight = migrations->basis ? (double)migration->estimate_ms : 1;

		if (migration->is_vm && migration->state == MIGRATION_ARRIVED)
			done += weight;
		else if (migration->is_vm)
			rest += weight;
	}
	if (migrations->inherited || done <= 0)
		return 0;
	return (long long)((double)(now - migrations->began) * rest / done);
}

static void print_progress(
	struct migrations *migrations, const struct migration *vm, long long now, FILE *output)
{
	long long rest_ms = estimate_rest(migrations, now);
	char rest[80] = "";
	int arrived = 0;

	for (int i = 0; i < migrations->count; i++)
		arrived +=
			migrations->each[i].is_vm && migrations->each[i].state == MIGRATION_ARRIVED;
	if (rest_ms >= 1000 && vm->state == MIGRATION_ARRIVED)
		snprintf(rest, sizeof(rest), ", about %s left", format_age(rest_ms / 1000));
	if (vm->state == MIGRATION_ARRIVED)
		cli_print_line(output, "%s %s on %s (%d of %d)%s", vm->id,
			vm->was_restarted ? "was RESTARTED" : "has arrived", vm->place, arrived,
			migrations_count_vms(migrations), rest);
	else
		cli_print_line(output, "%s is migrating (%d of %d done after %s)", vm->id, arrived,
			migrations_count_vms(migrations),
			format_age((now - migrations->began) / 1000));
	migrations->last_print = now;
}

/* Sets `place` if the resource runs on a single other node, and no action is pending. */
static void update_place(struct migration *migration, const xmlNode *status, const xmlNode *element)
{
	struct resource_places places = status_places(status, element);
	auto_free char *node = status_format_nodes(status, places.all);

	if (node_set_count(places.all) != 1 || status_is_changing(element) ||
		strcmp(node, migration->from) == 0)
		migration->place = NULL;
	else if (!migration->place || strcmp(node, migration->place) != 0)
		migration->place = arena_printf("%s", node);
}

static bool shows_restart(
	const struct migrations *migrations, const struct migration *migration, const xmlDoc *cib)
{
	const xmlNode *root = xmlDocGetRootElement(cib);
	const char *node = migration->place ? migration->place : migration->from;
	long long start = history_begun(root, node, migration->id);

	if (!migration->place)
		return start > migration->source_start &&
		       !history_came_live(root, node, migration->id);
	if (history_came_live(root, node, migration->id))
		return false;
	/* While no command was watching, a refresh may have erased the history. */
	return !migrations->inherited ||
	       (start && (!migrations->until || start <= migrations->until));
}

/* Checks at once, because a cleanup may erase the history before the last VM has arrived. */
static void note_arrival(const struct migrations *migrations, struct migration *migration)
{
	session_round();
	xmlDoc *cib = session_cib();

	if (!cib)
		return;
	migration->state = MIGRATION_ARRIVED;
	migration->was_restarted = shows_restart(migrations, migration, cib);
}

void migrations_update(struct migrations *migrations, const xmlDoc *reply, FILE *output)
{
	const xmlNode *status = scheduler_status(reply);
	long long now = deadline_now();
	bool is_overdue;

	if (!migrations->began)
		migrations->began = migrations->last_print = now;
	is_overdue = now - migrations->last_print >= PROGRESS_MS;
	for (int i = 0; i < migrations->count; i++) {
		struct migration *migration = &migrations->each[i];
		const xmlNode *element =
			status_find_resource(xml_child(status, "resources"), migration->id);
		enum migration_state before = migration->state;

		if (before == MIGRATION_ARRIVED)
			continue;
		update_place(migration, status, element);
		if (migration->place)
			note_arrival(migrations, migration);
		else if (xml_is(element, "role", "Migrating"))
			migration->state = MIGRATION_RUNNING;
		if (output && migration->is_vm &&
			(migration->state != before || (is_overdue && before == MIGRATION_RUNNING)))
			print_progress(migrations, migration, now, output);
	}
}

const struct migration *migrations_next_restart(struct migrations *migrations, const xmlDoc *cib)
{
	for (int i = 0; i < migrations->count; i++) {
		struct migration *migration = &migrations->each[i];

		if (migration->state != MIGRATION_ARRIVED)
			migration->was_restarted = shows_restart(migrations, migration, cib);
		if (migration->was_restarted && !migration->is_reported) {
			migration->is_reported = true;
			return migration;
		}
	}
	return NULL;
}
