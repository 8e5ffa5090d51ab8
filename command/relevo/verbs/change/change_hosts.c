// SPDX-License-Identifier: GPL-2.0-or-later
/* change_hosts: the new hosts are compared with the one from which the definition was read. */
#include "verbs/change/change_hosts.h"

#include "base/state.h"
#include "guest/guest_cpu.h"
#include "guest/guest_groups.h"
#include "guest/guest_identity.h"
#include "guest/guest_memory.h"
#include "guest/guest_parts.h"
#include "guest/guest_read.h"
#include "guest/placement/disk_marks.h"
#include "guest/vm_needs.h"
#include "remote/reply.h"

#define ARCHIVE STATE_DIR "/change-%s.tar"

/* A new host gets such a definition, and keeps a differing one beside it. It must have any other.
 */
static bool is_copied(const char *file)
{
	return strncmp(file, "/etc/", 5) == 0;
}

static enum exit_code check_host(
	const struct guest *all, int source, int host, const struct vm_needs *needs)
{
	const char *name = all->hosts[host], *copy = reply_text(all->reply[host], "file");

	if (all->facts[host].is_xen != all->facts[source].is_xen)
		return cli_error(0, NULL, "'%s' and '%s' have different hypervisors", name,
			all->hosts[source]);
	if (guest_identify_domain(all, host) == GUEST_OTHER_DOMAIN)
		return cli_error(
			0, "rename it", "libvirt on '%s' has another VM '%s'", name, all->domain);
	/* A host that the VM had before still has the definition of that time. */
	if (!is_copied(all->file) && *copy &&
		strcmp(copy, reply_text(all->reply[source], "file")) != 0)
		return cli_error(0, "copy the present definition there",
			"'%s' differs between '%s' and '%s'", all->file, all->hosts[source], name);
	for (int i = 0; i < needs->groups.count; i++) {
		struct words sharers =
			guest_group_hosts(all, &all->facts[source], needs->groups.word[i]);

		if (!words_contain(&sharers, name))
			return cli_error(0, "map its LUN there, or leave the host out with hosts=",
				"'%s' does not share the volume group '%s'", name,
				needs->groups.word[i]);
	}
	return EXIT_OK;
}

static enum exit_code check_hosts(
	const struct guest *guest, const struct words *hosts, const struct vm_needs *needs)
{
	static struct guest all;
	const char *source = guest->hosts[guest->source];
	const struct guest_wish wish = { .hosts = arena_printf(
						 "%s,%s", source, words_join(hosts, ",")) };

	if (guest_read_new(&all, guest->id, &wish) != EXIT_OK ||
		(!is_copied(guest->file) && guest_check_own_definition(&all) != EXIT_OK) ||
		guest_check_memory(&all, guest_defined_memory(guest->text)) != EXIT_OK)
		return EXIT_REFUSED;
	for (int i = 0; i < hosts->count; i++)
		if (check_host(&all, guest_host_number(&all, source),
			    guest_host_number(&all, hosts->word[i]), needs) != EXIT_OK)
			return EXIT_REFUSED;
	return guest_check_equal_cpus(&all, guest->xml);
}

/* `files` are yet to be copied. Not each libvirt reports on UEFI, so the trial decides on that. */
static void plan_checks(struct change *change, const char *hosts, const struct vm_needs *needs,
	const struct words *files)
{
	const struct guest *guest = &change->guest;
	struct commands checks = { 0 };

	for (int i = 0; i < needs->groups.count; i++)
		shell_add(&checks, "relevo_check_need group - %s", needs->groups.word[i]);
	for (int i = 0; i < needs->files.count; i++)
		shell_add(&checks, "relevo_check_need shared - %s", needs->files.word[i]);
	if (!words_contain(files, guest->file))
		shell_add(&checks, "relevo_check_need path - %s", guest->file);
	for (const struct vm_need *need = needs->list; need; need = need->next)
		if (!(need->classes & NEED_UNMANAGED) && strcmp(need->kind, "uefi") != 0 &&
			!words_contain(files, need->name))
			shell_add(&checks, "relevo_check_need %s %s %s", need->kind, need->detail,
				need->name);
	shell_add(&checks, "relevo_check_definition %s", guest->uri);
	plan_add_check(&change->plan, hosts, "the VM could not start", checks)->input =
		arena_printf("%s\n", vm_needs_trial(guest->text, false));
}

enum exit_code change_prepare_hosts(struct change *change, const struct words *hosts, bool is_pool)
{
	const struct guest *guest = &change->guest;
	const struct vm_needs needs = vm_needs_read(guest->primitive, guest->text);
	const char *source = guest->hosts[guest->source], *all = words_join(hosts, " "),
		   *mark = NULL;
	struct plan *plan = &change->plan;
	struct words files = { 0 };

	if (!vm_needs_are_checkable(guest->primitive) || needs.has_host_device ||
		(is_pool && needs.is_bound))
		return cli_error(0, NULL,
			"'%s' depends on devices or resources that relevo cannot check on another host",
			guest->name);
	if (!hosts->count)
		return EXIT_OK;
	if (needs.has_local_firmware)
		return cli_error(0, "change it to firmware=replicated first",
			"the UEFI variables or the TPM state of '%s' are files of its host",
			guest->name);
	if (check_hosts(guest, hosts, &needs) != EXIT_OK)
		return EXIT_REFUSED;
	if (is_copied(guest->file))
		words_add(&files, guest->file);
	if (needs.seed && guest_has_seed(guest, guest->source, needs.seed))
		words_add(&files, needs.seed);
	plan_checks(change, all, &needs, &files);
	for (int i = 0; i < hosts->count && needs.files.count; i++)
		mark = disk_marks_add(source, hosts->word[i], &needs.files);
	disk_marks_plan(plan);
	for (int i = 0; i < needs.files.count; i++)
		plan_add_step(
			plan, all, "relevo_check_marked_disk %s %s", mark, needs.files.word[i]);
	for (int i = 0; i < hosts->count && files.count; i++) {
		const char *archive = arena_printf(ARCHIVE, guest->id);

		plan_add_step(plan, guest->self, "relevo_send_files %s %s %s",
			host_name_equal(source, guest->self) ? "" : source, hosts->word[i], archive)
			->input = arena_printf("%s\n", words_join(&files, "\n"));
		plan_add_step(plan, hosts->word[i], "relevo_install_files %s", archive)
			->shows_output = true;
	}
	if (*guest_resource_group(guest->primitive))
		plan_add_step(plan, all, "relevo_enable_shared_volumes")->shows_output = true;
	return EXIT_OK;
}
