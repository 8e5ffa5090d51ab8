// SPDX-License-Identifier: GPL-2.0-or-later
/* image_source: the footer of a fixed VHD, and the options for what no local test can open. */
#include <stdint.h>
#include <string.h>

#include "command/relevo/guest/images/image_source.h"
#include "tap.h"

#define DISK_SIZE (1LL << 32)

static void write_footer(unsigned char ret[VHD_FOOTER_SIZE], unsigned char type)
{
	uint32_t sum = 0;

	memset(ret, 0, VHD_FOOTER_SIZE);
	memcpy(ret, "conectix", sizeof("conectix"));
	ret[51] = 1;
	ret[63] = type;
	for (int i = 0; i < VHD_FOOTER_SIZE; i++)
		sum += ret[i];
	for (int i = 0; i < 4; i++)
		ret[67 - i] = (unsigned char)(~sum >> 8 * i);
}

int main(void)
{
	struct image_source source = { .path = "https://example.org/a,b.vhd", .format = "vpc" };
	unsigned char footer[VHD_FOOTER_SIZE];

	write_footer(footer, 2);
	ok(image_is_fixed_vhd(footer, DISK_SIZE + VHD_FOOTER_SIZE), "a fixed VHD is recognized");
	ok(!image_is_fixed_vhd(footer, 2 * DISK_SIZE), "a larger disk that ends with one is raw");
	footer[100]++;
	ok(!image_is_fixed_vhd(footer, DISK_SIZE + VHD_FOOTER_SIZE),
		"so is one with a wrong checksum");
	write_footer(footer, 3);
	ok(!image_is_fixed_vhd(footer, DISK_SIZE + VHD_FOOTER_SIZE), "a dynamic VHD is not fixed");

	same_text(image_source_options(&source),
		"driver=vpc,force_size_calc=current_size,file.driver=https,file.url=https://example.org/a,,b.vhd",
		"a URL goes to the driver of its protocol");
	source.path = "nbd://example.org/disk";
	ok(!image_source_arguments(&source),
		"a VHD behind another protocol cannot be opened whole");
	source.format = "raw";
	ok(image_source_arguments(&source), "other formats can");
	return done();
}
