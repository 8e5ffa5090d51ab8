// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * balancer_place: plans with the CPUs that the helper topology finds, writes the plan for HAProxy,
 * and sets receive packet steering (networking/scaling in the kernel's documentation): rps_cpus of
 * each queue of a link. The flow tables (rps_flow_cnt) are turned off, because with them the kernel
 * would process packets on the CPU of the thread that reads them. The previous values are saved in
 * a state file and restored from there.
 */
#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <net/if.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "balancer_config.h"
#include "balancer_place.h"
#include "balancer_process.h"
#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/helper.h"
#include "base/log.h"
#include "base/state.h"
#include "cpu/cpu.h"
#include "net/address.h"
#include "net/netlink.h"
#include "net/prefix.h"

struct core {
	cpu_set_t cpus;
	int core, cache, node;
	int first; /* its lowest CPU */
	bool interrupted, used;
};

/* The cores behind one cache. */
struct group {
	int cache, node;
	bool interrupted, near; /* near: its node has an interrupted core */
	int cores, quiet;       /* quiet: those that are not interrupted */
	int threads;            /* how many will run here */
};

struct machine {
	struct core cores[CPU_MAX];
	struct group groups[CPU_MAX];
	int core_count, group_count;
};

static struct core *find_core(struct machine *machine, int number)
{
	for (int i = 0; i < machine->core_count; i++)
		if (machine->cores[i].core == number)
			return &machine->cores[i];
	return NULL;
}

static struct group *find_group(struct machine *machine, int cache)
{
	for (int i = 0; i < machine->group_count; i++)
		if (machine->groups[i].cache == cache)
			return &machine->groups[i];
	return NULL;
}

static void add_cpu(struct machine *machine, const struct cpu *cpu)
{
	struct core *core = find_core(machine, cpu->core);

	if (!core) {
		core = &machine->cores[machine->core_count++];
		*core = (struct core){
			.core = cpu->core, .cache = cpu->cache, .node = cpu->node, .first = cpu->id
		};
	}
	CPU_SET((size_t)cpu->id, &core->cpus);
	if (cpu->id < core->first)
		core->first = cpu->id;
	core->interrupted |= cpu->interrupted;
}

static int compare_cores(const void *left, const void *right)
{
	const struct core *a = left, *b = right;

	return a->first - b->first;
}

/* Groups with the network card's interrupts first, then others of its NUMA node, then by number. */
static int compare_groups(const void *left, const void *right)
{
	const struct group *a = left, *b = right;

	if (a->near != b->near)
		return b->near - a->near;
	if (a->node != b->node)
		return a->node - b->node;
	if (a->interrupted != b->interrupted)
		return b->interrupted - a->interrupted;
	return a->cache - b->cache;
}

/* Groups the CPUs that are online; the caller frees it. NULL without memory. */
static struct machine *group_cpus(const struct cpu *cpus, int count)
{
	struct machine *machine = calloc(1, sizeof(*machine));

	if (!machine)
		return NULL;
	for (const struct cpu *cpu = cpus; cpu < cpus + count; cpu++)
		if (cpu->online)
			add_cpu(machine, cpu);
	qsort(machine->cores, (size_t)machine->core_count, sizeof(*machine->cores), compare_cores);
	for (int i = 0; i < machine->core_count; i++) {
		const struct core *core = &machine->cores[i];
		struct group *group = find_group(machine, core->cache);

		if (!group) {
			group = &machine->groups[machine->group_count++];
			*group = (struct group){ .cache = core->cache, .node = core->node };
		}
		group->cores++;
		group->quiet += !core->interrupted;
		group->interrupted |= core->interrupted;
	}
	for (int i = 0; i < machine->group_count; i++)
		for (int j = 0; j < machine->group_count; j++)
			if (machine->groups[j].node == machine->groups[i].node)
				machine->groups[i].near |= machine->groups[j].interrupted;
	qsort(machine->groups, (size_t)machine->group_count, sizeof(*machine->groups),
		compare_groups);
	return machine;
}

/* How many threads fit in a group: at most half of its cores, and none on interrupted ones. */
static int thread_room(const struct group *group)
{
	int half = group->cores > 1 ? group->cores / 2 : 1;

	return half < group->quiet ? half : group->quiet;
}

/* How many threads fit on the first two NUMA nodes. */
static int count_threads(const struct machine *machine)
{
	int threads = 0, nodes = 0, node = -1;

	for (int i = 0; i < machine->group_count; i++) {
		if (machine->groups[i].node != node) {
			node = machine->groups[i].node;
			nodes++;
		}
		if (nodes <= 2)
			threads += thread_room(&machine->groups[i]);
	}
	return threads < BALANCER_THREADS ? threads : BALANCER_THREADS;
}

/* Spreads the threads evenly over as few groups as possible; false if there are too few cores. */
static bool spread_threads(struct machine *machine, int threads)
{
	int groups = 0, space = 0;

	while (space < threads && groups < machine->group_count)
		space += thread_room(&machine->groups[groups++]);
	if (space < threads)
		return false;
	while (threads > 0)
		for (int i = 0; i < groups && threads > 0; i++)
			if (machine->groups[i].threads < thread_room(&machine->groups[i])) {
				machine->groups[i].threads++;
				threads--;
			}
	return true;
}

/*
 * Chooses in each group as many cores for packets as it has threads. Interrupted cores process
 * packets anyway: they count, but are not steered to.
 */
static void choose_steering(struct machine *machine, struct balancer_plan *plan)
{
	for (struct group *group = machine->groups; group < machine->groups + machine->group_count;
		group++) {
		int wanted = group->threads;

		for (int i = 0; i < machine->core_count; i++)
			wanted -= machine->cores[i].cache == group->cache &&
				  machine->cores[i].interrupted && !machine->cores[i].used;
		for (int i = 0; i < machine->core_count && wanted > 0; i++) {
			struct core *core = &machine->cores[i];

			if (core->cache != group->cache || core->used || core->interrupted)
				continue;
			CPU_OR(&plan->steering, &plan->steering, &core->cpus);
			wanted--;
		}
	}
}

/* Gives each thread a core of its own. */
static void choose_cores(struct machine *machine, struct balancer_plan *plan)
{
	for (struct group *group = machine->groups; group < machine->groups + machine->group_count;
		group++) {
		int left = group->threads;

		for (int i = 0; i < machine->core_count && left > 0; i++) {
			struct core *core = &machine->cores[i];

			if (core->cache != group->cache || core->interrupted)
				continue;
			core->used = true;
			plan->threads[plan->count++] = core->cpus;
			left--;
		}
	}
}

int balancer_plan_auto(const struct cpu *cpus, int count, int threads, struct balancer_plan *ret)
{
	struct machine *machine = group_cpus(cpus, count);
	struct balancer_plan plan = { 0 };
	int r = 0;

	if (!machine)
		return -ENOMEM;
	if (threads == 0)
		threads = count_threads(machine);
	if (threads < 1 || threads > BALANCER_THREADS || !spread_threads(machine, threads))
		r = -ENOSPC;
	if (r == 0) {
		choose_cores(machine, &plan);
		choose_steering(machine, &plan);
		*ret = plan;
	}
	free(machine);
	return r;
}

static const struct cpu *find_cpu(const struct cpu *cpus, int count, int id)
{
	for (const struct cpu *cpu = cpus; cpu < cpus + count; cpu++)
		if (cpu->id == id && cpu->online)
			return cpu;
	return NULL;
}

int balancer_plan_list(const struct cpu *cpus, int count, const int *list, int length, int threads,
	struct balancer_plan *ret, int *ret_missing)
{
	struct machine *machine = group_cpus(cpus, count);
	struct balancer_plan plan = { .count = threads ? threads : length };
	int r = machine ? 0 : -ENOMEM;

	if (r == 0 && plan.count > BALANCER_THREADS)
		r = -ENOSPC;
	for (int i = 0; i < length && r == 0; i++) {
		const struct cpu *cpu = find_cpu(cpus, count, list[i]);
		struct core *core = cpu ? find_core(machine, cpu->core) : NULL;

		if (!core) {
			*ret_missing = list[i];
			r = -ENODEV;
		} else if (!core->used) {
			core->used = true;
			find_group(machine, core->cache)->threads++;
		}
	}
	for (int i = 0; i < plan.count && r == 0; i++)
		CPU_SET((size_t)list[i % length], &plan.threads[i]);
	if (r == 0) {
		choose_steering(machine, &plan);
		*ret = plan;
	}
	free(machine);
	return r;
}

int balancer_plan_format(const struct balancer_plan *plan, char *text, size_t size)
{
	size_t used = (size_t)snprintf(text, size, "global\n\tnbthread %d\n", plan->count);

	for (int i = 0; i < plan->count && used < size; i++) {
		char list[256];
		char *comma = list;

		if (cpu_set_format(&plan->threads[i], list, sizeof(list)) < 0)
			return -EMSGSIZE;
		while ((comma = strchr(comma, ',')))
			*comma = ' ';
		used += (size_t)snprintf(
			text + used, size - used, "\tcpu-map 1/%d %s\n", i + 1, list);
	}
	return used < size ? 0 : -EMSGSIZE;
}

/* Reads the number that follows the keyword nbthread. */
static void read_threads(const char *text, struct balancer_plan_given *given)
{
	text += strspn(text, " \t");
	given->threads = isdigit((unsigned char)*text) ? strtol(text, NULL, 10) : 0;
}

void balancer_plan_scan(const char *text, struct balancer_plan_given *given)
{
	while (*text) {
		const char *word = text + strspn(text, " \t");
		size_t length = strcspn(word, " \t\r\n");

		given->mapped |= length == 7 && memcmp(word, "cpu-map", 7) == 0;
		if (length == 8 && memcmp(word, "nbthread", 8) == 0)
			read_threads(word + length, given);
		text = word + strcspn(word, "\n");
		text += *text == '\n';
	}
}

#define MASK_MAX (CPU_MAX / 32 * 9) /* eight digits and a comma for 32 CPUs */

/* Removes leading zeros: "00000000,0000008c" becomes "8c". */
static void shorten_mask(char *mask)
{
	size_t skip = strspn(mask, "0,");

	mask[strcspn(mask, "\n")] = '\0';
	if (!mask[skip] && skip)
		skip--;
	memmove(mask, mask + skip, strlen(mask + skip) + 1);
}

/* The files of a queue; the key of a saved value is the queue's name and `ending`. */
static const struct attribute {
	const char *file, *ending, *wanted; /* wanted: the new value; NULL: the mask */
} attributes[] = {
	{ "rps_cpus", "", NULL },
	{ "rps_flow_cnt", ".flows", "0" },
};

/* One file of one queue. */
struct setting {
	char path[PATH_MAX], key[300];
	const char *wanted;
};

static int read_value(const char *path, char value[MASK_MAX])
{
	auto_close int fd = open(path, O_RDONLY | O_CLOEXEC);
	ssize_t size = fd < 0 ? -1 : read(fd, value, MASK_MAX - 1);

	if (size < 0)
		return -errno;
	value[size] = '\0';
	shorten_mask(value);
	return 0;
}

static int write_value(const char *path, const char *value)
{
	auto_close int fd = open(path, O_WRONLY | O_TRUNC | O_CLOEXEC);

	if (fd < 0)
		return -errno;
	return write(fd, value, strlen(value)) == (ssize_t)strlen(value) ? 0 : -errno;
}

static bool is_link(const char *link)
{
	return *link && strlen(link) < IF_NAMESIZE && !strchr(link, '/') && *link != '.';
}

/* Calls `each` for each file of a queue. 0 or -errno. An old kernel may not have all files. */
static int walk_queue(const char *folder, const char *queue, struct state *state,
	int (*each)(const struct setting *setting, struct state *state))
{
	char mask[MASK_MAX] = "";
	int r = 0;

	state_get(state, "mask", mask, sizeof(mask));
	for (size_t i = 0; i < ARRAY_SIZE(attributes) && r == 0; i++) {
		const struct attribute *attribute = &attributes[i];
		struct setting setting = { .wanted = attribute->wanted ? attribute->wanted : mask };

		if (snprintf(setting.path, PATH_MAX, "%s/%s/%s", folder, queue, attribute->file) >=
				PATH_MAX ||
			snprintf(setting.key, sizeof(setting.key), "%s%s", queue,
				attribute->ending) >= (int)sizeof(setting.key))
			return -ENAMETOOLONG;
		r = each(&setting, state);
		if (r == -ENOENT && attribute->wanted)
			r = 0;
	}
	return r;
}

/* Calls `each` for each file of all receive queues. The count of queues, or -errno. */
static int walk_queues(const char *root, const char *link, struct state *state,
	int (*each)(const struct setting *setting, struct state *state))
{
	char path[PATH_MAX];
	struct dirent *entry;
	int count = 0, r = 0;
	DIR *queues;

	snprintf(path, sizeof(path), "%s/sys/class/net/%s/queues", root, link);
	queues = is_link(link) ? opendir(path) : NULL;
	if (!queues)
		return -ENODEV;
	while (r == 0 && (entry = readdir(queues))) {
		if (strncmp(entry->d_name, "rx-", 3) != 0)
			continue;
		r = walk_queue(path, entry->d_name, state, each);
		count++;
	}
	closedir(queues);
	return r < 0 ? r : count;
}

/* Saves the present value, unless an older one is saved or it will not change. */
static int save_value(const struct setting *setting, struct state *state)
{
	char value[MASK_MAX], old[MASK_MAX];
	int r;

	if (state_get(state, setting->key, old, sizeof(old)))
		return 0;
	r = read_value(setting->path, value);
	if (r == 0 && strcmp(value, setting->wanted) != 0)
		r = state_set(state, setting->key, value);
	return r;
}

static int set_value(const struct setting *setting, struct state *state)
{
	(void)state;
	return write_value(setting->path, setting->wanted);
}

/* Restores the saved value if the file still has the one that was set. */
static int restore_value(const struct setting *setting, struct state *state)
{
	char now[MASK_MAX], old[MASK_MAX];
	int r = read_value(setting->path, now);

	if (r < 0 || !state_get(state, setting->key, old, sizeof(old)))
		return r;
	return strcmp(now, setting->wanted) == 0 ? write_value(setting->path, old) : 0;
}

/* Finds the state of another balancer that steers the same link. */
static bool find_other_steering(const char *name, const char *link, struct state *ret)
{
	static const char ending[] = ".steering";
	DIR *directory = opendir(STATE_DIR);
	struct dirent *entry;
	bool is_found = false;

	while (directory && !is_found && (entry = readdir(directory))) {
		const char *dot = strrchr(entry->d_name, '.');
		char other[IF_NAMESIZE];

		is_found = dot && strcmp(dot, ending) == 0 && strcmp(entry->d_name, name) != 0 &&
			   state_load(ret, entry->d_name) == 0 &&
			   state_get(ret, "link", other, sizeof(other)) && strcmp(other, link) == 0;
	}
	if (directory)
		closedir(directory);
	return is_found;
}

/*
 * Restores the values from the state file, except those that somebody else has changed meanwhile,
 * and removes the file. While another balancer steers the link, its values are set instead. 0, also
 * if there is no file or the link is gone, or -errno.
 */
static int steering_restore(const char *root, const char *name)
{
	char link[IF_NAMESIZE] = "", mask[MASK_MAX];
	struct state state, other;
	int r = state_load(&state, name);

	if (r == -ENOENT)
		return 0;
	if (r == 0 && state_get(&state, "link", link, sizeof(link)) &&
		state_get(&state, "mask", mask, sizeof(mask)))
		r = find_other_steering(name, link, &other)
			    ? walk_queues(root, link, &other, set_value)
			    : walk_queues(root, link, &state, restore_value);
	if (r < 0 && r != -ENODEV && r != -EBADMSG)
		return r;
	return state_remove(name);
}

/*
 * Lets these CPUs process the packets of all queues of the link, and saves the values from before
 * the first such call in the state file `name`. 0; -ENODEV if the link does not exist; -EOPNOTSUPP
 * if it has no receive queues; or another -errno. After a failure nothing has changed.
 */
static int steering_set(const char *root, const char *link, const cpu_set_t *cpus, const char *name)
{
	char mask[MASK_MAX], old[IF_NAMESIZE] = "";
	struct state state, other;
	int r = cpu_mask_format(cpus, mask, sizeof(mask));

	if (r == 0 && state_load(&state, name) == 0 &&
		(!state_get(&state, "link", old, sizeof(old)) || strcmp(old, link) != 0))
		r = steering_restore(root, name);
	if (r < 0)
		return r;
	/* The values from before the first balancer are restored by the last one that stops. */
	if (state_load(&state, name) < 0)
		snprintf(state.text, sizeof(state.text), "%s",
			find_other_steering(name, link, &other) ? other.text : "");
	r = walk_queues(root, link, &state, save_value);
	if (r == 0)
		r = -EOPNOTSUPP;
	if (r < 0)
		return r;
	r = state_set(&state, "link", link);
	if (r == 0)
		r = state_set(&state, "mask", mask);
	if (r == 0)
		r = state_save(&state);
	if (r == 0)
		r = walk_queues(root, link, &state, set_value);
	if (r >= 0)
		return 0;
	steering_restore(root, name);
	return r;
}

const char *balancer_place_find_link(
	const char *nic, const struct deadline *deadline, char name[IF_NAMESIZE])
{
	auto_netlink struct netlink netlink = { 0 };
	struct address neighbour;
	struct prefix address;

	if (!nic || prefix_parse(nic, &address) < 0)
		return nic;
	if (netlink_open(&netlink, 0, deadline) < 0 ||
		address_neighbour(&netlink, &address, &neighbour) != 1 ||
		!if_indextoname((unsigned)neighbour.index, name))
		return "";
	return name;
}

static void scan_text(const char *text, void *data)
{
	balancer_plan_scan(text, data);
}

/*
 * Fills in whether a CPU takes interrupts: of the link, or without one of all network cards, which
 * the helper has found. 0 or -errno.
 */
static int mark_interrupted(const char *nic, struct cpu *cpus, int count)
{
	cpu_set_t interrupted;
	int r = *nic ? interrupt_link_cpus("", nic, &interrupted) : 0;

	for (int i = 0; *nic && r == 0 && i < count; i++)
		cpus[i].interrupted = CPU_ISSET((size_t)cpus[i].id, &interrupted);
	return r;
}

/* Gets the CPUs of this node and which of them take the link's interrupts; none if too many. */
static enum balancer_result get_cpus(const char *nic, const struct deadline *deadline,
	struct cpu ret[CPU_MAX], int *ret_count, char ret_reason[BALANCER_REASON_MAX])
{
	static const char *const fields[] = { "", NULL };
	struct answer answer;
	int count = helper_ask("topology", fields, NULL, deadline, &answer), r;

	if (count == -EMSGSIZE) {
		snprintf(ret_reason, BALANCER_REASON_MAX, "this node has more than %d CPUs",
			CPU_MAX);
		*ret_count = 0;
		return BALANCER_OK;
	}
	if (count < 0)
		return balancer_fail(BALANCER_FAILED, ret_reason,
			"cannot read the CPUs of this node: %.200s", answer.text);
	log_trace("CPUs here: %s", answer.text);
	count = cpu_parse(answer.text, ret);
	if (count < 0)
		return balancer_fail(BALANCER_FAILED, ret_reason,
			"cannot read the CPUs of this node: %s", strerror(-count));
	r = mark_interrupted(nic, ret, count);
	if (r == -ENODEV)
		return balancer_fail(BALANCER_FAILED, ret_reason,
			"nic '%.50s': there is no such link on this node", nic);
	if (r < 0)
		return balancer_fail(BALANCER_FAILED, ret_reason,
			"cannot read the interrupts of nic '%.50s': %s", nic, strerror(-r));
	*ret_count = count;
	return BALANCER_OK;
}

static enum balancer_result plan_list(const char *list, const struct cpu *cpus, int count,
	long threads, struct balancer_plan *ret, char ret_reason[BALANCER_REASON_MAX])
{
	int ids[CPU_MAX], missing = 0, r;
	const char *fault = "";
	int length = cpu_list_parse(list, ids, &fault);

	if (length < 0)
		return balancer_fail(BALANCER_FAILED, ret_reason, "cpus '%.100s' %s", list, fault);
	r = balancer_plan_list(cpus, count, ids, length, (int)threads, ret, &missing);
	if (r == -ENODEV)
		return balancer_fail(BALANCER_MISSING, ret_reason,
			"CPU %d of cpus '%.100s' is not on this node or not online", missing, list);
	if (r == -ENOSPC)
		return balancer_fail(BALANCER_FAILED, ret_reason,
			"cpus '%.100s' are for more than %d threads", list, BALANCER_THREADS);
	if (r < 0)
		return balancer_fail(
			BALANCER_FAILED, ret_reason, "cpus '%.100s': %s", list, strerror(-r));
	return BALANCER_OK;
}

static enum balancer_result plan_auto(const struct cpu *cpus, int count, long threads,
	struct balancer_plan *ret, char ret_reason[BALANCER_REASON_MAX])
{
	int r = balancer_plan_auto(cpus, count, (int)threads, ret);

	if (r == -ENOSPC) {
		snprintf(ret_reason, BALANCER_REASON_MAX,
			"this node has too few cores without network interrupts for %ld threads",
			threads ? threads : 1);
		return BALANCER_OK;
	}
	if (r < 0)
		return balancer_fail(BALANCER_FAILED, ret_reason,
			"cannot choose CPUs for its threads: %s", strerror(-r));
	return BALANCER_OK;
}

enum balancer_result balancer_place_plan(const struct balancer *balancer,
	const struct balancer_placement *placement, const struct deadline *deadline,
	struct balancer_plan *ret, char ret_reason[BALANCER_REASON_MAX])
{
	struct balancer_plan_given given = { 0 };
	long threads = placement->threads;
	struct cpu cpus[CPU_MAX];
	enum balancer_result result;
	int count = 0;

	*ret = (struct balancer_plan){ 0 };
	ret_reason[0] = '\0';
	if (!*placement->cpus || strcmp(placement->cpus, "off") == 0)
		return BALANCER_OK;
	balancer_files_read_all(balancer->config, balancer->words, scan_text, &given);
	if (given.mapped)
		return balancer_fail(BALANCER_MISCONFIGURED, ret_reason,
			"its configuration has a cpu-map, which conflicts with parameter 'cpus'");
	result = get_cpus(placement->nic, deadline, cpus, &count, ret_reason);
	if (result != BALANCER_OK || count == 0)
		return result;
	if (threads == 0 && given.threads > 0 && given.threads <= BALANCER_THREADS)
		threads = given.threads;
	result = strcmp(placement->cpus, "auto") == 0
			 ? plan_auto(cpus, count, threads, ret, ret_reason)
			 : plan_list(placement->cpus, cpus, count, threads, ret, ret_reason);
	ret->given = given.threads;
	return result;
}

/* Writes one of the configuration files; "": HAProxy does not read it. 0 or -errno. */
static int write_file(const char *path, const char *settings)
{
	auto_close int fd = -1;

	if (!*path)
		return 0;
	fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (fd < 0)
		return -errno;
	return dprintf(fd, "# written by ocf:relevo:balancer at each start and reload\n%s",
		       settings) < 0
		       ? -errno
		       : 0;
}

int balancer_place_write(const struct balancer *balancer, const struct balancer_plan *plan)
{
	char all[32768] = "", again[64] = "";
	int r = plan->count ? balancer_plan_format(plan, all, sizeof(all)) : 0;

	if (plan->count && plan->given && plan->given != plan->count)
		snprintf(again, sizeof(again), "global\n\tnbthread %d\n", plan->count);
	if (r == 0)
		r = write_file(balancer->first, all);
	return r < 0 ? r : write_file(balancer->last, *balancer->first ? again : all);
}

void balancer_place_describe(const struct balancer_placement *placement,
	const struct balancer_plan *plan, char *text, size_t size)
{
	char list[256], mask[256];
	size_t used = (size_t)snprintf(text, size, "threads on ");

	for (int i = 0; i < plan->count && used < size; i++) {
		if (cpu_set_format(&plan->threads[i], list, sizeof(list)) < 0)
			return;
		used += (size_t)snprintf(text + used, size - used, "%s%s", i ? "/" : "", list);
	}
	if (!*placement->nic || CPU_COUNT(&plan->steering) == 0 || used >= size ||
		cpu_set_format(&plan->steering, list, sizeof(list)) < 0 ||
		cpu_mask_format(&plan->steering, mask, sizeof(mask)) < 0)
		return;
	snprintf(text + used, size - used, ", packets of '%s' on %s (mask %s)", placement->nic,
		list, mask);
}

int balancer_place_steer(
	const struct balancer_placement *placement, const struct balancer_plan *plan)
{
	if (plan && *placement->nic && CPU_COUNT(&plan->steering) > 0)
		return steering_set("", placement->nic, &plan->steering, placement->name);
	return steering_restore("", placement->name);
}
