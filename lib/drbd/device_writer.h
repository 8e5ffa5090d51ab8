/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * relevo restore and rollback hold DRBD devices open outside the cluster. A stop or a demotion
 * would fail then, and get the node fenced. So the agent ends such a command, which can be
 * repeated.
 */
#ifndef RELEVO_DEVICE_WRITER_H
#define RELEVO_DEVICE_WRITER_H

#include "drbd.h"

/* Records this process as the writer of a path, if that is a DRBD device. */
void device_writer_claim(const char *path);

/* Withdraws all claims of this process. */
void device_writer_release(void);

/* Kills the writers of a resource's devices. */
void device_writer_end(const struct drbd *drbd, const char *resource);

#endif
