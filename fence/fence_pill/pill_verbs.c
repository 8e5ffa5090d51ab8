// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * pill_verbs: the commands of the sbd tool, for administrators, with its options, output and exit
 * codes: create, list, dump, allocate NODE and message NODE MESSAGE.
 */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <syslog.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/log.h"
#include "base/value.h"
#include "fencing/sbd_config.h"
#include "pill.h"

#define IO_SECONDS   3    /* for one read or write, as with sbd */
#define SECONDS_MAX  3600 /* for any option that is a time */
#define LOOK_PAUSE   200  /* ms */
#define NUMBER_FLAGS "1234I"

/* The defaults of sbd. */
static const struct sbd_header defaults = {
	.minor = 1,
	.slots = SBD_SLOTS_MAX,
	.watchdog = 5,
	.allocate = 2,
	.loop = 1,
	.msgwait = 10,
};

static struct {
	char text[VALUE_MAX + 1]; /* the devices */
	char host[256];
	struct pill_devices devices;
	struct sbd_header header;
	long io_seconds;
	bool force;
} self;

__attribute__((format(printf, 2, 3))) static int fail(const char *hint, const char *format, ...)
{
	char line[REASON_MAX];
	va_list args;

	va_start(args, format);
	reason_format(line, sizeof(line), 0, hint, format, args);
	va_end(args);
	fprintf(stderr, "fence_pill: %s\n", line);
	return 1;
}

/* The exit code, which is 1 if the output could not be written. */
static int finish_output(int code)
{
	return fflush(stdout) == 0 ? code : 1;
}

/* Carries out an order. How many disks it succeeded on. */
static int order_disks(const struct pill_order *order)
{
	long ms = self.io_seconds * (order->verb == PILL_CREATE ? 10000 : 1000); /* much to write */
	struct deadline deadline = deadline_in(ms);

	pill_ask(&self.devices, order, &deadline);
	return pill_readable(&self.devices);
}

static int read_disks(void)
{
	const struct pill_order order = { .verb = PILL_LOOK };

	return order_disks(&order);
}

/* Prints what is wrong with which disk. */
static int fail_disks(const char *what)
{
	char problems[384];

	pill_problems(&self.devices, problems, sizeof(problems));
	return fail(
		NULL, "%s: %s", what, *problems ? problems : "the disks have different timeouts");
}

static void wait_for(long ms)
{
	struct deadline deadline = deadline_in(ms);

	deadline_poll(&deadline, NULL, 0);
}

static void print_uuid(const unsigned char uuid[16])
{
	for (int i = 0; i < 16; i++)
		printf("%s%02x", i == 4 || i == 6 || i == 8 || i == 10 ? "-" : "", uuid[i]);
	putchar('\n');
}

/* Control characters would confuse a terminal. */
static void print_name(const char *name)
{
	for (; *name; name++)
		putchar((unsigned char)*name < ' ' || *name == 0x7f ? '?' : *name);
}

static void print_slots(const struct sbd_disk *disk)
{
	for (unsigned i = 0; i < disk->header.slots; i++) {
		const struct sbd_slot *slot = &disk->slots[i];

		if (!slot->used)
			continue;
		printf("%u\t", i);
		print_name(slot->name);
		printf("\t%s\t", sbd_message_word(slot->message));
		print_name(slot->from);
		putchar('\n');
	}
}

static void print_header(const struct sbd_header *header)
{
	printf("Header version     : %u.%u\n", header->version, header->minor);
	if (header->minor > 0) {
		printf("UUID               : ");
		print_uuid(header->uuid);
	}
	printf("Number of slots    : %u\nSector size        : %u\nTimeout (watchdog) : %u\n"
	       "Timeout (allocate) : %u\nTimeout (loop)     : %u\nTimeout (msgwait)  : %u\n",
		header->slots, header->sector, header->watchdog, header->allocate, header->loop,
		header->msgwait);
}

/* A random UUID: RFC 4122, 4.4. */
static int make_uuid(unsigned char uuid[16])
{
	if (getrandom(uuid, 16, 0) != 16)
		return -errno;
	uuid[6] = (uuid[6] & 0x0f) | 0x40;
	uuid[8] = (uuid[8] & 0x3f) | 0x80;
	return 0;
}

/* Checks all disks before the first one is written: none may be in use, hold data or be given
 * twice. */
static int check_vacant(void)
{
	const struct pill_order order = { .verb = PILL_VACANT, .force = self.force };
	const char *hint = NULL;
	char problems[384];

	if (order_disks(&order) == self.devices.count)
		return 0;
	for (int i = 0; i < self.devices.count; i++)
		if (self.devices.views[i].error == -EEXIST ||
			self.devices.views[i].error == -ENOTEMPTY)
			hint = "find out what uses it; -f overwrites it";
	pill_problems(&self.devices, problems, sizeof(problems));
	return fail(hint, "cannot create a disk: %s", problems);
}

static void warn_of_times(void)
{
	if (self.header.msgwait < 2 * self.header.watchdog)
		fprintf(stderr,
			"fence_pill: msgwait (-4) is %u s, and should be twice the watchdog's %u s (-1)\n",
			self.header.msgwait, self.header.watchdog);
}

/* Creates one disk after the other, for each has a UUID of its own. */
static int create_disks(char **words)
{
	const struct pill_devices all = self.devices;

	(void)words;
	if (check_vacant())
		return 1;
	warn_of_times();
	for (int i = 0; i < all.count; i++) {
		struct pill_order order = { .verb = PILL_CREATE, .header = self.header };
		int r = make_uuid(order.header.uuid);

		if (r < 0)
			return fail(NULL, "cannot make a UUID: %s", strerror(-r));
		self.devices = (struct pill_devices){ .paths = { all.paths[i] }, .count = 1 };
		if (order_disks(&order) != 1)
			return fail_disks("cannot create a disk");
		printf("Device %s is initialized, UUID ", all.paths[i]);
		print_uuid(order.header.uuid);
	}
	self.devices = all;
	return read_disks() == all.count ? 0 : fail_disks("cannot use these disks together");
}

static int list_slots(char **words)
{
	(void)words;
	read_disks();
	for (int i = 0; i < self.devices.count; i++) {
		if (!self.devices.views[i].error)
			print_slots(&self.devices.views[i].disk);
		else
			fprintf(stderr, "== Slots on disk %s NOT dumped\n", self.devices.paths[i]);
	}
	return pill_readable(&self.devices) == self.devices.count
		       ? 0
		       : fail_disks("cannot list all disks");
}

static int dump_headers(char **words)
{
	(void)words;
	read_disks();
	for (int i = 0; i < self.devices.count; i++) {
		printf("==Dumping header on disk %s\n", self.devices.paths[i]);
		if (self.devices.views[i].error) {
			fprintf(stderr, "==Header on disk %s NOT dumped\n", self.devices.paths[i]);
			continue;
		}
		print_header(&self.devices.views[i].disk.header);
		printf("==Header on disk %s is dumped\n", self.devices.paths[i]);
	}
	return pill_readable(&self.devices) == self.devices.count
		       ? 0
		       : fail_disks("cannot dump all headers");
}

static bool all_have(const char *node)
{
	for (int i = 0; i < self.devices.count; i++)
		if (self.devices.views[i].error || sbd_find(&self.devices.views[i].disk, node) < 0)
			return false;
	return true;
}

/*
 * Two nodes may take the same free slot at once. It belongs to the node whose name is there after
 * the allocation time of the disk; the other one takes another slot.
 */
static int allocate_slot(char **words)
{
	const struct pill_order order = { .verb = PILL_ALLOCATE, .name = words[0] };

	if (strlen(words[0]) > SBD_NAME_MAX || !*words[0])
		return fail(NULL, "cannot give '%.80s' a slot: a name has 1 to %d bytes", words[0],
			SBD_NAME_MAX);
	if (read_disks() != self.devices.count)
		return fail_disks("cannot read all disks");
	while (!all_have(words[0])) {
		if (order_disks(&order) != self.devices.count)
			return fail_disks("cannot allocate a slot on all disks");
		wait_for((long)self.devices.views[0].disk.header.allocate * 1000);
		if (read_disks() != self.devices.count)
			return fail_disks("cannot read all disks");
	}
	for (int i = 0; i < self.devices.count; i++)
		printf("Slot for %s has been allocated on %s.\n", words[0], self.devices.paths[i]);
	return 0;
}

/* Waits until the node's sbd has emptied its mailbox on most disks. */
static int wait_for_reader(const char *node, const struct pill_tally *before)
{
	long long until = deadline_now() + before->wait;
	struct pill_tally tally = { 0 };

	do {
		wait_for(LOOK_PAUSE);
		read_disks();
		if (pill_count(&self.devices, node, &tally) == PILL_COUNTED &&
			pill_most(&self.devices, tally.clear))
			return 0;
	} while (deadline_now() < until);
	return fail("does its sbd run, and with these disks?",
		"'%s' has not read its slot: %d of %d disks, %ld s", node, tally.clear,
		self.devices.count, before->wait / 1000);
}

/* Waits until the pill counts as read. */
static int wait_for_pill(const char *node, const struct pill_tally *tally)
{
	struct pill_tally now;

	wait_for(tally->wait);
	read_disks();
	if (pill_count(&self.devices, node, &now) == PILL_COUNTED &&
		pill_most(&self.devices, now.kill))
		return 0;
	return fail(NULL, "the pill of '%s' was removed from its slot, or cannot be read any more",
		node);
}

static int send_message(char **words)
{
	const char *node = strcmp(words[0], "LOCAL") == 0 ? self.host : words[0];
	int kind = sbd_message_parse(words[1]);
	const struct pill_order order = {
		.verb = PILL_SEND, .name = node, .from = self.host, .message = kind
	};
	struct pill_tally tally;
	enum pill_majority result;
	char what[160];
	int done;

	if (kind < 0)
		return fail("messages are test, reset, off, crashdump, exit and clear",
			"cannot send '%.40s': it is not a message", words[1]);
	read_disks();
	snprintf(what, sizeof(what), "cannot send '%s' to '%.80s'", words[1], node);
	result = pill_count(&self.devices, node, &tally);
	if (result == PILL_FEW_SLOTS)
		return fail(NULL, "%s: it has no slot on a majority of the disks", what);
	if (result != PILL_COUNTED)
		return fail_disks(what);
	done = order_disks(&order);
	log_line(LOG_NOTICE, "'%s' sent to '%.63s' on %d of %d disks", words[1], node, done,
		self.devices.count);
	if (!pill_most(&self.devices, done))
		return fail_disks(what);
	if (kind == SBD_TEST)
		return wait_for_reader(node, &tally);
	return sbd_message_kills(kind) ? wait_for_pill(node, &tally) : 0;
}

static const struct verb {
	const char *name, *takes;
	int words;
	bool more; /* fence_sbd calls the sbd tool with one word too many, which is ignored */
	int (*run)(char **words);
} verbs[] = {
	{ "create", "", 0, false, create_disks },
	{ "list", "", 0, true, list_slots },
	{ "dump", "", 0, true, dump_headers },
	{ "allocate", " NODE", 1, false, allocate_slot },
	{ "message", " NODE MESSAGE", 2, false, send_message },
};

static const struct verb *find_verb(const char *name)
{
	for (size_t i = 0; i < ARRAY_SIZE(verbs); i++)
		if (strcmp(verbs[i].name, name) == 0)
			return &verbs[i];
	return NULL;
}

/* True for the letter of an option of sbd. `ret_value`: the option has a value. */
static bool is_option(char letter, bool *ret_value)
{
	*ret_value = strchr("dn" NUMBER_FLAGS, letter);
	return letter && strchr("dnRvf" NUMBER_FLAGS, letter);
}

bool pill_verbs_wanted(int argc, char **argv)
{
	for (int i = 1; i < argc; i++) {
		bool value;

		if (argv[i][0] != '-')
			return find_verb(argv[i]);
		if (!is_option(argv[i][1], &value))
			return false;
		if (value && !argv[i][2])
			i++;
	}
	return false;
}

static bool set_time(int letter, const char *text)
{
	uint32_t *const times[] = { &self.header.watchdog, &self.header.allocate, &self.header.loop,
		&self.header.msgwait };
	long number;

	if (value_integer(text, &number) < 0 || number < (letter != '2') || number > SECONDS_MAX)
		return false;
	if (letter == 'I')
		self.io_seconds = number;
	else
		*times[letter - '1'] = (uint32_t)number;
	return true;
}

/* 0, or 1 after the problem was printed. */
static int read_options(int argc, char **argv)
{
	size_t used = 0;
	int letter;

	opterr = 0;
	while ((letter = getopt(argc, argv, "d:n:1:2:3:4:I:Rvf")) != -1) {
		if (letter == '?')
			return fail(NULL, "option '-%c' is not known, or has no value", optopt);
		if (letter == 'd')
			used += (size_t)snprintf(self.text + used, sizeof(self.text) - used, "%s%s",
				used ? "," : "", optarg);
		else if (letter == 'n')
			snprintf(self.host, sizeof(self.host), "%s", optarg);
		else if (letter == 'f')
			self.force = true;
		else if (strchr(NUMBER_FLAGS, letter) && !set_time(letter, optarg))
			return fail(NULL, "option '-%c' takes seconds up to %d, not '%.40s'",
				letter, SECONDS_MAX, optarg);
		if (used >= sizeof(self.text))
			return fail(NULL, "the names of the disks are too long");
	}
	return 0;
}

int pill_verbs_main(int argc, char **argv)
{
	const struct verb *verb;
	const char *problem;

	log_open("fence_pill", "");
	self.io_seconds = IO_SECONDS;
	self.header = defaults;
	gethostname(self.host, sizeof(self.host) - 1);
	if (read_options(argc, argv))
		return 1;
	verb = find_verb(argv[optind++]);
	if (argc - optind < verb->words || (argc - optind > verb->words && !verb->more))
		return fail(NULL, "cannot do '%s': the whole command is '%s%s'", verb->name,
			verb->name, verb->takes);
	if (!self.text[0] && !sbd_config_devices(self.text, sizeof(self.text)))
		return fail("-d DISK, up to three times", "no disk is given or configured");
	problem = pill_parse(&self.devices, self.text);
	if (problem)
		return fail(NULL, "cannot use these disks: %s", problem);
	return finish_output(verb->run(argv + optind));
}
