// SPDX-License-Identifier: GPL-2.0-or-later
/* operation: a thread renews the lease, because a single step can take hours. */
#include "remote/operation.h"

#include <ctype.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>

#include "base/child.h"
#include "cib/corosync_conf.h"
#include "cli/common.h"
#include "cli/repeat_command.h"
#include "cluster/activities/activity.h"
#include "cluster/activities/operation_state.h"
#include "cluster/session.h"

#define RENEWAL_MS (OPERATION_LEASE_SECONDS * 1000 / 3)

struct lease {
	const char *name;
	pthread_t thread;
	int stop[2]; /* a pipe: the thread ends when it becomes readable */
};

/* A part of a key is valid in an XML id, and has no dot, which separates the parts. */
static const char *encode_part(const char *part)
{
	const char *text = "";

	for (const unsigned char *at = (const unsigned char *)part; *at; at++) {
		bool is_plain = (*at < 128 && isalnum(*at)) || *at == '-';

		text = arena_printf(is_plain ? "%s%c" : "%s_%02x", text, *at);
	}
	return text;
}

static const char *make_key(const char *kind, const char *subject, const char *topic)
{
	char *key = (char *)arena_printf("%s.%s", kind, encode_part(subject));

	if (strcmp(kind, "host") == 0) /* Pacemaker ignores the case of node names */
		for (char *at = key; *at; at++)
			*at = (char)tolower((unsigned char)*at);
	return topic ? arena_printf("%s.%s", key, encode_part(topic)) : key;
}

/* Also the id of the property's own set, which keeps it out of the administrator's options. */
static const char *property_name(const struct operation *operation)
{
	return arena_printf(OPERATION_PROPERTY "%s", operation->key);
}

static void read_earlier_record(struct operation *operation, const xmlNode *cib)
{
	const char *value = cib_property(cib, property_name(operation));
	const struct words *command = repeat_command();
	struct operation_record record;

	operation->is_resumed = *value;
	if (!operation_record_parse(value, &record))
		return;
	operation->is_repeated =
		command->count && strcmp(record.command.word[0], command->word[0]) == 0;
	operation->earlier_notes = record.notes;
}

struct operation *operation_new(
	const xmlDoc *cib, const char *kind, const char *subject, const char *topic)
{
	struct operation *operation = arena_alloc(sizeof(*operation));

	operation->cancel = operation->superseded = "";
	operation->subject = subject;
	operation->key = make_key(kind, subject, topic);
	if (cib)
		read_earlier_record(operation, xmlDocGetRootElement(cib));
	return operation;
}

void operation_supersede_key(struct operation *operation, const char *key)
{
	operation->superseded =
		arena_printf("%s or @id='" OPERATION_PROPERTY "%s'", operation->superseded, key);
}

void operation_supersede(
	struct operation *operation, const char *kind, const char *subject, const char *topic)
{
	operation_supersede_key(operation, make_key(kind, subject, topic));
}

void operation_supersede_all(struct operation *operation, const char *kind, const char *subject)
{
	operation_supersede(operation, kind, subject, NULL);
	operation->superseded = arena_printf("%s or starts-with(@id,'" OPERATION_PROPERTY "%s.')",
		operation->superseded, make_key(kind, subject, NULL));
}

/* Also runs in the thread, so it must not use the arena. The time 0 ends the lease. */
static void write_lease(const struct lease *lease, long long renewed, int stop)
{
	char value[64];
	const char *const argv[] = { "attrd_updater", "--private", "--name", lease->name,
		"--update", value, NULL };
	struct child child = { .argv = argv, .stop = stop };

	snprintf(value, sizeof(value), OPERATION_LEASE_FORMAT, renewed, (int)getpid());
	child_run(&child, session_deadline());
}

static void *renew_lease(void *data)
{
	const struct lease *lease = data;
	struct pollfd stop = { .fd = lease->stop[0], .events = POLLIN };

	while (poll(&stop, 1, RENEWAL_MS) <= 0)
		write_lease(lease, time(NULL), stop.fd);
	return NULL;
}

/* The thread blocks all signals, which are the main thread's business. */
static struct lease *start_lease(struct lease *lease, const char *name)
{
	sigset_t all, old;

	lease->name = name;
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old);
	if (pipe2(lease->stop, O_CLOEXEC) < 0 ||
		pthread_create(&lease->thread, NULL, renew_lease, lease) != 0)
		abort();
	pthread_sigmask(SIG_SETMASK, &old, NULL);
	return lease;
}

/* Returns the lease, or NULL if there was none. */
static struct lease *stop_renewing(struct operation *operation)
{
	struct lease *lease = operation->lease;

	if (!lease)
		return NULL;
	(void)!write(lease->stop[1], "", 1);
	pthread_join(lease->thread, NULL);
	close(lease->stop[0]);
	close(lease->stop[1]);
	operation->lease = NULL;
	return lease;
}

static const char *format_record(const struct operation *operation, const char *self)
{
	auto_free char *directory = getcwd(NULL, 0);
	const struct words *typed = operation->command ? operation->command : repeat_command();
	const char *omitted = operation->omitted;
	struct words command = { 0 };

	for (int i = 0; i < typed->count; i++)
		if (!omitted || strncmp(typed->word[i], omitted, strlen(omitted)) != 0)
			words_add(&command, typed->word[i]);
	return operation_record_format(&(struct operation_record){
		.time = time(NULL),
		.host = self,
		.directory = directory ? directory : "/",
		.subject = operation->subject,
		.command = command,
		.is_masked = !operation->command && repeat_command_is_masked(),
		.cancel = operation->cancel,
		.notes = operation->notes,
	});
}

/* The lease comes first, so that a running command is never taken for an interrupted one. */
void operation_record(struct operation *operation, const char *self)
{
	const char *value = operation->is_recorded ? NULL : format_record(operation, self);
	const char *const argv[] = { "crm_attribute", "--type", "crm_config", "--set-name",
		property_name(operation), "--name", property_name(operation), "--update", value,
		NULL };
	char why[REASON_MAX];

	if (operation->is_recorded)
		return;
	if (!operation->lease)
		operation->lease = start_lease(arena_alloc(sizeof(struct lease)),
			arena_printf(OPERATION_LEASE "%s", operation->key));
	write_lease(operation->lease, time(NULL), 0);
	operation->is_recorded = cluster_change_config(argv, why) == 0;
}

/* The lease is left to expire, because another node may just have read the record. */
void operation_finish(struct operation *operation)
{
	const char *xpath = arena_printf("//crm_config/cluster_property_set[@id='%s'%s]",
		property_name(operation), operation->superseded);
	char why[REASON_MAX];

	if (cluster_delete_all(xpath, why) < 0 && (operation->is_recorded || operation->is_resumed))
		cli_report(operation->subject,
			"relevo status will still show this command as unfinished: %s", why);
	stop_renewing(operation);
}

void operation_abandon(struct operation *operation)
{
	const struct lease *lease = stop_renewing(operation);

	if (lease)
		write_lease(lease, 0, 0);
	if (lease && !operation->is_recorded && !operation->is_resumed)
		cli_report(operation->subject,
			"this node has no quorum or does not answer, so relevo status may not show this command");
}

void operation_roll_back(struct operation *operation)
{
	operation->superseded = "";
	if (operation->is_resumed)
		operation_abandon(operation);
	else
		operation_finish(operation);
}

/* Not in the arena, which the thread outlives. */
void operation_hold_lease(const char *key)
{
	static struct lease lease;
	static char name[64];

	if (lease.name || cluster_from_file())
		return;
	snprintf(name, sizeof(name), OPERATION_LEASE "%s", key);
	write_lease(start_lease(&lease, name), time(NULL), 0);
}

void operation_warn_of_join(const xmlDoc *cib)
{
	auto_free char *conf = cluster_from_file() ? NULL : corosync_conf_load();

	if (corosync_conf_is_unfinished(conf) ||
		activities_find_record(activities_read(xmlDocGetRootElement(cib)), "join"))
		cli_report("cluster",
			"warning: relevo join has not finished, so VMs may not fail over (see relevo status)");
}
