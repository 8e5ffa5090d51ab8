/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The options of ringd. They have the same names in its file and on its command line. */
#ifndef RELEVO_RING_SETTINGS_H
#define RELEVO_RING_SETTINGS_H

#include <stdbool.h>
#include <stdio.h>

#include "net/prefix.h"
#include "ocf/param.h"

struct ring_settings {
	const char *config, *uri, *node, *key_file, *interface, *groups, *forget;
	struct prefix multicast_address, listen_address;
	long port;
	long timeout; /* ms for a request of fence_xvm, which does not say how long it waits */
	bool multicast, listen, ring;
	bool status, json, list, verbose, help, manpage, completion, version;
};

/* The table of options, and the settings that it fills. */
const struct param *ring_settings_rows(const struct ring_settings **ret);

/* Print the help and the manual page from the table of options. Return the exit code. */
int ring_manual_help(FILE *to);
int ring_manual_print(FILE *to);

#endif
