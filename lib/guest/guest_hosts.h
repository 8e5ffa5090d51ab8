/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Hosts are the libvirt connections where a guest may run. All are asked at the same time, and only
 * their answers together tell whether the guest is off.
 */
#ifndef RELEVO_GUEST_HOSTS_H
#define RELEVO_GUEST_HOSTS_H

#include <stdbool.h>

#include "base/deadline.h"
#include "base/host_name.h"

#define HOSTS_MAX       CLUSTER_HOSTS_MAX
#define HOSTS_LIST_SIZE 262144 /* bytes of a host's list: some thousand guests */

/* What a host says about a guest. Zero: it did not answer. */
enum host_view {
	HOST_UNKNOWN,
	HOST_ABSENT,
	HOST_OFF,
	HOST_ON,
};

struct host_answer {
	int view;       /* enum host_view */
	bool done;      /* it did what it was asked to */
	char words[96]; /* libvirt's state of the guest, or why there is none */
};

struct hosts {
	const char *uris[HOSTS_MAX];
	int count;
	struct host_answer answers[HOSTS_MAX];
};

/* A guest in a host's list, to which these point. */
struct host_guest {
	const char *uuid, *state, *name;
};

/* Splits a list of URIs with white space or commas between, in place. 0, -EINVAL or -E2BIG. */
int hosts_parse(struct hosts *ret, char *uris);

/*
 * Has each host do `verb` of the helper virt (state, off, start) with the guest of this name or
 * UUID, or the one host `only` unless that is negative. Answers are in `hosts`.
 */
void hosts_ask(struct hosts *hosts, const char *verb, const char *guest, int only,
	const struct deadline *deadline);

/* Pure: the view for a state in the words of the helper virt; HOST_UNKNOWN for other words. */
enum host_view hosts_view(const char *words);

/*
 * Pure: what all answers together say. On if one host has it on; off only if all hosts answered and
 * none has it on; absent if all said so; else HOST_UNKNOWN. `words` say which host said what.
 */
enum host_view hosts_verdict(const struct hosts *hosts, char *words, size_t size);

/*
 * Calls `each` once for every guest that any host knows; it is on if one host has it on. 0; or
 * -errno and the reason in `words`, and then `each` was not called.
 */
int hosts_list(struct hosts *hosts,
	void (*each)(const struct host_guest *guest, int view, void *data), void *data,
	const struct deadline *deadline, char *words, size_t size);

#endif
