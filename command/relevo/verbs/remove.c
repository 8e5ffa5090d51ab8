// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * remove: takes a guest away with all that belongs to it. What leads to a part goes after it: the
 * cluster's entries, which name the guest's file, which names its disks, are the last. So a call
 * that was cut off can be made again.
 */
#include "verbs/remove.h"

#include <libxml/tree.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/host_name.h"
#include "base/log.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/format.h"
#include "cli/message.h"
#include "cli/subcommand.h"
#include "cluster/cib_remove.h"
#include "guest/drbd_edit.h"
#include "guest/guest.h"
#include "guest/guest_parts.h"
#include "guest/guest_read.h"
#include "guest/guest_steps.h"
#include "guest/guest_users.h"
#include "libvirt/virt_xml.h"
#include "ocf/param.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/volume.h"
#include "verbs/subcommands.h"

static struct {
	bool keep;
} options;

static const struct param rows[] = {
	{
		.name = "keep-disk",
		.flag = &options.keep,
		.fallback = "false",
		.summary = "Leave the volumes with its data on the host where it runs.",
	},
	PLAN_OPTIONS,
	{ .more = common_options },
};

/* Which host keeps the volumes, also if an earlier call was cut off; -1: none. */
static int find_keeper(const struct guest *guest)
{
	const char *place = *guest->on ? guest->on : guest->self;
	int found = 0;

	if (!options.keep)
		return -1;
	for (int i = 0; i < guest->count; i++)
		if (host_name_equal(guest->hosts[i], place))
			found = i;
	for (int i = 0; i < guest->count; i++)
		for (int j = 0; j < guest->facts[i].volumes; j++)
			if (guest_has_tag(guest, &guest->facts[i].volume[j], GUEST_KEPT))
				found = i;
	return found;
}

/* True for a volume of storage that a host before this one sees, too. */
static bool is_seen_before(const struct guest *guest, int host, const char *name)
{
	const struct host_group *group = host_find_group(&guest->facts[host], name);

	for (int i = 0; i < host && group; i++) {
		const struct host_group *other = host_find_group(&guest->facts[i], name);

		if (other && strcmp(other->uuid, group->uuid) == 0)
			return true;
	}
	return false;
}

/* True for a volume that has only DRBD's own data. */
static bool is_meta(const struct guest *guest, const char *path)
{
	for (int i = 0; i < guest->replicas; i++)
		if (volume_same(guest->replica[i].meta, path))
			return true;
	return false;
}

/* True for one that stays: with --keep-disk, or as it was there before an unfinished adoption. */
static bool stays_here(const struct guest *guest, int host, const struct host_volume *volume)
{
	return (host == find_keeper(guest) && !is_meta(guest, volume->path)) ||
	       guest_has_tag(guest, volume, GUEST_TAKEN);
}

/* The paths of the guest's volumes on a host that stay, or go, with a blank before each. */
static const char *list_volumes(struct plan *plan, const struct guest *guest, int host, bool stay)
{
	const struct host_facts *facts = &guest->facts[host];
	const char *list = "";

	for (int i = 0; i < facts->volumes; i++) {
		const struct host_volume *volume = &facts->volume[i];
		bool stays = stays_here(guest, host, volume);

		if (stays == stay && guest_has_volume(guest, host, volume) &&
			!is_seen_before(guest, host, volume->group))
			list = plan_text(plan, "%s %s", list, plan_word(plan, volume->path));
	}
	return list;
}

/* Marks the volumes, so that they are found when what names them is gone. */
static void plan_tags(struct plan *plan, const struct guest *guest)
{
	struct guest_lines lines = { 0 };
	auto_free char *tag = guest_tag(guest->name);

	for (int i = 0; i < guest->count; i++) {
		const char *go = list_volumes(plan, guest, i, false);
		const char *stay = list_volumes(plan, guest, i, true);
		const char *line = "", *undo = "";

		if (*go) {
			line = plan_text(
				plan, "lvchange --quiet --addtag %s" GUEST_GOING "%s", tag, go);
			undo = plan_text(
				plan, "lvchange --quiet --deltag %s" GUEST_GOING "%s", tag, go);
		}
		if (*stay) {
			line = guest_join(plan, line,
				plan_text(plan, "lvchange --quiet --addtag %s" GUEST_KEPT "%s", tag,
					stay));
			undo = guest_join(plan, undo,
				plan_text(plan, "lvchange --quiet --deltag %s" GUEST_KEPT "%s", tag,
					stay));
		}
		lines.line[i] = *line ? line : NULL;
		lines.undo[i] = undo;
	}
	guest_type_each(plan, guest, &lines, NULL, false);
}

/* True if the cluster remembers a failure of the resource, which would outlive it. */
static bool has_failed(const xmlNode *node, const char *id)
{
	const char *name = xml_get(node, "name");
	size_t length = strlen(id);

	if (strncmp(name, "fail-count-", 11) == 0 && strncmp(name + 11, id, length) == 0 &&
		strchr("#", name[11 + length]))
		return true;
	for (const xmlNode *child = xml_child(node, NULL); child; child = xml_next(child, NULL))
		if (has_failed(child, id))
			return true;
	return false;
}

/* What an option of the resource was, as the line that brings it back. */
static const char *restore_role(struct plan *plan, const xmlNode *resource)
{
	const char *value = cib_option(resource, "meta_attributes", "target-role");
	const char *id = plan_word(plan, xml_get(resource, "id"));

	return value ? plan_text(plan,
			       "crm_resource --resource %s --meta --set-parameter target-role --parameter-value %s",
			       id, plan_word(plan, value))
		     : plan_text(plan,
			       "crm_resource --resource %s --meta --delete-parameter target-role",
			       id);
}

/* The guest's resource (0), and those of its mirrors with the clone around them; or NULL. */
static const xmlNode *find_resource(const struct guest *guest, int number)
{
	const xmlNode *found = number ? guest_mirror_primitive(guest, guest->mirror[number - 1])
				      : guest->primitive;

	return found && cib_clone(found) ? cib_clone(found) : found;
}

static void plan_stop(struct plan *plan, const struct guest *guest)
{
	const xmlNode *status = xml_child(xmlDocGetRootElement(guest->cib), "status");
	const char *line = "", *undo = "", *clean = "";
	struct plan_step *step;

	for (int i = 0; i <= guest->mirrors && guest->primitive; i++) {
		const xmlNode *resource = find_resource(guest, i);
		const char *id = plan_word(plan, xml_get(resource, "id"));

		if (!resource)
			continue;
		line = plan_text(plan,
			"%scrm_resource --resource %s --meta --set-parameter target-role --parameter-value Stopped\n",
			line, id);
		undo = guest_join(plan, restore_role(plan, resource), undo);
		if (has_failed(status, xml_get(cib_next_part(resource, NULL), "id")))
			clean = plan_text(plan, "%scrm_resource --quiet --cleanup --resource %s\n",
				clean, id);
	}
	if (!*line)
		return;
	step = plan_type(plan, guest->self,
		"%scrm_resource --wait --timeout=600\n%s"
		"if crm_resource --resource %s --locate 2>/dev/null | grep 'is running' >&2; then exit 1; fi",
		line, clean, plan_word(plan, guest->id));
	step->title = "it stops";
	step->undo = undo;
}

/* The line on which a mirror begins in its file on this host; 0: it has none. */
static int line_of(const struct guest *guest, int host, const char *mirror)
{
	for (int i = 0; i < guest->replicas; i++)
		if (guest->replica[i].host == &guest->facts[host] &&
			strcmp(guest->replica[i].mirror, mirror) == 0)
			return guest->replica[i].line;
	return 0;
}

/* From the end of a file to its begin: what goes does not move what is before it. */
static void plan_mirrors(struct plan *plan, const struct guest *guest)
{
	struct guest_lines lines = { 0 };

	for (int i = 0; i < guest->count; i++) {
		const char *line = "";

		for (int before = INT_MAX, next; before > 0; before = next) {
			next = 0;
			for (int j = 0; j < guest->mirrors; j++) {
				int at = line_of(guest, i, guest->mirror[j]);

				next = at < before && at > next ? at : next;
			}
			for (int j = 0; j < guest->mirrors && next; j++)
				if (line_of(guest, i, guest->mirror[j]) == next)
					line = guest_join(plan, line,
						remove_mirror_line(
							plan, guest, i, guest->mirror[j]));
		}
		lines.line[i] = *line ? line : NULL;
	}
	guest_type_each(plan, guest, &lines, "its disks go", true);
}

/* LVM does not flush the disk on which it has written that they are gone. */
static void plan_volumes(struct plan *plan, const struct guest *guest)
{
	struct guest_lines lines = { 0 };
	auto_free char *tag = guest_tag(guest->name);

	for (int i = 0; i < guest->count; i++) {
		const char *go = list_volumes(plan, guest, i, false);
		const char *stay = list_volumes(plan, guest, i, true), *line = "";

		if (*go)
			line = plan_text(plan, "lvremove --quiet --yes%s", go);
		if (*stay)
			line = guest_join(plan, line,
				plan_text(plan,
					"lvchange --quiet --deltag %s --deltag %s" GUEST_KEPT
					" --deltag %s" GUEST_TAKEN "%s",
					tag, tag, tag, stay));
		if (*line)
			lines.line[i] =
				guest_join(plan, line, "sync $(pvs --noheadings -o pv_name)");
	}
	guest_type_each(plan, guest, &lines, NULL, true);
}

/* True for a disk that is a file of the guest's own. */
static bool goes(const struct guest_disk *disk)
{
	return disk->place == GUEST_IN_FILE && !options.keep && (!disk->cd || disk->own);
}

/* The files of its serial ports and their logs, if they have its name. */
static const char *list_logs(struct plan *plan, const struct guest *guest)
{
	const xmlNode *devices =
		guest->xml ? xml_child(xmlDocGetRootElement(guest->xml), "devices") : NULL;
	const char *list = "";

	for (const xmlNode *device = xml_child(devices, NULL); device;
		device = xml_next(device, NULL)) {
		const char *path = xml_is(device, "type", "file") && !xml_named(device, "disk")
					   ? xml_get(xml_child(device, "source"), "path")
					   : xml_get(xml_child(device, "log"), "file");

		if (*path && guest_is_own(guest, path))
			list = plan_text(plan, "%s %s", list, plan_word(plan, path));
	}
	return list;
}

/* What libvirt has of the guest under its name, UUID or in the XML: paths with blanks before. */
static const char *list_files(struct plan *plan, const struct guest *guest)
{
	const char *name = plan_word(plan, guest->domain), *list = list_logs(plan, guest);
	auto_free char *text = guest->xml ? xml_write(guest->xml) : strdup("");
	struct domain_firmware firmware;

	for (int i = 0; i < guest->disks; i++)
		if (goes(&guest->disk[i]))
			list = plan_text(plan, "%s %s", list, plan_word(plan, guest->disk[i].path));
	if (domain_firmware_parse(text, strlen(text), &firmware) == 0 && *firmware.variables)
		list = plan_text(plan, "%s %s", list, plan_word(plan, firmware.variables));
	return plan_text(plan,
		"%s /var/lib/libvirt/qemu/nvram/%s_VARS.fd /var/lib/libvirt/qemu/save/%s.save*"
		" /var/log/libvirt/qemu/%s.log*",
		list, name, name, name);
}

/* libvirt's folder with its TPM. One that the XML names may have more in it, and stays. */
static const char *remove_tpm(struct plan *plan, const struct guest *guest)
{
	return strlen(guest->uuid) == 36
		       ? plan_text(plan, "rm -rf " DOMAIN_TPM_FOLDER "/%s", guest->uuid)
		       : "";
}

/* The state that the agents keep of the guest and of its mirrors. */
static const char *list_states(struct plan *plan, const struct guest *guest)
{
	const char *id = plan_word(plan, guest->id);
	const char *list = plan_text(plan,
		" /run/relevo/domain-%s /run/relevo/domain-%s.utilization /run/relevo/domain-%s.lock",
		id, id, id);

	for (int i = 0; i < guest->mirrors; i++)
		list = plan_text(
			plan, "%s%s", list, remove_mirror_states(plan, guest, guest->mirror[i]));
	return list;
}

/*
 * True if libvirt on a host has a definition of the guest that goes with it. After an adoption that
 * was cut off there is that of the old guest, which stays; and where the guest's file is gone, an
 * earlier call has been there.
 */
static bool is_defined(const struct guest *guest, int host)
{
	size_t size;

	host_part(guest->reply[host], "file", &size);
	return size && guest_is_defined(guest, host) && !guest_is_unfinished(guest);
}

/* The guest's file is the last: it names the others. */
static void plan_files(struct plan *plan, const struct guest *guest)
{
	struct guest_lines lines = { 0 };
	const char *domain = plan_word(plan, guest->domain);
	const char *file =
		plan_word(plan, guest->file); /* and half of one that was being written */

	for (int i = 0; i < guest->count; i++) {
		const char *line = "";

		if (is_defined(guest, i))
			line = plan_text(plan,
				"virsh -c %s undefine %s --nvram --managed-save --snapshots-metadata --checkpoints-metadata",
				plan_word(plan, guest->uri), domain);
		line = guest_join(plan, line, remove_tpm(plan, guest));
		lines.line[i] = guest_join(plan, line,
			plan_text(plan, "rm -f%s%s\nrm -f %s %s.*new", list_files(plan, guest),
				list_states(plan, guest), file, file));
	}
	guest_type_each(plan, guest, &lines, NULL, true);
}

/* Takes the guest and its mirrors out of the cluster. False if that cannot be; it has been told. */
static bool plan_cluster(struct plan *plan, const struct guest *guest)
{
	const char *ids[GUEST_MIRRORS + 2] = { guest->id };
	auto_free char *patch = NULL;
	char why[REASON_MAX];
	struct plan_step *step;
	int count = 1;

	for (int i = 0; i < guest->mirrors; i++) {
		const xmlNode *primitive = guest_mirror_primitive(guest, guest->mirror[i]);

		if (primitive)
			ids[count++] = xml_get(primitive, "id");
	}
	patch = cib_removal_patch(xmlDocGetRootElement(guest->cib), ids, why);
	if (!patch) {
		cli_error(0, "give it its own first", "'%s' stays: %s", guest->name, why);
		return false;
	}
	if (!*patch)
		return true;
	step = plan_type(plan, guest->self, "cibadmin --patch --xml-pipe");
	step->input = plan_text(plan, "%s", patch);
	step->final = true;
	return true;
}

/* The locks of this plan, which nobody needs any more. */
static void plan_locks(struct plan *plan, const struct guest *guest)
{
	const char *name = plan_word(plan, guest->name);

	plan_type(
		plan, guest->all, "rm -f /run/lock/relevo-%s /run/lock/relevo-%s.line", name, name)
		->final = true;
}

/*
 * The half that --keep-disk leaves must have all data, as the other one goes. An earlier call that
 * was cut off has seen to that, and may have taken the mirror down.
 */
static const char *find_bad_mirror(const struct guest *guest, const char **ret_trouble)
{
	for (int i = 0; i < guest->count; i++)
		for (int j = 0; j < guest->facts[i].volumes; j++)
			if (guest_has_tag(guest, &guest->facts[i].volume[j], GUEST_KEPT))
				return NULL;
	for (int i = 0; i < guest->mirrors && options.keep; i++) {
		*ret_trouble = guest_mirror_trouble(guest, guest->mirror[i]);
		if (*ret_trouble)
			return guest->mirror[i];
	}
	return NULL;
}

/* LVM removes a volume's snapshots with it: one may be somebody's copy. */
static enum exit_code check_snapshots(const struct guest *guest, int host)
{
	const struct host_facts *facts = &guest->facts[host];

	for (int i = 0; i < facts->volumes; i++) {
		const struct host_volume *volume = &facts->volume[i];
		const struct host_volume *snapshot = host_find_snapshot(facts, volume);

		if (snapshot && guest_has_volume(guest, host, volume) &&
			!stays_here(guest, host, volume))
			return cli_error(0, "lvremove it first, if nobody needs it",
				"'%s' stays: '%s' on '%s' would be lost, as it is a snapshot of its disk",
				guest->name, snapshot->path, facts->host);
	}
	return EXIT_OK;
}

/* True if libvirt runs it on a host though the cluster does not know it. */
static bool runs_alone(const struct guest *guest, int host)
{
	size_t size;
	const char *text = host_part(guest->reply[host], "running", &size);
	const char *end = size ? memchr(text, '>', size) : NULL;

	return end && !guest->primitive && !guest_is_unfinished(guest) &&
	       memmem(text, (size_t)(end - text), " id='", 5);
}

/* Refuses what must not lose its disk, or cannot. */
static enum exit_code check(const struct guest *guest)
{
	const char *rival = guest_find_disk_user(guest), *trouble;
	const char *heir = options.keep ? NULL : guest_find_overlay_user(guest);
	const char *bad = find_bad_mirror(guest, &trouble);
	bool any = guest->primitive || guest->xml || guest->replicas;

	for (int i = 0; i < guest->count; i++) {
		const char *job = guest_job(guest, i);

		for (int j = 0; j < guest->facts[i].volumes; j++)
			any = any || guest_has_volume(guest, i, &guest->facts[i].volume[j]);
		if (*job)
			return cli_error(0, "try again when that has ended",
				"'%s' stays: on '%s' it has a job (%s)", guest->name,
				guest->hosts[i], job);
		if (runs_alone(guest, i))
			return cli_error(0, "virsh shutdown stops it",
				"'%s' stays: it runs on '%s', outside of the cluster", guest->name,
				guest->hosts[i]);
		if (check_snapshots(guest, i) != EXIT_OK)
			return EXIT_REFUSED;
	}
	if (!any)
		return cli_error(
			0, "relevo status lists them", "there is no guest '%s'", guest->name);
	for (int i = 0; i < guest->replicas; i++) {
		const struct drbd_replica *replica = &guest->replica[i];

		if (guest_resource_end(guest, (int)(replica->host - guest->facts), replica->file,
			    replica->line) < 0)
			return cli_error(0, NULL, "'%s' stays: cannot read '%s' on '%s'",
				guest->name, replica->file, replica->host->host);
	}
	if (rival)
		return cli_error(0, "remove that first, or give it a disk of its own",
			"'%s' stays: '%s' uses its disk, too", guest->name, rival);
	if (heir)
		return cli_error(0, "remove that first, or qemu-img rebase its disk",
			"'%s' stays: the disk of '%s' is based on its disk", guest->name, heir);
	if (bad)
		return cli_error(0, "try again when it is up and good on all sites",
			"'%s' stays: which half to keep is not certain, as mirror '%s' %s",
			guest->name, bad, trouble);
	return EXIT_OK;
}

/* The guest's volumes on a host, with their sizes. */
static const char *describe_volumes(struct plan *plan, const struct guest *guest, int host)
{
	const struct host_facts *facts = &guest->facts[host];
	const char *line = "";
	char size[24];

	for (int i = 0; i < facts->volumes; i++) {
		const struct host_volume *volume = &facts->volume[i];
		bool stays = stays_here(guest, host, volume);

		if (guest_has_volume(guest, host, volume))
			line = plan_text(plan, "%s%s%s (%s%s)", line, *line ? ", " : "",
				volume->path, format_bytes(size, volume->size),
				stays ? ", which stays" : "");
	}
	return line;
}

/* The volume that was there before relevo add --adopt, or NULL. */
static const char *find_taken(const struct guest *guest, const char **ret_host)
{
	for (int i = 0; i < guest->count; i++)
		for (int j = 0; j < guest->facts[i].volumes; j++)
			if (guest_has_tag(guest, &guest->facts[i].volume[j], GUEST_TAKEN)) {
				*ret_host = guest->hosts[i];
				return guest->facts[i].volume[j].path;
			}
	return NULL;
}

/* Says what goes, and how large it is. */
static void describe(struct plan *plan, const struct guest *guest)
{
	struct guest_lines lines = { 0 }, files = { 0 };
	const char *list = guest->file, *host, *taken = find_taken(guest, &host);
	char size[24];

	printf("%s %s%s. This removes it for good%s.\n", guest->name,
		*guest->on ? "runs on " : "does not run", guest->on,
		options.keep || taken ? "; its disks stay" : ": its data cannot be had back");
	for (int i = 0; i < guest->disks; i++) {
		const struct guest_disk *disk = &guest->disk[i];
		long long bytes = guest_disk_size(guest, disk);

		if (goes(disk))
			list = plan_text(plan, bytes ? "%s, %s (%s)" : "%s, %s", list, disk->path,
				format_bytes(size, bytes));
		else if (disk->place == GUEST_ELSEWHERE && *disk->path)
			list = plan_text(
				plan, "%s; %s stays, as it is no volume", list, disk->path);
	}
	for (int i = 0; i < guest->count; i++) {
		const char *line = describe_volumes(plan, guest, i);

		lines.line[i] = *line ? line : NULL;
		files.line[i] = list;
	}
	guest_print_each(plan, guest, &lines);
	guest_print_each(plan, guest, &files);
	if (taken)
		printf("%s was being adopted: its old disk %s stays, with what was written since, and on %s"
		       " 'virsh start %s' starts it from there.\n",
			guest->name, taken, host, guest->domain);
}

enum exit_code remove_plan(struct plan *plan, const struct guest *guest)
{
	enum exit_code code = check(guest);

	if (code != EXIT_OK)
		return code;
	plan_stop(plan, guest);
	plan_tags(plan, guest);
	plan_mirrors(plan, guest);
	plan_volumes(plan, guest);
	plan_files(plan, guest);
	if (!plan_cluster(plan, guest))
		return EXIT_REFUSED;
	plan_locks(plan, guest);
	return EXIT_OK;
}

static enum exit_code run(char *const operands[], const struct deadline *deadline)
{
	static struct guest guest;
	enum exit_code code = guest_read(&guest, operands[0], deadline);
	struct plan plan = {
		.verb = "remove",
		.guest = operands[0],
		.self = guest.self,
		.hosts = guest.all,
		.confirm = operands[0],
	};

	if (code == EXIT_OK)
		code = remove_plan(&plan, &guest);
	if (code == EXIT_OK) {
		if (!plan_options.print)
			describe(&plan, &guest);
		code = plan_execute(&plan);
		if (code == EXIT_OK && !plan_options.print)
			cli_report(guest.name, "removed");
	}
	plan_free(&plan);
	guest_free(&guest);
	return code;
}

const struct subcommand remove_subcommand = {
	.name = "remove",
	.operands = "GUEST",
	.least = 1,
	.most = 1,
	.summary = "Remove a guest with its disks",
	.text = "It stops the guest, and takes away what belongs to it on all hosts: its entries in the cluster, its mirrors and volumes, its file and what libvirt keeps of it. Before that it says what goes, and asks for the guest's name. A guest that was made by hand is removed as well, and what is left of one whose relevo add was cut off. After an interruption the same command goes on.",
	.options = rows,
	.run = run,
};
