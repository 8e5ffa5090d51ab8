/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The configuration file of a new DRBD resource. Pure. */
#ifndef RELEVO_DRBD_TEMPLATE_H
#define RELEVO_DRBD_TEMPLATE_H

#include "guest/drbd/new_drbd.h"
#include "guest/guest.h"

#define DRBD_RESYNC_NAMES                                                                          \
	"resync-rate c-plan-ahead c-delay-target c-fill-target c-min-rate c-max-rate"

/*
 * By default a resync begins at 250 KiB/s (resync-rate), and returns to that while the VM uses its
 * disk (c-min-rate). A VM's writes queue behind the c-fill-target of all resources, so it is small.
 */
#define DRBD_RESYNC_OPTIONS(separator)                                                             \
	"resync-rate 100M;" separator "c-fill-target 3M;" separator "c-min-rate 20M;" separator    \
	"c-max-rate 500M;"

/* DRBD 8.4 requests at most half of these pages ten times a second, which must allow c-max-rate. */
#define DRBD_BUFFER_OPTIONS "max-buffers 32000;"

/* Options that can cost data. The list ends with an empty entry. */
extern const struct drbd_risky_option {
	const char *section, *name;
	const char *safe; /* its harmless values; NULL: all, by themselves */
} drbd_risky_options[];

/* The text, in the arena. relevo_drbd_write_file replaces its placeholder for the secret. */
const char *drbd_template_write(const struct guest *guest, const struct new_drbd *mirror);

#endif
