// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_search: looks through libvirt's status files, so it needs no running libvirt daemon. */
#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>

#include "base/log.h"
#include "base/state.h"
#include "domain_condition.h"
#include "domain_owner.h"
#include "domain_search.h"
#include "guest/guest_status.h"
#include "guest/guest_tag.h"

/*
 * libvirt rewrites a VM's status file when the VM arrives, and migrate_from follows within so many
 * seconds, even if Pacemaker queues it behind other actions.
 */
#define ARRIVAL_DELAY_MAX 3600

/* What connects a running VM with the resource. */
struct clues {
	enum guest_tag_owner tag;
	bool has_defined_name; /* the name in the definition, though not its UUID */
	bool has_likely_name;  /* the name of the resource, or of the definition's file */
	bool migrated;         /* it came to this node by a migration */
	bool undefined;        /* this node has no usable definition */
	bool expected;         /* the resource's VM was sent here, and this VM may be that new */
};

enum ownership { OWNERSHIP_NONE, OWNERSHIP_POSSIBLE, OWNERSHIP_PROVEN };

struct search {
	const struct domain_claim *claim;
	const char *defined, *state;
	const char *directory;           /* of libvirt's status files */
	char file_stem[DOMAIN_NAME_MAX]; /* "web" for /etc/relevo/web.xml */
	time_t expected_since;           /* when migrate_from began; 0 if no VM is expected */
	const struct deadline *deadline;
	struct domain *found;
	int result; /* so far, as domain_search() returns it */
};

static enum ownership judge_clues(const struct clues *clues)
{
	if (clues->tag != GUEST_TAG_NONE)
		return clues->tag == GUEST_TAG_OURS ? OWNERSHIP_PROVEN : OWNERSHIP_NONE;
	if (clues->expected && clues->migrated &&
		(clues->has_defined_name || clues->has_likely_name))
		return OWNERSHIP_PROVEN;
	/* Only without a definition may the resource's VM have any name. */
	if (clues->expected && clues->migrated && clues->undefined)
		return OWNERSHIP_POSSIBLE;
	if (clues->has_defined_name && (clues->migrated || clues->expected))
		return OWNERSHIP_POSSIBLE;
	if (clues->has_likely_name && (clues->undefined || clues->expected))
		return OWNERSHIP_POSSIBLE;
	return OWNERSHIP_NONE;
}

static int load_expectation(struct state *ret, const char *state, char ret_name[NAME_MAX])
{
	snprintf(ret_name, NAME_MAX, "%s.expected", state);
	return state_load(ret, ret_name);
}

void domain_search_expect(const char *state, bool expected)
{
	struct state record;
	char name[NAME_MAX];
	int r = load_expectation(&record, state, name);

	if (expected == (r != -ENOENT))
		return;
	r = expected ? state_save(&record) : state_remove(name);
	if (r < 0)
		log_line(LOG_WARNING, "cannot update the state file '" STATE_DIR "/%s': %s", name,
			strerror(-r));
}

/* Fills in `migrated` and `expected`, from the VM's status file if it has one. */
static void read_arrival(const struct search *search, const char *name, struct clues *clues)
{
	struct domain_status status;
	char path[PATH_MAX];
	struct stat file;

	clues->expected = search->expected_since != 0;
	if (domain_status_load(search->directory, name, &status) < 0)
		return;
	clues->migrated = strcmp(status.reason, "migrated") == 0 ||
			  strcmp(status.reason, "migration") == 0 ||
			  strncmp(status.reason, "post-copy", strlen("post-copy")) == 0;
	snprintf(path, sizeof(path), "%s/%s.xml", search->directory, name);
	if (strcmp(status.reason, "booted") == 0 ||
		(stat(path, &file) == 0 &&
			file.st_mtime < search->expected_since - ARRIVAL_DELAY_MAX))
		clues->expected = false;
}

static bool is_same_name(const char *name, const char *other)
{
	return other && strcmp(name, other) == 0;
}

/* Checks the VM of this name, if there is one, and updates the result. */
static void examine_vm(struct search *search, const char *name)
{
	const struct domain_claim *claim = search->claim;
	struct domain vm = { .uri = search->found->uri,
		.guard = search->found->guard,
		.patience = search->found->patience };
	struct clues clues = { .undefined = !search->defined };
	struct guest_tag tag = { 0 };
	enum ownership ownership;
	int r;

	if (search->result == 1 || !name || !domain_is_name(name))
		return;
	snprintf(vm.name, sizeof(vm.name), "%s", name);
	clues.tag = domain_read_tag(&vm, search->state, &tag);
	memcpy(vm.uuid, tag.uuid, sizeof(vm.uuid));
	if (clues.tag == GUEST_TAG_NONE)
		read_arrival(search, name, &clues);
	clues.has_defined_name = is_same_name(name, search->defined);
	clues.has_likely_name = is_same_name(name, claim->instance) ||
				is_same_name(name, claim->name) ||
				is_same_name(name, search->file_stem);
	ownership = judge_clues(&clues);
	if (ownership == OWNERSHIP_NONE)
		return;
	r = domain_is_running(&vm, search->deadline);
	if (r == 0 || (r == 1 && domain_is_managed(&vm)))
		return;
	*search->found = vm;
	search->result = r == 1 && ownership == OWNERSHIP_POSSIBLE ? -ENOTUNIQ : r;
}

/* Copies a file's name without directory and extension; "" if it is too long for a VM's name. */
static void copy_stem(const char *path, char ret[DOMAIN_NAME_MAX])
{
	const char *slash = strrchr(path, '/');
	const char *name = slash ? slash + 1 : path;
	const char *dot = strrchr(name, '.');
	size_t length = dot ? (size_t)(dot - name) : strlen(name);

	snprintf(ret, DOMAIN_NAME_MAX, "%.*s", length < DOMAIN_NAME_MAX ? (int)length : 0, name);
}

static void examine_status_files(struct search *search)
{
	DIR *directory = opendir(search->directory);
	const struct dirent *entry;

	if (!directory)
		return;
	while ((entry = readdir(directory))) {
		const char *extension = strrchr(entry->d_name, '.');
		char name[DOMAIN_NAME_MAX];

		if (!extension || strcmp(extension, ".xml") != 0)
			continue;
		copy_stem(entry->d_name, name);
		examine_vm(search, name);
	}
	closedir(directory);
}

int domain_search(struct domain *ret, const struct domain_claim *claim, const char *defined,
	const char *state, const struct deadline *deadline)
{
	struct domain found = *ret;
	struct search search = { .claim = claim,
		.defined = defined,
		.state = state,
		.directory = domain_status_directory(ret->uri),
		.deadline = deadline,
		.found = &found };
	struct state record;
	char name[NAME_MAX];
	struct stat file;

	if (!search.directory)
		return 0;
	if (load_expectation(&record, state, name) == 0 && stat(record.path, &file) == 0)
		search.expected_since = file.st_mtime;
	if (claim->config)
		copy_stem(claim->config, search.file_stem);
	examine_status_files(&search);
	/* A VM that xl has started, or that libvirt has forgotten, has no status file. */
	examine_vm(&search, claim->instance);
	examine_vm(&search, claim->name);
	examine_vm(&search, search.file_stem);
	if (search.result != 0)
		*ret = found;
	return search.result;
}
