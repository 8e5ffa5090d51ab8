/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The target of a migration needs the VM's definition, or it could not start the VM again. Because
 * Pacemaker restarts a VM whose migration is refused, every doubt counts as unknown.
 */
#ifndef RELEVO_TARGET_DEFINITION_H
#define RELEVO_TARGET_DEFINITION_H

#include <libvirt/libvirt.h>

#include "base/deadline.h"
#include "base/helper.h"
#include "guest/guest_claim.h"

enum target_definition {
	TARGET_DEFINITION_FOUND,
	TARGET_DEFINITION_WRONG, /* the agent there will certainly find no definition of the VM */
	TARGET_DEFINITION_UNKNOWN,
};

/*
 * Checks that the claim's file at libvirt's `uri` has the VM's UUID or name. Returns by the
 * deadline, whatever hangs. Unless the definition was found, `ret_why` says why not.
 *
 * The check runs in a new process of this program, whose main() must pass its arguments, if it has
 * any, to target_definition_main().
 */
enum target_definition target_definition_check(const char *uri, virDomainPtr domain,
	const struct domain_claim *claim, const struct deadline *deadline, struct answer *ret_why);

/* Returns the exit code. */
int target_definition_main(int argc, char **argv);

#endif
