// SPDX-License-Identifier: GPL-2.0-or-later
/* failure_timeout: any text as the failure-timeout of a resource. */
#include <libxml/tree.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "input.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const char xml[] = "<primitive><meta_attributes><nvpair name='failure-timeout'/>"
				  "</meta_attributes></primitive>";
	auto_free char *text = input_text(data, size);
	xmlDoc *document = xml_read(xml, strlen(xml));
	xmlNode *primitive = xmlDocGetRootElement(document);

	if (xmlCheckUTF8(BAD_CAST text))
		xmlSetProp(primitive->children->children, BAD_CAST "value", BAD_CAST text);
	MUST(cib_failure_timeout(primitive) >= 0);
	xmlFreeDoc(document);
	return 0;
}
