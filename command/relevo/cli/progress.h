/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reports the progress of a long copy. */
#ifndef RELEVO_PROGRESS_H
#define RELEVO_PROGRESS_H

#include <stddef.h>

/* The `data` of progress_parse(). */
struct progress {
	const char *what;
	long long since; /* deadline_now() at the start of the copy */
	int next;        /* the next percentage to report */
};

/* Parses the progress output of qemu-img, "    (12.50/100%)", and reports it on standard error. */
void progress_parse(void *data, const char *bytes, size_t size);

/* The same for a percentage that the caller knows. */
void progress_report(struct progress *progress, int percent);

#endif
