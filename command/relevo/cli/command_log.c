// SPDX-License-Identifier: GPL-2.0-or-later
/* command_log: the user is the one who has logged in, also after sudo or su. */
#include "cli/command_log.h"

#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "base/log.h"
#include "cli/arena.h"
#include "cli/plain.h"
#include "cli/repeat_command.h"
#include "cli/words.h"

static const char *find_user(void)
{
	const char *name = getuid() == 0 ? getenv("SUDO_USER") : NULL;
	const struct passwd *user = getpwuid(getuid());

	if (!name || !*name)
		name = getlogin();
	if (name && *name)
		return arena_printf("%.*s", (int)strcspn(name, " "), name);
	return user ? user->pw_name : arena_printf("%u", (unsigned)getuid());
}

void command_log_begin(void)
{
	char line[REASON_MAX];

	log_open("relevo", "");
	log_line(LOG_NOTICE, "%s",
		plain_format(line, sizeof(line),
			arena_printf("user %s " COMMAND_LOG_RUNS "relevo %s", find_user(),
				words_join(repeat_command(), " "))));
}

void command_log_end(enum exit_code code)
{
	log_line(LOG_NOTICE, COMMAND_LOG_ENDS "%d", (int)code);
}
