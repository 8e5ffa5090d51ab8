// SPDX-License-Identifier: GPL-2.0-or-later
/* verb: a list of names for a hint, which stays in its bytes. */
#include <string.h>

#include "command/relevo/cli/message.h"
#include "tap.h"

int main(void)
{
	struct {
		char list[NAME_LIST_MAX];
		char after[8];
	} hint = { "", "after" };
	char name[NAME_LIST_MAX + 1];

	name_list_add(hint.list, "there are ", "a");
	same_text(hint.list, "there are a", "one name");
	name_list_add(hint.list, "there are ", "b");
	same_text(hint.list, "there are a, b", "two");
	for (size_t length = 1; length < sizeof(name); length++) {
		memset(name, 'x', length);
		name[length] = '\0';
		hint.list[0] = '\0';
		for (int i = 0; i < 3; i++)
			name_list_add(hint.list, "there are ", name);
		if (strlen(hint.list) >= NAME_LIST_MAX || strcmp(hint.after, "after") != 0)
			break;
	}
	same((long)strlen(name), NAME_LIST_MAX, "names of any length leave what is behind alone");
	hint.list[0] = '\0';
	for (int i = 0; i < 100; i++)
		name_list_add(hint.list, "it has ", "vda");
	same_text(hint.list + strlen(hint.list) - 9, ", vda ...",
		"what has no room is left out, and dots tell so");
	return done();
}
