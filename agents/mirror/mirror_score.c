// SPDX-License-Identifier: GPL-2.0-or-later
/* mirror_score: computes the promotion score from DRBD's status. */
#include <stdlib.h>
#include <string.h>

#include "drbd/drbd.h"
#include "mirror_score.h"

#define INFINITE 1000000 /* pacemaker's INFINITY */

bool mirror_scores_parse(const char *text, struct mirror_scores *ret)
{
	long numbers[4];
	const char *at = text;

	for (int i = 0; i < 4; i++) {
		char *end;

		at += strspn(at, " \t");
		if (*at < '0' || *at > '9')
			return false;
		numbers[i] = strtol(at, &end, 10);
		if (numbers[i] > INFINITE || (i && numbers[i] < numbers[i - 1]) ||
			(*end && *end != ' ' && *end != '\t'))
			return false;
		at = end;
	}
	if (at[strspn(at, " \t")])
		return false;
	ret->consistent = numbers[0];
	ret->remote = numbers[1];
	ret->alone = numbers[2];
	ret->best = numbers[3];
	return true;
}

/* True if a peer that is to have a copy of the data has it in another state than this. */
static bool has_copy_but(const struct drbd *drbd, enum drbd_disk disk)
{
	for (int i = 0; i < drbd->peers; i++)
		if (!drbd->peer[i].client && drbd->peer[i].disk != disk)
			return true;
	return false;
}

/* True if the state of such a peer's data is not known. */
static bool has_unknown_copy(const struct drbd *drbd)
{
	for (int i = 0; i < drbd->peers; i++)
		if (!drbd->peer[i].client && drbd->peer[i].disk == DRBD_DUNKNOWN)
			return true;
	return false;
}

/* True if a connected peer is primary and UpToDate. */
static bool has_good_primary(const struct drbd *drbd)
{
	for (int i = 0; i < drbd->peers; i++)
		if (drbd->peer[i].connection == DRBD_CONNECTED &&
			drbd->peer[i].role == DRBD_PRIMARY && drbd->peer[i].disk == DRBD_UPTODATE)
			return true;
	return false;
}

static bool is_passing(enum drbd_disk disk)
{
	return disk == DRBD_ATTACHING || disk == DRBD_DETACHING || disk == DRBD_NEGOTIATING;
}

/* The score of a node that has no disk by configuration. */
static long score_without_disk(const struct drbd *drbd, const struct mirror_scores *scores)
{
	bool best = drbd->role == DRBD_PRIMARY || !has_copy_but(drbd, DRBD_UPTODATE);
	long score = scores->tiebreaker || !drbd_has_data(drbd)
			     ? 0
			     : (best ? scores->best : scores->alone) - 1;

	return score > 0 ? score : 0;
}

long mirror_score(const struct drbd *drbd, const struct mirror_scores *scores, bool expected)
{
	bool removes = scores->if_primary == MIRROR_NO_SCORE ||
		       (scores->if_primary == MIRROR_UNLESS_EXPECTED && !expected);

	if (drbd->no_quorum || drbd->fails_io)
		return 0;
	if (drbd->unverified && drbd->role != DRBD_PRIMARY && drbd_has_data(drbd))
		return 0;
	if (removes && drbd->role != DRBD_PRIMARY && has_good_primary(drbd))
		return 0;
	if (drbd->client)
		return score_without_disk(drbd, scores);
	if (drbd->disk == DRBD_UPTODATE)
		return drbd->role == DRBD_PRIMARY || !has_unknown_copy(drbd) ? scores->best
									     : scores->alone;
	if (drbd_has_data(drbd))
		return scores->remote;
	if (is_passing(drbd->disk))
		return MIRROR_SCORE_KEEP;
	return drbd->disk == DRBD_CONSISTENT ? scores->consistent : 0;
}

bool mirror_is_stranded(const struct drbd *drbd)
{
	return drbd->role == DRBD_PRIMARY && drbd->disk == DRBD_UPTODATE && drbd->no_quorum &&
	       drbd->suspended && !drbd->fails_io;
}

enum mirror_claim mirror_claim(const struct mirror_scores *scores, long rival, bool late)
{
	/* The score of who has good data and a quorum, and has lost this copy. */
	bool fresh = rival == scores->alone && rival != scores->best;

	if (rival <= 0)
		return MIRROR_STAYS;
	return fresh || late ? MIRROR_YIELDS : MIRROR_LOOKS_AGAIN;
}
