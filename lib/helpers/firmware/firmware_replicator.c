// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * firmware_replicator: qemu writes the UEFI variables in place, and swtpm renames a new file into
 * its directory. inotify reports both. A single change of the variables can be several hundred
 * thousand writes, so the file is read when it has come to rest, and otherwise once a second.
 */
#include <errno.h>
#include <libgen.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/inotify.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "base/background.h"
#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/log.h"
#include "base/process.h"
#include "base/state.h"
#include "firmware_replaced.h"
#include "firmware_replicator.h"
#include "firmware_writer.h"
#include "guest/firmware_file.h"
#include "guest/firmware_store.h"

#define START_MS     60000
#define LOCK_MS      2000
#define INTERVAL_MS  1000  /* between looks at qemu, and between attempts after an error */
#define RENEW_MS     10000 /* between writes of the record */
#define EXPIRY_MS    60000
#define LONG_REST_MS 3000  /* for FIRMWARE_SAVE_LONG_REST */
#define OVERDUE_MS   60000 /* a change is reported as unsaved, even if the writes go on */

struct watched_file {
	int watch;          /* -1: only its status is compared, at each interval */
	struct stat status; /* when it was last compared */
	bool is_current;    /* it has the VM's state, and not that of an earlier run here */
	bool is_pending;    /* the store may lack a change */
	long long pending_since, written,
		read; /* when the last write was seen, and the last read */
	int error;    /* of the last attempt to save it */
};

struct replicator {
	const struct replicator_settings *settings;
	struct firmware_store store;
	struct state record;
	int events, signals;
	struct watched_file file[FIRMWARE_ITEMS];
	char problem[REASON_MAX]; /* as the record has it */
	long long recorded;       /* when the record was last renewed */
	int kept; /* the copy from before a lost write: 1, -errno, or 0 without a loss */
};

static int write_record(struct replicator *replicator)
{
	struct state *record = &replicator->record;
	char text[PROCESS_TEXT_MAX], expiry[24];
	struct process self;
	int r = process_look(getpid(), &self);

	if (r < 0)
		return r;
	state_set(record, "process", process_format(&self, text));
	state_set(record, "qemu", process_format(&replicator->settings->qemu, text));
	state_set(record, "store", replicator->settings->store);
	state_set(record, "problem", *replicator->problem ? replicator->problem : NULL);
	replicator->recorded = deadline_now();
	snprintf(expiry, sizeof(expiry), "%lld", (replicator->recorded + EXPIRY_MS) / 1000);
	state_set(record, "expires", expiry);
	return state_save(record);
}

/* The claims of a predecessor remain valid for the same run of the VM and the same store. */
static void load_record(struct replicator *replicator)
{
	const struct replicator_settings *settings = replicator->settings;
	char store[PATH_MAX] = "", qemu[PROCESS_TEXT_MAX] = "", own[PROCESS_TEXT_MAX];

	state_load(&replicator->record, settings->record); /* or an empty one */
	state_get(&replicator->record, "store", store, sizeof(store));
	state_get(&replicator->record, "qemu", qemu, sizeof(qemu));
	if (strcmp(store, settings->store) != 0 ||
		strcmp(qemu, process_format(&settings->qemu, own)) != 0)
		*replicator->record.text = '\0';
	state_set(&replicator->record, "deferred", NULL);
}

static void note_write(struct watched_file *file)
{
	file->written = deadline_now();
	if (!file->is_pending)
		file->pending_since = file->written;
	file->is_pending = file->is_current = true;
}

/* Notes the file's status. Returns true if the file was modified or replaced since the last call.
 */
static bool update_status(struct replicator *replicator, enum firmware_item item)
{
	struct stat old = replicator->file[item].status, status;

	if (stat(replicator->settings->file[item].path, &status) < 0)
		return false;
	replicator->file[item].status = status;
	return old.st_ino != status.st_ino || old.st_mtim.tv_sec != status.st_mtim.tv_sec ||
	       old.st_mtim.tv_nsec != status.st_mtim.tv_nsec;
}

static void add_watch(struct replicator *replicator, enum firmware_item item)
{
	const struct firmware_place *place = &replicator->settings->file[item];
	struct watched_file *file = &replicator->file[item];
	char path[PATH_MAX];

	memcpy(path, place->path, sizeof(path));
	file->watch = -1;
	if (!place->name)
		return;
	update_status(replicator, item);
	note_write(file);
	/* If a VM was migrated while paused, qemu writes its variables only when it resumes. */
	file->is_current = item == FIRMWARE_TPM || !replicator->settings->is_paused ||
			   writer_has_claim(&replicator->record, item);
	if (replicator->events >= 0)
		file->watch =
			item == FIRMWARE_TPM
				? inotify_add_watch(replicator->events, dirname(path), IN_MOVED_TO)
				: inotify_add_watch(replicator->events, path, IN_MODIFY);
	if (file->watch < 0)
		log_line(LOG_WARNING,
			"looks at '%s' once a second, because inotify cannot watch it (see sysctl fs.inotify)",
			place->path);
}

/* Reads the queue only once, because a VM may fill it as fast as it is read. */
static void read_events(struct replicator *replicator)
{
	char buffer[4096] __attribute__((aligned(__alignof__(struct inotify_event))));
	ssize_t size =
		replicator->events < 0 ? 0 : read(replicator->events, buffer, sizeof(buffer));
	const struct inotify_event *event;

	for (int item = 0; item < FIRMWARE_ITEMS; item++) {
		struct watched_file *file = &replicator->file[item];
		bool is_written;

		if (!replicator->settings->file[item].name)
			continue;
		is_written = update_status(replicator, item);
		for (ssize_t at = 0; at < size; at += (ssize_t)(sizeof(*event) + event->len)) {
			event = (const struct inotify_event *)(buffer + at);
			is_written |= event->wd == file->watch || event->mask & IN_Q_OVERFLOW;
		}
		if (is_written)
			note_write(file);
	}
}

/* Returns 0 if the file may be saved now, -EAGAIN if it has to rest first, or its damage. */
static int check_moment(
	struct replicator *replicator, enum firmware_item item, const struct firmware_file *content)
{
	enum firmware_moment moment = writer_choose_moment(&replicator->store, item, content);
	const struct watched_file *file = &replicator->file[item];
	const char *path = replicator->settings->file[item].path;
	long long rest;

	/* A read that the VM's writes overtake also shows a gap. */
	if (content->check.has_gap && file->error != -ENOTRECOVERABLE &&
		!firmware_file_is_unchanged(content, path))
		return -EAGAIN;
	if (moment == FIRMWARE_SAVE_NEVER)
		return firmware_file_damage(content);
	if (moment == FIRMWARE_SAVE_NOW)
		return firmware_file_is_unchanged(content, path) ? 0 : -EAGAIN;
	read_events(replicator); /* of writes during the read */
	rest = file->read - file->written;
	return rest >= (moment == FIRMWARE_SAVE_AT_REST ? FIRMWARE_REST_MS : LONG_REST_MS)
		       ? 0
		       : -EAGAIN;
}

/*
 * The store follows the VM as soon as its variables are consistent again, as after a reboot from
 * inside. So the copy from before a lost write is kept at the first sign of the loss.
 */
static void keep_copy_before_loss(
	struct replicator *replicator, const struct firmware_file *content)
{
	const struct firmware_copy *copy = &replicator->store.copy[FIRMWARE_VARIABLES];
	const char *path = replicator->settings->file[FIRMWARE_VARIABLES].path;
	int r;

	if (replicator->kept > 0 ||
		!firmware_has_lost_write(copy->data, copy->size, content->data, content->size) ||
		!firmware_file_is_unchanged(content, path))
		return;
	r = firmware_keep_last_copy(FIRMWARE_VARIABLES, path, copy->data, copy->size);
	if (r != replicator->kept)
		log_line(LOG_WARNING,
			"'%s' was replaced, or has lost a write in a live migration (stop and start the VM); the store's copy %s%s",
			path, r > 0 ? "is kept beside it, as " : "cannot be kept beside it: ",
			r > 0 ? FIRMWARE_REPLACED_SUFFIX : strerror(-r));
	replicator->kept = r;
}

/* A missing file is no change: libvirt deletes the TPM of a VM that has migrated. */
static int save_item(struct replicator *replicator, enum firmware_item item)
{
	const struct firmware_place *place = &replicator->settings->file[item];
	struct firmware_store *store = &replicator->store;
	int r = store->image ? 0 : firmware_store_open(store, replicator->settings->store);
	auto_firmware_file struct firmware_file content = { 0 };

	replicator->file[item].read = deadline_now();
	if (r < 0 || (!replicator->file[item].is_current && store->copy[item].data))
		return r;
	writer_claim(&replicator->record, store, item, place);
	r = firmware_file_read(&content, item, place->path);
	if (r < 0)
		return r == -ENOENT && store->copy[item].data ? 0 : r;
	if (item == FIRMWARE_VARIABLES)
		keep_copy_before_loss(replicator, &content);
	r = check_moment(replicator, item, &content);
	if (r == 0)
		r = writer_save(&replicator->record, store, item, place, &content);
	/* The store has a new copy, which a later loss would destroy. */
	if (r == 0 && item == FIRMWARE_VARIABLES)
		replicator->kept = 0;
	/* An empty store takes a file with a gap, which is still to be reported. */
	return r == 0 && content.check.has_gap ? firmware_file_damage(&content) : r;
}

/* swtpm's file is complete at once, so it need not come to rest. */
static bool is_due(const struct watched_file *file, enum firmware_item item)
{
	long long now = deadline_now();
	long long rested = file->written + (item == FIRMWARE_TPM ? 0 : FIRMWARE_REST_MS);

	if (!file->is_pending)
		return false;
	if (now >= rested && (file->read < rested || file->error == 0))
		return true;
	return now - file->read >= FIRMWARE_BUSY_MS &&
	       now - file->pending_since >= FIRMWARE_BUSY_MS;
}

/* A write in progress is no problem, unless it does not end. */
static bool has_problem(const struct watched_file *file)
{
	long long now = deadline_now();

	if (file->error != -EAGAIN && file->error != -EUCLEAN)
		return file->error < 0;
	return now - file->written >= FIRMWARE_STALLED_MS ||
	       now - file->pending_since >= OVERDUE_MS;
}

static void save_changes(struct replicator *replicator)
{
	const struct replicator_settings *settings = replicator->settings;
	char problem[REASON_MAX] = "";

	for (int item = 0; item < FIRMWARE_ITEMS; item++) {
		struct watched_file *file = &replicator->file[item];

		if (is_due(file, item)) {
			file->error = save_item(replicator, item);
			file->is_pending = file->error < 0;
		}
		if (has_problem(file))
			writer_explain(
				file->error, settings->file[item].path, settings->store, problem);
	}
	if (strcmp(problem, replicator->problem) == 0)
		return;
	if (*problem)
		log_line(LOG_WARNING, "%s", problem);
	memcpy(replicator->problem, problem, sizeof(problem));
	write_record(replicator);
}

/* True while a file has not been read at rest since its last write. */
static bool is_settling(const struct replicator *replicator)
{
	for (int item = 0; item < FIRMWARE_ITEMS; item++) {
		const struct watched_file *file = &replicator->file[item];

		if (file->is_pending && file->read < file->written + FIRMWARE_REST_MS)
			return true;
	}
	return false;
}

/* During a burst, single writes do not wake the process. Returns false if it is to end. */
static bool await_changes(struct replicator *replicator)
{
	struct pollfd polled[] = { { .fd = replicator->signals, .events = POLLIN },
		{ .fd = replicator->events, .events = POLLIN } };
	bool is_burst = is_settling(replicator);

	poll(polled, is_burst ? 1 : 2, is_burst ? FIRMWARE_REST_MS : INTERVAL_MS);
	read_events(replicator);
	return !polled[0].revents && process_alive(&replicator->settings->qemu);
}

/* The lock stays open until the process ends. */
static int lock_record(const char *record)
{
	struct deadline deadline = deadline_in(LOCK_MS);
	int r = state_lock(record, &deadline);

	return r == -ETIMEDOUT ? -EBUSY : r;
}

static int begin_replication(void *data)
{
	struct replicator *replicator = data;
	const struct replicator_settings *settings = replicator->settings;
	int r = lock_record(settings->record);
	long long begin = deadline_now();
	sigset_t signals;

	if (r < 0)
		return r;
	log_open("firmware", settings->guest);
	sigemptyset(&signals);
	sigaddset(&signals, SIGTERM);
	sigprocmask(SIG_SETMASK, &signals, NULL);
	replicator->signals = signalfd(-1, &signals, SFD_CLOEXEC);
	if (replicator->signals < 0)
		return -errno;
	load_record(replicator);
	replicator->events = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
	for (int item = 0; item < FIRMWARE_ITEMS; item++)
		add_watch(replicator, item);
	snprintf(replicator->problem, sizeof(replicator->problem),
		"the first write to '%s' has not finished", settings->store);
	r = write_record(replicator);
	if (r < 0)
		return r;
	/* The first attempt is due at once, because it also records the claims. */
	for (int item = 0; item < FIRMWARE_ITEMS; item++)
		replicator->file[item].pending_since -= FIRMWARE_BUSY_MS;
	do
		save_changes(replicator);
	while (is_settling(replicator) && deadline_now() - begin < FIRMWARE_BUSY_MS &&
		await_changes(replicator));
	return 0;
}

static void replicate(void *data)
{
	struct replicator *replicator = data;

	while (await_changes(replicator)) {
		save_changes(replicator);
		if (deadline_now() - replicator->recorded >= RENEW_MS)
			write_record(replicator);
	}
	/* A VM that arrived paused may have resumed and written since the last look. */
	for (int item = 0; item < FIRMWARE_ITEMS; item++)
		if (replicator->file[item].is_current && replicator->store.image &&
			!writer_has_claim(&replicator->record, item))
			writer_claim(&replicator->record, &replicator->store, item,
				&replicator->settings->file[item]);
	if (writer_finish(&replicator->record, replicator->problem) < 0)
		log_line(LOG_WARNING, "%s", replicator->problem);
}

int replicator_start(const struct replicator_settings *settings)
{
	struct replicator replicator = { .settings = settings };
	struct deadline deadline = deadline_in(START_MS);

	return background_start(
		"relevo-firmware", begin_replication, replicate, &replicator, &deadline);
}

int replicator_finish(const char *record, char ret_problem[REASON_MAX])
{
	auto_close int lock = lock_record(record);
	struct state state;
	int r = lock < 0 ? lock : state_load(&state, record);

	if (r == 0)
		return writer_finish(&state, ret_problem);
	snprintf(ret_problem, REASON_MAX, "%s",
		r == -EBUSY ? "the replicator has not exited" : strerror(-r));
	return r;
}
