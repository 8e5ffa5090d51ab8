// SPDX-License-Identifier: GPL-2.0-or-later
/* service_settings: values become canonical, lists are edited, and nothing else gets through. */
#include "balancing/service_settings.h"

#include <stdlib.h>

#include "base/cleanup.h"
#include "cli/arena.h"
#include "tap.h"

static const struct {
	enum service_key key;
	const char *old, *text;
	const char *wanted; /* NULL: refused */
} cases[] = {
	{ SERVICE_ADDRESS, NULL, "2001:DB8:0::1/64, 192.0.2.1/24", "2001:db8::1/64,192.0.2.1/24" },
	{ SERVICE_ADDRESS, NULL, "192.0.2.0/24", NULL },
	{ SERVICE_ADDRESS, NULL, "192.0.2.1", NULL },
	{ SERVICE_ADDRESS, NULL, "fe80::1/64", NULL },
	{ SERVICE_ADDRESS, "192.0.2.1/24", "+192.0.2.1/25", NULL },
	{ SERVICE_ADDRESS, "192.0.2.1/24,192.0.2.10/24", "-192.0.2.1", "192.0.2.10/24" },
	{ SERVICE_TO, NULL, "web[1-3]:080,[2001:DB8::7]:80", "web[1-3]:80,[2001:db8::7]:80" },
	{ SERVICE_TO, NULL, "2001:db8::7:80", NULL },
	{ SERVICE_TO, NULL, "192.0.2.256:80", NULL },
	{ SERVICE_TO, NULL, ":80", NULL },
	{ SERVICE_TO, NULL, "$HOME:80", NULL },
	{ SERVICE_TO, NULL, "web:80\nglobal", NULL },
	{ SERVICE_PORT, "80", "+443,8443,-80", "443,8443" },
	{ SERVICE_PORT, "80", "81,+82", NULL },
	{ SERVICE_PORT, "80", "-81", NULL },
	{ SERVICE_PORT, NULL, "65536", NULL },
	{ SERVICE_PORT, NULL, "1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17", NULL },
	{ SERVICE_CHECK, NULL, "/up?a=$b%20c", "/up?a=$b%20c" },
	{ SERVICE_CHECK, NULL, "/a'b", NULL },
	{ SERVICE_CHECK, "/", "-", "" },
	{ SERVICE_STICKY, NULL, "YES", "source" },
	{ SERVICE_STICKY, "cookie", "no", "" },
};

static void test_cases(void)
{
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct service_settings settings = { 0 };
		const char **value = &settings.value[cases[i].key], *why;

		*value = cases[i].old;
		why = service_set(&settings, cases[i].key, cases[i].text, false);
		if (cases[i].wanted)
			same_text(
				why ? why : (*value ? *value : ""), cases[i].wanted, cases[i].text);
		else
			ok(why && *value == cases[i].old, "'%s' is refused", cases[i].text);
	}
}

static void test_ports(void)
{
	struct service_settings settings = { .value = { "192.0.2.1/24", "a:8080,b:8080" } };

	ok(!service_complete(&settings), "an address and backends are enough");
	same_text(settings.value[SERVICE_PORT], "8080", "the port is that of the backends");
	settings.value[SERVICE_PORT] = NULL;
	settings.value[SERVICE_TLS] = "yes";
	service_complete(&settings);
	same_text(settings.value[SERVICE_PORT], "443", "or 443 with a certificate");
	settings.value[SERVICE_PORT] = "80";
	ok(service_complete(&settings), "a certificate that no port uses is refused");
	ok(!service_set(&settings, SERVICE_PORT, "-81", true), "a repeated removal is no mistake");
}

/* A stored value must read back as itself, and must not end a word of HAProxy's file. */
static void test_property(void)
{
	static const char *const pieces[] = { "web", "*", ":", ":80", "192.0.2.7", "/24", "[", "]",
		"2001:db8::7", ",", "+", "-", " ", "'", "#", "\n", "/", ".", "0", "yes" };
	unsigned seed = 1;
	int accepted = 0, wrong = 0;

	for (int round = 0; round < 20000; round++) {
		struct service_settings first = { 0 }, second = { 0 };
		enum service_key key = (enum service_key)(round % SERVICE_KEYS);
		const char *text = "";

		for (int count = rand_r(&seed) % 4; count >= 0; count--)
			text = arena_printf(
				"%s%s", text, pieces[rand_r(&seed) % ARRAY_SIZE(pieces)]);
		if (service_set(&first, key, text, false) || !first.value[key])
			continue;
		accepted++;
		wrong += strpbrk(first.value[key], " \n'\"#\\") ||
			 service_set(&second, key, first.value[key], false) || !second.value[key] ||
			 strcmp(first.value[key], second.value[key]) != 0;
	}
	ok(accepted > 300 && wrong == 0, "%d of %d accepted values are unsafe", wrong, accepted);
}

int main(void)
{
	test_cases();
	test_ports();
	test_property();
	return done();
}
