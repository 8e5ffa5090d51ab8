/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The report of a drill, as text and JSON, compared with the previous drill. */
#ifndef RELEVO_DRILL_REPORT_H
#define RELEVO_DRILL_REPORT_H

#include <jansson.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>

#include "relocate/relocation_record.h"

/* How it is written: seconds with two decimals, not with seventeen. */
#define DRILL_JSON (JSON_INDENT(1) | JSON_REAL_PRECISION(8))

/* Makes sure that a report can be written to the folder. 0 or -errno. */
int drill_report_prepare(const char *folder);

/* Where reports are, unless a person names another folder. */
#define DRILL_FOLDER "/var/lib/relevo/drills"

/*
 * The newest report in the folder whose file begins so, by what its three files have in common.
 * False if there is none.
 */
bool drill_report_newest(const char *folder, const char *prefix, char ret_path[PATH_MAX]);

/*
 * The newest report of such a drill in the folder, for json_decref(). NULL: there is none, or the
 * node was empty in only one of the two, so that their times cannot be compared.
 */
json_t *drill_report_last(const char *folder, const struct relocation_record *record);

json_t *drill_report_json(const struct relocation_record *record);

/* For people; with the figures of the last one, if there is one. */
void drill_report_print(const json_t *report, const json_t *last, FILE *to);

/*
 * Writes NAME.json, NAME.txt and NAME.svg, or none of them. 0 or -errno, and what they have in
 * common.
 */
int drill_report_save(const char *folder, const struct relocation_record *record,
	const json_t *report, const json_t *last, char ret_path[PATH_MAX]);

#endif
