/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Writes the file that --output names. */
#ifndef RELEVO_OUTPUT_FILE_H
#define RELEVO_OUTPUT_FILE_H

#include <stddef.h>

#include "cli/message.h"

/* Writes a file atomically, and reports a failure. */
enum exit_code output_file_write(const char *path, const char *text, size_t size);

#endif
