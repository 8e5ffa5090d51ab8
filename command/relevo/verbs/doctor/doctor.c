// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relevo doctor: finds mistakes in a cluster's configuration before a failover does. It reads the
 * CIB, gathers the facts of this node, runs all checks, and prints the findings, the worst first.
 */
#include <err.h>
#include <jansson.h>
#include <sys/stat.h>

#include "base/json.h"
#include "base/xml_index.h"
#include "cib/fence_forecast.h"
#include "cli/common.h"
#include "cli/plain.h"
#include "cli/subcommand.h"
#include "cluster/constraints.h"
#include "cluster/fencing/fencing_time.h"
#include "cluster/node_status.h"
#include "cluster/session.h"
#include "drbd/cib_nodes.h"
#include "guest/host_list.h"
#include "ocf/param.h"
#include "verbs/doctor/doctor_checks.h"
#include "verbs/doctor/doctor_facts.h"
#include "verbs/doctor/doctor_fencing.h"
#include "verbs/doctor/doctor_files.h"
#include "verbs/doctor/doctor_findings.h"
#include "verbs/doctor/doctor_gather.h"
#include "verbs/subcommands.h"

/* The names of the severities, as enum severity has them; ends with NULL. */
static const char *const severity_names[] = {
	[SEVERITY_NOTICE] = "notice",
	[SEVERITY_WARNING] = "warning",
	[SEVERITY_ERROR] = "error",
	NULL,
};

static struct {
	const char *cib, *skip;
	int least;
	bool json, list;
} doctor_options;

static const struct param options[] = {
	{
		.name = "cib",
		.value_name = "FILE",
		.str = &doctor_options.cib,
		.summary =
			"Check this saved CIB (XML) instead of the running cluster. The suggested commands then change the file.",
	},
	{
		.name = "skip",
		.value_name = "CHECK,...",
		.str = &doctor_options.skip,
		.separator = ',',
		.fallback = "",
		.summary = "Skip these checks.",
	},
	{
		.name = "least",
		.value_name = "SEVERITY",
		.choice = &doctor_options.least,
		.choices = severity_names,
		.fallback = "notice",
		.summary = "Lowest severity that causes exit status 1.",
	},
	{
		.name = "json",
		.flag = &doctor_options.json,
		.fallback = "false",
		.summary = "Print JSON.",
	},
	{
		.name = "list",
		.flag = &doctor_options.list,
		.fallback = "false",
		.summary = "List the checks and exit.",
	},
	{ .more = common_options },
};

static const char *name_severity(enum severity severity)
{
	return severity == SEVERITY_NONE ? "hint" : severity_names[severity];
}

/* How many findings there are of this severity. */
static int report_count(const struct doctor *doctor, enum severity severity)
{
	int count = 0;

	for (int i = 0; i < doctor->count; i++)
		count += doctor->findings[i].check->severity == severity;
	return count;
}

/* Prints a line of untrusted text. */
static void print_text(FILE *to, const char *before, const char *text)
{
	fputs(before, to);
	plain_print(to, text);
	fputc('\n', to);
}

/* The nodes of the configuration but this one, with ", " between. */
static const char *list_others(const struct doctor *doctor)
{
	struct words others = { 0 };

	cib_each_node (node, doctor->cib)
		if (!doctor->facts->node || !xml_is(node, "uname", doctor->facts->node))
			words_add(&others, xml_get(node, "uname"));
	return words_join(&others, ", ");
}

static void print_finding(const struct finding *finding, FILE *to)
{
	fprintf(to, "%s (%s)", name_severity(finding->check->severity), finding->check->name);
	print_text(to, ": ", finding->what);
	print_text(to, "  why:  ", finding->check->why);
	if (finding->mend)
		print_text(to, "  fix:  ", finding->mend);
	if (finding->command)
		print_text(to, "  run:  ", finding->command);
	fputc('\n', to);
}

/* A hint has no line "run:", because scripts run those lines to fix mistakes. */
static void print_hint(const struct finding *finding, FILE *to)
{
	fprintf(to, "\nhint (%s)", finding->check->name);
	print_text(to, ": ", finding->what);
	print_text(to, "  cost: ", finding->check->why);
	print_text(to, "  try:  ", finding->command ? finding->command : finding->mend);
}

static void print_scope(const struct doctor *doctor, FILE *to)
{
	const char *others = list_others(doctor);

	if (!doctor->facts->node)
		print_text(to,
			"Only the configuration was checked. Files, disks and interfaces are checked on "
			"its nodes: ",
			others);
	else if (*others) {
		fprintf(to, "Files, disks and interfaces were checked on '%s' only. ",
			doctor->facts->node);
		print_text(to, "Also run relevo doctor on: ", others);
	}
}

/* True if the cluster has services, and none of them may run on the node. */
static bool is_quorum_node(const xmlNode *cib, const char *node)
{
	bool has_services = false;

	if (cib_memory(cib_node_by_name(cib, node)) >= 0 ||
		host_list_is_director(cib_node_by_name(cib, node)))
		return false;
	cib_each_primitive (resource, cib) {
		if (cib_is_agent(resource, fence_agents))
			continue;
		if (constraints_allow(resource, node))
			return false;
		has_services = true;
	}
	return has_services;
}

/* The time in ms to fence the slowest node that runs services, or FENCING_NEEDS_PERSON. */
static long slowest_fencing(const struct doctor *doctor, enum failure failure)
{
	const struct doctor_facts *facts = doctor->facts;
	struct fencing_context context =
		fencing_context_make(facts->corosync_conf, facts->watchdog, facts->pill);
	long ms = 0;

	cib_each_node (node, doctor->cib)
		if (!is_quorum_node(doctor->cib, xml_get(node, "uname")))
			ms = fencing_time_of_both(
				ms, fencing_time(doctor->cib, xml_get(node, "uname"), failure,
					    &context));
	return ms;
}

static bool has_failover(const struct doctor *doctor)
{
	return cib_count_nodes(doctor->cib) > 1 && cib_fences_nodes(doctor->cib);
}

/* Prints why the first node that runs services cannot be fenced when it fails. */
static void print_fencing_obstacle(const struct doctor *doctor, FILE *to)
{
	cib_each_node (node, doctor->cib) {
		const char *name = xml_get(node, "uname");
		struct fence_prospect answer = forecast_host_failure(doctor, name);

		if (answer.obstacle == FENCE_OBSTACLE_NONE || is_quorum_node(doctor->cib, name))
			continue;
		print_text(to, "If a host fails, failover is manual: ", answer.reason);
		return;
	}
}

static void print_failover(const struct doctor *doctor, FILE *to)
{
	static const char *const failures[] = { "If a host fails", "If a site is lost" };
	const char *conf = doctor->facts->corosync_conf;

	if (cluster_has_single_node(doctor->cib))
		fputs("The cluster has one host, so nothing fails over.\n", to);
	for (enum failure failure = 0; failure < FAILURES && has_failover(doctor); failure++) {
		long ms = slowest_fencing(doctor, failure);

		if (ms != FENCING_NEEDS_PERSON) {
			fprintf(to, "%s, its services begin to start elsewhere %ld s after %s.\n",
				failures[failure], (ms + 999) / 1000,
				conf ? "the failure" : "that is detected");
			continue;
		}
		if (failure == FAILURE_HOST) {
			print_fencing_obstacle(doctor, to);
			continue;
		}
		fputs(failures[failure], to);
		print_text(to, ", failover is manual. To change that, ",
			fencing_watchdog_command(doctor->cib, conf));
	}
}

static json_t *failover_json(const struct doctor *doctor, enum failure failure)
{
	long ms = slowest_fencing(doctor, failure);
	bool is_known = doctor->facts->corosync_conf;

	if (!has_failover(doctor))
		return json_null();
	return json_pack("{s:b, s:o}", "needs_person", ms == FENCING_NEEDS_PERSON,
		"fenced_milliseconds", is_known && ms >= 0 ? json_integer(ms) : json_null());
}

static void report_text(const struct doctor *doctor, FILE *to)
{
	for (int severity = SEVERITY_ERROR; severity >= SEVERITY_NOTICE; severity--)
		for (int i = 0; i < doctor->count; i++)
			if ((int)doctor->findings[i].check->severity == severity)
				print_finding(&doctor->findings[i], to);
	for (int i = 0; i < doctor->facts->gaps.count; i++)
		print_text(to, "not checked: ", doctor->facts->gaps.word[i]);
	if (doctor->unseen)
		print_text(to, "not checked: the other nodes: ", doctor->unseen);
	if (doctor->count > report_count(doctor, SEVERITY_NONE))
		fprintf(to, "Errors: %d, warnings: %d, notices: %d.\n",
			report_count(doctor, SEVERITY_ERROR),
			report_count(doctor, SEVERITY_WARNING),
			report_count(doctor, SEVERITY_NOTICE));
	else
		fputs("No mistakes found.\n", to);
	print_failover(doctor, to);
	print_scope(doctor, to);
	for (int i = 0; i < doctor->count; i++)
		if (doctor->findings[i].check->severity == SEVERITY_NONE)
			print_hint(&doctor->findings[i], to);
}

static json_t *to_json(const char *text)
{
	return text ? json_text(text) : json_null();
}

static void report_json(const struct doctor *doctor, FILE *to)
{
	json_t *findings = json_array(), *hints = json_array(), *gaps = json_array(), *all;

	for (int i = 0; i < doctor->count; i++) {
		const struct finding *finding = &doctor->findings[i];

		json_array_append_new(finding->check->severity == SEVERITY_NONE ? hints : findings,
			json_pack("{s:s, s:s, s:o, s:s, s:o, s:o}", "check", finding->check->name,
				"severity", name_severity(finding->check->severity), "what",
				to_json(finding->what), "why", finding->check->why, "mend",
				to_json(finding->mend), "command", to_json(finding->command)));
	}
	for (int i = 0; i < doctor->facts->gaps.count; i++)
		json_array_append_new(gaps, to_json(doctor->facts->gaps.word[i]));
	if (doctor->unseen)
		json_array_append_new(gaps, to_json(doctor->unseen));
	all = json_pack("{s:o, s:o, s:i, s:i, s:i, s:o, s:o, s:o, s:o}", "node",
		to_json(doctor->facts->node), "findings", findings, "errors",
		report_count(doctor, SEVERITY_ERROR), "warnings",
		report_count(doctor, SEVERITY_WARNING), "notices",
		report_count(doctor, SEVERITY_NOTICE), "not_checked", gaps, "host_failure",
		failover_json(doctor, FAILURE_HOST), "site_loss",
		failover_json(doctor, FAILURE_SITE), "hints", hints);
	if (!all || json_dumpf(all, to, JSON_INDENT(2)) < 0)
		err(EXIT_REFUSED, "relevo");
	fputc('\n', to);
	json_decref(all);
}

/* Why a text is no CIB, as far as its first bytes tell. */
static const char *guess_format(const char *text, size_t size)
{
	if (size >= 3 && memcmp(text, "BZh", 3) == 0)
		return "it is compressed: bunzip2 first";
	if (memmem(text, size, "primitive ", 10) && !memchr(text, '<', size))
		return "crm's format: load it with CIB_file=new.xml crm configure load update FILE, "
		       "and check new.xml";
	return "cibadmin --query prints one";
}

/* Makes a <cib> of a <configuration> that was saved alone. */
static xmlNode *wrap_configuration(xmlDoc *document)
{
	xmlNode *root = xmlDocGetRootElement(document), *cib;

	if (!xml_named(root, "configuration"))
		return xml_named(root, "cib") ? root : NULL;
	cib = xmlNewDocNode(document, NULL, (const xmlChar *)"cib", NULL);
	if (!cib)
		return NULL;
	xmlDocSetRootElement(document, cib);
	xmlAddChild(cib, root);
	return cib;
}

/* This node's name in the CIB, from Pacemaker or the host name; NULL if it is not in the CIB. */
static const char *find_node(const xmlNode *cib, bool live)
{
	char name[CLUSTER_NAME_MAX];
	const xmlNode *node;

	if (!live && gethostname(name, sizeof(name)) < 0)
		return NULL;
	node = cib_find_node(cib, live ? session_self() : name, NULL);
	return node ? xml_get(node, "uname") : NULL;
}

/* True if nobody but root and the caller can have written the file or put it there. */
static bool is_trusted_file(const char *path)
{
	char name[PATH_MAX], *slash;
	struct stat status;

	if (!realpath(path, name))
		return false;
	do {
		if (stat(*name ? name : "/", &status) < 0 ||
			(status.st_uid != 0 && status.st_uid != geteuid()) ||
			((status.st_mode & (S_IWGRP | S_IWOTH)) && !(status.st_mode & S_ISVTX)))
			return false;
		slash = strrchr(name, '/');
		if (slash)
			*slash = '\0';
	} while (slash);
	return true;
}

/* Why no agent may run with the parameters of this configuration, or NULL. */
static const char *find_validation_obstacle(void)
{
	const char *path = doctor_options.cib ? doctor_options.cib : getenv("CIB_file");

	if (geteuid() != 0)
		return "the agents' validation: only root may run them";
	return !path || is_trusted_file(path)
		       ? NULL
		       : "the agents' validation: other users can change that file, and the agents would "
			 "run with its parameters";
}

static enum exit_code choose_exit_code(const struct doctor *doctor)
{
	for (int severity = doctor_options.least; severity <= SEVERITY_ERROR; severity++)
		if (report_count(doctor, (enum severity)severity))
			return EXIT_PROBLEM;
	return EXIT_OK;
}

static enum exit_code check_cluster(xmlDoc *document, const struct deadline *deadline)
{
	struct doctor_facts facts = { 0 };
	struct doctor doctor = {
		.cib = xmlDocGetRootElement(document), .facts = &facts, .file = doctor_options.cib
	};
	const char *variable = doctor_options.cib ? NULL : cluster_from_file();
	bool live = !doctor_options.cib && !variable;
	const char *node = find_node(doctor.cib, live);

	rules_forget_ended(xmlDocGetRootElement(document), time(NULL));
	xml_freeze(document);
	if (live) {
		/* If the fencer hangs, so does crm_mon. Half of the time is left for the local
		 * checks. */
		session_within(deadline_left(deadline) / 2);

		doctor.monitor = xmlDocGetRootElement(session_monitor());
		doctor.unseen = doctor.monitor ? NULL : session_why();
	}
	if (variable)
		doctor.unseen = arena_printf("%s is set, so all this is from a file", variable);
	if (node)
		doctor_gather(&facts, doctor.cib, doctor.monitor, node, find_validation_obstacle(),
			deadline);
	facts.failed_checks += live && !doctor.monitor;
	doctor_run(&doctor, doctor_options.skip);
	if (doctor_options.json)
		report_json(&doctor, stdout);
	else
		report_text(&doctor, stdout);
	return choose_exit_code(&doctor);
}

static enum exit_code check_saved_cib(const char *path, const struct deadline *deadline)
{
	xmlDoc *document;
	const char *text;
	size_t size;
	int r = doctor_read_file(path, deadline, CLUSTER_CIB_MAX, &text, &size);

	if (r == -EFBIG)
		return cli_error(0, "cibadmin --query prints one",
			"'%s' has more than %d MiB, which is too large for a CIB", path,
			CLUSTER_CIB_MAX >> 20);
	if (r < 0)
		return cli_error(0, NULL, "cannot read the configuration: %s", text);
	document = arena_own_xml(xml_read(text, size));
	if (document && wrap_configuration(document) &&
		xml_child(xmlDocGetRootElement(document), "configuration"))
		return check_cluster(document, deadline);
	return cli_error(0, guess_format(text, size), "'%s' is not a CIB in XML", path);
}

static enum exit_code run(char *const operands[])
{
	const struct deadline *deadline = session_deadline();
	const char *unknown = doctor_unknown(doctor_options.skip);
	xmlDoc *document;

	(void)operands;
	if (unknown)
		return cli_error(
			0, "relevo doctor --list has their names", "'%s' is not a check", unknown);
	if (doctor_options.list) {
		for (const struct doctor_check *check = doctor_checks; check->name; check++)
			printf("%-20s %-8s %s\n", check->name, name_severity(check->severity),
				check->summary);
		return EXIT_OK;
	}
	if (doctor_options.cib)
		return check_saved_cib(doctor_options.cib, deadline);
	document = session_cib();
	if (!document)
		return cli_error(0, "--cib=FILE checks a configuration without a cluster",
			"cannot read the cluster's configuration: %s", session_why());
	return check_cluster(document, deadline);
}

const struct subcommand doctor_subcommand = {
	.name = "doctor",
	.operands = "",
	.summary = "Find mistakes in the cluster's configuration",
	.text = "Checks fencing, quorum, DRBD, VMs and networking, and changes nothing. Each "
		"finding has the problem, its consequence and a fix.\n"
		"Files, disks and interfaces are checked only on the local node, so run the "
		"command on each node.",
	.examples = "relevo doctor\n"
		    "relevo doctor --least=warning --json\n"
		    "relevo doctor --cib=cib.xml\n",
	.exit_status[EXIT_OK] = "No finding has the severity of --least or higher.",
	.exit_status[EXIT_PROBLEM] = "At least one finding has that severity or higher.",
	.exit_status[EXIT_REFUSED] = "Invalid usage, or the configuration cannot be read.",
	.read_only = true,
	.options = options,
	.run = run,
};
