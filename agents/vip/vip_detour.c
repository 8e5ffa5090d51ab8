// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * vip_detour: what the rules of vip_pass.c do, for a kernel whose nf_tables cannot: a program of
 * BPF (bpf(2)) where frames arrive on the link (tcx, since Linux 6.6). A connection of which it has
 * seen a SYN is this node's, and in a map. It sends the frames of all others back to the link, to
 * the old node's MAC address.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <linux/bpf.h>
#include <linux/if_packet.h>
#include <net/ethernet.h>
#include <netinet/tcp.h>
#include <stddef.h>
#include <string.h>
#include <sys/syscall.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "net/connection.h"
#include "net/link.h"
#include "net/prefix.h"
#include "vip_detour.h"
#include "vip_layout.h"

/* BPF_TCX_INGRESS and TCX_NEXT, which older headers lack. */
#define HOOK  46
#define GO_ON -1
/* All are allocated at once, 12 MiB: one by one the kernel may have none ready for a burst. */
#define ENTRIES 131072
/* More instructions than the program has. */
#define ROWS 160

/* Of a connection. */
struct key {
	uint8_t peer[16];
	uint16_t peer_port, port;
};

/* What the program has on its stack: the frame's head, that of TCP or ICMP, and a key. */
enum { IP = -40, FRAME = IP - ETH_HLEN, INNER = -72, KEY = -96 };
/* Its registers: a call's result, its arguments, what outlives calls, and the stack's end. */
enum { RESULT, FIRST, SECOND, THIRD, FOURTH, FIFTH, PACKET, OFFSET, PROTOCOL, STACK = 10 };
enum label { NO_LABEL, NOT_OLD, NOT_TCP, NO_SYN, PASS_ON, COPY, LEAVE, LABELS };

struct program {
	struct bpf_insn rows[ROWS];
	enum label goals[ROWS]; /* of each jump */
	int places[LABELS], count;
	const struct vip_layout *layout;
};

static int ask(enum bpf_cmd command, union bpf_attr *request)
{
	long r = syscall(SYS_bpf, command, request, sizeof(*request));

	return r < 0 ? -errno : (int)r;
}

static void add(struct program *program, int code, int to, int from, int offset, int32_t value)
{
	program->rows[program->count++] = (struct bpf_insn){ .code = (uint8_t)code,
		.dst_reg = to & 15,
		.src_reg = from & 15,
		.off = (int16_t)offset,
		.imm = value };
}

static void set(struct program *program, int to, int32_t value)
{
	add(program, BPF_ALU64 | BPF_MOV | BPF_K, to, 0, 0, value);
}

static void copy(struct program *program, int to, int from)
{
	add(program, BPF_ALU64 | BPF_MOV | BPF_X, to, from, 0, 0);
}

/* The register points to a place of the stack. */
static void point(struct program *program, int to, int place)
{
	copy(program, to, STACK);
	add(program, BPF_ALU64 | BPF_ADD | BPF_K, to, 0, 0, place);
}

/* Loads RESULT with BPF_B, BPF_H or BPF_W of what a register points to. */
static void load(struct program *program, int size, int from, int offset)
{
	add(program, BPF_LDX | BPF_MEM | size, RESULT, from, offset, 0);
}

/* Goes to the label if the test (BPF_JEQ, ...) of RESULT with the value says so. */
static void jump(struct program *program, int test, int32_t value, enum label goal)
{
	program->goals[program->count] = goal;
	add(program, BPF_JMP | test | BPF_K, RESULT, 0, 0, value);
}

static void mark(struct program *program, enum label label)
{
	program->places[label] = program->count;
}

static void call(struct program *program, enum bpf_func_id function)
{
	add(program, BPF_JMP | BPF_CALL, 0, 0, 0, (int32_t)function);
}

/* Goes to the label unless a place of the stack has these bytes, an even number of them. */
static void compare(
	struct program *program, int place, const uint8_t *bytes, int size, enum label other)
{
	for (int i = 0; i < size; i += 2) {
		uint16_t two;

		memcpy(&two, bytes + i, sizeof(two));
		load(program, BPF_H, STACK, place + i);
		jump(program, BPF_JNE, two, other);
	}
}

/* Writes an even number of bytes to a place of the stack. */
static void put(struct program *program, int place, const uint8_t *bytes, int size)
{
	for (int i = 0; i < size; i += 2) {
		uint16_t two;

		memcpy(&two, bytes + i, sizeof(two));
		add(program, BPF_ST | BPF_MEM | BPF_H, STACK, 0, place + i, two);
	}
}

/* Copies bytes between the frame at OFFSET and a place of the stack. One that is too short stays.
 */
static void transfer(struct program *program, enum bpf_func_id function, int place, int size)
{
	copy(program, FIRST, PACKET);
	copy(program, SECOND, OFFSET);
	point(program, THIRD, place);
	set(program, FOURTH, size);
	set(program, FIFTH, 0);
	call(program, function);
	jump(program, BPF_JNE, 0, LEAVE);
}

/* Leaves what is not for the address, and what the old node sends: it would go round in circles. */
static void write_choice(
	struct program *program, const struct prefix *address, const uint8_t old[ETH_ALEN])
{
	const struct vip_layout *layout = program->layout;
	bool v4 = address->family == AF_INET;

	copy(program, PACKET, FIRST);
	load(program, BPF_W, PACKET, offsetof(struct __sk_buff, protocol));
	jump(program, BPF_JNE, htons(v4 ? ETH_P_IP : ETH_P_IPV6), LEAVE);
	load(program, BPF_W, PACKET, offsetof(struct __sk_buff, pkt_type));
	jump(program, BPF_JNE, PACKET_HOST, LEAVE);
	load(program, BPF_W, PACKET, offsetof(struct __sk_buff, vlan_present));
	jump(program, BPF_JNE, 0, LEAVE);
	set(program, OFFSET, 0);
	transfer(program, BPF_FUNC_skb_load_bytes, FRAME,
		ETH_HLEN + (int)(layout->target + layout->size));
	compare(program, IP + (int)layout->target, address->bytes, (int)layout->size, LEAVE);
	compare(program, FRAME + ETH_ALEN, old, ETH_ALEN, NOT_OLD);
	jump(program, BPF_JA, 0, LEAVE);
	mark(program, NOT_OLD);
}

/* Finds PROTOCOL, and its head at OFFSET. A later fragment has none. */
static void write_inner(struct program *program, bool v4)
{
	load(program, BPF_B, STACK, IP + (v4 ? 9 : 6));
	copy(program, PROTOCOL, RESULT);
	set(program, OFFSET, ETH_HLEN + (v4 ? 0 : 40));
	if (v4) {
		load(program, BPF_H, STACK, IP + 6);
		jump(program, BPF_JSET, htons(0x1fff), LEAVE);
		load(program, BPF_B, STACK, IP);
		add(program, BPF_ALU64 | BPF_AND | BPF_K, RESULT, 0, 0, 15);
		add(program, BPF_ALU64 | BPF_LSH | BPF_K, RESULT, 0, 0, 2);
		add(program, BPF_ALU64 | BPF_ADD | BPF_X, OFFSET, RESULT, 0, 0);
	}
	transfer(program, BPF_FUNC_skb_load_bytes, INNER, 16);
}

/* Calls a function for the key. What it may enter is of no interest. */
static void call_map(struct program *program, enum bpf_func_id function, int map)
{
	add(program, BPF_LD | BPF_DW | BPF_IMM, FIRST, BPF_PSEUDO_MAP_FD, 0, map);
	add(program, 0, 0, 0, 0, 0);
	point(program, SECOND, KEY);
	point(program, THIRD, KEY);
	set(program, FOURTH, BPF_ANY);
	call(program, function);
}

/* Leaves TCP of this node. A new connection for which the map has no room is the old node's. */
static void write_tcp(struct program *program, int map)
{
	const struct vip_layout *layout = program->layout;

	copy(program, RESULT, PROTOCOL);
	jump(program, BPF_JNE, IPPROTO_TCP, NOT_TCP);
	for (int i = 0; i < (int)sizeof(struct key); i += 4) {
		if (i == offsetof(struct key, peer_port))
			load(program, BPF_W, STACK, INNER);
		else if (i < (int)layout->size)
			load(program, BPF_W, STACK, IP + (int)layout->source + i);
		else
			set(program, RESULT, 0);
		add(program, BPF_STX | BPF_MEM | BPF_W, STACK, RESULT, KEY + i, 0);
	}
	load(program, BPF_B, STACK, INNER + 13);
	add(program, BPF_ALU64 | BPF_AND | BPF_K, RESULT, 0, 0, TH_SYN);
	jump(program, BPF_JEQ, 0, NO_SYN);
	call_map(program, BPF_FUNC_map_update_elem, map);
	mark(program, NO_SYN);
	call_map(program, BPF_FUNC_map_lookup_elem, map);
	jump(program, BPF_JNE, 0, LEAVE);
	jump(program, BPF_JA, 0, PASS_ON);
	mark(program, NOT_TCP);
}

/* Leaves all but the errors of ICMP, which may be about a connection of either node. */
static void write_icmp(struct program *program)
{
	const struct vip_layout *layout = program->layout;

	jump(program, BPF_JNE, layout->icmp, LEAVE);
	load(program, BPF_B, STACK, INNER);
	for (size_t i = 0; i < ARRAY_SIZE(layout->errors) && layout->errors[i]; i++)
		jump(program, BPF_JEQ, layout->errors[i], PASS_ON);
	jump(program, BPF_JA, 0, LEAVE);
}

/* Sends TCP to the old node, and a copy of ICMP. */
static void write_end(struct program *program, const struct link *link, const uint8_t old[ETH_ALEN])
{
	mark(program, PASS_ON);
	put(program, FRAME, old, ETH_ALEN);
	put(program, FRAME + ETH_ALEN, link->hardware, ETH_ALEN);
	set(program, OFFSET, 0);
	transfer(program, BPF_FUNC_skb_store_bytes, FRAME, 2 * ETH_ALEN);
	copy(program, RESULT, PROTOCOL);
	jump(program, BPF_JNE, IPPROTO_TCP, COPY);
	set(program, FIRST, link->index);
	set(program, SECOND, 0);
	call(program, BPF_FUNC_redirect);
	add(program, BPF_JMP | BPF_EXIT, 0, 0, 0, 0);
	mark(program, COPY);
	copy(program, FIRST, PACKET);
	set(program, SECOND, link->index);
	set(program, THIRD, 0);
	call(program, BPF_FUNC_clone_redirect);
	mark(program, LEAVE);
	set(program, RESULT, GO_ON);
	add(program, BPF_JMP | BPF_EXIT, 0, 0, 0, 0);
	for (int i = 0; i < program->count; i++)
		if (program->goals[i])
			program->rows[i].off =
				(int16_t)(program->places[program->goals[i]] - i - 1);
}

struct own {
	int map, r;
	size_t size; /* of an address */
};

static void add_own(const struct connection *connection, void *data)
{
	struct own *own = data;
	struct key key = { .peer_port = connection->peer_port, .port = connection->port };
	union bpf_attr request;

	memcpy(key.peer, connection->peer, own->size);
	memset(&request, 0, sizeof(request));
	request.map_fd = (uint32_t)own->map;
	request.key = request.value = (uintptr_t)&key;
	if (own->r == 0)
		own->r = ask(BPF_MAP_UPDATE_ELEM, &request);
}

int detour_prepare(const struct prefix *address, const struct deadline *deadline)
{
	struct own own = { .size = prefix_size(address->family) };
	auto_close int map = -1;
	union bpf_attr request;
	int r;

	memset(&request, 0, sizeof(request));
	request.map_type = BPF_MAP_TYPE_HASH;
	request.key_size = sizeof(struct key);
	request.value_size = 1;
	request.max_entries = ENTRIES;
	own.map = map = ask(BPF_MAP_CREATE, &request);
	r = map < 0 ? map : connection_list(address, deadline, add_own, &own);
	return r < 0 ? r : own.r < 0 ? own.r : steal_fd(&map);
}

int detour_load(int map, const struct prefix *address, const struct link *link,
	const uint8_t old[6], unsigned *ret_id)
{
	struct program program = { .layout = vip_layout_of(address) };
	struct bpf_prog_info info = { 0 };
	auto_close int fd = -1;
	union bpf_attr request;
	int r;

	write_choice(&program, address, old);
	write_inner(&program, address->family == AF_INET);
	write_tcp(&program, map);
	write_icmp(&program);
	write_end(&program, link, old);
	memset(&request, 0, sizeof(request));
	request.prog_type = BPF_PROG_TYPE_SCHED_CLS;
	request.insns = (uintptr_t)program.rows;
	request.insn_cnt = (uint32_t)program.count;
	request.license = (uintptr_t) "GPL";
	strcpy(request.prog_name, "relevo_move");
	fd = ask(BPF_PROG_LOAD, &request);
	if (fd < 0)
		return fd;
	memset(&request, 0, sizeof(request));
	request.info.bpf_fd = (uint32_t)fd;
	request.info.info_len = sizeof(info);
	request.info.info = (uintptr_t)&info;
	r = ask(BPF_OBJ_GET_INFO_BY_FD, &request);
	*ret_id = info.id;
	return r < 0 ? r : steal_fd(&fd);
}

int detour_set(unsigned id, const struct link *link, bool there)
{
	auto_close int fd = -1;
	union bpf_attr request;
	int r;

	memset(&request, 0, sizeof(request));
	request.prog_id = id;
	r = fd = ask(BPF_PROG_GET_FD_BY_ID, &request);
	if (fd >= 0) {
		memset(&request, 0, sizeof(request));
		request.target_fd = (uint32_t)link->index;
		request.attach_bpf_fd = (uint32_t)fd;
		request.attach_type = HOOK;
		r = ask(there ? BPF_PROG_ATTACH : BPF_PROG_DETACH, &request);
	}
	if (r == -EINVAL) /* there is no such hook */
		return there ? -EOPNOTSUPP : 0;
	return !there && (r == -ENOENT || r == -ENODEV) ? 0 : r;
}
