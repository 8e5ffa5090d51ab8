// SPDX-License-Identifier: GPL-2.0-or-later
/* doctor_placement: checks the hosts of each VM against definitions, sites and capacities. */
#include "verbs/doctor/doctor_placement.h"

#include "cli/common.h"
#include "cluster/allow_list.h"
#include "cluster/constraints.h"
#include "cluster/memory_use.h"
#include "cluster/node_status.h"
#include "cluster/replica_state.h"
#include "guest/guest_parts.h"
#include "guest/host_list.h"
#include "verbs/doctor/doctor_facts.h"

#define NAMES_SHOWN 6

/* In a pair, a missing definition is no consequence of a missing allow list. */
static void add_if_unlisted(const struct doctor *doctor, const char *resource, struct words *list)
{
	const xmlNode *vm = cib_find_primitive(doctor->cib, resource);

	if (cib_is_agent(vm, domain_agent) && !host_list_find(vm) && host_list_of(vm).count > 2)
		words_add(list, resource);
}

void check_allow_lists(struct doctor *doctor)
{
	const struct doctor_facts *facts = doctor->facts;

	cib_each_node (node, doctor->cib) {
		const char *host = xml_get(node, "uname");
		struct words vms = { 0 };

		for (int i = 0; i < facts->guests && strcmp(host, facts->node) == 0; i++)
			if (facts->guest[i].is_missing)
				add_if_unlisted(doctor, facts->guest[i].resource, &vms);
		for (int i = 0; i < facts->copies; i++)
			if (facts->copy[i].missing && strcmp(facts->copy[i].node, host) == 0)
				add_if_unlisted(doctor, facts->copy[i].resource, &vms);
		if (!vms.count)
			continue;
		doctor_find(doctor, "no allow list keeps %s off '%s', which lacks the definition",
			words_summarize(&vms, NAMES_SHOWN), host);
		doctor_advise(doctor,
			"on a host that has the definition, this writes the allow lists while the VMs run");
		doctor_command(doctor, "relevo", "join", host, NULL);
	}
}

void check_pool_hosts(struct doctor *doctor)
{
	cib_each_node (node, doctor->cib) {
		const char *host = xml_get(node, "uname");
		struct words vms = { 0 };

		if (!status_find_node(doctor->monitor, host).online)
			continue;
		cib_each_of_agent (vm, doctor->cib, guest_agents)
			if (allow_list_lacks(vm, node))
				words_add(&vms, xml_get(vm, "id"));
		if (!vms.count)
			continue;
		doctor_find(doctor, "the allow list of %s lacks '%s', a host of the same zone",
			words_summarize(&vms, NAMES_SHOWN), host);
		doctor_advise(doctor, "this prepares the host and adds it, while the VMs run");
		doctor_command(doctor, "relevo", "join", host, NULL);
	}
}

/* The site of all hosts that may run the VM on this DRBD resource; NULL unless it has several. */
static const char *find_common_site(const xmlNode *cib, const xmlNode *vm, const xmlNode *mirror)
{
	const char *site = NULL;
	int count = 0;

	cib_each_node (node, cib) {
		const char *name = xml_get(node, "uname");

		if (constraints_forbid(vm, name) || constraints_forbid(mirror, name))
			continue;
		if (count++ && strcmp(site, cib_site(node)) != 0)
			return NULL;
		site = cib_site(node);
	}
	return count > 1 ? site : NULL;
}

void check_replica_sites(struct doctor *doctor)
{
	cib_each_of_agent (vm, doctor->cib, guest_agents) {
		struct words names = replica_list_mirrors(vm);
		const char *site = NULL;

		for (int i = 0; i < names.count && !site; i++) {
			const xmlNode *mirror = cib_find_mirror(doctor->cib, names.word[i]);

			site = mirror ? find_common_site(doctor->cib, vm, mirror) : NULL;
		}
		if (!site)
			continue;
		doctor_find(doctor, "both replicas of guest '%s' are at site '%s'",
			xml_get(vm, "id"), site);
		doctor_advise(doctor,
			"move one to a host of another site: relevo change %s replica=HOST",
			xml_get(vm, "id"));
	}
}

static void collect_name(const char *name, void *names)
{
	words_add_once(names, name);
}

static void find_missing_capacity(struct doctor *doctor, const xmlNode *node, const char *attribute)
{
	const char *host = xml_get(node, "uname");
	struct words vms = { 0 };

	cib_each_of_agent (vm, doctor->cib, guest_agents) {
		const char *need = cib_option(vm, "utilization", attribute);

		if (need && strtol(need, NULL, 10) > 0 && !constraints_forbid(vm, host))
			words_add(&vms, xml_get(vm, "id"));
	}
	if (!vms.count)
		return;
	doctor_find(doctor, "node '%s' has no utilization %s, so it cannot run %s", host, attribute,
		words_summarize(&vms, NAMES_SHOWN));
	doctor_advise(doctor,
		"give it a capacity: crm_attribute --node %s --utilization --name %s --update NUMBER",
		host, attribute);
}

void check_utilization(struct doctor *doctor)
{
	struct words attributes = { 0 };

	if (!memory_is_enforced(doctor->cib))
		return;
	cib_each_of_agent (vm, doctor->cib, guest_agents)
		cib_each_option(vm, "utilization", collect_name, &attributes);
	cib_each_node (node, doctor->cib)
		for (int i = 0; i < attributes.count; i++)
			if (!cib_option(node, "utilization", attributes.word[i]))
				find_missing_capacity(doctor, node, attributes.word[i]);
}
