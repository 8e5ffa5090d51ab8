// SPDX-License-Identifier: GPL-2.0-or-later
/* balancer_settings: the parameters, and the checks that one row cannot express. */
#include <string.h>

#include "balancer_config.h"
#include "balancer_process.h"
#include "balancer_settings.h"
#include "base/state.h"
#include "cpu/cpu.h"
#include "haproxy.h"
#include "net/service.h"
#include "ocf/param.h"
#include "pound.h"

struct balancer_settings balancer_settings;

const struct balancer_program *const balancer_programs[] = { &haproxy_program, &pound_program };

/* In the same order. */
static const char *const programs[] = { "haproxy", "pound", NULL };

const struct param balancer_params[] = {
	{
		.name = "program",
		.choice = &balancer_settings.program,
		.choices = programs,
		.fallback = "haproxy",
		.summary = "The load balancer to run.",
	},
	{
		.name = "config",
		.aliases = { "conffile" },
		.path = &balancer_settings.config,
		.unique_group = "config",
		.summary = "Path of the configuration file.",
		.text = "A file, or for HAProxy a directory of *.cfg files. Several paths are "
			"separated by spaces and read in order, as in /etc/haproxy/haproxy.cfg "
			"/etc/haproxy/conf.d. The default is /etc/haproxy/haproxy.cfg, or "
			"/etc/pound/pound.cfg for pound.",
	},
	{
		.name = "extraconf",
		.str = &balancer_settings.given.extra,
		.fallback = "",
		.summary = "Additional arguments for the program, such as -f "
			   "/etc/haproxy/shared.cfg.",
		.text = "Arguments, separated by spaces; quotes have no effect. A file or "
			"directory given with -f is read after 'config'. It is read first if it "
			"has a global section, or if it has a defaults section and 'config' has "
			"none. Arguments that the agent sets itself (-p, -S, -sf) or that prevent "
			"running in the background (-c, -db) are refused.",
	},
	{
		.name = "envfile",
		.path = &balancer_settings.environment,
		.summary = "Path of a file with environment variables for HAProxy.",
		.text = "HAProxy only. The file has NAME=VALUE lines, as for systemd's "
			"EnvironmentFile=, with variables used in the configuration. By default "
			"the agent reads the same files as the distribution's haproxy.service, "
			"/etc/default/haproxy and /etc/sysconfig/haproxy, if they exist. Use "
			"/dev/null to read no file. The options in EXTRAOPTS and OPTIONS are "
			"passed to HAProxy, except those that the agent sets itself. The variable "
			"CONFIG is ignored in favour of the parameter 'config'. A change takes "
			"effect at the next start, not at a reload.",
	},
	{
		.name = "binary",
		.aliases = { "binpath" },
		.str = &balancer_settings.binary,
		.summary = "The executable, as a path or a name in PATH.",
	},
	{
		.name = "pid",
		.path = &balancer_settings.pid,
		.unique_group = "pid",
		.summary = "Path of the PID file.",
		.text = "The program writes the ID of its main process to this file. The default is a file in " STATE_DIR
			". The monitor checks the processes and does not rely on this file.",
	},
	{
		.name = "socket_path",
		.path = &balancer_settings.socket,
		.unique_group = "socket_path",
		.summary = "Path of the control socket.",
		.text = "For HAProxy this is the master CLI socket, which HAProxy creates at startup. The default is a file in " STATE_DIR
			". "
			"The configuration needs no 'stats socket'. "
			"For pound the default is the Control socket in its configuration.",
	},
	{
		.name = "name",
		.str = &balancer_settings.unused.name,
		.fallback = "",
		.summary = "Has no effect.",
		.text = "Has no effect: in ocf:heartbeat:pound it names the pid file.",
	},
	{
		.name = "ctl_binary",
		.str = &balancer_settings.unused.control,
		.fallback = "",
		.summary = "Has no effect.",
		.text = "Has no effect: in ocf:heartbeat:pound it is the path of poundctl, which this agent does not need.",
	},
	{
		.name = "maxfiles",
		.num = &balancer_settings.files,
		.max = 1 << 30,
		.fallback = "0",
		.summary = "Limit on open files. 0 keeps the limit of the cluster manager.",
	},
	{
		.name = "min_up",
		.num = &balancer_settings.min_up,
		.max = 100000,
		.fallback = "0",
		.reloadable = true,
		.summary = "Minimum number of servers up in each backend. 0 disables the check.",
		.text = "A monitor with OCF_CHECK_LEVEL=10 fails if a backend has fewer servers "
			"up. The cluster then restarts or moves the balancer, which affects all "
			"backends. Servers in maintenance count as up. With 0, servers that are "
			"down only make the resource degraded.",
	},
	{
		.name = "certificate_days",
		.num = &balancer_settings.certificate_days,
		.max = 100000,
		.fallback = "0",
		.reloadable = true,
		.summary = "Minimum remaining validity of certificates, in days. 0 disables the "
			   "check.",
		.text = "HAProxy only. With OCF_CHECK_LEVEL=10 the resource is degraded while a "
			"certificate expires sooner. The monitor queries HAProxy for each "
			"certificate, so choose a long interval if there are thousands.",
	},
	{
		.name = "drain",
		.ms = &balancer_settings.drain,
		.max = 3600000,
		.fallback = "10s",
		.reloadable = true,
		.summary = "How long stop waits for open sessions to end.",
		.text = "During a stop, the balancer accepts no new sessions, and closes the "
			"remaining sessions after this time. The wait never exceeds the stop "
			"timeout. With 0, sessions are closed immediately.",
	},
	{
		.name = "reload_timeout",
		.ms = &balancer_settings.reload_timeout,
		.max = 86400000,
		.fallback = "600s",
		.reloadable = true,
		.summary = "How long a reload may take before monitor fails.",
		.text = "HAProxy keeps running with its previous configuration until it has read the new one, which may take long with many certificates or slow DNS. "
			"In the meantime the resource is degraded. "
			"The actions reload and reload-agent wait no longer than their own timeout.",
	},
	{
		.name = "cpus",
		.str = &balancer_settings.cpus,
		.fallback = "",
		.reloadable = true,
		.summary = "CPUs for HAProxy's threads: auto, off or a list.",
		.text = "HAProxy only. With auto, each thread gets a dedicated core. This core "
			"shares a cache with the cores that handle the interrupts of 'nic' (by "
			"default, of all network cards), but handles no such interrupts itself. "
			"As many cores as there are threads are reserved for received packets. "
			"Threads that do not fit behind a single cache are spread evenly over the "
			"NUMA nodes. On a node with too few cores, the threads are not pinned. A "
			"list such as 4,5,0,1 assigns a CPU to each thread in order, and the "
			"start fails with code 5 on a node that lacks a listed CPU. The "
			"configuration must not have a cpu-map. validate-all with "
			"OCF_CHECK_LEVEL=10 prints the assignment.",
	},
	{
		.name = "nic",
		.str = &balancer_settings.nic,
		.fallback = "",
		.reloadable = true,
		.summary = "Interface whose received packets are processed on CPUs near the "
			   "threads.",
		.text = "Received packets of this interface are processed on CPUs near the threads, if 'cpus' is set. "
			"Sets rps_cpus of all receive queues of the interface, and rps_flow_cnt to 0; stop restores both. "
			"An IP address stands for the interface in whose network it is, whatever its name on each node. A node without such an interface steers no packets.",
	},
	{
		.name = "threads",
		.num = &balancer_settings.threads,
		.max = 64,
		.fallback = "0",
		.reloadable = true,
		.summary = "Number of threads for 'cpus'. 0 uses nbthread from the configuration.",
		.text = "If this is 0 and the configuration has no nbthread, a CPU list gets a "
			"thread for each CPU, and auto uses the cores of at most two NUMA nodes, "
			"except those reserved for packets. In HAProxy 2.7 and later, nbthread in "
			"the configuration always takes precedence.",
	},
	{
		.name = "probe",
		.str = &balancer_settings.probe,
		.reloadable = true,
		.summary = "Address of the balancer that monitor sends a request to.",
		.text = "A monitor with OCF_CHECK_LEVEL=20 sends a request to tcp://ADDRESS:PORT, where an accepted connection is enough, or to http://ADDRESS[:PORT][/PATH]. "
			"ADDRESS is an IP address on which the balancer listens, IPv6 in brackets; host names are not allowed.",
	},
	{
		.name = "probe_status",
		.num = &balancer_settings.given.status,
		.min = 200,
		.max = 599,
		.fallback = "200",
		.reloadable = true,
		.summary = "Expected HTTP status of the response to 'probe'.",
	},
	{
		.name = "probe_text",
		.str = &balancer_settings.answer.text,
		.reloadable = true,
		.summary = "Text that the response to 'probe' must contain.",
		.text = "The text must be in the first 64 KiB of the HTTP response body.",
	},
	{
		.name = "probe_timeout",
		.ms = &balancer_settings.probe_timeout,
		.max = 600000,
		.fallback = "5s",
		.reloadable = true,
		.summary = "Timeout for the response to 'probe'.",
	},
	{ 0 },
};

static void split_extra(struct param_fault *fault)
{
	struct balancer_settings *settings = &balancer_settings;
	const struct param *row = param_find(balancer_params, "extraconf");
	const char *given = settings->given.extra;
	int count = 0;
	char *rest = settings->split;

	if (!given || strlen(given) >= sizeof(settings->split))
		return; /* longer than any parameter */
	memcpy(settings->split, given, strlen(given) + 1);
	for (char *word; (word = strsep(&rest, " \t"));) {
		if (!*word)
			continue;
		if (balancer_sets_option(word))
			param_blame(
				fault, row, given, "has '%.20s', which is not allowed here", word);
		else if (count == BALANCER_WORDS)
			param_blame(fault, row, given, "has more than %d words", BALANCER_WORDS);
		else
			settings->words[count++] = word;
	}
	settings->words[count] = NULL;
}

/* Refuses 'cpus' for a program without a second configuration file. */
static void check_program(struct param_fault *fault)
{
	const char *cpus = balancer_settings.cpus;

	if (!balancer_programs[balancer_settings.program]->generated && cpus && *cpus &&
		strcmp(cpus, "off") != 0)
		param_blame(
			fault, param_find(balancer_params, "cpus"), cpus, "needs program=haproxy");
}

static void check_cpus(struct param_fault *fault)
{
	const char *cpus = balancer_settings.cpus, *why;
	int ids[CPU_MAX];

	if (cpus && *cpus && strcmp(cpus, "auto") != 0 && strcmp(cpus, "off") != 0 &&
		cpu_list_parse(cpus, ids, &why) < 0)
		param_blame(fault, param_find(balancer_params, "cpus"), cpus, "%s", why);
}

void balancer_check(struct param_fault *fault)
{
	struct balancer_settings *settings = &balancer_settings;
	const char *why;

	check_cpus(fault);
	check_program(fault);
	split_extra(fault);
	settings->answer.status = (int)settings->given.status;
	if (settings->probe && service_parse(settings->probe, &settings->service, &why) < 0)
		param_blame(
			fault, param_find(balancer_params, "probe"), settings->probe, "%s", why);
}
