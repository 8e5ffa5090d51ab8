// SPDX-License-Identifier: GPL-2.0-or-later
/* fence_kinds: the agents that differ from a power switch. */
#include "cib/fence_kinds.h"

#include <string.h>

#include "base/cleanup.h"
#include "base/xml.h"
#include "cib/cib.h"

static const struct fence_kind kinds[] = {
	{ .type = "fence_ring", .effect = EFFECT_GUESTS },
	{ .type = "fence_kdump", .effect = EFFECT_FAILS, .wait = "timeout", .wait_s = 60 },
	{ .type = "fence_delay", .effect = EFFECT_FAILS, .wait = "wait", .wait_s = 60 },
	{ .type = "fence_dummy", .effect = EFFECT_UNVERIFIED },
	{ .type = "fence_heuristics_ping", .effect = EFFECT_UNVERIFIED },

	{ .type = "fence_brocade", .effect = EFFECT_STORAGE },
	{ .type = "fence_cisco_mds", .effect = EFFECT_STORAGE },
	{ .type = "fence_mpath", .effect = EFFECT_STORAGE },
	{ .type = "fence_sanbox2", .effect = EFFECT_STORAGE },
	{ .type = "fence_scsi", .effect = EFFECT_STORAGE },

	/* The agents for a BMC. */
	{ .type = "fence_alom", .is_bmc = true },
	{ .type = "fence_amt", .is_bmc = true },
	{ .type = "fence_amt_ws", .is_bmc = true, .has_no_timeout = true },
	{ .type = "fence_bmc", .is_bmc = true, .silence_s = 8, .shell_s = 20 },
	{ .type = "fence_drac", .is_bmc = true },
	{ .type = "fence_drac5", .has_optional_plug = true },
	{ .type = "fence_idrac", .is_bmc = true },
	{ .type = "fence_ilo", .is_bmc = true },
	{ .type = "fence_ilo2", .is_bmc = true },
	{ .type = "fence_ilo3", .is_bmc = true },
	{ .type = "fence_ilo3_ssh", .is_bmc = true },
	{ .type = "fence_ilo4", .is_bmc = true },
	{ .type = "fence_ilo4_ssh", .is_bmc = true },
	{ .type = "fence_ilo5", .is_bmc = true },
	{ .type = "fence_ilo5_ssh", .is_bmc = true },
	{ .type = "fence_ilo_mp", .is_bmc = true },
	{ .type = "fence_ilo_ssh", .is_bmc = true },
	{ .type = "fence_imm", .is_bmc = true },
	{ .type = "fence_ipmi", .is_bmc = true },
	{ .type = "fence_ipmilan", .is_bmc = true },
	{ .type = "fence_ipmilanplus", .is_bmc = true },
	{ .type = "fence_redfish", .is_bmc = true, .has_no_timeout = true },
	{ .type = "fence_rsa", .is_bmc = true },
	{ .type = "fence_rsb", .is_bmc = true },

	/* These leave the timeout to a library, which has none or a long one. */
	{ .type = "fence_aliyun", .has_no_timeout = true },
	{ .type = "fence_aws", .has_no_timeout = true },
	{ .type = "fence_azure_arm", .has_no_timeout = true },
	{ .type = "fence_compute", .has_no_timeout = true },
	{ .type = "fence_ecloud", .has_no_timeout = true },
	{ .type = "fence_eps", .has_no_timeout = true },
	{ .type = "fence_gce", .has_no_timeout = true },
	{ .type = "fence_ibm_powervs", .has_no_timeout = true },
	{ .type = "fence_ibmz", .has_no_timeout = true },
	{ .type = "fence_kubevirt", .has_no_timeout = true },
	{ .type = "fence_openstack", .has_no_timeout = true },
	{ .type = "fence_ovh", .has_no_timeout = true },
	{ .type = "fence_skalar", .has_no_timeout = true },
	{ .type = "fence_vmware_soap", .has_no_timeout = true },
	{ .type = "fence_xenapi", .has_no_timeout = true },

	/* The plugins of cluster-glue. */
	{ .type = "external/kdumpcheck", .effect = EFFECT_FAILS, .targets = "hostlist" },
	{ .type = "meatware", .effect = EFFECT_FAILS, .targets = "hostlist" },
	{ .type = "suicide", .effect = EFFECT_FAILS },
	{ .type = "external/ssh", .effect = EFFECT_UNVERIFIED, .targets = "hostlist" },
	{ .type = "ssh", .effect = EFFECT_UNVERIFIED, .targets = "hostlist" },
	{ .type = "null", .effect = EFFECT_UNVERIFIED, .targets = "hostlist" },
	{ .type = "external/drac5", .is_bmc = true, .targets = "hostname" },
	{ .type = "external/dracmc-telnet", .targets = "nodename" },
	{ .type = "external/hetzner",
		.is_bmc = true,
		.address = "remote_ip",
		.targets = "hostname" },
	{ .type = "external/hmchttp", .targets = "hostlist" },
	{ .type = "external/ibmrsa", .is_bmc = true, .targets = "hostname" },
	{ .type = "external/ibmrsa-telnet",
		.is_bmc = true,
		.address = "ip_address",
		.targets = "nodename" },
	{ .type = "external/ipmi", .is_bmc = true, .targets = "hostname" },
	{ .type = "external/ippower9258", .needs_target = true, .targets = "hostlist" },
	{ .type = "external/libvirt", .needs_target = true, .targets = "hostlist" },
	{ .type = "external/nut", .targets = "hostname" },
	{ .type = "external/rackpdu", .needs_target = true, .targets = "hostlist" },
	{ .type = "external/riloe",
		.is_bmc = true,
		.address = "ilo_hostname",
		.targets = "hostlist" },
	{ .type = "external/vcenter", .needs_target = true, .targets = "HOSTLIST" },
	{ .type = "external/xen0", .needs_target = true, .targets = "hostlist" },
	{ .type = "external/xen0-ha", .targets = "hostlist" },
	{ .type = "ipmilan", .is_bmc = true, .targets = "hostname" },
	{ .type = "rcd_serial", .targets = "hostlist" },
};

const struct fence_kind *fence_kind_named(const char *type)
{
	static const struct fence_kind other = { .effect = EFFECT_SWITCHES };

	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		if (strcmp(type, kinds[i].type) == 0)
			return &kinds[i];
	return &other;
}

const struct fence_kind *fence_kind_of(const xmlNode *device)
{
	static const struct fence_kind pill = { .effect = EFFECT_PILL };

	return cib_is_agent(device, pill_agents)
		       ? &pill
		       : fence_kind_named(xml_get(cib_agent(device), "type"));
}

bool fence_agent_lacks_timeout(const xmlNode *device)
{
	/* The plugins of cluster-glue do not know the stock agents' parameters. */
	return fence_kind_of(device)->has_no_timeout ||
	       strncmp(xml_get(cib_agent(device), "type"), "fence_", strlen("fence_")) != 0;
}
