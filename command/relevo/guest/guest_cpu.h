/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Chooses a machine type and a CPU with which a VM can move live between its hosts. */
#ifndef RELEVO_GUEST_CPU_H
#define RELEVO_GUEST_CPU_H

#include "cli/common.h"
#include "guest/guest.h"
#include "remote/ssh.h"

/* What libvirt on each of the VM's hosts can run. */
struct capabilities {
	const struct guest *guest;
	const char *text[PLAN_HOSTS];    /* <domainCapabilities>; "" if libvirt does not answer */
	const char *machine[PLAN_HOSTS]; /* the newest version of q35 */
	const char *cpu[PLAN_HOSTS];     /* the XML of its host-model */
};

enum exit_code capabilities_read(struct capabilities *ret, const struct guest *guest);

/* True if two hosts are known to have different CPUs. */
bool capabilities_differ(const struct capabilities *hosts);

/* A VM that has its host's CPU can migrate only between equal hosts. Refuses others. */
enum exit_code guest_check_equal_cpus(const struct guest *guest, const xmlDoc *definition);

/* Replaces the aliases "q35" and "pc", and a versioned i440fx, by the oldest version among the
 * hosts. */
void guest_choose_machine(xmlNode *domain, const struct capabilities *hosts);

/* The first of the VM's hosts whose QEMU is known to lack this machine type, or NULL. */
const char *guest_find_host_without(const struct guest *guest, const char *machine);

/* `cores` are those of each socket, and divide `vcpus`. */
void guest_set_topology(xmlNode *domain, long vcpus, long cores);

/* Replaces the CPU model by a mode such as "host-passthrough", or with NULL by QEMU's default. */
void guest_set_cpu_mode(xmlNode *domain, const char *mode);

/*
 * Gives the domain a CPU model of `virsh cpu-models`, or with "auto" the best one that all hosts
 * can provide. Its topology stays. `option` is how the user names a model, such as "--cpu=".
 */
enum exit_code guest_set_cpu(
	xmlNode *domain, const struct capabilities *hosts, const char *model, const char *option);

/*
 * Like "auto", for hosts that all describe their CPU. If they have no model in common, as Intel and
 * AMD, the domain gets qemu64 and the reason is returned. Otherwise returns NULL.
 */
const char *guest_set_common_cpu(xmlNode *domain, const struct capabilities *hosts);

/* The agent's parameter "cpus" of a VM that relevo has pinned. */
#define GUEST_PINNED "spread"

/* False for NULL. */
bool guest_is_pinned(const xmlNode *primitive);

/* Refuses a VM with failover: a live migration takes the pins to a host that may lack those CPUs.
 */
enum exit_code guest_check_pinnable(const struct guest *guest);

/* A note if the VM's host has too few CPUs for its `vcpus` and those of other pinned VMs; or NULL.
 */
const char *guest_note_shared_cores(const struct guest *guest, long vcpus);

#endif
