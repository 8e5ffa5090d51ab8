// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * health_round: on a healthy host a round runs one of Pacemaker's tools and writes nothing to the
 * cluster. The CIB is read only while a fault concerns a resource.
 */
#include "verbs/health/health_round.h"

#include <syslog.h>

#include "base/json.h"
#include "base/state.h"
#include "cib/pacemaker.h"
#include "cli/common.h"
#include "cluster/host_health/host_fitness.h"
#include "cluster/session.h"
#include "guest/health_marks.h"
#include "health/host_network.h"
#include "health/peer_detour.h"
#include "verbs/health/fault_history.h"
#include "verbs/health/health_decision.h"
#include "verbs/health/health_inventory.h"
#include "verbs/health/health_steering.h"
#include "verbs/health/health_storage.h"

#define HEALTH_STATE "health"

#define JOB_PATIENCE_MS    30000 /* for a new result, after the last one has expired */
#define READS_PERIOD_MS    9000
#define DECISION_PERIOD_MS 29000 /* if no service waits to leave */
#define ATTRIBUTE_MS       5000
#define MEMORY_LIFETIME_MS 120000 /* a fault may have ended unseen during a longer break */

/* What the last round has left for this one. */
struct memory {
	struct fault_history history;
	struct words clocks;
	long long decided; /* when the last decision was carried out; 0: decide again */
	long long minute;  /* of the last heartbeat */
};

struct round {
	const char *self;
	struct memory memory;
	struct inventory inventory;
	struct job_result reads;

	/* From the node attributes. */
	const char *published; /* this host's */
	struct words questions, cut_hosts;
};

static void load_memory(struct round *round)
{
	const json_t *state = health_state_load(HEALTH_STATE);

	if (deadline_now() - json_whole_number(state, "time") > MEMORY_LIFETIME_MS)
		state = NULL;
	round->memory = (struct memory){
		.history.current = host_faults_parse(json_object_get(state, "current")),
		.history.ended = host_faults_parse(json_object_get(state, "ended")),
		.clocks = *words_split(json_member(state, "clocks")),
		.decided = json_whole_number(state, "decided"),
		.minute = json_whole_number(state, "minute"),
	};
	round->self = *json_member(state, "self") ? json_member(state, "self") : NULL;
}

static void save_memory(const struct round *round)
{
	const struct memory *memory = &round->memory;
	json_auto_t *state = json_pack("{sIsososososIsI}", "time", (json_int_t)deadline_now(),
		"self", json_text(round->self), "current",
		host_faults_format(&memory->history.current), "ended",
		host_faults_format(&memory->history.ended), "clocks",
		json_text(words_join(&memory->clocks, " ")), "decided", (json_int_t)memory->decided,
		"minute", (json_int_t)memory->minute);

	health_state_save(HEALTH_STATE, state);
}

static bool is_cut_off(const struct host_faults *faults)
{
	return host_faults_have(faults, FAULT_UPLINK) || host_faults_have(faults, FAULT_GATEWAY);
}

/* Takes a line of attrd_updater: name="NAME" host="HOST" value="VALUE", without any escapes. */
static void take_report(struct round *round, const char *line)
{
	static const char before_host[] = " host=\"", before_value[] = "\" value=\"";
	const char *host = strstr(line, before_host), *value = strstr(line, before_value);
	struct host_report report;

	if (!host || !value || value < host + strlen(before_host) || !value[strlen(before_value)])
		return;
	host += strlen(before_host);
	host = arena_printf("%.*s", (int)(value - host), host);
	value += strlen(before_value);
	value = arena_printf("%.*s", (int)strlen(value) - 1, value);
	if (host_name_equal(host, round->self)) {
		round->published = value;
		return;
	}
	report = host_report_parse(value);
	if (*report.question)
		words_add(&round->questions, report.question);
	if (is_cut_off(&report.faults))
		words_add(&round->cut_hosts, host);
}

/* An enum pacemaker_end or -errno. */
static int read_reports(struct round *round, char why[REASON_MAX])
{
	static const char *const argv[] = { "attrd_updater", "--query", "--all", "--name",
		HOST_REPORT_ATTRIBUTE, NULL };
	const struct deadline deadline = deadline_in(ATTRIBUTE_MS);
	struct pacemaker_call call = { .argv = argv };
	auto_free char *text = NULL;
	int r = pacemaker_run(&call, &deadline, &text);

	memcpy(why, call.why, REASON_MAX);
	if (r != PACEMAKER_DONE && r != PACEMAKER_NO_SUCH)
		return r;
	if (!round->self)
		round->self = session_self();
	for (char *rest = text, *line; (line = strsep(&rest, "\n"));)
		take_report(round, line);
	return PACEMAKER_DONE;
}

static void add_seen(
	struct host_faults *seen, const struct host_faults *found, long long begun, long long ended)
{
	host_faults_each (fault, found) {
		struct host_fault *copy =
			host_faults_add(seen, fault->code, fault->subject, fault->text);

		*copy = *fault;
		copy->begun = begun;
		copy->observed = fault->code == FAULT_STORAGE_HANGS ? ended : begun;
	}
}

/* The faults of the network, each with the resources that use its interface. */
static struct host_faults check_network(const struct inventory *inventory)
{
	const char *default_interface = host_network_find_default_interface();
	struct words interfaces = { 0 };
	struct host_faults faults = { 0 };

	for (int i = 0; i < inventory->count; i++)
		if (inventory->each[i].kind == DEPENDS_ON_INTERFACE && *inventory->each[i].name)
			words_add_once(&interfaces, inventory->each[i].name);
	host_network_check(&interfaces, &faults);
	for (struct host_fault *fault = faults.each; fault && fault < faults.each + faults.count;
		fault++)
		for (int i = 0; fault->code != FAULT_REDUNDANCY && i < inventory->count; i++) {
			const struct dependency *one = &inventory->each[i];
			const char *name = *one->name ? one->name : default_interface;

			if (one->kind == DEPENDS_ON_INTERFACE && name &&
				strcmp(name, fault->subject) == 0)
				words_add_once(&fault->resources, one->resource);
		}
	return faults;
}

static struct words list_answers(const struct round *round)
{
	const struct words *seen = words_split(json_member(round->reads.data, "answers"));
	struct words answers = { 0 };

	for (int i = 0; i < seen->count; i++)
		if (words_contain(&round->questions, seen->word[i]))
			words_add(&answers, seen->word[i]);
	return answers;
}

static void refresh_jobs(struct round *round)
{
	round->inventory = inventory_load();
	round->reads = job_load(READS_JOB);
	inventory_refresh(&round->inventory, round->self,
		host_faults_have(&round->reads.faults, FAULT_STORAGE_HANGS));
	if (!round->inventory.job.is_valid)
		return;
	if (round->reads.faults.count || list_answers(round).count < round->questions.count ||
		deadline_now() - round->reads.begun >= READS_PERIOD_MS) {
		storage_reads_start(
			&round->inventory, &round->questions, round->reads.faults.count);
		round->reads = job_load(READS_JOB);
	}
}

/* The faults of a result that has expired are unknown, not repaired. */
static void add_expired(
	struct host_faults *seen, const struct job_result *job, const char *what, long long now)
{
	struct host_fault *fault;

	if (!job->is_expired)
		return;
	fault = host_faults_add(
		seen, FAULT_LACK, what, arena_printf("its check of %s does not finish", what));
	fault->begun = now + JOB_PATIENCE_MS;
	fault->observed = now;
}

/* A fault in the state directories needs no second look, which a full /run would prevent. */
static void find_faults(struct round *round)
{
	long long now = deadline_now();
	struct host_faults network = check_network(&round->inventory), local = { 0 }, seen = { 0 };
	const struct job_result *inventory = &round->inventory.job;

	state_directories_check(&local);
	add_seen(&seen, &local, now, now);
	for (int i = 0; i < seen.count; i++)
		seen.each[i].begun -= FAULT_CONFIRMED_MS;
	add_seen(&seen, &network, now, now);
	add_seen(&seen, &round->reads.faults, round->reads.begun, round->reads.ended);
	add_seen(&seen, &inventory->faults, inventory->begun, inventory->ended);
	add_expired(&seen, &round->reads, "the disks", now);
	add_expired(&seen, inventory, "the services' needs", now);
	round->memory.history = fault_history_advance(&round->memory.history, &seen, now);
}

/* A host that has just seen a fault does not know yet whether it is better than another. */
static bool is_in_doubt(const struct round *round)
{
	host_faults_each (fault, &round->memory.history.current)
		if (!fault_is_confirmed(fault) && fault->resources.count)
			return true;
	return !round->inventory.job.is_valid || !round->reads.is_valid;
}

static void excuse_services(const struct fault_history *history)
{
	host_faults_each (fault, &history->current)
		for (int i = 0; i < fault->resources.count; i++)
			if (fault->code != FAULT_LACK)
				health_mark_set(HEALTH_MARK_EXCUSED, fault->resources.word[i]);
}

static bool has_concern(const struct host_faults *faults)
{
	host_faults_each (fault, faults)
		if (fault->resources.count || fault->hits_all)
			return true;
	return false;
}

static bool is_decision_due(const struct round *round, bool has_changed)
{
	const struct memory *memory = &round->memory;

	if (has_changed || !memory->decided)
		return true;
	/* This host's constraints after a fault would cancel those of a peer that has one now. */
	if (round->cut_hosts.count && has_concern(&memory->history.ended))
		return true;
	return deadline_now() - memory->decided >= DECISION_PERIOD_MS &&
	       (round->inventory.has_constraints || has_concern(&memory->history.current) ||
		       has_concern(&memory->history.ended));
}

static struct words list_suffering(const struct host_faults *faults)
{
	struct words names = { 0 };

	host_faults_each (fault, faults)
		for (int i = 0; i < fault->resources.count; i++)
			if (health_mark_is_set(HEALTH_MARK_SUFFERING, fault->resources.word[i]))
				words_add_once(&names, fault->resources.word[i]);
	return names;
}

/* Adds the outcome to the report. If the cluster cannot be read, the report asks nothing. */
static void decide(struct round *round, struct host_report *report)
{
	struct cluster_query query;
	struct situation situation = { .query = &query,
		.self = -1,
		.history = &round->memory.history,
		.reads_begun = round->reads.begun,
		.suffering = list_suffering(&round->memory.history.current),
		.clocks = round->memory.clocks };
	char why[REASON_MAX];

	round->memory.decided = 0;
	if (cluster_query_state(&query, why) == 0)
		situation.self = cluster_node_number(&query.cluster, round->self);
	if (situation.self >= 0) {
		struct decision decision;

		situation.now = deadline_now();
		decision = health_decide(&situation);
		if (health_steer(&query.cluster, situation.self, &decision) && !decision.is_waiting)
			round->memory.decided = situation.now;
		round->memory.clocks = decision.clocks;
		report->question = decision.question;
		report->obstacle = decision.obstacle;
		report->is_evacuating = decision.is_evacuating;
	}
	cluster_query_free(&query);
}

static bool is_current(const struct host_faults *faults, const struct host_fault *wanted)
{
	const struct host_fault *fault = host_faults_get(faults, wanted);

	return fault && !fault->is_over;
}

static void log_changes(const struct host_faults *before, const struct host_faults *after)
{
	host_faults_each (fault, after)
		if (!fault->is_over && !is_current(before, fault))
			log_line(LOG_WARNING, HEALTH_LOG_FAULT "%s", fault->text);
	host_faults_each (fault, before)
		if (!fault->is_over && !is_current(after, fault))
			log_line(LOG_NOTICE, HEALTH_LOG_REPAIRED "%s", fault->text);
}

static enum exit_code publish(const struct round *round, const struct host_report *report)
{
	const char *value = host_report_format(report);
	const char *const argv[] = { "attrd_updater", "--name", HOST_REPORT_ATTRIBUTE, "--update",
		value, NULL };
	const struct deadline deadline = deadline_in(ATTRIBUTE_MS);
	const struct host_report last = host_report_parse(round->published);
	struct pacemaker_call call = { .argv = argv };

	if (round->published && strcmp(round->published, value) == 0)
		return EXIT_OK;
	if (pacemaker_run(&call, &deadline, NULL) != PACEMAKER_DONE) {
		cli_error(0, NULL, "cannot publish this host's health: %s", call.why);
		return EXIT_PROBLEM;
	}
	log_changes(&last.faults, &report->faults);
	return EXIT_OK;
}

static void renew_heartbeat(struct round *round)
{
	long long minute = time(NULL) / 60;
	const char *const argv[] = { "attrd_updater", "--name", HEALTH_HEARTBEAT_ATTRIBUTE,
		"--update", arena_printf("1 %lld", minute), "--private", NULL };
	const struct deadline deadline = deadline_in(ATTRIBUTE_MS);
	struct pacemaker_call call = { .argv = argv };

	if ((minute != round->memory.minute || !round->published) &&
		pacemaker_run(&call, &deadline, NULL) == PACEMAKER_DONE)
		round->memory.minute = minute;
}

/* The faults without their times, to see whether a round has found anything new. */
static const char *summarize(const struct fault_history *history)
{
	const struct host_report report = { .faults = fault_history_report(history) };

	return arena_printf("%d %s", history->current.count, host_report_format(&report));
}

static enum exit_code check_host(struct round *round)
{
	const char *before = summarize(&round->memory.history);
	struct host_report report = { .question = "", .obstacle = "" };

	refresh_jobs(round);
	find_faults(round);
	report.faults = fault_history_report(&round->memory.history);
	if (is_cut_off(&round->memory.history.current))
		words_add(&round->cut_hosts, round->self);
	peer_detours_update(&round->cut_hosts, round->self);
	excuse_services(&round->memory.history);
	if (!is_in_doubt(round))
		report.answers = list_answers(round);
	if (is_decision_due(round, strcmp(before, summarize(&round->memory.history)) != 0))
		decide(round, &report);
	renew_heartbeat(round);
	save_memory(round); /* the report names a full /run */
	return publish(round, &report);
}

enum exit_code health_round_run(void)
{
	const struct deadline at_once = deadline_in(0);
	auto_close int lock = state_lock(HEALTH_STATE, &at_once);
	struct round round = { 0 };
	char why[REASON_MAX];
	int r;

	if (geteuid() != 0)
		return cli_error(0, "run it as root", "only root can check a host");
	if (lock == -ETIMEDOUT)
		return EXIT_OK; /* another round is running */
	log_open("relevo", "");
	load_memory(&round);
	r = read_reports(&round, why);
	if (r == PACEMAKER_DONE)
		return check_host(&round);
	if (r == PACEMAKER_AWAY) {
		peer_detours_clear();
		return EXIT_OK;
	}
	cli_error(0, NULL, "cannot read the hosts' health: %s", why);
	return EXIT_PROBLEM;
}

enum exit_code health_round_clear(void)
{
	if (geteuid() != 0)
		return cli_error(0, "run it as root", "only root can change a host");
	peer_detours_clear();
	health_marks_clear_all();
	health_state_remove(HEALTH_STATE);
	health_state_remove(INVENTORY_JOB);
	health_state_remove(READS_JOB);
	return EXIT_OK;
}
