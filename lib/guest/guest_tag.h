/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A tag says which resource a running VM belongs to. It is an element in the <metadata> of the live
 * domain, so it migrates with the VM, and libvirt writes it into the status file (guest_status.h):
 *
 *	<relevo:resource xmlns:relevo="urn:relevo:resource:1">UUID RESOURCE</relevo:resource>
 *
 * The number in the namespace is the format's version. With the UUID, a tag that was copied into
 * another VM's definition does not count. RESOURCE is percent-encoded. All of this is pure.
 */
#ifndef RELEVO_GUEST_TAG_H
#define RELEVO_GUEST_TAG_H

#include <stddef.h>

#define GUEST_TAG_PREFIX    "relevo"
#define GUEST_TAG_NAMESPACE "urn:relevo:resource:1"
#define GUEST_TAG_MAX       640

enum guest_tag_owner {
	GUEST_TAG_NONE, /* the VM has no valid tag */
	GUEST_TAG_OURS,
	GUEST_TAG_OTHER,
};

struct guest_tag {
	char uuid[37];
	char resource[256]; /* decoded; a longer name is cut off */
};

/* The element for virDomainSetMetadata(), which adds the namespace. 0 or -ENAMETOOLONG. */
int guest_tag_format(const char *uuid, const char *resource, char ret[GUEST_TAG_MAX]);

/*
 * Compares the tag in libvirt's XML of a running VM with `resource`. Fills in `ret` unless
 * the result is GUEST_TAG_NONE.
 */
enum guest_tag_owner guest_tag_read(
	const char *xml, size_t size, const char *resource, struct guest_tag *ret);

#endif
