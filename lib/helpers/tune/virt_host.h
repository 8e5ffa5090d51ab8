/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What a Xen host has for its guests: CPUs, and the memory that dom0 need not keep. */
#ifndef RELEVO_VIRT_HOST_H
#define RELEVO_VIRT_HOST_H

#include "cpu/cpu.h"
#include "libvirt/virt_helper.h"

/*
 * Can a guest take so much more memory, and dom0 still keep `kept`? Also true without a dom0, and
 * for `kept` 0. In KiB. If false, the helper's answer with the reason has been given.
 */
bool virt_dom0_keeps(virConnectPtr connection, long long kept, long long taken);

/* The same for the start of a guest with this XML. */
bool virt_dom0_has_room(virConnectPtr connection, const char *xml, long long kept);

/*
 * Pure: reads the CPUs of a host from <host><topology> in libvirt's capabilities
 * (libvirt.org/formatcaps.html), as the kernel of a Xen host sees only its own virtual CPUs.
 * Assumes one cache for each NUMA node. Their count, or -EBADMSG if there are none or one is not
 * valid.
 */
int cpu_host_parse(const char *xml, size_t size, struct cpu ret[CPU_MAX]);

#endif
