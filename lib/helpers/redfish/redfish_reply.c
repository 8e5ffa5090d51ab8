// SPDX-License-Identifier: GPL-2.0-or-later
/* redfish_reply: follows the DMTF's schemas, and the vendors where they differ. */
#include "redfish_reply.h"

#include <errno.h>
#include <nettle/base64.h>
#include <nettle/sha2.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"

#define PEM_BEGIN   "-----BEGIN CERTIFICATE-----"
#define DER_VERSION 0xa0 /* the tag of a certificate's optional first field */

json_t *redfish_parse(char *body)
{
	json_t *value = json_read(body);

	if (!value) { /* an inventory field that nobody has programmed can have any bytes */
		for (unsigned char *c = (unsigned char *)body; *c; c++)
			if (*c < ' ' || *c > '~')
				*c = ' ';
		value = json_read(body);
	}
	if (json_is_object(value))
		return value;
	json_decref(value);
	return NULL;
}

const char *redfish_link(const json_t *resource, const char *name)
{
	return json_member(json_object_get(resource, name), "@odata.id");
}

const char *redfish_error(const json_t *body)
{
	static const char *const names[] = { "Message", "MessageId", "MessageID" };
	const json_t *error = json_object_get(body, "error");
	const json_t *details = json_object_get(error ? error : body, "@Message.ExtendedInfo");

	if (json_is_array(details))
		details = json_array_get(details, 0);
	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		if (*json_member(details, names[i]))
			return json_member(details, names[i]);
	return json_member(error, "message");
}

const json_t *redfish_reset_action(const json_t *system)
{
	const json_t *action =
		json_object_get(json_object_get(system, "Actions"), "#ComputerSystem.Reset");

	return *json_member(action, "target") ? action : NULL;
}

static bool has_word(const json_t *list, const char *word)
{
	for (size_t i = 0; i < json_array_size(list); i++) {
		const char *text = json_string_value(json_array_get(list, i));

		if (text && strcmp(text, word) == 0)
			return true;
	}
	return false;
}

/* A graceful shutdown needs a host that works, and the power button only toggles. */
const char *redfish_reset_type(const json_t *action, const json_t *info, const char *verb)
{
	static const char *const types[][2] = { { "off", "ForceOff" }, { "on", "On" },
		{ "on", "ForceOn" }, { "diag", "Nmi" } };
	const json_t *listed = json_object_get(action, "ResetType@Redfish.AllowableValues");
	const json_t *parameters = json_object_get(info, "Parameters");

	for (size_t i = 0; i < json_array_size(parameters) && !json_array_size(listed); i++)
		if (strcmp(json_member(json_array_get(parameters, i), "Name"), "ResetType") == 0)
			listed = json_object_get(json_array_get(parameters, i), "AllowableValues");
	for (size_t i = 0; i < ARRAY_SIZE(types); i++)
		if (strcmp(verb, types[i][0]) == 0 &&
			(!json_array_size(listed) || has_word(listed, types[i][1])))
			return types[i][1];
	return NULL;
}

/* XClarity grants power control as an OEM privilege. One that is not known here may do so, too. */
static bool may_grant_power(const json_t *privileges)
{
	static const char *const others[] = { "ReadOnly", "UserAccountManagement", "RemoteConsole",
		"AbilityClearEventLogs", "AdapterConfiguration" };

	for (size_t i = 0; i < json_array_size(privileges); i++) {
		const char *name = json_string_value(json_array_get(privileges, i));
		bool is_other = false;

		for (size_t j = 0; j < ARRAY_SIZE(others) && name; j++)
			is_other |= strncmp(name, others[j], strlen(others[j])) == 0;
		if (!is_other)
			return true;
	}
	return false;
}

bool redfish_lacks_power_right(const json_t *account, const json_t *role)
{
	const json_t *oem = json_object_get(account, "Oem"), *hpe = json_object_get(oem, "Hpe");
	const json_t *ilo = json_object_get(hpe ? hpe : json_object_get(oem, "Hp"), "Privileges");
	const json_t *flag = json_object_get(ilo, "VirtualPowerAndResetPriv");
	const json_t *assigned = json_object_get(role, "AssignedPrivileges");
	const char *id = json_member(account, "RoleId");

	if (json_is_boolean(flag)) /* iLO's role is only an approximation of these flags */
		return json_is_false(flag);
	if (json_array_size(assigned))
		return !has_word(assigned, "ConfigureComponents") &&
		       !may_grant_power(json_object_get(role, "OemPrivileges"));
	return strcmp(id, "ReadOnly") == 0 || strcmp(id, "NoAccess") == 0;
}

/* Moves `at` to the contents of a DER element. Returns the element's end, or NULL. */
static const uint8_t *enter_element(const uint8_t **at, const uint8_t *end)
{
	size_t length, bytes;

	if (!end || end - *at < 2)
		return NULL;
	length = (*at)[1];
	*at += 2;
	if (length & 0x80) {
		bytes = length & 0x7f;
		if (bytes > 3 || bytes > (size_t)(end - *at))
			return NULL;
		for (length = 0; bytes > 0; bytes--)
			length = length << 8 | *(*at)++;
	}
	return length <= (size_t)(end - *at) ? *at + length : NULL;
}

/* The key follows the serial number, signature, issuer, validity and subject (RFC 5280, 4.1). */
static const uint8_t *find_public_key(const uint8_t *at, size_t size, size_t *ret_size)
{
	const uint8_t *end = enter_element(&at, at + size), *field = NULL;

	end = enter_element(&at, end);
	if (!end || at == end)
		return NULL;
	for (int fields = *at == DER_VERSION ? 7 : 6; fields > 0 && at; fields--) {
		const uint8_t *contents = field = at;

		at = enter_element(&contents, end);
	}
	*ret_size = at ? (size_t)(at - field) : 0;
	return at ? field : NULL;
}

int redfish_pin_certificate(const char *pem, char ret[REDFISH_PIN_MAX])
{
	const char *begin = strstr(pem, PEM_BEGIN), *text = begin ? begin + strlen(PEM_BEGIN) : "";
	size_t length = strcspn(text, "-"), size;
	auto_free uint8_t *der = malloc(BASE64_DECODE_LENGTH(length) + 1);
	uint8_t hash[SHA256_DIGEST_SIZE];
	struct base64_decode_ctx decoder;
	struct sha256_ctx hasher;
	const uint8_t *key;

	base64_decode_init(&decoder);
	if (!der || !base64_decode_update(&decoder, &size, der, length, text))
		return -EBADMSG;
	key = find_public_key(der, size, &size);
	if (!key)
		return -EBADMSG;
	sha256_init(&hasher);
	sha256_update(&hasher, size, key);
	sha256_digest(&hasher, sizeof(hash), hash);
	snprintf(ret, REDFISH_PIN_MAX, REDFISH_PIN_PREFIX);
	base64_encode_raw(ret + strlen(REDFISH_PIN_PREFIX), sizeof(hash), hash);
	ret[REDFISH_PIN_MAX - 1] = '\0';
	return 0;
}
