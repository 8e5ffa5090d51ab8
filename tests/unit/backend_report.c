// SPDX-License-Identifier: GPL-2.0-or-later
/* backend_report: a report reads back as it was written, and nothing else counts as one. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "net/backend_report.h"
#include "tap.h"

static bool reads_back(unsigned seed)
{
	struct backend_report written = { 0 }, read;
	char text[BACKEND_REPORT_MAX], server[80] = "";
	int count = rand_r(&seed) % (seed % 10 ? 30 : 900);

	for (int i = 0; i < count; i++) {
		int length = 1 + rand_r(&seed) % 70;

		for (int j = 0; j < length; j++)
			server[j] = (char)(1 + rand_r(&seed) % 255);
		server[length] = '\0';
		backend_report_add(&written, "a/b \"c\"", server,
			(enum backend_state)(rand_r(&seed) % BACKEND_STATES));
	}
	backend_report_format(&written, text);
	if (strpbrk(text, "\"&<>\n") || !backend_report_parse(text, strlen(text), &read))
		return false;
	return backend_report_total(&read) == count &&
	       memcmp(read.count, written.count, sizeof(read.count)) == 0 &&
	       strcmp(read.down, written.down) == 0 &&
	       strncmp(read.others, written.others, strlen(read.others)) == 0;
}

int main(void)
{
	static const char *const bad[] = { "", "1", "1 ", "2 1 0 0 0", "11 1 0 0 0", "1 1 0 0",
		"1 1 0 0 0 ", "1 -1 0 0 0", "1 99999999999 0 0 0", "1 1 0 0 0 -a/b",
		"1 1 0 0 0 +a/b +a/c", "1 1 0 0 0 a/b", "1 1 0 0 0 +a/\033", "1 1 0 0 0 +" };
	struct backend_report report = { 0 };
	char text[BACKEND_REPORT_MAX];
	int failures = 0;

	backend_report_add(&report, "www", "w1", BACKEND_UP);
	backend_report_add(&report, "www", "w2", BACKEND_DOWN);
	backend_report_add(&report, "www", "w3", BACKEND_UNCHECKED);
	backend_report_format(&report, text);
	same_text(text, "1 1 1 0 1 -www/w2 +www/w1 +www/w3", "version 1 of the format");
	ok(!backend_report_lacks(&report, "w1") && !backend_report_lacks(&report, "w2") &&
			backend_report_lacks(&report, "w"),
		"a server is found by its whole name");
	report.count[BACKEND_UP]++;
	ok(!backend_report_lacks(&report, "w"), "an incomplete list proves no absence");
	for (size_t i = 0; i < sizeof(bad) / sizeof(*bad); i++)
		ok(!backend_report_parse(bad[i], strlen(bad[i]), &report), "text %zu is refused",
			i);
	for (unsigned seed = 0; seed < 500; seed++)
		failures += !reads_back(seed);
	same(failures, 0, "any names, and more than fit, read back with exact counts");
	return done();
}
