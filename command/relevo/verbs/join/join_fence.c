// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * join_fence: finds a fence device for each host, in the options, by prompting or in the CIB. Each
 * device is asked for the power status, first from this host and then from all hosts that may use
 * it.
 */
#include "verbs/join/join_fence.h"

#include <glob.h>
#include <signal.h>
#include <sys/stat.h>
#include <termios.h>

#include "base/file.h"
#include "base/secret.h"
#include "base/state.h"
#include "cib/corosync_conf.h"
#include "cib/fence_devices.h"
#include "cib/fence_forecast.h"
#include "cib/fence_kinds.h"
#include "cib/fence_outlet.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/cib_draft.h"
#include "cluster/constraints.h"
#include "cluster/host_lookup.h"
#include "cluster/node_status.h"
#include "remote/cib_edits.h"
#include "remote/cib_steps.h"
#include "remote/plan.h"
#include "remote/plan_cluster.h"
#include "remote/plan_run.h"
#include "remote/ssh.h"
#include "verbs/join/fence_params.h"
#include "verbs/join/join_bmc.h"
#include "verbs/join/join_context.h"
#include "verbs/join/join_device.h"
#include "verbs/join/join_forecast.h"

/* Holds a password that the user has typed, until it is installed on the hosts. */
#define TYPED_PASSWORD STATE_DIR "/join-bmc"

#define FENCE_FORM "HOST: AGENT NAME=VALUE NAME=\"VALUE WITH SPACE OR ;\" ...; HOST: ..."

/* The installed password file of a host's device. It has the same path on all hosts. */
#define PASSWORD_FILE "/etc/relevo/bmc-%s"

static struct {
	struct join_device device[PLAN_HOSTS];
	int count;
	struct termios terminal; /* the settings before the prompt */
	volatile bool echo_is_off;
} fencing;

static struct join_device *find_device(const char *target)
{
	for (int i = 0; i < fencing.count; i++)
		if (host_name_equal(fencing.device[i].target, target))
			return &fencing.device[i];
	return NULL;
}

/* The node name of a host that an option names, or NULL. */
static const char *find_target(const struct join *join, const char *name)
{
	const struct words *nodes = words_split(join_names(join, JOIN_NODES));
	int found = host_lookup(nodes, name);

	return found < 0 ? NULL : nodes->word[found];
}

static void use_password_file(struct join_device *device, const char *file)
{
	words_add(&device->params, arena_printf("password_file=" PASSWORD_FILE, device->target));
	device->password_file = file;
}

static void add_bmc(
	const char *target, const char *address, const char *user, const char *password_file)
{
	struct join_device *device = &fencing.device[fencing.count++];

	*device = (struct join_device){
		.target = target, .agent = "fence_ipmi", .finds_protocol = true
	};
	words_add(&device->params, arena_printf("ip=%s", address));
	words_add(&device->params, arena_printf("username=%s", user));
	use_password_file(device, password_file);
}

/* Parses "fence_apc ip=192.0.2.9 port=1". */
static enum exit_code add_other_device(const char *target, const char *text)
{
	const char *agent = arena_printf("%.*s", (int)strcspn(text, " "), text);
	const struct words *params = fence_params_parse(text + strlen(agent));

	if (!params || strchr(agent, '='))
		return cli_error(
			0, FENCE_FORM, "--fence has a word for '%s' that is out of place", target);
	fencing.device[fencing.count++] =
		(struct join_device){ .target = target, .agent = agent, .params = *params };
	return EXIT_OK;
}

/* The start of an entry of --bmc or --fence, without parameters, which may include a password. */
static const char *abbreviate(const char *entry)
{
	size_t length = strcspn(entry, "=");

	return arena_printf("%.*s%s", (int)length, entry, entry[length] ? "=..." : "");
}

/* True if a semicolon after the last device may belong to its password. */
static bool follows_password(void)
{
	const struct words *params =
		fencing.count ? &fencing.device[fencing.count - 1].params : NULL;

	return params && params->count && fence_param_is_secret(params->word[params->count - 1]);
}

/* Parses "a:192.0.2.21,b:192.0.2.22" and "a: fence_apc ip=192.0.2.9 port=1; b: ...". */
static enum exit_code parse_device_list(struct join *join, const char *option, const char *list)
{
	bool is_bmc = strcmp(option, "bmc") == 0;

	while (list && *(list += strspn(list, is_bmc ? "," : ";"))) {
		size_t length = is_bmc ? strcspn(list, ",") : fence_params_length(list);
		const char *entry = arena_printf("%.*s", (int)length, list);
		const char *colon = strchr(entry, ':'), *value = colon ? colon + 1 : "";
		const char *name = arena_printf("%.*s", (int)(colon ? colon - entry : 0), entry);
		const char *target = find_target(join, name + strspn(name, " "));

		list += length;
		value += strspn(value, " ");
		if (!target && follows_password())
			return cli_error(0, FENCE_FORM,
				"--fence has no host of the cluster after the password of '%s'",
				fencing.device[fencing.count - 1].target);
		if (!target || !*value || find_device(target))
			return cli_error(0, "HOST:..., once for each host of the cluster",
				"--%s has '%s'", option, abbreviate(entry));
		if (is_bmc)
			add_bmc(target, value, join_options.bmc_user, join_options.bmc_password);
		else if (add_other_device(target, value) != EXIT_OK)
			return EXIT_REFUSED;
	}
	return EXIT_OK;
}

/* A signal during a prompt restores the terminal, and removes the typed passwords. */
static void abort_prompt(int number)
{
	if (fencing.echo_is_off)
		tcsetattr(STDIN_FILENO, TCSANOW, &fencing.terminal);
	for (int i = 0; i < fencing.count; i++)
		if (fencing.device[i].password_file &&
			strncmp(fencing.device[i].password_file, TYPED_PASSWORD,
				strlen(TYPED_PASSWORD)) == 0)
			unlink(fencing.device[i].password_file);
	_exit(128 + number);
}

/* Reads a line from the terminal, without echo if it is a secret. */
static void prompt_line(const char *question, bool secret, char ret[256])
{
	struct termios no_echo;

	tcgetattr(STDIN_FILENO, &fencing.terminal);
	no_echo = fencing.terminal;
	no_echo.c_lflag &= (tcflag_t)~ECHO;
	fencing.echo_is_off = secret;
	if (secret)
		tcsetattr(STDIN_FILENO, TCSAFLUSH, &no_echo);
	fputs(question, stdout);
	fflush(stdout);
	if (!fgets(ret, 256, stdin))
		*ret = '\0';
	if (secret) {
		tcsetattr(STDIN_FILENO, TCSAFLUSH, &fencing.terminal);
		putchar('\n');
	}
	fencing.echo_is_off = false;
	ret[strcspn(ret, "\r\n")] = '\0';
}

/* Prompts for the address, user and password of a host's BMC. */
static enum exit_code prompt_for_bmc(const char *target)
{
	static char user[256], password[256];
	const char *password_file = arena_printf(TYPED_PASSWORD "-%s", target);
	char address[256], answer[256];

	prompt_line(arena_printf("BMC address of %s (Enter if none): ", target), false, address);
	if (!*address)
		return EXIT_OK;
	prompt_line(
		arena_printf("  user [%s]: ", *user ? user : join_options.bmc_user), false, answer);
	if (*answer || !*user)
		snprintf(user, sizeof(user), "%s", *answer ? answer : join_options.bmc_user);
	do
		prompt_line(*password ? "  password [as before]: " : "  password: ", true, answer);
	while (!*answer && !*password && !feof(stdin) && !ferror(stdin));
	if (!*answer && !*password)
		return cli_error(
			0, NULL, "nothing was done: no password for the BMC of '%s'", target);
	if (*answer)
		snprintf(password, sizeof(password), "%s", answer);
	mkdir(STATE_DIR, 0700);
	add_bmc(target, address, user, password_file);
	if (file_write(password_file, password, strlen(password), 0600) < 0)
		return cli_error(errno, NULL, "cannot write '%s'", password_file);
	return EXIT_OK;
}

void join_remove_typed_passwords(void)
{
	glob_t found = { 0 };

	if (glob(TYPED_PASSWORD "-*", 0, NULL, &found) == 0)
		for (size_t i = 0; i < found.gl_pathc; i++)
			file_remove(found.gl_pathv[i]);
	globfree(&found);
}

/* The standard input for a device in the CIB, as the fencer would write it. */
struct agent_input {
	const xmlNode *device;
	const char *text;
};

static void add_agent_option(const char *name, void *data)
{
	struct agent_input *input = data;

	if (strncmp(name, "pcmk_", 5) != 0 && strcmp(name, "action") != 0)
		input->text = arena_printf(
			"%s%s=%s\n", input->text, name, cib_parameter(input->device, name));
}

/*
 * A replacement host may have another BMC, and the old machine's BMC would always report it as off.
 * The host has just answered by ssh, so its devices must report it as on.
 */
static enum exit_code test_existing_devices(struct join *join)
{
	const xmlNode *cib = join->cib, *device = NULL;
	const char *name = join->joining->name;
	const char *own_id = arena_printf("fence-%s", name);
	enum exit_code code = EXIT_OK;

	while (code == EXIT_OK && (device = fence_device_next(cib, device))) {
		const char *id = xml_get(device, "id"), *type = xml_get(cib_agent(device), "type");
		bool has_own_id = strcmp(id, own_id) == 0;
		struct agent_input input = { .device = device };

		if (!fence_device_is_for(device, name) || fence_device_is_stopped(device) ||
			cib_is_agent(device, pill_agents) ||
			cib_is_agent(device, watchdog_agents) ||
			constraints_forbid(device, join->self) || strchr(type, '/') ||
			strcmp(type, "fence_ring") == 0 || (has_own_id && find_device(name)))
			continue;
		if (join_bmc_is_foreign(join, device, name))
			return cli_error(0,
				arena_printf("--bmc=%s:ADDRESS, or --fence='%s: fence_bmc ...'",
					name, name),
				"nothing was done: fence device '%s' switches another machine than the new '%s'",
				id, name);
		input.text = arena_printf("action=status\nport=%s\n",
			join_device_port(join, cib_parameter(device, "pcmk_host_map"), name));
		cib_each_option(device, "instance_attributes", add_agent_option, &input);
		if (cib_agent(device) != device)
			cib_each_option(
				cib_agent(device), "instance_attributes", add_agent_option, &input);
		code = join_device_judge(&(struct join_device){ .target = name, .agent = type },
			join_device_call(type, input.text),
			has_own_id && fence_device_is_own(device) && fence_kind_of(device)->is_bmc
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
	return fence_has_watchdog(join->cib, host->name);
}

/* True if the host has a fence device: a new one, one in the CIB, or sbd with disks. */
static bool has_device(const struct join *join, const struct join_host *host)
{
	const xmlNode *cib = join->cib, *idle = NULL;

	if (!host->is_node || find_device(host->name) ||
		(join_options.disk && (host->runs_guests || host->is_director)) ||
		(cib && fence_forecast_find_device(cib, host->name, &idle)))
		return true;
	/* The device of a single node is idle until another node joins that can run it. */
	return idle && !host->is_named && !fence_device_is_stopped(idle) &&
	       constraints_allow(idle, join->joining->name);
}

static const xmlNode *add_device(
	xmlNode *cib, const struct join *join, const struct join_device *device);

/*
 * Two hosts must not have the same device, because it would answer for both and fence the wrong
 * one.
 */
static enum exit_code check_duplicate_devices(const struct join *join)
{
	xmlNode *cib = draft_begin(NULL).cib;
	struct fence_call calls[PLAN_HOSTS];

	for (int i = 0; i < fencing.count; i++) {
		calls[i] = (struct fence_call){ add_device(cib, join, &fencing.device[i]),
			fencing.device[i].target };
		for (int j = 0; j < i; j++)
			if (fence_calls_share_outlet(calls[i], calls[j]))
				return cli_error(0, "each needs its own address or outlet",
					"nothing was done: '%s' and '%s' have the same fence device",
					calls[j].node, calls[i].node);
	}
	return EXIT_OK;
}

/* After a typing error, only this BMC is asked for again. An empty address ends the loop. */
static enum exit_code prompt_until_bmc_answers(const struct join *join, const char *target)
{
	const int old_count = fencing.count;
	struct join_device *device = &fencing.device[old_count];
	enum exit_code code;

	while ((code = prompt_for_bmc(target)) == EXIT_OK && fencing.count > old_count &&
		join_bmc_test(join, device) != EXIT_OK) {
		file_remove(device->password_file);
		fencing.count = old_count;
	}
	return code;
}

static enum exit_code refuse_missing_device(struct join *join, const struct join_host *host)
{
	const char *name = host->name;

	return cli_error(0,
		arena_printf("--bmc=%s:ADDRESS, --fence='%s: AGENT ...', --watchdog, or %s", name,
			name,
			host == join->quorum_host
				? arena_printf("--vote=qnetd:%s, which needs none", name)
				: "--disk=DISK for sbd"),
		"nothing can prove that '%s' is off: its fence device is missing", name);
}

/*
 * Unless it can be limited, fence_redfish would wait for a lost site until the fencer ends it, and
 * the watchdog's turn comes only then. Its replacement trusts the same certificates.
 */
static void replace_unlimited_agent(const struct join *join, struct join_device *device)
{
	if (!has_watchdog(join, join_find_host(join, device->target)) ||
		join->watchdog.change.can_limit || join_bmc_find_old_node(join) ||
		strcmp(device->agent, "fence_redfish") != 0 ||
		*fence_params_get(&device->params, "pcmk_reboot_timeout"))
		return;
	device->agent = "fence_bmc";
	if (!cib_is_true(fence_params_get(&device->params, "ssl_insecure")) &&
		!*fence_params_get(&device->params, "ssl_secure"))
		words_add(&device->params, "ssl_secure=1");
	words_add(&device->notes,
		"it replaces fence_redfish, which has no timeout and would delay the watchdog");
}

/* --bmc-password-file also serves a BMC of --fence that has no password of its own. */
static enum exit_code supply_password(struct join_device *device)
{
	const char *file = join_options.bmc_password;
	char password[SECRET_MAX];

	if (!file || !fence_kind_named(device->agent)->is_bmc ||
		fence_params_have_password(&device->params) ||
		*fence_params_get(&device->params, "identity_file"))
		return EXIT_OK;
	if (strcmp(device->agent, "fence_bmc") == 0 || strcmp(device->agent, "fence_ipmi") == 0) {
		use_password_file(device, file);
		return EXIT_OK;
	}
	if (secret_read(file, password) < 0)
		return cli_error(0, "its first line is the password, and only root may read it",
			"cannot use '%s'", file);
	words_add(&device->params, arena_printf("password=%s", password));
	return EXIT_OK;
}

/* Keeps a password of --fence out of the CIB, if the agent can read it from a file. */
static void protect_password(struct join_device *device)
{
	device->password = fence_params_move_password(
		&device->params, device->agent, arena_printf(PASSWORD_FILE, device->target));
	for (int i = 0; i < device->params.count; i++)
		if (fence_param_is_secret(device->params.word[i]))
			cli_report(device->target,
				"warning: the %s of %s will be in the CIB, and in Pacemaker's logs",
				fence_param_name(device->params.word[i]), device->agent);
}

enum exit_code join_check_fencing(struct join *join)
{
	enum exit_code code = parse_device_list(join, "bmc", join_options.bmc);
	bool may_ask = !plan_options.yes && !plan_options.print && isatty(STDIN_FILENO);

	if (join_options.alone)
		return EXIT_OK;
	join_remove_typed_passwords(); /* those of a run that was killed */
	for (int i = 0; i < 3 && may_ask; i++)
		signal((int[]){ SIGINT, SIGTERM, SIGHUP }[i], abort_prompt);
	if (code == EXIT_OK)
		code = parse_device_list(join, "fence", join_options.fence);
	if (code == EXIT_OK && join_options.bmc && !join_options.bmc_password)
		return cli_error(
			0, "--bmc-password-file=FILE", "the password of the BMCs is missing");
	if (code == EXIT_OK && join_options.disk && !join->is_new_cluster)
		return cli_error(0, "see the manual on fencing for the commands",
			"sbd cannot be enabled while the cluster runs");
	for (int i = 0; i < join->count && code == EXIT_OK; i++) {
		const struct join_host *host = &join->host[i];

		/*
		 * A BMC fences faster than the watchdog, so prompt for the BMC of a new host in any
		 * case.
		 */
		if (may_ask && !has_device(join, host) &&
			(!has_watchdog(join, host) || !host->was_member))
			code = prompt_until_bmc_answers(join, host->name);
		if (code == EXIT_OK && !has_device(join, host) && !has_watchdog(join, host))
			code = refuse_missing_device(join, host);
	}
	if (code == EXIT_OK)
		code = check_duplicate_devices(join);
	for (int i = 0; i < fencing.count && code == EXIT_OK; i++) {
		replace_unlimited_agent(join, &fencing.device[i]);
		code = supply_password(&fencing.device[i]);
		if (code == EXIT_OK)
			code = join_bmc_test(join, &fencing.device[i]);
	}
	if (code == EXIT_OK) /* again, with what the BMCs have told about themselves */
		code = check_duplicate_devices(join);
	for (int i = 0; i < fencing.count && code == EXIT_OK; i++)
		protect_password(&fencing.device[i]);
	if (code == EXIT_OK && join->is_replacement)
		code = test_existing_devices(join);
	return code;
}

/* Prints only the address, " (ip=192.0.2.9)", because other parameters may be secret. */
static void print_address(const struct join_device *device)
{
	for (int i = 0; i < device->params.count; i++) {
		const char *param = device->params.word[i];

		if (strncmp(param, "ip=", 3) == 0 || strncmp(param, "ipaddr=", 7) == 0)
			printf(" (%s)", param);
	}
	putchar('\n');
}

void join_describe_fencing(const struct join *join)
{
	for (int i = 0; i < fencing.count; i++) {
		const struct join_device *device = &fencing.device[i];

		printf("  %-8s is fenced by %s, which answers", device->target, device->agent);
		print_address(device);
		for (int j = 0; j < device->notes.count; j++)
			printf("  %-8s %s\n", "", device->notes.word[j]);
	}
	if (join_options.disk)
		printf("  %-8s are fenced by sbd on %s, and their watchdogs\n",
			join_names(join, JOIN_WORKERS), join_options.disk);
}

/* Installs the password files on this host. The other hosts get them with the remaining files. */
void join_plan_fencing_files(struct join *join)
{
	struct plan *plan = &join->plan;

	for (int i = 0; i < fencing.count; i++) {
		const struct join_device *device = &fencing.device[i];

		if (device->password_file)
			plan_add_step(plan, join->self, "install -D -m 600 %s " PASSWORD_FILE,
				device->password_file, device->target);
		else if (device->password)
			plan_add_step(plan, join->self, "relevo_install_password " PASSWORD_FILE,
				device->target)
				->input = arena_printf(
				"%s\n", plan_options.print ? "PASSWORD" : device->password);
	}
}

/* Adds a fence device, and returns its <instance_attributes>. */
static xmlNode *add_primitive(xmlNode *cib, const char *id, const char *agent)
{
	xmlNode *primitive = xml_add(draft_section(cib, "resources"), "primitive", "id", id,
		"class", "stonith", "type", agent, NULL);

	xml_add(xml_add(primitive, "operations", NULL), "op", "id", arena_printf("%s-monitor", id),
		"name", "monitor", "interval", "60s", NULL);
	return xml_add(primitive, "instance_attributes", "id", arena_printf("%s-params", id), NULL);
}

static void add_parameter(xmlNode *set, const char *name, const char *value)
{
	xml_add(set, "nvpair", "id", arena_printf("%s-%s", xml_get(set->parent, "id"), name),
		"name", name, "value", value, NULL);
}

/* True for a new cluster of two, and for a single host that gets its second, also at a retry. */
static bool is_new_pair(const struct join *join)
{
	if (join->count != 2 || join->is_new_cluster)
		return join->count == 2;
	return !join->has_qnetd && corosync_conf_count(join->conf) == 2 &&
	       (join->changes_votes || join->is_resumed || !fence_device_next(join->cib, NULL));
}

/* The host of a pair that should win the fencing race. */
static const struct join_host *find_favoured_host(const struct join *join)
{
	return join->local->is_director && !join->joining->is_director ? join->joining
								       : join->local;
}

/* Adds the device as in the examples. Without a third vote, a delay decides the fencing race. */
static const xmlNode *add_device(
	xmlNode *cib, const struct join *join, const struct join_device *device)
{
	const struct words *params = &device->params;
	const char *id = arena_printf("fence-%s", device->target);
	xmlNode *set = add_primitive(cib, id, device->agent);

	for (int i = 0; i < params->count; i++)
		add_parameter(set, fence_param_name(params->word[i]),
			join_device_masked_value(params->word[i]));
	add_parameter(set, "pcmk_host_list", device->target);
	/*
	 * Otherwise the fencer adds port=HOST. The agent treats port as plug, and the last one
	 * wins.
	 */
	if (*fence_params_get(params, "plug") && !*fence_params_get(params, "pcmk_host_argument"))
		add_parameter(set, "pcmk_host_argument", "plug");
	if (is_new_pair(join) && host_name_equal(device->target, find_favoured_host(join)->name))
		add_parameter(set, "pcmk_delay_base", "5s");
	xml_add(draft_section(cib, "constraints"), "rsc_location", "id",
		arena_printf("%s-elsewhere", id), "rsc", id, "node", device->target, "score",
		"-INFINITY", NULL);
	return set->parent;
}

bool join_adds_devices(void)
{
	return fencing.count > 0;
}

/* The draft begins empty, so that a device that the CIB has gets all of its new values. */
static struct cib_draft draft_devices(const struct join *join)
{
	struct cib_draft draft = draft_begin(NULL);
	xmlNode *set;

	for (int i = 0; i < fencing.count; i++)
		add_device(draft.cib, join, &fencing.device[i]);
	if (!join_options.disk)
		return draft;
	set = add_primitive(draft.cib, "fence-disks", "fence_pill");
	add_parameter(set, "devices", join_options.disk);
	add_parameter(set, "pcmk_host_list", join_names(join, JOIN_WORKERS));
	if (is_new_pair(join))
		add_parameter(set, "pcmk_delay_base",
			arena_printf("%s:5s;%s:0s", join->self, join->joining->name));
	return draft;
}

xmlNode *join_fencing_cib(const struct join *join)
{
	const xmlNode *status = xml_child(join->cib, "status");
	xmlNode *cib = draft_begin(join->future.cib).cib;

	xml_remove_all(cib, "status"); /* the new nodes are no longer off by then */
	if (status)
		xml_add_copy(cib, status);
	draft_merge(cib, draft_devices(join).cib);
	return cib;
}

/* The nodes that may have to fence the target. */
static const char *list_other_nodes(struct join *join, const char *target)
{
	struct words names = { 0 };

	for (int i = 0; i < join->count; i++)
		if (join->host[i].is_node && !host_name_equal(join->host[i].name, target))
			words_add(&names, join->host[i].name);
	return words_join(&names, " ");
}

/* Another host writes a test message into each host's slot, which its sbd must read. */
static void plan_sbd_test(struct join *join)
{
	const struct words *sites = words_split(join_names(join, JOIN_WORKERS));

	for (int i = 0; i < sites->count; i++)
		plan_add_step(&join->plan, sites->word[!i], "fence_pill -d %s message %s test",
			join_options.disk, sites->word[i])
			->title =
			arena_printf("checking that sbd on %s reads the disks", sites->word[i]);
}

/* Warns before the confirmation, and again after the long output of the other steps. */
static void plan_warnings(struct join *join)
{
	struct words lines =
		join_forecast_fencing(join, join_fencing_cib(join), draft_devices(join).cib);

	for (int i = 0; i < lines.count; i++) {
		cli_report("warning", "%s", lines.word[i]);
		plan_add_step(&join->plan, join->self, "echo warning: %s", lines.word[i])
			->shows_output = true;
	}
}

/*
 * Running resources continue, but Pacemaker starts none until there is a fence device. So an
 * interrupted join cannot leave two nodes that start VMs without fencing.
 */
void join_plan_early_fencing(struct join *join)
{
	if (join->cib && join->changes_votes && corosync_conf_count(join->old_conf) == 1)
		plan_add_commands(&join->plan, join->self, plan_set_fencing(join->document, true));
}

/* With fencing enabled, Pacemaker starts nothing unless it has a fence device. */
static void plan_no_fencing(struct join *join)
{
	if (!join->cib ||
		(cluster_has_single_node(join->cib) && !fence_device_next(join->cib, NULL)))
		plan_add_commands(&join->plan, join->self, plan_set_fencing(join->document, false));
}

void join_plan_fencing(struct join *join)
{
	struct cib_draft devices = draft_devices(join);

	if (join_options.alone) {
		plan_no_fencing(join);
		return;
	}
	if (join_options.disk)
		plan_sbd_test(join);
	for (int i = 0; i < fencing.count; i++) {
		const struct join_device *device = &fencing.device[i];
		struct plan_step *step = plan_add_step(
			&join->plan, list_other_nodes(join, device->target), "%s", device->agent);

		step->input = join_device_input(join, device, "status", false);
		step->title =
			arena_printf("checking that the other nodes reach the fence device of %s",
				device->target);
	}
	for (int i = 0; i < fencing.count; i++)
		join_bmc_plan_cleanup(join, &fencing.device[i], false);
	plan_commit_update(&join->plan, draft_take_update(&devices), NULL);
	for (int i = 0; i < fencing.count; i++)
		join_bmc_plan_cleanup(join, &fencing.device[i], true);
	if (join->is_replacement && join->watchdog.was_on) /* it may have another BMC */
		plan_add_commands(&join->plan, join->self,
			edit_node_attribute(
				EDIT_VERBOSE, join->joining->name, FENCE_DEVICE_TESTED, NULL));
	/*
	 * Fencing is essential, but is enabled last because without devices a lost node blocks
	 * everything.
	 */
	plan_add_commands(&join->plan, join->self, plan_set_fencing(join->document, true));
	plan_warnings(join);
}
