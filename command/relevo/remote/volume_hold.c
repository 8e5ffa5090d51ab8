// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * volume_hold: a forked process reads the phases from a socket. At its end, it releases the disks
 * and deletes the ban.
 */
#include "remote/volume_hold.h"

#include <signal.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include "cli/common.h"
#include "drbd/device_writer.h"
#include "guest/shared_volumes.h"
#include "remote/hold_ban.h"

#define LVM_TIMEOUT_MS 60000

/* While it is only banned, the VM may still run. */
enum phase { BANNED, ACTIVATING, ACTIVE };

static struct {
	pid_t pid;
	int pipe;
	bool has_failed, has_warned;
	struct hold_ban ban;
	struct shared_volumes volumes;
	struct hold_replicas replicas;
} holder;

/* False if a replica is still primary. The ban then stays, so a repeated command demotes it. */
static bool release_disks(void)
{
	struct deadline deadline = deadline_in(LVM_TIMEOUT_MS);
	struct shared_volumes *volumes = &holder.volumes;

	if (*volumes->group && shared_volumes_deactivate(volumes, &deadline) < 0)
		cli_error(0, arena_printf("lvchange --activate n @relevo:vm=%s", volumes->uuid),
			"the VM's volumes may still be active on this host: %s", volumes->why);
	return hold_replicas_demote(&holder.replicas) == EXIT_OK;
}

/* An inherited ban may stand for a primary replica. Only a promotion here rules that out. */
static bool must_keep_ban(enum phase phase)
{
	if (!holder.ban.was_left)
		return false;
	return phase != ACTIVE || (holder.ban.has_replicas && !holder.replicas.names.count);
}

/* In a session of its own, which the signals of a terminal do not reach. */
static _Noreturn void release_at_end(int pipe)
{
	static const int ignored[] = { SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGPIPE };
	char phase = BANNED;
	ssize_t size;

	setsid();
	for (size_t i = 0; i < ARRAY_SIZE(ignored); i++)
		signal(ignored[i], SIG_IGN);
	do
		size = read(pipe, &phase, 1);
	while (size > 0 || (size < 0 && errno == EINTR));
	if (phase != BANNED && !release_disks())
		_exit(EXIT_PROBLEM);
	if (!must_keep_ban(phase) && hold_ban_delete(&holder.ban) != EXIT_OK)
		_exit(EXIT_PROBLEM);
	_exit(0);
}

/* Returns 0 or -errno. */
static int start_holder(void)
{
	int ends[2], error;
	pid_t pid;

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) < 0)
		return -errno;
	fflush(NULL);
	pid = fork();
	error = errno;
	if (pid <= 0)
		close(ends[1]);
	if (pid == 0)
		release_at_end(ends[0]);
	close(ends[0]);
	if (pid < 0)
		return -error;
	holder.pid = pid;
	holder.pipe = ends[1];
	return 0;
}

enum exit_code volume_hold_begin(const char *resource, const char *uuid, const char *group,
	const struct hold_replicas *replicas)
{
	int r;

	if (*group && (!shared_volumes_is_group(group) || !*uuid))
		return cli_error(0, "correct its volume_group, or give its definition a <uuid>",
			"cannot find the volumes of resource '%s'", resource);
	holder.volumes = (struct shared_volumes){
		.group = group, .uuid = uuid, .owner = arena_printf("restore-%s", uuid)
	};
	holder.replicas = replicas ? *replicas : (struct hold_replicas){ 0 };
	if (hold_ban_write(&holder.ban, resource) != EXIT_OK)
		return EXIT_REFUSED;
	if (!holder.ban.was_left)
		hold_replicas_skip_primaries(&holder.replicas);
	if (must_keep_ban(ACTIVE) && !holder.has_warned) {
		cli_report(resource,
			"an earlier command has left it banned; relevo start checks its replicas, and deletes the ban");
		holder.has_warned = true;
	}
	r = start_holder();
	if (r == 0)
		return EXIT_OK;
	if (!must_keep_ban(BANNED))
		hold_ban_delete(&holder.ban);
	close(holder.ban.lock);
	return cli_error(-r, NULL, "cannot start a process");
}

enum exit_code volume_hold_activate(const char *guest)
{
	struct deadline deadline = deadline_in(LVM_TIMEOUT_MS);

	send(holder.pipe, &(char){ ACTIVATING }, 1, MSG_NOSIGNAL);
	if (*holder.volumes.group && shared_volumes_activate(&holder.volumes, true, &deadline) < 0)
		return cli_error(0, NULL, "cannot activate the volumes of guest '%s' in '%s': %s",
			guest, holder.volumes.group, holder.volumes.why);
	if (hold_replicas_promote(&holder.replicas) != EXIT_OK)
		return EXIT_REFUSED;
	send(holder.pipe, &(char){ ACTIVE }, 1, MSG_NOSIGNAL);
	return EXIT_OK;
}

bool volume_hold_end(void)
{
	int status = -1;

	device_writer_release();
	if (!holder.pid)
		return !holder.has_failed;
	close(holder.pipe);
	while (waitpid(holder.pid, &status, 0) < 0 && errno == EINTR)
		continue;
	close(holder.ban.lock);
	holder.pid = 0;
	holder.has_failed = status != 0;
	return !holder.has_failed;
}
