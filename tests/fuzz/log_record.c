// SPDX-License-Identifier: GPL-2.0-or-later
/* log_record: any line, also as the message of each program, gives a record with a time or none. */
#include "verbs/log/log_record.h"

#include <stdio.h>
#include <string.h>

#include "base/cleanup.h"
#include "input.h"

static void check(const char *line)
{
	static struct log_record record;

	MUST(!log_record_parse(line, "a", &record) || (record.ms > 0 && *record.node));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const char *const starts[] = { "relevo[", "pacemaker-controld notice: Result of ",
		"pacemaker-controld notice: Peer ", "pacemaker-controld notice: Node ",
		"pacemaker-schedulerd notice: Actions: ",
		"pacemaker-attrd notice: Setting mirror-" };
	auto_free char *text = input_text(data, size);

	check(text);
	for (size_t i = 0; i < ARRAY_SIZE(starts); i++) {
		auto_free char *line = NULL;

		MUST(asprintf(&line, "1.5 a %s%s", starts[i], text) > 0);
		check(line);
	}
	return 0;
}
