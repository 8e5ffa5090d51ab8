// SPDX-License-Identifier: GPL-2.0-or-later
/* change_context: what the parts of `relevo change` share. */
#include "verbs/change/change_context.h"

#include <libxml/tree.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/log.h"
#include "base/value.h"
#include "base/xml.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "cli/plain.h"
#include "guest/guest.h"

void change_describe(struct change *change, const char *what, const char *format, ...)
{
	char line[REASON_MAX];
	va_list args;

	va_start(args, format);
	vsnprintf(line, sizeof(line), format, args);
	va_end(args);
	fprintf(change->news, "  %-7s ", what);
	plain_print(change->news, line);
	fputc('\n', change->news);
}

const char *change_format_transition(const char *old, const char *new)
{
	const char *unit = strchr(old, ' '), *other = strchr(new, ' ');

	return unit && other && strcmp(unit, other) == 0
		       ? arena_printf("%.*s -> %s", (int)(unit - old), old, new)
		       : arena_printf("%s -> %s", old, new);
}

const char *change_dump_element(xmlNode *element)
{
	xmlBuffer *buffer = xmlBufferCreate();
	const char *text;

	xmlNodeDump(buffer, element->doc, element, 0, 0);
	text = arena_printf("%s", (const char *)xmlBufferContent(buffer));
	xmlBufferFree(buffer);
	return text;
}

/* What the cluster remembers of how the guest came to where it runs. */
struct history {
	int last;   /* the number of the last call for that */
	bool fixed; /* by one of its records a change of the parameter needs a restart */
};

static void read_history(
	const struct guest *guest, const xmlNode *node, const char *name, struct history *ret)
{
	const char *fixed = xml_get(node, "op-force-restart");
	int call = atoi(xml_get(node, "call-id"));

	if ((xml_named(node, "node_state") && !xml_is(node, "uname", guest->on)) ||
		(xml_named(node, "lrm_resource") && !xml_is(node, "id", guest->id)))
		return;
	if (xml_named(node, "lrm_rsc_op") && xml_is(node, "interval", "0") &&
		xml_is(node, "rc-code", "0") && call >= ret->last) {
		ret->fixed = (call == ret->last && ret->fixed) || !*fixed ||
			     value_has_word(fixed, name, strlen(name));
		ret->last = call;
	}
	for (const xmlNode *child = xml_child(node, NULL); child; child = xml_next(child, NULL))
		read_history(guest, child, name, ret);
}

enum exit_code change_check_agent(const struct guest *guest, const char *name)
{
	const xmlNode *status = xml_child(xmlDocGetRootElement(guest->cib), "status");
	struct history history = { 0 };

	if (*guest->on && status)
		read_history(guest, status, name, &history);
	if (!history.fixed)
		return EXIT_OK;
	return cli_error(0, "move it to its other host once, live",
		"'%s' would be started anew: since an update or a crm_resource --refresh the cluster does not know that its agent can change '%s'",
		guest->name, name);
}
