// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_report: the code and the reason line for the cluster, and the lines in the system log. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "base/log.h"
#include "base/state.h"
#include "domain.h"
#include "domain_condition.h"
#include "domain_migration.h"
#include "domain_power.h"
#include "domain_report.h"
#include "domain_settings.h"
#include "guest/health_marks.h"
#include "ocf/ocf.h"

struct domain_verdict domain_verdict(
	enum domain_condition condition, bool recurring, enum domain_on_io_error on_io_error)
{
	static const struct domain_verdict verdicts[] = {
		[DOMAIN_UNKNOWN] = { OCF_ERR_GENERIC, "is in an unknown state", NULL },
		[DOMAIN_ABSENT] = { OCF_NOT_RUNNING, NULL, NULL },
		[DOMAIN_HALF_STARTED] = { OCF_ERR_GENERIC,
			"is partly started: libvirt has not finished an earlier start",
			"stop it first" },
		[DOMAIN_RUNNING] = { OCF_SUCCESS, NULL, NULL },
		[DOMAIN_SILENT] = { OCF_DEGRADED, "runs, but libvirt does not answer",
			"check libvirt's daemon" },
		[DOMAIN_FORGOTTEN] = { OCF_DEGRADED, "runs, but libvirt does not know it",
			"shut it down from inside the guest" },
		[DOMAIN_DIVERTED] = { OCF_DEGRADED,
			"runs, but its next start would lack what it has written",
			"see External snapshots in the manual" },
		[DOMAIN_MIRRORS_DUE] = { OCF_DEGRADED,
			"has not applied its new list of DRBD resources", NULL },
		[DOMAIN_UNREPLICATED] = { OCF_DEGRADED,
			"runs, but its firmware state is not replicated", NULL },
		[DOMAIN_STALLED] = { OCF_DEGRADED, HEALTH_REASON_STALLED, NULL },
		[DOMAIN_STOPPED] = { OCF_DEGRADED, "has a QEMU process that a signal has stopped",
			"kill -CONT continues it" },
		[DOMAIN_FROZEN] = { OCF_ERR_GENERIC,
			"has a QEMU process that a signal has stopped for too long", NULL },
		[DOMAIN_PAUSED] = { OCF_DEGRADED, "is paused", "virsh resume continues it" },
		[DOMAIN_IO_ERROR] = { OCF_ERR_GENERIC, "is paused by an I/O error",
			"check its disks; the parameter on_io_error sets how the cluster reacts" },
		[DOMAIN_FORFEITED] = { OCF_ERR_GENERIC,
			"still gets I/O errors although its storage is back",
			"NFS may have dropped its lock; only a restart helps" },
		[DOMAIN_MIGRATING] = { OCF_DEGRADED, "is paused for a migration", NULL },
		[DOMAIN_SUSPENDED] = { OCF_ERR_GENERIC, "has suspended itself",
			"virsh dompmwakeup wakes it" },
		[DOMAIN_CRASHED] = { OCF_ERR_GENERIC, "has crashed",
			"its console or log may show why" },
		[DOMAIN_ENDED] = { OCF_ERR_GENERIC, "has shut down, but is not removed yet",
			"stop removes it" },
	};
	static const struct domain_verdict partly_here = { OCF_ERR_GENERIC,
		"is only partly here: a migration has not finished", "stop removes that part" };
	struct domain_verdict verdict = verdicts[condition];

	if (condition == DOMAIN_MIGRATING && !recurring)
		return partly_here;
	if (condition == DOMAIN_IO_ERROR && on_io_error != DOMAIN_IO_FAIL)
		verdict.code = OCF_DEGRADED;
	return verdict;
}

enum ocf domain_report_verdict(const struct domain *domain, const struct domain_verdict *verdict,
	const char *cause, bool is_new)
{
	const char *hint = verdict->hint;

	if (verdict->code != OCF_DEGRADED)
		return ocf_fail(
			verdict->code, 0, hint, "guest '%s' %s", domain->name, verdict->words);
	return ocf_degraded(is_new, verdict->code, "guest '%s' %s, since %s%s%s%s%s%s",
		domain->name, verdict->words, domain->since, cause ? ": " : "", cause ? cause : "",
		hint ? " (" : "", hint ? hint : "", hint ? ")" : "");
}

enum ocf domain_report_unknown(int r, const struct domain *domain, const char *state)
{
	if (r == -EINPROGRESS)
		return ocf_fail(OCF_ERR_GENERIC, 0,
			"wait for its end; aborting it would lose the guest",
			"guest '%s' is in the post-copy phase of a migration, and runs on the target",
			domain->name);
	if (r == -ENOTUNIQ)
		return ocf_fail(OCF_ERR_GENERIC, 0, "copy its definition here, or stop the guest",
			"guest '%s' runs here, and may belong to this resource", domain->name);
	if (r == -EPROTONOSUPPORT)
		return ocf_fail(OCF_ERR_INSTALLED, 0,
			"correct the parameter hypervisor, or install libvirt's driver for it",
			"cannot look for guest '%s': %s", domain->name, domain->why);
	if (domain->name[0])
		return ocf_fail(OCF_ERR_GENERIC, 0, NULL, "cannot tell whether guest '%s' runs: %s",
			domain->name, domain->why[0] ? domain->why : strerror(-r));
	if (domain->why[0])
		return ocf_fail(OCF_ERR_GENERIC, 0, NULL, "cannot read '%s': %s",
			guest.claim.config, domain->why);
	return ocf_fail(OCF_ERR_GENERIC, -r, "remove that file if its guest does not run here",
		"cannot read the state file '" STATE_DIR "/%s'", state);
}

/* True for an error that the next try may not have: it says nothing about this node. */
static bool is_temporary(int r)
{
	return r == -ETIMEDOUT || r == -EBUSY || r == -EAGAIN || r == -ENOMEM || r == -EIO;
}

enum ocf domain_report_unidentified(int r, const struct domain *domain)
{
	if (guest.claim.config)
		return ocf_fail(is_temporary(r) ? OCF_ERR_GENERIC : OCF_ERR_INSTALLED, 0,
			r == -EBADMSG || r == -EINVAL
				? "give what virsh dumpxml prints of one guest; or for Xen an xl configuration"
				: "every node that may run the guest needs this file",
			"cannot read '%s': %s", guest.claim.config, domain->why);
	if (r == -ENOENT)
		return ocf_fail(OCF_ERR_INSTALLED, 0,
			"define it with virsh define, or set the parameter config",
			"cannot find guest '%s' on '%s': it is not defined", domain->name,
			domain->uri);
	return ocf_fail(OCF_ERR_GENERIC, 0, NULL, "cannot find guest '%s' on '%s': %s",
		domain->name, domain->uri, domain->why);
}

/* What helps against a start that was refused; "" if nothing is known to. */
static void write_hint(int r, const struct domain *domain, char hint[512])
{
	hint[0] = '\0';
	if (r == -EACCES || r == -EPERM)
		snprintf(hint, 512, "run it as root");
	else if (r == -ENOSPC)
		snprintf(hint, 512, "free some space in /run: df -h " STATE_DIR);
	else if (r == DOMAIN_UNREACHABLE)
		snprintf(hint, 512, "libvirtd must run there: systemctl start libvirtd");
	else if (r == DOMAIN_BLOCKED)
		snprintf(hint, 512,
			"stop libvirtd, remove that file, start libvirtd; running guests are not affected by that");
	else if (strstr(domain->why, "is not active") && !guest.start_resources)
		snprintf(hint, 512, "set start_resources=true"); /* a network or a storage pool */
	else if (strstr(domain->why, "with uuid"))
		snprintf(hint, 512,
			"virsh list --all shows the other; undefine what is left over, else each needs its own name and UUID");
}

enum ocf domain_report_not_started(int r, const struct domain *domain)
{
	enum ocf code = r == -ENODEV || r == DOMAIN_NO_DRIVER ? OCF_ERR_INSTALLED
			: r == -ENOTSUP                       ? OCF_ERR_CONFIGURED
			: r == -EACCES || r == -EPERM         ? OCF_ERR_PERM
							      : OCF_ERR_GENERIC;
	char hint[512];

	write_hint(r, domain, hint);
	return ocf_fail(code, 0, *hint ? hint : NULL, "cannot start guest '%s' on '%s': %s",
		domain->name, domain->uri, domain->why);
}

enum ocf domain_report_service(enum domain_service_result result, const struct domain *domain)
{
	if (result == DOMAIN_SERVICE_GOOD)
		return OCF_SUCCESS;
	if (result == DOMAIN_SERVICE_FAILED)
		return ocf_fail(
			OCF_ERR_GENERIC, 0, NULL, "guest '%s' %s", domain->name, domain->why);
	return ocf_degraded(result == DOMAIN_SERVICE_NEWLY_DOWN, OCF_DEGRADED, "guest '%s' %s",
		domain->name, domain->why);
}

void domain_log_save(int r, const struct domain *domain)
{
	if (r >= 0)
		log_line(LOG_INFO, "saved guest '%s' in '%s'", domain->name, guest.snapshot);
	if (r == 1)
		log_line(LOG_WARNING,
			"guest '%s' is saved on this node alone: if it runs on another one, remove '%s/%s.state' before it starts here again, because its disks will have changed",
			domain->name, guest.snapshot, domain->name);
	if (r < 0)
		log_line(LOG_WARNING, "cannot save guest '%s' in '%s', so it is shut down: %s",
			domain->name, guest.snapshot, domain->why);
}

void domain_log_config(int r, const struct domain *domain)
{
	const char *path = guest.claim.config;

	if (r < 0)
		log_line(LOG_WARNING, "cannot write the XML of guest '%s' to '%s': %s",
			domain->name, path, domain->why);
	else if (r == 1)
		log_line(LOG_INFO, "wrote the XML of guest '%s' to '%s'", domain->name, path);
}

void domain_log_tuning(int r, const struct domain *domain)
{
	if (r != 0)
		log_line(LOG_WARNING,
			"guest '%s' runs without the memory, vcpus or cpus of its parameters: %s",
			domain->name, domain->why);
}

void domain_log_end(int r, const struct domain *domain)
{
	if (r == DOMAIN_SHUT_DOWN)
		log_line(LOG_INFO, "guest '%s' has shut down", domain->name);
	else
		log_line(LOG_WARNING, "forcibly stopped guest '%s'%s", domain->name,
			r == DOMAIN_DESTROYED ? "" : " without libvirt, which did not stop it");
}

void domain_log_notes(char *notes, const struct domain *domain)
{
	for (char *note; (note = strsep(&notes, "\t"));)
		if (*note)
			log_line(LOG_WARNING, "guest '%s' %s", domain->name, note);
}

void domain_log_migration(const struct domain *domain, const char *target,
	const struct domain_migration_result *result)
{
	if (result->warning[0])
		log_line(LOG_WARNING, "guest '%s' is now on '%s', but %s", domain->name, target,
			result->warning);
	if (result->rest[0])
		log_line(LOG_WARNING,
			"guest '%s' is now on '%s', but a stop here must remove what is left: %s",
			domain->name, target, result->rest);
	log_line(LOG_INFO, "migrated guest '%s' to '%s': %s", domain->name, target,
		result->duration);
}
