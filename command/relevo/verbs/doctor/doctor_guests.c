// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * doctor_guests: checks the VM definitions on this node against the DRBD resources and each other.
 */
#include "verbs/doctor/doctor_guests.h"

#include "base/key_table.h"
#include "cli/common.h"
#include "cli/quote.h"
#include "cluster/allow_list.h"
#include "cluster/local_firmware.h"
#include "cluster/replica_state.h"
#include "drbd/drbd.h"
#include "guest/drbd/drbd_config.h"
#include "guest/guest_parts.h"
#include "guest/hypervisor.h"
#include "guest/storage_conflicts.h"
#include "guest/vm_definition.h"
#include "remote/disk_places.h"
#include "verbs/doctor/doctor_facts.h"
#include "verbs/doctor/doctor_files.h"
#include "verbs/doctor/doctor_findings.h"
#include "verbs/doctor/doctor_mirrors.h"

/* Reports a disk that is on no DRBD resource, or on one that the VM's parameter lacks. */
void check_guest_disks(
	struct doctor *doctor, const struct doctor_guest *guest, const struct vm_reference *disk)
{
	struct words mirrors = replica_list_mirrors(guest->primitive);
	const char *name = mirror_of_disk(doctor, disk);

	if (!doctor->facts->drbd || !cib_next_of_agent(doctor->cib, mirror_agents, NULL))
		return;
	if (!name) {
		if (disk_place_of(&doctor->facts->storage->places, disk->path)->is_shared ||
			*guest_resource_group(guest->primitive) ||
			allow_list_local_host(guest->primitive) ||
			drbd_config_backing(doctor->facts->drbd, doctor->facts->node, disk->path))
			return;
		doctor_find(doctor, "no DRBD resource covers disk '%s' of guest '%s'", disk->path,
			guest->resource);
		doctor_advise(doctor,
			"put it on DRBD; if all nodes see the same disk there, leave this check "
			"out with --skip");
		return;
	}
	if (!mirrors.count || words_contain(&mirrors, name))
		return;
	doctor_find(doctor,
		"guest '%s' has a disk on DRBD resource '%s', which its parameter mirrors lacks",
		guest->resource, name);
	words_add(&mirrors, name);
	doctor_set_parameter(doctor, guest->resource, "mirrors", words_join(&mirrors, " "));
}

/* Reports a disk that is the backing device of a DRBD resource. */
void check_disk_below(
	struct doctor *doctor, const struct doctor_guest *guest, const struct vm_reference *disk)
{
	const xmlNode *volume =
		drbd_config_backing(doctor->facts->drbd, doctor->facts->node, disk->path);
	const char *path = shell_word(disk->path);

	if (!volume)
		return;
	doctor_find(doctor, "guest '%s' writes to '%s', the backing device of DRBD resource '%s'",
		guest->resource, disk->path, drbd_volume_resource(volume));
	doctor_advise(doctor, "on each node, while the guest is stopped");
	if (strcmp(path, disk->path) == 0)
		doctor_shell(doctor, "sed -i 's|%s\\b|%s|' %s", path, drbd_volume_device(volume),
			shell_word(guest->file));
}

void check_guest_file(struct doctor *doctor, const struct doctor_guest *guest)
{
	if (!*guest->problem)
		return;
	doctor_find(doctor, "guest '%s' cannot start on '%s': %s", guest->resource,
		doctor->facts->node, guest->problem);
	doctor_advise(doctor, "copy '%s' from a node that has it", guest->file);
}

void check_guest_copies(struct doctor *doctor)
{
	for (doctor_each(copy, doctor->facts, copy, copies)) {
		if (copy->service)
			continue;
		doctor_find(doctor, "'%s' of guest '%s' %s '%s'", copy->file, copy->resource,
			copy->missing ? "is missing on" : "differs on", copy->node);
		doctor_advise(doctor, "copy the right one to the other node");
	}
}

void check_service_files(struct doctor *doctor)
{
	for (doctor_each(copy, doctor->facts, copy, copies)) {
		if (!copy->service)
			continue;
		doctor_find(doctor, "'%s' of service '%s' %s '%s'", copy->file, copy->service,
			copy->missing ? "is missing on" : "differs on", copy->node);
		doctor_advise(doctor, "on a host that has the right one");
		doctor_command(doctor, "relevo", "serve", copy->service, NULL);
	}
}

/* True if two VMs have the same MAC address, which is returned in `ret`. */
static bool share_mac_address(const xmlNode *one, const xmlNode *other, const char **ret)
{
	vm_each_device (first, one, "interface") {
		*ret = xml_get(xml_child(first.element, "mac"), "address");
		vm_each_device (second, other, "interface")
			if (**ret &&
				strcasecmp(xml_get(xml_child(second.element, "mac"), "address"),
					*ret) == 0)
				return true;
	}
	return false;
}

/* Suggests the command that gives a VM a MAC address derived from its name. */
static void suggest_mac_address(
	struct doctor *doctor, const struct doctor_guest *guest, const char *old)
{
	const char *file = shell_word(guest->file);
	unsigned hash = 5381;

	for (const char *at = guest->resource; *at; at++)
		hash = hash * 33 + (unsigned char)*at;
	if (!old[strspn(old, "0123456789abcdefABCDEF:")])
		doctor_shell(doctor, "sed -i 's/%s/52:54:00:%02x:%02x:%02x/' %s", old,
			hash >> 16 & 255, hash >> 8 & 255, hash & 255, file);
}

static void compare_guests(
	struct doctor *doctor, const struct doctor_guest *one, const struct doctor_guest *other)
{
	const char *file = shell_word(other->file);
	const char *same;

	if (*one->uuid && strcmp(one->uuid, other->uuid) == 0) {
		doctor_find(doctor, "guests '%s' and '%s' have one UUID, %s", one->resource,
			other->resource, one->uuid);
		doctor_advise(doctor,
			"while '%s' is stopped; then copy the file to the other nodes",
			other->resource);
		doctor_shell(doctor,
			"sed -i \"s|<uuid>.*</uuid>|<uuid>$(cat /proc/sys/kernel/random/uuid)</uuid>|\" %s",
			file);
	}
	if (share_mac_address(one->domain, other->domain, &same)) {
		doctor_find(doctor, "guests '%s' and '%s' have one MAC address, %s", one->resource,
			other->resource, same);
		doctor_advise(doctor,
			"while '%s' is stopped; then copy the file to the other nodes",
			other->resource);
		suggest_mac_address(doctor, other, same);
	}
}

/* The values that no two guests may share. */
static struct words list_unique_values(const struct doctor_guest *guest)
{
	struct words values = { 0 };

	if (*guest->uuid)
		words_add(&values, guest->uuid);
	vm_each_device (nic, guest->domain, "interface")
		if (*xml_get(xml_child(nic.element, "mac"), "address"))
			words_add(&values, xml_get(xml_child(nic.element, "mac"), "address"));
	return values;
}

/* The first guest after position `after` that may have one of these values. */
static int next_twin(struct key_table *table, const struct words *values, int after)
{
	int first = KEY_TABLE_END;

	for (int i = 0; i < values->count; i++) {
		int next = key_table_next(table, values->word[i], after);

		first = next < first ? next : first;
	}
	return first;
}

static void report_conflict(
	struct doctor *doctor, const struct storage_use *written, const struct storage_use *other)
{
	const char *writer = written->user->id, *second = other->user->id;

	if (other->is_written) {
		doctor_find(doctor, "guests '%s' and '%s' both write to '%s'", writer, second,
			written->path);
		doctor_advise(doctor, "give '%s' a disk of its own in '%s'", second,
			hypervisor_resource_file(cib_find_primitive(doctor->cib, second)));
		return;
	}
	doctor_find(doctor, "guest '%s' writes to '%s', on which disk '%s' of guest '%s' is based",
		writer, written->path, other->target, second);
	doctor_advise(doctor,
		"stop both guests, and give '%s' an image without that backing file (qemu-img convert)",
		second);
}

/* Reports each pair of guests once, unless a definition says that the disk is shareable. */
static void check_shared_disks(struct doctor *doctor)
{
	struct words reported = { 0 };

	for (const struct storage_conflict *each = storage_list_conflicts(doctor->facts->storage);
		each; each = each->next) {
		const char *one = each->written->user->id, *other = each->other->user->id;
		const char *pair = strcmp(one, other) < 0 ? arena_printf("%s %s", one, other)
							  : arena_printf("%s %s", other, one);

		if (each->written->shareable || each->other->shareable ||
			!(each->other->is_written || each->other->role == STORAGE_LAYER) ||
			words_contain(&reported, pair))
			continue;
		words_add(&reported, pair);
		report_conflict(doctor, each->written, each->other);
	}
}

void check_guest_twins(struct doctor *doctor)
{
	const struct doctor_facts *facts = doctor->facts;
	int count = facts->guests;
	struct words *values = arena_alloc((size_t)count * sizeof(*values));
	struct key_table *table = key_table_new(2 * count);

	for (int i = 0; i < count; i++) {
		values[i] = list_unique_values(&facts->guest[i]);
		for (int j = 0; j < values[i].count; j++)
			key_table_add(table, values[i].word[j], i);
	}
	for (int i = 0; i < count; i++)
		for (int j = i; (j = next_twin(table, &values[i], j)) < count;)
			compare_guests(doctor, &facts->guest[i], &facts->guest[j]);
	key_table_free(table);
	if (count)
		check_shared_disks(doctor);
}

void check_autostart(struct doctor *doctor, const struct doctor_guest *guest)
{
	if (!guest->autostart)
		return;
	doctor_find(doctor, "'%s' is also started when '%s' boots, without the cluster",
		guest->resource, doctor->facts->node);
	doctor_shell(doctor, "%s", guest->autostart);
}

/* True if another check explains better why the resource cannot start on this node. */
static bool is_explained(const struct doctor_facts *facts, const char *resource)
{
	for (int i = 0; i < facts->guests; i++)
		if (*facts->guest[i].problem && strcmp(facts->guest[i].resource, resource) == 0)
			return true;
	for (int i = 0; i < facts->copies; i++)
		if (strcmp(facts->copy[i].node, facts->node) == 0 &&
			strcmp(facts->copy[i].resource, resource) == 0)
			return true;
	for (int i = 0; i < facts->links; i++)
		if (facts->link[i].problem && strcmp(facts->link[i].resource, resource) == 0)
			return true;
	return false;
}

void check_agents(struct doctor *doctor)
{
	for (doctor_each(agent, doctor->facts, agent, agents)) {
		const char *id = xml_get(agent->primitive, "id");

		if (!*agent->problem || is_explained(doctor->facts, id))
			continue;
		doctor_find(doctor, "'%s' cannot start on '%s': %s", id, doctor->facts->node,
			agent->problem);
		doctor_advise(
			doctor, "see its parameters: crm_resource --resource %s --query-xml", id);
	}
}

/*
 * libvirt gives qemu64 to a VM whose definition names no CPU. That may be intended in a handwritten
 * one, so only those of virt-install count, as `relevo add` writes them.
 */
void check_guest_cpu(struct doctor *doctor, const struct doctor_guest *guest)
{
	const xmlNode *domain = guest->domain;
	const xmlNode *cpu = xml_child(domain, "cpu"), *model = xml_child(cpu, "model");
	bool is_custom = !*xml_get(cpu, "mode") || xml_is(cpu, "mode", "custom");

	if (!xml_is(domain, "type", "kvm") || !is_custom ||
		(model && !xml_has_text(model, "qemu64")) ||
		!xml_child(xml_child(domain, "metadata"), "libosinfo"))
		return;
	doctor_find(doctor, "guest '%s' has the CPU model qemu64", guest->resource);
	doctor_advise(doctor, "this takes effect at its next start");
	doctor_command(doctor, "relevo", "change", guest->resource, "cpu=auto", NULL);
}

void check_disk_mode(
	struct doctor *doctor, const struct doctor_guest *guest, const struct vm_reference *disk)
{
	if (!words_contain(&doctor->facts->storage->public_files, disk->path))
		return;
	doctor_find(doctor, "all users can read the disk '%s' of guest '%s'", disk->path,
		guest->resource);
	doctor_command(doctor, "chmod", "o-rw", disk->path, NULL);
}

void check_guest_firmware(struct doctor *doctor, const struct doctor_guest *guest)
{
	if (guest->firmware == LOCAL_FIRMWARE_NONE || allow_list_local_host(guest->primitive))
		return;
	doctor_find(
		doctor, "guest '%s': %s", guest->resource, local_firmware_explain(guest->firmware));
	if (cib_is_agent(guest->primitive, domain_agent))
		doctor_command(
			doctor, "relevo", "change", guest->resource, "firmware=replicated", NULL);
	else
		doctor_advise(doctor,
			"put the files on shared storage, or use the agent ocf:relevo:domain");
}

/* Protocol A also allows on-congestion pull-ahead. Volumes of one resource keep their order. */
void check_disk_order(struct doctor *doctor, const struct doctor_guest *guest)
{
	struct words resources = { 0 };

	add_mirrors_of_disks(&resources, doctor, guest);
	for (int i = 0; resources.count > 1 && i < resources.count; i++) {
		const xmlNode *resource = drbd_config_find(doctor->facts->drbd, resources.word[i]);

		if (strcasecmp(drbd_config_option(resource, "net", "protocol"), "A") != 0)
			continue;
		doctor_find(doctor,
			"guest '%s' has disks on %d DRBD resources, and '%s' replicates asynchronously",
			guest->resource, resources.count, resources.word[i]);
		doctor_advise(doctor,
			"on both hosts set 'protocol C;' for it, remove on-congestion, and run drbdadm adjust; or make the disks volumes of one resource");
	}
}
