// SPDX-License-Identifier: GPL-2.0-or-later
/* history: when a result that was degraded no longer counts. */
#include "command/relevo/cluster/history.h"
#include "base/cleanup.h"
#include "base/xml.h"
#include "tap.h"

#define RESULT(operation, interval, code, time, call)                                              \
	"<lrm_rsc_op operation='" operation "' interval='" interval "' rc-code='" code             \
	"' last-rc-change='" time "' call-id='" call "' exit-reason='a leg is down'/>"
#define PROBE(code, time, call)   RESULT("monitor", "0", code, time, call)
#define MONITOR(code, time, call) RESULT("monitor", "10000", code, time, call)
#define DEEP(code, time, call)    RESULT("monitor", "60000", code, time, call)

static const struct {
	const char *results, *what;
	bool degraded;
} rows[] = {
	{ PROBE("190", "600", "20"), "a degraded probe", true },
	{ PROBE("190", "600", "20") MONITOR("0", "700", "21"), "... that the monitor outdates",
		false },
	{ PROBE("190", "600", "20") MONITOR("0", "600", "21"), "... in the same second", false },
	{ PROBE("191", "600", "20") MONITOR("8", "700", "21"), "the same of a promoted one",
		false },
	{ PROBE("190", "600", "20") MONITOR("190", "700", "21"), "a monitor that is degraded, too",
		true },
	{ MONITOR("0", "500", "18") PROBE("190", "600", "20"), "a monitor from before the probe",
		true },
	{ MONITOR("190", "600", "20") DEEP("0", "700", "21"),
		"a monitor that looks at other things", true },
	{ MONITOR("190", "600", "20") MONITOR("0", "700", "21"), "the same monitor", false },
	{ MONITOR("190", "600", "20") PROBE("0", "700", "21"),
		"a later probe, as it may look less closely", true },
	{ MONITOR("190", "600", "20") RESULT("start", "0", "0", "700", "21"), "a new start",
		false },
};

int main(void)
{
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		char text[2048];
		long long since = 0;
		const char *reason;
		xmlDoc *cib;

		snprintf(text, sizeof(text),
			"<cib><status><node_state uname='a'><lrm><lrm_resources><lrm_resource id='vip'>%s"
			"</lrm_resource></lrm_resources></lrm></node_state></status></cib>",
			rows[i].results);
		cib = xml_read(text, strlen(text));
		reason = history_degraded(xmlDocGetRootElement(cib), "a", "vip", &since);
		same_text(reason ? reason : "well", rows[i].degraded ? "a leg is down" : "well",
			rows[i].what);
		xmlFreeDoc(cib);
	}
	return done();
}
