/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Where notifications go. Each node has the settings in a private file, because a URL may be
 * secret. */
#ifndef RELEVO_NOTIFY_CONFIG_H
#define RELEVO_NOTIFY_CONFIG_H

#include "cli/common.h"
#include "report/notifier_state.h"
#include "verbs/notify/notify_webhook.h"

enum channel { CHANNEL_MAIL, CHANNEL_WEBHOOK, CHANNEL_SCRIPT, CHANNELS };

/* A setting that is not used is NULL. */
struct notify_config {
	const char *target[CHANNELS]; /* addresses separated by commas, a URL, and a path */
	const char *smtp;             /* a URL; without it, mail goes to sendmail */
	const char *from;
	int webhook_format; /* an enum webhook_format */
	long long created;  /* as time(2); earlier fencing is not reported */
};

const char *channel_name(enum channel channel);

/* The mail addresses. */
struct words *notify_config_recipients(const struct notify_config *config);

/*
 * Reports the first setting that is wrong, and percent-encodes the logins in the URLs. No message
 * shows a URL.
 */
enum exit_code notify_config_check(struct notify_config *config);

/* Replaces an option's value by the URL in the private file that it names, unless it is a URL. */
enum exit_code notify_config_read_url(const char **value);

/* Reads and checks the file, and reports a failure. */
enum exit_code notify_config_load(struct notify_config *ret, const char *path);

/* The text of the file. */
const char *notify_config_write(const struct notify_config *config, bool hide_urls);

/* The SMTP user if that is a mail address, or NULL. Most providers accept no other sender. */
const char *notify_config_login_address(const struct notify_config *config);

#endif
