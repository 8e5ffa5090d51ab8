/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A mirror is a DRBD resource on this node. Its state is read from /proc/drbd (a module 8.4) or by
 * drbdsetup, and changed by drbdsetup and drbdadm, each a child with a deadline. Functions return
 * -errno when they fail, and `why` then says what went wrong; -ETIMEDOUT also means that a tool
 * hangs.
 */
#ifndef RELEVO_MIRROR_TOOLS_H
#define RELEVO_MIRROR_TOOLS_H

#include "base/deadline.h"
#include "drbd.h"

/*
 * One call of DRBD's tools may take this long before it counts as hung, in ms: each function below
 * sees to that itself. Only to bring a mirror up or down and to make it primary have all the time
 * of the caller's deadline, as DRBD waits for others then.
 */
#define MIRROR_TOOL_TIMEOUT 10000

struct mirror {
	/* Set by the caller. */
	const char *resource;
	const char *config;              /* path of DRBD's configuration */
	const char *guard;               /* as in child.h */
	int minors[DRBD_VOLUMES], count; /* of its volumes, if an earlier call found them; else 0 */
	int devices; /* that a module 8.4 had then, of all mirrors; 0: not known */
	/* In ms. It replaces MIRROR_TOOL_TIMEOUT if it is longer. */
	long tool_timeout;

	unsigned version; /* of DRBD's module; 0: it is not loaded */
	struct drbd drbd; /* its state when it was last read */
	/* As in struct drbd_policy, after mirror_read_policy(). */
	bool dont_care, quorum, two_primaries;
	char protocol, congestion;
	bool pending;     /* a promotion was not waited for to its end: DRBD may go on with it */
	char why[320];    /* why the last call failed */
	const char *hint; /* after drbdadm failed: what the operator can do, or NULL */
};

/*
 * Reads the mirror's state from the kernel into `drbd`. 1, 0 if it is not up, or -errno. With a
 * module 8.4 and known minors this needs no child, unless it is to be found `by_name`.
 */
int mirror_look(struct mirror *mirror, bool by_name, const struct deadline *deadline);

/* How many UpToDate volumes of all resources are primary here, as drbdsetup says; or -errno. */
int mirror_count_primaries(struct mirror *mirror, const struct deadline *deadline);

/*
 * Reads `dont_care`, `quorum`, `two_primaries`, `protocol` and `congestion` from the kernel; the
 * last three for the connection with `peer` alone, if that is not NULL. 0 or -errno.
 */
int mirror_read_policy(
	struct mirror *mirror, const struct drbd_peer *peer, const struct deadline *deadline);

/* True if the module is of DRBD 9 or newer, once `version` was read. */
static inline bool mirror_is_9(const struct mirror *mirror)
{
	return mirror->version >> 16 >= 9;
}

/* Reads `version`. 0 or -errno. */
int mirror_read_version(struct mirror *mirror);

/* The same, and loads DRBD's module before if that is needed. */
int mirror_load_module(struct mirror *mirror, const struct deadline *deadline);

/*
 * drbdadm adjust: brings the mirror up as it is configured. 0 or -errno; -ENOENT: the configuration
 * or the disk of this node is missing or unusable.
 */
int mirror_adjust(struct mirror *mirror, const struct deadline *deadline);

/*
 * Brings up the disks of a mirror that is not up, and no connection. `version` must have been read.
 * As mirror_adjust().
 */
int mirror_attach(struct mirror *mirror, const struct deadline *deadline);

/* drbdadm outdate: marks this node's data as Outdated, also of a mirror that is not up. */
int mirror_outdate(struct mirror *mirror, const struct deadline *deadline);

/* The same without DRBD's configuration, for the disks that were last read as better. */
int mirror_outdate_volumes(struct mirror *mirror, const struct deadline *deadline);

/* Ends all I/O that DRBD 8.4 has suspended, by the state that was last read. It may disconnect. */
int mirror_abandon_io(struct mirror *mirror, const struct deadline *deadline);

/* drbdadm disconnect: leaves the resource StandAlone. */
int mirror_disconnect(struct mirror *mirror, const struct deadline *deadline);

/*
 * drbdadm connect: connects it to this peer, or with NULL to all, and changes nothing else. As
 * mirror_adjust().
 */
int mirror_connect(
	struct mirror *mirror, const struct drbd_peer *peer, const struct deadline *deadline);

/*
 * drbdadm dump: what is configured, for the caller to free. 0, or as mirror_adjust() and no text.
 */
int mirror_dump(struct mirror *mirror, const struct deadline *deadline, char **ret_text);

/*
 * Finds the peer's name in the output of "drbdadm dump": the one host beside `self`. False if there
 * is none, or more than one. DRBD 9 names its peers; with 8.4 only the configuration does. Pure.
 */
bool mirror_other_host(const char *dump, const char *self, char name[DRBD_NAME_MAX]);

/* The same from this host's configuration. */
bool mirror_read_peer_name(
	struct mirror *mirror, const struct deadline *deadline, char ret[DRBD_NAME_MAX]);

/*
 * drbdadm net-options: sets the protocol, on-congestion by its first letter (0: as it is), and
 * whether two primaries are allowed, for the connection with this peer alone. All at once, as DRBD
 * refuses pull-ahead and disconnect unless the protocol is A. 0 or -errno.
 */
int mirror_set_net(struct mirror *mirror, const struct drbd_peer *peer, char protocol,
	char congestion, bool two_primaries, const struct deadline *deadline);

/* drbdadm unfence-peer: has DRBD's handler called, with `arguments` in its environment. */
int mirror_unfence(struct mirror *mirror, const char *arguments, const struct deadline *deadline);

/*
 * drbdsetup primary, secondary and down: one try each, without force. 0 or -errno; -ENODATA: no
 * UpToDate data can be reached; -EBUSY: a device is held open; -EAGAIN: DRBD refuses for another
 * reason, which may pass (a peer is primary).
 */
int mirror_primary(struct mirror *mirror, const struct deadline *deadline);
int mirror_secondary(struct mirror *mirror, const struct deadline *deadline);
int mirror_down(struct mirror *mirror, const struct deadline *deadline);

/* 0 if each volume has its device node /dev/drbdN; else -errno. */
int mirror_check_devices(struct mirror *mirror);

/* Names what holds one of its devices open, as opener_name() does. */
void mirror_opener(const struct mirror *mirror, char *text, size_t size);

/* Whether something has one of its devices open, as far as it can be known. */
bool mirror_is_open(const struct mirror *mirror);

#endif
