/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Records in the system log who runs a changing subcommand. relevo log reads these lines. */
#ifndef RELEVO_COMMAND_LOG_H
#define RELEVO_COMMAND_LOG_H

#include "cli/message.h"

/* The lines are "user NAME runs: COMMAND" and "exit status N". Later releases must read them. */
#define COMMAND_LOG_RUNS "runs: "
#define COMMAND_LOG_ENDS "exit status "

/* The command is that of repeat_command.h, so it has no secrets. */
void command_log_begin(void);
void command_log_end(enum exit_code code);

#endif
