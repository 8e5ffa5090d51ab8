// SPDX-License-Identifier: GPL-2.0-or-later
/* backup_cluster: the VMs are copied one after another, and a failure does not stop the others. */
#include "verbs/backup/backup_cluster.h"

#include <ctype.h>
#include <malloc.h>

#include "cli/common.h"
#include "cli/prompt.h"
#include "cli/subcommand.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "cluster/session.h"
#include "guest/hypervisor.h"
#include "remote/plan.h"
#include "remote/plan_cluster.h"
#include "remote/plan_run.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "verbs/backup/backup_resource.h"
#include "verbs/backup/backup_snapshots.h"

/* What the backup of a VM needs from the CIB. */
struct listed_guest {
	const char *id, *name, *config, *uri;
	const char *host;           /* "": it does not run */
	bool is_stopped_on_purpose; /* or removed from the cluster */
	struct listed_guest *next;
};

struct backup_run {
	struct listed_guest *guests;
	const char *directory;
	const struct words *options;
	const char *self;
	const char *nodes; /* "a b c" */
	bool interrupted;
};

static void describe_guest(const struct cluster_state *cluster, struct listed_guest *guest)
{
	const xmlNode *primitive = cib_find_primitive(cluster->cib, guest->id);

	guest->host =
		primitive ? arena_printf("%s", cluster_primitive_host(cluster, guest->id)) : "";
	guest->is_stopped_on_purpose =
		!primitive || cluster_primitive_stays_stopped(cluster, guest->id);
	if (!primitive)
		return;
	guest->name = arena_printf("%s", cib_parameter(primitive, "name"));
	guest->config = arena_printf("%s", hypervisor_resource_file(primitive));
	guest->uri = arena_printf("%s", hypervisor_resource_uri(primitive));
}

/* Each VM needs child processes, and the time of a fork grows with the memory in use. */
static void release_query(struct cluster_query *query)
{
	cluster_query_free(query);
	malloc_trim(0);
}

/*
 * Updates this VM and all later ones, so that a drained host costs one query. If the cluster does
 * not answer, the last known hosts are tried.
 */
static void locate_guests(struct backup_run *run, struct listed_guest *guest)
{
	struct cluster_query query;

	if (plan_query_cluster(&query) == EXIT_OK) {
		run->nodes = plan_host_list(&query.cluster, cluster_members(&query.cluster));
		for (; guest; guest = guest->next)
			describe_guest(&query.cluster, guest);
	}
	release_query(&query);
}

/* libvirt's name for the VM; or NULL and the reason, if its host does not answer. */
static const char *read_domain_name(
	const struct backup_run *run, const struct listed_guest *guest, char why[REASON_MAX])
{
	auto_free char *definition = host_run(run->self, guest->host,
		shell_command("relevo_definition %s", guest->config), cli_options.timeout, why);

	return definition ? backup_domain_name(definition, guest->name, guest->id) : NULL;
}

static bool is_active(
	const struct backup_run *run, const struct listed_guest *guest, const char *domain)
{
	auto_free char *id = host_run(run->self, guest->host,
		shell_command("virsh --connect %s domid --domain %s", guest->uri, domain),
		cli_options.timeout, NULL);

	return id && isdigit((unsigned char)*id);
}

/*
 * The VM may have moved while earlier ones were copied. Its host's libvirt is asked first, because
 * a query of the cluster takes time in proportion to the number of VMs.
 */
static const char *find_domain(
	struct backup_run *run, struct listed_guest *guest, char why[REASON_MAX])
{
	const char *domain = read_domain_name(run, guest, why);

	if (plan_options.print || (domain && is_active(run, guest, domain)))
		return domain;
	locate_guests(run, guest);
	return *guest->host ? read_domain_name(run, guest, why) : NULL;
}

static enum exit_code back_up_guest(struct backup_run *run, struct listed_guest *guest)
{
	char why[REASON_MAX] = "";
	const char *domain = *guest->host ? find_domain(run, guest, why) : NULL;
	struct plan plan = {
		.subject = guest->id, .self = run->self, .hosts = run->nodes, .best_effort = true
	};
	struct plan_step *step;
	enum exit_code code;

	if (!*guest->host && guest->is_stopped_on_purpose) {
		cli_report(guest->id, "is stopped, and is not backed up");
		return EXIT_OK;
	}
	if (!*guest->host)
		return cli_error(0, "relevo status shows why",
			"cannot back up '%s', because it does not run", guest->id);
	if (!domain)
		return cli_error(0, NULL, "cannot back up '%s': %s", guest->id, why);
	step = plan_add_step(
		&plan, guest->host, "export " BACKUP_RESOURCE_VARIABLE "=%s", guest->id);
	shell_add(&step->run, "relevo_back_up %s %s %p", domain,
		run->directory ? run->directory : "", run->options);
	step->title = "backing up";
	step->shows_output = true;
	code = plan_run(&plan);
	run->interrupted = plan.interrupted;
	return code;
}

static enum exit_code confirm_backups(const struct backup_run *run)
{
	if (!run->directory)
		puts("These VMs are backed up one after another, into the restic repository:");
	else
		printf("These VMs are backed up one after another, into %s on their hosts:\n",
			run->directory);
	for (const struct listed_guest *guest = run->guests; guest; guest = guest->next)
		if (*guest->host)
			cli_print_line(stdout, "  %s on %s", guest->id, guest->host);
	return cli_confirm(plan_options.yes, NULL, stdout);
}

/* A host that has failed during a backup keeps its snapshots, and may run no VM afterwards. */
static void remove_old_snapshots(const struct backup_run *run)
{
	const struct words *nodes = words_split(run->nodes);
	const struct listed_guest *guest = run->guests;

	while (guest && hypervisor_of_uri(guest->uri) != &hypervisor_xen)
		guest = guest->next;
	for (int i = 0; guest && i < nodes->count; i++)
		backup_snapshots_remove_old(run->self, nodes->word[i]);
}

static enum exit_code back_up_guests(struct backup_run *run)
{
	int failures = 0;

	if (!run->guests)
		return cli_error(0, NULL, "the cluster has no VMs");
	if (!plan_options.print && confirm_backups(run) != EXIT_OK)
		return EXIT_REFUSED;
	if (!plan_options.print)
		remove_old_snapshots(run);
	for (struct listed_guest *guest = run->guests; guest; guest = guest->next)
		if (!run->interrupted && back_up_guest(run, guest) != EXIT_OK)
			failures++;
	if (run->interrupted)
		cli_error(0, "run the command again", "interrupted: not all VMs were backed up");
	else if (failures)
		cli_error(0, NULL, "%d of the VMs could not be backed up", failures);
	return failures ? EXIT_PROBLEM : EXIT_OK;
}

static struct listed_guest *list_guests(const struct cluster_state *cluster)
{
	struct listed_guest *first = NULL, **end = &first;

	cib_each_of_agent (primitive, cluster->cib, guest_agents) {
		*end = arena_alloc(sizeof(**end));
		(*end)->id = arena_printf("%s", xml_get(primitive, "id"));
		describe_guest(cluster, *end);
		end = &(*end)->next;
	}
	return first;
}

enum exit_code backup_all(const char *directory, const struct words *options)
{
	struct backup_run run = { .directory = directory, .options = options };
	struct cluster_query query;
	enum exit_code code;

	if (directory && *directory != '/')
		return cli_error(0, "each host writes to its own directory of that name",
			"--all needs an absolute path, not '%s'", directory);
	code = plan_query_cluster(&query);
	run.self = session_self();
	if (code == EXIT_OK) {
		run.nodes = plan_host_list(&query.cluster, cluster_members(&query.cluster));
		run.guests = list_guests(&query.cluster);
	}
	release_query(&query);
	return code == EXIT_OK ? back_up_guests(&run) : code;
}
