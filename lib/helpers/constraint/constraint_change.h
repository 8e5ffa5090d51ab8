/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The requests of the helper `constraint`, and the changes of the CIB that they ask for. */
#ifndef RELEVO_CONSTRAINT_CHANGE_H
#define RELEVO_CONSTRAINT_CHANGE_H

#include <stdbool.h>

#include "base/deadline.h"
#include "drbd/fence_view.h"

enum constraint_verb {
	CONSTRAINT_LOOK,
	CONSTRAINT_PLACE,
	CONSTRAINT_REPLACE,
	CONSTRAINT_ADMIT,
	CONSTRAINT_REMOVE,
};

#define CONSTRAINT_WHY_MAX 512

struct constraint_request {
	struct fence_question question;
	struct fence_view view;
	long ms; /* that its sender waits */
	enum constraint_verb verb;
	int error;        /* -errno once the request has failed */
	int change_error; /* -errno of cibadmin; it counts only if the CIB is not as wanted */
	bool is_alone;    /* it does not join a batch */
	bool tidies;      /* a look that also deletes what an older release has left */
	bool asks_name;   /* the sender does not know this node's name in the cluster */
	char host[DRBD_NAME_MAX]; /* its name by uname(2) */
	char why[CONSTRAINT_WHY_MAX];
	struct fence_names names;
};

void constraint_fail(struct constraint_request *request, int error, const char *why);

/* True from the peer's shutdown or fencing until it has joined again. */
static inline bool constraint_is_peer_down(const struct fence_view *view)
{
	return view->state == PEER_DOWN || view->state == PEER_BACK;
}

/* Makes the change that the request asks for, according to its view. */
void constraint_change(struct constraint_request *request, const struct deadline *deadline);

/* After the view was read again: 0 if the CIB is as the request wants it, or -errno. Pure. */
int constraint_check_result(const struct constraint_request *request);

#endif
