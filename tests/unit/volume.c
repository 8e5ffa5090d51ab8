// SPDX-License-Identifier: GPL-2.0-or-later
/* volume: a volume is the same under both of its paths. */
#include "command/relevo/remote/volume.h"
#include "tap.h"

int main(void)
{
	ok(volume_same("/dev/vg/web", "/dev/mapper/vg-web"),
		"the device-mapper path names the volume");
	ok(volume_same("/dev/mapper/vg--ssd-web--01", "/dev/vg-ssd/web-01"),
		"with doubled hyphens");
	ok(!volume_same("/dev/mapper/vg-ssd--web", "/dev/vg-ssd/web"),
		"which show where the group ends");
	ok(!volume_same("/dev/mapper/vg-web-cow", "/dev/vg/web"),
		"a layer of a volume is another device");
	ok(!volume_same("/dev/vg/web", "/dev/vg/web1"), "a longer name is another volume");
	ok(!volume_same("/dev/disk/by-id/one", "/dev/disk/by-id/other"),
		"other paths are compared whole");
	ok(volume_same("/dev/sdb", "/dev/sdb"), "and equal themselves");
	ok(!volume_same("", ""), "no path names no volume");
	return done();
}
