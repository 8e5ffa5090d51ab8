// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * virt: asks libvirt for the state of a guest, and starts and ends it. The request (virt_helper.h)
 * has for create the path of the guest's XML or xl configuration, for start "boot" if a managed
 * save is to be kept, for shutdown the modes (guest_claim.h; none: libvirt chooses), and for list
 * the UUID after which to go on. For create and start, the resource for the guest's tag may follow.
 */
#include <errno.h>
#include <libvirt/virterror.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/helper.h"
#include "guest/guest_claim.h"
#include "guest/qemu.h"
#include "guest/xen.h"
#include "libvirt/virt_helper.h"
#include "libvirt/virt_xml.h"

/* How long a qemu that libvirt has forgotten may take to end after SIGKILL, in ms. */
#define KILL_TIMEOUT 1000
/* The same for a guest of Xen, whose devices are taken down, too. */
#define DESTROY_TIMEOUT 10000

#define NOTE_NAMESPACE "urn:relevo:note:1"

/* These are the words in the files that libvirt keeps of its guests. */
static const char *state_name(int state)
{
	static const char *const names[] = {
		[VIR_DOMAIN_NOSTATE] = "nostate",
		[VIR_DOMAIN_RUNNING] = "running",
		[VIR_DOMAIN_BLOCKED] = "idle",
		[VIR_DOMAIN_PAUSED] = "paused",
		[VIR_DOMAIN_SHUTDOWN] = "shutdown",
		[VIR_DOMAIN_SHUTOFF] = "shutoff",
		[VIR_DOMAIN_CRASHED] = "crashed",
		[VIR_DOMAIN_PMSUSPENDED] = "pmsuspended",
	};

	if (state < 0 || (size_t)state >= ARRAY_SIZE(names) || !names[state])
		return "nostate";
	return names[state];
}

static const char *pause_name(int reason)
{
	static const char *const names[] = {
		[VIR_DOMAIN_PAUSED_UNKNOWN] = "unknown",
		[VIR_DOMAIN_PAUSED_USER] = "user",
		[VIR_DOMAIN_PAUSED_MIGRATION] = "migration",
		[VIR_DOMAIN_PAUSED_SAVE] = "save",
		[VIR_DOMAIN_PAUSED_DUMP] = "dump",
		[VIR_DOMAIN_PAUSED_IOERROR] = "ioerror",
		[VIR_DOMAIN_PAUSED_WATCHDOG] = "watchdog",
		[VIR_DOMAIN_PAUSED_FROM_SNAPSHOT] = "from snapshot",
		[VIR_DOMAIN_PAUSED_SHUTTING_DOWN] = "shutdown",
		[VIR_DOMAIN_PAUSED_SNAPSHOT] = "snapshot",
		[VIR_DOMAIN_PAUSED_CRASHED] = "panicked",
		[VIR_DOMAIN_PAUSED_STARTING_UP] = "starting up",
		[VIR_DOMAIN_PAUSED_POSTCOPY] = "post-copy",
		[VIR_DOMAIN_PAUSED_POSTCOPY_FAILED] = "post-copy failed",
	};

	if (reason < 0 || (size_t)reason >= ARRAY_SIZE(names) || !names[reason])
		return "unknown";
	return names[reason];
}

static int do_state(virDomainPtr domain, const struct virt_request *request)
{
	int state, reason;

	(void)request;
	if (virDomainGetState(domain, &state, &reason, 0) < 0)
		return virt_answer_error();
	if (state == VIR_DOMAIN_PAUSED)
		return helper_answer(0, "paused, %s", pause_name(reason));
	return helper_answer(0, "%s", state_name(state));
}

/* QEMU forgets the errors of its disks when it resumes, so they are read first. */
static int do_resume(virDomainPtr domain, const struct virt_request *request)
{
	virDomainDiskError error = { 0 };
	char cause[128] = "";

	(void)request;
	if (virDomainGetDiskErrors(domain, &error, 1, 0) > 0)
		snprintf(cause, sizeof(cause), "the storage of %.32s %s; ", error.disk,
			error.error == VIR_DOMAIN_DISK_ERROR_NO_SPACE ? "is full" : "fails");
	free(error.disk);
	if (virDomainResume(domain) < 0)
		return virt_answer_error();
	return helper_answer(0, "%sresumed", cause);
}

/* Attaches the argument, which needs no XML escapes, to the running guest. It migrates with it. */
static int do_put_note(virDomainPtr domain, const struct virt_request *request)
{
	char note[256];

	snprintf(note, sizeof(note), "<note>%.200s</note>", request->argument);
	if (virDomainSetMetadata(domain, VIR_DOMAIN_METADATA_ELEMENT, note, "relevo-note",
		    NOTE_NAMESPACE, VIR_DOMAIN_AFFECT_LIVE) < 0)
		return virt_answer_error();
	return helper_answer(0, "noted");
}

/* Answers with that note, and removes it. */
static int do_take_note(virDomainPtr domain, const struct virt_request *request)
{
	auto_free char *note = virDomainGetMetadata(
		domain, VIR_DOMAIN_METADATA_ELEMENT, NOTE_NAMESPACE, VIR_DOMAIN_AFFECT_LIVE);
	const char *text = note ? strchr(note, '>') : NULL;

	(void)request;
	if (!text)
		return virt_answer_error();
	virDomainSetMetadata(domain, VIR_DOMAIN_METADATA_ELEMENT, NULL, NULL, NOTE_NAMESPACE,
		VIR_DOMAIN_AFFECT_LIVE);
	return helper_answer(0, "%.*s", (int)strcspn(text + 1, "<\n"), text + 1);
}

_Static_assert((int)DOMAIN_MODE_ACPI == (int)VIR_DOMAIN_SHUTDOWN_ACPI_POWER_BTN &&
		       (int)DOMAIN_MODE_AGENT == (int)VIR_DOMAIN_SHUTDOWN_GUEST_AGENT &&
		       (int)DOMAIN_MODE_INITCTL == (int)VIR_DOMAIN_SHUTDOWN_INITCTL &&
		       (int)DOMAIN_MODE_SIGNAL == (int)VIR_DOMAIN_SHUTDOWN_SIGNAL &&
		       (int)DOMAIN_MODE_PARAVIRT == (int)VIR_DOMAIN_SHUTDOWN_PARAVIRT,
	"a mode has libvirt's number");

static int do_shutdown(virDomainPtr domain, const struct virt_request *request)
{
	int flags = *request->argument ? domain_mode_parse(request->argument) : 0;

	if (flags < 0)
		return helper_answer(EINVAL, "there is no shutdown mode '%s'", request->argument);
	if (virDomainShutdownFlags(domain, (unsigned)flags) < 0)
		return virt_answer_error();
	return helper_answer(0, "asked");
}

/* Answers with the UUID of a guest that was started, and the notes. */
static int answer_started(
	virDomainPtr domain, const struct virt_request *request, struct virt_notes *notes)
{
	char uuid[VIR_UUID_STRING_BUFLEN];

	if (virDomainGetUUIDString(domain, uuid) < 0)
		return virt_answer_error();
	virt_set_tag(domain, request->rest[0]);
	virt_note_start(domain, request, notes);
	return helper_answer(0, "%s%s", uuid, notes->text);
}

/*
 * Starts a defined guest. Unless its managed save was set aside (boot), libvirt discards that: a
 * node that was fenced must not go on with the memory of before.
 */
static int do_start(virDomainPtr domain, const struct virt_request *request)
{
	struct virt_notes notes = { .text = "" };
	unsigned flags = 0;

	if (strcmp(request->argument, "boot") != 0)
		flags = virDomainHasManagedSaveImage(domain, 0) == 1 ? VIR_DOMAIN_START_FORCE_BOOT
								     : 0;
	else if (virt_set_save_aside(domain, request, &notes) < 0)
		return 0;
	helper_begin();
	if (virDomainCreateWithFlags(domain, flags) == 0)
		return answer_started(domain, request, &notes);
	if (virGetLastErrorCode() == VIR_ERR_OPERATION_INVALID)
		return helper_answer(EEXIST, "%s", virGetLastErrorMessage());
	return virt_answer_error();
}

static int do_identify(virDomainPtr domain, const struct virt_request *request)
{
	char uuid[VIR_UUID_STRING_BUFLEN];

	(void)request;
	if (virDomainGetUUIDString(domain, uuid) < 0)
		return virt_answer_error();
	return helper_answer(0, "%s\t%s", virDomainGetName(domain), uuid);
}

/* As end_forgotten(), for a guest of Xen. */
static bool end_in_xen(const struct virt_request *request)
{
	struct deadline deadline = deadline_in(DESTROY_TIMEOUT);
	struct xen_guest guest;
	int r = xen_end_guest(
		request->uri, *request->uuid ? request->uuid : request->name, &deadline, &guest);

	if (r == 1)
		helper_answer(EBUSY,
			"Xen has its domain %d, which libvirt does not know (stop it with: xl destroy %d)",
			guest.id, guest.id);
	else if (r < 0)
		helper_answer(-r, "cannot ask Xen: %s", strerror(-r));
	return r == 0;
}

/*
 * Ends a guest that runs, though not as far as libvirt knows. False after an answer: it does not
 * end, or this process may not end it.
 */
static bool end_forgotten(const struct virt_request *request)
{
	struct deadline deadline = deadline_in(KILL_TIMEOUT);
	struct process process;

	if (xen_is_here(request->uri))
		return end_in_xen(request);
	if (!qemu_is_here(request->uri) || !qemu_find(request->name, request->uuid, &process))
		return true;
	process_signal(&process, SIGKILL);
	if (process_wait(&process, &deadline) == 0)
		return true;
	helper_answer(EBUSY,
		"libvirt has forgotten it, but its process %d runs (stop it with: kill -KILL %d)",
		(int)process.pid, (int)process.pid);
	return false;
}

static int end_known(virDomainPtr domain, const struct virt_request *request)
{
	char uuid[VIR_UUID_STRING_BUFLEN];
	virDomainPtr again;
	int r;

	if (virDomainGetUUIDString(domain, uuid) < 0)
		return virt_answer_error();
	helper_begin();
	if (virDomainDestroy(domain) < 0 && virt_connection_broke())
		return virt_answer_error();
	if (virDomainIsActive(domain) == 0 && !end_forgotten(request))
		return 0;
	again = virDomainLookupByUUIDString(request->connection, uuid);
	if (!again && virGetLastErrorCode() == VIR_ERR_NO_DOMAIN)
		return helper_answer(0, "absent");
	if (!again)
		return virt_answer_error();
	r = do_state(again, request);
	virDomainFree(again);
	return r;
}

/* Ends the guest by force, and answers with its state after that, or "absent". */
static int do_off(const struct virt_request *request)
{
	virDomainPtr domain;
	int r = virt_find_guest(request, &domain);

	if (r < 0)
		return virt_answer_error();
	if (r == 0)
		return end_forgotten(request) ? helper_answer(0, "absent") : 0;
	r = end_known(domain, request);
	virDomainFree(domain);
	return r;
}

static int do_destroy(virDomainPtr domain, const struct virt_request *request)
{
	(void)request;
	if (virDomainDestroy(domain) < 0)
		return virt_answer_error();
	return helper_answer(0, "destroyed");
}

/*
 * Removes what libvirt has of a guest that does not run, as the caller has checked, and that would
 * spoil its start. 0, or -1 after an answer.
 */
static int clear_way(const struct virt_request *request, struct virt_notes *notes)
{
	virDomainPtr there;
	int r = 0;

	if (virt_find_guest(request, &there) != 1)
		return 0;
	if (!virt_xen_remove_leftover(request->connection, there))
		r = virt_set_save_aside(there, request, notes);
	virDomainFree(there);
	return r;
}

/* Starts a transient guest: libvirt does not start such a one by itself at the next boot. */
static int do_create(const struct virt_request *request)
{
	auto_free char *xml = virt_xml_read(request, request->argument), *keeping = NULL;
	struct virt_notes notes = { .has_firmware_store =
					    strcmp(request->verb, "create-replicated") == 0 };
	virDomainPtr domain;
	int r;

	if (!xml || clear_way(request, &notes) < 0)
		return 0;
	/* Without a UUID in its XML the guest gets another one, and another TPM, at each start. */
	if (*request->uuid)
		keeping = domain_firmware_keep_tpm(xml, strlen(xml));
	helper_begin();
	domain = virDomainCreateXML(request->connection, keeping ? keeping : xml, 0);
	/* libvirt says the first of a guest that runs, and both of one that has just ended. */
	if (!domain && virGetLastErrorCode() == VIR_ERR_OPERATION_INVALID)
		return helper_answer(EEXIST, "%s", virGetLastErrorMessage());
	if (!domain && virGetLastErrorCode() == VIR_ERR_OPERATION_FAILED)
		return helper_answer(EAGAIN, "%s", virGetLastErrorMessage());
	if (!domain)
		return virt_answer_error();
	r = answer_started(domain, request, &notes);
	virDomainFree(domain);
	return r;
}

struct guest {
	char uuid[VIR_UUID_STRING_BUFLEN];
	virDomainPtr domain;
};

static int by_uuid(const void *left, const void *right)
{
	return strcmp(((const struct guest *)left)->uuid, ((const struct guest *)right)->uuid);
}

/* Adds "\tUUID STATE NAME" to a page: its new length; the old one when there is no room. */
static size_t add_guest(char *page, size_t used, size_t size, const struct guest *guest)
{
	const char *name = virDomainGetName(guest->domain);
	int state = VIR_DOMAIN_NOSTATE, reason;
	size_t length = name ? strlen(name) : 0;

	/* A fence agent's plug cannot have such a name: the guest is listed by its UUID. */
	for (const char *c = name; c && *c; c++)
		if ((unsigned char)*c < ' ')
			length = 0;
	if (used + sizeof(guest->uuid) + length + 16 > size)
		return used;
	virDomainGetState(guest->domain, &state, &reason, 0);
	return used + (size_t)snprintf(page + used, size - used, "\t%s %s %s", guest->uuid,
			      state_name(state), length ? name : guest->uuid);
}

/*
 * Lists the guests after the UUID in the request, as many as an answer can hold. The answer begins
 * with the UUID after which to go on, or with nothing at the end.
 */
static int do_list(const struct virt_request *request)
{
	virDomainPtr *domains = NULL;
	int count = virConnectListAllDomains(request->connection, &domains, 0), i = 0;
	auto_free struct guest *guests = calloc((size_t)count + 1, sizeof(*guests));
	char page[8128] = ""; /* as much as every release of ringd reads */
	const char *last = "";
	size_t used = 0;

	if (count < 0 || !guests)
		return virt_answer_error();
	for (; i < count; i++) {
		guests[i].domain = domains[i];
		virDomainGetUUIDString(domains[i], guests[i].uuid);
	}
	qsort(guests, (size_t)count, sizeof(*guests), by_uuid);
	for (i = 0; i < count; i++) {
		size_t before = used;

		if (strcmp(guests[i].uuid, request->argument) <= 0)
			continue;
		used = add_guest(page, used, sizeof(page), &guests[i]);
		if (used == before)
			break;
		last = guests[i].uuid;
	}
	return helper_answer(0, "%s%s", i < count ? last : "", page);
}

int main(void)
{
	static const struct virt_verb verbs[] = {
		{ "create", .connected = do_create },
		{ "create-replicated", .connected = do_create },
		{ "list", .connected = do_list },
		{ "state", .run = do_state },
		{ "resume", .run = do_resume },
		{ "put-note", .run = do_put_note },
		{ "take-note", .run = do_take_note },
		{ "shutdown", .run = do_shutdown },
		{ "start", .run = do_start },
		{ "identify", .run = do_identify },
		{ "destroy", .run = do_destroy },
		{ "off", .connected = do_off },
		{ 0 },
	};

	return virt_serve(verbs);
}
