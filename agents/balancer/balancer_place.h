/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * On which CPUs of this node a balancer's threads run, and which CPUs process the packets that its
 * network card receives. The threads' CPUs are in a configuration file that the agent writes and
 * HAProxy reads before all others: since version 2.7 it takes nbthread only before the first
 * section that is not global. An nbthread in the user's configuration then replaces that number. If
 * the two differ, a last file sets it again, which versions up to 2.6 take. HAProxy gets both files
 * at each start, even if they say nothing, because a reload reads the same files as the start did.
 */
#ifndef RELEVO_BALANCER_PLACE_H
#define RELEVO_BALANCER_PLACE_H

#include <net/if.h>
#include <sched.h>
#include <stdbool.h>
#include <stddef.h>

#include "balancer_process.h"
#include "base/deadline.h"
#include "cpu/cpu.h"

/*
 * Plans on which CPUs the threads of a balancer run, and which CPUs process received packets
 * (receive packet steering, see networking/scaling in the kernel's documentation). Both get cores
 * of their own behind the same last-level cache. Pure.
 */

#define BALANCER_THREADS 64

struct balancer_plan {
	cpu_set_t threads[BALANCER_THREADS]; /* the CPUs of each */
	int count;
	long given;         /* nbthread of the user's configuration, or 0 */
	cpu_set_t steering; /* CPUs for received packets, without those that handle interrupts */
};

/*
 * Chooses cores for `threads` (0: as many as fit on the first two NUMA nodes). It uses as few
 * caches as possible, with equally many threads behind each: first the cache of the cores that
 * handle the network card's interrupts, then others of the same NUMA node, then other nodes. At
 * most half of the cores behind a cache run threads, and as many process packets. 0, or -ENOSPC:
 * too few cores.
 */
int balancer_plan_auto(const struct cpu *cpus, int count, int threads, struct balancer_plan *ret);

/*
 * Puts the threads on the CPUs of a list, in its order and from its start again if there are more
 * threads (0: one for each CPU). 0; -ENODEV and in `ret_missing` the first CPU that this node lacks
 * or that is offline; -ENOSPC for too many threads.
 */
int balancer_plan_list(const struct cpu *cpus, int count, const int *list, int length, int threads,
	struct balancer_plan *ret, int *ret_missing);

/* Writes the plan as configuration of HAProxy: nbthread and cpu-map. 0, or -EMSGSIZE. */
int balancer_plan_format(const struct balancer_plan *plan, char *text, size_t size);

/* What the user's configuration says about threads. */
struct balancer_plan_given {
	bool mapped;  /* it has cpu-map */
	long threads; /* its nbthread, or 0 */
};

/* Reads one configuration file of HAProxy; call it for each of them. */
void balancer_plan_scan(const char *text, struct balancer_plan_given *given);

struct balancer_placement {
	const char *cpus; /* "auto", a list, or "" and "off" for none */
	const char *nic;  /* the link whose packets are steered; "": none */
	long threads;     /* 0: nbthread of the configuration, else as many as the plan chooses */
	const char *name; /* of the state that has the link's previous settings */
};

/*
 * The link that parameter 'nic' means: itself, or for an IP address the link in whose network that
 * is, in `name`; "" if this node has no such link.
 */
const char *balancer_place_find_link(
	const char *nic, const struct deadline *deadline, char name[IF_NAMESIZE]);

/*
 * Plans for the CPUs of this node; changes nothing. `ret->count` is 0 if nothing is to be placed:
 * by the parameters (`ret_reason` is then empty), or because there are too few cores for `auto`
 * (`ret_reason` says so). BALANCER_MISCONFIGURED if the configuration has a cpu-map of its own,
 * BALANCER_MISSING if a CPU or the link is not on this node.
 */
enum balancer_result balancer_place_plan(const struct balancer *balancer,
	const struct balancer_placement *placement, const struct deadline *deadline,
	struct balancer_plan *ret, char ret_reason[BALANCER_REASON_MAX]);

/* Describes a plan: "threads on 4/5/0/1, packets of 'eth0' on 2-3,7 (mask 8c)". */
void balancer_place_describe(const struct balancer_placement *placement,
	const struct balancer_plan *plan, char *text, size_t size);

/*
 * Sets receive packet steering of the link as planned; without steering in the plan (or with NULL)
 * restores the link's previous settings. 0 or -errno.
 */
int balancer_place_steer(
	const struct balancer_placement *placement, const struct balancer_plan *plan);

/*
 * Writes the configuration files for the plan's threads, if it has any. A HAProxy that an older
 * agent started reads only the last one, which then has everything. 0 or -errno.
 */
int balancer_place_write(const struct balancer *balancer, const struct balancer_plan *plan);

#endif
