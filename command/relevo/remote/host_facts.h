/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The hypervisor, LVM volumes, DRBD resources, memory and ports of a host. */
#ifndef RELEVO_HOST_FACTS_H
#define RELEVO_HOST_FACTS_H

#include "cli/common.h"
#include "remote/shell.h"
#include "remote/ssh.h"

/* A logical volume on one host. */
struct host_volume {
	char path[256]; /* "/dev/vg/g5" */
	char group[128], uuid[64];
	const char *tags; /* separated by commas */
	char origin[128]; /* if it is a snapshot that is removed with its origin, else "" */
	long long size;   /* bytes */
	bool is_thin;
	bool is_invalid; /* a snapshot that has overflowed or had an I/O error */
};

/* A volume group on one host. */
struct host_group {
	char name[128], uuid[64];     /* hosts that share the storage see the same UUID */
	long long free_bytes, extent; /* bytes */
	int sector;     /* the largest logical sector of its disks, in bytes; 0 if it is unknown */
	char wwns[512]; /* of its disks, with spaces between; has a "?" if some are not known */
	bool uses_lvmlockd;
};

struct host_facts {
	const char *host;   /* its name in the cluster */
	xmlDoc *drbd;       /* <config> of drbdadm dump-xml, or NULL */
	const char *states; /* /proc/drbd, the output of drbdsetup events2 --now, or "" */
	const char *ports;  /* /proc/net/tcp and tcp6 */
	char name[256];     /* the host's uname, which DRBD's configuration uses */
	char module[32];    /* the version of DRBD's kernel module, "8.4.11", or "" */
	/* Bytes: MemTotal and MemAvailable. With Xen the machine's, less what dom0 never gives up.
	 */
	long long memory, free_memory;
	int cpus;               /* of the machine; 0 if it is unknown */
	bool is_xen;            /* the host is Xen's dom0; any other host uses KVM */
	char xen_features[160]; /* of the CPU: hw_caps of xl info; "" without Xen */
	bool has_unbooted_xen;  /* Xen is installed, but the host has booted without it */
	bool has_io_uring;      /* QEMU can use it */
	bool has_failed;        /* in host_facts_try() */
	struct host_volume *volume;
	struct host_group *group;
	int volumes, groups;
};

/* Runs the same query on several hosts, and reports a failure. The caller frees the replies. */
enum exit_code host_ask_all(struct host_call calls[], const char *self, const char *const hosts[],
	int count, struct commands commands);

/* The same for hosts that need not answer. The calls and their replies are in the arena. */
const struct host_call *host_ask_each(
	const char *self, const struct words *hosts, struct commands query, long timeout_ms);

/*
 * Queries several hosts, and reports a failure. host_facts_parse() parses one reply, and is pure.
 */
enum exit_code host_facts_read(
	struct host_facts ret[], const char *self, const char *const hosts[], int count);
void host_facts_parse(struct host_facts *ret, const char *host, const char *text);

/* The facts that `query` prints, for each of several hosts that need not answer. */
const struct host_facts *host_facts_try(
	const char *self, const struct words *hosts, struct commands query);

/* libvirt's URI for the host's hypervisor, as relevo_libvirt_uri prints it there. */
const char *host_libvirt_uri(const struct host_facts *facts);

/*
 * Reads each DRBD configuration in a host's reply, such as that of relevo_drbd_configs. Further
 * files become nested <config> elements. The attribute `file` of each is "" for DRBD's default.
 */
xmlDoc *host_read_drbd(const char *text, const char *host);

/* The volume with this path, or NULL. */
const struct host_volume *host_find_volume(const struct host_facts *facts, const char *path);
const struct host_group *host_find_group(const struct host_facts *facts, const char *name);

/* Finds a snapshot that lvremove would remove together with the volume, or returns NULL. */
const struct host_volume *host_find_snapshot(
	const struct host_facts *facts, const struct host_volume *origin);

/* The VM's UUID follows in the tag of a volume that relevo snapshot has made. */
#define SNAPSHOT_TAG "relevo:snapshot="

/* How to get rid of a snapshot that is in the way. */
const char *host_snapshot_hint(const struct host_volume *snapshot);

#endif
