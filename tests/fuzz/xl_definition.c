// SPDX-License-Identifier: GPL-2.0-or-later
/* xl_definition: any bytes, also as a disk and a card. A disk that counts as known has a full path.
 */
#include "guest/xl_definition.h"
#include "base/cleanup.h"
#include "base/xml.h"
#include "input.h"

static void check(const char *text, size_t size)
{
	struct xl_definition xl;
	xmlDoc *document;

	MUST(xl_definition_guess(text, size, "vm"));
	if (xl_definition_read(text, size, "vm", &xl))
		return;
	MUST(xl.obstacle || !xl.has_unknown_disk);
	document = xml_read(xl.xml, strlen(xl.xml));
	xml_each (disk, xml_child(xmlDocGetRootElement(document), "devices"), "disk") {
		const xmlNode *source = xml_child(disk, "source");

		MUST(xl.has_unknown_disk || xml_is(disk, "device", "cdrom") ||
			*xml_get(source, "dev") == '/' || *xml_get(source, "file") == '/');
	}
	xmlFreeDoc(document);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	auto_free char *input = input_text(data, size), *text = NULL;

	check((const char *)data, size);
	MUST(asprintf(&text, "disk=['%s']\nvif=['%s']", input, input) > 0);
	check(text, strlen(text));
	return 0;
}
