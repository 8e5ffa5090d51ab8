/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The health of a balancer: which of its servers are not up and which of its peers are not
 * connected, with the names of as many as fit. Pure.
 */
#ifndef RELEVO_BALANCER_HEALTH_H
#define RELEVO_BALANCER_HEALTH_H

#include <stdbool.h>
#include <stddef.h>

#include "net/backend_report.h"

enum health {
	HEALTH_GOOD,
	HEALTH_DEGRADED, /* it serves, with less than all of its servers or peers */
	HEALTH_FAILED,
};

/* What a server does for its backend. */
enum server_state {
	SERVER_UP,
	SERVER_DOWN,
	SERVER_RESTING, /* a person or the server itself has taken it out of service */
	SERVER_UNUSED,  /* a free slot of a server-template */
	/* These get requests, and so count as up for the health. */
	SERVER_UNCHECKED, /* it has no health check */
	SERVER_PENDING,   /* its first health check has not ended */
};

struct balancer_health {
	long min_up;            /* how many servers a backend needs; set by the caller */
	char failed[256];       /* backends with fewer, with their figures; or empty */
	char empty[192];        /* other backends without any that is up; or empty */
	char down[256];         /* servers that are not up, "backend/server, ..."; or empty */
	char peers[128];        /* peers that are not connected; or empty */
	long certificate_days;  /* how long certificates must be valid; set by the caller */
	char certificates[192]; /* those that run out earlier, with their day; or empty */
	bool too_small;         /* a backend has fewer than min_up servers in all */
	/* How many did not fit above. */
	int empty_more, down_more, peers_more, certificates_more;
	char backend[64]; /* the one that is being counted */
	int servers, up, resting;

	bool servers_only; /* peers and certificates are not asked for; set by the caller */
	struct backend_report report; /* of all backends */
	int pending;                  /* servers in SERVER_PENDING */
};

/* Counts a server. Those of a backend must come one after the other. */
void balancer_health_add_server(struct balancer_health *health, const char *backend,
	const char *server, enum server_state state);

/* Adds a peer that is not connected. */
void balancer_health_add_peer(struct balancer_health *health, const char *peer);

/* Adds a certificate that runs out soon, with the day. */
void balancer_health_add_certificate(struct balancer_health *health, const char *certificate);

/* Must be called after the last server: compares the last backend with min_up. */
void balancer_health_end(struct balancer_health *health);

/* Returns the health. Unless that is HEALTH_GOOD, `ret_words` describes the problem. */
enum health balancer_health_describe(
	const struct balancer_health *health, char *ret_words, size_t size);

#endif
