// SPDX-License-Identifier: GPL-2.0-or-later
/* guest_groups: hosts share a volume group if they report the same UUID for it, unless it is on
 * different disks, as on hosts that were installed from one image. */
#include "guest/guest_groups.h"

#include "cli/common.h"
#include "cli/format.h"
#include "cluster/node_status.h"
#include "guest/guest.h"
#include "guest/guest_parts.h"
#include "guest/host_list.h"
#include "remote/host_facts.h"
#include "remote/shell.h"

/* The nodes that do not run the VM. Their facts have only the volume groups. */
static struct {
	bool is_read;
	struct words hosts;
	const struct host_facts *facts;
} others;

/* A node that does not answer is no reason to refuse, because a quorum node need not allow ssh. */
static void read_other_groups(const struct guest *guest)
{
	if (others.is_read)
		return;
	others.is_read = true;
	status_each_node (node, monitor_status(guest->monitor))
		if (node.online && !node.is_guest && guest_host_number(guest, node.name) < 0)
			words_add(&others.hosts, arena_printf("%s", node.name));
	others.facts =
		host_facts_try(guest->self, &others.hosts, shell_command("relevo_group_facts"));
}

enum group_match guest_compare_groups(
	const struct host_group *own, const char *uuid, const char *wwns)
{
	const struct words *own_disks = words_split(own->wwns), *disks = words_split(wwns);

	if (strcmp(uuid, own->uuid) != 0)
		return GROUP_OTHER;
	if (!own_disks->count || !disks->count || words_contain(own_disks, "?") ||
		words_contain(disks, "?"))
		return GROUP_SAME_UUID;
	for (int i = 0; i < disks->count; i++)
		if (words_contain(own_disks, disks->word[i]))
			return GROUP_SAME;
	return GROUP_OTHER;
}

bool guest_is_same_group(const struct host_group *own, const char *uuid, const char *wwns)
{
	return guest_compare_groups(own, uuid, wwns) != GROUP_OTHER;
}

void guest_groups_forget(void)
{
	memset(&others, 0, sizeof(others));
}

struct words guest_group_hosts(
	const struct guest *guest, const struct host_facts *host, const char *group)
{
	const struct host_group *own = host_find_group(host, group);
	struct words hosts = { 0 };

	if (own)
		words_add(&hosts, host->host);
	if (!own || !*own->uuid)
		return hosts;
	read_other_groups(guest);
	for (int i = 0; i < guest->count + others.hosts.count; i++) {
		const struct host_facts *other =
			i < guest->count ? &guest->facts[i] : &others.facts[i - guest->count];

		for (int j = 0; j < other->groups && !words_contain(&hosts, other->host); j++)
			if (guest_is_same_group(own, other->group[j].uuid, other->group[j].wwns))
				words_add(&hosts, other->host);
	}
	return hosts;
}

struct words guest_answering_hosts(const struct guest *guest)
{
	struct words hosts = { 0 };

	read_other_groups(guest);
	for (int i = 0; i < guest->count; i++)
		words_add(&hosts, guest->hosts[i]);
	for (int i = 0; i < others.hosts.count; i++)
		if (!others.facts[i].has_failed)
			words_add(&hosts, others.hosts.word[i]);
	status_each_node (node, monitor_status(guest->monitor)) {
		const xmlNode *element =
			cib_node_by_name(xmlDocGetRootElement(guest->cib), node.name);

		if ((node.online || node.unclean) && element && host_list_is_vm_host(element))
			words_add_once(&hosts, node.name);
	}
	return hosts;
}

const char *guest_find_group_sharer(
	const struct guest *guest, const struct host_facts *host, const char *group)
{
	struct words hosts = guest_group_hosts(guest, host, group);

	if (hosts.count > 1)
		return hosts.word[1];
	/* Without DRBD, a host of the VM that is off can reach its volumes only by sharing them. */
	return hosts.count && !guest->mirrors ? guest->missing : NULL;
}

enum exit_code guest_check_group_local(const struct guest *guest, const struct host_facts *host,
	const char *group, const char *action, const char *hint)
{
	const char *sharer = guest_find_group_sharer(guest, host, group);

	if (!sharer)
		return EXIT_OK;
	return cli_error(0, hint,
		"cannot %s: '%s' and '%s' share the volume group '%s', which cannot be below DRBD",
		action, host->host, sharer, group);
}

long long guest_round_to_extents(const struct host_group *group, long long bytes)
{
	long long extent = group && group->extent ? group->extent : 4 << 20;

	return (bytes + extent - 1) / extent * extent;
}

enum exit_code guest_check_space(
	const struct host_facts *host, const char *group, long long needed, const char *hint)
{
	const struct host_group *found = host_find_group(host, group);
	long long missing = needed - (found ? found->free_bytes : 0);

	if (missing <= 0)
		return EXIT_OK;
	return cli_error(0, hint, "the volume group '%s' on '%s' lacks %s", group, host->host,
		format_size(missing));
}
