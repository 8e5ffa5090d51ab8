// SPDX-License-Identifier: GPL-2.0-or-later
/* virt_definition: tells which VM a definition describes, in either format. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "guest/xl_config.h"
#include "virt_definition.h"

int domain_definition_parse(const char *text, size_t size, const char *name,
	const char *default_name, struct domain_xml *ret, char *ret_why, size_t why_size)
{
	char xl_why[XL_CONFIG_WHY] = "out of memory";
	struct xl_config config;
	const char *why;
	int r;

	if (size > DOMAIN_XML_MAX || !xl_config_is(text, size)) {
		r = domain_xml_parse(text, size, ret, &why);
		if (r < 0)
			snprintf(ret_why, why_size, "%s", why);
		return r;
	}
	r = xl_config_parse(text, size, &config, xl_why);
	if (r < 0) {
		snprintf(ret_why, why_size, "it is not XML, and as an xl configuration %s", xl_why);
		return r;
	}
	if (!*name)
		name = *config.name ? config.name : default_name;
	if (!*name) {
		snprintf(ret_why, why_size, "it has no name");
		return -EINVAL;
	}
	snprintf(ret->name, sizeof(ret->name), "%s", name);
	memcpy(ret->uuid, config.uuid, sizeof(ret->uuid));
	return 0;
}
