// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * drbd9: what DRBD 9 does with a mirror of three nodes: a and b have the data, c has no disk and
 * only votes. It is set up as in docs/three-sites.md: quorum majority, suspend-io,
 * force-secondary, retry-connect, and no fencing. Each rule names the function of its source that
 * it follows (drbd_state.c, drbd_receiver.c and drbd_nl.c of 9.2.16; so it is since 9.1.18
 * and 9.2.7).
 *
 * A new generation begins with the first write that the other copy lacks (drbd_uuid_new_current()),
 * so `newer` stands for both. All that are out of reach at once are missed at once.
 */
#include <errno.h>

#include "world.h"

/* What else is in there is the same for all. */
static void show_peer(struct drbd_peer *peer, char name, bool connected, enum drbd_disk disk)
{
	peer->name[0] = name;
	peer->client = name == 'c' && mutant != MUTANT_VOTER;
	peer->source = peer->target = false;
	peer->connection = connected ? DRBD_CONNECTED : DRBD_CONNECTING;
	peer->role = connected ? DRBD_SECONDARY : DRBD_UNKNOWN;
	peer->disk = peer->best = peer->disks[0] = disk;
	peer->volumes = 1;
}

static struct drbd *show_voter(const struct world *world, struct drbd *drbd)
{
	drbd->disk = drbd->disks[0] = DRBD_DISKLESS;
	drbd->client = mutant != MUTANT_VOTER;
	drbd->no_quorum = true;
	for (int i = 0; i < 2; i++) {
		const struct node *node = &world->node[i];
		bool connected = world->mesh.voter[i];

		show_peer(&drbd->peer[i], (char)('a' + i), connected,
			connected ? node->disk : DRBD_DUNKNOWN);
		if (connected && node->primary)
			drbd->peer[i].role = DRBD_PRIMARY;
		drbd->no_quorum &= !connected || node->disk != DRBD_UPTODATE ||
				   !world->mesh.quorum[i]; /* PEER_QUORATE */
	}
	return drbd;
}

struct drbd *nine_shown(const struct world *world, int i)
{
	const struct node *node = &world->node[i], *other = &world->node[!i];
	static struct drbd drbd;

	drbd.volumes = 1;
	drbd.peers = 2;
	drbd.role = DRBD_SECONDARY;
	drbd.client = drbd.suspended = drbd.fails_io = false;
	if (i == VOTER)
		return show_voter(world, &drbd);
	drbd.role = node->primary ? DRBD_PRIMARY : DRBD_SECONDARY;
	drbd.disk = drbd.disks[0] = node->disk;
	drbd.no_quorum = !world->mesh.quorum[i];
	drbd.suspended = node->frozen || drbd.no_quorum;
	drbd.fails_io = world->mesh.fails[i];
	show_peer(&drbd.peer[0], (char)('b' - i), node->link, node->pdsk);
	if (node->link && other->primary)
		drbd.peer[0].role = DRBD_PRIMARY;
	drbd.peer[0].source = node->link == LINK_SOURCE;
	drbd.peer[0].target = node->link == LINK_TARGET;
	show_peer(&drbd.peer[1], 'c', world->mesh.voter[i],
		world->mesh.voter[i] ? DRBD_DISKLESS : DRBD_DUNKNOWN);
	return &drbd;
}

static bool is_up(const struct world *world, int i)
{
	return !world->node[i].off && world->node[i].up;
}

static bool can_reach_peer(const struct world *world)
{
	return !world->link && is_up(world, 0) && is_up(world, 1);
}

/* The other one may have gone and come back since they were connected. */
static bool are_connected(const struct world *world)
{
	return world->node[0].link && world->node[1].link;
}

static bool can_reach_voter(const struct world *world, int i)
{
	return !world->voteless && !world->mesh.cut[i] && is_up(world, i);
}

/* True if a and b take part in each other's two-phase commits, be it through c. */
static bool have_met(const struct world *world)
{
	return are_connected(world) || (world->mesh.voter[0] && world->mesh.voter[1]);
}

/*
 * calc_quorum(): of two votes both are needed, unless the other copy is known to be outdated, or to
 * have been left without a quorum. c keeps a quorum that there is, but never gives one back.
 */
static bool has_quorum(const struct world *world, int i)
{
	const struct node *node = &world->node[i];
	const struct mesh *mesh = &world->mesh;

	return node->up && (node->link || node->pdsk <= DRBD_OUTDATED ||
				   (mesh->quorum[i] && (mesh->left[i] || mesh->voter[i])));
}

static bool has_data(const struct node *node)
{
	return node->disk == DRBD_UPTODATE || (node->link && node->pdsk == DRBD_UPTODATE);
}

/*
 * After connections or roles have changed. Who sees a primary only through c outdates itself
 * (far_away_change(), do_twopc_after_lost_peer()). The primary learns of that if the other one has
 * asked for primaries, or it has been promoted itself (do_change_role()), not if c was connected.
 */
static void settle(struct world *world, bool learns)
{
	struct mesh *mesh = &world->mesh;

	for (int i = 0; i < 2; i++)
		mesh->quorum[i] = has_quorum(world, i);
	for (int i = 0; i < 2; i++) {
		struct node *node = &world->node[i], *other = &world->node[!i];

		if (node->link || !other->primary || !has_data(other) || !have_met(world))
			continue;
		if (node->disk > DRBD_OUTDATED)
			node->disk = DRBD_OUTDATED;
		if (learns && !setup->guide && other->pdsk > DRBD_OUTDATED)
			other->pdsk = DRBD_OUTDATED;
	}
	for (int i = 0; i < 2; i++) {
		struct node *node = &world->node[i];

		mesh->left[i] = /* update_members() */
			mesh->quorum[i] && !have_met(world) && !setup->guide;
		mesh->quorum[i] = has_quorum(world, i);
		if (are_connected(world))
			node->pdsk = world->node[!i].disk;
		node->frozen = node->primary && (!mesh->quorum[i] || !has_data(node));
	}
}

/* sanitize_state() on a node that has lost the other copy. */
static void lose_peer(struct node *node)
{
	node->link = LINK_NONE;
	if (node->pdsk > DRBD_DUNKNOWN || node->pdsk < DRBD_INCONSISTENT)
		node->pdsk = DRBD_DUNKNOWN;
}

static bool notice_loss(struct world *world, int i)
{
	struct mesh *mesh = &world->mesh;
	bool connected = are_connected(world) && can_reach_peer(world), lost = false;

	(void)i;
	for (i = 0; i < 2; i++) {
		struct node *node = &world->node[i];

		if (node->link && !connected) {
			lose_peer(node);
			lost = true;
		}
		if (mesh->voter[i] && !can_reach_voter(world, i)) {
			mesh->voter[i] = false;
			lost = true;
		}
	}
	if (lost)
		settle(world, true);
	return lost;
}

/* What is in the metadata: MDF_HAVE_QUORUM, `members`, MDF_PEER_OUTDATED. */
static void leave(struct world *world, int i, bool sole)
{
	struct node *node = &world->node[i];
	struct mesh *mesh = &world->mesh;

	mesh->sole[i] = sole && mesh->quorum[i] && !node->link && node->disk == DRBD_UPTODATE &&
			(mesh->left[i] || node->pdsk <= DRBD_OUTDATED);
	lose_peer(node);
	node->up = node->primary = node->frozen = 0;
	mesh->voter[i] = mesh->quorum[i] = mesh->left[i] = mesh->fails[i] = 0;
}

bool nine_lose_power(struct world *world, int i)
{
	if (world->node[i].up)
		leave(world, i, !world->mesh.voter[i]);
	world->node[i].guest = false;
	world->node[i].tried = world->node[i].quorate = 0;
	world->node[i].promotion = (struct promote_fsm){ 0 };
	return true;
}

/* drbd_adm_attach(); disk_state_from_md() asks for no proof, as there is no fencing policy. */
void nine_attach(struct world *world, int i)
{
	struct node *node = &world->node[i];
	struct mesh *mesh = &world->mesh;

	node->up = true;
	mesh->quorum[i] = mesh->left[i] = mesh->sole[i]; /* RESTORE_QUORUM */
	mesh->sole[i] = false;
	settle(world, true);
}

/*
 * drbdsetup down of a secondary: outdate_on_disconnect() if the other one is primary; if not that
 * one knows that nobody else can have a quorum.
 */
void nine_take_down(struct world *world, int i)
{
	struct node *node = &world->node[i], *other = &world->node[!i];
	bool linked = are_connected(world) && can_reach_peer(world);

	if (linked && other->primary && node->disk > DRBD_OUTDATED)
		node->disk = DRBD_OUTDATED;
	leave(world, i, true);
	if (!linked)
		return;
	lose_peer(other);
	if (other->primary && other->pdsk > DRBD_OUTDATED)
		other->pdsk = DRBD_OUTDATED;
	world->mesh.left[!i] = world->mesh.quorum[!i];
	settle(world, true);
}

/* drbd_resync_finished(), or a handshake that finds both copies equal. */
static void be_whole(struct world *world)
{
	for (int i = 0; i < 2; i++) {
		world->node[i].disk = world->node[i].pdsk = DRBD_UPTODATE;
		world->node[i].link = LINK_WHOLE;
		world->node[i].newer = false;
	}
	settle(world, true);
}

static bool finish_resync(struct world *world, int i)
{
	if (world->node[i].link != LINK_SOURCE || !are_connected(world) || !can_reach_peer(world))
		return false;
	be_whole(world);
	return true;
}

/*
 * connect_work() and maybe_force_secondary(): a primary whose I/O is suspended gives way to a newer
 * one, and whoever has the mirror open gets errors.
 */
static bool gives_way(struct world *world, int i)
{
	struct node *node = &world->node[i];

	if (!node->primary || !node->frozen || (!world->node[!i].primary && !world->node[!i].newer))
		return false;
	node->primary = node->frozen = false;
	world->mesh.fails[i] = node->guest;
	tell(i, "DRBD on @ makes the mirror secondary by force, as the data of ~ are newer");
	return true;
}

/* drbd_uuid_compare() and drbd_sync_handshake(); retry-connect keeps on trying. */
static bool connect_copies(struct world *world, int i)
{
	struct node *a = &world->node[0], *b = &world->node[1];
	bool gave;

	(void)i;
	if (a->link || b->link || !can_reach_peer(world))
		return false;
	gave = gives_way(world, 0);
	gave |= gives_way(world, 1);
	if (gave)
		return true;
	if (a->newer && b->newer) {
		break_promise(SPLIT_BRAIN);
		return true;
	}
	if ((a->primary && (b->primary || b->newer)) || (b->primary && a->newer))
		return false;
	if (!a->newer && !b->newer) {
		be_whole(world);
		return true;
	}
	a->link = a->newer ? LINK_SOURCE : LINK_TARGET;
	b->link = b->newer ? LINK_SOURCE : LINK_TARGET;
	a->disk = a->newer ? DRBD_UPTODATE : DRBD_INCONSISTENT;
	b->disk = b->newer ? DRBD_UPTODATE : DRBD_INCONSISTENT;
	tell(b->newer, "the data of @ go to ~");
	settle(world, true);
	return true;
}

/* check_primaries_distances() refuses to let two primaries meet through c. */
static bool connect_voter(struct world *world, int i)
{
	struct mesh *mesh = &world->mesh;

	if (mesh->voter[i] || !can_reach_voter(world, i) ||
		(mesh->voter[!i] && world->node[0].primary && world->node[1].primary))
		return false;
	mesh->voter[i] = true;
	settle(world, false);
	return true;
}

/* drbd_set_role() and __is_valid_soft_transition(); drbd_check_peers() finds whom it has lost. */
int nine_promote(struct world *world, int i)
{
	struct node *node = &world->node[i], *other = &world->node[!i];

	notice_loss(world, i);
	if (world->mesh.fails[i] || !world->mesh.quorum[i] || (other->primary && have_met(world)))
		return -EAGAIN;
	if (!has_data(node))
		return -ENODATA;
	if (!node->link && other->newer)
		break_promise(OLD_COPY);
	node->primary = true;
	settle(world, true);
	return 0;
}

void nine_demote(struct world *world, int i)
{
	world->node[i].primary = world->mesh.fails[i] = false;
	settle(world, true);
}

static bool cut_voter(struct world *world, int i)
{
	if (world->mesh.cut[i])
		return false;
	world->mesh.cut[i] = true;
	return true;
}

static bool mend_voter(struct world *world, int i)
{
	if (!world->mesh.cut[i])
		return false;
	world->mesh.cut[i] = false;
	return true;
}

const struct event nine_events[] = {
	{ "link-c", "the replication link between @ and c is cut", cut_voter, .kind = FAULT },
	{ "link-c-mended", "the replication link between @ and c is mended", mend_voter,
		.kind = REPAIR },
	{ "lost", "DRBD notices that connections are lost", notice_loss, .kind = STEP,
		.common = true },
	{ "connect", "DRBD connects a and b", connect_copies, .kind = STEP, .common = true },
	{ "connect-c", "DRBD connects @ and c", connect_voter, .kind = STEP },
	{ "synced", "the resync from @ has ended", finish_resync, .kind = CLOCK },
	{ 0 },
};
