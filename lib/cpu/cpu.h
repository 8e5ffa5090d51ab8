/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The CPUs of a host, by the kernel's numbers: a CPU is one thread of a core. Cores share a
 * last-level cache and the memory of a NUMA node. cpu_plan() gives workers, such as the vCPUs of a
 * guest, CPUs of their own. All but the functions for interrupts is pure.
 */
#ifndef RELEVO_CPU_H
#define RELEVO_CPU_H

#include <sched.h>
#include <stdbool.h>
#include <stddef.h>

/* CPU numbers are below this, which is the size of a cpu_set_t. */
#define CPU_MAX 1024

struct cpu {
	int id, core, cache, node; /* each core, cache and node has its own number */
	bool online;
	bool interrupted; /* it handles interrupts of a network card */
	bool taken;       /* reserved for another guest */
};

/*
 * Parses the answer of the helper topology: "ID:CORE:CACHE:NODE" for each CPU, with blanks between
 * them; "i" follows if it is interrupted, "x" if it is offline. Their count, at least 1, or
 * -EINVAL.
 */
int cpu_parse(const char *text, struct cpu ret[CPU_MAX]);

/* Writes such an answer. 0, or -EMSGSIZE if it does not fit. */
int cpu_format(const struct cpu *cpus, int count, char *text, size_t size);

/*
 * Parses a list such as "2-5,8" and keeps its order. The count, or -EINVAL and the reason, which
 * begins with a verb: "names a CPU twice".
 */
int cpu_list_parse(const char *text, int ret[CPU_MAX], const char **ret_reason);

/* Parses such a list as a set. 0 or -EINVAL. */
int cpu_set_parse(const char *text, cpu_set_t *ret);

/* Writes a set as the shortest such list, "" if it is empty. 0, or -EMSGSIZE. */
int cpu_set_format(const cpu_set_t *set, char *text, size_t size);

/* Writes a set as hexadecimal mask, as in /sys: "8c", "1,00000000". 0, or -EMSGSIZE. */
int cpu_mask_format(const cpu_set_t *set, char *text, size_t size);

/* True if the set has all CPUs that are online. */
bool cpu_is_everywhere(const struct cpu *cpus, int count, const cpu_set_t *set);

/*
 * Gives each of `workers` CPUs that no other has: a whole core or, if there are too few cores, one
 * CPU. Cores with a taken CPU are not used. The workers are put behind one last-level cache if
 * possible, else in one NUMA node, else in few nodes; if several caches or nodes have enough space,
 * in the smallest, so that larger ones remain free. Interrupted cores are used only if the workers
 * would otherwise be spread wider. 0, or -ENOSPC: there are too few CPUs.
 */
int cpu_plan(const struct cpu *cpus, int count, int workers, cpu_set_t *ret);

/*
 * Like cpu_plan(), but shares cores if too few are free. `load` has the number of other workers on
 * each of `cpus`. Each worker gets a whole core with the least load, so that the loads of the cores
 * stay even. Returns the highest load of these cores afterwards, or -errno.
 */
int cpu_spread(const struct cpu *cpus, int count, const int load[], int workers, cpu_set_t *ret);

/*
 * The CPUs for threads that work for these workers but must not disturb them: the free ones of the
 * same NUMA nodes, or `used` itself if there are none.
 */
void cpu_rest(const struct cpu *cpus, int count, const cpu_set_t *used, cpu_set_t *ret);

/*
 * Finds out which CPUs handle the interrupts of network cards, because these disturb other work on
 * the same core. An interrupt is a line of /proc/interrupts (proc(5)): its number, a count for each
 * CPU, and its device.
 */

/*
 * Gets the CPUs that handle the interrupts of all network cards: those in effective_affinity_list,
 * or the busiest one if there is no such file. `root` is put before /proc and /sys, "" for this
 * machine. 0 or -errno.
 */
int interrupt_cpus(const char *root, cpu_set_t *ret);

/* The same for one link, or the cards below a virtual one. -ENODEV if it does not exist. */
int interrupt_link_cpus(const char *root, const char *link, cpu_set_t *ret);

#endif
