// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * balancer: the OCF resource agent for a load balancer, HAProxy or pound. The resource is the
 * program with one configuration: it runs on the node that has its process.
 */
#include <errno.h>
#include <limits.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "balancer/balancer_config.h"
#include "balancer/balancer_health.h"
#include "balancer/balancer_monitor.h"
#include "balancer/balancer_place.h"
#include "balancer/balancer_process.h"
#include "balancer/balancer_publish.h"
#include "balancer/balancer_record.h"
#include "balancer/balancer_run.h"
#include "balancer/balancer_settings.h"
#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/log.h"
#include "base/process.h"
#include "base/state.h"
#include "ocf/agent.h"
#include "ocf/ocf.h"

/* How long the program may take to report its state, in ms, before it counts as hung. */
#define ANSWER_TIMEOUT 10000

/* How long it may take, in ms, to answer whether it reloads. */
#define RELOAD_ANSWER_TIMEOUT 1000

/* How long stop waits for another action on the same balancer, in ms. */
#define LOCK_TIMEOUT 10000

/* The pause before start has a name looked up again, in ms. */
#define NAME_PAUSE 500

static struct call call;
static struct balancer balancer;

/* Fills the balancer from the parameters, but not from those that a fault may have left out. */
static void use_parameters(void)
{
	const struct balancer_settings *settings = &balancer_settings;
	const struct balancer_program *program = balancer_programs[settings->program];

	balancer.program = program;
	balancer.words = settings->words;
	balancer.varies =
		getenv("OCF_RESOURCE_INSTANCE") && (settings->words[0] || settings->environment);
	snprintf(balancer.binary, PATH_MAX, "%s",
		settings->binary ? settings->binary : program->binary);
	balancer_record_path(call.state, ".pid", balancer.pid_file);
	balancer.socket[0] = '\0';
	if (program->socket_option)
		balancer_record_path(call.state, ".sock", balancer.socket);
	balancer_record_path(call.state, ".first", balancer.first);
	balancer_record_path(call.state, ".cfg", balancer.last);
	if (call.fault.code != 0)
		return;
	snprintf(balancer.config, PATH_MAX, "%s",
		settings->config ? settings->config : program->config);
	if (settings->pid)
		snprintf(balancer.pid_file, PATH_MAX, "%s", settings->pid);
	if (settings->socket)
		snprintf(balancer.socket, PATH_MAX, "%s", settings->socket);
	else if (program->find_socket)
		program->find_socket(&balancer);
}

/* Finds the running balancer by its state file, else by the parameters. 1, 0 or -errno. */
static int find_balancer(void)
{
	auto_free struct process *list = NULL;
	int r;

	use_parameters();
	r = balancer_record_load(&balancer, call.state);
	if (r < 0)
		log_line(LOG_WARNING, "cannot use the state file '" STATE_DIR "/%s'", call.state);
	if (r == 1 && balancer_lives(&balancer))
		return 1;
	r = balancer_find(&balancer, &list);
	if (r > 0)
		balancer_find_socket(&balancer);
	return r > 0 ? 1 : r;
}

static enum ocf fail_unseen(int error)
{
	return ocf_fail(OCF_ERR_GENERIC, -error, NULL,
		"cannot read in /proc whether balancer '%s' runs", balancer.config);
}

/* Fails because an address is not here. HAProxy's words end with "[ADDRESS:PORT]". */
static enum ocf fail_without_address(const char *action, const char *reason)
{
	const char *address = strrchr(reason, '[');
	char text[128] = "what it binds";

	if (address)
		snprintf(text, sizeof(text), "%.*s", (int)strcspn(address + 1, "]"), address + 1);
	return ocf_fail(OCF_ERR_GENERIC, 0,
		"add 'transparent' to its bind line; or set net.ipv4.ip_nonlocal_bind=1 if it comes later",
		"cannot %s balancer '%.200s': %s is not a local address: %s", action,
		balancer.config, text, reason);
}

/* True if HAProxy finds no file at all: there are only folders, and they have none for it. */
static bool has_no_files(void)
{
	const char *const *const lists[] = { balancer.words, balancer.environment.options };

	for (size_t i = 0; i < ARRAY_SIZE(lists); i++)
		for (const char *const *word = lists[i]; word && *word; word++)
			if (strcmp(*word, "-f") == 0)
				return false;
	return balancer_files_none(balancer.config);
}

/* Fails because of `result`; `action` is what cannot be done. */
static enum ocf fail(const char *action, enum balancer_result result, const char *reason)
{
	static const enum ocf codes[] = {
		[BALANCER_MISCONFIGURED] = OCF_ERR_ARGS,
		[BALANCER_MISSING] = OCF_ERR_INSTALLED,
		[BALANCER_UNRESOLVED] = OCF_ERR_GENERIC,
		[BALANCER_NO_ADDRESS] = OCF_ERR_GENERIC,
		[BALANCER_NO_LISTENER] = OCF_ERR_GENERIC,
		[BALANCER_FAILED] = OCF_ERR_GENERIC,
	};
	bool haproxy = balancer.program->generated;
	const char *socket = haproxy && *balancer.socket ? strstr(reason, balancer.socket) : NULL;
	const char *hint = NULL;

	if (result == BALANCER_NO_ADDRESS && haproxy)
		return fail_without_address(action, reason);
	if (result == BALANCER_MISCONFIGURED && haproxy && has_no_files())
		return ocf_fail(codes[result], 0, "HAProxy reads only these from a directory",
			"cannot %s balancer '%.200s': the directory has no file *.cfg", action,
			balancer.config);
	if (result == BALANCER_NO_ADDRESS)
		hint = "set net.ipv4.ip_nonlocal_bind=1 if that address comes later";
	else if (result == BALANCER_UNRESOLVED)
		hint = "check DNS or /etc/hosts";
	else if (strstr(reason, "UNIX socket") && strstr(reason, strerror(ENOENT)))
		hint = "make its directory";
	else if (*balancer.last && strstr(reason, balancer.last))
		hint = "stop and start it once";
	else if (strstr(reason, "\xef\xbb\xbf"))
		hint = "that file begins with a byte-order mark: save it without one";
	else if (socket && socket > reason && !strchr("['", socket[-1]))
		hint = "write 'unix-bind prefix' into the bind lines; HAProxy 2.2 and 2.3 put it before this path, too";
	return ocf_fail(codes[result], 0, hint, "cannot %s balancer '%.200s': %s", action,
		balancer.config, reason);
}

/* Saves the processes and the problem (NULL: none). True if the problem was not saved before. */
static bool save_state(const char *problem)
{
	int r = balancer_record_save(&balancer, problem, call.state);

	if (r < 0)
		log_line(LOG_WARNING, "cannot write the state file '" STATE_DIR "/%s': %s",
			call.state, strerror(-r));
	return r != 0;
}

/*
 * Judges a balancer that does not answer: while it reloads, its previous worker serves, and it only
 * fails when that takes longer than the parameter allows.
 */
static enum health judge_silence(const char *why, char ret_reason[BALANCER_REASON_MAX])
{
	struct deadline reserve = deadline_reserve(&call.deadline);
	struct deadline slice = deadline_slice(&reserve, RELOAD_ANSWER_TIMEOUT);
	char since[PROBLEM_TIME_MAX];
	time_t now = time(NULL);

	if (!balancer_is_reloading(&balancer, &slice)) {
		snprintf(ret_reason, BALANCER_REASON_MAX, "does not serve: %.400s", why);
		return HEALTH_FAILED;
	}
	if (!balancer.reloading)
		balancer.reloading = now;
	problem_time(balancer.reloading, since);
	if ((now - balancer.reloading) * 1000 <= balancer_settings.reload_timeout) {
		snprintf(ret_reason, BALANCER_REASON_MAX, "is still reloading, since %s", since);
		return HEALTH_DEGRADED;
	}
	snprintf(ret_reason, BALANCER_REASON_MAX,
		"has been reloading since %s, longer than reload_timeout allows", since);
	return HEALTH_FAILED;
}

/* Checks a running balancer as closely as OCF_CHECK_LEVEL asks for. */
static enum health check_health(char ret_reason[BALANCER_REASON_MAX])
{
	struct balancer_view view = { 0 };
	enum health health = HEALTH_GOOD;
	char why[BALANCER_REASON_MAX];

	if (balancer_get_view(&balancer, deadline_within(&call.deadline, ANSWER_TIMEOUT), &view,
		    why) != BALANCER_OK)
		return judge_silence(why, ret_reason);
	balancer.reloading = 0;
	if (call.check_level >= 20 && call.fault.code == 0)
		health = balancer_monitor_probe(&balancer_settings, &call.deadline, ret_reason);
	/* Too few servers are no failure then: a restart would read what HAProxy refused. */
	if (view.stale && health == HEALTH_GOOD) {
		snprintf(ret_reason, BALANCER_REASON_MAX,
			"uses its previous configuration, because its last reload failed%s%s",
			*view.fault ? ": " : "", view.fault);
		return HEALTH_DEGRADED;
	}
	if (call.check_level >= 10 && health == HEALTH_GOOD)
		health = balancer_monitor_servers(
			&balancer, view.worker, &call.deadline, ret_reason);
	return health;
}

/* The exit code for a running balancer, with a reason unless its health is good. */
static enum ocf report_health(void)
{
	char reason[BALANCER_REASON_MAX];
	enum health health = check_health(reason);

	if (health == HEALTH_DEGRADED)
		return ocf_degraded(save_state(reason), OCF_DEGRADED, "balancer '%.200s' %s",
			balancer.config, reason);
	save_state(NULL);
	call.idle = health == HEALTH_FAILED;
	if (health == HEALTH_FAILED)
		return ocf_fail(
			OCF_ERR_GENERIC, 0, NULL, "balancer '%.200s' %s", balancer.config, reason);
	return OCF_SUCCESS;
}

/* Says why it does not run, if this node has started it or has seen it running. */
static enum ocf report_loss(void)
{
	char words[BALANCER_FAULT_MAX];

	if (call.probe || !balancer.main.pid)
		return OCF_NOT_RUNNING;
	balancer_loss_find(&balancer, words);
	return ocf_fail(OCF_NOT_RUNNING, 0, *words ? NULL : "its log may show why",
		"balancer '%.200s' has exited unexpectedly: its process %d is gone%s%s",
		balancer.config, (int)balancer.main.pid, *words ? ": " : "", words);
}

static enum ocf monitor(void)
{
	int r = find_balancer();
	enum ocf code;

	if (r < 0)
		return fail_unseen(r);
	if (r == 0)
		return report_loss();
	code = report_health();
	balancer_publish(&balancer, &call);
	return code;
}

static struct balancer_placement get_placement(void)
{
	static char name[sizeof(call.state) + 16], link[IF_NAMESIZE];

	snprintf(name, sizeof(name), "%s.steering", call.state);
	return (struct balancer_placement){
		.cpus = balancer_settings.cpus,
		.nic = balancer_place_find_link(balancer_settings.nic, &call.deadline, link),
		.threads = balancer_settings.threads,
		.name = name,
	};
}

/* Sets packet steering as planned (NULL: restores what the link had before). */
static void steer_packets(const struct balancer_plan *plan)
{
	struct balancer_placement placement = get_placement();
	int r = balancer_place_steer(&placement, plan);

	if (r < 0)
		log_line(LOG_WARNING, "cannot set packet steering of link '%s': %s", placement.nic,
			strerror(-r));
}

/* HAProxy in a chroot has the log of this node, too. */
static void give_log(void)
{
	char unused[BALANCER_REASON_MAX];
	struct balancer_view view;
	int r = 0;

	if (balancer_get_view(&balancer, &call.deadline, &view, unused) == BALANCER_OK &&
		balancer_log_place(&balancer, view.worker)) {
		save_state(NULL); /* first: stop finds the mount even if this process is killed */
		r = balancer_log_mount(&balancer);
	}
	if (r < 0)
		log_line(LOG_WARNING,
			"balancer '%s' may write no log: cannot mount /dev/log in its chroot: %s",
			balancer.config, strerror(-r));
}

/* Removes the files that the agent or the program made, and restores packet steering. */
static void clean_up(void)
{
	char path[PATH_MAX];

	steer_packets(NULL);
	balancer_log_unmount(&balancer);
	file_remove(balancer.pid_file);
	balancer_record_path(call.state, ".sock", path);
	unlink(path);
	unlink(balancer.first);
	unlink(balancer.last);
	balancer_publish_end(&call);
	agent_forget(&call);
}

/* Plans the CPUs of the threads and writes them into the configuration files of the agent. */
static enum ocf place_threads(
	const char *action, const struct balancer_placement *placement, struct balancer_plan *ret)
{
	char reason[BALANCER_REASON_MAX];
	enum balancer_result result =
		balancer_place_plan(&balancer, placement, &call.deadline, ret, reason);
	int r;

	if (result != BALANCER_OK)
		return fail(action, result, reason);
	if (*reason)
		log_line(LOG_WARNING, "the threads of balancer '%s' run on any CPU: %s",
			balancer.config, reason);
	r = state_make_folder();
	if (r == 0)
		r = balancer_place_write(&balancer, ret);
	if (r < 0)
		return ocf_fail(OCF_ERR_GENERIC, -r, NULL, "cannot write '%s'", balancer.last);
	return OCF_SUCCESS;
}

/* The code for a file that cannot be read: 5, unless the disk or the memory may be to blame. */
static enum ocf code_for_file(int error)
{
	return error == ENOENT || error == ENOTDIR || error == EISDIR || error == EACCES ||
			       error == EPERM || error == ELOOP || error == EINVAL
		       ? OCF_ERR_INSTALLED
		       : OCF_ERR_GENERIC;
}

/* Reads what a start gives to the program: variables, options and the order of its files. */
static enum ocf read_surroundings(const char *action)
{
	const char *path = balancer_settings.environment;
	struct balancer_files files;
	int r = 0;

	if (!balancer.program->generated)
		return OCF_SUCCESS;
	balancer_files_find(balancer.config, &files);
	balancer.words_first = balancer_files_words_first(&files, balancer.words);
	if (!path || strcmp(path, "/dev/null") != 0)
		r = balancer_environment_read(path, &balancer.environment);
	if (r < 0)
		return ocf_fail(code_for_file(-r), -r, NULL,
			"cannot %s balancer '%.200s': its environment file '%.200s' cannot be read",
			action, balancer.config,
			path ? path : "/etc/default/haproxy or /etc/sysconfig/haproxy");
	return OCF_SUCCESS;
}

/* Fails if one of the configuration files cannot be read, and names that one. */
static enum ocf check_files(const char *action)
{
	struct balancer_files files;

	balancer_files_find(balancer.config, &files);
	for (int i = 0; i < files.count; i++)
		if (access(files.paths[i], R_OK) < 0)
			return ocf_fail(code_for_file(errno), errno, NULL,
				"cannot %s balancer '%s': its configuration cannot be read", action,
				files.paths[i]);
	return OCF_SUCCESS;
}

/*
 * Has the program check its configuration. While a host name does not resolve it is asked again, if
 * it `waits`: after a power cut the DNS server may start at the same time, as another resource.
 */
static enum balancer_result check_config(bool waits, char ret_reason[BALANCER_REASON_MAX])
{
	/* What is left then is for the start itself. */
	struct deadline wait =
		deadline_slice(&call.deadline, waits ? deadline_left(&call.deadline) / 4 * 3L : 0);
	char reason[BALANCER_REASON_MAX];
	enum balancer_result result = balancer_check_config(&balancer, &call.deadline, ret_reason);

	if (result == BALANCER_UNRESOLVED && waits)
		log_line(LOG_WARNING, "balancer '%s' waits for a name: %s", balancer.config,
			ret_reason);
	while (result == BALANCER_UNRESOLVED && deadline_left(&wait) > 0) {
		deadline_pause(&wait, NAME_PAUSE);
		result = balancer_check_config(&balancer, &call.deadline, reason);
		if (result == BALANCER_FAILED && deadline_left(&call.deadline) == 0)
			return BALANCER_UNRESOLVED; /* a resolver that is silent */
		memcpy(ret_reason, reason, sizeof(reason));
	}
	return result;
}

/* Places the threads, and has the program check its whole configuration. */
static enum ocf prepare(const char *action, struct balancer_plan *ret)
{
	struct balancer_placement placement = get_placement();
	char reason[BALANCER_REASON_MAX];
	enum balancer_result result;
	enum ocf code;

	code = check_files(action);
	if (code == OCF_SUCCESS)
		code = place_threads(action, &placement, ret);
	if (code != OCF_SUCCESS)
		return code;
	result = check_config(strcmp(action, "start") == 0, reason);
	if (result != BALANCER_OK && *balancer.first && strstr(reason, balancer.last)) {
		log_line(LOG_WARNING,
			"balancer '%s' runs the %ld threads of its nbthread, not %d: HAProxy 2.7 and later do not let parameter 'threads' replace that",
			balancer.config, ret->given, ret->count);
		placement.threads = ret->given;
		code = place_threads(action, &placement, ret);
		if (code != OCF_SUCCESS)
			return code;
		result = balancer_check_config(&balancer, &call.deadline, reason);
	}
	return result == BALANCER_OK ? OCF_SUCCESS : fail(action, result, reason);
}

static enum ocf fail_locked(enum ocf code, const char *action)
{
	return ocf_fail(code, 0, NULL,
		"cannot %s balancer: another start, stop or reload of it is still running", action);
}

static enum ocf start(void)
{
	auto_balancer_lock struct balancer_lock lock = { .fd = -1 };
	char reason[BALANCER_REASON_MAX], unused[BALANCER_REASON_MAX];
	enum balancer_result result;
	struct balancer_plan plan;
	long long closed;
	enum ocf code;
	int r;

	if (balancer_lock_take(&lock, call.state, &call.deadline) == -EBUSY)
		return fail_locked(OCF_ERR_GENERIC, "start");
	r = find_balancer();
	if (r < 0)
		return fail_unseen(r);
	if (r > 0)
		return report_health() == OCF_ERR_GENERIC ? OCF_ERR_GENERIC : OCF_SUCCESS;
	use_parameters();
	code = read_surroundings("start");
	if (code == OCF_SUCCESS)
		code = prepare("start", &plan);
	if (code != OCF_SUCCESS) {
		unlink(balancer.first);
		unlink(balancer.last);
		return code;
	}
	result = balancer_start(&balancer, balancer_settings.files, &call.deadline, reason);
	if (result != BALANCER_OK) {
		if (balancer_end(&balancer, 0, &call.deadline, &closed, unused) == BALANCER_OK)
			clean_up();
		return fail("start", result, reason);
	}
	steer_packets(&plan);
	give_log();
	balancer.reloading = 0;
	save_state(NULL);
	log_line(LOG_INFO, "started balancer '%s' as process %d", balancer.config,
		(int)balancer.main.pid);
	return OCF_SUCCESS;
}

static enum ocf stop(void)
{
	auto_balancer_lock struct balancer_lock lock = { .fd = -1 };
	char reason[BALANCER_REASON_MAX];
	long long closed;
	int r;

	/* It goes on without the lock, too. */
	balancer_lock_take(&lock, call.state, deadline_within(&call.deadline, LOCK_TIMEOUT));
	r = find_balancer();
	if (r < 0)
		return fail_unseen(r);
	if (r > 0) {
		if (balancer_end(&balancer, balancer_settings.drain, &call.deadline, &closed,
			    reason) != BALANCER_OK)
			return fail("stop", BALANCER_FAILED, reason);
		if (closed > 0)
			log_line(LOG_WARNING, "closed %lld open sessions of balancer '%s'", closed,
				balancer.config);
		log_line(LOG_INFO, "stopped balancer '%s'", balancer.config);
	}
	clean_up();
	return OCF_SUCCESS;
}

/* The balancer goes on with its previous configuration, unless the `result` is BALANCER_FAILED. */
static enum ocf fail_to_reload(enum balancer_result result, enum ocf refused, const char *reason)
{
	bool serves = result == BALANCER_MISCONFIGURED || result == BALANCER_BUSY;

	return ocf_fail(serves ? refused : OCF_ERR_GENERIC, 0,
		result == BALANCER_BUSY ? "try again afterwards" : NULL,
		"cannot reload balancer '%.200s': %s", balancer.config, reason);
}

/*
 * Reloads the configuration, if the program finds no fault in it. If it does, or if another reload
 * is in its way, the balancer goes on with the previous one, and the exit code is `refused`.
 */
static enum ocf reload_config(enum ocf refused)
{
	auto_balancer_lock struct balancer_lock lock = { .fd = -1 };
	const char *given = balancer_settings.config;
	char reason[BALANCER_REASON_MAX];
	enum balancer_result result;
	struct balancer_plan plan;
	time_t began;
	int r;

	if (balancer_lock_take(&lock, call.state, &call.deadline) == -EBUSY)
		return fail_locked(refused, "reload");
	r = find_balancer();
	if (r < 0)
		return fail_unseen(r);
	if (r == 0)
		return ocf_fail(OCF_NOT_RUNNING, 0, "start it first",
			"cannot reload balancer '%s': it does not run", balancer.config);
	if (!balancer.program->reload && refused == OCF_SUCCESS)
		return OCF_SUCCESS;
	if (!balancer.program->reload)
		return ocf_fail(OCF_ERR_UNIMPLEMENTED, 0, "stop and start it",
			"cannot reload balancer '%s': %s cannot reload its configuration",
			balancer.config, balancer.program->name);
	if (!*balancer.socket)
		return ocf_fail(refused, 0, "stop and start it once",
			"cannot reload balancer '%s': it has no master CLI socket (option -S)",
			balancer.config);
	if (refused != OCF_SUCCESS && given && !balancer_files_same(given, balancer.config))
		return ocf_fail(refused, 0, "stop and start it to use another file",
			"cannot reload balancer '%.200s': the running process uses '%.200s'", given,
			balancer.config);
	balancer_find_files(&balancer);
	balancer_environment_copy(balancer.main.pid, &balancer.environment); /* else that of here */
	if (prepare("reload", &plan) != OCF_SUCCESS)
		return refused;
	began = time(NULL);
	result = balancer_reload(&balancer, &call.deadline, reason);
	if (result != BALANCER_OK && result != BALANCER_RELOADING)
		return fail_to_reload(result, refused, reason);
	steer_packets(&plan);
	if (result == BALANCER_OK)
		give_log();
	balancer.reloading = result == BALANCER_RELOADING ? began : 0;
	save_state(NULL);
	if (result == BALANCER_RELOADING) /* monitor sees to it that it ends */
		return ocf_fail(OCF_SUCCESS, 0, NULL, "balancer '%.200s' is still reloading: %s",
			balancer.config, reason);
	balancer_publish_again(&balancer, &call);
	log_line(LOG_INFO, "reloaded balancer '%s'", balancer.config);
	return OCF_SUCCESS;
}

static enum ocf reload(void)
{
	return reload_config(OCF_ERR_GENERIC);
}

/*
 * Parameters that may change while it runs are read by each action; some need a reload. A refused
 * configuration or reload is no failure here: the cluster would stop a balancer that serves, and
 * start one that perhaps cannot.
 */
static enum ocf reload_agent(void)
{
	return reload_config(OCF_SUCCESS);
}

/* With OCF_CHECK_LEVEL=10 checks what start would check, and prints the plan for the CPUs. */
static enum ocf validate(void)
{
	struct balancer_placement placement = get_placement();
	char reason[BALANCER_REASON_MAX], text[1024];
	enum balancer_result result;
	struct balancer_plan plan;
	enum ocf code;

	use_parameters();
	if (call.check_level < 10)
		return OCF_SUCCESS;
	code = read_surroundings("validate");
	if (code != OCF_SUCCESS)
		return code;
	balancer.first[0] = balancer.last[0] = '\0';
	result = balancer_check_config(&balancer, &call.deadline, reason);
	if (result != BALANCER_OK)
		return fail("validate", result, reason);
	result = balancer_place_plan(&balancer, &placement, &call.deadline, &plan, reason);
	if (result != BALANCER_OK)
		return ocf_fail(result == BALANCER_MISSING ? OCF_ERR_INSTALLED : OCF_ERR_GENERIC, 0,
			NULL, "cannot choose CPUs for balancer '%.200s': %s", balancer.config,
			reason);
	if (plan.count > 0) {
		balancer_place_describe(&placement, &plan, text, sizeof(text));
		puts(text);
	} else if (*reason) {
		puts(reason);
	}
	return OCF_SUCCESS;
}

static const struct ra_action actions[] = {
	{ "start", start, .timeout = 60 },
	{ "stop", stop, .timeout = 60 },
	{ "reload", reload, .timeout = 60 },
	{ "reload-agent", reload_agent, .timeout = 60 },
	{ "monitor", monitor, .timeout = 20, .interval = 10 },
	{ "monitor", monitor, .timeout = 20, .interval = 30, .depth = 10 },
	{ "monitor", monitor, .timeout = 20, .interval = 60, .depth = 20 },
	{ "validate-all", validate, .timeout = 20 },
	{ 0 },
};

static const struct ra_agent agent = {
	.name = "balancer",
	.summary = "Manages a load balancer (HAProxy or pound).",
	.text = "Validates HAProxy's configuration and starts HAProxy in master-worker mode. The "
		"start succeeds when the worker listens. The monitor queries HAProxy's state. "
		"With OCF_CHECK_LEVEL=10 the monitor also reports servers and peers that are "
		"down, and with 20 it also sends a request to the address in 'probe'. The actions "
		"reload and reload-agent do not interrupt requests, and stop gives open sessions "
		"time to finish. The parameter names of the haproxy script of 2012 and of "
		"ocf:heartbeat:pound are accepted. Run the balancer as a clone on every node, so "
		"that only the virtual IP has to move.",
	.example = "config=/etc/haproxy/haproxy.cfg",
	.clone = "interleave=true",
	.params = balancer_params,
	.actions = actions,
	.call = &call,
	.check = balancer_check,
	.positional = { "config", "program" },
};

int main(int argc, char **argv)
{
	return agent_main(&agent, argc, argv);
}
