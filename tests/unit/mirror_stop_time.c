// SPDX-License-Identifier: GPL-2.0-or-later
/* mirror_stop_time: how the stop of a DRBD resource divides its timeout, on a fake clock. */
#define mirror_down      stub_down
#define mirror_look      stub_look
#define mirror_secondary stub_secondary
#include "drbd/mirror_promotion.c"

#include "fake_clock.h"
#include "tap.h"

/* How DRBD behaves. Times are in ms. */
struct script {
	int refusal;         /* what drbdsetup down returns */
	long long until;     /* when it stops refusing */
	long down, look;     /* how long these calls take */
	enum drbd_role peer; /* a primary peer needs this node */
};

/* This node has the only UpToDate replica, and a secondary peer syncs from it. */
struct resync {
	long long until;
	enum drbd_role role; /* as it was read last */
	long long open;      /* until when a demotion is refused */
};

static struct script script;
static struct resync resync;
static enum drbd_role role;
static long long resync_begins, demotion_hangs_until, link_down_until, gone_from = FOREVER;

static void set_peer_disk(struct drbd *drbd)
{
	bool syncs = fake_clock_elapsed >= resync_begins && fake_clock_elapsed < resync.until;

	drbd->peer[0].disk = syncs ? DRBD_INCONSISTENT : DRBD_UPTODATE;
	drbd->peer[0].disks[0] = drbd->peer[0].disk;
}

int stub_secondary(struct mirror *mirror, const struct deadline *deadline)
{
	(void)mirror;
	if (fake_clock_spend(deadline_within(deadline, 10000),
		    fake_clock_elapsed < demotion_hangs_until ? FOREVER : 10) < 0)
		return -ETIMEDOUT;
	if (fake_clock_elapsed < resync.open)
		return -EBUSY;
	role = DRBD_SECONDARY;
	return 0;
}

int stub_down(struct mirror *mirror, const struct deadline *deadline)
{
	(void)mirror;
	if (fake_clock_spend(deadline, script.down) < 0)
		return -ETIMEDOUT;
	return fake_clock_elapsed < script.until ? script.refusal : 0;
}

int stub_look(struct mirror *mirror, bool by_name, const struct deadline *deadline)
{
	(void)by_name;
	if (fake_clock_spend(deadline, script.look) < 0)
		return -ETIMEDOUT;
	if (fake_clock_elapsed >= gone_from)
		return 0;
	mirror->drbd.role = role;
	mirror->drbd.peer[0].connection =
		fake_clock_elapsed < link_down_until ? DRBD_CONNECTING : DRBD_CONNECTED;
	set_peer_disk(&mirror->drbd);
	return 1;
}

static const struct row {
	const char *what;
	long timeout, spent; /* `spent`: by the earlier steps of the action */
	struct script script;
	int result;
	long ends;
} rows[] = {
	{ "no refusal", 6000, 0, { 0, 0, 10, 10, DRBD_SECONDARY }, 0, 10 },
	{ "a refusal that passes is retried each second", 20000, 0,
		{ -EAGAIN, 1500, 0, 0, DRBD_SECONDARY }, 0, 2000 },
	{ "an open device is retried every 100 ms", 20000, 0, { -EBUSY, 250, 0, 0, DRBD_SECONDARY },
		0, 300 },
	{ "a lasting refusal is retried for half of the reserve", 6000, 0,
		{ -EAGAIN, FOREVER, 0, 0, DRBD_SECONDARY }, -EAGAIN, 4794 },
	{ "a retry that is cut short reports the refusal", 6000, 0,
		{ -EBUSY, FOREVER, 2000, 0, DRBD_SECONDARY }, -EBUSY, 5400 },
	{ "a device that is open briefly in the reserve", 100000, 85000,
		{ -EBUSY, 85250, 0, 0, DRBD_SECONDARY }, 0, 85300 },
	{ "a device that stays open fails, even with a primary peer", 6000, 0,
		{ -EBUSY, FOREVER, 0, 0, DRBD_PRIMARY }, -EBUSY, 4700 },
	{ "drbdsetup down may use the reserve", 6000, 0, { 0, 0, 5000, 0, DRBD_SECONDARY }, 0,
		5000 },
	{ "a drbdsetup down that hangs", 6000, 0, { 0, 0, FOREVER, 0, DRBD_SECONDARY }, -ETIMEDOUT,
		5400 },
	{ "... fails also with a primary peer", 6000, 0, { 0, 0, FOREVER, 0, DRBD_PRIMARY },
		-ETIMEDOUT, 5400 },
	{ "a needed replica stays up after half of the time", 6000, 0,
		{ -EAGAIN, FOREVER, 0, 0, DRBD_PRIMARY }, -EINPROGRESS, 2000 },
	{ "... also if DRBD refuses for lack of other UpToDate data", 6000, 0,
		{ -ENODATA, FOREVER, 0, 0, DRBD_PRIMARY }, -EINPROGRESS, 2000 },
	{ "a needed replica stays up after 5 s at most", 100000, 0,
		{ -EAGAIN, FOREVER, 0, 0, DRBD_PRIMARY }, -EINPROGRESS, 5000 },
	{ "a needed replica stays up if less than one pause is left", 6000, 3500,
		{ -EAGAIN, FOREVER, 0, 10, DRBD_PRIMARY }, -EINPROGRESS, 3985 },
	{ "a needed replica stays up if only the reserve is left", 100000, 85000,
		{ -EAGAIN, FOREVER, 10, 10, DRBD_PRIMARY }, -EINPROGRESS, 86020 },
	{ "a needed replica stays up if the refusal comes late", 6000, 0,
		{ -EAGAIN, FOREVER, 4500, 10, DRBD_PRIMARY }, -EINPROGRESS, 4735 },
	{ "a needed replica stays up if its state is slow to read", 6000, 0,
		{ -EAGAIN, FOREVER, 0, 2500, DRBD_PRIMARY }, -EINPROGRESS, 4500 },
	{ "a state that cannot be read is no reason to stay up", 6000, 0,
		{ -EAGAIN, FOREVER, 0, FOREVER, DRBD_PRIMARY }, -EAGAIN, 5400 },
};

static const struct resync_row {
	const char *what;
	long spent; /* of a timeout of 6 s */
	struct resync resync;
	int result;
	long ends;
} resync_rows[] = {
	{ "a resync that has ended unseen by the time of the reserve", 4000,
		{ 3000, DRBD_SECONDARY, 0 }, 0, 4350 },
	{ "a resync that ends soon after the demotion is waited for", 0, { 1500, DRBD_PRIMARY, 50 },
		0, 2120 },
	{ "a needed replica stays up if it was last seen as primary", 4000,
		{ FOREVER, DRBD_PRIMARY, 0 }, -EINPROGRESS, 4357 },
	{ "a needed replica stays up if it is closed only in the reserve", 4000,
		{ FOREVER, DRBD_PRIMARY, 4100 }, -EINPROGRESS, 4120 },
	{ "a needed replica stays up if it is closed just before the last try", 4000,
		{ FOREVER, DRBD_PRIMARY, 4700 }, -EINPROGRESS, 4780 },
	{ "a needed replica that stays primary fails the stop", 4000,
		{ FOREVER, DRBD_PRIMARY, FOREVER }, -EBUSY, 4780 },
};

static int take_down(long timeout, long spent)
{
	struct deadline deadline = fake_clock_action(timeout);
	struct mirror mirror = { .drbd = { .role = role, .peers = 1, .volumes = 1 } };

	mirror.drbd.disks[0] = DRBD_UPTODATE;
	mirror.drbd.peer[0].connection = DRBD_CONNECTED;
	mirror.drbd.peer[0].role = script.peer;
	set_peer_disk(&mirror.drbd);
	fake_clock_elapsed = spent;
	return mirror_take_down(&mirror, false, &deadline);
}

static void test_changes_meanwhile(void)
{
	script = (struct script){ -EBUSY, 2000, 0, 0, DRBD_SECONDARY };
	resync = (struct resync){ FOREVER, DRBD_PRIMARY, 2000 };
	role = DRBD_PRIMARY;
	resync_begins = 1000;
	same(take_down(100000, 0), -EINPROGRESS, "a resync begins while the device is open");

	role = DRBD_PRIMARY;
	resync_begins = 0;
	demotion_hangs_until = 15000;
	same(take_down(100000, 0), -EINPROGRESS, "a slow demotion is repeated");

	role = DRBD_SECONDARY;
	demotion_hangs_until = 0;
	script.refusal = 0;
	link_down_until = 3000;
	same(take_down(100000, 0), -EINPROGRESS, "the link of a resync is down for a moment");

	role = DRBD_PRIMARY;
	link_down_until = 0;
	resync.open = FOREVER;
	gone_from = 500;
	same(take_down(100000, 0), 0, "somebody else takes the resource down");
}

static void test_demotion(void)
{
	script = (struct script){ .look = 810, .peer = DRBD_SECONDARY };
	resync = (struct resync){ FOREVER, DRBD_PRIMARY, 4000 };
	role = DRBD_PRIMARY;
	same(take_down(6000, 3600), -EINPROGRESS, "no time to read the state after the demotion");

	script = (struct script){ -EAGAIN, FOREVER, 0, 0, DRBD_PRIMARY };
	resync.until = 0;
	role = DRBD_PRIMARY;
	same(take_down(6000, 0), -EAGAIN, "a primary is never left up for its peer");
}

int main(void)
{
	role = DRBD_SECONDARY;
	for (const struct row *row = rows; row < rows + ARRAY_SIZE(rows); row++) {
		script = row->script;
		same(take_down(row->timeout, row->spent), row->result, row->what);
		same(fake_clock_elapsed, row->ends, "... and when");
	}
	script = (struct script){ .peer = DRBD_SECONDARY };
	for (size_t i = 0; i < ARRAY_SIZE(resync_rows); i++) {
		const struct resync_row *row = &resync_rows[i];

		resync = row->resync;
		role = resync.role;
		same(take_down(6000, row->spent), row->result, row->what);
		same(fake_clock_elapsed, row->ends, "... and when");
	}
	test_demotion();
	test_changes_meanwhile();
	return done();
}
