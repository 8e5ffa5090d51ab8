// SPDX-License-Identifier: GPL-2.0-or-later
/* fence_view: the line between the helper and the handler. */
#include <errno.h>

#include "drbd/fence_view.h"
#include "tap.h"

static void both_ways(void)
{
	struct fence_view view = { .clone = "ms",
		.constraint = "id-r0-ms",
		.peer = "b",
		.promoted = true,
		.majority = true,
		.stonith = true,
		.keepers = "a,c",
		.watchdog = true,
		.state = PEER_ABROAD,
		.ban = BAN_STRANGE,
		.fenced = 1795261225 };
	struct fence_view got;
	char text[1024];

	fence_view_format(&view, text, sizeof(text));
	same_text(text, "ms id-r0-ms b a,c 1 0 1 1 4 4 1795261225 1", "a view as text");
	same(fence_view_parse(&got, text), 0, "... and back");
	ok(memcmp(&got, &view, sizeof(got)) == 0, "... is the same");
	strcpy(view.node, "alpha");
	fence_view_format(&view, text, sizeof(text));
	strcat(text, " 1 more");
	same(fence_view_parse(&got, text), 0, "what a newer helper adds");
	ok(memcmp(&got, &view, sizeof(got)) == 0, "... changes nothing");
	ok(fence_view_parse(&got, "ms id-r0-ms b a,c 1 0 1 1 4 4 1795261225") == 0 && !got.watchdog,
		"the answer of the helper of 0.19.0 is understood");
}

/* Whether a promotion would have to wait for the cluster. */
static void test_undecided(void)
{
	struct fence_view view = {
		.peer = "b", .quorate = true, .stonith = true, .state = PEER_MEMBER
	};

	ok(!fence_is_undecided(&view, true), "the peer answers");
	ok(fence_is_undecided(&view, false), "the peer does not answer");
	view.ban = BAN_US;
	ok(!fence_is_undecided(&view, false), "... but has gone on alone");
	view.ban = BAN_PEER;
	view.state = PEER_LOST;
	ok(fence_is_undecided(&view, false), "the peer is lost, and will be fenced");
	view.stonith = false;
	ok(!fence_is_undecided(&view, false), "... or not, without stonith");
	view.state = PEER_DOWN;
	ok(!fence_is_undecided(&view, false), "the peer is down");
	view.quorate = false;
	ok(fence_is_undecided(&view, true), "there is no quorum yet");
	view.quorate = true;
	view.state = PEER_BACK;
	ok(fence_is_undecided(&view, false), "the peer was shut down, and is joining");
	view.fenced = 1795261225;
	ok(!fence_is_undecided(&view, false), "... or was fenced");
	view.state = PEER_MOVING;
	ok(fence_is_undecided(&view, false), "the peer is joining or leaving");
	*view.peer = '\0';
	ok(!fence_is_undecided(&view, false), "the peer is not known");
}

int main(void)
{
	static const char *const bad[] = { "", "ms", "ms id b - 1 0 1 1 3 4",
		"ms id b - 1 0 1 1 6 4 0", "ms id b - 1 0 1 1 3 5 0", "ms id b - 1 0 1 1 3 4 0.5",
		"ms id b - 1 0 1 1 -1 4 0" };
	struct fence_view got;

	both_ways();
	test_undecided();
	for (size_t i = 0; i < sizeof(bad) / sizeof(*bad); i++)
		same(fence_view_parse(&got, bad[i]), -EPROTO, bad[i]);
	return done();
}
