/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the promotion scores in the CIB say about a replica, with relevo's agent or the stock one.
 */
#ifndef RELEVO_PROMOTION_SCORE_H
#define RELEVO_PROMOTION_SCORE_H

#include <libxml/tree.h>
#include <stdbool.h>

/* The lowest score of a node whose disk is UpToDate. */
long promotion_score_uptodate(const xmlNode *primitive);

#endif
