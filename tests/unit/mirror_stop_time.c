// SPDX-License-Identifier: GPL-2.0-or-later
/* mirror_stop_time: how the stop of a DRBD resource divides its timeout, on a fake clock. */
#define mirror_down stub_down
#define mirror_look stub_look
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

static struct script script;

int stub_down(struct mirror *mirror, const struct deadline *deadline)
{
	(void)mirror;
	if (fake_clock_spend(deadline, script.down) < 0)
		return -ETIMEDOUT;
	return fake_clock_elapsed < script.until ? script.refusal : 0;
}

int stub_look(struct mirror *mirror, bool by_name, const struct deadline *deadline)
{
	(void)mirror;
	(void)by_name;
	return fake_clock_spend(deadline, script.look) < 0 ? -ETIMEDOUT : 1;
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
	{ "a lasting refusal fails when the reserve begins", 6000, 0,
		{ -EAGAIN, FOREVER, 0, 0, DRBD_SECONDARY }, -EAGAIN, 4000 },
	{ "a device that stays open fails, even with a primary peer", 6000, 0,
		{ -EBUSY, FOREVER, 0, 0, DRBD_PRIMARY }, -EBUSY, 4000 },
	{ "drbdsetup down may use the reserve", 6000, 0, { 0, 0, 5000, 0, DRBD_SECONDARY }, 0,
		5000 },
	{ "a drbdsetup down that hangs", 6000, 0, { 0, 0, FOREVER, 0, DRBD_SECONDARY }, -ETIMEDOUT,
		5400 },
	{ "a needed replica stays up after half of the time", 6000, 0,
		{ -EAGAIN, FOREVER, 0, 0, DRBD_PRIMARY }, -EINPROGRESS, 2000 },
	{ "a needed replica stays up after 5 s at most", 100000, 0,
		{ -EAGAIN, FOREVER, 0, 0, DRBD_PRIMARY }, -EINPROGRESS, 5000 },
	{ "a needed replica stays up if less than one pause is left", 6000, 3500,
		{ -EAGAIN, FOREVER, 0, 10, DRBD_PRIMARY }, -EINPROGRESS, 4010 },
	{ "a needed replica stays up if only the reserve is left", 100000, 85000,
		{ -EAGAIN, FOREVER, 10, 10, DRBD_PRIMARY }, -EINPROGRESS, 85020 },
	{ "a needed replica stays up if the refusal comes late", 6000, 0,
		{ -EAGAIN, FOREVER, 4500, 10, DRBD_PRIMARY }, -EINPROGRESS, 4510 },
	{ "a needed replica stays up if its state is slow to read", 6000, 0,
		{ -EAGAIN, FOREVER, 0, 2500, DRBD_PRIMARY }, -EINPROGRESS, 4500 },
	{ "a state that cannot be read is no reason to stay up", 6000, 0,
		{ -EAGAIN, FOREVER, 0, FOREVER, DRBD_PRIMARY }, -EAGAIN, 5400 },
};

int main(void)
{
	for (const struct row *row = rows; row < rows + ARRAY_SIZE(rows); row++) {
		struct deadline deadline = fake_clock_action(row->timeout);
		struct mirror mirror = { .drbd = { .role = DRBD_SECONDARY, .peers = 1 } };

		script = row->script;
		mirror.drbd.peer[0].connection = DRBD_CONNECTED;
		mirror.drbd.peer[0].role = script.peer;
		fake_clock_elapsed = row->spent;
		same(mirror_take_down(&mirror, false, &deadline), row->result, row->what);
		same(fake_clock_elapsed, row->ends, "... and when");
	}
	return done();
}
