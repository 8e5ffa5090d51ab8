/* SPDX-License-Identifier: GPL-2.0-or-later */
/* How qemu-img and qemu-nbd are told to open an image, so that they see all of the disk. Pure. */
#ifndef RELEVO_IMAGE_SOURCE_H
#define RELEVO_IMAGE_SOURCE_H

#include "cli/common.h"

#define VHD_FOOTER_SIZE 512

struct image_source {
	const char *path;
	const char *format;       /* qemu's driver */
	long long offset, length; /* of the image inside an archive; length 0: the whole file */
	int vhd_depth;            /* which of its backing files is a VHD, from 1; 0: none */
};

/* A comma ends an option of qemu-img, and ",," is a literal comma. */
const char *image_escape_commas(const char *text);

/* The value for --image-opts. NULL for a URL whose protocol has no option that takes it whole. */
const char *image_source_options(const struct image_source *source);

/* The arguments that open the image: "-f FORMAT PATH" where that is enough. NULL as above. */
const struct words *image_source_arguments(const struct image_source *source);

/* True if the last bytes of a file of `length` bytes show that it is a fixed VHD. */
bool image_is_fixed_vhd(const unsigned char footer[VHD_FOOTER_SIZE], long long length);

#endif
