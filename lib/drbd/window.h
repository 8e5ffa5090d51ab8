/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A window is the time in which both nodes may be primary of a guest's mirrors: the time of its
 * live migration. Each node keeps a journal of what must be restored afterwards, in the state
 * "window-INSTANCE", so that a window that a crash left open can be closed. The source sends the
 * same line of text to the target through ringd.
 */
#ifndef RELEVO_WINDOW_H
#define RELEVO_WINDOW_H

#include <errno.h>
#include <stdbool.h>
#include <stdint.h>

#include "base/deadline.h"
#include "drbd.h"
#include "dual_primary_fsm.h"
#include "mirror_tools.h"

#define WINDOW_MIRRORS  16
#define WINDOW_TEXT_MAX 2600 /* bytes of the longest such line, with its end */

/* The name of a journal is this and the instance. */
#define WINDOW_PREFIX "window-"

struct window {
	char instance[128]; /* of the agent domain */
	char peer[128];     /* the other node, as pacemaker and ringd call it */
	char config[256];   /* path of DRBD's configuration */
	bool target;        /* the guest migrates to this node */
	bool here;          /* the guest was seen running here; not in the journal */
	int count;
	struct {
		char resource[DRBD_NAME_MAX];
		char protocol;   /* 'A', 'B' or 'C': to be restored */
		char congestion; /* as in struct drbd_policy: this node's; not in the line */
	} mirrors[WINDOW_MIRRORS];
};

/*
 * Writes a window as a line of text, and reads one. 0; -EMSGSIZE if it is too long; -EINVAL if a
 * name or path cannot be in such a line; -EBADMSG if the line is not a window.
 */
int window_format(const struct window *window, char text[WINDOW_TEXT_MAX]);
int window_parse(struct window *ret, const char *text);

/*
 * Reads the journal of an instance. 0; -ENOENT if there is none; -EBUSY if the migration is still
 * under way, because its process lives or its time (`ret_left` ms) is not over; or another -errno.
 * `ret` is filled for 0 and -EBUSY.
 */
int window_load(struct window *ret, const char *instance, long *ret_left);

/*
 * Writes the journal. The migration counts as under way while this process lives or, on a target,
 * for `ms`. 0 or -errno.
 */
int window_save(const struct window *window, long ms);

/*
 * True if a guest that has this mirror is migrating to this node, from `peer`, as pacemaker calls
 * it; NULL: from any.
 */
bool window_is_coming(const char *resource, const char *peer);

/*
 * The same for one that leaves this node. Until this end is closed it may have arrived, and this
 * node must not go on with the mirror alone.
 */
bool window_is_leaving(const char *resource, const char *peer);

/* Removes the journal. 0 or -errno. */
int window_forget(const struct window *window);

struct window_work {
	struct dual_primary_fsm fsm; /* the caller sets the job */
	struct window window;        /* its `here` counts for an older one, too */
	const char *guard;           /* as in child.h */
	long ms;   /* DUAL_PRIMARY_JOB_RECEIVE: for so long nobody else closes it */
	bool gone; /* after DUAL_PRIMARY_MIGRATE: the guest has left this node */

	struct window old; /* what an earlier process has opened */
	long left;         /* of its time, in ms */
	char why[512];     /* why the work failed */
	char there[512];   /* why the other end is not closed yet, or empty */
};

/*
 * Does the work up to its end, or until DUAL_PRIMARY_MIGRATE: then both ends are open, and the
 * caller moves the guest and calls again. 0; 1 if an older window was closed; or -errno and `why`.
 * A window is opened for all of its mirrors or for none. -EBUSY: until the deadline both ends are
 * primary and something holds this one open, or a target is held open, perhaps not by the guest,
 * and has lost its peer.
 */
int window_run(struct window_work *work, const struct deadline *deadline);

/* The same for the jobs SETTLE and SWEEP, which need only the name of the instance. */
int window_settle(struct window_work *work, const char *instance, const struct deadline *deadline);

/* Watches whether mirrors stay connected to the other end, while a guest on them migrates. */
struct mirror_watch {
	int count;
	char names[WINDOW_MIRRORS][DRBD_NAME_MAX];
	struct mirror mirrors[WINDOW_MIRRORS];
};

/* `names`: DRBD resources with blanks between; it may be empty. */
void mirror_watch_begin(struct mirror_watch *ret, const char *names);

/*
 * The first mirror that is not connected to the other end or whose I/O is suspended, or NULL. A
 * mirror whose state cannot be read is passed over. With a module 8.4 only the first look needs a
 * child.
 */
const char *mirror_watch_look(struct mirror_watch *watch, const struct deadline *deadline);

#endif
