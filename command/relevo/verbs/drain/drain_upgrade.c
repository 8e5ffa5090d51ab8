// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * drain_upgrade: new packages for one host after the other. Each is emptied before, restarted if it
 * must be, and has its services and good mirrors again before the next one. Nothing here has to
 * live that long: an attribute of each node says in the cluster's configuration what is left to do,
 * and any host goes on from there. So the host on which it was typed is the last one, and leaves
 * its own restart to another.
 */
#include "verbs/drain/drain_upgrade.h"

#include <errno.h>
#include <fcntl.h>
#include <libxml/tree.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/host_name.h"
#include "base/log.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/message.h"
#include "cli/prompt.h"
#include "cli/subcommand.h"
#include "cluster/cluster_tools.h"
#include "cluster/corosync_conf.h"
#include "cluster/drain_state.h"
#include "cluster/history.h"
#include "relocate/health_checks.h"
#include "relocate/relocate.h"
#include "remote/plan.h"
#include "remote/ssh.h"
#include "verbs/drain/drain_host.h"

#define HOSTS 32

/* What is left to do on a node; and while it restarts, what its pacemaker forgets by that. */
#define MARK     "relevo-upgrade"
#define MARK_NOW "relevo-restart"

/* The same on a host that is in no cluster: a file that does not outlive a restart. */
#define MARK_FILE "/run/relevo-restart"

#define LOCK "/run/lock/relevo-upgrade"
#define LOG  "/var/log/relevo-upgrade.log"

#define LOOK_MS   300000 /* for lists of packages from a slow mirror */
#define FETCH_MS  7200000
#define PAUSE_MS  1000
#define REBOOT_MS 60000 /* after which a restart that was to come is typed again */

/* Without it zypper ends with 7 while another one runs. */
#define AWAIT_ZYPPER "export ZYPP_LOCK_TIMEOUT=200\n"

static const struct manager {
	const char *name, *fetch, *upgrade;
} managers[] = {
	{
		"apt-get",
		"apt-get -qqy --with-new-pkgs --download-only upgrade",
		"export DEBIAN_FRONTEND=noninteractive NEEDRESTART_MODE=l\n"
		"upgrade() { apt-get -y --with-new-pkgs -o DPkg::Lock::Timeout=600"
		" -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold upgrade; }\n"
		"upgrade || { dpkg --force-confdef --force-confold --configure -a && upgrade; }",
	},
	{
		"dnf",
		"dnf -qy upgrade --downloadonly",
		"dnf -y upgrade",
	},
	{
		"zypper",
		AWAIT_ZYPPER "zypper -qn update --auto-agree-with-licenses --download-only",
		/* 102: a restart is due; 103: zypper itself is new, and has more to do */
		AWAIT_ZYPPER "upgrade() { zypper -n update --auto-agree-with-licenses\n"
			     "case $? in 0 | 102) ;; 103) upgrade ;; *) return 1 ;; esac; }\n"
			     "upgrade",
	},
	{ 0 },
};

/*
 * apt-get itself waits for dpkg's lock alone. What a timer of the distribution has begun is over
 * after some minutes; what goes on is told by apt-get.
 */
#define AWAIT_APT                                                                                  \
	"for file in /var/lib/apt/lists/lock /var/cache/apt/archives/lock; do\n"                   \
	"  inode=$(stat -c %i $file 2>/dev/null || echo none)\n"                                   \
	"  for second in $(seq 100); do\n"                                                         \
	"    grep -q \":$inode \" /proc/locks || break\n"                                          \
	"    sleep 1\n"                                                                            \
	"  done\n"                                                                                 \
	"done\n"

/* Says "apt-get 12": what upgrades this host, and how many packages. */
static const char count[] =
	"if command -v apt-get >/dev/null; then\n" AWAIT_APT "  apt-get -qq update\n"
	"  echo apt-get $(apt-get -qqs --with-new-pkgs upgrade | grep -c '^Inst ')\n"
	"elif command -v dnf >/dev/null; then\n"
	"  list=$(dnf -qy --refresh check-update) || [ $? = 100 ] # there are some\n"
	"  echo dnf $(echo \"$list\" | sed '/^Obsoleting/,$d' | grep -c '^[^ ]*\\.')\n"
	"elif command -v zypper >/dev/null; then\n"
	"  " AWAIT_ZYPPER "  zypper -qn refresh >&2\n"
	"  list=$(zypper -qn list-updates)\n"
	"  echo zypper $(echo \"$list\" | grep -c '^v ')\n"
	"else\n"
	"  echo none 0\n"
	"fi\n";

/*
 * True on a host that must restart: its distribution says so, a kernel or a module of it is newer
 * than the last start, or a service runs whose code was replaced. Only some have a tool for that.
 * People's sessions do not count, as that of ssh by which this is typed.
 */
#define IS_DUE                                                                                     \
	"[ -e /run/reboot-required ] || [ -e /run/reboot-needed ] ||\n"                            \
	"  find /boot /lib/modules/ \\( -name 'vmlinu*' -o -name '*.ko*' \\)"                      \
	" -newerct \"@$(sed -n 's/^btime //p' /proc/stat)\" 2>/dev/null | grep -q . ||\n"          \
	"  grep -Els 'r-xp .* /(usr|lib|lib64|bin|sbin)/.* \\(deleted\\)$' /proc/[0-9]*/maps |\n"  \
	"  sed 's/maps$/cgroup/' | xargs -r grep -Ls user.slice | grep -q ."

enum state { DONE, WANTED, RESTARTS };
static const char *const states[] = { "done", "wanted", "restarts" };

struct host {
	char name[CLUSTER_NAME_MAX];
	enum state state;
	bool outside; /* it is no node of the cluster, and gives the third vote by qnetd */
	bool chosen;  /* the caller means this one */
	bool drained; /* it is what was under way */
	char manager[16];
	int packages;
	bool due; /* it must restart */
};

struct upgrade {
	struct host host[HOSTS];
	int count;
	char self[CLUSTER_NAME_MAX];
	char cluster[256]; /* its name, by which qnetd knows it */
	bool resumes;      /* some hosts were done by an earlier call */
	struct plan texts;
};

/* Hosts */

static enum state read_state(const xmlNode *node)
{
	const char *text = cib_option(node, "instance_attributes", MARK);

	return !text ? DONE : strcmp(text, states[RESTARTS]) == 0 ? RESTARTS : WANTED;
}

/* Without a name all are meant, also the one that has qnetd. */
static void add_vote(struct upgrade *upgrade)
{
	struct host *host = &upgrade->host[upgrade->count];
	char value[256];
	auto_free char *conf = corosync_conf_load();

	if (!conf || upgrade->count == HOSTS ||
		!corosync_conf_get(conf, "quorum.device.net.host", value))
		return;
	snprintf(host->name, sizeof(host->name), "%.*s", (int)sizeof(host->name) - 1, value);
	corosync_conf_get(conf, "totem.cluster_name", upgrade->cluster);
	host->outside = host->chosen = true;
	upgrade->count++;
}

static enum exit_code find_hosts(struct upgrade *upgrade, const char *name, const xmlDoc *cib)
{
	const xmlNode *drained = drain_next_constraint(cib, NULL);
	char hint[NAME_LIST_MAX] = "";
	bool found = false;

	cib_each_node (node, xmlDocGetRootElement(cib)) {
		struct host *host = &upgrade->host[upgrade->count];

		if (upgrade->count == HOSTS)
			return cli_error(0, NULL, "a cluster of more than %d hosts", HOSTS);
		upgrade->count++;
		snprintf(host->name, sizeof(host->name), "%s", xml_get(node, "uname"));
		host->state = read_state(node);
		host->drained = drained && xml_is(drained, "node", host->name);
		host->chosen = !name || host_name_equal(host->name, name) ||
			       strcmp(cib_site(node), name) == 0;
		found = found || host->chosen;
		upgrade->resumes = upgrade->resumes || (host->chosen && host->state != DONE);
		name_list_add(hint, "there are ", host->name);
	}
	if (drained && !upgrade->resumes && !drain_options.end)
		return cli_error(0, "relevo drain --end brings back what was there",
			"not now: '%s' is drained", xml_get(drained, "node"));
	/* What was begun goes on with what is left. */
	for (int i = 0; i < upgrade->count && upgrade->resumes && !drain_options.end; i++)
		upgrade->host[i].chosen = upgrade->host[i].chosen && upgrade->host[i].state != DONE;
	if (!name && !drain_options.end && !(upgrade->resumes && *drain_options.command))
		add_vote(upgrade);
	return found ? EXIT_OK : cli_error(0, hint, "'%s' is no host and no site", name);
}

/* The next one: what was under way, then the others, and the own host last; NULL: none is left. */
static struct host *next_host(struct upgrade *upgrade)
{
	struct host *next = NULL;
	int best = 0;

	for (int i = 0; i < upgrade->count; i++) {
		struct host *host = &upgrade->host[i];
		int rank = host->state == RESTARTS                       ? 5
			   : host->drained                               ? 4
			   : host->outside                               ? 3
			   : !host_name_equal(host->name, upgrade->self) ? 2
									 : 1;

		if (host->chosen && host->state != DONE && rank > best) {
			next = host;
			best = rank;
		}
	}
	return next;
}

/* Lines on hosts */

/* What the line says on the host, for free(); or NULL, and `why` has the reason. */
static char *type(const struct upgrade *upgrade, const char *host, const char *line, long most,
	char why[REASON_MAX])
{
	struct deadline deadline = deadline_in(most);
	struct host_call call = { .host = host, .line = line };

	host_call_all(upgrade->self, &call, 1, &deadline);
	snprintf(why, REASON_MAX, "%s", call.why);
	if (call.status == 0)
		return call.text;
	free(call.text);
	return NULL;
}

/* The same where only its success counts; what went wrong is told. */
static enum exit_code must(const struct upgrade *upgrade, const char *host, const char *line,
	long most, const char *what)
{
	char why[REASON_MAX];
	auto_free char *text = type(upgrade, host, line, most, why);

	return text ? EXIT_OK
		    : (cli_error(0, "the same command goes on", "%s: %s: %s", host, what, why),
			      EXIT_PROBLEM);
}

static enum exit_code set_mark(struct upgrade *upgrade, struct host *host, enum state state)
{
	const char *name = plan_word(&upgrade->texts, host->name);

	host->state = state;
	if (host->outside)
		return EXIT_OK;
	return must(upgrade, upgrade->self,
		state == DONE
			? plan_text(&upgrade->texts,
				  "crm_attribute --quiet --node %s --name " MARK " --delete", name)
			: plan_text(&upgrade->texts,
				  "crm_attribute --quiet --node %s --name " MARK " --update %s",
				  name, states[state]),
		cli_options.timeout, "the cluster takes no change");
}

/*
 * Fails where a host would come back without its services: pacemaker does not start at boot, or the
 * newest kernel, which boots next, has no module of DRBD, or one of another generation.
 */
static const char may_restart[] =
	"! command -v systemctl >/dev/null || systemctl --quiet is-enabled pacemaker || {\n"
	"  echo \"pacemaker would not start, type 'systemctl enable pacemaker'\" >&2; exit 1; }\n"
	"kernel=$(ls /boot | sed -n 's/^vmlinuz-\\([0-9]\\)/\\1/p' | sort -V | tail -n 1)\n"
	"[ -n \"$kernel\" ] && old=$(cat /sys/module/drbd/version 2>/dev/null) || exit 0\n"
	"new=$(modinfo -k $kernel -F version drbd 2>/dev/null) || :\n"
	"[ \"${new%%.*}\" = \"${old%%.*}\" ] || {\n"
	"  echo \"kernel $kernel needs a module of DRBD ${old%%.*} first\" >&2; exit 1; }";

/* Begins to restart: the mark that this ends has to be there before the one that remembers it. */
static enum exit_code mark_restart(struct upgrade *upgrade, struct host *host)
{
	const char *line = plan_text(&upgrade->texts,
		"crm_attribute --quiet --node %s --name " MARK_NOW " --lifetime reboot --update 1\n"
		"until cibadmin --query --local --scope status | grep -q 'name=\"" MARK_NOW
		"\"'; do sleep 0.2; done",
		plan_word(&upgrade->texts, host->name));
	enum exit_code code =
		must(upgrade, host->name, may_restart, LOOK_MS, "it does not restart");

	if (code == EXIT_OK)
		code = must(upgrade, upgrade->self, line, cli_options.timeout,
			"the cluster takes no change");
	return code == EXIT_OK ? set_mark(upgrade, host, RESTARTS) : code;
}

/* What upgrades the host; the last one, which has no words, if nothing known does. */
static const struct manager *find_manager(const struct host *host)
{
	const struct manager *manager = managers;

	while (manager->name && strcmp(manager->name, host->manager) != 0)
		manager++;
	return manager;
}

/* The words that upgrade a host; NULL: nobody knows any. */
static const char *find_command(const struct host *host)
{
	return *drain_options.command ? drain_options.command : find_manager(host)->upgrade;
}

static const char *find_fetch(const struct host *host)
{
	return *drain_options.command ? NULL : find_manager(host)->fetch;
}

/*
 * The line for that. It ends by itself if this process or its connection does, as half a package
 * helps nobody; the next call waits for it.
 */
static const char *write_line(struct upgrade *upgrade, const struct host *host)
{
	return plan_text(&upgrade->texts,
		"flock " LOCK ".line setsid --wait sh -c %s </dev/null >" LOG
		" 2>&1 || { tail -n 1 " LOG " >&2; exit 1; }",
		plan_word(&upgrade->texts, find_command(host)));
}

/* What there is to do */

static void read_look(struct host *host, const char *text)
{
	char due[8] = "";

	sscanf(text, "%15s %d %7s", host->manager, &host->packages, due);
	host->due = *due;
}

/* Asks each host, unless it restarts. Those that are not meant only say whether they are at it. */
static enum exit_code look(struct upgrade *upgrade)
{
	static const char free_lock[] = "flock -n " LOCK " true || { echo busy; exit; }\n";
	const char *full = plan_text(&upgrade->texts, "%s%sif " IS_DUE "; then echo due; fi",
		free_lock, *drain_options.command ? "echo own 1\n" : count);

	for (int from = 0; from < upgrade->count; from += PLAN_HOSTS) {
		struct deadline deadline = deadline_in(LOOK_MS);
		struct host_call calls[PLAN_HOSTS] = { 0 };
		int some = 0;

		for (int i = from; i < upgrade->count && i < from + PLAN_HOSTS; i++) {
			const struct host *host = &upgrade->host[i];

			if (host->state != RESTARTS)
				calls[some++] = (struct host_call){
					.host = host->name,
					.line = host->chosen ? full : free_lock,
				};
		}
		host_call_all(upgrade->self, calls, some, &deadline);
		for (int i = from, next = 0; next < some; i++) {
			struct host *host = &upgrade->host[i];
			const struct host_call *call = &calls[next];

			if (strcmp(call->host, host->name) != 0)
				continue;
			next++;
			if (strncmp(call->text, "busy", 4) == 0)
				return cli_error(0, "wait for it",
					"nothing was done: another relevo upgrades, on %s",
					host->name);
			if (call->status != 0 && host->outside) {
				cli_print_line(stdout,
					"%s, which has the third vote, stays as it is: %s",
					host->name, call->why);
				host->chosen = false;
			}
			if (call->status != 0 && host->chosen)
				return cli_error(0, NULL,
					"nothing was done: '%s' does not say what it has: %s",
					host->name, call->why);
			read_look(host, call->text);
			free(call->text);
		}
	}
	return EXIT_OK;
}

/*
 * Whether the host of qnetd stays as it is, and says why. Other clusters may have their third vote
 * from there, too: where one of two hosts is off, the other one would stop all without it.
 */
static bool must_stay(struct upgrade *upgrade, struct host *host)
{
	const char *line = plan_text(&upgrade->texts,
		"list=$(corosync-qnetd-tool -l) || [ $? = 3 ] # it does not run\n"
		"echo \"$list\" | sed -n 's/^Cluster \"\\(.*\\)\":$/\\1/p' | grep -vxF -e %s || :",
		plan_word(&upgrade->texts, upgrade->cluster));
	char why[REASON_MAX];
	auto_free char *others = type(upgrade, host->name, line, cli_options.timeout, why);

	if (others && !*others)
		return false;
	if (others)
		snprintf(why, sizeof(why),
			"the cluster '%.*s' has its vote from there, too (upgrade it while all hosts of both are up)",
			(int)strcspn(others, "\n"), others);
	cli_print_line(stdout, "%s, which has the third vote, stays as it is: %s", host->name, why);
	host->chosen = false;
	return true;
}

/* Notes which hosts are to be done: those that an earlier call has left, else all with new
 * packages.
 */
static enum exit_code choose(struct upgrade *upgrade)
{
	for (int i = 0; i < upgrade->count; i++) {
		struct host *host = &upgrade->host[i];

		if (!host->chosen || (upgrade->resumes && !host->outside))
			continue;
		if (!host->packages && !host->due)
			cli_print_line(stdout, "%s: nothing is new", host->name);
		else if (!host->outside || !must_stay(upgrade, host))
			host->state = WANTED;
	}
	for (int i = 0; i < upgrade->count; i++) {
		const struct host *host = &upgrade->host[i];

		if (host->chosen && host->state == WANTED && !find_command(host))
			return cli_error(0, "--command=... says what does",
				"'%s' has no apt-get, dnf or zypper that upgrades it", host->name);
	}
	return EXIT_OK;
}

/* Whether the others have quorum without it; without a name, without each of them. */
static void find_problems(const char *name, struct health_problems *ret)
{
	struct deadline deadline = deadline_in(cli_options.timeout);
	xmlDoc *cib = NULL;

	*ret = (struct health_problems){ .count = 0 };
	if (cluster_read(CLUSTER_CIB, &deadline, &cib, ret->lines[0]) < 0)
		ret->count = 1;
	else
		cib_each_node (node, xmlDocGetRootElement(cib))
			if (!name || xml_is(node, "uname", name))
				health_check_quorum(
					cib, xml_get(node, "uname"), cli_options.timeout, ret);
	xmlFreeDoc(cib);
}

static enum exit_code check_quorum(const char *name)
{
	struct health_problems problems;

	find_problems(name, &problems);
	return problems.count ? health_refuse(&problems) : EXIT_OK;
}

static void describe_host(const struct host *host)
{
	char packages[32] = "";

	if (host->state == RESTARTS) {
		cli_print_line(stdout, "%s: restarts, and gets back what was there", host->name);
		return;
	}
	if (*drain_options.command)
		snprintf(packages, sizeof(packages), "your command");
	else if (host->packages)
		snprintf(packages, sizeof(packages), "%d package%s", host->packages,
			host->packages == 1 ? "" : "s");
	cli_print_line(stdout, "%s%s: %s%s%s", host->name,
		host->outside ? ", which has the third vote" : "", packages,
		*packages && host->due ? ", and " : "", host->due ? "a restart is due" : "");
}

/* Tells who will notice, host by host; or why it must not be. */
static enum exit_code describe(struct upgrade *upgrade)
{
	struct upgrade left = *upgrade;
	const struct host *first = next_host(&left);
	bool under_way = first && (first->state == RESTARTS || first->drained);
	enum exit_code code = EXIT_OK;

	for (struct host *host; code == EXIT_OK && (host = next_host(&left)); host->state = DONE) {
		describe_host(host);
		if (under_way || host->outside)
			continue;
		code = check_quorum(host->name);
		if (code == EXIT_OK)
			code = drain_host(host->name, DRAIN_FORESEE);
	}
	if (code == EXIT_OK)
		puts("One after the other: each is emptied, restarts if its packages ask for that, and gets "
		     "back what was there when its mirrors are good.\n"
		     "What does not move live stops on both ways, and what stays while its host restarts.\n"
		     "After an interruption the same command goes on.");
	return code;
}

/* The same as lines, for those who want to type them. */
static void print(struct upgrade *upgrade)
{
	struct plan *plan = &upgrade->texts;
	const char *other = upgrade->self;

	for (struct host *host; (host = next_host(upgrade)); host->state = DONE) {
		const char *name = plan_word(plan, host->name);

		for (int i = 0; i < upgrade->count && host_name_equal(other, host->name); i++)
			other = upgrade->host[i].name;
		if (host->state == WANTED) {
			if (find_fetch(host))
				plan_type(plan, host->name, "%s", find_fetch(host));
			if (!host->outside)
				plan_type(plan, other, "relevo drain %s --yes", name);
			plan_type(plan, host->name, "%s", find_command(host));
			plan_type(plan, host->name, "if %s; then reboot; fi", IS_DUE);
		}
		if (!host->outside)
			plan_type(plan, other, "relevo drain %s --end # when it is back", name);
		other = upgrade->self;
	}
	plan_print(plan, stdout);
}

/* One host */

/* True once it is in the ring again after its restart. */
static bool is_back(const char *name)
{
	struct deadline deadline = deadline_in(cli_options.timeout);
	xmlDoc *cib = NULL, *monitor = NULL;
	char why[REASON_MAX];
	bool back = false;

	if (cluster_read(CLUSTER_CIB, &deadline, &cib, why) == 0 &&
		cluster_read(CLUSTER_MONITOR, &deadline, &monitor, why) == 0 &&
		!history_attribute(xmlDocGetRootElement(cib), name, MARK_NOW))
		back = xml_is(monitor_find_node(monitor, name), "online", "true");
	xmlFreeDoc(cib);
	xmlFreeDoc(monitor);
	return back;
}

/* `typed`: somebody has typed the restart already. */
static enum exit_code await_return(
	const struct upgrade *upgrade, const struct host *host, bool typed)
{
	long long end = deadline_now() + drain_options.limit;
	long long next = deadline_now() + (typed ? REBOOT_MS : 0);
	char why[REASON_MAX];

	cli_print_line(stdout, "Waiting: %s restarts", host->name);
	while (!is_back(host->name)) {
		if (next && deadline_now() >= next) {
			free(type(upgrade, host->name, "reboot", cli_options.timeout, why));
			next = 0; /* if that has failed, it is late */
		}
		if (deadline_now() > end) {
			cli_error(0, "look at its console; the same command goes on",
				"'%s' has not come back to the cluster, and its services run elsewhere",
				host->name);
			return EXIT_PROBLEM;
		}
		poll(NULL, 0, PAUSE_MS);
	}
	return EXIT_OK;
}

/* Has another host wait for this one, and bring back what was here. */
static enum exit_code hand_over(struct upgrade *upgrade, struct host *host)
{
	const char *command = plan_word(&upgrade->texts, drain_options.command);
	const char *line = plan_text(&upgrade->texts,
		"setsid --fork relevo drain --upgrade --yes --limit=%lds%s%s </dev/null >>" LOG
		" 2>&1",
		drain_options.limit / 1000, *drain_options.command ? " --command=" : "",
		*drain_options.command ? command : "");
	char why[REASON_MAX] = "there is none";

	for (int i = 0; i < upgrade->count; i++) {
		const char *other = upgrade->host[i].name;
		auto_free char *said =
			host_name_equal(other, upgrade->self) || upgrade->host[i].outside
				? NULL
				: type(upgrade, other, line, PAUSE_MS * 20, why);

		if (!said)
			continue;
		cli_print_line(stdout,
			"%s restarts now. %s goes on meanwhile, and writes to " LOG
			" there; relevo status shows when all is home.",
			host->name, other);
		return must(upgrade, host->name, "reboot", cli_options.timeout, "reboot");
	}
	cli_error(0, "the same command on another host goes on",
		"'%s' does not restart, as no other host can wait for it: %s", host->name, why);
	return EXIT_PROBLEM;
}

/* Restarts a host, and waits for it. *ret_left: it is this one, and another one goes on. */
static enum exit_code restart(struct upgrade *upgrade, struct host *host, bool *ret_left)
{
	bool typed = host->state == RESTARTS;
	enum exit_code code = EXIT_OK;

	if (typed && is_back(host->name))
		return EXIT_OK;
	if (!typed)
		code = check_quorum(host->name);
	if (!typed && code == EXIT_OK)
		code = mark_restart(upgrade, host);
	if (code != EXIT_OK)
		return code;
	*ret_left = host_name_equal(host->name, upgrade->self);
	return *ret_left ? hand_over(upgrade, host) : await_return(upgrade, host, typed);
}

/* New packages for a host. They are fetched before, as it is to be empty for a short time. */
static enum exit_code renew(struct upgrade *upgrade, struct host *host)
{
	const char *fetch = find_fetch(host);
	enum exit_code code = EXIT_OK;
	char why[REASON_MAX];

	if (fetch)
		code = must(upgrade, host->name,
			plan_text(&upgrade->texts, "flock " LOCK ".line true\n%s%s", AWAIT_APT,
				fetch),
			FETCH_MS, "its packages are not fetched");
	if (code == EXIT_OK && !host->outside)
		code = drain_host(host->name, DRAIN_EMPTY);
	if (!relocate_release_signals() && code == EXIT_OK)
		code = EXIT_PROBLEM;
	if (code != EXIT_OK)
		return code;
	cli_print_line(stdout, "%s gets its packages", host->name);
	code = must(upgrade, host->name, write_line(upgrade, host), FETCH_MS,
		"its packages are not upgraded (" LOG " there says more)");
	if (code == EXIT_OK) {
		auto_free char *due =
			type(upgrade, host->name, "if " IS_DUE "; then echo due; fi", LOOK_MS, why);

		host->due = !due || *due;
	}
	return code;
}

/* The host of the third vote has nothing to lose, but no site may be away before it votes again. */
static enum exit_code do_vote(struct upgrade *upgrade, struct host *host)
{
	long long end = deadline_now() + drain_options.limit;
	enum exit_code code;
	struct health_problems problems;
	char why[REASON_MAX];
	char *said = NULL;

	if (must_stay(upgrade, host))
		return EXIT_OK;
	code = check_quorum(NULL);
	if (code == EXIT_OK)
		code = renew(upgrade, host);
	if (code != EXIT_OK || !host->due)
		return code == EXIT_OK ? set_mark(upgrade, host, DONE) : code;
	code = must(upgrade, host->name, "touch " MARK_FILE, REBOOT_MS, "no restart");
	if (code != EXIT_OK)
		return code;
	free(type(upgrade, host->name, "reboot", cli_options.timeout, why));
	cli_print_line(stdout, "Waiting: %s restarts", host->name);
	do {
		poll(NULL, 0, PAUSE_MS);
		free(said);
		said = type(upgrade, host->name, "[ ! -e " MARK_FILE " ]", REBOOT_MS, why);
		if (said)
			find_problems(NULL, &problems);
	} while ((!said || problems.count) && deadline_now() < end);
	if (!said || problems.count)
		code = (cli_error(0, "the same command goes on", "'%s' does not vote again",
				host->name),
			EXIT_PROBLEM);
	free(said);
	return code == EXIT_OK ? set_mark(upgrade, host, DONE) : code;
}

static enum exit_code do_host(struct upgrade *upgrade, struct host *host, bool *ret_left)
{
	bool idle = !host->packages && !host->due && !host->drained;
	enum exit_code code = EXIT_OK;

	if (host->state == WANTED && idle) /* a call was cut off just before it noted that */
		return set_mark(upgrade, host, DONE);
	if (host->outside)
		return do_vote(upgrade, host);
	if (host->state == WANTED)
		code = renew(upgrade, host);
	if (code == EXIT_OK && (host->due || host->state == RESTARTS))
		code = restart(upgrade, host, ret_left);
	if (code != EXIT_OK || *ret_left)
		return code;
	code = drain_host(host->name, DRAIN_RETURN);
	if (!relocate_release_signals() && code == EXIT_OK)
		code = EXIT_PROBLEM;
	return code == EXIT_OK ? set_mark(upgrade, host, DONE) : code;
}

/* Says where it has stopped, and what goes on. */
static void tell_rest(const struct host *host)
{
	struct deadline deadline = deadline_in(cli_options.timeout);
	char why[REASON_MAX];
	xmlDoc *cib = NULL;

	cluster_read(CLUSTER_CIB, &deadline, &cib, why);
	cli_print_line(stdout,
		"Stopped at %s%s. The same command goes on; relevo drain --upgrade --end brings all back, and forgets the rest.",
		host->name,
		cib && drain_next_constraint(cib, NULL) ? ", whose services run elsewhere" : "");
	xmlFreeDoc(cib);
}

static enum exit_code do_all(struct upgrade *upgrade)
{
	auto_close int lock = open(LOCK, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	enum exit_code code = EXIT_OK;
	bool left = false;

	if (lock < 0 || flock(lock, LOCK_EX | LOCK_NB) < 0)
		return cli_error(errno, "only root may upgrade hosts, and one call at a time",
			"nothing was done: cannot lock '" LOCK "'");
	for (int i = 0; i < upgrade->count && code == EXIT_OK; i++)
		if (upgrade->host[i].chosen && upgrade->host[i].state == WANTED)
			code = set_mark(upgrade, &upgrade->host[i], WANTED);
	for (struct host *host; code == EXIT_OK && !left && (host = next_host(upgrade));) {
		code = do_host(upgrade, host, &left);
		if (code != EXIT_OK)
			tell_rest(host);
	}
	if (code == EXIT_OK && !left)
		cli_print_line(stdout, "All hosts are done.");
	return code == EXIT_OK ? EXIT_OK : EXIT_PROBLEM;
}

/* Leads all home, and forgets what was left to do. */
static enum exit_code give_up(struct upgrade *upgrade)
{
	enum exit_code code = EXIT_OK;

	for (int i = 0; i < upgrade->count && code == EXIT_OK; i++) {
		struct host *host = &upgrade->host[i];

		if (host->chosen && host->drained)
			code = drain_host(host->name, DRAIN_HOME);
		if (code == EXIT_OK && host->chosen && host->state != DONE)
			code = set_mark(upgrade, host, DONE);
	}
	return code;
}

enum exit_code drain_upgrade(const char *name, const struct deadline *deadline)
{
	static struct upgrade upgrade;
	char why[REASON_MAX];
	xmlDoc *cib = NULL;
	enum exit_code code;
	int r = cluster_read(CLUSTER_CIB, deadline, &cib, why);

	if (r < 0)
		return cli_error(0, cluster_hint(r), "%s", why);
	cluster_own_name(upgrade.self, deadline);
	code = find_hosts(&upgrade, name, cib);
	xmlFreeDoc(cib);
	if (code == EXIT_OK && drain_options.end)
		return give_up(&upgrade);
	if (code == EXIT_OK)
		code = look(&upgrade);
	if (code == EXIT_OK)
		code = choose(&upgrade);
	if (code != EXIT_OK || !next_host(&upgrade))
		return code;
	if (drain_options.print)
		return print(&upgrade), EXIT_OK;
	code = describe(&upgrade);
	if (code == EXIT_OK)
		code = cli_confirm(drain_options.yes, NULL, stdout);
	return code == EXIT_OK ? do_all(&upgrade) : code;
}
