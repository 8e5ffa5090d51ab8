// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * config: writes a running guest's XML back to its file (keep: "kept", or "same" if nothing has
 * changed), compares its disks with those of the file (overlay: domain_overlay_answer()), and
 * starts the storage pools and networks that a guest needs (resources, or without a file
 * resources-of-defined: "started"). The request (virt_helper.h) has the path of the file, and then
 * the resource for the guest's tag, or for overlay the accepted disks.
 *
 * So that keep does not undo what somebody has changed in the file since, the guest carries the
 * file's digest in its metadata, to which mark sets it after a start ("marked").
 */
#include <errno.h>
#include <libvirt/virterror.h>
#include <stdio.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/digest.h"
#include "base/file.h"
#include "base/helper.h"
#include "guest/xl_config.h"
#include "libvirt/virt_helper.h"
#include "libvirt/virt_xml.h"

/* Why the fresh XML must not replace the old one, which may have no UUID; NULL if it may. */
static const char *find_objection(const char *old, size_t old_size, const char *fresh)
{
	struct domain_xml was, is;
	const char *why;

	if (domain_xml_parse(fresh, strlen(fresh), &is, &why) < 0 ||
		domain_xml_parse(old, old_size, &was, &why) < 0)
		return why;
	if (strcmp(was.name, is.name) != 0 || (*was.uuid && strcmp(was.uuid, is.uuid) != 0))
		return "it belongs to another guest";
	return NULL;
}

#define MARK_SPACE "urn:relevo:config"

/* The metadata for a file with this text: <file sha256='...'/>. */
static void format_mark(const char *text, size_t size, char ret[96])
{
	uint8_t digest[SHA256_DIGEST_SIZE];
	struct sha256_ctx hash;
	size_t used;

	sha256_init(&hash);
	digest_update(&hash, text, size);
	digest_finish(&hash, digest);
	used = (size_t)sprintf(ret, "<file sha256='");
	for (int i = 0; i < SHA256_DIGEST_SIZE; i++)
		used += (size_t)sprintf(ret + used, "%02x", digest[i]);
	sprintf(ret + used, "'/>");
}

/* Sets the guest's mark, or removes it (NULL). Not every driver of libvirt has metadata. */
static void set_mark(virDomainPtr domain, const char *mark)
{
	virDomainSetMetadata(domain, VIR_DOMAIN_METADATA_ELEMENT, mark, mark ? "relevo" : NULL,
		MARK_SPACE, VIR_DOMAIN_AFFECT_LIVE);
}

/* False also for a guest without a mark. */
static bool has_other_mark(virDomainPtr domain, const char *mark)
{
	auto_free char *found = virDomainGetMetadata(
		domain, VIR_DOMAIN_METADATA_ELEMENT, MARK_SPACE, VIR_DOMAIN_AFFECT_LIVE);
	const char *digest = strchr(mark, '\'') + 1;

	return found && !memmem(found, strlen(found), digest, SHA256_DIGEST_SIZE * 2);
}

static int do_mark(virDomainPtr domain, const struct virt_request *request)
{
	size_t size;
	auto_free char *text = file_text(request->argument, DOMAIN_XML_MAX, &size);
	char mark[96];

	if (!text)
		return helper_answer(errno, "%s", strerror(errno));
	format_mark(text, size, mark);
	set_mark(domain, mark);
	return helper_answer(0, "marked");
}

/*
 * The XML with which the guest could be started again, with its secrets. If libvirt also defines
 * the guest, VIR_DOMAIN_XML_INACTIVE would give that definition, and not the guest that runs.
 */
static char *read_running(virDomainPtr domain)
{
	unsigned flags = virDomainIsPersistent(domain) == 1 ? VIR_DOMAIN_XML_MIGRATABLE
							    : VIR_DOMAIN_XML_INACTIVE;

	return domain_firmware_drop_features(
		virDomainGetXMLDesc(domain, flags | VIR_DOMAIN_XML_SECURE));
}

/* Puts the fresh XML into the file unless that was `edited`. 1, 0 if it has it, or -1 and why. */
static int replace_text(const char *path, const char *old, size_t size, const char *fresh,
	bool edited, const char **ret_why)
{
	int r;

	if (strcmp(old, fresh) == 0)
		return 0;
	*ret_why = find_objection(old, size, fresh);
	if (!*ret_why && edited)
		*ret_why = "it was changed after the guest was started, and is left as it is";
	if (*ret_why)
		return -1;
	r = file_replace(path, fresh, strlen(fresh));
	if (r == 0)
		return 1;
	*ret_why = r == -ELOOP ? FILE_LINK_HINT : strerror(-r);
	return -1;
}

static int do_keep(virDomainPtr domain, const struct virt_request *request)
{
	size_t size;
	auto_free char *old = file_text(request->argument, DOMAIN_XML_MAX, &size), *fresh = NULL;
	const char *why;
	char mark[96];
	bool edited;
	int r;

	if (!old)
		return helper_answer(errno, "%s", strerror(errno));
	if (xl_config_is(old, size))
		return helper_answer(EINVAL, "it is an xl configuration, which is left as it is");
	format_mark(old, size, mark);
	edited = has_other_mark(domain, mark);
	if (!edited)
		set_mark(domain, NULL); /* which does not belong into the file */
	virt_remove_tag(domain);        /* nor does that */
	fresh = read_running(domain);
	if (!fresh)
		return virt_answer_error();
	virt_set_tag(domain, request->rest[0]);
	r = replace_text(request->argument, old, size, fresh, edited, &why);
	if (r == 1)
		format_mark(fresh, strlen(fresh), mark);
	if (!edited)
		set_mark(domain, mark);
	return r < 0 ? helper_answer(EINVAL, "%s", why) : helper_answer(0, r ? "kept" : "same");
}

static int do_overlay(virDomainPtr domain, const struct virt_request *request)
{
	size_t size;
	auto_free char *file = file_text(request->argument, DOMAIN_XML_MAX, &size);
	auto_free char *running = virDomainGetXMLDesc(domain, 0);

	return domain_overlay_answer(running, file, request->rest[0]);
}

/* Also true if it runs already: then libvirt calls the start an invalid operation. */
static bool is_started(int r)
{
	return r == 0 || virGetLastErrorCode() == VIR_ERR_OPERATION_INVALID;
}

static bool start_pool(virConnectPtr connection, const char *name)
{
	virStoragePoolPtr pool = virStoragePoolLookupByName(connection, name);
	bool good = !pool || virStoragePoolIsActive(pool) != 0 ||
		    is_started(virStoragePoolCreate(pool, 0));

	if (good && pool)
		virStoragePoolFree(pool); /* which forgets an error */
	return good;
}

static bool start_network(virConnectPtr connection, const char *name)
{
	virNetworkPtr network = virNetworkLookupByName(connection, name);
	bool good = !network || virNetworkIsActive(network) != 0 ||
		    is_started(virNetworkCreate(network));

	if (good && network)
		virNetworkFree(network);
	return good;
}

/* Skips those that libvirt does not define: the start of the guest will fail and say so. */
static int start_all(virConnectPtr connection, const char *xml, size_t size)
{
	struct domain_resource all[DOMAIN_RESOURCES_MAX];
	int count = domain_resources_parse(xml, size, all);

	if (count < 0)
		return helper_answer(-count, "its XML cannot be parsed");
	for (int i = 0; i < count; i++)
		if (!(all[i].pool ? start_pool : start_network)(connection, all[i].name))
			return helper_answer(EIO, "%s '%s': %s",
				all[i].pool ? "storage pool" : "network", all[i].name,
				virGetLastErrorMessage());
	return helper_answer(0, "started");
}

/* Starts what the guest in a file needs. */
static int do_resources(const struct virt_request *request)
{
	auto_free char *xml = virt_xml_read(request, request->argument);

	if (!xml)
		return 0;
	return start_all(request->connection, xml, strlen(xml));
}

/* Starts what a guest that libvirt defines needs. */
static int do_resources_of_defined(virDomainPtr domain, const struct virt_request *request)
{
	auto_free char *xml = virDomainGetXMLDesc(domain, VIR_DOMAIN_XML_INACTIVE);

	if (!xml)
		return virt_answer_error();
	return start_all(request->connection, xml, strlen(xml));
}

int main(void)
{
	static const struct virt_verb verbs[] = {
		{ "keep", .run = do_keep },
		{ "mark", .run = do_mark },
		{ "overlay", .run = do_overlay },
		{ "resources", .connected = do_resources },
		{ "resources-of-defined", .run = do_resources_of_defined },
		{ 0 },
	};

	return virt_serve(verbs);
}
