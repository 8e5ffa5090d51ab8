// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_precedence: the first start holds a lock on STATE_DIR itself, until it exits. */
#include "domain_precedence.h"

#include <fcntl.h>
#include <stdbool.h>
#include <sys/file.h>
#include <sys/resource.h>

#include "base/state.h"

#define ADVANTAGE 10

static bool has_precedence;
static int usual_nice;

void domain_precedence_claim(void)
{
	int fd = open(STATE_DIR, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	usual_nice = getpriority(PRIO_PROCESS, 0);
	has_precedence = fd >= 0 && flock(fd, LOCK_EX | LOCK_NB) == 0 &&
			 setpriority(PRIO_PROCESS, 0, usual_nice - ADVANTAGE) == 0;
}

void domain_precedence_end(void)
{
	if (has_precedence)
		setpriority(PRIO_PROCESS, 0, usual_nice);
}
