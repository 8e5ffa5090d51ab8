// SPDX-License-Identifier: GPL-2.0-or-later
/* join_operation: the topic of a join is the set of its parts, as a number. */
#include "verbs/join/join_operation.h"

#include "cli/common.h"
#include "remote/operation.h"
#include "verbs/join/join_context.h"

/* These numbers are stored in the CIB. */
enum {
	PART_VOTE = 1,
	PART_FENCE_DEVICES = 2,
	PART_WATCHDOG = 4,
	PART_NETWORK = 8,
	PART_ATTRIBUTES = 16,
	PART_REPLICATION = 32
};

static unsigned find_parts(void)
{
	unsigned parts = 0;

	if (join_options.vote)
		parts |= PART_VOTE;
	if (join_options.bmc || join_options.fence || join_options.disk)
		parts |= PART_FENCE_DEVICES;
	if (join_options.watchdog || join_options.no_watchdog || join_options.watchdog_timeout)
		parts |= PART_WATCHDOG;
	if (join_options.network)
		parts |= PART_NETWORK;
	if (join_options.replication)
		parts |= PART_REPLICATION;
	if (join_options.zone || join_options.site || join_options.host_memory ||
		join_options.role || join_options.spare || join_options.no_spare)
		parts |= PART_ATTRIBUTES;
	return parts;
}

/* A plain join also resumes a change of the watchdog or the timeouts that has begun. */
static unsigned find_resumed_parts(const struct join *join)
{
	return (join->watchdog.is_chosen ? PART_WATCHDOG : 0) |
	       (join->changes_network ? PART_NETWORK : 0);
}

static const char *name_topic(unsigned parts)
{
	return arena_printf("join-%u", parts);
}

static void supersede(struct operation *operation, const char *name, unsigned covered)
{
	operation_supersede(operation, "host", name, NULL); /* an interrupted leave */
	for (unsigned parts = 0; parts <= covered; parts++)
		if (!(parts & ~covered))
			operation_supersede(operation, "host", name, name_topic(parts));
}

/* The record of several hosts belongs to their set, so a join of one of them does not end it. */
struct operation *join_describe_operation(struct join *join)
{
	const struct words *hosts = words_split(join_names(join, JOIN_NAMED));
	const char *key =
		hosts->count == 1 ? hosts->word[0] : arena_printf("set-%08x", words_hash(hosts));
	unsigned covered = find_parts() | find_resumed_parts(join);
	struct operation *operation =
		operation_new(join->document, "host", key, name_topic(find_parts()));

	operation->subject = join_names(join, JOIN_NAMED);
	for (int i = 0; i < hosts->count && hosts->count > 1; i++)
		operation_supersede(operation, "host", hosts->word[i], NULL);
	supersede(operation, key, covered);
	return operation;
}
