// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * join_fence: a fence device for each host: by options, by questions, or one that the cluster has.
 * Each is asked for its host's power, first from here and then from all hosts that may need it.
 */
#include "verbs/join/join_fence.h"

#include <errno.h>
#include <glob.h>
#include <libxml/tree.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <termios.h>
#include <unistd.h>

#include "base/child.h"
#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/host_name.h"
#include "base/state.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/constraints.h"
#include "cib/fence_devices.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "remote/plan.h"
#include "remote/plan_run.h"
#include "remote/ssh.h"
#include "verbs/join/join_context.h"

/* Where a password lies that was typed, until the hosts have it. */
#define TYPED STATE_DIR "/join-bmc"

struct fence_device {
	const char *target, *agent, *params; /* "ip=192.0.2.21 username=cluster" */
	char source[PATH_MAX];               /* the file with its password here, or "" */
};

static struct {
	struct fence_device device[PLAN_HOSTS];
	int count;
	struct termios terminal; /* as it was */
	volatile bool is_silent;
} fencing;

static struct fence_device *find_device(const char *target)
{
	for (int i = 0; i < fencing.count; i++)
		if (host_name_equal(fencing.device[i].target, target))
			return &fencing.device[i];
	return NULL;
}

/* The name in the cluster of a host that an option names, or NULL. */
static const char *find_target(const struct join *join, const char *name)
{
	for (int i = 0; i < join->count; i++)
		if (join->host[i].in_ring && host_name_equal(join->host[i].name, name))
			return join->host[i].name;
	return NULL;
}

/* True for "ip=192.0.2.9 port=1". */
static bool are_params(const char *text)
{
	while (*(text += strspn(text, " ")) && text[strcspn(text, " =")] == '=')
		text += strcspn(text, " ");
	return !*text;
}

/* A BMC; its password is in a file of the same place on all hosts. */
static void add_bmc(const char *target, const char *address, const char *user, const char *source)
{
	struct fence_device *device = &fencing.device[fencing.count++];

	*device = (struct fence_device){
		.target = target,
		.agent = "fence_ipmi",
		.params = arena_printf("ip=%s username=%s password_file=/etc/relevo/bmc-%s",
			address, user, target),
	};
	snprintf(device->source, sizeof(device->source), "%s", source);
}

/* "a:192.0.2.21,b:192.0.2.22", and "a: fence_apc ip=192.0.2.9 port=1; b: ..." */
static enum exit_code read_list(
	struct join *join, const char *option, const char *list, const char *marks)
{
	while (list && *(list += strspn(list, marks))) {
		const char *entry = arena_printf("%.*s", (int)strcspn(list, marks), list);
		const char *colon = strchr(entry, ':'), *value = colon ? colon + 1 : "";
		const char *name = arena_printf("%.*s", (int)(colon ? colon - entry : 0), entry);
		const char *target = find_target(join, name + strspn(name, " "));

		list += strlen(entry);
		value += strspn(value, " ");
		if (!target || !*value || find_device(target))
			return cli_error(0, "HOST:..., once for each host of the cluster",
				"--%s has '%s'", option, entry);
		if (strcmp(option, "bmc") == 0) {
			add_bmc(target, value, join_options.bmc_user,
				join_options.bmc_password ? join_options.bmc_password : "");
			continue;
		}
		if (!are_params(value + strcspn(value, " ")))
			return cli_error(0, "HOST: AGENT NAME=VALUE ...; HOST: ...",
				"--%s has '%s'", option, entry);
		fencing.device[fencing.count++] = (struct fence_device){
			.target = target,
			.agent = arena_printf("%.*s", (int)strcspn(value, " "), value),
			.params = value + strcspn(value, " "),
		};
	}
	return EXIT_OK;
}

/* Who ends it at a question gets the terminal back as it was, and no password stays. */
static void leave(int number)
{
	if (fencing.is_silent)
		tcsetattr(STDIN_FILENO, TCSANOW, &fencing.terminal);
	for (int i = 0; i < fencing.count; i++)
		if (strncmp(fencing.device[i].source, TYPED, strlen(TYPED)) == 0)
			unlink(fencing.device[i].source);
	_exit(128 + number);
}

/* A line that a person types; without an echo for a password. */
static void ask(const char *question, bool secret, char ret[256])
{
	struct termios silent;

	tcgetattr(STDIN_FILENO, &fencing.terminal);
	silent = fencing.terminal;
	silent.c_lflag &= (tcflag_t)~ECHO;
	fencing.is_silent = secret;
	if (secret)
		tcsetattr(STDIN_FILENO, TCSAFLUSH, &silent);
	fputs(question, stdout);
	fflush(stdout);
	if (!fgets(ret, 256, stdin))
		*ret = '\0';
	if (secret) {
		tcsetattr(STDIN_FILENO, TCSAFLUSH, &fencing.terminal);
		putchar('\n');
	}
	fencing.is_silent = false;
	ret[strcspn(ret, "\r\n")] = '\0';
}

/* What only a person knows. */
static enum exit_code ask_person(const char *target)
{
	static char user[256], password[256];
	char address[256], answer[256], source[PATH_MAX];

	ask(arena_printf("BMC of %s, its address (empty: it has none): ", target), false, address);
	if (!*address)
		return EXIT_OK;
	ask(arena_printf("  user [%s]: ", *user ? user : join_options.bmc_user), false, answer);
	if (*answer || !*user)
		snprintf(user, sizeof(user), "%s", *answer ? answer : join_options.bmc_user);
	ask(*password ? "  password [the same]: " : "  password: ", true, answer);
	if (*answer)
		snprintf(password, sizeof(password), "%s", answer);
	snprintf(source, sizeof(source), TYPED "-%s", target);
	mkdir(STATE_DIR, 0700);
	add_bmc(target, address, user, source);
	if (file_write(source, password, strlen(password), 0600) < 0)
		return cli_error(errno, NULL, "cannot write '%s'", source);
	return EXIT_OK;
}

void join_forget_fencing(void)
{
	glob_t found = { 0 };

	if (glob(TYPED "-*", 0, NULL, &found) == 0)
		for (size_t i = 0; i < found.gl_pathc; i++)
			file_remove(found.gl_pathv[i]);
	globfree(&found);
}

/* With --print the lines are for the eyes of others, too. */
static const char *hide(const char *name, size_t length, const char *value)
{
	bool is_secret = (length >= 6 && strncmp(name + length - 6, "passwd", 6) == 0) ||
			 (length >= 8 && strncmp(name + length - 8, "password", 8) == 0);

	return plan_options.print && is_secret ? "PASSWORD" : value;
}

/* The port that a pcmk_host_map has for a host, else the host's name. */
static const char *find_port(const char *at, const char *name)
{
	size_t length = strlen(name);

	for (; *(at += strspn(at, " \t;")); at += strcspn(at, " \t;"))
		if (strncasecmp(at, name, length) == 0 && at[length] && strchr(":=", at[length]))
			return arena_printf(
				"%.*s", (int)strcspn(at + length + 1, " \t;,"), at + length + 1);
	return name;
}

/* The value of a parameter that was typed, or "". */
static const char *find_value(const struct fence_device *device, const char *name)
{
	size_t length = strlen(name);

	for (const char *at = device->params; *(at += strspn(at, " ")); at += strcspn(at, " "))
		if (strncmp(at, name, length) == 0 && at[length] == '=')
			return arena_printf(
				"%.*s", (int)strcspn(at + length + 1, " "), at + length + 1);
	return "";
}

/* What the device gets on its standard input; its password from the file here, or on all hosts. */
static const char *write_input(const struct fence_device *device, bool is_here)
{
	const char *text = arena_printf("action=status\nport=%s\n",
		find_port(find_value(device, "pcmk_host_map"), device->target));
	const char *at = device->params;

	while (*(at += strspn(at, " "))) {
		const char *pair = arena_printf("%.*s", (int)strcspn(at, " "), at);
		size_t name = strcspn(pair, "=");

		at += strlen(pair);
		if (is_here && *device->source && strncmp(pair, "password_file=", 14) == 0)
			text = arena_printf("%spassword_file=%s\n", text, device->source);
		else if (strncmp(pair, "pcmk_", 5) != 0)
			text = arena_printf("%s%.*s=%s\n", text, (int)name, pair,
				is_here ? pair + name + 1 : hide(pair, name, pair + name + 1));
	}
	return text;
}

static enum exit_code try_device(
	const struct fence_device *device, const char *input, const char *hint)
{
	const char *const argv[] = { device->agent, NULL };
	struct child child = { .argv = argv, .input = input };
	struct deadline deadline = deadline_in(40000);
	int r = child_run(&child, &deadline);

	if (r < 0)
		return cli_error(-r, r == -ENOENT ? "is its package installed?" : hint,
			"nothing was done: '%s' for '%s' does not answer", device->agent,
			device->target);
	if (child.status == 2)
		return cli_error(0, hint ? hint : "is it that of another host?",
			"nothing was done: the fence device of '%s' says that it is off",
			device->target);
	if (child.status != 0)
		return cli_error(0, hint, "nothing was done: the fence device of '%s' fails: %s",
			device->target, child.error);
	return EXIT_OK;
}

/* What a device of the cluster is asked, as the fencer does it. */
struct known_input {
	const xmlNode *device;
	const char *text;
};

static void add_known(const char *name, void *data)
{
	struct known_input *input = data;

	if (strncmp(name, "pcmk_", 5) != 0 && strcmp(name, "action") != 0)
		input->text = arena_printf(
			"%s%s=%s\n", input->text, name, cib_parameter(input->device, name));
}

/*
 * A host that comes back may have another BMC than before, and that of the old machine would say
 * for ever that it is off. This one has just answered, so its devices must say that it is on.
 */
static enum exit_code try_known(struct join *join)
{
	const xmlNode *cib = xmlDocGetRootElement(join->cib), *device = NULL;
	const char *name = join->there->name;
	const char *own = arena_printf("fence-%s", name);
	enum exit_code code = EXIT_OK;

	while (code == EXIT_OK && (device = fence_device_next(cib, device))) {
		const char *id = xml_get(device, "id"), *type = xml_get(cib_agent(device), "type");
		bool is_own = strcmp(id, own) == 0;
		struct known_input input = { .device = device };

		if (!fence_device_is_for(device, name) || fence_device_is_stopped(device) ||
			cib_is_agent(device, pill_agents) ||
			cib_is_agent(device, watchdog_agents) ||
			constraints_forbid(device, join->self) || strchr(type, '/') ||
			strcmp(type, "fence_ring") == 0 || (is_own && find_device(name)))
			continue;
		input.text = arena_printf("action=status\nport=%s\n",
			find_port(cib_parameter(device, "pcmk_host_map"), name));
		cib_each_option(device, "instance_attributes", add_known, &input);
		if (cib_agent(device) != device)
			cib_each_option(
				cib_agent(device), "instance_attributes", add_known, &input);
		code = try_device(&(struct fence_device){ .target = name, .agent = type },
			input.text,
			is_own && strcmp(type, "fence_ipmi") == 0
				? arena_printf("another BMC: --bmc=%s:ADDRESS", name)
				: arena_printf("if it has another one: crm_resource --resource %s "
					       "--set-parameter ip --parameter-value ADDRESS",
					  id));
	}
	return code;
}

static bool has_watchdog(const struct join *join, const struct join_host *host)
{
	if (join->watchdog.is_chosen)
		return join->watchdog.change.wanted;
	return join->cib && fence_has_watchdog(xmlDocGetRootElement(join->cib), host->name);
}

/* True if the host has a fence device by now, or already: that of a cluster, or sbd's disks. */
static bool has_device(const struct join *join, const struct join_host *host)
{
	const xmlNode *cib = join->cib ? xmlDocGetRootElement(join->cib) : NULL, *idle = NULL;

	if (!host->in_ring || find_device(host->name) || (join_options.disk && host->is_site) ||
		(cib && fence_device_find(cib, host->name, FENCE_FOR_GUESTS, &idle)))
		return true;
	/* That of a host which was alone has waited for one that can use it. */
	return idle && host != join->there && !fence_device_is_stopped(idle) &&
	       constraints_allow(idle, join->there->name);
}

/* What a device switches, if its parameters say that; else "". */
static const char *find_switch(const struct fence_device *device)
{
	if (strcmp(device->agent, "fence_ipmi") == 0 && *device->source)
		return find_value(device, "ip");
	return *find_value(device, "port") || *find_value(device, "plug") ? device->params : "";
}

/* It would answer for both, and switch off the wrong one. */
static enum exit_code check_twins(void)
{
	for (int i = 0; i < fencing.count; i++)
		for (int j = 0; j < i; j++) {
			const char *one = find_switch(&fencing.device[i]);

			if (*one && strcmp(one, find_switch(&fencing.device[j])) == 0)
				return cli_error(0, "each needs its own address or outlet",
					"nothing was done: '%s' and '%s' have the same fence device",
					fencing.device[j].target, fencing.device[i].target);
		}
	return EXIT_OK;
}

/* A typing error costs the questions for one BMC. An empty address ends that. */
static enum exit_code ask_until_it_answers(const char *target)
{
	const int known = fencing.count;
	const struct fence_device *device = &fencing.device[known];
	enum exit_code code;

	while ((code = ask_person(target)) == EXIT_OK && fencing.count > known &&
		try_device(device, write_input(device, true), NULL) != EXIT_OK) {
		file_remove(device->source);
		fencing.count = known;
	}
	return code;
}

static enum exit_code refuse_uncovered(struct join *join, const struct join_host *host)
{
	const char *name = host->name;

	return cli_error(0,
		arena_printf("--bmc=%s:ADDRESS, --fence='%s: AGENT ...', --watchdog, or %s", name,
			name,
			host == join->vote ? arena_printf("--vote=qnetd:%s, which needs none", name)
					   : "--disk=DISK for sbd"),
		"nothing can prove that '%s' is off: its fence device is missing", name);
}

enum exit_code join_check_fencing(struct join *join)
{
	enum exit_code code = read_list(join, "bmc", join_options.bmc, ",");
	bool may_ask = !plan_options.yes && !plan_options.print && isatty(STDIN_FILENO);

	join_forget_fencing(); /* what a call has left that was killed */
	for (int i = 0; i < 3 && may_ask; i++)
		signal((int[]){ SIGINT, SIGTERM, SIGHUP }[i], leave);
	if (code == EXIT_OK)
		code = read_list(join, "fence", join_options.fence, ";");
	if (code == EXIT_OK && join_options.bmc && !join_options.bmc_password)
		return cli_error(
			0, "--bmc-password-file=FILE", "the password of the BMCs is missing");
	if (code == EXIT_OK && join_options.disk && !join->is_fresh)
		return cli_error(0, "the page on fencing has the lines",
			"sbd cannot begin while the cluster runs");
	for (int i = 0; i < join->count && code == EXIT_OK; i++) {
		const struct join_host *host = &join->host[i];

		/* A BMC fences sooner than the watchdog, so a host that comes is asked for one. */
		if (may_ask && !has_device(join, host) &&
			(!has_watchdog(join, host) || !host->was_known))
			code = ask_until_it_answers(host->name);
		if (code == EXIT_OK && !has_device(join, host) && !has_watchdog(join, host))
			code = refuse_uncovered(join, host);
	}
	if (code == EXIT_OK)
		code = check_twins();
	for (int i = 0; i < fencing.count && code == EXIT_OK; i++)
		code = try_device(&fencing.device[i], write_input(&fencing.device[i], true), NULL);
	if (code == EXIT_OK && join->is_dead)
		code = try_known(join);
	return code;
}

/* " (ip=192.0.2.9)", the only parameter that is shown: others may be secret. */
static void print_address(const struct fence_device *device)
{
	for (const char *at = device->params; *(at += strspn(at, " ")); at += strcspn(at, " "))
		if (strncmp(at, "ip=", 3) == 0 || strncmp(at, "ipaddr=", 7) == 0)
			printf(" (%.*s)", (int)strcspn(at, " "), at);
	putchar('\n');
}

void join_describe_fencing(const struct join *join)
{
	for (int i = 0; i < fencing.count; i++) {
		const struct fence_device *device = &fencing.device[i];

		printf("  %-8s is fenced by %s, which answers", device->target, device->agent);
		print_address(device);
	}
	if (join_options.disk)
		printf("  %-8s are fenced by sbd on %s, and their watchdogs\n",
			join_names((struct join *)join, JOIN_SITES), join_options.disk);
}

/* The files with passwords here; the other hosts get them with the rest. */
void join_plan_fencing_files(struct join *join)
{
	struct plan *plan = &join->plan;

	for (int i = 0; i < fencing.count; i++) {
		const struct fence_device *device = &fencing.device[i];

		if (!*device->source)
			continue;
		plan_add_step(plan, join->self, "install -D -m 600 %s /etc/relevo/bmc-%s",
			device->source, device->target);
	}
}

static void print_pair(FILE *to, const char *id, const char *name, const char *value)
{
	xmlChar *safe = xmlEncodeSpecialChars(NULL, (const xmlChar *)value);

	fprintf(to, "<nvpair id=\"%s-%s\" name=\"%s\" value=\"%s\"/>\n", id, name, name,
		(const char *)safe);
	xmlFree(safe);
}

static void print_begin(FILE *to, const char *id, const char *agent)
{
	fprintf(to,
		"<primitive id=\"%s\" class=\"stonith\" type=\"%s\"><operations>"
		"<op id=\"%s-monitor\" name=\"monitor\" interval=\"60s\"/></operations>\n"
		"<instance_attributes id=\"%s-params\">\n",
		id, agent, id, id);
}

/* As the examples have it. Without a third vote one of two must win when each fences the other. */
static void print_device(FILE *to, struct join *join, const struct fence_device *device)
{
	const char *at = device->params;
	const char *id = arena_printf("fence-%s", device->target);

	print_begin(to, id, device->agent);
	while (*(at += strspn(at, " "))) {
		const char *pair = arena_printf("%.*s", (int)strcspn(at, " "), at);
		size_t name = strcspn(pair, "=");

		at += strlen(pair);
		print_pair(to, id, arena_printf("%.*s", (int)name, pair),
			hide(pair, name, pair + name + 1));
	}
	print_pair(to, id, "pcmk_host_list", device->target);
	/* Else the fencer adds port=HOST, which is the same to the agent: the last one counts. */
	if (*find_value(device, "plug") && !*find_value(device, "pcmk_host_argument"))
		print_pair(to, id, "pcmk_host_argument", "plug");
	if (join->is_fresh && !join->vote && device->target == join->here->name)
		print_pair(to, id, "pcmk_delay_base", "5s");
	fputs("</instance_attributes></primitive>\n", to);
}

bool join_adds_devices(void)
{
	return fencing.count > 0;
}

const char *join_write_devices(struct join *join)
{
	auto_free char *text = NULL;
	size_t size;
	FILE *to = open_memstream(&text, &size);

	if (!to)
		abort();
	fputs("<cib><configuration><resources>\n", to);
	for (int i = 0; i < fencing.count; i++)
		print_device(to, join, &fencing.device[i]);
	if (join_options.disk) {
		print_begin(to, "fence-disks", "fence_pill");
		print_pair(to, "fence-disks", "devices", join_options.disk);
		print_pair(to, "fence-disks", "pcmk_host_list", join_names(join, JOIN_SITES));
		if (!join->vote)
			print_pair(to, "fence-disks", "pcmk_delay_base",
				arena_printf("%s:5s;%s:0s", join->self, join->there->name));
		fputs("</instance_attributes></primitive>\n", to);
	}
	fputs("</resources><constraints>\n", to);
	for (int i = 0; i < fencing.count; i++) {
		const char *target = fencing.device[i].target;

		fprintf(to,
			"<rsc_location id=\"fence-%s-elsewhere\" rsc=\"fence-%s\" node=\"%s\" "
			"score=\"-INFINITY\"/>\n",
			target, target, target);
	}
	fputs("</constraints></configuration></cib>\n", to);
	fclose(to);
	return arena_printf("%s", text);
}

/* The hosts that have to fence this one. */
static const char *others(struct join *join, const char *target)
{
	const char *names = "";

	for (int i = 0; i < join->count; i++)
		if (join->host[i].in_ring && !host_name_equal(join->host[i].name, target))
			names = arena_printf(
				"%s%s%s", names, *names ? " " : "", join->host[i].name);
	return names;
}

/* Each site has a message put into the other one's slot, which its sbd must take. */
static void plan_try_pills(struct join *join)
{
	const char *const names[] = { join->self, join->there->name };

	for (int i = 0; i < 2; i++)
		plan_add_step(&join->plan, names[!i], "fence_pill -d %s message %s test",
			join_options.disk, names[i])
			->title = arena_printf("sbd on %s reads the disks", names[i]);
}

void join_plan_fencing(struct join *join)
{
	if (join_options.disk)
		plan_try_pills(join);
	for (int i = 0; i < fencing.count; i++) {
		const struct fence_device *device = &fencing.device[i];
		struct plan_step *step = plan_add_step(
			&join->plan, others(join, device->target), "%s", device->agent);

		step->input = write_input(device, false);
		step->title =
			arena_printf("the fence device of %s answers all others", device->target);
	}
	if (fencing.count || join_options.disk)
		plan_add_step(
			&join->plan, join->self, "cibadmin --modify --allow-create --xml-pipe")
			->input = join_write_devices(join);
	if (join->is_dead && join->watchdog.was_on) /* it may have another BMC */
		plan_add_step(&join->plan, join->self,
			"crm_attribute --node %s --name " FENCE_DEVICE_TESTED " --delete",
			join->there->name);
	/* Without it nothing is certain, and without devices a lost host would stop all. */
	plan_add_step(
		&join->plan, join->self, "crm_attribute --name stonith-enabled --update true");
}
