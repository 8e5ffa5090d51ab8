/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The configuration file of a new DRBD resource. Pure. */
#ifndef RELEVO_DRBD_TEMPLATE_H
#define RELEVO_DRBD_TEMPLATE_H

#include "guest/guest.h"
#include "guest/new_drbd.h"

/* The text, in the arena. relevo_drbd_write_file replaces its placeholder for the secret. */
const char *drbd_template_write(const struct guest *guest, const struct new_drbd *mirror);

#endif
