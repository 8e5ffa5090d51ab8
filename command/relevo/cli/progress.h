/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reports the progress of a long copy. */
#ifndef RELEVO_PROGRESS_H
#define RELEVO_PROGRESS_H

#include <stddef.h>

/* How far a long work is; `data` of progress_parse(). */
struct progress {
	const char *what;
	long long since; /* deadline_now() when it began */
	int next;        /* per cent that are told next */
};

/* Takes what qemu-img prints, "    (12.50/100%)" again and again, and tells it on standard error.
 */
void progress_parse(void *data, const char *bytes, size_t size);

#endif
