/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Judges from evidence in which condition a guest is. A guest of this node is first of all its qemu
 * process or its domain in Xen; what libvirt says only adds to that:
 *
 *	process or domain   libvirt's file     libvirt's answer         condition
 *	none                any                not asked, absent        ABSENT
 *	none, starting      not kept           no daemon                ABSENT
 *	none, starting      left over          not asked                ABSENT
 *	none, starting      any                any state                HALF_STARTED
 *	none, starting      any                no answer                UNKNOWN
 *	unseen              any                any                      UNKNOWN
 *	Xen: crashed        any                any                      CRASHED
 *	Xen: suspended      any                any                      MIGRATING
 *	Xen: down, dying    any                any                      ENDED
 *	Xen: paused, moving any                any                      MIGRATING
 *	Xen: paused, starting  not its own     any                      HALF_STARTED
 *	Xen: paused         any                not a reason to pause    PAUSED
 *	qemu: shut down     old                any                      ENDED
 *	there               none, old, other's not asked                RUNNING
 *	there               its own            not asked                as the file says
 *	there               its own            no answer                the same; SILENT if RUNNING
 *	there               any                absent, shut off         FORGOTTEN
 *	there               any                a state                  as libvirt says
 *
 * none: after a look at all of them; unseen: not all can be seen. starting: the state knows of a
 * start, and not how it ended. A file is old if no daemon keeps it, and the guest's own if it has
 * the pid of its process or its number in Xen; it is left over if it is of a start that ended with
 * an earlier daemon.
 */
#ifndef RELEVO_DOMAIN_CONDITION_H
#define RELEVO_DOMAIN_CONDITION_H

#include <stdbool.h>

#include "base/deadline.h"
#include "domain.h"

enum domain_condition {
	DOMAIN_UNKNOWN,      /* cannot be told */
	DOMAIN_ABSENT,       /* does not run here */
	DOMAIN_HALF_STARTED, /* libvirt is starting it, and there is no process yet */
	DOMAIN_RUNNING,      /* also while it shuts down, reboots, is saved or is not yet up */
	DOMAIN_SILENT,       /* runs, but libvirt does not answer */
	DOMAIN_FORGOTTEN,    /* runs, but libvirt does not know it */
	DOMAIN_DIVERTED,     /* runs, and writes to other disks than its file names (not judged) */
	DOMAIN_MIRRORS_DUE,  /* runs with other mirrors than its parameter names (not judged) */
	DOMAIN_UNREPLICATED, /* runs, and its firmware store is not kept current (not judged) */
	DOMAIN_STALLED,      /* runs, and its storage completes nothing (not judged) */
	DOMAIN_STOPPED,      /* a signal has stopped its process (domain_check_process()) */
	DOMAIN_FROZEN,       /* ... and it has not been continued for about 20 s */
	DOMAIN_PAUSED,       /* by an administrator, until it is resumed */
	DOMAIN_IO_ERROR,     /* paused, because its disk failed or is full */
	DOMAIN_FORFEITED,    /* ... and only a restart can end those errors (not judged) */
	DOMAIN_MIGRATING,    /* paused, because it is not all here, or not here any more */
	DOMAIN_SUSPENDED,    /* by its own power management */
	DOMAIN_CRASHED,
	DOMAIN_ENDED, /* has shut down, but its process or its domain in Xen is still there */
};

/* Pure: the condition by the table above. */
enum domain_condition domain_judge(const struct domain_evidence *evidence);

/* Pure: true if qemu has not begun to run the guest, after a start or a migration to here. */
bool domain_has_not_begun(const struct domain_evidence *evidence);

/*
 * Does the guest run here? 1 (also while libvirt is still starting it), 0, or -errno and the reason
 * if that cannot be told. Its qemu is looked for by the pid that was last seen, by libvirt's pid
 * file, and then among all processes; a guest of Xen among all domains. libvirt is asked about
 * guests of other hypervisors, and about one whose start was begun and has shown no process yet:
 * libvirt goes on with a start after its caller is gone.
 */
int domain_is_running(struct domain *domain, const struct deadline *deadline);

/*
 * In which condition is a guest for which domain_is_running() was 1? By the file that libvirt keeps
 * of it, and if `ask_libvirt` by libvirt's answer.
 */
enum domain_condition domain_get_condition(
	struct domain *domain, bool ask_libvirt, const struct deadline *deadline);

/*
 * DOMAIN_STOPPED, DOMAIN_FROZEN, or else DOMAIN_RUNNING. The state called `name` records when the
 * process was first seen stopped.
 */
enum domain_condition domain_check_process(const struct domain *domain, const char *name);

/*
 * A guest that reboots is gone for a moment: shut down and not yet removed, or built anew. If one
 * that was seen here is like that, waits a few seconds for it to come back, and as long as libvirt
 * or xl is rebooting it. `r` is what domain_is_running() returned, and so is the result; of a guest
 * that is not Xen's it is `r`.
 */
int domain_xen_await_reboot(struct domain *domain, int r, const struct deadline *deadline);

#endif
