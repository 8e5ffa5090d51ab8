// SPDX-License-Identifier: GPL-2.0-or-later
/* restore_xml: XML of any bytes; what becomes of a guest is a guest still, with the same disks. */
#include "base/cleanup.h"
#include "command/relevo/guest/guest_xml.h"
#include "input.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct guest_xml guest, again;
	const char *changed = NULL;

	if (guest_xml_read((const char *)data, size, &guest) < 0)
		return 0;
	MUST(guest.count <= GUEST_XML_DISKS && *guest.name);
	guest_new_uuid(guest.uuid);
	changed = guest_xml_write((const char *)data, size, &guest, true);
	MUST(changed && guest_xml_read(changed, strlen(changed), &again) == 0);
	MUST(strcmp(guest.name, again.name) == 0 && strcmp(guest.uuid, again.uuid) == 0);
	MUST(guest.count == again.count);
	return 0;
}
