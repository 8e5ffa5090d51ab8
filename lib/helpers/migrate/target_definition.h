/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The target of a migration needs the VM's definition, or it could not start the VM again. The
 * file is read through the connection to libvirt, which is the only one that every migration has.
 */
#ifndef RELEVO_TARGET_DEFINITION_H
#define RELEVO_TARGET_DEFINITION_H

#include <libvirt/libvirt.h>

#include "base/deadline.h"
#include "base/helper.h"
#include "guest/guest_claim.h"

enum target_definition {
	TARGET_DEFINITION_FOUND,
	TARGET_DEFINITION_WRONG,   /* missing, unreadable, broken or another VM's */
	TARGET_DEFINITION_UNKNOWN, /* libvirt cannot tell, for example without its storage driver */
};

/*
 * Checks that the claim's file on the target describes the VM: by its UUID or, if the file has
 * none, by its name. Unless the definition was found, `ret_why` says why not.
 */
enum target_definition target_definition_check(virConnectPtr target, virDomainPtr domain,
	const struct domain_claim *claim, const struct deadline *deadline, struct answer *ret_why);

#endif
