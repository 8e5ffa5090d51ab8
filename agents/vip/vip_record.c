// SPDX-License-Identifier: GPL-2.0-or-later
/* vip_record: reads and writes the state file of a virtual IP. */
#include <errno.h>

#include "base/state.h"
#include "net/address.h"
#include "net/link.h"
#include "net/prefix.h"
#include "vip_record.h"

int vip_record_address(const char *name, struct prefix *ret)
{
	char text[PREFIX_TEXT_MAX];
	struct state state;
	int r = state_load(&state, name);

	if (r < 0)
		return r == -ENOENT ? 0 : -EBADMSG;
	if (!state_get(&state, "address", text, sizeof(text)))
		return 0;
	return prefix_parse(text, ret) < 0 ? -EBADMSG : 1;
}

int vip_record_save(const char *name, const struct address *address, const struct link *link,
	const char *problem)
{
	char text[PREFIX_TEXT_MAX];
	struct state state;
	bool is_new;
	int r = state_load(&state, name);

	if (r == -ENAMETOOLONG)
		return r;
	is_new = problem_set(&state, "degraded", problem);
	state_set(&state, "address", prefix_format(&address->prefix, text));
	state_set(&state, "link", link->name);
	r = state_save_changes(&state);
	return r < 0 ? r : is_new;
}

int vip_record_set(const char *name, const char *key, const char *value)
{
	struct state state;
	int r = state_load(&state, name);

	if (r < 0 && r != -ENOENT && r != -EBADMSG)
		return r;
	state_set(&state, key, value);
	return state_save_changes(&state);
}

bool vip_record_get(const char *name, const char *key, char *value, size_t size)
{
	struct state state;

	return state_load(&state, name) == 0 && state_get(&state, key, value, size);
}
