// SPDX-License-Identifier: GPL-2.0-or-later
/* exclusion: updates the record of ring_exclusion.h while ringd cannot. The answer is empty. */
#include "base/helper.h"
#include "base/log.h"
#include "ring/ring_exclusion.h"

int main(void)
{
	char request[8];

	helper_read_request(request, sizeof(request));
	log_open("exclusion", "");
	ring_exclusion_update();
	return helper_answer(0, "%s", "");
}
