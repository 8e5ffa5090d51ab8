// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * hold_ban: a second expression in the ban's rule, which does not change its effect, names the host
 * of the command. Its id is "BAN.1.TIME.PID", where 1 is the version of the format. The ban of an
 * earlier release lacks it, and is never replaced.
 */
#include "remote/hold_ban.h"

#include <sys/file.h>

#include "base/state.h"
#include "cib/constraint_lookup.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/cib_draft.h"
#include "cluster/node_status.h"
#include "cluster/session.h"
#include "remote/host_facts.h"
#include "remote/plan_run.h"
#include "remote/ssh.h"

#define CIB_TIMEOUT_MS 60000
#define SSH_TIMEOUT_MS 30000

static const char *name_lock(const char *resource, const char *host)
{
	return arena_printf(PLAN_LOCKS "%s@%s.disks", resource, host);
}

static int create_ban(const struct hold_ban *ban, const char *self, char why[REASON_MAX])
{
	const char *id = arena_printf(CONSTRAINT_RESTORE "%s", ban->resource);
	xmlNode *location = draft_add_ban(draft_begin(NULL).cib, id, ban->resource, "rule");
	xmlNode *rule = xml_child(location, "rule");
	session_within(CIB_TIMEOUT_MS);

	xml_set(rule, "boolean-op", "or");
	xml_add(rule, "expression", "id", ban->token, "attribute", "#uname", "operation", "eq",
		"value", self, NULL);
	return draft_create_lock(location, why);
}

static int delete_by_token(const char *token, char why[REASON_MAX])
{
	session_within(CIB_TIMEOUT_MS);

	return cluster_delete_all(
		arena_printf(
			"/cib/configuration/constraints/rsc_location[rule/expression/@id='%s']",
			token),
		why);
}

/* The hold of a resource in the present CIB, or NULL. */
static const struct activity *find_ban(const char *resource, const xmlNode **ret_primitive)
{
	session_within(CIB_TIMEOUT_MS);
	const xmlNode *cib;
	xmlDoc *document = session_cib();

	if (!document)
		return NULL;
	cib = xmlDocGetRootElement(document);
	*ret_primitive = cib_find_primitive(cib, resource);
	return activities_find(activities_list(cib, NULL, time(NULL)), ACTIVITY_HOLD, resource);
}

static bool is_down(const char *host)
{
	session_within(CIB_TIMEOUT_MS);
	struct node_status node;
	xmlDoc *monitor = session_monitor();

	if (!monitor)
		return false;
	node = status_find_node(monitor_status(monitor), host);
	return !node.online && !node.unclean && !node.pending;
}

/* The host is asked first, because a command outlives a stop of Pacemaker. */
static bool has_ended(const char *resource, const char *self, const char *host)
{
	const struct commands query =
		shell_command("relevo_is_unlocked %s", name_lock(resource, host));
	int status;

	if (host_name_equal(host, self))
		return true; /* the caller has the lock */
	status = host_ask_each(self, &(struct words){ &host, 1 }, query, SSH_TIMEOUT_MS)->status;
	return status < 0 ? is_down(host) : status == 0;
}

static enum exit_code refuse_busy(const char *resource, const char *host)
{
	return cli_error(0,
		*host ? arena_printf("wait until it has ended on %s, or that host is fenced", host)
		      : "if none runs on any host, relevo doctor shows how to go on",
		"another restore of '%s' is running, or a rollback or a backup", resource);
}

/* The lock and the ban must have the same name, which the other hosts know. */
static const char *await_own_name(void)
{
	session_within(CIB_TIMEOUT_MS);

	return session_self();
}

enum exit_code hold_ban_write(struct hold_ban *ret, const char *resource)
{
	const char *self = await_own_name();
	char why[REASON_MAX];
	const struct activity *found;
	const xmlNode *primitive = NULL;
	auto_close int lock = -1;
	int r;

	*ret = (struct hold_ban){ .resource = resource,
		.lock = -1,
		.token = arena_printf(CONSTRAINT_RESTORE "%s.1.%lld.%d", resource,
			(long long)time(NULL), (int)getpid()) };
	lock = plan_open_lock(name_lock(resource, self));
	if (lock < 0)
		return cli_error(
			errno, "only root may do this", "cannot lock the disks of '%s'", resource);
	if (flock(lock, LOCK_EX | LOCK_NB) < 0)
		return refuse_busy(resource, self);
	r = create_ban(ret, self, why);
	found = r < 0 ? find_ban(resource, &primitive) : NULL;
	if (found) {
		if (!*found->owner || !has_ended(resource, self, found->owner))
			return refuse_busy(resource, found->owner);
		ret->was_left = true;
		ret->has_replicas = primitive && hold_replicas_of(primitive).names.count;
		r = delete_by_token(found->constraint, why);
		if (r == 0)
			r = create_ban(ret, self, why);
	}
	if (r < 0)
		return cli_error(0, "try again when the cluster answers and has quorum",
			"cannot keep '%s' from starting meanwhile: %s", resource, why);
	ret->lock = steal_fd(&lock);
	return EXIT_OK;
}

enum exit_code hold_ban_delete(const struct hold_ban *ban)
{
	char why[REASON_MAX];

	if (delete_by_token(ban->token, why) >= 0)
		return EXIT_OK;
	return cli_error(0, "relevo start deletes the ban once the cluster answers and has quorum",
		"'%s' may still be banned from all nodes: %s", ban->resource, why);
}

/*
 * A host that reports a primary replica, or NULL. DRBD 8.4 also prints the peer's role, after its
 * own. The hosts that do not answer are removed from the list.
 */
static const char *find_primary(const char *self, struct words *hosts, struct commands query)
{
	const struct host_call *calls = host_ask_each(self, hosts, query, SSH_TIMEOUT_MS);
	struct words answering = { 0 };
	const char *found = NULL;

	for (int i = 0; i < hosts->count; i++) {
		const char *role = calls[i].status == 0 ? strstr(calls[i].text, "Primary") : NULL;

		if (role && (!found || role == calls[i].text))
			found = calls[i].host;
		if (calls[i].status >= 0)
			words_add(&answering, calls[i].host);
	}
	*hosts = answering;
	return found;
}

/*
 * A primary replica would keep the VM from starting on another host. It need not be on the host of
 * the ban, which a later command may have taken over.
 */
static enum exit_code check_demoted(
	const char *self, struct words hosts, const struct hold_replicas *replicas)
{
	for (int i = 0; i < replicas->names.count; i++) {
		const char *name = replicas->names.word[i];
		const char *host = find_primary(self, &hosts,
			shell_command("drbdadm -c %s role %s", replicas->config, name));

		if (host)
			return cli_error(0,
				arena_printf(
					"if the restore or rollback has ended, run drbdadm secondary %s there",
					name),
				"DRBD resource '%s' is still primary on %s or its peer", name,
				host);
	}
	return EXIT_OK;
}

enum exit_code hold_ban_delete_stale(
	const char *resource, const struct hold_replicas *replicas, const struct words *hosts)
{
	const xmlNode *primitive;
	const struct activity *found = find_ban(resource, &primitive);
	struct hold_ban ban;
	enum exit_code code;

	if (!found || !*found->owner)
		return EXIT_OK;
	if (check_demoted(session_self(), *hosts, replicas) != EXIT_OK ||
		hold_ban_write(&ban, resource) != EXIT_OK)
		return EXIT_REFUSED;
	code = hold_ban_delete(&ban);
	close(ban.lock);
	return code;
}
