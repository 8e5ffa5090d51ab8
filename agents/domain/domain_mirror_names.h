/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The names of a VM's DRBD resources, from the parameter mirrors. */
#ifndef RELEVO_DOMAIN_MIRROR_NAMES_H
#define RELEVO_DOMAIN_MIRROR_NAMES_H

#include "drbd/drbd.h"
#include "drbd/window.h"

/* The parameter names at most WINDOW_MIRRORS; during a reload the previous ones count, too. */
#define DOMAIN_MIRRORS_NOTED (2 * WINDOW_MIRRORS)

struct domain_mirrors {
	const char *text, *config; /* the list as given; path of DRBD's configuration */
	const char *file;          /* the VM's definition; or NULL */
	const char *store;         /* the firmware store, which counts as a disk; or NULL */
	const char *state;         /* the state from which the names were recalled; or NULL */
	int count;
	char names[DOMAIN_MIRRORS_NOTED][DRBD_NAME_MAX];
};

#endif
