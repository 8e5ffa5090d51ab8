// SPDX-License-Identifier: GPL-2.0-or-later
/* opener: who holds a device. */
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tap.h"

#include "base/process.h"

/* A file that this process has open, also by another name, and one that nobody has. */
static void uses(void)
{
	char path[] = "/tmp/opener.XXXXXX", link[32], text[64] = "", own[32];
	int fd = mkstemp(path);

	snprintf(link, sizeof(link), "%s.link", path);
	snprintf(own, sizeof(own), "process %d (", (int)getpid());
	same(symlink(path, link), 0, "a file and a link to it");
	ok(opener_find(link, text, sizeof(text)), "... that this process has open");
	ok(strncmp(text, own, strlen(own)) == 0, "... is found with its user");
	close(fd);
	ok(!opener_find(link, text, sizeof(text)), "a closed one has none");
	unlink(link);
	unlink(path);
	ok(!opener_find(path, text, sizeof(text)), "nor has a file that is not there");
}

/* blkback prints the numbers of a device in hexadecimal. */
static void check_xen_backends(void)
{
	char backends[] = "/tmp/opener.XXXXXX", disk[64], path[96], text[64] = "";
	FILE *file;

	snprintf(disk, sizeof(disk), "%s/vbd-12-51712", mkdtemp(backends));
	snprintf(path, sizeof(path), "%s/physical_device", disk);
	mkdir(disk, 0700);
	ok(!opener_find_xen(backends, 147, 16, text, sizeof(text)), "a backend without a device");
	file = fopen(path, "we");
	fputs("93:10\n", file);
	fclose(file);
	ok(opener_find_xen(backends, 147, 16, text, sizeof(text)), "a device that blkback serves");
	same_text(text, "Xen domain 12", "... and to whom");
	ok(!opener_find_xen(backends, 147, 1, text, sizeof(text)), "a minor that begins alike");
	unlink(path);
	rmdir(disk);
	rmdir(backends);
	ok(!opener_find_xen(backends, 147, 16, text, sizeof(text)), "a host without Xen");
}

int main(void)
{
	static const char line[] =
		"36 35 147:0 / /srv/www rw,noatime shared:1 - ext4 /dev/drbd0 rw\n";
	char text[64] = "";

	same(opener_parse_mount(line, 147, 0, text, sizeof(text)), 1, "a mount of the device");
	same_text(text, "/srv/www", "... and where");
	same(opener_parse_mount(line, 147, 1, text, sizeof(text)), 0, "another minor");
	same(opener_parse_mount(line, 14, 0, text, sizeof(text)), 0, "another major");
	same(opener_parse_mount("36 35 147:0 /", 147, 0, text, sizeof(text)), 0, "half a line");
	same(opener_parse_mount("", 147, 0, text, sizeof(text)), 0, "no line");
	opener_name("no-such-device", 4000, 7, text, sizeof(text));
	same_text(text, "the kernel", "a device that nobody has");
	uses();
	check_xen_backends();
	return done();
}
