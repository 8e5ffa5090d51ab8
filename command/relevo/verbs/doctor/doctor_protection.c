// SPDX-License-Identifier: GPL-2.0-or-later
/* doctor_protection: a cluster in which the administrator has disabled the checks gets no hint. */
#include "verbs/doctor/doctor_protection.h"

#include "balancing/served.h"
#include "cli/common.h"
#include "cluster/host_health/host_report.h"
#include "cluster/node_status.h"
#include "guest/host_list.h"
#include "guest/hypervisor.h"
#include "guest/protection/protection.h"
#include "guest/protection/second_network.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "verbs/doctor/doctor_facts.h"

#define ENABLE      "relevo health --enable"
#define NAMES_SHOWN 3

void doctor_gather_health_timer(
	struct doctor_facts *facts, const xmlNode *cib, const struct deadline *deadline)
{
	const xmlNode *node = cib_node_by_name(cib, facts->node);
	auto_free char *state = NULL;

	if (!protection_is_on(cib) || !node || !protection_needs_timer(node))
		return;
	state = host_run(facts->node, facts->node, shell_command("relevo_health_timer_state"),
		deadline_left(deadline), NULL);
	if (state)
		facts->health_timer_runs = strcmp(state, "on\n") == 0 ? KNOWN_YES : KNOWN_NO;
}

void check_health_timer(struct doctor *doctor)
{
	if (doctor->facts->health_timer_runs != KNOWN_NO)
		return;
	doctor_find(doctor, PROTECTION_TIMER " is not running or not enabled on '%s'",
		doctor->facts->node);
	doctor_shell(doctor, "systemctl enable --now " PROTECTION_TIMER);
}

static void add_lack(struct words *lacks, const char *what, const struct words *names)
{
	if (names->count)
		words_add(
			lacks, arena_printf("%s of %s", what, words_summarize(names, NAMES_SHOWN)));
}

/* Only the file shows that a VM without the parameter hypervisor is one of Xen. */
static void find_lacks_of_guests(
	const struct doctor *doctor, struct words *lacks, struct words *cached)
{
	struct words parameters = { 0 }, definitions = { 0 }, xen = { 0 };

	for (doctor_each(guest, doctor->facts, guest, guests)) {
		if (guest->domain && hypervisor_of_domain(guest->domain) == &hypervisor_xen)
			words_add(&xen, guest->resource);
		if (!cib_is_agent(guest->primitive, domain_agent))
			continue;
		if (protection_has_cached_disk(guest->domain))
			words_add(cached, guest->resource);
		else if (protection_domain_is_incomplete(guest->domain, guest->primitive))
			words_add(&definitions, guest->resource);
	}
	cib_each_of_agent (vm, doctor->cib, domain_agent) {
		const char *id = xml_get(vm, "id");
		bool can_pause = !words_contain(&xen, id) && !words_contain(cached, id) &&
				 hypervisor_of_uri(hypervisor_resource_uri(vm)) == &hypervisor_kvm;

		if (protection_missing_parameters(vm, can_pause).count)
			words_add(&parameters, id);
	}
	add_lack(lacks, "parameters", &parameters);
	add_lack(lacks, "the disks' error policy or the panic device", &definitions);
}

static void find_lacks_of_network(const struct doctor *doctor, struct words *lacks)
{
	const char *choice = cib_property(doctor->cib, REPLICATION_PROPERTY);
	const struct second_network network = { .choice = *choice ? choice : REPLICATION_AUTO,
		.conf = doctor->facts->corosync_conf };
	struct words hosts = { 0 };

	cib_each_node (node, doctor->cib)
		if (!second_network_recorded(node) && second_network_exists(&network) &&
			host_list_is_vm_host(node))
			words_add(&hosts, xml_get(node, "uname"));
	add_lack(lacks, "the migration address", &hosts);
}

void check_protection(struct doctor *doctor)
{
	bool is_on = protection_is_on(doctor->cib);
	struct words lacks = { 0 }, addresses = { 0 }, cached = { 0 };

	cib_each_of_agent (address, doctor->cib, address_agents)
		if (protection_address_is_incomplete(address))
			words_add(&addresses, xml_get(address, "id"));
	if ((!is_on && *cib_property(doctor->cib, HOST_HEALTH_PROPERTY)) ||
		(!addresses.count && !cib_next_of_agent(doctor->cib, domain_agent, NULL) &&
			!served_next(doctor->cib, &(struct served){ 0 })))
		return;
	if (!is_on)
		words_add(&lacks, "the hosts' health checks");
	find_lacks_of_guests(doctor, &lacks, &cached);
	if (cached.count) {
		doctor_find(doctor, "these VMs could not continue after a disk error: %s",
			words_summarize(&cached, NAMES_SHOWN));
		doctor_advise(doctor, PROTECTION_CACHE_ADVICE);
	}
	find_lacks_of_network(doctor, &lacks);
	add_lack(&lacks, PROTECTION_ADDRESS_PARAMETER, &addresses);
	if (!lacks.count)
		return;
	doctor_find(doctor, "the cluster lacks %s", words_join(&lacks, "; "));
	if (doctor->file)
		doctor_advise(doctor, "in the running cluster: " ENABLE);
	else
		doctor_shell(doctor, ENABLE);
}
