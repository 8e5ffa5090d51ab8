/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The backup that `relevo restore` reads, and the VM that it creates. */
#ifndef RELEVO_RESTORE_CONTEXT_H
#define RELEVO_RESTORE_CONTEXT_H

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>

#include "guest/guest_xml.h"

struct restore {
	char directory[PATH_MAX];
	char *text; /* the domain XML in the backup */
	size_t size;
	struct guest_xml guest; /* the VM as it will be restored */
	bool replace;           /* overwrite the VM's present data */
	bool is_copy;           /* it will exist next to the original VM */
	bool is_clustered;      /* a cluster resource runs it */
	char resource[256];
	char firmware_store[PATH_MAX]; /* of that resource, or "" */
	bool warned;                   /* the warning about its unknown state was printed */
};

#endif
