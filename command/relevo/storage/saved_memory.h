/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Saved memory does not fit disks that were restored, rolled back or recovered. */
#ifndef RELEVO_SAVED_MEMORY_H
#define RELEVO_SAVED_MEMORY_H

#include "cli/common.h"
#include "remote/shell.h"

/* Refuses if this host lacks the mount for the saved memory of the resource, which may be NULL. */
enum exit_code saved_memory_check_visible(const xmlNode *primitive);

/* Renames a VM's managed save, and the file of its cluster resource unless `resource` is "". */
enum exit_code saved_memory_set_aside(const char *uri, const char *name, const char *resource);

/*
 * For a recovery, which cannot tell on which replica the memory was saved: commands after which the
 * VMs of a resource refuse to resume it. Tells the user how to boot them.
 */
struct commands saved_memory_outdate(const xmlNode *resource);

#endif
