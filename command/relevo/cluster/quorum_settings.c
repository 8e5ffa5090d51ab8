// SPDX-License-Identifier: GPL-2.0-or-later
/* quorum_settings: the keys are those of votequorum(5) and corosync-qdevice(8). */
#include "cluster/quorum_settings.h"

#include <string.h>

#include "cluster/corosync_conf.h"

#define ALGORITHM      "quorum.device.net.algorithm"
#define DEVICE_VOTES   "quorum.device.votes"
#define HEURISTICS     "quorum.device.heuristics"
#define WAIT_FOR_ALL   "quorum.wait_for_all"
#define EXPECTED_VOTES "quorum.expected_votes"

static bool has_algorithm(const char *conf, const char *name)
{
	char value[256];

	return strcmp(corosync_conf_get(conf, ALGORITHM, value) ? value : "ffsplit", name) == 0;
}

bool watchdog_suits_quorum(const char *conf)
{
	return corosync_conf_count(conf) != 2 || corosync_conf_has_qdevice(conf);
}

bool quorum_is_qnetd_pair(const char *conf)
{
	return corosync_conf_count(conf) == 2 && corosync_conf_has_qdevice(conf) &&
	       (has_algorithm(conf, "ffsplit") || has_algorithm(conf, "lms"));
}

/* If only the device's votes are given, one node and the quorum device count as all. */
bool quorum_waits_for_all(const char *conf)
{
	if (!corosync_conf_number(conf, WAIT_FOR_ALL, 0))
		return false;
	return corosync_conf_number(conf, EXPECTED_VOTES, 0) == 3 ||
	       (quorum_is_qnetd_pair(conf) && !corosync_conf_number(conf, DEVICE_VOTES, 0));
}

bool quorum_keeps_last_node(const char *conf)
{
	return quorum_is_qnetd_pair(conf) && has_algorithm(conf, "lms") &&
	       quorum_waits_for_all(conf);
}

bool quorum_needs_quorumd(const char *conf)
{
	return quorum_is_qnetd_pair(conf) && has_algorithm(conf, "ffsplit") &&
	       corosync_conf_number(conf, WAIT_FOR_ALL, 0) &&
	       corosync_conf_number(conf, EXPECTED_VOTES, 0) == 3;
}

/*
 * With lms and wait_for_all, a quorate node keeps the device's vote when it loses qnetd, but only
 * until its membership changes (qdevice-net-algo-lms.c). So a host that is cut off loses quorum.
 */
char *watchdog_add_to_corosync(char *conf, const struct cluster_timeouts *timeouts)
{
	if (quorum_is_qnetd_pair(conf) && !quorum_keeps_last_node(conf)) {
		conf = corosync_conf_set(conf, ALGORITHM, "lms");
		conf = corosync_conf_set_number(conf, DEVICE_VOTES, 1);
		conf = corosync_conf_set_number(conf, EXPECTED_VOTES, 3);
		conf = corosync_conf_set_number(conf, WAIT_FOR_ALL, 1);
	}
	return timeouts_write_qdevice(conf, timeouts);
}

char *quorum_restore_ffsplit(char *conf)
{
	conf = corosync_conf_set(conf, WAIT_FOR_ALL, NULL);
	conf = corosync_conf_set(conf, EXPECTED_VOTES, NULL);
	if (!has_algorithm(conf, "lms"))
		return conf;
	conf = corosync_conf_set_number(conf, DEVICE_VOTES, 1);
	return corosync_conf_set(conf, ALGORITHM, "ffsplit");
}

char *watchdog_remove_from_corosync(char *conf)
{
	if (quorum_is_qnetd_pair(conf) && corosync_conf_number(conf, WAIT_FOR_ALL, 0))
		conf = quorum_restore_ffsplit(conf);
	return timeouts_remove_qdevice(conf);
}

char *quorum_prefer_active_site(char *conf)
{
	char mode[256];

	if (!corosync_conf_has_qdevice(conf) || corosync_conf_get(conf, HEURISTICS ".mode", mode))
		return conf;
	conf = corosync_conf_cut(conf, HEURISTICS); /* its commands were switched off */
	conf = corosync_conf_set(conf, HEURISTICS ".mode", "sync");
	return corosync_conf_set(
		conf, HEURISTICS ".exec_relevo", RELEVO_SBIN "/relevo-tiebreak --is-active");
}
