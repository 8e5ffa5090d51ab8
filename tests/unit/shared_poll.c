// SPDX-License-Identifier: GPL-2.0-or-later
/* shared_poll: one handler polls for a lost peer, and the others sleep until it sees a change. */
#include "fence/handlers/mirror-fence-peer/shared_poll.h"

#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include "private.h"
#include "tap.h"

static const struct fence_course lost = {
	.knows = true,
	.frozen = true,
	.facts.cluster = { .named = true, .state = PEER_LOST },
};

/* A second handler. The descriptor becomes readable when it has slept and is awake again. */
static int start_sleeper(const struct shared_poll *first)
{
	int ends[2];

	if (pipe(ends) < 0)
		return -1;
	if (fork() == 0) {
		struct shared_poll second = { .lock = -1 };

		close(first->lock);
		_exit(!shared_poll_wait(&second, &lost, "kvm-2") || write(ends[1], "", 1) != 1);
	}
	close(ends[1]);
	return ends[0];
}

static bool wakes_within(int fd, int ms)
{
	return poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, ms) == 1;
}

int main(void)
{
	struct shared_poll first = { .lock = -1 }, other = { .lock = -1 };
	struct fence_course changed = lost;
	int sleeper, status = -1;

	if (!private_folder("/run"))
		return skip_rest("it needs a private /run");
	ok(!shared_poll_wait(&first, &lost, "kvm-2") && first.lock >= 0, "the first handler polls");
	ok(!shared_poll_wait(&other, &lost, "kvm-3"), "one for another peer polls, too");
	changed.facts.cluster.coming = true;
	other.lock = -1;
	ok(!shared_poll_wait(&other, &changed, "kvm-2"), "so does one that waits for a migration");
	changed = lost;
	changed.frozen = false;
	ok(!shared_poll_wait(&other, &changed, "kvm-2"), "and one for a promotion");
	sleeper = start_sleeper(&first);
	shared_poll_update(&first, &lost);
	ok(!wakes_within(sleeper, 500), "the second one sleeps while nothing changes");
	changed = lost;
	changed.facts.cluster.quorate = true;
	shared_poll_update(&first, &changed);
	ok(wakes_within(sleeper, 20000) && wait(&status) > 0 && status == 0, "a change wakes it");
	return done();
}
