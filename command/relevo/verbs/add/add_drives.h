/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The disks and CD drives in a definition that `relevo add` generates, and their boot order. */
#ifndef RELEVO_ADD_DRIVES_H
#define RELEVO_ADD_DRIVES_H

#include <libxml/tree.h>

#include "verbs/add/add_context.h"

/* For KVM: replaces the drives and the boot order of a <domain>. */
void add_write_drives(struct add *add, xmlNode *domain);

/* The disk boots first. While it is empty, the firmware falls back to the CD of --iso. */
void add_write_boot_order(xmlNode *domain);

#endif
