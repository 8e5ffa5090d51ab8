// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * domain_power: starts a guest, and ends it: by request, by force through libvirt, or by a signal.
 */
#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "base/child.h"
#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/helper.h"
#include "base/log.h"
#include "base/process.h"
#include "base/state.h"
#include "cib/run_record.h"
#include "domain.h"
#include "domain_condition.h"
#include "domain_find.h"
#include "domain_firmware.h"
#include "domain_helper.h"
#include "domain_lease.h"
#include "domain_mirrors.h"
#include "domain_overlay.h"
#include "domain_power.h"
#include "domain_run.h"
#include "domain_settings.h"
#include "domain_suspension.h"
#include "domain_tuning.h"
#include "domain_volumes.h"
#include "guest/guest_claim.h"
#include "guest/guest_status.h"
#include "guest/qemu.h"
#include "guest/xen.h"
#include "ocf/agent.h"

#define RECORDS_PART 8 /* their query may take an eighth of the time that is left */

/* A guest that ignores a request to shut down is asked again after this many ms. */
#define SHUTDOWN_INTERVAL 5000
/* One such request may take this long, in ms, before it counts as hung. */
#define SHUTDOWN_TIMEOUT 5000
/* How long qemu is waited for after SIGKILL even if the time is over, in ms. */
#define KILL_TIMEOUT_MIN 100
/* How often a guest is looked for, in ms, where no event tells of a change. */
#define LOOK_INTERVAL 300
/* How long libvirtd may take to notice that a guest's qemu has died, in ms. */
#define NOTICE_TIMEOUT 10000
/* How long it may then take to forget that guest, in ms. */
#define FORGET_TIMEOUT 2000

/* True if the guest's process, or its domain in Xen, was there when it was last looked for. */
static bool was_seen(const struct domain *domain)
{
	return domain->evidence.process > 0;
}

/* True if a file that an earlier libvirtd left makes this one refuse the start; sets the reason. */
static bool is_blocked_by_file(struct domain *domain)
{
	if (!qemu_is_here(domain->uri) || !domain_status_left(DOMAIN_STATUS_DIR, domain->name))
		return false;
	domain_fail(domain, 0, "libvirtd considers it running because of '%s/%s.xml'",
		DOMAIN_STATUS_DIR, domain->name);
	return true;
}

/*
 * What the error of a helper that was told to start a guest means: an enum domain_refusal, or the
 * error itself if libvirt may still go on with the start.
 */
static int domain_refusal(int error)
{
	switch (error) {
	case -ENOTCONN:
		return DOMAIN_UNREACHABLE;
	case -ENOENT:
		return DOMAIN_UNDEFINED;
	case -EPROTONOSUPPORT:
	case -ENOEXEC: /* the helper is not installed */
		return DOMAIN_NO_DRIVER;
	case -EIO:
	case -EAGAIN:
		return DOMAIN_REFUSED;
	default:
		return error;
	}
}

/*
 * Has libvirt start the guest. For some seconds after a qemu has died libvirt still takes its guest
 * for running (-EEXIST), and then for a moment refuses the start with words that it has for other
 * failures, too (-EAGAIN): both are tried again. -EEXIST also if another start was faster.
 */
static int request_start(struct domain *domain, const char *verb, const char *path,
	const struct deadline *deadline, struct answer *ret)
{
	struct deadline notice = deadline_slice(deadline, NOTICE_TIMEOUT);
	struct deadline forget = deadline_slice(deadline, FORGET_TIMEOUT);
	int r = domain_ask_libvirt(domain, verb, path, deadline, ret);

	if (r == -EEXIST && is_blocked_by_file(domain))
		return DOMAIN_BLOCKED;
	while (qemu_is_here(domain->uri) && ((r == -EEXIST && deadline_left(&notice) > 0) ||
						    (r == -EAGAIN && deadline_left(&forget) > 0))) {
		deadline_pause(&notice, LOOK_INTERVAL);
		if (r == -EEXIST && domain_is_running(domain, deadline) == 1 && was_seen(domain))
			return r;
		r = domain_ask_libvirt(domain, verb, path, deadline, ret);
	}
	if (r == -ETIMEDOUT && !ret->begun)
		return DOMAIN_UNREACHABLE;
	return r == 1 ? DOMAIN_UNDEFINED : domain_refusal(r);
}

/*
 * Starts the guest from the XML file at `path`, or as libvirt defines it (NULL), and fills its
 * UUID. It always boots: a managed save that libvirt has of it is set aside. `ret_notes` is what
 * its administrator should know: words after "guest 'NAME'", with a tab before each.
 *
 * 0, an enum domain_refusal, or -errno: after an error libvirt may still start the guest.
 */
static int domain_create(struct domain *domain, const char *path, const struct deadline *deadline,
	char ret_notes[DOMAIN_NOTES_MAX])
{
	struct answer answer;
	const char *create = guest.firmware_store ? "create-replicated" : "create";
	int r = request_start(
		domain, path ? create : "start", path ? path : "boot", deadline, &answer);

	*ret_notes = '\0';
	if (r != 0)
		return r;
	snprintf(domain->uuid, sizeof(domain->uuid), "%.36s", answer.text);
	snprintf(ret_notes, DOMAIN_NOTES_MAX, "%s", answer.text + strcspn(answer.text, "\t"));
	return 0;
}

int domain_await_start(struct domain *domain, const struct deadline *deadline)
{
	int r = 1;

	while (r == 1 && domain_judge(&domain->evidence) == DOMAIN_HALF_STARTED) {
		if (deadline_left(deadline) == 0)
			return -ETIMEDOUT;
		deadline_pause(deadline, LOOK_INTERVAL);
		r = domain_is_running(domain, deadline);
	}
	return r;
}

int domain_resume(struct domain *domain, const struct deadline *deadline)
{
	struct answer answer;
	int r = domain_ask_libvirt(domain, "resume", "", deadline, &answer);

	if (r == 0)
		domain_fail(domain, 0, "%s", answer.text);
	return r == 1 ? -ENOENT : r;
}

/* Asks a guest of Xen to shut down without libvirt. ACPI works through libvirt only. */
static int request_shutdown_by_xenstore(struct domain *domain, const struct deadline *deadline)
{
	int r = xen_ask_to_shut_down(domain->xen, deadline);

	if (r < 0)
		domain_fail(domain, r, "cannot ask through xenstore: %s", strerror(-r));
	return r;
}

/* Asks the guest to shut down, once. */
static int request_shutdown(
	struct domain *domain, const char *modes, const struct deadline *deadline)
{
	struct deadline half = deadline_part(deadline, 2);
	bool in_xen = domain->evidence.in_xen;
	int r = domain_ask_libvirt(domain, "shutdown", modes, in_xen ? &half : deadline, NULL);

	/* A libvirt that hangs leaves the other half to xenstore. */
	return r == 0 || !in_xen ? r : request_shutdown_by_xenstore(domain, deadline);
}

/* As domain_await_end(), for a guest without a process of its own. */
static int await_end_by_looking(struct domain *domain, const struct deadline *deadline)
{
	for (;;) {
		struct deadline pause = deadline_slice(deadline, LOOK_INTERVAL);
		const struct domain_evidence before = domain->evidence;
		int r = domain_is_running(domain, deadline);

		if (r < 0)
			domain->evidence = before; /* a look that is cut short has seen nothing */
		if (r <= 0)
			return r;
		deadline_poll(&pause, NULL, 0);
		if (deadline_left(deadline) == 0)
			return -ETIMEDOUT;
	}
}

int domain_await_end(struct domain *domain, const struct deadline *deadline)
{
	if (!domain->process.pid)
		return await_end_by_looking(domain, deadline);
	return process_wait(&domain->process, deadline);
}

static int await_kill(struct domain *domain, const struct deadline *deadline)
{
	int left = deadline_left(deadline), r;
	struct deadline wait = deadline_in(left > KILL_TIMEOUT_MIN ? left : KILL_TIMEOUT_MIN);
	static char reason[REASON_MAX];

	snprintf(reason, sizeof(reason),
		"process %d does not exit after SIGKILL: it is blocked in the kernel, usually on a disk",
		(int)domain->process.pid);
	agent_set_timeout_reason(reason);
	r = process_signal(&domain->process, SIGKILL);
	if (r == 0)
		r = process_wait(&domain->process, &wait);
	if (r == -ETIMEDOUT)
		return domain_fail(domain, r, "%s", reason);
	agent_set_timeout_reason(NULL);
	return r;
}

/* SIGTERM ends qemu at once, SIGKILL surely; a third of the time is SIGTERM's. */
static int kill_qemu(struct domain *domain, const struct deadline *deadline)
{
	int r = process_signal(&domain->process, SIGTERM);

	if (r == 0)
		r = process_wait(&domain->process, deadline_within_part(deadline, 3));
	if (r == -ETIMEDOUT)
		r = await_kill(domain, deadline);
	if (r < 0 && r != -ETIMEDOUT)
		domain_fail(domain, r, "process %d does not exit: %s", (int)domain->process.pid,
			strerror(-r));
	return r;
}

/* Ends a guest of Xen by force without libvirt, and waits for its end. */
static int destroy_by_xl(struct domain *domain, const struct deadline *deadline)
{
	char id[16];
	const char *argv[] = { "xl", "destroy", id, NULL };
	struct child child = { .argv = argv, .guard = domain->guard };
	int r;

	snprintf(id, sizeof(id), "%d", domain->xen);
	r = child_run(&child, deadline);
	log_trace("xl destroy %s: %d, %d %s", id, r, child.status, child.error);
	if (r == 0)
		r = domain_await_end(domain, deadline);
	if (r < 0)
		domain_fail(domain, r, "xl destroy does not stop domain %s: %s%s%s", id,
			strerror(-r), child.error[0] ? ": " : "", child.error);
	return r;
}

/* Ends a start that libvirt has not finished: 0, or 1 if the guest has become a process. */
static int abort_start(struct domain *domain, const struct deadline *deadline)
{
	int r = 1;

	while (r == 1 && !was_seen(domain)) {
		struct deadline pause = deadline_slice(deadline, LOOK_INTERVAL);

		if (deadline_left(deadline) == 0)
			return domain_fail(domain, -ETIMEDOUT, "libvirt does not abort its start");
		domain_ask_libvirt(domain, "destroy", "", deadline, NULL);
		deadline_poll(&pause, NULL, 0);
		r = domain_is_running(domain, deadline);
	}
	return r;
}

/* Ends the guest by force: DOMAIN_DESTROYED, DOMAIN_KILLED or -errno. */
static int destroy_guest(struct domain *domain, const struct deadline *deadline)
{
	struct deadline slice = deadline_part(deadline, 3);
	bool local = domain->evidence.local;
	int r;

	if (local && !was_seen(domain)) {
		r = abort_start(domain, deadline);
		if (r <= 0)
			return r < 0 ? r : DOMAIN_DESTROYED;
	}
	r = domain_ask_libvirt(domain, "destroy", "", &slice, NULL);
	if (r == 0 || (r == 1 && !local)) {
		r = domain_await_end(domain, &slice);
		if (r == -ETIMEDOUT)
			domain_fail(
				domain, r, "it still runs after libvirt was told to destroy it");
	}
	if (r == 0 || !local)
		return r < 0 ? r : DOMAIN_DESTROYED;
	r = domain->evidence.in_xen ? destroy_by_xl(domain, deadline) : kill_qemu(domain, deadline);
	return r < 0 ? r : DOMAIN_KILLED;
}

bool domain_is_deaf(struct domain *domain, const struct deadline *deadline)
{
	enum domain_condition condition = domain_get_condition(domain, false, deadline);

	return condition == DOMAIN_HALF_STARTED || condition == DOMAIN_MIGRATING ||
	       condition == DOMAIN_IO_ERROR || condition == DOMAIN_CRASHED ||
	       condition == DOMAIN_ENDED || domain_has_not_begun(&domain->evidence);
}

/* True for a guest that has ended and is not removed yet, or that an I/O error has paused. */
static bool has_halted(struct domain *domain, const struct deadline *deadline)
{
	enum domain_condition condition = domain_get_condition(domain, false, deadline);

	return condition == DOMAIN_ENDED || condition == DOMAIN_CRASHED ||
	       condition == DOMAIN_IO_ERROR;
}

/* Asks the guest to shut down, again and again, until it has ended or the time is over. */
static int shut_down(struct domain *domain, const char *modes, const struct deadline *deadline)
{
	int r = -ETIMEDOUT;

	while (deadline_left(deadline) > 0 && r != 0) {
		struct deadline pause = deadline_slice(deadline, SHUTDOWN_INTERVAL);

		if (request_shutdown(domain, modes, deadline_within(deadline, SHUTDOWN_TIMEOUT)) !=
			0)
			log_trace("cannot ask for a shutdown: %s", domain->why);
		r = domain_await_end(domain, &pause);
		if (r != 0 && has_halted(domain, deadline))
			break;
		if (r < 0)
			deadline_poll(&pause, NULL, 0);
	}
	return r;
}

int domain_end(struct domain *domain, const struct domain_mirrors *mirrors, const char *modes,
	bool at_once, long patience, const struct deadline *deadline)
{
	struct deadline asking = patience ? deadline_slice(deadline, patience) : *deadline;
	struct deadline rest = deadline_reserve(deadline);
	bool by_itself;
	int r;

	if (domain_mode_parse(modes) < 0)
		modes = "";
	if (!at_once && !domain_is_deaf(domain, deadline) && shut_down(domain, modes, &asking) == 0)
		return DOMAIN_SHUT_DOWN;
	/* Then the guest has ended, and only has to be removed. */
	by_itself = domain_judge(&domain->evidence) == DOMAIN_ENDED;
	domain_release_suspended(domain, mirrors, &rest);
	r = destroy_guest(domain, &rest);
	return r >= 0 && by_itself ? DOMAIN_SHUT_DOWN : r;
}

int domain_kill(struct domain *domain, const struct domain_mirrors *mirrors,
	const struct deadline *deadline)
{
	struct deadline rest = deadline_reserve(deadline);

	if (!domain->process.pid)
		return domain_end(domain, mirrors, "", true, 0, deadline);
	process_signal(&domain->process, SIGKILL);
	domain_release_suspended(domain, mirrors, &rest);
	return await_kill(domain, &rest);
}

/* How long it may take to abort a save, and to remove the file that it left, in ms. */
#define ABORT_TIMEOUT 5000

/* How long it may take to make the mirrors of a refused start secondary, in ms. */
#define DEMOTE_TIMEOUT 5000

/* Has csync2 copy the file to the other nodes. 0, or -errno and the reason. */
static int run_csync2(struct domain *domain, const char *path, const struct deadline *deadline)
{
	const char *argv[] = { "csync2", "-xv", path, NULL };
	struct child child = { .argv = argv };
	int r = child_run(&child, deadline);

	if (r < 0)
		return domain_fail(domain, r, "csync2: %s",
			r == -ENOENT ? "it is not installed" : strerror(-r));
	if (child.status)
		return domain_fail(domain, -EIO, "csync2 exited with %d%s%s", child.status,
			child.error[0] ? ": " : "", child.error);
	return 0;
}

int domain_keep_config(
	struct domain *domain, const char *path, bool sync, const struct deadline *deadline)
{
	struct answer answer;
	int r = domain_ask_helper(domain, "config", "keep", path, deadline, &answer);

	if (r != 0)
		return r < 0 ? r : -ENOENT;
	if (strcmp(answer.text, "kept") != 0)
		return 0;
	r = sync ? run_csync2(domain, path, deadline) : 0;
	return r < 0 ? r : 1;
}

/*
 * After a start from the file at `path`: the guest remembers what is in the file, so that
 * domain_keep_config() fails if somebody has changed it since.
 */
static void domain_mark_config(
	struct domain *domain, const char *path, const struct deadline *deadline)
{
	domain_ask_helper(domain, "config", "mark", path, deadline, NULL);
}

/* The path of the guest's snapshot. 0 or -ENAMETOOLONG. */
static int name_file(struct domain *domain, const char *folder, char path[PATH_MAX])
{
	if ((size_t)snprintf(path, PATH_MAX, "%s/%s.state", folder, domain->name) < PATH_MAX)
		return 0;
	return domain_fail(domain, -ENAMETOOLONG, "the path of its snapshot is too long");
}

static int run_snapshot(struct domain *domain, const char *verb, const char *folder,
	const struct deadline *deadline, struct answer *ret)
{
	char path[PATH_MAX];
	int r = name_file(domain, folder, path);

	return r < 0 ? r : domain_ask_helper(domain, "snapshot", verb, path, deadline, ret);
}

/* Aborts a save that takes too long: libvirt goes on with it when its caller is gone. */
static int abort_save(struct domain *domain, const char *folder, const struct deadline *deadline)
{
	int r = run_snapshot(
		domain, "abort", folder, deadline_within(deadline, ABORT_TIMEOUT), NULL);

	return domain_fail(domain, -ETIMEDOUT, "it took too long and %s",
		r >= 0 ? "was aborted" : "could not be aborted");
}

/*
 * Removes what a save that failed has left of a guest that still runs: if it were restored later,
 * the disks would have changed since. libvirt leaves such a file for Xen.
 */
static void remove_file(struct domain *domain, const char *folder, const struct deadline *deadline)
{
	char path[PATH_MAX];
	const char *argv[] = { "rm", "-f", path, NULL };
	struct deadline slice = deadline_slice(deadline, ABORT_TIMEOUT);
	struct child child = { .argv = argv, .guard = domain->guard };
	struct domain now = *domain; /* whose reason is left alone */
	int r = domain_is_running(&now, deadline);

	domain->process = now.process;
	domain->evidence = now.evidence;
	if (r != 1 || name_file(&now, folder, path) < 0)
		return;
	r = child_run(&child, &slice);
	log_trace("rm -f '%s': %d, %d", path, r, child.status);
}

int domain_save(struct domain *domain, const char *folder, const struct deadline *deadline)
{
	struct answer answer;
	int r = run_snapshot(domain, "save", folder, deadline_within_part(deadline, 2), &answer);

	if (r == -ETIMEDOUT)
		r = abort_save(domain, folder, deadline);
	if (r < 0)
		remove_file(domain, folder, deadline);
	if (r != 0)
		return r < 0 ? r : -ENOENT;
	r = domain_await_end(domain, deadline);
	return r < 0 ? r : strcmp(answer.text, "saved here") == 0;
}

/*
 * Restores a guest; its file is removed before the guest goes on. 1; 0 if it has no snapshot; or
 * -errno and the reason, which domain_refusal() reads.
 */
static int domain_restore(
	struct domain *domain, const char *folder, const struct deadline *deadline)
{
	struct answer answer = { .begun = false };
	int r = run_snapshot(domain, "restore", folder, deadline, &answer);

	if (r == -ETIMEDOUT && !answer.begun)
		return domain_fail(domain, -EIO,
			"libvirt or the snapshot's directory '%.512s' does not answer in time",
			folder);
	return r < 0 ? r : strcmp(answer.text, "none") != 0;
}

/* Starts the storage pools and networks that the guest's file or libvirt's definition names. */
static int start_resources(struct domain *domain, const struct deadline *deadline)
{
	const char *path = guest.claim.config;
	int r = domain_ask_helper(domain, "config", path ? "resources" : "resources-of-defined",
		path ? path : "", deadline, NULL);

	return r == 1 ? -ENOENT : r;
}

/*
 * Reads the resource's records. False and a reason if they forbid a boot from the definition. A CIB
 * that does not answer must not keep all VMs down.
 */
static bool prepare_boot(struct domain *domain, const char *name, const struct deadline *deadline)
{
	const char *resource = agent_record_resource();
	auto_free char *records = NULL;
	char value[1], why[REASON_MAX];
	int r;

	if (!resource)
		return true;
	r = agent_records_read(
		resource, deadline_within_part(deadline, RECORDS_PART), &records, why);
	if (r < 0)
		log_line(LOG_WARNING,
			"cannot check whether '%s' has an unmerged overlay: %s (look for 'cannot boot again' in the log of its previous host)",
			resource, why);
	/* Only after a timeout can a monitor expect a better answer. */
	if (r != -ETIMEDOUT && !domain_overlay_allows_boot(domain, r < 0 ? NULL : records, name))
		return false;
	if (r < 0 || guest.snapshot ||
		agent_records_find(records, RUN_RECORD_NAME, value, sizeof(value)))
		domain_run_begin(name);
	return true;
}

/*
 * Restores the guest from its snapshot or, without one, starts it from the XML at `path`. As
 * domain_create().
 */
static int restore_or_create(struct domain *domain, const char *path, const char *name,
	const struct deadline *deadline, char ret_notes[DOMAIN_NOTES_MAX])
{
	int r = guest.snapshot ? domain_restore(domain, guest.snapshot, deadline) : 0;

	if (r == 1)
		return 0;
	if (r == 0 && guest.start_resources)
		r = start_resources(domain, deadline);
	if (r == 0 && !prepare_boot(domain, name, deadline))
		return DOMAIN_REFUSED;
	r = r == 0 ? domain_create(domain, path, deadline, ret_notes) : domain_refusal(r);
	while (r == DOMAIN_REFUSED && domain_await_lease(domain, deadline))
		r = domain_create(domain, path, deadline, ret_notes);
	if (r == -EEXIST && domain_is_running(domain, deadline) == 1)
		return 0; /* another start was faster */
	if (r == 0 && guest.claim.config && (guest.save_config || guest.sync_config))
		domain_mark_config(domain, guest.claim.config, deadline);
	return r;
}

/* Makes the mirrors secondary and the volumes inactive again, and removes the state. */
static void clean_up(const struct domain *domain, const char *name)
{
	struct deadline slice = deadline_start(DEMOTE_TIMEOUT);
	struct domain refused = *domain; /* whose reason is left alone */

	if (domain_mirrors_demote(&refused, &guest.mirrors, name, guest.claim.instance, &slice) <
			0 ||
		domain_volumes_deactivate(&refused, name, false, &slice) < 0)
		log_line(LOG_WARNING, "guest '%s' was not started, but %s", domain->name,
			refused.why);
	state_remove(name);
}

static int start_from(struct domain *domain, const char *path, const char *name,
	const struct deadline *deadline, char ret_notes[DOMAIN_NOTES_MAX])
{
	int r = domain_remember(domain, NULL, name);

	if (r < 0)
		return domain_fail(domain, r, "cannot write the state file '" STATE_DIR "/%s': %s",
			name, strerror(-r));
	r = domain_mirrors_promote(domain, &guest.mirrors, name, deadline);
	if (r < 0) {
		state_remove(name);
		return r;
	}
	if (domain_volumes_activate(domain, name, deadline) < 0) {
		clean_up(domain, name);
		return DOMAIN_REFUSED;
	}
	domain_watch_borrowed_data(domain, &guest.mirrors, name, deadline);
	domain_firmware_stop(domain, NULL, name, deadline); /* of a guest that ended by itself */
	if (guest.firmware_store && domain_firmware_restore(domain, guest.firmware_store,
					    guest.claim.config, name, deadline) < 0)
		r = DOMAIN_REFUSED;
	else
		r = restore_or_create(domain, path, name, deadline, ret_notes);
	if (r > 0)
		clean_up(domain, name);
	return r;
}

int domain_start(struct domain *domain, const char *name, const struct deadline *deadline,
	char ret_notes[DOMAIN_NOTES_MAX])
{
	const char *config = guest.claim.config;
	char tuned[256];
	int r = domain_tuning_prepare(domain, &guest.tuning, config, name, tuned, deadline);

	*ret_notes = '\0';
	if (r == 0)
		r = start_from(domain, *tuned ? tuned : config, name, deadline, ret_notes);
	unlink(tuned);
	return domain_refusal(r);
}
