// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * nft: writes tables, chains, sets and rules of nftables as netlink messages. Numbers in them are
 * in network order, but not those in registers.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <linux/netfilter/nfnetlink.h>
#include <string.h>

#include "nft.h"

/* Size of a message without attributes, such as the one that ends a batch. */
#define EMPTY_MESSAGE (MNL_NLMSG_HDRLEN + MNL_ALIGN(sizeof(struct nfgenmsg)))

static void begin_message(
	struct nft_batch *batch, int type, unsigned flags, int family, int resource)
{
	struct nlmsghdr *header = mnl_nlmsg_put_header(batch->bytes + batch->used);
	struct nfgenmsg *info;

	header->nlmsg_type = (uint16_t)type;
	header->nlmsg_flags = (uint16_t)(NLM_F_REQUEST | flags);
	info = mnl_nlmsg_put_extra_header(header, sizeof(*info));
	info->nfgen_family = (uint8_t)family;
	info->version = NFNETLINK_V0;
	info->res_id = htons((uint16_t)resource);
	batch->last = header;
}

static void end_message(struct nft_batch *batch)
{
	batch->used += MNL_ALIGN(batch->last->nlmsg_len);
}

void nft_begin(struct nft_batch *batch)
{
	batch->used = 0;
	batch->overflow = false;
	begin_message(batch, NFNL_MSG_BATCH_BEGIN, 0, 0, NFNL_SUBSYS_NFTABLES);
}

int nft_send(struct nft_batch *batch, struct netlink *netlink)
{
	if (batch->overflow)
		return -EMSGSIZE;
	batch->last->nlmsg_flags |= NLM_F_ACK;
	end_message(batch);
	begin_message(batch, NFNL_MSG_BATCH_END, 0, 0, NFNL_SUBSYS_NFTABLES);
	end_message(batch);
	return netlink_ask_batch(netlink, (struct nlmsghdr *)batch->bytes, batch->used);
}

bool nft_has_room(const struct nft_batch *batch, size_t size)
{
	/* The message that ends the batch must always fit. All terms are multiples of 4. */
	size_t room = sizeof(batch->bytes) - EMPTY_MESSAGE - batch->used - batch->last->nlmsg_len;

	return !batch->overflow && size <= room;
}

/* True if `size` more bytes may be written. Otherwise marks the batch as overflowed. */
static bool reserve(struct nft_batch *batch, size_t size)
{
	batch->overflow = !nft_has_room(batch, size);
	return !batch->overflow;
}

void nft_put(struct nft_batch *batch, uint16_t type, const void *value, size_t size)
{
	if (reserve(batch, MNL_ATTR_HDRLEN + size))
		mnl_attr_put(batch->last, type, size, value);
}

void nft_put_string(struct nft_batch *batch, uint16_t type, const char *text)
{
	nft_put(batch, type, text, strlen(text) + 1);
}

void nft_put_number(struct nft_batch *batch, uint16_t type, uint32_t number)
{
	uint32_t value = htonl(number);

	nft_put(batch, type, &value, sizeof(value));
}

struct nlattr *nft_begin_nest(struct nft_batch *batch, uint16_t type)
{
	return reserve(batch, MNL_ATTR_HDRLEN) ? mnl_attr_nest_start(batch->last, type) : NULL;
}

void nft_end_nest(struct nft_batch *batch, struct nlattr *nest)
{
	if (!batch->overflow)
		mnl_attr_nest_end(batch->last, nest);
}

void nft_request(struct nft_batch *batch, int type, unsigned flags, int family, const char *table)
{
	if (!reserve(batch, EMPTY_MESSAGE))
		return;
	end_message(batch);
	begin_message(batch, NFNL_SUBSYS_NFTABLES << 8 | type, flags, family, 0);
	nft_put_string(batch, NFTA_TABLE_NAME, table);
}

static int find_element(const struct nlmsghdr *message, void *data)
{
	const struct nlattr *attr;
	bool *found = data;

	mnl_attr_for_each (attr, message, sizeof(struct nfgenmsg))
		if (mnl_attr_get_type(attr) == NFTA_SET_ELEM_LIST_ELEMENTS &&
			mnl_attr_get_payload_len(attr) > 0)
			*found = true;
	return *found ? MNL_CB_STOP : MNL_CB_OK;
}

int nft_set_has_elements(struct netlink *netlink, int family, const char *table, const char *set)
{
	union netlink_request request;
	struct nfgenmsg *info = netlink_begin(&request,
		NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_GETSETELEM, NLM_F_DUMP, sizeof(*info));
	bool found = false;
	int r;

	info->nfgen_family = (uint8_t)family;
	info->version = NFNETLINK_V0;
	mnl_attr_put_strz(&request.header, NFTA_SET_ELEM_LIST_TABLE, table);
	mnl_attr_put_strz(&request.header, NFTA_SET_ELEM_LIST_SET, set);
	r = netlink_ask(netlink, &request.header, find_element, &found);
	return r < 0 ? r : found;
}

void nft_add_chain(struct nft_batch *batch, int family, const char *table, const char *chain,
	struct nft_hook hook)
{
	struct nlattr *nest;

	nft_request(batch, NFT_MSG_NEWCHAIN, NLM_F_CREATE, family, table);
	nft_put_string(batch, NFTA_CHAIN_NAME, chain);
	nft_put_string(batch, NFTA_CHAIN_TYPE, "filter");
	nest = nft_begin_nest(batch, NFTA_CHAIN_HOOK);
	nft_put_number(batch, NFTA_HOOK_HOOKNUM, hook.number);
	nft_put_number(batch, NFTA_HOOK_PRIORITY, (uint32_t)hook.priority);
	nft_end_nest(batch, nest);
}

void nft_begin_rule(struct nft_batch *batch, int family, const char *table, const char *chain)
{
	nft_request(batch, NFT_MSG_NEWRULE, NLM_F_CREATE | NLM_F_APPEND, family, table);
	nft_put_string(batch, NFTA_RULE_CHAIN, chain);
	batch->rule = nft_begin_nest(batch, NFTA_RULE_EXPRESSIONS);
}

/* One expression of the rule is a nest with its name and a nest of its data. */
struct expression {
	struct nlattr *whole, *data;
};

static struct expression begin_expression(struct nft_batch *batch, const char *name)
{
	struct expression expression = { .whole = nft_begin_nest(batch, NFTA_LIST_ELEM) };

	nft_put_string(batch, NFTA_EXPR_NAME, name);
	expression.data = nft_begin_nest(batch, NFTA_EXPR_DATA);
	return expression;
}

static void end_expression(struct nft_batch *batch, struct expression expression)
{
	nft_end_nest(batch, expression.data);
	nft_end_nest(batch, expression.whole);
}

static void put_value(struct nft_batch *batch, uint16_t type, const void *value, size_t size)
{
	struct nlattr *nest = nft_begin_nest(batch, type);

	nft_put(batch, NFTA_DATA_VALUE, value, size);
	nft_end_nest(batch, nest);
}

static void meta(struct nft_batch *batch, uint32_t key, uint16_t direction, uint32_t number)
{
	struct expression expression = begin_expression(batch, "meta");

	nft_put_number(batch, NFTA_META_KEY, key);
	nft_put_number(batch, direction, number);
	end_expression(batch, expression);
}

void nft_load_meta(struct nft_batch *batch, uint32_t key, uint32_t to)
{
	meta(batch, key, NFTA_META_DREG, to);
}

void nft_set_meta(struct nft_batch *batch, uint32_t key, uint32_t from)
{
	meta(batch, key, NFTA_META_SREG, from);
}

static void payload(struct nft_batch *batch, enum nft_payload_bases base, uint32_t offset,
	uint32_t size, uint16_t direction, uint32_t number)
{
	struct expression expression = begin_expression(batch, "payload");

	nft_put_number(batch, direction, number);
	nft_put_number(batch, NFTA_PAYLOAD_BASE, base);
	nft_put_number(batch, NFTA_PAYLOAD_OFFSET, offset);
	nft_put_number(batch, NFTA_PAYLOAD_LEN, size);
	end_expression(batch, expression);
}

void nft_load(struct nft_batch *batch, enum nft_payload_bases header, uint32_t offset,
	uint32_t size, uint32_t to)
{
	payload(batch, header, offset, size, NFTA_PAYLOAD_DREG, to);
}

void nft_load_header(struct nft_batch *batch, uint32_t offset, uint32_t size, uint32_t to)
{
	payload(batch, NFT_PAYLOAD_NETWORK_HEADER, offset, size, NFTA_PAYLOAD_DREG, to);
}

void nft_set_header(struct nft_batch *batch, uint32_t offset, uint32_t size, uint32_t from)
{
	payload(batch, NFT_PAYLOAD_NETWORK_HEADER, offset, size, NFTA_PAYLOAD_SREG, from);
}

void nft_load_value(struct nft_batch *batch, const void *value, size_t size, uint32_t to)
{
	struct expression expression = begin_expression(batch, "immediate");

	nft_put_number(batch, NFTA_IMMEDIATE_DREG, to);
	put_value(batch, NFTA_IMMEDIATE_DATA, value, size);
	end_expression(batch, expression);
}

static void compare(struct nft_batch *batch, uint32_t with, enum nft_cmp_ops how, const void *value,
	size_t size)
{
	struct expression expression = begin_expression(batch, "cmp");

	nft_put_number(batch, NFTA_CMP_SREG, with);
	nft_put_number(batch, NFTA_CMP_OP, how);
	put_value(batch, NFTA_CMP_DATA, value, size);
	end_expression(batch, expression);
}

void nft_match(struct nft_batch *batch, uint32_t with, const void *value, size_t size)
{
	compare(batch, with, NFT_CMP_EQ, value, size);
}

void nft_match_not(struct nft_batch *batch, uint32_t with, const void *value, size_t size)
{
	compare(batch, with, NFT_CMP_NEQ, value, size);
}

void nft_mask(struct nft_batch *batch, uint32_t in, uint8_t mask)
{
	struct expression expression = begin_expression(batch, "bitwise");
	static const uint8_t none;

	nft_put_number(batch, NFTA_BITWISE_SREG, in);
	nft_put_number(batch, NFTA_BITWISE_DREG, in);
	nft_put_number(batch, NFTA_BITWISE_LEN, sizeof(mask));
	put_value(batch, NFTA_BITWISE_MASK, &mask, sizeof(mask));
	put_value(batch, NFTA_BITWISE_XOR, &none, sizeof(none));
	end_expression(batch, expression);
}

static void look_up(struct nft_batch *batch, uint32_t with, const char *set, uint32_t flags)
{
	struct expression expression = begin_expression(batch, "lookup");

	nft_put_string(batch, NFTA_LOOKUP_SET, set);
	nft_put_number(batch, NFTA_LOOKUP_SREG, with);
	if (flags)
		nft_put_number(batch, NFTA_LOOKUP_FLAGS, flags);
	end_expression(batch, expression);
}

void nft_match_set(struct nft_batch *batch, uint32_t with, const char *set)
{
	look_up(batch, with, set, 0);
}

void nft_match_not_set(struct nft_batch *batch, uint32_t with, const char *set)
{
	look_up(batch, with, set, NFT_LOOKUP_F_INV);
}

void nft_add_to_set(struct nft_batch *batch, uint32_t from, const char *set)
{
	struct expression expression = begin_expression(batch, "dynset");

	nft_put_string(batch, NFTA_DYNSET_SET_NAME, set);
	nft_put_number(batch, NFTA_DYNSET_OP, NFT_DYNSET_OP_ADD);
	nft_put_number(batch, NFTA_DYNSET_SREG_KEY, from);
	end_expression(batch, expression);
}

void nft_duplicate(struct nft_batch *batch, uint32_t neighbour)
{
	struct expression expression = begin_expression(batch, "dup");

	nft_put_number(batch, NFTA_DUP_SREG_ADDR, neighbour);
	end_expression(batch, expression);
}

void nft_load_hash(
	struct nft_batch *batch, uint32_t from, uint32_t count, uint32_t seed, uint32_t to)
{
	struct expression expression = begin_expression(batch, "hash");

	nft_put_number(batch, NFTA_HASH_SREG, from);
	nft_put_number(batch, NFTA_HASH_DREG, to);
	nft_put_number(batch, NFTA_HASH_LEN, 4);
	nft_put_number(batch, NFTA_HASH_MODULUS, count);
	nft_put_number(batch, NFTA_HASH_SEED, seed);
	end_expression(batch, expression);
}

void nft_skip_tracking(struct nft_batch *batch)
{
	end_expression(batch, begin_expression(batch, "notrack"));
}

void nft_end_rule(struct nft_batch *batch, int verdict)
{
	struct expression expression = begin_expression(batch, "immediate");
	struct nlattr *data, *nest;

	nft_put_number(batch, NFTA_IMMEDIATE_DREG, NFT_REG_VERDICT);
	data = nft_begin_nest(batch, NFTA_IMMEDIATE_DATA);
	nest = nft_begin_nest(batch, NFTA_DATA_VERDICT);
	nft_put_number(batch, NFTA_VERDICT_CODE, (uint32_t)verdict);
	nft_end_nest(batch, nest);
	nft_end_nest(batch, data);
	end_expression(batch, expression);
	nft_end_nest(batch, batch->rule);
}
