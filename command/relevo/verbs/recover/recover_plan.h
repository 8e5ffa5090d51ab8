/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The steps that resolve a split brain, and the records by which an interrupted run is resumed. */
#ifndef RELEVO_RECOVER_PLAN_H
#define RELEVO_RECOVER_PLAN_H

#include "cli/message.h"
#include "cluster/cluster_state.h"
#include "remote/plan.h"
#include "storage/remaining_replica.h"
#include "verbs/recover/recover_scope.h"
#include "verbs/recover/recover_sides.h"

/* How far an interrupted recovery has come. */
enum recovery_stage {
	RECOVERY_DISCARDING, /* the choice of the host is final */
	RECOVERY_RESYNCING,  /* DRBD has fixed the direction, and nothing is left to discard */
	RECOVERY_ABANDONED,  /* a choice that is no longer final, but may have taken effect in part
			      */
};

struct recovery {
	struct scope scope;
	struct side sides[2];
	const struct side *kept, *discarded;
	const struct replica_proof *proof;
	struct plan plan;
};

/* The host that is kept, if the service has a record of this stage; otherwise NULL. */
const char *recovery_read_record(const struct scope *scope, int user, enum recovery_stage stage);

/* The same for the first user that has such a record. */
const char *recovery_find_record(const struct scope *scope, enum recovery_stage stage);

/* True if a recovery still bans this user from a host other than `kept`, or never had to. */
bool recovery_has_ban(const struct scope *scope, int user, const char *kept);

/* The host of a stored choice that no longer counts, because its ban was deleted; or NULL. */
const char *recovery_find_abandoned(const struct scope *scope);

/* Refuses replicas that cannot be kept, and adds the steps that check and read them. */
enum exit_code recovery_prove_kept(struct recovery *recovery);

/* Adds the steps up to the reconnection. */
void recovery_plan_discard(struct recovery *recovery);

/* Adds the remaining steps, which change no data. */
void recovery_plan_resync(struct recovery *recovery);

/* Adds the step that is left if the split brain was resolved by hand after an interruption. */
void recovery_plan_cleanup(struct recovery *recovery);

#endif
