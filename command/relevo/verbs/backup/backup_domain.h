/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What libvirt tells about a VM that is backed up, on either hypervisor. */
#ifndef RELEVO_BACKUP_DOMAIN_H
#define RELEVO_BACKUP_DOMAIN_H

#include "base/helper.h"
#include "cli/common.h"

/* Finds a domain on this host. Its UUID is "" if libvirt does not know it. */
enum exit_code backup_identify_domain(
	const char *uri, const char *guest, bool *ret_is_running, const char **ret_uuid);

/* The values of the items "KEY=VALUE" in the helper's answer; and the first of them, or NULL. */
struct words backup_list_items(const struct answer *answer, const char *key);
const char *backup_find_item(const struct answer *answer, const char *key);

/*
 * Reports the items that name something that the backup may lack. The VM's cloud-init seed is
 * copied into the current directory instead.
 */
void backup_report_items(const char *guest, const struct answer *answer);

#endif
