// SPDX-License-Identifier: GPL-2.0-or-later
/* options: parses a subcommand's options so that nothing typed is dropped without a word. */
#include "cli/options.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "cli/arena.h"
#include "cli/repeat_command.h"
#include "fencing/fencing.h"
#include "ocf/param.h"

struct parser {
	struct fencing_input input;
	bool replaced[FENCING_ROWS]; /* a later value has replaced a different one */
};

/* The option parser needs the subcommand's options and the common options in one table. */
static const struct param *merge_option_tables(const struct subcommand *subcommand)
{
	static struct param rows[FENCING_ROWS];
	const struct param *row = subcommand->options;
	int count = 0;

	for (row = row->name ? row : row->more; row->name; row = param_next(row)) {
		if (count == FENCING_ROWS - 1)
			return NULL;
		rows[count++] = *row;
	}
	rows[count] = (struct param){ 0 };
	return rows;
}

/* The option as the help spells it, without the dashes. */
static const char *option_name(const struct param *row)
{
	char *name = (char *)arena_printf("%s", row->name);

	for (char *underscore = name; (underscore = strchr(underscore, '_'));)
		*underscore = '-';
	return name;
}

/* True for "--word" and for a known letter such as "-y", but not for "-" or "-1". */
static bool looks_like_option(const struct param *rows, const char *word)
{
	if (word[0] != '-' || !word[1])
		return false;
	for (const struct param *row = rows; row->name; row++)
		if (row->letter == word[1])
			return true;
	return word[1] == '-';
}

/* Plans and stored settings need a path that is the same from any directory. */
static char *make_absolute(char *path)
{
	const char *directory = *path && *path != '/' ? arena_own(getcwd(NULL, 0)) : NULL;

	if (!directory)
		return path;
	while (strncmp(path, "./", 2) == 0)
		path += 2;
	return (char *)arena_printf("%s/%s", directory[1] ? directory : "", path);
}

/* A fencing_input.review function. */
static const char *review_value(struct fencing_input *input, const struct param *row,
	const char *earlier, char **value, bool is_next_word)
{
	struct parser *parser = input->review_data;

	if (is_next_word && looks_like_option(input->rows, *value))
		return arena_printf("option '--%s' needs a value, and '%.*s' is another option",
			option_name(row), (int)strcspn(*value, "="), *value);
	if (row->path)
		*value = make_absolute(*value);
	for (int i = 0; row->choice && row->choices[i]; i++)
		if (strcasecmp(*value, row->choices[i]) == 0)
			*value = (char *)row->choices[i];
	if (!earlier || !**value || strcmp(earlier, *value) == 0)
		return NULL;
	if (row->once)
		return arena_printf("option '--%s' may be given only once, as --%s=%s",
			option_name(row), option_name(row), row->value_name);
	if (row->separator)
		*value = (char *)arena_printf("%s%c%s", earlier, row->separator, *value);
	else
		parser->replaced[row - input->rows] = true;
	return NULL;
}

/*
 * Scripts repeat an option to override it. For a name, a path or an address the user may have meant
 * both instead. The values are not shown, because a URL can contain a password.
 */
static void report_replaced_values(const struct parser *parser)
{
	const struct param *rows = parser->input.rows;

	for (const struct param *row = rows; row->name; row++)
		if (parser->replaced[row - rows] &&
			(row->str || row->path || row->address || row->prefix))
			cli_report("relevo",
				"option '--%s' is repeated, and only its last value is used",
				option_name(row));
}

static bool is_dry_run(const struct param *rows)
{
	const struct param *print = param_find(rows, "print");

	return print && *print->flag;
}

enum exit_code options_read(
	const struct subcommand *subcommand, int argc, char **argv, struct command_line *ret)
{
	struct parser parser = { .input = { .rows = merge_option_tables(subcommand),
					 .operands = argv + argc,
					 .review = review_value,
					 .review_data = &parser } };
	struct fencing_input *input = &parser.input;
	const char *hint = arena_printf("relevo %s --help lists the options", subcommand->name);
	struct param_fault fault;
	char problem[128];
	int count;

	if (!input->rows)
		return cli_error(
			0, "raise FENCING_ROWS", "%s has too many options", subcommand->name);
	if (fencing_take_arguments(input, argc, argv, problem, sizeof(problem)) < 0)
		return cli_error(0, hint, "%s", problem);
	if (input->empty)
		return cli_error(0, "give one, or leave out the option", "option '%s' has no value",
			input->empty);
	param_load_from(input->rows, fencing_value, input, &fault);
	if (fault.code)
		return cli_error(0, *fault.hint ? fault.hint : NULL, "%s", fault.text);
	if (cli_options.timeout == 0)
		return cli_error(0, "the default is 10s", "--timeout=0 leaves the cluster no time");
	count = (int)(argv + argc - input->operands);
	if (!cli_options.help && (count < subcommand->least || count > subcommand->most))
		return cli_error(0, hint, "%s takes %s, not %d operand%s", subcommand->name,
			*subcommand->operands ? subcommand->operands : "options alone", count,
			count == 1 ? "" : "s");
	report_replaced_values(&parser);
	repeat_command_set(subcommand->name, input->rows, input->values, input->operands);
	*ret = (struct command_line){
		.operands = input->operands,
		.only_prints = subcommand->read_only || is_dry_run(input->rows),
	};
	return EXIT_OK;
}
