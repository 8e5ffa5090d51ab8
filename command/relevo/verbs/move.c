// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * move: has a service run on another node from now on, or all at their homes. What draws it there
 * is a lease as a drill's, so no constraint stays behind that would move it again after a failure.
 */
#include <errno.h>
#include <libxml/tree.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/log.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/constraints.h"
#include "cli/message.h"
#include "cli/prompt.h"
#include "cli/subcommand.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "cluster/cluster_tools.h"
#include "cluster/drain_state.h"
#include "cluster/history.h"
#include "cluster/replica_state.h"
#include "cluster/scheduler.h"
#include "ocf/param.h"
#include "relocate/relocate.h"
#include "relocate/relocation_record.h"
#include "relocate/service_moves.h"
#include "relocate/timed_constraints.h"
#include "verbs/subcommands.h"

#define LOOK_MS 2000

/* So much more stickiness than its home draws is advised. */
#define STICKY 100

static struct {
	bool home, yes;
	long limit;
} options;

static const struct param rows[] = {
	{
		.name = "home",
		.flag = &options.home,
		.fallback = "false",
		.summary =
			"Move the service, or all services, to the node that their location constraints prefer.",
	},
	{
		.name = "yes",
		.letter = 'y',
		.flag = &options.yes,
		.fallback = "false",
		.summary = "Begin without a question.",
	},
	{
		.name = "limit",
		.ms = &options.limit,
		.max = 86400000,
		.fallback = "10m",
		.summary =
			"How long the services may take to move, and the cluster to get ready for it while no mirror is being synchronised.",
	},
	{ .more = common_options },
};

struct move {
	const char *name, *node; /* as they were typed, or NULL */
	struct cluster_query look;
	int *goal; /* for each service of the picture its node; -1: it stays */
	int count; /* of those that go */

	struct relocation_record record; /* its services are aimed at their goals */
	struct relocation run;
	struct service_moves during; /* what the cluster will do to each */
	char *plan;                  /* ... in words */
};

static bool is_movable(const struct cluster_service *service)
{
	return service->promotable || (!service->clone && !xml_named(service->resource, "bundle"));
}

/* A node that is joining is worth waiting for. */
static bool may_serve(const struct cluster_state *picture, int node)
{
	return picture->node[node].state == NODE_ONLINE ||
	       picture->node[node].state == NODE_JOINING;
}

/* The node that was named, or the service's home; -1: there is none. */
static int find_goal(const struct move *move, const struct cluster_service *service)
{
	const char *name = move->node ? move->node : service->home;

	return name ? cluster_node_number(&move->look.picture, name) : -1;
}

static enum exit_code refuse_node(const struct move *move)
{
	const struct cluster_state *picture = &move->look.picture;
	char hint[NAME_LIST_MAX] = "";

	for (int i = 0; i < picture->nodes; i++)
		name_list_add(hint, "there are ", picture->node[i].name);
	return cli_error(0, hint, "'%s' is no node", move->node);
}

/* The service, or a mirror below it, if that may not run on the node; else NULL. */
static const char *find_banned(
	const struct cluster_state *picture, const struct cluster_service *service, int node)
{
	const char *name = picture->node[node].name;

	for (int i = 0; i < service->mirrors; i++) {
		const struct cluster_service *own =
			&picture->service[picture->mirror[service->mirror[i]].service];

		if (constraints_forbid(own->resource, name))
			return own->name;
	}
	return constraints_forbid(service->resource, name) ? service->name : NULL;
}

static enum exit_code choose_named(struct move *move, int number)
{
	const struct cluster_state *picture = &move->look.picture;
	const struct cluster_service *service = &picture->service[number];
	int goal = find_goal(move, service);

	if (!is_movable(service))
		return cli_error(0, "relevo drain NODE empties one",
			"'%s' runs on several nodes at once", service->name);
	if (goal < 0)
		return move->node
			       ? refuse_node(move)
			       : cli_error(0, "name a node in place of --home",
					 "'%s' has no home: no location constraint prefers one node",
					 service->name);
	if (!service->on || service->lost)
		return cli_error(0, "relevo status says why", "'%s' does not run", service->name);
	if (service->on >> goal & 1)
		return EXIT_OK;
	if (!service->managed)
		return cli_error(0, "end the maintenance first",
			"'%s' is not managed by the cluster", service->name);
	if (find_banned(picture, service, goal))
		return cli_error(0, "crm_resource --constraints --resource NAME lists why",
			"'%s' may not run on '%s'", find_banned(picture, service, goal),
			picture->node[goal].name);
	if (!may_serve(picture, goal))
		return cli_error(0, NULL, "not now: '%s' is not online (%s)",
			picture->node[goal].name, node_state_name(picture->node[goal].state));
	move->goal[number] = goal;
	move->count++;
	return EXIT_OK;
}

static enum exit_code choose_one(struct move *move)
{
	const struct cluster_state *picture = &move->look.picture;
	char hint[NAME_LIST_MAX] = "";

	for (int i = 0; i < picture->services; i++) {
		if (cib_has(picture->service[i].resource, move->name))
			return choose_named(move, i);
		if (is_movable(&picture->service[i]))
			name_list_add(hint, "there are ", picture->service[i].name);
	}
	return cli_error(0, *hint ? hint : NULL, "'%s' is no service", move->name);
}

static void choose_all(struct move *move)
{
	const struct cluster_state *picture = &move->look.picture;

	for (int i = 0; i < picture->services; i++) {
		int goal = service_failback_node(picture, &picture->service[i]);

		if (goal >= 0 && may_serve(picture, goal)) {
			move->goal[i] = goal;
			move->count++;
		}
	}
}

/* Names those that cannot go home. Their number. */
static int tell_left_out(const struct move *move)
{
	const struct cluster_state *picture = &move->look.picture;
	int count = 0;

	for (int i = 0; i < picture->services && !move->name; i++) {
		const struct cluster_service *service = &picture->service[i];
		int home = service_failback_node(picture, service);

		if (service->home && service->wanted && !service->away &&
			(!service->on || service->lost))
			cli_error(0, "relevo status says why", "'%s' does not run", service->name);
		else if (home >= 0 && move->goal[i] < 0)
			cli_error(0, "type this again when it is",
				"'%s' stays: its home '%s' is not online, but %s", service->name,
				service->home, node_state_name(picture->node[home].state));
		else
			continue;
		count++;
	}
	return count;
}

/* What others have asked of the cluster comes first. */
static enum exit_code guard(const struct cluster_state *picture)
{
	const xmlNode *drained = drain_next_constraint(picture->cib->doc, NULL);
	long left = (long)(timed_constraints_expiry(picture->cib->doc) - time(NULL));

	if (!picture->quorate)
		return cli_error(0, NULL, "not now: the cluster has no quorum");
	if (drained)
		return cli_error(0, "relevo drain NODE --end brings its services back",
			"not now: '%s' is drained", xml_get(drained, "node"));
	if (left > 0)
		return cli_error(0, NULL, RELOCATE_BUSY, left);
	return EXIT_OK;
}

/* Looks at the cluster anew, and finds what has to go where. */
static enum exit_code choose(struct move *move)
{
	struct deadline deadline = deadline_in(cli_options.timeout);
	const struct cluster_state *picture = &move->look.picture;
	enum exit_code code = EXIT_OK;
	char why[REASON_MAX];
	int r;

	cluster_query_free(&move->look);
	r = cluster_query_run(&move->look, &deadline, why);
	if (r < 0)
		return cli_error(0, cluster_hint(r), "%s", why);
	free(move->goal);
	move->goal = malloc(((size_t)picture->services + 1) * sizeof(*move->goal));
	if (!move->goal)
		return cli_error(ENOMEM, NULL, "cannot look at the cluster");
	for (int i = 0; i < picture->services; i++)
		move->goal[i] = -1;
	move->count = 0;
	if (move->name)
		code = choose_one(move);
	else
		choose_all(move);
	return code == EXIT_OK && move->count ? guard(picture) : code;
}

/* Of several the last one here counts. */
enum lack { LACK_NONE, LACK_FAULT, LACK_RESYNC, LACK_SPLIT };

/* Says what a mirror of the service lacks on the node. */
static enum lack find_lack(const struct cluster_state *picture,
	const struct cluster_service *service, int node, char words[REASON_MAX])
{
	if (picture->node[node].state != NODE_ONLINE) {
		snprintf(words, REASON_MAX, "%.60s is joining the cluster",
			picture->node[node].name);
		return LACK_FAULT;
	}
	for (int i = 0; i < service->mirrors; i++) {
		int mirror = service->mirror[i], only = last_good_replica(picture, mirror);
		const char *resync = replica_resync_progress(picture, mirror);
		struct replica_state replica = replica_state(picture, mirror, node);

		if (resync)
			snprintf(replica.problem, sizeof(replica.problem), "is %.*s synchronised",
				(int)strcspn(resync, " "), resync);
		else if (!replica.blocks_failover && only >= 0 && only != node)
			snprintf(replica.problem, sizeof(replica.problem), "is not up to date");
		else if (!replica.blocks_failover)
			continue;
		snprintf(words, REASON_MAX, "mirror %.60s on %.60s %.200s",
			picture->mirror[mirror].resource, picture->node[node].name,
			replica.problem);
		if (resync)
			return LACK_RESYNC;
		return replica.is_split_brain ? LACK_SPLIT : LACK_FAULT;
	}
	return LACK_NONE;
}

/* What keeps the services from moving now. */
static enum lack find_delay(const struct move *move, char words[REASON_MAX])
{
	const struct cluster_state *picture = &move->look.picture;
	enum lack found = LACK_NONE;

	for (int i = 0; i < picture->services; i++) {
		char own[REASON_MAX];
		enum lack lack = move->goal[i] < 0 ? LACK_NONE
						   : find_lack(picture, &picture->service[i],
							     move->goal[i], own);

		if (lack > found) {
			found = lack;
			memcpy(words, own, sizeof(own));
		}
	}
	if (found || scheduler_is_idle(move->record.services.document))
		return found;
	snprintf(words, REASON_MAX, "the cluster is at work");
	return LACK_FAULT;
}

/* Asks the scheduler, and notes in `ret` where all is and what it would do. For
 * service_moves_free(). */
static int foresee(xmlDoc *cib, struct service_moves *ret, char why[REASON_MAX])
{
	struct deadline deadline = deadline_in(cli_options.timeout);
	xmlDoc *view = NULL;
	int r = scheduler_ask(cib, NULL, &deadline, &view, why);

	if (r < 0)
		return r;
	service_moves_free(ret);
	service_moves_begin(view, ret);
	service_moves_predict(ret, view);
	return 0;
}

/*
 * Until the services can move, or none has to. A resync may take hours, all else has --limit.
 * Nothing has changed meanwhile, so any signal may end this.
 */
static enum exit_code await(struct move *move)
{
	char words[REASON_MAX], said[REASON_MAX] = "";
	long long end = deadline_now() + options.limit;
	enum exit_code code;

	/* What is restarting now may be away from home afterwards. */
	while ((code = choose(move)) == EXIT_OK && (move->count || !move->name)) {
		int r = foresee(NULL, &move->record.services, words);
		enum lack lack = r < 0 ? LACK_FAULT : find_delay(move, words);

		if (!lack)
			break;
		if (lack == LACK_RESYNC)
			end = deadline_now() + options.limit;
		if (lack == LACK_SPLIT || deadline_now() > end)
			return cli_error(
				0, "relevo status says more", "nothing was moved: %s", words);
		if (!*said)
			cli_print_line(stdout,
				"Services move once the cluster is at rest, and their mirrors "
				"have caught up. Until then Ctrl-C changes nothing.");
		if (strcmp(words, said) != 0)
			cli_print_line(stdout, "Waiting: %s", words);
		memcpy(said, words, sizeof(said));
		poll(NULL, 0, LOOK_MS);
	}
	return code;
}

/* The node that a service of the scheduler's view has to go to, or NULL. */
static const char *goal_of(const struct move *move, const struct service_move *service)
{
	const struct cluster_state *picture = &move->look.picture;

	for (int i = 0; i < picture->services && service->kind != MOVE_CLONE; i++)
		if (move->goal[i] >= 0 && strcmp(picture->service[i].name, service->top) == 0)
			return picture->node[move->goal[i]].name;
	return NULL;
}

/* For the lease, which leads each service that has a change to its `home`. */
static void aim(const struct move *move, struct service_moves *services)
{
	for (int i = 0; i < services->count; i++) {
		struct service_move *service = &services->each[i];
		const char *goal = *service->home ? goal_of(move, service) : NULL;

		service->change = goal ? MOVE_RESTART : MOVE_NONE;
		if (goal)
			snprintf(service->home, sizeof(service->home), "%s", goal);
	}
}

static bool misses(const struct service_move *service, const char *goal)
{
	return *service->home && strcmp(service->home, goal) != 0;
}

/*
 * Why a service would not get to its goal, or not stay there. What draws it away is its home, or
 * pacemaker's wish to spread all over the nodes.
 */
static enum exit_code refuse_goal(
	const struct move *move, const struct service_move *service, const char *goal)
{
	const xmlNode *primitive = cib_find_primitive(move->look.picture.cib, service->id);
	long score = primitive ? constraints_home_score(primitive) : 0;
	char hint[REASON_MAX];

	if (score + STICKY >= CIB_INFINITY && strcmp(constraints_home(primitive), goal) != 0)
		return cli_error(0, "give its location constraint a lower score",
			"'%s' cannot stay on '%s': nothing outweighs its wish for '%s'",
			service->top, goal, constraints_home(primitive));
	if (misses(service, goal))
		return cli_error(0,
			"crm_resource --clear --resource NAME ends an earlier move; "
			"crm_simulate --live-check --show-scores has other reasons",
			"the cluster would not take '%s' to '%s'", service->top, goal);
	snprintf(hint, sizeof(hint),
		"this holds it: crm_resource --resource %s --meta --set-parameter resource-stickiness --parameter-value %ld",
		service->top, score + STICKY);
	return cli_error(0, hint,
		"'%s' would leave '%s' again at once: its resource-stickiness is too low",
		service->top, goal);
}

/* `after` is the cluster when the lease has done its work, and is gone. */
static enum exit_code check_outcome(const struct move *move, const struct service_moves *after)
{
	for (int i = 0; i < after->count; i++) {
		const struct service_move *service = &after->each[i];
		const char *goal = goal_of(move, service);

		if (goal && (misses(service, goal) || service->change != MOVE_NONE))
			return refuse_goal(move, service, goal);
	}
	return EXIT_OK;
}

/* A live migration needs both halves of each mirror, and a guest that is well. */
static void describe_doubt(
	const struct cluster_state *picture, const struct service_move *live, FILE *to)
{
	int node = cluster_node_number(picture, live->home);
	char words[REASON_MAX] = "it is degraded";

	for (int i = 0; i < picture->services && node >= 0; i++) {
		const struct cluster_service *service = &picture->service[i];

		if (strcmp(service->name, live->top) == 0 &&
			(find_lack(picture, service, node, words) || service->degraded))
			cli_print_line(to, "    or it stops and starts, as %s", words);
	}
}

static void describe(const struct move *move, const struct service_moves *services, FILE *to)
{
	for (int i = 0; i < services->count; i++) {
		const struct service_move *service = &services->each[i];

		if (service->change == MOVE_STOP)
			cli_print_line(to, "  %s stops on %s", service->id, service->home);
		else if (service->change != MOVE_PARTLY)
			move_describe(service, to);
		if (service->change == MOVE_LIVE)
			describe_doubt(&move->look.picture, service, to);
	}
}

/* Finds out what the cluster would do for the lease, and after it. */
static enum exit_code make_plan(struct move *move)
{
	struct deadline deadline = deadline_in(cli_options.timeout);
	xmlDoc *cib = xmlCopyDoc(move->look.picture.cib->doc, 1), *done = NULL;
	struct service_moves after = { 0 };
	char why[REASON_MAX] = "no memory";
	size_t size;
	FILE *to = open_memstream(&move->plan, &size);
	enum exit_code code;

	aim(move, &move->record.services);
	relocate_set_failback_times(&move->run);
	timed_constraints_strip(cib);
	timed_constraints_add(&move->run.lease, &move->record.services, cib);
	if (to && scheduler_final_cib(cib, &deadline, &done, why) == 0)
		timed_constraints_strip(done);
	if (!done || foresee(cib, &move->during, why) < 0 || foresee(done, &after, why) < 0)
		code = cli_error(0, NULL, "cannot foresee what would happen: %s", why);
	else
		code = check_outcome(move, &after);
	if (code == EXIT_OK) {
		describe(move, &move->during, to);
		describe(move, &after, to);
	}
	if (to)
		fclose(to);
	service_moves_free(&after);
	xmlFreeDoc(done);
	xmlFreeDoc(cib);
	return code;
}

/* An answer may come hours after its question: it counts if the plan is still the same then. */
static enum exit_code agree(struct move *move)
{
	enum exit_code code;

	while ((code = await(move)) == EXIT_OK && move->count) {
		auto_free char *agreed = move->plan;

		move->plan = NULL;
		code = make_plan(move);
		if (code != EXIT_OK || (agreed && strcmp(agreed, move->plan) == 0))
			break;
		printf("%s:\n%s", agreed ? "The cluster has changed meanwhile. Now" : "move",
			move->plan);
		fflush(stdout);
		code = cli_confirm(options.yes, NULL, stdout);
		if (code != EXIT_OK || options.yes)
			break;
	}
	return code;
}

/* Pacemaker stops and starts what it could not move live, and calls that no failure of the move. */
static enum exit_code tell_arrivals(const struct move *move)
{
	struct deadline deadline = deadline_in(cli_options.timeout);
	const struct cluster_state *picture = &move->look.picture;
	enum exit_code code = EXIT_OK;
	char why[REASON_MAX];
	xmlDoc *cib = NULL;

	for (int i = 0; i < picture->services; i++)
		if (move->goal[i] >= 0)
			cli_print_line(stdout, "%s runs on %s.", picture->service[i].name,
				picture->node[move->goal[i]].name);
	if (cluster_read(CLUSTER_CIB, &deadline, &cib, why) < 0)
		return cli_error(0, NULL, "cannot see how it went: %s", why), EXIT_PROBLEM;
	for (int i = 0; i < move->during.count; i++) {
		const struct service_move *one = &move->during.each[i];

		if (one->change != MOVE_LIVE ||
			history_came_live(xmlDocGetRootElement(cib), one->to, one->id))
			continue;
		cli_error(0, "relevo status says why",
			"'%s' could not move live: it was stopped, and started anew", one->id);
		code = EXIT_PROBLEM;
	}
	xmlFreeDoc(cib);
	return code;
}

static enum exit_code carry_out(struct move *move)
{
	enum exit_code code = agree(move);
	int left_out = code == EXIT_OK ? tell_left_out(move) : 0;

	if (code != EXIT_OK)
		return code;
	move->run.cib = move->look.picture.cib->doc;
	if (move->count)
		code = relocate_move(&move->run) ? tell_arrivals(move) : EXIT_PROBLEM;
	else if (move->name)
		cli_print_line(stdout, "%s is there already.", move->name);
	else if (!left_out)
		cli_print_line(stdout, "Nothing is away from its home.");
	return left_out ? EXIT_PROBLEM : code;
}

static enum exit_code run_move(char *const operands[], const struct deadline *deadline)
{
	static struct move move;
	enum exit_code code;

	(void)deadline;
	move.name = operands[0];
	move.node = operands[0] ? operands[1] : NULL;
	if (options.home == (move.node != NULL))
		return cli_error(0, "relevo move SERVICE NODE, or relevo move [SERVICE] --home",
			"%s", options.home ? "a node, or --home?" : "move what, and where?");
	if (cluster_from_file())
		return cli_error(0, "unset CIB_file CIB_shadow",
			"a move needs the running cluster, and pacemaker's tools are set to a file");
	if (options.limit < RELOCATE_LIMIT_MIN)
		return cli_error(0, NULL, "--limit is %d s at least", RELOCATE_LIMIT_MIN / 1000);
	move.run = (struct relocation){
		.record = &move.record,
		.limit = options.limit,
		.patience = cli_options.timeout,
		.says = stdout,
	};
	code = carry_out(&move);
	service_moves_free(&move.record.services);
	service_moves_free(&move.during);
	cluster_query_free(&move.look);
	free(move.goal);
	free(move.plan);
	return code;
}

const struct subcommand move_subcommand = {
	.name = "move",
	.operands = "[SERVICE [NODE]]",
	.least = 0,
	.most = 2,
	.summary = "Move a guest or an address to another node, or all back home",
	.text = "move SERVICE NODE moves one. move --home moves each service to its home, the node that its location constraints prefer, as after a failover. "
		"It waits until the mirrors are good there, says what moves live and what stops and starts, and asks. "
		"It leaves no constraint behind, and refuses a move that the cluster would take back.",
	.options = rows,
	.run = run_move,
};
