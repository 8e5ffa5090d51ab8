/* SPDX-License-Identifier: GPL-2.0-or-later */
/* relevo verify --overwrite: replaces one host's replicas by a resync. */
#ifndef RELEVO_VERIFY_OVERWRITE_H
#define RELEVO_VERIFY_OVERWRITE_H

#include "cli/message.h"
#include "verbs/verify/verify_resource.h"

/* Repairs the chosen resources on the host that the user has named. */
enum exit_code verify_overwrite(const struct verify *verify, const char *name);

#endif
