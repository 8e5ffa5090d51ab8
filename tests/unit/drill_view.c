// SPDX-License-Identifier: GPL-2.0-or-later
/* drill_view: what crm_simulate says of a promoted instance, in the words of each pacemaker. */
#include "base/cleanup.h"
#include "base/xml.h"
#include "command/relevo/relocate/service_moves.h"
#include "tap.h"

#define VIEW(role, actions)                                                                        \
	"<pacemaker-result><cluster_status><nodes><node name='a'/><node name='b'/></nodes>"        \
	"<resources><clone id='m1' multi_state='true'><resource id='r1' active='true' "            \
	"resource_agent='ocf:linbit:drbd' role='" role "'><node name='a'/></resource></clone>"     \
	"</resources></cluster_status><actions>" actions "</actions></pacemaker-result>"
#define DEMOTE(role)  "<rsc_action action='demote' resource='r1:0' role='" role "' source='a'/>"
#define PROMOTE(role) "<rsc_action action='promote' resource='r1:1' role='" role "' source='b'/>"

static const struct {
	const char *view;
	enum move_change change;
	const char *to;
} rows[] = {
	{ VIEW("Promoted", ""), MOVE_NONE, "" },
	{ VIEW("Promoted", DEMOTE("Promoted")), MOVE_STOP, "" },
	{ VIEW("Promoted", DEMOTE("Promoted") PROMOTE("Unpromoted")), MOVE_RESTART, "b" },
	{ VIEW("Master", DEMOTE("Master")), MOVE_STOP, "" },
	{ VIEW("Master", DEMOTE("Master") PROMOTE("Slave")), MOVE_RESTART, "b" },
};

int main(void)
{
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct service_moves services;
		xmlDoc *view = xml_read(rows[i].view, strlen(rows[i].view));

		service_moves_begin(view, &services);
		same(services.count, 2, "a clone and its promoted instance");
		same_text(services.each[1].home, "a", "... which is on a");
		service_moves_predict(&services, view);
		same(services.each[1].change, rows[i].change, "... and what becomes of it");
		same_text(services.each[1].to, rows[i].to, "... where");
	}
	return done();
}
