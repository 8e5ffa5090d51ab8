// SPDX-License-Identifier: GPL-2.0-or-later
/* private_attributes: one call of attrd_updater for each name, because a query takes no pattern. */
#include "cluster/private_attributes.h"

#include "cli/common.h"
#include "cluster/cluster_tools.h"

#define QUERY_MS 3000
#define PEERS_MS 10000 /* a duplicate notification is better than a late one */

const char *private_attributes_query(
	const xmlNode *cib, const char *prefix, bool (*is_wanted)(const xmlNode *primitive))
{
	struct deadline deadline = deadline_in(QUERY_MS);
	const char *argv[] = { "attrd_updater", "--query", "--all", "--name", NULL, NULL };
	struct words replies = { 0 };

	if (cluster_from_file())
		return NULL;
	cib_each_primitive (primitive, cib) {
		struct cluster_call call = { .argv = argv };

		if (!is_wanted(primitive))
			continue;
		argv[4] = arena_printf("%s%s", prefix, xml_get(primitive, "id"));
		cluster_call_all(&call, 1, &deadline);
		if (arena_own(call.text) && call.error == 0 && call.status == 0)
			words_add(&replies, call.text);
	}
	return words_join(&replies, "");
}

const char *private_attributes_find(
	const char *text, const char *prefix, const char *id, const char *node)
{
	const char *start, *found;

	if (!text)
		return NULL;
	start = arena_printf("name=\"%s%s\" host=\"%s\" value=\"", prefix, id, node);
	found = strstr(text, start);
	return found ? found + strlen(start) : NULL;
}

const char *peers_query(const char *name)
{
	const char *const argv[] = { "attrd_updater", "--name", name, "--query", "--all", NULL };
	struct deadline deadline = deadline_in(PEERS_MS);
	struct cluster_call call = { .argv = argv };

	cluster_call_all(&call, 1, &deadline);
	return call.text ? arena_own(call.text) : "";
}

const char *peers_find_value(const char *values, const char *node)
{
	const char *key = arena_printf(" host=\"%s\" value=\"", node), *value = strstr(values, key);

	if (!value)
		return "";
	value += strlen(key);
	return arena_printf("%.*s", (int)strcspn(value, "\"\n"), value);
}
