/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A message as the HTTP request that a chat service expects, and what its response means. Pure. */
#ifndef RELEVO_NOTIFY_WEBHOOK_H
#define RELEVO_NOTIFY_WEBHOOK_H

#include "cli/common.h"
#include "verbs/notify/notify_message.h"
#include "verbs/notify/notify_url.h"

enum webhook_format {
	WEBHOOK_AUTO,
	WEBHOOK_JSON,
	WEBHOOK_SLACK,
	WEBHOOK_TEAMS,
	WEBHOOK_DISCORD,
	WEBHOOK_NTFY,
};

/* Indexed by the format, and ends with NULL. */
extern const char *const webhook_format_names[];

struct webhook_request {
	struct url url;
	struct words headers;
	const char *body;
};

/* The configured format, or for WEBHOOK_AUTO that of the service at this URL. */
enum webhook_format webhook_choose_format(int configured, const struct url *url);

/* A text that exceeds the service's limit loses its last lines, and says so. */
struct webhook_request webhook_build(
	const struct message *message, enum webhook_format format, const struct url *url);

bool webhook_was_accepted(const char *status, const char *body);

/* The explanation in a JSON error, or else the whole body. */
const char *webhook_find_error(const char *body);

#endif
