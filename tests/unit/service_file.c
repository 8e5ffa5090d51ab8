// SPDX-License-Identifier: GPL-2.0-or-later
/* service_file: a line that the user adds anywhere is either kept or reported. */
#include "balancing/service_file.h"

#include <stdlib.h>

#include "cli/arena.h"
#include "tap.h"

static const char *const blocks[SERVICE_BLOCKS] = { "global\n", "defaults\n\tmode http\n",
	"frontend www\n", "backend www\n", "" };

static const char *format(const struct service_additions *additions)
{
	return service_file_format("www", blocks, additions);
}

static struct service_file parse(const char *text)
{
	return service_file_parse("www", text, strlen(text));
}

static const char *replace(const char *text, const char *old, const char *new)
{
	const char *at = strstr(text, old);

	return arena_printf("%.*s%s%s", (int)(at - text), text, new, at + strlen(old));
}

static void test_states(const char *text)
{
	const char *windows = "\xef\xbb\xbf", *edited = replace(text, "mode http", "mode tcp");
	const char *sum = strstr(text, "begin defaults ") + strlen("begin defaults");
	struct service_file file = parse(text);

	same_text(format(&file.additions), text, "a file reads back as it was written");
	for (const char *at = text; at[1]; at++)
		windows = arena_printf(*at == '\n' ? "%s \r%c" : "%s%c", windows, *at);
	file = parse(windows);
	ok(file.state == SERVICE_FILE_INTACT && !file.additions.is_edited,
		"a byte-order mark and other line ends are no edit");
	same(parse("global\n").state, SERVICE_FILE_FOREIGN, "a file without the mark is foreign");
	same(service_file_parse("shop", text, strlen(text)).state, SERVICE_FILE_FOREIGN,
		"and so is a copy of another service's");
	same(parse(replace(text, "format 1", "format 2")).state, SERVICE_FILE_NEWER,
		"a later format");
	same(parse(edited).state, SERVICE_FILE_EDITED, "an edit inside a block is noticed");
	same(parse(replace(edited, arena_printf("%.9s", sum), "")).state, SERVICE_FILE_INTACT,
		"unless the user has deleted the checksum");
	same(parse(replace(text, "# relevo end frontend\n", "")).state, SERVICE_FILE_BROKEN,
		"a block needs its end");
}

/* The revision of the chosen additions, or -1 for a conflict. */
static long choose(const char *one, const char *other, const char **ret_text)
{
	const struct service_file files[] = { parse(one), parse(other) };
	struct service_additions additions;
	int conflict;

	service_additions_choose(files, 2, &additions, &conflict);
	*ret_text = format(&additions);
	return conflict < 0 ? additions.revision : -1;
}

static void test_choice(const char *old)
{
	const char *one = arena_printf("%s# one\n", old), *other = arena_printf("%s# other\n", old);
	const char *taken, *text;

	ok(choose(old, one, &taken) == 1 && strstr(taken, "# one"), "an edited copy is chosen");
	ok(choose(old, taken, &text) == 1 && strstr(text, "# one"), "an outdated copy is not");
	ok(choose(taken, replace(taken, "# one\n", ""), &text) == 2 && !strstr(text, "# one"),
		"deleting an addition is an edit too");
	same(choose(one, one, &text), 1, "the same edit on two hosts is one edit");
	same(choose(one, other, &text), -1, "different edits conflict");
	same(choose(taken, other, &text), -1, "and so does an edit of an outdated copy");
}

static void test_property(const char *original)
{
	const char *text = original;
	unsigned seed = 1;
	int kept = 0, lost = 0;

	for (int round = 0; round < 300; round++) {
		const char *line = arena_printf("\tline %d.\n", round), *edited;
		const char *at = strchr(text + (size_t)rand_r(&seed) % strlen(text), '\n') + 1;
		struct service_file file;

		edited = arena_printf("%.*s%s%s", (int)(at - text), text, line, at);
		file = parse(edited);
		if (file.state == SERVICE_FILE_EDITED)
			continue;
		text = format(&file.additions);
		kept++;
		lost += !file.additions.is_edited || !strstr(text, line) ||
			strlen(text) != strlen(edited) || parse(text).additions.is_edited;
	}
	ok(kept > 30 && lost == 0, "%d of %d additions were lost", lost, kept);
}

int main(void)
{
	const char *text = format(&(struct service_additions){ 0 });

	test_states(text);
	test_choice(text);
	test_property(text);
	return done();
}
