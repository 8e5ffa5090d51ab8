// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_suspension: DRBD ends suspended I/O only after its one user has been halted. */
#define child_run           fake_run
#define domain_is_running   fake_is_running
#define mirror_abandon_io   fake_abandon_io
#define mirror_look         fake_look
#define mirror_read_version fake_read_version
#define mirror_record_find  fake_find_record
#define opener_is_stacked   fake_is_stacked
#define process_signal      fake_signal

#include "agents/domain/domain_suspension.c"
#include "agents/domain/domain_mirrors.c"
#include "agents/domain/domain_promotion.c"
#include "base/state.h"
#include "private.h"

#define ADD_EVENT(...)                                                                             \
	snprintf(events + strlen(events), sizeof(events) - strlen(events), __VA_ARGS__)

/* The VM has noted the DRBD resources r0 and r1. Only r1 may be suspended. */
static const struct row {
	const char *what;
	bool is_flowing, has_data, is_mounted, in_xen, cannot_halt;
	const char *other_note; /* of another VM */
	const char *disks;      /* in the VM's definition; NULL: it has none */
	const char *events;
} rows[] = {
	{ "QEMU is killed before the I/O ends", .events = "signal-9 abandon-r1 " },
	{ "a Xen domain is paused before the I/O ends", .in_xen = true,
		.events = "xl-pause abandon-r1 xl-destroy " },
	{ "the I/O waits if QEMU cannot be killed", .cannot_halt = true, .events = "signal-9 " },
	{ "the I/O waits if a Xen domain cannot be paused", .in_xen = true, .cannot_halt = true,
		.events = "xl-pause " },
	{ "a VM that works on its peer's data continues", .is_flowing = true, .events = "" },
	{ "I/O that waits for a fencing is left alone", .has_data = true, .events = "" },
	{ "the I/O of a file system is left alone", .is_mounted = true, .events = "" },
	{ "the I/O of another VM is left alone", .other_note = "r1", .events = "" },
	{ "a resource that holds none of the VM's disks is left alone", .disks = "/dev/null",
		.events = "" },
	{ "a VM on other disks changes nothing", .other_note = "r2",
		.events = "signal-9 abandon-r1 " },
};

static const struct row *row;
static char events[256];

int fake_run(struct child *child, const struct deadline *deadline)
{
	(void)deadline;
	ADD_EVENT("%s-%s ", child->argv[0], child->argv[1]);
	child->status = row->cannot_halt;
	return 0;
}

int fake_is_running(struct domain *domain, const struct deadline *deadline)
{
	(void)deadline;
	domain->evidence.in_xen = row->in_xen;
	domain->process.pid = row->in_xen ? 0 : 1;
	return 1;
}

int fake_abandon_io(struct mirror *mirror, const struct deadline *deadline)
{
	(void)deadline;
	ADD_EVENT("abandon-%s ", mirror->resource);
	return 0;
}

int fake_look(struct mirror *mirror, bool by_name, const struct deadline *deadline)
{
	bool is_healthy = strcmp(mirror->resource, "r1") != 0;

	(void)by_name, (void)deadline;
	mirror->drbd = (struct drbd){ .role = DRBD_PRIMARY,
		.volumes = 1,
		.disk = is_healthy || row->has_data ? DRBD_UPTODATE : DRBD_INCONSISTENT,
		.suspended = !is_healthy && !row->is_flowing };
	return 1;
}

int fake_read_version(struct mirror *mirror)
{
	mirror->version = drbd_parse_version("version: 8.4.11 (api:1/proto:86-101)\n");
	return 0;
}

int fake_find_record(struct mirror_record *ret, const char *resource)
{
	(void)resource;
	*ret = (struct mirror_record){ 0 };
	return 0;
}

bool fake_is_stacked(unsigned major, unsigned minor)
{
	(void)major, (void)minor;
	return row->is_mounted;
}

int fake_signal(const struct process *process, int signal)
{
	(void)process;
	ADD_EVENT("signal-%d ", signal);
	return row->cannot_halt ? -EPERM : 0;
}

static void write_note(const char *name, const char *vm, const char *mirrors)
{
	struct state state;

	state_load(&state, name);
	state_set(&state, "name", vm);
	state_set(&state, "mirrors", mirrors);
	state_save(&state);
}

int main(void)
{
	if (!private_folder("/run"))
		return skip_rest("no folder of its own");
	write_note("domain-vm", "vm", "r0 r1");
	for (row = rows; row < rows + ARRAY_SIZE(rows); row++) {
		/* A deadline that has passed ends the watcher after one round. */
		struct data_watch watch = { .domain.name = "vm", .deadline = deadline_start(0) };

		*events = '\0';
		watch.domain.disks = row->disks;
		write_note("domain-other", "other", row->other_note);
		domain_mirrors_recall(&watch.mirrors,
			&(struct domain_mirrors){ .file = row->disks ? "vm.xml" : NULL },
			"domain-vm");
		watch_data(&watch);
		same_text(events, row->events, row->what);
	}
	return done();
}
