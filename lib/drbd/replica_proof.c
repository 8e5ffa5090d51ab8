// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * replica_proof: trust is gained only from a state of DRBD that was read under the file's lock.
 * Otherwise a slow monitor could restore what a request of the peer has just revoked.
 */
#include "replica_proof.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/helper.h"
#include "base/state.h"
#include "replica_trust.h"
#include "ring/ring_ask.h"
#include "ring/ring_exclusion.h"

#define NAME_SIZE (DRBD_NAME_MAX + 8)

/* The lock's holder may be waiting for the same confirmation from the peer. */
#define CONFIRM_LOCK_MS 300

struct proof {
	struct state state;
	struct replica_trust trust;
	bool asks_peer;
};

static const char *name_state(const char *resource, char ret[NAME_SIZE])
{
	snprintf(ret, NAME_SIZE, "trust-%.127s", resource);
	return ret;
}

static int lock_proof(const char *resource, const struct deadline *deadline)
{
	char name[NAME_SIZE];

	return state_lock(
		name_state(resource, name), deadline_within(deadline, MIRROR_TOOL_TIMEOUT));
}

static uint64_t get_number(const struct state *state, const char *key)
{
	char text[24];

	return state_get(state, key, text, sizeof(text)) ? strtoull(text, NULL, 10) : 0;
}

static void set_number(struct state *state, const char *key, uint64_t number)
{
	char text[24];

	snprintf(text, sizeof(text), "%" PRIu64, number);
	state_set(state, key, text);
}

/* A damaged file stands for an exclusion at the time of its last change. */
static uint64_t read_last_exclusion(void)
{
	struct state membership;
	struct stat file;
	int r = state_load(&membership, MEMBERSHIP_STATE);

	if (r == 0)
		return get_number(&membership, MEMBERSHIP_EXCLUDED);
	if (stat(STATE_DIR "/" MEMBERSHIP_STATE, &file) < 0)
		return errno == ENOENT ? 0 : UINT64_MAX;
	return (uint64_t)file.st_mtim.tv_sec * 1000000000 + (uint64_t)file.st_mtim.tv_nsec;
}

int replica_proof_check_exclusion(const struct deadline *deadline)
{
	const char *const fields[] = { NULL };
	struct answer answer;

	if (access(STATE_DIR "/" MEMBERSHIP_STATE, F_OK) < 0)
		return 0;
	return helper_ask(
		"exclusion", fields, NULL, deadline_within(deadline, MIRROR_TOOL_TIMEOUT), &answer);
}

/* False if there is no file. An exclusion of this host since the last save ends the trust. */
static bool load_proof(const char *resource, struct proof *ret)
{
	char name[NAME_SIZE];
	int r = state_load(&ret->state, name_state(resource, name));
	uint64_t excluded = read_last_exclusion();

	if (r < 0)
		ret->state.text[0] = '\0';
	ret->asks_peer = get_number(&ret->state, "asks-peer");
	ret->trust.own = get_number(&ret->state, "own");
	ret->trust.peer = get_number(&ret->state, "peer");
	if (ret->asks_peer && get_number(&ret->state, MEMBERSHIP_EXCLUDED) != excluded)
		ret->trust.own = 0;
	set_number(&ret->state, MEMBERSHIP_EXCLUDED, excluded);
	return r != -ENOENT;
}

/* True if the file has other contents. */
static bool set_trust(struct proof *proof, struct replica_trust trust)
{
	proof->trust = trust;
	set_number(&proof->state, "own", trust.own);
	set_number(&proof->state, "peer", trust.peer);
	return proof->state.changed;
}

/* If there is no room, an empty file withdraws all trust. */
static int save_trust(struct proof *proof, struct replica_trust trust)
{
	int r = set_trust(proof, trust) ? state_save(&proof->state) : 0;
	auto_close int fd = -1;

	if (r == 0)
		return 0;
	fd = open(proof->state.path, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);
	return fd >= 0 && !trust.own && !trust.peer ? 0 : r;
}

void replica_proof_adopt(
	const struct mirror *mirror, bool asks_peer, const struct deadline *deadline)
{
	auto_close int lock = -1;
	struct proof proof;

	if (load_proof(mirror->resource, &proof) && proof.asks_peer == asks_peer)
		return;
	lock = lock_proof(mirror->resource, deadline);
	if (lock < 0)
		return;
	if (!load_proof(mirror->resource, &proof) &&
		!(asks_peer && get_number(&proof.state, MEMBERSHIP_EXCLUDED)))
		proof.trust = replica_trust_assume(&mirror->drbd);
	set_number(&proof.state, "asks-peer", asks_peer);
	save_trust(&proof, proof.trust);
}

static int replace_trust(const char *resource, uint64_t own, const struct deadline *deadline)
{
	auto_close int lock = lock_proof(resource, deadline);
	struct proof proof;

	if (lock < 0)
		return lock;
	if (!load_proof(resource, &proof) && own)
		return 0;
	return save_trust(&proof, (struct replica_trust){ .own = own });
}

int replica_proof_revoke(const char *resource, const struct deadline *deadline)
{
	return replace_trust(resource, 0, deadline);
}

int replica_proof_accept(const struct mirror *mirror, const struct deadline *deadline)
{
	uint64_t volumes = replica_uptodate_volumes(&mirror->drbd);

	return volumes ? replace_trust(mirror->resource, volumes, deadline) : 0;
}

void replica_proof_remove(const char *resource)
{
	char name[NAME_SIZE];

	state_remove(name_state(resource, name));
}

bool replica_proof_asks_peer(const char *resource)
{
	struct proof proof;

	return load_proof(resource, &proof) && proof.asks_peer;
}

static enum replica_reply ask_peer(
	struct mirror *mirror, const struct proof *proof, const struct deadline *deadline)
{
	enum replica_request request;
	char peer[DRBD_NAME_MAX];

	if (!replica_trust_asks(proof->trust, &mirror->drbd, &request))
		return REPLY_SILENT;
	if (!proof->asks_peer || access(RING_SOCKET, F_OK) < 0)
		return REPLY_NO_SERVICE;
	if (!mirror->config)
		return REPLY_SILENT;
	return mirror_read_peer_name(mirror, deadline, peer)
		       ? replica_request(request, peer, mirror->resource, deadline)
		       : REPLY_NO_SERVICE;
}

/* Reads the file and DRBD's state again. False if the caller's own reading has to do. */
static bool update_under_lock(
	struct mirror *mirror, bool is_confirmed, const struct deadline *deadline)
{
	auto_close int lock = lock_proof(mirror->resource,
		deadline_within(deadline, is_confirmed ? CONFIRM_LOCK_MS : MIRROR_TOOL_TIMEOUT));
	struct mirror now = *mirror;
	enum replica_reply reply;
	struct proof proof;

	if (lock < 0 || !load_proof(mirror->resource, &proof) ||
		mirror_look(&now, false, deadline) != 1)
		return false;
	reply = is_confirmed ? REPLY_YES : ask_peer(&now, &proof, deadline);
	save_trust(&proof, replica_trust_next(proof.trust, &now.drbd, reply));
	mirror->drbd = now.drbd;
	replica_trust_apply(proof.trust, &mirror->drbd);
	return true;
}

static void update(struct mirror *mirror, bool is_confirmed, const struct deadline *deadline)
{
	enum replica_request request;
	struct proof proof;
	bool is_due;

	if (mirror_is_9(mirror) || !load_proof(mirror->resource, &proof))
		return;
	is_due = set_trust(&proof, replica_trust_next(proof.trust, &mirror->drbd, REPLY_SILENT)) ||
		 replica_trust_asks(proof.trust, &mirror->drbd, &request);
	if (!is_due || !update_under_lock(mirror, is_confirmed, deadline_within_part(deadline, 2)))
		replica_trust_apply(proof.trust, &mirror->drbd);
}

void replica_proof_update(struct mirror *mirror, const struct deadline *deadline)
{
	update(mirror, false, deadline);
}

void replica_proof_confirm(struct mirror *mirror, const struct deadline *deadline)
{
	update(mirror, true, deadline);
}
