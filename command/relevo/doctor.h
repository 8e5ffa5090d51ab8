/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What the parts of `relevo doctor` share: the facts of this node, what is found wrong, the checks
 * that find it, and who gathers the facts. A check is pure: it sees the CIB and these facts alone.
 */
#ifndef RELEVO_DOCTOR_H
#define RELEVO_DOCTOR_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stddef.h>
#include <time.h>

#include "base/deadline.h"
#include "base/log.h"
#include "drbd/drbd.h"
#include "net/link.h"

/* What only this node knows: files, interfaces, DRBD's configuration, ports that it can reach. */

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

/*
 * A finding is a mistake in the configuration: what it is, why it hurts, and what mends it, which
 * is a command where there is one that works as it stands.
 */

enum severity {
	SEVERITY_NOTICE,  /* works, but not as well as it could */
	SEVERITY_WARNING, /* a failover takes longer, or leaves something behind */
	SEVERITY_ERROR,   /* data is at risk, or a service will not start elsewhere */
};

struct doctor;

/* A check reports what it finds. It reads nothing but what struct doctor has. */
struct doctor_check {
	const char *name;
	enum severity severity;
	const char *summary; /* what it finds, for the list of checks */
	const char *why;
	void (*run)(struct doctor *doctor);
};

struct finding {
	const struct doctor_check *check;
	char *what, *mend, *command; /* `mend` and `command` may be NULL */
};

struct doctor {
	const xmlNode *cib;               /* <cib> */
	const xmlNode *monitor;           /* <pacemaker-result> of crm_mon, or NULL */
	const struct doctor_facts *facts; /* of this node, or NULL */
	const char *unseen;               /* why crm_mon says nothing of the nodes, or NULL */
	const char *file;                 /* where the CIB is from; NULL: the cluster */
	const struct doctor_check *check; /* which runs now */
	struct finding *findings;
	int count;
};

/* Makes room for one more element of an array, all zero, or ends the program. */
void *doctor_add(void *array, int *count, size_t size);

/* Adds a finding of the check that runs. */
void doctor_find(struct doctor *doctor, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

/* Says in words how to mend the last finding. */
void doctor_advise(struct doctor *doctor, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

/*
 * Gives the last finding its command: words that are quoted for a shell where they need it, up to
 * NULL. A tool of pacemaker's changes the file if the CIB is from one.
 */
void doctor_command(struct doctor *doctor, ...) __attribute__((sentinel));

/* The same as a line for the shell. */
void doctor_shell(struct doctor *doctor, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

/* Writes a word as a shell reads it back; for free(). */
char *doctor_quote(const char *word);

/* Frees all findings. */
void doctor_forget(struct doctor *doctor);

/* All checks, and the functions that do them. They are pure. */

/* Ends with an empty row. */
extern const struct doctor_check doctor_checks[];

/* Runs them all but those whose names are in `skip`, with commas or blanks between. */
void doctor_run(struct doctor *doctor, const char *skip);

/* The first word of such a list that is no check, or NULL. */
const char *doctor_unknown(const char *list);

/* doctor_fencing.c */
void check_fencing_off(struct doctor *doctor);
void check_fence_device(struct doctor *doctor);
void check_fence_target(struct doctor *doctor);
void check_fence_race(struct doctor *doctor);
void check_fence_test(struct doctor *doctor);
void check_sbd(struct doctor *doctor);
void check_pill_time(struct doctor *doctor);
void check_quorum_policy(struct doctor *doctor);

/* doctor_watchdog.c */
void check_watchdog(struct doctor *doctor);
void check_watchdog_idle(struct doctor *doctor);
void check_watchdog_policy(struct doctor *doctor);
void check_watchdog_reset(struct doctor *doctor);
void check_watchdog_margin(struct doctor *doctor);
void check_watchdog_level(struct doctor *doctor);
void check_softdog(struct doctor *doctor);

/* doctor_recovery.c */
void check_maintenance(struct doctor *doctor);
void check_migration_threshold(struct doctor *doctor);
void check_start_failure(struct doctor *doctor);
void check_left_move(struct doctor *doctor);
void check_guest_stop(struct doctor *doctor);
void check_timeouts(struct doctor *doctor);

/* doctor_mirrors.c */
void check_mirror_resource(struct doctor *doctor);
void check_mirror_order(struct doctor *doctor);
void check_mirror_colocation(struct doctor *doctor);
void check_promoted_role(struct doctor *doctor);
void check_mirror_clone(struct doctor *doctor);
void check_live_move(struct doctor *doctor);
void check_left_fence(struct doctor *doctor);
void check_only_copy(struct doctor *doctor);

/* doctor_guests.c */
void check_guest_file(struct doctor *doctor);
void check_guest_copies(struct doctor *doctor);
void check_guest_disks(struct doctor *doctor);
void check_disk_below(struct doctor *doctor);
void check_guest_twins(struct doctor *doctor);
void check_autostart(struct doctor *doctor);
void check_agents(struct doctor *doctor);

/* doctor_drbd.c */
void check_drbd_resource(struct doctor *doctor);
void check_drbd_fencing(struct doctor *doctor);
void check_drbd_handler(struct doctor *doctor);
void check_drbd_primaries(struct doctor *doctor);
void check_drbd_secret(struct doctor *doctor);
void check_drbd_connection(struct doctor *doctor);
void check_drbd_generation(struct doctor *doctor);

/* doctor_node.c */
void check_address_link(struct doctor *doctor);
void check_address_removed(struct doctor *doctor);
void check_address_left(struct doctor *doctor);
void check_ring(struct doctor *doctor);
void check_mtu(struct doctor *doctor);
void check_encryption(struct doctor *doctor);
void check_saved(struct doctor *doctor);
void check_clock(struct doctor *doctor);
void check_versions(struct doctor *doctor);
void check_ports(struct doctor *doctor);
void check_ringd(struct doctor *doctor);

/* Gathers the facts of this node. */

/*
 * Gathers all that the CIB's resources need here, on the node of this name. With crm_mon's document
 * (NULL: the CIB is not the running cluster's) it also tries the ports of the other nodes.
 * `stranger` is why no agent may run with the CIB's parameters, or NULL.
 */
void doctor_gather(struct doctor_facts *ret, const xmlNode *cib, const xmlNode *monitor,
	const char *node, const char *stranger, const struct deadline *deadline);

void doctor_release(struct doctor_facts *facts);

/* Reads the files that describe guests, and finds out on what their disks are. */

/* Reads a file by a child, as its file system may hang. 0, or -errno and the reason in `why`. */
int doctor_read_file(const char *path, const struct deadline *deadline, size_t most, char **ret,
	size_t *ret_size, char *why, size_t why_size);

/*
 * Fills all of a guest but the names that it has from the CIB. -errno if nothing could be learnt of
 * its file, as there was no time or it may not be read; a file that is missing or wrong is a fact.
 */
int doctor_read_guest(struct doctor_guest *guest, const struct deadline *deadline);

/* Fills in what the kernel says of the disks of all guests. */
void doctor_inspect_disks(struct doctor_guest *guests, int count, const struct deadline *deadline);

/*
 * The file system that the cluster mounts where it starts a resource, and that is not mounted here:
 * the one that has `path`, or with NULL any. NULL if there is none.
 */
const xmlNode *doctor_find_unmounted(const xmlNode *cib, const xmlNode *resource, const char *path);

/* Finds the mirrors below disks on file systems that are not mounted here. */
void doctor_place_disks(struct doctor_guest *guest, const xmlNode *cib);

/* Looks up the interface that a virtual IP is to have on this node. */

/*
 * Fills `ret` but for its resource. `nic` is "eth0" or "eth0:label", or "": then it is the one that
 * has the address's network. False if there is none, or if the kernel does not answer.
 */
bool doctor_look_up_link(
	const char *nic, const char *ip, const struct deadline *deadline, struct doctor_link *ret);

/* True if the cluster makes an interface where it starts this address. */
bool doctor_makes_link(const xmlNode *cib, const xmlNode *address);

/*
 * Adds how packets get from this node to the others: how large they may be, which corosync's knet
 * tries out all the time, and whether they are encrypted.
 */
void doctor_gather_paths(struct doctor_facts *facts, const struct deadline *deadline);

/*
 * Asks the agents on this node whether they accept the parameters of their resources: by
 * validate-all at OCF_CHECK_LEVEL=10, as crm_resource --validate=10 does. That starts and changes
 * nothing.
 */

/*
 * True for a resource whose agent can judge here: neither one of systemd's nor one in a bundle, the
 * storage that it needs first is on this node, and no rule decides on its parameters that only
 * pacemaker knows.
 */
bool doctor_may_ask(const xmlNode *primitive, const char *node);

/* Asks them all at once, and fills in what they say. */
void doctor_ask_agents(
	struct doctor_agent *agents, int count, const char *node, const struct deadline *deadline);

/* DRBD's configuration as "drbdadm dump-xml" prints it: <config>. Pure. */

/* The resource of which this is a device on `node`; false if there is none. */
bool drbd_config_device(const xmlDoc *config, const char *node, const struct doctor_disk *disk,
	char ret[DRBD_NAME_MAX]);

/* The <volume> that keeps its data in this device on `node`, or NULL. */
const xmlNode *drbd_config_backing(const xmlDoc *config, const char *node, const char *path);

/* Which mirrors are below a guest. Pure. */

/* The name of the DRBD resource that a guest's disk is on, by its device; false: on none. */
bool mirror_of_disk(
	const struct doctor *doctor, const struct doctor_disk *disk, char ret[DRBD_NAME_MAX]);

#endif
