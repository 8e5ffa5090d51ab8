/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A domain is a guest of a hypervisor, known by its UUID or, without one, by its name. A guest of
 * this node runs if its qemu process (qemu.h) or its domain in Xen (xen.h) is there; libvirt is
 * asked only in which state it is. Of a guest on another host libvirt says both.
 */
#ifndef RELEVO_DOMAIN_H
#define RELEVO_DOMAIN_H

#include <stdbool.h>

#include "base/deadline.h"
#include "base/helper.h"
#include "base/process.h"
#include "base/state.h"
#include "drbd/mirror_tools.h"
#include "drbd/window.h"
#include "guest/guest_claim.h"
#include "guest/guest_status.h"
#include "guest/xen.h"
#include "ocf/ocf.h"
#include "ocf/param.h"

/*
 * Judges from evidence in which condition a guest is. A guest of this node is first of all its qemu
 * process or its domain in Xen; what libvirt says only adds to that:
 *
 *	process or domain   libvirt's file     libvirt's answer         condition
 *	none                any                not asked, absent        ABSENT
 *	none, starting      not kept           no daemon                ABSENT
 *	none, starting      left over          not asked                ABSENT
 *	none, starting      any                any state                HALF_STARTED
 *	none, starting      any                no answer                UNKNOWN
 *	unseen              any                any                      UNKNOWN
 *	Xen: crashed        any                any                      CRASHED
 *	Xen: suspended      any                any                      MIGRATING
 *	Xen: down, dying    any                any                      ENDED
 *	Xen: paused, moving any                any                      MIGRATING
 *	Xen: paused, starting  not its own     any                      HALF_STARTED
 *	Xen: paused         any                not a reason to pause    PAUSED
 *	qemu: shut down     old                any                      ENDED
 *	there               none, old, other's not asked                RUNNING
 *	there               its own            not asked                as the file says
 *	there               its own            no answer                the same; SILENT if RUNNING
 *	there               any                absent, shut off         FORGOTTEN
 *	there               any                a state                  as libvirt says
 *
 * none: after a look at all of them; unseen: not all can be seen. starting: the state knows of a
 * start, and not how it ended. A file is old if no daemon keeps it, and the guest's own if it has
 * the pid of its process or its number in Xen; it is left over if it is of a start that ended with
 * an earlier daemon.
 */

enum domain_condition {
	DOMAIN_UNKNOWN,      /* cannot be told */
	DOMAIN_ABSENT,       /* does not run here */
	DOMAIN_HALF_STARTED, /* libvirt is starting it, and there is no process yet */
	DOMAIN_RUNNING,      /* also while it shuts down, reboots, is saved or is not yet up */
	DOMAIN_SILENT,       /* runs, but libvirt does not answer */
	DOMAIN_FORGOTTEN,    /* runs, but libvirt does not know it */
	DOMAIN_DIVERTED,     /* runs, and writes to other disks than its file names (not judged) */
	DOMAIN_MIRRORS_DUE,  /* runs with other mirrors than its parameter names (not judged) */
	DOMAIN_PAUSED,       /* by an administrator, until it is resumed */
	DOMAIN_IO_ERROR,     /* paused, because its disk failed or is full */
	DOMAIN_MIGRATING,    /* paused, because it is not all here, or not here any more */
	DOMAIN_SUSPENDED,    /* by its own power management */
	DOMAIN_CRASHED,
	DOMAIN_ENDED, /* has shut down, but its process or its domain in Xen is still there */
};

struct domain_evidence {
	bool local;                /* it is of qemu or Xen on this node */
	bool starting, kept, left; /* as above; `kept` and `left` are about libvirt's file */
	int process;               /* if local: its pid or number, 0 for none, -errno for unseen */
	bool shut_down;            /* qemu says so, and no daemon runs that would end it */
	bool in_xen, moving;       /* Xen has its domain; as during a migration */
	struct xen_state xen;      /* if in_xen */
	struct domain_status file; /* its state is empty if there is none */
	int asked;                 /* 0: libvirt was not; 1: `answer` is set; -errno: no answer */
	struct domain_status answer; /* libvirt's state and reason, or "absent" */
};

/* Pure: the condition by the table above. */
enum domain_condition domain_judge(const struct domain_evidence *evidence);

/* Pure: true if qemu has not begun to run the guest, after a start or a migration to here. */
bool domain_has_not_begun(const struct domain_evidence *evidence);

#define DOMAIN_WHY_MAX 1024

struct domain {
	const char *uri;   /* libvirt connection URI */
	const char *guard; /* as in child.h */
	/* Until then a libvirtd that is away may come back; zero: it is not waited for. */
	struct deadline patience;
	char name[DOMAIN_NAME_MAX];
	char uuid[37];                   /* lower case, or empty */
	char kept_uri[256];              /* after domain_recall(): the URI under which it ran */
	struct process process;          /* qemu's, as last seen; pid 0: none */
	int xen;                         /* its number in Xen, as last seen; 0: none */
	bool starting;                   /* state knows of a start, and not how it ended */
	char since[PROBLEM_TIME_MAX];    /* when its problem began, after domain_remember() */
	char why[DOMAIN_WHY_MAX];        /* the reason of the last failure */
	struct domain_evidence evidence; /* as last seen */
};

/* Sets the reason of a failure, which may quote the one before, and returns `error`. */
int domain_fail(struct domain *domain, int error, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/*
 * Runs a helper (helper.h). 0 and its answer, or -errno and the reason in `why`; `ret->begun` is
 * set either way. `ret` may be NULL.
 */
int domain_run_helper(struct domain *domain, const char *helper, const char *const fields[],
	const struct deadline *deadline, struct answer *ret);

/*
 * Has a helper that calls libvirt do `verb` with the guest. The same, and 1 with a reason if
 * libvirt does not know the guest.
 */
int domain_ask_helper(struct domain *domain, const char *helper, const char *verb,
	const char *argument, const struct deadline *deadline, struct answer *ret);

/* The same with the helper virt. */
int domain_ask_libvirt(struct domain *domain, const char *verb, const char *argument,
	const struct deadline *deadline, struct answer *ret);

/* A domain's identity: its name and UUID, from the parameters, its file, libvirt or state. */

/*
 * Fills name and UUID as the claimed file says, which a helper reads, or as they are given. 0 or
 * -errno and the reason: -ENOENT if there is no such file, -EBADMSG or -EINVAL if it describes no
 * guest, -ETIMEDOUT if reading it hangs. All else that `domain` knew of a guest is cleared.
 */
int domain_read(
	struct domain *domain, const struct domain_claim *claim, const struct deadline *deadline);

/*
 * The same, but a guest without a file gets the name and UUID that libvirt has of it. -ENOENT also
 * if libvirt does not define it.
 */
int domain_identify(
	struct domain *domain, const struct domain_claim *claim, const struct deadline *deadline);

/*
 * Saves the guest's identity, its process and its problem (NULL: none) in the state called `name`,
 * and fills `since`. 1 if the problem is new, 0 if not, or -errno if the state cannot be written.
 */
int domain_remember(struct domain *domain, const char *problem, const char *name);

/*
 * Looks for the guest that the state called `name` remembers and, if that does not run here, for
 * the one of `claim`. If the state cannot be read, only for the latter, and `ret_kept` is the
 * -errno, else 0. `ret` comes with a URI and a guard; the remembered URI is tried before that one,
 * and if `keep_uri` no other.
 *
 * 1 and the guest; 0 and the guest that was looked for last (without a name: neither state nor
 * claim names one); or -errno, the reason, and what is known of the guest. -EPROTONOSUPPORT if this
 * node's libvirt has no driver for the URI, and state knows of no guest that ran by it. Reading the
 * guest's file takes at most half of the time that is left.
 */
int domain_find(struct domain *ret, const struct domain_claim *claim, const char *name,
	bool keep_uri, int *ret_kept, const struct deadline *deadline);

/*
 * Does the guest run here? 1 (also while libvirt is still starting it), 0, or -errno and the reason
 * if that cannot be told. Its qemu is looked for by the pid that was last seen, by libvirt's pid
 * file, and then among all processes; a guest of Xen among all domains. libvirt is asked about
 * guests of other hypervisors, and about one whose start was begun and has shown no process yet:
 * libvirt goes on with a start after its caller is gone.
 */
int domain_is_running(struct domain *domain, const struct deadline *deadline);

/*
 * In which condition is a guest for which domain_is_running() was 1? By the file that libvirt keeps
 * of it, and if `ask_libvirt` by libvirt's answer.
 */
enum domain_condition domain_get_condition(
	struct domain *domain, bool ask_libvirt, const struct deadline *deadline);

/*
 * A guest that reboots is gone for a moment: shut down and not yet removed, or built anew. If one
 * that was seen here is like that, waits a few seconds for it to come back, and as long as libvirt
 * or xl is rebooting it. `r` is what domain_is_running() returned, and so is the result; of a guest
 * that is not Xen's it is `r`.
 */
int domain_xen_await_reboot(struct domain *domain, int r, const struct deadline *deadline);

/*
 * Starts and ends a guest. Functions return 0, or -errno and the reason, unless it says otherwise;
 * none takes longer than its deadline leaves.
 */

/* Why libvirt does not start a guest. The reason's text says more. */
enum domain_refusal {
	DOMAIN_UNREACHABLE = 1, /* libvirt does not answer */
	DOMAIN_UNDEFINED,       /* libvirt does not know the guest */
	DOMAIN_NO_DRIVER,       /* libvirt has none for the URI, or relevo none for libvirt */
	DOMAIN_BLOCKED,         /* what libvirt kept of an earlier start is in the way */
	DOMAIN_REFUSED,         /* for any other reason */
};

#define DOMAIN_NOTES_MAX 4096

/*
 * Waits for a start that somebody else began. 1 if the guest runs then, 0 if it does not,
 * -ETIMEDOUT or another -errno.
 */
int domain_await_start(struct domain *domain, const struct deadline *deadline);

/* Resumes a guest that is paused. */
int domain_resume(struct domain *domain, const struct deadline *deadline);

/* Waits until the guest has ended; -ETIMEDOUT if it has not. */
int domain_await_end(struct domain *domain, const struct deadline *deadline);

/* True for a guest that cannot react to a request to shut down, as it is paused or not yet up. */
bool domain_is_deaf(struct domain *domain, const struct deadline *deadline);

enum domain_end {
	DOMAIN_SHUT_DOWN, /* by itself, when it was asked */
	DOMAIN_DESTROYED, /* by force, through libvirt */
	DOMAIN_KILLED,    /* by force and without libvirt, which did not do it */
};

/*
 * Ends the guest. Asks it to shut down by `modes` ("": as libvirt chooses), again
 * and again; after `patience` ms (0: any number), or when only the reserve of the deadline is left,
 * ends it by force; and without asking if `at_once`. An enum domain_end or -errno.
 */
int domain_end(struct domain *domain, const char *modes, bool at_once, long patience,
	const struct deadline *deadline);

/*
 * The mirrors of a domain are the DRBD resources below its disks that the parameter mirrors names.
 * Their clone is a plain one (role_by=consumer of the agent mirror), and this agent makes them
 * primary before it starts the guest, and secondary after the guest has ended. Functions return 0,
 * or -errno and the reason.
 */

struct domain_mirrors {
	const char *text, *config; /* the list as given; path of DRBD's configuration */
	int count;
	char names[WINDOW_MIRRORS][DRBD_NAME_MAX];
};

/* Pure: reads `text`, names with blanks between. NULL, or what is wrong with it. */
const char *domain_mirrors_parse(struct domain_mirrors *mirrors);

/*
 * Makes all of them primary, or none, and notes them in the state called `name`. Each disk of the
 * guest's `file` (NULL: not checked) that is DRBD's must have one of them, and the rules of the
 * agent mirror apply. -ENODEV if one is below no disk while a disk has none, -ENOTSUP if its clone
 * is promotable; after another error the next try may succeed.
 */
int domain_mirrors_promote(struct domain *domain, const struct domain_mirrors *mirrors,
	const char *file, const char *name, const struct deadline *deadline);

/* Writes the names with blanks between. */
void domain_mirrors_list(const struct domain_mirrors *mirrors, char list[WINDOW_TEXT_MAX]);

/* Notes their names in the state called `name`, which must exist. */
int domain_mirrors_note(const struct domain_mirrors *mirrors, const char *name);

/*
 * For a running guest: makes those primary that the state called `name` does not have yet, and
 * those secondary that only it has, unless the guest still uses them. 0, or -errno and the last
 * reason.
 */
int domain_mirrors_reload(struct domain *domain, const struct domain_mirrors *mirrors,
	const char *name, const struct deadline *deadline);

/* True if the last call of that has failed, or was killed. */
bool domain_mirrors_are_due(const char *name);

/*
 * After the guest has ended: makes the mirrors of the state called `name` secondary, or without
 * such a note those of the parameters, and closes what is open of the instance's migration window.
 * Tries again until the deadline, except if something holds a mirror open (-EBUSY) or only
 * root may read the instance's records (-EACCES). A window that cannot be closed is only logged.
 */
int domain_mirrors_demote(struct domain *domain, const struct domain_mirrors *mirrors,
	const char *name, const char *instance, const struct deadline *deadline);

/*
 * A migration moves a running guest to another node. The helper migrate asks libvirt for it, and
 * aborts it before the agent's deadline. The state (state.h) of the instance notes which process
 * migrates the guest, because libvirt may go on with a migration whose agent is gone.
 */

/* From the parameters; texts may be NULL or empty. Times in ms, speed in MiB/s; 0: not given. */
struct domain_migration {
	const char *transport, *user, *suffix, *uri, *remote_uri, *options;
	const char *attribute; /* of the target node, which has its address */
	const char *mirrors;   /* names with blanks between: aborted if one loses its peer */
	long port, speed, downtime, max_downtime;
	bool auto_converge, post_copy;
};

/* What is logged of a migration that succeeded. */
struct domain_migration_result {
	char duration[160]; /* how long it took, or how long the guest stood still */
	char warning[160];  /* "it is also defined there ...", or empty */
	char rest[600];     /* what a stop here must still end: "its process ...", or empty */
};

/*
 * Waits for a guest that another node sends here, looking for it as domain_find() does. 1 once all
 * of it runs here; 0 if it does not in time (with a process in its evidence if a part of it is
 * here); or -errno and the reason.
 */
int domain_await_arrival(struct domain *ret, const struct domain_claim *claim, const char *name,
	const struct deadline *deadline);

/*
 * Aborts a migration that an earlier agent left behind, by the state called `name`, or with `every`
 * also one whose agent still runs; a migration in post-copy is only waited for. 1 if there was one
 * and it has ended; 0 if there was none; -EINPROGRESS if it is still in post-copy at the end of the
 * time; or another -errno and the reason.
 */
int domain_abort_migration(
	struct domain *domain, const char *name, bool every, const struct deadline *deadline);

/*
 * A guest on mirrors migrates live while both nodes are primary: in a window (window.h). This node
 * opens its end, and ringd has the target open the other one; after the migration both are closed,
 * whatever came of it. A guest without mirrors needs none.
 */

/* As domain_migrate(); `instance` is that of the agent. */
int domain_migrate_on_mirrors(struct domain *domain, const struct domain_migration *migration,
	const struct domain_mirrors *mirrors, const char *target, const char *name,
	const char *instance, const struct deadline *deadline, struct domain_migration_result *ret);

/*
 * For a guest that has started or arrived here: notes its mirrors in the state called `name`, and
 * closes what is open of a window of its instance. Errors are only logged.
 */
void domain_window_settle(struct domain *domain, const struct domain_mirrors *mirrors,
	const char *name, const char *instance, const struct deadline *deadline);

/* Closes a window of the instance that has expired, or whose agent is gone; `of` as in child.h. */
void domain_window_sweep(const char *instance, const char *of, const struct deadline *deadline);

/*
 * What the agent domain does with a guest beside finding, starting and ending it (domain.h), and
 * the parameters that say how.
 */

/*
 * Pinning: on which CPUs of the node a guest runs, by the parameter cpus. "": as its XML says;
 * "off": on all; "auto": each vCPU on CPUs that no other guest is pinned to (cpu.h); or a list,
 * whose first CPU is for the first vCPU and so on, and again from the start if there are more
 * vCPUs. The guest's emulator runs on CPUs beside these.
 */

/* Pure: what is wrong with a value of cpus, in words that follow "which"; NULL if nothing. */
const char *domain_pinning_fault(const char *cpus);

/* Are all CPUs of a list online on the node (with Xen: its host)? 0, or -ENODEV and the reason. */
int domain_pinning_check(struct domain *domain, const char *cpus, const struct deadline *deadline);

/* Traces how a guest with so many vCPUs would be pinned, if it does not run yet. */
void domain_pinning_trace(
	struct domain *domain, const char *cpus, long vcpus, const struct deadline *deadline);

/*
 * Tuning: how much memory and how many vCPUs the parameters give to a guest, and on which CPUs it
 * runs. The guest is started with it; how much of it can be changed later depends on its XML.
 */

struct domain_tuning {
	long long memory;      /* bytes; 0: as its XML says */
	long vcpus;            /* 0: as its XML says */
	const char *cpus;      /* as above */
	long long dom0_memory; /* bytes that dom0 of a Xen host must keep; 0: not checked */
};

/*
 * Before a start: checks that the node has the CPUs and, with Xen, the memory, and writes the XML
 * with the wanted memory and vCPUs to a file that the caller removes. `ret` is its path, or "" if
 * the XML needs no change. The XML comes from the file `config` or, if that is NULL, from libvirt;
 * the new file is named after the state's `name`. 0; or -errno and the reason: -ENODEV if a CPU is
 * missing here, -ENOMEM if dom0 would not keep its memory, -ENOENT if libvirt does not define the
 * guest.
 */
int domain_tuning_prepare(struct domain *domain, const struct domain_tuning *tuning,
	const char *config, const char *name, char ret[256], const struct deadline *deadline);

/*
 * Gives a running guest its memory and vCPUs, and pins it. With `wait` it waits until the guest has
 * taken the memory and released the vCPUs, and a failure of that ends it; without `wait` the guest
 * is pinned all the same. 0; 1 and the reason if only the pinning was left out, as too few CPUs are
 * free; or -errno and the reason: -ERANGE if it is more than the guest was started for, -ENOMEM if
 * the host lacks the memory, -ETIMEDOUT if the guest does not release a vCPU or memory.
 */
int domain_tune(struct domain *domain, const struct domain_tuning *tuning, bool wait,
	const struct deadline *deadline);

/*
 * The service check of a guest: a service in it must answer (net/service.h), and scripts must
 * succeed. start waits for that; a monitor fails after several failed checks in a row.
 */

struct domain_service {
	const char *probe;   /* address of the service, or NULL */
	const char *text;    /* that its answer must contain, or NULL */
	const char *scripts; /* programs with blanks between, or "" */
	long status;         /* of HTTP that it must answer with */
	long failures;       /* how many in a row make a monitor fail */
	long timeout;        /* of one try to reach the service, in ms */
};

/* Pure: what is wrong with probe or text, in words for param_blame(); NULL if nothing. */
const char *domain_service_fault(const struct domain_service *service);

/* True for a guest that runs and is not paused: others cannot serve. */
bool domain_may_serve(enum domain_condition condition);

/*
 * Checks the service until it is good. 0, or -errno and the reason: -ESRCH if the guest has ended,
 * -ETIMEDOUT.
 */
int domain_await_service(struct domain *domain, const struct domain_service *service,
	const struct deadline *deadline);

/*
 * Checks the service once, and counts in the state called `name` how many checks in a row have
 * failed. That number and the reason, or 0 if the service is good; 1 if the state cannot be
 * written.
 */
int domain_check_service(struct domain *domain, const struct domain_service *service,
	const char *name, const struct deadline *deadline);

/*
 * Utilization attributes tell the cluster how much of a node a guest needs: cpu, and host_memory
 * and hv_memory in MiB, as VirtualDomain names them. They are written when the guest has changed,
 * by a process that nobody waits for. What was written last is in a state of its own beside the
 * instance's.
 */

struct domain_utilization {
	bool cpu, host_memory, hv_memory;                   /* which are written */
	bool unset_cpu, unset_host_memory, unset_hv_memory; /* which are removed, if not written */
};

/*
 * Writes what has changed since the last time, in a process that nobody waits for, and logs an
 * error. After an error it tries again once a minute. `path` is the guest's file, or NULL;
 * `is_new`: the guest has just started or arrived here. A guest that libvirt keeps no file of on
 * this node is looked at only then.
 */
void domain_utilization_update(struct domain *domain, const struct domain_utilization *wanted,
	const char *path, const char *name, const char *instance, bool is_new);

/*
 * The parameters of the agent domain, which have the names that VirtualDomain and Xen gave them,
 * and what they mean together. Nothing here looks at the system.
 */

/* What becomes of a guest that is paused because its disk failed. */
enum domain_on_io_error { DOMAIN_IO_FAIL, DOMAIN_IO_DEGRADE, DOMAIN_IO_RESUME };

struct domain_settings {
	struct domain_claim claim;
	struct domain_tuning tuning;
	struct domain_service service;
	struct domain_utilization utilization;
	const char *hypervisor, *shutdown_mode;
	const char *snapshot;  /* folder, or NULL */
	long shutdown_timeout; /* ms; 0: not given */
	bool shutdown_acpi, force_stop, save_config, sync_config, start_resources;
	struct domain_migration migration;
	struct domain_mirrors mirrors;
	int on_io_error; /* enum domain_on_io_error */
	struct {
		const char *overlay, *stateless, *copies, *sharing;
	} refused;
};

extern struct domain_settings guest;

extern const struct param domain_params[];

/* Finds faults that the table's rows do not: in a value's format, or in several together. */
void domain_settings_check(struct param_fault *fault);

/*
 * Writes the running guest's XML to the file at `path`, which must be there and describe this
 * guest. If it has changed and `sync` is set, csync2 copies it to the other nodes. 1; 0 if nothing
 * has changed; or -errno and the reason.
 */
int domain_keep_config(
	struct domain *domain, const char *path, bool sync, const struct deadline *deadline);

/*
 * True if the guest writes to an overlay since an external snapshot, which the file at `path` does
 * not name. `why` says which.
 */
bool domain_is_diverted(struct domain *domain, const char *path, const struct deadline *deadline);

/*
 * A snapshot is the memory of a stopped guest, in the file FOLDER/NAME.state, as VirtualDomain has
 * it. A stop writes it, and the next start restores the guest from it and removes it.
 */

/*
 * Saves a guest that runs, which ends it. Once its process is gone 0, or 1 if only this node has
 * the file; or -errno and the reason if it was not saved: -ETIMEDOUT if that took more than half of
 * the time that was left, and was aborted.
 */
int domain_save(struct domain *domain, const char *folder, const struct deadline *deadline);

/*
 * Starts a guest that does not run, or restores it from its snapshot: with the memory and vCPUs of
 * the parameters, on primary mirrors, and after its storage pools and networks. The state called
 * `name` is written before, so that a start whose agent is killed can be stopped, and removed if
 * libvirt refuses the start. `ret_notes` as in domain_create().
 *
 * 0, or the reason and an enum domain_refusal or -errno: -ENODEV for what this node lacks, -ENOTSUP
 * for a mirror of a promotable clone, else as domain_create().
 */
int domain_start(struct domain *domain, const char *name, const struct deadline *deadline,
	char ret_notes[DOMAIN_NOTES_MAX]);

/*
 * What the agent reports of a guest: the code and the reason line for the cluster (ocf.h), and its
 * lines in the system log. Causes are in the domain's `why`.
 */

/* A verdict is the code for a guest's condition, and the words after "guest 'NAME'". */
struct domain_verdict {
	enum ocf code;     /* OCF_SUCCESS, OCF_NOT_RUNNING, OCF_DEGRADED or OCF_ERR_GENERIC */
	const char *words; /* NULL if there is no problem */
	const char *hint;  /* what to do, or NULL */
};

/*
 * Pure. A probe that finds a guest paused for a migration is a failure, so that the cluster stops
 * what a broken migration left; in a later monitor an administrator may be migrating it.
 */
struct domain_verdict domain_verdict(
	enum domain_condition condition, bool probe, enum domain_on_io_error on_io_error);

/*
 * Reports a verdict that is not OCF_SUCCESS, with its cause (or NULL). `is_new`: the problem was
 * not logged before.
 */
enum ocf domain_report_verdict(const struct domain *domain, const struct domain_verdict *verdict,
	const char *cause, bool is_new);

/* Nobody can tell whether the guest runs. `r` is domain_find()'s, `state` the state's name. */
enum ocf domain_report_unknown(int r, const struct domain *domain, const char *state);

/* The guest's name and UUID cannot be found out. `r` is domain_identify()'s. */
enum ocf domain_report_unidentified(int r, const struct domain *domain);

/* The guest was not started. `r` is domain_start()'s. */
enum ocf domain_report_not_started(int r, const struct domain *domain);

/* `failures`: how many service checks in a row have failed, from domain_check_service(). */
enum ocf domain_report_service(int failures, const struct domain *domain);

/* These log how domain_save(), domain_keep_config(), domain_tune(), domain_end() ended: `r`. */
void domain_log_save(int r, const struct domain *domain);
void domain_log_config(int r, const struct domain *domain);
void domain_log_tuning(int r, const struct domain *domain);
void domain_log_end(int r, const struct domain *domain);

/* Logs each of domain_start()'s notes, which it cuts apart. */
void domain_log_notes(char *notes, const struct domain *domain);

void domain_log_migration(const struct domain *domain, const char *target,
	const struct domain_migration_result *result);

#endif
