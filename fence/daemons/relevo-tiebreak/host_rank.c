// SPDX-License-Identifier: GPL-2.0-or-later
/* host_rank: from the state files of the agents, and from DRBD. */
#include "host_rank.h"

#include <dirent.h>
#include <string.h>
#include <unistd.h>

#include "base/child.h"
#include "base/state.h"
#include "drbd/drbd.h"

#define DRBDSETUP_MS 1000
#define EXCLUDED_MS  60000

/* The node that is excluded resets itself later by this much, for each step of its rank. */
#define RANK_STEP_MAX_MS 1000

static bool has_prefix(const char *line, const char *prefix)
{
	return strncmp(line, prefix, strlen(prefix)) == 0;
}

/* A resource's line comes before those of its devices. A client has no disk by configuration. */
void rank_facts_add_drbd(void *data, const char *line)
{
	struct rank_facts *facts = data;

	if (has_prefix(line, "exists resource ")) {
		facts->is_primary_lines = strstr(line, " role:Primary") != NULL;
		facts->has_primary |= facts->is_primary_lines;
	} else if (has_prefix(line, "exists device ") && !strstr(line, " client:yes")) {
		bool is_stale = !strstr(line, " disk:UpToDate");

		facts->has_replica = true;
		facts->has_stale_replica |= is_stale;
		facts->lacks_data |=
			strstr(line, " disk:Inconsistent") || strstr(line, " disk:Diskless");
		facts->needs_peer |= is_stale && facts->is_primary_lines;
	} else if (has_prefix(line, "exists peer-device ") && !strstr(line, " peer-client:yes")) {
		facts->peer_lacks_data |= strstr(line, " peer-disk:Inconsistent") ||
					  strstr(line, " peer-disk:Diskless");
	}
}

/* Each agent keeps a record with such a key from a resource's start until its stop. */
static bool has_record(const char *prefix, const char *key)
{
	DIR *directory = opendir(STATE_DIR);
	const struct dirent *entry;
	bool found = false;

	while (directory && !found && (entry = readdir(directory))) {
		char value[STATE_MAX];
		struct state state;

		found = has_prefix(entry->d_name, prefix) &&
			state_load(&state, entry->d_name) == 0 &&
			state_get(&state, key, value, sizeof(value));
	}
	if (directory)
		closedir(directory);
	return found;
}

struct rank_facts rank_facts_read(void)
{
	const char *const argv[] = { "drbdsetup", "events2", "--now", "all", NULL };
	struct rank_facts facts = {
		.runs_vm = has_record("domain-", "uri"),
		.serves = has_record("vip-", "address") || has_record("balancer-", "process"),
	};
	struct lines lines = { .take = rank_facts_add_drbd, .data = &facts };
	struct child child = {
		.argv = argv, .guard = "tiebreak-drbdsetup", .take = lines_add, .data = &lines
	};
	struct deadline deadline = deadline_in(DRBDSETUP_MS);

	/* drbdsetup would load the module. If it fails, the VMs decide alone. */
	if (access(DRBD_PROC, F_OK) == 0)
		child_run(&child, &deadline);
	return facts;
}

/* A VM that reads its data from the other host does not survive the loss of that host. */
enum host_rank host_rank(const struct rank_facts *facts)
{
	if (facts->needs_peer)
		return RANK_EMPTY;
	if (facts->lacks_data && !facts->peer_lacks_data)
		return RANK_STANDBY;
	if (facts->runs_vm || facts->has_primary)
		return RANK_ACTIVE;
	if (!facts->has_replica)
		return facts->serves ? RANK_STANDBY : RANK_EMPTY;
	return facts->peer_lacks_data && !facts->has_stale_replica ? RANK_ACTIVE : RANK_STANDBY;
}

uint32_t host_consensus_ms(uint32_t configured_ms, bool quorate, enum host_rank rank)
{
	uint32_t step_ms = configured_ms / 5;

	if (step_ms > RANK_STEP_MAX_MS)
		step_ms = RANK_STEP_MAX_MS;
	if (!quorate && configured_ms < EXCLUDED_MS)
		return EXCLUDED_MS;
	return configured_ms + step_ms * (uint32_t)rank;
}
