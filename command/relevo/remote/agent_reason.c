// SPDX-License-Identifier: GPL-2.0-or-later
/* agent_reason: the stock agents begin a line with the time and "ERROR: ". */
#include "remote/agent_reason.h"

#include <stdio.h>
#include <string.h>

#define MARK "ERROR: "

const char *agent_find_reason(const char *errors, char ret[REASON_MAX])
{
	/* Python's backtrace. fence_redfish ends so after a refused login. */
	const char *remark =
		strstr(errors, "\n  File \"")
			? " (the agent has crashed; are the user and the password right?)"
			: "";

	snprintf(ret, REASON_MAX, "it gives no reason");
	for (const char *line = errors; *(line += strspn(line, " \t\r\n"));) {
		const char *end = line + strcspn(line, "\r\n");
		const char *mark = memmem(line, (size_t)(end - line), MARK, strlen(MARK));
		const char *words = mark ? mark + strlen(MARK) : line;

		if (words < end && !memmem(line, (size_t)(end - line), AGENT_USAGE_WORDS,
					   strlen(AGENT_USAGE_WORDS)))
			snprintf(ret, REASON_MAX, "%.*s%s", (int)(end - words), words, remark);
		line = end;
	}
	return ret;
}

void drbdadm_find_reason(const char *errors, char ret[REASON_MAX])
{
	snprintf(ret, REASON_MAX, "drbdsetup has failed (read the kernel's log)");
	for (const char *line = errors; (line = strchr(line, '\n'));) {
		int length = (int)strcspn(++line, "\n");

		if (length && *line != '<' &&
			strncmp(line, DRBDADM_LAST_WORDS, strlen(DRBDADM_LAST_WORDS)) != 0)
			snprintf(ret, REASON_MAX, "%.*s", length, line);
	}
}
