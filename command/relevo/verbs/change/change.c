// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * change: gives a guest other sizes and devices. What is wanted is read first, then all of it is
 * checked, so that a call does all or nothing.
 */
#include "verbs/change/change.h"

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/deadline.h"
#include "base/value.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "cli/subcommand.h"
#include "guest/guest.h"
#include "guest/guest_parts.h"
#include "guest/guest_read.h"
#include "guest/guest_steps.h"
#include "ocf/param.h"
#include "remote/plan.h"
#include "remote/plan_run.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "verbs/change/change_context.h"
#include "verbs/change/change_device.h"
#include "verbs/change/change_disk.h"
#include "verbs/change/change_move.h"
#include "verbs/change/change_size.h"
#include "verbs/subcommands.h"

#define WISHES 32

#define EXAMPLES "vda=+10G, memory=4G, vcpus=2, net=+br1"

static const struct param rows[] = {
	PLAN_OPTIONS,
	{ .more = common_options },
};

static enum exit_code read_amount(const char *word, const char *text, struct change_request *ret)
{
	ret->more = *text == '+';
	if (ret->more && ret->kind == CHANGE_MEMORY)
		return cli_error(0, "memory=4G", "'%s' does not say how much it is to have", word);
	if (value_size(text + ret->more, 1, &ret->amount) == 0 && ret->amount >= 1 << 20)
		return EXIT_OK;
	return cli_error(0, "a size is written 10G, or +10G for so much more",
		"'%s' has no size that makes sense", word);
}

static enum exit_code read_number(const char *word, const char *text, struct change_request *ret)
{
	long number;

	if (value_integer(text, &number) < 0 || number < 1 || number > 512)
		return cli_error(0, "vcpus=2", "'%s' has no number that makes sense", word);
	ret->amount = number;
	return EXIT_OK;
}

/* net=+br1 and net=-52:54:00:12:34:56 */
static enum exit_code read_card(const char *word, const char *text, struct change_request *ret)
{
	ret->kind = *text == '-' ? CHANGE_DROP_CARD : CHANGE_ADD_CARD;
	ret->place = text + 1;
	if ((*text == '-' || *text == '+') && text[1] && value_text(text) == 0)
		return EXIT_OK;
	return cli_error(0, "net=+br1 adds one to that bridge, net=-MAC removes one",
		"'%s' says neither + nor -", word);
}

enum exit_code change_parse(const char *word, struct change_request *ret)
{
	size_t length = strcspn(word, "=@");
	const char *value = word + length + 1;

	*ret = (struct change_request){ .kind = CHANGE_SIZE };
	if (!length || length >= sizeof(ret->disk) || !word[length] || !*value)
		return cli_error(0, EXAMPLES, "'%s' is no change", word);
	snprintf(ret->disk, sizeof(ret->disk), "%.*s", (int)length, word);
	if (word[length] == '@') {
		ret->kind = CHANGE_MOVE;
		ret->place = value;
		return EXIT_OK;
	}
	if (strcasecmp(ret->disk, "net") == 0)
		return read_card(word, value, ret);
	if (strcasecmp(ret->disk, "vcpus") == 0 || strcasecmp(ret->disk, "cpus") == 0) {
		ret->kind = CHANGE_CPUS;
		return read_number(word, value, ret);
	}
	if (strcasecmp(ret->disk, "memory") == 0)
		ret->kind = CHANGE_MEMORY;
	if (strcasecmp(ret->disk, "disk") == 0)
		ret->kind = CHANGE_ADD_DISK;
	if (strcmp(value, "-") == 0 && ret->kind == CHANGE_SIZE) {
		ret->kind = CHANGE_DROP_DISK;
		return EXIT_OK;
	}
	return read_amount(word, value, ret);
}

enum exit_code change_plan(struct change *change, const struct change_request *wish)
{
	switch (wish->kind) {
	case CHANGE_SIZE:
		return change_disk_size(change, wish);
	case CHANGE_MOVE:
		return change_move(change, wish);
	case CHANGE_MEMORY:
	case CHANGE_CPUS:
		return change_size(change, wish);
	case CHANGE_ADD_CARD:
	case CHANGE_DROP_CARD:
		return change_card(change, wish);
	default:
		return change_disks(change, wish);
	}
}

/* Nothing may move or copy the guest meanwhile, and there must be one file to change. */
static enum exit_code check(const struct guest *guest)
{
	if (!guest->primitive)
		return cli_error(0, "relevo status lists them", "the cluster has no guest '%s'",
			guest->name);
	if (!guest->xml)
		return cli_error(0, "copy it from a backup, or mend it",
			"'%s' of guest '%s' is missing, or is no XML of libvirt's", guest->file,
			guest->name);
	for (int i = 0; i < guest->count; i++)
		if (*guest_job(guest, i))
			return cli_error(0, "try again when that has ended",
				"'%s' has a job on '%s': %s", guest->name, guest->hosts[i],
				guest_job(guest, i));
	return EXIT_OK;
}

/*
 * Replaces the VM's definition on all hosts. The copy that was read is replaced last, so that a
 * repeated command finds work to do as long as any copy is old.
 */
static void plan_file(struct change *change)
{
	const struct guest *guest = &change->guest;
	struct commands replace = shell_command("relevo_replace_private %s", guest->file);
	size_t length = strlen(change->text);
	bool ends_line = length && change->text[length - 1] == '\n';
	struct guest_steps others = { .input = arena_printf(
					      "%s%s", change->text, ends_line ? "" : "\n") };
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
	guest_plan_steps(&change->plan, guest, &others, NULL, false);
	guest_plan_steps(&change->plan, guest, &source, NULL, false);
}

/*
 * Puts what must come first before the rest, and between them the file: so a call that was cut off
 * is seen to be unfinished.
 */
static void put_in_order(struct change *change)
{
	struct plan *plan = &change->plan;
	struct plan_step *rest = plan->steps;

	plan->steps = change->early.steps;
	plan->end = change->early.end;
	change->early.steps = NULL;
	if (change->text)
		plan_file(change);
	if (!plan->end)
		plan->end = &plan->steps;
	*plan->end = rest;
	while (*plan->end)
		plan->end = &(*plan->end)->next;
}

static void tell_guest(const struct guest *guest)
{
	const char *trouble = NULL;

	printf("%s %s%s", guest->name, *guest->on ? "runs on " : "does not run", guest->on);
	for (int i = 0; i < guest->mirrors && !trouble; i++) {
		trouble = guest_mirror_trouble(guest, guest->mirror[i]);
		if (trouble)
			printf("; its mirror %s %s", guest->mirror[i], trouble);
	}
	if (guest->mirrors && !trouble)
		printf("; its mirror%s good on both sites", guest->mirrors > 1 ? "s are" : " is");
	puts(".");
}

/* What cannot be undone comes last, but is told in the caller's order. */
static enum exit_code plan_all(
	struct change *change, const struct change_request wishes[], int count, char *news[])
{
	enum exit_code code = check(&change->guest);

	for (int final = 0; final < 2; final++) {
		for (int i = 0; i < count && code == EXIT_OK; i++) {
			size_t size;

			if ((wishes[i].kind == CHANGE_SIZE || wishes[i].kind == CHANGE_MOVE) !=
				final)
				continue;
			change->news = open_memstream(&news[i], &size);
			if (!change->news)
				abort();
			code = change_plan(change, &wishes[i]);
			fclose(change->news);
		}
		if (!final && code == EXIT_OK)
			put_in_order(change);
	}
	return code;
}

static enum exit_code begin(struct change *change, char *const news[], int count)
{
	enum exit_code code;

	if (!plan_options.print) {
		tell_guest(&change->guest);
		for (int i = 0; i < count; i++)
			fputs(news[i], stdout);
	}
	if (!change->plan.steps)
		return EXIT_OK;
	code = plan_execute(&change->plan);
	if (code == EXIT_OK && !plan_options.print)
		cli_report(change->guest.name, "changed");
	return code;
}

static enum exit_code run(char *const operands[], const struct deadline *deadline)
{
	static struct change change;
	struct change_request wishes[WISHES];
	char *news[WISHES] = { NULL };
	enum exit_code code = EXIT_OK;
	int count = 0;

	for (; operands[count + 1] && code == EXIT_OK; count++)
		code = change_parse(operands[count + 1], &wishes[count]);
	if (code != EXIT_OK)
		return code;
	code = guest_read(&change.guest, operands[0], deadline);
	change.plan = (struct plan){
		.subject = operands[0],
		.self = change.guest.self,
		.hosts = change.guest.all,
	};
	if (code == EXIT_OK) {
		change.plan.locate = shell_command(
			"crm_resource --quiet --locate --resource %s", change.guest.id);
		code = plan_all(&change, wishes, count, news);
	}
	if (code == EXIT_OK)
		code = begin(&change, news, count);
	for (int i = 0; i < count; i++)
		free(news[i]);
	free(change.text);
	guest_free(&change.guest);
	return code;
}

const struct subcommand change_subcommand = {
	.name = "change",
	.operands = "GUEST CHANGE ...",
	.least = 2,
	.most = 1 + WISHES,
	.summary = "Change a guest's disks, memory, CPUs and network cards",
	.text = "vda=+10G makes a disk larger, while the guest runs. memory=4G and vcpus=4 count at once if the guest can take them, else from its next start; it says which. net=+br1 adds a network card, and net=- with a MAC address removes one. vda@fast moves a disk on a mirror to the volume group fast. disk=+20G adds a disk, and vdb=- removes one. The guest's file is then the same on all nodes. If the call is cut off, the same command goes on.",
	.options = rows,
	.run = run,
};
