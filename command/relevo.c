// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relevo: the administrator's command. It parses the command line and runs one of the subcommands
 * in relevo/verbs/.
 */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/child.h"
#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/standard_streams.h"
#include "cli/command_log.h"
#include "cli/message.h"
#include "cli/options.h"
#include "cli/repeat_command.h"
#include "cli/subcommand.h"
#include "ocf/metadata.h"
#include "ocf/param.h"
#include "verbs/subcommands.h"

#define HELP_HINT "relevo --help lists the subcommands"

static const struct subcommand *const subcommands[] = {
	&status_subcommand,
	&log_subcommand,
	&doctor_subcommand,
	&health_subcommand,
	&metrics_subcommand,
	&notify_subcommand,
	&add_subcommand,
	&change_subcommand,
	&remove_subcommand,
	&serve_subcommand,
	&start_subcommand,
	&stop_subcommand,
	&restart_subcommand,
	&move_subcommand,
	&console_subcommand,
	&snapshot_subcommand,
	&rollback_subcommand,
	&backup_subcommand,
	&restore_subcommand,
	&verify_subcommand,
	&recover_subcommand,
	&join_subcommand,
	&leave_subcommand,
	&drain_subcommand,
	&shutdown_subcommand,
	&drill_subcommand,
	NULL,
};

/* The headings of --help, each above the first subcommand of its group. */
static const struct {
	const struct subcommand *first;
	const char *heading;
} groups[] = {
	{ &status_subcommand, "Monitoring" },
	{ &add_subcommand, "VMs and services" },
	{ &snapshot_subcommand, "Data" },
	{ &join_subcommand, "Hosts and sites" },
};

static const char description[] =
	"relevo sets up, monitors and maintains a high availability cluster of virtual machines, in a pool of hosts or at two sites, based on Pacemaker, DRBD and libvirt. "
	"Run it on any cluster node, as root or as a member of the group haclient. "
	"A subcommand changes nothing unless its description says so.";

static const char exit_codes[] =
	"0: success. 1: the subcommand found a problem, or could not finish. "
	"2: nothing was done, because the usage is invalid or a precondition is not met.";

static const char examples[] =
	"relevo status --watch\nrelevo doctor --least=warning\nrelevo drill site a --port=80\n"
	"relevo move --home\nrelevo drain a\nrelevo add g5 --image=debian-12.qcow2 --size=20G\n"
	"relevo change g5 vda=+10G\nrelevo backup g5 /srv/backups";

static const struct param *first_option(const struct subcommand *subcommand)
{
	return subcommand->options->name ? subcommand->options : subcommand->options->more;
}

static void print_help(FILE *to)
{
	fputs("usage: relevo SUBCOMMAND [OPTION ...]\nManages a high availability cluster of virtual machines.\n",
		to);
	for (const struct subcommand *const *subcommand = subcommands; *subcommand; subcommand++) {
		for (size_t i = 0; i < ARRAY_SIZE(groups); i++)
			if (groups[i].first == *subcommand)
				fprintf(to, "\n%s:\n", groups[i].heading);
		fprintf(to, "  %-8s %s\n", (*subcommand)->name, (*subcommand)->summary);
	}
	fputs("\nrelevo SUBCOMMAND --help describes a subcommand, with examples.\n", to);
}

static const char *describe_exit_code(const struct subcommand *subcommand, int code)
{
	if (code == EXIT_REFUSED && !subcommand->exit_status[code])
		return "Nothing was done: invalid usage, or a precondition is not met.";
	return subcommand->exit_status[code];
}

static void print_subcommand_help(const struct subcommand *subcommand, FILE *to)
{
	fprintf(to, "usage: relevo %s%s%s [OPTION ...]\n%s.\n\n", subcommand->name,
		*subcommand->operands ? " " : "", subcommand->operands, subcommand->summary);
	help_paragraphs(to, 0, subcommand->text);
	if (subcommand->arguments)
		fputs("\nArguments:\n", to);
	for (const struct argument_help *row = subcommand->arguments; row && row->name; row++) {
		fprintf(to, "  %s\n", row->name);
		help_paragraphs(to, 8, row->text);
	}
	fputs("\nOptions:\n", to);
	option_list_help(first_option(subcommand), to);
	fputs("\nExamples:\n", to);
	for (const char *line = subcommand->examples; line && *line; line += strspn(line, "\n")) {
		int length = (int)strcspn(line, "\n");

		fprintf(to, "  %.*s\n", length, line);
		line += length;
	}
	fputs("\nExit status:\n", to);
	for (int code = EXIT_OK; code <= EXIT_REFUSED; code++)
		fprintf(to, "  %d  %s\n", code, describe_exit_code(subcommand, code));
}

static void print_subcommand_manual(const struct subcommand *subcommand, FILE *to)
{
	fprintf(to, ".SS %s %s\n", subcommand->name, subcommand->operands);
	markup(to, markup_troff, "", subcommand->summary, ".\n.PP\n", subcommand->text, "\n", NULL);
	for (const struct argument_help *row = subcommand->arguments; row && row->name; row++)
		markup(to, markup_troff, ".TP\n", row->name, "\n", row->text, "\n", NULL);
	option_list_man(subcommand->options, to);
	markup(to, markup_troff, ".PP\nExamples:\n.RS\n.nf\n", subcommand->examples, NULL);
	fputs(".fi\n.RE\n.PP\nExit status:\n", to);
	for (int code = EXIT_OK; code <= EXIT_REFUSED; code++) {
		fprintf(to, ".TP\n%d\n", code);
		markup(to, markup_troff, "", describe_exit_code(subcommand, code), "\n", NULL);
	}
}

static void print_manual(FILE *to)
{
	const struct manual_head head = {
		.page = "relevo",
		.section = "8",
		.summary = "manage a high availability cluster of virtual machines",
		.program = "relevo",
		.arguments = "\\fISUBCOMMAND\\fR [\\fIOPTION\\fR ...]",
		.description = description,
	};

	metadata_head(&head, to);
	fputs(".SH SUBCOMMANDS\n", to);
	for (const struct subcommand *const *subcommand = subcommands; *subcommand; subcommand++)
		print_subcommand_manual(*subcommand, to);
	fputs(".SH COMMON OPTIONS\n", to);
	option_list_man(common_options, to);
	markup(to, markup_troff, ".SH EXIT STATUS\n", exit_codes, "\n", NULL);
	metadata_examples(examples, to);
	metadata_see_also("relevo", to);
}

static const char completion_script[] =
#include "command/relevo/cli/completion.bash.h"
	;

static void print_completion(FILE *to)
{
	fputs("declare -gA _relevo_words=([-]='", to);
	for (const struct subcommand *const *subcommand = subcommands; *subcommand; subcommand++)
		fprintf(to, "%s ", (*subcommand)->name);
	fputs("--help --version'\n", to);
	for (const struct subcommand *const *subcommand = subcommands; *subcommand; subcommand++) {
		fprintf(to, "\t[%s]='", (*subcommand)->name);
		for (const struct param *row = first_option(*subcommand); row->name;
			row = param_next(row)) {
			markup_option(to, 0, row->name);
			fputs(row->flag ? " " : "= ", to);
		}
		fputs("'\n", to);
	}
	fprintf(to, ")\n%s", completion_script);
}

static const struct subcommand *find_subcommand(const char *name)
{
	for (const struct subcommand *const *subcommand = subcommands; *subcommand; subcommand++)
		if (strcasecmp((*subcommand)->name, name) == 0)
			return *subcommand;
	return NULL;
}

/*
 * Handles an option that is given instead of a subcommand. Returns 1 if `word` is no such option.
 */
static int run_global_option(const char *word)
{
	if (strcmp(word, "--help") == 0 || strcmp(word, "-h") == 0 || strcmp(word, "help") == 0)
		print_help(stdout);
	else if (strcmp(word, "--version") == 0)
		puts("relevo " RELEVO_VERSION);
	else if (strcmp(word, "--manpage") == 0)
		print_manual(stdout);
	else if (strcmp(word, "--completion") == 0)
		print_completion(stdout);
	else
		return 1;
	return 0;
}

/* Returns the exit code for a call whose output is its result. */
static enum exit_code finish_printing(enum exit_code code)
{
	if (fflush(stdout) != 0 || ferror(stdout))
		return cli_error(errno, NULL, "cannot write");
	return code;
}

/*
 * A change does not depend on anybody reading about it. It continues if the output is closed, full
 * or a broken pipe, and its exit code tells what was done.
 */
static enum exit_code run_change(const struct subcommand *subcommand, char *const operands[])
{
	bool is_routine = subcommand->timer_option &&
			  words_contain(repeat_command(), subcommand->timer_option);
	enum exit_code code;

	signal(SIGPIPE, SIG_IGN);
	if (!is_routine)
		command_log_begin();
	code = subcommand->run(operands);
	if (!is_routine)
		command_log_end(code);
	if (fflush(stdout) != 0 || ferror(stdout))
		cli_report("relevo", "some messages could not be written to standard output");
	return code;
}

static enum exit_code run_subcommand(const struct subcommand *subcommand, int argc, char **argv)
{
	struct command_line line;
	enum exit_code code = options_read(subcommand, argc, argv, &line);

	if (code != EXIT_OK)
		return code;
	if (cli_options.help) {
		print_subcommand_help(subcommand, stdout);
		return finish_printing(EXIT_OK);
	}
	if (line.only_prints)
		return finish_printing(subcommand->run(line.operands));
	return run_change(subcommand, line.operands);
}

/* The PATH of cron, and of ordinary users on Debian, lacks the directories of the cluster tools. */
static void extend_path(void)
{
	const char *path = getenv("PATH");
	auto_free char *extended = NULL;

	if (!path || !*path)
		setenv("PATH", PROGRAM_FOLDERS, 1);
	else if (asprintf(&extended, "%s:" PROGRAM_FOLDERS, path) >= 0)
		setenv("PATH", extended, 1);
}

int main(int argc, char **argv)
{
	const struct subcommand *subcommand;

	standard_streams_reserve();
	/* A line that is written in pieces can be split by other output, as it is through ssh. */
	setvbuf(stderr, NULL, _IOLBF, 0);
	extend_path();
	if (argc < 2) {
		print_help(stderr);
		return EXIT_REFUSED;
	}
	if (run_global_option(argv[1]) == 0)
		return finish_printing(EXIT_OK);
	subcommand = find_subcommand(argv[1]);
	if (!subcommand)
		return cli_error(0, HELP_HINT, "'%s' is not a subcommand", argv[1]);
	return run_subcommand(subcommand, argc - 1, argv + 1);
}
