// SPDX-License-Identifier: GPL-2.0-or-later
/* prompt: asks for confirmation on the terminal. */
#include "cli/prompt.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "cli/message.h"

enum exit_code cli_confirm(bool yes, const char *word, FILE *output)
{
	char answer[256] = "";

	fflush(output);
	if (yes)
		return EXIT_OK;
	if (!isatty(STDIN_FILENO))
		return cli_error(0, "add --yes to skip the confirmation",
			"cannot prompt: standard input is not a terminal");
	if (ferror(output))
		return cli_error(0, "add --yes to skip the confirmation",
			"nothing was done: the plan could not be shown");
	if (word)
		fprintf(output, "Type %s to begin: ", word);
	else
		fputs("Begin? [y/N] ", output);
	fflush(output);
	if (!fgets(answer, sizeof(answer), stdin))
		*answer = '\0';
	answer[strcspn(answer, "\r\n")] = '\0';
	if (word ? strcmp(answer, word) == 0 : *answer == 'y' || *answer == 'Y')
		return EXIT_OK;
	return cli_error(0, NULL, "nothing was done");
}
