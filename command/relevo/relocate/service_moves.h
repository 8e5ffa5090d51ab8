/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Tracks where each service runs during a relocation, and where the scheduler would move it. A
 * service is a primitive, a clone, or the promoted role of a clone.
 */
#ifndef RELEVO_SERVICE_MOVES_H
#define RELEVO_SERVICE_MOVES_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdio.h>

#define PLACE_MAX 128
#define STAYS_MAX 24

enum move_kind { MOVE_PRIMITIVE, MOVE_CLONE, MOVE_PROMOTED };

/* What the cluster will do to a service. */
enum move_change { MOVE_NONE, MOVE_LIVE, MOVE_RESTART, MOVE_STOP, MOVE_PARTLY };

/* A stay is how long a service was in one place. It ends where the next one begins. */
struct service_stay {
	long long since;       /* ms of CLOCK_MONOTONIC */
	char place[PLACE_MAX]; /* its nodes, as "a" or "a b"; "": none */
};

struct service_move {
	const xmlNode *element; /* in the document of the begin, which has the texts, too */
	const char *id;
	const char *top; /* whose location is also its own: its group, or itself */
	enum move_kind kind;
	char home[PLACE_MAX]; /* where it was before */
	enum move_change change;
	char to[PLACE_MAX];
	bool left; /* was seen elsewhere, or nowhere, since it was to go */
	struct service_stay stays[STAYS_MAX];
	int stay_count;
};

struct service_moves {
	struct service_move *each;
	int count;
	xmlDoc *document;
};

/* All services but the fence devices, where they are now. Takes the document. */
void service_moves_begin(xmlDoc *view, struct service_moves *ret);
void service_moves_free(struct service_moves *services);

/* Notes what the view of an assumed configuration says that happens to each. */
void service_moves_predict(struct service_moves *services, const xmlDoc *view);

/* Notes where each is. Who has changed its place did so about `then`, in ms of CLOCK_MONOTONIC. */
void service_moves_update(struct service_moves *services, const xmlDoc *view, long long then);

/* Where it was seen last. */
const char *move_current_place(const struct service_move *service);

/* True if it was to go elsewhere, or to stop, and has not yet. */
bool move_is_pending(const struct service_move *service);

/* The first other node than its home where it was seen to run; NULL: there was none. */
const char *move_first_destination(const struct service_move *service);

/* True if it is where it was at the begin. */
bool move_is_home(const struct service_move *service);

/* True if it moves or stops; a clone that only loses an instance does not. */
bool move_leaves(const struct service_move *service);

/* True if one of them does. */
bool service_moves_any_leaves(const struct service_moves *services);

/* Tells what will happen to a service, if anything will. */
void move_describe(const struct service_move *service, FILE *to);

#endif
