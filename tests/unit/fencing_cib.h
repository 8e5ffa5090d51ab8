/* SPDX-License-Identifier: GPL-2.0-or-later */
/* fencing_cib: CIBs and corosync.conf files for the tests of watchdog fencing. */
#ifndef RELEVO_FENCING_CIB_H
#define RELEVO_FENCING_CIB_H

#include <stdio.h>
#include <string.h>

#include "base/xml.h"

#define PAIR(name, value) "<nvpair id='" name "' name='" name "' value='" value "'/>"
#define DEVICE(id, type, pairs)                                                                    \
	"<primitive id='" id "' class='stonith' type='" type "'><instance_attributes id='" id      \
	"-params'>" pairs "</instance_attributes></primitive>"
#define BMC(node, pairs) DEVICE("bmc-" node, "fence_ipmi", PAIR("pcmk_host_list", node) pairs)
#define LEVEL(target, index, devices)                                                              \
	"<fencing-level id='level-" index "' " target " index='" index "' devices='" devices "'/>"
#define WAIT_20 PAIR("stonith-watchdog-timeout", "20s")

#define RING_NODE(number)                                                                          \
	"node {\nnodeid: " number "\nname: kvm-" number "\nring0_addr: 192.0.2." number "\n}\n"
#define RING(totem, quorum, more)                                                                  \
	"totem {\nversion: 2\n" totem "}\nquorum {\nprovider: corosync_votequorum\n" quorum        \
	"}\nnodelist {\n" RING_NODE("1") RING_NODE("2") more "}\n"
#define QNETD(options, algorithm)                                                                  \
	"device {\nmodel: net\n" options "net {\nhost: 192.0.2.3\nalgorithm: " algorithm "\n}\n}\n"

/* The nodes kvm-1 and kvm-2, each with the attribute "site". Valid until the next call. */
static inline xmlNode *make_cib(const char *options, const char *resources, const char *levels)
{
	static xmlDoc *cib;
	char text[8192];

	snprintf(text, sizeof(text),
		"<cib crm_feature_set='3.16.2'><configuration><crm_config>"
		"<cluster_property_set id='options'>%s</cluster_property_set></crm_config><nodes>"
		"<node id='2' uname='kvm-2'><instance_attributes id='2-site'>%s</instance_attributes></node>"
		"<node id='1' uname='kvm-1'><instance_attributes id='1-site'>%s</instance_attributes></node>"
		"</nodes><resources>%s</resources><fencing-topology>%s</fencing-topology>"
		"</configuration></cib>",
		options, PAIR("site", "south"), PAIR("site", "north"), resources, levels);
	xmlFreeDoc(cib);
	cib = xml_read(text, strlen(text));
	return xmlDocGetRootElement(cib);
}

#endif
