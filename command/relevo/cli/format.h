/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Formats sizes and ages for people. */
#ifndef RELEVO_FORMAT_H
#define RELEVO_FORMAT_H

#include <stddef.h>

/* Writes a size as people do, "20 GiB". */
const char *format_bytes(char ret[24], long long bytes);

/* A time that has passed, "3 d 4 h", in two units at most. */
char *format_age(long long seconds, char *text, size_t size);

#endif
