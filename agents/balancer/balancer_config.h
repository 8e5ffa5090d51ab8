/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What a balancer is started with: its environment and its configuration files. */
#ifndef RELEVO_BALANCER_CONFIG_H
#define RELEVO_BALANCER_CONFIG_H

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

/*
 * The environment in which a balancer runs: the variables that its configuration may use, and the
 * options that the distribution's systemd unit adds to its command line. They are in a file as
 * systemd's EnvironmentFile= reads it (systemd.exec(5)); no shell is involved.
 */

/* Pure: true for an option that the agent sets, or that keeps the program in the foreground. */
bool balancer_sets_option(const char *word);

struct balancer_environment {
	char **list; /* "NAME=VALUE" of each variable; ends with NULL */
	size_t count;
	const char **options; /* ends with NULL; may be NULL if there is none */
	int option_count;
	char *texts[2]; /* what the options point into */
	int text_count;
};

/*
 * For a start: adds the variables of the file to those of this process. `path` NULL: those of the
 * files that the units of Debian and Red Hat name, if they are there. The options are those that
 * the units take from the variables EXTRAOPTS and OPTIONS, without what the agent sets itself. 0 or
 * -errno; free it in both cases.
 */
int balancer_environment_read(const char *path, struct balancer_environment *ret);

/* For a reload: the variables and options with which this process was started. Returns the same. */
int balancer_environment_copy(pid_t pid, struct balancer_environment *ret);
void balancer_environment_free(struct balancer_environment *environment);

/*
 * The configuration files of a balancer: those that parameter 'config' names, and whether those in
 * 'extraconf' are read before them or after them.
 */

/* As many paths as 'config' can hold: each takes at least a '/' and a space. */
#define BALANCER_FILES (PATH_MAX / 2)

struct balancer_files {
	const char *paths[BALANCER_FILES + 1]; /* ends with NULL */
	int count;
	char text[PATH_MAX]; /* what they point into */
};

/*
 * Pure: splits "/etc/a.cfg /etc/conf.d" into its paths. Each of them begins with '/', so that other
 * blanks belong to a path.
 */
void balancer_files_split(const char *config, struct balancer_files *ret);

/* The same, but the whole text is one path if there is such a file. */
void balancer_files_find(const char *config, struct balancer_files *ret);

/* True if both name the same files in the same order, perhaps by other paths. */
bool balancer_files_same(const char *config, const char *other);

/* True if `config` names only folders, and none of them has a file that HAProxy reads. */
bool balancer_files_none(const char *config);

/* Reads a file, or all files *.cfg of a folder, and calls `each` with the text of each. */
void balancer_files_read(const char *path, void (*each)(const char *text, void *data), void *data);

/* The same for the files named by -f in `words`, and for all that `config` names. */
void balancer_files_read_all(const char *config, const char *const *words,
	void (*each)(const char *text, void *data), void *data);

/*
 * True if HAProxy must read the files named by -f in `words` before `files`: they have the section
 * "global", or the only section "defaults". Else they come after `files`, whose defaults they use.
 */
bool balancer_files_words_first(const struct balancer_files *files, const char *const *words);

#endif
