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
#include "remote/cib_steps.h"
#include "verbs/change/change_context.h"

#define ID_PREFIX "relevo-order-"

/* True if orderings of any kind lead from `first` to `then`, which are top-level resources. */
static bool precedes(const xmlNode *cib, const xmlNode *first, const xmlNode *then)
{
	struct words reached = { 0 };

	words_add(&reached, xml_get(first, "id"));
	for (int i = 0; i < reached.count; i++)
		xml_each (order, xml_child(cib_configuration(cib), "constraints"), "rsc_order") {
			const char *next = xml_get(cib_find_top(cib, xml_get(order, "then")), "id");

			if (xml_is(cib_find_top(cib, xml_get(order, "first")), "id",
				    reached.word[i]) &&
				*next)
				words_add_once(&reached, next);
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
static void remove_orders(const struct cib_entries *entries, const char *vm,
	const struct words *wanted, struct words *ret_kept)
{
	for (xmlNode *order = xml_child(entries->constraints, "rsc_order"), *next; order;
		order = next) {
		next = xml_next(order, "rsc_order");
		if (strncmp(xml_get(order, "id"), ID_PREFIX, strlen(ID_PREFIX)) != 0 ||
			!xml_is(order, "then", vm))
			continue;
		if (words_contain(wanted, xml_get(order, "first")))
			words_add(ret_kept, xml_get(order, "first"));
		else
			xml_remove(order);
	}
}

static void add_order(const struct cib_entries *entries, const char *vm, const char *first)
{
	xmlNode *order = entries_add(entries, entries->constraints, "rsc_order",
		arena_printf(ID_PREFIX "%s-after-%s", vm, first));

	xml_set(order, "first", first);
	xml_set(order, "then", vm);
	xml_set(order, "kind", "Optional");
	xml_set(order, "symmetrical", "false");
}

enum exit_code change_order(struct change *change, const char *names)
{
	const struct words *wanted = words_split_list(strcmp(names, "-") == 0 ? "" : names);
	struct cib_draft draft = draft_begin(xmlDocGetRootElement(change->guest.cib));
	const struct cib_entries *entries = entries_in(&draft);
	struct words present = { 0 };

	if (!wanted->count && strcmp(names, "-") != 0)
		return cli_error(0, "after=db, or after=-", "'after=%s' names no service", names);
	for (int i = 0; i < wanted->count; i++)
		if (check_first(&change->guest, wanted->word[i]) != EXIT_OK)
			return EXIT_REFUSED;
	remove_orders(entries, change->guest.id, wanted, &present);
	for (int i = 0; i < wanted->count; i++) {
		if (!words_contain(&present, wanted->word[i]))
			add_order(entries, change->guest.id, wanted->word[i]);
		words_add(&present, wanted->word[i]);
	}
	plan_commit_draft(&change->plan, &draft, NULL);
	if (wanted->count)
		change_describe(change, "after", "%s, whenever they start together", names);
	else
		change_describe(change, "after", "no other service");
	return EXIT_OK;
}
