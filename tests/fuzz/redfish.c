// SPDX-License-Identifier: GPL-2.0-or-later
/* redfish: any bytes as a BMC's reply, certificate, address and UUID. */
#include <nettle/base64.h>

#include "base/cleanup.h"
#include "helpers/redfish/redfish_reply.h"
#include "input.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const char begin[] = "-----BEGIN CERTIFICATE-----";
	auto_free char *text = input_text(data, size);
	auto_free char *pem = calloc(1, sizeof(begin) + BASE64_ENCODE_RAW_LENGTH(size));
	char origin[REDFISH_ORIGIN_MAX], pin[REDFISH_PIN_MAX];
	json_auto_t *body = NULL;
	const char *type;

	MUST(pem);
	memcpy(pem, begin, sizeof(begin));
	base64_encode_raw(pem + strlen(begin), size, data);
	MUST(redfish_pin_certificate(pem, pin) < 0 || redfish_is_pin(pin));
	MUST(redfish_origin(text, 443, origin) < 0 ||
		!strpbrk(origin + strlen("https://"), "/@?# "));
	MUST(redfish_uuid_equal(text, text) == redfish_uuid_is_set(text));
	type = redfish_changed_key(text, "");
	MUST(!type || redfish_is_pin(type));
	body = redfish_parse(text);
	type = redfish_reset_type(redfish_reset_action(body), body, "off");
	MUST(!type || strcmp(type, "ForceOff") == 0);
	MUST(redfish_error(body) && redfish_link(body, "Systems"));
	redfish_lacks_power_right(body, body);
	return 0;
}
