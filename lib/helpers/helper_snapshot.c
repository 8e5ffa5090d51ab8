// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * snapshot: saves a guest's memory to a file, which ends the guest (save: "saved", or "saved here"
 * if no other node has that file), aborts such a save (abort: "aborted"), and restores the guest
 * (restore: "restored", or "none" without a file). The request (virt_helper.h) has the path of the
 * file. Under Pacemaker, a second file has the record of the run that was saved (run_record.h).
 */
#include <errno.h>
#include <fcntl.h>
#include <libvirt/virterror.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "base/helper.h"
#include "base/mounts.h"
#include "cib/run_record.h"
#include "guest/xen.h"
#include "libvirt/virt_files.h"
#include "libvirt/virt_helper.h"
#include "libvirt/virt_xml.h"

/* How long libvirt may take to end a backup, beside which it saves nothing, in ms. */
#define BACKUP_TIMEOUT 5000

/* How often an aborted save is looked at, in ms. */
#define LOOK_INTERVAL 100

/* How long Pacemaker may take to provide the record, in ms. */
#define RECORD_TIMEOUT 10000

#define RECORD_PATH_MAX (PATH_MAX + sizeof(RUN_RECORD_SUFFIX))

static const char *record_path(const struct virt_request *request, char ret[RECORD_PATH_MAX])
{
	snprintf(ret, RECORD_PATH_MAX, "%s" RUN_RECORD_SUFFIX, request->argument);
	return ret;
}

/* After a save. Without the copy, the memory is still resumed, but unchecked. */
static void copy_record(const struct virt_request *request)
{
	const struct deadline deadline = deadline_in(RECORD_TIMEOUT);
	const char *resource = agent_record_resource();
	char path[RECORD_PATH_MAX], record[RUN_RECORD_MAX], why[REASON_MAX];
	int r;

	file_remove(record_path(request, path));
	if (!resource)
		return;
	r = run_record_read(resource, &deadline, record, why);
	/* A boot without the parameter renews only a record that exists. */
	if (r == 0 && !*record && run_record_renew(resource, true, &deadline, why) == 0)
		r = run_record_read(resource, &deadline, record, why);
	if (r == 0) {
		r = file_write(path, record, strlen(record), 0600);
		snprintf(why, sizeof(why), "%s", r == -ELOOP ? FILE_LINK_HINT : strerror(-r));
	}
	if (r < 0)
		log_line(LOG_WARNING,
			"cannot write '%s', so the saved memory is resumed even if the guest runs in between: %s (remove the .state file if the guest boots without it)",
			path, why);
}

/*
 * Returns 1 if the guest has not run since the save, 0 if it may have, or -errno and `why`. A file
 * without a record, such as one of VirtualDomain or of an earlier release, is trusted.
 */
static int is_current(const struct virt_request *request, char why[REASON_MAX])
{
	const struct deadline deadline = deadline_in(RECORD_TIMEOUT);
	const char *resource = agent_record_resource();
	char path[RECORD_PATH_MAX], saved[RUN_RECORD_MAX] = "", current[RUN_RECORD_MAX];
	int r = (int)file_read(record_path(request, path), saved, sizeof(saved) - 1);

	if (!resource || r == -ENOENT)
		return 1;
	if (r < 0)
		snprintf(why, REASON_MAX, "cannot read its " RUN_RECORD_SUFFIX " file: %s",
			strerror(-r));
	else
		r = run_record_read(resource, &deadline, current, why);
	return r < 0 ? r : strcmp(saved, current) == 0;
}

/* After this the file survives a power cut. */
static int sync_file(const char *path)
{
	auto_close int fd = open(path, O_RDONLY | O_CLOEXEC);

	if (fd < 0 || fsync(fd) < 0)
		return -errno;
	return file_sync_folder(path);
}

static int do_save(virDomainPtr domain, const struct virt_request *request)
{
	struct deadline deadline = deadline_in(BACKUP_TIMEOUT);
	int r;

	virt_job_end_backup(domain, &deadline);
	helper_begin();
	if (virDomainSaveFlags(domain, request->argument, NULL, 0) < 0)
		return virt_answer_error();
	r = sync_file(request->argument);
	copy_record(request);
	return r < 0 ? helper_answer(-r,
			       "it is saved, but the file may not survive a power cut: %s",
			       strerror(-r))
		     : helper_answer(
			       0, virt_is_on_system(request->argument) ? "saved here" : "saved");
}

/* Waits until the save has ended; libvirt then resumes the guest. */
static int do_abort(virDomainPtr domain, const struct virt_request *request)
{
	virDomainJobInfo job = { 0 };

	(void)request;
	virt_job_abort(domain);
	while (virDomainGetJobInfo(domain, &job) == 0 && job.type != VIR_DOMAIN_JOB_NONE)
		poll(NULL, 0, LOOK_INTERVAL);
	return helper_answer(0, "aborted");
}

/* The guest's memory must not be lost unnoticed: an administrator decides. */
static int refuse_file(const struct virt_request *request, const char *why)
{
	return helper_answer(EIO,
		"cannot restore '%s': %s (remove that file to boot the guest normally)",
		request->argument, why);
}

/* The XML in the file, or NULL and the reason. */
static char *read_xml(const struct virt_request *request, const char **ret_why)
{
	bool xen = xen_is_uri(request->uri);
	char *xml = xen ? xen_image_xml(request->argument, DOMAIN_XML_MAX)
			: virDomainSaveImageGetXMLDesc(request->connection, request->argument, 0);

	if (!xml)
		*ret_why = !xen               ? virGetLastErrorMessage()
			   : errno == EBADMSG ? "it is not a saved guest"
					      : strerror(errno);
	return xml;
}

/* Why this guest cannot be restored from the file; NULL if it can. */
static const char *find_objection(const struct virt_request *request, const char **ret_why)
{
	char *xml = read_xml(request, ret_why);
	struct domain_xml image;
	int r;

	if (!xml)
		return *ret_why;
	r = domain_xml_parse(xml, strlen(xml), &image, ret_why);
	free(xml);
	if (r < 0)
		return *ret_why;
	if (*request->uuid ? strcmp(image.uuid, request->uuid) != 0
			   : strcmp(image.name, request->name) != 0)
		return "it belongs to another guest";
	return NULL;
}

/*
 * Removes the file before the guest runs: it must never be restored a second time, as the disks
 * will have changed.
 */
static int remove_and_resume(virDomainPtr domain, const struct virt_request *request)
{
	char path[RECORD_PATH_MAX];

	if (unlink(request->argument) < 0 || file_sync_folder(request->argument) < 0) {
		int error = errno;

		virDomainDestroy(domain);
		return refuse_file(request, strerror(error));
	}
	file_remove(record_path(request, path));
	if (virDomainResume(domain) < 0)
		return virt_answer_error();
	return helper_answer(0, "restored");
}

static int do_restore(const struct virt_request *request)
{
	struct stat status;
	virDomainPtr domain;
	const char *why;
	char missing[PATH_MAX], problem[REASON_MAX];
	int r;

	/* If the guest booted here, another node would later resume that memory on the changed
	 * disks. */
	if (mounts_find_missing(request->argument, missing))
		return helper_answer(EIO,
			"cannot look for its saved memory: '%s' of /etc/fstab is not mounted (mount it)",
			missing);
	if (stat(request->argument, &status) < 0)
		return errno == ENOENT ? helper_answer(0, "none")
				       : helper_answer(EIO, "cannot look for '%s': %s",
						 request->argument, strerror(errno));
	why = find_objection(request, &why);
	if (why)
		return refuse_file(request, why);
	r = is_current(request, problem);
	if (r < 0)
		return helper_answer(
			EIO, "cannot tell whether '%s' is current: %s", request->argument, problem);
	if (r == 0)
		return refuse_file(request, "the guest's disks may have changed since the save");
	helper_begin();
	if (virDomainRestoreFlags(
		    request->connection, request->argument, NULL, VIR_DOMAIN_SAVE_PAUSED) < 0)
		return virt_connection_broke() ? virt_answer_error()
					       : refuse_file(request, virGetLastErrorMessage());
	domain = virDomainLookupByName(request->connection, request->name);
	if (!domain)
		return virt_answer_error();
	r = remove_and_resume(domain, request);
	virDomainFree(domain);
	return r;
}

int main(void)
{
	static const struct virt_verb verbs[] = {
		{ "save", .run = do_save },
		{ "abort", .run = do_abort },
		{ "restore", .connected = do_restore },
		{ 0 },
	};

	return virt_serve(verbs);
}
