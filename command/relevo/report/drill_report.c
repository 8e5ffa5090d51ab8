// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * drill_report: saves and prints the report of a drill. All output is made from the JSON, because
 * only that is available for the previous drill.
 */
#include "report/drill_report.h"

#include <dirent.h>
#include <fcntl.h>
#include <jansson.h>

#include "base/file.h"
#include "base/json.h"
#include "cli/common.h"
#include "relocate/probe.h"
#include "relocate/relocation_record.h"
#include "relocate/service_moves.h"
#include "report/drill_svg.h"

#define STAMP      "%Y-%m-%dT%H-%M-%SZ"
#define STAMP_SIZE 20 /* bytes of it */

/* For a prefix such as "move-g1.", leaving room for the timestamp and the extension. */
#define PREFIX_MAX 200

/* Bytes of a report's three files, with many services. */
#define REPORT_MAX (256 << 10)

/* A shorter time from the last start to the last reply is only the drill's own polling. */
#define BOOT_MIN_S 5

/* 0, or -errno if there is no room for a report. Some file systems cannot tell. */
static int check_free_space(const char *folder)
{
	auto_close int fd = open(folder, O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600);
	int code = fd < 0 ? 0 : posix_fallocate(fd, 0, REPORT_MAX);

	return code == ENOSPC || code == EDQUOT ? -code : 0;
}

int drill_report_prepare(const char *folder)
{
	char path[PATH_MAX], name[NAME_MAX + 1];
	auto_close int there = -1;
	int r;

	if (snprintf(path, sizeof(path), "%s/x", folder) >= (int)sizeof(path))
		return -ENAMETOOLONG;
	r = file_make_folders(path, 0, 0755);
	if (r == 0)
		r = there = file_folder(path, name);
	if (r < 0)
		return r;
	return access(folder, W_OK | X_OK) < 0 ? -errno : check_free_space(folder);
}

/* "move-g1.": what the files of such a drill begin with. */
static const char *format_file_prefix(const struct relocation_record *record)
{
	char *name = (char *)arena_printf("%s-%s", record->what, record->name);

	for (char *c = name; *c; c++)
		if (*c == '/' || (unsigned char)*c < ' ')
			*c = '_';
	return arena_printf("%.*s.", PREFIX_MAX, name);
}

/* The timestamp in the name of such a report; "" for any other file. */
static const char *read_stamp(const char *file, const char *prefix)
{
	const char *dot = strrchr(file, '.');

	if (!dot || strcmp(dot, ".json") != 0 || dot - file <= STAMP_SIZE ||
		strncmp(file, prefix, strlen(prefix)) != 0 ||
		(*prefix && dot - file != (long)strlen(prefix) + STAMP_SIZE))
		return "";
	return dot - STAMP_SIZE;
}

const char *drill_report_newest(const char *folder, const char *prefix)
{
	const char *newest = "";
	DIR *open = opendir(folder);
	const struct dirent *entry;

	while (open && (entry = readdir(open)))
		if (strcmp(read_stamp(entry->d_name, prefix), read_stamp(newest, prefix)) > 0)
			newest = arena_printf("%s", entry->d_name);
	if (open)
		closedir(open);
	return *newest ? arena_printf("%s/%.*s", folder, (int)strlen(newest) - 5, newest) : NULL;
}

json_t *drill_report_last(const char *folder, const struct relocation_record *record)
{
	const char *path = drill_report_newest(folder, format_file_prefix(record));
	json_t *last = path ? json_load_file(arena_printf("%s.json", path), 0, NULL) : NULL;

	if (!json_array_size(json_object_get(last, "services")) ==
		!service_moves_any_leaves(&record->services))
		return last;
	json_decref(last);
	return NULL;
}

/* Seconds between two instants with two decimals; null if one of them never came. */
static json_t *seconds(long long from, long long to)
{
	return from && to ? json_real((double)((to - from + 5) / 10) / 100) : json_null();
}

static json_t *list_services(const struct relocation_record *record)
{
	static const char *const how[] = { "", "live", "restart", "stop", "partly" };
	json_t *list = json_array();

	for (int i = 0; i < record->services.count; i++) {
		const struct service_move *service = &record->services.each[i];

		if (move_leaves(service))
			json_array_append_new(list,
				json_pack("{s:s, s:s, s:s, s:s, s:b, s:s?}", "name", service->id,
					"home", service->home, "to", service->to, "how",
					how[service->change], "is_home", move_is_home(service),
					"ran_on", move_first_destination(service)));
	}
	return list;
}

static json_t *list_clients(const struct relocation_record *record)
{
	long long there = record->returned ? record->returned : deadline_now();
	json_t *list = json_array();

	for (int i = 0; i < record->client.count; i++) {
		const struct probe_target *target = &record->client.targets[i];
		long away = probe_downtime(target, record->asked, there);
		long back = probe_downtime(target, there, deadline_now());

		if (target->answered)
			json_array_append_new(list,
				json_pack("{s:s, s:s, s:i, s:o, s:o, s:o}", "name", target->name,
					"asked_for", target->http ? "page" : "connection",
					"silences", probe_count_outages(target, deadline_now()),
					"silent_away_s", seconds(1, 1 + away), "silent_back_s",
					record->returned ? seconds(1, 1 + back) : json_null(),
					"longest_s",
					seconds(1,
						1 + probe_longest_outage(target, deadline_now()))));
	}
	return list;
}

json_t *drill_report_json(const struct relocation_record *record)
{
	char begun[32];
	struct tm tm;

	gmtime_r(&record->begun, &tm);
	strftime(begun, sizeof(begun), "%Y-%m-%dT%H:%M:%SZ", &tm);
	return json_pack("{s:b, s:s, s:s, s:s, s:s, s:s*, s:o*, s:o, s:o, s:o, s:o, s:o, s:o}",
		"ok", !*record->problem, "drill", record->what, "name", record->name, "begun",
		begun, "seen_from", record->from, "problem",
		*record->problem ? record->problem : NULL, "reset_s",
		record->reset_ms ? seconds(1, 1 + record->reset_ms) : NULL, "fenced_s",
		seconds(record->asked, record->fenced), "started_s",
		seconds(record->asked, record->started), "away_s",
		seconds(record->asked, record->away), "back_s",
		seconds(record->returned, record->home), "services", list_services(record),
		"clients", list_clients(record));
}

/* "0.31 s"; a downtime that is too short to measure is 0. */
static const char *format_seconds(const json_t *value)
{
	if (!json_is_number(value))
		return "an unknown time";
	return json_number_value(value) > 0 ? arena_printf("%.2f s", json_number_value(value))
					    : "less than 0.1 s";
}

/* "0.31 s (last time 0.29 s)" */
static const char *format_comparison(const json_t *now, const json_t *last, const char *name)
{
	const char *text = format_seconds(json_object_get(now, name));
	const json_t *before = json_object_get(last, name);

	return json_is_number(before)
		       ? arena_printf("%s (last time %s)", text, format_seconds(before))
		       : text;
}

static const json_t *find_client(const json_t *report, const char *name)
{
	const json_t *list = json_object_get(report, "clients");

	for (size_t i = 0; i < json_array_size(list); i++)
		if (strcmp(json_member(json_array_get(list, i), "name"), name) == 0)
			return json_array_get(list, i);
	return NULL;
}

static void print_service(const json_t *service, FILE *to)
{
	const char *how = json_member(service, "how"), *name = json_member(service, "name");
	const char *end = json_is_true(json_object_get(service, "is_home")) ? "and is back"
									    : "and is NOT back";

	if (strcmp(how, "stop") == 0)
		cli_print_line(
			to, "  %s was stopped on %s, %s", name, json_member(service, "home"), end);
	else if (*json_member(service, "ran_on"))
		cli_print_line(to, "  %s went from %s to %s%s, %s", name,
			json_member(service, "home"), json_member(service, "ran_on"),
			strcmp(how, "live") == 0 ? " live" : "", end);
	else
		cli_print_line(to, "  %s ran on no other node than %s, %s", name,
			json_member(service, "home"), end);
}

/* A client notices the longest downtime; short ones add up while the hosts are busy. */
static void print_client(const json_t *client, const json_t *last, FILE *to)
{
	const json_t *before = find_client(last, json_member(client, "name"));
	json_int_t count = json_integer_value(json_object_get(client, "silences"));

	cli_print_line(to, "  %s had a longest downtime of %s", json_member(client, "name"),
		format_comparison(client, before, "longest_s"));
	if (count < 2)
		return;
	cli_print_line(to, "    total of its %lld outages: %s during failover, %s during failback",
		(long long)count, format_comparison(client, before, "silent_away_s"),
		format_comparison(client, before, "silent_back_s"));
}

/* Prints the phases of the failover after a node was cut off. */
static void print_failover(const json_t *report, FILE *to)
{
	const json_t *fenced = json_object_get(report, "fenced_s");
	const json_t *started = json_object_get(report, "started_s");
	double rest =
		json_number_value(json_object_get(report, "away_s")) - json_number_value(started);

	if (!json_is_number(fenced) || !json_is_number(started))
		return;
	cli_print_line(to, "    %s was fenced after %.0f s, and all had started after %.0f s",
		json_member(report, "name"), json_number_value(fenced), json_number_value(started));
	if (rest >= BOOT_MIN_S)
		cli_print_line(to,
			"    then it took %.0f s until the cluster had settled and all addresses answered: a guest has to boot first",
			rest);
}

void drill_report_print(const json_t *report, const json_t *last, FILE *to)
{
	const json_t *services = json_object_get(report, "services");
	const json_t *clients = json_object_get(report, "clients");

	cli_print_line(to, "drill %s %s at %s, seen from %s: %s", json_member(report, "drill"),
		json_member(report, "name"), json_member(report, "begun"),
		json_member(report, "seen_from"),
		json_is_true(json_object_get(report, "ok")) ? "ok"
							    : json_member(report, "problem"));
	if (json_is_number(json_object_get(report, "reset_s")))
		cli_print_line(to, "  its watchdog reset it after %s",
			format_comparison(report, last, "reset_s"));
	for (size_t i = 0; i < json_array_size(services); i++)
		print_service(json_array_get(services, i), to);
	if (json_array_size(services) || !json_is_number(json_object_get(report, "fenced_s"))) {
		cli_print_line(to, "  the failover took %s, the failback %s",
			format_comparison(report, last, "away_s"),
			format_comparison(report, last, "back_s"));
		print_failover(report, to);
	} else {
		cli_print_line(to, "  fencing took %s, and the node rejoined after %s",
			format_comparison(report, last, "fenced_s"),
			format_comparison(report, last, "back_s"));
	}
	for (size_t i = 0; i < json_array_size(clients); i++)
		print_client(json_array_get(clients, i), last, to);
}

/* Creates a file of the report, never reusing an existing file. 0 or -errno. */
static int write_report_file(const char *path, const char *text)
{
	int fd, r;

	file_remove(path);
	fd = file_open(path, O_WRONLY | O_CREAT | O_EXCL, 0666);
	if (fd < 0)
		return fd;
	r = dprintf(fd, "%s", text) < 0 ? -errno : 0;
	return close(fd) < 0 ? -errno : r;
}

int drill_report_save(const char *folder, const struct relocation_record *record,
	const json_t *report, const json_t *last, char ret_path[PATH_MAX])
{
	static const char *const ends[] = { ".json", ".txt", ".svg" };
	char stamp[32];
	struct arena_text texts[ARRAY_SIZE(ends)];
	struct tm tm;
	int r = 0;

	gmtime_r(&record->begun, &tm);
	strftime(stamp, sizeof(stamp), STAMP, &tm);
	snprintf(ret_path, PATH_MAX, "%s/%s%s", folder, format_file_prefix(record), stamp);
	json_dumpf(report, arena_text_open(&texts[0]), DRILL_JSON);
	drill_report_print(report, last, arena_text_open(&texts[1]));
	drill_svg_print(record, arena_text_open(&texts[2]));
	for (size_t i = 0; i < ARRAY_SIZE(ends); i++) {
		const char *text = arena_text_close(&texts[i]);

		if (r == 0)
			r = write_report_file(arena_printf("%s%s", ret_path, ends[i]), text);
	}
	for (size_t i = 0; r < 0 && i < ARRAY_SIZE(ends); i++)
		file_remove(arena_printf("%s%s", ret_path, ends[i]));
	return r;
}
