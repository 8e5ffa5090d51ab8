/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A guest of Xen on this host is a domain with a number. Its name and UUID are in xenstore;
 * its state is what the hypervisor says (getdomaininfo of xen/domctl.h, through
 * /dev/xen/privcmd). Xen gives a number again only after all others, or after a boot.
 */
#ifndef RELEVO_XEN_H
#define RELEVO_XEN_H

#include <stdbool.h>

#include "base/deadline.h"

/* Why a guest has shut down (SHUTDOWN_* of xen/sched.h). */
enum xen_shutdown { XEN_POWEROFF, XEN_REBOOT, XEN_SUSPEND, XEN_CRASH, XEN_WATCHDOG };

struct xen_state {
	bool paused; /* by control software: also before it has begun */
	bool down;   /* it has shut down, and is still there */
	bool dying;  /* Xen is removing it */
	int code;    /* of `down`: enum xen_shutdown */
};

struct xen_guest {
	int id;
	char name[256];
	char uuid[37]; /* lower case */
	bool moving;   /* its name is one that a guest has during a migration */
	struct xen_state state;
};

/* Pure: true if a libvirt connection URI is that of Xen on a host. */
bool xen_is_uri(const char *uri);

/* True if this kernel runs on Xen. */
bool xen_is_running(void);

/* Both of the above. */
bool xen_is_here(const char *uri);

/* True if the URI is that of Xen on this host, and the kernel shows that it does not run on Xen. */
bool xen_is_absent(const char *uri);

/* The state of a domain. 0, -ESRCH if there is none of that number, or another -errno. */
int xen_get_state(int id, struct xen_state *ret);

/*
 * Finds the guest of this name and UUID. A UUID may be empty, and stands for the name if only it is
 * known. `was` is the number that the guest had (0: none): there the UUID suffices. One with a name
 * as during a migration is taken only if there is no other. 1, 0, or -errno if Xen does not answer:
 * -ETIMEDOUT, -ECONNREFUSED ...
 */
int xen_find(const char *name, const char *uuid, int was, const struct deadline *deadline,
	struct xen_guest *ret);

/*
 * The same for one that goes by its name or its UUID, on the host of this libvirt connection:
 * libvirt does not know those that xl has started. 0 also if `uri` is not that of Xen on this host.
 */
int xen_find_guest(
	const char *uri, const char *guest, const struct deadline *deadline, struct xen_guest *ret);

/* Ends such a guest by force: 0 if Xen has none or it has ended, 1 if it still runs, or -errno. */
int xen_end_guest(
	const char *uri, const char *guest, const struct deadline *deadline, struct xen_guest *ret);

/* How many guests there are, or -errno. */
int xen_count(const struct deadline *deadline);

/* Asks a paravirtual or PVH guest to shut down: by its control/shutdown. 0 or -errno. */
int xen_ask_to_shut_down(int id, const struct deadline *deadline);

/*
 * A saver is the process that sends a guest of Xen to another host or to a file, for libvirt or xl:
 * "libxl-save-helper --save-domain STREAM BACK ID ...". libvirt cannot abort that (libvirt 9.0 has
 * no virDomainAbortJob() for Xen); but if the saver ends, libvirt or xl resumes the guest. At the
 * other end a restorer, "--restore-domain", receives the guest.
 */

/* How many bytes the saver of a guest has sent; 0 if it has none, or /proc cannot be read. */
long long xen_save_sent(int id);

/* Sends SIGTERM to the saver of a guest. 1, 0 if it has none, or -errno. */
int xen_save_end(int id);

/* Does a restorer receive the guest now? 1, 0 or -errno. */
int xen_restore_runs(int id);

#endif
