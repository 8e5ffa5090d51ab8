/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The table holds every known host with the guests that it announced. */
#ifndef RELEVO_RING_TABLE_H
#define RELEVO_RING_TABLE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "ring/ring_ask.h"
#include "ring_message.h"

struct ring_host {
	uint32_t id; /* corosync's node ID */
	char name[RING_NAME_MAX];
	bool member;            /* it is in the group */
	bool announced;         /* all its guests, as they are or were when it left */
	bool serves_replicas;   /* its last ringd has announced RING_SERVES_REPLICAS */
	long long joined;       /* when it last joined the group, s of the clock; 0: never seen */
	long long lost;         /* when it left the group, or then its node the cluster, s */
	long long lost_instant; /* the same as an instant */
	bool clean;             /* a lost host left the group in order, then its node went down */
	uint64_t life;          /* of its ringd: changes with each start */
	uint64_t sequence;      /* of its last message */
	struct ring_guest *guests; /* by UUID */
	size_t count, room;
};

#define RING_GONE 256 /* guests that are remembered after they have gone */

struct ring_table {
	struct ring_host hosts[RING_HOSTS];
	int count;
	struct ring_guest gone[RING_GONE]; /* guests that no host has any more */
	int next_gone;                     /* the place of the next one */
};

/* The host with this ID, or NULL. With `make` it is added if there is room. */
struct ring_host *ring_host_find(struct ring_table *table, uint32_t id, bool make);

/*
 * Until when a host certainly lived, s of the clock: it joined then, or corosync missed it a while
 * after that. An earlier fencing is not the one that ended it.
 */
long long ring_host_lived(const struct ring_host *host);

/* Removes a host and its guests. */
void ring_host_forget(struct ring_table *table, struct ring_host *host);

/* The guest with this UUID on a host, or NULL. */
struct ring_guest *ring_host_guest(const struct ring_host *host, const uint8_t *uuid);

/*
 * Saves the state of a guest that a host has announced. An absent guest is removed, but remembered
 * for a while: a transient guest that has ended counts as off, an unknown one does not. 1 if that
 * changed the table, 0 if not, or -ENOMEM.
 */
int ring_host_set_guest(
	struct ring_table *table, struct ring_host *host, const struct ring_guest *guest);

/* Marks all guests of a host, and removes those that it has not announced again after that. */
void ring_host_mark_stale(struct ring_host *host);
void ring_host_drop_stale(struct ring_table *table, struct ring_host *host);

/* True for a message that is not a repetition, and notes it. A new life begins with a HELLO. */
bool ring_host_is_new(struct ring_host *host, const struct ring_message *message);

/*
 * Finds the UUID of a guest by its name or UUID. 0; -ENOENT if no host has announced such a guest;
 * -ENOTUNIQ if two guests have the name.
 */
int ring_table_resolve(
	const struct ring_table *table, const char *name, uint8_t uuid[RING_UUID_SIZE]);

/* True if any host has announced this guest, even if it has gone since. */
bool ring_table_knows(const struct ring_table *table, const uint8_t *uuid);

/* The name of a guest, or its UUID, written to `text`, if the name is not known. */
const char *ring_table_name(
	const struct ring_table *table, const uint8_t *uuid, char text[RING_UUID_TEXT]);

/*
 * Calls `each` once for every guest, with the host that shows its state best: one where it is on,
 * else where it is being migrated, else the first one. A lost host is the last choice among those
 * with the same state.
 */
void ring_table_list(const struct ring_table *table,
	void (*each)(const struct ring_host *host, const struct ring_guest *guest, void *data),
	void *data);

#endif
