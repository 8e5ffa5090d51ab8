// SPDX-License-Identifier: GPL-2.0-or-later
/* overwrite_proof: the caller says which uses are those of the VM that is being restored. */
#include "storage/overwrite_proof.h"

#include <fcntl.h>

#include "cli/common.h"
#include "cluster/allow_list.h"
#include "guest/host_list.h"
#include "guest/storage_users.h"
#include "storage/backups/backup_files.h"
#include "storage/disk_openers.h"
#include "storage/storage.h"
#include "storage/storage_access.h"

struct overwrite_proof {
	const char *path;
	bool is_closed;
};

static bool is_file_of_backup(const char *path)
{
	auto_free char *real = realpath(path, NULL);
	const char *name = real ? strrchr(real, '/') + 1 : NULL;
	struct backup_files files;
	auto_close int directory_fd = -1;

	if (name)
		directory_fd = open(arena_printf("%.*s", (int)(name - real), real),
			O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (directory_fd < 0)
		return false;
	backup_files_read(directory_fd, &files);
	return *files.uuid && files.has_sums && words_contain(&files.names, name);
}

/* The disks of a VM with failover are the same on its other hosts, whatever they are on. */
static const struct storage_use *find_use_elsewhere(const struct overwrite_request *request)
{
	bool is_shared = request->vm && !allow_list_local_host(request->vm);

	if (!is_shared && access(request->path, F_OK) < 0)
		return NULL;
	return storage_find_remote_use(request->users, request->path, is_shared,
		request->is_obstacle_elsewhere, request->data);
}

/* Who else uses the path, or NULL. */
static const char *find_user(const struct overwrite_request *request)
{
	const struct storage_use *use = NULL;

	while ((use = storage_next_use(request->users->hosts, request->path, use)))
		if (request->is_obstacle(use, request->data))
			return arena_printf("%s uses '%s'%s%s", use->user->title, use->path,
				*use->target ? " for its disk " : "", use->target);
	use = find_use_elsewhere(request);
	if (use)
		return arena_printf("%s on '%s' uses '%s'", use->user->title,
			use->user->host->places.host, use->path);
	return is_file_of_backup(request->path) ? "it is part of a backup" : NULL;
}

/* A VM that may still run is stopped later, which fails if something else keeps its device open. */
static const char *find_opener(const struct overwrite_request *request)
{
	const char *self = request->users->self, *path = request->path;
	struct words hosts = { 0 };

	if (request->may_be_open ? !request->vm || !request->owner || !storage_is_device(path)
				 : access(path, F_OK) < 0)
		return NULL;
	if (request->vm)
		hosts = host_list_holders(request->vm);
	hosts = disk_list_hosts(request->users, &hosts, path);
	if (!request->may_be_open)
		return disk_identify_opener(self, hosts, path);
	return disk_identify_foreign_opener(
		self, hosts, path, request->owner->name, request->owner->uuid);
}

static const struct overwrite_proof *refuse(
	const struct overwrite_request *request, const char *hint, const char *why)
{
	cli_error(0, hint, "cannot restore %s to '%s': %s", request->what, request->path, why);
	return NULL;
}

const struct overwrite_proof *overwrite_prove(const struct overwrite_request *request)
{
	struct overwrite_proof *proof = arena_alloc(sizeof(*proof));
	const char *path = request->path, *opener;
	const char *why = request->vm ? storage_access_check_writer(
						request->vm, request->self, request->self, path)
				      : NULL;

	if (why)
		return refuse(request, NULL, why);
	why = find_user(request); /* this also finds the other hosts */
	opener = find_opener(request);
	if (opener)
		return refuse(request,
			strstr(opener, "Xen domain") ? "xl list shows its name" : NULL,
			arena_printf("%s uses it", opener));
	if (why)
		return refuse(request, request->hint, why);
	if (request->users->hosts->places.is_silent)
		return refuse(request, "does a file system hang?",
			arena_printf("it is unknown who uses it: %s",
				request->users->hosts->places.failure));
	*proof = (struct overwrite_proof){ arena_printf("%s", path), !request->may_be_open };
	return proof;
}

bool overwrite_is_proven(const struct overwrite_proof *proof, const char *path)
{
	return proof && proof->is_closed && strcmp(proof->path, path) == 0;
}
