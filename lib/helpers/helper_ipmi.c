// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * ipmi: reads or switches the power of a machine through its BMC, by libfreeipmi. The request has
 * the verb (status, on, off, diag), HOST:PORT, username, password, BMC key in hexadecimal digits,
 * authentication type for IPMI 1.5, privilege level, cipher suite (or IPMI_CIPHER_NONE or _BEST),
 * the target's address and channel, the time in ms, flags for the BMC's faults, and the time in ms
 * for a BMC that does not answer at all, or 0.
 */
#include <errno.h>
#include <freeipmi/freeipmi.h>
#include <netdb.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/helper.h"
#include "base/secret.h"
#include "fencing/ipmi.h"

enum {
	VERB,
	HOST,
	USERNAME,
	PASSWORD,
	KEY,
	AUTHENTICATION,
	PRIVILEGE,
	CIPHER,
	TARGET,
	CHANNEL,
	TIME,
	WORKAROUNDS,
	SILENCE,
};

#define FIRST_SESSION  1500   /* ms for the first session; each further one has twice the time */
#define RETRANSMIT_MAX 2000   /* ms until a packet is sent again */
#define BUSY_PAUSE     500    /* ms from one session to the next with a BMC that is busy */
#define CLOSE_TIME     500000 /* us for closing a session */
#define SUITES_TIME    1000   /* ms for the list of cipher suites, which some BMCs do not tell */
#define SUITES_AGAIN   400    /* ms until the question is sent again */
#define BMC_ADDRESS    0x20   /* of the BMC itself, as a target */

struct word {
	const char *name;
	uint8_t number;
};

static const struct word authentications[] = {
	{ "md5", IPMI_AUTHENTICATION_TYPE_MD5 },
	{ "md2", IPMI_AUTHENTICATION_TYPE_MD2 },
	{ "password", IPMI_AUTHENTICATION_TYPE_STRAIGHT_PASSWORD_KEY },
	{ "none", IPMI_AUTHENTICATION_TYPE_NONE },
	{ 0 },
};

static const struct word privileges[] = {
	{ "administrator", IPMI_PRIVILEGE_LEVEL_ADMIN },
	{ "operator", IPMI_PRIVILEGE_LEVEL_OPERATOR },
	{ "user", IPMI_PRIVILEGE_LEVEL_USER },
	{ "callback", IPMI_PRIVILEGE_LEVEL_CALLBACK },
	{ 0 },
};

static uint8_t find(const struct word *words, const char *name)
{
	while (words->name && strcmp(words->name, name) != 0)
		words++;
	return words->number;
}

/* `error` is errno as the library left it. */
static int answer_error(ipmi_ctx_t bmc, int error)
{
	static const struct {
		int code, error;
		const char *hint;
	} rows[] = {
		{ IPMI_ERR_USERNAME_INVALID, EACCES, "check username" },
		{ IPMI_ERR_PASSWORD_INVALID, EACCES, "check password" },
		{ IPMI_ERR_PASSWORD_VERIFICATION_TIMEOUT, EACCES, "check password" },
		{ IPMI_ERR_K_G_INVALID, EACCES, "check hexadecimal_kg" },
		{ IPMI_ERR_PRIVILEGE_LEVEL_INSUFFICIENT, EACCES, "check privlvl" },
		{ IPMI_ERR_PRIVILEGE_LEVEL_CANNOT_BE_OBTAINED, EACCES, "check privlvl" },
		{ IPMI_ERR_AUTHENTICATION_TYPE_UNAVAILABLE, EACCES, "check auth" },
		{ IPMI_ERR_CIPHER_SUITE_ID_UNAVAILABLE, EACCES, "check cipher" },
		{ IPMI_ERR_IPMI_2_0_UNAVAILABLE, EACCES, "check lanplus" },
		{ IPMI_ERR_CONNECTION_TIMEOUT, ETIMEDOUT, "it does not answer" },
		{ IPMI_ERR_SESSION_TIMEOUT, ETIMEDOUT, "it does not answer any more" },
		{ IPMI_ERR_MESSAGE_TIMEOUT, ETIMEDOUT, "the target does not answer" },
		{ IPMI_ERR_HOSTNAME_INVALID, EHOSTUNREACH, "check ip" },
		{ IPMI_ERR_BMC_BUSY, EBUSY, "it is busy" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		if (ipmi_ctx_errnum(bmc) == rows[i].code)
			return helper_answer(
				rows[i].error, "%s (%s)", ipmi_ctx_errormsg(bmc), rows[i].hint);
	if (ipmi_ctx_errnum(bmc) == IPMI_ERR_SYSTEM_ERROR && error)
		return helper_answer(error, "%s", strerror(error));
	return helper_answer(EIO, "%s", ipmi_ctx_errormsg(bmc));
}

/*
 * Asks for the privilege level when the session is opened, as ipmitool does: some BMCs do not grant
 * a higher one later. Within `time` a packet is sent again twice.
 */
static int open_session(ipmi_ctx_t bmc, const char *const fields[], int cipher, long time)
{
	long again = time / 3 < RETRANSMIT_MAX ? time / 3 : RETRANSMIT_MAX;
	uint8_t privilege = find(privileges, fields[PRIVILEGE]);
	struct ipmi_key key = { 0 };
	unsigned flags = 0;

	if (*fields[KEY])
		ipmi_key_parse(fields[KEY], &key);
	ipmi_workarounds_parse(fields[WORKAROUNDS], cipher != IPMI_CIPHER_NONE, &flags);
	if (cipher == IPMI_CIPHER_NONE)
		return ipmi_ctx_open_outofband(bmc, fields[HOST], fields[USERNAME],
			fields[PASSWORD], find(authentications, fields[AUTHENTICATION]), privilege,
			(unsigned)time, (unsigned)again, flags, 0);
	return ipmi_ctx_open_outofband_2_0(bmc, fields[HOST], fields[USERNAME], fields[PASSWORD],
		key.length ? key.bytes : NULL, key.length, privilege, (uint8_t)cipher,
		(unsigned)time, (unsigned)again,
		IPMI_WORKAROUND_FLAGS_OUTOFBAND_2_0_OPEN_SESSION_PRIVILEGE | flags, 0);
}

/* These return 0 and the words for the answer, or -1. */
static int read_status(ipmi_ctx_t bmc, const char **words)
{
	fiid_obj_t reply = fiid_obj_create(tmpl_cmd_get_chassis_status_rs);
	uint64_t on;
	int r = reply ? ipmi_cmd_get_chassis_status(bmc, reply) : -1;

	if (r == 0 && fiid_obj_get(reply, "current_power_state.power_is_on", &on) < 0)
		r = -1;
	if (r == 0)
		*words = on ? "chassis power is on" : "chassis power is off";
	fiid_obj_destroy(reply);
	return r;
}

static int switch_power(ipmi_ctx_t bmc, uint8_t command, const char **words)
{
	fiid_obj_t reply = fiid_obj_create(tmpl_cmd_chassis_control_rs);
	int r = reply ? ipmi_cmd_chassis_control(bmc, command, reply) : -1;

	*words = "taken";
	fiid_obj_destroy(reply);
	return r;
}

/* One session with the BMC. */
struct session {
	int cipher;
	long time; /* ms */
	bool opened;
	const char *words; /* for the answer */
};

static int run_session(ipmi_ctx_t bmc, const char *const fields[], struct session *session)
{
	uint8_t target = (uint8_t)atoi(fields[TARGET]), channel = (uint8_t)atoi(fields[CHANNEL]);

	session->opened = open_session(bmc, fields, session->cipher, session->time) == 0;
	if (!session->opened)
		return -1;
	if (target && target != BMC_ADDRESS && ipmi_ctx_set_target(bmc, &channel, &target) < 0)
		return -1;
	if (strcmp(fields[VERB], "status") == 0)
		return read_status(bmc, &session->words);
	if (strcmp(fields[VERB], "on") == 0)
		return switch_power(bmc, IPMI_CHASSIS_CONTROL_POWER_UP, &session->words);
	if (strcmp(fields[VERB], "diag") == 0)
		return switch_power(
			bmc, IPMI_CHASSIS_CONTROL_PULSE_DIAGNOSTIC_INTERRUPT, &session->words);
	return switch_power(bmc, IPMI_CHASSIS_CONTROL_POWER_DOWN, &session->words);
}

/* True if the BMC answers that it cannot now, or has no session left: it may soon. */
static bool is_busy(ipmi_ctx_t bmc)
{
	int error = ipmi_ctx_errnum(bmc);

	return error == IPMI_ERR_BMC_BUSY || error == IPMI_ERR_MESSAGE_TIMEOUT;
}

/* True if the BMC stopped answering: a new session may succeed. */
static bool is_silent(ipmi_ctx_t bmc)
{
	switch (ipmi_ctx_errnum(bmc)) {
	case IPMI_ERR_CONNECTION_TIMEOUT:
	case IPMI_ERR_SESSION_TIMEOUT:
	case IPMI_ERR_PASSWORD_VERIFICATION_TIMEOUT:
		return true;
	default:
		return false;
	}
}

static void exit_at_once(int number)
{
	(void)number;
	_exit(0);
}

/*
 * Closes the session after the answer was given, as a BMC allows only few. (A session that failed
 * is left open: closing it would mean to wait for a BMC that does not answer.) Returns `code`.
 */
static int end_session(ipmi_ctx_t bmc, int code)
{
	struct itimerval timer = { .it_value.tv_usec = CLOSE_TIME };

	signal(SIGALRM, exit_at_once);
	setitimer(ITIMER_REAL, &timer, NULL);
	ipmi_ctx_close(bmc);
	return code;
}

/* Opens a socket to HOST:PORT, and changes `address`. Its descriptor, or -1. */
static int connect_to(char *address)
{
	const struct addrinfo hints = { .ai_socktype = SOCK_DGRAM, .ai_flags = AI_NUMERICSERV };
	char *port = strrchr(address, ':'), *host = address;
	struct addrinfo *found;
	int fd;

	if (!port)
		return -1;
	*port++ = '\0';
	if (*host == '[') {
		host++;
		host[strcspn(host, "]")] = '\0';
	}
	if (getaddrinfo(host, port, &hints, &found) != 0)
		return -1;
	fd = socket(found->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (fd >= 0 && connect(fd, found->ai_addr, found->ai_addrlen) < 0) {
		close(fd);
		fd = -1;
	}
	freeaddrinfo(found);
	return fd;
}

/* Asks for a part of the list of cipher suites until it comes: its bytes, or -1. */
static int ask_part(int fd, unsigned index, const struct deadline *deadline,
	unsigned char part[IPMI_SUITES_PART])
{
	unsigned char question[IPMI_SUITES_REQUEST], answer[256];

	ipmi_suites_ask(index, question);
	while (deadline_left(deadline) > 0 && send(fd, question, sizeof(question), 0) > 0) {
		const struct deadline again = deadline_slice(deadline, SUITES_AGAIN);
		struct pollfd wait = { .fd = fd, .events = POLLIN };

		while (deadline_poll(&again, &wait, 1) > 0) {
			ssize_t size = recv(fd, answer, sizeof(answer), MSG_DONTWAIT);
			int count =
				size < 0 ? -1 : ipmi_suites_read(answer, (size_t)size, index, part);

			if (size < 0 || count >= 0)
				return count;
		}
	}
	return -1;
}

/* The best cipher suite of those that the BMC says it has; without a list the one all must have. */
static int find_cipher(const char *address, const struct deadline *deadline)
{
	const struct deadline own = deadline_slice(deadline, SUITES_TIME);
	unsigned char list[IPMI_SUITES_MAX];
	char copy[IPMI_HOST_MAX + 16];
	size_t used = 0;
	int fd, count = IPMI_SUITES_PART;

	snprintf(copy, sizeof(copy), "%s", address);
	fd = connect_to(copy);
	for (unsigned i = 0; fd >= 0 && count == IPMI_SUITES_PART && used < sizeof(list); i++) {
		count = ask_part(fd, i, &own, list + used);
		used += count > 0 ? (size_t)count : 0;
	}
	if (fd >= 0)
		close(fd);
	return ipmi_suites_best(list, used);
}

static int answer_success(const char *const fields[], const struct session *session)
{
	if (atoi(fields[CIPHER]) != IPMI_CIPHER_BEST)
		return helper_answer(0, "%s", session->words);
	return helper_answer(0, "%s" IPMI_CIPHER_FOUND "%d", session->words, session->cipher);
}

/*
 * Tries several sessions within the request's time: if a packet of a session's beginning is lost,
 * some BMCs ignore the rest of it, and answer only in a new one. Every verb can be repeated. A BMC
 * may also refuse the cipher suite that was found: then the other one is tried, once.
 */
static int try_sessions(const char *const fields[])
{
	struct deadline deadline = deadline_in(atoi(fields[TIME]));
	const struct deadline silence = deadline_in(atoi(fields[SILENCE]));
	bool may_give_up = atoi(fields[SILENCE]) > 0;
	struct session session = { .cipher = atoi(fields[CIPHER]), .words = "" };
	ipmi_ctx_t refused = NULL; /* the session with the suite that was found */
	int other = 0;

	if (session.cipher == IPMI_CIPHER_BEST) {
		session.cipher = find_cipher(fields[HOST], &deadline);
		other = session.cipher == 3 ? 17 : 3;
	}
	for (long time = FIRST_SESSION;;) {
		const struct deadline pause = deadline_slice(&deadline, BUSY_PAUSE);
		ipmi_ctx_t bmc = ipmi_ctx_create();
		long left = deadline_left(&deadline);
		int r, error;

		if (!bmc)
			return helper_answer(ENOMEM, "out of memory");
		if (may_give_up && deadline_left(&silence) > time)
			time = deadline_left(&silence);
		session.time = left < time + FIRST_SESSION ? left + 1 : time;
		r = run_session(bmc, fields, &session);
		error = errno;
		left = deadline_left(&deadline);
		if (r == 0)
			return end_session(bmc, answer_success(fields, &session));
		/* libfreeipmi has this code only if the first request of a session got no reply. */
		if (may_give_up && ipmi_ctx_errnum(bmc) == IPMI_ERR_CONNECTION_TIMEOUT)
			return answer_error(bmc, error);
		may_give_up = false;
		if (left >= BUSY_PAUSE + FIRST_SESSION / 2 && is_busy(bmc)) {
			ipmi_ctx_destroy(bmc); /* closes its session, too: a BMC allows only few */
			deadline_poll(&pause, NULL, 0);
			continue;
		}
		if (left >= FIRST_SESSION / 2 && is_silent(bmc)) {
			time *= 2;
			if (!session.opened && other == 3) { /* some name 17 and cannot do it */
				session.cipher = 3;
				other = 17;
			}
			continue;
		}
		if (left < FIRST_SESSION / 2 || session.opened || !other || is_busy(bmc))
			return answer_error(refused ? refused : bmc, error);
		if (ipmi_ctx_errnum(bmc) != IPMI_ERR_CIPHER_SUITE_ID_UNAVAILABLE)
			refused = bmc;
		session.cipher = other;
		other = 0;
	}
}

int main(void)
{
	const char *fields[HELPER_FIELDS];
	char buffer[16384];

	secret_guard();
	if (helper_request(buffer, sizeof(buffer), fields) < 0)
		return helper_answer(EPROTO, "the request is malformed");
	if (strcmp(fields[VERB], "status") != 0 && strcmp(fields[VERB], "on") != 0 &&
		strcmp(fields[VERB], "off") != 0 && strcmp(fields[VERB], "diag") != 0)
		return helper_answer(EPROTO, "unknown operation '%s'", fields[VERB]);
	return try_sessions(fields);
}
