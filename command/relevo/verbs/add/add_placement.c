// SPDX-License-Identifier: GPL-2.0-or-later
/* add_placement: applies the options of relevo add to guest/placement/placement.h. */
#include "verbs/add/add_placement.h"

#include "cli/common.h"
#include "guest/cib_entries.h"
#include "guest/guest_cpu.h"
#include "guest/placement/placement.h"
#include "verbs/add/add_context.h"

static const char *const suffixes[] = { "-zone", "-spare-last", "-apart-" };

enum exit_code add_check_placement(void)
{
	if (add_options.zone && !*add_options.zone)
		return cli_error(0, "such as --zone=dmz", "--zone is empty");
	if (add_options.apart && placement_check_group("--apart", add_options.apart) != EXIT_OK)
		return EXIT_REFUSED;
	return add_options.priority ? placement_parse_priority("--priority", &add_options.priority)
				    : EXIT_OK;
}

struct words add_list_mates(const xmlNode *cib)
{
	return placement_list_mates(cib, NULL, add_options.apart);
}

void add_describe_apart(const struct add *add)
{
	struct words mates = add_list_mates(xmlDocGetRootElement(add->guest.cib));

	if (mates.count)
		printf("%s is kept apart from %s.\n", add->name, words_join(&mates, ", "));
	else if (add_options.apart)
		printf("%s is the first VM of the group '%s', so it is kept apart from none yet.\n",
			add->name, add_options.apart);
}

void add_write_placement(
	const struct add *add, const struct cib_entries *entries, xmlNode *primitive)
{
	bool is_local = add->host_list == HOST_LIST_LOCAL;

	/* Of VMs with one priority, Pacemaker first places those with the highest score on their
	 * host. */
	placement_write_home(entries, add->name, add->home, is_local ? CIB_INFINITY : 0);
	entries_restrict(entries, add->name, add->guest.all, add->host_list);
	if (*add->zone)
		placement_write_zone(entries, add->name, add->zone);
	if (add->storage.kind->is_shared && !is_local)
		placement_write_spare_last(entries, add->name);
	entries_set(entries, primitive, "meta_attributes", "priority", add_options.priority);
	entries_set(entries, primitive, "meta_attributes", PLACEMENT_APART, add_options.apart);
	if (add_options.apart)
		placement_write_apart(entries, primitive);
}

bool add_is_placement(const xmlNode *constraint, const char *id)
{
	const char *own = xml_get(constraint, "id");

	if (strncmp(own, id, strlen(id)) != 0)
		return false;
	for (size_t i = 0; i < ARRAY_SIZE(suffixes); i++)
		if (strncmp(own + strlen(id), suffixes[i], strlen(suffixes[i])) == 0)
			return true;
	return false;
}

bool add_is_pinned(const struct add *add)
{
	return add->host_list == HOST_LIST_LOCAL &&
	       (add_options.pin || (add_options.like && guest_is_pinned(add->model)));
}
