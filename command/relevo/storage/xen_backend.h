/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Finds the Xen guest that has a block device of this host. */
#ifndef RELEVO_XEN_BACKEND_H
#define RELEVO_XEN_BACKEND_H

/* Names the Xen domain to which the kernel serves this file or device, for a message; or NULL. */
const char *xen_backend_find_user(const char *path);

#endif
