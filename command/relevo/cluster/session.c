// SPDX-License-Identifier: GPL-2.0-or-later
/* session: the state that all parts of a command share. Only the main thread may change it. */
#include "cluster/session.h"

#include <sys/utsname.h>

#include "cib/pacemaker.h"

static struct {
	char name[CLUSTER_NAME_MAX]; /* "" until Pacemaker has told it */
	struct utsname host;
	int error;
	char why[REASON_MAX];
} session;

/* Takes half of the time, so that a Pacemaker that hangs leaves some for the caller's query. */
const char *session_self(void)
{
	if (*session.name || pacemaker_own_name(session.name, sizeof(session.name),
				     deadline_within_part(session_deadline(), 2)))
		return session.name;
	uname(&session.host);
	return session.host.nodename;
}

static xmlDoc *take_document(struct cluster_call *call)
{
	xmlDoc *document = NULL;
	int r = cluster_parse(call, &document, session.why);

	free(call->text);
	if (r < 0)
		session.error = r;
	return document;
}

xmlDoc *session_poll(enum cluster_document which)
{
	struct cluster_call call = cluster_call_for(which);

	cluster_call_all(&call, 1, session_deadline());
	return take_document(&call);
}

xmlDoc *session_cib(void)
{
	return arena_own_xml(session_poll(CLUSTER_CIB));
}

xmlDoc *session_monitor(void)
{
	return arena_own_xml(session_poll(CLUSTER_MONITOR));
}

bool session_read(xmlDoc **ret_cib, xmlDoc **ret_monitor)
{
	struct cluster_call calls[] = { cluster_call_for(CLUSTER_CIB),
		cluster_call_for(CLUSTER_MONITOR) };

	cluster_call_all(calls, 2, session_deadline());
	/* If both have failed, the reason of the CIB is kept. */
	*ret_monitor = arena_own_xml(take_document(&calls[1]));
	*ret_cib = arena_own_xml(take_document(&calls[0]));
	return *ret_cib && *ret_monitor;
}

int session_error(void)
{
	return session.error;
}

const char *session_why(void)
{
	return arena_printf("%s", session.why);
}

int session_explain(char why[REASON_MAX])
{
	memcpy(why, session.why, REASON_MAX);
	return session.error;
}

enum exit_code session_refuse(void)
{
	return cli_error(0,
		session.error == -ETIMEDOUT ? "--timeout=60s gives it more time"
					    : cluster_hint(session.error),
		"%s", session.why);
}

enum exit_code session_require_live(void)
{
	if (!cluster_from_file())
		return EXIT_OK;
	return cli_error(0, "unset CIB_file CIB_shadow",
		"nothing was done: this needs the running cluster, but %s makes Pacemaker's tools read a saved CIB",
		cluster_from_file());
}
