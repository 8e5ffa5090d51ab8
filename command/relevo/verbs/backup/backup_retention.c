// SPDX-License-Identifier: GPL-2.0-or-later
/* backup_retention: a backup that the administrator has renamed does not match, and is kept. */
#include "verbs/backup/backup_retention.h"

#include <dirent.h>
#include <fnmatch.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "cli/common.h"
#include "guest/firmware_file.h"
#include "guest/images/image.h"
#include "guest/storage_users.h"
#include "storage/backups/backup_files.h"
#include "storage/backups/backup_manifest.h"
#include "storage/disk_openers.h"

#define DIGITS       "[0-9][0-9]"
#define TIME_PATTERN "-" DIGITS DIGITS DIGITS DIGITS "T" DIGITS DIGITS DIGITS "Z"

/* TIME has no '-', because another VM may be called GUEST-2. */
#define LEFTOVER_PATTERN "-+([!-])" BACKUP_UNFINISHED

/* A larger file is read only if it has changed, or each night would read all backups. */
#define ALWAYS_VERIFY_BYTES (64 << 20)

struct retention {
	const struct backup_series *series;
	uid_t owner;
	bool is_newest_empty;
	bool keeps_damaged_variables; /* in one of the backups that --keep counts */
	struct storage_users users;
};

struct old_backup {
	const char *name;
	struct backup_files files;
	long long time, sequence;
	const char *damaged_file; /* or NULL; only a backup that is kept is checked */
	bool is_kept;
};

/* Lists the names in an open directory in alphabetical order. Returns 0 or -errno. */
static int list_directory(int directory_fd, struct words *ret)
{
	struct dirent **entries;
	int count = scandirat(directory_fd, ".", &entries, NULL, alphasort);

	if (count < 0)
		return -errno;
	for (int i = 0; i < count; i++) {
		if (strcmp(entries[i]->d_name, ".") != 0 && strcmp(entries[i]->d_name, "..") != 0)
			words_add(ret, arena_printf("%s", entries[i]->d_name));
		free(entries[i]);
	}
	free(entries);
	return 0;
}

static bool name_matches(const struct backup_series *series, const char *name, const char *pattern)
{
	size_t length = strlen(series->guest);

	return strncmp(name, series->guest, length) == 0 &&
	       fnmatch(pattern, name + length, FNM_EXTMATCH) == 0;
}

/* Opens a directory, unless it is a link or has another owner than the current backup. */
static int open_backup(const struct retention *retention, const char *name)
{
	auto_close int fd = openat(retention->series->target_fd, name, BACKUP_OPEN_FLAGS);
	struct stat info;

	if (fd < 0 || fstat(fd, &info) < 0 || info.st_uid != retention->owner)
		return -1;
	return steal_fd(&fd);
}

static bool is_regular(int directory_fd, const char *name)
{
	struct stat info;

	return fstatat(directory_fd, name, &info, AT_SYMLINK_NOFOLLOW) == 0 &&
	       S_ISREG(info.st_mode);
}

/* True for the temporary file of an interrupted file_write() of `own`. */
static bool is_temporary(const char *name, const char *own)
{
	size_t length = strlen(own);

	return strncmp(name, own, length) == 0 && name[length] == '.' &&
	       strspn(name + length + 1, "0123456789abcdef") == 8 && !name[length + 9];
}

/* True if relevo backup has written this file. Once there are checksums, they must list it. */
static bool is_own_file(int directory_fd, const struct backup_files *files, const char *name)
{
	if (!is_regular(directory_fd, name))
		return false;
	if (strcmp(name, BACKUP_LOCK) == 0 || strcmp(name, IMAGE_SUMS) == 0)
		return true;
	if (files->has_sums)
		return words_contain(&files->names, name) && words_contain(&files->listed, name);
	for (int i = 0; i < files->names.count; i++)
		if (is_temporary(name, files->names.word[i]))
			return true;
	return words_contain(&files->names, name);
}

static int remove_own_file(int directory_fd, const struct backup_files *files, const char *name)
{
	if (is_own_file(directory_fd, files, name) && unlinkat(directory_fd, name, 0) < 0)
		return -errno;
	return 0;
}

/* The definition and the lock go last, so that the next backup can finish an interrupted removal.
 */
int backup_remove_unfinished(int target_fd, const char *name, int directory_fd)
{
	struct words entries = { 0 };
	struct backup_files files;
	int r = list_directory(directory_fd, &entries);

	backup_files_read(directory_fd, &files);
	words_add(&files.names, BACKUP_LOCK);
	for (int i = 0; i < entries.count && r == 0; i++)
		if (!words_contain(&files.names, entries.word[i]))
			r = remove_own_file(directory_fd, &files, entries.word[i]);
	for (int i = 0; i < files.names.count && r == 0; i++)
		r = remove_own_file(directory_fd, &files, files.names.word[i]);
	return r == 0 && unlinkat(target_fd, name, AT_REMOVEDIR) < 0 ? -errno : r;
}

/*
 * Why it is unknown who uses the backups, or NULL. Other hosts are in the list only if the
 * directory is on a shared file system.
 */
static const char *find_doubt(const struct storage_users *users)
{
	if (users->cluster_error == -ETIMEDOUT)
		return arena_printf("it is unknown whether a VM uses it: %s", users->cluster_why);
	for (const struct storage_host *host = users->hosts; host; host = host->next) {
		const char *doubt = storage_find_doubt(host, NULL, NULL);

		if (doubt && host == users->hosts)
			return arena_printf("it is unknown whether a VM uses it: %s", doubt);
		if (doubt)
			return arena_printf("it is unknown whether a VM on '%s' uses it: %s",
				host->places.host, doubt);
	}
	return NULL;
}

/* Who uses a file of a backup, or NULL. A directory on NFS may be used from any host. */
static const char *find_user(const struct storage_users *users, const char *path, bool is_image)
{
	const struct storage_use *use = storage_next_use(users->hosts, path, NULL);

	if (!use)
		use = storage_find_remote_use(users, path, false, NULL, NULL);
	if (use)
		return use->user->title;
	return is_image
		       ? disk_identify_opener(users->self, disk_list_hosts(users, NULL, path), path)
		       : NULL;
}

/* Why a directory of this VM must not be deleted, or NULL. */
static const char *find_obstacle(struct retention *retention, const char *name, int directory_fd,
	const struct backup_files *files)
{
	const char *directory = arena_printf("%s/%s", retention->series->target, name);
	struct words entries = { 0 };
	struct words paths = { 0 };
	int r = list_directory(directory_fd, &entries);

	if (r < 0)
		return arena_printf("it cannot be read: %s", strerror(-r));
	for (int i = 0; i < entries.count; i++)
		if (!is_own_file(directory_fd, files, entries.word[i]))
			return arena_printf("'%s' in it is not part of a backup", entries.word[i]);
	if (!retention->users.hosts)
		storage_users_read(&retention->users);
	if (find_doubt(&retention->users))
		return find_doubt(&retention->users);
	words_add(&paths, directory);
	for (int i = 0; i < entries.count; i++)
		words_add(&paths, arena_printf("%s/%s", directory, entries.word[i]));
	storage_users_locate(&retention->users, &paths);
	for (int i = 0; i < paths.count; i++) {
		const char *file = i ? paths.word[i] + strlen(directory) + 1 : "";
		const char *user = find_user(
			&retention->users, paths.word[i], words_contain(&files->images, file));

		if (user)
			return arena_printf(
				*file ? "%s uses its file '%s'" : "%s uses it%s", user, file);
	}
	return find_doubt(&retention->users); /* the queries above may have failed */
}

/* Why a directory is not proven to be of this VM, or NULL. */
static const char *check_owner(const struct backup_series *series, const struct backup_files *files)
{
	if (!*files->uuid)
		return "it has no readable definition with a UUID";
	if (strcmp(files->uuid, series->uuid) != 0)
		return arena_printf("it is of a VM with the UUID %s, and this VM has %s",
			files->uuid, series->uuid);
	return NULL;
}

static void report_kept(const struct backup_series *series, const char *name, const char *why)
{
	cli_report(series->guest, "kept %s, because %s", name, why);
}

/* A killed backup has left a lock file, which a finished one has not, and nobody holds the lock. */
static void remove_leftover(struct retention *retention, const char *name)
{
	const struct backup_series *series = retention->series;
	auto_close int directory_fd = open_backup(retention, name), lock = -1;
	struct words entries = { 0 };
	struct backup_files files;
	const char *why = NULL;

	if (directory_fd < 0)
		return;
	lock = openat(directory_fd, BACKUP_LOCK, O_RDWR | O_CLOEXEC | O_NOFOLLOW);
	if (lock < 0 && unlinkat(series->target_fd, name, AT_REMOVEDIR) < 0)
		report_kept(series, name, "no interrupted backup has left it");
	if (lock < 0 || flock(lock, LOCK_EX | LOCK_NB) < 0 ||
		list_directory(directory_fd, &entries) < 0)
		return;
	backup_files_read(directory_fd, &files);
	if (entries.count > 1) /* more than the lock */
		why = check_owner(series, &files);
	if (entries.count > 1 && !why)
		why = find_obstacle(retention, name, directory_fd, &files);
	close(steal_fd(&lock)); /* NFS cannot remove an open file */
	if (why)
		report_kept(series, name, why);
	else
		backup_remove_unfinished(series->target_fd, name, directory_fd);
}

/* Lists the directory for backups, and takes the owner from `current`. Returns 0 or -errno. */
static int begin_retention(
	struct retention *retention, const char *current, struct words *ret_names)
{
	struct stat info;

	if (fstatat(retention->series->target_fd, current, &info, AT_SYMLINK_NOFOLLOW) < 0)
		return -errno;
	retention->owner = info.st_uid;
	return list_directory(retention->series->target_fd, ret_names);
}

void backup_remove_leftovers(const struct backup_series *series, const char *current)
{
	struct retention retention = { .series = series };
	struct words names = { 0 };

	begin_retention(&retention, current, &names);
	for (int i = 0; i < names.count; i++)
		if (name_matches(series, names.word[i], LEFTOVER_PATTERN) &&
			strcmp(names.word[i], current) != 0)
			remove_leftover(&retention, names.word[i]);
}

long long backup_next_sequence(const struct backup_series *series)
{
	struct words names = { 0 };
	long long last = 0;

	list_directory(series->target_fd, &names);
	for (int i = 0; i < names.count; i++) {
		struct backup_manifest manifest = { 0 };
		auto_close int fd = -1;

		if (name_matches(series, names.word[i], TIME_PATTERN))
			fd = openat(series->target_fd, names.word[i], BACKUP_OPEN_FLAGS);
		if (fd >= 0)
			backup_manifest_read(fd, &manifest);
		if (manifest.sequence > last)
			last = manifest.sequence;
	}
	return last + 1;
}

static long long time_in_name(const char *name)
{
	struct tm parts = { 0 };

	return strptime(strrchr(name, '-'), "-%Y%m%dT%H%M%SZ", &parts) ? timegm(&parts) : -1;
}

static bool is_later(struct timespec one, struct timespec other)
{
	return one.tv_sec != other.tv_sec ? one.tv_sec > other.tv_sec : one.tv_nsec > other.tv_nsec;
}

/* No program can set a file's change time back, so an earlier one shows that nobody wrote to it. */
static bool is_unchanged(int directory_fd, const struct backup_files *files, const char *name)
{
	struct stat file, sums;

	if (!words_contain(&files->listed, name) ||
		fstatat(directory_fd, name, &file, AT_SYMLINK_NOFOLLOW) < 0 ||
		fstatat(directory_fd, IMAGE_SUMS, &sums, 0) < 0)
		return false;
	if (file.st_size > ALWAYS_VERIFY_BYTES && is_later(sums.st_mtim, file.st_ctim) &&
		is_later(sums.st_ctim, file.st_ctim))
		return true;
	return backup_file_matches(directory_fd, files, name);
}

/* The first file that is missing or changed, or NULL. */
static const char *find_damage(int directory_fd, const struct backup_files *files)
{
	for (int i = 0; i < files->images.count; i++)
		if (!words_contain(&files->listed, files->images.word[i]))
			return files->images.word[i];
	for (int i = 0; i < files->listed.count; i++)
		if (!is_unchanged(directory_fd, files, files->listed.word[i]))
			return files->listed.word[i];
	return NULL;
}

/* Marks a backup as kept, and returns true if it is intact. */
static bool keep_backup(const struct retention *retention, struct old_backup *backup)
{
	if (!backup->is_kept) {
		auto_close int fd = open_backup(retention, backup->name);

		backup->damaged_file = find_damage(fd, &backup->files);
		backup->is_kept = true;
	}
	return !backup->damaged_file;
}

/*
 * Reads a backup. Returns why it is neither counted nor deleted, or NULL. If it is dated after the
 * newest one, nobody knows which of the two had the wrong clock.
 */
static const char *read_backup(
	const struct retention *retention, const char *name, long long now, struct old_backup *ret)
{
	auto_close int fd = open_backup(retention, name);
	struct backup_manifest manifest;
	const char *why;

	if (fd < 0)
		return "it is no directory, or has another owner";
	*ret = (struct old_backup){ .name = name, .time = time_in_name(name) };
	backup_files_read(fd, &ret->files);
	backup_manifest_read(fd, &manifest);
	why = check_owner(retention->series, &ret->files);
	if (why && !(*manifest.identity &&
			   strcmp(manifest.identity, retention->series->identity) == 0))
		return why;
	if (!manifest.is_known)
		return "its " BACKUP_MANIFEST " is damaged, or of a newer release";
	if (!ret->files.has_sums)
		return "its " IMAGE_SUMS " is missing or damaged";
	if (ret->time < 0)
		return "its name has no valid date";
	if (ret->time > now || manifest.time > now)
		return "it is dated in the future (check the clock, or delete it by hand)";
	if (manifest.time == ret->time)
		ret->sequence = manifest.sequence;
	return NULL;
}

static int compare_times(const void *one, const void *other)
{
	const struct old_backup *first = one, *second = other;

	return (first->time < second->time) - (first->time > second->time);
}

static int compare_sequences(const void *one, const void *other)
{
	const struct old_backup *first = one, *second = other;

	if (first->sequence == second->sequence)
		return compare_times(one, other);
	return first->sequence < second->sequence ? 1 : -1;
}

/*
 * Marks the newest backups, up to the `wanted`th intact one. They are chosen by their dates, and
 * also by their sequence numbers, because a clock that was behind makes a new backup look old.
 */
static void mark_newest(
	const struct retention *retention, struct old_backup backups[], int count, long wanted)
{
	long found = 0;

	qsort(backups, (size_t)count, sizeof(*backups), compare_sequences);
	for (int i = 0; i < count && found < wanted && backups[i].sequence; i++)
		found += keep_backup(retention, &backups[i]);
	found = 0;
	qsort(backups, (size_t)count, sizeof(*backups), compare_times);
	for (int i = 0; i < count && found < wanted; i++)
		found += keep_backup(retention, &backups[i]);
}

/* A VM on another host may have written to an image, which is then the only copy of that data. */
static const char *find_changed_image(int directory_fd, const struct backup_files *files)
{
	for (int i = 0; i < files->images.count; i++) {
		const char *image = files->images.word[i];

		if (is_regular(directory_fd, image) && !is_unchanged(directory_fd, files, image))
			return arena_printf("its image '%s' was changed after the backup", image);
	}
	return NULL;
}

static bool is_empty(const struct retention *retention, const char *name)
{
	auto_close int fd = open_backup(retention, name);
	struct backup_files files;

	backup_files_read(fd, &files);
	for (int i = 0; i < files.images.count; i++)
		if (!backup_disk_is_empty(arena_printf("%s/%s/%s", retention->series->target, name,
						  files.images.word[i]),
			    "qcow2"))
			return false;
	return true;
}

/* 1 if this backup's UEFI variables have a gap; 0 if not, or if it has none; or -errno. */
static int has_gap(const struct retention *retention, const char *name)
{
	const char *path =
		arena_printf("%s/%s/" FIRMWARE_VARIABLES_NAME, retention->series->target, name);
	auto_firmware_file struct firmware_file file = { 0 };
	int r = firmware_file_read(&file, FIRMWARE_VARIABLES, path);

	if (r < 0)
		return r == -ENOENT ? 0 : r;
	return file.check.has_gap;
}

/* A later backup without a gap proves nothing: a reboot closes the gap by dropping variables. */
static bool keeps_damaged_variables(const struct retention *retention, const char *newest,
	const struct old_backup backups[], int count)
{
	for (int i = 0; i < count; i++)
		if (backups[i].is_kept && has_gap(retention, backups[i].name) != 0)
			return true;
	return has_gap(retention, newest) != 0;
}

/*
 * Turns a backup into a leftover, and removes that. An interruption then leaves no damaged backup.
 * Returns 0, also if there is a reason to keep the backup, or -errno.
 */
static int remove_backup(struct retention *retention, const struct old_backup *backup)
{
	const struct backup_series *series = retention->series;
	const char *leftover = arena_printf("%s" BACKUP_UNFINISHED, backup->name);
	auto_close int fd = open_backup(retention, backup->name), lock = -1;
	const char *why = find_obstacle(retention, backup->name, fd, &backup->files);
	int r;

	if (!why)
		why = find_changed_image(fd, &backup->files);
	/* A lost VM may have been set up again with its old definition, and not be restored yet. */
	if (!why && retention->is_newest_empty && !is_empty(retention, backup->name))
		why = "it has data, and the VM's disks are empty now";
	if (!why && retention->keeps_damaged_variables && has_gap(retention, backup->name) <= 0)
		why = "the UEFI variables of a later backup are damaged";
	if (why) {
		report_kept(series, backup->name, why);
		return 0;
	}
	lock = openat(fd, BACKUP_LOCK, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	if (lock < 0 || renameat(series->target_fd, backup->name, series->target_fd, leftover) < 0)
		return -errno;
	close(steal_fd(&lock)); /* NFS cannot remove an open file */
	r = backup_remove_unfinished(series->target_fd, leftover, fd);
	if (r == 0)
		cli_report(series->guest, "removed the old backup %s", backup->name);
	return r;
}

static enum exit_code report_failure(const char *path, int error)
{
	cli_error(-error, NULL, "the backup is complete, but older ones in '%s' cannot be removed",
		path);
	return EXIT_PROBLEM;
}

enum exit_code backup_remove_expired(
	const struct backup_series *series, const char *newest, long keep)
{
	struct retention retention = { .series = series };
	enum exit_code code = EXIT_OK;
	struct words names = { 0 };
	int count = 0, r = begin_retention(&retention, newest, &names);
	struct old_backup *backups = arena_alloc((size_t)(names.count + 1) * sizeof(*backups));

	if (r < 0)
		return report_failure(series->target, r);
	for (int i = 0; i < names.count; i++) {
		const char *name = names.word[i], *why;

		if (!name_matches(series, name, TIME_PATTERN) || strcmp(name, newest) == 0)
			continue;
		why = read_backup(&retention, name, time_in_name(newest), &backups[count]);
		if (why)
			report_kept(series, name, why);
		else
			count++;
	}
	retention.is_newest_empty = count >= keep && is_empty(&retention, newest);
	mark_newest(&retention, backups, count, keep - 1);
	retention.keeps_damaged_variables =
		count >= keep && keeps_damaged_variables(&retention, newest, backups, count);
	for (int i = 0; i < count; i++) {
		const struct old_backup *backup = &backups[i];

		if (backup->damaged_file)
			cli_report(series->guest,
				"%s does not count as a backup, because its file '%s' is missing or changed",
				backup->name, backup->damaged_file);
		r = backup->is_kept ? 0 : remove_backup(&retention, backup);
		if (r < 0)
			code = report_failure(
				arena_printf("%s/%s", series->target, backup->name), r);
	}
	return code;
}
