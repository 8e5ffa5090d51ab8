// SPDX-License-Identifier: GPL-2.0-or-later
/* restore_xen: libvirt does not know a guest that xl has started, so Xen is asked. */
#include "verbs/restore/restore_xen.h"

#include "cli/common.h"
#include "cluster/session.h"
#include "guest/hypervisor.h"
#include "guest/xen.h"

enum exit_code restore_xen_check_stopped(const struct restore *restore)
{
	const struct guest_xml *guest = &restore->guest;
	struct xen_guest found;
	int r;

	if (restore->hypervisor != &hypervisor_xen)
		return EXIT_OK;
	r = xen_find_guest(hypervisor_xen.uri, guest->name, session_deadline(), &found);
	if (r == 0 && *guest->uuid)
		r = xen_find_guest(hypervisor_xen.uri, guest->uuid, session_deadline(), &found);
	if (r < 0)
		return cli_error(-r, "xenstored must run and answer",
			"cannot ask Xen for guest '%s'", guest->name);
	if (r == 0)
		return EXIT_OK;
	return cli_error(0, "shut it down, or restore it under another --name",
		"guest '%s' runs as Xen domain %d", guest->name, found.id);
}

enum exit_code restore_check_hypervisor(const struct restore *restore)
{
	xmlDoc *document = arena_own_xml(xml_read(restore->text, restore->size));
	const struct hypervisor *own = hypervisor_of_domain(xmlDocGetRootElement(document));

	if (own == restore->hypervisor)
		return EXIT_OK;
	return cli_error(0, "create the VM with relevo add, and restore it in place",
		"the backup is of a %s guest, and this is a %s host", own->name,
		restore->hypervisor->name);
}
