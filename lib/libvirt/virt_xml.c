// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * virt_xml: the name, the UUID, the memory and the vCPUs in XML that nobody has checked, by
 * libxml2.
 */
#include <ctype.h>
#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/value.h"
#include "base/xml.h"
#include "guest/guest_claim.h"
#include "virt_xml.h"

/* The text of an element; NULL if it contains other elements or entities. */
static xmlChar *plain_text(const xmlNode *element)
{
	for (const xmlNode *node = element->children; node; node = node->next)
		if (node->type != XML_TEXT_NODE && node->type != XML_CDATA_SECTION_NODE &&
			node->type != XML_COMMENT_NODE)
			return NULL;
	return xmlNodeGetContent(element);
}

/* The text of the child element called `name`, if there is exactly one; `ret_count`: how many. */
static xmlChar *only_child(const xmlNode *parent, const char *name, int *ret_count)
{
	const xmlNode *found = NULL;

	*ret_count = 0;
	for (const xmlNode *node = parent->children; node; node = node->next) {
		if (!xml_named(node, name))
			continue;
		found = node;
		(*ret_count)++;
	}
	return *ret_count == 1 ? plain_text(found) : NULL;
}

static const char *read_name(const xmlNode *root, struct domain_xml *domain)
{
	int count;
	xmlChar *name = only_child(root, "name", &count);
	bool valid = name && domain_is_name((const char *)name);

	if (valid)
		snprintf(domain->name, sizeof(domain->name), "%s", (const char *)name);
	xmlFree(name);
	if (count != 1)
		return count ? "it has more than one name" : "it has no name";
	return valid ? NULL
		     : "its name is empty, over 255 bytes long or has a '/', a control character or an entity";
}

static const char *read_uuid(const xmlNode *root, struct domain_xml *domain)
{
	int count;
	xmlChar *uuid = only_child(root, "uuid", &count);
	bool good = count == 0 || (uuid && uuid_read((const char *)uuid, domain->uuid));

	xmlFree(uuid);
	return good ? NULL : "its UUID is not valid";
}

static const char *read_identity(const xmlDoc *document, struct domain_xml *domain)
{
	const xmlNode *root = xmlDocGetRootElement(document);
	const char *why;

	if (!xml_named(root, "domain"))
		return "its root element is not <domain>";
	why = read_name(root, domain);
	return why ? why : read_uuid(root, domain);
}

int domain_xml_parse(const char *text, size_t size, struct domain_xml *ret, const char **ret_why)
{
	struct domain_xml domain = { 0 };
	xmlDoc *document;

	if (size > DOMAIN_XML_MAX) {
		*ret_why = "it is over 1 MiB";
		return -EINVAL;
	}
	document = xml_read(text, size);
	if (!document) {
		*ret_why = size ? "it is not XML" : "it is empty";
		return -EBADMSG;
	}
	*ret_why = read_identity(document, &domain);
	xmlFreeDoc(document);
	if (*ret_why)
		return -EINVAL;
	*ret = domain;
	return 0;
}

/* More than any machine has, and few enough that sums of it fit: 1 EiB. */
#define BYTES_MAX (1LL << 60)

#define DOMAIN_SIZE_MAX 1000000000LL /* of either */

/* A whole number with white space around it; -1 for NULL and all else. Frees the text. */
static long long take_number(xmlChar *text)
{
	const char *at = (const char *)text;
	long long number = -1;
	char *end;

	while (at && isspace((unsigned char)*at))
		at++;
	if (at && isdigit((unsigned char)*at)) {
		errno = 0;
		number = strtoll(at, &end, 10);
		while (isspace((unsigned char)*end))
			end++;
		if (*end || errno)
			number = -1;
	}
	xmlFree(text);
	return number;
}

/* Bytes in a unit as libvirt writes it: none is KiB, a letter alone counts 1024. 0: unknown. */
static long long unit_size(const char *unit)
{
	static const char letters[] = "kmgt";
	const char *letter = strchr(letters, tolower((unsigned char)*unit));
	long long size = 1;

	if (strcmp(unit, "b") == 0 || strcmp(unit, "bytes") == 0)
		return 1;
	if (!*unit || !letter || (unit[1] && strcmp(unit + 1, "iB") && strcmp(unit + 1, "B")))
		return 0;
	for (const char *l = letters; l <= letter; l++)
		size *= unit[1] == 'B' ? 1000 : 1024;
	return size;
}

/* The bytes in the content of `node`, or in its attribute `name` unless NULL; -1 for no size. */
static long long read_bytes(const xmlNode *node, const char *name)
{
	xmlChar *unit = node ? xmlGetNoNsProp(node, (const xmlChar *)"unit") : NULL;
	long long bytes = unit_size(unit ? (const char *)unit : "KiB"), number;

	xmlFree(unit);
	if (!node || !bytes)
		return -1;
	number = take_number(
		name ? xmlGetNoNsProp(node, (const xmlChar *)name) : xmlNodeGetContent(node));
	if (number < 0 || __builtin_mul_overflow(number, bytes, &bytes) || bytes > BYTES_MAX)
		return -1;
	return bytes;
}

/* The same in KiB, rounded up. */
static long long read_kib(const xmlNode *node, const char *name)
{
	long long bytes = read_bytes(node, name);

	return bytes < 0 ? -1 : bytes / 1024 + (bytes % 1024 != 0);
}

/* How many vCPUs the domain has now; 1 without a <vcpu>, as in libvirt; -1 for no number. */
static long long read_vcpus(const xmlNode *domain)
{
	const xmlNode *vcpu = xml_child(domain, "vcpu");
	xmlChar *current = vcpu ? xmlGetNoNsProp(vcpu, (const xmlChar *)"current") : NULL;

	return vcpu ? take_number(current ? current : xmlNodeGetContent(vcpu)) : 1;
}

static int read_size(const xmlDoc *document, struct domain_size *ret)
{
	const xmlNode *domain = xmlDocGetRootElement(document);
	long long bytes;

	if (xml_named(domain, "domstatus"))
		domain = xml_child(domain, "domain");
	if (!xml_named(domain, "domain"))
		return -EBADMSG;
	bytes = read_bytes(xml_child(domain, "memory"), NULL);
	*ret = (struct domain_size){ .cpus = read_vcpus(domain), .memory = bytes >> 20 };
	return bytes < 0 || ret->memory > DOMAIN_SIZE_MAX || ret->cpus < 1 ||
			       ret->cpus > DOMAIN_SIZE_MAX
		       ? -EINVAL
		       : 0;
}

int domain_size_parse(const char *text, size_t size, struct domain_size *ret)
{
	xmlDoc *document = size > DOMAIN_XML_MAX ? NULL : xml_read(text, size);
	struct domain_size found;
	int r;

	if (!document)
		return -EBADMSG;
	r = read_size(document, &found);
	xmlFreeDoc(document);
	if (r == 0)
		*ret = found;
	return r;
}

static void write_kib(xmlNode *node, const char *name, long long kib)
{
	char text[32];

	snprintf(text, sizeof(text), "%lld", kib);
	xmlSetProp(node, (const xmlChar *)"unit", (const xmlChar *)"KiB");
	if (name)
		xmlSetProp(node, (const xmlChar *)name, (const xmlChar *)text);
	else
		xmlNodeSetContent(node, (const xmlChar *)text);
}

/* The memory of the NUMA nodes adds up to the guest's: the first one takes the difference. */
static const char *change_first_cell(const xmlNode *root, long long difference)
{
	xmlNode *cell = xml_child(xml_child(xml_child(root, "cpu"), "numa"), "cell");
	long long kib;

	if (!cell)
		return NULL;
	kib = read_kib(cell, "memory");
	if (kib < 0 || kib + difference <= 0)
		return "its first NUMA node cannot take the difference in memory";
	write_kib(cell, "memory", kib + difference);
	return NULL;
}

static const char *change_memory(xmlNode *root, long long kib)
{
	xmlNode *memory = xml_child(root, "memory"), *current = xml_child(root, "currentMemory");
	bool balloon =
		!xml_is(xml_child(xml_child(root, "devices"), "memballoon"), "model", "none");
	long long maximum = memory ? read_kib(memory, NULL) : -1;
	const char *why;

	if (maximum < 0)
		return "its <memory> is missing or not a size";
	if (!current)
		current = xmlNewChild(root, NULL, (const xmlChar *)"currentMemory", NULL);
	if (!current)
		return "there is no memory for it";
	write_kib(current, NULL, kib);
	if (kib <= maximum && balloon)
		return NULL;
	why = change_first_cell(root, kib - maximum);
	write_kib(memory, NULL, kib);
	return why;
}

#define MOST_VCPUS 65536

/* Lists each vCPU: whether the guest starts with it, and whether it can be unplugged. */
static void write_vcpus(xmlNode *root, long count, long maximum)
{
	xmlNode *list = xmlNewChild(root, NULL, (const xmlChar *)"vcpus", NULL);
	char text[24];

	for (long id = 0; id < maximum && list; id++) {
		xmlNode *vcpu = xmlNewChild(list, NULL, (const xmlChar *)"vcpu", NULL);

		snprintf(text, sizeof(text), "%ld", id);
		xmlSetProp(vcpu, (const xmlChar *)"id", (const xmlChar *)text);
		xmlSetProp(vcpu, (const xmlChar *)"enabled",
			(const xmlChar *)(id < count ? "yes" : "no"));
		xmlSetProp(vcpu, (const xmlChar *)"hotpluggable",
			(const xmlChar *)(id > 0 ? "yes" : "no"));
	}
}

/*
 * libvirt wants a <topology> to have room for just the most vCPUs. It gets more cores, as licences
 * count sockets. Returns the most vCPUs then, which may be a few more than `count`.
 */
static long grow_topology(xmlNode *root, long count)
{
	static const char *const others[] = { "sockets", "dies", "clusters", "threads" };
	xmlNode *topology = xml_child(xml_child(root, "cpu"), "topology");
	long each = 1;
	char text[24];

	if (!topology)
		return count;
	for (size_t i = 0; i < sizeof(others) / sizeof(*others); i++) {
		long long number = take_number(xmlGetProp(topology, (const xmlChar *)others[i]));

		if (number > 1 && number <= MOST_VCPUS / each)
			each *= (long)number;
	}
	count = (count + each - 1) / each;
	snprintf(text, sizeof(text), "%ld", count);
	xmlSetProp(topology, (const xmlChar *)"cores", (const xmlChar *)text);
	return count * each;
}

static const char *change_vcpus(xmlNode *root, long count)
{
	xmlNode *vcpu = xml_child(root, "vcpu"), *list = xml_child(root, "vcpus");
	long maximum = vcpu ? (long)take_number(xmlNodeGetContent(vcpu)) : 1;
	char text[24];

	if (maximum < 1 || maximum > MOST_VCPUS)
		return "its <vcpu> is not a number";
	if (!vcpu)
		vcpu = xmlNewChild(root, NULL, (const xmlChar *)"vcpu", NULL);
	if (maximum < count)
		maximum = grow_topology(root, count);
	snprintf(text, sizeof(text), "%ld", maximum);
	xmlNodeSetContent(vcpu, (const xmlChar *)text);
	snprintf(text, sizeof(text), "%ld", count);
	xmlSetProp(vcpu, (const xmlChar *)"current", (const xmlChar *)text);
	if (list) {
		xmlUnlinkNode(list);
		xmlFreeNode(list);
	}
	if (xml_is(root, "type", "qemu") || xml_is(root, "type", "kvm"))
		write_vcpus(root, count, maximum);
	return NULL;
}

/* The document if it is a domain's, or NULL and why not. */
static xmlDoc *read_domain(const char *text, size_t size, const char **ret_why)
{
	struct domain_xml domain;

	if (domain_xml_parse(text, size, &domain, ret_why) < 0)
		return NULL;
	return xml_read(text, size);
}

int domain_size_change(const char *text, size_t size, long long memory, long vcpus, char **ret,
	const char **ret_why)
{
	xmlDoc *document = read_domain(text, size, ret_why);
	const char *why = NULL;
	xmlChar *changed;
	xmlNode *root;
	int length;

	if (!document)
		return -EBADMSG;
	root = xmlDocGetRootElement(document);
	if (memory)
		why = change_memory(root, memory);
	if (!why && vcpus)
		why = change_vcpus(root, vcpus);
	if (!why) {
		xmlDocDumpMemory(document, &changed, &length);
		*ret = changed ? strdup((char *)changed) : NULL;
		xmlFree(changed);
		why = *ret ? NULL : "there is no memory for it";
	}
	xmlFreeDoc(document);
	*ret_why = why;
	return why ? -EINVAL : 0;
}

/* The KiB in the first of two elements that the domain has, `otherwise` if it has none. */
static int read_one(const char *text, size_t size, const char *const names[2], long long otherwise,
	long long *ret, const char **ret_why)
{
	xmlDoc *document = read_domain(text, size, ret_why);
	const xmlNode *root = xmlDocGetRootElement(document), *node;
	long long kib;

	if (!document)
		return -EBADMSG;
	node = xml_child(root, names[0]);
	if (!node && names[1])
		node = xml_child(root, names[1]);
	kib = node ? read_kib(node, NULL) : otherwise;
	xmlFreeDoc(document);
	*ret_why = "its <maxMemory> or <memory> is not a size";
	if (kib < 0)
		return -EINVAL;
	*ret = kib;
	return 0;
}

int domain_size_limit(const char *text, size_t size, long long *ret, const char **ret_why)
{
	static const char *const names[] = { "maxMemory", NULL };

	return read_one(text, size, names, 0, ret, ret_why);
}

int domain_size_current(const char *text, size_t size, long long *ret, const char **ret_why)
{
	static const char *const names[] = { "currentMemory", "memory" };

	return read_one(text, size, names, -1, ret, ret_why);
}
