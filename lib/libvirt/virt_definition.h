/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A definition is the file that describes a VM: libvirt's XML, or an xl configuration. */
#ifndef RELEVO_VIRT_DEFINITION_H
#define RELEVO_VIRT_DEFINITION_H

#include <stddef.h>

#include "virt_xml.h"

/*
 * Pure: the VM's name and UUID. For an xl configuration, `name` replaces the name in the file, and
 * `default_name` is used if there is neither; both may be empty. 0, or -errno and the reason.
 */
int domain_definition_parse(const char *text, size_t size, const char *name,
	const char *default_name, struct domain_xml *ret, char *ret_why, size_t why_size);

#endif
