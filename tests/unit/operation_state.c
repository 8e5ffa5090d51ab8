// SPDX-License-Identifier: GPL-2.0-or-later
/* operation_state: any words survive in a record, and a lease expires. */
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "command/relevo/cli/arena.h"
#include "command/relevo/cli/words.h"
#include "command/relevo/cluster/activities/operation_state.h"
#include "tap.h"

static const char *random_text(unsigned *seed, int least)
{
	int length = least + rand_r(seed) % 12;
	char *text = arena_alloc((size_t)length + 1);

	for (int i = 0; i < length; i++)
		text[i] = (char)(1 + rand_r(seed) % 255);
	return text;
}

static bool are_equal(const struct words *one, const struct words *other)
{
	for (int i = 0; i < one->count && i < other->count; i++)
		if (strcmp(one->word[i], other->word[i]) != 0)
			return false;
	return one->count == other->count;
}

static bool survives(unsigned seed)
{
	struct operation_record record = { .time = seed, .is_masked = seed % 2 }, read;
	const char *text;
	bool is_good;

	record.host = random_text(&seed, 1);
	record.directory = random_text(&seed, 0);
	record.subject = random_text(&seed, 0);
	record.cancel = random_text(&seed, 0);
	for (int i = rand_r(&seed) % 5; i >= 0; i--)
		words_add(&record.command, random_text(&seed, 0));
	for (int i = rand_r(&seed) % 3; i > 0; i--)
		words_add(&record.notes, random_text(&seed, 0));
	text = operation_record_format(&record);
	is_good = operation_record_parse(text, &read) && read.time == record.time &&
		  read.is_masked == record.is_masked && strcmp(read.host, record.host) == 0 &&
		  strcmp(read.directory, record.directory) == 0 &&
		  strcmp(read.subject, record.subject) == 0 &&
		  strcmp(read.cancel, record.cancel) == 0 &&
		  are_equal(&read.command, &record.command) &&
		  are_equal(&read.notes, &record.notes);
	for (const char *at = text; *at; at++)
		is_good = is_good && *at >= ' ' && *at <= '~' && !strchr("\"'<>&\\", *at);
	return is_good;
}

static bool is_known(const char *value)
{
	struct operation_record record;

	return operation_record_parse(value, &record);
}

int main(void)
{
	unsigned seed = 1;

	while (seed < 500 && survives(seed))
		seed++;
	same(seed, 500, "random records are read as they were written");
	ok(is_known("1 host=a later=x word=join"), "an unknown field is ignored");
	ok(!is_known("2 host=a word=join"), "another version is unknown");
	ok(!is_known("1 host=a"), "so is a record without a command");
	ok(!is_known("1 host=a word=%4") && !is_known("1 host=a word=%00"), "or with a bad escape");
	same(operation_lease_holder("1 1000 42\"", 1060), 42, "a lease lasts for a minute");
	same(operation_lease_holder("1 1000 42", 1061), 0, "and no longer");
	same(operation_lease_holder("1 1061 42", 1000), 0, "a wrong clock does not extend it");
	same(operation_lease_holder("1 1000 -1", 1000), 0, "it names a single process");
	same(operation_lease_holder("", 0), 0, "an empty attribute is no lease");
	return done();
}
