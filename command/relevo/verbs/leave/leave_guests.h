/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the VMs lose when a host leaves. */
#ifndef RELEVO_LEAVE_GUESTS_H
#define RELEVO_LEAVE_GUESTS_H

#include "cli/common.h"

/* The VMs without failover on this host. If it is off, their resources leave the cluster with it.
 */
struct words leave_list_local_vms(const xmlNode *cib, const char *host);

/* Refuses if the host is the only one in an allow list. */
enum exit_code leave_check_lists(const xmlNode *cib, const char *host);

/* The <constraints> that keep the host's place in the fixed lists of VMs without DRBD, or NULL. */
const char *leave_write_vacancies(const xmlNode *cib, const char *host);

/* Prints the VMs that are left with a single host, and whether N+1 holds afterwards. */
void leave_describe_guests(const xmlNode *cib, const char *host);

#endif
