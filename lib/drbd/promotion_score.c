// SPDX-License-Identifier: GPL-2.0-or-later
/* promotion_score: compares a node's transient attribute with adjust_master_score. */
#include "promotion_score.h"

#include <stdio.h>
#include <string.h>

#include "base/xml.h"
#include "cib/cib.h"

#define DEFAULT_UPTODATE 1000

long promotion_score_uptodate(const xmlNode *primitive)
{
	const char *scores = cib_parameter(primitive, "adjust_master_score");
	long consistent, remote, uptodate, best;
	char more;

	/* The stock agent replaces invalid scores with the default. */
	if (scores[strspn(scores, "0123456789 \t")] ||
		sscanf(scores, "%ld %ld %ld %ld %c", &consistent, &remote, &uptodate, &best,
			&more) != 4 ||
		consistent > remote || remote > uptodate || uptodate > best)
		return DEFAULT_UPTODATE;
	return uptodate;
}
