/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Requests to the other host of a DRBD 8.4 resource, through ringd. The numbers of both enums are
 * sent between hosts, and never change.
 */
#ifndef RELEVO_REPLICA_REQUEST_H
#define RELEVO_REPLICA_REQUEST_H

#include "base/deadline.h"

enum replica_request {
	REQUEST_LOCATE,  /* can the peer be asked? The local ringd replies. */
	REQUEST_SYNCED,  /* both disks are UpToDate here; are they on the peer, too? */
	REQUEST_OUTDATE, /* this node is about to continue alone */
	REQUEST_YIELD,   /* the same from a primary that the peer has not confirmed as in sync */
	REQUEST_KINDS,
};

enum replica_reply {
	REPLY_NO_SERVICE, /* one of the hosts has no ringd, or one of an older release */
	REPLY_SILENT,     /* no answer yet: ask again */
	REPLY_ABSENT,     /* the peer is not a member, or this partition has no quorum */
	REPLY_EXCLUDED,   /* a majority of the nodes has formed a membership without the peer */
	REPLY_PRESENT,    /* to REQUEST_LOCATE */
	REPLY_YES,
	REPLY_NO,
	REPLY_KINDS,
};

/* `peer` is the host's name in DRBD's configuration. It takes a few seconds at most. */
enum replica_reply replica_request(enum replica_request request, const char *peer,
	const char *resource, const struct deadline *deadline);

#endif
