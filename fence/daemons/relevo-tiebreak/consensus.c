// SPDX-License-Identifier: GPL-2.0-or-later
/* consensus: Corosync applies a new value of the cmap key when it next gathers a membership. */
#include "consensus.h"

#include <corosync/cmap.h>
#include <poll.h>
#include <stdlib.h>
#include <syslog.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/log.h"
#include "cib/corosync_conf.h"
#include "host_rank.h"
#include "quorum_watch.h"

#define CONSENSUS_KEY "totem.consensus"

#define RANK_MS 5000 /* between two looks at the VMs and DRBD */

/*
 * A new Corosync gathers a membership as soon as a link is up, after a few of knet's pings. If it
 * still has the configured timeout then, it interrupts the other nodes a second time.
 */
#define AWAIT_START_MS 50

/* From the file, because the running value may be one that this daemon has set. */
static uint32_t read_configured_ms(uint32_t token_ms)
{
	auto_free char *conf = corosync_conf_load();
	long ms = corosync_conf_number(conf ? conf : "", CONSENSUS_KEY, 0);

	return ms > 0 ? (uint32_t)ms : token_ms * 12 / 10;
}

static cs_error_t adjust_consensus(cmap_handle_t cmap, bool quorate, enum host_rank rank)
{
	static const char *const reasons[] = {
		[RANK_ACTIVE] = "as configured",
		[RANK_STANDBY] = "while this host is on standby",
		[RANK_EMPTY] = "while this host has no VM and no data that a VM could use",
	};
	uint32_t third_node, token = 0, current = 0, wanted;
	cs_error_t error = cmap_get_uint32(cmap, "nodelist.node.2.nodeid", &third_node);

	if (error == CS_ERR_NOT_EXIST) /* a reload that removes the third node resets the timeout */
		return CS_OK;
	if (error == CS_OK)
		error = cmap_get_uint32(cmap, "runtime.config.totem.token", &token);
	if (error == CS_OK)
		error = cmap_get_uint32(cmap, "runtime.config." CONSENSUS_KEY, &current);
	if (error != CS_OK)
		return error;
	wanted = host_consensus_ms(read_configured_ms(token), quorate, rank);
	if (wanted == current)
		return CS_OK;
	error = cmap_set_uint32(cmap, CONSENSUS_KEY, wanted);
	if (error == CS_OK)
		log_line(LOG_INFO, "the consensus timeout is %u ms %s", wanted,
			quorate ? reasons[rank] : "while this host has no quorum");
	return error;
}

/* The value is checked at each look as well, because a reload resets it. */
static void follow_quorum(struct quorum_watch *watch, cmap_handle_t cmap, bool (*should_stop)(void))
{
	struct deadline next_look = deadline_in(0);
	enum host_rank rank = RANK_EMPTY;

	while (!should_stop()) {
		cs_error_t error = adjust_consensus(cmap, watch->quorate, rank);

		if (error != CS_OK && error != CS_ERR_TRY_AGAIN)
			return;
		if (!quorum_watch_wait(watch, error == CS_OK ? deadline_left(&next_look) : 100))
			return;
		if (deadline_left(&next_look) <= 0) {
			struct rank_facts facts = rank_facts_read();

			rank = host_rank(&facts);
			next_look = deadline_in(RANK_MS);
		}
	}
	adjust_consensus(cmap, true, RANK_ACTIVE);
}

void consensus_follow(bool (*should_stop)(void))
{
	struct quorum_watch watch;
	cmap_handle_t cmap;

	while (!quorum_watch_open(&watch)) {
		quorum_watch_close(&watch);
		if (should_stop())
			return;
		poll(NULL, 0, AWAIT_START_MS);
	}
	if (cmap_initialize(&cmap) == CS_OK) {
		follow_quorum(&watch, cmap, should_stop);
		cmap_finalize(cmap);
	}
	quorum_watch_close(&watch);
}
