// SPDX-License-Identifier: GPL-2.0-or-later
/* replica_codes: writes and parses the list of codes. */
#include "replica_codes.h"

#include <stdio.h>
#include <string.h>

#include "base/cleanup.h"

#define VERSION "1 "

/* Ends a list that has no room for another code. */
#define OVERFLOW " unknown"

static const char *const names[] = {
	[REPLICA_UNKNOWN] = "unknown",
	[REPLICA_SPLIT_BRAIN] = "split-brain",
	[REPLICA_FAILS_IO] = "fails-io",
	[REPLICA_NO_QUORUM] = "no-quorum",
	[REPLICA_SUSPENDED] = "suspended",
	[REPLICA_NO_VOLUME] = "no-volume",
	[REPLICA_SYNC_TARGET] = "sync-target",
	[REPLICA_BAD_DISK] = "bad-disk",
	[REPLICA_MIXED_ROLES] = "mixed-roles",
	[REPLICA_FOREIGN_PRIMARY] = "foreign-primary",
	[REPLICA_PEER_LOST] = "peer-lost",
	[REPLICA_SYNC_SOURCE] = "sync-source",
	[REPLICA_PEER_BAD_DISK] = "peer-bad-disk",
	[REPLICA_OUT_OF_DATE] = "out-of-date",
	[REPLICA_UNVERIFIED] = "unverified",
};

void replica_codes_add(
	char list[REPLICA_CODES_MAX], enum replica_condition condition, const char *peer)
{
	size_t used = strlen(list);
	char code[2 * REPLICA_CODES_MAX];
	size_t length = (size_t)snprintf(code, sizeof(code), "%s%s%s%s", used ? " " : VERSION,
		names[condition], peer ? ":" : "", peer ? peer : "");

	if (used + length + sizeof(OVERFLOW) <= REPLICA_CODES_MAX)
		memcpy(list + used, code, length + 1);
	else if (!used)
		snprintf(list, REPLICA_CODES_MAX, VERSION "%s", names[REPLICA_UNKNOWN]);
	else if (used + sizeof(OVERFLOW) <= REPLICA_CODES_MAX)
		memcpy(list + used, OVERFLOW, sizeof(OVERFLOW));
}

bool replica_codes_next(const char *list, size_t *position, struct replica_code *ret)
{
	size_t length, name_length;
	const char *word;

	*ret = (struct replica_code){ .condition = REPLICA_UNKNOWN };
	if (*position == 0 && *list) {
		if (strncmp(list, VERSION, strlen(VERSION)) != 0) {
			*position = strlen(list);
			return true;
		}
		*position = strlen(VERSION);
	}
	word = list + *position + strspn(list + *position, " ");
	length = strcspn(word, " ");
	name_length = strcspn(word, " :");
	*position = (size_t)(word - list) + length;
	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		if (strlen(names[i]) == name_length && strncmp(word, names[i], name_length) == 0)
			ret->condition = (enum replica_condition)i;
	if (name_length < length)
		snprintf(ret->peer, sizeof(ret->peer), "%.*s", (int)(length - name_length - 1),
			word + name_length + 1);
	return length > 0;
}
