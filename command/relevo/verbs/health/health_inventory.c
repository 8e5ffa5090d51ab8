// SPDX-License-Identifier: GPL-2.0-or-later
/* health_inventory: asks this host what other subcommands ask a host before a VM moves there. */
#include "verbs/health/health_inventory.h"

#include <net/if.h>
#include <sys/stat.h>

#include "balancing/served.h"
#include "base/file.h"
#include "base/json.h"
#include "cib/node_verdict.h"
#include "cli/common.h"
#include "cluster/constraints.h"
#include "cluster/host_health/health_constraints.h"
#include "cluster/replica_state.h"
#include "cluster/session.h"
#include "guest/definition_path.h"
#include "guest/guest_parts.h"
#include "guest/guest_status.h"
#include "guest/hypervisor.h"
#include "guest/vm_needs.h"
#include "health/host_network.h"
#include "remote/host_facts.h"
#include "remote/reply.h"
#include "remote/ssh.h"
#include "remote/volume.h"
#include "storage/storage_access.h"

#define PERIOD_MS       29000
#define FAULT_PERIOD_MS 9000 /* to confirm a fault, and to see its end */
#define REST_FACTOR     5    /* the job rests this many times as long as it has run */
#define NEEDS_MS        60000
#define QUERY_MS        15000
#define LACKS_MAX       20 /* with their own text; the attribute must fit into an argument */

#define STATUS_BYTES_MAX (4 << 20)

/* Pacemaker rewrites this file after each change of the configuration. */
#define SAVED_CIB "/var/lib/pacemaker/cib/cib.xml"

struct survey {
	const struct inventory *last;
	const char *self;
	bool has_hung_storage;

	const xmlNode *cib;
	/* The reply of relevo_list_devices; NULL if it was not asked, or has failed. */
	const char *devices;
	struct host_faults *faults;
	json_t *dependencies;
};

struct inventory inventory_load(void)
{
	struct inventory inventory = { .job = job_load(INVENTORY_JOB) };
	const json_t *list = json_object_get(inventory.job.data, "dependencies");

	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *one = json_array_get(list, i);
		long long kind = json_whole_number(one, "kind");

		if (kind < DEPENDENCY_KINDS)
			arena_append(inventory.each, inventory.count,
				(struct dependency){ (enum dependency_kind)kind,
					json_member(one, "name"), json_member(one, "resource") });
	}
	inventory.has_constraints =
		json_is_true(json_object_get(inventory.job.data, "constraints"));
	return inventory;
}

static void add_dependency(const struct survey *survey, enum dependency_kind kind, const char *name,
	const xmlNode *resource)
{
	json_auto_t *one = json_pack("{sisoso}", "kind", (int)kind, "name", json_text(name),
		"resource", json_text(xml_get(resource, "id")));

	/* Those of one resource follow each other. */
	for (size_t i = json_array_size(survey->dependencies); i-- > 0;) {
		const json_t *other = json_array_get(survey->dependencies, i);

		if (json_equal(one, other))
			return;
		if (!xml_is(resource, "id", json_member(other, "resource")))
			break;
	}
	json_array_append(survey->dependencies, one);
}

/* For what cannot be found out now, precisely because it has failed. */
static void keep_dependencies(
	const struct survey *survey, const xmlNode *resource, enum dependency_kind kind)
{
	for (int i = 0; i < survey->last->count; i++) {
		const struct dependency *one = &survey->last->each[i];

		if (one->kind == kind && xml_is(resource, "id", one->resource))
			add_dependency(survey, kind, one->name, resource);
	}
}

static void add_lack(const struct survey *survey, const xmlNode *resource, const char *text)
{
	if (survey->faults->count >= LACKS_MAX)
		text = "it lacks more, which relevo doctor lists";
	words_add_once(&host_faults_add(survey->faults, FAULT_LACK, text, text)->resources,
		xml_get(resource, "id"));
}

/* The values in the lines "KEY VALUE" of a part of the reply. */
static struct words look_up(const struct survey *survey, const char *part, const char *key)
{
	const struct words lines =
		survey->devices ? reply_lines(survey->devices, part) : (struct words){ 0 };
	const char *start = arena_printf("%s ", key);
	struct words values = { 0 };

	for (int i = 0; i < lines.count; i++)
		if (strncmp(lines.word[i], start, strlen(start)) == 0)
			words_add(&values, lines.word[i] + strlen(start));
	return values;
}

/* Adds those values that are paths. False if there is none. */
static bool add_devices(const struct survey *survey, const char *part, const char *key,
	enum dependency_kind kind, const xmlNode *vm)
{
	const struct words values = look_up(survey, part, key);
	bool has_device = false;

	for (int i = 0; i < values.count; i++)
		if (*values.word[i] == '/') {
			add_dependency(survey, kind, values.word[i], vm);
			has_device = true;
		}
	return has_device;
}

/*
 * The physical volumes stand for a shared volume, because it is inactive on all hosts but one, and
 * because a reader would keep the VM's stop from deactivating it. False if they are unknown.
 */
static bool list_device(const struct survey *survey, const xmlNode *vm, const char *path)
{
	struct volume_id volume;

	if (volume_parse(path, &volume)) {
		if (add_devices(survey, "volumes", arena_printf("%s/%s", volume.group, volume.name),
			    DEPENDS_ON_DEVICE, vm))
			return true;
		/* The name of a multipath device or an array can look like that of a volume. */
		if (*guest_resource_group(vm) || !look_up(survey, "volumes", "listed").count ||
			access(path, F_OK) < 0)
			return false;
	}
	add_dependency(survey, DEPENDS_ON_DEVICE, path, vm);
	return true;
}

/* Storage that follows the VM is absent on the other hosts, so no read could compare them. */
static bool has_storage_everywhere(const xmlNode *vm)
{
	if (vm_needs_mirrors(vm).count)
		return false;
	cib_each_primitive (other, xmlDocGetRootElement(vm->doc))
		if (!cib_clone(other) && cib_kind(other) == KIND_OTHER &&
			!cib_is_agent(other, link_agents) && constraints_need(vm, other))
			return false;
	return true;
}

static const char *name_pool_volume(const struct vm_reference *disk)
{
	return arena_printf("%s/%s", disk->pool, disk->volume);
}

static void list_shared_disks(const struct survey *survey, const struct storage_access *question)
{
	const xmlNode *vm = question->vm;
	bool applies = storage_access_applies(vm), is_complete = true;

	if (!applies && !has_storage_everywhere(vm))
		return;
	vm_each_disk (disk, question->definition->domain) {
		const char *path = disk.path;

		if (!disk.is_written)
			continue;
		if (*disk.pool) {
			const struct words paths = look_up(survey, "pool", name_pool_volume(&disk));

			path = paths.count ? paths.word[0] : "";
			is_complete &= paths.count > 0;
		}
		if (*path != '/' || strncmp(path, "/dev/drbd", 9) == 0)
			continue;
		if (strncmp(path, "/dev/", 5) != 0)
			add_dependency(survey, DEPENDS_ON_FILE, path, vm);
		else if (applies || !vm_needs_other_resources(vm)) /* else it goes with a standby */
			is_complete &= list_device(survey, vm, path);
	}
	if (!is_complete) {
		keep_dependencies(survey, vm, DEPENDS_ON_FILE);
		keep_dependencies(survey, vm, DEPENDS_ON_DEVICE);
	}
}

static void list_interfaces(const struct survey *survey, const struct storage_access *question)
{
	vm_each_device (nic, question->definition->domain, "interface") {
		const struct words found = look_up(survey, "network", nic.network);
		const char *name = *nic.bridge ? nic.bridge : nic.link;

		if (*nic.network && !found.count)
			keep_dependencies(survey, question->vm, DEPENDS_ON_INTERFACE);
		else if (*nic.network)
			name = found.word[0];
		if (strcmp(name, "/routed") == 0 || (*name && host_network_is_routed(name)))
			add_dependency(survey, DEPENDS_ON_INTERFACE, "", question->vm);
		else if (*name && *name != '/')
			add_dependency(survey, DEPENDS_ON_INTERFACE, name, question->vm);
	}
}

static void list_replicas(const struct survey *survey, const xmlNode *vm)
{
	const struct words mirrors = vm_needs_mirrors(vm);

	if (!survey->devices)
		keep_dependencies(survey, vm, DEPENDS_ON_REPLICA);
	for (int i = 0; i < mirrors.count; i++) {
		const char *name = mirrors.word[i];

		/* A disk that DRBD has detached holds up no VM, even if it hangs. */
		if (!failed_disk_is_published(survey->cib, survey->self, name))
			add_devices(survey, "replica", name, DEPENDS_ON_REPLICA, vm);
		else
			words_add(&host_faults_add(survey->faults, FAULT_REPLICA_FAILED, name,
					  arena_printf(
						  "the disk of its replica of %s has failed", name))
					   ->resources,
				xml_get(vm, "id"));
	}
}

/* A bridge that is created again, as by ifdown and ifup, has lost the ports of running VMs. */
static void find_loose_ports(const struct survey *survey, const char *name)
{
	size_t size;
	const char *text = arena_own(file_text(
		arena_printf(DOMAIN_STATUS_DIR "/%s.xml", name), STATUS_BYTES_MAX, &size));
	const struct vm_definition *live = text ? vm_definition_read(text, size, name) : NULL;

	vm_each_device (nic, live ? live->domain : NULL, "interface") {
		const char *port = xml_get(xml_child(nic.element, "target"), "dev");
		const xmlNode *actual = xml_child(nic.element, "actual"); /* of a libvirt network */
		const char *bridge = actual ? vm_reference_of(actual).bridge : nic.bridge;

		if (*bridge && *port && if_nametoindex(port) &&
			access(arena_printf("/sys/class/net/%s/master", port), F_OK) < 0)
			host_faults_add(survey->faults, FAULT_LACK, port,
				arena_printf(
					"the port %s of %s is not on its bridge %s (attach it, or move the VM)",
					port, name, bridge));
	}
}

static void list_vm(const struct survey *survey, const struct storage_access *question)
{
	list_replicas(survey, question->vm);
	if (!question->definition) {
		keep_dependencies(survey, question->vm, DEPENDS_ON_INTERFACE);
		keep_dependencies(survey, question->vm, DEPENDS_ON_FILE);
		keep_dependencies(survey, question->vm, DEPENDS_ON_DEVICE);
		return;
	}
	list_interfaces(survey, question);
	find_loose_ports(survey, question->definition->name);
	list_shared_disks(survey, question);
}

static void judge_vm(const struct survey *survey, const struct storage_access *question)
{
	const xmlNode *vm = question->vm;
	const char *path = hypervisor_resource_file(vm);

	if (question->state == DEFINITION_MISSING && !definition_path_has_rules(vm) &&
		!definition_path_may_be_mounted(survey->cib, path) && !vm_needs_file_provider(vm))
		add_lack(survey, vm,
			arena_printf("there is no '%s' (copy it from another host)", path));
	if (question->problem)
		add_lack(survey, vm, question->problem);
	host_faults_each (fault, &survey->last->job.faults)
		if (survey->has_hung_storage && fault->code == FAULT_LACK &&
			words_contain(&fault->resources, xml_get(vm, "id")) && !question->lack)
			add_lack(survey, vm, fault->text);
	if (question->lack)
		add_lack(survey, vm, question->lack);
}

static bool may_run_here(const struct survey *survey, const xmlNode *primitive)
{
	return !served_is_stopped(primitive) &&
	       node_verdict_lasting(primitive, survey->self) >= NODE_MAY_BE_BANNED;
}

static void list_questions(
	const struct survey *survey, const struct storage_access *question, struct words *ret)
{
	const struct words mirrors = vm_needs_mirrors(question->vm);
	const char *uri = hypervisor_resource_uri(question->vm);
	struct volume_id volume;

	for (int i = 0; i < mirrors.count; i++)
		words_add_once(ret, arena_printf("replica - %s", mirrors.word[i]));
	for (const struct vm_reference *one =
			question->definition ? question->definition->references : NULL;
		one; one = one->next) {
		if (one->role == VM_INTERFACE && *one->network)
			words_add_once(ret, arena_printf("network %s %s", uri, one->network));
		if (one->role != VM_DISK || !one->is_written || survey->has_hung_storage)
			continue;
		if (*one->pool)
			words_add_once(ret, arena_printf("pool %s %s", uri, name_pool_volume(one)));
		if (*one->pool || volume_parse(one->path, &volume))
			words_add_once(ret, "volumes - -");
	}
}

static void ask_devices(struct survey *survey, const struct storage_access questions[], int count)
{
	struct words lines = { 0 };

	for (int i = 0; i < count; i++)
		list_questions(survey, &questions[i], &lines);
	survey->devices = "";
	if (lines.count)
		survey->devices = arena_own(host_run(survey->self, survey->self,
			shell_command("relevo_list_devices %p", &lines), NEEDS_MS / 2, NULL));
}

static void survey_vms(struct survey *survey)
{
	const struct deadline deadline = deadline_in(NEEDS_MS);
	struct storage_access *questions = NULL;
	int count = 0;

	cib_each_of_agent (vm, survey->cib, guest_agents)
		if (may_run_here(survey, vm))
			arena_append(questions, count,
				(struct storage_access){ .vm = vm,
					.host = survey->self,
					.skips_storage = survey->has_hung_storage });
	storage_access_ask(survey->self, questions, count, &deadline);
	ask_devices(survey, questions, count);
	for (int i = 0; i < count; i++) {
		list_vm(survey, &questions[i]);
		judge_vm(survey, &questions[i]);
	}
}

static void survey_addresses(const struct survey *survey)
{
	cib_each_of_agent (address, survey->cib, address_agents) {
		const char *nic = cib_parameter(address, "nic");
		const char *ip = cib_parameter(address, "ip");
		bool is_single = strcmp(cib_parameter(address, "cidr_netmask"), "32") == 0;

		if (!may_run_here(survey, address))
			continue;
		if (!*nic)
			nic = host_network_find_interface(
				is_single && !strpbrk(ip, "/:") ? arena_printf("%s/32", ip) : ip);
		if (nic) /* without the label of an alias */
			add_dependency(survey, DEPENDS_ON_INTERFACE,
				arena_printf("%.*s", (int)strcspn(nic, ":"), nic), address);
		else /* the route goes with a link that is down */
			keep_dependencies(survey, address, DEPENDS_ON_INTERFACE);
	}
}

static void survey_balancers(const struct survey *survey)
{
	served_each (service, survey->cib) {
		const struct host_call *call;

		if (!service.balancer || !may_run_here(survey, service.balancer))
			continue;
		call = host_ask_each(survey->self, words_split(survey->self),
			shell_command("relevo_check_balancer_file %s", service.file), QUERY_MS);
		for (int i = 0; call->status == 1 && served_member(&service, i); i++)
			add_lack(survey, served_member(&service, i),
				arena_printf("its file '%s' is unusable: %.*s", service.file,
					(int)strcspn(call->text, "\n"), call->text));
	}
}

static bool take_inventory(const void *input, struct host_faults *faults, json_t *data)
{
	struct survey survey = *(const struct survey *)input;
	const xmlDoc *cib = session_cib();

	if (!cib)
		return false;
	survey.cib = xmlDocGetRootElement(cib);
	survey.faults = faults;
	survey.dependencies = json_array();
	json_object_set_new(data, "dependencies", survey.dependencies);
	survey_vms(&survey);
	survey_addresses(&survey);
	survey_balancers(&survey);
	json_object_set_new(data, "constraints",
		json_boolean(health_constraint_next(survey.cib, survey.self, NULL)));
	return true;
}

static bool has_new_configuration(const struct job_result *last)
{
	struct stat file;

	return stat(SAVED_CIB, &file) == 0 &&
	       llabs(time(NULL) - file.st_mtime) * 1000 <= deadline_now() - last->begun + 1000;
}

void inventory_refresh(const struct inventory *last, const char *self, bool has_hung_storage)
{
	const struct survey survey = { last, self, has_hung_storage, .cib = NULL };
	const struct job_result *job = &last->job;
	long long now = deadline_now(), period = job->faults.count ? FAULT_PERIOD_MS : PERIOD_MS;
	long long rest = REST_FACTOR * (job->ended - job->begun);

	if (job->is_valid && now - job->ended < (rest < PERIOD_MS ? rest : PERIOD_MS))
		return;
	if (!job->is_valid || now - job->begun >= period || has_new_configuration(job))
		job_start(INVENTORY_JOB, take_inventory, &survey, 0);
}
