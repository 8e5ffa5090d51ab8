/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Formats sizes and durations for display. */
#ifndef RELEVO_FORMAT_H
#define RELEVO_FORMAT_H

/* Formats a size, such as "20 GiB". */
const char *format_bytes(char ret[24], long long bytes);
const char *format_size(long long bytes); /* the same in the arena */

/* Formats a duration in the arena, in at most two units, such as "3 d 4 h". */
const char *format_age(long long seconds);

#endif
