// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * change: gives a guest other sizes and devices. What is wanted is read first, then all of it is
 * checked, so that a call does all or nothing.
 */
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "base/value.h"
#include "base/xml.h"
#include "change.h"

#define WISHES 32

#define EXAMPLES "vda=+10G, memory=4G, vcpus=2, net=+br1"

static const struct param rows[] = {
	PLAN_OPTIONS,
	{ .more = verb_common },
};

static enum verb_code read_amount(const char *word, const char *text, struct change_wish *ret)
{
	ret->more = *text == '+';
	if (ret->more && ret->kind == CHANGE_MEMORY)
		return verb_refuse(
			0, "memory=4G", "'%s' does not say how much it is to have", word);
	if (value_size(text + ret->more, 1, &ret->amount) == 0 && ret->amount >= 1 << 20)
		return VERB_DONE;
	return verb_refuse(0, "a size is written 10G, or +10G for so much more",
		"'%s' has no size that makes sense", word);
}

static enum verb_code read_number(const char *word, const char *text, struct change_wish *ret)
{
	long number;

	if (value_integer(text, &number) < 0 || number < 1 || number > 512)
		return verb_refuse(0, "vcpus=2", "'%s' has no number that makes sense", word);
	ret->amount = number;
	return VERB_DONE;
}

/* net=+br1 and net=-52:54:00:12:34:56 */
static enum verb_code read_card(const char *word, const char *text, struct change_wish *ret)
{
	ret->kind = *text == '-' ? CHANGE_DROP_CARD : CHANGE_ADD_CARD;
	ret->place = text + 1;
	if ((*text == '-' || *text == '+') && text[1] && value_text(text) == 0)
		return VERB_DONE;
	return verb_refuse(0, "net=+br1 adds one to that bridge, net=-MAC removes one",
		"'%s' says neither + nor -", word);
}

enum verb_code change_read(const char *word, struct change_wish *ret)
{
	size_t length = strcspn(word, "=@");
	const char *value = word + length + 1;

	*ret = (struct change_wish){ .kind = CHANGE_SIZE };
	if (!length || length >= sizeof(ret->disk) || !word[length] || !*value)
		return verb_refuse(0, EXAMPLES, "'%s' is no change", word);
	snprintf(ret->disk, sizeof(ret->disk), "%.*s", (int)length, word);
	if (word[length] == '@') {
		ret->kind = CHANGE_MOVE;
		ret->place = value;
		return VERB_DONE;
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
		return VERB_DONE;
	}
	return read_amount(word, value, ret);
}

void change_tell(struct change *change, const char *what, const char *format, ...)
{
	char line[REASON_MAX];
	va_list args;

	va_start(args, format);
	vsnprintf(line, sizeof(line), format, args);
	va_end(args);
	fprintf(change->news, "  %-7s ", what);
	plain_print(change->news, line);
	fputc('\n', change->news);
}

const char *change_step(struct change *change, const char *old, const char *new)
{
	const char *unit = strchr(old, ' '), *other = strchr(new, ' ');

	return unit && other && strcmp(unit, other) == 0
		       ? plan_text(&change->plan, "%.*s -> %s", (int)(unit - old), old, new)
		       : plan_text(&change->plan, "%s -> %s", old, new);
}

enum verb_code change_plan(struct change *change, const struct change_wish *wish)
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
static enum verb_code check(const struct guest *guest)
{
	if (!guest->primitive)
		return verb_refuse(0, "relevo status lists them", "the cluster has no guest '%s'",
			guest->name);
	if (!guest->xml)
		return verb_refuse(0, "copy it from a backup, or mend it",
			"'%s' of guest '%s' is missing, or is no XML of libvirt's", guest->file,
			guest->name);
	for (int i = 0; i < guest->count; i++)
		if (*guest_job(guest, i))
			return verb_refuse(0, "try again when that has ended",
				"'%s' has a job on '%s': %s", guest->name, guest->hosts[i],
				guest_job(guest, i));
	return VERB_DONE;
}

/*
 * Writes the new file on all hosts, whole or not at all. The copy that was read is the last: while
 * another one is old, the same command finds its work undone.
 */
static void plan_file(struct change *change)
{
	const struct guest *guest = &change->guest;
	struct plan *plan = &change->plan;
	const char *file = plan_word(plan, guest->file);
	/* Its folder may be one that the hosts share. */
	const char *new = plan_text(plan, "%s.$(uname -n).new", file);
	struct guest_lines lines = { 0 }, last;

	lines.input = guest_join(plan, change->text, "");
	if (!*lines.input || lines.input[strlen(lines.input) - 1] != '\n')
		lines.input = plan_text(plan, "%s\n", lines.input);
	for (int i = 0; i < guest->count; i++) {
		size_t size;
		const char *old = host_part(guest->said[i], "file", &size);

		lines.line[i] = plan_text(
			plan, "{ umask 077; cat >%s; sync %s; mv %s %s; }", new, new, new, file);
		/* It may have passwords, which nobody is to see among a process's arguments. */
		lines.old[i] = size ? plan_text(plan, "%.*s", (int)size, old) : NULL;
		lines.undo[i] = plan_text(plan,
			size ? "(umask 077; cat >%s)\nmv %s %s" : "rm -f %s %s %s", new, new, file);
	}
	last = lines;
	for (int i = 0; i < guest->count; i++)
		(i == guest->source ? &lines : &last)->line[i] = NULL;
	guest_type_each(plan, guest, &lines, NULL, false);
	guest_type_each(plan, guest, &last, NULL, false);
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
static enum verb_code plan_all(
	struct change *change, const struct change_wish wishes[], int count, char *news[])
{
	enum verb_code code = check(&change->guest);

	for (int final = 0; final < 2; final++) {
		for (int i = 0; i < count && code == VERB_DONE; i++) {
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
		if (!final && code == VERB_DONE)
			put_in_order(change);
	}
	return code;
}

static enum verb_code begin(struct change *change, char *const news[], int count)
{
	enum verb_code code;

	if (!plan_wanted.print) {
		tell_guest(&change->guest);
		for (int i = 0; i < count; i++)
			fputs(news[i], stdout);
	}
	if (!change->plan.steps)
		return VERB_DONE;
	code = plan_begin(&change->plan);
	if (code == VERB_DONE && !plan_wanted.print)
		verb_say(change->guest.name, "changed");
	return code;
}

static enum verb_code run(char *const operands[], const struct deadline *deadline)
{
	static struct change change;
	struct change_wish wishes[WISHES];
	char *news[WISHES] = { NULL };
	enum verb_code code = VERB_DONE;
	int count = 0;

	for (; operands[count + 1] && code == VERB_DONE; count++)
		code = change_read(operands[count + 1], &wishes[count]);
	if (code != VERB_DONE)
		return code;
	code = guest_read(&change.guest, operands[0], deadline);
	change.plan = (struct plan){
		.verb = "change",
		.guest = operands[0],
		.self = change.guest.self,
		.hosts = change.guest.all,
	};
	if (code == VERB_DONE) {
		change.plan.locate =
			plan_text(&change.plan, "crm_resource --quiet --locate --resource %s",
				plan_word(&change.plan, change.guest.id));
		code = plan_all(&change, wishes, count, news);
	}
	if (code == VERB_DONE)
		code = begin(&change, news, count);
	for (int i = 0; i < count; i++)
		free(news[i]);
	plan_free(&change.plan);
	plan_free(&change.early);
	free(change.text);
	guest_free(&change.guest);
	return code;
}

const struct verb verb_change = {
	.name = "change",
	.operands = "GUEST CHANGE ...",
	.least = 2,
	.most = 1 + WISHES,
	.summary = "Change a guest's disks, memory, CPUs and network cards",
	.text = "vda=+10G makes a disk larger, while the guest runs. memory=4G and vcpus=4 count at once if the guest can take them, else from its next start; it says which. net=+br1 adds a network card, and net=- with a MAC address removes one. vda@fast moves a disk on a mirror to the volume group fast. disk=+20G adds a disk, and vdb=- removes one. The guest's file is then the same on all nodes. If the call is cut off, the same command goes on.",
	.options = rows,
	.run = run,
};
