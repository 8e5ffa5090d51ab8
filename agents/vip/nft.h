/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * nft writes requests to the kernel's packet filter nf_tables (linux/netfilter/nf_tables.h), which
 * nft(8) shows. A batch of them is carried out whole or not at all.
 */
#ifndef RELEVO_NFT_H
#define RELEVO_NFT_H

#include <linux/netfilter/nf_tables.h>
#include <stdbool.h>
#include <stdint.h>

#include "net/netlink.h"

/* Maximum size of a batch in bytes. nft_send() refuses a batch whose requests did not all fit. */
#define NFT_BATCH_MAX 8192

struct nft_batch {
	char bytes[NFT_BATCH_MAX] __attribute__((aligned(NLMSG_ALIGNTO)));
	size_t used;
	struct nlmsghdr *last; /* the request that is written now */
	struct nlattr *rule;   /* its expressions, if it is a rule */
	bool overflow;         /* something did not fit; all later writes are ignored */
};

/* A chain's place: the hook of its family (NF_INET_*, NF_ARP_*), and its priority there. */
struct nft_hook {
	uint32_t number;
	int32_t priority;
};

/*
 * Begins a batch, and sends it. nft_send() returns 0, the kernel's first -errno, or -EMSGSIZE if
 * the batch overflowed. Nothing is sent after an overflow.
 */
void nft_begin(struct nft_batch *batch);
int nft_send(struct nft_batch *batch, struct netlink *netlink);

/*
 * Begins a request of `type` (NFT_MSG_*) with `flags` (NLM_F_*) about a table of `family`
 * (NFPROTO_*). The attribute that names the table is 1 in all of them.
 */
void nft_request(struct nft_batch *batch, int type, unsigned flags, int family, const char *table);

/* True if `size` more bytes fit into the batch. */
bool nft_has_room(const struct nft_batch *batch, size_t size);

/* Add an attribute to the current request. nft_put_number() converts to network byte order. */
void nft_put(struct nft_batch *batch, uint16_t type, const void *value, size_t size);
void nft_put_string(struct nft_batch *batch, uint16_t type, const char *text);
void nft_put_number(struct nft_batch *batch, uint16_t type, uint32_t number);

/* Begin and end a nested attribute. After an overflow the nest is NULL, which is harmless. */
struct nlattr *nft_begin_nest(struct nft_batch *batch, uint16_t type);
void nft_end_nest(struct nft_batch *batch, struct nlattr *nest);

/* Asks the kernel whether a set has any element. 1, 0 or -errno. */
int nft_set_has_elements(struct netlink *netlink, int family, const char *table, const char *set);

/* Adds a chain of the type filter. */
void nft_add_chain(struct nft_batch *batch, int family, const char *table, const char *chain,
	struct nft_hook hook);

/* Begins a rule at the end of a chain. The functions below add expressions to it, in their order.
 * They work with registers (enum nft_registers). */
void nft_begin_rule(struct nft_batch *batch, int family, const char *table, const char *chain);

/* Loads what is known of the packet (NFT_META_*), or sets it. */
void nft_load_meta(struct nft_batch *batch, uint32_t key, uint32_t to);
void nft_set_meta(struct nft_batch *batch, uint32_t key, uint32_t from);

/* Loads bytes of a header (NFT_PAYLOAD_*). */
void nft_load(struct nft_batch *batch, enum nft_payload_bases header, uint32_t offset,
	uint32_t size, uint32_t to);

/* Loads bytes of the network header, or writes them there. */
void nft_load_header(struct nft_batch *batch, uint32_t offset, uint32_t size, uint32_t to);
void nft_set_header(struct nft_batch *batch, uint32_t offset, uint32_t size, uint32_t from);

/* Loads bytes that are given. */
void nft_load_value(struct nft_batch *batch, const void *value, size_t size, uint32_t to);

/* Goes on with the rule only if the register has these bytes, or has not. */
void nft_match(struct nft_batch *batch, uint32_t with, const void *value, size_t size);
void nft_match_not(struct nft_batch *batch, uint32_t with, const void *value, size_t size);

/* Keeps of one byte in a register only the bits of `mask`. */
void nft_mask(struct nft_batch *batch, uint32_t in, uint8_t mask);

/* Goes on with it only if the set has the register, or has it not. */
void nft_match_set(struct nft_batch *batch, uint32_t with, const char *set);
void nft_match_not_set(struct nft_batch *batch, uint32_t with, const char *set);

/* Adds the register to a set, which has NFT_SET_EVAL. */
void nft_add_to_set(struct nft_batch *batch, uint32_t from, const char *set);

/* Loads a number below `count` that Jenkins' hash makes of 4 bytes in a register. */
void nft_load_hash(
	struct nft_batch *batch, uint32_t from, uint32_t count, uint32_t seed, uint32_t to);

/* Keeps connection tracking, and so NAT, from the packet. Only before their hooks. */
void nft_skip_tracking(struct nft_batch *batch);

/* Sends a copy of the packet by the route to a neighbour, whose address is in a register. */
void nft_duplicate(struct nft_batch *batch, uint32_t neighbour);

/* Ends the rule with a verdict, such as NF_ACCEPT, or with NFT_CONTINUE. */
void nft_end_rule(struct nft_batch *batch, int verdict);

#endif
