// SPDX-License-Identifier: GPL-2.0-or-later
/* image_source: any last sector can be examined, and a footer fits one file length at most. */
#include <string.h>

#include "command/relevo/guest/images/image_source.h"
#include "input.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	unsigned char footer[VHD_FOOTER_SIZE] = { 0 };
	int lengths = 0;

	if (size)
		memcpy(footer, data, size < sizeof(footer) ? size : sizeof(footer));
	for (long long length = 0; length <= 4LL * VHD_FOOTER_SIZE; length += VHD_FOOTER_SIZE)
		lengths += image_is_fixed_vhd(footer, length);
	MUST(lengths <= 1);
	return 0;
}
