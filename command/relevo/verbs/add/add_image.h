/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Inspects the file of --image, which may come from anywhere. */
#ifndef RELEVO_ADD_IMAGE_H
#define RELEVO_ADD_IMAGE_H

#include "cli/message.h"
#include "verbs/add/add_context.h"

/* Sets the image's path, its format and the default of --size, or refuses the image. */
enum exit_code add_check_image(struct add *add);

#endif
