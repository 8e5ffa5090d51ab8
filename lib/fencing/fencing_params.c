// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * fencing_params: the parameters that every fence agent has, and those of a device with a login;
 * how a program's own ones replace them; and four printers for the table: metadata, help, manual
 * page and completion. Names, letters, aliases and defaults are those of the fence-agents project,
 * whose configurations work here, too.
 */
#include <string.h>

#include "base/cleanup.h"
#include "fencing.h"
#include "ocf/agent.h"
#include "ocf/metadata.h"

#define HOUR 3600000

struct fencing_settings fencing_settings;
struct fencing_login fencing_login;
struct fencing_unused fencing_unused;

static const struct param login_rows[] = {
	{
		.name = "ip",
		.aliases = { "ipaddr" },
		.letter = 'a',
		.str = &fencing_login.ip,
		.summary = "Address or host name of the device.",
	},
	{
		.name = "ipport",
		.letter = 'u',
		.num = &fencing_login.port,
		.min = 1,
		.max = 65535,
		.summary = "Port of the device.",
	},
	{
		.name = "username",
		.aliases = { "login" },
		.letter = 'l',
		.str = &fencing_login.username,
		.summary = "User name to log in with.",
	},
	{
		.name = "password",
		.aliases = { "passwd" },
		.letter = 'p',
		.str = &fencing_login.password,
		.secret = true,
		.summary = "Password to log in with.",
		.text = "A command line is visible to all users, so prefer password_file.",
	},
	{
		.name = "password_script",
		.aliases = { "passwd_script" },
		.letter = 'S',
		.str = &fencing_login.password_script,
		.summary = "Program whose first line of output is the password.",
		.text = "Its path or name, and its arguments, separated by spaces. "
			"No shell runs it, but quotes keep words together as in a shell.",
	},
	{
		.name = "password_file",
		.path = &fencing_login.password_file,
		.summary =
			"File whose first line is the password. Only its owner may have access to it.",
	},
	{
		.name = "port_as_ip",
		.flag = &fencing_login.port_as_ip,
		.fallback = "false",
		.summary = "The plug is the address of the device.",
	},
	{ 0 },
};

static const struct param common_rows[] = {
	{
		.name = "action",
		.aliases = { "option" },
		.letter = 'o',
		.str = &fencing_settings.action,
		.fallback = "reboot",
		.summary = "Action to perform.",
	},
	{
		.name = "plug",
		.aliases = { "port" },
		.letter = 'n',
		.str = &fencing_settings.plug,
		.summary = "Plug to switch, or several with plug_separator between them.",
	},
	{
		.name = "nodename",
		.letter = 'N',
		.str = &fencing_settings.nodename,
		.scope = FENCING_MINOR,
		.summary = "Name of the node that is fenced, for the log.",
	},
	{
		.name = "delay",
		.letter = 'f',
		.ms = &fencing_settings.delay,
		.max = HOUR,
		.fallback = "0",
		.scope = FENCING_MINOR,
		.summary = "How long to wait before off and reboot.",
	},
	{
		.name = "role_delay",
		.ms = &fencing_settings.role_delay,
		.max = HOUR,
		.fallback = "0",
		.scope = FENCING_MINOR,
		.summary = "Maximum delay before off and reboot. A node with more services waits "
			   "less.",
		.text = "For two-node clusters, whose nodes fence each other when they lose "
			"contact: the node with more services should win. A node waits role_delay "
			"/ (1 + n), in addition to delay, where n is the number of its running "
			"guests plus the number of its DRBD volumes that are Primary and "
			"UpToDate. QEMU guests count if libvirt runs them, and guests of other "
			"hypervisors count if they are resources of ocf:relevo:domain. The wait "
			"counts towards the fencer's timeout.",
	},
	{
		.name = "power_timeout",
		.letter = 'g',
		.ms = &fencing_settings.power_timeout,
		.max = HOUR,
		.fallback = "20",
		.scope = FENCING_MINOR,
		.summary = "How long to wait for the power state to change after the command.",
		.text = "When Pacemaker's fencer calls, this limits only an unresponsive device. "
			"A responsive device may take as long as the fencer waits. See "
			"disable_timeout.",
	},
	{
		.name = "power_wait",
		.letter = 'G',
		.ms = &fencing_settings.power_wait,
		.max = HOUR,
		.fallback = "0",
		.scope = FENCING_MINOR,
		.summary = "How long to wait after the command before checking the power state.",
	},
	{
		.name = "shell_timeout",
		.letter = 'Y',
		.ms = &fencing_settings.shell_timeout,
		.max = HOUR,
		.fallback = "3",
		.scope = FENCING_MINOR,
		.summary = "How long the device may take for one command.",
	},
	{
		.name = "login_timeout",
		.letter = 'y',
		.ms = &fencing_settings.login_timeout,
		.max = HOUR,
		.fallback = "5",
		.scope = FENCING_MINOR,
		.summary = "How long the login may take, in addition to shell_timeout.",
	},
	{
		.name = "stonith_status_sleep",
		.letter = 's',
		.ms = &fencing_settings.status_sleep,
		.max = HOUR,
		.fallback = "1",
		.scope = FENCING_MINOR,
		.summary = "Maximum interval between checks of the power state after the command.",
	},
	{
		.name = "retry_on",
		.letter = 'F',
		.num = &fencing_settings.retry_on,
		.min = 0,
		.max = 100,
		.fallback = "1",
		.scope = FENCING_MINOR,
		.summary = "Number of retries when powering on.",
	},
	{
		.name = "disable_timeout",
		.str = &fencing_settings.disable_timeout,
		.scope = FENCING_MINOR,
		.summary = "Disable this agent's own timeouts (true), or keep all of them (false).",
		.text = "true disables power_timeout, shell_timeout and login_timeout, so the "
			"caller must enforce a timeout. Without a value, a call by Pacemaker's "
			"fencer disables only power_timeout, and only while the device answers: a "
			"dead device fails in time for the fencer to try another one.",
	},
	{
		.name = "plug_separator",
		.str = &fencing_settings.plug_separator,
		.fallback = ",",
		.summary = "Separator between the names of several plugs.",
	},
	{
		.name = "separator",
		.letter = 'C',
		.str = &fencing_settings.separator,
		.fallback = ",",
		.scope = FENCING_MINOR,
		.summary = "Separator between the columns of a list.",
	},
	{
		.name = "quiet",
		.letter = 'q',
		.flag = &fencing_settings.quiet,
		.fallback = "false",
		.scope = FENCING_MINOR,
		.summary = "Print failures only.",
	},
	{
		.name = "verbose",
		.letter = 'v',
		.flag = &fencing_settings.verbose,
		.fallback = "false",
		.scope = FENCING_MINOR,
		.summary = "Write parameters and steps to standard error, but never a password.",
	},
	{
		.name = "verbose_level",
		.num = &fencing_settings.verbose_level,
		.min = 0,
		.max = 100,
		.fallback = "0",
		.scope = FENCING_MINOR,
		.summary = "Any level above 0 is the same as verbose.",
	},
	{
		.name = "debug_file",
		.aliases = { "debug" },
		.letter = 'D',
		.path = &fencing_settings.debug_file,
		.scope = FENCING_MINOR,
		.summary = "File to append the trace to.",
	},
	{
		.name = "explain",
		.flag = &fencing_settings.explain,
		.fallback = "false",
		.summary = "Print the steps of the action without performing them.",
	},
	{
		.name = "version",
		.letter = 'V',
		.flag = &fencing_settings.version,
		.fallback = "false",
		.summary = "Print the version.",
	},
	{
		.name = "help",
		.letter = 'h',
		.flag = &fencing_settings.help,
		.fallback = "false",
		.summary = "Print the options.",
	},
	{ 0 },
};

static bool takes_letter(const struct param *rows, char letter)
{
	for (; rows->name; rows++)
		if (rows->letter == letter)
			return true;
	return false;
}

/* Adds those of `more` whose names are not there yet. */
static void add_rows(struct param *rows, const struct param *more)
{
	int count = 0;

	while (rows[count].name)
		count++;
	for (; more->name && count < FENCING_ROWS - 1; more++) {
		struct param row = *more;

		if (param_find(rows, row.name))
			continue;
		if (takes_letter(rows, row.letter))
			row.letter = 0;
		rows[count++] = row;
	}
}

const struct param *fencing_rows(const struct fence_agent *agent)
{
	static struct param rows[FENCING_ROWS];

	memset(rows, 0, sizeof(rows));
	add_rows(rows, agent->params);
	if (agent->login)
		add_rows(rows, login_rows);
	add_rows(rows, common_rows);
	return rows;
}

bool fencing_is_unused(const struct param *row)
{
	return row->str == &fencing_unused.text || row->flag == &fencing_unused.flag;
}

/* True for a parameter that metadata calls required: without it no plug can be switched. */
static bool is_required(const struct fence_agent *agent, const struct param *row)
{
	if (row->str == &fencing_settings.plug)
		return agent->list; /* a device without a list has only one plug */
	return row->required || row->str == &fencing_settings.action;
}

const char *fencing_action(const struct fence_agent *agent, int index)
{
	static const char *const names[] = { "on", "off", "reboot", "status", "monitor", "metadata",
		"manpage", "validate-all", "list", "list-status" };
	int count = (int)ARRAY_SIZE(names) - (agent->list ? 0 : 2);

	if (index < count)
		return names[index];
	if (agent->dump && index == count++)
		return "diag";
	return agent->identify && index == count ? "identify" : NULL;
}

static const char *content_type(const struct param *row)
{
	if (row->choice)
		return "select";
	return row->ms ? "second" : param_content_type(row);
}

static const char *placeholder(const struct param *row)
{
	if (row->ms)
		return "seconds";
	if (row->num)
		return "number";
	return row->path ? "path" : "value";
}

/* "-n, --plug=[value]" */
static void print_option(FILE *to, const struct param *row)
{
	markup_option(to, row->letter, row->name);
	if (!row->flag)
		fprintf(to, "=[%s]", placeholder(row));
}

static void xml_content(FILE *to, const struct param *row)
{
	fprintf(to, "      <content type=\"%s\"", content_type(row));
	if (row->fallback)
		markup(to, markup_xml, " default=\"",
			row->flag ? (*row->fallback == 't' ? "1" : "0") : row->fallback, "\"",
			NULL);
	if (row->choice) {
		fputs(">\n", to);
		for (int i = 0; row->choices[i]; i++)
			markup(to, markup_xml, "        <option value=\"", row->choices[i],
				"\"/>\n", NULL);
		fputs("      </content>\n", to);
	} else {
		fputs("/>\n", to);
	}
}

/* A parameter by its name, or by one of its aliases. */
static void xml_param(
	FILE *to, const struct fence_agent *agent, const struct param *row, const char *name)
{
	bool alias = name != row->name;

	fprintf(to, "    <parameter name=\"%s\" unique=\"%d\" required=\"%d\"", name,
		row->unique_group && !alias, is_required(agent, row) && !alias);
	if (alias)
		fputs(" deprecated=\"1\"", to);
	else if (row->aliases[0])
		fprintf(to, " obsoletes=\"%s\"", row->aliases[0]);
	fputs(">\n      <getopt mixed=\"", to);
	print_option(to, row);
	fputs("\"/>\n", to);
	xml_content(to, row);
	markup(to, markup_xml, "      <shortdesc lang=\"en\">", row->summary, row->text ? " " : "",
		row->text ? row->text : "", "</shortdesc>\n    </parameter>\n", NULL);
}

void fencing_metadata_print(const struct fence_agent *agent, const struct param *rows, FILE *to)
{
	markup(to, markup_xml, "<?xml version=\"1.0\"?>\n<resource-agent name=\"", agent->name,
		"\" shortdesc=\"", agent->summary, "\">\n  <longdesc>",
		agent->text ? agent->text : agent->summary,
		"</longdesc>\n  <vendor-url></vendor-url>\n  <parameters>\n", NULL);
	for (const struct param *row = rows; row->name; row++) {
		xml_param(to, agent, row, row->name);
		for (int i = 0; i < PARAM_ALIASES && row->aliases[i]; i++)
			xml_param(to, agent, row, row->aliases[i]);
	}
	fputs("  </parameters>\n  <actions>\n", to);
	for (int i = 0; fencing_action(agent, i); i++)
		fprintf(to, "    <action name=\"%s\"%s/>\n", fencing_action(agent, i),
			i == 0 ? " automatic=\"0\"" : "");
	fputs("  </actions>\n</resource-agent>\n", to);
}

static void print_values(FILE *to, const struct param *row)
{
	metadata_choices(to, row);
	fprintf(to, " On standard input: %s", row->name);
	for (int i = 0; i < PARAM_ALIASES && row->aliases[i]; i++)
		fprintf(to, ", also %s", row->aliases[i]);
	fputc('.', to);
	if (row->required)
		fputs(" Required.", to);
	else if (row->fallback && (!row->flag || *row->fallback == 't'))
		fprintf(to, " Default: %s.", row->fallback);
}

void fencing_metadata_help(const struct fence_agent *agent, const struct param *rows, FILE *to)
{
	fprintf(to, "%s: %s\n\n", agent->name, agent->summary);
	if (agent->text)
		fprintf(to, "%s\n\n", agent->text);
	fprintf(to, "usage: %s OPTION...\n       %s <FILE    (name=value lines)\n\n", agent->name,
		agent->name);
	for (const struct param *row = rows; row->name; row++) {
		fputs("  ", to);
		print_option(to, row);
		fprintf(to, "\n      %s", row->summary);
		print_values(to, row);
		fputc('\n', to);
	}
	fputs("\nactions:", to);
	for (int i = 0; fencing_action(agent, i); i++)
		fprintf(to, " %s", fencing_action(agent, i));
	fputs("\n\nexit status: 0 done, or on; 1 failed; 2 off (status only).\n", to);
}

static void man_param(FILE *to, const struct param *row)
{
	fputs(".TP\n.B \"", to);
	if (row->letter)
		fprintf(to, "\\-%c, ", row->letter);
	fputs("\\-\\-", to);
	for (const char *c = row->name; *c; c++)
		fputs(*c == '_' ? "\\-" : (char[]){ *c, '\0' }, to);
	if (!row->flag)
		fprintf(to, "=[%s]", placeholder(row));
	markup(to, markup_troff, "\"\n", row->summary, row->text ? " " : "",
		row->text ? row->text : "", NULL);
	print_values(to, row);
	fputc('\n', to);
}

/* How to ask the device, and to give it to a cluster. */
static void man_examples(const struct fence_agent *agent, FILE *to)
{
	const char *node = agent->login ? " pcmk_host_list=a" : "";
	char lines[800];

	if (!agent->example)
		return;
	snprintf(lines, sizeof(lines),
		"printf '%%s\\n' action=monitor %s | %s; echo $?\n"
		"crm configure primitive fence-a stonith:%s params %s%s op monitor interval=60s\n"
		"pcs stonith create fence-a %s %s%s op monitor interval=60s",
		agent->example, agent->name, agent->name, agent->example, node, agent->name,
		agent->example, node);
	metadata_examples(lines, to);
}

void fencing_metadata_man(const struct fence_agent *agent, const struct param *rows, FILE *to)
{
	const struct manual_head head = {
		.page = agent->name,
		.section = "8",
		.book = "Fence agents",
		.summary = agent->summary,
		.program = agent->name,
		.arguments = "[OPTION]...",
		.description = agent->text ? agent->text : agent->summary,
	};

	metadata_head(&head, to);
	fputs(".SH OPTIONS\nWithout options on the command line, the program reads them from standard input, a line name=value for each\\&.\n",
		to);
	for (const struct param *row = rows; row->name; row++)
		man_param(to, row);
	fputs(".SH ACTIONS\n", to);
	for (int i = 0; fencing_action(agent, i); i++)
		fprintf(to, "%s%s", i ? ", " : "", fencing_action(agent, i));
	fputs("\\&.\n.SH EXIT STATUS\n0 done, or on; 1 failed; 2 off (status only)\\&.\n", to);
	man_examples(agent, to);
	metadata_see_also(agent->name, to);
}

void fencing_metadata_completion(
	const struct fence_agent *agent, const struct param *rows, FILE *to)
{
	char actions[256] = "";
	size_t used = 0;

	for (int i = 0; fencing_action(agent, i) && used < sizeof(actions); i++)
		used += (size_t)snprintf(actions + used, sizeof(actions) - used, "%s%s",
			i ? " " : "", fencing_action(agent, i));
	completion_print(agent->name, rows, actions, to);
}
