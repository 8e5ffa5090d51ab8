/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Inserts or ejects a CD. */
#ifndef RELEVO_CHANGE_CD_H
#define RELEVO_CHANGE_CD_H

#include "verbs/change/change_context.h"

enum exit_code change_cd(struct change *change, const struct change_request *request);

#endif
