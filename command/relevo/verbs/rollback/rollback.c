// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relevo rollback: copies this host's snapshot onto the VM's devices, through DRBD. The snapshot
 * does not change by that, so the command can be repeated on any host of the VM.
 */

#include "cli/common.h"
#include "cli/format.h"
#include "cli/prompt.h"
#include "cli/subcommand.h"
#include "cli/xml_edit.h"
#include "cluster/data_records.h"
#include "guest/guest_parts.h"
#include "guest/guest_read.h"
#include "relocate/disk_rewrite.h"
#include "remote/plan_run.h"
#include "storage/saved_memory.h"
#include "storage/vm_rollback.h"
#include "storage/vm_snapshot.h"
#include "verbs/rollback/rollback_definition.h"
#include "verbs/subcommands.h"

#define NOTE_DEFINED "defined" /* all hosts have the snapshot's definition */

static struct {
	bool stopped, keep_definition, ignore_difference;
} options;

static const struct param rows[] = {
	{
		.name = "stopped",
		.flag = &options.stopped,
		.fallback = "false",
		.summary = "Do not start the VM afterwards.",
	},
	{
		.name = "keep_definition",
		.flag = &options.keep_definition,
		.fallback = "false",
		.summary = "Keep the present definition, such as the memory and the network cards.",
	},
	{
		.name = "ignore_difference",
		.flag = &options.ignore_difference,
		.fallback = "false",
		.summary = "Use this host's snapshot even if that of the other host differs.",
	},
	REWRITE_OPTIONS,
	{ .more = common_options },
};

struct rollback {
	struct guest guest;
	long long time; /* of the snapshot */
	struct rollback_disks disks;
	struct rollback_proof *proof;
	struct plan definition;
	struct disk_rewrite rewrite;
};

/* The VM is read again under its lock, which is held until this process ends. */
static enum exit_code read_locked(struct guest *guest, const char *name)
{
	enum exit_code code = guest_read_online(guest, name);

	if (code != EXIT_OK || vm_snapshot_check_guest(guest) != EXIT_OK ||
		plan_lock(&(struct plan){
			.subject = guest->id, .self = guest->self, .hosts = guest->all }) < 0)
		return EXIT_REFUSED;
	code = guest_read_online(guest, name);
	return code == EXIT_OK ? vm_snapshot_check_guest(guest) : code;
}

static enum exit_code confirm(const struct rollback *rollback)
{
	const char *name = rollback->guest.name;
	bool boots = !options.stopped && !rollback->rewrite.keeps_generation;

	printf("%s returns to its snapshot of %s, and loses all that it has written since.\n", name,
		format_date(rollback->time));
	if (*rollback->guest.on)
		printf("It will be stopped%s.\n", boots ? ", and boots afterwards" : "");
	else if (boots && rollback->rewrite.starts)
		printf("It boots afterwards, because it ran before the interrupted command; --stopped prevents that.\n");
	if (rollback->definition.steps)
		printf("Its definition %s is rolled back too.\n", rollback->guest.file);
	for (int i = 0; i < rollback->disks.later.count; i++)
		printf("Disk %s is newer than the snapshot, and stays as it is.\n",
			rollback->disks.later.word[i]);
	return cli_confirm(role_options.yes, name, stdout);
}

/* Runs once all devices are open, and before the first is written. */
static enum exit_code begin_writing(void *data)
{
	struct rollback *rollback = data;
	const struct guest *guest = &rollback->guest;
	enum exit_code code = saved_memory_set_aside(guest->uri, guest->domain, guest->id);

	if (code == EXIT_OK)
		code = disk_rewrite_mark(&rollback->rewrite, &rollback->disks.saved);
	/* This comes first, so that a host that is lost during the copy has it. */
	if (code == EXIT_OK && rollback->definition.steps)
		code = plan_run(&rollback->definition);
	if (code == EXIT_OK && rollback->definition.steps)
		disk_rewrite_note(&rollback->rewrite, NOTE_DEFINED);
	return code;
}

/* A definition with a new generation ID would differ at each attempt, and so need both hosts. */
static enum exit_code prepare_definition(struct rollback *rollback)
{
	const struct guest *guest = &rollback->guest;
	struct disk_rewrite *rewrite = &rollback->rewrite;
	enum exit_code code = EXIT_OK;

	/* The marks prove that the VM has not run since. */
	if (rewrite->incomplete.count &&
		words_contain(&rewrite->operation->earlier_notes, NOTE_DEFINED))
		words_add(&rewrite->operation->notes, NOTE_DEFINED);
	else if (!options.keep_definition)
		code = rollback_plan_definition(&rollback->definition, guest, rollback->time);
	else if (*xml_text(xml_child(xmlDocGetRootElement(guest->xml), "genid")))
		disk_rewrite_keep_generation(rewrite);
	return code == EXIT_OK ? plan_verify(&rollback->definition) : code;
}

static enum exit_code prepare(struct rollback *rollback)
{
	const struct guest *guest = &rollback->guest;
	enum exit_code code;

	rollback->proof = vm_rollback_prove(guest, options.ignore_difference, &rollback->disks);
	if (!rollback->proof)
		return EXIT_REFUSED;
	rollback->time = snapshot_record_read(guest->primitive).time;
	rollback->definition = (struct plan){
		.subject = guest->id, .self = guest->self, .hosts = guest->all, .is_locked = true
	};
	code = disk_rewrite_begin(&rollback->rewrite, guest->id, REWRITE_TOPIC);
	if (code == EXIT_OK)
		code = prepare_definition(rollback);
	if (code == EXIT_OK)
		code = disk_rewrite_check_stop(&rollback->rewrite, !options.stopped);
	return code == EXIT_OK ? confirm(rollback) : code;
}

/* A VM keeps running while its snapshot is checked. The volumes of a stopped one may be inactive.
 */
static enum exit_code roll_back(struct rollback *rollback)
{
	enum exit_code code = *rollback->guest.on ? vm_rollback_read(rollback->proof) : EXIT_OK;

	if (code == EXIT_OK)
		code = disk_rewrite_stop(&rollback->rewrite);
	if (code == EXIT_OK)
		code = vm_rollback_write(rollback->proof, begin_writing, rollback);
	return disk_rewrite_end(&rollback->rewrite, code, !options.stopped);
}

static enum exit_code run_rollback(char *const operands[])
{
	static struct rollback rollback;
	const char *name = operands[0];
	enum exit_code code = read_locked(&rollback.guest, name);

	if (code == EXIT_OK)
		code = prepare(&rollback);
	if (code == EXIT_OK)
		code = roll_back(&rollback);
	if (code == EXIT_OK)
		cli_report(name,
			"rolled back%s. The snapshot stays until: relevo snapshot %s --delete",
			rollback.rewrite.starts ? "" : ", and stopped", name);
	return code;
}

static const struct argument_help argument_help[] = { { "GUEST", "The name of the VM." }, { 0 } };

const struct subcommand rollback_subcommand = {
	.name = "rollback",
	.operands = "GUEST",
	.least = 1,
	.most = 1,
	.summary = "Return a VM to its snapshot",
	.text = "Stops the VM, returns its disks, firmware state and definition to those of "
		"relevo snapshot, and starts it again. A VM that you have stopped stays so. "
		"It asks for the VM's name as confirmation.\n"
		"Run it on either host of the VM; the other one may be down. After an "
		"interruption the VM cannot start until you repeat the command, on either host.",
	.arguments = argument_help,
	.examples = "relevo rollback web\n"
		    "relevo rollback web --force --yes\n",
	.exit_status[EXIT_OK] = "The VM is rolled back.",
	.exit_status[EXIT_PROBLEM] = "The rollback failed, or the VM did not start.",
	.options = rows,
	.run = run_rollback,
};
