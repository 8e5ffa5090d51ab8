// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * tune: sets a guest's memory, vCPUs and CPU pinning through libvirt. The request (virt_helper.h)
 * has the verb's arguments, with tabs between; the comment of each function names them.
 */
#include <errno.h>
#include <fcntl.h>
#include <libvirt/virterror.h>
#include <stdio.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/helper.h"
#include "base/process.h"
#include "cpu/cpu.h"
#include "guest/qemu.h"
#include "guest/xen.h"
#include "libvirt/virt_helper.h"
#include "libvirt/virt_xml.h"
#include "tune/virt_host.h"

#define MIB 1024LL
/* A Linux guest can add memory only in blocks of this size, in KiB; its balloon takes the rest. */
#define BLOCK (128 * MIB)
/* libvirt adds memory in multiples of this, in KiB. */
#define ALIGNED (2 * MIB)
/* How often it is checked whether the guest has changed, in ms. */
#define LOOK_INTERVAL 100
/* Amounts that differ by less, in KiB, count as the same: balloons round to pages. */
#define SAME MIB

static bool pause_until(const struct deadline *deadline)
{
	struct deadline pause = deadline_slice(deadline, LOOK_INTERVAL);

	if (deadline_left(deadline) == 0)
		return false;
	deadline_poll(&pause, NULL, 0);
	return true;
}

/* The KiB that the guest has now, without those in its balloon; 0 if libvirt does not say. */
static long long get_memory(virDomainPtr domain)
{
	virDomainMemoryStatStruct stats[VIR_DOMAIN_MEMORY_STAT_NR];
	int count = virDomainMemoryStats(domain, stats, VIR_DOMAIN_MEMORY_STAT_NR, 0);
	virDomainInfo info;

	for (int i = 0; i < count; i++)
		if (stats[i].tag == VIR_DOMAIN_MEMORY_STAT_ACTUAL_BALLOON)
			return (long long)stats[i].val;
	return virDomainGetInfo(domain, &info) < 0 ? 0 : (long long)info.memory;
}

/* The KiB that are free on the guest's host. */
static long long get_free_memory(const struct virt_request *request)
{
	return qemu_is_here(request->uri)
		       ? meminfo_read(MEMINFO_AVAILABLE)
		       : (long long)(virNodeGetFreeMemory(request->connection) / 1024);
}

static bool is_same(long long left, long long right)
{
	return left - right < SAME && right - left < SAME;
}

static int answer_too_much(const struct virt_request *request, long long maximum)
{
	return helper_answer(ERANGE,
		"it was started with a maximum of %lld MiB (a restart can raise that; with %s in its XML no restart is needed)",
		maximum / MIB,
		xen_is_uri(request->uri) ? "a <memory> larger than <currentMemory>"
					 : "<maxMemory slots>");
}

/* Adds a memory device, so that `total` grows to `wanted` or more. 0, or -1 after an answer. */
static int add_device(
	const struct virt_request *request, virDomainPtr domain, long long total, long long wanted)
{
	auto_free char *xml = virDomainGetXMLDesc(domain, 0);
	long long limit, size = (wanted - total + BLOCK - 1) / BLOCK * BLOCK;
	const char *why;
	char device[160];

	if (!xml)
		return virt_answer_error(), -1;
	if (domain_size_limit(xml, strlen(xml), &limit, &why) < 0)
		return helper_answer(EBADMSG, "%s", why), -1;
	if (total + size > limit)
		size = (limit - total) / ALIGNED * ALIGNED;
	if (total + size < wanted)
		return answer_too_much(request, limit > total ? limit : total), -1;
	snprintf(device, sizeof(device),
		"<memory model='dimm'><target><size unit='KiB'>%lld</size><node>0</node></target>"
		"</memory>",
		size);
	if (virDomainAttachDeviceFlags(domain, device, VIR_DOMAIN_AFFECT_LIVE) < 0)
		return virt_answer_error(), -1;
	return 0;
}

/* Waits for the guest to have `wanted` KiB, and answers. */
static int await_memory(virDomainPtr domain, long long wanted, long long until)
{
	struct deadline deadline = deadline_in(until - deadline_now());
	int ms = deadline_left(&deadline);
	long long now;

	do {
		now = get_memory(domain);
		if (is_same(now, wanted) || !until)
			return helper_answer(0, "%lld MiB", wanted / MIB);
	} while (pause_until(&deadline));
	return helper_answer(ETIMEDOUT,
		"after %d s it has %lld MiB and not %lld (does it have a balloon driver, and memory to spare?)",
		ms / 1000, now / MIB, wanted / MIB);
}

/*
 * BYTES, UNTIL, KIB: gives the guest so much memory, and waits for it to have that (UNTIL 0: does
 * not wait); dom0 must keep so many KiB. UNTIL is an instant of deadline_now(), as the helper's own
 * start takes time.
 */
static int do_memory(virDomainPtr domain, const struct virt_request *request)
{
	long long bytes, until, wanted, reserved, host, now = get_memory(domain);
	long long total = (long long)virDomainGetMaxMemory(domain);
	bool plugged = false;

	if (sscanf(request->argument, "%lld\t%lld\t%lld", &bytes, &until, &reserved) != 3)
		return helper_answer(EPROTO, "the request is malformed");
	if (!now || !total)
		return virt_answer_error();
	wanted = bytes / 1024;
	host = get_free_memory(request);
	if (wanted > now && !is_same(wanted, now) && host >= 0 && wanted - now > host)
		return helper_answer(ENOMEM,
			"it has %lld MiB and needs %lld more, but this host has only %lld free",
			now / MIB, (wanted - now) / MIB, host / MIB);
	if (wanted > now && !is_same(wanted, now) &&
		!virt_dom0_keeps(request->connection, reserved, wanted - now))
		return 0;
	if (wanted > total) {
		if (add_device(request, domain, total, wanted) < 0)
			return 0;
		plugged = true;
		now = get_memory(domain);
	}
	/* Also if it has that already: a guest that boots has all until its driver reads this. */
	if (virDomainSetMemoryFlags(domain, (unsigned long)wanted, VIR_DOMAIN_AFFECT_LIVE) < 0 &&
		!is_same(now, wanted))
		return plugged ? helper_answer(0, "%lld MiB", now / MIB) : virt_answer_error();
	return await_memory(domain, wanted, until);
}

/* COUNT, UNTIL: gives the guest so many vCPUs. It may take so long to release the others. */
static int do_vcpus(virDomainPtr domain, const struct virt_request *request)
{
	int maximum =
		virDomainGetVcpusFlags(domain, VIR_DOMAIN_AFFECT_LIVE | VIR_DOMAIN_VCPU_MAXIMUM);
	int now = virDomainGetVcpusFlags(domain, VIR_DOMAIN_AFFECT_LIVE), wanted;
	struct deadline deadline;
	long long until;
	char why[512];

	if (sscanf(request->argument, "%d\t%lld", &wanted, &until) != 2)
		return helper_answer(EPROTO, "the request is malformed");
	if (maximum < 0 || now < 0)
		return virt_answer_error();
	if (now == wanted)
		return helper_answer(0, "%d", now);
	if (wanted > maximum)
		return helper_answer(ERANGE,
			"it was started with a maximum of %d (a restart can raise that; with <vcpu current='%d'>MAXIMUM</vcpu> in its XML no restart is needed)",
			maximum, now);
	deadline = deadline_in(until - deadline_now());
	if (virDomainSetVcpusFlags(domain, (unsigned)wanted, VIR_DOMAIN_AFFECT_LIVE) == 0)
		return helper_answer(0, "%d", wanted);
	snprintf(why, sizeof(why), "%s", virGetLastErrorMessage());
	if (virGetLastErrorCode() != VIR_ERR_OPERATION_TIMEOUT)
		return helper_answer(EIO, "%s", why);
	do {
		now = virDomainGetVcpusFlags(domain, VIR_DOMAIN_AFFECT_LIVE);
	} while (now != wanted && pause_until(&deadline));
	if (now == wanted)
		return helper_answer(0, "%d", now);
	return helper_answer(ETIMEDOUT, "it has %d vCPUs and does not release them: %s", now, why);
}

/* Reads the XML at `path`, or libvirt's definition if that is "". NULL after an answer. */
static char *read_xml(const struct virt_request *request, const char *path)
{
	virDomainPtr domain;
	char *text = NULL;
	int r;

	if (*path)
		return virt_xml_read(request, path);
	r = virt_find_guest(request, &domain);
	if (r == 0)
		return helper_answer(0, "absent"), NULL;
	if (r == 1)
		text = virDomainGetXMLDesc(domain, VIR_DOMAIN_XML_INACTIVE | VIR_DOMAIN_XML_SECURE);
	if (!text)
		virt_answer_error();
	if (r == 1)
		virDomainFree(domain);
	return text;
}

/* KIB, COUNT, TO, FROM: writes the XML in FROM (or libvirt's) to TO, with that memory and vCPUs. */
static int do_change(const struct virt_request *request)
{
	auto_free char *to = NULL, *xml = NULL, *changed = NULL;
	const char *from, *why = NULL;
	auto_close int fd = -1;
	int vcpus, begin = 0;
	long long kib;

	if (sscanf(request->argument, "%lld\t%d\t%n", &kib, &vcpus, &begin) != 2 || !begin)
		return helper_answer(EPROTO, "the request is malformed");
	from = strchr(request->argument + begin, '\t');
	if (!from)
		return helper_answer(EPROTO, "the request is malformed");
	to = strndup(request->argument + begin, (size_t)(from++ - request->argument) - begin);
	if (!to)
		return helper_answer(ENOMEM, "out of memory");
	xml = read_xml(request, from);
	if (!xml)
		return 0;
	if (domain_size_change(xml, strlen(xml), kib, vcpus, &changed, &why) < 0)
		return helper_answer(EBADMSG, "%s", why);
	unlink(to);
	fd = open(to, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd >= 0)
		errno = ENOSPC; /* what a short write means */
	if (fd < 0 || write(fd, changed, strlen(changed)) != (ssize_t)strlen(changed))
		return helper_answer(errno, "cannot write '%s': %m", to);
	return helper_answer(0, "changed");
}

/* The CPUs of a host whose topology is not known: as many as libvirt counts. */
static int count_cpus(virConnectPtr connection, struct cpu ret[CPU_MAX])
{
	virNodeInfo info;

	if (virNodeGetInfo(connection, &info) < 0 || info.cpus == 0 || info.cpus > CPU_MAX)
		return -EBADMSG;
	for (int i = 0; i < (int)info.cpus; i++)
		ret[i] = (struct cpu){ .id = i, .core = i, .online = true };
	return (int)info.cpus;
}

/* No arguments: lists the host's CPUs, as the helper topology does for this machine. */
static int do_cpus(const struct virt_request *request)
{
	auto_free char *xml = virConnectGetCapabilities(request->connection);
	char text[HELPER_ANSWER_MAX];
	struct cpu all[CPU_MAX];
	int count;

	if (!xml)
		return virt_answer_error();
	count = cpu_host_parse(xml, strlen(xml), all);
	if (count < 0)
		count = count_cpus(request->connection, all);
	if (count < 0)
		return helper_answer(-count, "libvirt does not report this host's CPUs");
	if (cpu_format(all, count, text, sizeof(text)) < 0)
		return helper_answer(EMSGSIZE, "this machine has too many CPUs");
	return helper_answer(0, "%s", text);
}

/* KIB, FROM: does dom0 keep so much if the guest in FROM (or libvirt's) is started? */
static int do_room(const struct virt_request *request)
{
	auto_free char *xml = NULL;
	long long reserved;
	int begin = 0;

	if (sscanf(request->argument, "%lld\t%n", &reserved, &begin) != 1 || !begin)
		return helper_answer(EPROTO, "the request is malformed");
	xml = read_xml(request, request->argument + begin);
	if (xml && virt_dom0_has_room(request->connection, xml, reserved))
		return helper_answer(0, "there is room");
	return 0;
}

static void to_set(const unsigned char *map, cpu_set_t *ret)
{
	CPU_ZERO(ret);
	for (int id = 0; id < CPU_MAX; id++)
		if (VIR_CPU_USED(map, id))
			CPU_SET((size_t)id, ret);
}

/* Appends the CPUs that a guest's vCPUs are pinned to; equal ones in a row only once. */
static void add_pins(virDomainPtr domain, char *text, size_t size)
{
	unsigned char maps[CPU_MAX][VIR_CPU_MAPLEN(CPU_MAX)];
	char list[1024], last[1024] = "";
	int count = virDomainGetVcpuPinInfo(
		domain, CPU_MAX, maps[0], sizeof(maps[0]), VIR_DOMAIN_AFFECT_LIVE);

	for (int i = 0; i < count; i++) {
		size_t used = strlen(text);
		cpu_set_t set;

		to_set(maps[i], &set);
		if (cpu_set_format(&set, list, sizeof(list)) < 0 || strcmp(list, last) == 0 ||
			!*list)
			continue;
		snprintf(text + used, size - used, " %s", list);
		memcpy(last, list, sizeof(last));
	}
}

static bool is_asked(virDomainPtr domain, const struct virt_request *request)
{
	char uuid[VIR_UUID_STRING_BUFLEN];

	if (!*request->uuid)
		return strcmp(virDomainGetName(domain), request->name) == 0;
	return virDomainGetUUIDString(domain, uuid) == 0 && strcmp(uuid, request->uuid) == 0;
}

/* No arguments: answers "COUNT LIST...": the guest's vCPUs (0: it is off) and others' CPUs. */
static int do_others(const struct virt_request *request)
{
	char pins[HELPER_ANSWER_MAX - 16] = "";
	virDomainPtr *domains;
	int count = virConnectListAllDomains(
		request->connection, &domains, VIR_CONNECT_LIST_DOMAINS_ACTIVE);
	int vcpus = 0;

	if (count < 0)
		return virt_answer_error();
	for (int i = 0; i < count; i++) {
		if (is_asked(domains[i], request))
			vcpus = virDomainGetVcpusFlags(domains[i], VIR_DOMAIN_AFFECT_LIVE);
		else
			add_pins(domains[i], pins, sizeof(pins));
		virDomainFree(domains[i]);
	}
	free(domains);
	if (vcpus < 0)
		return virt_answer_error();
	return helper_answer(0, "%d%s", vcpus, pins);
}

/* A LIST for each vCPU, and one for the emulator: pins them. */
static int do_pin(virDomainPtr domain, const struct virt_request *request)
{
	auto_free char *lists = strdup(request->argument);
	char *rest = lists, *list;
	unsigned vcpu = 0;

	while ((list = strsep(&rest, "\t"))) {
		unsigned char map[VIR_CPU_MAPLEN(CPU_MAX)] = { 0 };
		cpu_set_t set;
		int r;

		if (cpu_set_parse(list, &set) < 0)
			return helper_answer(EPROTO, "the request is malformed");
		for (int id = 0; id < CPU_MAX; id++)
			if (CPU_ISSET((size_t)id, &set))
				VIR_USE_CPU(map, id);
		r = rest ? virDomainPinVcpu(domain, vcpu++, map, sizeof(map))
			 : virDomainPinEmulator(domain, map, sizeof(map), VIR_DOMAIN_AFFECT_LIVE);
		/* Some hypervisors have no emulator that could be pinned. */
		if (r < 0 && (rest || virGetLastErrorCode() != VIR_ERR_NO_SUPPORT))
			return virt_answer_error();
	}
	return helper_answer(0, "pinned");
}

int main(void)
{
	static const struct virt_verb verbs[] = {
		{ "memory", .run = do_memory },
		{ "vcpus", .run = do_vcpus },
		{ "change", .connected = do_change },
		{ "cpus", .connected = do_cpus },
		{ "room", .connected = do_room },
		{ "others", .connected = do_others },
		{ "pin", .run = do_pin },
		{ 0 },
	};

	return virt_serve(verbs);
}
