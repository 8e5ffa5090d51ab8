// SPDX-License-Identifier: GPL-2.0-or-later
/* guest_xen: the agent accepts a Xen VM by the parameter xmfile, or by a URI and either format. */
#include "guest/guest_xen.h"

#include <libxml/tree.h>
#include <stdbool.h>
#include <stddef.h>
#include <string.h>
#include <strings.h>

#include "base/xml.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "guest/guest.h"
#include "guest/xl_config.h"
#include "remote/reply.h"

/* The file that the parameter config names, as a host has it. */
static const char *find_file(
	const struct guest *guest, const xmlNode *primitive, int host, size_t *ret_size)
{
	const char *part = primitive == guest->primitive
				   ? "file"
				   : arena_printf("other %s", cib_parameter(primitive, "config"));

	return reply_part(guest->reply[host], part, ret_size);
}

bool guest_has_xl_file(const struct guest *guest, const xmlNode *primitive)
{
	if (!primitive)
		return false;
	if (*cib_parameter(primitive, "xmfile") || xml_is(cib_agent(primitive), "type", "Xen"))
		return true;
	for (int i = 0; i < guest->count; i++) {
		size_t size;
		const char *text = find_file(guest, primitive, i, &size);
		char why[XL_CONFIG_WHY];
		struct xl_config config;

		if (xl_config_is(text, size) && xl_config_parse(text, size, &config, why) == 0)
			return true;
	}
	return false;
}

bool guest_is_xen(const struct guest *guest, const xmlNode *primitive)
{
	const char *uri = primitive ? cib_parameter(primitive, "hypervisor") : "";
	bool is_xen = strncasecmp(uri, "xen", 3) == 0 || guest_has_xl_file(guest, primitive);

	for (int i = 0; primitive && i < guest->count && !is_xen; i++) {
		size_t size;
		const char *text = find_file(guest, primitive, i, &size);
		xmlDoc *document = xml_read(text, size);

		is_xen = document && xml_is(xmlDocGetRootElement(document), "type", "xen");
		xmlFreeDoc(document);
	}
	return is_xen;
}
