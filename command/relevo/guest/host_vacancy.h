/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A vacancy is an entry of a fixed allow list that names no node. It keeps the place of a host that
 * has left for the next one that joins. For a VM on DRBD, the vacant replica does that.
 */
#ifndef RELEVO_HOST_VACANCY_H
#define RELEVO_HOST_VACANCY_H

#include "cli/common.h"

/* The name to list in place of a host, which is NULL if it is not known. */
const char *host_vacancy_name(const char *host);

/* Both deal with the <expression> of an entry. The second returns NULL if the list has none. */
bool host_vacancy_is_entry(const xmlNode *entry);
const xmlNode *host_vacancy_find(const xmlNode *list);

#endif
