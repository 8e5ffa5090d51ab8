// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * balancer_health: counts a balancer's servers, peers and certificates, and describes their
 * problems.
 */
#include <stdio.h>
#include <string.h>

#include "balancer_health.h"

/* Adds words to a list, after a comma; false if they do not fit. */
static bool add_to_list(char *list, size_t size, const char *words)
{
	size_t used = strlen(list);

	if (used + strlen(words) + 3 > size)
		return false;
	snprintf(list + used, size - used, "%s%s", used ? ", " : "", words);
	return true;
}

/*
 * A server in maintenance is missing on purpose, so it counts towards min_up. It still leaves a
 * backend empty if no other server is up.
 */
void balancer_health_end(struct balancer_health *health)
{
	char words[160];

	if (health->servers && health->up + health->resting < health->min_up) {
		snprintf(words, sizeof(words), "'%s' %d of %d", health->backend, health->up,
			health->servers);
		add_to_list(health->failed, sizeof(health->failed), words);
		health->too_small |= health->servers < health->min_up;
	} else if (health->servers && health->up == 0) {
		snprintf(words, sizeof(words), "'%s'", health->backend);
		if (!add_to_list(health->empty, sizeof(health->empty), words))
			health->empty_more++;
	}
	health->servers = health->up = health->resting = 0;
	health->backend[0] = '\0';
}

void balancer_health_add_server(struct balancer_health *health, const char *backend,
	const char *server, enum server_state state)
{
	static const enum backend_state reported[] = {
		[SERVER_UP] = BACKEND_UP,
		[SERVER_DOWN] = BACKEND_DOWN,
		[SERVER_RESTING] = BACKEND_RESTING,
		[SERVER_UNCHECKED] = BACKEND_UNCHECKED,
		[SERVER_PENDING] = BACKEND_UNCHECKED,
	};
	char words[136];

	if (state != SERVER_UNUSED)
		backend_report_add(&health->report, backend, server, reported[state]);
	health->pending += state == SERVER_PENDING;
	if (strcmp(health->backend, backend) != 0)
		balancer_health_end(health);
	snprintf(health->backend, sizeof(health->backend), "%s", backend);
	health->servers++;
	health->up += state == SERVER_UP || state == SERVER_UNCHECKED || state == SERVER_PENDING;
	health->resting += state == SERVER_RESTING;
	snprintf(words, sizeof(words), "%.64s/%.64s", backend, server);
	if (state == SERVER_DOWN && !add_to_list(health->down, sizeof(health->down), words))
		health->down_more++;
}

void balancer_health_add_peer(struct balancer_health *health, const char *peer)
{
	if (!add_to_list(health->peers, sizeof(health->peers), peer))
		health->peers_more++;
}

void balancer_health_add_certificate(struct balancer_health *health, const char *certificate)
{
	if (!add_to_list(health->certificates, sizeof(health->certificates), certificate))
		health->certificates_more++;
}

/* Appends "; " if there are words, then the text, the list and how many more there are. */
static void add_clause(char *words, size_t size, const char *text, const char *list, int more)
{
	size_t used = strlen(words);

	if (!*list)
		return;
	used += (size_t)snprintf(
		words + used, size - used, "%s%s: %s", used ? "; " : "has ", text, list);
	if (more && used < size)
		snprintf(words + used, size - used, " and %d more", more);
}

enum health balancer_health_describe(
	const struct balancer_health *health, char *ret_words, size_t size)
{
	if (*health->failed) {
		snprintf(ret_words, size, "has too few servers up (min_up=%ld): %s%s",
			health->min_up, health->failed,
			health->too_small ? "; a backend has fewer servers than min_up" : "");
		return HEALTH_FAILED;
	}
	ret_words[0] = '\0';
	add_clause(ret_words, size, "backends without a server that is up", health->empty,
		health->empty_more);
	add_clause(ret_words, size, "servers that are not up", health->down, health->down_more);
	if (!*ret_words)
		add_clause(ret_words, size, "peers that are not connected", health->peers,
			health->peers_more);
	if (!*ret_words)
		add_clause(ret_words, size, "certificates that expire soon", health->certificates,
			health->certificates_more);
	return *ret_words ? HEALTH_DEGRADED : HEALTH_GOOD;
}
