// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * domain_precedence: each start locks the byte of STATE_DIR that has the number of its process.
 * Those numbers give the order in which Pacemaker began the starts, whichever gets a CPU first.
 */
#include "domain_precedence.h"

#include <fcntl.h>
#include <stdbool.h>
#include <sys/resource.h>
#include <unistd.h>

#include "base/state.h"

#define ADVANTAGE 10

static bool has_precedence;
static int usual_nice;

void domain_precedence_claim(void)
{
	struct flock own = { .l_type = F_RDLCK, .l_start = getpid(), .l_len = 1 };
	struct flock earlier = { .l_type = F_WRLCK, .l_len = getpid() };
	int fd = open(STATE_DIR, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	usual_nice = getpriority(PRIO_PROCESS, 0);
	has_precedence = fd >= 0 && fcntl(fd, F_OFD_SETLK, &own) == 0 &&
			 fcntl(fd, F_OFD_GETLK, &earlier) == 0 && earlier.l_type == F_UNLCK &&
			 setpriority(PRIO_PROCESS, 0, usual_nice - ADVANTAGE) == 0;
}

void domain_precedence_end(void)
{
	if (has_precedence)
		setpriority(PRIO_PROCESS, 0, usual_nice);
}
