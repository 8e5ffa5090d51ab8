// SPDX-License-Identifier: GPL-2.0-or-later
/* guest_rewrite: a failure restores each host's own copy. */
#include "storage/guest_rewrite.h"

#include "cli/common.h"
#include "guest/guest_check.h"
#include "guest/guest_steps.h"
#include "remote/operation.h"
#include "remote/reply.h"
#include "remote/shell.h"

static bool is_same_text(const char *text, size_t size, const char *other)
{
	size_t length = strlen(other);

	while (size && text[size - 1] == '\n')
		size--;
	while (length && other[length - 1] == '\n')
		length--;
	return size == length && memcmp(text, other, size) == 0;
}

/*
 * Keeps the copies that differ from the one that was read. An interrupted run leaves different
 * copies itself, so the first run notes which hosts had one before.
 */
static struct words keep_differing_copies(
	struct plan *plan, const struct guest *guest, const char *definition)
{
	struct operation *operation = plan->operation;
	struct words differing = { 0 };

	for (int i = 0; i < guest->count; i++) {
		size_t size;
		const char *copy = reply_part(guest->reply[i], "file", &size);
		const char *note = arena_printf("differs:%s", guest->hosts[i]);

		if (!size || is_same_text(copy, size, guest->text) ||
			is_same_text(copy, size, definition) ||
			(operation->is_resumed && !words_contain(&operation->earlier_notes, note)))
			continue;
		words_add_once(&operation->notes, note);
		words_add(&differing, guest->hosts[i]);
	}
	if (differing.count)
		plan_add_step(plan, words_join(&differing, " "), "cp -pL --backup=numbered %s %s",
			guest->file, arena_printf("%s.replaced", guest->file));
	return differing;
}

/*
 * Replaces the VM's definition on all hosts. The copy that was read is replaced last, so that a
 * repeated command finds work to do as long as any copy is old.
 */
static void plan_definition(struct plan *plan, const struct guest *guest, const char *definition)
{
	struct commands replace = shell_command("relevo_replace_private %s", guest->file);
	size_t length = strlen(definition);
	bool ends_line = length && definition[length - 1] == '\n';
	struct guest_steps others = { .input = arena_printf(
					      "%s%s", definition, ends_line ? "" : "\n") };
	struct guest_steps source = others;

	for (int i = 0; i < guest->count; i++) {
		struct guest_steps *steps = i == guest->source ? &source : &others;
		size_t size;
		const char *old = reply_part(guest->reply[i], "file", &size);

		steps->run[i] = replace;
		steps->undo[i] =
			size ? replace : shell_command("relevo_remove_replaced %s", guest->file);
		/* The file may contain passwords, so it is input and never an argument. */
		steps->undo_input[i] = size ? arena_printf("%.*s", (int)size, old) : NULL;
	}
	guest_plan_steps(plan, guest, &others, NULL, false);
	guest_plan_steps(plan, guest, &source, NULL, false);
}

struct words guest_plan_rewrite(
	struct plan *plan, const struct guest *guest, const char *definition)
{
	struct words differing = keep_differing_copies(plan, guest, definition);

	guest_check_definition(plan, guest, definition);
	plan_definition(plan, guest, definition);
	return differing;
}

void guest_warn_of_differing(const struct guest *guest, const struct words *hosts)
{
	if (hosts->count)
		cli_report(guest->name,
			"warning: the definition on %s differs from that on %s, which is used; it is kept there as %s.replaced",
			words_join(hosts, ", "), guest->hosts[guest->source], guest->file);
}
