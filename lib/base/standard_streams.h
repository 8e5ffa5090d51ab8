/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Standard input, output and error of a program whose caller may have closed them. */
#ifndef RELEVO_STANDARD_STREAMS_H
#define RELEVO_STANDARD_STREAMS_H

#include <stdbool.h>

/*
 * Occupies each of the descriptors 0 to 2 that is closed. Otherwise the next disk, state file or
 * pipe would get that number, and receive the program's messages. Reading or writing such a stream
 * still fails with EBADF. Call this before anything is opened.
 */
void standard_streams_reserve(void);

/* Flushes standard output. False if any write has failed, even one that left nothing to flush. */
bool standard_output_is_written(void);

#endif
