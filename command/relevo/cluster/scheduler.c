// SPDX-License-Identifier: GPL-2.0-or-later
/* scheduler: runs crm_simulate, as many at once as a fixed amount of memory allows. */
#include "cluster/scheduler.h"

#include <dirent.h>
#include <signal.h>
#include <sys/mman.h>

#include "base/file.h"
#include "base/state.h"
#include "cli/common.h"
#include "cluster/node_status.h"
#include "cluster/resource_status.h"
#include "cluster/session.h"

#define OUTPUT_MAX   (64 << 20)
#define FROM_CLUSTER "--live-check"
#define FROM_PIPE    "--xml-pipe"
#define SAVE         "--save-"

/* What one simulation costs with Pacemaker 2.1.5, by the size of its CIB. */
#define START_MS        40
#define BYTES_PER_MS    2500
#define MEMORY_PER_BYTE 50

#define AT_ONCE_MAX 4
#define MEMORY_MAX  (256 << 20) /* for simulations that run at once, unless one alone needs more */

/* One run of crm_simulate. */
struct run {
	struct words argv;
	struct run_file {
		const char *path; /* by which crm_simulate opens it */
		int fd;           /* -1: none */
	} cib, saved;             /* in memory: the scheduler's copy of the CIB, and the graph */
};

enum simulation_depth {
	SIMULATE_STATUS,  /* the present state */
	SIMULATE_ACTIONS, /* and the actions of the next transition */
	SIMULATE_OUTCOME, /* and the state after them, which takes as long again */
};

static struct cluster_call finish_call(struct run *run, const char *cib)
{
	words_add(&run->argv, NULL);
	return (struct cluster_call){ .argv = run->argv.word, .input = cib };
}

/* Has crm_simulate write to a file in memory, which disappears with both processes. */
static void add_file(struct run *run, const char *option, struct run_file *ret)
{
	ret->fd = memfd_create("relevo", MFD_CLOEXEC);
	if (ret->fd < 0)
		return;
	ret->path = arena_printf("/proc/%d/fd/%d", (int)getpid(), ret->fd);
	words_add(&run->argv, arena_printf("%s%s", option, ret->path));
}

/* NULL if crm_simulate has written nothing. */
static char *read_file(const struct run_file *file, size_t *ret_size)
{
	char *text = file->fd < 0 ? NULL : file_text(file->path, OUTPUT_MAX, ret_size);

	if (text && *ret_size)
		return text;
	free(text);
	*ret_size = 0;
	return NULL;
}

/* Begins the command line. `source` is the option that says where the CIB comes from. */
static void begin_call(struct run *run, const char *source, enum simulation_depth depth)
{
	run->saved.fd = -1;
	/* It would prefer a shadow CIB to its input, and write the simulated failures into it. */
	if (getenv("CIB_shadow") && strcmp(source, FROM_CLUSTER) != 0) {
		words_add(&run->argv, "env");
		words_add(&run->argv, "--unset=CIB_shadow");
	}
	words_add(&run->argv, "crm_simulate");
	words_add(&run->argv, source);
	words_add(&run->argv, "--output-as=xml");
	/* Otherwise it creates a file in Pacemaker's directory, and leaves it there if it is
	 * killed. */
	add_file(run, SAVE "output=", &run->cib);
	if (depth != SIMULATE_STATUS)
		words_add(&run->argv, depth == SIMULATE_ACTIONS ? "--run" : "--simulate");
}

/*
 * Up to 0.14.0 the scheduler had its copy of the CIB here, as shadow.PID, and left it when it was
 * killed.
 */
static void remove_old_copies(void)
{
	DIR *folder = opendir(STATE_DIR);
	const struct dirent *entry;
	int pid, end;

	while (folder && (entry = readdir(folder))) {
		end = 0;
		sscanf(entry->d_name, "shadow.%d%n", &pid, &end);
		if (end && !entry->d_name[end] && pid > 0 && kill(pid, 0) < 0 && errno == ESRCH)
			unlinkat(dirfd(folder), entry->d_name, 0);
	}
	if (folder)
		closedir(folder);
}

static void run_free(struct run *run)
{
	if (run->cib.fd >= 0)
		close(run->cib.fd);
	if (run->saved.fd >= 0)
		close(run->saved.fd);
}

struct cluster_call scheduler_read_state(const char *text, const struct deadline *deadline)
{
	struct run run = { 0 };
	struct cluster_call call;

	remove_old_copies();
	begin_call(&run, FROM_PIPE, SIMULATE_STATUS);
	call = finish_call(&run, text);
	cluster_call_all(&call, 1, deadline);
	run_free(&run);
	return call;
}

/* All simulations read one file in memory, because a pipe for each costs more than their results.
 */
static int share_input(const char *text)
{
	auto_close int fd = memfd_create("relevo", MFD_CLOEXEC);
	size_t size = strlen(text);

	return fd >= 0 && write(fd, text, size) == (ssize_t)size ? steal_fd(&fd) : -1;
}

static struct cluster_call prepare_forecast(struct run *run, const struct forecast_site *failure,
	const xmlNode *cib, const char *text, int shared)
{
	begin_call(run,
		shared < 0 ? FROM_PIPE
			   : arena_printf("--xml-file=/proc/%d/fd/%d", (int)getpid(), shared),
		SIMULATE_ACTIONS);
	if (!failure->quorate)
		words_add(&run->argv, "--quorum=0");
	add_file(run, SAVE "graph=", &run->saved);
	cib_each_node (node, cib)
		if (forecast_fails(node, failure->site, failure->host))
			words_add(
				&run->argv, arena_printf("--node-fail=%s", xml_get(node, "uname")));
	return finish_call(run, shared < 0 ? text : NULL);
}

static int count_at_once(const char *text)
{
	size_t count = MEMORY_MAX / MEMORY_PER_BYTE / (strlen(text) + 1);

	return count < 1 ? 1 : count > AT_ONCE_MAX ? AT_ONCE_MAX : (int)count;
}

long scheduler_estimate(const char *text, int count)
{
	int at_once = count_at_once(text);

	return (START_MS + (long)strlen(text) / BYTES_PER_MS) * ((count + at_once - 1) / at_once);
}

static void take_graph(
	struct forecast_site *failure, const struct run *run, const struct cluster_call *call)
{
	size_t size;
	auto_free char *graph = call->error || call->status ? NULL : read_file(&run->saved, &size);

	failure->graph_text = graph ? arena_own(forecast_reduce_graph(graph, size)) : NULL;
	failure->is_pending = call->error == -ETIMEDOUT;
}

void scheduler_simulate(struct forecast_site simulations[], int count, const xmlNode *cib,
	const char *text, const struct deadline *deadline)
{
	auto_close int shared = share_input(text);
	int at_once = count_at_once(text);

	for (int next = 0; next < count && deadline_left(deadline);) {
		struct forecast_site *failures[AT_ONCE_MAX];
		struct cluster_call calls[AT_ONCE_MAX];
		struct run runs[AT_ONCE_MAX] = { 0 };
		int some = 0;

		for (; next < count && some < at_once; next++) {
			if (!simulations[next].is_pending)
				continue;
			failures[some] = &simulations[next];
			calls[some] =
				prepare_forecast(&runs[some], failures[some], cib, text, shared);
			some++;
		}
		cluster_call_all(calls, some, deadline);
		for (int i = 0; i < some; i++) {
			take_graph(failures[i], &runs[i], &calls[i]);
			free(calls[i].text);
			run_free(&runs[i]);
		}
	}
}

/* A CIB as input for the scheduler, for free(). */
static char *write_input(xmlDoc *cib)
{
	char *text = xml_write(cib);

	if (!text)
		abort();
	scheduler_skip_validation(strstr(text, "<cib") ?: text, xmlDocGetRootElement(cib));
	return text;
}

void scheduler_simulate_draft(struct forecast_site simulations[], int count, const xmlNode *cib,
	const struct deadline *deadline)
{
	auto_free char *text = write_input(cib->doc);

	scheduler_simulate(simulations, count, cib, text, deadline);
}

/*
 * One run. `ret` is the CIB that crm_simulate saves, or with SIMULATE_ACTIONS what it
 * prints.
 */
static int simulate_once(xmlDoc *cib, const char *failing, enum simulation_depth depth,
	const struct deadline *deadline, xmlDoc **ret, char why[REASON_MAX])
{
	struct run run = { 0 };
	struct cluster_call call;
	xmlChar *input = NULL;
	int r;

	if (cib)
		xmlDocDumpMemory(cib, &input, &(int){ 0 });
	begin_call(&run, input ? FROM_PIPE : FROM_CLUSTER, depth);
	if (failing)
		words_add(&run.argv, arena_printf("--node-fail=%s", failing));
	call = finish_call(&run, (const char *)input);
	cluster_call_all(&call, 1, deadline);
	xmlFree(input);
	if (depth != SIMULATE_ACTIONS) {
		free(call.text);
		call.text = read_file(&run.cib, &call.size);
	}
	r = cluster_parse(&call, ret, why);
	free(call.text);
	run_free(&run);
	return r;
}

int scheduler_ask(xmlDoc *cib, const char *failing, xmlDoc **ret, char why[REASON_MAX])
{
	const struct deadline *deadline = session_deadline();
	xmlDoc *after_failure = NULL;
	int r = 0;

	/* Two runs, because after --node-fail Pacemaker 3.0.0 leaves the actions out of its XML. */
	*ret = NULL;
	if (failing)
		r = simulate_once(cib, failing, SIMULATE_STATUS, deadline, &after_failure, why);
	if (r == 0)
		r = simulate_once(after_failure ?: cib, NULL, SIMULATE_ACTIONS, deadline, ret, why);
	xmlFreeDoc(after_failure);
	if (r < 0)
		return r;
	if (scheduler_status(*ret)) {
		r = status_check_size(scheduler_status(*ret), why);
	} else {
		snprintf(why, REASON_MAX, "crm_simulate does not report the cluster's state");
		r = -EBADMSG;
	}
	if (r < 0) {
		xmlFreeDoc(*ret);
		*ret = NULL;
	}
	return r;
}

int scheduler_final_cib(xmlDoc *cib, xmlDoc **ret, char why[REASON_MAX])
{
	return simulate_once(cib, NULL, SIMULATE_OUTCOME, session_deadline(), ret, why);
}

bool scheduler_settle(xmlDoc *cib, xmlDoc **ret_reply, xmlDoc **ret_cib)
{
	auto_free char *input = write_input(cib), *saved = NULL;
	struct run run = { 0 };
	struct cluster_call call;
	char ignored[REASON_MAX];
	size_t size;

	*ret_reply = *ret_cib = NULL;
	begin_call(&run, FROM_PIPE, SIMULATE_OUTCOME);
	call = finish_call(&run, input);
	cluster_call_all(&call, 1, session_deadline());
	saved = read_file(&run.cib, &size);
	if (cluster_parse(&call, ret_reply, ignored) == 0 && saved)
		*ret_cib = xml_read_bare(saved, size);
	free(call.text);
	run_free(&run);
	return *ret_cib && scheduler_final_status(*ret_reply);
}

const xmlNode *scheduler_final_status(const xmlDoc *reply)
{
	const xmlNode *root = xmlDocGetRootElement(reply);
	const xmlNode *status = xml_child(root, "revised_cluster_status");

	return status ? status : xml_child(xml_child(root, "actions"), "revised_cluster_status");
}

const xmlNode *scheduler_status(const xmlDoc *reply)
{
	return xml_child(xmlDocGetRootElement(reply), "cluster_status");
}

/* With --simulate, <actions> is nested in another <actions>. */
const xmlNode *scheduler_next_action(const xmlDoc *reply, const xmlNode *last)
{
	const xmlNode *actions = xml_child(xmlDocGetRootElement(reply), "actions");
	const xmlNode *next =
		last ? xml_next(last, "rsc_action") : xml_child(actions, "rsc_action");

	return next || last ? next : xml_child(xml_child(actions, "actions"), "rsc_action");
}

bool scheduler_is_idle(const xmlDoc *reply)
{
	const xmlNode *action = NULL;

	if (status_is_changing(xml_child(scheduler_status(reply), "resources")))
		return false;
	while ((action = scheduler_next_action(reply, action)))
		if (!xml_is(action, "blocked", "true")) /* a blocked action never runs */
			return false;
	return !xml_child(xml_child(xmlDocGetRootElement(reply), "actions"), "node_action");
}

bool scheduler_skip_validation(char *text, const xmlNode *cib)
{
	static const char old[] = "validate-with=\"pacemaker-3.", none[] = "validate-with=\"none\"";
	int major = 0, minor = 0;
	char *at = strstr(text, old), *end = at ? strchr(at + strlen(old), '"') : NULL;

	sscanf(xml_get(cib, "crm_feature_set"), "%d.%d", &major, &minor);
	if (major != 3 || minor >= 20 || !end || memchr(text, '>', (size_t)(at - text)))
		return false;
	memset(at, ' ', (size_t)(end + 1 - at));
	memcpy(at, none, strlen(none));
	return true;
}
