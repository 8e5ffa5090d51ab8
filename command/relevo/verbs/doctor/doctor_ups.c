// SPDX-License-Identifier: GPL-2.0-or-later
/* doctor_ups: finds a SHUTDOWNCMD as the manual had it before release 0.22.1. */
#include "verbs/doctor/doctor_ups.h"

#include "cli/common.h"
#include "remote/shell.h"
#include "remote/ssh.h"

/* Debian has the first, and the RPM distributions the second. */
static const char *const upsmon_files[] = { "/etc/nut/upsmon.conf", "/etc/ups/upsmon.conf", NULL };

bool doctor_gather_ups(struct doctor_facts *facts, const struct deadline *deadline)
{
	const char *const *file = upsmon_files;
	auto_free char *reply = NULL;

	while (*file && access(*file, R_OK) != 0)
		file++;
	if (!*file)
		return true;
	reply = host_run(facts->node, facts->node,
		shell_command("relevo_find_ups_omissions %s", *file), deadline_left(deadline),
		NULL);
	if (!reply)
		return false;
	if (*reply) {
		facts->ups_file = *file;
		facts->ups_omissions = words_join(words_split(reply), " and ");
	}
	return true;
}

void check_ups_command(struct doctor *doctor)
{
	const struct doctor_facts *facts = doctor->facts;

	if (!facts->ups_file)
		return;
	doctor_find(doctor, "SHUTDOWNCMD in %s runs relevo shutdown without %s", facts->ups_file,
		facts->ups_omissions);
	doctor_advise(doctor,
		"once all hosts have this release, use the line under \"Shut down from a UPS\" in docs/maintenance.md, and restart nut-monitor");
}
