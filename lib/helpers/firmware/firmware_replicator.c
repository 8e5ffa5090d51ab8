// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * firmware_replicator: qemu writes the UEFI variables in place, and swtpm renames a new file into
 * its directory. inotify reports both.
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
#include "base/file.h"
#include "base/log.h"
#include "base/process.h"
#include "base/state.h"
#include "firmware_replicator.h"
#include "guest/firmware_store.h"

#define START_MS     60000
#define LOCK_MS      2000
#define INTERVAL_MS  1000  /* between looks at qemu, and between attempts after an error */
#define RENEW_MS     10000 /* between writes of the record */
#define EXPIRY_MS    60000
#define READ_RETRIES 16

struct replicator {
	const struct replicator_settings *settings;
	struct firmware_store store;
	int events, signals;
	int watch[FIRMWARE_ITEMS]; /* -1: its time is compared at each interval instead */
	struct timespec modified[FIRMWARE_ITEMS];
	bool has_changed[FIRMWARE_ITEMS];
	char problem[REASON_MAX]; /* as the record has it */
	long long recorded;       /* when the record was last written */
};

static int write_record(struct replicator *replicator)
{
	char text[PROCESS_TEXT_MAX], expiry[24];
	struct process self;
	struct state record;
	int r = process_look(getpid(), &self);

	if (r < 0)
		return r;
	state_load(&record, replicator->settings->record); /* or an empty one */
	state_set(&record, "process", process_format(&self, text));
	state_set(&record, "store", replicator->settings->store);
	state_set(&record, "problem", *replicator->problem ? replicator->problem : NULL);
	replicator->recorded = deadline_now();
	snprintf(expiry, sizeof(expiry), "%lld", (replicator->recorded + EXPIRY_MS) / 1000);
	state_set(&record, "expires", expiry);
	return state_save(&record);
}

/*
 * Reads a file until two reads agree, which is then its content at one moment. Returns NULL and
 * sets errno: EAGAIN if it keeps changing.
 */
static char *read_snapshot(const char *path, size_t *ret_size)
{
	char *data = file_text_of_others(path, FIRMWARE_FILE_MAX, ret_size);

	for (int i = 0; data && i < READ_RETRIES; i++) {
		auto_free char *previous = data;
		size_t previous_size = *ret_size;

		data = file_text_of_others(path, FIRMWARE_FILE_MAX, ret_size);
		if (data && *ret_size == previous_size && memcmp(data, previous, *ret_size) == 0)
			return data;
	}
	if (data) {
		free(data);
		errno = EAGAIN;
	}
	return NULL;
}

/* A missing or empty file is never saved: libvirt deletes the TPM of a VM that has migrated. */
static int save_item(struct replicator *replicator, enum firmware_item item)
{
	const struct replicator_file *file = &replicator->settings->file[item];
	struct firmware_store *store = &replicator->store;
	int r = store->image ? 0 : firmware_store_open(store, replicator->settings->store);
	auto_free char *data = NULL;
	size_t size;

	if (r < 0 || (!replicator->has_changed[item] && store->copy[item].data))
		return r;
	data = read_snapshot(file->path, &size);
	if (!data && errno != ENOENT)
		return -errno;
	if (!data || size == 0)
		return store->copy[item].data ? 0 : -ENOENT;
	r = firmware_store_save(store, file->name, data, size);
	replicator->has_changed[item] = r < 0;
	return r;
}

/* A file that keeps changing is no problem, because its next event is already waiting. */
static void save_changes(struct replicator *replicator)
{
	const struct replicator_settings *settings = replicator->settings;
	char problem[REASON_MAX] = "";

	for (int item = 0; item < FIRMWARE_ITEMS; item++) {
		int r = settings->file[item].name ? save_item(replicator, item) : 0;

		if (r < 0 && r != -EAGAIN)
			snprintf(problem, sizeof(problem), "cannot copy '%.200s' to '%.150s': %s",
				settings->file[item].path, settings->store,
				firmware_store_error(r));
	}
	if (strcmp(problem, replicator->problem) == 0)
		return;
	if (*problem)
		log_line(LOG_WARNING, "%s", problem);
	memcpy(replicator->problem, problem, sizeof(problem));
	write_record(replicator);
}

/* Notes when the file was last modified. Returns true if that has changed. */
static bool update_time(struct replicator *replicator, enum firmware_item item)
{
	struct timespec old = replicator->modified[item];
	struct stat status;

	if (stat(replicator->settings->file[item].path, &status) < 0)
		return false;
	replicator->modified[item] = status.st_mtim;
	return old.tv_sec != status.st_mtim.tv_sec || old.tv_nsec != status.st_mtim.tv_nsec;
}

static void add_watch(struct replicator *replicator, enum firmware_item item)
{
	const struct replicator_file *file = &replicator->settings->file[item];
	char path[PATH_MAX];

	memcpy(path, file->path, sizeof(path));
	replicator->watch[item] = -1;
	if (!file->name)
		return;
	update_time(replicator, item);
	if (replicator->events >= 0)
		replicator->watch[item] =
			item == FIRMWARE_TPM
				? inotify_add_watch(replicator->events, dirname(path), IN_MOVED_TO)
				: inotify_add_watch(replicator->events, path, IN_MODIFY);
	if (replicator->watch[item] < 0)
		log_line(LOG_WARNING,
			"looks at '%s' once a second, because inotify cannot watch it (see sysctl fs.inotify)",
			file->path);
}

static void read_events(struct replicator *replicator)
{
	char buffer[4096] __attribute__((aligned(__alignof__(struct inotify_event))));
	const struct inotify_event *event;
	ssize_t size;

	while (replicator->events >= 0 &&
		(size = read(replicator->events, buffer, sizeof(buffer))) > 0) {
		for (const char *at = buffer; at < buffer + size;
			at += sizeof(*event) + event->len) {
			event = (const struct inotify_event *)at;
			for (int item = 0; item < FIRMWARE_ITEMS; item++) {
				bool is_own = event->wd == replicator->watch[item];

				replicator->has_changed[item] |=
					is_own || event->mask & IN_Q_OVERFLOW;
				if (is_own && event->mask & IN_IGNORED)
					replicator->watch[item] = -1;
			}
		}
	}
	for (int item = 0; item < FIRMWARE_ITEMS; item++)
		if (replicator->watch[item] < 0 && update_time(replicator, item))
			replicator->has_changed[item] = true;
}

/* The lock stays open until the process ends. */
static int begin_replication(void *data)
{
	struct replicator *replicator = data;
	const struct replicator_settings *settings = replicator->settings;
	struct deadline deadline = deadline_in(LOCK_MS);
	sigset_t signals;
	int r = state_lock(settings->record, &deadline);

	if (r < 0)
		return r == -ETIMEDOUT ? -EBUSY : r;
	log_open("firmware", settings->guest);
	sigemptyset(&signals);
	sigaddset(&signals, SIGTERM);
	sigprocmask(SIG_SETMASK, &signals, NULL);
	replicator->signals = signalfd(-1, &signals, SFD_CLOEXEC);
	if (replicator->signals < 0)
		return -errno;
	replicator->events = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
	for (int item = 0; item < FIRMWARE_ITEMS; item++)
		add_watch(replicator, item);
	/* If a VM was migrated while paused, qemu writes its variables only when it resumes. */
	replicator->has_changed[FIRMWARE_VARIABLES] = !settings->is_paused;
	replicator->has_changed[FIRMWARE_TPM] = true;
	snprintf(replicator->problem, sizeof(replicator->problem),
		"the first write to '%s' has not finished", settings->store);
	r = write_record(replicator);
	if (r == 0)
		save_changes(replicator);
	return r;
}

static void replicate(void *data)
{
	struct replicator *replicator = data;
	bool is_last = false;

	while (!is_last) {
		struct pollfd polled[] = { { .fd = replicator->signals, .events = POLLIN },
			{ .fd = replicator->events, .events = POLLIN } };
		struct deadline interval = deadline_in(INTERVAL_MS);

		deadline_poll(&interval, polled, ARRAY_SIZE(polled));
		is_last = polled[0].revents || !process_alive(&replicator->settings->qemu);
		read_events(replicator);
		save_changes(replicator);
		if (deadline_now() - replicator->recorded >= RENEW_MS)
			write_record(replicator);
	}
}

int replicator_start(const struct replicator_settings *settings)
{
	struct replicator replicator = { .settings = settings };
	struct deadline deadline = deadline_in(START_MS);

	return background_start(
		"relevo-firmware", begin_replication, replicate, &replicator, &deadline);
}
