/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The constraints that place a VM, for relevo add and relevo change. `id` is the VM's. Pure. */
#ifndef RELEVO_PLACEMENT_H
#define RELEVO_PLACEMENT_H

#include "cli/common.h"
#include "guest/cib_entries.h"

/* The meta-attribute with the group of VMs that are kept apart. */
#define PLACEMENT_APART "relevo-apart"

/* Both report a bad value of `option`. The second replaces `text` by the plain number. */
enum exit_code placement_check_group(const char *option, const char *group);
enum exit_code placement_parse_priority(const char *option, const char **text);

/* The other VMs in `group` or of that name, and those whose group is `id`. Both may be NULL. */
struct words placement_list_mates(const xmlNode *cib, const char *id, const char *group);

/* Keeps a VM away from its mates. Set its priority and its group first. */
void placement_write_apart(const struct cib_entries *entries, const xmlNode *primitive);

/* A `score` of 0 selects the default. */
void placement_write_home(
	const struct cib_entries *entries, const char *id, const char *host, long score);
void placement_write_zone(const struct cib_entries *entries, const char *id, const char *zone);
void placement_write_spare_last(const struct cib_entries *entries, const char *id);

#endif
