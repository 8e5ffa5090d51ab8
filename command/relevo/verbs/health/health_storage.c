// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * health_storage: each device, and each directory of images, gets a process of its own, which is
 * abandoned if it hangs. The reads bypass the page cache.
 */
#include "verbs/health/health_storage.h"

#include <fcntl.h>
#include <sys/statvfs.h>

#include "base/json.h"
#include "base/parallel.h"
#include "cli/common.h"
#include "guest/disk_failure.h"
#include "guest/health_marks.h"

#define READ_MS     10000 /* a read that takes longer hangs */
#define QUICK_MS    1000  /* for all images of a directory */
#define WAIT_MS     1000
#define BLOCK_BYTES 4096
#define FREE_MIN    (1 << 20) /* bytes; with less, a file system is full */

/* A device, or the images in one directory. */
struct probe {
	enum dependency_kind kind;
	const char *subject; /* the device or the directory */
	struct words paths, resources;
};

struct reading {
	int error; /* the first errno, or 0 */
	bool is_full;
};

struct reads {
	const struct inventory *inventory;
	const struct words *questions;
	bool is_thorough; /* a host has asked, or a VM suffers */
	bool had_fault;
};

/* parallel_guarded() passes only a number to its work. */
static const struct probe *batch;
static struct reads manner;

/* 0, ENOSPC, EROFS or the errno of statvfs. Some file systems have no count of blocks or files. */
static int check_file_system(const char *path)
{
	struct statvfs system;

	if (statvfs(path, &system) < 0)
		return errno;
	if (system.f_flag & ST_RDONLY)
		return EROFS;
	if (system.f_blocks && system.f_bfree * system.f_frsize < FREE_MIN)
		return ENOSPC;
	return system.f_files && !system.f_ffree ? ENOSPC : 0;
}

/* 0 or an errno. A device that has lost its medium has no first block. */
static int read_block(const char *path, bool is_device)
{
	static _Alignas(BLOCK_BYTES) char block[BLOCK_BYTES];
	auto_close int fd = open(path, O_RDONLY | O_DIRECT | O_CLOEXEC);
	ssize_t size = fd < 0 ? -1 : pread(fd, block, sizeof(block), 0);

	if (size < 0)
		return errno;
	return size == 0 && is_device ? ENXIO : 0;
}

/* EROFS if an NFSv4 server has made its export read-only, which the mount does not show; or 0. */
static int check_export(const char *path)
{
	auto_close int fd = open(path, O_WRONLY | O_NONBLOCK | O_CLOEXEC);

	return fd < 0 && errno == EROFS ? EROFS : 0;
}

/* The inventory reports a missing image. */
static int keep_failure(const struct probe *probe, const char *path, int error)
{
	bool is_gone = error == ENOENT && probe->kind == DEPENDS_ON_DEVICE;

	return is_gone || disk_has_failed(path, error) ? error : 0;
}

/*
 * Slow storage is not hung, so its further images are left out while nothing depends on them. An
 * open for writing disturbs the host that uses the image, so it needs a suspicion too.
 */
static void read_disks(int number, void *result)
{
	const struct deadline quick = deadline_in(QUICK_MS);
	const struct probe *probe = &batch[number];
	struct reading *reading = result;

	*reading = (struct reading){ 0 };
	for (int i = 0; i < probe->paths.count && !reading->error &&
			(manner.is_thorough || deadline_left(&quick) > 0);
		i++)
		reading->error = keep_failure(probe, probe->paths.word[i],
			read_block(probe->paths.word[i], probe->kind != DEPENDS_ON_FILE));
	if (probe->kind == DEPENDS_ON_FILE && !reading->error) {
		int error = check_file_system(probe->paths.word[0]);

		if (!error && (manner.is_thorough || manner.had_fault))
			error = check_export(probe->paths.word[0]);
		reading->is_full = error == ENOSPC;
		reading->error = keep_failure(probe, probe->paths.word[0], error);
	}
}

static struct probe *list_probes(const struct inventory *inventory, int *ret_count)
{
	struct probe *probes = NULL;
	int count = 0;

	for (const struct dependency *one = inventory->each;
		one && one < inventory->each + inventory->count; one++) {
		const char *subject = one->name, *slash = strrchr(subject, '/');
		int at = 0;

		if (one->kind == DEPENDS_ON_INTERFACE || !slash)
			continue;
		if (one->kind == DEPENDS_ON_FILE)
			subject = arena_printf(
				"%.*s", (int)(slash - subject) + (slash == subject), subject);
		while (at < count && strcmp(probes[at].subject, subject) != 0)
			at++;
		if (at == count)
			arena_append(probes, count,
				(struct probe){ one->kind, subject, .paths = { 0 } });
		words_add_once(&probes[at].paths, one->name);
		words_add_once(&probes[at].resources, one->resource);
	}
	*ret_count = count;
	return probes;
}

static void judge_reading(const struct probe *probe, const struct reading *reading, int error,
	struct host_faults *faults)
{
	bool is_replica = probe->kind == DEPENDS_ON_REPLICA;
	const char *what = is_replica ? "the replica's disk" : "the storage", *text;
	enum fault_code code;

	if (error == -ETIMEDOUT || error == -EBUSY) {
		code = FAULT_STORAGE_HANGS;
		text = arena_printf("%s %s hangs", what, probe->subject);
	} else if (reading->error) {
		code = is_replica ? FAULT_REPLICA_FAILED : FAULT_STORAGE_ERRORS;
		text = arena_printf(
			"%s %s fails: %s", what, probe->subject, strerror(reading->error));
	} else if (reading->is_full) {
		code = FAULT_STORAGE_FULL;
		text = arena_printf("%s %s is full", what, probe->subject);
	} else {
		return;
	}
	host_faults_add(faults, code, probe->subject, text)->resources = probe->resources;
}

/* False if a disk could not be judged. */
static bool read_batch(const struct probe probes[], int count, struct host_faults *faults)
{
	const struct deadline deadline = deadline_in(READ_MS);
	struct reading readings[PARALLEL_MAX];
	const char *guards[PARALLEL_MAX];
	int errors[PARALLEL_MAX];

	for (int i = 0; i < count; i++)
		guards[i] = arena_printf("health-read-%08x",
			words_hash(&(struct words){ (const char *[]){ probes[i].subject }, 1 }));
	batch = probes;
	if (parallel_guarded(
		    read_disks, count, readings, sizeof(*readings), guards, errors, &deadline) < 0)
		return false;
	for (int i = 0; i < count; i++) {
		if (errors[i] && errors[i] != -ETIMEDOUT && errors[i] != -EBUSY)
			return false;
		judge_reading(&probes[i], &readings[i], errors[i], faults);
	}
	return true;
}

static bool read_all(const void *input, struct host_faults *faults, json_t *data)
{
	const struct reads *reads = input;
	int count;
	const struct probe *probes = list_probes(reads->inventory, &count);

	manner = *reads;
	for (int done = 0; done < count; done += PARALLEL_MAX)
		if (!read_batch(probes + done,
			    count - done < PARALLEL_MAX ? count - done : PARALLEL_MAX, faults))
			return false;
	json_object_set_new(data, "answers", json_text(words_join(reads->questions, " ")));
	return true;
}

void storage_reads_start(
	const struct inventory *inventory, const struct words *questions, bool had_fault)
{
	struct reads reads = { inventory, questions, questions->count > 0, had_fault };

	for (int i = 0; i < inventory->count; i++)
		if (inventory->each[i].kind == DEPENDS_ON_FILE)
			reads.is_thorough |= health_mark_is_set(
				HEALTH_MARK_SUFFERING, inventory->each[i].resource);
	job_start(READS_JOB, read_all, &reads, WAIT_MS);
}

void state_directories_check(struct host_faults *faults)
{
	static const char *const directories[] = { "/run", "/var/lib/corosync",
		"/var/lib/pacemaker", "/var/lib/libvirt", "/var/log/libvirt" };

	for (size_t i = 0; i < ARRAY_SIZE(directories); i++) {
		int error = check_file_system(directories[i]);

		if (error == ENOSPC || error == EROFS)
			host_faults_add(faults, FAULT_LACK, directories[i],
				arena_printf("the file system of %s is %s", directories[i],
					error == ENOSPC ? "full" : "read-only"))
				->hits_all = true;
	}
}
