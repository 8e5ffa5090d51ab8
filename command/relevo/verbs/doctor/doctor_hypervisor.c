// SPDX-License-Identifier: GPL-2.0-or-later
/* doctor_hypervisor: the facts come from the scripts that relevo join uses. */
#include "verbs/doctor/doctor_hypervisor.h"

#include "cli/common.h"
#include "guest/guest_xml.h"
#include "guest/hypervisor.h"
#include "remote/host_facts.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"

bool doctor_gather_hypervisor(struct doctor_facts *facts, const struct deadline *deadline)
{
	struct commands commands = shell_command("relevo_hypervisor_facts");
	auto_free char *reply = NULL;
	struct host_facts host;
	struct words files;

	if (geteuid() != 0)
		return true;
	shell_add(&commands, "relevo_io_uring_facts");
	shell_add(&commands, "relevo_part xendomains");
	shell_add(&commands, "relevo_find_xendomains_saving");
	reply = host_run(facts->node, facts->node, commands, deadline_left(deadline), NULL);
	if (!reply)
		return false;
	host_facts_parse(&host, facts->node, reply);
	facts->is_xen = host.is_xen ? KNOWN_YES : KNOWN_NO;
	facts->has_unbooted_xen = host.has_unbooted_xen;
	facts->has_io_uring = host.has_io_uring ? KNOWN_YES : KNOWN_NO;
	files = reply_lines(reply, "xendomains");
	if (host.is_xen && files.count)
		facts->xendomains_file = files.word[0];
	return true;
}

void check_hypervisor(struct doctor *doctor)
{
	const struct doctor_facts *facts = doctor->facts;
	const struct hypervisor *missing;
	char names[NAME_LIST_MAX] = "";

	if (facts->is_xen == KNOWN_NOT)
		return;
	missing = facts->is_xen == KNOWN_YES ? &hypervisor_kvm : &hypervisor_xen;
	for (doctor_each(guest, facts, guest, guests))
		if (hypervisor_of_uri(hypervisor_resource_uri(guest->primitive)) == missing)
			name_list_add(names, "", guest->resource);
	if (!*names)
		return;
	doctor_find(doctor, "'%s' does not run %s, which these VMs need: %s", facts->node,
		missing->name, names);
	if (facts->has_unbooted_xen)
		doctor_advise(doctor,
			"Xen is installed: make it the default of the boot loader, and reboot");
	else
		doctor_advise(doctor,
			"boot the host with %s, or correct the VMs' parameter hypervisor",
			missing->name);
}

void check_io_uring(struct doctor *doctor, const struct doctor_guest *guest)
{
	if (doctor->facts->has_io_uring != KNOWN_NO || !guest->domain ||
		!guest_xml_uses_io_uring(guest->domain->doc))
		return;
	doctor_find(doctor, "'%s' uses io_uring, which QEMU cannot use on '%s'", guest->resource,
		doctor->facts->node);
	doctor_advise(doctor,
		"enable io_uring here; or write io='threads' in %s on each host, and restart the VM",
		guest->file);
}

void check_xendomains(struct doctor *doctor)
{
	if (!doctor->facts->xendomains_file)
		return;
	doctor_find(doctor,
		"xendomains saves or migrates the VMs that still run when '%s' shuts down",
		doctor->facts->node);
	doctor_shell(doctor, "printf '\\nXENDOMAINS_SAVE=\\nXENDOMAINS_MIGRATE=\\n' >>%s",
		doctor->facts->xendomains_file);
}
