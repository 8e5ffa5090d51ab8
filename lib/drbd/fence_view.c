// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * fence_view: passes what the cluster knows of a lost peer from the helper to who asks: fields with
 * a blank between; an empty name is written as "-". The record is a state of its own for each
 * mirror.
 */
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/helper.h"
#include "base/state.h"
#include "cib/pacemaker.h"
#include "fence_view.h"

static const char *or_dash(const char *name)
{
	return *name ? name : "-";
}

static void remove_dash(char *name)
{
	if (strcmp(name, "-") == 0)
		*name = '\0';
}

void fence_view_format(const struct fence_view *view, char *text, size_t size)
{
	size_t used = (size_t)snprintf(text, size, "%s %s %s %s %d %d %d %d %d %d %lld %d",
		view->clone, view->constraint, or_dash(view->peer), or_dash(view->keepers),
		view->promoted, view->quorate, view->majority, view->stonith, view->state,
		view->ban, view->fenced, view->watchdog);

	if (*view->node && used < size)
		snprintf(text + used, size - used, " %s", view->node);
}

int fence_view_parse(struct fence_view *ret, const char *text)
{
	struct fence_view view = { 0 };
	int promoted, quorate, majority, stonith, state, ban, end = 0;

	_Static_assert(sizeof(view.keepers) == 4096, "the width in the format");

	if (sscanf(text, "%127s %391s %127s %4095s %1d %1d %1d %1d %1d %1d %18lld%n", view.clone,
		    view.constraint, view.peer, view.keepers, &promoted, &quorate, &majority,
		    &stonith, &state, &ban, &view.fenced, &end) != 11 ||
		(text[end] && text[end] != ' ') || state < 0 || state > PEER_BACK || ban < 0 ||
		ban > BAN_STRANGE)
		return -EPROTO;
	remove_dash(view.peer);
	remove_dash(view.keepers);
	view.promoted = promoted == 1;
	view.quorate = quorate == 1;
	view.majority = majority == 1;
	view.stonith = stonith == 1;
	view.state = (enum fence_peer)state;
	view.ban = (enum fence_ban)ban;
	view.watchdog = strncmp(text + end, " 1", 2) == 0;
	sscanf(text + end, "%*d %127s", view.node);
	*ret = view;
	return 0;
}

/* drbd_set_role(): not if every peer is connected, or known to have older data than this node. */
static bool is_asked(const struct drbd *drbd)
{
	bool alone = false, newer = drbd->disk < DRBD_UPTODATE;

	for (int i = 0; i < drbd->peers; i++) {
		const struct drbd_peer *peer = &drbd->peer[i];

		alone |= peer->connection != DRBD_CONNECTED;
		newer |= peer->connection != DRBD_CONNECTED && peer->disk > DRBD_OUTDATED;
	}
	return drbd->role != DRBD_PRIMARY && alone && newer;
}

/* What the cluster knows, if DRBD would call the handler. */
static bool look(const struct drbd *drbd, const char *resource, const char *guard,
	const struct deadline *deadline, struct fence_view *ret)
{
	const char *node = getenv("OCF_RESKEY_CRM_meta_on_node");
	char host[256] = "", left[16];
	const char *fields[] = { "look", resource, host, "", host, left,
		drbd->peers == 1 ? "1" : "", "", "", "", "", "", "", "1", NULL };
	struct answer answer;
	int ms = deadline_left(deadline);

	if (node)
		snprintf(host, sizeof(host), "%s", node);
	else
		gethostname(host, sizeof(host) - 1);
	snprintf(left, sizeof(left), "%d", ms > 0 ? ms : 1);
	return is_asked(drbd) && helper_ask("constraint", fields, guard, deadline, &answer) == 0 &&
	       fence_view_parse(ret, answer.text) == 0;
}

bool fence_shuts_out(const struct drbd *drbd, const char *resource, const char *guard,
	const struct deadline *deadline)
{
	struct fence_view view;

	return look(drbd, resource, guard, deadline, &view) && view.ban == BAN_US;
}

bool fence_is_undecided(const struct fence_view *view, bool answers)
{
	if (!*view->peer || view->ban == BAN_US || view->ban == BAN_STRANGE)
		return false;
	if (!view->quorate)
		return true;
	return view->state == PEER_MEMBER ? !answers
	       : view->state == PEER_LOST ? view->stonith
	       : view->state == PEER_BACK ? view->fenced == 0
					  : view->state == PEER_MOVING;
}

bool fence_would_wait(const struct drbd *drbd, const char *resource, const char *guard,
	const struct deadline *deadline)
{
	struct fence_view view;

	/* Of several peers the view names none. A disk that is not UpToDate is refused at once. */
	if (drbd->peers != 1 || drbd->disk < DRBD_UPTODATE ||
		!look(drbd, resource, guard, deadline, &view))
		return false;
	return fence_is_undecided(&view, true) ||
	       (fence_is_undecided(&view, false) && !fence_node_answers(view.peer, deadline));
}

bool fence_node_answers(const char *node, const struct deadline *deadline)
{
	const char *argv[] = { "crmadmin", "--status", node, NULL };
	struct pacemaker_call call = { .argv = argv };
	auto_free char *text = NULL;

	return pacemaker_run(&call, deadline, &text) == PACEMAKER_DONE &&
	       (strstr(text, ": ok") || strstr(text, "(ok)"));
}

static void name_notes(const char *resource, char name[DRBD_NAME_MAX + 16])
{
	snprintf(name, DRBD_NAME_MAX + 16, "unfenced-%.127s", resource);
}

static int load_notes(const char *resource, struct state *ret)
{
	char name[DRBD_NAME_MAX + 16];

	name_notes(resource, name);
	return state_load(ret, name);
}

bool fence_is_clear(const char *resource)
{
	struct state state;
	char value[8];

	return load_notes(resource, &state) == 0 &&
	       state_get(&state, "constraint", value, sizeof(value)) && strcmp(value, "none") == 0;
}

int fence_note_clear(const char *resource, bool clear)
{
	char name[DRBD_NAME_MAX + 16];
	struct state state;

	name_notes(resource, name);
	if (!clear)
		return state_remove(name);
	state_load(&state, name);
	state_set(&state, "constraint", "none");
	return state_save_changes(&state);
}
