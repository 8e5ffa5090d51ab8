// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * scheduler: runs crm_simulate, several at once, for what it has not answered in the last minute.
 * Those answers are in STATE_DIR/forecast.json, root only; without it the scheduler is asked each
 * time: {"version": 1, "answers": {KEY: {"at": S, "said": XML, "graph": XML}}}, S since the boot.
 */
#include "cluster/scheduler.h"

#include <dirent.h>
#include <errno.h>
#include <jansson.h>
#include <libxml/tree.h>
#include <limits.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/child.h"
#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/sha256.h"
#include "base/state.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cluster/cluster_state.h"
#include "cluster/cluster_tools.h"
#include "cluster/forecast.h"

#define ANSWERS_FILE STATE_DIR "/forecast.json"
#define ANSWERS_MAX  (16 << 20)
#define VERSION      1
#define ANSWER_LASTS 60 /* seconds */
#define GRAPH_MAX    (64 << 20)
#define SAVE         "--save-"

static long long now(void)
{
	struct timespec time = { 0 };

	clock_gettime(CLOCK_BOOTTIME, &time);
	return time.tv_sec;
}

/* With its end, so that two texts are not taken for one. */
static void take_text(struct sha256 *hash, const char *text)
{
	sha256_take(hash, text, strlen(text) + 1);
}

/* Another release of the program may answer otherwise. */
static void take_program(struct sha256 *hash, const char *name)
{
	char path[PATH_MAX] = "", version[64] = "";
	struct stat status;

	if (program_find(name, path) == 0 && stat(path, &status) == 0)
		snprintf(version, sizeof(version), "%lld %lld.%ld", (long long)status.st_size,
			(long long)status.st_mtim.tv_sec, status.st_mtim.tv_nsec);
	take_text(hash, path);
	take_text(hash, version);
}

/*
 * Names a question: the program, as it is now, its input, and its options, but for those that begin
 * with `without`.
 */
static void name_question(
	const struct cluster_call *call, const char *without, char ret_key[TRIAL_KEY_MAX])
{
	uint8_t digest[SHA256_SIZE];
	struct sha256 hash;

	sha256_begin(&hash);
	take_program(&hash, call->argv[0]);
	for (int i = 1; call->argv[i]; i++)
		if (strncmp(call->argv[i], without, strlen(without)) != 0)
			take_text(&hash, call->argv[i]);
	take_text(&hash, call->input);
	sha256_end(&hash, digest);
	for (int i = 0; i < SHA256_SIZE; i++)
		snprintf(ret_key + 2 * i, 3, "%02x", digest[i]);
}

/* The answers that still count; an empty object if there are none. For json_decref(). */
static json_t *load_answers(void)
{
	size_t size;
	auto_free char *text = file_text(ANSWERS_FILE, ANSWERS_MAX, &size);
	json_t *file = text ? json_loadb(text, size, 0, NULL) : NULL;
	json_t *answers = json_object(), *answer;
	const char *key;

	if (json_integer_value(json_object_get(file, "version")) == VERSION)
		json_object_foreach (json_object_get(file, "answers"), key, answer) {
			long long age = now() - json_integer_value(json_object_get(answer, "at"));

			if (age >= 0 && age < ANSWER_LASTS)
				json_object_set(answers, key, answer);
		}
	json_decref(file);
	return answers;
}

static char *copy_text(const json_t *answer, const char *name)
{
	const char *text = json_string_value(json_object_get(answer, name));

	return text ? strdup(text) : NULL;
}

/* Looks an answer up. The texts are the caller's; false if there is none. */
static bool find_answer(const json_t *answers, const char *key, char **ret_said, char **ret_graph)
{
	const json_t *answer = json_object_get(answers, key);

	*ret_said = copy_text(answer, "said");
	*ret_graph = copy_text(answer, "graph");
	if (*ret_said && *ret_graph)
		return true;
	free(*ret_said);
	free(*ret_graph);
	*ret_said = *ret_graph = NULL;
	return false;
}

/* Adds an answer of now. */
static void add_answer(json_t *answers, const char *key, const char *said, const char *graph)
{
	json_object_set_new(answers, key,
		json_pack(
			"{s:I, s:s, s:s}", "at", (json_int_t)now(), "said", said, "graph", graph));
}

/* Writes them, if this user may. */
static void save_answers(const json_t *answers)
{
	json_t *file = json_pack("{s:i, s:O}", "version", VERSION, "answers", answers);
	auto_free char *text = json_dumps(file, JSON_COMPACT);

	if (text && state_make_folder() == 0 && access(STATE_DIR, W_OK) == 0)
		file_write(ANSWERS_FILE, text, strlen(text), 0600);
	json_decref(file);
}

/* Adds a file that the scheduler writes by a path, and that is gone when both have closed it. */
static int add_file(struct trial *trial, int count, const char *option, struct trial_file *ret)
{
	ret->fd = memfd_create("relevo", MFD_CLOEXEC);
	if (ret->fd < 0)
		return count;
	snprintf(ret->option, sizeof(ret->option), "%s/proc/%d/fd/%d", option, (int)getpid(),
		ret->fd);
	trial->argv[count++] = ret->option;
	return count;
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

static struct cluster_call prepare(struct trial *trial, const xmlNode *cib, const char *text)
{
	int count = 0, fails = 0;

	trial->saved.fd = -1;
	trial->argv[count++] = "crm_simulate";
	trial->argv[count++] = "--xml-pipe";
	trial->argv[count++] = "--output-as=xml";
	/* Else it makes one in pacemaker's own folder, and leaves it there when it is killed. */
	count = add_file(trial, count, SAVE "output=", &trial->cib);
	if (trial->site) {
		/* With --simulate it would also show the end, which takes as long again. */
		trial->argv[count++] = "--run";
		if (!trial->quorate)
			trial->argv[count++] = "--quorum=0";
		count = add_file(trial, count, SAVE "graph=", &trial->saved);
	}
	for (const xmlNode *node = cib_next_node(cib, NULL);
		trial->site && node && fails < CLUSTER_NODES_MAX; node = cib_next_node(cib, node))
		if (forecast_fails(node, trial->site, trial->host)) {
			snprintf(trial->fail[fails], TRIAL_OPTION_MAX, "--node-fail=%s",
				xml_get(node, "uname"));
			trial->argv[count++] = trial->fail[fails++];
		}
	return (struct cluster_call){ .argv = trial->argv, .input = text };
}

/* NULL if the scheduler has written none. */
static char *read_graph(const struct trial *trial)
{
	size_t size;
	char *text = trial->saved.fd < 0
			     ? NULL
			     : file_text(strchr(trial->saved.option, '/'), GRAPH_MAX, &size);

	if (text && size)
		return text;
	free(text);
	return NULL;
}

void scheduler_try(struct trial trials[], struct cluster_call calls[], int count,
	const xmlNode *cib, const char *text, const struct deadline *deadline)
{
	json_t *answers = load_answers();
	bool learned = false;

	remove_old_copies();
	for (int i = 0; i < count; i++) {
		calls[i] = prepare(&trials[i], cib, text);
		name_question(&calls[i], SAVE, trials[i].key);
		find_answer(answers, trials[i].key, &calls[i].text, &trials[i].graph);
		calls[i].size = calls[i].text ? strlen(calls[i].text) : 0;
	}
	cluster_call_all(calls, count, deadline);
	for (int i = 0; i < count; i++) {
		struct trial *trial = &trials[i];

		if (trial->graph || calls[i].error || calls[i].status)
			continue;
		trial->graph = read_graph(trial);
		if (!trial->graph)
			continue;
		add_answer(answers, trial->key, calls[i].text, trial->graph);
		learned = true;
	}
	if (learned)
		save_answers(answers);
	json_decref(answers);
}

void trial_free(struct trial *trial)
{
	free(trial->graph);
	if (trial->cib.fd >= 0)
		close(trial->cib.fd);
	if (trial->saved.fd >= 0)
		close(trial->saved.fd);
}

char *scheduler_skip_validation(const char *text, const xmlNode *cib)
{
	static const char old[] = "validate-with=\"pacemaker-3.", none[] = "validate-with=\"none\"";
	int major = 0, minor = 0;
	char *copy, *at, *end;

	sscanf(xml_get(cib, "crm_feature_set"), "%d.%d", &major, &minor);
	if (major != 3 || minor >= 20)
		return NULL;
	copy = strdup(text);
	at = copy ? strstr(copy, old) : NULL;
	end = at ? strchr(at + strlen(old), '"') : NULL;
	if (!end || memchr(copy, '>', (size_t)(at - copy))) {
		free(copy);
		return NULL;
	}
	memset(at, ' ', (size_t)(end + 1 - at));
	memcpy(at, none, strlen(none));
	return copy;
}
