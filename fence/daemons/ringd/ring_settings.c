// SPDX-License-Identifier: GPL-2.0-or-later
/* ring_settings: the table of options, and the help and the manual page that are made of it. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "guest/hypervisor_uri.h"
#include "ocf/metadata.h"
#include "ocf/param.h"
#include "ring_settings.h"

#define RING_CONFIG "/etc/relevo/ringd.conf"

/* Words of 8 hexadecimal digits, the lowest last. The bit is XENFEAT_dom0 of xen/features.h. */
#define XEN_FEATURES     "/sys/hypervisor/properties/features"
#define XEN_FEATURE_DOM0 (1UL << 11)

static struct ring_settings settings;

static const struct param rows[] = {
	{
		.name = "config",
		.value_name = "FILE",
		.letter = 'c',
		.path = &settings.config,
		.fallback = RING_CONFIG,
		.summary = "Configuration file, with a name=value line for each option.",
	},
	{
		.name = "uri",
		.value_name = "URI",
		.str = &settings.uri,
		.summary = "URI of this host's libvirt (default: " HYPERVISOR_XEN_URI
			   " in Xen's dom0, else " HYPERVISOR_KVM_URI ").",
	},
	{
		.name = "node",
		.value_name = "NAME",
		.str = &settings.node,
		.summary = "Name of this node in Pacemaker (default: the host name).",
	},
	{
		.name = "ring",
		.flag = &settings.ring,
		.fallback = "true",
		.summary = "Cooperate with the other hosts of the Corosync cluster. With false, "
			   "serve only this host.",
	},
	{
		.name = "multicast",
		.flag = &settings.multicast,
		.fallback = "true",
		.summary = "Serve fence_xvm over multicast.",
	},
	{
		.name = "multicast_address",
		.value_name = "ADDRESS",
		.letter = 'a',
		.address = &settings.multicast_address,
		.fallback = "225.0.0.12",
		.summary = "Multicast address that fence_xvm sends to.",
	},
	{
		.name = "interface",
		.value_name = "NAMES",
		.str = &settings.interface,
		.summary =
			"Network interfaces to the guests, separated by spaces (default: the kernel's choice).",
	},
	{
		.name = "listen",
		.flag = &settings.listen,
		.fallback = "false",
		.summary = "Serve fence_virt over TCP.",
	},
	{
		.name = "listen_address",
		.value_name = "ADDRESS",
		.address = &settings.listen_address,
		.fallback = "0.0.0.0",
		.summary = "Address to listen on for fence_virt.",
	},
	{
		.name = "ipport",
		.value_name = "PORT",
		.aliases = { "port" },
		.letter = 'p',
		.num = &settings.port,
		.min = 1,
		.max = 65535,
		.fallback = "1229",
		.summary = "Port for multicast (UDP) and for TCP.",
	},
	{
		.name = "key_file",
		.value_name = "FILE",
		.letter = 'k',
		.path = &settings.key_file,
		.fallback = "/etc/cluster/fence_xvm.key",
		.summary = "File with the key shared with the guests.",
	},
	{
		.name = "groups",
		.value_name = "RULES",
		.str = &settings.groups,
		.summary =
			"Who may fence whom: 'ADDRESS ... : GUEST ...; ...' (default: all who have the key).",
	},
	{
		.name = "timeout",
		.value_name = "TIME",
		.ms = &settings.timeout,
		.fallback = "25",
		.summary = "How long a request of fence_xvm may take.",
	},
	{
		.name = "verbose",
		.letter = 'v',
		.flag = &settings.verbose,
		.fallback = "false",
		.summary = "Write a trace to standard error.",
	},
	{
		.name = "status",
		.letter = 's',
		.flag = &settings.status,
		.fallback = "false",
		.summary = "Show the state of the local ringd.",
	},
	{
		.name = "json",
		.letter = 'j',
		.flag = &settings.json,
		.fallback = "false",
		.summary = "Show the state as JSON.",
	},
	{
		.name = "list",
		.letter = 'l',
		.flag = &settings.list,
		.fallback = "false",
		.summary = "List all guests with their states and hosts.",
	},
	{
		.name = "forget",
		.value_name = "HOST",
		.str = &settings.forget,
		.summary = "Forget this lost host, which is off and will not come back.",
	},
	{
		.name = "manpage",
		.flag = &settings.manpage,
		.fallback = "false",
		.summary = "Print the manual page.",
	},
	{
		.name = "completion",
		.flag = &settings.completion,
		.fallback = "false",
		.summary = "Print the completion for bash.",
	},
	{
		.name = "version",
		.letter = 'V',
		.flag = &settings.version,
		.fallback = "false",
		.summary = "Print the version.",
	},
	{
		.name = "help",
		.letter = 'h',
		.flag = &settings.help,
		.fallback = "false",
		.summary = "List the options.",
	},
	{ 0 },
};

/* Unlike /proc/xen, this needs no mount, which may come after ringd's start. */
static bool is_dom0(void)
{
	char text[128] = "";
	size_t length;

	if (file_read(XEN_FEATURES, text, sizeof(text) - 1) <= 0)
		return false;
	length = strspn(text, "0123456789abcdef");
	return length >= 8 && (strtoul(text + length - 8, NULL, 16) & XEN_FEATURE_DOM0);
}

const struct param *ring_settings_rows(const struct ring_settings **ret)
{
	settings.uri = is_dom0() ? HYPERVISOR_XEN_URI : HYPERVISOR_KVM_URI;
	*ret = &settings;
	return rows;
}

static const char description[] =
	"ringd runs on each host of a Corosync cluster that has guests. It fences guests on "
	"behalf of fence_ring on the hosts, and of the stock fence_xvm and fence_virt inside "
	"guests. The host that runs a guest powers the guest off. If that host is lost, the guest "
	"counts as off only if this partition is quorate, Pacemaker's history shows that the host "
	"was fenced after it last joined, and no other host runs the guest. A guest that is being "
	"migrated is fenced after the migration. If the guest cannot be proven to be off, the "
	"request fails at its timeout.";

int ring_manual_help(FILE *to)
{
	fputs("usage: ringd [OPTION ...]\nFences the guests of a Corosync cluster. Runs in the foreground.\n",
		to);
	option_list_help(rows, to);
	fputs("In the file each option is a line name=value, with '_' for '-' in its name.\n", to);
	return fflush(to) != 0;
}

int ring_manual_print(FILE *to)
{
	const struct manual_head head = {
		.page = "ringd",
		.section = "8",
		.summary = "fences the guests of a Corosync cluster",
		.program = "ringd",
		.arguments = "[\\fIOPTION\\fR ...]",
		.description = description,
	};

	metadata_head(&head, to);
	fputs(".SH OPTIONS\nIn the file each option is a line name=value, with an underscore for each hyphen in its name.\n",
		to);
	option_list_man(rows, to);
	fputs(".SH FILES\n" RING_CONFIG "\n", to);
	metadata_examples("echo multicast=false >" RING_CONFIG "\n"
			  "systemctl enable --now ringd\nringd --status\nringd --list",
		to);
	metadata_see_also("ringd", to);
	return fflush(to) != 0;
}
