// SPDX-License-Identifier: GPL-2.0-or-later
/* relevo serve: creates a highly available address, and optionally a load balancer behind it. */

#include "balancing/service_command.h"
#include "cli/common.h"
#include "cli/subcommand.h"
#include "ocf/param.h"
#include "remote/plan_run.h"
#include "verbs/subcommands.h"

#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

/* The balancer's files in /run/relevo have the whole name up to this length. */
#define NAME_LENGTH_MAX 32

static struct {
	const char *address, *to, *port, *check, *certificate, *hosts, *zone, *home;
	bool is_tcp, is_sticky, uses_cookie, is_pinned;
} options;

static const struct param rows[] = {
	{
		.name = "address",
		.value_name = "ADDRESS/LENGTH,...",
		.str = &options.address,
		.separator = ',',
		.summary =
			"IPv4 or IPv6 addresses, such as 192.0.2.100/24. One gives active/passive. Several are spread over the sites and hosts.",
	},
	{
		.name = "to",
		.value_name = "BACKEND:PORT,...",
		.str = &options.to,
		.max = 256L * 256, /* bytes */
		.separator = ',',
		.summary =
			"Balance over these backends: VMs by name or pattern, such as 'web*:80', addresses, and host names with a dot. Without this option, there is only the address.",
	},
	{
		.name = "port",
		.value_name = "PORT,...",
		.str = &options.port,
		.separator = ',',
		.summary =
			"Listen on these ports. If they are the ports of the backends, each reaches its own. The default is the port of the backends, or 443 for HTTP with a certificate.",
	},
	{
		.name = "tcp",
		.flag = &options.is_tcp,
		.fallback = "false",
		.summary = "Balance TCP connections instead of HTTP requests.",
	},
	{
		.name = "check",
		.value_name = "PATH",
		.str = &options.check,
		.once = true,
		.summary =
			"A backend is up if it answers an HTTP request for this path with 2xx or 3xx. By default it only has to accept a connection.",
	},
	{
		.name = "certificate",
		.value_name = "FILE,...",
		.str = &options.certificate,
		.separator = ',',
		.summary =
			"PEM files with one or more TLS certificates, their chains and their keys. All ports then use TLS, except port 80 for HTTP.",
	},
	{
		.name = "sticky",
		.flag = &options.is_sticky,
		.fallback = "false",
		.summary =
			"Send each client address to the same backend, also after a failover or a reload.",
	},
	{
		.name = "cookie",
		.flag = &options.uses_cookie,
		.fallback = "false",
		.summary =
			"Like --sticky, but by an HTTP cookie, for clients that share an address behind NAT.",
	},
	{
		.name = "pin",
		.flag = &options.is_pinned,
		.fallback = "false",
		.summary = "Pin HAProxy's threads to CPU cores near the network card's interrupts.",
	},
	{
		.name = "hosts",
		.value_name = "HOST,...",
		.str = &options.hosts,
		.separator = ',',
		.summary =
			"Run only on these hosts. The default is the directors of the zone, or else its VM hosts, including those that join later.",
	},
	{
		.name = "zone",
		.value_name = "NAME",
		.str = &options.zone,
		.once = true,
		.summary = "Run on the hosts of this zone. The default is the zone of this host.",
	},
	{
		.name = "home",
		.value_name = "HOST,...",
		.str = &options.home,
		.separator = ',',
		.summary = "The preferred node of each address.",
	},
	PLAN_OPTIONS,
	{ .more = common_options },
};

/* The name is part of ids, paths and HAProxy's names. "cluster" is the lock of join and leave. */
static enum exit_code check_name(const char *name)
{
	if (*name && strchr(LETTERS, *name) && !name[strspn(name, LETTERS "0123456789-_")] &&
		strlen(name) <= NAME_LENGTH_MAX && strcmp(name, "all") != 0 &&
		strcmp(name, "cluster") != 0)
		return EXIT_OK;
	return cli_error(0, "a letter, then at most 31 letters, digits, '-' and '_'",
		"'%s' cannot be the name of a service", name);
}

static void add_setting(struct words *settings, const char *key, const char *value)
{
	if (value)
		words_add(settings, arena_printf("%s=%s", key, value));
}

static enum exit_code run_serve(char *const operands[])
{
	struct words settings = { 0 };

	if (check_name(operands[0]) != EXIT_OK)
		return EXIT_REFUSED;
	if (options.hosts && options.zone)
		return cli_error(0, "give one of them", "both --hosts and --zone choose the hosts");
	add_setting(&settings, "address", options.address);
	add_setting(&settings, "to", options.to);
	add_setting(&settings, "port", options.port);
	add_setting(&settings, "tcp", options.is_tcp ? "yes" : NULL);
	add_setting(&settings, "check", options.check);
	add_setting(&settings, "certificate", options.certificate);
	add_setting(&settings, "sticky", options.is_sticky ? "yes" : NULL);
	add_setting(&settings, "sticky", options.uses_cookie ? "cookie" : NULL);
	add_setting(&settings, "pin", options.is_pinned ? "yes" : NULL);
	add_setting(&settings, "hosts", options.hosts);
	add_setting(&settings, "zone", options.zone);
	add_setting(&settings, "home", options.home);
	return service_create(operands[0], &settings);
}

static const struct argument_help argument_help[] = {
	{ "SERVICE", "The name of the service. No VM may have the same name." },
	{ 0 },
};

const struct subcommand serve_subcommand = {
	.name = "serve",
	.operands = "SERVICE",
	.least = 1,
	.most = 1,
	.summary = "Create a highly available address, with a load balancer",
	.text = "Creates virtual IP addresses and, with --to, an HAProxy on each of their hosts. "
		"It checks the configuration with HAProxy, looks for address conflicts, and asks "
		"for confirmation. A failure is rolled back. relevo add and relevo remove keep "
		"the backends current, and relevo change changes the settings.\n"
		"For an existing service, the command copies your additions to "
		"/etc/relevo/SERVICE.cfg to all of its hosts, and finishes an interrupted command.",
	.arguments = argument_help,
	.examples = "relevo serve www --address=192.0.2.100/24 --to='web*:80' --sticky\n"
		    "relevo serve www --address=192.0.2.101/24,192.0.2.102/24 --to='web*:80'\n"
		    "relevo serve db --address=2001:db8::100/64 --to='db*:5432' --tcp --print\n",
	.exit_status[EXIT_OK] = "The service runs, or there was nothing to do.",
	.exit_status[EXIT_PROBLEM] =
		"A step failed. The output shows whether the changes were rolled back.",
	.options = rows,
	.run = run_serve,
};
