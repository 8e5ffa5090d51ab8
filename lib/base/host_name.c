// SPDX-License-Identifier: GPL-2.0-or-later
/* host_name: the only place where host names are compared. */
#include "host_name.h"

#include <string.h>
#include <strings.h>

bool host_name_equal(const char *one, const char *other)
{
	return strcasecmp(one, other) == 0;
}

bool host_name_matches(const char *one, const char *other)
{
	size_t length = strcspn(one, ".");

	if (host_name_equal(one, other))
		return true;
	return length && length == strcspn(other, ".") && strncasecmp(one, other, length) == 0 &&
	       (!one[length] || !other[length]);
}
