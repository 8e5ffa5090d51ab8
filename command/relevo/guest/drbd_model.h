/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Finds the existing DRBD resource whose network and options a new one uses. */
#ifndef RELEVO_DRBD_MODEL_H
#define RELEVO_DRBD_MODEL_H

#include "cli/message.h"
#include "guest/guest.h"
#include "guest/new_drbd.h"

/* Sets the model, the addresses and the tiebreaker. Refuses if a host has no usable address. */
enum exit_code drbd_find_model(struct new_drbd *mirror, const struct guest *guest);

#endif
