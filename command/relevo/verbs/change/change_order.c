// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * change_order: an optional ordering applies only if both resources start in the same transition.
 * So a VM does not restart with the other one, and still starts if the other one cannot.
 */
#include "verbs/change/change_order.h"

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "guest/cib_entries.h"
#include "guest/guest.h"
#include "remote/plan.h"
#include "remote/shell.h"
#include "verbs/change/change_context.h"

#define ID_PREFIX "relevo-order-"

static const xmlNode *find_constraints(const xmlNode *cib)
{
	return xml_child(cib_configuration(cib), "constraints");
}

/* True if orderings of any kind lead from `first` to `then`, which are top-level resources. */
static bool precedes(const xmlNode *cib, const xmlNode *first, const xmlNode *then)
{
	struct words reached = { 0 };

	words_add(&reached, xml_get(first, "id"));
	for (int i = 0; i < reached.count; i++)
		xml_each (order, find_constraints(cib), "rsc_order") {
			const char *next = xml_get(cib_find_top(cib, xml_get(order, "then")), "id");

			if (xml_is(cib_find_top(cib, xml_get(order, "first")), "id",
				    reached.word[i]) &&
				*next && !words_contain(&reached, next))
				words_add(&reached, next);
		}
	return words_contain(&reached, xml_get(then, "id"));
}

static enum exit_code check_first(const struct guest *guest, const char *name)
{
	const xmlNode *cib = xmlDocGetRootElement(guest->cib), *first = cib_find_top(cib, name);
	const xmlNode *own = cib_top(guest->primitive);

	if (!first)
		return cli_error(
			0, "relevo status lists them", "the cluster has no service '%s'", name);
	if (first == own)
		return cli_error(
			0, NULL, "'%s' cannot start after itself or its own group", guest->name);
	if (precedes(cib, own, first))
		return cli_error(0, arena_printf("relevo change %s after=- removes an order", name),
			"'%s' already starts after '%s'", name, guest->name);
	return EXIT_OK;
}

/* Removes the VM's orderings that are not wanted any more. `ret_kept` gets the others' names. */
static void plan_removals(struct change *change, const struct words *wanted, struct words *ret_kept)
{
	const struct guest *guest = &change->guest;

	xml_each (order, find_constraints(xmlDocGetRootElement(guest->cib)), "rsc_order") {
		const char *id = xml_get(order, "id");
		struct plan_step *step;

		if (strncmp(id, ID_PREFIX, strlen(ID_PREFIX)) != 0 ||
			!xml_is(order, "then", guest->id))
			continue;
		if (words_contain(wanted, xml_get(order, "first"))) {
			words_add(ret_kept, xml_get(order, "first"));
			continue;
		}
		step = plan_add_step(&change->plan, guest->self, "relevo_cib_delete %s",
			arena_printf("//rsc_order[@id='%s']", id));
		step->undo = shell_command(
			"cibadmin --modify --allow-create --scope constraints --xml-text %s",
			xml_dump(order, false));
	}
}

static void plan_addition(
	struct change *change, const struct cib_entries *entries, const char *first)
{
	const struct guest *guest = &change->guest;
	xmlNode *order = entries_add(entries, entries->constraints, "rsc_order",
		arena_printf(ID_PREFIX "%s-after-%s", guest->id, first));
	struct plan_step *step;

	xml_set(order, "first", first);
	xml_set(order, "then", guest->id);
	xml_set(order, "kind", "Optional");
	xml_set(order, "symmetrical", "false");
	step = plan_add_step(&change->plan, guest->self,
		"cibadmin --create --scope constraints --xml-text %s", xml_dump(order, false));
	step->undo = shell_command("relevo_cib_delete %s",
		arena_printf("//rsc_order[@id='%s']", xml_get(order, "id")));
}

enum exit_code change_order(struct change *change, const char *names)
{
	const struct words *wanted = words_split_list(strcmp(names, "-") == 0 ? "" : names);
	struct words present = { 0 };
	struct cib_entries entries;

	if (!wanted->count && strcmp(names, "-") != 0)
		return cli_error(0, "after=db, or after=-", "'after=%s' names no service", names);
	for (int i = 0; i < wanted->count; i++)
		if (check_first(&change->guest, wanted->word[i]) != EXIT_OK)
			return EXIT_REFUSED;
	plan_removals(change, wanted, &present);
	entries = entries_begin(xmlDocGetRootElement(change->guest.cib));
	for (int i = 0; i < wanted->count; i++) {
		if (!words_contain(&present, wanted->word[i]))
			plan_addition(change, &entries, wanted->word[i]);
		words_add(&present, wanted->word[i]);
	}
	entries_end(&entries);
	if (wanted->count)
		change_describe(change, "after", "%s, whenever they start together", names);
	else
		change_describe(change, "after", "no other service");
	return EXIT_OK;
}
