// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * drbd_tools: what the tools of DRBD say: the options that they show, why they have failed, and
 * what they want of a handler that they call.
 */
#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/value.h"
#include "drbd.h"

/* The next line that sets the option `name`, after its name; NULL if there is none. */
static const char *find_option(const char *text, const char *name)
{
	size_t length = strlen(name);

	for (const char *line = text; line; line = strchr(line, '\n')) {
		line += strspn(line, " \t\n");
		if (strncmp(line, name, length) == 0 && line[length] &&
			strchr(" \t;", line[length]))
			return line + length;
	}
	return NULL;
}

/* Counts how often `name` is set and, of these, how often to `value`. */
static int count_option(const char *text, const char *name, const char *value, int *ret_same)
{
	int times = 0;

	*ret_same = 0;
	while ((text = find_option(text, name))) {
		text += strspn(text, " \t");
		*ret_same += drbd_word_is(text, strcspn(text, " \t;\n"), value);
		times++;
	}
	return times;
}

struct drbd_policy drbd_show_policy(const char *text)
{
	struct drbd_policy policy = { 0 };
	const char *congestion;
	int off, careless, refused;
	int quorums = count_option(text, "quorum", "off", &off);
	int fencings = count_option(text, "fencing", "dont-care", &careless);
	int twos = count_option(text, "allow-two-primaries", "no", &refused);

	for (char c = 'A'; c <= 'C'; c++) {
		const char name[] = { c, '\0' };
		int same, all = count_option(text, "protocol", name, &same);

		if (all > 0 && same == all)
			policy.protocol = c;
	}
	congestion = find_option(text, "on-congestion");
	policy.congestion = congestion ? congestion[strspn(congestion, " \t")] : '\0';
	policy.quorum = quorums > off;
	policy.dont_care = quorums == off && (fencings == 0 || careless > 0);
	/* A bare "allow-two-primaries;" is a yes (drbd.conf(5)). */
	policy.two_primaries = twos > 0 && refused == 0;
	return policy;
}

struct drbd_policy drbd_show_peer_policy(const char *text, int id)
{
	auto_free char *part = NULL;
	char line[32];
	const char *begin, *end;

	snprintf(line, sizeof(line), "_peer_node_id %d;", id);
	begin = strstr(text, line);
	end = begin ? strstr(begin, "connection {") : NULL;
	if (begin)
		part = end ? strndup(begin, (size_t)(end - begin)) : strdup(begin);
	return drbd_show_policy(part ? part : "");
}

static const struct {
	const char *words, *hint;
	bool local;
} known[] = {
	{ "not defined in your config",
		"the configuration must name it, with this host among its own", true },
	{ "No valid meta data found", "for a new disk: drbdadm create-md", true },
	{ "Can not exec", "drbd-utils must be installed completely: drbdsetup, drbdmeta", true },
	/* A disk of LVM or iSCSI may still come. */
	{ ") failed: No such file or directory", "is it LVM or iSCSI that is not up?", false },
	{ "No such file or directory", NULL, true },
	{ "No such device", NULL, false },
	{ "bytes. That's not enough", "give it a larger disk", true },
	{ "Device or resource busy",
		"something else has the disk: a mount, dm, another DRBD resource", false },
	{ "minor exists in different resource", "give each DRBD resource its own minor", true },
	{ "conflicting use of", NULL, true },
};

/* True for a heading. */
static bool is_heading(const char *line, size_t length)
{
	static const char info[] = "additional info from kernel:";

	return length == strlen(info) && memcmp(line, info, length) == 0;
}

/* True for drbdadm's line about a program that failed, which has written why before. */
static bool is_command(const char *line)
{
	return strncmp(line, "Command '", 9) == 0;
}

static void add_line(char *words, size_t size, const char *line, size_t length)
{
	size_t used = strlen(words);

	if (strncmp(line, "??: ", 4) == 0 && length > 4) {
		line += 4;
		length -= 4;
	}
	while (length && isspace((unsigned char)line[length - 1]))
		length--;
	if (length > size) /* keeps it within an int */
		length = size;
	if (length)
		snprintf(words + used, size - used, "%s%.*s", used ? "; " : "", (int)length, line);
}

/* Joins drbdadm's lines about programs, or all the other lines. */
static void join_lines(const char *text, bool commands, char *words, size_t size)
{
	*words = '\0';
	while (*text) {
		size_t length;

		text += strspn(text, " \t\r\n");
		length = strcspn(text, "\n");
		if (is_command(text) == commands && !is_heading(text, length))
			add_line(words, size, text, length);
		text += length;
	}
}

void drbd_complaint_parse(const char *text, struct drbd_complaint *ret)
{
	ret->hint = NULL;
	join_lines(text, false, ret->words, sizeof(ret->words));
	/* If no program has failed the configuration is at fault. */
	ret->local =
		*ret->words && strncmp(text, "Command '", 9) != 0 && !strstr(text, "\nCommand '");
	if (!*ret->words)
		join_lines(text, true, ret->words, sizeof(ret->words));
	if (!*ret->words)
		snprintf(ret->words, sizeof(ret->words), "no error message");
	for (size_t i = 0; i < ARRAY_SIZE(known); i++) {
		if (strstr(text, known[i].words)) {
			ret->hint = known[i].hint;
			ret->local = known[i].local;
			return;
		}
	}
}

struct reader {
	const char *const *environment;
	const char *node, *why;
};

bool drbd_name_is_good(const char *name)
{
	size_t length = strspn(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
				     "0123456789-_.@:+");

	return length && !name[length] && length < DRBD_NAME_MAX && name[0] != '.' &&
	       name[0] != '-';
}

/* The value of a variable, or "". */
static const char *get_variable(const char *const environment[], const char *name)
{
	size_t length = strlen(name);

	for (int i = 0; environment[i]; i++)
		if (strncmp(environment[i], name, length) == 0 && environment[i][length] == '=')
			return environment[i] + length + 1;
	return "";
}

static int fail(struct reader *reader, const char *why)
{
	reader->why = why;
	return -EINVAL;
}

static int read_name(
	struct reader *reader, const char *name, char ret[DRBD_NAME_MAX], const char *why)
{
	if (!drbd_name_is_good(name))
		return fail(reader, why);
	snprintf(ret, DRBD_NAME_MAX, "%s", name);
	return 0;
}

const char *drbd_call_host(const char *const environment[], int id)
{
	char name[32];

	snprintf(name, sizeof(name), "DRBD_NODE_ID_%d", id);
	return get_variable(environment, name);
}

/* DRBD 9 gives the peer's id, and drbdadm the name of each. */
static int read_9(struct reader *reader, struct drbd_call *call)
{
	const char *peer;
	long id;

	if (value_integer(get_variable(reader->environment, "DRBD_PEER_NODE_ID"), &id) < 0 ||
		id < 0 || id >= DRBD_NODES)
		return fail(reader, "DRBD_PEER_NODE_ID is not a node id");
	call->peer_id = (int)id;
	peer = drbd_call_host(reader->environment, call->peer_id);
	return *peer ? read_name(reader, peer, call->peer, "the peer's name is not valid") : 0;
}

/* DRBD 8.4 has one peer. For a stacked device DRBD_PEERS may have several names. */
static int read_8(struct reader *reader, struct drbd_call *call)
{
	const char *peer = get_variable(reader->environment, "DRBD_PEERS");

	if (!*peer || strchr(peer, ' '))
		peer = get_variable(reader->environment, "DRBD_PEER");
	return *peer ? read_name(reader, peer, call->peer, "the peer's name is not valid") : 0;
}

static enum drbd_event find_event(const char *event)
{
	if (!event || strcmp(event, "fence-peer") == 0)
		return DRBD_FENCE;
	return strcmp(event, "unfence-peer") == 0 ? DRBD_UNFENCE : DRBD_OTHER;
}

static int read_call(struct reader *reader, struct drbd_call *call, const char *resource)
{
	const char *named = get_variable(reader->environment, "DRBD_RESOURCE");
	int r;

	r = read_name(reader, *named || !resource ? named : resource, call->resource,
		*named ? "the resource's name is not valid" : "DRBD_RESOURCE is not set");
	if (r == 0)
		r = *get_variable(reader->environment, "DRBD_PEER_NODE_ID") ? read_9(reader, call)
									    : read_8(reader, call);
	if (r == 0 && strcmp(call->peer, reader->node) == 0)
		r = fail(reader, "the peer has this node's name");
	return r;
}

int drbd_call_read(struct drbd_call *ret, const char *event, const char *resource,
	const char *const environment[], const char *node, const char **ret_why)
{
	struct reader reader = { .environment = environment, .node = node };
	int r = 0;

	*ret = (struct drbd_call){ .event = find_event(event), .peer_id = -1 };
	if (ret->event != DRBD_OTHER)
		r = read_call(&reader, ret, resource);
	*ret_why = reader.why;
	return r;
}
