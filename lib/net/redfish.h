/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What fence_bmc, its helper and relevo know of a BMC with Redfish: address, key and UUID. Pure. */
#ifndef RELEVO_REDFISH_H
#define RELEVO_REDFISH_H

#include <stdbool.h>

#define REDFISH_ORIGIN_MAX 288
#define REDFISH_PATH_MAX   1024

/* A pin is "sha256//" and the hash of a public key in Base64, as curl writes it. */
#define REDFISH_PIN_PREFIX "sha256//"
#define REDFISH_PIN_MAX    53

/* The fields of a request to the helper redfish. */
enum redfish_field {
	REDFISH_VERB,
	REDFISH_ORIGIN,
	REDFISH_USERNAME,
	REDFISH_PASSWORD,
	REDFISH_PIN,
	REDFISH_CA, /* a file, "system", or "" if the certificate is not verified */
	REDFISH_ROOT,
	REDFISH_SYSTEM, /* "": the only one */
	REDFISH_TIME,
	REDFISH_SILENCE,
	REDFISH_FIELDS,
};

/* Writes "https://HOST:PORT". A port in `address` replaces `port`. 0 or -EINVAL. */
int redfish_origin(const char *address, long port, char ret[REDFISH_ORIGIN_MAX]);

bool redfish_is_pin(const char *text);

/*
 * The name of the node attribute in which the monitor of fence_bmc notes a changed key. Its value
 * is the format's version, the pin of the device and the new one: "1 sha256//... sha256//...".
 */
void redfish_key_attribute(const char *origin, char ret[REDFISH_ORIGIN_MAX + 16]);

/* The new pin in the value of that attribute, if the value is about `pin`; else NULL. */
const char *redfish_changed_key(const char *value, const char *pin);

/* False for a text that is no UUID, and for the values that mean "not set". */
bool redfish_uuid_is_set(const char *text);

/* True if both are set and equal, in any of the byte orders that firmware uses. */
bool redfish_uuid_equal(const char *one, const char *other);

#endif
