/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What only this node knows: its files, interfaces and DRBD configuration, and the ports that it
 * can reach.
 */
#ifndef RELEVO_DOCTOR_FACTS_H
#define RELEVO_DOCTOR_FACTS_H

#include "balancing/certificate_dates.h"
#include "cli/common.h"
#include "cluster/local_firmware.h"
#include "cluster/votes.h"
#include "drbd/drbd.h"
#include "guest/storage_users.h"
#include "guest/vm_definition.h"
#include "health/corosync_links.h"
#include "storage/storage_access.h"

/* A fact that may also be unknown. */
enum known { KNOWN_NOT, KNOWN_NO, KNOWN_YES };

struct doctor_guest {
	const xmlNode *primitive;
	const char *resource, *file; /* its id in the CIB, and the file that describes it */
	const struct vm_definition *definition; /* NULL if there is a problem */
	const xmlNode *domain;                  /* of that definition, or NULL */
	const char *problem;                    /* why the definition cannot be used, or "" */
	bool is_missing;                        /* the file does not exist */
	const char *uuid;                       /* or "" */
	const char *autostart; /* the command that disables its autostart, or NULL */
	enum local_firmware firmware;
};

/* A DRBD resource that this node may run. */
struct doctor_mirror {
	const xmlNode *primitive;
	const char *name, *file; /* DRBD's name for it, and its configuration or "" */
	const xmlNode *resource; /* in that configuration, or NULL */
	struct drbd state;       /* zeroed unless it is up */
	bool is_new; /* its replica is UpToDate, but has the generation identifier of a new disk */
};

/* The network manager that would remove a foreign address from an interface. */
enum doctor_manager { MANAGER_NONE, MANAGER_NETWORKD, MANAGER_NETWORK_MANAGER };

/* The interface of a virtual IP, as its resource names it or as the agent would choose it. */
struct doctor_link {
	const char *resource;
	const char *name;
	const char *problem; /* "is down", "is missing", or NULL */
	bool missing;
	const char *other; /* one that has the address's network, or NULL */
	enum doctor_manager manager;
	const char *file; /* systemd-networkd's for the link, without its folder */
};

/* A Corosync link to another node. */
struct doctor_path {
	struct corosync_link link;
	int own_mtu; /* of this node's interface for it; 0: not known */
};

/* QEMU's port range for incoming live migrations (libvirt's qemu.conf). */
#define MIGRATION_PORT_MIN 49152
#define MIGRATION_PORT_MAX 49215

/* A TCP port of another node that a live migration needs. */
struct doctor_port {
	const char *node;
	const char *address; /* in the second network; NULL: that of its name */
	int port, error;     /* 0: there was an answer; or an errno value */
};

/* The result of an agent's validate-all for one resource. */
struct doctor_agent {
	const xmlNode *primitive;
	char problem[256]; /* or "" */
	bool has_answered;
};

/* A VM's definition or a service's file that differs or is missing on a node. */
struct doctor_copy {
	const char *resource, *file, *node;
	const char *service; /* of relevo serve, or NULL for a VM */
	bool missing;
};

/* One of the certificates that libvirt uses for live migrations, or that of a service. */
struct doctor_certificate {
	const char *file;
	const char *service; /* NULL for libvirt's */
	bool is_missing;
	struct certificate_dates dates;
};

/* A device that the host has stacked on a DRBD device, or on its backing disk. */
struct doctor_holder {
	const char *resource, *disk;
	const char *device; /* the kernel's name, such as md127 */
};

/* A DRBD resource whose disk on a peer has other sectors than here. */
struct doctor_sectors {
	const char *resource, *peer;
	int own, other; /* bytes */
};

struct doctor_facts {
	const char *node; /* this one, as pacemaker calls it; NULL on another machine */
	time_t now;
	enum known clock_is_set, two_node, ringd_runs, sbd_runs;
	enum known quorumd_runs, tiebreak_runs, health_timer_runs;
	enum known is_xen;
	enum known has_io_uring;
	bool has_unbooted_xen;
	const char *ups_file, *ups_omissions; /* of an unsafe SHUTDOWNCMD, or NULL */
	const char *xendomains_file;          /* the one that makes xendomains save VMs, or NULL */
	enum known has_softdog; /* it is the watchdog that relevo has chosen for sbd */
	char sbd_node[256];     /* the node that sbd takes this one for; "": not known */
	bool sbd_lacks_watchdog, lvm_reads_drbd;
	const char *inactive_replica; /* why lvm.conf keeps one inactive; "" or NULL: it does not */
	const char *corosync_conf;    /* NULL if it cannot be read */
	struct votes votes;
	struct words qnetd_users, qnetd_hosts; /* nodes, and the address of the qnetd of each */
	const char *old_connections;           /* old_connections_query() */
	enum known cib_is_saved;               /* on this node's disk, as the cluster has it */
	enum known encrypted;                  /* what corosync sends to other nodes */
	/* Seconds; 0: not known. */
	long watchdog; /* after which sbd's watchdog resets a node */
	long sbd_start_delay;
	long pill;    /* after which a poison pill has worked (msgwait on sbd's disks) */
	xmlDoc *drbd; /* as host_read_drbd() returns it, or NULL */
	const char *drbd_problem; /* why drbdadm cannot read one of its files, or NULL */
	const char *drbd_file;    /* that file; "" for DRBD's default */
	int guests, links, paths, ports, mirrors, agents, copies, certificates, holders;
	struct doctor_guest *guest;
	struct storage_host *storage; /* its users are the guests */
	struct doctor_link *link;
	struct doctor_path *path;
	struct doctor_port *port;
	struct doctor_mirror *mirror;
	struct doctor_agent *agent;
	struct doctor_copy *copy;
	struct doctor_certificate *certificate;
	struct doctor_holder *holder;
	struct doctor_sectors *mismatch;
	int mismatches;
	struct storage_access *access;

	int accesses;
	struct words gaps; /* the reasons why checks were skipped */
	int failed_checks; /* how many of them timed out or could not run */
};

/* The clauses of a loop through one of the arrays above. */
/* NOLINTBEGIN(bugprone-macro-parentheses): the arguments are names */
#define doctor_each(item, facts, array, count)                                                     \
	const __typeof__(*(facts)->array) *item = (facts)->array;                                  \
	item &&item < (facts)->array + (facts)->count;                                             \
	item++
/* NOLINTEND(bugprone-macro-parentheses) */

#endif
