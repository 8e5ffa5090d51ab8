/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The backup that `relevo restore` reads, and the VM that it creates. */
#ifndef RELEVO_RESTORE_CONTEXT_H
#define RELEVO_RESTORE_CONTEXT_H

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>

#include "guest/guest_xml.h"

/* A restore: the backup that is read, and the guest that is made of it. */
struct restore {
	char folder[PATH_MAX];
	char *text; /* the XML of the backup */
	size_t size;
	struct guest_xml guest; /* as it will be */
	bool replace;           /* overwrite what the guest has now */
	bool second;            /* beside the one that was backed up */
	bool clustered;         /* a cluster's resource runs it */
	char resource[256];
	bool warned; /* what is not known of the guest has been said */
};

#endif
