// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * join_ring: corosync and pacemaker on all hosts. A new ring is what the examples have; one that
 * was made otherwise is only extended.
 */
#include "verbs/join/join_corosync.h"

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/host_name.h"
#include "base/value.h"
#include "cib/cib.h"
#include "cli/message.h"
#include "cluster/corosync_conf.h"
#include "net/prefix.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/ssh.h"
#include "verbs/join/join_context.h"
#include "verbs/join/join_watchdog.h"

/* A power cut leaves the old file or the new one. */
#define TAKE_CONF                                                                                  \
	"cp " JOIN_CONF " " COROSYNC_CONF "~\nsync " COROSYNC_CONF "~\n"                           \
	"mv " COROSYNC_CONF "~ " COROSYNC_CONF "\n"

#define NUMBERS 256 /* of hosts in the ring, among which one is looked for */

#define QDEVICE "/etc/corosync/qdevice/net/nssdb"
#define QNETD   "/etc/corosync/qnetd/nssdb"

/* An option that nobody has set. "none" is what the distribution's file says of encryption. */
static char *set_option(char *text, const char *key, const char *value)
{
	char old[256];

	if (corosync_conf_get(text, key, old) && strcmp(old, "none") != 0 &&
		strcmp(old, "debian") != 0)
		return text;
	return corosync_conf_set(text, key, value);
}

static char *write_fresh(const char *old)
{
	static const char *const options[][2] = { { "totem.version", "2" },
		{ "totem.cluster_name", "sites" }, { "totem.transport", "knet" },
		{ "totem.crypto_cipher", "aes256" }, { "totem.crypto_hash", "sha256" },
		{ "totem.token", "1000" }, { "totem.token_coefficient", "0" },
		{ "quorum.provider", "corosync_votequorum" }, { "logging.to_syslog", "yes" } };
	char *text = corosync_conf_cut(strdup(old), "nodelist.node");

	for (size_t i = 0; i < ARRAY_SIZE(options); i++)
		text = set_option(text, options[i][0], options[i][1]);
	return text;
}

/*
 * How well a number suits a host: 1 if it had that, -1 if another one has or had it, else 0.
 * Pacemaker's controller may remember both of a host that has left, also after crm_node
 * --remove, and never lets in one that has only the name or the number of that.
 */
static int weigh_number(const struct join *join, const char *conf, const char *name, int number)
{
	struct corosync_node hosts[PLAN_HOSTS];
	int count = corosync_conf_hosts(conf, hosts, PLAN_HOSTS), weight = 0, id;
	char known[256];

	for (int i = 0; i < count; i++)
		if (hosts[i].number == number)
			return -1;
	for (int i = 0; i < join->count; i++) {
		size_t size;
		const char *at = host_part(join->host[i].reply, "numbers", &size), *end = at + size;

		if (!join->host[i].in_ring || join->host[i].is_new)
			continue;
		for (; at < end; at += strcspn(at, "\n") + 1)
			if (sscanf(at, "%d %255s", &id, known) == 2 && id == number && weight >= 0)
				weight = host_name_equal(known, name) ? 1 : -1;
	}
	return weight;
}

/* The number that the host had, or the least one that nobody has. */
static int find_number(const struct join *join, const char *conf, const char *name)
{
	int found = 0;

	for (int number = NUMBERS; number > 0; number--) {
		int weight = weigh_number(join, conf, name, number);

		if (weight > 0)
			return number;
		if (weight == 0)
			found = number;
	}
	return found;
}

/* True if corosync would refuse a third vote by qnetd, at its next start; it has been told. */
static bool forbids_vote(const char *text)
{
	static const char *const options[] = { "last_man_standing", "auto_tie_breaker",
		"allow_downscale" };
	char key[64], value[256];

	for (size_t i = 0; i < ARRAY_SIZE(options); i++) {
		snprintf(key, sizeof(key), "quorum.%s", options[i]);
		if (!corosync_conf_get(text, key, value) || strcmp(value, "0") == 0)
			continue;
		cli_error(0, "take it out of " COROSYNC_CONF " on all hosts, and restart them",
			"nothing was done: corosync has no qnetd beside its option %s", options[i]);
		return true;
	}
	return false;
}

static char *add_vote(char *text, const char *address)
{
	text = corosync_conf_cut(text, "quorum.device");
	text = corosync_conf_set(text, "quorum.device.model", "net");
	text = corosync_conf_set(text, "quorum.device.votes", "1");
	text = corosync_conf_set(text, "quorum.device.net.host", address);
	text = corosync_conf_set(text, "quorum.device.net.algorithm", "ffsplit");
	return corosync_conf_set(text, "quorum.device.net.tls", "required");
}

enum exit_code join_write_corosync_conf(struct join *join)
{
	const char *old = join->old, *added = "";
	char *text, *marked;
	char value[256];

	if (join->is_resumed) { /* the hosts that an earlier call has added */
		if (!join->is_fresh)
			added = plan_text(&join->plan, "%.*s",
				(int)(strcspn(old, "\n") - strlen(JOIN_ADDED)),
				old + strlen(JOIN_ADDED));
		old += strcspn(old, "\n") + 1;
	}
	text = join->is_fresh ? write_fresh(old) : strdup(old);
	for (int i = 0; i < join->count; i++) {
		struct join_host *host = &join->host[i];

		if (!host->in_ring || host->was_known)
			continue;
		if (!*host->ring.address[0])
			return free(text), cli_error(0, "give it one in /etc/hosts",
						   "'%s' has no address for the ring", host->name);
		snprintf(host->ring.name, sizeof(host->ring.name), "%s", host->name);
		host->ring.number = find_number(join, text, host->name);
		text = corosync_conf_add(text, &host->ring);
		added = plan_text(&join->plan, "%s%s%s", added, *added ? " " : "", host->name);
		join->changes = true;
	}
	if (join->by_qnetd && (!corosync_conf_get(text, "quorum.device.net.host", value) ||
				      strcmp(value, join->vote->ring.address[0]) != 0)) {
		if (forbids_vote(text))
			return free(text), EXIT_REFUSED;
		text = add_vote(text, join->vote->ring.address[0]);
		added = *added ? added : "--vote";
		join->changes = true;
	}
	if (join->changes && join->is_dead) /* the one that lives would lose its quorum */
		return free(text),
		       cli_error(0,
			       plan_text(&join->plan, "first relevo join %s, then with --vote",
				       join->there->name),
			       "nothing was done: one vote comes at a time");
	text = join_fit_corosync(join, text);
	if (join->changes || join->watchdog.changes_corosync)
		text = corosync_conf_finish(text);
	if (asprintf(&marked, "%s%s%s%s",
		    join->is_fresh ? JOIN_FRESH
		    : *added       ? JOIN_ADDED
				   : "",
		    join->is_fresh ? "" : added, join->is_fresh || !*added ? "" : "\n", text) < 0)
		abort();
	free(text);
	join->conf = marked;
	return EXIT_OK;
}

/* "192.0.2.2 b.example.org b": all names of a host, as it has them itself. */
static const char *hosts_line(struct join *join, const struct join_host *host)
{
	const char *names[] = { host->canonical, host->uname, host->name };
	const char *line = host->ring.address[0];
	struct prefix prefix;

	if (prefix_parse(line, &prefix) < 0) /* pcs has names in the ring */
		line = host->reached;
	if (!*line)
		return "";
	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		if (*names[i] && strncmp(names[i], "localhost", 9) != 0 &&
			!value_has_word(line, names[i], strlen(names[i])))
			line = plan_text(&join->plan, "%s %s", line, names[i]);
	return line;
}

/*
 * libvirt has live migrations look for a host by the name that it gives to itself, and that is
 * 127.0.1.1 by Debian's line for it. cloud-init may write the file anew at each boot, from its
 * template.
 */
void join_plan_names(struct join *join)
{
	const char *lines = "", *asked = join_names(join, JOIN_ALL);
	struct corosync_node ring[PLAN_HOSTS];
	int count = corosync_conf_hosts(join->conf, ring, PLAN_HOSTS);
	struct prefix prefix;

	for (int i = 0; i < join->count; i++) {
		const char *line = hosts_line(join, &join->host[i]);

		if (strchr(line, ' '))
			lines = plan_text(
				&join->plan, "%s %s", lines, plan_word(&join->plan, line));
	}
	for (int i = 0; i < count; i++) /* those that nobody had to ask */
		if (*ring[i].name && prefix_parse(ring[i].address[0], &prefix) == 0 &&
			!value_has_word(asked, ring[i].name, strlen(ring[i].name)))
			lines = plan_text(
				&join->plan, "%s '%s %s'", lines, ring[i].address[0], ring[i].name);
	plan_type(&join->plan, join_names(join, JOIN_RING),
		"files=\"/etc/hosts $(ls /etc/cloud/templates/hosts.*.tmpl 2>/dev/null || :)\"\n"
		"sed -i '/^127\\.0\\.1\\.1[[:blank:]]/d' $files\n"
		"for line in%s; do\n"
		"for name in ${line#* }; do getent ahosts $name | grep -qF \"${line%%%% *} \" || {\n"
		"echo \"$line\" | tee -a $files >/dev/null; break; }; done; done\n"
		"timedatectl set-ntp true 2>/dev/null || :",
		lines)
		->final = true; /* nothing of all this is taken back */
}

/* What qnetd knows the cluster by. Others may use the same qnetd. */
static void plan_certificates(struct join *join)
{
	struct plan *plan = &join->plan;
	const char *vote = join->vote->name;
	char name[256];
	struct plan_step *step;

	corosync_conf_get(join->conf, "totem.cluster_name", name);
	step = plan_type(plan, vote,
		"[ -e " QNETD "/qnetd-cacert.crt ] || corosync-qnetd-certutil -i\n"
		"corosync-qnetd-tool -l 2>/dev/null | grep -q Cluster || {\n"
		"echo 'COROSYNC_QNETD_OPTIONS=\"-s req\"' >>/etc/default/corosync-qnetd\n"
		"systemctl enable --quiet corosync-qnetd; systemctl restart corosync-qnetd; }");
	step->done = "grep -q '^COROSYNC_QNETD_OPTIONS=\"-s req\"' /etc/default/corosync-qnetd && "
		     "systemctl is-active --quiet corosync-qnetd";
	step = plan_type(plan, join->self,
		"rm -rf " QDEVICE "\nscp -q %s:" QNETD "/qnetd-cacert.crt /run/relevo/\n"
		"corosync-qdevice-net-certutil -i -c /run/relevo/qnetd-cacert.crt\n"
		"corosync-qdevice-net-certutil -r -n %s\n"
		"scp -q " QDEVICE "/qdevice-net-node.crq %s:" QNETD "/\n"
		"ssh -n %s corosync-qnetd-certutil -s -c " QNETD "/qdevice-net-node.crq -n %s\n"
		"scp -q %s:" QNETD "/cluster-%s.crt " QDEVICE "/\n"
		"corosync-qdevice-net-certutil -M -c " QDEVICE "/cluster-%s.crt",
		vote, name, vote, vote, name, vote, name, name);
	step->title = "qnetd knows the cluster by a certificate";
	step->done = plan_text(plan,
		"[ -e " QDEVICE "/qdevice-net-node.p12 ] && grep -qs 'host: %s$' " COROSYNC_CONF
		" " JOIN_CONF,
		join->vote->ring.address[0]);
}

/*
 * A host that comes has nothing of another cluster, and gets all from the others. What pacemaker
 * had there is kept, and a new cluster is never made where one has resources.
 */
static void plan_start(struct join *join, const char *hosts)
{
	struct plan_step *step = plan_type(&join->plan, hosts,
		"! grep -qs '<primitive ' " JOIN_CIB " || %s\n"
		"systemctl stop pacemaker corosync\nrm -f /var/lib/pacemaker/cib/*\n" TAKE_CONF
		"sync\n"
		"systemctl enable --quiet corosync pacemaker\nsystemctl start corosync pacemaker",
		join->is_fresh ? "{ echo 'its cluster has resources by now' >&2; exit 1; }"
			       : "{ rm -rf /var/lib/pacemaker/cib.old; "
				 "cp -a /var/lib/pacemaker/cib /var/lib/pacemaker/cib.old; }");

	step->title = "corosync and pacemaker start";
	step->done = JOIN_RUNS;
}

static void plan_wait(struct join *join)
{
	struct plan_step *step = plan_type(&join->plan, join->self,
		"for host in %s; do\n"
		"timeout 180 sh -c 'until crm_mon -1 --output-as=xml 2>/dev/null | "
		"grep -q \"<node name=\\\"$0\\\" .*online=\\\"true\\\" .*pending=\\\"false\\\"\"; "
		"do sleep 1; done' $host || {\n"
		"echo \"$host does not: is UDP port 5405 open in the firewalls of all hosts?\" >&2; "
		"exit 1; }; done",
		join_names(join, JOIN_RING));

	step->title = "the hosts see each other";
}

/* What the examples have, where nobody has set it. How an old ring recovers is not changed. */
static void plan_cluster_options(struct join *join)
{
	plan_type(&join->plan, join->self,
		"set_new() { crm_attribute --type $1 --name $2 --query --quiet >/dev/null 2>&1 || "
		"crm_attribute --type $1 --name $2 --update $3; }\n"
		"set_new crm_config no-quorum-policy stop\n"
		"set_new crm_config start-failure-is-fatal false\n"
		"set_new crm_config transition-delay 50ms%s",
		join->is_fresh ? "\nset_new rsc_defaults resource-stickiness 200\n"
				 "set_new rsc_defaults migration-threshold 3\n"
				 "set_new rsc_defaults failure-timeout 180s"
			       : "");
}

/*
 * A cluster that gets more votes than it has left over has no quorum until they are there: its
 * services run on meanwhile.
 */
static void plan_policy(struct join *join, bool begins)
{
	const char *old = cib_property(xmlDocGetRootElement(join->cib), "no-quorum-policy");
	bool is_left = join->is_resumed && strcmp(old, "freeze") == 0;
	const char *policy = !*old || strcmp(old, "ignore") == 0 || is_left ? "stop" : old;

	plan_type(&join->plan, join->self, "crm_attribute --name no-quorum-policy --update %s",
		begins ? "freeze" : policy);
}

void join_plan_corosync(struct join *join)
{
	struct plan *plan = &join->plan;
	const char *new = join_names(join, JOIN_NEW), *old = join_names(join, JOIN_OLD);
	const char *ring = join_names(join, JOIN_RING);
	bool in_maintenance = join->watchdog.restarts; /* then nothing stops without quorum */
	bool grows = (join->changes || join->is_resumed || in_maintenance) && *old;
	bool is_few = grows && *new && !in_maintenance; /* it may have no quorum until they come */

	if (join->is_fresh)
		plan_type(plan, join->self, "corosync-keygen")->done =
			"[ -s /etc/corosync/authkey ]";
	if (join->by_qnetd)
		plan_certificates(join);
	if (*new || grows)
		plan_type(plan, ring, "cat >" JOIN_CONF)->input = join->conf;
	for (int i = 0; i < join->count; i++)
		if ((join->host[i].is_new || join->by_qnetd) && join->host[i].in_ring &&
			&join->host[i] != join->here)
			plan_type(plan, join->self,
				"scp -rpq $(ls -d /etc/corosync/authkey /etc/corosync/qdevice "
				"/etc/corosync/uidgid.d 2>/dev/null) %s:/etc/corosync/",
				join->host[i].name);
	if (is_few)
		plan_policy(join, true);
	if (grows) {
		plan_type(plan, old, TAKE_CONF);
		plan_type(plan, join->self, "corosync-cfgtool -R")->title =
			join->changes || join->is_resumed ? "the ring learns of its new hosts"
							  : NULL;
	}
	if (*new)
		plan_start(join, new);
	if (join->has_qnetd)
		plan_type(plan, ring,
			"systemctl enable --quiet corosync-qdevice\nsystemctl %s corosync-qdevice",
			join->by_qnetd && join->changes ? "restart" : "start");
	plan_wait(join);
	if (*join_names(join, JOIN_SBD) && !in_maintenance)
		plan_type(plan, join_names(join, JOIN_SBD),
			"systemctl is-active --quiet sbd || {\n"
			"echo 'sbd does not run, which ends this host when it is lost' >&2; exit 1; }");
	if (is_few || (join->is_resumed && !in_maintenance))
		plan_policy(join, false);
	plan_cluster_options(join);
	/* A mark that stayed would be believed when a host dies. This host's goes last. */
	for (int i = 0; i < 2; i++)
		plan_type(plan, i ? join->self : join_names(join, JOIN_OTHERS),
			"sed -i '/^# unfinished: relevo join/d' " COROSYNC_CONF "\nrm -f " JOIN_CONF
			" /etc/relevo/joining");
}
