// SPDX-License-Identifier: GPL-2.0-or-later
/* guest_tag: a tag counts only for the resource that wrote it, and only in the VM it was put on. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "guest/guest_tag.h"
#include "tap.h"

#define UUID       "5c1f3e9a-6a4b-4f0e-9a52-0d5d8c1a7b01"
#define OTHER_UUID "5c1f3e9a-6a4b-4f0e-9a52-0d5d8c1a7b02"

static struct guest_tag found;

/* Reads a status file as libvirt writes it, of a VM with this UUID and this text in its tag. */
static enum guest_tag_owner read_status(const char *vm, const char *text, const char *resource)
{
	char xml[1024];

	snprintf(xml, sizeof(xml),
		"<domstatus><domain><uuid>%s</uuid><metadata>\n<relevo:resource "
		"xmlns:relevo=\"urn:relevo:resource:1\">%s</relevo:resource></metadata>",
		vm, text);
	found.uuid[0] = '\0';
	return guest_tag_read(xml, strlen(xml), resource, &found);
}

int main(void)
{
	char tag[GUEST_TAG_MAX], name[256] = "";

	same(guest_tag_format(UUID, "domain-web:0", tag), 0, "a tag is formatted");
	same_text(tag, "<resource>" UUID " domain-web:0</resource>", "... with UUID and resource");
	guest_tag_format(UUID, "a <&\xe4%", tag);
	same_text(tag, "<resource>" UUID " a%20%3C%26%E4%25</resource>", "... which is encoded");
	memset(name, '&', sizeof(name) - 1);
	same(guest_tag_format(UUID, name, tag), -ENAMETOOLONG, "a long name is not truncated");

	same(read_status(UUID, UUID " web", "web"), GUEST_TAG_OURS, "the resource finds its tag");
	same_text(found.uuid, UUID, "... and the VM's UUID");
	same(read_status(UUID, UUID " a%20%3C", "a <"), GUEST_TAG_OURS, "... also if encoded");
	same_text(found.resource, "a <", "... and the name is decoded");
	same(read_status(UUID, UUID " web2", "web"), GUEST_TAG_OTHER, "a longer name is another");
	same(read_status(UUID, UUID " web", "web2"), GUEST_TAG_OTHER, "so is a shorter one");
	same(read_status(OTHER_UUID, UUID " web", "web"), GUEST_TAG_NONE, "a copied tag is none");
	same_text(found.uuid, "", "... and gives no UUID");
	same(read_status(UUID, UUID, "web"), GUEST_TAG_NONE, "nor is one without a resource");
	same(guest_tag_read("<domstatus/>", 12, "web", &found), GUEST_TAG_NONE,
		"a VM may have none");
	return done();
}
