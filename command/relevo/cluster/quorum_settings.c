// SPDX-License-Identifier: GPL-2.0-or-later
/* quorum_settings: the keys are those of votequorum(5) and corosync-qdevice(8). */
#include "cluster/quorum_settings.h"

#include "cib/corosync_conf.h"
#include "cli/common.h"

#define HEURISTICS     "quorum.device.heuristics"
#define WAIT_FOR_ALL   "quorum.wait_for_all"
#define EXPECTED_VOTES "quorum.expected_votes"

bool watchdog_suits_quorum(const char *conf)
{
	return corosync_conf_count(conf) != 2 || corosync_conf_has_qdevice(conf);
}

/* Without the expected votes, one node and the quorum device would count as all. */
bool watchdog_waits_for_all(const char *conf)
{
	return corosync_conf_number(conf, WAIT_FOR_ALL, 0) != 0 &&
	       corosync_conf_number(conf, EXPECTED_VOTES, 0) == 3;
}

bool quorum_is_two_node(const char *conf)
{
	return corosync_conf_number(conf, "quorum.two_node", 0) == 1 &&
	       corosync_conf_count(conf) == 2 && !corosync_conf_has_qdevice(conf);
}

/* man/relevo-quorumd.md says why the algorithm lms does not replace the daemon. */
bool watchdog_needs_quorumd(const char *conf)
{
	char algorithm[256];

	corosync_conf_get(conf, "quorum.device.net.algorithm", algorithm);
	return corosync_conf_count(conf) == 2 && corosync_conf_has_qdevice(conf) &&
	       (!*algorithm || strcmp(algorithm, "ffsplit") == 0);
}

char *watchdog_add_to_corosync(char *conf, const struct cluster_timeouts *timeouts)
{
	conf = timeouts_write_qdevice(conf, timeouts);
	if (!watchdog_needs_quorumd(conf))
		return conf;
	/* relevo-quorumd reads this key. It is what ffsplit has by default. */
	conf = corosync_conf_set_number(conf, "quorum.device.votes", 1);
	conf = corosync_conf_set_number(conf, EXPECTED_VOTES, 3);
	return corosync_conf_set_number(conf, WAIT_FOR_ALL, 1);
}

char *watchdog_remove_from_corosync(char *conf)
{
	if (watchdog_needs_quorumd(conf)) {
		conf = corosync_conf_set(conf, WAIT_FOR_ALL, NULL);
		conf = corosync_conf_set(conf, EXPECTED_VOTES, NULL);
	}
	return timeouts_remove_qdevice(conf);
}

char *quorum_prefer_active_site(char *conf)
{
	auto_free char *without = corosync_conf_cut(strdup(conf), HEURISTICS);

	if (!corosync_conf_has_qdevice(conf) || strcmp(without, conf) != 0)
		return conf;
	conf = corosync_conf_set(conf, HEURISTICS ".mode", "sync");
	return corosync_conf_set(
		conf, HEURISTICS ".exec_relevo", RELEVO_SBIN "/relevo-tiebreak --is-active");
}
