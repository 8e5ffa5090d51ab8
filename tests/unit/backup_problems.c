// SPDX-License-Identifier: GPL-2.0-or-later
/* backup_problems: an overdue backup gives a notification, and neither hides nor is hidden. */
#include "report/backup_problems.h"

#include <libxml/tree.h>
#include <stdbool.h>
#include <string.h>
#include <time.h>

#include "base/xml.h"
#include "cli/arena.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "tap.h"
#include "verbs/notify/notify_event.h"

static const char status_text[] =
	"<cluster_status><nodes><node name='a' id='1' online='true' type='member'/></nodes>"
	"<resources><resource id='web' role='Started' active='true' managed='true' failed='false'>"
	"<node name='a'/></resource></resources></cluster_status>";

/* The VM has a limit of a day. The other problem is that fencing is off. */
static struct health read_health(bool is_overdue, bool has_other_problem)
{
	const char *text = arena_printf(
		"<cib have-quorum='1'><configuration><nodes><node id='1' uname='a'/>"
		"<node id='2' uname='b'/></nodes><resources>"
		"<primitive id='web' class='ocf' provider='relevo' type='domain'><meta_attributes>"
		"<nvpair name='relevo-backup-max-age' value='1 86400'/>"
		"<nvpair name='relevo-last-backup' value='1 %lld'/>"
		"</meta_attributes></primitive></resources></configuration><status/></cib>",
		(long long)time(NULL) - (is_overdue ? 90000 : 80000));
	xmlDoc *cib = xml_read(text, strlen(text));
	xmlDoc *status = xml_read(status_text, strlen(status_text));
	static struct cluster_query query;
	struct health health;

	cluster_state_read(
		&query.cluster, xmlDocGetRootElement(cib), xmlDocGetRootElement(status), "");
	query.cluster.fencing = !has_other_problem;
	health = health_read(&query);
	cluster_state_free(&query.cluster);
	xmlFreeDoc(cib);
	xmlFreeDoc(status);
	return health;
}

static void gives(struct health before, struct health after, enum event event, const char *what)
{
	same(event_find(&(struct notice){ .time = 1, .health = before }, &after, 2), event, what);
}

int main(void)
{
	struct health healthy = read_health(false, false), overdue = read_health(true, false);
	struct health other = read_health(false, true), both = read_health(true, true);

	gives(healthy, overdue, EVENT_PROBLEM, "a backup becomes overdue");
	gives(other, both, EVENT_FURTHER_PROBLEM, "... also while another problem lasts");
	gives(overdue, both, EVENT_FURTHER_PROBLEM,
		"another problem begins while a backup is overdue");
	gives(both, both, EVENT_NONE, "nothing is sent twice");
	gives(overdue, healthy, EVENT_RESOLVED, "the next backup resolves it");
	return done();
}
