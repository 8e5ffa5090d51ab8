/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What the cluster knows when DRBD wants a peer fenced: the clone of the mirror, the constraint
 * that a fence-peer handler has placed, and what became of the peer's node. The helper `constraint`
 * reads it from the CIB and passes it to the handler as a line of text.
 */
#ifndef RELEVO_FENCE_VIEW_H
#define RELEVO_FENCE_VIEW_H

#include <stdbool.h>
#include <stddef.h>

#include "base/deadline.h"
#include "base/host_name.h"
#include "drbd.h"

/* Bytes of a list of hosts, with a separator between them. */
#define FENCE_HOSTS_MAX (CLUSTER_HOSTS_MAX * DRBD_NAME_MAX)

/* The state of the peer's node in the CIB. */
enum fence_peer {
	PEER_MEMBER, /* in the cluster */
	PEER_DOWN,   /* off or stopped: it was shut down or fenced */
	PEER_MOVING, /* in the ring, but still joining or leaving the cluster */
	PEER_LOST,   /* has left the ring, and may still run */
	PEER_ABROAD, /* no node of this cluster, such as a mirror's third site */
	PEER_BACK,   /* was shut down or fenced, and is in the ring again, but has not joined yet */
};

/*
 * Whom the constraint of the handlers keeps from being promoted. There is one for a mirror, which
 * lets some nodes through: each lost peer is taken out, and let in when it is UpToDate again.
 */
enum fence_ban {
	BAN_NONE,    /* nobody: there is no constraint */
	BAN_PEER,    /* the peer, not this node */
	BAN_OTHER,   /* a third node, neither the peer nor this node */
	BAN_US,      /* this node: a peer has gone on without it */
	BAN_STRANGE, /* not known: no handler wrote the constraint of this name */
};

/* Nodes are called by pacemaker's names here, which may differ from DRBD's, the hosts' names. */
struct fence_view {
	char clone[DRBD_NAME_MAX];              /* id of the mirror's clone */
	char constraint[3 * DRBD_NAME_MAX + 8]; /* id that the constraint has or is to have */
	char peer[DRBD_NAME_MAX];      /* "" if DRBD does not name it and there are several nodes */
	char keepers[FENCE_HOSTS_MAX]; /* "a,c": who the constraint lets be promoted */
	bool promoted;                 /* this CIB calls the role Promoted, not Master */
	bool quorate;
	bool majority; /* more than half of the nodes are here, whatever else gives a quorum */
	bool stonith;  /* the cluster fences nodes */
	enum fence_peer state;
	enum fence_ban ban;
	long long fenced; /* when the peer was last fenced, in seconds of time(2); 0: never */
	bool watchdog;    /* the cluster waits for the peer's watchdog if no device can fence it */
	char node[DRBD_NAME_MAX]; /* this node, if the request did not name it */
};

/*
 * The view as one line, and back. 0 or -EPROTO. What a later version adds comes last: a handler
 * that has waited since before an upgrade asks the new helper, and reads what it knows.
 */
void fence_view_format(const struct fence_view *view, char *text, size_t size);
int fence_view_parse(struct fence_view *ret, const char *text);

/*
 * True if the handler will refuse a promotion here, as a peer has gone on without this node. That
 * is what the cluster's configuration says, by the helper `constraint`. False if it does not tell,
 * or if DRBD will not call the handler.
 */
bool fence_shuts_out(const struct drbd *drbd, const char *resource, const char *guard,
	const struct deadline *deadline);

/*
 * True if a promotion here would have to wait in the handler: the peer is not fenced yet, is
 * joining the cluster, or does not answer. DRBD is locked then. False if that is not known.
 */
bool fence_would_wait(const struct drbd *drbd, const char *resource, const char *guard,
	const struct deadline *deadline);

/* The same for what the cluster knows. `answers`: the controller of a peer that is a member. Pure.
 */
bool fence_is_undecided(const struct fence_view *view, bool answers);

/* True if the controller of this node answers, by crmadmin, which takes a whole CPU for it. */
bool fence_node_answers(const char *node, const struct deadline *deadline);

/*
 * Whether it is on record that this node has no constraint of its own against a peer of this
 * mirror. The handler takes that back before it places one, and notes it when it has removed or not
 * found any, both under its lock. After a reboot nobody knows.
 */
bool fence_is_clear(const char *resource);
int fence_note_clear(const char *resource, bool clear); /* 0 or -errno */

/*
 * For the helper, by libxml2 and pure: how a view is read from the CIB of pacemaker 2.0, 2.1 or 3
 * (schemas pacemaker-1.2 to 4), and the constraint written.
 */

#define FENCE_CIB_MAX (64 * 1024 * 1024)

/* What to look for. A text that is not given is "". */
struct fence_question {
	const char *resource;
	const char
		*node; /* this node, by pacemaker's name, or by the host's if that is not known */
	const char *peer;      /* by DRBD's name; "": the other node of a cluster of two */
	const char *allowed;   /* DRBD's names of the nodes that may be promoted, this one first */
	const char *others;    /* DRBD's names of all peers but this one */
	bool client;           /* the peer has no disk, and need not be in the cluster */
	bool one_peer;         /* DRBD mirrors to no other node */
	const char *clone;     /* id of the clone; "": the one that mirrors the resource */
	const char *prefix;    /* begins the constraint's id; "": as crm-fence-peer.9.sh has it */
	const char *attribute; /* node attribute by which the constraint lets nodes through */
};

/* What only the helper needs to know, to change the constraint. */
struct fence_names {
	char node[DRBD_NAME_MAX]; /* this node */
	char attribute[DRBD_NAME_MAX];
	char node_value[DRBD_NAME_MAX], peer_value[DRBD_NAME_MAX]; /* of that attribute, or "" */
	char allowed[2 * FENCE_HOSTS_MAX]; /* NAME or ATTRIBUTE=VALUE, with blanks between */
	char shut_out[FENCE_HOSTS_MAX]; /* those of them that the constraint does not let through */
	char rule[4 * DRBD_NAME_MAX];   /* the id of its rule */
};

enum fence_found {
	FOUND_ALL,
	FOUND_NO_CIB,      /* the text is not a CIB */
	FOUND_NO_CLONE,    /* no clone mirrors the resource */
	FOUND_TWO_CLONES,  /* two clones do */
	FOUND_PLAIN_CLONE, /* it is not promotable, and its mirror does not have role_by=consumer */
	FOUND_BAD_ID,      /* the clone's id cannot be used in XPath */
	FOUND_NO_THIS_NODE, /* the cluster has no node of this node's name */
	FOUND_NO_PEER,      /* nor of the peer's, and one of another name may be it */
};

/*
 * Reads all of a view but `fenced`. Unless all is found `ret_why` says what is not, and the other
 * two are left alone.
 */
enum fence_found fence_view_read(const char *text, size_t size,
	const struct fence_question *question, struct fence_view *ret,
	struct fence_names *ret_names, const char **ret_why);

/*
 * The constraint that the view names, as XML: it lets the nodes `allowed` alone be promoted. The
 * caller frees the text; NULL if there is no memory.
 */
char *fence_constraint_write(const struct fence_view *view, const struct fence_names *names);

/* The addition to its rule that lets those in, too, who are shut out. The same. */
char *fence_addition_write(const struct fence_view *view, const struct fence_names *names);

/* An addition to a new rule that only spells out a default. The same. */
char *fence_seal_write(const struct fence_view *view);

/*
 * Reads in what "stonith_admin --history NODE --output-as=xml" prints when `target` was last turned
 * off or rebooted with success, in seconds of time(2). 0: never, or it cannot be understood.
 */
long long fence_history_read(const char *text, size_t size, const char *target);

#endif
