// SPDX-License-Identifier: GPL-2.0-or-later
/* join_qnetd: sets up qnetd on the host of --vote, and the quorum device on the nodes. */
#include "verbs/join/join_qnetd.h"

#include <nettle/sha2.h>
#include <stdint.h>

#include "cib/corosync_conf.h"
#include "cib/quorum_guard.h"
#include "cli/common.h"
#include "cluster/cluster_state.h"
#include "net/prefix.h"
#include "remote/plan.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "verbs/join/join_context.h"
#include "verbs/join/join_hosts.h"

/* DLM allows 32 characters for a cluster's name. */
#define HOST_PART_MAX 12

static const char *shorten_name(const char *name)
{
	size_t length =
		strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-");

	return arena_printf("%.*s", (int)(length < HOST_PART_MAX ? length : HOST_PART_MAX), name);
}

/* The suffix is a digest, so that --print and a resumed command choose the same name. */
const char *join_choose_cluster_name(const struct join *join)
{
	const char *machine_id = reply_text(join->local->reply, "machine");
	const char *identity = arena_printf("relevo cluster name\n%s\n%s %s\n%s %s", machine_id,
		join->local->canonical, join->local->corosync.address[0], join->joining->canonical,
		join->joining->corosync.address[0]);
	uint8_t digest[SHA256_DIGEST_SIZE];
	struct sha256_ctx context;

	sha256_init(&context);
	sha256_update(&context, strlen(identity), (const uint8_t *)identity);
	sha256_digest(&context, sizeof(digest), digest);
	if (join_options.alone)
		return arena_printf("%s-%02x%02x%02x", shorten_name(join->local->name), digest[0],
			digest[1], digest[2]);
	return arena_printf("%s-%s-%02x%02x%02x", shorten_name(join->local->name),
		shorten_name(join->joining->name), digest[0], digest[1], digest[2]);
}

/* Refuses if Corosync would refuse a quorum device at its next start. */
static enum exit_code check_quorum_options(const char *text)
{
	static const char *const options[] = { "last_man_standing", "auto_tie_breaker",
		"allow_downscale" };
	char value[256];

	for (size_t i = 0; i < ARRAY_SIZE(options); i++)
		if (corosync_conf_get(text, arena_printf("quorum.%s", options[i]), value) &&
			strcmp(value, "0") != 0)
			return cli_error(0,
				"take it out of " COROSYNC_CONF " on all hosts, and restart them",
				"nothing was done: corosync cannot use qnetd together with its option %s",
				options[i]);
	return EXIT_OK;
}

/* corosync.conf may have any name or address of the host. */
static bool is_qnetd_host(const struct join_host *host, const char *name)
{
	struct prefix address;

	if (prefix_parse(name, &address) == 0)
		return strcmp(name, host->ssh_address) == 0 || join_has_address(host, name);
	return host_name_matches(name, host->name) || host_name_matches(name, host->uname) ||
	       host_name_equal(name, host->canonical);
}

/* qnetd admits one node for each cluster name and node ID, and its vote may go to the wrong one. */
static enum exit_code check_name_is_free(const struct join *join, const char *conf)
{
	const char *clusters = reply_text(join->quorum_host->reply, "qnetd");
	char name[256];

	corosync_conf_get(conf, "totem.cluster_name", name);
	if (!strstr(clusters, arena_printf("Cluster \"%s\":\n", name)))
		return EXIT_OK;
	return cli_error(0,
		"use another host for --vote, or change cluster_name in " COROSYNC_CONF
		" on all hosts and restart the cluster",
		"nothing was done: qnetd on '%s' already serves a cluster named '%s'",
		join->quorum_host->name, name);
}

static bool uses_other_qnetd(const struct join *join, const struct join_host *node)
{
	char host[256];

	return node->was_member && !node->is_new &&
	       corosync_conf_get(reply_text(node->reply, "ring"), "quorum.device.net.host", host) &&
	       !is_qnetd_host(join->quorum_host, host);
}

enum exit_code join_configure_qdevice(const struct join *join, char **conf, bool *ret_changed)
{
	char host[256];
	bool has_device = corosync_conf_get(*conf, "quorum.device.net.host", host);

	*ret_changed = !has_device || !is_qnetd_host(join->quorum_host, host);
	for (int i = 0; i < join->count; i++)
		*ret_changed |= uses_other_qnetd(join, &join->host[i]);
	if (!*ret_changed)
		return EXIT_OK;
	/* An alias of the host may be in the file. Then qnetd lists this very cluster. */
	if (check_quorum_options(*conf) != EXIT_OK ||
		(!has_device && check_name_is_free(join, *conf) != EXIT_OK))
		return EXIT_REFUSED;
	if (!has_device) {
		*conf = corosync_conf_cut(*conf, "quorum.device");
		*conf = corosync_conf_set(*conf, "quorum.device.model", "net");
		*conf = corosync_conf_set(*conf, "quorum.device.votes", "1");
	}
	*conf = corosync_conf_set(
		*conf, "quorum.device.net.host", join->quorum_host->corosync.address[0]);
	if (!has_device)
		*conf = corosync_conf_set(*conf, "quorum.device.net.algorithm", "ffsplit");
	*conf = corosync_conf_set(*conf, "quorum.device.net.tls", "required");
	return EXIT_OK;
}

static struct words list_absent_nodes(const struct join *join)
{
	struct words absent = { 0 };

	for (int i = 0; i < join->members; i++)
		if (!join_find_host(join, join->member[i].name))
			words_add(&absent, join->member[i].name);
	return absent;
}

enum exit_code join_check_absent_nodes(const struct join *join)
{
	const struct words absent = list_absent_nodes(join);

	if (!absent.count || !join->cib || join->is_replacement)
		return EXIT_OK;
	/* A minority of an odd number of nodes gets no quorum from the old device. */
	if (join->changes_votes &&
		(2 * absent.count > join->members || guard_can_be_contested(join->old_conf) ||
			cluster_is_quorate(join->cib)))
		return cli_error(0,
			arena_printf("start it, or first replace it with relevo join %s",
				absent.word[0]),
			"nothing was done: '%s' is off, and would keep the old quorum device",
			absent.word[0]);
	for (int i = 0; i < absent.count; i++)
		cli_report("warning",
			"'%s' is off, and keeps its settings for qnetd (when it is back, run: relevo join %s --vote=%s)",
			absent.word[i], absent.word[i], join_options.vote);
	return EXIT_OK;
}

/* qnetd knows a cluster by its certificate. Other clusters may use the same qnetd. */
void join_plan_qnetd(struct join *join)
{
	struct plan_step *step =
		plan_add_step(&join->plan, join->quorum_host->name, "relevo_qnetd_set_up");
	struct commands sign;
	char cluster[256];

	step->done = shell_command("relevo_qnetd_is_ready");
	corosync_conf_get(join->conf, "totem.cluster_name", cluster);
	sign = shell_command(
		"corosync-qnetd-certutil -s -c /etc/corosync/qnetd/nssdb/qdevice-net-node.crq -n %s",
		cluster);
	step = plan_add_step(&join->plan, join->self, "relevo_qdevice_get_certificate %s %s %s",
		join->quorum_host->name, cluster, sign.text);
	step->title = "issuing the cluster's certificate for qnetd";
	step->done = shell_command(
		"relevo_qdevice_has_certificate %s %s", join->quorum_host->name, cluster);
}

void join_plan_qdevice(struct join *join)
{
	struct plan_step *step = plan_add_step(&join->plan, join_names(join, JOIN_NODES),
		"systemctl enable --quiet corosync-qdevice");
	bool has_all_votes = !list_absent_nodes(join).count && !*join_names(join, JOIN_NEW);
	char address[256];

	/* An interrupted move may have left daemons with the old address. All of them follow, or
	 * none. */
	if (join->by_qnetd && join->changes_votes)
		shell_add(&step->run, "systemctl restart corosync-qdevice");
	else if (has_all_votes && corosync_conf_get(join->conf, "quorum.device.net.host", address))
		shell_add(&step->run, "relevo_start_qdevice %s", address);
	else
		shell_add(&step->run, "relevo_start_qdevice");
	shell_add(&step->run, "relevo_prioritize_qdevice");
}
