// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * fencing_input: reads a fence agent's options, from standard input or the command line, into one
 * value for each parameter.
 */
#include <ctype.h>
#include <errno.h>
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/cleanup.h"
#include "base/value.h"
#include "fencing.h"

#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"
#define NAMES           (FENCING_ROWS * (1 + PARAM_ALIASES))
#define LONG_OPTION     0x100 /* and the row's number: no letter's code */
#define LETTERS_MAX     8     /* further letters for parameters that have one */

/* Writes a hexadecimal number, such as 0x82, in decimal digits, which need no more room. */
static void write_decimal(char *value)
{
	size_t length = strlen(value);
	char *end;
	unsigned long number;

	if (strncasecmp(value, "0x", 2) != 0 || !isxdigit((unsigned char)value[2]) || length > 10)
		return;
	number = strtoul(value + 2, &end, 16);
	if (*end == '\0')
		snprintf(value, length + 1, "%lu", number);
}

/* The word of a parameter's list that differs from the value only by its case, or the value. */
static const char *find_word(const struct param *row, const char *value)
{
	for (int i = 0; row->choices && row->choices[i]; i++)
		if (strcasecmp(value, row->choices[i]) == 0)
			return row->choices[i];
	return value;
}

static void set_value(struct fencing_input *input, const struct param *row, char *value)
{
	if (row->num)
		write_decimal(value);
	input->values[row - input->rows] = *value ? find_word(row, value) : NULL;
	if (!*value && (!input->empty || strcmp(row->name, "action") == 0))
		input->empty = row->name;
}

static char *strip_blanks(char *text)
{
	char *end;

	while (isspace((unsigned char)*text))
		text++;
	end = text + strlen(text);
	while (end > text && isspace((unsigned char)end[-1]))
		*--end = '\0';
	return text;
}

static char *unquote(char *text)
{
	size_t length = strlen(text);

	if (length < 2 || text[0] != '"' || text[length - 1] != '"')
		return text;
	text[length - 1] = '\0';
	return text + 1;
}

static void dashes_to_underscores(char *name)
{
	for (; *name; name++)
		if (*name == '-')
			*name = '_';
}

/* Notes only what looks like a name: a broken line may hold a part of a password. */
static void note_unknown(struct fencing_input *input, const char *name, int number)
{
	if (name[strspn(name, NAME_CHARACTERS)] != '\0')
		input->misnamed = input->misnamed ? input->misnamed : number;
	else if (!*input->unknown)
		snprintf(input->unknown, sizeof(input->unknown), "%.40s", name);
}

static void take_line(struct fencing_input *input, char *line, int number)
{
	const struct param *row;
	char *equals;

	line = strip_blanks(line);
	equals = strchr(line, '=');
	if (*line == '\0' || *line == '#')
		return;
	if (!equals) {
		input->broken = input->broken ? input->broken : number;
		return;
	}
	*equals = '\0';
	strip_blanks(line);
	dashes_to_underscores(line);
	row = param_find(input->rows, line);
	if (!row) {
		note_unknown(input, line, number);
		return;
	}
	if (strcmp(row->name, "action") == 0) {
		bool is_old = strcmp(line, "action") != 0;

		if (is_old && input->has_action)
			return;
		input->has_action |= !is_old;
	}
	set_value(input, row, unquote(strip_blanks(equals + 1)));
	if (strcmp(row->name, "plug") == 0 && strcmp(line, "plug") != 0)
		input->fixed_plug = input->values[row - input->rows];
}

/* The lines come in any order, so that it does not tell which plug was meant. */
static void choose_plug(struct fencing_input *input)
{
	const char *plug = fencing_value("plug", input), *node = fencing_value("nodename", input);

	if (input->fixed_plug && plug && node && strcmp(plug, node) == 0)
		input->values[param_find(input->rows, "plug") - input->rows] = input->fixed_plug;
}

int fencing_take_lines(struct fencing_input *input, char *lines, size_t size)
{
	char *line;

	if (memchr(lines, '\0', size))
		return -EINVAL;
	lines[size] = '\0';
	lines += value_byte_order_mark(lines, size);
	for (int number = 1; (line = strsep(&lines, "\n")); number++)
		take_line(input, line, number);
	choose_plug(input);
	return 0;
}

/* The arguments of getopt_long(3), and the names that they point to. */
struct spelling {
	char letters[2 * FENCING_ROWS + 2 * LETTERS_MAX + 2];
	struct option options[2 * NAMES + 1];
	char dashed[NAMES][40];
	int count, names;
};

static void add_name(struct spelling *spelling, const char *name, bool flag, int value)
{
	char *dashed = spelling->dashed[spelling->names++];
	struct option option = { name, flag ? optional_argument : required_argument, NULL, value };

	spelling->options[spelling->count++] = option;
	snprintf(dashed, sizeof(spelling->dashed[0]), "%s", name);
	for (char *c = dashed; *c; c++)
		if (*c == '_')
			*c = '-';
	option.name = dashed;
	if (strcmp(dashed, name) != 0)
		spelling->options[spelling->count++] = option;
}

static void add_letter(struct spelling *spelling, char letter, bool flag)
{
	size_t used = strlen(spelling->letters);

	snprintf(spelling->letters + used, sizeof(spelling->letters) - used, "%c%s", letter,
		flag ? "" : ":");
}

/* The parameter of this letter, or of the one that it stands for. */
static const struct param *find_letter(const struct fencing_input *input, int letter)
{
	const struct param *row = input->rows;

	for (const char *pair = input->letters; pair && *pair; pair += 2)
		if (*pair == letter)
			letter = pair[1];
	while (row->name && row->letter != letter)
		row++;
	return row;
}

static void add_parameters(struct spelling *spelling, const struct fencing_input *input)
{
	add_letter(spelling, ':', true);
	for (const struct param *row = input->rows; row->name; row++) {
		int value = LONG_OPTION + (int)(row - input->rows);

		add_name(spelling, row->name, row->flag, value);
		for (int i = 0; i < PARAM_ALIASES && row->aliases[i]; i++)
			add_name(spelling, row->aliases[i], row->flag, value);
		if (row->letter)
			add_letter(spelling, row->letter, row->flag);
	}
	for (const char *pair = input->letters; pair && *pair; pair += 2)
		add_letter(spelling, *pair, find_letter(input, *pair)->flag);
}

/* Moves a secret out of the command line, where ps shows it. */
static int take_argument(struct fencing_input *input, const struct param *row, char *value)
{
	static char yes[] = "true";
	char *copy = value;

	if (row->secret && value) {
		copy = strdup(value);
		if (!copy)
			return -ENOMEM;
		memset(value, 'x', strlen(value));
	}
	set_value(input, row, copy ? copy : yes);
	return 0;
}

/* Names the option at which getopt(3) stopped, without its value. */
static int refuse_option(char *const *argv, int code, char *problem, size_t size)
{
	const char *word = optind > 0 && argv[optind - 1] ? argv[optind - 1] : "";

	if (optopt > 0 && optopt < LONG_OPTION)
		snprintf(problem, size, "option '-%c' %s", optopt,
			code == ':' ? "needs a value" : "is not known");
	else
		snprintf(problem, size, "option '%.*s' %s", (int)strcspn(word, "="), word,
			code == ':' ? "needs a value" : "is not known, or is short for several");
	return -EINVAL;
}

int fencing_take_arguments(
	struct fencing_input *input, int argc, char **argv, char *problem, size_t size)
{
	auto_free struct spelling *spelling = calloc(1, sizeof(*spelling));
	int code, r = spelling ? 0 : -ENOMEM;

	if (r == 0)
		add_parameters(spelling, input);
	opterr = 0;
	optind = 0;
	while (r == 0 &&
		(code = getopt_long(argc, argv, spelling->letters, spelling->options, NULL)) >= 0) {
		const struct param *row;
		const char *refusal = NULL;
		char *value = optarg;

		if (code == ':' || code == '?')
			return refuse_option(argv, code, problem, size);
		row = code >= LONG_OPTION ? input->rows + (code - LONG_OPTION)
					  : find_letter(input, code);
		if (input->review && value)
			refusal = input->review(input, row, input->values[row - input->rows],
				&value, value == argv[optind - 1]);
		if (refusal) {
			snprintf(problem, size, "%s", refusal);
			return -EINVAL;
		}
		r = take_argument(input, row, value);
	}
	if (r == 0 && input->operands) {
		input->operands = argv + optind;
	} else if (r == 0 && optind < argc) {
		snprintf(problem, size, "'%.40s' is not an option", argv[optind]);
		return -EINVAL;
	}
	return r;
}

const char *fencing_value(const char *name, const void *data)
{
	const struct fencing_input *input = data;
	const struct param *row = param_find(input->rows, name);

	return row ? input->values[row - input->rows] : NULL;
}
