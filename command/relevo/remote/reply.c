// SPDX-License-Identifier: GPL-2.0-or-later
/* reply: a part begins with the byte 1, which cannot occur in XML. */
#include "remote/reply.h"

#include <string.h>

const char *reply_part(const char *text, const char *name, size_t *ret_size)
{
	size_t length = strlen(name);

	while ((text = strchr(text, '\1'))) {
		text++;
		if (strncmp(text, name, length) == 0 && strchr(" \n", text[length])) {
			text += strcspn(text, "\n");
			text += *text == '\n';
			*ret_size = strcspn(text, "\1");
			return text;
		}
	}
	*ret_size = 0;
	return "";
}
