// SPDX-License-Identifier: GPL-2.0-or-later
/* restic: only the reading of a whole backup takes a lock, which keeps a prune out. */
#include "storage/backups/restic.h"

#include <fcntl.h>
#include <jansson.h>
#include <sys/stat.h>

#include "base/child.h"
#include "base/json.h"
#include "cli/common.h"
#include "cli/format.h"
#include "cluster/data_records.h"

#define TAG      "relevo"
#define SHORT_ID 8

struct restic_options restic_options;

/* "rest:https://user:secret@host/" */
static bool has_password(const char *repository)
{
	const char *scheme = strstr(repository, "://"), *login = scheme ? scheme + 3 : "";

	return login[strcspn(login, "@/")] == '@' && strcspn(login, ":") < strcspn(login, "@");
}

enum exit_code restic_check_options(void)
{
	if (!restic_options.repository)
		return restic_options.password_file
			       ? cli_error(0, NULL, "--password-file needs --restic=REPOSITORY")
			       : EXIT_OK;
	if (has_password(restic_options.repository))
		return cli_error(0, "write the URL into a file, and give --restic=FILE",
			"the password in --restic would be visible to all users");
	return EXIT_OK;
}

/* A backup changes its directory, so a path becomes absolute. */
static void set_environment(void)
{
	auto_free char *path = realpath(restic_options.repository, NULL);
	struct stat info;
	bool is_file = path && stat(path, &info) == 0 && S_ISREG(info.st_mode);

	unsetenv(is_file ? "RESTIC_REPOSITORY" : "RESTIC_REPOSITORY_FILE");
	setenv(is_file ? "RESTIC_REPOSITORY_FILE" : "RESTIC_REPOSITORY",
		path ? path : restic_options.repository, 1);
	unsetenv("RESTIC_HOST"); /* it would filter the snapshots */
	if (!restic_options.password_file)
		return;
	unsetenv("RESTIC_PASSWORD_COMMAND");
	setenv("RESTIC_PASSWORD_FILE", restic_options.password_file, 1);
}

/* Reports a failure, and returns NULL. */
static json_t *query(const char *command)
{
	struct stream_child child;
	char why[REASON_MAX];
	json_t *reply = NULL;
	int r = stream_child_start(&child, words_split(command), false, why);

	if (r == 0) {
		FILE *output = fdopen(fcntl(child.fd, F_DUPFD_CLOEXEC, 0), "r");

		if (!output)
			abort();
		reply = json_loadf(output, JSON_DECODE_ANY, NULL);
		fclose(output);
		r = stream_child_finish(&child, why);
	}
	/* restic only warns of a snapshot that it cannot read, which may be the latest. */
	if (r == 0 && *child.output)
		cli_report("restic", "%.*s", (int)strcspn(child.output, "\n"), child.output);
	if (r == 0 && reply)
		return reply;
	json_decref(reply);
	cli_error(0, "check its name and password; restic init creates a repository",
		"cannot read the repository '%s': %s", restic_options.repository,
		r < 0 ? why : "restic's reply is not JSON");
	return NULL;
}

enum exit_code restic_open(void)
{
	json_auto_t *config = NULL;
	char path[PATH_MAX];

	if (program_find("restic", path) < 0 || program_find("nbdcopy", path) < 0)
		return cli_error(0, "install the packages restic and libnbd-bin",
			"--restic needs the programs restic and nbdcopy");
	set_environment();
	if (!getenv("RESTIC_PASSWORD_FILE") && !getenv("RESTIC_PASSWORD_COMMAND") &&
		!getenv("RESTIC_PASSWORD"))
		return cli_error(
			0, "give --password-file=FILE", "restic needs the repository's password");
	config = query("restic cat config --no-lock --quiet");
	return config ? EXIT_OK : EXIT_REFUSED;
}

/* Such as "2027-01-01T02:00:07.25+01:00". 0 for any other text. */
static double read_time(const json_t *snapshot)
{
	struct tm parts = { 0 }, zone = { 0 };
	char *rest = strptime(json_member(snapshot, "time"), "%Y-%m-%dT%H:%M:%S", &parts);
	double fraction = rest && *rest == '.' ? strtod(rest, &rest) : 0;

	if (!rest || !strptime(rest, "%z", &zone))
		return 0;
	return (double)(timegm(&parts) - zone.tm_gmtoff) + fraction;
}

static bool matches(const json_t *snapshot, const char *path, const char *id)
{
	const char *own = json_string_value(json_array_get(json_object_get(snapshot, "paths"), 0));

	return own && strcmp(own, path) == 0 &&
	       (!id || strncmp(json_member(snapshot, "id"), id, strlen(id)) == 0);
}

enum exit_code restic_find(const char *guest, const char *id, const char **ret_id)
{
	static const char hint[] = "restic snapshots lists the backups, and --id=ID chooses one";
	json_auto_t *list = query("restic snapshots --json --no-lock --quiet --tag=" TAG);
	const char *path = arena_printf("/%s.tar", guest);
	const json_t *latest = NULL;

	if (!list)
		return EXIT_REFUSED;
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *snapshot = json_array_get(list, i);

		if (!matches(snapshot, path, id))
			continue;
		if (latest && id)
			return cli_error(0, hint, "several ids begin with '%s'", id);
		if (latest && strcmp(json_member(latest, "hostname"),
				      json_member(snapshot, "hostname")) != 0)
			return cli_error(0, hint,
				"the repository has backups of several VMs named '%s'", guest);
		if (!latest || read_time(snapshot) > read_time(latest))
			latest = snapshot;
	}
	if (!latest)
		return cli_error(0, hint, "the repository has no backup of '%s'%s%s", guest,
			id ? " with the id " : "", id ? id : "");
	if (!id && record_is_in_future((long long)read_time(latest), time(NULL)))
		return cli_error(0, hint,
			"a backup of '%s' is dated in the future, %s, so the latest is unknown",
			guest, format_date((long long)read_time(latest)));
	*ret_id = arena_printf("%s", json_member(latest, "id"));
	cli_report(guest, "using the backup %.*s of %s", SHORT_ID, *ret_id,
		format_date((long long)read_time(latest)));
	return EXIT_OK;
}

int restic_start_backup(
	struct stream_child *ret, const char *guest, const char *uuid, char why[REASON_MAX])
{
	/* --force: there is no earlier snapshot whose file could be taken for unchanged. */
	struct words *argv = words_split("restic backup --stdin --force --json --quiet --tag=" TAG);

	words_add(argv, arena_printf("--stdin-filename=%s.tar", guest));
	words_add(argv, arena_printf("--host=%s", uuid));
	return stream_child_start(ret, argv, true, why);
}

int restic_start_dump(struct stream_child *ret, const char *guest, const char *id, bool reads_all,
	char why[REASON_MAX])
{
	struct words *argv = words_split("restic dump --quiet");

	if (!reads_all || restic_options.no_lock)
		words_add(argv, "--no-lock");
	words_add(argv, id);
	words_add(argv, arena_printf("/%s.tar", guest));
	return stream_child_start(ret, argv, false, why);
}

const char *restic_saved_id(const struct stream_child *child)
{
	const char *line = strstr(child->output, "{\"message_type\":\"summary\"");
	json_auto_t *summary = line ? json_loads(line, JSON_DISABLE_EOF_CHECK, NULL) : NULL;

	return arena_printf("%.*s", SHORT_ID, json_member(summary, "snapshot_id"));
}
