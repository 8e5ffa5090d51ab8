// SPDX-License-Identifier: GPL-2.0-or-later
/* quorum_guard: any text as the status of corosync-qdevice, and as Corosync's process groups. */
#include "cib/quorum_guard.h"
#include "input.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *text = input_text(data, size);

	MUST(guard_parse_device_vote(text) != DEVICE_VOTE_HELD || strstr(text, "cast vote"));
	MUST(!guard_runs_on(text, 1) || strstr(text, GUARD_GROUP));
	free(text);
	return 0;
}
