// SPDX-License-Identifier: GPL-2.0-or-later
/* progress: reports the progress of qemu-img on standard error. */
#include "cli/progress.h"

#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/deadline.h"
#include "cli/plain.h"

/* Without a terminal, a line is printed each time the progress grows by this many percent. */
#define PERCENT_STEP 10

void progress_report(struct progress *progress, int percent)
{
	bool terminal = isatty(STDERR_FILENO);
	long long left_ms =
		percent ? (deadline_now() - progress->since) * (100 - percent) / percent : 0;
	int next = terminal ? percent + 1 : (percent / PERCENT_STEP + 1) * PERCENT_STEP;

	if (percent < progress->next)
		return;
	progress->next = next;
	fputs(terminal ? "\r\033[K" : "", stderr);
	plain_print(stderr, progress->what);
	fprintf(stderr, ": %d %%", percent);
	if (percent < 100 && left_ms >= 60000)
		fprintf(stderr, ", about %lld min left", (left_ms + 30000) / 60000);
	if (!terminal || percent == 100)
		fputc('\n', stderr);
	fflush(stderr);
}

/* qemu-img separates its progress reports by carriage returns. Only the last report counts. */
void progress_parse(void *data, const char *bytes, size_t size)
{
	char text[64];
	const char *begin = memrchr(bytes, '(', size);
	int percent;

	if (!begin)
		return;
	snprintf(text, sizeof(text), "%.*s", (int)(bytes + size - begin), begin);
	if (sscanf(text, "(%d.%*d/100", &percent) == 1)
		progress_report(data, percent);
}
