// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * outage_log: records for each service when and where it was last seen running, and its outages by
 * calendar month in local time. Each node keeps its own log in a versioned JSON file.
 */
#include "report/outage_log.h"

#include <jansson.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/state.h"
#include "cli/common.h"
#include "cluster/cluster_state.h"
#include "cluster/cluster_tools.h"
#include "cluster/history.h"

#define LOG_DIR      "/var/lib/relevo"
#define LOG_FILE     LOG_DIR "/metrics.json"
#define DAMAGED_FILE LOG_FILE ".old"
#define LOCK_FILE    LOG_FILE ".lock"
#define LEGACY_LOCK_FILE                                                                           \
	STATE_DIR "/metrics.lock"                 /* up to 0.14.0, whose processes may still run   \
						   */
#define LEGACY_LOG_FILE STATE_DIR "/metrics.json" /* the location in relevo 0.12 */
#define LOG_MAX         (8 << 20)
#define VERSION         1
#define CLOCK_TOLERANCE                                                                            \
	2 /* seconds of drift between two queries that do not count as a clock step */

/* Returns 0, -EBADMSG for a damaged file, -EPROTO for a newer format, or another -errno. */
static int load_file(const char *path, json_t **ret)
{
	size_t size;
	auto_free char *text = file_text(path, LOG_MAX, &size);
	json_t *outage_log = text ? json_loadb(text, size, 0, NULL) : NULL;
	int r = 0;

	if (!text)
		return errno == EFBIG || errno == EINVAL || errno == EISDIR ? -EBADMSG : -errno;
	if (json_integer_value(json_object_get(outage_log, "version")) > VERSION)
		r = -EPROTO;
	else if (!json_is_object(json_object_get(outage_log, "services")) ||
		 !json_is_object(json_object_get(outage_log, "nodes")))
		r = -EBADMSG;
	if (r == 0)
		*ret = outage_log;
	else
		json_decref(outage_log);
	return r;
}

/* The existing log, or an empty one if there is none yet. NULL if the file cannot be read. */
static json_t *load_or_create(long long now, long long booted)
{
	json_t *outage_log = NULL;
	int r = load_file(LOG_FILE, &outage_log);

	if (r == 0)
		return outage_log;
	if (r == -ENOENT) {
		if (load_file(LEGACY_LOG_FILE, &outage_log) < 0)
			return json_object();
		outage_log_migrate(outage_log, booted, now);
		return outage_log;
	}
	if (r != -EBADMSG && r != -EPROTO) {
		cli_error(-r, NULL, "cannot read '%s', so outages are not shown", LOG_FILE);
		return NULL;
	}
	if (rename(LOG_FILE, DAMAGED_FILE) < 0) {
		cli_error(errno, "remove it", "'%s' is not an outage log, and cannot be renamed",
			LOG_FILE);
		return NULL;
	}
	cli_error(0, NULL, "'%s' %s: it is now '%s', and outages are counted from scratch",
		LOG_FILE, r == -EPROTO ? "is from a newer relevo" : "is damaged", DAMAGED_FILE);
	return json_object();
}

/* Records the boot time. Returns by how many seconds the clock was stepped since the last query. */
static double record_clock(json_t *outage_log, long long booted)
{
	json_t *clock = json_object_get(outage_log, "clock");
	const char *before = json_string_value(json_object_get(clock, "boot"));
	double step = (double)booted - json_number_value(json_object_get(clock, "time"));
	char boot[64] = "";

	file_read("/proc/sys/kernel/random/boot_id", boot, sizeof(boot) - 1);
	boot[strcspn(boot, "\n")] = '\0';
	if (!before || strcmp(before, boot) != 0 ||
		(step >= -CLOCK_TOLERANCE && step <= CLOCK_TOLERANCE))
		step = 0;
	json_object_set_new(outage_log, "clock",
		json_pack("{s:s, s:I}", "boot", boot, "time", (json_int_t)booted));
	return step;
}

static int save_file(json_t *outage_log)
{
	auto_free char *text = NULL;

	json_object_set_new(outage_log, "version", json_integer(VERSION));
	text = json_dumps(outage_log, JSON_COMPACT);
	if (!text)
		return -ENOMEM;
	return file_put(LOG_FILE, text, strlen(text), 0600, FILE_TO_OWNER);
}

/*
 * Waits for other writers. Returns -errno if the directory cannot be created or belongs to another
 * user.
 */
static int lock_file(const struct deadline *deadline, int *ret_older)
{
	if (mkdir(LOG_DIR, 0755) < 0 && errno != EEXIST)
		return -errno;
	*ret_older =
		access(LEGACY_LOCK_FILE, W_OK) == 0 ? file_lock(LEGACY_LOCK_FILE, deadline) : -1;
	return *ret_older == -ETIMEDOUT ? *ret_older : file_lock(LOCK_FILE, deadline);
}

json_t *outage_log_load(void)
{
	json_t *outage_log = NULL;

	return !cluster_from_file() && load_file(LOG_FILE, &outage_log) == 0 ? outage_log : NULL;
}

json_t *outage_log_record(
	const struct cluster_state *cluster, long long now, const struct deadline *deadline)
{
	/* A CIB from a file says nothing about real outages. */
	const char *foreign = cluster_from_file();
	auto_close int older = -1, locked = foreign ? -1 : lock_file(deadline, &older);
	struct timespec up = { 0 };
	long long booted;
	json_t *outage_log;
	int r;

	if (foreign)
		cli_error(0, NULL, "%s is set, so outages are neither shown nor counted", foreign);
	if (locked < 0) {
		/* An unprivileged user records nothing, and needs no message about it. */
		if (!foreign && locked != -EACCES && locked != -ETIMEDOUT)
			cli_error(-locked, NULL, "cannot lock '%s', so outages are not counted",
				LOCK_FILE);
		return NULL;
	}
	clock_gettime(CLOCK_BOOTTIME, &up);
	booted = now - up.tv_sec;
	outage_log = load_or_create(now, booted);
	if (!outage_log)
		return NULL;
	outage_log_shift(outage_log, record_clock(outage_log, booted));
	outage_log_update(outage_log, cluster, now);
	r = save_file(outage_log);
	if (r == 0) {
		unlink(LEGACY_LOG_FILE);
		return outage_log;
	}
	cli_error(-r, NULL, "cannot write '%s', so outages are not counted", LOG_FILE);
	json_decref(outage_log);
	return NULL;
}

/* After this many seconds, the last query says little about when an outage began. */
#define RECENT 600

/* The start of the month that is `after` months after the month of `when`. */
static time_t start_of_month(double when, int after)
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
	time_t begin = start_of_month(now, -back);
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
		double next = (double)start_of_month(begin, 1);

		if (next <= begin)
			return;
		add_seconds(months, month_name(begin, 0, name), (next < end ? next : end) - begin);
		begin = next;
	}
}

/* How many months lie between two names. */
static int months_between(const char *name, const char *other)
{
	int year = 0, month = 0, other_year = 0, other_month = 0;

	sscanf(name, "%4d-%2d", &year, &month);
	sscanf(other, "%4d-%2d", &other_year, &other_month);
	return abs((year - other_year) * 12 + month - other_month);
}

/*
 * Adds the current month, and keeps at most twice as many months as are shown. Because the clock
 * may be wrong, it drops the months that are farthest from the current one.
 */
static void prune_months(json_t *months, double now)
{
	char this[MONTH_MAX];

	add_seconds(months, month_name(now, 0, this), 0);
	while (json_object_size(months) > (size_t)2 * MONTHS) {
		const char *name, *farthest = this;
		json_t *seconds;

		json_object_foreach (months, name, seconds) {
			if (months_between(name, this) > months_between(farthest, this))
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

static double get_number(const json_t *entry, const char *name)
{
	return json_number_value(json_object_get(entry, name));
}

static void set_number(json_t *entry, const char *name, double value)
{
	json_object_set_new(entry, name, json_real(value));
}

/* The first node where the service is active, or "". */
static const char *first_active_node(
	const struct cluster_state *cluster, const struct cluster_service *service)
{
	return node_set_any(service->on) ? cluster->node[node_set_first(service->on)].name : "";
}

/* When the last start of the service's members completed. */
static double find_start_end(
	const struct cluster_state *cluster, const struct cluster_service *service)
{
	const char *node = first_active_node(cluster, service);
	double served = (double)service->since;

	cib_each_part (part, service->resource) {
		const char *id = xml_get(part, "id");
		long took = history_duration(cluster->cib, node, id, "start");

		if (took > 0 && history_since(cluster->cib, node, id) + took / 1000.0 > served)
			served = (double)history_since(cluster->cib, node, id) + took / 1000.0;
	}
	return served;
}

/* True if all members arrived by live migration. */
static bool was_live_migrated(
	const struct cluster_state *cluster, const struct cluster_service *service)
{
	cib_each_part (part, service->resource)
		if (!history_came_live(
			    cluster->cib, first_active_node(cluster, service), xml_get(part, "id")))
			return false;
	return true;
}

/*
 * When the service was stopped after it was last seen: the earliest of its members' last stops. 0
 * if the history has none.
 */
static double find_stop(
	const struct cluster_state *cluster, const struct cluster_service *service, double seen)
{
	double first = 0;

	cib_each_part (part, service->resource) {
		double last = 0;

		for (int i = 0; i < cluster->nodes; i++) {
			double stopped = (double)history_stopped(
				cluster->cib, cluster->node[i].name, xml_get(part, "id"));

			last = stopped > last ? stopped : last;
		}
		if (last >= seen && last > 0 && (first <= 0 || last < first))
			first = last;
	}
	return first;
}

/* When an outage began that ended, or was detected, at `end`. */
static double find_outage_start(const json_t *entry, const struct cluster_state *cluster,
	const struct cluster_service *service, double end)
{
	const char *before = json_string_value(json_object_get(entry, "node"));
	int node = before ? cluster_node_number(cluster, before) : -1;
	double seen = get_number(entry, "seen"), begin = find_stop(cluster, service, seen);
	double fenced = node < 0 ? 0 : (double)cluster->node[node].fenced;

	if (begin > 0)
		return begin;
	/*
	 * An old sighting also counts if the node has been lost since, or if the whole cluster was
	 * down and so has no older history.
	 */
	if (end - seen <= RECENT || json_object_get(entry, "lost") ||
		(double)cluster->oldest_operation > seen)
		return seen;
	return fenced > seen && fenced < end ? fenced : end;
}

#define DAY        86400
#define RECENT_MAX 200 /* outages of a day that are kept for a service */

/* Records an outage, and drops those that ended more than a day earlier. */
static void record_recent(json_t *entry, double begin, double end)
{
	json_t *all = json_object_get(entry, "recent"), *kept = json_array();
	size_t count = json_array_size(all), i = count < RECENT_MAX ? 0 : 1;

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

	set_number(entry, "outages", get_number(entry, "outages") + 1);
	set_number(entry, "failovers", get_number(entry, "failovers") + elsewhere);
	set_number(entry, "seconds", get_number(entry, "seconds") + length);
	set_number(entry, "last", length);
	add_time(get_object(entry, "months"), begin, end);
	if (length > 0)
		record_recent(entry, begin, end);
	json_object_del(entry, "down");
}

/*
 * True if the service was started after it was last seen. A probe or a live migration is no start.
 */
static bool was_started(const json_t *entry, const struct cluster_state *cluster,
	const struct cluster_service *service)
{
	double seen = get_number(entry, "seen"), since = (double)service->since;

	/* After the clock was set back, the time of a start stays in the future for a while. */
	if (seen <= 0 || since <= seen || since == get_number(entry, "since") ||
		was_live_migrated(cluster, service))
		return false;
	cib_each_part (part, service->resource)
		if ((double)history_begun(cluster->cib, first_active_node(cluster, service),
			    xml_get(part, "id")) > seen)
			return true;
	return false;
}

static void update_running(json_t *entry, const struct cluster_state *cluster,
	const struct cluster_service *service, double now)
{
	const char *node = first_active_node(cluster, service);
	const char *before = json_string_value(json_object_get(entry, "node"));
	double down = get_number(entry, "down"), served = find_start_end(cluster, service);
	bool elsewhere = before && strcmp(before, node) != 0;

	served = served > 0 && served < now ? served : now;
	/* The service never stopped: this node was partitioned and could not see it. */
	if (down > served)
		json_object_del(entry, "down");
	else if (down > 0)
		close_outage(entry, down, served, elsewhere);
	else if (was_started(entry, cluster, service))
		close_outage(entry,
			find_outage_start(entry, cluster, service, (double)service->since), served,
			elsewhere);
	json_object_set_new(entry, "node", json_string(node));
	set_number(entry, "since", (double)service->since);
}

/* A disabled service is not down, so disabling it ends an outage. */
static void update_disabled(json_t *entry, double now)
{
	if (get_number(entry, "down") > 0)
		close_outage(entry, get_number(entry, "down"), now, false);
	json_object_del(entry, "seen");
}

static void update_service(json_t *entry, const struct cluster_state *cluster,
	const struct cluster_service *service, double now)
{
	prune_months(get_object(entry, "months"), now);
	if (!service->wanted || (service->away && !node_set_any(service->on))) {
		update_disabled(entry, now);
		return;
	}
	if (get_number(entry, "seen") > now)
		set_number(entry, "seen", now);
	/*
	 * Whether this is an outage is known only once the node returns or the service fails over.
	 */
	if (service->lost) {
		json_object_set_new(entry, "lost", json_true());
		return;
	}
	if (node_set_any(service->on))
		update_running(entry, cluster, service, now);
	else if (get_number(entry, "down") <= 0 && get_number(entry, "seen") > 0)
		set_number(entry, "down", find_outage_start(entry, cluster, service, now));
	set_number(entry, "seen", now);
	json_object_del(entry, "lost");
}

static void update_node(json_t *entry, const struct cluster_node *node)
{
	bool first = !json_object_get(entry, "last");

	if (!first && (double)node->fenced <= get_number(entry, "last"))
		return; /* or the fencer has restarted, and is fetching its history from a peer */
	/* On the first query it is unknown whether this fencing was already counted. */
	if (!first)
		set_number(entry, "count", get_number(entry, "count") + 1);
	set_number(entry, "last", (double)node->fenced);
}

/* Drops a deleted service once the month after its last recorded month is over. */
static void prune_services(json_t *services, const struct cluster_state *cluster, double now)
{
	char this[MONTH_MAX], last[MONTH_MAX];
	const char *name;
	json_t *entry;
	void *next;

	month_name(now, 0, this);
	month_name(now, 1, last);
	json_object_foreach_safe (services, next, name, entry) {
		const json_t *months = json_object_get(entry, "months");

		if (cluster_service_number(cluster, name) >= 0)
			continue;
		update_disabled(entry, now);
		if (!json_object_get(months, this) && !json_object_get(months, last))
			json_object_del(services, name);
	}
}

void outage_log_update(json_t *outage_log, const struct cluster_state *cluster, long long now)
{
	json_t *services = get_object(outage_log, "services"),
	       *nodes = get_object(outage_log, "nodes");

	if (!json_object_get(outage_log, "began"))
		set_number(outage_log, "began", (double)now);
	for (int i = 0; i < cluster->services; i++)
		update_service(get_object(services, cluster->service[i].name), cluster,
			&cluster->service[i], (double)now);
	for (int i = 0; cluster->has_history && i < cluster->nodes; i++)
		update_node(get_object(nodes, cluster->node[i].name), &cluster->node[i]);
	prune_services(services, cluster, (double)now);
}

void outage_log_migrate(json_t *outage_log, long long booted, long long now)
{
	char month[MONTH_MAX], then[MONTH_MAX];
	const char *name;
	json_t *entry;

	if (strcmp(month_name((double)now, 0, month), month_name((double)booted, 0, then)) != 0)
		return;
	set_number(outage_log, "began", (double)booted);
	json_object_foreach (json_object_get(outage_log, "services"), name, entry) {
		set_number(get_object(entry, "months"), month, get_number(entry, "seconds"));
	}
}

void outage_log_shift(json_t *outage_log, double seconds)
{
	static const char *const times[] = { "seen", "down" };
	const char *name;
	json_t *entry;

	json_object_foreach (json_object_get(outage_log, "services"), name, entry) {
		for (size_t i = 0; i < ARRAY_SIZE(times); i++)
			if (get_number(entry, times[i]) > 0)
				set_number(entry, times[i], get_number(entry, times[i]) + seconds);
	}
}

json_t *outage_log_months(const json_t *outage_log, const char *service, long long now)
{
	const json_t *entry = json_object_get(json_object_get(outage_log, "services"), service);
	json_t *all = json_deep_copy(json_object_get(entry, "months")), *shown = json_object();
	double down = get_number(entry, "down");
	char name[MONTH_MAX];

	if (down > 0)
		add_time(all, down, (double)now);
	for (int back = 0; back < MONTHS; back++) {
		const json_t *seconds = json_object_get(all, month_name((double)now, back, name));

		if (seconds)
			set_number(shown, name, json_number_value(seconds));
	}
	json_decref(all);
	return shown;
}

json_t *outage_log_downtimes(const json_t *outage_log, long long now)
{
	json_t *all = json_object(), *entry, *seconds;
	const char *service, *month;

	json_object_foreach (json_object_get(outage_log, "services"), service, entry) {
		json_auto_t *months = outage_log_months(outage_log, service, now);

		json_object_foreach (months, month, seconds)
			if (json_number_value(seconds) > 0)
				json_object_set(get_object(all, month), service, seconds);
	}
	return all;
}

json_t *outage_log_recent(const json_t *outage_log, const char *service, long long now)
{
	const json_t *entry = json_object_get(json_object_get(outage_log, "services"), service);
	json_t *all = json_object_get(entry, "recent"), *shown = json_array(), *one;
	double down = get_number(entry, "down");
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

double outage_log_last_seen(const json_t *outage_log, const char *service)
{
	return get_number(
		json_object_get(json_object_get(outage_log, "services"), service), "seen");
}

struct outage_totals outage_log_totals(const json_t *outage_log, const char *service, long long now)
{
	const json_t *entry = json_object_get(json_object_get(outage_log, "services"), service);
	double down = get_number(entry, "down");

	return (struct outage_totals){
		.outages = (long long)get_number(entry, "outages") + (down > 0),
		.failovers = (long long)get_number(entry, "failovers"),
		.seconds = get_number(entry, "seconds") + (down > 0 && now > down ? now - down : 0),
		.last = json_object_get(entry, "last") ? get_number(entry, "last") : -1,
	};
}

long long outage_log_began(const json_t *outage_log)
{
	return (long long)get_number(outage_log, "began");
}

long long outage_log_fencings(const json_t *outage_log, const char *node)
{
	return (long long)get_number(
		json_object_get(json_object_get(outage_log, "nodes"), node), "count");
}
