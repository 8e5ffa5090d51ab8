// SPDX-License-Identifier: GPL-2.0-or-later
/* start_preference: a pattern names the VMs, because a reference would prevent their deletion. */
#include "start_preference.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/constraint_lookup.h"
#include "drbd/drbd.h"

/* Above a VM's home. Below INFINITY, so that a ban, a standby and a manual move still count. */
#define SCORE "100000"

/* A pattern selects top-level resources. Of an id's characters, only the dot is special in it. */
static bool write_pattern(FILE *to, const xmlNode *cib, char *vms)
{
	const char *separator = "^(";

	for (const char *vm; (vm = strsep(&vms, " "));) {
		const xmlNode *top = *vm ? cib_find_top(cib, vm) : NULL;

		if (!*vm)
			continue;
		if (!top)
			return false;
		fputs(separator, to);
		for (const char *at = xml_get(top, "id"); *at; at++)
			fprintf(to, *at == '.' ? "[%c]" : "%c", *at);
		separator = "|";
	}
	fputs(")$", to);
	return *separator == '|';
}

char *start_preference_write(const xmlNode *cib, const char *node_name, char *vms)
{
	const xmlNode *node = cib_node_by_name(cib, node_name);
	auto_free char *text = NULL;
	bool is_complete;
	size_t size;
	FILE *to = node && drbd_name_is_good(node_name) ? open_memstream(&text, &size) : NULL;

	if (!to)
		return NULL;
	fprintf(to,
		"<rsc_location id='" CONSTRAINT_EARLY_START "%s' node='%s' score='" SCORE
		"' rsc-pattern='",
		xml_get(node, "id"), xml_get(node, "uname"));
	is_complete = write_pattern(to, cib, vms);
	fputs("'/>", to);
	return fclose(to) == 0 && is_complete ? strdup(text) : NULL;
}

const xmlNode *start_preference_next(const xmlNode *cib, const xmlNode *last)
{
	const xmlNode *constraints = xml_child(cib_configuration(cib), "constraints");
	const xmlNode *next =
		last ? xml_next(last, "rsc_location") : xml_child(constraints, "rsc_location");

	while (next && strncmp(xml_get(next, "id"), CONSTRAINT_EARLY_START,
			       strlen(CONSTRAINT_EARLY_START)) != 0)
		next = xml_next(next, "rsc_location");
	return next;
}
