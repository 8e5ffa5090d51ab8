/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Proves that a definition or a file is this VM's before it is deleted or overwritten. Pure. */
#ifndef RELEVO_GUEST_IDENTITY_H
#define RELEVO_GUEST_IDENTITY_H

#include "cli/common.h"
#include "guest/guest.h"

/* libvirt's AppArmor profile does not let a VM read below /etc. */
#define GUEST_SEED_DIRECTORY "/var/lib/libvirt/images"

/* Where `relevo add` puts the cloud-init seed of a VM. */
const char *guest_seed_path(const char *name);

/* True if the file on this host is the seed that `relevo add` has made for the VM's UUID. */
bool guest_has_seed(const struct guest *guest, int host, const char *path);

/* True if the XML defines this VM, and not just one of its name. */
bool guest_is_own_definition(const struct guest *guest, const char *text, size_t size);

/* What a host's libvirt knows under the VM's name. */
enum guest_domain { GUEST_NO_DOMAIN, GUEST_OWN_DOMAIN, GUEST_OTHER_DOMAIN };
enum guest_domain guest_identify_domain(const struct guest *guest, int host);

/* The texts of the definitions that other resources and libvirt have on a host, or with -1 on all.
 */
struct words guest_list_other_definitions(const struct guest *guest, int host);

/* Refuses if the VM's file defines another VM on some host, or is that of another resource too. */
enum exit_code guest_check_own_definition(const struct guest *guest);

/*
 * The VM's file on a host as libvirt XML, which need not end in a null byte. An xl configuration is
 * converted, and gives an empty text unless all of its disks are known.
 */
const char *guest_host_definition(const struct guest *guest, int host, size_t *ret_size);

/* True if an xl file, with its text and the VM's name and UUID in it, describes this VM. */
bool guest_is_own_xl_file(
	const struct guest *guest, const char *text, const char *name, const char *uuid);

#endif
