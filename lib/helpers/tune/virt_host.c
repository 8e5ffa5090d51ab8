// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * virt_host: what a Xen host has for its guests: CPUs, by libvirt's capabilities, and the memory
 * that dom0 need not keep.
 */
#include <errno.h>
#include <libvirt/virterror.h>
#include <stdio.h>
#include <string.h>

#include "base/helper.h"
#include "base/xml.h"
#include "libvirt/virt_helper.h"
#include "libvirt/virt_xml.h"
#include "virt_host.h"

/* More cores than a socket can have. */
#define CORES 4096

#define MIB  1024LL /* all sizes are in KiB */
#define PAGE 4LL

/* An attribute that is a number below `limit`; else -1. */
static int read_number(const xmlNode *node, const char *name, int limit)
{
	int value;
	char rest;

	if (sscanf(xml_get(node, name), "%d%c", &value, &rest) != 1 || value < 0 || value >= limit)
		return -1;
	return value;
}

/* 0, or -EBADMSG. */
static int read_cpu(const xmlNode *node, int cell, struct cpu *ret)
{
	int id = read_number(node, "id", CPU_MAX), socket = read_number(node, "socket_id", CPU_MAX);
	int core = read_number(node, "core_id", CORES);

	if (id < 0)
		return -EBADMSG;
	/* A CPU that is offline has no socket and no core. */
	*ret = (struct cpu){ .id = id, .cache = cell, .node = cell, .online = socket >= 0 };
	ret->core = socket >= 0 && core >= 0 ? socket * CORES + core : CPU_MAX * CORES + id;
	return 0;
}

static int read_cells(const xmlNode *cells, struct cpu ret[CPU_MAX])
{
	int count = 0;

	for (xmlNode *cell = xml_child(cells, "cell"); cell; cell = xml_next(cell, "cell")) {
		int node = read_number(cell, "id", CPU_MAX);
		const xmlNode *cpus = xml_child(cell, "cpus");

		for (xmlNode *cpu = xml_child(cpus, "cpu"); cpu; cpu = xml_next(cpu, "cpu"))
			if (node < 0 || count == CPU_MAX || read_cpu(cpu, node, &ret[count++]) < 0)
				return -EBADMSG;
	}
	return count ? count : -EBADMSG;
}

int cpu_host_parse(const char *xml, size_t size, struct cpu ret[CPU_MAX])
{
	xmlDoc *document = xml_read(xml, size);
	const xmlNode *root = document ? xmlDocGetRootElement(document) : NULL;
	const xmlNode *host = xml_named(root, "capabilities") ? xml_child(root, "host") : NULL;
	const xmlNode *topology = host ? xml_child(host, "topology") : NULL;
	const xmlNode *cells = topology ? xml_child(topology, "cells") : NULL;
	int count = cells ? read_cells(cells, ret) : -EBADMSG;

	xmlFreeDoc(document);
	return count;
}

/*
 * Pure: KiB that a guest takes of the host if it starts with `memory` KiB and may have `most`:
 * somewhat more than these, as libxl calculates (libxl_get_required_shadow_memory() and its
 * allowances).
 */
static long long virt_dom0_guest_memory(long long memory, long long most, long long cpus)
{
	long long tables = (most + MIB - 1) / MIB * 2 * PAGE + cpus * MIB;

	return memory + tables + 2 * MIB;
}

/* True if there is no dom0, or none of its memory is reserved. */
static bool is_unlimited(virConnectPtr connection, long long kept)
{
	return !kept || !virt_connects_to_xen(connection);
}

/* The KiB that dom0 has or could have; -1 after an answer with libvirt's error. */
static long long get_room(virConnectPtr connection)
{
	virDomainPtr dom0 = virDomainLookupByID(connection, 0);
	virDomainInfo info;
	long long room = -1;

	if (dom0 && virDomainGetInfo(dom0, &info) == 0)
		room = (long long)(info.memory + virNodeGetFreeMemory(connection) / 1024);
	if (room < 0)
		virt_answer_error();
	if (dom0)
		virDomainFree(dom0);
	return room;
}

bool virt_dom0_keeps(virConnectPtr connection, long long kept, long long taken)
{
	long long room;

	if (is_unlimited(connection, kept))
		return true;
	room = get_room(connection);
	if (room < 0)
		return false;
	if (room - taken >= kept)
		return true;
	helper_answer(ENOMEM,
		"it takes %lld MiB, and of the %lld MiB that dom0 has or could have it must keep %lld (reserved_dom0_memory)",
		taken / MIB, room / MIB, kept / MIB);
	return false;
}

bool virt_dom0_has_room(virConnectPtr connection, const char *xml, long long kept)
{
	struct domain_size size;
	long long now;
	const char *why;

	if (is_unlimited(connection, kept))
		return true;
	if (domain_size_current(xml, strlen(xml), &now, &why) < 0 ||
		domain_size_parse(xml, strlen(xml), &size) < 0) {
		helper_answer(EBADMSG, "it does not specify the guest's memory");
		return false;
	}
	return virt_dom0_keeps(
		connection, kept, virt_dom0_guest_memory(now, size.memory * MIB, size.cpus));
}
