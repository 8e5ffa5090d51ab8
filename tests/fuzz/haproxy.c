// SPDX-License-Identifier: GPL-2.0-or-later
/* haproxy: answers of any bytes; what is read has an end, and reading goes on. */
#include <errno.h>

#include "agents/balancer/haproxy.c"
#include "input.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *text = input_text(data, size), words[64];
	struct haproxy_templates templates = { 0 };
	struct haproxy_processes found;
	static const struct process worker = { 1, 1 };
	int columns[HAPROXY_COLUMNS] = { 0, 1, 2, 3 };
	struct haproxy_stat stat;
	struct haproxy_peer peer;
	long long value;

	if (haproxy_parse_processes(text, &found) == 0)
		MUST(found.master > 0);
	haproxy_parse_info(text, "Pid", &value);
	haproxy_parse_stat_head(text, columns);
	if (haproxy_parse_stat(text, columns, &stat))
		MUST(strlen(stat.proxy) < sizeof(stat.proxy) &&
			strlen(stat.status) < sizeof(stat.status));
	if (haproxy_parse_peer(text, &peer))
		MUST(strlen(peer.name) < sizeof(peer.name));
	haproxy_is_unresolved(text);
	haproxy_add_templates(text, &templates);
	haproxy_is_slot(&templates, &(struct haproxy_stat){ .proxy = "web", .server = "app1" });
	free(templates.list);
	haproxy_is_loading(text, strlen(text), &worker, 1);
	balancer_find_message(&haproxy_program, text, words, sizeof(words));
	MUST(strlen(words) < sizeof(words) && !strchr(words, '\n'));
	free(text);
	return 0;
}
