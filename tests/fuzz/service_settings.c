// SPDX-License-Identifier: GPL-2.0-or-later
/* service_settings: an accepted value is one word for HAProxy, and reads back as itself. */
#include "balancing/service_settings.h"

#include <stdint.h>
#include <string.h>

#include "base/cleanup.h"
#include "input.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	/* The arena is never freed, so only the first inputs are parsed. */
	static int budget = 20000;
	auto_free char *text = input_text(data, size < 64 ? size : 64);
	struct service_settings first = { 0 }, second = { 0 };

	if (budget == 0)
		return 0;
	budget--;
	for (int key = 0; key < SERVICE_KEYS; key++) {
		if (service_set(&first, key, text, false) || !first.value[key])
			continue;
		MUST(!strpbrk(first.value[key], " \t\r\n'\"#\\"));
		MUST(!service_set(&second, key, first.value[key], false));
		MUST(second.value[key] && strcmp(first.value[key], second.value[key]) == 0);
	}
	first.value[SERVICE_ADDRESS] = "192.0.2.1/24";
	MUST(service_complete(&first) || !first.value[SERVICE_TO] || first.value[SERVICE_PORT]);
	return 0;
}
