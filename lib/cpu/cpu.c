// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * cpu: parses and writes lists of CPUs, gives CPUs to workers, and finds those that handle the
 * interrupts of network cards: searches /proc/interrupts for the devices of the links in
 * /sys/class/net.
 */
#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "cpu.h"

/* With a thousand CPUs, each of the hundreds of lines has about ten kilobytes. */
#define TEXT_MAX (16 * 1024 * 1024)

#define LINK_DEPTH_MAX 8 /* as the kernel's MAX_NEST_DEV */

/* Reads a number and moves `*text` behind it. -EINVAL if there is none; at most `max`. */
static int read_number(const char **text, int max)
{
	int number = 0;

	if (!isdigit((unsigned char)**text))
		return -EINVAL;
	for (; isdigit((unsigned char)**text); (*text)++)
		if (number < max)
			number = number * 10 + (**text - '0');
	return number < max ? number : max;
}

/* Reads one "ID:CORE:CACHE:NODE" with its letters. 0 or -EINVAL. */
static int read_cpu(const char **text, struct cpu *ret)
{
	struct cpu cpu = { .online = true };
	int *const fields[] = { &cpu.id, &cpu.core, &cpu.cache, &cpu.node };

	for (int i = 0; i < 4; i++) {
		if (i > 0 && *(*text)++ != ':')
			return -EINVAL;
		*fields[i] = read_number(text, 1 << 20);
		if (*fields[i] < 0)
			return -EINVAL;
	}
	if (cpu.id >= CPU_MAX)
		return -EINVAL;
	for (; **text == 'i' || **text == 'x'; (*text)++) {
		cpu.interrupted |= **text == 'i';
		cpu.online &= **text != 'x';
	}
	*ret = cpu;
	return 0;
}

int cpu_parse(const char *text, struct cpu ret[CPU_MAX])
{
	cpu_set_t seen;
	int count = 0;

	CPU_ZERO(&seen);
	do {
		if (count == CPU_MAX || read_cpu(&text, &ret[count]) < 0 ||
			CPU_ISSET((size_t)ret[count].id, &seen))
			return -EINVAL;
		CPU_SET((size_t)ret[count++].id, &seen);
	} while (*text++ == ' ');
	return text[-1] ? -EINVAL : count;
}

int cpu_format(const struct cpu *cpus, int count, char *text, size_t size)
{
	size_t used = 0;

	for (const struct cpu *cpu = cpus; cpu < cpus + count; cpu++) {
		used += (size_t)snprintf(text + used, size - used, "%s%d:%d:%d:%d%s%s",
			cpu > cpus ? " " : "", cpu->id, cpu->core, cpu->cache, cpu->node,
			cpu->interrupted ? "i" : "", cpu->online ? "" : "x");
		if (used >= size)
			return -EMSGSIZE;
	}
	return 0;
}

/* Reads one number or range. The reason if it is wrong, else NULL. */
static const char *read_range(const char **text, int ret[CPU_MAX], int *count, cpu_set_t *seen)
{
	int first = read_number(text, CPU_MAX), last = first;

	if (first >= 0 && **text == '-') {
		(*text)++;
		last = read_number(text, CPU_MAX);
	}
	if (first < 0 || last < 0)
		return "is not a list such as 2-5,8";
	if (first >= CPU_MAX || last >= CPU_MAX)
		return "has a CPU number that is too high";
	if (last < first)
		return "has a range that runs backwards";
	for (int id = first; id <= last; id++) {
		if (CPU_ISSET((size_t)id, seen))
			return "names a CPU twice";
		CPU_SET((size_t)id, seen);
		ret[(*count)++] = id;
	}
	return NULL;
}

int cpu_list_parse(const char *text, int ret[CPU_MAX], const char **ret_reason)
{
	const char *why;
	cpu_set_t seen;
	int count = 0;

	CPU_ZERO(&seen);
	do {
		why = read_range(&text, ret, &count, &seen);
	} while (!why && *text++ == ',');
	if (!why && text[-1])
		why = "is not a list such as 2-5,8";
	if (!why)
		return count;
	*ret_reason = why;
	return -EINVAL;
}

int cpu_set_parse(const char *text, cpu_set_t *ret)
{
	int ids[CPU_MAX], count;
	const char *why;

	count = cpu_list_parse(text, ids, &why);
	if (count < 0)
		return count;
	CPU_ZERO(ret);
	for (int i = 0; i < count; i++)
		CPU_SET((size_t)ids[i], ret);
	return 0;
}

int cpu_set_format(const cpu_set_t *set, char *text, size_t size)
{
	size_t used = 0;

	text[0] = '\0';
	for (int id = 0; id < CPU_MAX; id++) {
		int first = id;

		if (!CPU_ISSET((size_t)id, set))
			continue;
		while (id + 1 < CPU_MAX && CPU_ISSET((size_t)id + 1, set))
			id++;
		used += (size_t)snprintf(text + used, size - used, "%s%d", used ? "," : "", first);
		if (used < size && id > first)
			used += (size_t)snprintf(text + used, size - used, "-%d", id);
		if (used >= size)
			return -EMSGSIZE;
	}
	return 0;
}

int cpu_mask_format(const cpu_set_t *set, char *text, size_t size)
{
	size_t used = 0;

	for (int word = CPU_MAX / 32 - 1; word >= 0; word--) {
		unsigned bits = 0;

		for (int bit = 0; bit < 32; bit++)
			if (CPU_ISSET((size_t)(word * 32 + bit), set))
				bits |= 1U << bit;
		if (used || bits || word == 0)
			used += (size_t)snprintf(
				text + used, size - used, used ? ",%08x" : "%x", bits);
		if (used >= size)
			return -EMSGSIZE;
	}
	return 0;
}

/* A place for one worker: a whole core, or one CPU of it. */
struct place {
	cpu_set_t cpus;
	int core, cache, node;
	bool interrupted;
	bool wanted;           /* a worker may get it in this attempt */
	int in_cache, in_node; /* how many wanted ones share its cache, its node */
};

enum scope { CACHE, NODE, MACHINE, SCOPES };

static struct place *find_core(struct place *places, int count, int core)
{
	for (struct place *place = places; place < places + count; place++)
		if (place->core == core)
			return place;
	return NULL;
}

/* True if a CPU of the core is taken. `ret_interrupted`: one of them handles interrupts. */
static bool is_taken(const struct cpu *cpus, int count, int core, bool *ret_interrupted)
{
	bool taken = false;

	*ret_interrupted = false;
	for (const struct cpu *cpu = cpus; cpu < cpus + count; cpu++) {
		if (cpu->core != core || !cpu->online)
			continue;
		taken |= cpu->taken;
		*ret_interrupted |= cpu->interrupted;
	}
	return taken;
}

/* Lists all places that a worker could get. Their count. */
static int list_places(const struct cpu *cpus, int count, bool whole_cores, struct place *ret)
{
	int places = 0;

	for (const struct cpu *cpu = cpus; cpu < cpus + count; cpu++) {
		struct place *place = whole_cores ? find_core(ret, places, cpu->core) : NULL;
		bool interrupted;

		if (!cpu->online || is_taken(cpus, count, cpu->core, &interrupted))
			continue;
		if (!place) {
			place = &ret[places++];
			*place = (struct place){ .core = cpu->core,
				.cache = cpu->cache,
				.node = cpu->node,
				.interrupted = interrupted };
		}
		CPU_SET((size_t)cpu->id, &place->cpus);
	}
	return places;
}

/* Counts for each place the wanted ones behind its cache and in its node. */
static void count_neighbours(struct place *places, int count)
{
	for (struct place *place = places; place < places + count; place++) {
		place->in_cache = place->in_node = 0;
		for (const struct place *other = places; other < places + count; other++) {
			if (!other->wanted)
				continue;
			place->in_cache += other->cache == place->cache;
			place->in_node += other->node == place->node;
		}
	}
}

static int group_size(const struct place *place, enum scope scope)
{
	return scope == CACHE ? place->in_cache : place->in_node;
}

/* Keeps only the smallest cache or node with space for all workers; false if there is none. */
static bool keep_smallest_group(struct place *places, int count, int workers, enum scope scope)
{
	const struct place *best = NULL;
	int group;

	for (const struct place *place = places; place < places + count; place++)
		if (place->wanted && group_size(place, scope) >= workers &&
			(!best || group_size(place, scope) < group_size(best, scope)))
			best = place;
	if (!best)
		return false;
	group = scope == CACHE ? best->cache : best->node;
	for (struct place *place = places; place < places + count; place++)
		place->wanted &= (scope == CACHE ? place->cache : place->node) == group;
	return true;
}

/* Wanted places first, and among them those of the largest node and cache, so that few are used. */
static int compare_places(const void *left, const void *right)
{
	const struct place *a = left, *b = right;
	const int order[] = { b->wanted - a->wanted, b->in_node - a->in_node, a->node - b->node,
		b->in_cache - a->in_cache, a->cache - b->cache, a->interrupted - b->interrupted,
		a->core - b->core };

	for (size_t i = 0; i < sizeof(order) / sizeof(*order); i++)
		if (order[i])
			return order[i];
	return 0;
}

static bool choose_places(
	struct place *places, int count, int workers, enum scope scope, bool interrupted)
{
	int wanted = 0;

	for (struct place *place = places; place < places + count; place++) {
		place->wanted = interrupted || !place->interrupted;
		wanted += place->wanted;
	}
	if (wanted < workers)
		return false;
	count_neighbours(places, count);
	if (scope != MACHINE && !keep_smallest_group(places, count, workers, scope))
		return false;
	qsort(places, (size_t)count, sizeof(*places), compare_places);
	return true;
}

static bool plan_places(struct place *places, int count, int workers)
{
	for (enum scope scope = CACHE; scope < SCOPES; scope++)
		if (choose_places(places, count, workers, scope, false) ||
			choose_places(places, count, workers, scope, true))
			return true;
	return false;
}

int cpu_plan(const struct cpu *cpus, int count, int workers, cpu_set_t *ret)
{
	struct place *places = calloc((size_t)count, sizeof(*places));
	bool done;

	if (!places)
		return -ENOMEM;
	done = plan_places(places, list_places(cpus, count, true, places), workers) ||
	       plan_places(places, list_places(cpus, count, false, places), workers);
	for (int i = 0; done && i < workers; i++)
		ret[i] = places[i].cpus;
	free(places);
	return done ? 0 : -ENOSPC;
}

/* The load of a CPU's core. Of equal cores, that with fewer of the `placed` workers is lower. */
static long rate_core(const struct cpu *cpus, int count, const int load[], int number,
	const cpu_set_t placed[], int workers)
{
	int others = 0, own = 0;

	for (int i = 0; i < count; i++)
		if (cpus[i].online && cpus[i].core == cpus[number].core && load[i] > others)
			others = load[i];
	for (int i = 0; i < workers; i++)
		own += CPU_ISSET((size_t)cpus[number].id, &placed[i]) != 0;
	return (long)(others + own) * (CPU_MAX + 1) + own;
}

static int count_free_cores(const struct cpu *cpus, int count)
{
	int cores = 0;

	for (int i = 0; i < count; i++) {
		bool is_first = cpus[i].online && !cpus[i].taken;

		for (int j = 0; j < i && is_first; j++)
			is_first = !cpus[j].online || cpus[j].core != cpus[i].core;
		cores += is_first;
	}
	return cores;
}

int cpu_spread(const struct cpu *cpus, int count, const int load[], int workers, cpu_set_t *ret)
{
	struct cpu least[CPU_MAX];
	long ratings[CPU_MAX], lowest = 0;

	for (int placed = 0, round, r; placed < workers; placed += round) {
		lowest = LONG_MAX;
		for (int i = 0; i < count; i++) {
			ratings[i] = rate_core(cpus, count, load, i, ret, placed);
			if (cpus[i].online && ratings[i] < lowest)
				lowest = ratings[i];
		}
		for (int i = 0; i < count; i++) {
			least[i] = cpus[i];
			least[i].taken = ratings[i] > lowest;
		}
		round = count_free_cores(least, count);
		if (round > workers - placed)
			round = workers - placed;
		r = round ? cpu_plan(least, count, round, ret + placed) : -ENOSPC;
		if (r < 0)
			return r;
	}
	return (int)(lowest / (CPU_MAX + 1)) + 1;
}

void cpu_rest(const struct cpu *cpus, int count, const cpu_set_t *used, cpu_set_t *ret)
{
	CPU_ZERO(ret);
	for (const struct cpu *cpu = cpus; cpu < cpus + count; cpu++) {
		bool same_node = false;

		if (!cpu->online || cpu->taken || CPU_ISSET((size_t)cpu->id, used))
			continue;
		for (const struct cpu *other = cpus; other < cpus + count; other++)
			same_node |= other->node == cpu->node && CPU_ISSET((size_t)other->id, used);
		if (same_node)
			CPU_SET((size_t)cpu->id, ret);
	}
	if (CPU_COUNT(ret) == 0)
		*ret = *used;
}

bool cpu_is_everywhere(const struct cpu *cpus, int count, const cpu_set_t *set)
{
	for (const struct cpu *cpu = cpus; cpu < cpus + count; cpu++)
		if (cpu->online && !CPU_ISSET((size_t)cpu->id, set))
			return false;
	return true;
}

static const char *skip_blanks(const char *text)
{
	return text + strspn(text, " \t");
}

/* Reads a number and moves `*text` behind it and the blanks. -1 if there is none. */
static long long read_count(const char **text)
{
	unsigned long long count = 0;
	const char *at = *text;

	if (!isdigit((unsigned char)*at))
		return -1;
	for (; isdigit((unsigned char)*at); at++)
		count = count * 10 + (unsigned long long)(*at - '0');
	*text = skip_blanks(at);
	return (long long)(count & LLONG_MAX);
}

/* Reads the CPU's number in the next column's name, "CPU12"; -1 if there is none. */
static int read_column(const char **header)
{
	const char *at = skip_blanks(*header);
	long long id;

	if (strncmp(at, "CPU", 3) != 0)
		return -1;
	at += 3;
	id = read_count(&at);
	*header = at;
	return id >= 0 && id < CPU_MAX ? (int)id : -1;
}

struct interrupt {
	int number, busiest; /* busiest: the CPU with the highest count */
	const char *words;   /* the rest of the line, up to its end */
};

static bool parse_line(const char *header, const char *line, struct interrupt *ret)
{
	long long number, most = 0;
	int id;

	line = skip_blanks(line);
	number = read_count(&line);
	if (number < 0 || number > INT_MAX || *line != ':')
		return false;
	line = skip_blanks(line + 1);
	while ((id = read_column(&header)) >= 0) {
		long long count = read_count(&line);

		if (count < 0)
			return false;
		if (count > most) {
			most = count;
			ret->busiest = id;
		}
	}
	ret->number = (int)number;
	ret->words = line;
	return most > 0;
}

/*
 * Pure: reads the next interrupt in `text` that any CPU has handled. `header` is the first line,
 * which names the CPU of each column. Returns the start of the next line, or NULL if there is no
 * such interrupt.
 */
static const char *interrupt_next(const char *header, const char *text, struct interrupt *ret)
{
	while (*text) {
		const char *line = text, *end = strchr(text, '\n');

		text = end ? end + 1 : text + strlen(text);
		if (parse_line(header, line, ret))
			return text;
	}
	return NULL;
}

/* Pure: true if the interrupt's line has `name`, of a link or its device, as a whole word. */
static bool interrupt_is_of(const struct interrupt *interrupt, const char *name)
{
	const char *end = interrupt->words + strcspn(interrupt->words, "\n");
	size_t length = strlen(name);

	for (const char *at = interrupt->words; length > 0 && at + length <= end; at++)
		if (memcmp(at, name, length) == 0 &&
			(at == interrupt->words || !isalnum((unsigned char)at[-1])) &&
			(at + length == end || !isalnum((unsigned char)at[length])))
			return true;
	return false;
}

/* Reads a whole file; the caller frees the text. NULL and errno if that fails. */
static char *read_text(const char *path)
{
	auto_close int fd = open(path, O_RDONLY | O_CLOEXEC);
	size_t room = 65536, used = 0;
	auto_free char *text = NULL;
	char *taken;
	ssize_t part = 1;

	if (fd < 0)
		return NULL;
	while (part > 0 && room < TEXT_MAX) {
		char *larger = realloc(text, room *= 2);

		if (!larger)
			return NULL;
		text = larger;
		while (used < room - 1 && (part = read(fd, text + used, room - 1 - used)) > 0)
			used += (size_t)part;
	}
	if (part < 0)
		return NULL;
	text[used] = '\0';
	taken = text;
	text = NULL;
	return taken;
}

static void add_cpus(const char *root, const struct interrupt *interrupt, cpu_set_t *ret)
{
	char path[PATH_MAX];
	auto_free char *list = NULL;
	cpu_set_t cpus;

	snprintf(path, sizeof(path), "%s/proc/irq/%d/effective_affinity_list", root,
		interrupt->number);
	list = read_text(path);
	if (list)
		list[strcspn(list, "\n")] = '\0';
	if (list && cpu_set_parse(list, &cpus) == 0)
		CPU_OR(ret, ret, &cpus);
	else
		CPU_SET((size_t)interrupt->busiest, ret);
}

/* Adds the CPUs of one link's interrupts; a virtual link has no device and no interrupts. */
static void add_link(const char *root, const char *link, const char *text, cpu_set_t *ret)
{
	char path[PATH_MAX], device[PATH_MAX];
	struct interrupt interrupt;
	const char *name, *at = text;
	ssize_t size;

	snprintf(path, sizeof(path), "%s/sys/class/net/%s/device", root, link);
	size = readlink(path, device, sizeof(device) - 1);
	if (size < 0)
		return;
	device[size] = '\0';
	name = strrchr(device, '/');
	name = name ? name + 1 : device;
	while ((at = interrupt_next(text, at, &interrupt)))
		if (interrupt_is_of(&interrupt, link) || interrupt_is_of(&interrupt, name))
			add_cpus(root, &interrupt, ret);
}

/* The same for a link and those below it, as the ports of a bridge or a bond, or a VLAN's parent.
 */
static void add_lower_links(
	const char *root, const char *link, const char *text, int depth, cpu_set_t *ret)
{
	static const char prefix[] = "lower_";
	char path[PATH_MAX];
	struct dirent *entry;
	DIR *directory;

	add_link(root, link, text, ret);
	snprintf(path, sizeof(path), "%s/sys/class/net/%s", root, link);
	directory = depth < LINK_DEPTH_MAX ? opendir(path) : NULL;
	if (!directory)
		return;
	while ((entry = readdir(directory)))
		if (strncmp(entry->d_name, prefix, strlen(prefix)) == 0)
			add_lower_links(root, entry->d_name + strlen(prefix), text, depth + 1, ret);
	closedir(directory);
}

int interrupt_cpus(const char *root, cpu_set_t *ret)
{
	char path[PATH_MAX];
	auto_free char *text = NULL;
	struct dirent *entry;
	DIR *links;

	CPU_ZERO(ret);
	snprintf(path, sizeof(path), "%s/proc/interrupts", root);
	text = read_text(path);
	if (!text)
		return -errno;
	snprintf(path, sizeof(path), "%s/sys/class/net", root);
	links = opendir(path);
	if (!links)
		return -errno;
	while ((entry = readdir(links)))
		if (entry->d_name[0] != '.')
			add_link(root, entry->d_name, text, ret);
	closedir(links);
	return 0;
}

int interrupt_link_cpus(const char *root, const char *link, cpu_set_t *ret)
{
	char path[PATH_MAX];
	auto_free char *text = NULL;

	CPU_ZERO(ret);
	snprintf(path, sizeof(path), "%s/sys/class/net/%s", root, link);
	if (!*link || strchr(link, '/') || *link == '.' || access(path, F_OK) < 0)
		return -ENODEV;
	snprintf(path, sizeof(path), "%s/proc/interrupts", root);
	text = read_text(path);
	if (!text)
		return -errno;
	add_lower_links(root, link, text, 0, ret);
	return 0;
}
