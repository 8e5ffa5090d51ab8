/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Probes service addresses continuously from a child process, and records their downtime. It needs
 * no privileges: it opens TCP connections, and requests a page where the service speaks HTTP.
 */
#ifndef RELEVO_PROBE_H
#define RELEVO_PROBE_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <sys/types.h>

#include "net/prefix.h"

#define PROBE_TARGETS 16
#define PROBE_OUTAGES 1024

/* Shorter ones are not noted: a busy host is as silent. */
#define PROBE_OUTAGE_MIN_MS 100

/* Between two good answers; ms of CLOCK_MONOTONIC. */
struct probe_outage {
	long long from, to;
};

struct probe_target {
	char name[80]; /* as it is shown, "192.0.2.100:80" */
	struct prefix address;
	int port;  /* 0: none is known, and a refused connection is an answer, too */
	bool http; /* an answer is a page whose status is below 500 */

	long long answered; /* the last time, or when its rest ends; 0: never */
	long took;          /* ms, for its last answer */
	int error;          /* the status from 500 on that it has sent since, or 0 */
	struct probe_outage silences[PROBE_OUTAGES];
	int count;
};

struct probe {
	struct probe_target *targets; /* shared with its process */
	int count;
	pid_t pid;
};

/* Room for the targets, before it starts. 0 or -errno. */
int probe_open(struct probe *client);

/* Finds out which targets speak HTTP, and which answer at all: `answered` is 0 of the others. */
void probe_try_targets(struct probe *client);

/* Begins to ask. 0 or -errno. */
int probe_start(struct probe *client);
void probe_stop(struct probe *client);

/* True if all targets that had answered before have done so for a second without a pause. */
bool probe_is_steady(const struct probe *client);

/* True if a target had answered before, and does not now. */
bool probe_is_down(const struct probe_target *target);

/* How long it was silent between two instants, in ms; the last silence may go on. */
long probe_downtime(const struct probe_target *target, long long from, long long to);

/* How many silences it has had; the last one may go on. */
int probe_count_outages(const struct probe_target *target, long long now);

/* The longest of all its silences, in ms. */
long probe_longest_outage(const struct probe_target *target, long long now);

/*
 * Adds the addresses of all resources that are one. `port` is what is asked there; 0: the port of a
 * balancer of the cluster, if this node has its configuration, else none.
 */
void probe_add_resources(const xmlDoc *cib, long port, struct probe *client);

/*
 * Adds a list such as "192.0.2.150:80 [2001:db8::1]:443,192.0.2.7". 0, or -errno and in `ret_bad`
 * the word that is wrong.
 */
int probe_add_list(const char *list, struct probe *client, char ret_bad[80]);

#endif
