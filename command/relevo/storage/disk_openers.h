/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Who has a disk open right now, whether a definition names the disk or not. */
#ifndef RELEVO_DISK_OPENERS_H
#define RELEVO_DISK_OPENERS_H

/* A process or Xen domain of this host, or a QEMU on any host, for a message; or NULL. */
const char *disk_find_opener(const char *path);

#endif
