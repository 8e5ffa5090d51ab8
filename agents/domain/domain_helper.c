// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_helper: runs the helpers that call libvirt, and records why an operation failed. */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/deadline.h"
#include "base/helper.h"
#include "base/log.h"
#include "domain.h"
#include "domain_helper.h"

/* Interval between attempts to reach libvirtd, in ms. */
#define RETRY_INTERVAL 300

int domain_fail(struct domain *domain, int error, const char *format, ...)
{
	char why[DOMAIN_WHY_MAX];
	va_list args;

	va_start(args, format);
	vsnprintf(why, sizeof(why), format, args);
	va_end(args);
	memcpy(domain->why, why, sizeof(why));
	return error;
}

int domain_run_helper(struct domain *domain, const char *helper, const char *const fields[],
	const struct deadline *deadline, struct answer *ret)
{
	struct answer unused;
	int r;

	if (!ret)
		ret = &unused;
	ret->begun = false;
	r = helper_ask(helper, fields, domain->guard, deadline, ret);
	return r < 0 ? domain_fail(domain, r, "%s", ret->text) : r;
}

/* Pauses before the next attempt to reach libvirtd. False if there is no time left for one. */
static bool wait_for_libvirtd(const struct domain *domain)
{
	if (deadline_left(&domain->patience) == 0)
		return false;
	deadline_pause(&domain->patience, RETRY_INTERVAL);
	return true;
}

int domain_ask_helper(struct domain *domain, const char *helper, const char *verb,
	const char *argument, const struct deadline *deadline, struct answer *ret)
{
	/* The guard is the name of the resource's state, which is also that in the guest's tag. */
	const char *const fields[] = { verb, domain->uri, domain->uuid, domain->name, argument,
		domain->guard, NULL };
	struct answer answer;
	int r;

	do
		r = domain_run_helper(domain, helper, fields, deadline, &answer);
	while (r == -ENOTCONN && wait_for_libvirtd(domain)); /* not connected: safe to repeat */
	log_trace("libvirt: %s '%s': %s", verb, domain->name, answer.text);
	if (ret)
		*ret = answer;
	if (r == 0 && strcmp(answer.text, "absent") == 0)
		return domain_fail(domain, 1, "libvirt does not know it");
	return r;
}

int domain_ask_libvirt(struct domain *domain, const char *verb, const char *argument,
	const struct deadline *deadline, struct answer *ret)
{
	return domain_ask_helper(domain, "virt", verb, argument, deadline, ret);
}
