// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * change_move: moves a mirrored disk to another volume group while its guest runs: first where the
 * guest does not run, then where it does. Each host's half is left behind, and a new one is filled
 * by the other host. A tag of the old volume says where it is moving to, until it is gone.
 */
#include "verbs/change/change_move.h"

#include <stdbool.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/host_name.h"
#include "cli/format.h"
#include "cli/message.h"
#include "guest/guest.h"
#include "guest/guest_parts.h"
#include "guest/guest_steps.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/volume.h"
#include "verbs/change/change_context.h"
#include "verbs/change/change_disk.h"

/* A volume of one host's half: where it is, and where it goes. */
struct move {
	const struct host_volume *old; /* NULL: it is there already */
	const char *path;              /* the new one */
};

/* "/dev/vg-ssd/r1" for "/dev/vg/r1"; NULL if that is no volume of a group. */
static const char *new_path(struct plan *plan, const char *path, const char *group)
{
	const char *name = strrchr(path, '/');

	if (strncmp(path, "/dev/", 5) != 0 || name <= path + 5 || strchr(path + 5, '/') != name)
		return NULL;
	return plan_text(plan, "/dev/%s%s", group, name);
}

/* The volume that a half leaves: the one that it has, or after an interruption one with the tag. */
static const struct host_volume *find_old(
	const struct host_facts *facts, const char *now, const char *path, const char *tag)
{
	for (int i = 0; i < facts->volumes; i++)
		if (strcmp(strrchr(facts->volume[i].path, '/'), strrchr(path, '/')) == 0 &&
			!volume_same(facts->volume[i].path, path) &&
			strstr(facts->volume[i].tags, tag))
			return &facts->volume[i];
	return volume_same(now, path) ? NULL : host_find_volume(facts, now);
}

static enum exit_code plan_volume(struct change *change, const struct change_request *wish,
	const struct host_facts *facts, const char *now, const char *tag, struct move *ret)
{
	const struct host_group *group = host_find_group(facts, wish->place);
	char text[24];

	*ret = (struct move){ .path = new_path(&change->plan, now, wish->place) };
	if (!group)
		return cli_error(0, "vgcreate makes one", "there is no volume group '%s' on '%s'",
			wish->place, facts->host);
	if (!ret->path)
		return cli_error(0, NULL, "'%s' on '%s' is no volume of LVM's", now, facts->host);
	ret->old = find_old(facts, now, ret->path, tag);
	if (ret->old && host_find_snapshot(facts, ret->old))
		return cli_error(0, "lvremove it first, if nobody needs it",
			"'%s' on '%s' would be lost, as it is a snapshot of '%s'",
			host_find_snapshot(facts, ret->old)->path, facts->host, ret->old->path);
	if (!ret->old || strstr(ret->old->tags, tag))
		return EXIT_OK;
	if (host_find_volume(facts, ret->path))
		return cli_error(0, "lvrename or lvremove it", "there is a volume '%s' on '%s'",
			ret->path, facts->host);
	if (ret->old->size > group->room)
		return cli_error(0, "vgextend gives it another disk",
			"volume group '%s' on '%s' lacks %s", wish->place, facts->host,
			format_bytes(text, ret->old->size - group->room));
	return EXIT_OK;
}

/* The line that makes a new volume, unless an earlier call has; and how that is taken back. */
static void add_volume(struct plan *plan, const struct move *move, const char *group,
	const char *tag, struct guest_lines *ret)
{
	const char *old = plan_word(plan, move->old->path), *new = plan_word(plan, move->path);

	ret->line[0] = guest_join(plan, ret->line[0],
		plan_text(plan,
			"lvchange --quiet --addtag %s %s\n"
			"[ -e %s ] || lvcreate --quiet --yes --wipesignatures n --size %lldb --name %s %s\n"
			"sync %s",
			tag, old, new, move->old->size, strrchr(move->path, '/') + 1, group, new));
	ret->undo[0] = guest_join(plan, ret->undo[0],
		plan_text(plan,
			"[ ! -e %s ] || lvremove --quiet --yes %s\nlvchange --quiet --deltag %s %s",
			new, new, tag, old));
}

/*
 * The half of one host: new volumes, to which DRBD changes over, and which the other host fills.
 * When they are good the old ones go. Each line can be typed again.
 */
static void plan_half(struct change *change, const struct change_request *wish,
	const struct drbd_replica *replica, const struct move moves[2], const char *tag)
{
	struct plan *plan = &change->plan;
	const char *host = replica->host->host, *edits = "", *rest = "";
	const char *mirror =
		plan_word(plan, plan_text(plan, "%s/%d", replica->mirror, replica->number));
	struct guest_lines volumes = { .line = { "" }, .undo = { "" } };
	struct plan_step *step;
	bool begun = false;

	for (int i = 0; i < 2; i++) {
		if (!moves[i].old)
			continue;
		begun = begun || strstr(moves[i].old->tags, tag);
		add_volume(plan, &moves[i], wish->place, tag, &volumes);
		edits = plan_text(plan, "%s -e 's|%s\\([;\" ]\\)|%s\\1|'", edits,
			moves[i].old->path, moves[i].path);
		rest = plan_text(plan, "%s %s", rest, plan_word(plan, moves[i].old->path));
	}
	step = plan_type(plan, host, "%s", volumes.line[0]);
	step->undo = volumes.undo[0];
	step->final = begun; /* an earlier call may have filled the new volumes already */
	step = plan_type(plan, host,
		"drbdadm dstate %s | grep -q ^Diskless || drbdadm detach %s\nsed -i%s %s\n"
		"drbdadm sh-ll-dev %s | grep -qx %s || {\ndrbdadm attach %s\n"
		"echo 'the file with the mirror does not name its disk as LVM does' >&2\nexit 1; }\n"
		"drbdadm create-md --force %s\ndrbdadm attach %s",
		mirror, mirror, edits, plan_word(plan, replica->file), mirror,
		plan_word(plan, moves[0].path), mirror, mirror, mirror);
	step->done = plan_text(plan,
		"drbdadm sh-ll-dev %s | grep -qx %s && ! drbdadm dstate %s | grep -q ^Diskless",
		mirror, plan_word(plan, moves[0].path), mirror);
	step->final = true;
	step = plan_type(plan, host, "%s\nlvremove --quiet --yes%s >/dev/null\nsync %s",
		change_await(plan, mirror), rest, plan_word(plan, moves[0].path));
	step->title = plan_text(plan, "%s is filled anew on %s", wish->disk, host);
	step->waits = true;
	step->final = true;
}

/* True if the half was to move, also if it has arrived. */
static enum exit_code move_half(struct change *change, const struct change_request *wish,
	const struct drbd_replica *replica, const char *tag, bool *unfinished)
{
	const struct host_volume *meta = host_find_volume(replica->host, replica->meta);
	int host = (int)(replica->host - change->guest.facts);
	struct move moves[2] = { 0 };
	enum exit_code code =
		plan_volume(change, wish, replica->host, replica->backing, tag, &moves[0]);

	if (code == EXIT_OK && meta && !guest_has_volume(&change->guest, host, meta))
		return cli_error(0, "give this one a volume of its own for it first",
			"'%s' on '%s' has DRBD's data of other mirrors, too", replica->meta,
			replica->host->host);
	if (code == EXIT_OK && *replica->meta)
		code = plan_volume(change, wish, replica->host, replica->meta, tag, &moves[1]);
	if (code != EXIT_OK || (!moves[0].old && !moves[1].old))
		return code;
	for (int i = 0; i < 2; i++)
		*unfinished = *unfinished || (moves[i].old && strstr(moves[i].old->tags, tag));
	plan_half(change, wish, replica, moves, tag);
	return EXIT_OK;
}

enum exit_code change_move(struct change *change, const struct change_request *wish)
{
	const struct guest *guest = &change->guest;
	const struct guest_disk *disk = guest_find_disk(guest, wish->disk);
	auto_free char *own = guest_tag(guest->name);
	const char *tag = plan_text(&change->plan, "%s.%s.moves", own, wish->disk), *trouble;
	const struct plan_step *before = change->plan.steps;
	enum exit_code code = EXIT_OK;
	bool unfinished = false;

	if (!disk || disk->place != GUEST_ON_MIRROR)
		return cli_error(
			0, NULL, "'%s' has no disk '%s' on a mirror", guest->name, wish->disk);
	for (int i = 0; i < 2 * guest->replicas && code == EXIT_OK; i++) {
		const struct drbd_replica *replica = &guest->replica[i % guest->replicas];
		bool here = host_name_equal(replica->host->host, guest->on);

		if (strcmp(replica->mirror, disk->mirror) == 0 && replica->number == disk->number &&
			*replica->backing && here == (i >= guest->replicas))
			code = move_half(change, wish, replica, tag, &unfinished);
	}
	if (code != EXIT_OK)
		return code;
	trouble = guest_mirror_trouble(guest, disk->mirror);
	if (trouble && !unfinished)
		return cli_error(0, "try again when it is good on all sites", "mirror '%s' %s",
			disk->mirror, trouble);
	change_describe(change, disk->name,
		change->plan.steps == before
			? "is on %s already"
			: "moves to %s now, one site after the other. Until each is filled, the other one has the only good copy.",
		wish->place);
	return EXIT_OK;
}
