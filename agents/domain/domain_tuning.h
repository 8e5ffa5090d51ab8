/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A guest's CPU pinning, memory and vCPUs, and its utilization attributes in the cluster. */
#ifndef RELEVO_DOMAIN_TUNING_H
#define RELEVO_DOMAIN_TUNING_H

#include <stdbool.h>

#include "base/deadline.h"
#include "domain.h"

/*
 * Pinning: on which CPUs of the node a guest runs, by the parameter cpus. "": as its XML says;
 * "off": on all; "auto": each vCPU on CPUs that no other guest is pinned to (cpu.h); "spread": on
 * the least used cores; or a list, whose first CPU is for the first vCPU and so on, and again from
 * the start if there are more vCPUs. The guest's emulator runs on CPUs beside these.
 */

/* Pure: what is wrong with a value of cpus, in words that follow "which"; NULL if nothing. */
const char *domain_pinning_fault(const char *cpus);

/* Are all CPUs of a list online on the node (with Xen: its host)? 0, or -ENODEV and the reason. */
int domain_pinning_check(struct domain *domain, const char *cpus, const struct deadline *deadline);

/* Traces how a guest with so many vCPUs would be pinned, if it does not run yet. */
void domain_pinning_trace(
	struct domain *domain, const char *cpus, long vcpus, const struct deadline *deadline);

/*
 * Tuning: how much memory and how many vCPUs the parameters give to a guest, and on which CPUs it
 * runs. The guest is started with it; how much of it can be changed later depends on its XML.
 */

struct domain_tuning {
	long long memory;      /* bytes; 0: as its XML says */
	long vcpus;            /* 0: as its XML says */
	const char *cpus;      /* as above */
	long long dom0_memory; /* bytes that dom0 of a Xen host must keep; 0: not checked */
};

/*
 * Before a start: checks that the node has the CPUs and, with Xen, the memory, and writes the XML
 * with the wanted memory and vCPUs to a file that the caller removes. `ret` is its path, or "" if
 * the XML needs no change. The XML comes from the file `config` or, if that is NULL, from libvirt;
 * the new file is named after the state's `name`. 0; or -errno and the reason: -ENODEV if a CPU is
 * missing here, -ENOMEM if dom0 would not keep its memory, -ENOENT if libvirt does not define the
 * guest.
 */
int domain_tuning_prepare(struct domain *domain, const struct domain_tuning *tuning,
	const char *config, const char *name, char ret[256], const struct deadline *deadline);

/*
 * Gives a running guest its memory and vCPUs, and pins it. With `wait` it waits until the guest has
 * taken the memory and released the vCPUs, and a failure of that ends it; without `wait` the guest
 * is pinned all the same. 0; 1 and the reason if only the pinning was left out, as too few CPUs are
 * free; or -errno and the reason: -ERANGE if it is more than the guest was started for, -ENOMEM if
 * the host lacks the memory, -ETIMEDOUT if the guest does not release a vCPU or memory.
 */
int domain_tune(struct domain *domain, const struct domain_tuning *tuning, bool wait,
	const struct deadline *deadline);

/*
 * Utilization attributes tell the cluster how much of a node a guest needs: cpu, and host_memory
 * and hv_memory in MiB, as VirtualDomain names them. They are written when the guest has changed,
 * by a process that nobody waits for. What was written last is in a state of its own beside the
 * instance's.
 */

struct domain_utilization {
	bool cpu, host_memory, hv_memory;                   /* which are written */
	bool unset_cpu, unset_host_memory, unset_hv_memory; /* which are removed, if not written */
};

/*
 * Writes what has changed since the last time, in a process that nobody waits for, and logs an
 * error. After an error it tries again once a minute. `path` is the guest's file, or NULL;
 * `is_new`: the guest has just started or arrived here. A guest that libvirt keeps no file of on
 * this node is looked at only then.
 */
void domain_utilization_update(struct domain *domain, const struct domain_utilization *wanted,
	const char *path, const char *name, const char *instance, bool is_new);

#endif
