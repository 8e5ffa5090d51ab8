// SPDX-License-Identifier: GPL-2.0-or-later
/* image: runs qemu-img to copy and measure images, and sha256sum to verify a backup. */
#include "guest/images/image.h"

#include <dirent.h>
#include <fcntl.h>
#include <jansson.h>

#include "base/child.h"
#include "base/file.h"
#include "base/json.h"
#include "cli/common.h"
#include "cli/progress.h"

#define SUMS_MAX (1 << 20)

/* There is no time limit, because a disk may be arbitrarily large or slow. */
#define FOREVER (1LL << 40)

const char *image_missing_program(void)
{
	char path[PATH_MAX];

	if (program_find("qemu-img", path) < 0)
		return "qemu-img (install the package qemu-utils)";
	return program_find("sha256sum", path) < 0 ? "sha256sum (install the package coreutils)"
						   : NULL;
}

/* Returns 0, or -errno and the reason. A child that was killed has the status 128 + signal. */
static int explain_failure(
	int r, const struct child *child, const char *program, char why[REASON_MAX])
{
	size_t length = strlen(program);
	const char *reply = child->error;

	if (r < 0)
		snprintf(why, REASON_MAX, "%s cannot be run: %s", program, strerror(-r));
	if (r < 0 || child->status == 0)
		return r;
	if (strncmp(reply, program, length) == 0 && strncmp(reply + length, ": ", 2) == 0)
		reply += length + 2;
	snprintf(why, REASON_MAX, "%s", reply);
	if (!*reply)
		snprintf(why, REASON_MAX, "%s exited with %d", program, child->status);
	return -EIO;
}

int image_copy(const char *label, const char *const arguments[], char why[REASON_MAX])
{
	struct progress progress = { .what = label, .since = deadline_now() };
	struct words *argv = words_split("qemu-img convert -p");
	struct child child = { .take = progress_parse, .data = &progress };
	struct deadline deadline = deadline_in(FOREVER);
	int r;

	for (int i = 0; arguments[i]; i++)
		words_add(argv, arguments[i]);
	words_add(argv, NULL);
	child.argv = argv->word;
	r = child_run(&child, &deadline);
	r = explain_failure(r, &child, "qemu-img", why);
	if (r < 0 && isatty(STDERR_FILENO) && progress.next > 0 && progress.next <= 100)
		fputc('\n', stderr);
	return r;
}

static long long query_size(const char *const argv[], const char *path, char why[REASON_MAX])
{
	struct child child = { .argv = argv };
	struct deadline deadline = deadline_in(FOREVER);
	json_auto_t *info = NULL;
	const json_t *size;
	int r = child_run(&child, &deadline);

	r = explain_failure(r, &child, "qemu-img", why);
	if (r < 0)
		return r;
	info = json_read(child.output);
	size = json_object_get(info, "virtual-size");
	if (!json_is_number(size) || json_number_value(size) < 0 ||
		json_number_value(size) >= 0x1p62) {
		snprintf(why, REASON_MAX, "qemu-img does not report the size of '%s'", path);
		return -EIO;
	}
	return (long long)json_number_value(size);
}

long long image_size(const char *path, char why[REASON_MAX])
{
	return query_size(
		(const char *[]){ "qemu-img", "info", "--output=json", path, NULL }, path, why);
}

long long image_size_by_options(const char *options, char why[REASON_MAX])
{
	return query_size((const char *[]){ "qemu-img", "info", "--output=json", "--image-opts",
				  options, NULL },
		options, why);
}

int image_create(const char *path, const char *format, long long size, char why[REASON_MAX])
{
	const char *argv[] = { "qemu-img", "create", "-q", "-f", format, path,
		arena_printf("%lld", size), NULL };
	struct child child = { .argv = argv };
	struct deadline deadline = deadline_in(FOREVER);

	return explain_failure(child_run(&child, &deadline), &child, "qemu-img", why);
}

static int run_sha256sum(const char *directory, const char *const argv[], char **ret_text,
	size_t *ret_size, char why[REASON_MAX])
{
	struct child child = { .argv = argv };
	struct deadline deadline = deadline_in(FOREVER);
	auto_close int old_directory = open(".", O_PATH | O_DIRECTORY | O_CLOEXEC);
	int r = chdir(directory) < 0 ? -errno : 0;

	if (r == 0)
		r = child_capture(&child, &deadline, SUMS_MAX, ret_text, ret_size);
	if (old_directory >= 0 && fchdir(old_directory) < 0 && r == 0)
		r = -errno;
	return explain_failure(r, &child, "sha256sum", why);
}

int image_write_sums(const char *directory, char why[REASON_MAX])
{
	struct words *argv = words_split("sha256sum --");
	struct dirent **names = NULL;
	int count = scandir(directory, &names, NULL, alphasort), r;
	auto_free char *text = NULL;
	size_t size;

	r = count < 0 ? -errno : 0;
	for (int i = 0; i < count; i++)
		if (names[i]->d_name[0] != '.')
			words_add(argv, names[i]->d_name);
	words_add(argv, NULL);
	if (r == 0)
		r = run_sha256sum(directory, argv->word, &text, &size, why);
	else
		snprintf(why, REASON_MAX, "%s", strerror(-r));
	for (int i = 0; i < count; i++)
		free(names[i]);
	free(names);
	if (r < 0)
		return r;
	r = file_write(arena_printf("%s/" IMAGE_SUMS, directory), text, size, 0600);
	if (r < 0)
		snprintf(why, REASON_MAX, "%s", strerror(-r));
	return r;
}

int image_check_sums(const char *directory, char why[REASON_MAX])
{
	const char *argv[] = { "sha256sum", "--check", "--quiet", "--strict", IMAGE_SUMS, NULL };
	auto_free char *text = NULL;
	size_t size = 0;
	int r = run_sha256sum(directory, argv, &text, &size, why);

	if (r != -EIO)
		return r;
	if (size) /* "vda.qcow2: FAILED"; standard error has only the count */
		snprintf(why, REASON_MAX, "%.*s", (int)strcspn(text, "\n"), text);
	return -EBADMSG;
}
