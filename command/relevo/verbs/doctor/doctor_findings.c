// SPDX-License-Identifier: GPL-2.0-or-later
/* doctor_findings: collects what the checks find, with advice and commands. */
#include "verbs/doctor/doctor_findings.h"

#include <err.h>
#include <libxml/tree.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/message.h"
#include "cli/quote.h"
#include "cluster/constraints.h"
#include "cluster/node_status.h"

/* vasprintf(3) that ends the program where that fails. */
__attribute__((format(printf, 1, 0))) static char *format_text(const char *format, va_list args)
{
	char *text;

	if (vasprintf(&text, format, args) < 0)
		err(EXIT_REFUSED, "relevo");
	return text;
}

static void *check_allocation(void *memory)
{
	if (!memory)
		err(EXIT_REFUSED, "relevo");
	return memory;
}

void *doctor_add(void *array, int *count, size_t size)
{
	char *more = check_allocation(realloc(array, size * ((size_t)*count + 1)));

	memset(more + size * (size_t)*count, 0, size);
	(*count)++;
	return more;
}

void doctor_find(struct doctor *doctor, const char *format, ...)
{
	va_list args;

	doctor->findings = doctor_add(doctor->findings, &doctor->count, sizeof(*doctor->findings));
	va_start(args, format);
	doctor->findings[doctor->count - 1] =
		(struct finding){ .check = doctor->check, .what = format_text(format, args) };
	va_end(args);
}

void doctor_advise(struct doctor *doctor, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	doctor->findings[doctor->count - 1].mend = format_text(format, args);
	va_end(args);
}

void doctor_command(struct doctor *doctor, ...)
{
	char *command = NULL;
	size_t size;
	FILE *to = check_allocation(open_memstream(&command, &size));
	va_list args;

	if (doctor->file) {
		auto_free char *file = shell_quote(doctor->file);

		fprintf(to, "CIB_file=%s ", file);
	}
	va_start(args, doctor);
	for (const char *word = va_arg(args, const char *); word;) {
		auto_free char *quoted = shell_quote(word);

		word = va_arg(args, const char *);
		fprintf(to, "%s%s", quoted, word ? " " : "");
	}
	va_end(args);
	if (fclose(to) != 0)
		err(EXIT_REFUSED, "relevo");
	doctor->findings[doctor->count - 1].command = command;
}

void doctor_shell(struct doctor *doctor, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	doctor->findings[doctor->count - 1].command = format_text(format, args);
	va_end(args);
}

void doctor_forget(struct doctor *doctor)
{
	for (int i = 0; i < doctor->count; i++) {
		free(doctor->findings[i].what);
		free(doctor->findings[i].mend);
		free(doctor->findings[i].command);
	}
	free(doctor->findings);
	doctor->findings = NULL;
	doctor->count = 0;
}

void doctor_suggest_join(struct doctor *doctor)
{
	const xmlNode *guest = cib_next_of_agent(doctor->cib, guest_agents, NULL);

	if (cluster_has_single_node(doctor->cib))
		doctor_shell(doctor, "relevo join --alone");
	cib_each_node (node, doctor->cib) {
		const char *name = xml_get(node, "uname");

		if (strcmp(name, doctor->facts->node) != 0 && constraints_allow(guest, name)) {
			auto_free char *quoted = shell_quote(name);

			doctor_shell(doctor, "relevo join %s", quoted);
			return;
		}
	}
}
