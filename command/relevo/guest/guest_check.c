// SPDX-License-Identifier: GPL-2.0-or-later
/* guest_check: otherwise what the second host lacks would show at the first failover. */
#include "guest/guest_check.h"

#include "cli/common.h"
#include "guest/guest.h"
#include "guest/vm_needs.h"
#include "libvirt/virt_xml.h"
#include "remote/plan.h"
#include "remote/shell.h"

static const char *prepare_trial(const char *definition)
{
	const char *trial = vm_needs_trial(definition, false);

	return trial ? trial : definition;
}

void guest_check_definition(struct plan *plan, const struct guest *guest, const char *definition)
{
	const char *trial = prepare_trial(definition);
	const char *old = guest->primitive && guest->text ? prepare_trial(guest->text) : NULL;

	if (strlen(definition) >= DOMAIN_XML_MAX)
		plan_add_check(plan, guest->self, "the agent could not read the definition",
			shell_command("relevo_fail %s", "it would be larger than 1 MiB"));
	plan_add_check(plan, guest->all, "libvirt could not start the VM",
		shell_command("relevo_check_definition %s", guest->uri))
		->input = arena_printf("%s\n<!-- before -->\n%s", trial, old ? old : "");
}

void guest_check_needs(struct plan *plan, const struct guest *guest, const xmlNode *domain,
	unsigned classes, const char *refusal)
{
	struct commands commands = { 0 };

	for (const struct vm_need *need = vm_needs_of_domain(domain, guest->uri).list; need;
		need = need->next)
		if (need->classes & classes)
			shell_add(&commands, "relevo_check_need %s %s %s --bridge=NAME", need->kind,
				need->detail, need->name);
	if (commands.text)
		plan_add_check(plan, guest->all, refusal, commands);
}

void guest_check_dependencies(struct plan *plan, const struct guest *guest, const xmlNode *domain)
{
	guest_check_needs(plan, guest, domain, NEED_SETUP | NEED_FILE, "the VM could not start");
}

void guest_check_firmware_hosts(struct plan *plan, const struct guest *guest, const xmlNode *domain)
{
	guest_check_needs(
		plan, guest, domain, NEED_FIRMWARE, "the VM could not start with its firmware");
}
