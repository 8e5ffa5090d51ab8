// SPDX-License-Identifier: GPL-2.0-or-later
/* handler_options: the options of crm-fence-peer.9.sh in both spellings, and what is left out. */
#include <syslog.h>

#include "fence/handlers/mirror-fence-peer/handler.h"
#include "tap.h"

#define MOST 16

/* Reads words with blanks between, as a shell passes them on. */
static struct handler_options read_line(const char *line, const char *more)
{
	static char copy[512], added[512];
	char *argv[MOST + 1] = { (char *)"handler" }, *rest = copy, *word;
	struct handler_options options;
	int argc = 1;

	snprintf(copy, sizeof(copy), "%s", line);
	snprintf(added, sizeof(added), "%s", more ? more : "");
	while (argc < MOST && (word = strsep(&rest, " ")))
		if (*word)
			argv[argc++] = word;
	handler_options_read(&options, argc, argv, more ? added : NULL);
	return options;
}

static void takes(const char *line, int ignored)
{
	struct handler_options options = read_line(line, NULL);

	ok(options.words[0] && strcmp(options.words[0], "fence-peer") == 0, "the event after %s",
		line);
	same(options.ignored_count, ignored, "... and how much is left out");
	if (options.ignored_count)
		printf("# %s: %s\n", options.ignored[0].option, options.ignored[0].why);
}

static void values(void)
{
	struct handler_options options = read_line("--timeout=1 --dc-timeout 2s --network-hickup=3 "
						   "--flock-timeout 0 --logfacility local5",
		NULL);

	same(options.timeout, 1000, "--timeout=");
	same(options.dc_timeout, 2000, "--dc-timeout");
	same(options.hickup, 3000, "--network-hickup=");
	same(options.facility, LOG_LOCAL5, "--logfacility");
	ok(!options.words[0] && !options.ignored_count, "no word is left over");
	options = read_line("-t 4 -d 5 -r r1 -i ms -l Promoted -p no -a site", NULL);
	same(options.timeout + options.dc_timeout, 9000, "-t and -d");
	same_text(options.resource, "r1", "-r");
	same_text(options.clone, "ms", "-i");
	same_text(options.prefix, "no", "-p");
	same_text(options.attribute, "site", "-a");
	ok(!options.ignored_count, "... and all are taken");
	same_text(read_line("--fencing-attribute #uname", NULL).attribute, "",
		"#uname is the default");
	options = read_line("unfence-peer r0", "--quiet --flock-required  --flock-timeout 0 "
					       "--unfence-only-if-owner-match");
	ok(options.quiet && !options.ignored_count, "what ocf:linbit:drbd adds");
	same_text(options.words[1], "r0", "... after the resource");
}

static void bad(void)
{
	struct handler_options options = read_line("--timeout x --resource ../r", NULL);

	same(options.ignored_count, 2, "bad values are left out");
	ok(options.timeout == 90000 && !options.resource, "... and the defaults count");
	same_text(options.ignored[0].option, "--timeout", "... each by its option");
	same(read_line("--timeout", NULL).ignored_count, 1, "no value");
	options = read_line("--new 7 split-brain minor-0", NULL);
	same_text(options.words[0], "split-brain", "the value of an unknown option is no event");
	same(read_line("a b c --x --x --x --x --x --x --x --x --x --x --x", NULL).ignored_count, 12,
		"more");
}

static void many(void)
{
	char more[1024] = "", *argv[] = { (char *)"handler", NULL };
	struct handler_options options;
	size_t used = 0;

	for (int i = 0; i < 200; i++)
		used += (size_t)snprintf(more + used, sizeof(more) - used, "-x ");
	snprintf(more + used, sizeof(more) - used, "-r r1");
	handler_options_read(&options, 1, argv, more);
	same_text(options.resource, "r1", "an option after 200 words");
	same(options.ignored_count + options.ignored_more, 200, "... which are all counted");
}

int main(void)
{
	takes("fence-peer", 0);
	takes("--quiet fence-peer", 0);
	takes("--flock-required --lock-dir /x --lock-file=NONE fence-peer", 0);
	takes("--net-hickup 1 --role=Master fence-peer", 0);
	takes("--role Started fence-peer", 1);
	takes("--suicide-on-failure-if-primary fence-peer", 1);
	takes("--unreachable-peer-is-outdated --CTS-mode fence-peer", 2);
	takes("--unheard-of fence-peer", 1);
	takes("--unheard-of 5 fence-peer", 1);
	takes("--unheard-of=5 -x fence-peer", 2);
	takes("--logfacility nowhere fence-peer", 1);
	takes("fence-peer --timeout 5", 0);
	takes("-- fence-peer", 0);
	values();
	bad();
	many();
	return done();
}
