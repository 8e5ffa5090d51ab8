/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Reads the descriptor of an OVF package (DMTF DSP0243), with the extensions of VMware and
 * VirtualBox. Pure.
 */
#ifndef RELEVO_OVF_H
#define RELEVO_OVF_H

#include <stddef.h>

#include "verbs/add/ovf_vm.h"

#define OVF_MAX (8 << 20)

/* Returns NULL, or why the VM cannot be imported. The text may come from anywhere. The strings of
 * the result are in the arena. */
const char *ovf_parse(const char *text, size_t size, struct ovf *ret);

#endif
