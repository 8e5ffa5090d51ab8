/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Compares the replicas of one volume while it is in use. A block that is being written differs for
 * a moment, so a difference counts only if all replicas keep their contents over several reads. A
 * block counts as equal only if all replicas were seen with the same contents. Otherwise it is
 * undecided.
 */
#ifndef RELEVO_VERIFY_COMPARE_H
#define RELEVO_VERIFY_COMPARE_H

#include <stdbool.h>
#include <stdint.h>

struct region {
	long long offset;
	int length;
	bool differs;       /* between the replicas, at the last read */
	uint64_t signature; /* changes if the region changes on any replica */
	bool has_changed;   /* since it was first read */
};

struct comparison {
	/*
	 * Reads each region `samples` times on all replicas, and sets `differs` and `signature`. A
	 * region differs unless the replicas have a sample in common. Returns 0 or -errno.
	 */
	int (*read)(void *data, struct region regions[], int count, int samples);
	void (*pause)(void *data); /* waits between two reads of a block that differs */
	void *data;

	/* The results add up over several volumes. */
	long long different_bytes;
	long long first_difference; /* its offset in the first volume that has one */
	long long rewritten_blocks; /* that differed, and were equal later */
	long long undecided_bytes;  /* that differed at every read, but kept changing */
	bool is_partial;            /* so much differs that the rest was not compared */
};

/* How often a block that differs is read again. */
#define COMPARE_REREADS 3

/* Returns 0, or the error of `read`. */
int compare_volume(struct comparison *comparison, long long size);

#endif
