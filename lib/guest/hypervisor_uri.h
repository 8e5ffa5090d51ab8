/* SPDX-License-Identifier: GPL-2.0-or-later */
/* libvirt's connection URIs of this host's hypervisor. */
#ifndef RELEVO_HYPERVISOR_URI_H
#define RELEVO_HYPERVISOR_URI_H

#define HYPERVISOR_KVM_URI "qemu:///system"
#define HYPERVISOR_XEN_URI "xen:///system"

#endif
