// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * virt_helper: what the helpers that call libvirt share: the request and its guest, errors, the
 * file that describes a guest, and what libvirt's driver for Xen leaves to its callers.
 */
#include <errno.h>
#include <libvirt/virterror.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/child.h"
#include "base/cleanup.h"
#include "base/file.h"
#include "base/helper.h"
#include "base/xml.h"
#include "guest/guest_tag.h"
#include "guest/xl_config.h"
#include "virt_helper.h"
#include "virt_xml.h"

#define UNDEFINE_KEEP_TPM (1 << 6) /* VIR_DOMAIN_UNDEFINE_KEEP_TPM of libvirt 8.9 */

/* Bytes for a line of "xl info": as many as a child's output may have. */
#define XEN_INFO_MAX sizeof((struct child){ 0 }.output)

/* Keeps libvirt from printing errors itself. */
static void ignore_error(void *data, virErrorPtr error)
{
	(void)data;
	(void)error;
}

bool virt_connection_broke(void)
{
	const virError *error = virGetLastError();

	return error && (error->domain == VIR_FROM_RPC || error->code == VIR_ERR_NO_CONNECT ||
				error->code == VIR_ERR_RPC || error->code == VIR_ERR_AUTH_FAILED);
}

int virt_answer_error(void)
{
	return helper_answer(
		virt_connection_broke() ? ECONNRESET : EIO, "%s", virGetLastErrorMessage());
}

/* EPROTONOSUPPORT without such a driver, ENOTCONN without a daemon, else EIO. */
static int answer_no_connection(void)
{
	int code = virGetLastErrorCode(), error = EIO;

	if (code == VIR_ERR_NO_CONNECT)
		error = EPROTONOSUPPORT;
	else if (code == VIR_ERR_SYSTEM_ERROR || code == VIR_ERR_RPC)
		error = ENOTCONN;
	return helper_answer(error, "%s", virGetLastErrorMessage());
}

/* A guest that is known by its UUID alone has no name, or its UUID as its name. */
static bool has_name(virDomainPtr domain, const struct virt_request *request)
{
	return !*request->name || strcmp(request->name, request->uuid) == 0 ||
	       strcmp(request->name, virDomainGetName(domain)) == 0;
}

int virt_find_guest(const struct virt_request *request, virDomainPtr *ret)
{
	virDomainPtr domain =
		*request->uuid ? virDomainLookupByUUIDString(request->connection, request->uuid)
			       : virDomainLookupByName(request->connection, request->name);

	if (!domain)
		return virGetLastErrorCode() == VIR_ERR_NO_DOMAIN ? 0 : -1;
	if (has_name(domain, request)) {
		*ret = domain;
		return 1;
	}
	virDomainFree(domain);
	return 0;
}

static int run_verb(const struct virt_verb *verb, const struct virt_request *request)
{
	virDomainPtr domain;
	int r;

	if (verb->connected)
		return verb->connected(request);
	r = virt_find_guest(request, &domain);
	if (r <= 0)
		return r == 0 ? helper_answer(0, "absent") : virt_answer_error();
	r = verb->run(domain, request);
	virDomainFree(domain);
	return r;
}

int virt_serve(const struct virt_verb *verbs)
{
	const char *fields[HELPER_FIELDS];
	struct virt_request request;
	char buffer[16384];
	int r;

	if (helper_request(buffer, sizeof(buffer), fields) < 0)
		return helper_answer(EPROTO, "the request is malformed");
	request = (struct virt_request){ .verb = fields[0],
		.uri = fields[1],
		.uuid = fields[2],
		.name = fields[3],
		.argument = fields[4],
		.rest = fields + 5 };
	while (verbs->verb && strcmp(verbs->verb, request.verb) != 0)
		verbs++;
	if (!verbs->verb)
		return helper_answer(EPROTO, "unknown operation '%s'", request.verb);
	virSetErrorFunc(NULL, ignore_error);
	request.connection = virConnectOpen(request.uri);
	if (!request.connection)
		return answer_no_connection();
	r = run_verb(verbs, &request);
	virConnectClose(request.connection);
	return r;
}

void virt_set_tag(virDomainPtr domain, const char *resource)
{
	char uuid[VIR_UUID_STRING_BUFLEN], tag[GUEST_TAG_MAX];

	if (!*resource)
		return;
	if (virDomainGetUUIDString(domain, uuid) < 0 || guest_tag_format(uuid, resource, tag) < 0 ||
		virDomainSetMetadata(domain, VIR_DOMAIN_METADATA_ELEMENT, tag, GUEST_TAG_PREFIX,
			GUEST_TAG_NAMESPACE, VIR_DOMAIN_AFFECT_LIVE) < 0)
		fprintf(stderr, "cannot tag the guest: %s\n", virGetLastErrorMessage());
}

void virt_remove_tag(virDomainPtr domain)
{
	virDomainSetMetadata(domain, VIR_DOMAIN_METADATA_ELEMENT, NULL, NULL, GUEST_TAG_NAMESPACE,
		VIR_DOMAIN_AFFECT_LIVE);
}

bool virt_connects_to_xen(virConnectPtr connection)
{
	const char *type = virConnectGetType(connection);

	return type && strcmp(type, "Xen") == 0;
}

bool virt_is_xen(virDomainPtr domain)
{
	return virt_connects_to_xen(virDomainGetConnect(domain));
}

/* Copies the line of "xl info" that begins with `key`. False if Xen does not tell. */
static bool get_xen_info(const char *key, char ret[XEN_INFO_MAX], const struct deadline *deadline)
{
	const char *argv[] = { "xl", "info", NULL }, *line;
	struct child child = { .argv = argv };

	if (child_run(&child, deadline) < 0)
		return false;
	line = strstr(child.output, key);
	if (!line || !strchr(++line, '\n'))
		return false;
	snprintf(ret, XEN_INFO_MAX, "%.*s", (int)strcspn(line, "\n"), line);
	return true;
}

int virt_xen_check_live(virDomainPtr domain, const struct deadline *deadline, struct answer *ret)
{
	auto_free char *type = virt_is_xen(domain) ? virDomainGetOSType(domain) : NULL;
	char line[XEN_INFO_MAX];

	/* libvirt says "xen" of what is "linux" in XML. */
	if (!type || (strcmp(type, "xen") != 0 && strcmp(type, "linux") != 0) ||
		!get_xen_info("\nvirt_caps", line, deadline) || strstr(line, " shadow"))
		return 0;
	snprintf(ret->text, sizeof(ret->text),
		"it is paravirtual, and this Xen has no shadow paging to migrate it while it runs (xl info: virt_caps)");
	return -ENOTSUP;
}

bool virt_xen_shrinks_dom0(const struct deadline *deadline)
{
	char line[XEN_INFO_MAX];

	return !get_xen_info("\nxen_commandline", line, deadline) || !strstr(line, " dom0_mem=");
}

bool virt_xen_remove_leftover(virConnectPtr connection, virDomainPtr domain)
{
	auto_free char *xml = NULL;
	virDomainPtr defined;
	bool gone;

	if (!virt_is_xen(domain) || virDomainIsActive(domain) != 0 ||
		virDomainIsPersistent(domain) != 0)
		return false;
	xml = virDomainGetXMLDesc(domain, VIR_DOMAIN_XML_SECURE | VIR_DOMAIN_XML_INACTIVE);
	/* Only a defined domain can be removed, so it is defined first. */
	defined = xml ? virDomainDefineXML(connection, xml) : NULL;
	if (!defined)
		return false;
	gone = virDomainUndefine(defined) == 0;
	virDomainFree(defined);
	return gone;
}

/* True if the XML is of the guest in the request. */
static bool is_requested(const struct virt_request *request, const char *xml)
{
	struct domain_xml domain;
	const char *why;

	return domain_xml_parse(xml, strlen(xml), &domain, &why) == 0 &&
	       strcmp(domain.name, request->name) == 0 &&
	       (!*request->uuid || strcmp(domain.uuid, request->uuid) == 0);
}

static char *convert_xl(const struct virt_request *request, const char *text, size_t size)
{
	auto_free char *native = xl_config_native(text, size, request->name, request->uuid);
	char *xml;

	if (!native) {
		helper_answer(EIO, "it cannot be read as an xl configuration: %s", strerror(errno));
		return NULL;
	}
	if (!virt_connects_to_xen(request->connection)) {
		helper_answer(EIO,
			"it is an xl configuration, which only Xen supports (give it as xmfile, or set hypervisor)");
		return NULL;
	}
	xml = virConnectDomainXMLFromNative(request->connection, "xen-xl", native, 0);
	if (!xml)
		virt_answer_error();
	else if (!is_requested(request, xml))
		helper_answer(EIO, "libvirt converts it to another guest's XML");
	else
		return xml;
	free(xml);
	return NULL;
}

char *virt_xml_read(const struct virt_request *request, const char *path)
{
	size_t size;
	char *text = file_text(path, DOMAIN_XML_MAX, &size), *xml;

	if (!text)
		helper_answer(errno, "cannot read '%s': %s", path, strerror(errno));
	if (!text || !xl_config_is(text, size))
		return text;
	xml = convert_xl(request, text, size);
	free(text);
	return xml;
}

/* 0, or -1 after the answer. */
static int check_network(virConnectPtr connection, const char *name)
{
	virNetworkPtr network = virNetworkLookupByName(connection, name);
	int active = network ? virNetworkIsActive(network) : -1;

	if (active == 0)
		helper_answer(
			ENOENT, "libvirt's network '%s' is not active (virsh net-start)", name);
	else if (!network && !virt_connection_broke())
		helper_answer(ENOENT, "libvirt has no network '%s'", name);
	else if (active < 0)
		virt_answer_error();
	if (network)
		virNetworkFree(network);
	return active == 1 ? 0 : -1;
}

/* Open vSwitch may have bridges that the kernel does not see. */
static int check_card(virConnectPtr connection, const xmlNode *card)
{
	const xmlNode *source = xml_child(card, "source");
	const char *bridge = xml_get(source, "bridge"), *network = xml_get(source, "network");

	if (xml_is(card, "type", "network") && *network)
		return check_network(connection, network);
	if (!xml_is(card, "type", "bridge") || xml_child(card, "virtualport") ||
		if_nametoindex(bridge))
		return 0;
	helper_answer(ENOENT, "there is no bridge '%s'", bridge);
	return -1;
}

/*
 * Checks the network cards, and takes out those that the pretended start knows no model for: it
 * makes all of them TAP devices. 0, or -1 after the answer.
 */
static int check_cards(virConnectPtr connection, xmlNode *devices)
{
	xmlNode *next, *card = xml_child(devices, "interface");

	for (; card; card = next) {
		next = xml_next(card, "interface");
		if (check_card(connection, card) < 0)
			return -1;
		if (!xml_is(card, "type", "hostdev"))
			continue;
		xmlUnlinkNode(card);
		xmlFreeNode(card);
	}
	return 0;
}

int virt_check_start(virConnectPtr connection, const char *xml)
{
	xmlDoc *document = xml_read(xml, strlen(xml));
	xmlNode *devices = xml_child(xmlDocGetRootElement(document), "devices");
	xmlChar *text = NULL;
	char *command;
	int length, r;

	if (check_cards(connection, devices) < 0) {
		xmlFreeDoc(document);
		return 0;
	}
	xmlDocDumpMemory(document, &text, &length);
	xmlFreeDoc(document);
	command = virConnectDomainXMLToNative(connection,
		virt_connects_to_xen(connection) ? "xen-xl" : "qemu-argv", (const char *)text, 0);
	r = command ? helper_answer(0, "fine") : virt_answer_error();
	free(command);
	xmlFree(text);
	return r;
}

int virt_check_definition(virConnectPtr connection, const char *xml)
{
	virDomainPtr domain = virDomainDefineXML(connection, xml);
	int r;

	if (!domain)
		return virt_answer_error();
	if (virt_connects_to_xen(connection)) /* its driver takes no flags */
		r = virDomainUndefine(domain);
	else
		r = virDomainUndefineFlags(
			domain, VIR_DOMAIN_UNDEFINE_KEEP_NVRAM | UNDEFINE_KEEP_TPM);
	if (r < 0 && virGetLastErrorCode() == VIR_ERR_INVALID_ARG) /* an older one */
		r = virDomainUndefineFlags(domain, VIR_DOMAIN_UNDEFINE_KEEP_NVRAM);
	r = r < 0 ? virt_answer_error() : helper_answer(0, "fine");
	virDomainFree(domain);
	return r;
}
