/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Runs the helpers that call libvirt, and records why an operation on a guest failed. */
#ifndef RELEVO_DOMAIN_HELPER_H
#define RELEVO_DOMAIN_HELPER_H

#include "base/deadline.h"
#include "base/helper.h"
#include "domain.h"

/* Sets the reason of a failure, which may quote the one before, and returns `error`. */
int domain_fail(struct domain *domain, int error, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/*
 * Runs a helper (helper.h). 0 and its answer, or -errno and the reason in `why`; `ret->begun` is
 * set either way. `ret` may be NULL.
 */
int domain_run_helper(struct domain *domain, const char *helper, const char *const fields[],
	const struct deadline *deadline, struct answer *ret);

/*
 * Has a helper that calls libvirt do `verb` with the guest. The same, and 1 with a reason if
 * libvirt does not know the guest.
 */
int domain_ask_helper(struct domain *domain, const char *helper, const char *verb,
	const char *argument, const struct deadline *deadline, struct answer *ret);

/* The same with the helper virt. */
int domain_ask_libvirt(struct domain *domain, const char *verb, const char *argument,
	const struct deadline *deadline, struct answer *ret);

#endif
