// SPDX-License-Identifier: GPL-2.0-or-later
/* relocation_marker: any constraints show no relocation, or one that has a command. */
#include "base/cleanup.h"
#include "base/xml.h"
#include "command/relevo/cli/arena.h"
#include "command/relevo/cluster/activities/activity.h"
#include "input.h"

/* The input's lines are the values of a marker's fields. */
static xmlDoc *make_cib(char *lines)
{
	static const char frame[] =
		"<cib><configuration><constraints>"
		"<rsc_location id='relevo-drain-home-x' node='a'/>"
		"<rsc_location id='relevo-drill-marker'><rule><date_expression end='2999-01-01T00:00:00Z'/>"
		"<expression attribute='format'/><expression attribute='kind'/><expression attribute='begun'/>"
		"<expression attribute='name'/><expression attribute='detail'/><expression attribute='node'/>"
		"</rule></rsc_location></constraints></configuration></cib>";
	xmlDoc *cib = xml_read(frame, strlen(frame));
	xmlNode *constraints = xml_child(xml_child(xmlDocGetRootElement(cib), NULL), NULL);
	xmlNode *rule = xml_child(xml_next(xml_child(constraints, NULL), NULL), "rule");

	for (xmlNode *field = xml_child(rule, "expression"); field && lines;
		field = xml_next(field, "expression"))
		xmlSetProp(field, (const xmlChar *)"value", (const xmlChar *)strsep(&lines, "\n"));
	return cib;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	auto_free char *text = input_text(data, size);
	xmlDoc *cib = xml_read(text, size);
	const struct arena_block *mark = arena_mark();

	if (!cib)
		cib = make_cib(text);
	for (const struct activity *one = activities_list(xmlDocGetRootElement(cib), NULL, 1); one;
		one = one->next)
		if (one->kind == ACTIVITY_RELOCATION || one->kind == ACTIVITY_DRAIN)
			MUST(strncmp(one->finish, "relevo ", 7) == 0 && *one->description &&
				one->marker.begun >= 0);
	arena_release(mark);
	xmlFreeDoc(cib);
	return 0;
}
