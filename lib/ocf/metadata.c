// SPDX-License-Identifier: GPL-2.0-or-later
/* metadata: the printers, from a character and an option up to whole pages. */
#include <ctype.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "metadata.h"

#define HELP_COLUMNS 80

void markup_xml(FILE *to, const char *text)
{
	for (; *text; text++) {
		switch (*text) {
		case '&':
			fputs("&amp;", to);
			break;
		case '<':
			fputs("&lt;", to);
			break;
		case '>':
			fputs("&gt;", to);
			break;
		case '"':
			fputs("&quot;", to);
			break;
		default:
			fputc(*text, to);
		}
	}
}

void markup_troff(FILE *to, const char *text)
{
	for (; *text; text++) {
		if (*text == '\\')
			fputs("\\e", to);
		else if (*text == '-')
			fputs("\\-", to);
		else if (*text == '.' || *text == '\'')
			fprintf(to, "\\&%c", *text);
		else
			fputc(*text, to);
	}
}

void markup(FILE *to, markup_escape *escape, ...)
{
	va_list pieces;
	const char *piece;

	va_start(pieces, escape);
	for (bool plain = true; (piece = va_arg(pieces, const char *)); plain = !plain) {
		if (plain)
			fputs(piece, to);
		else
			escape(to, piece);
	}
	va_end(pieces);
}

void markup_option(FILE *to, char letter, const char *name)
{
	if (letter)
		fprintf(to, "-%c, ", letter);
	fputs("--", to);
	for (; *name; name++)
		fputc(*name == '_' ? '-' : *name, to);
}

const struct ra_action *agent_find_action(const struct ra_agent *agent, const char *name)
{
	for (const struct ra_action *action = agent->actions; action->name; action++)
		if (strcmp(action->name, name) == 0)
			return action;
	return NULL;
}

static void xml_descriptions(FILE *to, const char *indent, const char *summary, const char *text)
{
	markup(to, markup_xml, "", indent, "<longdesc lang=\"en\">", text ? text : summary,
		"</longdesc>\n", indent, "<shortdesc lang=\"en\">", summary, "</shortdesc>\n",
		NULL);
}

/* One name of a parameter, its own or a predecessor's: tools refuse what the metadata does not
 * list. */
static void xml_param(FILE *to, const struct param *row, const char *name)
{
	char same[128];
	bool alias = name != row->name;

	snprintf(same, sizeof(same), "Alias of %s.", row->name);
	fprintf(to, "    <parameter name=\"%s\"", name);
	if (row->unique_group && !alias)
		fprintf(to, " unique=\"1\" unique-group=\"%s\"", row->unique_group);
	if (row->required && !alias)
		fputs(" required=\"1\"", to);
	if (row->reloadable)
		fputs(" reloadable=\"1\"", to);
	fputs(">\n", to);
	xml_descriptions(to, "      ", alias ? same : row->summary, alias ? NULL : row->text);
	fprintf(to, "      <content type=\"%s\"", param_content_type(row));
	if (row->fallback && !alias)
		markup(to, markup_xml, " default=\"", row->fallback, "\"", NULL);
	fputs("/>\n    </parameter>\n", to);
}

static void xml_params(FILE *to, const struct param *row)
{
	for (; row->name; row = param_next(row)) {
		xml_param(to, row, row->name);
		for (int i = 0; i < PARAM_ALIASES && row->aliases[i]; i++)
			xml_param(to, row, row->aliases[i]);
	}
}

/*
 * A monitor of a greater depth is not listed: of each one that is, pcs and crmsh make an operation
 * of every new resource, even of one without an interval, and nobody has asked for its strictness.
 */
static void xml_action(FILE *to, const struct ra_action *action)
{
	if (action->depth)
		return;
	fprintf(to, "    <action name=\"%s\" timeout=\"%ds\"", action->name, action->timeout);
	if (action->interval)
		fprintf(to, " interval=\"%ds\"", action->interval);
	if (action->interval)
		fputs(" depth=\"0\"", to);
	if (action->role)
		fprintf(to, " role=\"%s\"", action->role);
	fputs("/>\n", to);
}

/*
 * ocf-tester validates against a DTD from before OCF 1.1, so an internal subset adds the new
 * attributes and actions. Pacemaker, which sets OCF_EXIT_REASON_PREFIX, gets no subset, because
 * version 3 logs a "fatal assertion" for each declaration (new_private_data() in lib/common/xml.c).
 */
static void xml_doctype(FILE *to)
{
	fputs("<!DOCTYPE resource-agent SYSTEM \"ra-api-1.dtd\"", to);
	if (!getenv("OCF_EXIT_REASON_PREFIX"))
		fputs(" [\n"
		      "<!ATTLIST parameter reloadable (0|1) #IMPLIED unique-group CDATA #IMPLIED>\n"
		      "<!ATTLIST action name CDATA #REQUIRED>\n"
		      "]",
			to);
	fputs(">\n", to);
}

void metadata_print(const struct ra_agent *agent, FILE *to)
{
	fputs("<?xml version=\"1.0\"?>\n", to);
	xml_doctype(to);
	fprintf(to, "<resource-agent name=\"%s\" version=\"%s\">\n  <version>1.1</version>\n",
		agent->name, RELEVO_VERSION);
	xml_descriptions(to, "  ", agent->summary, agent->text);
	fputs("  <parameters>\n", to);
	xml_params(to, agent->params);
	fputs("  </parameters>\n  <actions>\n", to);
	for (const struct ra_action *action = agent->actions; action->name; action++)
		xml_action(to, action);
	fputs("    <action name=\"meta-data\" timeout=\"5s\"/>\n"
	      "  </actions>\n</resource-agent>\n",
		to);
}

static void list_aliases(FILE *to, const struct param *row)
{
	for (int i = 0; i < PARAM_ALIASES && row->aliases[i]; i++)
		fprintf(to, "%s%s", i ? ", " : " Also called ", row->aliases[i]);
	if (row->aliases[0])
		fputc('.', to);
}

void metadata_choices(FILE *to, const struct param *row)
{
	for (int i = 0; row->choices && row->choices[i]; i++)
		fprintf(to, "%s%s", i ? ", " : " One of ", row->choices[i]);
	if (row->choices)
		fputc('.', to);
}

static int longest_name(const struct param *row)
{
	int longest = 0;

	for (; row->name; row = param_next(row))
		if ((int)strlen(row->name) > longest)
			longest = (int)strlen(row->name);
	return longest;
}

static void help_param(FILE *to, const struct param *row, int width)
{
	fprintf(to, "  %-*s %s", width, row->name, row->summary);
	metadata_choices(to, row);
	list_aliases(to, row);
	if (row->required)
		fputs(" Required.", to);
	else if (row->fallback && *row->fallback)
		fprintf(to, " Default: %s.", row->fallback);
	fputc('\n', to);
}

void metadata_help(const struct ra_agent *agent, FILE *to)
{
	fprintf(to, "%s: %s\n\nusage: %s ACTION [PARAMETER=VALUE]...\n", agent->name,
		agent->summary, agent->name);
	if (agent->positional[0]) {
		fprintf(to, "       %s", agent->name);
		for (int i = 0; i < AGENT_POSITIONAL && agent->positional[i]; i++)
			fprintf(to, " [%s]", agent->positional[i]);
		fputs(" start|stop|status    (heartbeat's haresources)\n", to);
	}
	fprintf(to, "       %s meta-data|man|--help|--version\n\nparameters:\n", agent->name);
	for (const struct param *row = agent->params; row->name; row = param_next(row))
		help_param(to, row, longest_name(agent->params));
	fputs("\nactions and their timeouts:\n ", to);
	for (const struct ra_action *action = agent->actions; action->name; action++)
		if (agent_find_action(agent, action->name) == action)
			fprintf(to, " %s %ds", action->name, action->timeout);
	fputs("\n\nA cluster gives the parameters as OCF_RESKEY_name in the environment.\n", to);
}

static void man_param(FILE *to, const struct param *row)
{
	markup(to, markup_troff, ".TP\n.B ", row->name, "\n", row->text ? row->text : row->summary,
		NULL);
	metadata_choices(to, row);
	list_aliases(to, row);
	fprintf(to, " Type: %s.", param_content_type(row));
	if (row->fallback && *row->fallback)
		markup(to, markup_troff, " Default: ", row->fallback, ".", NULL);
	fputs(row->required ? " Required.\n" : "\n", to);
}

static void man_action(FILE *to, const struct ra_action *action)
{
	fprintf(to, ".TP\n.B %s\nTimeout %d s", action->name, action->timeout);
	if (action->interval)
		fprintf(to, ", interval %d s", action->interval);
	if (action->depth)
		fprintf(to, ", OCF_CHECK_LEVEL %d", action->depth);
	if (action->role)
		fprintf(to, ", while %s", action->role);
	fputs(".\n", to);
}

void metadata_head(const struct manual_head *head, FILE *to)
{
	fputs(".TH ", to);
	for (const char *c = head->page; *c; c++)
		fputc(toupper((unsigned char)*c), to);
	fprintf(to, " %s \"\" \"relevo " RELEVO_VERSION "\"", head->section);
	if (head->book)
		fprintf(to, " \"%s\"", head->book);
	markup(to, markup_troff, "\n.SH NAME\n", head->page, " \\- ", head->summary,
		"\n.SH SYNOPSIS\n.B ", head->program, "\n", NULL);
	markup(to, markup_troff, head->arguments, "", "\n.SH DESCRIPTION\n", head->description,
		"\n", NULL);
}

void metadata_examples(const char *lines, FILE *to)
{
	markup(to, markup_troff, ".SH EXAMPLES\n.nf\n", lines, "\n.fi\n", NULL);
}

void metadata_see_also(const char *self, FILE *to)
{
	static const char *const pages[] = { "ocf_relevo_vip(7)", "ocf_relevo_domain(7)",
		"ocf_relevo_mirror(7)", "ocf_relevo_balancer(7)", "fence_ipmi(8)", "fence_bmc(8)",
		"fence_domain(8)", "fence_pill(8)", "fence_ring(8)", "ringd(8)",
		"relevo-quorumd(8)", "relevo-tiebreak(8)", "mirror-fence-peer(8)", "relevo(8)" };

	fputs(".SH SEE ALSO\n", to);
	for (size_t i = 0; i < sizeof(pages) / sizeof(*pages); i++)
		if (strcspn(pages[i], "(") != strlen(self) ||
			strncmp(pages[i], self, strlen(self)) != 0)
			fprintf(to, "%s,\n", pages[i]);
	fputs("and the manual in /usr/share/doc/relevo\n", to);
}

/* How to try the agent, and to give it to a cluster: pcs takes timeouts from the metadata, crm does
 * not. */
static void man_examples(const struct ra_agent *agent, FILE *to)
{
	const char *name = agent->name, *example = agent->example, *clone = agent->clone;

	if (!example)
		return;
	markup(to, markup_troff, ".SH EXAMPLES\n.nf\n/usr/lib/ocf/resource.d/relevo/", name,
		" monitor ", example, "; echo $?\npcs resource create ", name, " ocf:relevo:", name,
		" ", example, clone ? " clone " : "", clone ? clone : "",
		"\ncrm configure primitive ", name, " ocf:relevo:", name, " params ", example,
		NULL);
	for (const struct ra_action *action = agent->actions; action->name; action++) {
		if (action->depth || (!action->interval && action->timeout <= 20))
			continue;
		markup(to, markup_troff, " op ", action->name, NULL);
		fprintf(to, " timeout=%ds", action->timeout);
		if (action->interval)
			fprintf(to, " interval=%ds", action->interval);
		if (action->role)
			fprintf(to, " role=%s", action->role);
	}
	if (clone)
		markup(to, markup_troff, "\ncrm configure clone ", name, "s ", name, " meta ",
			clone, NULL);
	fputs("\n.fi\n", to);
}

void metadata_man(const struct ra_agent *agent, FILE *to)
{
	char self[64];
	const struct manual_head head = {
		.page = self,
		.section = "7",
		.book = "OCF resource agents",
		.summary = agent->summary,
		.program = agent->name,
		.arguments = "\\fIACTION\\fR [\\fIPARAMETER\\fR=\\fIVALUE\\fR]...",
		.description = agent->text ? agent->text : agent->summary,
	};

	snprintf(self, sizeof(self), "ocf_relevo_%s", agent->name);
	metadata_head(&head, to);
	fputs("A cluster gives the parameters as OCF_RESKEY_name in the environment.\n.SH PARAMETERS\n",
		to);
	for (const struct param *row = agent->params; row->name; row = param_next(row))
		man_param(to, row);
	fputs(".SH ACTIONS\n", to);
	for (const struct ra_action *action = agent->actions; action->name; action++)
		man_action(to, action);
	fputs(".SH EXIT STATUS\n"
	      "0 success, 1 failed, 2 invalid configuration on this node, 3 action not "
	      "implemented, 4 insufficient privileges, 5 not installed on this node, 6 invalid "
	      "configuration on every node, 7 not running, 8 promoted, 9 failed while promoted, "
	      "190 degraded, 191 degraded while promoted\\&.\n",
		to);
	man_examples(agent, to);
	metadata_see_also(self, to);
}

/* NULL for none, for an empty one, and for a flag that is off then. */
static const char *default_of(const struct param *row)
{
	if (!row->fallback || !*row->fallback || (row->flag && *row->fallback != 't'))
		return NULL;
	return row->fallback;
}

static void write_option(const struct param *row, FILE *to)
{
	markup_option(to, row->letter, row->name);
	if (!row->flag)
		fprintf(to, "=%s", row->value_name ? row->value_name : "VALUE");
}

void help_paragraphs(FILE *to, int indent, const char *text)
{
	int column = 0;

	while (*text) {
		int length = (int)strcspn(text, " \n");

		if (column && column + 1 + length >= HELP_COLUMNS) {
			fputc('\n', to);
			column = 0;
		}
		column += fprintf(to, "%*s%.*s", column ? 1 : indent, "", length, text);
		text += length;
		if (*text == '\n') {
			fputs("\n\n", to);
			column = 0;
		}
		text += strspn(text, " \n");
	}
	fputc('\n', to);
}

void option_list_help(const struct param *rows, FILE *to)
{
	for (const struct param *row = rows; row->name; row = param_next(row)) {
		fputs("  ", to);
		write_option(row, to);
		fputc('\n', to);
		help_paragraphs(to, 8, row->summary);
		if (!row->choices && !default_of(row))
			continue;
		fputs("       ", to);
		metadata_choices(to, row);
		if (default_of(row))
			fprintf(to, " Default: %s", default_of(row));
		fputc('\n', to);
	}
}

void option_list_man(const struct param *rows, FILE *to)
{
	for (const struct param *row = rows; row->name; row++) {
		fputs(".TP\n", to);
		write_option(row, to);
		markup(to, markup_troff, "\n", row->summary, NULL);
		metadata_choices(to, row);
		if (default_of(row))
			markup(to, markup_troff, "\nDefault: ", default_of(row), NULL);
		fputc('\n', to);
	}
}

static const char completion_begin[] =
	"{\n"
	"\tlocal word=${COMP_WORDS[COMP_CWORD]} before=${COMP_WORDS[COMP_CWORD - 1]} words=\n"
	"\t[[ $word != = ]] || word=\n"
	"\t[[ $before != = ]] || before=${COMP_WORDS[COMP_CWORD - 2]}\n"
	"\tcase $before in\n";

/* A value without a list may be a path. After an option with '=' no blank follows. */
static const char completion_end[] = "\tesac\n"
				     "\tCOMPREPLY=($(compgen -W \"$words\" -- \"$word\"))\n"
				     "\t[[ -n $words || $word != /* ]] || compopt -o default\n"
				     "\t[[ ${COMPREPLY[0]} != *= ]] || compopt -o nospace\n"
				     "}\n";

static void print_words(const struct param *row, const char *actions, FILE *to)
{
	if (actions && strcmp(row->name, "action") == 0)
		fputs(actions, to);
	for (int i = 0; row->choices && row->choices[i]; i++)
		fprintf(to, "%s%s", i ? " " : "", row->choices[i]);
}

void completion_print(const char *program, const struct param *rows, const char *actions, FILE *to)
{
	fprintf(to, "# bash completion for %s\n_relevo_%s()\n%s", program, program,
		completion_begin);
	for (const struct param *row = rows; row->name; row++) {
		if (row->flag)
			continue;
		fputc('\t', to);
		if (row->letter)
			fprintf(to, "-%c | ", row->letter);
		markup_option(to, 0, row->name);
		fputs(") words='", to);
		print_words(row, actions, to);
		fputs("' ;;\n", to);
	}
	fputs("\t*) words='", to);
	for (const struct param *row = rows; row->name; row++) {
		fputs(row == rows ? "" : " ", to);
		markup_option(to, 0, row->name);
		fputs(row->flag ? "" : "=", to);
	}
	fprintf(to, "' ;;\n%scomplete -F _relevo_%s %s\n", completion_end, program, program);
}
