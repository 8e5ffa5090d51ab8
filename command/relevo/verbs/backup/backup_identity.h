/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Identifies a clustered VM whose definition has no UUID. libvirt invents one at each start. */
#ifndef RELEVO_BACKUP_IDENTITY_H
#define RELEVO_BACKUP_IDENTITY_H

/*
 * A digest of the cluster's name and nodes, and of the name and the disk paths of the VM whose
 * backup is in the current directory. It is "" unless the VM is proven to have no UUID of its own.
 */
const char *backup_identity(const char *guest);

#endif
