// SPDX-License-Identifier: GPL-2.0-or-later
/* fence_levels: follows find_topology_for_host() and topology_matches() in Pacemaker's fencer. */
#include "cib/fence_levels.h"

#include <regex.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/value.h"
#include "base/xml.h"
#include "cib/cib.h"

static bool matches_pattern(const char *pattern, const char *name)
{
	regex_t compiled;
	bool matches;

	if (!*pattern || regcomp(&compiled, pattern, REG_EXTENDED | REG_NOSUB) != 0)
		return false;
	matches = regexec(&compiled, name, 0, NULL, 0) == 0;
	regfree(&compiled);
	return matches;
}

static bool matches_attribute(const xmlNode *cib, const xmlNode *level, const char *name)
{
	const char *attribute = xml_get(level, "target-attribute");

	if (!*attribute)
		return false;
	cib_each_node (node, cib) {
		const char *value = cib_option(node, "instance_attributes", attribute);

		if (xml_is(node, "uname", name))
			return value && xml_is(level, "target-value", value);
	}
	return false;
}

/* 0 for a level that the fencer rejects. */
static long index_of(const xmlNode *level)
{
	long index = strtol(xml_get(level, "index"), NULL, 10);

	return index > 0 && index <= FENCE_LEVEL_MAX ? index : 0;
}

static bool matches_node(const xmlNode *cib, const xmlNode *level, const char *node)
{
	return strcasecmp(xml_get(level, "target"), node) == 0 ||
	       matches_pattern(xml_get(level, "target-pattern"), node) ||
	       matches_attribute(cib, level, node);
}

/* The fencer files names and patterns in one table. */
static const char *key_of(const xmlNode *level)
{
	const char *name = xml_get(level, "target");

	return *name ? name : xml_get(level, "target-pattern");
}

static bool have_same_target(const xmlNode *one, const xmlNode *other)
{
	return strcmp(key_of(one), key_of(other)) == 0 &&
	       strcmp(xml_get(one, "target-attribute"), xml_get(other, "target-attribute")) == 0 &&
	       strcmp(xml_get(one, "target-value"), xml_get(other, "target-value")) == 0;
}

/* The first of the levels with the same target that has the lowest index above `after`. */
static const xmlNode *find_level(const xmlNode *sibling, long after)
{
	const xmlNode *next = NULL;

	xml_each (level, sibling->parent, "fencing-level")
		if (have_same_target(level, sibling) && index_of(level) > after &&
			(!next || index_of(level) < index_of(next)))
			next = level;
	return next;
}

const xmlNode *fence_topology_next(const xmlNode *cib, const char *node, const xmlNode *last)
{
	const xmlNode *topology = xml_child(cib_configuration(cib), "fencing-topology");
	const xmlNode *level;

	xml_each (named, topology, "fencing-level")
		if (strcmp(key_of(named), node) == 0 && index_of(named))
			return last ? NULL : find_level(named, 0);
	level = last ? xml_next(last, "fencing-level") : xml_child(topology, "fencing-level");
	while (level && !(matches_node(cib, level, node) && find_level(level, 0) == level))
		level = xml_next(level, "fencing-level");
	return level;
}

const xmlNode *fence_level_after(const xmlNode *level)
{
	return find_level(level, index_of(level));
}

const xmlNode *fence_level_next(const xmlNode *cib, const char *node, const xmlNode *last)
{
	return last ? fence_level_after(last) : fence_topology_next(cib, node, NULL);
}

char *fence_level_devices(const xmlNode *level)
{
	char *text = NULL;
	size_t size;
	FILE *to = open_memstream(&text, &size);

	if (!to)
		abort();
	fputs(xml_get(level, "devices"), to);
	for (const xmlNode *twin = xml_next(level, "fencing-level"); twin;
		twin = xml_next(twin, "fencing-level"))
		if (have_same_target(twin, level) && index_of(twin) == index_of(level))
			fprintf(to, ",%s", xml_get(twin, "devices"));
	if (fclose(to) != 0)
		abort();
	return text;
}

bool fence_level_has_device(const xmlNode *level, const char *id)
{
	auto_free char *devices = fence_level_devices(level);
	const char *list = devices;

	while (*(list += strspn(list, ", "))) {
		size_t length = strcspn(list, ", ");

		if (length == strlen(id) && strncmp(list, id, length) == 0)
			return true;
		list += length;
	}
	return false;
}

long fence_watchdog_wait(const xmlNode *cib)
{
	const char *text = cib_property(cib, cib_fencing_option(cib, CIB_FENCING_WATCHDOG_TIMEOUT));
	long ms = 0;

	/*
	 * Pacemaker exits on a node without sbd if the wait is positive, so have-watchdog, which
	 * only the next election updates, adds nothing then.
	 */
	if (strtol(text, NULL, 10) < 0)
		return cib_is_true(cib_property(cib, "have-watchdog")) ? -1 : 0;
	value_duration(text, 1000, &ms);
	return (ms + 999) / 1000;
}
