// SPDX-License-Identifier: GPL-2.0-or-later
/* watchdog_levels: the watchdog comes last, whatever fencing the administrator has. */
#include <stdlib.h>

#include "base/cleanup.h"
#include "cib/cib.h"
#include "cib/fence_levels.h"
#include "command/relevo/remote/watchdog_levels.h"
#include "fencing_cib.h"
#include "tap.h"

#define PATTERN "target-pattern='kvm-.*'"

static const char *update;

/* The levels that are added for kvm-1, as "1:device 2:device". */
static const char *added_levels(const char *resources, const char *levels)
{
	static char text[256];
	const xmlNode *level = NULL;
	size_t length = 0;
	xmlDoc *parsed;

	update = watchdog_levels_write(make_cib("", resources, levels), "kvm-1 kvm-2", true);
	if (!update)
		return "refused";
	parsed = xml_read(update, strlen(update));
	*text = '\0';
	while ((level = fence_level_next(xmlDocGetRootElement(parsed), "kvm-1", level)))
		length += (size_t)snprintf(text + length, sizeof(text) - length, "%s%s:%s",
			length ? " " : "", xml_get(level, "index"), xml_get(level, "devices"));
	xmlFreeDoc(parsed);
	return text;
}

static int count(const char *word)
{
	int found = 0;

	for (const char *at = update; (at = strstr(at, word)); at++)
		found++;
	return found;
}

static void test_levels(void)
{
	same_text(added_levels("", ""), "1:watchdog", "no device");
	same_text(added_levels(BMC("kvm-1", "") BMC("kvm-2", ""), ""), "1:bmc-kvm-1 2:watchdog",
		"a BMC");
	same_text(added_levels(BMC("kvm-1", "") DEVICE("pdu", "fence_apc", ""), ""),
		"1:bmc-kvm-1 2:pdu 3:watchdog", "either of two devices");
	same_text(added_levels(DEVICE("guests", "fence_ring", ""), ""), "1:watchdog",
		"the device for guests fences no host");
	same_text(added_levels(DEVICE("ping", "fence_heuristics_ping", ""), ""), "1:watchdog",
		"a heuristic alone would end the fencing");
	same_text(added_levels(BMC("kvm-1", ""), LEVEL("target='kvm-1'", "3", "bmc-kvm-1")),
		"4:watchdog", "after the administrator's levels");
	same_text(added_levels(BMC("kvm-1", ""), LEVEL(PATTERN, "1", "bmc-kvm-1")), "2:watchdog",
		"after levels by pattern");
	ok(count("<fencing-level ") == 1 && count("target-pattern=") == 1, "once, by that pattern");
	same_text(added_levels("", LEVEL(PATTERN, "9", "pdu")), "refused", "no level is free");
}

static void test_options(void)
{
	added_levels(BMC("kvm-1", PAIR("pcmk_reboot_retries", "3")), "");
	ok(count("\"pcmk_reboot_retries\"") == 0 && count("\"pcmk_off_retries\"") == 1,
		"an option of the administrator stays");
	ok(count("\"disable_timeout\"") == 0, "relevo's agents keep their timeouts anyway");
	added_levels(DEVICE("pdu", "fence_apc", ""), "");
	ok(count("\"disable_timeout\"") == 1, "others are told to");
	ok(count("\"pcmk_reboot_timeout\"") == 0, "... and need no other limit");
	added_levels(DEVICE("bmc", "fence_redfish", PAIR("pcmk_host_list", "kvm-1")), "");
	ok(count("\"pcmk_reboot_timeout\"") == 1, "the fencer limits an agent without a timeout");
	added_levels("<group id='fencing'>" BMC("kvm-1", "") "</group>", "");
	ok(count("<group id=\"fencing\">") == 1, "a device stays in its group");
}

static void test_removal(void)
{
	xmlNode *cib = make_cib("", "",
		LEVEL(PATTERN, "1", "pdu") LEVEL(PATTERN, "2",
			"watchdog") "<fencing-level id='relevo-watchdog-a' target='kvm-1' index='1' devices='bmc'/>");
	const xmlNode *level;

	ok(watchdog_levels_exist(cib), "relevo's levels are recognized");
	watchdog_levels_remove(cib->doc);
	level = fence_level_next(cib, "kvm-1", NULL);
	ok(!watchdog_levels_exist(cib) && xml_is(level, "devices", "pdu") &&
			!fence_level_next(cib, "kvm-1", level),
		"only the administrator's devices stay");
}

int main(void)
{
	test_levels();
	test_options();
	test_removal();
	return done();
}
