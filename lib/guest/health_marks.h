/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Marks in the state directory by which the host's health check (relevo health --check) and the
 * agent domain tell each other what only one of them can see. A mark that is not renewed expires,
 * so each of them works without the other.
 */
#ifndef RELEVO_HEALTH_MARKS_H
#define RELEVO_HEALTH_MARKS_H

#include <stdbool.h>

/* In the reason of a degraded monitor, by which other hosts learn of a disk that hangs. */
#define HEALTH_REASON_STALLED "gets no answer from a disk"

enum health_mark {
	/* The VM's storage hangs, another host reaches it, and this host is ready to be fenced. */
	HEALTH_MARK_ABANDONED,
	/* Its storage returns errors, and another host reaches it. This host has other VMs. */
	HEALTH_MARK_STRANDED,
	/* A fault of the host may keep the VM's service from answering. */
	HEALTH_MARK_EXCUSED,
	/* From the agent: the VM is paused by an I/O error, or a disk completes nothing. */
	HEALTH_MARK_SUFFERING,
};

/* Sets or renews the mark of the resource with this id. 0 or -errno. */
int health_mark_set(enum health_mark mark, const char *resource);

void health_mark_clear(enum health_mark mark, const char *resource);

void health_marks_clear_all(void);

/* True if the mark was set or renewed within its lifetime, which is usually a minute. */
bool health_mark_is_set(enum health_mark mark, const char *resource);

#endif
