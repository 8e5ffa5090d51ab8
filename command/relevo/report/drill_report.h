/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The report of a drill, as text and JSON, compared with the previous drill. */
#ifndef RELEVO_DRILL_REPORT_H
#define RELEVO_DRILL_REPORT_H

#include <jansson.h>

#include "cli/common.h"
#include "relocate/relocation_record.h"

/* The JSON flags: seconds get two decimals, not seventeen. */
#define DRILL_JSON (JSON_INDENT(1) | JSON_REAL_PRECISION(8))

/* Makes sure that a report can be written to the folder. 0 or -errno. */
int drill_report_prepare(const char *folder);

/* The default directory for reports. */
#define DRILL_FOLDER "/var/lib/relevo/drills"

/*
 * Finds the newest report whose name has this prefix, and returns the name without an extension.
 * NULL if there is none.
 */
const char *drill_report_newest(const char *folder, const char *prefix);

/*
 * The newest report of such a drill, for json_decref(). NULL if there is none, or if the node ran
 * no services in only one of the two drills, so that their times are not comparable.
 */
json_t *drill_report_last(const char *folder, const struct relocation_record *record);

json_t *drill_report_json(const struct relocation_record *record);

/* Prints the report as text, with the figures of the previous drill if there is one. */
void drill_report_print(const json_t *report, const json_t *last, FILE *to);

/* Writes NAME.json, NAME.txt and NAME.svg, or none of them. Returns 0 and NAME, or -errno. */
int drill_report_save(const char *folder, const struct relocation_record *record,
	const json_t *report, const json_t *last, char ret_path[PATH_MAX]);

#endif
