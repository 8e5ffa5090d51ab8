/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Inspects the file of --image, which may come from anywhere. */
#ifndef RELEVO_ADD_IMAGE_H
#define RELEVO_ADD_IMAGE_H

#include "cli/common.h"
#include "guest/images/image_source.h"
#include "verbs/add/add_context.h"

/* The last byte of the disk type in the header of a VHD that has only the changes to another. */
#define VHD_DIFFERENCING 4

/* True if these bytes of a file are a fixed VHD. With `length` 0 it is the whole file. */
bool add_is_fixed_vhd(const char *path, long long offset, long long length);

/* Adds a disk for each image of --image, or refuses one. */
enum exit_code add_read_images(struct add *add);

/* Completes a source that has a name, and may have a format. Or refuses the image. */
enum exit_code add_check_image(struct add *add, struct disk_source *source);

/* The same for one that has its arguments, and a length of `bytes`. It may not
 * refer to any other file. */
enum exit_code add_check_packaged_image(struct disk_source *source, long long bytes);

/* Finds the arguments by which qemu opens all of an image. Reports a failure, and returns false. */
bool add_open_image(const struct image_source *image, struct words *ret);

#endif
