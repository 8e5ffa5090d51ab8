// SPDX-License-Identifier: GPL-2.0-or-later
/* relocation_marker: a marker survives the CIB, and names its command and its owner. */
#include <time.h>

#include "base/cleanup.h"
#include "base/xml.h"
#include "command/relevo/cluster/activities/activity.h"
#include "command/relevo/relocate/migrations.h"
#include "command/relevo/relocate/timed_constraints.h"
#include "tap.h"

#define CIB                                                                                        \
	"<cib><configuration><nodes><node id='1' uname='a'/></nodes><resources>"                   \
	"<primitive id='vm' class='ocf' provider='relevo' type='domain'/></resources>"             \
	"<constraints/></configuration><status><node_state uname='off' in_ccm='false' "            \
	"crmd='offline' expected='down'/></status></cib>"

static const struct relocation_marker sample = {
	.name = "vm",
	.detail = "b",
	.node = "a",
	.host = "elsewhere",
	.process = "",
	.migrations = "",
};

/* Writes the marker into a CIB, and parses the text again. */
static xmlDoc *store(const struct relocation_marker *marker)
{
	struct timed_constraints timed = { .failback_until = time(NULL) + 600, .marker = marker };
	xmlDoc *cib = xml_read(CIB, strlen(CIB));
	auto_free char *text = NULL;

	timed_constraints_add(&timed, &(struct service_moves){ 0 }, cib);
	text = xml_write(cib);
	xmlFreeDoc(cib);
	return xml_read(text, strlen(text));
}

static void fill_randomly(char *text, size_t size, unsigned *seed)
{
	static const char alphabet[] = "ab1 -'\"<>&$;\n";
	size_t length = (size_t)rand_r(seed) % size;

	for (size_t i = 0; i < length; i++)
		text[i] = alphabet[(size_t)rand_r(seed) % (sizeof(alphabet) - 1)];
	text[length] = '\0';
}

static void check_round_trips(void)
{
	unsigned seed = 1;
	int wrong = 0;

	for (int i = 0; i < 500; i++) {
		struct relocation_marker marker = sample, read;
		char name[20], migrations[60];
		xmlDoc *cib;

		fill_randomly(name, sizeof(name), &seed);
		fill_randomly(migrations, sizeof(migrations), &seed);
		marker.kind = (enum relocation_kind)(i % 4);
		marker.name = name;
		marker.migrations = migrations;
		marker.begun = rand_r(&seed);
		cib = store(&marker);
		wrong += !relocation_marker_read(cib, TIMED_PREFIX, &read) ||
			 read.kind != marker.kind || read.begun != marker.begun ||
			 strcmp(read.name, name) != 0 || strcmp(read.migrations, migrations) != 0 ||
			 migrations_parse(migrations, cib).count != 0;
		xmlFreeDoc(cib);
	}
	same(wrong, 0, "random markers are read as they were written");
}

static void check_state(const struct relocation_marker *marker, enum operation_state owner,
	const char *command, const char *what)
{
	xmlDoc *cib = store(marker);
	const struct activity *found = activities_read(xmlDocGetRootElement(cib));

	ok(found && found->kind == ACTIVITY_RELOCATION && found->state == owner, "%s", what);
	same_text(found ? found->finish : "", command, "... and has a command");
	ok(!activities_list(xmlDocGetRootElement(cib), NULL, time(NULL) + 700),
		"... until it expires");
	xmlFreeDoc(cib);
}

int main(void)
{
	struct relocation_marker marker = sample;
	xmlDoc *cib = xml_read(CIB, strlen(CIB));
	struct migrations migrations = migrations_parse("gone a vm b odd", cib);

	same_text(migrations_format(&migrations), "vm b", "a deleted resource is dropped");
	xmlFreeDoc(cib);
	check_round_trips();
	check_state(&marker, OPERATION_UNKNOWN, "relevo move vm b", "another host's move may run");
	marker.node = "off";
	marker.name = "x; y";
	marker.detail = "";
	check_state(&marker, OPERATION_INTERRUPTED, "relevo move 'x; y' --home",
		"... unless the host is off");
	return done();
}
