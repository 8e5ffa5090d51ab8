// SPDX-License-Identifier: GPL-2.0-or-later
/* join_xen: a cluster may have hosts of both kinds, and each VM gets only those of its own. */
#include "verbs/join/join_xen.h"

#include "cli/common.h"
#include "guest/hypervisor.h"
#include "remote/plan.h"

static bool is_set_up(const struct survey_node *node)
{
	return node->is_vm_host && node->answers && node->host && node->host->runs_guests;
}

/* Xen does not compare all CPU features before a live migration, and libvirt compares none. */
static void warn_of_difference(const struct survey_node *node, const struct survey_node *other)
{
	if (node->facts.is_xen != other->facts.is_xen)
		cli_report("warning", "'%s' runs %s and '%s' does not, so no VM can run on both",
			node->name, node->facts.is_xen ? "Xen" : "KVM", other->name);
	else if (strcmp(node->facts.xen_features, other->facts.xen_features) != 0)
		cli_report("warning",
			"the CPUs of '%s' and '%s' differ (hw_caps in xl info), so a VM may crash after a live migration between them",
			node->name, other->name);
}

static enum exit_code check_host(const struct join *join, const struct survey_node *node)
{
	const struct survey_node *first = NULL;

	for (const struct survey_node *other = join->survey->node;
		other < join->survey->node + join->survey->count; other++) {
		if (other == node || !other->is_vm_host || !other->answers ||
			!join_share_zone(join->future.cib, node->name, other->name))
			continue;
		if (node->facts.has_unbooted_xen && other->facts.is_xen)
			return cli_error(0,
				"boot it into Xen; to use KVM there, remove Xen or choose another --zone",
				"nothing was done: '%s' runs Xen, and '%s' has booted without it",
				other->name, node->name);
		first = first ? first : other;
	}
	if (node->facts.has_unbooted_xen)
		cli_report("warning",
			"Xen is installed on '%s', but the host has booted without it, so it counts as a KVM host",
			node->name);
	if (first && node->host->is_named)
		warn_of_difference(node, first);
	return EXIT_OK;
}

enum exit_code join_check_hypervisors(const struct join *join)
{
	enum exit_code code = EXIT_OK;

	for (int i = 0; i < join->survey->count && code == EXIT_OK; i++) {
		const struct survey_node *node = &join->survey->node[i];

		if (is_set_up(node) && (node->host->is_named || node->host->is_new))
			code = check_host(join, node);
	}
	return code;
}

const char *join_find_wrong_hypervisor(const struct survey_node *node, const xmlNode *vm)
{
	bool needs_xen = hypervisor_of_uri(hypervisor_resource_uri(vm)) == &hypervisor_xen;

	if (needs_xen == node->facts.is_xen)
		return NULL;
	if (!needs_xen)
		return "it is a Xen host, and the VM needs KVM";
	return node->facts.has_unbooted_xen ? "it has booted without Xen, which the VM needs"
					    : "it is not a Xen host, and the VM needs Xen";
}

static struct words list_xen_hosts(const struct survey *survey)
{
	struct words hosts = { 0 };

	for (int i = 0; i < survey->count; i++)
		if (is_set_up(&survey->node[i]) && survey->node[i].facts.is_xen)
			words_add(&hosts, survey->node[i].name);
	return hosts;
}

void join_describe_xen(const struct survey *survey)
{
	const struct words hosts = list_xen_hosts(survey);

	if (hosts.count)
		printf("Xen hosts: %s. Their service xendomains will neither save nor restore any VM.\n"
		       "AppArmor will let their libvirtd start QEMU.\n",
			words_join(&hosts, " "));
}

void join_plan_xen(struct join *join)
{
	const struct words hosts = list_xen_hosts(join->survey);

	if (!hosts.count)
		return;
	plan_add_step(&join->plan, words_join(&hosts, " "), "relevo_restrain_xendomains");
	plan_add_step(&join->plan, words_join(&hosts, " "), "relevo_xen_allow_qemu");
}
