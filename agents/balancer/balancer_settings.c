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
		.summary = "Path of its configuration file.",
		.text = "A file or, for haproxy, a directory with files *.cfg, or several of them, separated by spaces, such as /etc/haproxy/haproxy.cfg /etc/haproxy/conf.d: they are read in that order. "
			"The default is /etc/haproxy/haproxy.cfg, for pound /etc/pound/pound.cfg.",
	},
	{
		.name = "extraconf",
		.str = &balancer_settings.given.extra,
		.fallback = "",
		.summary = "More arguments for the program, such as -f /etc/haproxy/shared.cfg.",
		.text = "Arguments, separated by spaces; quotes have no effect. "
			"A file or directory after -f is read after 'config'; but before it if it has the section global, or has the section defaults and 'config' has none. "
			"Not allowed are arguments that the agent sets itself (-p, -S, -sf) or that keep the program from running in the background (-c, -db).",
	},
	{
		.name = "envfile",
		.path = &balancer_settings.environment,
		.summary = "Path of a file with environment variables for HAProxy.",
		.text = "Only for haproxy. "
			"Lines NAME=VALUE as in a file for systemd's EnvironmentFile=, for variables that the configuration uses. "
			"The default is what the distribution's haproxy.service reads: /etc/default/haproxy and /etc/sysconfig/haproxy, if they are there; /dev/null is for none. "
			"HAProxy also gets the options in the variables EXTRAOPTS and OPTIONS, but for those that the agent sets itself. "
			"The variable CONFIG has no effect: parameter 'config' names the configuration. "
			"A change has an effect at the next start, not at a reload.",
	},
	{
		.name = "binary",
		.aliases = { "binpath" },
		.str = &balancer_settings.binary,
		.summary = "The program's file, as a path or a name in PATH.",
	},
	{
		.name = "pid",
		.path = &balancer_settings.pid,
		.unique_group = "pid",
		.summary = "Path of its pid file.",
		.text = "The program writes the ID of its main process there; the default is a file in " STATE_DIR
			". "
			"monitor checks the processes and does not rely on this file.",
	},
	{
		.name = "socket_path",
		.path = &balancer_settings.socket,
		.unique_group = "socket_path",
		.summary = "Path of the socket that the agent sends its commands to.",
		.text = "For haproxy this is the master CLI socket, which HAProxy makes at its start; the default is a file in " STATE_DIR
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
		.summary =
			"How many files the program may open; 0: the limit of the cluster manager.",
	},
	{
		.name = "min_up",
		.num = &balancer_settings.min_up,
		.max = 100000,
		.fallback = "0",
		.reloadable = true,
		.summary = "How many servers of each backend must be up; 0: any number.",
		.text = "A monitor with OCF_CHECK_LEVEL=10 fails if fewer servers of a backend are up, so that the cluster restarts or moves the balancer, with all its backends. "
			"Servers in maintenance count as up. "
			"With 0 monitor never fails because of servers: the resource is degraded while some are down.",
	},
	{
		.name = "certificate_days",
		.num = &balancer_settings.certificate_days,
		.max = 100000,
		.fallback = "0",
		.reloadable = true,
		.summary = "How many days the certificates must still be valid; 0: not checked.",
		.text = "Only for haproxy. "
			"With OCF_CHECK_LEVEL=10 the resource is degraded while HAProxy has a certificate that runs out earlier. "
			"monitor asks HAProxy for each of them, so choose a long interval if there are thousands.",
	},
	{
		.name = "drain",
		.ms = &balancer_settings.drain,
		.max = 3600000,
		.fallback = "10s",
		.reloadable = true,
		.summary = "How long stop waits for open sessions to end.",
		.text = "stop first lets open sessions end, while the balancer accepts no new ones, and after this time closes them. "
			"It never waits longer than its timeout allows. "
			"With 0 it closes them at once.",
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
		.text = "Only for haproxy. "
			"auto: each thread gets a core of its own that shares a cache with the cores which handle the interrupts of 'nic' (without 'nic': of all network cards), but is none of these. "
			"As many cores as threads are left for received packets, and threads that do not fit behind one cache are spread evenly over NUMA nodes. "
			"On a node with too few cores the threads may run on any CPU. "
			"A list such as 4,5,0,1: one CPU for each thread, in that order; start fails with code 5 on a node that lacks one of them. "
			"The configuration must not have a cpu-map. "
			"validate-all with OCF_CHECK_LEVEL=10 prints the plan.",
	},
	{
		.name = "nic",
		.str = &balancer_settings.nic,
		.fallback = "",
		.reloadable = true,
		.summary = "Link whose received packets are processed on CPUs near the threads.",
		.text = "Received packets of this interface are processed on CPUs near the threads, if 'cpus' is set. "
			"Sets rps_cpus of all receive queues of the interface, and rps_flow_cnt to 0; stop restores both.",
	},
	{
		.name = "threads",
		.num = &balancer_settings.threads,
		.max = 64,
		.fallback = "0",
		.reloadable = true,
		.summary = "How many threads 'cpus' is for; 0: nbthread of the configuration.",
		.text = "If this is 0 and the configuration has no nbthread, a list gives one thread to each of its CPUs, and auto uses the cores of at most two NUMA nodes, less those for packets. "
			"HAProxy 2.7 and later always run as many threads as nbthread says, if the configuration has it.",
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
		.summary = "HTTP status that the answer to 'probe' must have.",
	},
	{
		.name = "probe_text",
		.str = &balancer_settings.answer.text,
		.reloadable = true,
		.summary = "Text that the answer to 'probe' must contain.",
		.text = "It must be in the first 64 KiB of the body of an HTTP answer.",
	},
	{
		.name = "probe_timeout",
		.ms = &balancer_settings.probe_timeout,
		.max = 600000,
		.fallback = "5s",
		.reloadable = true,
		.summary = "How long the answer to 'probe' may take.",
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
