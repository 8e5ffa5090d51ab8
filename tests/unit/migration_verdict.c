// SPDX-License-Identifier: GPL-2.0-or-later
/* migration_verdict: what libvirt says of the two copies, and which one goes on. */
#include <libvirt/libvirt.h>

#include "helpers/migrate/virt_migration.c"
#include "tap.h"

static const struct migration_copy absent = { VIR_DOMAIN_SHUTOFF, 0 };
static const struct migration_copy waits = { VIR_DOMAIN_PAUSED, VIR_DOMAIN_PAUSED_MIGRATION };
static const struct migration_copy arrived = { VIR_DOMAIN_RUNNING, VIR_DOMAIN_RUNNING_MIGRATED };
static const struct migration_copy resumed = { VIR_DOMAIN_RUNNING,
	VIR_DOMAIN_RUNNING_MIGRATION_CANCELED };
static const struct migration_copy booted = { VIR_DOMAIN_RUNNING, VIR_DOMAIN_RUNNING_BOOTED };
static const struct migration_copy post_copy = { VIR_DOMAIN_PAUSED, VIR_DOMAIN_PAUSED_POSTCOPY };
static const struct migration_copy needs_source = { VIR_DOMAIN_RUNNING,
	VIR_DOMAIN_RUNNING_POSTCOPY };
static const struct migration_copy suspended = { VIR_DOMAIN_PAUSED, VIR_DOMAIN_PAUSED_USER };
static const struct migration_copy no_disk = { VIR_DOMAIN_PAUSED, VIR_DOMAIN_PAUSED_IOERROR };
static const struct migration_copy not_asked = { 0 };

static void is(struct migration_copy source, struct migration_copy target,
	enum migration_verdict wanted, const char *what)
{
	same(migration_judge(&source, &target, false), wanted, what);
}

static void is_in_xen(struct migration_copy source, struct migration_copy target,
	enum migration_verdict wanted, const char *what)
{
	same(migration_judge(&source, &target, true), wanted, what);
}

int main(void)
{
	is(waits, absent, MIGRATION_STAYS, "paused here, not there");
	is(waits, arrived, MIGRATION_LEFT, "paused here, running there");
	is(waits, suspended, MIGRATION_LEFT, "... received there, and paused as before");
	is(waits, no_disk, MIGRATION_LEFT, "... received there, and its disk has failed since");
	is(waits, waits, MIGRATION_UNDECIDED, "paused on both: the target may still start it");
	is(waits, not_asked, MIGRATION_UNDECIDED, "paused here, and the target does not answer");
	is(waits, needs_source, MIGRATION_UNDECIDED, "running there, with memory still here");
	is(post_copy, arrived, MIGRATION_UNDECIDED, "post-copy");
	is(post_copy, absent, MIGRATION_UNDECIDED, "post-copy, and the target has lost it");
	is(booted, not_asked, MIGRATION_STAYS, "never paused: the target need not be asked");
	is(resumed, not_asked, MIGRATION_UNDECIDED, "resumed here: the target must be asked");
	is(resumed, absent, MIGRATION_STAYS, "resumed here, not there");
	is(resumed, arrived, MIGRATION_LEFT, "running on both");
	is(absent, arrived, MIGRATION_LEFT, "ended here, running there");
	is(absent, absent, MIGRATION_UNDECIDED, "nowhere");
	is(suspended, absent, MIGRATION_UNDECIDED, "paused by an administrator");
	is_in_xen(booted, not_asked, MIGRATION_UNDECIDED, "Xen: perhaps resumed here");
	is_in_xen(booted, arrived, MIGRATION_LEFT, "Xen: running on both");
	is_in_xen(booted, suspended, MIGRATION_UNDECIDED, "Xen: running here, a part of it there");
	is_in_xen(booted, absent, MIGRATION_STAYS, "Xen: running here, not there");
	is_in_xen(waits, arrived, MIGRATION_LEFT, "Xen: could not be resumed here, running there");
	return done();
}
