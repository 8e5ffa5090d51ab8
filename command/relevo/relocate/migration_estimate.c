// SPDX-License-Identifier: GPL-2.0-or-later
/* migration_estimate: the VMs share one link, so their durations add up, also in parallel. */
#include "relocate/migration_estimate.h"

#include "base/value.h"
#include "cli/common.h"
#include "cli/format.h"
#include "cluster/history.h"
#include "cluster/session.h"
#include "relocate/migration_limit.h"
#include "remote/shell.h"
#include "remote/ssh.h"

#define QUERY_MS 5000

#define ASSUMED_MBIT 1000
#define STREAM_MBIT  10000 /* a migration is a single stream, which a faster link does not help */
#define SETUP_MS     2000  /* starting QEMU on the target, and the dual-primary phase */
#define NUMBER_MAX   (1L << 30)

/* The agent keeps a part of migrate_to's timeout for aborting the migration. */
#define USABLE_PERCENT 75

/* A positive number, or 0. */
static long parse_number(const char *text)
{
	long number;

	if (!text || value_integer(text, &number) < 0)
		return 0;
	return number > 0 && number <= NUMBER_MAX ? number : 0;
}

/* In MiB; 0 if unknown. The agents record the memory as utilization. */
static long find_memory(const xmlNode *primitive)
{
	long mib = parse_number(cib_option(primitive, "utilization", "host_memory"));

	return mib ? mib : parse_number(cib_option(primitive, "utilization", "hv_memory"));
}

/* The target's name or address in the migration network. */
static const char *find_target_address(const xmlNode *cib, const xmlNode *primitive, const char *to)
{
	const char *attribute = cib_parameter(primitive, "node_ip_attribute");
	int length = (int)strcspn(to, ".");

	cib_each_node (node, cib) {
		const char *address = cib_option(node, "instance_attributes", attribute);

		if (*attribute && address && xml_is(node, "uname", to))
			return address;
	}
	return arena_printf("%.*s%s%s", length, to,
		cib_parameter(primitive, "migration_network_suffix"), to + length);
}

/* In Mbit/s; 0 if the source cannot be asked, or its interface reports no speed. */
static long query_link_speed(const xmlNode *cib, const struct migration *vm)
{
	const char *address = find_target_address(cib, cib_find_primitive(cib, vm->id), vm->to);
	auto_free char *reply = host_run(session_self(), vm->from,
		shell_command("relevo_link_speed %s", address), QUERY_MS, NULL);

	if (reply)
		reply[strcspn(reply, "\n")] = '\0';
	return parse_number(reply);
}

static long transfer_ms(const xmlNode *primitive, long mbit)
{
	double mib_per_s = (double)(mbit < STREAM_MBIT ? mbit : STREAM_MBIT) * 1e6 / 8 / (1 << 20);
	long cap = parse_number(cib_parameter(primitive, "migration_speed"));

	if (cap && (double)cap < mib_per_s)
		mib_per_s = (double)cap;
	return SETUP_MS + (long)((double)find_memory(primitive) * 1000 / mib_per_s);
}

/* The last migration knows the real link, but the VM may use more memory by now. */
void migrations_estimate(struct migrations *migrations, const xmlDoc *cib)
{
	const xmlNode *root = xmlDocGetRootElement(cib);
	long mbit = -1, mib = 0;
	bool has_history = false;

	for (int i = 0; i < migrations->count; i++) {
		struct migration *vm = &migrations->each[i];
		const xmlNode *primitive = cib_find_primitive(root, vm->id);
		long last_ms = history_duration(root, vm->from, vm->id, "migrate_to");

		if (!vm->is_vm)
			continue;
		if (find_memory(primitive) && mbit < 0)
			mbit = query_link_speed(root, vm);
		if (find_memory(primitive))
			vm->estimate_ms = transfer_ms(primitive, mbit ? mbit : ASSUMED_MBIT);
		mib += find_memory(primitive);
		if (last_ms > vm->estimate_ms) {
			vm->estimate_ms = last_ms;
			has_history = true;
		}
		if (!vm->estimate_ms)
			return;
	}
	if (has_history)
		migrations->basis = "earlier migrations";
	else if (mib)
		migrations->basis = arena_printf("%s of memory, %s link of %ld Mbit/s",
			format_size((long long)mib << 20), mbit ? "a" : "an assumed",
			mbit ? mbit : ASSUMED_MBIT);
}

static void warn_of_timeout(
	const struct migration *vm, const xmlDoc *cib, long long duration_ms, FILE *output)
{
	long timeout_ms =
		cib_timeout(cib_find_primitive(xmlDocGetRootElement(cib), vm->id), "migrate_to");

	if (duration_ms > (long long)timeout_ms * USABLE_PERCENT / 100)
		cli_print_line(output,
			"  %s may be restarted instead: its migration may take %lld s, and needs a migrate_to timeout of %lld s, not %ld s",
			vm->id, duration_ms / 1000, duration_ms / 10 / USABLE_PERCENT + 1,
			timeout_ms / 1000);
}

/* The time that a VM needs while it shares the link with the others that migrate at once. */
static long long shared_duration(const struct migration *vm, int at_once, long long total_ms)
{
	long long duration_ms = (long long)vm->estimate_ms * at_once;

	return duration_ms < total_ms ? duration_ms : total_ms;
}

void migrations_describe(
	const struct migrations *migrations, const xmlDoc *cib, long limit_ms, FILE *output)
{
	int vms = migrations_count_vms(migrations), at_once = migration_limit_concurrency(cib, vms);
	const char *subject = vms > 1 ? arena_printf("%d VMs migrate, %d at a time,", vms, at_once)
				      : "1 VM migrates";
	long long total_ms = 0;

	if (!vms)
		return;
	if (!migrations->basis) {
		cli_print_line(output,
			"  %s in an unknown time: the cluster has not recorded %s memory", subject,
			vms > 1 ? "their" : "its");
		return;
	}
	for (int i = 0; i < migrations->count; i++)
		total_ms += migrations->each[i].estimate_ms;
	cli_print_line(output, "  %s in about %s (estimated from %s)", subject,
		format_age((total_ms + 999) / 1000), migrations->basis);
	for (int i = 0; i < migrations->count; i++)
		if (migrations->each[i].is_vm)
			warn_of_timeout(&migrations->each[i], cib,
				shared_duration(&migrations->each[i], at_once, total_ms), output);
	if (total_ms > limit_ms)
		cli_print_line(output, "  that is longer than --limit: add --limit=%lldm",
			total_ms / 30000 + 1);
}
