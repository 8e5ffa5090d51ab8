// SPDX-License-Identifier: GPL-2.0-or-later
/* backend_report: what is accepted as a report can be written and read again. */
#include <string.h>

#include "input.h"
#include "net/backend_report.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct backend_report report, again;
	char text[BACKEND_REPORT_MAX];

	if (!backend_report_parse((const char *)data, size, &report))
		return 0;
	backend_report_format(&report, text);
	MUST(backend_report_parse(text, strlen(text), &again));
	MUST(memcmp(report.count, again.count, sizeof(report.count)) == 0);
	return 0;
}
