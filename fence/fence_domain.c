// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * fence_domain: fences guests by the libvirt of all hosts on which they may run. A guest is off
 * when every one of these hosts says that it is shut off or not known there.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/value.h"
#include "fencing/fencing.h"
#include "guest/guest_hosts.h"
#include "guest/hypervisor_uri.h"
#include "guest/xen.h"

#define NO_SHELL "Accepted for fence_virsh configurations, without effect: no shell is used."
#define NO_PASSWORD                                                                                \
	"Accepted for fence_virsh configurations, without effect: ssh logs in with a key."

static struct {
	const char *uris;
	const char *ip, *username, *identity_file;
	long port;
	bool missing_as_off, ssh;
	char text[VALUE_MAX + 1];
	struct hosts hosts;
	/* The guest whose states in `hosts` were read after the command to end it, or NULL. */
	const char *read_back;
} domains;

/* The host on which each guest ran, so that reboot starts it there again. */
static struct {
	const char *plug;
	int host;
} was_on[FENCING_PLUGS];

static const struct param params[] = {
	{
		.name = "uri",
		.aliases = { "hypervisor" },
		.str = &domains.uris,
		.summary =
			"libvirt URIs of all hosts that may run the guest, separated by spaces or commas.",
		.text = "All hosts are queried in parallel. The default is " HYPERVISOR_KVM_URI
			", or the host in ip over ssh.",
	},
	{
		.name = "ip",
		.aliases = { "ipaddr" },
		.letter = 'a',
		.str = &domains.ip,
		.summary =
			"Host of the guests, as for fence_virsh: the same as uri=qemu+ssh://USERNAME@IP/system.",
	},
	{
		.name = "ipport",
		.letter = 'u',
		.num = &domains.port,
		.min = 1,
		.max = 65535,
		.summary = "Port of the ssh server on that host, if it is not the default one.",
	},
	{
		.name = "username",
		.aliases = { "login" },
		.letter = 'l',
		.str = &domains.username,
		.summary = "User name to log in with on that host.",
	},
	{
		.name = "identity_file",
		.letter = 'k',
		.path = &domains.identity_file,
		.summary = "File with the private key to log in with on that host.",
	},
	{
		.name = "ssh",
		.aliases = { "secure" },
		.letter = 'x',
		.flag = &domains.ssh,
		.fallback = "true",
		.summary = "Connect to ip over ssh, which is the only supported transport.",
	},
	{
		.name = "missing_as_off",
		.flag = &domains.missing_as_off,
		.fallback = "false",
		.summary = "A guest that no host knows counts as off.",
		.text = "A transient guest that has shut down, such as one that the agent domain or VirtualDomain started from a file, is unknown to libvirt. But so is a guest that was renamed or whose name is misspelled, and that guest may be running. "
			"A transient guest that fence_domain itself has destroyed counts as off without this option.",
	},
	FENCING_UNUSED(
		"password", NO_PASSWORD, .aliases = { "passwd" }, .letter = 'p', .secret = true),
	FENCING_UNUSED(
		"password_script", NO_PASSWORD, .aliases = { "passwd_script" }, .letter = 'S'),
	FENCING_UNUSED("command_prompt", NO_SHELL, .aliases = { "cmd_prompt" }, .letter = 'c'),
	FENCING_UNUSED("ssh_options", NO_SHELL),
	FENCING_UNUSED("ssh_path", NO_SHELL),
	FENCING_UNUSED_FLAG("use_sudo", NO_SHELL, .aliases = { "sudo" }),
	FENCING_UNUSED("sudo_path", NO_SHELL),
	FENCING_UNUSED_FLAG("inet4_only", NO_SHELL, .letter = '4'),
	FENCING_UNUSED_FLAG("inet6_only", NO_SHELL, .letter = '6'),
	{ 0 },
};

static void remember_host(const char *plug, int host)
{
	for (int i = 0; i < FENCING_PLUGS; i++) {
		if (!was_on[i].plug || strcmp(was_on[i].plug, plug) == 0) {
			was_on[i].plug = plug;
			was_on[i].host = host;
			return;
		}
	}
}

/* A host of Xen has the guest off only if Xen itself does not have it. */
static void ask_xen(const char *plug, const struct deadline *deadline)
{
	for (int i = 0; i < domains.hosts.count; i++) {
		struct host_answer *answer = &domains.hosts.answers[i];
		struct xen_guest guest;
		int r;

		if (answer->view != HOST_OFF && answer->view != HOST_ABSENT)
			continue;
		r = xen_find_guest(domains.hosts.uris[i], plug, deadline, &guest);
		if (r == 0)
			continue;
		answer->view = r == 1 ? HOST_ON : HOST_UNKNOWN;
		if (r == 1)
			snprintf(answer->words, sizeof(answer->words),
				"Xen has its domain %d, which libvirt does not know", guest.id);
		else
			snprintf(answer->words, sizeof(answer->words), "cannot ask Xen: %s",
				strerror(-r));
	}
}

/* Has all hosts do `verb` with the guest. */
static void ask_hosts(const char *verb, const char *plug, const struct deadline *deadline)
{
	hosts_ask(&domains.hosts, verb, plug, -1, deadline);
	ask_xen(plug, deadline);
}

static int read_guest(
	const char *plug, const struct deadline *deadline, struct fence_answer *answer)
{
	int view;

	if (!domains.read_back || strcmp(domains.read_back, plug) != 0)
		ask_hosts("state", plug, deadline);
	domains.read_back = NULL;
	view = (int)hosts_verdict(&domains.hosts, answer->text, sizeof(answer->text));
	/* Ask twice: it may have moved to a host that had answered from one that had not yet. */
	if (domains.hosts.count > 1 && (view == HOST_OFF || view == HOST_ABSENT)) {
		ask_hosts("state", plug, deadline);
		view = (int)hosts_verdict(&domains.hosts, answer->text, sizeof(answer->text));
	}
	for (int i = 0; i < domains.hosts.count; i++)
		if (domains.hosts.answers[i].view == HOST_ON)
			remember_host(plug, i);
	return view;
}

/* True if this process has seen the guest running: so its name is right. */
static bool was_seen(const char *plug)
{
	for (int i = 0; i < FENCING_PLUGS && was_on[i].plug; i++)
		if (strcmp(was_on[i].plug, plug) == 0)
			return true;
	return false;
}

/* A transient guest is known to no host after its end; but neither is one that never had this name.
 */
static int judge_absent(const char *plug, struct fence_answer *answer)
{
	struct fence_answer hosts = *answer;

	if (domains.missing_as_off || was_seen(plug))
		return FENCE_OFF;
	snprintf(answer->text, sizeof(answer->text),
		"no host knows '%.80s', so it may run under another name (%.300s)", plug,
		hosts.text);
	return -ENOENT;
}

/* What ssh says of a host that it cannot log in to, as libvirt passes it on. */
static const struct {
	const char *words, *why, *what;
} ssh_rows[] = {
	{ "Host key verification failed", "this node does not know its ssh key",
		"shows and adds it" },
	{ "@@@@", "its ssh key has changed", "shows which and what to do" },
	{ "Permission denied", "ssh needs a key there, not a password", "must need no password" },
};

/* Adds to what a host said why ssh failed there, and the command that helps. */
static bool advise_on_host(struct fence_answer *answer, const char *uri)
{
	size_t used = strlen(answer->text);
	const char *host = strstr(answer->text, uri), *end;

	host = host ? strstr(host, "+ssh://") : NULL;
	if (!host)
		return false;
	host += strlen("+ssh://");
	end = strstr(host, "; ");
	for (size_t i = 0; i < ARRAY_SIZE(ssh_rows); i++) {
		const char *found = strstr(host, ssh_rows[i].words);

		if (!found || (end && found > end))
			continue;
		snprintf(answer->text + used, sizeof(answer->text) - used,
			"; %s: 'ssh ssh://%.*s true' as root %s", ssh_rows[i].why,
			(int)strcspn(host, "/?"), host, ssh_rows[i].what);
		return true;
	}
	return false;
}

static void advise_on_ssh(struct fence_answer *answer)
{
	for (int i = 0; i < domains.hosts.count; i++)
		if (advise_on_host(answer, domains.hosts.uris[i]))
			return;
}

static int state(const char *plug, const struct deadline *deadline, struct fence_answer *answer)
{
	switch (read_guest(plug, deadline, answer)) {
	case HOST_ON:
		return FENCE_ON;
	case HOST_OFF:
		return FENCE_OFF;
	case HOST_ABSENT:
		return judge_absent(plug, answer);
	default:
		advise_on_ssh(answer);
		return -EHOSTUNREACH;
	}
}

/*
 * Ends the guest on all hosts, for it may run on two. Each host reads the state after the command
 * in the same connection, which saves state() from connecting again. While the guest still runs
 * this is a failure, so that the command is repeated.
 */
static int set_off(const char *plug, const struct deadline *deadline, struct fence_answer *answer)
{
	ask_hosts("off", plug, deadline);
	domains.read_back = plug;
	if (hosts_verdict(&domains.hosts, answer->text, sizeof(answer->text)) == HOST_ON)
		return -EBUSY;
	return 0;
}

/* The host to start it on: where it ran, else the first one that has it defined; -1: none. */
static int choose_host(const char *plug)
{
	for (int i = 0; i < FENCING_PLUGS && was_on[i].plug; i++)
		if (strcmp(was_on[i].plug, plug) == 0 &&
			domains.hosts.answers[was_on[i].host].view == HOST_OFF)
			return was_on[i].host;
	for (int i = 0; i < domains.hosts.count; i++)
		if (domains.hosts.answers[i].view == HOST_OFF)
			return i;
	return -1;
}

/* Starts the guest, but only after every host has said that it does not run there. */
static int set_on(const char *plug, const struct deadline *deadline, struct fence_answer *answer)
{
	int view = read_guest(plug, deadline, answer), host;

	if (view == HOST_ON)
		return 0;
	if (view == HOST_UNKNOWN)
		return -EHOSTUNREACH;
	host = choose_host(plug);
	if (host < 0) {
		snprintf(answer->text, sizeof(answer->text), "it is defined on no host");
		return -EOPNOTSUPP;
	}
	hosts_ask(&domains.hosts, "start", plug, host, deadline);
	snprintf(answer->text, sizeof(answer->text), "%s: %s", domains.hosts.uris[host],
		domains.hosts.answers[host].words);
	return domains.hosts.answers[host].done ? 0 : -EIO;
}

static int set(
	const char *plug, bool on, const struct deadline *deadline, struct fence_answer *answer)
{
	return on ? set_on(plug, deadline, answer) : set_off(plug, deadline, answer);
}

struct receiver {
	fence_each *each;
	void *data;
};

static void pass_on(const struct host_guest *guest, int view, void *data)
{
	const struct receiver *receiver = data;
	int power = view == HOST_OFF ? FENCE_OFF : 0;

	receiver->each(
		guest->name, guest->uuid, view == HOST_ON ? FENCE_ON : power, receiver->data);
}

static int list(
	fence_each *each, void *data, const struct deadline *deadline, struct fence_answer *answer)
{
	struct receiver receiver = { each, data };
	int r = hosts_list(
		&domains.hosts, pass_on, &receiver, deadline, answer->text, sizeof(answer->text));

	if (r < 0)
		advise_on_ssh(answer);
	return r;
}

/* Writes the URI for ip. With no_tty ssh fails where it would ask for a password. */
static void write_uri(void)
{
	bool bare = strchr(domains.ip, ':') && *domains.ip != '[';
	char port[16] = "";

	if (domains.port)
		snprintf(port, sizeof(port), ":%ld", domains.port);
	snprintf(domains.text, sizeof(domains.text), "qemu+ssh://%s%s%s%s%s%s/system?no_tty=1%s%s",
		domains.username ? domains.username : "", domains.username ? "@" : "",
		bare ? "[" : "", domains.ip, bare ? "]" : "", port,
		domains.identity_file ? "&keyfile=" : "",
		domains.identity_file ? domains.identity_file : "");
}

static void check(struct param_fault *fault)
{
	int r;

	if (domains.uris && domains.ip)
		param_blame(
			fault, fencing_row("ip"), NULL, "duplicates 'uri': give only one of them");
	if (domains.port && !domains.ip)
		param_blame(fault, fencing_row("ipport"), NULL,
			"is the port of 'ip', which is missing");
	if (!domains.ssh)
		param_blame(fault, fencing_row("ssh"), NULL,
			"is false, but ip can only be reached over ssh");
	if (domains.ip && domains.ip[strcspn(domains.ip, "/?@ ,")])
		param_blame(fault, fencing_row("ip"), NULL, "is not an address or host name");
	if (domains.ip)
		write_uri();
	else
		snprintf(domains.text, sizeof(domains.text), "%s",
			domains.uris ? domains.uris : HYPERVISOR_KVM_URI);
	r = hosts_parse(&domains.hosts, domains.text);
	if (r < 0)
		param_blame(fault, fencing_row("uri"), NULL, "%s",
			r == -E2BIG ? "has too many URIs" : "has an invalid URI");
}

static void describe(char *words, size_t size)
{
	size_t used = 0;

	for (int i = 0; i < domains.hosts.count && used < size; i++)
		used += (size_t)snprintf(words + used, size - used, "%slibvirt at %s",
			i ? " and " : "", domains.hosts.uris[i]);
}

static const struct fence_agent agent = {
	.name = "fence_domain",
	.summary = "Fences guests by libvirt on one or several hosts.",
	.text = "fence_domain fences guests, by name or UUID, on all hosts that may run them. A "
		"guest is off when every host reports it as shut off or unknown. While any host "
		"does not respond, the guest is not off. A guest that is shutting down counts as "
		"on, as does a Xen domain on this host that libvirt does not know. A guest "
		"unknown to all hosts may be running under another name, so it counts as off only "
		"with missing_as_off. fence_domain accepts the parameters of fence_virsh, but "
		"logs in only with ssh keys.",
	.example = "uri=qemu+ssh://192.0.2.1/system",
	.params = params,
	.state = state,
	.set = set,
	.list = list,
	.check = check,
	.describe = describe,
};

int main(int argc, char **argv)
{
	return fencing_main(&agent, argc, argv);
}
