/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What `relevo add`, `change` and `remove` share: what each host has, and what belongs to a guest.
 * Both are read anew by each call, from LVM, DRBD's files, the guest's own file and the CIB.
 */
#ifndef RELEVO_GUESTS_H
#define RELEVO_GUESTS_H

#include <libxml/tree.h>
#include <limits.h>
#include <stdbool.h>

#include "cluster.h"
#include "drbd/drbd.h"
#include "plan.h"

/* LVM's tag of the volumes of a guest that is not whole yet: "relevo.g5". */
#define GUEST_TAG "relevo."
/* The end of that of one that goes with its guest, and of one that stays then. */
#define GUEST_GOING ".going"
#define GUEST_KEPT  ".kept"
#define GUEST_TAKEN ":taken" /* of one that was there before, and becomes half a mirror */
/* After the name of a disk: it is being added, or removed: "relevo.g5.vdb.comes". */
#define GUEST_COMES ".comes"
#define GUEST_GOES  ".goes"

/* A guest's file has this line until relevo add has done all. */
#define GUEST_UNFINISHED "<!-- unfinished: relevo add -->"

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

/*
 * Asks some hosts a line of shell at once, as host_call_all(); the texts are the caller's to free.
 * VERB_DONE, or what did not work has been told.
 */
enum verb_code host_ask_all(struct host_call calls[], const char *self, const char *const hosts[],
	int count, const char *line);

/* What such a line has said after "\1NAME\n" or "\1NAME MORE\n", up to the next \1. */
const char *host_part(const char *text, const char *name, size_t *ret_size);

/* Reads what some hosts have. The same; parse() is its pure part. */
enum verb_code host_facts_read(
	struct host_facts ret[], const char *self, const char *const hosts[], int count);
void host_facts_parse(struct host_facts *ret, const char *host, const char *text);
void host_facts_free(struct host_facts facts[], int count);

/* The volume with this path, or NULL. */
const struct host_volume *host_find_volume(const struct host_facts *facts, const char *path);
const struct host_group *host_find_group(const struct host_facts *facts, const char *name);

/* A snapshot that would go with the volume, or NULL. */
const struct host_volume *host_find_snapshot(
	const struct host_facts *facts, const struct host_volume *of);

/* What belongs to a guest. */

#define GUEST_DISKS   64
#define GUEST_HALVES  128
#define GUEST_MIRRORS 16

enum guest_place { GUEST_ON_MIRROR, GUEST_ON_VOLUME, GUEST_IN_FILE, GUEST_ELSEWHERE };

struct guest_disk {
	char name[32]; /* in the guest, "vda" */
	char path[512];
	enum guest_place place;
	char mirror[DRBD_NAME_MAX]; /* DRBD's resource, and the number of the volume in it */
	int number;
	bool cd;  /* or another disk that the guest only reads */
	bool own; /* one that was made for this guest: its seed */
};

/* One volume of a mirror on one host. */
struct guest_half {
	const struct host_facts *host;
	char mirror[DRBD_NAME_MAX];
	int number, minor;
	char backing[256],
		meta[256]; /* devices; "" for none, and for DRBD's data inside the disk */
	char file[256];    /* which has the resource there, and its line */
	int line;
};

struct guest {
	const char *name; /* as the caller says */
	char self[CLUSTER_NAME_MAX];
	xmlDoc *cib, *monitor;
	const xmlNode *primitive; /* NULL: the cluster has none of it */
	const char *id;           /* the primitive's, or the guest's name */
	char file[512], uri[128]; /* that describes it, and libvirt's */

	const char *hosts[PLAN_HOSTS]; /* that may run it; then others that run guests */
	struct host_facts facts[PLAN_HOSTS];
	char *said[PLAN_HOSTS]; /* what they say of this guest and the others, in parts */
	int count, asked;       /* those that may run it, and all that were asked */
	const char *silent;     /* one of the others that has not answered, or NULL */
	char all[PLAN_HOSTS * CLUSTER_NAME_MAX]; /* "a b" */

	char on[CLUSTER_NAME_MAX]; /* where it runs, or "" */
	xmlDoc *xml;               /* its file; NULL: none is left */
	char *text;                /* the same as it stands */
	int source;                /* the host whose copy that is */
	char domain[256], uuid[37];
	struct guest_disk disk[GUEST_DISKS];
	char mirror[GUEST_MIRRORS][DRBD_NAME_MAX];
	struct guest_half half[GUEST_HALVES];
	int disks, mirrors, halves;
};

/*
 * Reads all of it, for guest_free(). VERB_DONE, also if there is no such guest any more but a part
 * of it; or what was told.
 */
enum verb_code guest_read(struct guest *ret, const char *name, const struct deadline *deadline);
void guest_free(struct guest *guest);

/*
 * The same for a guest that is to be made on two hosts: those in `hosts` ("a,b"), else those that
 * may run the guest `like`, else those that may run any (NULL for either) and have libvirt.
 */
enum verb_code guest_read_new(struct guest *ret, const char *name, const char *like,
	const char *hosts, const struct deadline *deadline);

/* Bytes of memory that a host has left if it runs all guests that it may, and this one with
 * `wanted`.
 */
long long guest_memory_left(const struct guest *guest, int host, long long wanted);

/* Words to follow that figure: what the host needs it for, and whether that is enough. */
const char *guest_memory_rest(const struct guest *guest, int host, long long left);

/* Refuses more memory than one of its hosts has at all. */
enum verb_code guest_check_memory(const struct guest *guest, long long wanted);

/* The pure part: finds disks and mirrors in what was read. */
void guest_find_parts(struct guest *guest);

/* The primitive of the cluster that starts a mirror, or NULL. */
const xmlNode *guest_mirror_primitive(const struct guest *guest, const char *mirror);

/* LVM's tag for its volumes, for free(); and whether a volume (NULL: none) has it with this end. */
char *guest_tag(const char *name);
bool guest_has_tag(const struct guest *guest, const struct host_volume *volume, const char *end);

/*
 * The disk that is being added (GUEST_COMES) or removed (GUEST_GOES) with this volume, by its tag;
 * for free(), or NULL.
 */
char *guest_disk_under_way(
	const struct guest *guest, const struct host_volume *volume, const char *end);

/* True if a call of relevo add was cut off: what libvirt has of that name is not to go with it. */
bool guest_is_unfinished(const struct guest *guest);

/* True if a volume on the host of this number belongs to the guest. */
bool guest_has_volume(const struct guest *guest, int host, const struct host_volume *volume);

/* The number of a host by its name, or -1. */
int guest_host_number(const struct guest *guest, const char *host);

/* libvirt's XML of the running guest, for free(); NULL: it does not run. */
char *guest_running(const struct guest *guest);

/* The disk that the guest calls so, or NULL. */
const struct guest_disk *guest_find_disk(const struct guest *guest, const char *name);

/* The bytes that the running guest sees, as `virsh domblkinfo --all` lists them; 0: not known. */
long long guest_disk_size(const struct guest *guest, const struct guest_disk *disk);

/* True for a file that was made for this guest by its name, "g5-vdb.raw". */
bool guest_is_own(const struct guest *guest, const char *path);

/* Why a mirror's data is not good on all hosts that have a part of it, or NULL. */
const char *guest_mirror_trouble(const struct guest *guest, const char *mirror);

/* True if the guest's file is the same on all hosts. */
bool guest_has_one_file(const struct guest *guest);

/* Who else uses a disk or mirror of the guest; NULL: nobody. It lasts until the next call. */
const char *guest_find_rival(const struct guest *guest);

/*
 * The same for one whose own disk has one of the guest's files below it: qemu's backing file. Asks
 * the hosts.
 */
const char *guest_find_heir(const struct guest *guest);

/* A line for each host, or NULL. */
struct guest_lines {
	const char *line[PLAN_HOSTS], *undo[PLAN_HOSTS];
	const char *old[PLAN_HOSTS]; /* what `undo` reads, or NULL */
	const char *input, *done;    /* the same for all, or NULL */
};

/* The hosts that have the same line as this one, "a b"; NULL: none, or one before it has it. */
const char *guest_group(
	struct plan *plan, const struct guest *guest, const struct guest_lines *lines, int host);

/* Adds the lines to the plan, those that are the same as one step. */
void guest_type_each(struct plan *plan, const struct guest *guest, const struct guest_lines *lines,
	const char *title, bool final);

/* The same on standard output: "  a, b     LINE". */
void guest_print_each(
	struct plan *plan, const struct guest *guest, const struct guest_lines *lines);

/* Two texts with a line end between, unless one is "". */
const char *guest_join(struct plan *plan, const char *before, const char *after);

/*
 * The last line of a DRBD resource that begins in this line of a host's file; 0: the file has
 * nothing else; -1: it was not read.
 */
int guest_resource_end(const struct guest *guest, int host, const char *file, int line);

/* What libvirt does with the guest on a host, "Backup"; "" for nothing. */
const char *guest_job(const struct guest *guest, int host);

/* True if the host has this bridge. */
bool guest_has_bridge(const struct guest *guest, int host, const char *name);

/* True if libvirt on that host has a definition of it. */
bool guest_is_defined(const struct guest *guest, int host);

/* The plan that takes a guest away; or why that must not be has been told. */
enum verb_code remove_plan(struct plan *plan, const struct guest *guest);

/* The line that takes a mirror out of DRBD, and of the file that has it on this host; or "". */
const char *remove_mirror_line(
	struct plan *plan, const struct guest *guest, int host, const char *mirror);

/* What the agents keep of a mirror in files, with a blank before each. */
const char *remove_mirror_states(struct plan *plan, const struct guest *guest, const char *mirror);

/* Writes a size as people do, "20 GiB". */
const char *guest_size(char ret[24], long long bytes);

/*
 * The patch for `cibadmin --patch` that takes these resources (up to NULL) out of the CIB, and all
 * that names them; where something names others, too, only their part. For free(); "" if there is
 * nothing. NULL and why: others are made of their parts. Pure.
 */
char *guest_cib_cut(const xmlNode *cib, const char *const ids[], char why[REASON_MAX]);

/* A mirror that is to be made, on two hosts of a guest. */
struct new_mirror {
	const char *name;  /* DRBD's resource and the volumes, NAME and NAME.md */
	const char *group; /* LVM's; NULL: that of the other mirrors, or the only one */
	const char *like;  /* mirrors, of which one has the options that it gets; NULL: any */
	const char
		*taken;   /* a volume of the first host, which is its half there; NULL: a new one */
	const char *mark; /* end of its volumes' tag while it is made, ".vdb.comes"; NULL: "" */
	bool empty;       /* all of it is zeroes at first, so that the halves are equal */
	long long size;   /* bytes */
	int host[2];      /* numbers of the guest's hosts */
	int minor, port;  /* free on both */
	const xmlNode *model; /* an existing mirror of these hosts, in dump-xml; or NULL */
	char address[2][64];
};

/*
 * Fills the rest in. Refuses what either host has already, and too little room. What an unfinished
 * call has left (GUEST_TAG) does not count: mirror_clean_line() takes it away.
 */
enum verb_code mirror_place(struct new_mirror *mirror, const struct guest *guest);

/*
 * Adds what makes it: volumes, DRBD's file, and both halves connected, which are called equal and
 * are not. Its volumes keep LVM's tag until mirror_plan_finish().
 */
void mirror_plan_make(
	struct plan *plan, const struct guest *guest, const struct new_mirror *mirror);

/* Adds what has this host's half become equal to the other one's, while that is in use. */
void mirror_plan_sync(struct plan *plan, const struct new_mirror *mirror, const char *host);
void mirror_plan_finish(
	struct plan *plan, const struct guest *guest, const struct new_mirror *mirror);

/* What takes all of an unfinished one away on a host, also if there is nothing. */
const char *mirror_clean_line(
	struct plan *plan, const struct guest *guest, const struct new_mirror *mirror);

#endif
