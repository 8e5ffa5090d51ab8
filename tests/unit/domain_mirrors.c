// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_mirrors: the list of names, and what is noted of it. */
#include <sys/stat.h>

/* This test plays DRBD. */
#define mirror_look             fake_look
#define mirror_opener           fake_opener
#define mirror_become_primary   fake_promote
#define mirror_become_secondary fake_demote

#include "agents/domain/domain_mirrors.c"
#include "agents/domain/domain_promotion.c"
#include "base/state.h"
#include "drbd/drbd.h"
#include "drbd/window.h"
#include "private.h"

/* The resources' names are numbers. */
static bool is_primary[3 * WINDOW_MIRRORS], held_open;

int fake_look(struct mirror *mirror, bool by_name, const struct deadline *deadline)
{
	(void)mirror, (void)by_name, (void)deadline;
	return 1;
}

void fake_opener(const struct mirror *mirror, char *text, size_t size)
{
	(void)mirror;
	snprintf(text, size, "qemu");
}

enum mirror_role_change fake_promote(struct mirror *mirror, const struct mirror_wish *wish,
	const struct deadline *deadline, const char **ret_hint)
{
	(void)wish, (void)deadline, (void)ret_hint;
	is_primary[atoi(mirror->resource)] = true;
	return ROLE_CHANGED;
}

enum mirror_role_change fake_demote(struct mirror *mirror, const struct deadline *deadline)
{
	(void)deadline;
	if (held_open)
		return ROLE_HELD;
	is_primary[atoi(mirror->resource)] = false;
	return ROLE_CHANGED;
}

static int count(const char *text)
{
	struct domain_mirrors mirrors = { .text = text };

	return domain_mirrors_parse(&mirrors) ? -1 : mirrors.count;
}

/* What is in a state after these were noted there. */
static const char *noted(const char *text)
{
	static char kept[WINDOW_TEXT_MAX];
	struct domain_mirrors mirrors = { .text = text };
	struct state state;

	domain_mirrors_parse(&mirrors);
	if (domain_mirrors_note(&mirrors, "domain-vm") < 0)
		return "an error";
	state_load(&state, "domain-vm");
	return state_get(&state, "mirrors", kept, sizeof(kept)) ? kept : NULL;
}

static void test_note(void)
{
	struct stat before, after;
	struct state state;

	ok(domain_mirrors_note(&(struct domain_mirrors){ 0 }, "domain-vm") < 0,
		"no state, no note");
	state_load(&state, "domain-vm");
	state_set(&state, "name", "vm");
	state_save(&state);
	same_text(noted("r1\tweb.disk-2\n"), "r1 web.disk-2", "what is noted");
	ok(!noted(""), "... and taken away");
	same_text(noted("r1"), "r1", "... and noted again");
	stat(STATE_DIR "/domain-vm", &before);
	same_text(noted("r1"), "r1", "what is known already");
	stat(STATE_DIR "/domain-vm", &after);
	ok(before.st_ino == after.st_ino, "... is not written");
	state_load(&state, "domain-vm");
	ok(state_get(&state, "name", (char[8]){ 0 }, 8) != NULL, "the rest stays");
}

static int count_primaries(void)
{
	int primaries = 0;

	for (size_t i = 0; i < ARRAY_SIZE(is_primary); i++)
		primaries += is_primary[i];
	return primaries;
}

/* Reloads, or stops, with 16 resources from number `first` on, whose names have `width` digits. */
static int act_on(int first, int width, bool stop)
{
	struct deadline deadline = deadline_start(10000);
	struct domain domain = { 0 };
	char text[NOTE_MAX] = "";
	struct domain_mirrors mirrors = { .text = text };

	for (int i = first; i < first + WINDOW_MIRRORS; i++)
		snprintf(text + strlen(text), sizeof(text) - strlen(text), "%0*d ", width, i);
	domain_mirrors_parse(&mirrors);
	return stop ? domain_mirrors_demote(&domain, &mirrors, "domain-vm", "vm", &deadline)
		    : domain_mirrors_reload(&domain, &mirrors, "domain-vm", &deadline);
}

static void test_full_lists(void)
{
	noted("");
	same(act_on(0, 1, false), 0, "a reload adds 16 resources");
	same(act_on(1, 1, false), 0, "... and another replaces one");
	ok(!is_primary[0] && count_primaries() == 16, "... which is demoted");
	held_open = true;
	same(act_on(16, 1, false), -EBUSY, "15 are replaced while they are open");
	same(count_primaries(), 31, "... and stay primary");
	same(act_on(32, 1, false), -E2BIG, "16 more do not fit");
	same(count_primaries(), 31, "... and are not promoted");
	held_open = false;
	same(act_on(32, 1, true), 0, "a stop");
	same(count_primaries(), 0, "... demotes all");
	noted("");
	same(act_on(0, DRBD_NAME_MAX - 1, false), 0, "16 of the longest names");
	same(act_on(16, DRBD_NAME_MAX - 1, false), -ENOSPC, "... leave no room for 16 more");
	same(count_primaries(), 16, "... which are not promoted");
	same(act_on(16, DRBD_NAME_MAX - 1, true), 0, "a stop");
	same(count_primaries(), 0, "... demotes all of these, too");
}

int main(void)
{
	struct domain_mirrors mirrors = { .text = " r1\tweb.disk-2\nr3  " };
	char text[300];

	same(count(NULL), 0, "nothing");
	same(count("  "), 0, "blanks");
	ok(!domain_mirrors_parse(&mirrors), "three names");
	same(mirrors.count, 3, "... are three");
	same_text(mirrors.names[0], "r1", "... the first");
	same_text(mirrors.names[1], "web.disk-2", "... the second");
	same(count("1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16"), 16, "as many as there may be");
	same(count("1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17"), -1, "one more");
	same(count("r1 r1"), -1, "one twice");
	same(count("r1 r2 r2"), -1, "... at the end");
	same(count("r1,r2"), -1, "commas");
	same(count("../r1"), -1, "a path");
	same(count("-f"), -1, "an option");
	memset(text, 'r', sizeof(text));
	text[DRBD_NAME_MAX - 1] = '\0';
	same(count(text), 1, "the longest name");
	text[DRBD_NAME_MAX - 1] = 'r';
	text[DRBD_NAME_MAX] = '\0';
	same(count(text), -1, "one that is longer");
	if (!private_folder("/run"))
		return skip_rest("no folder of its own");
	test_note();
	test_full_lists();
	return done();
}
