// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * domain_early_promotion: a detached process asks the scheduler, and starts one child for each VM.
 * Each DRBD resource has a lock. A child holds it from its check that the replica is secondary
 * until the demotion, and a start holds it during its promotion. So no child demotes a replica that
 * a start has promoted. The replica's stop takes the lock too.
 */
#include "domain_early_promotion.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/helper.h"
#include "base/log.h"
#include "base/parallel.h"
#include "base/state.h"
#include "domain_helper.h"
#include "domain_precedence.h"
#include "domain_promotion.h"
#include "domain_start_watch.h"
#include "drbd/failover_marker.h"
#include "drbd/mirror_record.h"
#include "drbd/mirror_tools.h"

#define LOCK FAILOVER_PROMOTION_LOCK /* of the detached process */

#define LOCK_MS      100 /* outlasts a failover_is_promoting() */
#define SCHEDULER_MS 30000
#define AWAIT_MS     30000
#define AWAIT_PAUSE  50
/* Longer than the handler waits, because DRBD would complete a promotion that was given up. */
#define PROMOTION_MS 300000

/* A VM has at least four bytes in the helper's answer. */
#define LISTED_MAX (HELPER_ANSWER_MAX / 4 + 1)

static pid_t begun; /* the detached process, if this start has begun one */

struct locks {
	int count, fds[DOMAIN_MIRRORS_NOTED];
};

static void unlock_replicas(struct locks *locks)
{
	while (locks->count)
		close(locks->fds[--locks->count]);
}

/* 0, or -errno and no lock. */
static int lock_replicas(
	const struct domain_mirrors *mirrors, const struct deadline *deadline, struct locks *ret)
{
	for (ret->count = 0; ret->count < mirrors->count; ret->count++) {
		int fd = failover_lock_replica(mirrors->names[ret->count], deadline);

		if (fd < 0) {
			unlock_replicas(ret);
			return fd;
		}
		ret->fds[ret->count] = fd;
	}
	return 0;
}

static void promote_early(const struct domain_mirrors *mirrors, const char *file)
{
	char guard[DRBD_NAME_MAX + 16];
	struct domain domain = { .guard = guard };
	struct deadline now = deadline_in(0), deadline = deadline_start(PROMOTION_MS);
	struct locks locks;
	int r;

	if (lock_replicas(mirrors, &now, &locks) < 0)
		return;
	snprintf(guard, sizeof(guard), "early-%s", mirrors->names[0]);
	r = domain_promote_and_demote(&domain, mirrors, file, &deadline);
	if (r < 0 && r != -EALREADY)
		log_line(LOG_INFO, "leaves DRBD resource '%s' to the start of its VM: %s",
			mirrors->text, domain.why);
}

/* Promotes the VMs of the helper's list. `ret` gets one DRBD resource of each, and a NULL. */
static void promote_listed(char *list, int preference, char *ret[LISTED_MAX])
{
	char *names, *file, *store;

	while ((names = strsep(&list, "\t")) && (file = strsep(&list, "\t")) &&
		(store = strsep(&list, "\t"))) {
		struct domain_mirrors mirrors = {
			.text = names, .config = "/etc/drbd.conf", .store = *store ? store : NULL
		};

		if (domain_mirrors_parse(&mirrors) || !mirrors.count)
			continue;
		*ret = strdup(mirrors.names[0]);
		ret += *ret != NULL;
		if (fork() == 0) {
			close(preference);
			promote_early(&mirrors, *file ? file : NULL);
			_exit(0);
		}
	}
	*ret = NULL;
	while (wait(NULL) > 0)
		failover_marker_renew();
}

/*
 * In the detached process. Its children inherit LOCK, and outlive it if need be. The helper has
 * confirmed quorum, once for all VMs.
 */
static void promote_all_early(void *node)
{
	static char *resources[LISTED_MAX];
	struct deadline deadline = deadline_in(SCHEDULER_MS);
	int lock = state_lock(LOCK, deadline_within(&deadline, LOCK_MS)), preference;
	char ms[16];
	const char *const fields[] = { node, ms, NULL };
	struct answer starts;

	if (lock < 0)
		return;
	preference = state_lock(FAILOVER_PREFERENCE_LOCK, deadline_within(&deadline, LOCK_MS));
	if (preference < 0)
		return;
	domain_precedence_end();
	snprintf(ms, sizeof(ms), "%d", SCHEDULER_MS);
	if (helper_ask("starts", fields, LOCK, &deadline, &starts) < 0)
		log_line(LOG_WARNING, "promotes no other VM early: %s", starts.text);
	else if (*starts.text)
		promote_listed(starts.text, preference, resources);
	else
		return;
	close(lock);
	/* The start waits for this process, and an alarm would end it. A child has neither. */
	if (fork() == 0)
		domain_watch_starts(resources, node);
}

/* True if nothing is promoting this replica, and its promotion would call the handler. */
static bool is_waiting(const struct mirror_record *record, const void *deadline)
{
	struct mirror mirror = { .resource = record->resource };
	struct deadline now = deadline_in(0);
	auto_close int lock = -1;

	mirror_record_give_minors(record, &mirror);
	if (!record->consumer || mirror_look(&mirror, false, deadline) != 1 ||
		!domain_mirror_is_orphan(&mirror) || mirror.drbd.peer[0].disk != DRBD_DUNKNOWN)
		return false;
	lock = failover_lock_replica(record->resource, &now);
	return lock >= 0;
}

/* The scheduler is not asked without need: with one VM, or if all have started at once. */
static void begin_early_promotions(const struct deadline *deadline)
{
	char *node = getenv("OCF_RESKEY_CRM_meta_on_node");
	struct mirror any = { 0 };

	if (node && !failover_is_promoting() && mirror_read_version(&any) == 0 &&
		!mirror_is_9(&any) && mirror_record_any(is_waiting, deadline))
		begun = detached_run(promote_all_early, node, PROMOTION_MS / 1000);
}

int domain_promote_for_start(struct domain *domain, const struct domain_mirrors *mirrors,
	const char *file, const char *name, const struct deadline *deadline)
{
	struct locks locks;
	long long began;
	int r = lock_replicas(mirrors, deadline, &locks);

	if (r == -ETIMEDOUT)
		return domain_fail(domain, -EAGAIN,
			"the early promotion of DRBD resource '%s' has not ended (see mirror-fence-peer --explain %s)",
			mirrors->names[0], mirrors->names[0]);
	if (r < 0)
		return domain_fail(domain, r, "cannot lock '%s' by a file in " STATE_DIR ": %s",
			mirrors->names[0], strerror(-r));
	began = deadline_now();
	r = domain_mirrors_promote(domain, mirrors, file, name, deadline);
	unlock_replicas(&locks);
	/* Only if the handler was needed: a VM that was promoted early has nothing to add. */
	if (r == 0 && mirrors->count && failover_marker_of(mirrors->names[0]) >= began)
		begin_early_promotions(deadline);
	return r;
}

void domain_await_early_promotions(const struct deadline *deadline)
{
	struct deadline limit = deadline_slice(deadline_within_part(deadline, 4), AWAIT_MS);

	while (begun > 0 && waitpid(begun, NULL, WNOHANG) == 0 && deadline_left(&limit) > 0)
		deadline_pause(&limit, AWAIT_PAUSE);
}
