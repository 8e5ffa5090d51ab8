/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The former interface of hypervisor.h. */
#ifndef RELEVO_GUEST_XEN_H
#define RELEVO_GUEST_XEN_H

#include "guest/hypervisor.h"

#define guest_is_xen(guest, primitive)                                                             \
	((primitive) && hypervisor_of_resource(guest, primitive) == &hypervisor_xen)

#endif
