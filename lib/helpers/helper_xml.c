// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * xml: reads the file that describes a guest, libvirt's XML or an xl configuration. The request has
 * the path and what to read:
 * - nothing: the guest's name, a tab, and its UUID if it has one. For an xl configuration two more
 *   fields may follow: a name that replaces the one in the file, and one if there is neither. If
 *   a fifth field is "disks" and those can be read, a tab, that word, a tab and their list follow.
 * - size: the number of its vCPUs, a blank, its memory in MiB.
 * - disks: the paths of its disks that are devices of the host, with tabs between.
 * - overlay, the path of the running guest's status, and its accepted disks: the answer of
 *   domain_overlay_answer().
 */
#include <errno.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "base/helper.h"
#include "guest/guest_status.h"
#include "guest/xl_config.h"
#include "libvirt/virt_definition.h"
#include "libvirt/virt_xml.h"

/* Leaves room for the name and the UUID. */
#define PATHS_MAX (HELPER_ANSWER_MAX - 512)

static int answer_size(const char *text, size_t size)
{
	char why[XL_CONFIG_WHY];
	struct domain_size domain;
	struct xl_config guest;
	int r;

	if (xl_config_is(text, size)) {
		r = xl_config_parse(text, size, &guest, why);
		if (r == 0 && !guest.memory)
			r = -EINVAL;
		domain = (struct domain_size){ guest.cpus, guest.memory };
	} else {
		r = domain_size_parse(text, size, &domain);
	}
	if (r < 0)
		return helper_answer(-r, "it does not specify the guest's memory");
	return helper_answer(0, "%lld %lld", domain.cpus, domain.memory);
}

static int answer_disks(const char *text, size_t size)
{
	char paths[PATHS_MAX];
	int r = domain_disks_parse(text, size, paths, sizeof(paths));

	if (r < 0)
		return helper_answer(-r, "cannot read its disks: %s",
			r == -E2BIG ? "there are too many" : "it does not describe a guest");
	return helper_answer(0, "%s", paths);
}

static int answer_overlay(
	const char *text, size_t size, const char *status_path, const char *accepted)
{
	size_t unused;
	auto_free char *status = file_text(status_path, DOMAIN_STATUS_WHOLE_MAX, &unused);
	auto_free char *file = strndup(text, size);

	return domain_overlay_answer(status, file, accepted);
}

static int answer_identity(const char *text, size_t size, const char *const fields[])
{
	char why[256], paths[PATHS_MAX];
	struct domain_xml domain;
	int r = domain_definition_parse(
		text, size, fields[2], fields[3], &domain, why, sizeof(why));

	if (r < 0)
		return helper_answer(-r, "%s", why);
	if (strcmp(fields[4], "disks") == 0 &&
		domain_disks_parse(text, size, paths, sizeof(paths)) >= 0)
		return helper_answer(0, "%s\t%s\tdisks\t%s", domain.name, domain.uuid, paths);
	return helper_answer(0, "%s\t%s", domain.name, domain.uuid);
}

int main(void)
{
	auto_free char *text = malloc(DOMAIN_XML_MAX + 1);
	const char *fields[HELPER_FIELDS];
	char request[16384];
	ssize_t size;

	if (!text || helper_request(request, sizeof(request), fields) < 0)
		return helper_answer(EPROTO, "the request is malformed");
	size = file_read(fields[0], text, DOMAIN_XML_MAX + 1);
	if (size < 0)
		return helper_answer((int)-size, "%s", strerror((int)-size));
	if (strcmp(fields[1], "size") == 0)
		return answer_size(text, (size_t)size);
	if (strcmp(fields[1], "disks") == 0)
		return answer_disks(text, (size_t)size);
	if (strcmp(fields[1], "overlay") == 0)
		return answer_overlay(text, (size_t)size, fields[2], fields[3]);
	return answer_identity(text, (size_t)size, fields);
}
