// SPDX-License-Identifier: GPL-2.0-or-later
/* fence_levels: follows find_topology_for_host() and topology_matches() in Pacemaker's fencer. */
#include "cib/fence_levels.h"

#include <regex.h>
#include <stdlib.h>
#include <string.h>

#include "base/value.h"
#include "base/xml.h"
#include "cib/cib.h"

/* How a level selects a node. Levels by name override all others. */
enum match { MATCH_NONE, MATCH_ATTRIBUTE, MATCH_PATTERN, MATCH_NAME };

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

static enum match match_level(const xmlNode *cib, const xmlNode *level, const char *node)
{
	if (strcasecmp(xml_get(level, "target"), node) == 0)
		return MATCH_NAME;
	if (matches_pattern(xml_get(level, "target-pattern"), node))
		return MATCH_PATTERN;
	return matches_attribute(cib, level, node) ? MATCH_ATTRIBUTE : MATCH_NONE;
}

const xmlNode *fence_level_next(const xmlNode *cib, const char *node, const xmlNode *last)
{
	const xmlNode *topology = xml_child(cib_configuration(cib), "fencing-topology");
	const xmlNode *next = NULL;
	int after = last ? atoi(xml_get(last, "index")) : 0;
	enum match best = MATCH_NONE;

	xml_each (level, topology, "fencing-level") {
		enum match match = match_level(cib, level, node);

		if (match > best)
			best = match;
	}
	if (best == MATCH_NONE)
		return NULL;
	xml_each (level, topology, "fencing-level") {
		int index = atoi(xml_get(level, "index"));

		if (index > after && (!next || index < atoi(xml_get(next, "index"))) &&
			match_level(cib, level, node) == best)
			next = level;
	}
	return next;
}

bool fence_level_has_device(const xmlNode *level, const char *id)
{
	const char *list = xml_get(level, "devices");

	while (*(list += strspn(list, ", "))) {
		size_t length = strcspn(list, ", ");

		if (length == strlen(id) && strncmp(list, id, length) == 0)
			return true;
		list += length;
	}
	return false;
}

const char *fence_timeout_option(const xmlNode *cib)
{
	return *cib_property(cib, "fencing-timeout") ? "fencing-timeout" : "stonith-timeout";
}

const char *fence_watchdog_option(const xmlNode *cib)
{
	return *cib_property(cib, "fencing-watchdog-timeout") ? "fencing-watchdog-timeout"
							      : "stonith-watchdog-timeout";
}

long fence_watchdog_wait(const xmlNode *cib)
{
	const char *text = cib_property(cib, fence_watchdog_option(cib));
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
