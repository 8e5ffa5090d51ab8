// SPDX-License-Identifier: GPL-2.0-or-later
/* nft: a batch that does not fit into its buffer is an error, and no part of it is sent. */
#include <errno.h>
#include <linux/netfilter.h>

#include "agents/vip/nft.h"
#include "tap.h"

/* The batch is followed by memory that must stay zero. */
static struct {
	struct nft_batch batch;
	char after[4 * NFT_BATCH_MAX];
} memory;

/* Has no socket, so an attempt to send would crash the test. */
static struct netlink closed;

static void expect_overflow(const char *what)
{
	static const char zero[sizeof(memory.after)];

	same(nft_send(&memory.batch, &closed), -EMSGSIZE, what);
	ok(memcmp(memory.after, zero, sizeof(zero)) == 0, "... and nothing is written behind it");
}

static void begin_rule(void)
{
	nft_begin(&memory.batch);
	nft_begin_rule(&memory.batch, NFPROTO_IPV4, "table", "chain");
}

static void test_limit(void)
{
	static const char value[NFT_BATCH_MAX];
	/* Three messages of 20 bytes (begin, request, end), the table's name, a header of 4. */
	const size_t largest = NFT_BATCH_MAX - 3 * 20 - 8 - 4;
	struct nft_batch *batch = &memory.batch;

	nft_begin(batch);
	nft_request(batch, NFT_MSG_NEWTABLE, 0, NFPROTO_IPV4, "t");
	nft_put(batch, NFTA_TABLE_USERDATA, value, largest);
	ok(!batch->overflow && !nft_has_room(batch, 1),
		"a new batch can be filled to the last byte");

	nft_begin(batch);
	nft_request(batch, NFT_MSG_NEWTABLE, 0, NFPROTO_IPV4, "t");
	nft_put(batch, NFTA_TABLE_USERDATA, value, largest + 1);
	nft_put_number(batch, NFTA_TABLE_FLAGS, 0);
	expect_overflow("one more byte is refused, although a later attribute would fit");
}

int main(void)
{
	struct nft_batch *batch = &memory.batch;

	nft_begin(batch);
	for (int i = 0; i < 500; i++)
		nft_request(batch, NFT_MSG_NEWTABLE, NLM_F_CREATE, NFPROTO_IPV4, "table");
	expect_overflow("a batch with too many requests is refused");

	begin_rule();
	for (int i = 0; i < 500; i++)
		nft_load_meta(batch, NFT_META_IIF, NFT_REG_1);
	nft_end_rule(batch, NF_ACCEPT);
	expect_overflow("a rule with too many expressions is refused");

	test_limit();
	return done();
}
