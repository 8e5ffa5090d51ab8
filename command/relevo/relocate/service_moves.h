/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Tracks where each service runs during a relocation, and where the scheduler would move it. A
 * service is a primitive, a clone, or the promoted role of a clone. Places are in the arena.
 */
#ifndef RELEVO_SERVICE_MOVES_H
#define RELEVO_SERVICE_MOVES_H

#include "base/log.h"
#include "cli/common.h"

enum move_kind { MOVE_PRIMITIVE, MOVE_CLONE, MOVE_PROMOTED };

/* What the cluster will do to a service. */
enum move_change { MOVE_NONE, MOVE_LIVE, MOVE_RESTART, MOVE_STOP, MOVE_PARTLY };

/* The time that a service spent in one place. It ends when the next stay begins. */
struct service_stay {
	long long since;   /* ms of CLOCK_MONOTONIC */
	const char *place; /* its nodes, "a" or "a b"; "" if it is stopped */
};

struct service_move {
	const xmlNode *element; /* in `document`, which also owns `id` and `top` */
	const char *id;
	const char *top; /* its group, or else its own id: what constraints refer to */
	enum move_kind kind;
	const char *home; /* where it ran before the relocation */
	enum move_change change;
	const char *to;       /* "" if it does not start elsewhere */
	bool left;            /* it was seen elsewhere, or stopped, since the relocation began */
	bool is_kept_stopped; /* the administrator has stopped it, or an earlier member of its group
			       */
	bool may_stay;        /* its failback is cancelled */
	struct service_stay *stays;
	int stay_count;
};

struct service_moves {
	struct service_move *each;
	int count;
	xmlDoc *document;
};

/*
 * Lists all services except fence devices and the connections of guest nodes, with their present
 * nodes. The arena owns the list, and from now on the reply.
 */
void service_moves_begin(xmlDoc *reply, struct service_moves *ret);

/* Records what would happen to each service, from the scheduler's reply for a modified CIB. */
void service_moves_predict(struct service_moves *services, const xmlDoc *reply);

/* Begins with the scheduler's reply to a CIB (NULL: the live one). 0, or -errno and `why`. */
int service_moves_ask(xmlDoc *cib, struct service_moves *ret, char why[REASON_MAX]);

/* The same, and records what that reply would do to each service. */
int service_moves_forecast(xmlDoc *cib, struct service_moves *ret, char why[REASON_MAX]);

/* Records where each service runs. A change is dated `when`, in ms of CLOCK_MONOTONIC. */
void service_moves_update(struct service_moves *services, const xmlDoc *reply, long long when);

/* True if an action's resource is the service, or one of its clone instances, such as "r1:0". */
bool move_is_named_by(const struct service_move *service, const char *name);

/* Where the service was last seen. */
const char *move_current_place(const struct service_move *service);

/* True if the service was last seen running nowhere, although nobody has stopped it. */
bool move_is_down(const struct service_move *service);

/* True if the service is to move or stop, and has not done so yet. */
bool move_is_pending(const struct service_move *service);

/* The first node other than `home` on which the service was seen running, or NULL. */
const char *move_first_destination(const struct service_move *service);

/* True if the service is where it was before the relocation. */
bool move_is_home(const struct service_move *service);

/* True if the service moves or stops. A clone that only loses an instance does not. */
bool move_leaves(const struct service_move *service);

/* True if any service moves or stops. */
bool service_moves_any_leaves(const struct service_moves *services);

/* Prints what will happen to a service, if anything. */
void move_describe(const struct service_move *service, FILE *to);

#endif
