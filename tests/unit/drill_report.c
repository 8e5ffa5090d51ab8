// SPDX-License-Identifier: GPL-2.0-or-later
/* drill_report: where its files go, whatever others have placed in that folder. */
#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "base/file.h"
#include "command/relevo/relocate/probe.h"
#include "command/relevo/relocate/relocation_record.h"
#include "command/relevo/relocate/service_moves.h"
#include "command/relevo/report/drill_report.h"
#include "private.h"
#include "tap.h"

#define FOLDER "/run/home/drills/new"
#define REPORT FOLDER "/move-g1.2026-12-20T15-04-27Z"

static struct relocation_record record = { .what = "move", .name = "g1", .begun = 1797779067 };

static const char *print_report(const struct relocation_record *of, char text[1024])
{
	FILE *to = fmemopen(text, 1024, "w");
	json_t *report = drill_report_json(of);

	drill_report_print(report, NULL, to);
	fclose(to);
	json_decref(report);
	return text;
}

/* A service is said to have been where it was seen, and not where it was to go. */
static void test_places(void)
{
	static struct service_stay never[] = { { 0, "a" }, { 1, "" }, { 2, "a" } };
	static struct service_stay other[] = { { 0, "a" }, { 1, "a c" }, { 2, "c" }, { 3, "a" } };
	static struct service_move each[] = {
		{ .id = "g1",
			.home = "a",
			.to = "b",
			.change = MOVE_RESTART,
			.stay_count = 3,
			.stays = never },
		{ .id = "g2",
			.home = "a",
			.to = "b",
			.change = MOVE_RESTART,
			.stay_count = 4,
			.stays = other },
	};
	char text[1024] = "";

	record.services = (struct service_moves){ .each = each, .count = 2 };
	print_report(&record, text);
	ok(strstr(text, "g1 ran on no other node than a, and is back"), "one that never arrived");
	ok(strstr(text, "g2 went from a to c, and is back"), "one that went to another node");
}

static const char *print_cut(long long away, char text[1024])
{
	struct relocation_record cut = { .what = "cut",
		.name = "a",
		.services = record.services,
		.asked = 1000,
		.fenced = 13000,
		.started = 31000,
		.away = away };

	return print_report(&cut, text);
}

static void test_takeover(void)
{
	char text[1024];

	ok(strstr(print_cut(81000, text),
		   "a was fenced after 12 s, and all had started after 30 s"),
		"the parts of a takeover");
	ok(strstr(text, "then it took 50 s until the cluster had settled"), "... and the boot");
	ok(!strstr(print_cut(32000, text), "boot"), "what answers at once has not booted");
	ok(!strstr(print_cut(0, text), "boot"), "nor has what never answered");
}

static const char *print_silences(int count, char text[1024])
{
	static struct probe_target target = { .name = "192.0.2.1:80",
		.silences = { { 1000, 1500 }, { 2000, 2200 }, { 3000, 3200 } } };
	struct relocation_record cut = { .what = "cut",
		.name = "a",
		.asked = 1000,
		.fenced = 13000,
		.client = { .targets = &target, .count = 1 } };

	target.count = count;
	target.answered = deadline_now() + 60000; /* it answers now */
	return print_report(&cut, text);
}

static void test_silences(void)
{
	char text[1024];

	ok(strstr(print_silences(3, text), "total of its 3 outages: 0.90 s during failover"),
		"a sum says of how many waits it is");
	ok(!strstr(print_silences(1, text), "total of its"), "one wait has no sum");
	ok(strstr(text, "fencing took 12.00 s") && !strstr(text, "failover"),
		"a node that ran nothing is only fenced");
}

static bool is_compared(const struct relocation_record *now, const struct relocation_record *before)
{
	json_t *report = drill_report_json(before), *last;
	char path[PATH_MAX];
	bool found;

	drill_report_save(FOLDER, before, report, NULL, path);
	last = drill_report_last(FOLDER, now);
	found = last != NULL;
	json_decref(last);
	json_decref(report);
	return found;
}

static void test_comparison(void)
{
	static struct service_move stays[] = {
		{ .id = "g1", .home = "b", .to = "", .change = MOVE_NONE },
		{ .id = "r1", .home = "a b", .to = "", .change = MOVE_PARTLY },
	};
	struct relocation_record full = { .what = "cut", .name = "a", .services = record.services };
	struct relocation_record empty = { .what = "cut", .name = "a" };

	empty.services = (struct service_moves){ .each = stays, .count = 2 };
	ok(is_compared(&full, &full), "a drill is compared with the last");
	ok(is_compared(&empty, &empty), "... also that of an empty node");
	ok(!is_compared(&full, &empty) && !is_compared(&empty, &full),
		"... but not one with the other");
}

/* As it is for an administrator who is root and keeps reports in a folder of his own user. */
int main(void)
{
	json_t *report = json_pack("{s:s}", "name", "g1");
	char path[PATH_MAX], text[16] = "";
	struct stat status;

	if (!private_folder("/run"))
		return skip_rest("it needs root for a /run of its own");
	same(drill_report_prepare(FOLDER), 0, "a folder is made");
	same(drill_report_prepare(FOLDER), 0, "... once");
	same(file_write("/run/precious", "precious", 8, 0600), 0, "a file is elsewhere");
	ok(symlink("/run/precious", REPORT ".json") == 0 && chown(FOLDER, 7, 7) == 0 &&
			lchown(REPORT ".json", 7, 7) == 0,
		"... to which another user's link leads");
	same(drill_report_save(FOLDER, &record, report, NULL, path), 0, "a report is written");
	same_text(path, REPORT, "... as it is named");
	ok(file_read("/run/precious", text, sizeof(text)) == 8, "... and not there");
	ok(lstat(REPORT ".json", &status) == 0 && S_ISREG(status.st_mode) && status.st_size > 0,
		"... but in a file of its own");
	ok(symlink("/run/home", FOLDER "/link") == 0 && lchown(FOLDER "/link", 7, 7) == 0,
		"a link of his leads to a folder");
	same(drill_report_prepare(FOLDER "/link"), -ELOOP, "... which is none for reports");
	same(drill_report_prepare(FOLDER "/link/x"), -ELOOP, "... nor what is in it");
	json_decref(report);
	test_places();
	test_takeover();
	test_silences();
	test_comparison();
	return done();
}
