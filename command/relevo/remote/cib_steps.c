// SPDX-License-Identifier: GPL-2.0-or-later
/* cib_steps: a patch cannot add to a section that is missing, so an update creates that first. */
#include "remote/cib_steps.h"

#include "base/xml.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "remote/shell.h"

struct plan_step *plan_commit_draft(struct plan *plan, struct cib_draft *draft, const char *title)
{
	const char *patch = draft_patch(draft->base, draft->cib);
	struct commands run = { 0 };
	struct plan_step *step;

	if (!patch)
		return NULL;
	xml_each (section, cib_configuration(draft->cib), NULL)
		if (!xml_child(cib_configuration(draft->base), (const char *)section->name))
			shell_add(&run,
				"cibadmin --modify --allow-create --scope configuration --xml-text %s",
				arena_printf("<configuration><%s/></configuration>",
					(const char *)section->name));
	step = plan_add_commands(plan, plan->self, run);
	step->undo = title ? shell_command("relevo_patch_and_wait")
			   : shell_command("cibadmin --patch --xml-pipe");
	shell_append(&step->run, step->undo);
	step->title = title;
	step->input = patch;
	step->undo_input = draft_patch(draft->cib, draft->base);
	step->undo_required = true;
	draft_advance(draft);
	return step;
}
