/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the promotion scores in the CIB say about a replica, with relevo's agent or the stock one.
 */
#ifndef RELEVO_PROMOTION_SCORE_H
#define RELEVO_PROMOTION_SCORE_H

#include <libxml/tree.h>
#include <stdbool.h>

/* The lowest score of a node whose disk is UpToDate. */
long promotion_score_uptodate(const xmlNode *primitive);

/*
 * True if the node has the highest score: its disk is UpToDate, and it is primary or knows the
 * state of each other disk. Of a disconnected disk it can only know that it is out of date.
 */
bool promotion_score_is_best(const xmlNode *primitive, const xmlNode *node_state);

#endif
