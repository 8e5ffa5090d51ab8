// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * domain_tuning: gives a guest its memory and vCPUs, by the helper tune, and pins it to CPUs; and
 * tells the cluster how much of a node it needs, by crm_resource, as pacemaker has no public C
 * interface for it.
 */
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/helper.h"
#include "base/log.h"
#include "base/parallel.h"
#include "base/state.h"
#include "cib/pacemaker.h"
#include "cpu/cpu.h"
#include "domain.h"
#include "domain_helper.h"
#include "domain_tuning.h"
#include "drbd/failover_marker.h"
#include "guest/guest_status.h"
#include "guest/qemu.h"
#include "guest/xen.h"

/* How soon it is tried again after an error, in ms. */
#define RETRY_INTERVAL 60000
/* How long one call of crm_resource may take, in ms; it usually takes about 20. */
#define CALL_TIMEOUT 15000
/* How long the process that writes all attributes may take, in seconds. */
#define UPDATE_TIMEOUT 60

#define SEEN_MAX 80

/* The state beside the instance's, or an empty one. */
static void load_state(struct state *state, const char *name)
{
	char beside[192];

	snprintf(beside, sizeof(beside), "%s.utilization", name);
	state_load(state, beside);
}

/*
 * Finds the file that says how large the guest is. True if it is the one that libvirt keeps of a
 * guest that runs here, false if it is the guest's own at `path`.
 */
static bool find_file(const struct domain *domain, const char *path, char ret[PATH_MAX])
{
	const char *folder = qemu_is_here(domain->uri)  ? DOMAIN_STATUS_DIR
			     : xen_is_here(domain->uri) ? DOMAIN_STATUS_XEN
							: NULL;

	if (folder)
		snprintf(ret, PATH_MAX, "%s/%s.xml", folder, domain->name);
	else
		snprintf(ret, PATH_MAX, "%s", path ? path : "");
	return folder;
}

/* What is done with an attribute: 0 nothing, 1 it is written, 2 it is removed. */
static int make_digit(bool wanted, bool unset)
{
	return wanted ? 1 : unset ? 2 : 0;
}

/* A text that changes with the file and with what is wanted of it. 0 or -errno. */
static int make_fingerprint(
	const char *path, const struct domain_utilization *wanted, char seen[SEEN_MAX])
{
	struct stat status;

	if (stat(path, &status) < 0)
		return -errno;
	snprintf(seen, SEEN_MAX, "%lld.%ld %lld %d%d%d", (long long)status.st_mtim.tv_sec,
		status.st_mtim.tv_nsec, (long long)status.st_ino,
		make_digit(wanted->cpu, wanted->unset_cpu),
		make_digit(wanted->host_memory, wanted->unset_host_memory),
		make_digit(wanted->hv_memory, wanted->unset_hv_memory));
	return 0;
}

/* Must the attributes be written now? Notes in the state that it is tried. */
static bool is_due(const struct domain *domain, const struct domain_utilization *wanted,
	const char *path, const char *name, bool is_new)
{
	char file[PATH_MAX], seen[SEEN_MAX], known[SEEN_MAX], now[24];
	struct state state;

	if (!wanted->cpu && !wanted->host_memory && !wanted->hv_memory && !wanted->unset_cpu &&
		!wanted->unset_host_memory && !wanted->unset_hv_memory)
		return false;
	if (!pacemaker_has_cib() || (!find_file(domain, path, file) && !is_new))
		return false;
	load_state(&state, name);
	if (is_new)
		state.text[0] = '\0';
	else if (make_fingerprint(file, wanted, seen) < 0 ||
		 (state_get(&state, "seen", known, sizeof(known)) && strcmp(known, seen) == 0))
		return false;
	if (failover_marker_is_set()) { /* a monitor does it once the other VMs run, too */
		if (is_new)
			state_save(&state);
		return false;
	}
	if (state_get(&state, "tried", known, sizeof(known)) &&
		deadline_now() - atoll(known) < RETRY_INTERVAL)
		return false;
	snprintf(now, sizeof(now), "%lld", deadline_now());
	return state_set(&state, "tried", now) == 0 && state_save(&state) == 0;
}

/* How crm_resource ended. */
enum written { WRITTEN, NO_CLUSTER };

/* Stands for the value of an attribute that is removed. */
static const char removed[] = "removed";

/* Writes or removes one attribute: an enum written, or -errno and the reason. */
static int write_attribute(struct domain *domain, const char *instance, const char *name,
	const char *value, const struct deadline *deadline)
{
	const char *set[] = { "crm_resource", "--resource", instance, "--utilization",
		"--set-parameter", name, "--parameter-value", value, NULL };
	const char *unset[] = { "crm_resource", "--resource", instance, "--utilization",
		"--delete-parameter", name, NULL };
	struct pacemaker_call call = { .argv = value == removed ? unset : set };
	int r = pacemaker_run(&call, deadline_within(deadline, CALL_TIMEOUT), NULL);

	/* From 2.1.8 on, Pacemaker also gives this answer if the attribute is already gone. */
	if (r == PACEMAKER_NO_SUCH && value == removed)
		return WRITTEN;
	if (r == PACEMAKER_AWAY || r == PACEMAKER_NO_SUCH)
		return NO_CLUSTER;
	if (r != PACEMAKER_DONE)
		return domain_fail(domain, r < 0 ? r : -EIO, "%s", call.why);
	return WRITTEN;
}

struct attribute {
	bool wanted, unset;
	const char *name, *value;
};

/*
 * True if the CIB has all these values, as it does after a failover. One query costs much less than
 * a crm_resource for each attribute, which evaluates the whole CIB while other VMs wait to start.
 */
static bool is_stored(const char *instance, const struct attribute rows[], size_t count,
	const struct deadline *deadline)
{
	char path[1024];
	const char *argv[] = { PACEMAKER_CIB, "--no-children", "--xpath", path, NULL };
	struct pacemaker_call call = { .argv = argv };
	size_t used = (size_t)snprintf(
		path, sizeof(path), "/cib/configuration/resources//primitive[@id='%s']", instance);

	for (size_t i = 0; i < count && used < sizeof(path); i++)
		if (rows[i].wanted)
			used += (size_t)snprintf(path + used, sizeof(path) - used,
				"[utilization/nvpair[@name='%s' and @value='%s']]", rows[i].name,
				rows[i].value);
		else if (rows[i].unset)
			used += (size_t)snprintf(path + used, sizeof(path) - used,
				"[not(utilization/nvpair[@name='%s'])]", rows[i].name);
	return used < sizeof(path) && pacemaker_run(&call, deadline_within(deadline, CALL_TIMEOUT),
					      NULL) == PACEMAKER_DONE;
}

/*
 * Writes the attributes that differ from what was written last. `size` is the helper's answer: the
 * number of vCPUs, a blank, and MiB of memory. As write_attribute().
 */
static int write_changed(struct domain *domain, const struct domain_utilization *wanted,
	const char *instance, const char *size, struct state *state,
	const struct deadline *deadline)
{
	char vcpus[24], mib[24], known[SEEN_MAX];
	const struct attribute rows[] = {
		{ wanted->cpu, wanted->unset_cpu, "cpu", vcpus },
		{ wanted->host_memory, wanted->unset_host_memory, "host_memory", mib },
		{ wanted->hv_memory, wanted->unset_hv_memory, "hv_memory", mib },
	};
	int r = WRITTEN;
	bool stored;

	if (sscanf(size, "%23s %23s", vcpus, mib) != 2)
		return domain_fail(domain, -EPROTO, "'%s' is not a size of a guest", size);
	stored = !state_get(state, "seen", known, sizeof(known)) &&
		 is_stored(instance, rows, ARRAY_SIZE(rows), deadline);
	for (size_t i = 0; r == WRITTEN && i < ARRAY_SIZE(rows); i++) {
		const char *value = rows[i].wanted ? rows[i].value : removed;

		if (!rows[i].wanted && !rows[i].unset)
			continue;
		if (state_get(state, rows[i].name, known, sizeof(known)) &&
			strcmp(known, value) == 0)
			continue;
		if (!stored)
			r = write_attribute(domain, instance, rows[i].name, value, deadline);
		if (r == WRITTEN)
			r = state_set(state, rows[i].name, value);
	}
	return r;
}

/* What the process that writes the attributes needs. */
struct task {
	struct domain *domain;
	const struct domain_utilization *wanted;
	const char *path, *name, *instance;
};

static void write_attributes(void *data)
{
	struct deadline deadline = deadline_start(UPDATE_TIMEOUT * 1000);
	struct task *task = data;
	struct domain *domain = task->domain;
	char file[PATH_MAX], seen[SEEN_MAX], known[8];
	const char *const fields[] = { file, "size", NULL };
	struct answer size;
	struct state state;
	bool failed_before;
	int r;

	load_state(&state, task->name);
	failed_before = state_get(&state, "failed", known, sizeof(known));
	find_file(domain, task->path, file);
	if (make_fingerprint(file, task->wanted, seen) < 0) /* before the file is read */
		return;
	domain->guard = NULL; /* this call may hang without blocking those of the agent */
	r = domain_run_helper(domain, "xml", fields, &deadline, &size);
	if (r == 0)
		r = write_changed(
			domain, task->wanted, task->instance, size.text, &state, &deadline);
	if (r == WRITTEN) {
		state_set(&state, "seen", seen);
		state_set(&state, "tried", NULL);
	}
	state_set(&state, "failed", r < 0 ? "yes" : NULL);
	state_save(&state);
	if (r < 0 && !failed_before)
		log_line(LOG_WARNING, "cannot set the utilization attributes of guest '%s': %s",
			domain->name, domain->why);
}

void domain_utilization_update(struct domain *domain, const struct domain_utilization *wanted,
	const char *path, const char *name, const char *instance, bool is_new)
{
	struct task task = { domain, wanted, path, name, instance };

	if (is_due(domain, wanted, path, name, is_new))
		detached_run(write_attributes, &task, UPDATE_TIMEOUT);
}

#define ONLINE "/sys/devices/system/cpu/online"
#define LOCK   "cpus"

/* What is left for the helper's answer when a guest has used up its time, in ms. */
#define ANSWER_TIME 500

/* The CPUs of each vCPU, and of the emulator. */
struct plan {
	cpu_set_t vcpus[CPU_MAX], emulator;
	int count;
};

static bool is_word(const char *cpus, const char *word)
{
	return strcmp(cpus, word) == 0;
}

static bool is_list(const char *cpus)
{
	return *cpus && !is_word(cpus, "off") && !is_word(cpus, "auto") && !is_word(cpus, "spread");
}

const char *domain_pinning_fault(const char *cpus)
{
	const char *why = NULL;
	int ids[CPU_MAX];

	if (is_list(cpus))
		cpu_list_parse(cpus, ids, &why);
	return why;
}

/* The CPUs that are online. 0 or -errno. */
static int read_online(cpu_set_t *ret)
{
	char text[4096];
	ssize_t size = file_read(ONLINE, text, sizeof(text) - 1);

	if (size < 0)
		return (int)size;
	text[size] = '\0';
	text[strcspn(text, "\n")] = '\0';
	return cpu_set_parse(text, ret);
}

/*
 * Asks libvirt how many vCPUs the guest has (0: it does not run), and which CPUs other guests are
 * pinned to: "COUNT LIST LIST...".
 */
static int ask_for_vcpus(struct domain *domain, int *ret_vcpus, struct answer *ret_pins,
	const struct deadline *deadline)
{
	const char *const fields[] = { "others", domain->uri, domain->uuid, domain->name, NULL };
	int r = domain_run_helper(domain, "tune", fields, deadline, ret_pins);

	log_trace("libvirt: vCPUs of '%s', others' CPUs: %s", domain->name, ret_pins->text);
	if (r == 0)
		*ret_vcpus = atoi(ret_pins->text);
	return r;
}

/*
 * Marks the CPUs that other guests are pinned to, and adds their vCPUs to `load`: the lists after
 * the first word of `pins`.
 */
static void mark_taken(struct cpu *cpus, int count, char *pins, int load[])
{
	char *list;

	strsep(&pins, " ");
	while ((list = strsep(&pins, " "))) {
		cpu_set_t set;

		if (cpu_set_parse(list, &set) < 0 || cpu_is_everywhere(cpus, count, &set))
			continue;
		for (int i = 0; i < count; i++) {
			load[i] += CPU_ISSET((size_t)cpus[i].id, &set) != 0;
			cpus[i].taken = load[i] > 0;
		}
	}
}

/* Reads this machine's CPUs; under Xen the host's, as dom0 sees only its own virtual ones. */
static int read_topology(struct domain *domain, struct cpu *ret, const struct deadline *deadline)
{
	const char *const host[] = { "cpus", domain->uri, "", "", NULL };
	const char *const fields[] = { "", NULL };
	bool in_xen = xen_is_here(domain->uri);
	struct answer answer;
	int r = domain_run_helper(
		domain, in_xen ? "tune" : "topology", in_xen ? host : fields, deadline, &answer);

	log_trace("CPUs here: %s", answer.text);
	if (r == 0)
		r = cpu_parse(answer.text, ret);
	if (r == -EINVAL)
		domain_fail(domain, r, "the list of this node's CPUs cannot be parsed");
	return r;
}

/* The CPUs of the node, or of the Xen host, that are online. 0, or -errno and the reason. */
static int find_online(struct domain *domain, cpu_set_t *ret, const struct deadline *deadline)
{
	struct cpu cpus[CPU_MAX];
	int count;

	if (!xen_is_here(domain->uri)) {
		int r = read_online(ret);

		return r < 0 ? domain_fail(domain, r, "cannot read '" ONLINE "'") : r;
	}
	count = read_topology(domain, cpus, deadline);
	CPU_ZERO(ret);
	for (int i = 0; i < count; i++)
		if (cpus[i].online)
			CPU_SET((size_t)cpus[i].id, ret);
	return count < 0 ? count : 0;
}

int domain_pinning_check(struct domain *domain, const char *cpus, const struct deadline *deadline)
{
	int ids[CPU_MAX], count;
	const char *why;
	cpu_set_t online;

	if (!is_list(cpus) || find_online(domain, &online, deadline) < 0)
		return 0;
	count = cpu_list_parse(cpus, ids, &why);
	for (int i = 0; i < count; i++)
		if (!CPU_ISSET((size_t)ids[i], &online))
			return domain_fail(domain, -ENODEV, "CPU %d of cpus=%s is not online here",
				ids[i], cpus);
	return 0;
}

/* All CPUs of the plan's vCPUs. */
static void collect_used(const struct plan *plan, cpu_set_t *ret)
{
	CPU_ZERO(ret);
	for (int i = 0; i < plan->count; i++)
		CPU_OR(ret, ret, &plan->vcpus[i]);
}

/*
 * CPUs for each vCPU that no other guest is pinned to, or with `may_share` the least used cores. 0;
 * 1 if there are too few; or -errno.
 */
static int plan_auto(
	struct domain *domain, bool may_share, struct plan *plan, const struct deadline *deadline)
{
	struct cpu cpus[CPU_MAX];
	int load[CPU_MAX] = { 0 };
	int count = read_topology(domain, cpus, deadline), vcpus, r;
	struct answer pins;
	cpu_set_t used;

	if (count < 0)
		return count;
	r = ask_for_vcpus(domain, &vcpus, &pins, deadline);
	if (r < 0)
		return r;
	if (vcpus)
		plan->count = vcpus;
	mark_taken(cpus, count, pins.text, load);
	if (plan->count <= CPU_MAX)
		r = may_share ? cpu_spread(cpus, count, load, plan->count, plan->vcpus)
			      : cpu_plan(cpus, count, plan->count, plan->vcpus);
	if (r > 1)
		log_line(LOG_INFO, "guest '%s' shares cores: up to %d vCPUs are pinned to one",
			domain->name, r);
	if (plan->count > CPU_MAX || r < 0)
		return domain_fail(domain, 1,
			"this node has fewer than %d CPUs to which no other guest is pinned",
			plan->count);
	collect_used(plan, &used);
	cpu_rest(cpus, count, &used, &plan->emulator);
	return 0;
}

/* How many of the guest's vCPUs a plan can hold. */
static int limit_vcpus(const struct domain *domain, int vcpus)
{
	if (vcpus <= CPU_MAX)
		return vcpus;
	log_line(LOG_WARNING, "'cpus' applies only to the first %d of the %d vCPUs of guest '%s'",
		CPU_MAX, vcpus, domain->name);
	return CPU_MAX;
}

/* A CPU of the list for each vCPU; the emulator gets those that are left over, or all. */
static int plan_list(
	struct domain *domain, const char *cpus, struct plan *plan, const struct deadline *deadline)
{
	int ids[CPU_MAX], vcpus, count, r = domain_pinning_check(domain, cpus, deadline);
	struct answer unused;
	const char *why;

	if (r == 0)
		r = ask_for_vcpus(domain, &vcpus, &unused, deadline);
	if (r < 0)
		return r;
	if (vcpus)
		plan->count = limit_vcpus(domain, vcpus);
	count = cpu_list_parse(cpus, ids, &why);
	CPU_ZERO(&plan->emulator);
	for (int i = 0; i < plan->count; i++) {
		CPU_ZERO(&plan->vcpus[i]);
		CPU_SET((size_t)ids[i % count], &plan->vcpus[i]);
	}
	for (int i = plan->count < count ? plan->count : 0; i < count; i++)
		CPU_SET((size_t)ids[i], &plan->emulator);
	return 0;
}

static int plan_off(struct domain *domain, struct plan *plan, const struct deadline *deadline)
{
	struct answer unused;
	int vcpus, r = ask_for_vcpus(domain, &vcpus, &unused, deadline);

	if (r < 0)
		return r;
	r = find_online(domain, &plan->emulator, deadline);
	if (r < 0)
		return r;
	if (vcpus)
		plan->count = limit_vcpus(domain, vcpus);
	for (int i = 0; i < plan->count; i++)
		plan->vcpus[i] = plan->emulator;
	return 0;
}

static int make_plan(
	struct domain *domain, const char *cpus, struct plan *plan, const struct deadline *deadline)
{
	if (is_word(cpus, "auto") || is_word(cpus, "spread"))
		return plan_auto(domain, is_word(cpus, "spread"), plan, deadline);
	if (is_word(cpus, "off"))
		return plan_off(domain, plan, deadline);
	return plan_list(domain, cpus, plan, deadline);
}

/* The plan as the helper tune takes it: a list for each vCPU, then the emulator's. 0 or -errno. */
static int write_plan(const struct plan *plan, char *text, size_t size)
{
	size_t used = 0;

	for (int i = 0; i <= plan->count; i++) {
		if (cpu_set_format(i < plan->count ? &plan->vcpus[i] : &plan->emulator, text + used,
			    size - used) < 0)
			return -EMSGSIZE;
		used += strlen(text + used);
		if (used + 2 > size)
			return -EMSGSIZE;
		if (i < plan->count)
			text[used++] = '\t';
		text[used] = '\0';
	}
	return 0;
}

/* `arguments` is what the verb of the helper takes, with tabs between. */
static int run_tune(struct domain *domain, const char *verb, const char *arguments,
	const struct deadline *deadline)
{
	int r = domain_ask_helper(domain, "tune", verb, arguments, deadline, NULL);

	return r == 1 ? -ENOENT : r;
}

static int apply_plan(
	struct domain *domain, const struct plan *plan, const struct deadline *deadline)
{
	char text[8192];
	int r = write_plan(plan, text, sizeof(text));

	if (r < 0)
		return domain_fail(domain, r, "its list of CPUs is too long");
	log_trace("CPUs of '%s', its emulator's last: %s", domain->name, text);
	return run_tune(domain, "pin", text, deadline);
}

/*
 * Pins a running guest. 0; 1 and the reason if it was left as it is, because too few CPUs are free
 * for "auto"; or -errno and the reason.
 */
static int domain_pin(struct domain *domain, const char *cpus, const struct deadline *deadline)
{
	struct plan plan = { .count = 0 };
	auto_close int locked = -1;
	int r;

	if (!*cpus)
		return 0;
	/* Until its pins are set, no other guest may choose the same CPUs. */
	locked = state_lock(LOCK, deadline);
	if (locked < 0)
		return domain_fail(domain, locked, "cannot lock '" STATE_DIR "/" LOCK ".lock': %s",
			strerror(-locked));
	r = make_plan(domain, cpus, &plan, deadline);
	return r ? r : apply_plan(domain, &plan, deadline);
}

void domain_pinning_trace(
	struct domain *domain, const char *cpus, long vcpus, const struct deadline *deadline)
{
	struct plan plan = { .count = vcpus ? (int)vcpus : 1 };
	char text[8192];
	int r;

	if (!*cpus)
		return;
	r = make_plan(domain, cpus, &plan, deadline);
	if (r == 0)
		r = write_plan(&plan, text, sizeof(text));
	if (r == 0)
		log_trace("CPUs of '%s' would be, its emulator's last: %s", domain->name, text);
	else
		log_trace("CPUs of '%s' cannot be planned: %s", domain->name, domain->why);
}

static long long to_kib(long long bytes)
{
	return bytes / 1024 + (bytes % 1024 != 0);
}

/* Chooses the path of the file for the changed XML, and makes its folder. */
static int name_file(struct domain *domain, const char *name, char ret[256])
{
	int r = state_make_folder();

	if (r < 0)
		return domain_fail(domain, r, "cannot make '" STATE_DIR "': %s", strerror(-r));
	snprintf(ret, 256, STATE_DIR "/%s.definition", name);
	for (char *c = ret + strlen(STATE_DIR "/"); *c; c++)
		if (*c == '/')
			*c = '-';
	return 0;
}

static int write_changed_xml(struct domain *domain, const struct domain_tuning *tuning,
	const char *config, const char *path, const struct deadline *deadline)
{
	char arguments[PATH_MAX + 320];

	snprintf(arguments, sizeof(arguments), "%lld\t%ld\t%s\t%s", to_kib(tuning->memory),
		tuning->vcpus, path, config);
	return run_tune(domain, "change", arguments, deadline);
}

int domain_tuning_prepare(struct domain *domain, const struct domain_tuning *tuning,
	const char *config, const char *name, char ret[256], const struct deadline *deadline)
{
	char arguments[PATH_MAX + 32];
	int r = domain_pinning_check(domain, tuning->cpus, deadline);

	if (!config)
		config = "";
	ret[0] = '\0';
	if (r == 0 && (tuning->memory || tuning->vcpus)) {
		r = name_file(domain, name, ret);
		if (r == 0)
			r = write_changed_xml(domain, tuning, config, ret, deadline);
	}
	if (r < 0 || !tuning->dom0_memory)
		return r;
	snprintf(arguments, sizeof(arguments), "%lld\t%s", tuning->dom0_memory / 1024,
		*ret ? ret : config);
	return run_tune(domain, "room", arguments, deadline);
}

/* Changes "memory" (in bytes) or "vcpus". The guest may take until shortly before the deadline. */
static int resize_guest(struct domain *domain, const struct domain_tuning *tuning, const char *verb,
	long long wanted, bool wait, const struct deadline *deadline)
{
	int left = deadline_left(deadline) - ANSWER_TIME;
	char arguments[64];

	if (!wanted)
		return 0;
	snprintf(arguments, sizeof(arguments), "%lld\t%lld\t%lld", wanted,
		wait && left > 0 ? deadline_now() + left : 0, tuning->dom0_memory / 1024);
	return run_tune(domain, verb, arguments, deadline);
}

int domain_tune(struct domain *domain, const struct domain_tuning *tuning, bool wait,
	const struct deadline *deadline)
{
	int r = resize_guest(domain, tuning, "vcpus", tuning->vcpus, wait, deadline);
	struct domain pinned;

	if (r == 0)
		r = resize_guest(domain, tuning, "memory", tuning->memory, wait, deadline);
	if (r == 0)
		return domain_pin(domain, tuning->cpus, deadline);
	if (!wait) {
		pinned = *domain; /* as the reason is that of the resize */
		domain_pin(&pinned, tuning->cpus, deadline);
	}
	return r;
}
