// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * handler_options: reads the handler's options, by getopt_long(3) in the order of the words, for an
 * unknown option may have a value.
 */
#include <getopt.h>
#include <string.h>

#define SYSLOG_NAMES
#include <syslog.h>

#include "base/cleanup.h"
#include "base/value.h"
#include "drbd/drbd.h"
#include "handler.h"

enum {
	WORD = 1, /* getopt's own, as are ':' and '?' */
	RESOURCE = 'r',
	CLONE = 'i',
	ROLE = 'l',
	ATTRIBUTE = 'a',
	PREFIX = 'p',
	TIMEOUT = 't',
	DC_TIMEOUT = 'd',
	HELP = 'h',
	EXPLAIN = 256,
	ACCEPT,
	FACILITY,
	HICKUP,
	QUIET,
	NO_EFFECT,
	SUICIDE,
	OUTDATED,
	TEST_MODE,
};

static const struct option options[] = {
	{ "help", no_argument, NULL, HELP },
	{ "explain", required_argument, NULL, EXPLAIN },
	{ "accept", required_argument, NULL, ACCEPT },
	{ "resource", required_argument, NULL, RESOURCE },
	{ "master-id", required_argument, NULL, CLONE },
	{ "role", required_argument, NULL, ROLE },
	{ "fencing-attribute", required_argument, NULL, ATTRIBUTE },
	{ "id-prefix", required_argument, NULL, PREFIX },
	{ "timeout", required_argument, NULL, TIMEOUT },
	{ "dc-timeout", required_argument, NULL, DC_TIMEOUT },
	{ "net-hickup", required_argument, NULL, HICKUP },
	{ "network-hickup", required_argument, NULL, HICKUP },
	{ "logfacility", required_argument, NULL, FACILITY },
	{ "quiet", no_argument, NULL, QUIET },
	/* Always so. */
	{ "flock-required", no_argument, NULL, NO_EFFECT },
	{ "unfence-only-if-owner-match", no_argument, NULL, NO_EFFECT },
	/* The lock has a place of its own, and is waited for as long as the cluster. */
	{ "flock-timeout", required_argument, NULL, NO_EFFECT },
	{ "lock-dir", required_argument, NULL, NO_EFFECT },
	{ "lock-file", required_argument, NULL, NO_EFFECT },
	{ "suicide-on-failure-if-primary", no_argument, NULL, SUICIDE },
	{ "unreachable-peer-is-outdated", no_argument, NULL, OUTDATED },
	{ "CTS-mode", no_argument, NULL, TEST_MODE },
	{ 0 },
};

static void ignore(struct handler_options *ret, const char *option, const char *why)
{
	if (ret->ignored_count == OPTIONS_IGNORED) {
		ret->ignored_more++;
		return;
	}
	ret->ignored[ret->ignored_count].option = option;
	ret->ignored[ret->ignored_count++].why = why;
}

static void read_time(struct handler_options *ret, const char *option, const char *text, long *time)
{
	long ms;

	if (value_duration(text, 1000, &ms) < 0 || ms < 0)
		ignore(ret, option, "its value is not a time such as 90 or 90s");
	else
		*time = ms;
}

static void read_name(
	struct handler_options *ret, const char *option, const char *text, const char **name)
{
	if (drbd_name_is_good(text))
		*name = text;
	else
		ignore(ret, option, "its value has characters that no such name has");
}

static void read_facility(struct handler_options *ret, const char *option, const char *text)
{
	for (const CODE *row = facilitynames; row->c_name; row++)
		if (strcmp(row->c_name, text) == 0) {
			ret->facility = row->c_val;
			return;
		}
	ignore(ret, option, "its value is not a facility of syslog");
}

/* The constraint always bans the promoted role, by the word that the CIB's schema has for it. */
static void check_role(struct handler_options *ret, const char *option, const char *text)
{
	if (strcasecmp(text, "Master") != 0 && strcasecmp(text, "Promoted") != 0)
		ignore(ret, option, "only the promoted role can be banned");
}

/* Why an option is not taken. */
static const char *find_objection(int which)
{
	switch (which) {
	case SUICIDE:
		return "this handler never reboots its node; I/O stays suspended instead";
	case OUTDATED:
		return "it risks data (if that is meant: drbdadm primary --force)";
	case TEST_MODE:
		return "it is for tests of pacemaker and risks data";
	case ':':
		return "it has no value";
	default:
		return "it is not known";
	}
}

static void take_option(
	struct handler_options *ret, int which, const char *option, const char *text)
{
	switch (which) {
	case HELP:
		ret->help = true;
		break;
	case EXPLAIN:
		ret->explain = text;
		break;
	case ACCEPT:
		ret->accept = text;
		break;
	case RESOURCE:
		read_name(ret, option, text, &ret->resource);
		break;
	case CLONE:
		read_name(ret, option, text, &ret->clone);
		break;
	case PREFIX:
		read_name(ret, option, text, &ret->prefix);
		break;
	case ATTRIBUTE:
		if (strcmp(text, "#uname") != 0)
			read_name(ret, option, text, &ret->attribute);
		break;
	case ROLE:
		check_role(ret, option, text);
		break;
	case TIMEOUT:
		read_time(ret, option, text, &ret->timeout);
		break;
	case DC_TIMEOUT:
		read_time(ret, option, text, &ret->dc_timeout);
		break;
	case HICKUP:
		read_time(ret, option, text, &ret->hickup);
		break;
	case FACILITY:
		read_facility(ret, option, text);
		break;
	case QUIET:
		ret->quiet = true;
		break;
	case NO_EFFECT:
		break;
	default:
		ignore(ret, option, find_objection(which));
	}
}

/* The event and the resource, or the peer. A word after an unknown option may be its value. */
static void take_word(struct handler_options *ret, const char *word, bool may_be_value)
{
	bool event = strcmp(word, "fence-peer") == 0 || strcmp(word, "unfence-peer") == 0 ||
		     strcmp(word, "before-resync-target") == 0;

	if (may_be_value && !event)
		return;
	for (size_t i = 0; i < ARRAY_SIZE(ret->words); i++)
		if (!ret->words[i]) {
			ret->words[i] = word;
			return;
		}
	ignore(ret, word, "it is an extra argument");
}

/* As main() gets them: the program's name, the arguments, and the words in `more`. */
static int join_words(char **words, int argc, char **argv, char *more)
{
	int count = 0;
	char *word;

	while (count < argc) {
		words[count] = argv[count];
		count++;
	}
	while ((word = strsep(&more, " \t\n")))
		if (*word)
			words[count++] = word;
	words[count] = NULL;
	return count;
}

void handler_options_read(struct handler_options *ret, int argc, char **argv, char *more)
{
	/* Each word of `more` but the last takes at least two bytes. */
	auto_free char **joined =
		more ? calloc((size_t)argc + strlen(more) / 2 + 2, sizeof(*joined)) : NULL;
	char **words = joined ? joined : argv;
	int count = joined ? join_words(joined, argc, argv, more) : argc, which, at = 1;
	bool unknown = false;

	*ret = (struct handler_options){
		.clone = "", .prefix = "", .attribute = "", .timeout = 90000, .facility = LOG_DAEMON
	};
	if (more && !joined)
		ignore(ret, more, "there is no memory for it");
	optind = 0; /* begins anew, as glibc has it */
	opterr = 0;
	while ((which = getopt_long(count, words, "-:hr:i:l:a:p:t:d:", options, NULL)) != -1) {
		if (which == WORD)
			take_word(ret, optarg, unknown);
		else
			take_option(ret, which, words[at], optarg);
		unknown = which == '?';
		at = optind;
	}
	while (optind < count)
		take_word(ret, words[optind++], false);
}
