// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * script_library: a function begins with the line "relevo_NAME() (" and ends with the line ")". One
 * with braces instead runs in its caller's process, so it must not set variables or exit.
 */
#include "remote/script_library.h"

#include "cli/common.h"

#define PREFIX "relevo_"

const char script_preamble[] =
#include "command/relevo/remote/scripts/preamble.sh.h"
	;

static const char library[] =
#include "command/relevo/remote/scripts/balancer.sh.h"
#include "command/relevo/remote/scripts/corosync.sh.h"
#include "command/relevo/remote/scripts/disk_users.sh.h"
#include "command/relevo/remote/scripts/drbd.sh.h"
#include "command/relevo/remote/scripts/facts.sh.h"
#include "command/relevo/remote/scripts/history.sh.h"
#include "command/relevo/remote/scripts/libvirt.sh.h"
#include "command/relevo/remote/scripts/lvm.sh.h"
#include "command/relevo/remote/scripts/needs.sh.h"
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

/* A function and those that it calls, or "" if there is no such function. */
static const char *define(const char *name, struct words *defined)
{
	const char *head = strstr(library, arena_printf("\n%s() ", name)), *begin, *end, *body;
	bool is_subshell;

	if (!head)
		return "";
	begin = strchr(head + 1, '\n');
	is_subshell = begin[-1] == '(';
	end = strstr(begin, is_subshell ? "\n)\n" : "\n}\n");
	body = arena_printf("%.*s", (int)(end - begin), begin + 1);
	words_add(defined, name);
	return arena_printf(is_subshell ? "%s%s() (\n\tset -e\n%s)\n" : "%s%s() {\n%s}\n",
		script_definitions(body, defined), name, body);
}

const char *script_definitions(const char *text, struct words *defined)
{
	const char *definitions = "";

	while ((text = strstr(text, PREFIX))) {
		int length = (int)strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789_");
		const char *name = arena_printf("%.*s", length, text);

		text += length;
		if (!words_contain(defined, name))
			definitions = arena_printf("%s%s", definitions, define(name, defined));
	}
	return definitions;
}
