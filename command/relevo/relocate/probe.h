/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Probes service addresses continuously from a child process, and records their downtime. It needs
 * no privileges: it opens TCP connections, and requests a page where the service speaks HTTP.
 */
#ifndef RELEVO_PROBE_H
#define RELEVO_PROBE_H

#include <sys/types.h>

#include "cli/common.h"
#include "net/prefix.h"

#define PROBE_OUTAGES 1024 /* of a target; see probe_find_overflow() */

/* Shorter gaps are not recorded, because a busy host causes them too. */
#define PROBE_OUTAGE_MIN_MS 100

/* The time between two successful answers, in ms of CLOCK_MONOTONIC. */
struct probe_outage {
	long long from, to;
};

struct probe_target {
	const char *name; /* for display, "192.0.2.100:80" */
	struct prefix address;
	int port;  /* 0: unknown, and a refused connection counts as an answer */
	bool http; /* an answer is an HTTP response with a status below 500 */

	long long answered; /* the last answer, or the end of the pause after it; 0: never */
	long took;          /* the duration of the last answer, in ms */
	int error;          /* an HTTP status of 500 or more since the last answer, or 0 */
	struct probe_outage silences[PROBE_OUTAGES];
	int count;
	bool overflowed;
};

/* A zeroed probe has no targets. */
struct probe {
	struct probe_target *targets; /* shared with the child process, once that runs */
	int count;
	pid_t pid;
};

/* Detects which targets speak HTTP. Sets `answered` to 0 for those that do not answer at all. */
void probe_try_targets(struct probe *probe);

/* Starts the child process. Returns 0 or -errno: -EMFILE if it may not open enough sockets. */
int probe_start(struct probe *probe);
void probe_stop(struct probe *probe);

/* True if all targets that ever answered have now answered for a second without an outage. */
bool probe_is_steady(const struct probe *probe);

/* True if a target has answered before, but does not answer now. */
bool probe_is_down(const struct probe_target *target);

/* The target's downtime between two times, in ms, including an outage that has not ended. */
long probe_downtime(const struct probe_target *target, long long from, long long to);

/* The number of outages, including one that has not ended. */
int probe_count_outages(const struct probe_target *target, long long now);

/* A target that has had more outages than can be recorded, or NULL. */
const struct probe_target *probe_find_overflow(const struct probe *probe);

/* The longest outage, in ms. */
long probe_longest_outage(const struct probe_target *target, long long now);

/*
 * Adds the addresses of all IP address resources. With `port` 0, uses the port of a service of
 * relevo serve, or of a load balancer whose configuration this node has, and otherwise no port.
 */
void probe_add_resources(const xmlDoc *cib, long port, struct probe *probe);

/*
 * Adds a list such as "192.0.2.150:80 [2001:db8::1]:443,192.0.2.7". Returns NULL, or the invalid
 * word.
 */
const char *probe_add_list(const char *list, struct probe *probe);

#endif
