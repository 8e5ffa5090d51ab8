// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * mirror_attributes: the promotion score, and what else pacemaker keeps of a mirror. Files beside
 * the instance's state hold the score that is wanted, the one that was set, when the progress was
 * set, and whether the only good copy is here.
 */
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/log.h"
#include "base/parallel.h"
#include "base/state.h"
#include "cib/pacemaker.h"
#include "drbd/drbd.h"
#include "drbd/mirror_record.h"
#include "drbd/mirror_tools.h"
#include "mirror_attributes.h"
#include "mirror_score.h"
#include "mirror_settings.h"

#define TOOL_TIMEOUT     20000 /* ms for one call, which takes about 20 */
#define SCORE_TIMEOUT    90    /* s for a detached process, with its wait for another */
#define PROGRESS_TIMEOUT 60
#define UPDATE_TIMEOUT   (PROGRESS_TIMEOUT + TOOL_TIMEOUT / 1000) /* s, with the wait for another */
#define PROGRESS_PAUSE   60000 /* ms until the progress is set again */
#define QUERY_TIMEOUT    5000

/*
 * Until then another node's score may be older than the loss of the quorum: DRBD notices a lost
 * connection within 10 seconds (ping-int), and a monitor comes every 11.
 */
#define RIVAL_TIMEOUT 30000
#define RIVAL_PAUSE   2 /* s between two looks at it */

/* Runs a tool. True if it succeeds; else logs that it cannot do `what`. */
static bool run_tool(const char *argv[], const char *what)
{
	struct pacemaker_call call = { .argv = argv };
	struct deadline deadline = deadline_start(TOOL_TIMEOUT);

	if (pacemaker_run(&call, &deadline, NULL) == PACEMAKER_DONE)
		return true;
	log_line(LOG_WARNING, "cannot %s: %s", what, call.said);
	return false;
}

/* Reads a key of the file NAME.KIND; NULL if it is not there. */
static const char *read_key(const char *name, const char *kind, const char *key, char value[24])
{
	struct state state;
	char file[192];

	snprintf(file, sizeof(file), "%s.%s", name, kind);
	return state_load(&state, file) < 0 ? NULL : state_get(&state, key, value, 24);
}

/* If there is no room for the file, removes it: it would have an older score. */
static void write_score(const char *name, const char *kind, const char *score, bool stranded)
{
	struct state state;
	char file[192];

	snprintf(file, sizeof(file), "%s.%s", name, kind);
	state_load(&state, file);
	state.text[0] = '\0';
	if (state_set(&state, "score", score) < 0 ||
		state_set(&state, "stranded", stranded ? "yes" : NULL) < 0 ||
		state_save(&state) < 0)
		state_remove(file);
}

static bool score_is(const char *name, const char *kind, const char *wanted)
{
	char score[24];

	return read_key(name, kind, "score", score) && strcmp(score, wanted) == 0;
}

/* Sets the node attribute or, with NULL, removes it. True if it succeeds. */
static bool set_attribute(const char *name, const char *value)
{
	char what[DRBD_NAME_MAX + 64];
	const char *set[] = { "attrd_updater", "--name", name, "--update", value, NULL };
	const char *unset[] = { "attrd_updater", "--name", name, "--delete", NULL };

	snprintf(what, sizeof(what), "set the node attribute '%s'", name);
	return run_tool(value ? set : unset, what);
}

/* Of the attribute with the promotion score, as crm_master has it. */
static void name_promotion_score(char ret[256])
{
	const char *instance = getenv("OCF_RESOURCE_INSTANCE");

	snprintf(ret, 256, "master-%s", instance ? instance : "");
}

/* Pacemaker before 2.1 has no crm_attribute --promotion. */
static bool set_promotion_score(const char *wanted)
{
	char what[64], name[256];
	const char *set[] = { "crm_attribute", "--name", name, "--lifetime", "reboot", "--update",
		wanted, NULL };
	const char *unset[] = { "crm_attribute", "--name", name, "--lifetime", "reboot", "--delete",
		NULL };

	name_promotion_score(name);
	snprintf(what, sizeof(what), "set the promotion score %s", wanted);
	return run_tool(strcmp(wanted, "0") == 0 ? unset : set, what);
}

/*
 * The best value of another node in lines such as: name="master-r0" host="b" value="1000"
 * -EBADMSG: there is no such line.
 */
static long find_rival(const char *text)
{
	char host[256];
	long best = -EBADMSG, score;

	while ((text = strstr(text, " host=\""))) {
		int fields = sscanf(text, " host=\"%255[^\"]\" value=\"%ld", host, &score);

		if (fields < 2 || mirror_meta_is_self(host))
			score = 0;
		if (score > best)
			best = score;
		text++;
	}
	return best;
}

/* The best promotion score of the other nodes; 0: none has one. -errno: nobody says. */
static long ask_rival(void)
{
	char name[256];
	const char *argv[] = { "attrd_updater", "--name", name, "--query", "--all", NULL };
	struct pacemaker_call call = { .argv = argv };
	struct deadline deadline = deadline_in(QUERY_TIMEOUT);
	auto_free char *text = NULL;
	int r;

	name_promotion_score(name);
	r = pacemaker_run(&call, &deadline, &text);
	if (r < 0)
		return r;
	return r == PACEMAKER_DONE ? find_rival(text) : r == PACEMAKER_NO_SUCH ? 0 : -EIO;
}

struct score_job {
	const char *name;                   /* the state of the instance */
	char score[24];                     /* that is wanted, if no file says so */
	const struct mirror_scores *scores; /* of a stranded primary, or NULL */
	char attribute[DRBD_NAME_MAX + 24]; /* that has the score; "": it is the promotion score */
};

/* What a stranded primary does. */
static enum mirror_claim claim_score(const struct score_job *job, bool late)
{
	long rival = ask_rival();

	late |= score_is(job->name, "told", "0"); /* it has yielded before */
	if (rival < 0)
		return late || rival == -ENOENT ? MIRROR_YIELDS : MIRROR_LOOKS_AGAIN;
	return mirror_claim(job->scores, rival, late);
}

/* Sets the score that is wanted by now. False if that is not certain yet. */
static bool set_current_score(const struct score_job *job, const struct deadline *wait, bool late)
{
	auto_close int fd = state_lock(job->name, wait);
	enum mirror_claim claim = MIRROR_YIELDS;
	char wanted[24], yes[24];
	bool stranded = read_key(job->name, "wanted", "stranded", yes), done;

	if (!read_key(job->name, "wanted", "score", wanted)) {
		snprintf(wanted, sizeof(wanted), "%s", job->score);
		stranded = job->scores;
	}
	if (fd < 0 || (stranded && !job->scores))
		return true; /* the process that knows the scores follows */
	if (stranded)
		claim = claim_score(job, late);
	if (claim == MIRROR_STAYS)
		snprintf(wanted, sizeof(wanted), "%ld", job->scores->best);
	if (claim == MIRROR_LOOKS_AGAIN || score_is(job->name, "told", wanted))
		return claim != MIRROR_LOOKS_AGAIN;
	if (*job->attribute)
		done = set_attribute(job->attribute, strcmp(wanted, "-1") == 0 ? NULL : wanted);
	else
		done = set_promotion_score(wanted);
	if (done)
		write_score(job->name, "told", wanted, false);
	return true;
}

/* In the detached process. */
static void set_wanted_score(void *data)
{
	struct deadline wait = deadline_start(SCORE_TIMEOUT * 1000L);
	struct deadline rival = deadline_in(RIVAL_TIMEOUT);

	while (!set_current_score(data, &wait, !deadline_left(&rival)))
		sleep(RIVAL_PAUSE);
}

static void set_score(struct score_job *job, long score, bool always)
{
	const char *name = job->name;
	char text[24], told[192];

	if (!pacemaker_is_caller())
		return;
	snprintf(text, sizeof(text), "%ld", score);
	if (!always && !job->scores && score_is(name, "told", text) &&
		score_is(name, "wanted", text))
		return;
	write_score(name, "wanted", text, job->scores);
	snprintf(job->score, sizeof(job->score), "%s", text);
	snprintf(told, sizeof(told), "%s.told", name);
	if (always)
		state_remove(told);
	if (detached_run(set_wanted_score, job, SCORE_TIMEOUT) < 0)
		log_line(LOG_WARNING, "cannot set the promotion score: no process can be started");
}

void mirror_set_score(const char *name, long score, bool always)
{
	struct score_job job = { .name = name };

	set_score(&job, score, always);
}

void mirror_set_score_stranded(const char *name, const struct mirror_scores *scores, bool always)
{
	struct score_job job = { .name = name, .scores = scores };

	set_score(&job, 0, always);
}

void mirror_set_data_score(const char *name, const char *resource, long score, bool always)
{
	struct score_job job = { .name = name };

	snprintf(job.attribute, sizeof(job.attribute), "mirror-%.127s-score", resource);
	set_score(&job, score, always);
}

struct progress_job {
	struct mirror *mirror;
	char file[200]; /* is there as long as the attribute is to be */
};

/* Sets mirror-RESOURCE-KIND, or removes it. True if it succeeds. */
static bool tell(const struct mirror *mirror, const char *kind, const char *value)
{
	char name[DRBD_NAME_MAX + 24];

	snprintf(name, sizeof(name), "mirror-%s-%s", mirror->resource, kind);
	return set_attribute(name, value);
}

/* While the file FILE.unsent exists, the last update of FILE's attribute has failed or is due. */
static int load_unsent(const char *file, struct state *ret)
{
	char name[256];

	snprintf(name, sizeof(name), "%s.unsent", file);
	return state_load(ret, name);
}

static bool needs_retry(const char *file)
{
	struct state state;

	return load_unsent(file, &state) == 0;
}

/* Attributes are written only on change, so a lost update would otherwise stay wrong for good. */
static void record_update(const char *file, bool succeeded)
{
	struct state state;
	int r = load_unsent(file, &state);

	if (succeeded && r == 0)
		unlink(state.path);
	else if (!succeeded && r == -ENOENT)
		state_save(&state);
}

/* Pacemaker kills a monitor that it cancels, so the update counts as lost until it is sent. */
static bool remove_before_update(const char *file)
{
	record_update(file, false);
	return state_remove(file) == 0;
}

/* In a detached process. */
static void set_current_progress(void *data)
{
	struct progress_job *job = data;
	struct deadline deadline = deadline_start(TOOL_TIMEOUT);
	auto_close int fd = state_lock(job->file, &deadline);
	const struct drbd *drbd = &job->mirror->drbd;
	struct state state;
	char value[64];
	size_t used;

	if (fd < 0 || state_load(&state, job->file) < 0 ||
		mirror_look(job->mirror, false, &deadline) != 1 || !drbd->resync.known)
		return; /* the resync is over */
	used = (size_t)snprintf(value, sizeof(value), "%d.%d%%", drbd->resync.permille / 10,
		drbd->resync.permille % 10);
	if (drbd->resync.seconds >= 0)
		snprintf(value + used, sizeof(value) - used, " finish %ld:%02ld:%02ld",
			drbd->resync.seconds / 3600, drbd->resync.seconds / 60 % 60,
			drbd->resync.seconds % 60);
	tell(job->mirror, "resync", value);
}

/* In a detached process. */
static void remove_progress(void *data)
{
	struct progress_job *job = data;
	struct deadline wait = deadline_start(PROGRESS_TIMEOUT * 1000L);
	auto_close int fd = state_lock(job->file, &wait);

	record_update(job->file, fd >= 0 && tell(job->mirror, "resync", NULL));
}

static bool is_resyncing(const struct drbd *drbd)
{
	for (int i = 0; i < drbd->peers; i++)
		if (drbd->peer[i].source || drbd->peer[i].target)
			return true;
	return false;
}

void mirror_set_progress(const char *name, struct mirror *mirror)
{
	struct progress_job job = { .mirror = mirror };
	struct state state;
	char text[24];
	long long past;
	int r;

	if (!pacemaker_is_caller())
		return;
	snprintf(job.file, sizeof(job.file), "%s.resync", name);
	r = state_load(&state, job.file);
	if (!is_resyncing(&mirror->drbd)) {
		if ((r == 0 && remove_before_update(job.file)) || needs_retry(job.file))
			detached_run(remove_progress, &job, UPDATE_TIMEOUT);
		return;
	}
	past = r == 0 && state_get(&state, "told", text, sizeof(text))
		       ? deadline_now() - atoll(text)
		       : PROGRESS_PAUSE;
	if (past >= 0 && past < PROGRESS_PAUSE)
		return;
	state.text[0] = '\0';
	snprintf(text, sizeof(text), "%lld", deadline_now());
	if (r != -ENAMETOOLONG && state_set(&state, "told", text) == 0 && state_save(&state) == 0)
		detached_run(set_current_progress, &job, PROGRESS_TIMEOUT);
}

/* An attribute mirror-RESOURCE-KIND that is there as long as the file NAME.SUFFIX. */
struct note {
	const char *kind, *suffix, *key;
	const char *shown; /* the attribute's value; NULL: that of the key */
};

struct note_job {
	const struct mirror *mirror;
	const struct note *note;
	char file[200];
};

/* In a detached process. It reads the file itself, so that of several the last one wins. */
static void tell_note(void *data)
{
	const struct note_job *job = data;
	const struct note *note = job->note;
	struct deadline wait = deadline_start(PROGRESS_TIMEOUT * 1000L);
	auto_close int fd = state_lock(job->file, &wait);
	char text[MIRROR_REASON_MAX];
	const char *value = NULL;
	struct state state;

	if (state_load(&state, job->file) == 0)
		value = note->shown ? note->shown
				    : state_get(&state, note->key, text, sizeof(text));
	record_update(job->file, fd >= 0 && tell(job->mirror, note->kind, value));
}

/* Writes the file, or with NULL removes it, and tells the cluster if that has changed anything. */
static void set_note(
	const char *name, const struct mirror *mirror, const struct note *note, const char *value)
{
	struct note_job job = { .mirror = mirror, .note = note };
	bool has_changed = false;
	struct state state;
	int r;

	if (!pacemaker_is_caller())
		return;
	snprintf(job.file, sizeof(job.file), "%s.%s", name, note->suffix);
	r = state_load(&state, job.file);
	if (r == -ENAMETOOLONG)
		return;
	if (!value)
		has_changed = r == 0 && remove_before_update(job.file);
	else if (r < 0 || !note->shown)
		has_changed = state_set(&state, note->key, value) == 0 && state_save(&state) == 0;
	if (has_changed || needs_retry(job.file))
		detached_run(tell_note, &job, UPDATE_TIMEOUT);
}

void mirror_set_only_copy(const char *name, struct mirror *mirror)
{
	static const struct note note = { "only-copy", "only", "copy", "yes" };

	set_note(name, mirror, &note,
		drbd_is_only_copy(&mirror->drbd) && !mirror->drbd.unverified ? "only" : NULL);
}

void mirror_set_problem(const char *name, struct mirror *mirror, const char *reason)
{
	static const struct note note = { "problem", "problem", "reason", NULL };

	set_note(name, mirror, &note, reason);
}

void mirror_set_state(const char *name, struct mirror *mirror, const char *codes)
{
	static const struct note note = { "state", "state", "codes", NULL };

	set_note(name, mirror, &note, codes);
}

bool mirror_is_of_cluster(const char *resource)
{
	const char *argv[] = { "crm_resource", "--resource", resource, "--query-xml", NULL };
	struct pacemaker_call call = { .argv = argv };
	struct deadline deadline = deadline_in(QUERY_TIMEOUT);

	return pacemaker_run(&call, &deadline, NULL) != PACEMAKER_NO_SUCH;
}
