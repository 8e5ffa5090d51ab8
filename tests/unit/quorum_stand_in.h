/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A stand-in for crm_node --quorum, for tests that write to a CIB in a file. */
#ifndef RELEVO_QUORUM_STAND_IN_H
#define RELEVO_QUORUM_STAND_IN_H

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "command/relevo/cli/arena.h"

static char quorum_directory[] = "/tmp/quorum.XXXXXX";
static const char *quorum_tool;

static inline void set_quorum(bool is_quorate)
{
	FILE *file;

	if (!quorum_tool) {
		if (!mkdtemp(quorum_directory))
			abort();
		quorum_tool = arena_printf("%s/crm_node", quorum_directory);
		setenv("PATH", arena_printf("%s:%s", quorum_directory, getenv("PATH")), 1);
	}
	file = fopen(quorum_tool, "we");
	if (!file)
		abort();
	fprintf(file, "#!/bin/sh\necho %d\n", is_quorate);
	fchmod(fileno(file), 0755);
	fclose(file);
}

static inline void remove_quorum(void)
{
	unlink(quorum_tool);
	rmdir(quorum_directory);
}

#endif
