/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The frame of a service's HAProxy file. relevo's blocks stand between "# relevo begin BLOCK SUM"
 * and "# relevo end BLOCK". All other lines are the user's additions, and keep their places. The
 * checksums reveal an edit inside a block, and the mark reveals which copy has new additions. Pure.
 */
#ifndef RELEVO_SERVICE_FILE_H
#define RELEVO_SERVICE_FILE_H

#include "cli/common.h"

enum service_block {
	BLOCK_GLOBAL,
	BLOCK_DEFAULTS,
	BLOCK_FRONTEND,
	BLOCK_BACKEND,
	BLOCK_SERVERS,
	SERVICE_BLOCKS,
};

struct service_additions {
	const char *text[SERVICE_BLOCKS + 1]; /* before each block, and after the last; or NULL */
	long revision;                        /* counts the edits that relevo has taken over */
	bool is_edited;                       /* since relevo wrote this copy */
};

enum service_file_state {
	SERVICE_FILE_ABSENT,
	SERVICE_FILE_INTACT,
	SERVICE_FILE_FOREIGN, /* relevo did not write it for this service */
	SERVICE_FILE_NEWER,   /* it has a later format */
	SERVICE_FILE_EDITED,  /* inside the block that begins at `line` */
	SERVICE_FILE_BROKEN,  /* a "# relevo" line is missing or out of order at `line` */
};

struct service_file {
	enum service_file_state state;
	int line;
	struct service_additions additions; /* of an intact file */
};

/* A block whose checksum the user has deleted counts as intact. */
struct service_file service_file_parse(const char *name, const char *text, size_t size);

/* Each block is empty or ends in a newline. */
const char *service_file_format(const char *name, const char *const blocks[SERVICE_BLOCKS],
	const struct service_additions *additions);

bool service_additions_are_empty(const struct service_additions *additions);

/* A line that begins a section between the backend and its servers, and so takes them; or NULL. */
const char *service_additions_find_section(const struct service_additions *additions);

/* Appends the lines after the frontend's block by which the user chooses a backend. */
void service_additions_copy_rules(const struct service_additions *additions, struct words *rules);

/* A line that begins new defaults for the frontend or the backend, and so drops ours; or NULL. */
const char *service_additions_find_defaults(const struct service_additions *additions);

/*
 * Chooses the additions for all hosts: those that were edited, or else the latest. Returns the
 * index of their copy, or -1 if there is none. `ret_conflict` is a copy whose edits would be lost,
 * or -1.
 */
int service_additions_choose(const struct service_file files[], int count,
	struct service_additions *ret, int *ret_conflict);

#endif
