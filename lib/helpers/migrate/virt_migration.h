/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A migration: what would go wrong with it, what to do while it runs, and which copy of the guest
 * goes on after one that failed. For helpers, as virt_helper.h.
 */
#ifndef RELEVO_VIRT_MIGRATION_H
#define RELEVO_VIRT_MIGRATION_H

#include <libvirt/libvirt.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>

#include "base/deadline.h"
#include "base/helper.h"
#include "guest/guest_migrate.h"
#include "libvirt/virt_helper.h"

/*
 * Can the target take the guest? 0 and a warning, or "": libvirt there defines the guest as well.
 * Or -errno and the reason: -EEXIST if it runs there already, -ENOMEM if there is too little
 * memory.
 */
int virt_target_check(virConnectPtr target, virDomainPtr domain, const struct deadline *deadline,
	const char **ret_warning, struct answer *ret_why);

/*
 * Can the guest's data get there? `uri` is where it is to be sent. What that leaves open libvirt
 * there chooses: then its host's name and first port are tried instead, and only silence counts. 0,
 * also if that cannot be tried, or -errno and the reason.
 */
int virt_target_reach(virConnectPtr target, const char *uri, const struct deadline *deadline,
	struct answer *ret_why);

/*
 * Do the options copy a disk that DRBD mirrors? Both nodes then write to it, and what the guest
 * writes meanwhile is lost under its older copy. 0, or -ENOTSUP and the reason.
 */
int virt_storage_check(
	virDomainPtr domain, const struct domain_migrate_options *options, struct answer *ret);

/*
 * The plan: what to do while it runs, by its progress and the time that is left, so that it has
 * ended before its deadline, one way or another. Times are in ms.
 */
struct migration_plan {
	long budget;       /* the time that it has in all */
	long downtime;     /* that the guest may have at first; 0: up to qemu's default */
	long max_downtime; /* that it may have in the end */
	bool post_copy;    /* is allowed as a last resort */

	/* The plan's own; 0 and false at first. */
	long set_downtime; /* as set last */
	long repeating;    /* since when memory is sent again */
	bool switched;     /* to post-copy */
	long quiet;        /* since when an aborted migration has sent nothing */
};

/* From libvirt's job statistics. */
struct migration_progress {
	long elapsed;
	bool active;               /* the hypervisor is sending */
	bool back;                 /* it is not, and the guest runs here */
	bool sent;                 /* all of it is sent, and the guest is paused here */
	long long iteration;       /* 1: memory is sent; 2 and more: again what has changed */
	long long remaining, rate; /* bytes, bytes a second */
};

/*
 * Controls a migration while it runs: a thread of its own reads libvirt's job statistics and does
 * what the plan and virsh's options say. Each call of libvirt may hang, and so may the thread.
 */

/* All but the atomic fields belongs to the thread while it runs. */
struct migration_control {
	virDomainPtr domain;
	struct migration_plan plan;
	struct migration_progress progress;
	long long sent;              /* bytes, of a guest of Xen */
	_Atomic(const char *) alone; /* set by the caller: this mirror lost its peer, so abort */
	atomic_bool cut;             /* the same: the connection to the target broke */
	atomic_bool given_up;        /* set by the thread: do not wait for libvirt's answer */
	atomic_llong aborted; /* the same: when it last saw that the guest stays here; or 0 */

	/* Private. */
	struct domain_migrate_options *options;
	pthread_t thread;
	int stopped;           /* an eventfd */
	long next_saver_check; /* of a guest of Xen, in ms */
};

/* Starts the thread, with `domain` and `plan` filled; `options` must last. 0 or an errno value. */
int migration_control_start(
	struct migration_control *control, struct domain_migrate_options *options);

/* Stops the thread, once libvirt has answered its last call. */
void migration_control_stop(struct migration_control *control);

/* A number of the job statistics, 0 if it is not there. */
unsigned long long migration_number(virTypedParameterPtr params, int count, const char *name);

/*
 * The verdict on a migration that broke off. At its end the copy of the guest on the source is
 * paused until the target has said whether its own copy runs (libvirt's migration protocol, version
 * 3). If that answer is lost, the states of both copies tell which one is to go on.
 */

/* As virDomainGetState() has them. VIR_DOMAIN_SHUTOFF: libvirt does not know the guest. */
struct migration_copy {
	int state, reason;
};

enum migration_verdict {
	MIGRATION_UNDECIDED, /* not known yet, or in post-copy, where each copy needs the other */
	MIGRATION_STAYS,     /* the target has no copy: the source's goes on */
	MIGRATION_LEFT,      /* the target's copy is complete: the source's must not go on */
};

/*
 * Looks at the copy here and, at the URI `target`, at the one there, until there is a verdict or
 * the time is over. `options` are those of the migration. `ret_source` is the copy here, as last
 * seen.
 */
enum migration_verdict migration_settle_find(const struct virt_request *request, const char *target,
	const char *options, const struct deadline *deadline, struct migration_copy *ret_source);

/* Does what the verdict says, and answers: nothing if the guest stays here, else what happened. */
int migration_settle_apply(const struct virt_request *request, enum migration_verdict verdict,
	const struct migration_copy *source);

#endif
