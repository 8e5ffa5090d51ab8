/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Delivers a message by sendmail, curl or the user's script. */
#ifndef RELEVO_NOTIFY_SEND_H
#define RELEVO_NOTIFY_SEND_H

#include "verbs/notify/notify_config.h"
#include "verbs/notify/notify_message.h"

/* The message as a mail with its header, and as a webhook's JSON. Pure. */
const char *message_to_mail(const struct message *message, const struct notify_config *config);
const char *message_to_json(const struct message *message);

/* Returns NULL, or why the delivery has failed. */
const char *message_send(
	const struct message *message, const struct notify_config *config, enum channel channel);

#endif
