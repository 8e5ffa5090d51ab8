/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Resolves the site or node that a relocation names. */
#ifndef RELEVO_RELOCATE_SITE_H
#define RELEVO_RELOCATE_SITE_H

#include "cli/message.h"
#include "relocate/relocation.h"

/* Sets the nodes to drain, from the site or node that the record names. */
enum exit_code relocate_choose_site(struct relocation *relocation);

#endif
