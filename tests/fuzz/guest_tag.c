// SPDX-License-Identifier: GPL-2.0-or-later
/* guest_tag: any bytes as a status file, and as the name of a resource whose tag is read back. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "guest/guest_claim.h"
#include "guest/guest_tag.h"
#include "input.h"

#define UUID "5c1f3e9a-6a4b-4f0e-9a52-0d5d8c1a7b01"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	auto_free char *text = input_text(data, size);
	char tag[GUEST_TAG_MAX], xml[2 * GUEST_TAG_MAX];
	struct guest_tag found;

	if (guest_tag_read((const char *)data, size, "web", &found) != GUEST_TAG_NONE)
		MUST(domain_is_uuid(found.uuid));
	if (!*text || guest_tag_format(UUID, text, tag) < 0)
		return 0;
	snprintf(xml, sizeof(xml), "<uuid>" UUID "</uuid><resource xmlns=\"%s\">%s",
		GUEST_TAG_NAMESPACE, tag + strlen("<resource>"));
	MUST(guest_tag_read(xml, strlen(xml), text, &found) == GUEST_TAG_OURS);
	MUST(strncmp(found.resource, text, sizeof(found.resource) - 1) == 0);
	return 0;
}
