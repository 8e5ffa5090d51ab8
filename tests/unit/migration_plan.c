// SPDX-License-Identifier: GPL-2.0-or-later
/* migration_plan: the ramp, the last step and the end, moment by moment. */
#include "helpers/migrate/virt_migration.c"
#include "tap.h"

static enum migration_step at(
	struct migration_plan *plan, long elapsed, long long pass, long long remaining)
{
	const struct migration_progress progress = { .elapsed = elapsed,
		.active = pass > 0,
		.iteration = pass,
		.remaining = remaining * 1000,
		.rate = 998000 };

	return migration_plan_next(plan, &progress);
}

static void test_ramp(void)
{
	struct migration_plan plan = { .budget = 80000, .max_downtime = 2000 };

	same(at(&plan, 0, 0, 0), MIGRATION_GO_ON, "nothing is sent yet");
	same(at(&plan, 50, 1, 0), MIGRATION_SET_DOWNTIME, "the first pass begins");
	same(plan.set_downtime, 20, "... with a short downtime");
	same(at(&plan, 40000, 1, 0), MIGRATION_GO_ON, "a long first pass is no reason");
	same(at(&plan, 41000, 2, 0), MIGRATION_GO_ON, "the second begins");
	same(at(&plan, 41500, 3, 0), MIGRATION_SET_DOWNTIME, "the third");
	same(plan.set_downtime, 100, "... with a longer one");
	same(at(&plan, 42000, 4, 0), MIGRATION_SET_DOWNTIME, "the fourth");
	same(plan.set_downtime, 300, "... with what is usual");
	same(at(&plan, 50999, 9, 0), MIGRATION_GO_ON, "an eighth later");
	same(at(&plan, 51001, 9, 0), MIGRATION_SET_DOWNTIME, "... the downtime grows");
	same(plan.set_downtime, 600, "... to twice what is usual");
	same(at(&plan, 51500, 9, 0), MIGRATION_GO_ON, "... once");
	same(at(&plan, 62000, 9, 0), MIGRATION_SET_DOWNTIME, "two eighths later");
	same(plan.set_downtime, 1200, "... again");
	same(at(&plan, 72000, 9, 0), MIGRATION_SET_DOWNTIME, "three");
	same(plan.set_downtime, 2000, "... no more than may be");
	same(at(&plan, 79999, 9, 0), MIGRATION_GO_ON, "before the end");
	same(at(&plan, 80000, 9, 0), MIGRATION_ABORT, "the end");
	same(at(&plan, 80500, 9, 0), MIGRATION_ABORT, "... again, until it has effect");
}

static void test_downtime(void)
{
	struct migration_plan plan = { .budget = 80000, .downtime = 50, .max_downtime = 50 };

	same(at(&plan, 10, 0, 0), MIGRATION_GO_ON, "before anything is sent");
	same(at(&plan, 50, 1, 0), MIGRATION_SET_DOWNTIME, "a given downtime is set at once");
	same(plan.set_downtime, 50, "... as given");
	plan.set_downtime = 0; /* what the caller does when libvirt did not take it */
	same(at(&plan, 100, 1, 0), MIGRATION_SET_DOWNTIME, "... and again if need be");
	same(at(&plan, 200, 2, 0), MIGRATION_GO_ON, "it is not more than may be");
	same(at(&plan, 70000, 200, 0), MIGRATION_GO_ON, "... ever");
	plan = (struct migration_plan){ .budget = 80000, .max_downtime = 10 };
	same(at(&plan, 50, 1, 0), MIGRATION_SET_DOWNTIME, "none is given, but the most");
	same(plan.set_downtime, 10, "... which holds from the beginning");
	plan = (struct migration_plan){ .budget = 8000, .downtime = 3000, .max_downtime = 2000 };
	same(at(&plan, 50, 1, 0), MIGRATION_SET_DOWNTIME, "a given one above the most");
	same(plan.set_downtime, 3000, "... stands");
	same(at(&plan, 60, 2, 0), MIGRATION_GO_ON, "... later, too");
	same(at(&plan, 7000, 3, 0), MIGRATION_GO_ON, "... and at the end");
}

static void test_pause(void)
{
	struct migration_plan plan = { .budget = 80000 };

	same(choose_pause(&plan, 3000, 25, false), 25,
		"until qemu has its downtime it looks often");
	same(choose_pause(&plan, 3000, 400, true), 500, "... but Xen takes none");
	same(choose_pause(&plan, 80000, 400, false), 500, "... nor does what is being aborted");
	plan.set_downtime = 20;
	same(choose_pause(&plan, 3000, 25, false), 50, "after that ever more seldom");
	same(choose_pause(&plan, 79990, 500, false), 10, "... but at the end of its time");
}

static void test_post_copy(void)
{
	struct migration_plan plan = {
		.budget = 90000, .downtime = 300, .set_downtime = 300, .post_copy = true
	};

	same(at(&plan, 1000, 1, 5000), MIGRATION_GO_ON, "not in the first pass");
	same(at(&plan, 59000, 2, 5000), MIGRATION_GO_ON, "not while there is time");
	same(at(&plan, 60000, 3, 14000), MIGRATION_POST_COPY, "in the last third");
	ok(plan.switched, "it is switched");
	same(at(&plan, 90001, 3, 5000), MIGRATION_GO_ON, "and never aborted after that");
	plan = (struct migration_plan){
		.budget = 90000, .downtime = 300, .set_downtime = 300, .post_copy = true
	};
	same(at(&plan, 50000, 2, 18000), MIGRATION_POST_COPY, "as long as the rest fits");
	plan = (struct migration_plan){
		.budget = 90000, .downtime = 300, .set_downtime = 300, .post_copy = true
	};
	same(at(&plan, 61000, 2, 20000), MIGRATION_GO_ON, "not if the rest does not fit");
	same(at(&plan, 90000, 3, 20000), MIGRATION_ABORT, "... then it is aborted");
	plan = (struct migration_plan){ .budget = 90000, .downtime = 300, .set_downtime = 300 };
	same(at(&plan, 80000, 2, 100), MIGRATION_GO_ON, "not if it is not allowed");
}

static enum migration_step quiet_at(struct migration_plan *plan, long elapsed, char what)
{
	const struct migration_progress progress = {
		.elapsed = elapsed, .active = what != 'b', .back = what == 'b', .sent = what == 's'
	};

	return migration_plan_next(plan, &progress);
}

static void test_leave(void)
{
	struct migration_plan plan = { .budget = 8000 };

	same(quiet_at(&plan, 4000, 'b'), MIGRATION_GO_ON, "it runs here before it is sent");
	same(quiet_at(&plan, 8000, 'b'), MIGRATION_ABORT, "aborted");
	same(quiet_at(&plan, 12999, 'b'), MIGRATION_ABORT, "the target has time to answer");
	same(quiet_at(&plan, 13000, 'b'), MIGRATION_GIVE_UP, "but not for ever");
	plan = (struct migration_plan){ .budget = 8000 };
	same(quiet_at(&plan, 8000, 'b'), MIGRATION_ABORT, "aborted, and back");
	same(quiet_at(&plan, 10000, 'a'), MIGRATION_ABORT, "... and not");
	same(quiet_at(&plan, 12000, 'b'), MIGRATION_ABORT, "... and again");
	same(quiet_at(&plan, 17000, 'b'), MIGRATION_GIVE_UP, "its time counts from then");
	plan = (struct migration_plan){ .budget = 8000 };
	same(quiet_at(&plan, 8000, 's'), MIGRATION_ABORT, "all of it is sent");
	same(quiet_at(&plan, 17999, 's'), MIGRATION_ABORT, "... and takes longer to begin there");
	same(quiet_at(&plan, 18000, 's'), MIGRATION_GIVE_UP, "... but not for ever");
	plan = (struct migration_plan){ .budget = 8000, .switched = true };
	same(quiet_at(&plan, 20000, 'b'), MIGRATION_GO_ON, "never after post-copy has begun");
}

int main(void)
{
	test_ramp();
	test_downtime();
	test_pause();
	test_post_copy();
	test_leave();
	return done();
}
