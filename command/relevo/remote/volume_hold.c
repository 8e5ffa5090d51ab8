// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * volume_hold: nothing else keeps another host from using a shared volume, so the VM is banned from
 * all nodes. A forked process waits for the end of a socket, and then deactivates the volumes and
 * deletes the ban.
 */
#include "remote/volume_hold.h"

#include <errno.h>
#include <libxml/tree.h>
#include <signal.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/xml.h"
#include "base/xml_index.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "cluster/cluster_tools.h"
#include "cluster/constraints.h"
#include "guest/shared_volumes.h"

#define LVM_TIMEOUT_MS 60000
#define CIB_TIMEOUT_MS 60000

static struct {
	pid_t pid;
	int pipe;
	struct shared_volumes volumes;
} holder;

static bool has_constraint(const char *id, const struct deadline *deadline)
{
	char why[REASON_MAX];
	xmlDoc *cib;
	bool found;

	if (cluster_read(CLUSTER_CIB, deadline, &cib, why) < 0)
		return false;
	found = xml_child_by_id(
		xml_child(cib_configuration(xmlDocGetRootElement(cib)), "constraints"),
		"rsc_location", id);
	xmlFreeDoc(cib);
	return found;
}

/* The ban is also the lock that keeps a second restore or backup out, on any host. */
static enum exit_code write_ban(const char *resource)
{
	const char *id = arena_printf(CONSTRAINT_RESTORE "%s", resource);
	const char *xml = arena_printf(
		"<rsc_location id='%s' rsc='%s'><rule id='%s.rule' score='-INFINITY'>"
		"<expression id='%s.all' attribute='#uname' operation='defined'/></rule></rsc_location>",
		id, resource, id, id);
	const char *argv[] = { "cibadmin", "--create", "--scope", "constraints", "--xml-text", xml,
		NULL };
	struct deadline deadline = deadline_in(CIB_TIMEOUT_MS);
	char why[REASON_MAX];

	if (cluster_change_config(argv, &deadline, why) == 0)
		return EXIT_OK;
	if (has_constraint(id, &deadline))
		return cli_error(0, "if none runs on any host, relevo doctor shows how to go on",
			"another restore of '%s' is running, or a backup, or its host has failed",
			resource);
	return cli_error(0, "try again when the cluster answers and has quorum",
		"cannot keep '%s' from starting meanwhile: %s", resource, why);
}

static void delete_ban(const char *resource)
{
	const char *xpath = arena_printf(
		"/cib/configuration/constraints/rsc_location[@id='" CONSTRAINT_RESTORE "%s']",
		resource);
	struct deadline deadline = deadline_in(CIB_TIMEOUT_MS);
	char why[REASON_MAX];

	if (cluster_delete_all(xpath, &deadline, why) < 0)
		cli_error(0,
			arena_printf("delete the constraint " CONSTRAINT_RESTORE "%s", resource),
			"'%s' may still be banned from all nodes: %s", resource, why);
}

/* Someone may have asked for a start, which only the ban has kept from half-written disks. */
static bool keep_stopped(const char *resource)
{
	const char *argv[] = { "crm_resource", "--resource", resource, "--meta", "--set-parameter",
		"target-role", "--parameter-value", "Stopped", NULL };
	struct deadline deadline = deadline_in(CIB_TIMEOUT_MS);
	char why[REASON_MAX];

	if (cluster_change_config(argv, &deadline, why) == 0)
		return true;
	cli_error(0, "relevo doctor shows how to go on",
		"'%s' stays banned from all nodes, because its disks may be half-written: %s",
		resource, why);
	return false;
}

/* In a session of its own, which the signals of a terminal do not reach. */
static _Noreturn void release_at_end(struct shared_volumes *volumes, const char *resource, int pipe)
{
	struct deadline deadline;
	bool is_damaged = false;
	ssize_t size;

	setsid();
	signal(SIGTERM, SIG_IGN);
	do
		size = read(pipe, &is_damaged, sizeof(is_damaged));
	while (size > 0 || (size < 0 && errno == EINTR));
	deadline = deadline_in(LVM_TIMEOUT_MS);
	if (*volumes->group && shared_volumes_deactivate(volumes, &deadline) < 0)
		cli_error(0, arena_printf("lvchange --activate n @relevo:vm=%s", volumes->uuid),
			"the VM's volumes may still be active on this host: %s", volumes->why);
	if (!is_damaged || keep_stopped(resource))
		delete_ban(resource);
	_exit(0);
}

/* Returns 0 or -errno. */
static int start_holder(struct shared_volumes *volumes, const char *resource)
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
		release_at_end(volumes, resource, ends[0]);
	close(ends[0]);
	if (pid < 0)
		return -error;
	holder.pid = pid;
	holder.pipe = ends[1];
	return 0;
}

enum exit_code volume_hold_begin(const char *resource, const char *uuid, const char *group)
{
	int r;

	if (*group && (!shared_volumes_is_group(group) || !*uuid))
		return cli_error(0, "correct its volume_group, or give its definition a <uuid>",
			"cannot find the volumes of resource '%s'", resource);
	holder.volumes = (struct shared_volumes){
		.group = group, .uuid = uuid, .owner = arena_printf("restore-%s", uuid)
	};
	if (write_ban(resource) != EXIT_OK)
		return EXIT_REFUSED;
	r = start_holder(&holder.volumes, resource);
	if (r == 0)
		return EXIT_OK;
	delete_ban(resource);
	return cli_error(-r, NULL, "cannot start a process");
}

enum exit_code volume_hold_activate(const char *guest)
{
	struct deadline deadline = deadline_in(LVM_TIMEOUT_MS);

	if (shared_volumes_activate(&holder.volumes, true, &deadline) == 0)
		return EXIT_OK;
	return cli_error(0, NULL, "cannot activate the volumes of guest '%s' in '%s': %s", guest,
		holder.volumes.group, holder.volumes.why);
}

void volume_hold_mark_damaged(bool is_damaged)
{
	if (holder.pid)
		send(holder.pipe, &is_damaged, sizeof(is_damaged), MSG_NOSIGNAL);
}

void volume_hold_end(void)
{
	if (!holder.pid)
		return;
	close(holder.pipe);
	while (waitpid(holder.pid, NULL, 0) < 0 && errno == EINTR)
		continue;
	holder.pid = 0;
}
