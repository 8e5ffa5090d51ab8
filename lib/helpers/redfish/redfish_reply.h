/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the resources and the certificate of a BMC say. Every JSON value may be NULL. Pure. */
#ifndef RELEVO_REDFISH_REPLY_H
#define RELEVO_REDFISH_REPLY_H

#include <stdbool.h>

#include "base/json.h"
#include "net/redfish.h"

/* The object in a body, for json_decref(); or NULL. Bytes that are not UTF-8 are changed. */
json_t *redfish_parse(char *body);

/* The target of the link `name` in a resource, or "". */
const char *redfish_link(const json_t *resource, const char *name);

/* The most specific message in the body of an error, or "". */
const char *redfish_error(const json_t *body);

/* The action ComputerSystem.Reset of a system, or NULL. */
const json_t *redfish_reset_action(const json_t *system);

/*
 * The reset type for the verb "on", "off" or "diag", or NULL if the BMC lists none that fits. The
 * list is in the action or in its ActionInfo. Without a list the usual type is chosen.
 */
const char *redfish_reset_type(const json_t *action, const json_t *info, const char *verb);

/* True only if an account or its role shows that it may not reset the system. */
bool redfish_lacks_power_right(const json_t *account, const json_t *role);

/* The pin of the public key in a certificate in PEM. 0 or -EBADMSG. */
int redfish_pin_certificate(const char *pem, char ret[REDFISH_PIN_MAX]);

#endif
