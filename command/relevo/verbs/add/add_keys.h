/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reads the public keys of --key, as people save and paste them. */
#ifndef RELEVO_ADD_KEYS_H
#define RELEVO_ADD_KEYS_H

#include "cli/message.h"
#include "verbs/add/add_context.h"

/* Sets add->keys to lines in the format of OpenSSH, or refuses the file. */
enum exit_code add_read_keys(struct add *add);

#endif
