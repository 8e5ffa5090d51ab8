/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Starts and ends a guest. Functions return 0, or -errno and the reason, unless it says otherwise;
 * none takes longer than its deadline leaves.
 */
#ifndef RELEVO_DOMAIN_POWER_H
#define RELEVO_DOMAIN_POWER_H

#include <stdbool.h>

#include "base/deadline.h"
#include "domain.h"
#include "domain_mirror_names.h"

/* Why libvirt does not start a guest. The reason's text says more. */
enum domain_refusal {
	DOMAIN_UNREACHABLE = 1, /* libvirt does not answer */
	DOMAIN_UNDEFINED,       /* libvirt does not know the guest */
	DOMAIN_NO_DRIVER,       /* libvirt has none for the URI, or relevo none for libvirt */
	DOMAIN_BLOCKED,         /* what libvirt kept of an earlier start is in the way */
	DOMAIN_REFUSED,         /* for any other reason */
};

#define DOMAIN_NOTES_MAX 4096

/*
 * Waits for a start that somebody else began. 1 if the guest runs then, 0 if it does not,
 * -ETIMEDOUT or another -errno.
 */
int domain_await_start(struct domain *domain, const struct deadline *deadline);

/* Resumes a guest that is paused. `why` then names the disk that was full or had failed. */
int domain_resume(struct domain *domain, const struct deadline *deadline);

/* Waits until the guest has ended; -ETIMEDOUT if it has not. */
int domain_await_end(struct domain *domain, const struct deadline *deadline);

/* True for a guest that cannot react to a request to shut down, as it is paused or not yet up. */
bool domain_is_deaf(struct domain *domain, const struct deadline *deadline);

enum domain_end {
	DOMAIN_SHUT_DOWN, /* by itself, when it was asked */
	DOMAIN_DESTROYED, /* by force, through libvirt */
	DOMAIN_KILLED,    /* by force and without libvirt, which did not do it */
};

/*
 * Ends the guest. Asks it to shut down by `modes` ("": as libvirt chooses), again
 * and again; after `patience` ms (0: any number), or when only the reserve of the deadline is left,
 * ends it by force; and without asking if `at_once`. An enum domain_end or -errno.
 * `mirrors` are the DRBD resources whose suspended I/O may be abandoned for that.
 */
int domain_end(struct domain *domain, const struct domain_mirrors *mirrors, const char *modes,
	bool at_once, long patience, const struct deadline *deadline);

/*
 * The same at once, for a guest that cannot react. QEMU gets SIGKILL, which libvirt would send only
 * after 10 s. -errno, or else the guest has ended.
 */
int domain_kill(struct domain *domain, const struct domain_mirrors *mirrors,
	const struct deadline *deadline);

/*
 * Writes the running guest's XML to the file at `path`, which must be there and describe this
 * guest. If it has changed and `sync` is set, csync2 copies it to the other nodes. 1; 0 if nothing
 * has changed; or -errno and the reason.
 */
int domain_keep_config(
	struct domain *domain, const char *path, bool sync, const struct deadline *deadline);

/*
 * A snapshot is the memory of a stopped guest, in the file FOLDER/NAME.state, as VirtualDomain has
 * it. A stop writes it, and the next start restores the guest from it and removes it.
 */

/*
 * Saves a guest that runs, which ends it. Once its process is gone 0, or 1 if only this node has
 * the file; or -errno and the reason if it was not saved: -ETIMEDOUT if that took more than half of
 * the time that was left, and was aborted.
 */
int domain_save(struct domain *domain, const char *folder, const struct deadline *deadline);

/*
 * Starts a guest that does not run, or restores it from its snapshot: with the memory and vCPUs of
 * the parameters, on primary mirrors, and after its storage pools and networks. The state called
 * `name` is written before, so that a start whose agent is killed can be stopped, and removed if
 * libvirt refuses the start. `ret_notes` as in domain_create().
 *
 * 0, or the reason and an enum domain_refusal or -errno: -ENODEV for what this node lacks, -ENOTSUP
 * for a mirror of a promotable clone, else as domain_create().
 */
int domain_start(struct domain *domain, const char *name, const struct deadline *deadline,
	char ret_notes[DOMAIN_NOTES_MAX]);

#endif
