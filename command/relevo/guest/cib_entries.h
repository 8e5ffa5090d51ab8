/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The resources and constraints of a new VM or disk, from relevo's own template. Pure. */
#ifndef RELEVO_CIB_ENTRIES_H
#define RELEVO_CIB_ENTRIES_H

#include "cli/common.h"
#include "cluster/cib_draft.h"
#include "guest/drbd/new_drbd.h"
#include "guest/guest.h"
#include "guest/host_list.h"
#include "remote/plan.h"

/* New entries for a CIB. Ids of sets, options and constraints are made unique in it. */
struct cib_entries {
	const xmlNode *cib;
	xmlNode *resources, *constraints;
};

struct cib_entries entries_begin(const xmlNode *cib);

/* Entries that are added to a draft itself; not for entries_end(). */
const struct cib_entries *entries_in(const struct cib_draft *draft);

/* Appends an element whose id is `id`, or that with a number if it is in use. */
xmlNode *entries_add(
	const struct cib_entries *entries, xmlNode *parent, const char *name, const char *id);

/* Appends a primitive of the agent ocf:relevo:TYPE. */
xmlNode *entries_add_primitive(xmlNode *parent, const char *id, const char *type);

/* Sets an option in the resource's last set called `sets`, unless `value` is NULL or empty. */
void entries_set(const struct cib_entries *entries, xmlNode *resource, const char *sets,
	const char *name, const char *value);

/* An operation and its defaults. A table of them ends with an empty row. */
struct entries_operation {
	const char *name, *interval;
	int timeout_s; /* 0: the cluster's default */
};

/*
 * Adds the operations, with the intervals and timeouts of `model` (or NULL) where it has them, and
 * a failure-timeout if the one that would apply is too short. Set the meta attributes first.
 */
void entries_add_operations(const struct cib_entries *entries, xmlNode *primitive,
	const struct entries_operation operations[], const xmlNode *model);

/* Lets a resource run only on the nodes in a list such as "a b", also in an opt-in cluster. */
void entries_restrict(const struct cib_entries *entries, const char *resource, const char *nodes,
	enum host_list_kind kind);

/* Adds NAME-mirror in the clone NAME-mirrors, whose id it returns. `model` is a mirror, or NULL. */
const char *entries_add_mirror(const struct cib_entries *entries, const struct guest *guest,
	const struct new_drbd *mirror, const xmlNode *model);

/* The cloned primitive of the first DRBD resource in the parameter `mirrors` of a VM (or NULL), or
 * NULL. */
const xmlNode *entries_find_mirror(const xmlNode *primitive);

/* Orders and colocates a resource with a clone. Returns the colocation. */
xmlNode *entries_tie(const struct cib_entries *entries, const char *guest, const char *clone);

/* The same for a VM and the clone of one of its disks. */
void entries_tie_to_mirror(const struct cib_entries *entries, const char *guest, const char *clone);

/* Merges the entries into a <cib>, as their step will. */
void entries_apply(const struct cib_entries *entries, xmlNode *cib);

/* Refuses a resource whose id is in use. Otherwise adds the check that Pacemaker accepts all. */
enum exit_code entries_plan_check(const struct cib_entries *entries, struct plan *plan);

/* An XPath that matches all entries, such as "//primitive[@id='g5']|//rsc_location[@id='g5-home']".
 */
const char *entries_xpath(const struct cib_entries *entries);

/* Returns the entries as input for `cibadmin --modify --allow-create`. */
const char *entries_end(struct cib_entries *entries);

#endif
