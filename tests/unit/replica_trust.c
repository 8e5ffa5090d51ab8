// SPDX-License-Identifier: GPL-2.0-or-later
/* replica_trust: sequences of states in /proc/drbd, and the replies to a peer. */
#include "drbd/replica_trust.h"
#include "tap.h"

#define LINE(MINOR, STATE)   " " #MINOR ": " STATE "\n    ns:0 oos:0\n"
#define LINKED(ROLES, DISKS) LINE(0, "cs:Connected ro:" ROLES " ds:" DISKS " C r-----")
#define IDLE(DISKS)          LINKED("Secondary/Secondary", DISKS)
#define ALONE(DISKS)         LINE(0, "cs:WFConnection ro:Secondary/Unknown ds:" DISKS " C r-----")
#define SECOND(DISKS)        LINE(1, "cs:Connected ro:Secondary/Secondary ds:" DISKS " C r-----")
#define IN_SYNC              IDLE("UpToDate/UpToDate")
#define ORPHAN               ALONE("UpToDate/DUnknown")
#define TARGET               LINE(0, "cs:SyncTarget ro:Secondary/Primary ds:Inconsistent/UpToDate C r-----")
#define FROZEN               LINE(0, "cs:WFConnection ro:Primary/Unknown ds:UpToDate/DUnknown C s-----")

static struct drbd *parse(const char *lines)
{
	static const int minors[] = { 0, 1 };
	static struct drbd drbd;
	char text[512];

	snprintf(text, sizeof(text), "version: 8.4.11 (api:1/proto:86-101)\n%s", lines);
	if (drbd_parse_proc(text, minors, strstr(lines, " 1: ") ? 2 : 1, &drbd) != 1)
		ok(false, "cannot parse %s", lines);
	return &drbd;
}

/* True if the last state may be used, when the peer gives `reply` to each request. */
static bool is_usable(enum replica_reply reply, const char *const states[])
{
	struct replica_trust trust = { 0 };
	bool is_verified = false;

	for (; *states; states++) {
		struct drbd *drbd = parse(*states);
		enum replica_request request;

		trust = replica_trust_next(trust, drbd,
			replica_trust_asks(trust, drbd, &request) ? reply : REPLY_SILENT);
		replica_trust_apply(trust, drbd);
		is_verified = !drbd->unverified;
	}
	return is_verified;
}

#define USABLE(REPLY, ...) is_usable(REPLY_##REPLY, (const char *const[]){ __VA_ARGS__, NULL })

static void test_own_disk(void)
{
	ok(USABLE(YES, IN_SYNC, ORPHAN), "a confirmed replica can fail over");
	ok(!USABLE(NO, TARGET, IN_SYNC, ORPHAN), "not if the resync has not ended on the source");
	ok(!USABLE(SILENT, IN_SYNC, FROZEN), "a suspended primary gains no trust");
	ok(USABLE(SILENT, IN_SYNC), "with its peer it needs no confirmation");
	ok(!USABLE(YES, IN_SYNC, TARGET, ORPHAN), "each resync needs a new confirmation");
	ok(USABLE(NO_SERVICE, TARGET, TARGET, ORPHAN), "... unless the peer cannot give one");
	ok(!USABLE(NO_SERVICE, IDLE("UpToDate/Diskless"), ORPHAN),
		"a diskless peer proves nothing");
	ok(!USABLE(NO, LINKED("Secondary/Primary", "UpToDate/Diskless"), ORPHAN),
		"... even if it is primary");
	ok(USABLE(YES, IN_SYNC, LINKED("Secondary/Primary", "UpToDate/Diskless"), ORPHAN),
		"... but it takes no trust away");
	ok(USABLE(NO, LINKED("Primary/Secondary", "UpToDate/Diskless"), FROZEN),
		"a primary trusts the disk that it alone writes to");
	ok(USABLE(NO,
		   LINE(0, "cs:WFBitMapS ro:Secondary/Secondary ds:UpToDate/Consistent C r-----")),
		"a sync source is trusted from the handshake on");
	ok(USABLE(NO, ALONE("UpToDate/Outdated")), "the last host to run alone starts alone");
	ok(!USABLE(YES, IN_SYNC, IDLE("Diskless/UpToDate"), IDLE("UpToDate/Diskless")),
		"a disk that was detached is not trusted");
}

static void test_peer_disk(void)
{
	ok(USABLE(YES, IN_SYNC, IDLE("Diskless/UpToDate")), "a secondary can use its peer's disk");
	ok(!USABLE(YES, IN_SYNC, LINKED("Primary/Secondary", "UpToDate/UpToDate"),
		   IDLE("Diskless/UpToDate")),
		"not if it may have written alone");
	ok(!USABLE(YES, LINKED("Primary/Secondary", "Diskless/UpToDate"),
		   IDLE("Diskless/UpToDate")),
		"... even if it has used that disk since");
	ok(USABLE(YES, IN_SYNC SECOND("UpToDate/UpToDate"),
		   IDLE("Diskless/UpToDate") SECOND("UpToDate/Diskless")),
		"each host may lose the disk of another volume");
	ok(!USABLE(NO_SERVICE, IN_SYNC SECOND("UpToDate/Diskless")), "each volume needs its proof");
}

static void test_replies(void)
{
	static const struct {
		const char *state;
		enum replica_reply outdate, yield;
	} rows[] = {
		{ ORPHAN, REPLY_YES, REPLY_YES },
		{ IN_SYNC, REPLY_SILENT, REPLY_SILENT },
		{ FROZEN, REPLY_NO, REPLY_NO },
		{ ALONE("UpToDate/Outdated"), REPLY_NO, REPLY_NO },
		{ ALONE("UpToDate/Inconsistent"), REPLY_NO, REPLY_YES },
		{ ALONE("Diskless/DUnknown"), REPLY_YES, REPLY_NO },
		{ NULL, REPLY_YES, REPLY_NO },
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
		const struct drbd *drbd = rows[i].state ? parse(rows[i].state) : NULL;

		ok(replica_judge_outdate(drbd, REQUEST_OUTDATE) == rows[i].outdate &&
				replica_judge_outdate(drbd, REQUEST_YIELD) == rows[i].yield,
			"the replies of %s", drbd ? rows[i].state : "a resource that is down");
	}
}

static void test_disconnection(void)
{
	ok(replica_must_stand_alone(parse(ALONE("Diskless/DUnknown"))),
		"a diskless secondary does not wait for its peer");
	ok(!replica_must_stand_alone(parse(ALONE("Diskless/DUnknown") LINE(
		   1, "cs:WFConnection ro:Secondary/Unknown ds:UpToDate/DUnknown C r-----"))),
		"a resource that still has a good volume may connect");
	ok(!replica_must_stand_alone(parse(IDLE("Diskless/UpToDate"))),
		"... but keeps a connection that it has");
	ok(!replica_must_stand_alone(parse(
		   LINE(0, "cs:WFConnection ro:Primary/Unknown ds:Diskless/DUnknown C s-----"))),
		"a diskless primary needs its peer back");
}

int main(void)
{
	test_own_disk();
	test_peer_disk();
	test_replies();
	test_disconnection();
	return done();
}
