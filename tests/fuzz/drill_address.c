// SPDX-License-Identifier: GPL-2.0-or-later
/* drill_address: any haproxy.cfg gives a port or none, any list addresses that can be asked or a
 * complaint. */
#include "command/relevo/relocate/probe.c"

#include "cli/session_scope.h"
#include "command/relevo/relocate/probe.h"
#include "input.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	session_round();
	struct probe client = { 0 };
	struct prefix address;
	char *text = input_text(data, size);
	int port;

	MUST(prefix_parse("192.0.2.1", &address) == 0);
	port = probe_find_port(text, &address);
	MUST(port >= 0 && port <= 65535);

	probe_add_list(text, &client);
	for (int i = 0; i < client.count; i++)
		MUST(client.targets[i].port >= 0 && client.targets[i].port <= 65535);
	free(text);
	return 0;
}
