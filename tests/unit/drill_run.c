// SPDX-License-Identifier: GPL-2.0-or-later
/* relocate_round_trip: how often a drill looks at the cluster. */
#include "command/relevo/relocate/relocate.c"

#include "tap.h"

int main(void)
{
	same(pause_after(0), 200, "cheap looks are five a second");
	same(pause_after(200), 1800, "dear ones have a tenth of the time");
	same(pause_after(60000), 3000, "... and still see what happens");
	return done();
}
