// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * fencing: turns the description of a fence agent into a program. It reads the options, performs
 * the action and returns the exit code.
 */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <syslog.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/log.h"
#include "base/secret.h"
#include "base/standard_streams.h"
#include "base/value.h"
#include "fencing.h"
#include "ocf/agent.h"

#define INPUT_MAX 65536 /* bytes */

enum { DONE = 0, FAILED = FENCING_FAILED, IS_OFF = 2 };

static struct {
	const struct param *rows;
	char lines[INPUT_MAX + 1];
	char password[SECRET_MAX];
	long long began; /* instant */
	/* The options are from the command line: what is wrong with them is not logged, for a word
	 * of them may be a password. */
	bool typed;
	struct fencing_plugs plugs;
} self;

const struct param *fencing_row(const char *name)
{
	return param_find(self.rows, name);
}

static int refuse_options(const struct fence_agent *agent, const char *why)
{
	return fencing_fail(agent, !self.typed, 0, "--help lists the options", "%s", why);
}

/*
 * Without an action a plug is rebooted. That must not happen because the line with another action
 * was not understood.
 */
static int check_action(const struct fence_agent *agent, const struct fencing_input *input)
{
	if (fencing_value("action", input))
		return DONE;
	if (input->broken || input->misnamed)
		return fencing_fail(agent, true, 0, "add a line such as action=status",
			"no action is given, and line %d is not name=value",
			input->broken ? input->broken : input->misnamed);
	if (*input->unknown)
		return fencing_fail(agent, true, 0, "add a line such as action=status",
			"no action is given, and option '%s' is not known", input->unknown);
	if (input->empty && strcmp(input->empty, "action") == 0)
		return fencing_fail(
			agent, true, 0, "add a line such as action=status", "the action is empty");
	return DONE;
}

static int read_lines(const struct fence_agent *agent, struct fencing_input *input)
{
	size_t used = 0;
	ssize_t part;

	while (used < sizeof(self.lines) - 1 &&
		(part = read(STDIN_FILENO, self.lines + used, sizeof(self.lines) - 1 - used)) > 0)
		used += (size_t)part;
	if (used == sizeof(self.lines) - 1)
		return refuse_options(agent, "cannot take the options: they are too long");
	if (fencing_take_lines(input, self.lines, used) < 0)
		return refuse_options(agent, "cannot read the options: they are not text");
	if (*input->unknown)
		fprintf(stderr, "%s: option '%s' is not known, and ignored\n", agent->name,
			input->unknown);
	return check_action(agent, input);
}

static int read_options(
	const struct fence_agent *agent, int argc, char **argv, struct fencing_input *input)
{
	char problem[128], line[160];

	self.typed = argc > 1;
	if (!self.typed)
		return read_lines(agent, input);
	if (fencing_take_arguments(input, argc, argv, problem, sizeof(problem)) < 0) {
		snprintf(line, sizeof(line), "cannot take the options: %s", problem);
		return refuse_options(agent, line);
	}
	return check_action(agent, input);
}

/* Actions that print what this program is: their exit code; -1 for any other action. */
static int print_information(const struct fence_agent *agent, const char *action)
{
	static const struct {
		const char *action;
		void (*print)(const struct fence_agent *agent, const struct param *rows, FILE *to);
	} printers[] = {
		{ "metadata", fencing_metadata_print },
		{ "meta-data", fencing_metadata_print },
		{ "manpage", fencing_metadata_man },
		{ "help", fencing_metadata_help },
		{ "completion", fencing_metadata_completion },
	};

	if (fencing_settings.version) {
		printf("relevo %s %s\n", agent->name, RELEVO_VERSION);
		return standard_output_is_written() ? DONE : FAILED;
	}
	if (fencing_settings.help)
		action = "help";
	for (size_t i = 0; i < ARRAY_SIZE(printers); i++) {
		if (strcasecmp(action, printers[i].action) == 0) {
			printers[i].print(agent, self.rows, stdout);
			return standard_output_is_written() ? DONE : FAILED;
		}
	}
	return -1;
}

/* A command for the password must be one that no shell is needed for. */
static void check_script(const char *script, struct param_fault *fault)
{
	const char *words[SECRET_WORDS + 1];
	auto_free char *text = strdup(script);

	if (text && access(script, X_OK) < 0 && secret_split(text, words) < 0)
		param_blame(fault, fencing_row("password_script"), NULL,
			"needs a shell: put it into a script of its own");
	else if (text && access(script, X_OK) < 0 && *words[0] != '/' && strchr(words[0], '/'))
		param_blame(fault, fencing_row("password_script"), NULL,
			"needs the program's absolute path");
}

/* With port_as_ip the plug is the address of the device. */
static void check_login(struct param_fault *fault)
{
	if (fencing_login.password_script)
		check_script(fencing_login.password_script, fault);
	if (fencing_login.port_as_ip)
		fencing_login.ip = fencing_settings.plug;
	if (!fencing_login.ip)
		param_blame(fault, fencing_row(fencing_login.port_as_ip ? "plug" : "ip"), NULL,
			"is missing");
}

/* Reads the names of the plugs. A device with only one plug has it without a name. */
static void split_plugs(const struct fence_agent *agent, struct param_fault *fault)
{
	const char *separator = fencing_settings.plug_separator;
	char *rest = agent->list && fencing_settings.plug ? strdup(fencing_settings.plug) : NULL;

	self.plugs.agent = agent;
	self.plugs.count = agent->list ? 0 : 1;
	while (rest) {
		char *end = strstr(rest, separator), *name = rest;

		rest = end ? end + strlen(separator) : NULL;
		if (end)
			*end = '\0';
		if (!*name || self.plugs.count == FENCING_PLUGS) {
			param_blame(fault, fencing_row("plug"), NULL, "%s",
				*name ? "has too many names" : "has an empty name");
			return;
		}
		self.plugs.names[self.plugs.count++] = name;
	}
}

/* It is a text, as it differs from true and false when it is not given. */
static void check_disable_timeout(struct param_fault *fault)
{
	const char *value = fencing_settings.disable_timeout;
	bool flag;

	if (value && value_bool(value, &flag) < 0)
		param_blame(
			fault, fencing_row("disable_timeout"), NULL, "is neither true nor false");
}

/* What is wrong with one parameter. */
static struct param_fault check_row(const struct param *row, const struct fencing_input *input)
{
	const struct param alone[] = { *row, { 0 } };
	struct param_fault fault;

	param_load_from(alone, fencing_value, input, &fault);
	if (row->str == &fencing_settings.disable_timeout)
		check_disable_timeout(&fault);
	if (fault.code && row->str)
		*row->str = NULL;
	return fault;
}

/*
 * A bad value of a parameter that no verdict depends on is said and dropped, and its default
 * counts: a node must be fenced all the same. validate-all does not fence, and refuses it.
 */
static void drop_minor_faults(const struct fence_agent *agent, struct fencing_input *input)
{
	const char *action = fencing_value("action", input);

	if (action && strcasecmp(action, "validate-all") == 0)
		return;
	for (const struct param *row = self.rows; row->name; row++) {
		const char **value = &input->values[row - self.rows];
		struct param_fault fault;

		if (row->scope != FENCING_MINOR || !*value)
			continue;
		fault = check_row(row, input);
		if (!fault.code)
			continue;
		fprintf(stderr, "%s: %s, and is ignored (%s)\n", agent->name, fault.text,
			fault.hint);
		*value = NULL;
	}
}

/* Names the options that have no effect here. Who only looks, again and again, is not told. */
static void name_unused(const struct fence_agent *agent, const struct fencing_input *input)
{
	char names[512] = "";
	size_t used = 0;

	for (const struct param *row = self.rows; row->name && used < sizeof(names); row++)
		if (fencing_is_unused(row) && input->values[row - self.rows])
			used += (size_t)snprintf(names + used, sizeof(names) - used, "%s%s",
				used ? ", " : "", row->name);
	if (used && !fencing_settings.quiet)
		fprintf(stderr, "%s: without effect here: %s\n", agent->name, names);
}

static void check_options(
	const struct fence_agent *agent, bool needs_plug, struct param_fault *fault)
{
	check_disable_timeout(fault);
	if (agent->login)
		check_login(fault);
	split_plugs(agent, fault);
	if (needs_plug && self.plugs.count == 0)
		param_blame(fault, fencing_row("plug"), NULL, "is missing");
	if (agent->check)
		agent->check(fault);
}

/*
 * Reads the password from password_file or, if it `may_run`, from password_script. DONE, or FAILED
 * after the reason was printed.
 */
static int find_password(const struct fence_agent *agent, bool may_run)
{
	const char *file = fencing_login.password_file, *script = fencing_login.password_script;
	struct deadline deadline = fencing_deadline();
	struct param_fault fault = { 0 };
	int r = 0;

	if (!agent->login || fencing_login.password || !(file || (script && may_run)))
		return DONE;
	r = file ? secret_read(file, self.password) : secret_ask(script, &deadline, self.password);
	if (r == -EPERM && file)
		return fencing_fail(agent, true, 0, "chmod 600, and its owner root",
			"cannot use '%s': others can read it", file);
	if (r == -EILSEQ)
		return fencing_fail(agent, true, 0, "save it as UTF-8",
			"cannot use '%s': it is in UTF-16", file);
	if (r == -EBADMSG)
		return fencing_fail(agent, true, 0,
			"its first line must be the password, of 255 bytes at most",
			"cannot use '%s': it gives no password", file ? file : script);
	if (r == -ECHILD)
		return fencing_fail(agent, true, 0, "run it by hand to see why",
			"cannot use '%s': it failed", script);
	if (r < 0)
		return fencing_fail(agent, true, -r, NULL, "cannot get a password from '%s'",
			file ? file : script);
	fencing_login.password = self.password;
	if (agent->check)
		agent->check(&fault); /* now it can see how long the password is */
	return fault.code ? fencing_fail(agent, true, 0, fault.hint, "%s", fault.text) : DONE;
}

static long elapsed_ms(void)
{
	return (long)(deadline_now() - self.began);
}

static int print_success(const char *text)
{
	if (!fencing_settings.quiet)
		puts(text);
	return DONE;
}

static const char *device_reason(void)
{
	return *self.plugs.answer.text ? self.plugs.answer.text : "the device gave no reason";
}

static int fail_switch(const struct fence_agent *agent, const char *action, bool on, int r)
{
	fencing_receipt(&self.plugs, action, false, "unknown", elapsed_ms());
	if (r == -ETIMEDOUT)
		return fencing_fail(agent, false, 0, "power_timeout sets how long that may take",
			"cannot prove that it is %s: %s", on ? "on" : "off", device_reason());
	return fencing_fail(agent, false, 0, NULL, "cannot switch it %s: %s", on ? "on" : "off",
		device_reason());
}

static int do_switch(const struct fence_agent *agent, const char *action, bool on)
{
	int r = fencing_switch(&self.plugs, on);

	if (r < 0)
		return fail_switch(agent, action, on, r);
	fencing_receipt(&self.plugs, action, true, on ? "on" : "off", elapsed_ms());
	if (r == 1)
		return print_success(on ? "Success: Already ON" : "Success: Already OFF");
	return print_success(on ? "Success: Powered ON" : "Success: Powered OFF");
}

/* A plug that was off is fenced: the reboot succeeds even if the plug does not come on again. */
static int do_reboot(const struct fence_agent *agent, const char *action)
{
	int r = fencing_switch(&self.plugs, false);

	if (r < 0)
		return fail_switch(agent, action, false, r);
	fencing_receipt(&self.plugs, action, true, "off", elapsed_ms());
	if (agent->comes_back && agent->comes_back())
		return print_success("Success: Rebooted");
	self.plugs.holds_up = self.plugs.by_fencer;
	self.plugs.by_fencer = false; /* the node is fenced: power_timeout limits the rest */
	r = fencing_switch(&self.plugs, true);
	if (r < 0)
		fencing_fail(agent, true, 0, "it was off, so it is fenced",
			"cannot switch it on again: %s", device_reason());
	return print_success("Success: Rebooted");
}

/*
 * Has the node write a crash dump. Nothing tells whether its kernel has stopped for that: for
 * pacemaker's fencer, to which success means that the node is off, a reboot follows that proves it.
 */
static int do_diag(const struct fence_agent *agent)
{
	struct deadline deadline = fencing_deadline();
	int r = agent->dump(self.plugs.names[0], &deadline, &self.plugs.answer);

	if (r < 0)
		fencing_fail(agent, true, 0, NULL, "cannot send the diagnostic interrupt: %s",
			device_reason());
	if (!self.plugs.by_fencer)
		return r < 0 ? FAILED : print_success("Success: Diagnostic interrupt sent");
	if (r == 0)
		fencing_wait(fencing_settings.dump_wait);
	return do_reboot(agent, "diag");
}

static int fail_read(const struct fence_agent *agent)
{
	return fencing_fail(agent, true, 0, NULL, "cannot tell the state: %s", device_reason());
}

static int do_status(const struct fence_agent *agent)
{
	switch (fencing_read(&self.plugs)) {
	case FENCE_ON:
		return print_success("Status: ON");
	case FENCE_OFF:
		print_success("Status: OFF");
		return IS_OFF;
	default:
		return fail_read(agent);
	}
}

static void print_plug(const char *plug, const char *alias, int power, void *data)
{
	const bool *with_status = data;

	printf("%s%s%s", plug, fencing_settings.separator, alias);
	if (*with_status)
		printf("%s%s", fencing_settings.separator, fencing_power_name(power));
	putchar('\n');
}

/* A device with only one plug: pacemaker does not ask for its list, but a person may. */
static int list_one(const struct fence_agent *agent, bool with_status)
{
	const char *name = fencing_settings.plug ? fencing_settings.plug : fencing_login.ip;
	int power = fencing_read(&self.plugs);

	if (power != FENCE_ON && power != FENCE_OFF)
		return fail_read(agent);
	print_plug(name ? name : agent->name, "", power, &with_status);
	return standard_output_is_written() ? DONE : FAILED;
}

static void ignore_plug(const char *plug, const char *alias, int power, void *data)
{
	(void)plug, (void)alias, (void)power, (void)data;
}

static int do_list(const struct fence_agent *agent, fence_each *each, bool with_status)
{
	struct deadline deadline = fencing_deadline();
	int r;

	if (!agent->list)
		return list_one(agent, with_status);
	r = agent->list(each, &with_status, &deadline, &self.plugs.answer);
	if (r < 0)
		return fencing_fail(
			agent, true, 0, NULL, "cannot list the plugs: %s", device_reason());
	return standard_output_is_written() ? DONE : FAILED;
}

/* An action that a function of the agent performs alone. */
static int do_own(const struct fence_agent *agent,
	int (*perform)(const struct deadline *deadline, struct fence_answer *answer))
{
	struct deadline deadline = fencing_deadline();

	if (perform(&deadline, &self.plugs.answer) < 0)
		return fencing_fail(
			agent, true, 0, NULL, "cannot use the device: %s", device_reason());
	return standard_output_is_written() ? DONE : FAILED;
}

static int do_monitor(const struct fence_agent *agent)
{
	int power;

	if (agent->monitor)
		return do_own(agent, agent->monitor);
	if (agent->list)
		return do_list(agent, ignore_plug, false);
	power = fencing_read(&self.plugs);
	return power == FENCE_ON || power == FENCE_OFF ? DONE : fail_read(agent);
}

static bool same_action(const char *action, const char *name)
{
	return strcasecmp(action, name) == 0;
}

static int perform_on_device(const struct fence_agent *agent, const char *action)
{
	if (fencing_delays(action))
		fencing_delay(self.began);
	if (find_password(agent, true) != DONE)
		return FAILED;
	if (same_action(action, "off") || same_action(action, "on"))
		return do_switch(
			agent, same_action(action, "on") ? "on" : "off", same_action(action, "on"));
	if (same_action(action, "reboot"))
		return do_reboot(agent, "reboot");
	if (same_action(action, "diag"))
		return do_diag(agent);
	if (same_action(action, "status"))
		return do_status(agent);
	if (same_action(action, "monitor"))
		return do_monitor(agent);
	if (same_action(action, "identify"))
		return do_own(agent, agent->identify);
	return do_list(agent, print_plug, same_action(action, "list-status"));
}

/* The action that is wanted, or NULL. Also a device with only one plug lists it. */
static const char *find_action(const struct fence_agent *agent)
{
	static const char *const lists[] = { "list", "list-status" };
	const char *name;

	for (int i = 0; (name = fencing_action(agent, i)); i++)
		if (same_action(fencing_settings.action, name))
			return name;
	for (size_t i = 0; i < ARRAY_SIZE(lists); i++)
		if (same_action(fencing_settings.action, lists[i]))
			return lists[i];
	return NULL;
}

/* True for an action that does something to a plug. */
static bool switches(const char *action)
{
	return same_action(action, "on") || fencing_delays(action);
}

static void open_trace(const struct fence_agent *agent)
{
	char value[256];
	int r = 0;

	if (fencing_settings.debug_file || fencing_settings.verbose ||
		fencing_settings.verbose_level)
		r = log_trace_to(fencing_settings.debug_file);
	if (r < 0)
		fprintf(stderr, "%s: cannot write the trace: %s\n", agent->name, strerror(-r));
	for (const struct param *row = self.rows; log_tracing() && row->name; row++) {
		/* Those share one place, which may have a password. */
		if (fencing_is_unused(row))
			continue;
		param_format(row, value, sizeof(value));
		log_trace("parameter %s='%s'", row->name, value);
	}
}

static int do_validate(const struct fence_agent *agent)
{
	struct deadline deadline = fencing_deadline();

	if (find_password(agent, false) != DONE)
		return FAILED;
	if (agent->validate && agent->validate(&deadline, &self.plugs.answer) < 0)
		return fencing_fail(agent, true, 0, NULL, "cannot use it: %s", device_reason());
	return DONE;
}

static int perform_action(const struct fence_agent *agent, const struct fencing_input *input,
	struct param_fault *fault)
{
	const char *action = find_action(agent);
	int code;

	if (!action)
		return fencing_fail(agent, true, 0, "--help lists the actions",
			"cannot do '%.40s': %s has no such action", fencing_settings.action,
			agent->name);
	check_options(agent, switches(action) || same_action(action, "status"), fault);
	if (fault->code)
		return fencing_fail(agent, !self.typed, 0, fault->hint, "%s", fault->text);
	if (switches(action) || same_action(action, "validate-all"))
		name_unused(agent, input);
	self.plugs.by_fencer = fencing_by_fencer();
	open_trace(agent);
	if (same_action(action, "validate-all"))
		return do_validate(agent);
	if (fencing_settings.explain) {
		fencing_explain(&self.plugs, action);
		return standard_output_is_written() ? DONE : FAILED;
	}
	code = perform_on_device(agent, action);
	log_trace("%s ends with %d", action, code);
	return code;
}

int fencing_main(const struct fence_agent *agent, int argc, char **argv)
{
	static struct fencing_input input;
	struct param_fault fault;
	int code;

	standard_streams_reserve();
	signal(SIGPIPE, SIG_IGN);
	secret_guard();
	log_open(agent->name, "");
	self.began = deadline_now();
	self.rows = input.rows = fencing_rows(agent);
	input.letters = agent->letters;
	code = read_options(agent, argc, argv, &input);
	if (code != DONE)
		return code;
	drop_minor_faults(agent, &input);
	param_load_from(self.rows, fencing_value, &input, &fault);
	code = print_information(agent, fencing_settings.action);
	return code >= 0 ? code : perform_action(agent, &input, &fault);
}
