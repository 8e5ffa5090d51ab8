// SPDX-License-Identifier: GPL-2.0-or-later
/* watchdog_state: reads the state of watchdog fencing from the CIB. */
#include "cluster/fencing/watchdog_state.h"

#include "base/value.h"
#include "cib/corosync_conf.h"
#include "cib/fence_devices.h"
#include "cib/fence_levels.h"
#include "cli/common.h"
#include "cluster/fencing/cluster_timeouts.h"
#include "fencing/sbd_config.h"

long watchdog_pending(const xmlNode *cib)
{
	long seconds;

	if (value_integer(cib_property(cib, "relevo-watchdog-pending"), &seconds) < 0 ||
		seconds < 0)
		return -1;
	return seconds;
}

long watchdog_kept_timeout(const xmlNode *cib)
{
	long seconds = watchdog_pending(cib);

	if (seconds <= 0 && fence_watchdog_wait(cib) != 0)
		seconds = sbd_config_watchdog();
	return seconds > WATCHDOG_LEAST_S ? seconds : WATCHDOG_LEAST_S;
}

enum network watchdog_kept_network(const xmlNode *cib)
{
	return strcmp(cib_property(cib, NETWORK_PROPERTY), "lan") == 0 ? NETWORK_UNCHANGED
								       : NETWORK_WAN;
}

bool watchdog_needs_tiebreak(const xmlNode *cib, const char *conf)
{
	return conf && corosync_conf_count(conf) > 2 && fence_is_diskless(cib);
}

long watchdog_find_short_wait(const xmlNode *cib, const struct cluster_timeouts *right)
{
	long wait_s = fence_watchdog_wait(cib);

	if (wait_s < 0) /* Pacemaker derives it */
		wait_s = 2 * right->watchdog_s;
	return wait_s < right->wait_s ? wait_s : 0;
}

enum exit_code watchdog_check_maintenance(const xmlNode *cib)
{
	if (!cib_is_true(cib_property(cib, "maintenance-mode")) || watchdog_pending(cib) >= 0)
		return EXIT_OK;
	return cli_error(0, "end it first: crm_attribute --name maintenance-mode --delete",
		"nothing was done: the cluster is in maintenance mode, and a change of watchdog fencing would end it");
}
