// SPDX-License-Identifier: GPL-2.0-or-later
/* pill: what most of the disks show, and disks that are no majority. */
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "fence/fence_pill/pill.h"
#include "fencing/sbd_config.h"
#include "tap.h"

static struct pill_devices devices;
static struct pill_tally tally;

/* Disks whose only slot is b's; a negative message: this error. */
static void disks(int count, const int messages[])
{
	memset(&devices, 0, sizeof(devices));
	devices.count = count;
	for (int i = 0; i < count; i++) {
		struct pill_view *view = &devices.views[i];

		view->disk.header = (struct sbd_header){
			.slots = 1, .watchdog = 5, .loop = 1, .allocate = 2, .msgwait = 10
		};
		devices.paths[i] = "/dev/x";
		view->error = messages[i] < 0 ? messages[i] : 0;
		view->disk.slots[0] = (struct sbd_slot){ .used = true, .name = "b" };
		view->disk.slots[0].message = (enum sbd_message)(messages[i] < 0 ? 0 : messages[i]);
	}
}

#define DISKS(...)                                                                                 \
	disks((int)(sizeof((int[]){ __VA_ARGS__ }) / sizeof(int)), (int[]){ __VA_ARGS__ })

static void majorities(void)
{
	static const int most[] = { 0, 1, 2, 2 };

	for (devices.count = 1; devices.count <= 3; devices.count++)
		for (int i = 0; i <= devices.count; i++)
			same(pill_most(&devices, i), i >= most[devices.count], "a majority or not");
	DISKS(SBD_CLEAR);
	same(pill_count(&devices, "b", &tally), PILL_COUNTED, "one disk");
	same(tally.clear, 1, "... and it is clear");
	same(tally.wait, 10000, "... and has a msgwait");
	DISKS(-EIO);
	same(pill_count(&devices, "b", &tally), PILL_FEW_READABLE, "one that cannot be read");
	DISKS(SBD_OFF, -ETIMEDOUT);
	same(pill_count(&devices, "b", &tally), PILL_FEW_READABLE, "one of two is no majority");
	DISKS(SBD_OFF, SBD_RESET, -ETIMEDOUT);
	same(pill_count(&devices, "b", &tally), PILL_COUNTED, "two of three are one");
	same(tally.kill, 2, "... and have pills");
	DISKS(SBD_CRASHDUMP, SBD_EXIT, SBD_TEST);
	same(pill_count(&devices, "B", &tally), PILL_COUNTED, "three, and a name in upper case");
	ok(tally.good == 3 && tally.kill == 1 && tally.exit == 1 && tally.clear == 0, "... apart");
	DISKS(-EIO, -ETIMEDOUT, SBD_OFF);
	same(pill_count(&devices, "b", &tally), PILL_FEW_READABLE, "one of three");
}

static void names(void)
{
	DISKS(SBD_CLEAR, SBD_CLEAR, SBD_CLEAR);
	same(pill_count(&devices, "c", &tally), PILL_FEW_SLOTS, "a node without slots");
	devices.views[0].disk.slots[0].used = false;
	same(pill_count(&devices, "b", &tally), PILL_COUNTED, "one with slots on two of three");
	devices.views[1].disk.slots[0].used = false;
	same(pill_count(&devices, "b", &tally), PILL_FEW_SLOTS, "... and on one of three");
}

static void times(void)
{
	struct sbd_header header = { .watchdog = 5, .loop = 1, .msgwait = 10 };

	same(pill_wait(&header, 3), 10000, "msgwait");
	header.msgwait = 6;
	same(pill_wait(&header, 3), 9000,
		"... but never less than the reader's watchdog, after it has waited for its disks");
	same(pill_wait(&header, 10), 16000, "... for longer, if it was told so");
	header.watchdog = header.loop = header.msgwait = 0xffffffff;
	ok(pill_wait(&header, 3) > 0, "... nor a number that turned over");
	DISKS(SBD_OFF, SBD_OFF, SBD_OFF);
	devices.views[2].disk.header.msgwait = 1;
	same(pill_count(&devices, "b", &tally), PILL_TIMES_DIFFER,
		"disks that differ in their times");
	devices.views[2].error = -EIO;
	same(pill_count(&devices, "b", &tally), PILL_COUNTED, "... unless that one does not count");
}

static const char *paths(const char *text)
{
	static char copy[200];

	snprintf(copy, sizeof(copy), "%s", text);
	return pill_parse(&devices, copy);
}

static void lists(void)
{
	ok(!paths("/dev/a"), "one device");
	ok(!paths("/dev/a,/dev/b;/dev/c"), "three");
	ok(devices.count == 3 && strcmp(devices.paths[2], "/dev/c") == 0, "... are found");
	ok(!paths(" /dev/a , /dev/b "), "white space");
	same(devices.count, 2, "... is none");
	same_text(paths(""), "no disk", "none");
	same_text(paths(",;"), "no disk", "... still none");
	same_text(paths("dev/a"), "a path that is not absolute", "no absolute path");
	same_text(paths("/dev/a,/dev/b,/dev/a"), "the same disk twice", "one twice");
	same_text(paths("/1,/2,/3,/4"), "more than three disks", "four");
}

static const struct {
	const char *file, *value, *what; /* NULL: it has none */
} configured[] = {
	{ "A=1\nSBD_DEVICE=\"/dev/a;/dev/b\"\n", "/dev/a;/dev/b", "the configuration's devices" },
	{ "SBD_DEVICE='/dev/a'", "/dev/a", "quoted, in the first line" },
	{ "SBD_DEVICE=/dev/a; /dev/b \n", "/dev/a; /dev/b", "not quoted, with a blank" },
	{ "SBD_DEVICE = /dev/a\r\nB=2\r\n", "/dev/a", "blanks around it, in a file with CRLF" },
	{ "SBD_DEVICE=/1\n  SBD_DEVICE=/2\n", "/2", "the last one counts" },
	{ "SBD_DEVICE=/1\nSBD_DEVICE=\n", NULL, "... also an empty one" },
	{ "#SBD_DEVICE=/1\n;SBD_DEVICE=/2\nXSBD_DEVICE=/3\n", NULL, "comments, and another" },
	{ "SBD_DEVICE=\n/dev/a", NULL, "an empty one" },
	{ "A=\"1\nSBD_DEVICE=/1\"\n", NULL, "a line of another value" },
	{ "SBD_DEVICE=/dev/a;\\\n/dev/b\n", "/dev/a;/dev/b", "a value that goes on" },
	{ "SBD_DEVICE=\"/dev/a;\"'/dev/b'  \n", "/dev/a;/dev/b", "two pieces" },
	{ "SBD_DEVICE=\"/dev/a \"\n", "/dev/a ", "a blank in quotes belongs to it" },
	{ "\xef\xbb\xbfSBD_DEVICE=/1\n", NULL, "systemd gives sbd no name with a byte-order mark" },
	{ "\xef\xbb\xbf# sbd\nSBD_DEVICE=/1\n", "/1", "... which harms no other line" },
	{ "SBD_DEVICE=/0123456789012345678901234567890123456789", NULL,
		"one that does not fit is none, not a part" },
	{ "", NULL, "an empty file" },
};

static void configurations(void)
{
	char text[32];

	for (size_t i = 0; i < ARRAY_SIZE(configured); i++) {
		const char *value =
			sbd_config_parse(configured[i].file, "SBD_DEVICE", text, sizeof(text));

		same_text(value ? value : "none",
			configured[i].value ? configured[i].value : "none", configured[i].what);
	}
	setenv("SBD_OPTS", "-W -I 12", 1);
	same(sbd_config_disk_timeout(), 12, "how long sbd waits for a disk");
	setenv("SBD_OPTS", "-W", 1);
	same(sbd_config_disk_timeout(), 3, "... 3 s, unless it is told otherwise");
	unsetenv("SBD_OPTS");
	setenv("SBD_PACEMAKER", "no", 1);
	ok(!sbd_config_heeds_pacemaker(), "an sbd without pacemaker");
	setenv("SBD_OPTS", "-P", 1);
	ok(sbd_config_heeds_pacemaker(), "-P overrides the variable");
	setenv("SBD_OPTS", "-n KVM-P -vP", 1);
	ok(sbd_config_heeds_pacemaker(), "... also in a group of options");
	setenv("SBD_OPTS", "-nP -p -P", 1);
	ok(!sbd_config_heeds_pacemaker(), "... but not as the value of another option");
	setenv("SBD_PACEMAKER", "yes", 1);
	setenv("SBD_OPTS", "-P -P", 1);
	ok(!sbd_config_heeds_pacemaker(), "a second -P negates it");
	unsetenv("SBD_OPTS");
	setenv("SBD_WATCHDOG_TIMEOUT", "30s", 1);
	same(sbd_config_watchdog(), 30, "a watchdog's time with its unit");
	unsetenv("SBD_PACEMAKER");
	unsetenv("SBD_WATCHDOG_TIMEOUT");
}

static void order(struct pill_order given, int seconds)
{
	long long until = deadline_now() + seconds * 1000LL;
	struct deadline deadline = { .work = until, .end = until };

	pill_ask(&devices, &given, &deadline);
}

/* On a disk with nodes. */
static void vacancies(int fd)
{
	order((struct pill_order){ .verb = PILL_VACANT }, 30);
	same(devices.views[0].error, -EEXIST, "a disk with nodes in its slots");
	order((struct pill_order){ .verb = PILL_VACANT, .force = true }, 30);
	same(devices.views[0].error, 0, "... by force");
	ok(ftruncate(fd, 0) == 0, "an empty file");
	order((struct pill_order){ .verb = PILL_VACANT }, 30);
	same(devices.views[0].error, 0, "... is vacant");
	ok(write(fd, "x", 1) == 1, "one of one byte");
	order((struct pill_order){ .verb = PILL_VACANT }, 30);
	same(devices.views[0].error, -ENOTEMPTY, "... is not");
}

/* On a file. */
static void orders(void)
{
	char path[] = "/tmp/pill-XXXXXX", why[200];
	int fd = mkstemp(path);
	struct pill_order make = { .verb = PILL_CREATE };

	make.header = (struct sbd_header){ .minor = 1, .slots = 2, .watchdog = 1, .msgwait = 2 };
	memset(&devices, 0, sizeof(devices));
	devices.count = 1;
	devices.paths[0] = path;
	order((struct pill_order){ .verb = PILL_LOOK }, 30);
	same(devices.views[0].error, -ENODATA, "an empty file");
	order(make, 30);
	same(devices.views[0].error, 0, "a disk is made");
	order((struct pill_order){ .verb = PILL_ALLOCATE, .name = "b" }, 30);
	order((struct pill_order){ .verb = PILL_ALLOCATE, .name = "B" }, 30);
	order((struct pill_order){ .verb = PILL_ALLOCATE, .name = "c" }, 30);
	same(sbd_find(&devices.views[0].disk, "c"), 1, "two slots for two nodes");
	order((struct pill_order){ .verb = PILL_ALLOCATE, .name = "d" }, 30);
	same(devices.views[0].error, -PILL_NO_FREE_SLOT, "... and none for a third");
	order(
		(struct pill_order){
			.verb = PILL_SEND, .name = "b", .from = "c", .message = SBD_OFF },
		30);
	same(pill_count(&devices, "b", &tally), PILL_COUNTED, "a pill");
	same(tally.kill, 1, "... is there");
	order(
		(struct pill_order){
			.verb = PILL_SEND, .name = "b", .from = "", .message = SBD_TEST },
		30);
	same(devices.views[0].error, -PILL_NOT_READ, "... and no question takes its place");
	order(
		(struct pill_order){
			.verb = PILL_SEND, .name = "c", .from = "", .message = SBD_EXIT },
		30);
	order((struct pill_order){ .verb = PILL_SEND, .name = "c", .from = "", .message = SBD_OFF },
		30);
	same(devices.views[0].error, -PILL_SBD_ENDED, "no pill for a daemon that has ended");
	order((struct pill_order){ .verb = PILL_SEND, .name = "d", .from = "", .message = SBD_OFF },
		30);
	same(devices.views[0].error, -PILL_NO_SLOT, "none for who has no slot");
	pill_problems(&devices, why, sizeof(why));
	ok(strstr(why, path) && strstr(why, "no slot"), "... in words: %s", why);
	vacancies(fd);
	devices.paths[1] = path;
	devices.count = 2;
	order(make, 30);
	order((struct pill_order){ .verb = PILL_LOOK }, 30);
	ok(devices.views[0].error == 0 && devices.views[1].error == -PILL_DISK_TWICE,
		"one disk twice");
	close(fd);
	unlink(path);
	order((struct pill_order){ .verb = PILL_LOOK }, 30);
	same(devices.views[0].error, -ENOENT, "a file that is gone");
}

int main(void)
{
	majorities();
	names();
	times();
	lists();
	configurations();
	orders();
	return done();
}
