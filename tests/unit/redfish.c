// SPDX-License-Identifier: GPL-2.0-or-later
/* redfish: addresses, keys, UUIDs and replies. The suite fence-bmc has whole BMCs. */
#include <errno.h>
#include <stdlib.h>

#include "base/cleanup.h"
#include "helpers/redfish/redfish_reply.h"
#include "remote/agent_reason.h"
#include "tap.h"

#define OLD_PIN "sha256//AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="
#define NEW_PIN "sha256//+/09BBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBA="
#define UUID    "4c4c4544-0047-3510-8031-b7c04f4e3132"

static void test_origins(void)
{
	static const char *const cases[][2] = {
		{ "bmc-a.example.org", "https://bmc-a.example.org:443" },
		{ "192.0.2.1:8443", "https://192.0.2.1:8443" },
		{ "2001:db8::1", "https://[2001:db8::1]:443" },
		{ "[2001:db8::1]:8443", "https://[2001:db8::1]:8443" },
		{ "", "" },
		{ "https://bmc", "" },
		{ "user@bmc", "" },
		{ "bmc:", "" },
		{ "bmc:65536", "" },
		{ "[::1", "" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		char origin[REDFISH_ORIGIN_MAX] = "";

		redfish_origin(cases[i][0], 443, origin);
		same_text(origin, cases[i][1], cases[i][0]);
	}
}

static void test_keys(void)
{
	char pin[REDFISH_PIN_MAX], name[REDFISH_ORIGIN_MAX + 16];

	ok(redfish_is_pin(NEW_PIN) && !redfish_is_pin(NEW_PIN ";") && !redfish_is_pin("sha256//"),
		"pins");
	redfish_key_attribute("https://[::1]:443", name);
	same_text(name, "relevo-bmc-key----1--443", "the attribute's name");
	same_text(redfish_changed_key("1 " OLD_PIN " " NEW_PIN, OLD_PIN), NEW_PIN, "a changed key");
	ok(!redfish_changed_key("1 " OLD_PIN " " NEW_PIN, NEW_PIN), "... that has been accepted");
	ok(!redfish_changed_key("2 " OLD_PIN " " NEW_PIN, OLD_PIN), "... in a later format");
	ok(!redfish_changed_key("1 " OLD_PIN " $(x)", OLD_PIN), "... that is none");
	same(redfish_pin_certificate("-----BEGIN CERTIFICATE-----\nMIIBAA==\n", pin), -EBADMSG,
		"a truncated certificate");
}

static void test_uuids(void)
{
	unsigned seed = 112, wrong = 0;

	ok(redfish_uuid_equal(UUID, "44454C4C-4700-1035-8031-B7C04F4E3132"),
		"three fields swapped");
	ok(redfish_uuid_equal(UUID, "32314e4f-c0b7-3180-3510-00474c4c4544"), "... and reversed");
	ok(redfish_uuid_equal("32314e4f-c0b7-3180-3510-00474c4c4544", UUID), "... either way");
	ok(redfish_uuid_is_set("00000000-0000-0000-0000-7CC25550A8FF"), "only a MAC address");
	ok(!redfish_uuid_is_set("00000000-0000-0000-0000-000000000000") &&
			!redfish_uuid_is_set("00020003-0004-0005-0006-000700080009") &&
			!redfish_uuid_is_set("-") && !redfish_uuid_is_set(UUID "0"),
		"placeholders, and other texts");
	for (int i = 0; i < 200; i++) {
		char other[] = UUID;

		other[rand_r(&seed) % 8 + 28] = "0123456789abcdef"[rand_r(&seed) % 16];
		wrong += redfish_uuid_equal(UUID, other) != (strcmp(UUID, other) == 0);
	}
	same(wrong, 0, "one other digit makes another UUID");
}

static void test_replies(void)
{
	char damaged[] = "{\"SerialNumber\": \"\xff\xff\x01\", \"PowerState\": \"On\"}";
	json_auto_t *system = redfish_parse(damaged);
	json_auto_t *reader = json_read("{\"RoleId\": \"ReadOnly\"}");
	json_auto_t *custom =
		json_read("{\"AssignedPrivileges\": [\"Login\"], \"OemPrivileges\": [\"New\"]}");

	same_text(json_member(system, "PowerState"), "On",
		"a field that is not UTF-8 hides no other");
	ok(redfish_lacks_power_right(reader, NULL), "a standard role that cannot be read");
	ok(!redfish_lacks_power_right(reader, custom), "an unknown privilege may be enough");
	ok(!redfish_lacks_power_right(NULL, NULL), "an account of a directory service");
}

static void test_reasons(void)
{
	char reason[REASON_MAX];

	same_text(agent_find_reason("2027-01-05 10:00:00,1 ERROR: Failed: no route\n\n"
				    "2027-01-05 10:00:00,2 ERROR: " AGENT_USAGE_WORDS "\n\n",
			  reason),
		"Failed: no route", "a stock agent's reason precedes its last line");
	same_text(agent_find_reason("\n", reason), "it gives no reason", "a silent agent");
}

int main(void)
{
	test_origins();
	test_keys();
	test_uuids();
	test_replies();
	test_reasons();
	return done();
}
