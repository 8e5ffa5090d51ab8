/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The cluster resource of a VM that is backed up. */
#ifndef RELEVO_BACKUP_RESOURCE_H
#define RELEVO_BACKUP_RESOURCE_H

#include "cli/common.h"
#include "storage/backups/backup_manifest.h"

/* --all names the resource in this variable, because an older release would refuse an option. */
#define BACKUP_RESOURCE_VARIABLE "RELEVO_BACKUP_RESOURCE"

/*
 * libvirt's name for a VM, which may differ from its resource's `id`. `definition` may be NULL, and
 * the parameter `name` may be "".
 */
const char *backup_domain_name(const char *definition, const char *name, const char *id);

/* The primitive that runs this libvirt domain, or NULL. */
const xmlNode *backup_find_resource(const xmlNode *cib, const char *domain);

/* Records the backup of a libvirt domain, if it is a VM of the cluster. Reports a failure. */
void backup_record(const char *domain, long long time);

/* Fills in what the cluster knows about the domain whose backup is in the current directory. */
void backup_describe_resource(const char *domain, struct backup_manifest *manifest);

#endif
