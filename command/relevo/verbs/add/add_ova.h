/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reads the VM and the disks of an OVF package, which may come from anywhere. */
#ifndef RELEVO_ADD_OVA_H
#define RELEVO_ADD_OVA_H

#include "cli/common.h"
#include "verbs/add/add_context.h"

#define TAR_BLOCK 512

/* True if these TAR_BLOCK bytes are the header of a member of a tar archive. */
bool add_is_tar_header(const void *block);

/* Of an OVA, which is a tar archive. Its disks are read where they are in it. */
enum exit_code add_read_ova(struct add *add);

/* Of a descriptor with this content, whose disks are in its archive or its directory. */
enum exit_code add_read_ovf(struct add *add, const char *text, size_t size, bool is_archive);

/* Adds the steps that copy the CDs of a package to the hosts. */
void add_plan_cds(struct add *add);

#endif
