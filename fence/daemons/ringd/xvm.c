// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * xvm: the wire format of fence_xvm 1.x and fence_virt (include/xvm.h and common/simple_auth.c of
 * the fence-agents project, agents/virt): a signed request in one datagram or at the start of a TCP
 * connection, a challenge by each side, and an answer. Fields are at fixed places; numbers of more
 * than a byte are little endian. It also remembers signatures, so that each request is taken once.
 */
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>

#include "base/cleanup.h"
#include "base/digest.h"
#include "net/prefix.h"
#include "xvm.h"

#define ROWS 16384 /* of signatures that are remembered */
#define MOST 8     /* in a row, the newest first */

enum { AT_OP, AT_HASH_TYPE, AT_ADDRESS_SIZE, AT_FLAGS, AT_GUEST };
enum { AT_ADDRESS = 68, AT_PORT = 96, AT_SEQUENCE = 104, AT_HASH = 112 };
enum { HASH_SHA256 = 2, FLAG_UUID = 1 };
enum { BLOCK = 64, LENGTH_SIZE = 8 }; /* of SHA-256 */

/* The rest of a challenge is random. No request begins so. */
static const uint8_t mark[] = "relevo's ringd 1";

/* Reads the guest; an operation that needs none may have an empty one. */
static int read_guest(const uint8_t *bytes, struct xvm_request *ret)
{
	const uint8_t *guest = bytes + AT_GUEST;
	size_t length = strnlen((const char *)guest, XVM_GUEST_MAX);

	if (length == XVM_GUEST_MAX)
		return -EBADMSG;
	for (size_t i = 0; i < length; i++)
		if (guest[i] < ' ' || guest[i] == 0x7f)
			return -EBADMSG;
	if (length == 0 && ret->op >= XVM_OFF && ret->op <= XVM_STATUS)
		return -EBADMSG;
	memcpy(ret->guest, guest, length + 1);
	return 0;
}

int xvm_parse(const uint8_t *bytes, size_t size, struct xvm_request *ret)
{
	struct xvm_request request = { 0 };

	if (size != XVM_REQUEST_SIZE || bytes[AT_OP] > XVM_LIST ||
		(bytes[AT_FLAGS] & ~FLAG_UUID) != 0)
		return -EBADMSG;
	if (bytes[AT_HASH_TYPE] != HASH_SHA256)
		return -EPROTONOSUPPORT;
	request.op = bytes[AT_OP];
	request.by_uuid = bytes[AT_FLAGS] & FLAG_UUID;
	if (read_guest(bytes, &request) < 0)
		return -EBADMSG;
	if (bytes[AT_ADDRESS_SIZE] == 4)
		request.reply.family = AF_INET;
	else if (bytes[AT_ADDRESS_SIZE] == 16)
		request.reply.family = AF_INET6;
	else if (bytes[AT_ADDRESS_SIZE] != 0)
		return -EBADMSG;
	request.reply.length = PREFIX_NO_LENGTH;
	memcpy(request.reply.bytes, bytes + AT_ADDRESS, bytes[AT_ADDRESS_SIZE]);
	request.port = (uint16_t)(bytes[AT_PORT] | bytes[AT_PORT + 1] << 8);
	for (int i = 3; i >= 0; i--)
		request.sequence = request.sequence << 8 | bytes[AT_SEQUENCE + i];
	memcpy(request.signature, bytes + AT_HASH, sizeof(request.signature));
	*ret = request;
	return 0;
}

/*
 * True if after the size of a challenge the request has what SHA-256 adds to the key and a
 * challenge: a bit, zeros, and the length in bits, up to the end of a block.
 */
static bool is_continued(const uint8_t *bytes, const struct xvm_key *key)
{
	size_t hashed = key->size + XVM_CHALLENGE_SIZE;
	size_t blocks = (hashed + 1 + LENGTH_SIZE + BLOCK - 1) / BLOCK;
	size_t end = blocks * BLOCK - key->size;
	uint8_t added[BLOCK + LENGTH_SIZE] = { 0x80 };

	if (end > AT_HASH)
		return false;
	for (int i = 0; i < LENGTH_SIZE; i++)
		added[end - XVM_CHALLENGE_SIZE - 1 - i] = (uint8_t)((uint64_t)hashed * 8 >> 8 * i);
	return memcmp(bytes + XVM_CHALLENGE_SIZE, added, end - XVM_CHALLENGE_SIZE) == 0;
}

bool xvm_signed(const uint8_t bytes[XVM_REQUEST_SIZE], const struct xvm_key *key)
{
	static const uint8_t zero[XVM_CHALLENGE_SIZE];
	uint8_t digest[XVM_CHALLENGE_SIZE] = { 0 };
	struct sha256_ctx hash;

	sha256_init(&hash);
	digest_update(&hash, key->bytes, key->size);
	digest_update(&hash, bytes, AT_HASH);
	digest_update(&hash, zero, XVM_REQUEST_SIZE - AT_HASH);
	digest_finish(&hash, digest);
	return key->size > 0 && xvm_same(digest, bytes + AT_HASH, sizeof(digest)) &&
	       !is_continued(bytes, key);
}

void xvm_respond(const uint8_t challenge[XVM_CHALLENGE_SIZE], const struct xvm_key *key,
	uint8_t response[XVM_CHALLENGE_SIZE])
{
	struct sha256_ctx hash;

	memset(response, 0, XVM_CHALLENGE_SIZE);
	sha256_init(&hash);
	digest_update(&hash, key->bytes, key->size);
	digest_update(&hash, challenge, XVM_CHALLENGE_SIZE);
	digest_finish(&hash, response);
}

void xvm_mark(uint8_t challenge[XVM_CHALLENGE_SIZE])
{
	memcpy(challenge, mark, sizeof(mark));
}

bool xvm_is_marked(const uint8_t challenge[XVM_CHALLENGE_SIZE])
{
	return memcmp(challenge, mark, sizeof(mark)) == 0;
}

bool xvm_same(const uint8_t *left, const uint8_t *right, size_t size)
{
	volatile uint8_t differs = 0;

	for (size_t i = 0; i < size; i++)
		differs = (uint8_t)(differs | (left[i] ^ right[i]));
	return differs == 0;
}

void xvm_record(uint8_t record[XVM_RECORD_SIZE], const char *name, const char *uuid, bool on)
{
	memset(record, 0, XVM_RECORD_SIZE);
	if (!name)
		return;
	if (strlen(name) >= XVM_GUEST_MAX)
		name = uuid;
	memcpy(record, name, strnlen(name, XVM_GUEST_MAX - 1));
	memcpy(record + XVM_GUEST_MAX, uuid, strnlen(uuid, XVM_GUEST_MAX - 1));
	record[2 * XVM_GUEST_MAX] = on;
}

struct xvm_memory {
	uint32_t rows[ROWS][MOST]; /* 0: free */
};

struct xvm_memory *xvm_memory_open(const char *path)
{
	auto_close int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	/* With its room taken now, a full /run cannot end this process later (SIGBUS). */
	bool kept = fd >= 0 && posix_fallocate(fd, 0, sizeof(struct xvm_memory)) == 0;
	void *memory = mmap(NULL, sizeof(struct xvm_memory), PROT_READ | PROT_WRITE,
		kept ? MAP_SHARED : MAP_PRIVATE | MAP_ANONYMOUS, kept ? fd : -1, 0);

	return memory == MAP_FAILED ? NULL : memory;
}

bool xvm_memory_add(struct xvm_memory *memory, const uint8_t signature[XVM_SIGNATURE_SIZE])
{
	uint32_t row, kept;

	memcpy(&row, signature, sizeof(row));
	memcpy(&kept, signature + sizeof(row), sizeof(kept));
	kept += !kept;
	for (int i = 0; i < MOST; i++)
		if (memory->rows[row % ROWS][i] == kept)
			return false;
	memmove(&memory->rows[row % ROWS][1], memory->rows[row % ROWS], (MOST - 1) * sizeof(kept));
	memory->rows[row % ROWS][0] = kept;
	return true;
}
