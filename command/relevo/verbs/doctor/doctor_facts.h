/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What only this node knows: its files, interfaces and DRBD configuration, and the ports that it
 * can reach.
 */
#ifndef RELEVO_DOCTOR_FACTS_H
#define RELEVO_DOCTOR_FACTS_H

#include <libxml/tree.h>
#include <net/if.h>
#include <stdbool.h>
#include <time.h>

#include "base/key_table.h"
#include "base/log.h"
#include "drbd/drbd.h"
#include "net/link.h"

/* A fact that may also be unknown. */
enum known { KNOWN_NOT, KNOWN_NO, KNOWN_YES };

struct doctor_disk {
	char path[256];
	int minor;   /* of the DRBD device that it is, or that it is a file on; -1: of none */
	bool shared; /* a file system of the network has it */
};

struct doctor_guest {
	const char *resource, *file; /* its id in the CIB, and the file that describes it */
	xmlDoc *xml;                 /* NULL for an xl configuration */
	char problem[256];           /* why there is nothing else, or "" */
	char uuid[37];               /* or "" */
	char *autostart;             /* the command that ends its start by others, or NULL */
	int disks;
	struct doctor_disk disk[16]; /* those that it writes to */
};

/* Who removes addresses from an interface that he has not put there. */
enum doctor_manager { MANAGER_NONE, MANAGER_NETWORKD, MANAGER_NETWORK_MANAGER };

/* The interface of a virtual IP, as its resource names it or as the agent would choose it. */
struct doctor_link {
	const char *resource;
	char name[LINK_NAME_MAX];
	char problem[32]; /* "is down", "is missing", or "" */
	bool missing;
	char other[IF_NAMESIZE]; /* one that has the address's network, or "" */
	enum doctor_manager manager;
	char file[128]; /* systemd-networkd's for the link, without its folder */
};

/* A connection of corosync's with another node. */
struct doctor_path {
	int node, link; /* corosync's numbers */
	bool cut;       /* corosync does not reach the node by it */
	int mtu;        /* so much data reaches the node in a packet */
	int own_mtu;    /* of this node's interface for it; 0: not known */
};

/* A TCP port of another node that a live migration needs. */
struct doctor_port {
	const char *node;
	int port, error; /* 0: there was an answer; or an errno value */
};

/* A peer that a mirror on this node has no connection with. */
struct doctor_cut {
	const char *resource;     /* DRBD's name of the mirror */
	const char *file;         /* its configuration, or "" */
	char peer[DRBD_NAME_MAX]; /* "peer" if DRBD does not name it */
	char state[24];           /* DRBD's word for the connection */
};

/* A half of a mirror that is UpToDate, and has the generation (UUID) of a disk that is new. */
struct doctor_half {
	const char *resource, *file; /* as of a cut */
	bool primary;
};

/* What an agent says against the parameters of its resource. */
struct doctor_agent {
	const xmlNode *primitive;
	char problem[256]; /* or "" */
	bool silent;       /* it did not answer in time */
};

/* A guest's file that another node has otherwise, or not at all. */
struct doctor_copy {
	const char *resource, *file, *node;
	bool missing;
};

struct doctor_facts {
	const char *node; /* this one, as pacemaker calls it */
	time_t now;
	enum known clock_is_set, two_node, ringd_runs, sbd_runs;
	enum known quorumd_runs;
	enum known has_softdog; /* it is the watchdog that relevo has chosen for sbd */
	char sbd_node[256];     /* the node that sbd takes this one for; "": not known */
	bool sbd_lacks_watchdog;
	char *corosync_conf;     /* NULL if it cannot be read */
	enum known cib_is_saved; /* on this node's disk, as the cluster has it */
	enum known encrypted;    /* what corosync sends to other nodes */
	/* Seconds; 0: not known. */
	long watchdog; /* after which sbd's watchdog resets a node */
	long sbd_start_delay;
	long pill; /* after which a poison pill has worked (msgwait on sbd's disks) */
	/*
	 * <config> of drbdadm dump-xml, or NULL. Its attribute `file` is where it is from, "" for
	 * DRBD's default. Those of other files are further elements <config> in it.
	 */
	xmlDoc *drbd;
	char drbd_problem[256]; /* why drbdadm cannot read its files, or "" */
	const char *drbd_file;  /* which one, or "" */
	int guests, links, paths, ports, cuts, halves, agents, copies;
	struct doctor_guest *guest;
	struct key_table *guests_by_resource;
	struct doctor_link *link;
	struct doctor_path *path;
	struct doctor_port *port;
	struct doctor_cut *cut;
	struct doctor_half *half;
	struct doctor_agent *agent;
	struct doctor_copy *copy;
	int gaps; /* what could not be read, and so not be checked */
	char (*gap)[REASON_MAX];
};

#endif
