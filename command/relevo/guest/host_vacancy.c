// SPDX-License-Identifier: GPL-2.0-or-later
/* host_vacancy: each host leaves a vacancy of its own, so writing it again changes nothing. */
#include "guest/host_vacancy.h"

#include "cli/common.h"

#define PREFIX "relevo-vacant."

const char *host_vacancy_name(const char *host)
{
	return arena_printf(PREFIX "%s", host ? host : "host");
}

bool host_vacancy_is_entry(const xmlNode *entry)
{
	return strncmp(xml_get(entry, "value"), PREFIX, strlen(PREFIX)) == 0;
}

const xmlNode *host_vacancy_find(const xmlNode *list)
{
	xml_each (entry, xml_child(list, "rule"), "expression")
		if (host_vacancy_is_entry(entry))
			return entry;
	return NULL;
}
