// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * absent_hosts: a ban does what deleting the host from the allow list would, but a fixed list still
 * shows that the host belongs to the VM. relevo status reports the ban, and relevo join lifts it.
 */
#include "guest/placement/absent_hosts.h"

#include "cluster/node_status.h"
#include "guest/guest_parts.h"
#include "guest/host_list.h"
#include "remote/cib_steps.h"

static struct words absent_hosts_list(const struct guest *guest)
{
	struct words absent = { 0 },
		     holders = guest->missing ? host_list_holders(guest->primitive) : absent;

	for (int i = 0; i < holders.count; i++)
		if (guest_host_number(guest, holders.word[i]) < 0)
			words_add(&absent, holders.word[i]);
	return absent;
}

enum exit_code absent_hosts_check(struct plan *plan, const struct guest *guest)
{
	const struct words absent = absent_hosts_list(guest);

	for (int i = 0; i < absent.count; i++) {
		struct node_status node =
			status_find_node(monitor_status(guest->monitor), absent.word[i]);

		/* Without fencing, Pacemaker reports a lost node as offline, and not as unclean. */
		if (node.pending || xml_is(node.element, "expected_up", "true"))
			return cli_error(0, "try again when it is back or fenced",
				"'%s' is missing, and may still run '%s'", absent.word[i],
				guest->name);
		plan_add_check(plan, guest->self, "the VM's hosts have changed",
			shell_command("relevo_check_cib_lacks %s %s",
				arena_printf("//node_state[@id='%ld'][@crmd='online' or @crmd>0]",
					node.id),
				arena_printf("%s is back (run the command again)", absent.word[i])))
			->needs_locks = true;
	}
	if (absent.count && host_list_is_outdated(guest->primitive, guest->hosts[guest->source]))
		return cli_error(0, "try again when it is back",
			"'%s' is missing, and no other host has the current definition of '%s'",
			guest->missing, guest->name);
	return EXIT_OK;
}

enum exit_code absent_hosts_plan_ban(struct plan *plan, const struct guest *guest)
{
	const struct words absent = absent_hosts_list(guest);
	struct cib_draft draft;

	if (!absent.count)
		return EXIT_OK;
	if (strncmp(guest->file, "/etc/", 5) != 0)
		return cli_error(0, "try again when it is back",
			"'%s' is missing, and relevo join could not update '%s' there, because that is not in /etc",
			guest->missing, guest->file);
	draft = draft_begin(xmlDocGetRootElement(guest->cib));
	for (int i = 0; i < absent.count; i++) {
		const char *host = absent.word[i];

		host_list_write_ban(draft.cib, guest->primitive, cib_node_by_name(draft.cib, host),
			HOST_BAN_UNPREPARED);
		cli_report(guest->name,
			"warning: %s is off and misses this change, so %s cannot fail over to it until it is back and you have run relevo join %s",
			host, guest->name, host);
	}
	plan_commit_draft(plan, &draft, NULL);
	return EXIT_OK;
}
