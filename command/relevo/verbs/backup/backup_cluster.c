// SPDX-License-Identifier: GPL-2.0-or-later
/* backup_cluster: the VMs are copied one after another, and a failure does not stop the others. */
#include "verbs/backup/backup_cluster.h"

#include <errno.h>
#include <libxml/tree.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/log.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "cli/prompt.h"
#include "cli/subcommand.h"
#include "cli/words.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "cluster/cluster_tools.h"
#include "cluster/data_records.h"
#include "cluster/resource_status.h"
#include "libvirt/virt_xml.h"
#include "remote/plan.h"
#include "remote/plan_cluster.h"
#include "remote/plan_run.h"
#include "remote/shell.h"
#include "remote/ssh.h"

/* libvirt's name for a VM, which may differ from its resource's. `definition` may be NULL. */
static const char *find_domain_name(const xmlNode *primitive, const char *definition)
{
	const char *name = cib_parameter(primitive, "name"), *why;
	struct domain_xml domain;

	if (definition && domain_xml_parse(definition, strlen(definition), &domain, &why) == 0)
		return arena_printf("%s", domain.name);
	return *name ? name : xml_get(primitive, "id");
}

void backup_record(const char *domain, long long time)
{
	struct deadline deadline = deadline_in(cli_options.timeout);
	char why[REASON_MAX];
	xmlDoc *cib = NULL;
	int r = cluster_from_file() ? -ENOENT : cluster_read(CLUSTER_CIB, &deadline, &cib, why);

	if (r == -ENOENT || r == -ENOTCONN)
		return;
	if (r == 0)
		cib_each_of_agent (primitive, xmlDocGetRootElement(cib), guest_agents) {
			size_t size;
			auto_free char *definition = file_text(
				cib_parameter(primitive, "config"), DOMAIN_XML_MAX, &size);

			if (strcmp(find_domain_name(primitive, definition), domain) == 0)
				r = backup_record_write(primitive, time, why);
		}
	if (r < 0)
		cli_report(domain, "the backup is complete, but relevo status will not show it: %s",
			why);
	xmlFreeDoc(cib);
}

struct backup_run {
	const struct cluster_state *cluster;
	const char *directory;
	const struct words *options;
	char self[CLUSTER_NAME_MAX];
	const char *nodes; /* "a b c" */
	bool interrupted;
};

static const char *find_host(const struct backup_run *run, const xmlNode *primitive)
{
	return status_active_node(run->cluster->status, xml_get(primitive, "id"));
}

static bool is_stopped_on_purpose(const struct backup_run *run, const xmlNode *primitive)
{
	int number = cluster_service_of(run->cluster, xml_get(primitive, "id"));

	return status_stays_stopped(run->cluster->status, xml_get(primitive, "id")) ||
	       (number >= 0 && run->cluster->service[number].away);
}

static enum exit_code back_up_guest(struct backup_run *run, const xmlNode *primitive)
{
	const char *id = xml_get(primitive, "id"), *host = find_host(run, primitive);
	struct plan plan = { .subject = id,
		.self = run->self,
		.hosts = run->nodes,
		.locate = shell_command("crm_resource --quiet --locate --resource %s", id),
		.best_effort = true };
	auto_free char *definition = NULL;
	struct plan_step *step;
	char why[REASON_MAX];
	enum exit_code code;

	if (!*host && is_stopped_on_purpose(run, primitive)) {
		cli_report(id, "is stopped, and is not backed up");
		return EXIT_OK;
	}
	if (!*host)
		return cli_error(0, "relevo status shows why",
			"cannot back up '%s', because it does not run", id);
	definition = host_run(run->self, host,
		shell_command("relevo_definition %s", cib_parameter(primitive, "config")),
		cli_options.timeout, why);
	if (!definition)
		return cli_error(0, NULL, "cannot back up '%s': %s", id, why);
	step = plan_add_step(&plan, host, "relevo_back_up %s %s %p",
		find_domain_name(primitive, definition), run->directory, run->options);
	step->title = "backing up";
	step->follows_guest = step->shows_output = true;
	if (plan_options.print) {
		plan_print(&plan, stdout);
		return EXIT_OK;
	}
	code = plan_run(&plan);
	run->interrupted = plan.interrupted;
	return code;
}

static enum exit_code confirm_backups(const struct backup_run *run)
{
	printf("These VMs are backed up one after another, into %s on their hosts:\n",
		run->directory);
	cib_each_of_agent (primitive, run->cluster->cib, guest_agents)
		if (*find_host(run, primitive))
			cli_print_line(stdout, "  %s on %s", xml_get(primitive, "id"),
				find_host(run, primitive));
	return cli_confirm(plan_options.yes, NULL, stdout);
}

static enum exit_code back_up_guests(struct backup_run *run)
{
	const xmlNode *cib = run->cluster->cib;
	int failures = 0;

	if (!cib_next_of_agent(cib, guest_agents, NULL))
		return cli_error(0, NULL, "the cluster has no VMs");
	if (!plan_options.print && confirm_backups(run) != EXIT_OK)
		return EXIT_REFUSED;
	cib_each_of_agent (primitive, cib, guest_agents)
		if (!run->interrupted && back_up_guest(run, primitive) != EXIT_OK)
			failures++;
	if (run->interrupted)
		cli_error(0, "run the command again", "interrupted: not all VMs were backed up");
	else if (failures)
		cli_error(0, NULL, "%d of the VMs could not be backed up", failures);
	return failures ? EXIT_PROBLEM : EXIT_OK;
}

enum exit_code backup_all(
	const char *directory, const struct words *options, const struct deadline *deadline)
{
	struct cluster_query query;
	struct backup_run run = {
		.cluster = &query.cluster, .directory = directory, .options = options
	};
	enum exit_code code;

	if (*directory != '/')
		return cli_error(0, "each host writes to its own directory of that name",
			"--all needs an absolute path, not '%s'", directory);
	code = plan_query_cluster(&query, run.self, deadline);
	if (code == EXIT_OK) {
		run.nodes = plan_host_list(&query.cluster, cluster_members(&query.cluster));
		code = back_up_guests(&run);
	}
	cluster_query_free(&query);
	return code;
}
