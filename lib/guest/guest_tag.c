// SPDX-License-Identifier: GPL-2.0-or-later
/* guest_tag: writes a VM's tag, and reads it without an XML library, which agents do not link. */
#include <ctype.h>
#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "guest_claim.h"
#include "guest_tag.h"

#define UUID_LENGTH 36
#define ENCODED_MAX 512

/* Percent-encodes the name, so that libvirt writes it back byte for byte. False if too long. */
static bool encode_resource(const char *resource, char ret[ENCODED_MAX])
{
	size_t used = 0;

	for (const unsigned char *c = (const unsigned char *)resource; *c; c++) {
		if (used + sizeof("%XX") > ENCODED_MAX)
			return false;
		if (*c < 0x80 && (isalnum(*c) || strchr("-_.:/", *c)))
			ret[used++] = (char)*c;
		else
			used += (size_t)snprintf(ret + used, ENCODED_MAX - used, "%%%02X", *c);
	}
	ret[used] = '\0';
	return true;
}

static void decode_resource(const char *text, const char *end, struct guest_tag *ret)
{
	size_t used = 0;

	while (text < end && used + 1 < sizeof(ret->resource)) {
		if (*text == '%' && end - text >= 3) {
			const char digits[] = { text[1], text[2], '\0' };

			ret->resource[used++] = (char)strtol(digits, NULL, 16);
			text += 3;
		} else {
			ret->resource[used++] = *text++;
		}
	}
	ret->resource[used] = '\0';
}

int guest_tag_format(const char *uuid, const char *resource, char ret[GUEST_TAG_MAX])
{
	char encoded[ENCODED_MAX];

	if (!encode_resource(resource, encoded))
		return -ENAMETOOLONG;
	snprintf(ret, GUEST_TAG_MAX, "<resource>%.36s %s</resource>", uuid, encoded);
	return 0;
}

static bool describes_uuid(const char *xml, size_t size, const char *uuid)
{
	char element[sizeof("<uuid></uuid>") + UUID_LENGTH];

	snprintf(element, sizeof(element), "<uuid>%s</uuid>", uuid);
	return domain_is_uuid(uuid) && memmem(xml, size, element, strlen(element));
}

enum guest_tag_owner guest_tag_read(
	const char *xml, size_t size, const char *resource, struct guest_tag *ret)
{
	static const char opening[] = "=\"" GUEST_TAG_NAMESPACE "\">";
	const char *text = memmem(xml, size, opening, strlen(opening));
	char uuid[UUID_LENGTH + 1] = "", encoded[ENCODED_MAX];
	const char *end, *name;

	if (!text)
		return GUEST_TAG_NONE;
	text += strlen(opening);
	end = memchr(text, '<', (size_t)(xml + size - text));
	if (!end || end - text <= UUID_LENGTH + 1 || text[UUID_LENGTH] != ' ')
		return GUEST_TAG_NONE;
	memcpy(uuid, text, UUID_LENGTH);
	if (!describes_uuid(xml, size, uuid))
		return GUEST_TAG_NONE;
	memcpy(ret->uuid, uuid, sizeof(uuid));
	name = text + UUID_LENGTH + 1;
	decode_resource(name, end, ret);
	if (encode_resource(resource, encoded) && strlen(encoded) == (size_t)(end - name) &&
		memcmp(name, encoded, strlen(encoded)) == 0)
		return GUEST_TAG_OURS;
	return GUEST_TAG_OTHER;
}
