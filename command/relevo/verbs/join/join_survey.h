/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What each node has for VMs: memory, definitions, volume groups and DRBD replicas. */
#ifndef RELEVO_JOIN_SURVEY_H
#define RELEVO_JOIN_SURVEY_H

#include "cli/common.h"
#include "remote/host_facts.h"
#include "verbs/join/join_context.h"

struct survey_node {
	const char *name;
	const struct join_host *host; /* NULL if the join does not concern it otherwise */
	bool answers;                 /* if not, nothing below is known */
	const char *reply;
	const struct words *files; /* those of the survey, by whose numbers it replies */
	struct host_facts facts;   /* storage only if the cluster has VMs or DRBD resources */
	bool is_vm_host;
};

struct survey {
	struct survey_node *node;
	int count;
	struct words files;   /* the paths of the VMs' definitions */
	bool has_certificate; /* libvirt is set up for live migration on some node */
};

/*
 * Sets join->survey. Queries all nodes of join->future that are online or joining. Only named hosts
 * have to answer.
 */
enum exit_code survey_read(struct join *join);

/* NULL for a remote node. */
const struct survey_node *survey_find(const struct survey *survey, const char *name);

bool survey_has_hypervisor(const struct survey_node *node);

/* True if relevo add of a release without allow lists has banned the resource from the node. */
bool survey_is_banned_by_add(const xmlNode *resource, const char *node);

/* The path of a VM's definition, or "". */
const char *survey_definition_path(const xmlNode *vm);

/* The definition that a node has for a VM, or NULL. */
const char *survey_definition(const struct survey_node *node, const xmlNode *vm);

/* The line that sha256sum has printed for that definition, or NULL. */
const char *survey_checksum(const struct survey_node *node, const xmlNode *vm);
bool survey_has_seed(const struct survey_node *node, const char *path);

/* True if DRBD's configuration shows that the node has no part in a resource, or none with data. */
bool survey_lacks_replica(
	const struct survey *survey, const char *node, const char *resource, bool needs_disk);

/* The volume group that these hosts see under a name; NULL if there is none, or several. */
const struct host_group *survey_find_group(
	const struct survey *survey, const struct words *hosts, const char *name);

/* True if several nodes see that group, or if its WWNs will tell it from a cloned host's copy. */
bool survey_group_may_be_shared(
	const struct survey *survey, const struct words *hosts, const char *name);

#endif
