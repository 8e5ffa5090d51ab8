/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Writes the <disk> elements of a definition's <devices>. Pure. */
#ifndef RELEVO_VM_DRIVES_H
#define RELEVO_VM_DRIVES_H

#include "cli/common.h"

#define IDE_DRIVES 4

/* The first unused name of a drive, from PREFIX and `first` on: "sda", "sdb" and so on. */
const char *drives_find_free_target(const xmlNode *devices, const char *prefix, char first);
int drives_count_ide(const xmlNode *devices);
xmlNode *drives_write(
	xmlNode *devices, const char *path, const char *name, const char *bus, bool is_cdrom);

/* Adds a CD drive on a bus that suits the other drives. */
xmlNode *drives_add_cd(xmlNode *devices, const char *path);

#endif
