/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The LVM volumes, DRBD resources, memory and ports of a host. */
#ifndef RELEVO_HOST_FACTS_H
#define RELEVO_HOST_FACTS_H

#include <libxml/tree.h>

#include "cli/message.h"
#include "remote/shell.h"
#include "remote/ssh.h"

/* A logical volume on one host. */
struct host_volume {
	char path[256]; /* "/dev/vg/g5" */
	char group[128];
	char tags[256];   /* with commas between */
	char origin[128]; /* the volume of which it is a snapshot, and with which it goes; or "" */
	long long size;   /* bytes */
};

/* A volume group on one host. */
struct host_group {
	char name[128], uuid[64]; /* hosts that share the storage see the same UUID */
	long long room, extent;   /* bytes */
};

/* What a host has. */
struct host_facts {
	const char *host;        /* its name in the cluster */
	xmlDoc *drbd;            /* <config> of drbdadm dump-xml; NULL: it has none */
	char *states;            /* /proc/drbd, or what drbdsetup events2 --now says; or "" */
	char *ports;             /* /proc/net/tcp and tcp6 */
	char name[256];          /* that it has itself, which DRBD's files use */
	char module[32];         /* DRBD's version in the kernel, "8.4.11"; or "" */
	long long memory, spare; /* bytes: all, and what is free for guests now */
	struct host_volume *volume;
	struct host_group *group;
	int volumes, groups;
};

/* Runs the same query on several hosts, and reports a failure. The caller frees the replies. */
enum exit_code host_ask_all(struct host_call calls[], const char *self, const char *const hosts[],
	int count, struct commands commands);

/* Reads what some hosts have. The same; parse() is its pure part. */
enum exit_code host_facts_read(
	struct host_facts ret[], const char *self, const char *const hosts[], int count);
void host_facts_parse(struct host_facts *ret, const char *host, const char *text);
void host_facts_free(struct host_facts facts[], int count);

/* The volume with this path, or NULL. */
const struct host_volume *host_find_volume(const struct host_facts *facts, const char *path);
const struct host_group *host_find_group(const struct host_facts *facts, const char *name);

/* A snapshot that would go with the volume, or NULL. */
const struct host_volume *host_find_snapshot(
	const struct host_facts *facts, const struct host_volume *of);

#endif
