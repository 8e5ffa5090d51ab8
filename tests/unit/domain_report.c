// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_report: a code for each condition, and words for each that is not plain. */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "agents/domain/domain.h"
#include "agents/domain/domain_condition.h"
#include "agents/domain/domain_power.h"
#include "agents/domain/domain_report.h"
#include "agents/domain/domain_settings.h"
#include "base/cleanup.h"
#include "ocf/ocf.h"
#include "tap.h"

/* So many bytes of a reason pacemaker keeps (EXIT_REASON_MAX_LEN of its executor, with an end). */
#define KEPT 127

static const struct {
	enum domain_condition condition;
	enum ocf probe, monitor;
} rows[] = {
	{ DOMAIN_UNKNOWN, OCF_ERR_GENERIC, OCF_ERR_GENERIC },
	{ DOMAIN_ABSENT, OCF_NOT_RUNNING, OCF_NOT_RUNNING },
	{ DOMAIN_HALF_STARTED, OCF_ERR_GENERIC, OCF_ERR_GENERIC },
	{ DOMAIN_RUNNING, OCF_SUCCESS, OCF_SUCCESS },
	{ DOMAIN_SILENT, OCF_DEGRADED, OCF_DEGRADED },
	{ DOMAIN_FORGOTTEN, OCF_DEGRADED, OCF_DEGRADED },
	{ DOMAIN_DIVERTED, OCF_DEGRADED, OCF_DEGRADED },
	{ DOMAIN_MIRRORS_DUE, OCF_DEGRADED, OCF_DEGRADED },
	{ DOMAIN_UNREPLICATED, OCF_DEGRADED, OCF_DEGRADED },
	{ DOMAIN_STALLED, OCF_DEGRADED, OCF_DEGRADED },
	{ DOMAIN_STOPPED, OCF_DEGRADED, OCF_DEGRADED },
	{ DOMAIN_FROZEN, OCF_ERR_GENERIC, OCF_ERR_GENERIC },
	{ DOMAIN_PAUSED, OCF_DEGRADED, OCF_DEGRADED },
	{ DOMAIN_IO_ERROR, OCF_ERR_GENERIC, OCF_ERR_GENERIC },
	{ DOMAIN_FORFEITED, OCF_ERR_GENERIC, OCF_ERR_GENERIC },
	{ DOMAIN_MIGRATING, OCF_ERR_GENERIC, OCF_DEGRADED },
	{ DOMAIN_SUSPENDED, OCF_ERR_GENERIC, OCF_ERR_GENERIC },
	{ DOMAIN_CRASHED, OCF_ERR_GENERIC, OCF_ERR_GENERIC },
	{ DOMAIN_ENDED, OCF_ERR_GENERIC, OCF_ERR_GENERIC },
};

/* What the agent says of a start that failed, as pacemaker keeps it. */
static void read_reason(int r, const char *why, char ret[KEPT + 1])
{
	struct domain domain = { .uri = "qemu:///system", .name = "mail-server" };
	int file = memfd_create("reason", 0), before = dup(STDERR_FILENO);
	char text[4096] = "";
	const char *reason;

	snprintf(domain.why, sizeof(domain.why), "%s", why);
	dup2(file, STDERR_FILENO);
	domain_report_not_started(r, &domain);
	dup2(before, STDERR_FILENO);
	close(before);
	if (pread(file, text, sizeof(text) - 1, 0) <= 0)
		text[0] = '\0';
	close(file);
	reason = strchr(text, ':');
	snprintf(ret, KEPT + 1, "%s", reason ? reason + 1 : "");
	ret[strcspn(ret, "\n")] = '\0';
}

static void refused_starts(void)
{
	static const struct {
		int r;
		const char *why, *help;
	} starts[] = {
		{ -ENOSPC,
			"cannot write the state file '/run/relevo/domain-mail-server': No space left on device",
			"df -h /run/relevo" },
		{ -EACCES,
			"cannot write the state file '/run/relevo/domain-mail-server': Permission denied",
			"as root" },
		{ DOMAIN_UNREACHABLE,
			"Failed to connect socket to '/var/run/libvirt/libvirt-sock': Connection refused",
			"systemctl start libvirtd" },
		{ DOMAIN_BLOCKED,
			"libvirtd considers it running because of '/run/libvirt/qemu/mail-server.xml'",
			"mail-server.xml' (stop libvirtd, remove that file, start libvirtd)" },
		{ DOMAIN_REFUSED,
			"operation failed: domain 'mail' already exists with uuid 5c1f3e9a-6a4b-4f0e-9a52-0d5d8c1a7b01",
			"virsh list --all" },
	};
	char reason[KEPT + 1];

	setenv("OCF_EXIT_REASON_PREFIX", "ocf-exit-reason:", 1); /* as pacemaker does */
	for (size_t i = 0; i < ARRAY_SIZE(starts); i++) {
		read_reason(starts[i].r, starts[i].why, reason);
		ok(strstr(reason, starts[i].help), "pacemaker keeps what helps: %s", reason);
	}
}

int main(void)
{
	refused_starts();
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		for (int probe = 0; probe < 2; probe++) {
			struct domain_verdict verdict =
				domain_verdict(rows[i].condition, !probe, DOMAIN_IO_FAIL);
			bool plain = verdict.code == OCF_SUCCESS || verdict.code == OCF_NOT_RUNNING;

			ok(verdict.code == (probe ? rows[i].probe : rows[i].monitor),
				"condition %d is %d", rows[i].condition, verdict.code);
			ok(plain ? !verdict.words : verdict.words && verdict.words[0], "... and %s",
				plain ? "nothing is said" : verdict.words);
		}
	same(ARRAY_SIZE(rows), DOMAIN_ENDED + 1, "each condition has a row here");
	same(domain_verdict(DOMAIN_IO_ERROR, false, DOMAIN_IO_DEGRADE).code, OCF_DEGRADED,
		"an I/O error is what the operator says: degraded");
	same(domain_verdict(DOMAIN_IO_ERROR, false, DOMAIN_IO_RESUME).code, OCF_DEGRADED,
		"... or resumed");
	same(domain_verdict(DOMAIN_CRASHED, false, DOMAIN_IO_RESUME).code, OCF_ERR_GENERIC,
		"which changes nothing else");
	return done();
}
