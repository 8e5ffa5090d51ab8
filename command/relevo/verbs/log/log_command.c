// SPDX-License-Identifier: GPL-2.0-or-later
/* relevo log: asks each node for the lines of its logs that matter, and prints one timeline. */

#include "balancing/served.h"
#include "base/json.h"
#include "base/value.h"
#include "cib/corosync_conf.h"
#include "cli/common.h"
#include "cli/format.h"
#include "cli/plain.h"
#include "cli/subcommand.h"
#include "cluster/host_health/host_report.h"
#include "cluster/host_lookup.h"
#include "cluster/replica_state.h"
#include "cluster/session.h"
#include "cluster/vm_lookup.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "verbs/log/log_timeline.h"
#include "verbs/subcommands.h"

/* Records from this many seconds before --since explain the first events. */
#define LEAD_SECONDS 3600

/* A larger difference between two clocks is reported, in seconds. */
#define SKEW_SECONDS 2

/* Events with the same text within this many ms share a line. */
#define GROUP_MS 30000

#define READ_MS 60000 /* in addition to --timeout, for large logs */

/* The bytes of the newest lines that are read from all hosts. Their records need about 250 MB. */
#define READ_MAX (32 << 20)

static struct {
	const char *since;
	bool json;
} options;

static const struct param rows[] = {
	{
		.name = "since",
		.value_name = "TIME",
		.str = &options.since,
		.fallback = "24h",
		.summary =
			"Begin this long ago, such as 90m, 1h30m or 7d, at the midnight that begins today or yesterday, or at a time that date(1) understands, such as '2027-01-31 22:00'.",
	},
	{
		.name = "json",
		.flag = &options.json,
		.fallback = "false",
		.summary = "Print one JSON object, with an entry for each event.",
	},
	{ .more = common_options },
};

struct history {
	const char *self;
	const xmlNode *cib; /* NULL if Pacemaker does not answer */
	long long since;    /* as time(2) */
	bool is_cut;        /* `since` is later than the user has asked */
	const char *typed;  /* the operand, before a VM's file name is replaced by its id */
	struct words names; /* the operand, and what belongs to it */
	struct log_record *records;
	int count;
	struct words silent, warnings; /* the nodes whose logs are missing; for standard error */
};

static enum exit_code parse_since(struct history *history)
{
	auto_free char *date = host_run(history->self, history->self,
		shell_command("relevo_parse_time %s", options.since), cli_options.timeout, NULL);

	history->since = date ? strtoll(date, NULL, 10) : 0;
	if (date && history->since <= time(NULL))
		return EXIT_OK;
	return cli_error(0, "such as 12h, 7d, yesterday or '2027-01-31 22:00'",
		"--since=%s is not a time in the past", options.since);
}

/* A reply of `most` bytes has lost its oldest lines, and begins within a line. */
static void add_records(struct history *history, const char *host, char *reply, size_t most)
{
	size_t size;
	char *rest = (char *)reply_part(reply, "lines", &size), *line;
	long long begins =
		size == most && strsep(&rest, "\n") && rest ? strtoll(rest, NULL, 10) : 0;

	if (begins > history->since) {
		history->since = begins;
		history->is_cut = true;
	}
	while (size && (line = strsep(&rest, "\n"))) {
		struct log_record record;

		if (!log_record_parse(line, host, &record))
			continue;
		/* The array doubles whenever its count is a power of two. */
		if (!(history->count & (history->count - 1)))
			history->records = reallocarray(
				history->records, 2 * (size_t)history->count + 1, sizeof(record));
		if (!history->records)
			abort();
		history->records[history->count++] = record;
	}
}

/* The host has read its clock between `began` and now. */
static void check_clock(struct history *history, const struct host_call *call, long long began)
{
	size_t size;
	long long clock = strtoll(reply_part(call->text, "clock", &size), NULL, 10);
	long long ahead = clock - time(NULL), behind = began - clock;

	if (ahead > SKEW_SECONDS || behind > SKEW_SECONDS)
		words_add(&history->warnings,
			arena_printf(
				"the clock of '%s' is at least %lld s %s, so its events may be out of order",
				call->host, ahead > 0 ? ahead : behind,
				ahead > 0 ? "ahead" : "behind"));
}

/* The name of a host that has lost its uplink may lead nowhere. */
static void find_second_link(const struct history *history)
{
	cib_each_node (node, history->cib) {
		const char *name = xml_get(node, "uname");
		const struct host_report report = host_report_of(history->cib, name);

		if (host_faults_have(&report.faults, FAULT_UPLINK) &&
			!host_name_equal(name, history->self)) {
			ssh_find_working_link(history->self, name, arena_own(corosync_conf_load()));
			return;
		}
	}
}

static void read_hosts(struct history *history)
{
	struct deadline deadline = deadline_in(cli_options.timeout + READ_MS);
	int count = history->cib ? cib_count_nodes(history->cib) : 1, number = 0;
	struct host_call *calls = arena_alloc((size_t)count * sizeof(*calls));
	long long began = time(NULL);
	int most = count > 2 ? READ_MAX / count : SSH_REPLY_MAX - 4096;

	if (history->cib)
		cib_each_node (node, history->cib)
			calls[number++].host = xml_get(node, "uname");
	else
		calls->host = history->self;
	if (history->cib)
		find_second_link(history);
	for (int i = 0; i < count; i++)
		calls[i].commands = shell_command(
			"relevo_print_history %lld %d", history->since - LEAD_SECONDS, most);
	host_call_all(history->self, calls, count, &deadline);
	for (int i = 0; i < count; i++) {
		if (calls[i].status == 0) {
			check_clock(history, &calls[i], began);
			add_records(history, calls[i].host, calls[i].text, (size_t)most);
		} else {
			words_add(&history->silent, calls[i].host);
			words_add(&history->warnings, arena_printf("the log of '%s' is missing: %s",
							      calls[i].host, calls[i].why));
		}
		free(calls[i].text);
	}
}

/* A VM includes its DRBD resources, a group its members, and a served address its resources. */
static void list_names(struct history *history, const char *name)
{
	const xmlNode *top = history->cib ? cib_find_top(history->cib, name) : NULL;
	struct served served;

	words_add(&history->names, name);
	for (int i = 0; history->cib && served_find(history->cib, name, &served) &&
			served_member(&served, i);
		i++)
		words_add(&history->names, xml_get(served_member(&served, i), "id"));
	cib_each_part (part, top) {
		struct words mirrors = replica_list_mirrors(part);

		if (!xml_is(top, "id", name) && !xml_is(part, "id", name))
			continue;
		words_add(&history->names, xml_get(part, "id"));
		if (*cib_parameter(part, "drbd_resource"))
			words_add(&mirrors, cib_parameter(part, "drbd_resource"));
		for (int i = 0; i < mirrors.count; i++) {
			words_add(&history->names, mirrors.word[i]);
			words_add(&history->names,
				xml_get(cib_find_mirror(history->cib, mirrors.word[i]), "id"));
		}
	}
}

/* True for a command that moves or stops services without naming them. */
static bool moves_all(const char *text)
{
	static const char *const commands[] = { "relevo drain", "relevo drill", "relevo shutdown",
		"relevo move --home", "relevo leave" };

	for (size_t i = 0; i < ARRAY_SIZE(commands); i++)
		if (strstr(text, commands[i]))
			return true;
	return false;
}

/* What happens to the nodes is part of each service's story. */
static bool is_shown(const struct history *history, const struct log_event *event)
{
	const char *name = history->names.count ? history->names.word[0] : NULL;

	if (event->ms < history->since * 1000)
		return false;
	if (!name || !history->typed)
		return true;
	if (strcmp(event->kind, "command") == 0)
		return value_has_word(event->text, name, strlen(name)) ||
		       value_has_word(event->text, history->typed, strlen(history->typed)) ||
		       moves_all(event->text);
	if (history->cib && cib_knows_node(history->cib, name))
		return strcasecmp(event->node, name) == 0 ||
		       value_has_word(event->text, name, strlen(name));
	return !*event->subject || words_contain(&history->names, event->subject);
}

static struct log_event *select_events(const struct history *history, struct log_event *events)
{
	for (struct log_event **at = &events; *at;)
		if (is_shown(history, *at))
			at = &(*at)->next;
		else
			*at = (*at)->next;
	return events;
}

static bool is_of_replica(const struct log_event *event)
{
	return strncmp(event->kind, "degraded", strlen("degraded")) == 0;
}

/* Takes the later events that say the same of other DRBD resources out of the list. */
static const char *group_subjects(struct log_event *first)
{
	struct words subjects = { 0 };

	words_add(&subjects, *first->subject ? first->subject : first->node);
	for (struct log_event **at = &first->next;
		is_of_replica(first) && *at && (*at)->ms - first->ms < GROUP_MS;) {
		if (words_contain(&subjects, (*at)->subject) && is_of_replica(*at))
			break; /* its state has changed again */
		if (strcmp((*at)->text, first->text) == 0) {
			words_add(&subjects, (*at)->subject);
			*at = (*at)->next;
		} else {
			at = &(*at)->next;
		}
	}
	return words_join(&subjects, ", ");
}

static void print_text(const struct history *history, struct log_event *events)
{
	if (!events)
		printf("No events since %s.\n", format_date(history->since));
	for (struct log_event *event = events; event; event = event->next) {
		plain_print(stdout, arena_printf("%s  %s%s %s", format_date(event->ms / 1000),
					    is_of_replica(event) ? "DRBD " : "",
					    group_subjects(event), event->text));
		putchar('\n');
	}
}

static json_t *list_json(const struct words *words)
{
	json_t *list = json_array();

	for (int i = 0; i < words->count; i++)
		json_array_append_new(list, json_text(words->word[i]));
	return list;
}

static void print_json(const struct history *history, const struct log_event *events)
{
	json_t *list = json_array();
	json_auto_t *all = NULL;

	for (const struct log_event *event = events; event; event = event->next)
		json_array_append_new(list,
			json_pack("{s:I,s:s,s:o,s:o,s:o,s:o}", "time_ms", (json_int_t)event->ms,
				"kind", event->kind, "subject",
				*event->subject ? json_text(event->subject) : json_null(), "node",
				json_text(event->node), "duration_ms",
				event->duration < 0 ? json_null() : json_integer(event->duration),
				"text", json_text(event->text)));
	all = json_pack("{s:i,s:I,s:o,s:o,s:o}", "version", 1, "since", (json_int_t)history->since,
		"events", list, "missing_nodes", list_json(&history->silent), "warnings",
		list_json(&history->warnings));
	json_dumpf(all, stdout, JSON_COMPACT);
	putchar('\n');
}

/* The logs may know a VM that has been removed. */
static bool is_known(const struct history *history, const char *name)
{
	struct served served;

	for (int i = 0; i < history->count; i++)
		if (strcmp(history->records[i].resource, name) == 0)
			return true;
	return !history->cib || cib_find_top(history->cib, name) ||
	       cib_knows_node(history->cib, name) || served_find(history->cib, name, &served);
}

static enum exit_code print_history(struct history *history, const char *name)
{
	const char *node = name && history->cib ? host_lookup_in_cib(history->cib, name) : NULL;
	struct log_event *events;

	read_hosts(history);
	if (history->is_cut)
		words_add(&history->warnings,
			arena_printf(
				"there are too many events, so the older ones, before %s, are left out (the nodes' logs have them)",
				format_date(history->since)));
	/* A service may be called like a node without its domain. */
	if (node && (cib_knows_node(history->cib, name) || !is_known(history, name)))
		name = node;
	history->typed = name;
	if (name && !is_known(history, name))
		name = vm_spell(history->cib, name);
	if (name)
		list_names(history, name);
	if (name && !is_known(history, name))
		return cli_error(
			0, "relevo status lists them", "there is no service or node '%s'", name);
	events = select_events(
		history, log_timeline_build(history->records, history->count, history->cib));
	if (options.json)
		print_json(history, events);
	else
		print_text(history, events);
	fflush(stdout);
	for (int i = 0; i < history->warnings.count; i++)
		cli_report("relevo", "%s", history->warnings.word[i]);
	return history->silent.count || !history->cib ? EXIT_PROBLEM : EXIT_OK;
}

static void read_cluster(struct history *history)
{
	session_within(cli_options.timeout);

	history->self = session_self();
	history->cib = xmlDocGetRootElement(session_cib());
}

static enum exit_code run_log(char *const operands[])
{
	struct history history = { 0 };
	enum exit_code code;

	read_cluster(&history);
	if (parse_since(&history) != EXIT_OK)
		return EXIT_REFUSED;
	if (!history.cib && session_error() == -ENOENT)
		return session_refuse();
	if (!history.cib)
		words_add(
			&history.warnings, arena_printf("this is only the log of '%s', because %s",
						   history.self, session_why()));
	code = print_history(&history, operands[0]);
	free(history.records);
	return code;
}

static const struct argument_help argument_help[] = {
	{ "NAME", "Show only what concerns this service or node." },
	{ 0 },
};

const struct subcommand log_subcommand = {
	.name = "log",
	.operands = "[NAME]",
	.most = 1,
	.summary = "Show what has happened in the cluster",
	.text = "Prints one timeline of failures, fencing, failovers, migrations, degraded replicas, "
		"and the changing commands of relevo with their users. It reads Pacemaker's log and "
		"the system log of each node by ssh, and names the nodes that do not answer.",
	.arguments = argument_help,
	.examples = "relevo log\n"
		    "relevo log web --since=7d\n",
	.exit_status[EXIT_OK] = "The logs of all nodes were read.",
	.exit_status[EXIT_PROBLEM] = "The timeline lacks the log of a node.",
	.exit_status[EXIT_REFUSED] = "Invalid usage, or Pacemaker is not installed.",
	.read_only = true,
	.options = rows,
	.run = run_log,
};
