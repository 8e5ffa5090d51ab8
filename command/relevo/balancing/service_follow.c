// SPDX-License-Identifier: GPL-2.0-or-later
/* service_follow: a VM that is only planned is added to this process's copy of the CIB. */
#include "balancing/service_follow.h"

#include "balancing/service_conflicts.h"
#include "balancing/service_context.h"
#include "balancing/service_hosts.h"
#include "balancing/service_plan.h"
#include "cli/common.h"
#include "cli/subcommand.h"
#include "cli/xml_edit.h"
#include "cluster/cib_draft.h"
#include "cluster/session.h"
#include "cluster/vm_lookup.h"
#include "guest/cib_entries.h"
#include "remote/cib_steps.h"
#include "remote/operation.h"
#include "remote/plan.h"
#include "remote/plan_effects.h"
#include "remote/plan_run.h"

#define LOCK_WAIT_MS 900000 /* relevo remove holds the lock while a VM stops */
#define READ_MS      60000

/* The command's own work is done by now, and should not count as failed because a host is busy. */
static long patient_timeout(void)
{
	return cli_options.timeout > READ_MS ? cli_options.timeout : READ_MS;
}

static bool selects(const struct served *service, const char *vm)
{
	return !service_is_being_removed(service) &&
	       (!vm || backends_select(served_setting(service, "to"), vm));
}

/* The names of the services that select the VM, or of all for NULL. */
static struct words list_services(const xmlNode *cib, const char *vm)
{
	struct words names = { 0 };

	served_each (service, cib)
		if (selects(&service, vm))
			words_add(&names, arena_printf("%s", service.name));
	return names;
}

static enum exit_code read_cluster(struct service_cluster *ret)
{
	session_within(patient_timeout());

	return service_cluster_read(ret);
}

static enum exit_code open_service(struct service *ret, const struct service_cluster *cluster,
	const char *name, bool keeps_hosts)
{
	enum exit_code code = service_open(ret, cluster, name);
	const char *why = code == EXIT_OK ? service_complete(&ret->settings) : NULL;

	ret->keeps_hosts = keeps_hosts;
	if (why)
		return cli_error(0, arena_printf("relevo change %s corrects that", name),
			"cannot serve '%s': %s", name, why);
	return code;
}

/* A host that is down stays in the allow list if the service has no use for the host that joins. */
static bool can_wait_for_host(const struct service *service)
{
	struct words holders = service_holders(service);
	struct service wanted = *service;

	if (!service_is_settled(&service->present) || !service->present.balancer ||
		strcmp(words_join(&holders, ","), served_setting(&service->present, "holders")) !=
			0 ||
		service_choose_hosts(&wanted) != EXIT_OK || !service_find_missing_host(&wanted))
		return false;
	cli_report(service->name,
		"warning: its files were not checked, because %s is not online (relevo serve %s checks them later)",
		service_find_missing_host(&wanted), service->name);
	return true;
}

static enum exit_code update(
	const struct service_cluster *cluster, const char *name, const char *vm)
{
	struct served present;
	struct service service;
	struct plan plan;
	enum exit_code code;

	if (!served_find(cluster->cib, name, &present) || !selects(&present, vm))
		return EXIT_OK;
	code = open_service(&service, cluster, name, vm);
	if (code != EXIT_OK || (!vm && can_wait_for_host(&service)))
		return code;
	plan = service_new_plan(&service);
	code = service_plan(&service, &plan);
	if (code != EXIT_OK)
		return code;
	service_report_notes(&service);
	plan_warn_of_effects(&plan);
	if (plan.steps || plan.operation->is_resumed)
		code = plan_run(&plan);
	if (code == EXIT_OK && !plan_options.print && vm)
		cli_report(name, "%s is a backend", vm);
	else if (code == EXIT_OK && !plan_options.print && plan.steps)
		cli_report(name, "its hosts are %s", words_join(&service.hosts, ", "));
	return code;
}

static enum exit_code report_outdated(const char *name, const char *vm)
{
	if (vm)
		cli_report(vm,
			"%s in the cluster, but is not yet a backend of %s: relevo serve %s adds it",
			plan_options.print ? "would be" : "is", name, name);
	else
		cli_report(name,
			"does not have the cluster's present hosts yet: run relevo serve %s", name);
	return EXIT_PROBLEM;
}

/* Each plan is made under the lock, from a CIB that has the changes of all earlier ones. */
static enum exit_code update_all(const struct service_cluster *first, const char *vm)
{
	const struct words names = list_services(first->cib, vm);
	const struct plan_lock lock = { .name = SERVICE_LOCK,
		.what = SERVICE_LOCK_WHAT,
		.hosts = service_lock_hosts(first, NULL) };
	auto_close int fd = -1;
	enum exit_code result = EXIT_OK;

	if (names.count)
		fd = plan_await_lock(
			&(struct plan){ .subject = names.word[0], .self = first->self }, &lock,
			LOCK_WAIT_MS);
	for (int i = 0; i < names.count; i++) {
		struct service_cluster cluster = { 0 };

		if (fd < 0 || read_cluster(&cluster) != EXIT_OK ||
			update(&cluster, names.word[i], vm) != EXIT_OK)
			result = report_outdated(names.word[i], vm);
	}
	return result;
}

/* Without a service there is nothing to read but the CIB. False if that is known. */
static bool may_have_services(const char *vm, struct words *ret_names)
{
	session_within(patient_timeout());
	xmlDoc *cib = session_cib();

	if (!cib)
		return !plan_options.print;
	*ret_names = list_services(xmlDocGetRootElement(cib), vm);
	return ret_names->count > 0;
}

enum exit_code services_follow_hosts(void)
{
	struct service_cluster cluster;
	struct words names = { 0 };

	if (!may_have_services(NULL, &names))
		return EXIT_OK;
	for (int i = 0; i < names.count && plan_options.print; i++)
		cli_print_line(stdout, "# afterwards: relevo serve %s", names.word[i]);
	if (plan_options.print)
		return EXIT_OK;
	return read_cluster(&cluster) == EXIT_OK ? update_all(&cluster, NULL) : EXIT_PROBLEM;
}

const char *services_format_address(const struct prefix *address)
{
	char text[PREFIX_TEXT_MAX];

	return address->family ? service_host_address(prefix_format(address, text)) : NULL;
}

static enum exit_code check_vm_address(const xmlNode *cib, const char *vm, const char *address)
{
	const char *user = address ? service_find_address_user(cib, address, vm) : NULL;
	struct served service;

	if (user && served_find(cib, user, &service))
		return cli_error(0, "choose another address", "the service '%s' has the address %s",
			user, address);
	if (user)
		cli_report(vm, "warning: '%s' has its address %s too", user, address);
	return EXIT_OK;
}

enum exit_code services_check_new_vm(
	const xmlDoc *cib, const char *vm, const struct prefix *address)
{
	struct served service;

	if (served_find(xmlDocGetRootElement(cib), vm, &service))
		return cli_error(
			0, "choose another name for the VM", "there is a service '%s'", vm);
	return check_vm_address(xmlDocGetRootElement(cib), vm, services_format_address(address));
}

bool services_lack_vm(const xmlDoc *cib, const char *vm)
{
	served_each (service, xmlDocGetRootElement(cib))
		if (selects(&service, vm) && (!service_is_settled(&service) ||
						     service_is_interrupted(cib, service.name) ||
						     !words_contain(words_split_list(served_setting(
									    &service, "backends")),
							     vm)))
			return true;
	return false;
}

static void set_address(const xmlNode *cib, const char *vm, const char *address)
{
	xmlNode *configuration = xml_child(cib, "configuration");
	const struct cib_entries entries = { .cib = cib,
		.resources = xml_child(configuration, "resources") };
	xmlNode *primitive = (xmlNode *)cib_find_primitive(cib, vm);

	if (!primitive)
		primitive = entries_add_primitive(entries.resources, vm, "domain");
	xml_each (set, primitive, "meta_attributes")
		for (xmlNode *pair = xml_child(set, "nvpair"), *next; pair; pair = next) {
			next = xml_next(pair, "nvpair");
			if (xml_is(pair, "name", SERVED_VM_ADDRESS))
				xml_remove(pair);
		}
	entries_set(&entries, primitive, "meta_attributes", SERVED_VM_ADDRESS, address);
}

enum exit_code services_follow_new_vm(const char *vm, const struct prefix *address)
{
	struct service_cluster cluster;
	struct words names = { 0 };

	if (!may_have_services(vm, &names))
		return EXIT_OK;
	if (read_cluster(&cluster) != EXIT_OK)
		return EXIT_PROBLEM;
	if (!plan_options.print)
		return update_all(&cluster, vm);
	if (!cib_find_primitive(cluster.cib, vm))
		set_address(cluster.cib, vm, services_format_address(address));
	for (int i = 0; i < names.count; i++)
		if (update(&cluster, names.word[i], vm) != EXIT_OK)
			return report_outdated(names.word[i], vm);
	return EXIT_OK;
}

static enum exit_code plan_services(
	struct plan *plan, const struct service_cluster *cluster, const char *vm, bool is_leaving)
{
	const struct words names = list_services(cluster->cib, vm);
	enum exit_code code = EXIT_OK;

	for (int i = 0; i < names.count && code == EXIT_OK; i++) {
		struct service service;

		code = open_service(&service, cluster, names.word[i], true);
		service.leaving = is_leaving ? vm : NULL;
		if (code == EXIT_OK)
			code = service_plan(&service, plan);
		if (code == EXIT_OK)
			service_report_notes(&service);
		if (plan->operation)
			operation_supersede(
				plan->operation, SERVICE_OPERATION, names.word[i], NULL);
	}
	if (names.count) {
		plan_add_lock(
			plan, SERVICE_LOCK, SERVICE_LOCK_WHAT, service_lock_hosts(cluster, NULL));
		service_require_same_cib(cluster->cib, plan, false);
	}
	return code;
}

enum exit_code services_plan_without_vm(struct plan *plan, const xmlDoc *cib, const char *vm)
{
	const struct words names = list_services(xmlDocGetRootElement(cib), vm);
	struct service_cluster cluster;
	enum exit_code code;

	if (!names.count)
		return EXIT_OK;
	code = read_cluster(&cluster);
	return code == EXIT_OK ? plan_services(plan, &cluster, vm, true) : code;
}

static enum exit_code change_address(
	const struct service_cluster *cluster, const char *vm, const char *address)
{
	struct plan plan = { .subject = vm,
		.self = cluster->self,
		.hosts = service_lock_hosts(cluster, NULL),
		.operation = operation_new(cluster->document, "vm", vm, "address") };
	struct cib_draft draft = draft_begin(cluster->cib);
	enum exit_code code;

	set_address(draft.cib, vm, address);
	set_address(cluster->cib, vm, address);
	plan_commit_draft(&plan, &draft, NULL);
	code = plan_services(&plan, cluster, vm, false);
	if (code != EXIT_OK)
		return code;
	if (!plan.steps)
		return plan.operation->is_resumed ? plan_conclude(&plan) : EXIT_OK;
	if (!plan_options.print)
		printf("Balancers reach %s %s%s. The VM's own network settings are not changed.\n",
			vm, address ? "at " : "by its name", address ? address : "");
	code = plan_execute(&plan);
	if (code == EXIT_OK && !plan_options.print)
		cli_report(vm, "changed");
	return code;
}

enum exit_code services_set_vm_address(const char *vm, const char *text)
{
	const char *address = service_host_address(text);
	struct service_cluster cluster;
	enum exit_code code;

	if (!address && strcmp(text, "-") != 0)
		return cli_error(
			0, "such as address=192.0.2.151", "'%s' is not the address of a VM", text);
	code = service_cluster_read(&cluster);
	if (code == EXIT_OK && !(vm = vm_require(cluster.cib, vm)))
		code = EXIT_REFUSED;
	if (code == EXIT_OK)
		code = check_vm_address(cluster.cib, vm, address);
	if (code == EXIT_OK)
		code = change_address(&cluster, vm, address);
	return code;
}
