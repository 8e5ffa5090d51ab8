// SPDX-License-Identifier: GPL-2.0-or-later
/* doctor_qnetd: asks the running daemons, because they keep their qnetd after corosync.conf has
 * changed. */
#include "verbs/doctor/doctor_qnetd.h"

#include "cib/corosync_conf.h"
#include "cluster/node_status.h"
#include "remote/host_facts.h"
#include "remote/shell.h"
#include "remote/ssh.h"

#define ASK_TIMEOUT 3000

void doctor_gather_qnetd(
	struct doctor_facts *facts, const xmlNode *monitor, const struct deadline *deadline)
{
	const struct host_call *calls;
	struct words hosts = { 0 };

	status_each_node (node, monitor)
		if (node.online && node.is_member && hosts.count < PLAN_HOSTS)
			words_add(&hosts, node.name);
	if (geteuid() != 0)
		return;
	calls = host_ask_each(facts->node, &hosts, shell_command("relevo_print_used_qnetd"),
		deadline_left(deadline_within(deadline, ASK_TIMEOUT)));
	for (int i = 0; i < hosts.count; i++) {
		const char *text = calls[i].text;

		ssh_disconnect(facts->node, hosts.word[i]);
		if (calls[i].status != 0) {
			words_add(&facts->gaps,
				arena_printf(
					"the qnetd of '%s': ssh fails, or corosync-qdevice does not answer",
					hosts.word[i]));
		} else if (*text) {
			words_add(&facts->qnetd_users, hosts.word[i]);
			words_add(&facts->qnetd_hosts,
				arena_printf("%.*s", (int)strcspn(text, "\n"), text));
		}
	}
}

void check_same_qnetd(struct doctor *doctor)
{
	const struct doctor_facts *facts = doctor->facts;
	char configured[256];

	if (!facts->corosync_conf ||
		!corosync_conf_get(facts->corosync_conf, "quorum.device.net.host", configured))
		return;
	for (int i = 0; i < facts->qnetd_hosts.count; i++) {
		if (host_name_equal(facts->qnetd_hosts.word[i], configured))
			continue;
		doctor_find(doctor, "'%s' uses the qnetd at %s, but corosync.conf on '%s' names %s",
			facts->qnetd_users.word[i], facts->qnetd_hosts.word[i], facts->node,
			configured);
		doctor_advise(doctor,
			"run relevo join HOST --vote=qnetd:QNETD while all nodes are online");
	}
}
