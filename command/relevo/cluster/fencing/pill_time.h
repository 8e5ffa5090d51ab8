/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reads from sbd's disks how long a poison pill takes. */
#ifndef RELEVO_PILL_TIME_H
#define RELEVO_PILL_TIME_H

#include "cli/common.h"

/*
 * Seconds that the poison-pill devices wait: msgwait or, if that is too short, until the watchdog
 * has reset a node that has lost its disks. 0: there is no such device, the disks of one cannot be
 * read here, or the devices differ.
 */
long pill_time_read(const xmlNode *cib, const struct deadline *deadline);

#endif
