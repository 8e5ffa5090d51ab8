// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * ledger: for each service when it was last seen running, where, and since when; and its outages by
 * calendar month, as localtime(3) has it. Each node keeps its ledger in a file, JSON with a
 * version, which a release that knows only older ones does not touch.
 */
#include "report/outage_log.h"

#include <errno.h>
#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/state.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/message.h"
#include "cluster/cluster_state.h"
#include "cluster/cluster_tools.h"
#include "cluster/history.h"

#define FOLDER  "/var/lib/relevo"
#define PATH    FOLDER "/metrics.json"
#define ASIDE   PATH ".old"
#define LOCK    PATH ".lock"
#define OLDER   STATE_DIR "/metrics.lock" /* up to 0.14.0, whose processes may still run */
#define BEFORE  STATE_DIR "/metrics.json" /* where relevo 0.12 has it */
#define MOST    (8 << 20)
#define VERSION 1
#define SLEWED  2 /* seconds between two looks that are no step of the clock */

/* 0, -EBADMSG for what is no ledger, -EPROTO for one of a newer release, or another -errno. */
static int load(const char *path, json_t **ret)
{
	size_t size;
	auto_free char *text = file_text(path, MOST, &size);
	json_t *ledger = text ? json_loadb(text, size, 0, NULL) : NULL;
	int r = 0;

	if (!text)
		return errno == EFBIG || errno == EINVAL || errno == EISDIR ? -EBADMSG : -errno;
	if (json_integer_value(json_object_get(ledger, "version")) > VERSION)
		r = -EPROTO;
	else if (!json_is_object(json_object_get(ledger, "services")) ||
		 !json_is_object(json_object_get(ledger, "nodes")))
		r = -EBADMSG;
	if (r == 0)
		*ret = ledger;
	else
		json_decref(ledger);
	return r;
}

/* The ledger to go on with: an empty one, if there is none yet. NULL: the file cannot be read. */
static json_t *load_or_begin(long long now, long long booted)
{
	json_t *ledger = NULL;
	int r = load(PATH, &ledger);

	if (r == 0)
		return ledger;
	if (r == -ENOENT) {
		if (load(BEFORE, &ledger) < 0)
			return json_object();
		outage_log_migrate(ledger, booted, now);
		return ledger;
	}
	if (r != -EBADMSG && r != -EPROTO) {
		cli_error(-r, NULL, "cannot read '%s', so outages are not shown", PATH);
		return NULL;
	}
	if (rename(PATH, ASIDE) < 0) {
		cli_error(errno, "remove it", "'%s' is no ledger, and cannot be put aside", PATH);
		return NULL;
	}
	cli_error(0, NULL, "'%s' %s: it is now '%s', and outages are counted anew", PATH,
		r == -EPROTO ? "is of a newer relevo" : "is damaged", ASIDE);
	return json_object();
}

/* Takes note of the boot; by how many seconds the clock was set since the last look. */
static double take_clock(json_t *ledger, long long booted)
{
	json_t *clock = json_object_get(ledger, "clock");
	const char *before = json_string_value(json_object_get(clock, "boot"));
	double step = (double)booted - json_number_value(json_object_get(clock, "time"));
	char boot[64] = "";

	file_read("/proc/sys/kernel/random/boot_id", boot, sizeof(boot) - 1);
	boot[strcspn(boot, "\n")] = '\0';
	if (!before || strcmp(before, boot) != 0 || (step >= -SLEWED && step <= SLEWED))
		step = 0;
	json_object_set_new(
		ledger, "clock", json_pack("{s:s, s:I}", "boot", boot, "time", (json_int_t)booted));
	return step;
}

static int save(json_t *ledger)
{
	auto_free char *text = NULL;

	json_object_set_new(ledger, "version", json_integer(VERSION));
	text = json_dumps(ledger, JSON_COMPACT);
	if (!text)
		return -ENOMEM;
	return file_put(PATH, text, strlen(text), 0600, FILE_TO_OWNER);
}

/*
 * Waits for other processes that count. -errno: the folder is missing and cannot be made, or is not
 * this user's.
 */
static int lock(const struct deadline *deadline, int *ret_older)
{
	if (mkdir(FOLDER, 0755) < 0 && errno != EEXIST)
		return -errno;
	*ret_older = access(OLDER, W_OK) == 0 ? file_lock(OLDER, deadline) : -1;
	return *ret_older == -ETIMEDOUT ? *ret_older : file_lock(LOCK, deadline);
}

json_t *outage_log_load(void)
{
	json_t *ledger = NULL;

	return !cluster_from_file() && load(PATH, &ledger) == 0 ? ledger : NULL;
}

json_t *outage_log_record(
	const struct cluster_state *picture, long long now, const struct deadline *deadline)
{
	/* The services of a file were never down. */
	const char *foreign = cluster_from_file();
	auto_close int older = -1, locked = foreign ? -1 : lock(deadline, &older);
	struct timespec up = { 0 };
	long long booted;
	json_t *ledger;
	double step;
	int r;

	if (foreign)
		cli_error(0, NULL, "%s is set, so outages are neither shown nor counted", foreign);
	if (locked < 0) {
		/* A user who may only look counts nothing, and needs no line about it. */
		if (!foreign && locked != -EACCES && locked != -ETIMEDOUT)
			cli_error(-locked, NULL, "cannot lock '%s', so outages are not counted",
				LOCK);
		return NULL;
	}
	clock_gettime(CLOCK_BOOTTIME, &up);
	booted = now - up.tv_sec;
	ledger = load_or_begin(now, booted);
	if (!ledger)
		return NULL;
	step = take_clock(ledger, booted);
	if (step < 0 || step > 0)
		outage_log_shift(ledger, step);
	outage_log_update(ledger, picture, now);
	r = save(ledger);
	if (r == 0) {
		unlink(BEFORE);
		return ledger;
	}
	cli_error(-r, NULL, "cannot write '%s', so outages are not counted", PATH);
	json_decref(ledger);
	return NULL;
}

/* So many seconds after the last look it says little of when an outage began. */
#define RECENT 600

/* The begin of the month that is so many after the one of `when`. */
static time_t begin_of(double when, int after)
{
	time_t at = (time_t)when;
	struct tm there;

	if (!localtime_r(&at, &there))
		return 0;
	there = (struct tm){
		.tm_year = there.tm_year,
		.tm_mon = there.tm_mon + after,
		.tm_mday = 1,
		.tm_isdst = -1,
	};
	return mktime(&there);
}

char *month_name(double now, int back, char name[MONTH_MAX])
{
	time_t begin = begin_of(now, -back);
	struct tm there;

	if (!localtime_r(&begin, &there) || !strftime(name, MONTH_MAX, "%Y-%m", &there))
		*name = '\0';
	return name;
}

static void add_seconds(json_t *months, const char *name, double seconds)
{
	double before = json_number_value(json_object_get(months, name));

	json_object_set_new(months, name, json_real(before + seconds));
}

/* Adds the time from `begin` to `end` to the months that it is in. */
static void add_time(json_t *months, double begin, double end)
{
	char name[MONTH_MAX];

	while (begin < end) {
		double next = (double)begin_of(begin, 1);

		if (next <= begin)
			return;
		add_seconds(months, month_name(begin, 0, name), (next < end ? next : end) - begin);
		begin = next;
	}
}

/* How many months lie between two names. */
static int distance(const char *name, const char *other)
{
	int year = 0, month = 0, other_year = 0, other_month = 0;

	sscanf(name, "%4d-%2d", &year, &month);
	sscanf(other, "%4d-%2d", &other_year, &other_month);
	return abs((year - other_year) * 12 + month - other_month);
}

/*
 * Makes sure that this month is there, and that there are not more than twice those that are shown.
 * As the clock may be wrong, those go that are farthest from this one.
 */
static void keep_months(json_t *months, double now)
{
	char this[MONTH_MAX];

	add_seconds(months, month_name(now, 0, this), 0);
	while (json_object_size(months) > (size_t)2 * MONTHS) {
		const char *name, *farthest = this;
		json_t *seconds;

		json_object_foreach (months, name, seconds) {
			if (distance(name, this) > distance(farthest, this))
				farthest = name;
		}
		if (farthest == this)
			return;
		json_object_del(months, farthest);
	}
}

static json_t *get_object(json_t *parent, const char *name)
{
	json_t *object = json_object_get(parent, name);

	if (!json_is_object(object)) {
		object = json_object();
		json_object_set_new(parent, name, object);
	}
	return object;
}

static double get(const json_t *entry, const char *name)
{
	return json_number_value(json_object_get(entry, name));
}

static void set(json_t *entry, const char *name, double value)
{
	json_object_set_new(entry, name, json_real(value));
}

/* The first node where it serves; "" if there is none. */
static const char *place_of(
	const struct cluster_state *picture, const struct cluster_service *service)
{
	return service->on ? picture->node[__builtin_ctzll(service->on)].name : "";
}

/* The part whose start there ended last, and its name in the configuration. */
static double find_served(
	const struct cluster_state *picture, const struct cluster_service *service)
{
	const char *node = place_of(picture, service);
	double served = (double)service->since;

	cib_each_part (part, service->resource) {
		const char *id = xml_get(part, "id");
		long took = history_duration(picture->cib, node, id, "start");

		if (took > 0 && history_since(picture->cib, node, id) + took / 1000.0 > served)
			served = (double)history_since(picture->cib, node, id) + took / 1000.0;
	}
	return served;
}

/* True if all of it came live from another node. */
static bool came_live(const struct cluster_state *picture, const struct cluster_service *service)
{
	cib_each_part (part, service->resource)
		if (!history_came_live(
			    picture->cib, place_of(picture, service), xml_get(part, "id")))
			return false;
	return true;
}

/*
 * When it was stopped after it was last seen: the last time of each part, and of these the first.
 * 0: the cluster does not know.
 */
static double find_stop(
	const struct cluster_state *picture, const struct cluster_service *service, double seen)
{
	double first = 0;

	cib_each_part (part, service->resource) {
		double last = 0;

		for (int i = 0; i < picture->nodes; i++) {
			double stopped = (double)history_stopped(
				picture->cib, picture->node[i].name, xml_get(part, "id"));

			last = stopped > last ? stopped : last;
		}
		if (last >= seen && last > 0 && (first <= 0 || last < first))
			first = last;
	}
	return first;
}

/* When an outage began that was over, or found, at `end`. */
static double find_begin(const json_t *entry, const struct cluster_state *picture,
	const struct cluster_service *service, double end)
{
	const char *before = json_string_value(json_object_get(entry, "node"));
	int node = before ? cluster_node_number(picture, before) : -1;
	double seen = get(entry, "seen"), begin = find_stop(picture, service, seen);
	double fenced = node < 0 ? 0 : (double)picture->node[node].fenced;

	if (begin > 0)
		return begin;
	/*
	 * Long ago, but its node was lost since then, or all the cluster was off meanwhile: it has
	 * no older records.
	 */
	if (end - seen <= RECENT || json_object_get(entry, "lost") ||
		(double)picture->oldest_operation > seen)
		return seen;
	return fenced > seen && fenced < end ? fenced : end;
}

#define DAY         86400
#define RECENT_MOST 200 /* outages of a day that are kept for a service */

/* Keeps when it was, and forgets those that ended more than a day before. */
static void keep_recent(json_t *entry, double begin, double end)
{
	json_t *all = json_object_get(entry, "recent"), *kept = json_array();
	size_t count = json_array_size(all), i = count < RECENT_MOST ? 0 : 1;

	for (; i < count; i++) {
		json_t *one = json_array_get(all, i);

		if (json_number_value(json_array_get(one, 1)) > end - DAY)
			json_array_append(kept, one);
	}
	json_array_append_new(kept, json_pack("[f, f]", begin, end));
	json_object_set_new(entry, "recent", kept);
}

/* An outage has ended. */
static void close_outage(json_t *entry, double begin, double end, bool elsewhere)
{
	double length = end > begin ? end - begin : 0;

	set(entry, "outages", get(entry, "outages") + 1);
	set(entry, "failovers", get(entry, "failovers") + elsewhere);
	set(entry, "seconds", get(entry, "seconds") + length);
	set(entry, "last", length);
	add_time(get_object(entry, "months"), begin, end);
	if (length > 0)
		keep_recent(entry, begin, end);
	json_object_del(entry, "down");
}

/* True if it was started after it was last seen, and not only found again, or moved live. */
static bool was_started(const json_t *entry, const struct cluster_state *picture,
	const struct cluster_service *service)
{
	double seen = get(entry, "seen"), since = (double)service->since;

	/* After the clock was set back, the time of a start stays in the future for a while. */
	if (seen <= 0 || since <= seen || since == get(entry, "since") ||
		came_live(picture, service))
		return false;
	cib_each_part (part, service->resource)
		if ((double)history_begun(
			    picture->cib, place_of(picture, service), xml_get(part, "id")) > seen)
			return true;
	return false;
}

static void take_running(json_t *entry, const struct cluster_state *picture,
	const struct cluster_service *service, double now)
{
	const char *node = place_of(picture, service);
	const char *before = json_string_value(json_object_get(entry, "node"));
	double down = get(entry, "down"), served = find_served(picture, service);
	bool elsewhere = before && strcmp(before, node) != 0;

	served = served > 0 && served < now ? served : now;
	/* It has run all along: this node was cut off, and could not see that. */
	if (down > served)
		json_object_del(entry, "down");
	else if (down > 0)
		close_outage(entry, down, served, elsewhere);
	else if (was_started(entry, picture, service))
		close_outage(entry, find_begin(entry, picture, service, (double)service->since),
			served, elsewhere);
	json_object_set_new(entry, "node", json_string(node));
	set(entry, "since", (double)service->since);
}

/* What it does not do, nobody misses; an outage ends with that. */
static void rest(json_t *entry, double now)
{
	if (get(entry, "down") > 0)
		close_outage(entry, get(entry, "down"), now, false);
	json_object_del(entry, "seen");
}

static void take_service(json_t *entry, const struct cluster_state *picture,
	const struct cluster_service *service, double now)
{
	keep_months(get_object(entry, "months"), now);
	if (!service->wanted || (service->away && !service->on)) {
		rest(entry, now);
		return;
	}
	if (get(entry, "seen") > now)
		set(entry, "seen", now);
	/* Whether that was an outage shows when the node is back, or the service elsewhere. */
	if (service->lost) {
		json_object_set_new(entry, "lost", json_true());
		return;
	}
	if (service->on)
		take_running(entry, picture, service, now);
	else if (get(entry, "down") <= 0 && get(entry, "seen") > 0)
		set(entry, "down", find_begin(entry, picture, service, now));
	set(entry, "seen", now);
	json_object_del(entry, "lost");
}

static void take_node(json_t *entry, const struct cluster_node *node)
{
	bool first = !json_object_get(entry, "last");

	if (!first && (double)node->fenced <= get(entry, "last"))
		return; /* or the fencer has started anew, and gets its history from a peer */
	/* At the first look it is not known whether that was counted before. */
	if (!first)
		set(entry, "count", get(entry, "count") + 1);
	set(entry, "last", (double)node->fenced);
}

/* What the cluster has no more is forgotten when the month after its last one is over. */
static void forget(json_t *services, const struct cluster_state *picture, double now)
{
	char this[MONTH_MAX], last[MONTH_MAX];
	const char *name;
	json_t *entry;
	void *next;

	month_name(now, 0, this);
	month_name(now, 1, last);
	json_object_foreach_safe (services, next, name, entry) {
		const json_t *months = json_object_get(entry, "months");

		if (cluster_service_number(picture, name) >= 0)
			continue;
		rest(entry, now);
		if (!json_object_get(months, this) && !json_object_get(months, last))
			json_object_del(services, name);
	}
}

void outage_log_update(json_t *ledger, const struct cluster_state *picture, long long now)
{
	json_t *services = get_object(ledger, "services"), *nodes = get_object(ledger, "nodes");

	if (!json_object_get(ledger, "began"))
		set(ledger, "began", (double)now);
	for (int i = 0; i < picture->services; i++)
		take_service(get_object(services, picture->service[i].name), picture,
			&picture->service[i], (double)now);
	for (int i = 0; picture->has_history && i < picture->nodes; i++)
		take_node(get_object(nodes, picture->node[i].name), &picture->node[i]);
	forget(services, picture, (double)now);
}

void outage_log_migrate(json_t *ledger, long long booted, long long now)
{
	char month[MONTH_MAX], then[MONTH_MAX];
	const char *name;
	json_t *entry;

	if (strcmp(month_name((double)now, 0, month), month_name((double)booted, 0, then)) != 0)
		return;
	set(ledger, "began", (double)booted);
	json_object_foreach (json_object_get(ledger, "services"), name, entry) {
		set(get_object(entry, "months"), month, get(entry, "seconds"));
	}
}

void outage_log_shift(json_t *ledger, double seconds)
{
	static const char *const times[] = { "seen", "down" };
	const char *name;
	json_t *entry;

	json_object_foreach (json_object_get(ledger, "services"), name, entry) {
		for (size_t i = 0; i < ARRAY_SIZE(times); i++)
			if (get(entry, times[i]) > 0)
				set(entry, times[i], get(entry, times[i]) + seconds);
	}
}

json_t *outage_log_months(const json_t *ledger, const char *service, long long now)
{
	const json_t *entry = json_object_get(json_object_get(ledger, "services"), service);
	json_t *all = json_deep_copy(json_object_get(entry, "months")), *shown = json_object();
	double down = get(entry, "down");
	char name[MONTH_MAX];

	if (down > 0)
		add_time(all, down, (double)now);
	for (int back = 0; back < MONTHS; back++) {
		const json_t *seconds = json_object_get(all, month_name((double)now, back, name));

		if (seconds)
			set(shown, name, json_number_value(seconds));
	}
	json_decref(all);
	return shown;
}

json_t *outage_log_recent(const json_t *ledger, const char *service, long long now)
{
	const json_t *entry = json_object_get(json_object_get(ledger, "services"), service);
	json_t *all = json_object_get(entry, "recent"), *shown = json_array(), *one;
	double down = get(entry, "down");
	size_t i;

	json_array_foreach (all, i, one) {
		double end = json_number_value(json_array_get(one, 1));

		if (end > (double)now - DAY && end <= (double)now)
			json_array_append(shown, one);
	}
	if (down > 0 && down < (double)now)
		json_array_append_new(shown, json_pack("[f, f]", down, (double)now));
	return shown;
}

double outage_log_last_seen(const json_t *ledger, const char *service)
{
	return get(json_object_get(json_object_get(ledger, "services"), service), "seen");
}

struct outage_totals outage_log_totals(const json_t *ledger, const char *service, long long now)
{
	const json_t *entry = json_object_get(json_object_get(ledger, "services"), service);
	double down = get(entry, "down");

	return (struct outage_totals){
		.outages = (long long)get(entry, "outages") + (down > 0),
		.failovers = (long long)get(entry, "failovers"),
		.seconds = get(entry, "seconds") + (down > 0 && now > down ? now - down : 0),
		.last = json_object_get(entry, "last") ? get(entry, "last") : -1,
	};
}

long long outage_log_began(const json_t *ledger)
{
	return (long long)get(ledger, "began");
}

long long outage_log_fencings(const json_t *ledger, const char *node)
{
	return (long long)get(json_object_get(json_object_get(ledger, "nodes"), node), "count");
}
