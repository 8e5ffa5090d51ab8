// SPDX-License-Identifier: GPL-2.0-or-later
/* operation_state: any record or lease can be read, and a known record can be written again. */
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "base/cleanup.h"
#include "command/relevo/cli/session_scope.h"
#include "command/relevo/cluster/activities/operation_state.h"
#include "input.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	session_round();
	auto_free char *value = strndup((const char *)data, size);
	const char *written;
	struct operation_record record, again;

	if (!value)
		return 0;
	MUST(operation_lease_holder(value, 1700000000) >= 0);
	if (!operation_record_parse(value, &record))
		return 0;
	written = operation_record_format(&record);
	MUST(operation_record_parse(written, &again));
	MUST(again.command.count == record.command.count && strcmp(again.host, record.host) == 0);
	return 0;
}
