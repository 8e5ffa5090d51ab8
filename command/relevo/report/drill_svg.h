/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The timeline of a drill as SVG: where each service ran, and its downtime. */
#ifndef RELEVO_DRILL_SVG_H
#define RELEVO_DRILL_SVG_H

#include <stdio.h>

#include "relocate/relocation_record.h"

void drill_svg_print(const struct relocation_record *record, FILE *to);

#endif
