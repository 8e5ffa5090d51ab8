// SPDX-License-Identifier: GPL-2.0-or-later
/* relevo console: opens the serial console or the screen of a VM, on whichever host runs it. */

#include "base/child.h"
#include "cli/common.h"
#include "cli/subcommand.h"
#include "cluster/session.h"
#include "guest/guest.h"
#include "guest/guest_read.h"
#include "guest/hypervisor.h"
#include "ocf/param.h"
#include "relocate/guest_domain.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "verbs/subcommands.h"

static struct {
	bool screen, force;
} options;

static const struct param rows[] = {
	{
		.name = "screen",
		.flag = &options.screen,
		.fallback = "false",
		.summary =
			"Show the screen with virt-viewer. Without a display, print the command to run on your own machine.",
	},
	{
		.name = "force",
		.flag = &options.force,
		.fallback = "false",
		.summary = "Disconnect another session from the serial console.",
	},
	{ .more = common_options },
};

static enum exit_code check_device(
	const struct guest *guest, const char *domain, const struct deadline *deadline)
{
	char reason[REASON_MAX];
	auto_free char *text = host_run(guest->self, guest->on,
		shell_command("virsh -c %s dumpxml --domain %s", guest->uri, domain),
		deadline_left(deadline), reason);
	xmlDoc *document = text ? arena_own_xml(xml_read_bare(text, strlen(text))) : NULL;
	const xmlNode *devices = xml_child(xmlDocGetRootElement(document), "devices");
	const xmlNode *console = xml_child(devices, "console");

	if (!document)
		return cli_error(0, NULL, "libvirt on '%s' does not describe '%s'%s%s", guest->on,
			guest->name, text ? "" : ": ", text ? "" : reason);
	if (options.screen && !xml_child(devices, "graphics"))
		return cli_error(0, "without --screen this opens its serial console",
			"'%s' has no screen", guest->name);
	if (!options.screen && !xml_is(console, "type", "pty"))
		return cli_error(0, "--screen shows its screen",
			"'%s' has no serial console of type pty", guest->name);
	return EXIT_OK;
}

/* Returns only if the program cannot be started. */
static enum exit_code execute(struct words *arguments)
{
	words_add(arguments, NULL);
	fflush(NULL);
	execvp(arguments->word[0], (char *const *)arguments->word);
	return cli_error(errno, NULL, "cannot run %s", arguments->word[0]);
}

static const char *join_quoted(const struct words *arguments)
{
	return shell_command("%p", arguments).text;
}

static struct words *build_client(const struct guest *guest, const char *domain)
{
	struct words *client = words_split(guest_is_run_by_xl(guest) ? "xl console" : "virsh -c");

	if (!guest_is_run_by_xl(guest)) {
		words_add(client, guest->uri);
		words_add(client, "console");
		words_add(client, "--domain");
	}
	words_add(client, domain);
	if (options.force)
		words_add(client, "--force");
	return client;
}

static enum exit_code open_serial(const struct guest *guest, const char *domain)
{
	struct words *client = build_client(guest, domain);
	struct words *ssh = words_split("ssh -t -oConnectTimeout=10 --");

	if (!isatty(STDIN_FILENO))
		return cli_error(0, "with ssh, add its option -t",
			"cannot open a console: standard input is not a terminal");
	cli_report(guest->name, "runs on %s. Press Enter for a prompt, and Ctrl-] to leave",
		guest->on);
	if (host_name_equal(guest->on, guest->self))
		return execute(client);
	words_add(ssh, guest->on);
	words_add(ssh, join_quoted(client));
	return execute(ssh);
}

static bool has_viewer(void)
{
	const char *x11 = getenv("DISPLAY"), *wayland = getenv("WAYLAND_DISPLAY");
	char path[PATH_MAX];

	return ((x11 && *x11) || (wayland && *wayland)) && program_find("virt-viewer", path) == 0;
}

/* With an ssh URI virt-viewer tunnels the screen, which listens only on its host's loopback. */
static enum exit_code open_screen(const struct guest *guest, const char *domain)
{
	struct words *viewer = words_split("virt-viewer --connect");
	bool is_local = has_viewer() && host_name_equal(guest->on, guest->self);

	words_add(viewer, is_local
				  ? guest->uri
				  : arena_printf("%.*s+ssh://root@%s/system",
					    (int)strcspn(guest->uri, "+:"), guest->uri, guest->on));
	words_add(viewer, domain);
	if (has_viewer())
		return execute(viewer);
	cli_report(guest->name,
		"runs on %s. Run this on your own machine, with virt-viewer installed", guest->on);
	puts(join_quoted(viewer));
	return EXIT_OK;
}

static enum exit_code open_console(const struct guest *guest, const struct deadline *deadline)
{
	const char *domain = NULL;

	if (!guest->primitive)
		return cli_error(0, "relevo status lists them", "the cluster has no guest '%s'",
			guest->name);
	if (!*guest->on)
		return cli_error(0, "relevo status shows why", "'%s' does not run", guest->name);
	if (guest_is_run_by_xl(guest) && options.screen)
		return cli_error(0, "use xl vncviewer on its host",
			"--screen needs libvirt, which does not know '%s'", guest->name);
	if (options.force && guest_is_run_by_xl(guest))
		return cli_error(0, "end the other xl console",
			"--force needs libvirt, which does not know '%s'", guest->name);
	if (guest_find_domain(guest, false, deadline, &domain) != EXIT_OK ||
		(!guest_is_run_by_xl(guest) && check_device(guest, domain, deadline) != EXIT_OK))
		return EXIT_REFUSED;
	return options.screen ? open_screen(guest, domain) : open_serial(guest, domain);
}

static enum exit_code run_console(char *const operands[])
{
	static struct guest guest;
	enum exit_code code = guest_locate(&guest, operands[0]);

	if (code == EXIT_OK)
		code = open_console(&guest, session_deadline());
	return code;
}

static const struct argument_help argument_help[] = {
	{ "GUEST", "The name of a running VM." },
	{ 0 },
};

const struct subcommand console_subcommand = {
	.name = "console",
	.operands = "GUEST",
	.least = 1,
	.most = 1,
	.summary = "Open a VM's serial console or screen",
	.text = "Finds the host that runs the VM, and connects to the serial console by ssh "
		"and virsh. Ctrl-] ends the session, and so does a migration of the VM. "
		"Graphical installers and Windows use the screen instead: see --screen.",
	.arguments = argument_help,
	.examples = "relevo console web\n"
		    "relevo console win --screen\n",
	.exit_status[EXIT_OK] = "The session has ended, or the viewer's command was printed.",
	.exit_status[EXIT_PROBLEM] =
		"The session failed. Any status of virsh, ssh or virt-viewer is passed on.",
	.exit_status[EXIT_REFUSED] =
		"Invalid usage, or the VM does not run or has no such console.",
	.read_only = true,
	.options = rows,
	.run = run_console,
};
