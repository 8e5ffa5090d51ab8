/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the parts of `relevo add` share: what is wanted, and what comes of it. */
#ifndef RELEVO_ADD_H
#define RELEVO_ADD_H

#include "guests.h"
#include "net/prefix.h"

/* The options, as they are typed. */
struct add_wanted {
	const char *image, *iso, *from, *like, *key, *user_data;
	bool adopt;
	const char *home, *hosts, *group, *folder, *bridge, *system;
	long long size, memory; /* bytes; 0: as the image or the other guest has it */
	long vcpus;             /* 0: likewise */
	struct prefix address, gateway;
};
extern struct add_wanted add_wanted;

struct add {
	const char *name;
	struct guest guest;
	struct plan plan;
	struct new_mirror mirror; /* unless it has a file in a folder */
	const char *disk;         /* "/dev/drbd5", "/srv/guests/g5.qcow2" */
	const char *home, *away;  /* where it runs, and the other host */
	const char *other[64];    /* nodes of the cluster that do not have it */
	int others;
	const xmlNode *model; /* the guest whose options it has; NULL: those of the examples */
	long long memory;     /* bytes */
	long vcpus;
	char uuid[37], mac[18], bridge[64];
	char *text;         /* the guest's file */
	char *cluster;      /* what the cluster's configuration gets */
	const char *forget; /* the expression that finds all of that again */

	/* Of a guest that is taken over: its definition, its disk, and what it was before. */
	char *taken;
	const char *old_disk, *old_format;
	long long old_size;
	bool was_on, was_autostarted;
	const char *close; /* what ends the reading of its disk, or NULL */
	struct plan words; /* texts that last as long as this */
};

/* True if it is a guest that libvirt has already, here or elsewhere. */
bool add_is_taken(void);

/* Reads that guest, and refuses one that cannot be taken over. */
enum verb_code add_read_source(struct add *add);

/* Adds what makes the image or old disk ready to be read; the words that name it to qemu-img. */
const char *add_plan_source(struct add *add);

/* Adds what ends the reading of it. */
void add_plan_close(struct add *add);

/* Adds what lets go of the old guest, once the new one runs. */
void add_plan_release(struct add *add);

/* Finds a place for its disk, or refuses. */
enum verb_code add_place_disk(struct add *add);

/* What takes its disk away again, also if there is none. */
const char *add_clean_line(struct add *add);

/* Adds what makes the disk, what fills it, and what says at the end that it is whole. */
void add_plan_disk(struct add *add);
void add_plan_content(struct add *add);
void add_plan_end(struct add *add);

/* Says where the disk will be. */
void add_describe_disk(const struct add *add, int width);

/*
 * Writes the guest's file as virt-install would, or as that of --like is, with its own disk, name
 * and addresses. What the other host lacks, or does otherwise, is left out.
 */
enum verb_code add_write_system(struct add *add);

/* Reads --key, --user-data and the addresses. */
enum verb_code add_check_seed(void);

/* Adds the CD from which cloud-init learns who the guest is; it needs one unless it has an ISO. */
bool add_has_seed(void);
const char *add_seed_path(struct add *add);
void add_plan_seed(struct add *add);

/*
 * Writes what the cluster gets: guest, mirror, and what ties them, as the model has it. Refuses an
 * id that the cluster has already.
 */
enum verb_code add_write_cluster(struct add *add);

/* The guest that --like names, or the first one on a mirror; NULL: there is none. */
const xmlNode *add_find_model(const xmlNode *cib, const char *like);

#endif
