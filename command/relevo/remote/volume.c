// SPDX-License-Identifier: GPL-2.0-or-later
/* volume: the only place where the paths of disks are compared. */
#include "remote/volume.h"

#include "cli/common.h"

/*
 * Copies one name out of a device-mapper name, in which LVM doubles each hyphen. Returns the
 * position of the single hyphen or the end that follows it, or NULL if the name does not fit.
 */
static const char *copy_unescaped(const char *text, char *ret, size_t size)
{
	size_t used = 0;

	while (*text && (*text != '-' || text[1] == '-')) {
		if (used + 1 == size)
			return NULL;
		ret[used++] = *text;
		text += *text == '-' ? 2 : 1;
	}
	ret[used] = '\0';
	return used ? text : NULL;
}

/* The device-mapper name in a path, or NULL. */
static const char *find_mapper_name(const char *path)
{
	static const char *const prefixes[] = { "/dev/mapper/", "/dev/disk/by-id/dm-name-" };

	for (size_t i = 0; i < ARRAY_SIZE(prefixes); i++)
		if (strncmp(path, prefixes[i], strlen(prefixes[i])) == 0)
			return path + strlen(prefixes[i]);
	return NULL;
}

bool volume_parse(const char *path, struct volume_id *ret)
{
	const char *rest = find_mapper_name(path);
	int end = 0;

	if (!rest)
		return sscanf(path, "/dev/%127[^/]/%127[^/]%n", ret->group, ret->name, &end) == 2 &&
		       !path[end];
	rest = copy_unescaped(rest, ret->group, sizeof(ret->group));
	if (!rest || !*rest)
		return false;
	rest = copy_unescaped(rest + 1, ret->name, sizeof(ret->name));
	return rest && !*rest;
}

bool volume_same(const char *one, const char *other)
{
	struct volume_id first, second;

	if (strcmp(one, other) == 0)
		return *one != '\0';
	return volume_parse(one, &first) && volume_parse(other, &second) &&
	       strcmp(first.group, second.group) == 0 && strcmp(first.name, second.name) == 0;
}

const char *volume_key(const char *path)
{
	struct volume_id volume;

	return volume_parse(path, &volume) ? arena_printf("%s/%s", volume.group, volume.name)
					   : path;
}
