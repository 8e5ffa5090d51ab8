// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * join_services: sets up what a host needs to run and live-migrate VMs: libvirt's certificates,
 * ringd and sbd. A replacement host gets all files from the surviving host.
 */
#include "verbs/join/join_services.h"

#include "cli/common.h"
#include "cluster/host_health/host_report.h"
#include "guest/protection/protection.h"
#include "remote/cib_edits.h"
#include "remote/plan.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/watchdog_plan.h"
#include "report/notifier_state.h"
#include "verbs/join/join_context.h"
#include "verbs/join/join_hosts.h"

#define PKI "/etc/pki/libvirt"

/* One certificate serves all VM hosts, under all of their names. */
static void plan_certificate(struct join *join)
{
	struct words names = { 0 };
	struct plan_step *step;

	for (int i = 0; i < join->count; i++) {
		const struct join_host *host = &join->host[i];

		if (!host->runs_guests)
			continue;
		words_add(&names, host->name);
		words_add(&names, host->uname);
		words_add(&names, host->canonical);
	}
	step = plan_add_step(&join->plan, join->self, "relevo_issue_certificate %p", &names);
	step->title = "issuing libvirt's certificates for live migration";
	step->done = shell_command("relevo_certificate_covers %p", &names);
}

static void plan_file_copies(struct join *join)
{
	struct plan *plan = &join->plan;

	for (int i = 0; i < join->count; i++) {
		const char *name = join->host[i].name;
		struct plan_step *step;

		if (!join->host[i].runs_guests || &join->host[i] == join->local)
			continue;
		plan_add_step(plan, name, "mkdir -p /etc/pki");
		plan_add_step(plan, join->self, "scp -rpq /etc/pki/CA " PKI " %s:/etc/pki/", name);
		if (!join->lacks_files || &join->host[i] != join->joining)
			continue;
		step = plan_add_step(
			plan, join->self, "relevo_keep_differing_definitions %s", name);
		step->shows_output = true;
		step = plan_add_step(plan, join->self,
			"relevo_copy_existing %s /etc /etc/drbd.d /etc/drbd.conf /etc/pacemaker",
			name);
		shell_add(&step->run, "relevo_copy_guest_files %s %p", name, &join->foreign_files);
		step->title = arena_printf("copying the DRBD and VM definitions to %s", name);
	}
}

/* A host that joins a cluster with sbd gets this host's sbd configuration. */
static void plan_sbd_copy(struct join *join)
{
	for (int i = 0; i < join->count; i++) {
		const char *name = join->host[i].name;

		if (!join_needs_sbd(join, &join->host[i]))
			continue;
		plan_add_step(&join->plan, join->self,
			"relevo_copy_existing %s /etc/default /etc/default/sbd", name);
		plan_add_step(&join->plan, join->self,
			"relevo_copy_existing %s /etc/sysconfig /etc/sysconfig/sbd", name);
		watchdog_plan_names(&join->plan, name);
		plan_add_step(&join->plan, name, WATCHDOG_HOST " enable")->shows_output = true;
	}
}

/* Comes before the cluster starts, because sbd starts and stops with Corosync. */
static void plan_sbd(struct join *join)
{
	struct plan *plan = &join->plan;
	const char *disks = join_options.disk, *sites = join_names(join, JOIN_WORKERS);
	struct plan_step *step = plan_add_step(plan, join->self, "fence_pill -d %s create", disks);

	step->done = shell_command("fence_pill -d %s dump", disks);
	step = plan_add_step(
		plan, join_names(join, JOIN_NAMED), "relevo_check_sbd_disks %s", disks);
	step->title = "checking that both sites see the same disks";
	watchdog_plan_names(plan, sites);
	step = plan_add_step(plan, sites, "relevo_configure_sbd_disks %s", disks);
	shell_add(&step->run, WATCHDOG_HOST " enable");
	step->done = shell_command("relevo_sbd_has_disks");
}

/* Each host may have to fence any other one. */
static void plan_passwords(struct join *join)
{
	for (int i = 0; i < join->count; i++) {
		const char *name = join->host[i].name;

		if (!join->host[i].is_node || &join->host[i] == join->local)
			continue;
		plan_add_step(&join->plan, name, "mkdir -p /etc/relevo");
		plan_add_step(&join->plan, join->self, "relevo_copy_bmc_passwords %s", name);
	}
}

/* Then LVM must read DRBD devices, also on the host that is secondary now. */
static bool has_own_volumes_on_drbd(const struct join *join)
{
	for (int i = 0; i < join->count; i++)
		if (*reply_text(join->host[i].reply, "stacked"))
			return true;
	return cib_next_of_agent(join->cib, storage_agents, NULL);
}

static void plan_vm_hosts(struct join *join)
{
	struct plan *plan = &join->plan;
	const char *sites = join_names(join, JOIN_SITES);
	struct words uris = { 0 };
	bool adds_site = false;
	struct plan_step *step;

	if (!has_own_volumes_on_drbd(join))
		plan_add_step(plan, sites, "relevo_hide_drbd_from_lvm")->done =
			shell_command("relevo_lvm_ignores_drbd");
	plan_certificate(join);
	plan_file_copies(join);
	step = plan_add_step(plan, sites, "systemctl enable --quiet libvirtd-tls.socket");
	shell_add(&step->run, "systemctl stop libvirtd.socket libvirtd");
	shell_add(&step->run, "systemctl start libvirtd-tls.socket libvirtd");
	step->done = shell_command("systemctl is-active --quiet libvirtd-tls.socket");
	plan_add_step(plan, sites, "relevo_load_new_certificate");
	for (const struct join_host *host = join->host; host < join->host + join->count; host++) {
		if (!host->runs_guests)
			continue;
		words_add(&uris, join_tls_uri(host));
		if (host->is_named && host->is_new) {
			plan_add_step(plan, host->name, "relevo_reload_certificate %s",
				join_tls_uri(host));
			adds_site = true;
		}
	}
	plan_add_step(plan, sites, "relevo_check_libvirt %p", &uris);
	for (const struct join_host *host = join->host; host < join->host + join->count; host++)
		if (host->runs_guests && host->is_named && host->is_new)
			plan_add_step(plan, host->name, "relevo_separate_host_uuid %s %p",
				join_tls_uri(host), &uris);
	plan_add_step(plan, sites, "relevo_start_ringd");
	if (adds_site)
		plan_add_step(plan, sites, "relevo_enable_verify_timer");
}

void join_plan_services(struct join *join)
{
	if (join_options.disk)
		plan_sbd(join);
	else if (!join->watchdog.is_chosen)
		plan_sbd_copy(join);
	plan_passwords(join);
	if (*join_names(join, JOIN_SITES))
		plan_vm_hosts(join);
}

void join_plan_health(struct join *join)
{
	struct words hosts = { 0 };

	if (join->is_new_cluster)
		plan_add_commands(&join->plan, join->self,
			edit_option_if_unset("crm_config", HOST_HEALTH_PROPERTY, "true"));
	else if (!protection_is_on(join->cib))
		return;
	for (const struct join_host *host = join->host; host < join->host + join->count; host++)
		if ((host->is_named || host->is_new) && (host->runs_guests || host->is_director))
			words_add(&hosts, host->name);
	if (hosts.count)
		plan_add_step(&join->plan, words_join(&hosts, " "), "relevo_enable_health_timer");
}

void join_plan_notifications(struct join *join)
{
	if (join->is_new_cluster || access(NOTIFY_CONFIG, F_OK) < 0)
		return;
	for (struct join_host *host = join->local + 1; host < join->host + join->count; host++) {
		struct plan_step *step;

		if (!host->is_node ||
			!(host->is_new || host->is_named || host == join->quorum_host))
			continue;
		step = plan_add_step(&join->plan, join->self,
			"relevo_copy_existing %s /etc/relevo " NOTIFY_CONFIG, host->name);
		if (!host->is_new) /* a member's settings may be the newer ones */
			step->done = shell_command(
				"relevo_has_current_notifications %s " NOTIFY_CONFIG, host->name);
		step = plan_add_step(&join->plan, host->name,
			"relevo_start_notifications " NOTIFY_CONFIG " " NOTIFY_TIMER);
		step->title = arena_printf("setting up the notifications on %s", host->name);
		step->done = shell_command("systemctl is-enabled --quiet " NOTIFY_TIMER);
		step->shows_output = true;
	}
}
