/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * An announcer is a background process that announces an address, while the action that started it
 * goes on and ends. It runs for a limited time, and before each announcement it checks that the
 * address is still on its link. It writes its record, a state file (state.h) that the next action
 * reads: "process", "sent" (how many announcements), "at" (the time of the last one) and, if that
 * failed, "failure" (an errno value), "since" and "to" (the neighbour). "carrier" is "no" if the
 * link had none then, where the kernel drops what is sent without an error.
 */
#ifndef RELEVO_VIP_ANNOUNCER_H
#define RELEVO_VIP_ANNOUNCER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "base/deadline.h"
#include "net/link.h"
#include "net/prefix.h"

#define ANNOUNCER_TARGETS 8

struct announcer_plan {
	struct link link;
	struct prefix address;
	long count, interval; /* announcements in a burst, and the ms between them */
	long again;           /* ms until a second burst, or 0 */
	/* Neighbours that get their own announcements, too; AF_UNSPEC: the link's gateway. */
	struct prefix targets[ANNOUNCER_TARGETS];
	unsigned target_count;
	const char *record; /* name of the state file */
	const uint8_t *mac; /* 6 bytes: announced instead of the link's own address; or NULL */
};

struct announcer {
	pid_t pid;
	int commands, results; /* pipes to it and from it */
};

#define auto_announcer __attribute__((cleanup(announcer_close)))

/*
 * Starts an announcer. It opens its packet socket, and then waits for announcer_go(). 0 or -errno;
 * -EPERM without CAP_NET_RAW.
 */
int announcer_open(
	struct announcer *ret, const struct announcer_plan *plan, const struct deadline *deadline);

/*
 * Lets it announce, and waits for the first announcement or, with `whole`, for the first burst. 0
 * or -errno of the announcement.
 */
int announcer_go(struct announcer *announcer, bool whole, const struct deadline *deadline);

/* Closes the pipes: the announcer goes on, or ends if it still waits. All zero is fine. */
void announcer_close(struct announcer *announcer);

/*
 * Kills the announcer with this record, if it still runs, and removes the record. It sends nothing
 * after that; its end is not waited for, because the kernel takes 10 ms or more to close a packet
 * socket. 0 or -errno.
 */
int announcer_stop(const char *record);

/* True if the last announcement failed; `ret_reason` says to whom, since when, and why. */
bool announcer_failed(const char *record, char *ret_reason, size_t size);

/* Which neighbours the last announcement did not reach. */
enum announcer_missed { ANNOUNCER_MISSED_NONE, ANNOUNCER_MISSED_TARGET, ANNOUNCER_MISSED_ALL };
enum announcer_missed announcer_missed(const char *record);

/* Writes the record of an announcer that could not be started. 0 or -errno. */
int announcer_save_failure(const char *record, int failure);

#endif
