// SPDX-License-Identifier: GPL-2.0-or-later
/* host_hypervisor: whatever xl prints, a host's memory is not negative. */
#include <string.h>

#include "base/cleanup.h"
#include "cli/arena.h"
#include "input.h"
#include "remote/host_facts.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	auto_free char *text = input_text(data, size);
	struct host_facts facts;

	text[strcspn(text, "\1")] = '\0';
	host_facts_parse(&facts, "a", arena_printf("\1xen\n%s", text));
	MUST(facts.memory >= 0 && facts.free_memory >= 0);
	return 0;
}
