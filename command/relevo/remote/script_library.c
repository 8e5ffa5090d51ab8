// SPDX-License-Identifier: GPL-2.0-or-later
/* script_library: a function begins with the line "relevo_NAME() (" and ends with the line ")". */
#include "remote/script_library.h"

#include <string.h>

#include "cli/arena.h"
#include "cli/words.h"

#define PREFIX "relevo_"

const char script_preamble[] =
#include "command/relevo/remote/scripts/preamble.sh.h"
	;

static const char library[] =
#include "command/relevo/remote/scripts/balancer.sh.h"
#include "command/relevo/remote/scripts/corosync.sh.h"
#include "command/relevo/remote/scripts/drbd.sh.h"
#include "command/relevo/remote/scripts/facts.sh.h"
#include "command/relevo/remote/scripts/history.sh.h"
#include "command/relevo/remote/scripts/libvirt.sh.h"
#include "command/relevo/remote/scripts/lvm.sh.h"
#include "command/relevo/remote/scripts/pacemaker.sh.h"
#include "command/relevo/remote/scripts/pool.sh.h"
#include "command/relevo/remote/scripts/replicas.sh.h"
#include "command/relevo/remote/scripts/services.sh.h"
#include "command/relevo/remote/scripts/shared_storage.sh.h"
#include "command/relevo/remote/scripts/shutdown.sh.h"
#include "command/relevo/remote/scripts/snapshots.sh.h"
#include "command/relevo/remote/scripts/step.sh.h"
#include "command/relevo/remote/scripts/upgrade.sh.h"
#include "command/relevo/remote/scripts/vm_snapshot.sh.h"
#include "command/relevo/remote/scripts/xen.sh.h"
	;

/* The body of a function up to its closing parenthesis, or NULL if there is no such function. */
static const char *find_body(const char *name)
{
	const char *head = arena_printf("\n%s() (\n", name), *begin = strstr(library, head);
	const char *end = begin ? strstr(begin, "\n)\n") : NULL;

	if (!end)
		return NULL;
	begin += strlen(head);
	return arena_printf("%.*s", (int)(end - begin), begin);
}

const char *script_definitions(const char *text, struct words *defined)
{
	const char *definitions = "";

	while ((text = strstr(text, PREFIX))) {
		int length = (int)strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789_");
		const char *name = arena_printf("%.*s", length, text);
		const char *body = words_contain(defined, name) ? NULL : find_body(name);

		text += length;
		if (!body)
			continue;
		words_add(defined, name);
		/* A reply has dozens of parts, and this function needs no process of its own. */
		if (strcmp(name, "relevo_part") == 0)
			definitions = arena_printf("%s%s() {\n%s\n}\n", definitions, name, body);
		else
			definitions = arena_printf("%s%s%s() (\n\tset -e\n%s\n)\n", definitions,
				script_definitions(body, defined), name, body);
	}
	return definitions;
}
