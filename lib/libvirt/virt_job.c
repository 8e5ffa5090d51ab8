// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * virt_job: ends migrations and backups, through libvirt or, as that cannot abort a job of a Xen
 * guest, through its saver.
 */
#include <errno.h>
#include <libvirt/virterror.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/deadline.h"
#include "guest/xen.h"
#include "virt_helper.h"

/* How often a job that was aborted is looked at, in ms. */
#define LOOK_INTERVAL 50

int virt_job_abort(virDomainPtr domain)
{
	if (!virt_is_xen(domain))
		return virDomainAbortJob(domain);
	return xen_save_end((int)virDomainGetID(domain)) < 0 ? -1 : 0;
}

/* The job that libvirt does with the domain: a virDomainJobOperation, 0 for none, or -1. */
static int get_operation(virDomainPtr domain)
{
	virTypedParameterPtr params = NULL;
	int type = VIR_DOMAIN_JOB_NONE, count = 0, found = 0;

	if (virDomainGetJobStats(domain, &type, &params, &count, 0) < 0)
		return virGetLastErrorCode() == VIR_ERR_NO_DOMAIN ||
				       virGetLastErrorCode() == VIR_ERR_OPERATION_INVALID
			       ? 0
			       : -1;
	if (type != VIR_DOMAIN_JOB_NONE)
		virTypedParamsGetInt(params, count, VIR_DOMAIN_JOB_OPERATION, &found);
	virTypedParamsFree(params, count);
	return found;
}

/* True if the domain is paused, and for this reason. */
static bool is_paused_for(virDomainPtr domain, int reason)
{
	int state = 0, found = 0;

	return virDomainGetState(domain, &state, &found, 0) == 0 && state == VIR_DOMAIN_PAUSED &&
	       found == reason;
}

/* libvirt reports no job of a Xen guest; but while it is migrated or saved, it has a saver. */
static int end_saver(virDomainPtr domain, const struct deadline *deadline)
{
	int id = (int)virDomainGetID(domain), r;

	while ((r = xen_save_end(id)) == 1) {
		if (deadline_left(deadline) == 0)
			return helper_answer(EBUSY,
				"its migration is still running, although the save process was told to exit");
		poll(NULL, 0, LOOK_INTERVAL);
	}
	return r < 0 ? helper_answer(-r, "its save process cannot be stopped: %s", strerror(-r))
		     : helper_answer(0, "over");
}

int virt_job_end(virDomainPtr domain, const struct virt_request *request)
{
	struct deadline deadline = deadline_in(atol(request->argument));
	bool post_copy = false;
	int now;

	if (virt_is_xen(domain))
		return end_saver(domain, &deadline);
	while ((now = get_operation(domain)) == VIR_DOMAIN_JOB_OPERATION_MIGRATION_OUT) {
		/* libvirt keeps this job for ever, unless somebody resumes it or ends the domain.
		 */
		if (is_paused_for(domain, VIR_DOMAIN_PAUSED_POSTCOPY_FAILED))
			return helper_answer(0, "failed");
		post_copy = is_paused_for(domain, VIR_DOMAIN_PAUSED_POSTCOPY);
		if (deadline_left(&deadline) == 0)
			return post_copy
				       ? helper_answer(EINPROGRESS, "it is still in post-copy")
				       : helper_answer(EBUSY,
						 "its migration is still running, although it was aborted");
		if (!post_copy)
			virDomainAbortJob(domain);
		poll(NULL, 0, LOOK_INTERVAL);
	}
	return now < 0 ? virt_answer_error() : helper_answer(0, "over");
}

enum virt_backup virt_job_end_backup(virDomainPtr domain, const struct deadline *deadline)
{
	enum virt_backup found = VIRT_BACKUP_NONE;
	int now;

	if (virt_is_xen(domain))
		return found;
	/* While libvirt begins one, it has no answer: -1. */
	while ((now = get_operation(domain)) == VIR_DOMAIN_JOB_OPERATION_BACKUP || now < 0) {
		if (deadline_left(deadline) == 0)
			return VIRT_BACKUP_STUCK;
		if (now > 0) {
			virDomainAbortJob(domain);
			found = VIRT_BACKUP_ENDED;
		}
		poll(NULL, 0, LOOK_INTERVAL);
	}
	return found;
}

bool virt_job_backup_was_whole(virDomainPtr domain, char *why, size_t size)
{
	virTypedParameterPtr params = NULL;
	int type, count = 0, operation = 0, success = 1;
	const char *error = NULL;

	*why = '\0';
	if (virDomainGetJobStats(domain, &type, &params, &count, VIR_DOMAIN_JOB_STATS_COMPLETED) <
		0)
		return true;
	virTypedParamsGetInt(params, count, VIR_DOMAIN_JOB_OPERATION, &operation);
	virTypedParamsGetBoolean(params, count, VIR_DOMAIN_JOB_SUCCESS, &success);
	virTypedParamsGetString(params, count, VIR_DOMAIN_JOB_ERRMSG, &error);
	if (operation == VIR_DOMAIN_JOB_OPERATION_BACKUP && !success)
		snprintf(why, size, "%s", error ? error : "");
	else
		success = 1;
	virTypedParamsFree(params, count);
	return success;
}
