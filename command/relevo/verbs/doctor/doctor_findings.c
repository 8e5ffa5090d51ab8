// SPDX-License-Identifier: GPL-2.0-or-later
/* doctor_findings: collects what the checks find, with advice and commands. */
#include "verbs/doctor/doctor_findings.h"

#include "cli/common.h"
#include "cli/quote.h"
#include "cluster/constraints.h"
#include "cluster/node_status.h"

void doctor_find(struct doctor *doctor, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	arena_append(doctor->findings, doctor->count,
		(struct finding){ .check = doctor->check, .what = arena_vprintf(format, args) });
	va_end(args);
}

void doctor_advise(struct doctor *doctor, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	doctor->findings[doctor->count - 1].mend = arena_vprintf(format, args);
	va_end(args);
}

void doctor_command(struct doctor *doctor, ...)
{
	va_list args;

	va_start(args, doctor);
	doctor_shell(doctor, "%s%s",
		doctor->file ? arena_printf("CIB_file=%s ", shell_word(doctor->file)) : "",
		shell_line(args));
	va_end(args);
}

void doctor_set_property(struct doctor *doctor, const char *name, const char *value)
{
	doctor_command(doctor, "crm_attribute", "--name", name, "--update", value, NULL);
}

void doctor_set_parameter(
	struct doctor *doctor, const char *id, const char *name, const char *value)
{
	doctor_command(doctor, "crm_resource", "--resource", id, "--set-parameter", name,
		"--parameter-value", value, NULL);
}

void doctor_set_meta(struct doctor *doctor, const char *id, const char *name, const char *value)
{
	doctor_command(doctor, "crm_resource", "--resource", id, "--meta", "--set-parameter", name,
		"--parameter-value", value, NULL);
}

void doctor_modify(struct doctor *doctor, const char *xml)
{
	doctor_command(doctor, "cibadmin", "--modify", "--xml-text", xml, NULL);
}

void doctor_shell(struct doctor *doctor, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	doctor->findings[doctor->count - 1].command = arena_vprintf(format, args);
	va_end(args);
}

void doctor_suggest_join(struct doctor *doctor)
{
	const xmlNode *guest = cib_next_of_agent(doctor->cib, guest_agents, NULL);

	if (cluster_has_single_node(doctor->cib))
		doctor_shell(doctor, "relevo join --alone");
	cib_each_node (node, doctor->cib) {
		const char *name = xml_get(node, "uname");

		if (strcmp(name, doctor->facts->node) != 0 && constraints_allow(guest, name)) {
			doctor_shell(doctor, "relevo join %s", shell_word(name));
			return;
		}
	}
}

void doctor_find_reason(struct doctor *doctor, const char *subject, const char *reason)
{
	const char *remedy = strrchr(reason, '(');

	if (!remedy || remedy == reason) {
		doctor_find(doctor, "%s: %s", subject, reason);
		return;
	}
	doctor_find(doctor, "%s: %.*s", subject, (int)(remedy - 1 - reason), reason);
	doctor_advise(doctor, "%.*s", (int)strcspn(remedy + 1, ")"), remedy + 1);
}
