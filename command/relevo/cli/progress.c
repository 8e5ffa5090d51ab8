// SPDX-License-Identifier: GPL-2.0-or-later
/* progress: reports the progress of qemu-img on standard error. */
#include "cli/progress.h"

#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/deadline.h"
#include "cli/plain.h"

/* Without a terminal there is a line for each of so many per cent. */
#define STEP 10

static void say_progress(struct progress *progress, int percent)
{
	bool terminal = isatty(STDERR_FILENO);
	long long left =
		percent ? (deadline_now() - progress->since) * (100 - percent) / percent : 0;
	int next = terminal ? percent + 1 : (percent / STEP + 1) * STEP;

	if (percent < progress->next)
		return;
	progress->next = next;
	fputs(terminal ? "\r\033[K" : "", stderr);
	plain_print(stderr, progress->what);
	fprintf(stderr, ": %d %%", percent);
	if (percent < 100 && left >= 60000)
		fprintf(stderr, ", about %lld min left", (left + 30000) / 60000);
	if (!terminal || percent == 100)
		fputc('\n', stderr);
}

/* It prints "    (12.50/100%)" and a return, again and again. */
void progress_parse(void *data, const char *bytes, size_t size)
{
	char text[64];
	const char *begin = memrchr(bytes, '(', size);
	int percent;

	if (!begin)
		return;
	snprintf(text, sizeof(text), "%.*s", (int)(bytes + size - begin), begin);
	if (sscanf(text, "(%d.%*d/100", &percent) == 1)
		say_progress(data, percent);
}
