// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * plan: lines are typed in their order and taken back in the other one. Host b is a folder of its
 * own with its own locks, into which a stand-in for ssh leads.
 */
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "command/relevo/cli/arena.h"
#include "command/relevo/cli/message.h"
#include "command/relevo/remote/plan.h"
#include "command/relevo/remote/plan_run.h"
#include "command/relevo/remote/shell.h"
#include "command/relevo/remote/ssh.h"
#include "tap.h"

static char folder[] = "/tmp/plan-XXXXXX";

static const char ssh[] =
	"#!/bin/sh\n"
	"while case $1 in -O*) exit ;; -o* | --) ;; *) false ;; esac; do shift; done\n"
	"[ \"$1\" != gone ] || { echo 'no route to host' >&2; exit 255; }\n"
	"[ ! -e banner ] || { cat banner; cat banner >&2; }\n"
	"[ \"$1\" != locked ] || exit 0\n"
	"case $* in *relevo_run_step*) ! rm cut 2>/dev/null || { head -c 4 | \"$0\" \"$@\"; exit; } ;; esac\n"
	"cd \"$1\" && shift && eval \"$(printf %s \"$*\" | sed 's|/run/relevo/|./|g')\"\n";

static void prepare(void)
{
	char path[PATH_MAX];

	if (!mkdtemp(folder) || chdir(folder) < 0 || mkdir("b", 0755) < 0)
		exit(1);
	file_write("ssh", ssh, strlen(ssh), 0755);
	snprintf(path, sizeof(path), "%s:%s", folder, getenv("PATH"));
	setenv("PATH", path, 1);
}

/* Shell text as it stands, which the product itself cannot build. */
static struct commands script(const char *text)
{
	return (struct commands){ .text = text };
}

static struct plan new_plan(void)
{
	return (struct plan){ .subject = "unit-plan", .self = "a", .hosts = "a b" };
}

/* What is in the file, without its last line's end. */
static const char *content(const char *path)
{
	static char text[512];
	ssize_t size = file_read(path, text, sizeof(text) - 1);

	text[size > 0 ? size - (text[size - 1] == '\n') : 0] = '\0';
	return size < 0 ? "(none)" : text;
}

static void test_types(void)
{
	struct plan plan = new_plan();
	struct plan_step *step = plan_add_commands(&plan, "a b", script("cat >file"));

	step->input = "it's $HOME\n";
	plan_add_step(&plan, "b", "sh -c %s sh %s", "echo \"$1\" >>file", "a 'word' of $HOME");
	step = plan_add_commands(&plan, "a b", script("echo again >>file"));
	step->done = script("grep -q word file");
	same(plan_run(&plan), EXIT_OK, "all lines are typed");
	same_text(content("file"), "it's $HOME\nagain", "here one was not done yet");
	same_text(content("b/file"), "it's $HOME\na 'word' of $HOME", "there it was");
}

static void test_broken_transfer(void)
{
	struct plan plan = new_plan();

	plan_add_step(&plan, "b", "relevo_replace_private key")->input = "the new key\n";
	file_write("b/key", "old\n", 4, 0600);
	file_write("cut", "", 0, 0644);
	same(plan_run(&plan), EXIT_PROBLEM, "a step fails if its input ends early");
	same_text(content("b/key"), "old", "and has replaced nothing");
	same(plan_run(&plan), EXIT_OK, "it can be repeated");
	same_text(content("b/key"), "the new key", "with the whole input");
}

/* A stand-in for sync writes to the same file as the steps, and fails. */
static void test_flushes(void)
{
	static const char flush[] = "#!/bin/sh\necho \"$*\" >>order\nexit 1\n";
	struct plan plan = new_plan();
	struct plan_step *step = plan_add_commands(&plan, "a b", script("cat >order"));

	step->input = "first\n";
	step->undo = script("echo undone >>order");
	plan_add_commands(&plan, "b", script("echo urgent >>order"))->is_urgent = true;
	file_write("sync", flush, strlen(flush), 0755);
	same(plan_run(&plan), EXIT_OK, "a flush that fails does not fail its step");
	same_text(content("order"), "first\n--file-system /etc /var/lib", "a step is flushed");
	same_text(content("b/order"), "first\n--file-system /etc /var/lib\nurgent",
		"on each host, before the next step, and unless it is urgent");
	plan_add_commands(&plan, "a", script("false"));
	same(plan_run(&plan), EXIT_PROBLEM, "the flush does not hide the failure of a step");
	same_text(content("order"),
		"first\n--file-system /etc /var/lib\nundone\n--file-system /etc /var/lib",
		"and the rollback is flushed too");
	unlink("sync");
}

/* A plan whose third line fails. */
static enum exit_code run_failing(bool resumes)
{
	struct plan plan = new_plan();
	struct plan_step *step = plan_add_commands(&plan, "a b", script("touch one"));
	enum exit_code code;

	plan.resumes = resumes;
	step->done = script("[ -e one ]");
	step->undo = script("rm -f one; echo one >>undone");
	step = plan_add_commands(&plan, "a", script("touch two"));
	step->undo = script("rm -f two; echo two >>undone");
	step = plan_add_commands(&plan, "a b", script("[ $(basename $PWD) != b ]; touch three"));
	step->undo = script("rm -f three; echo three >>undone");
	step = plan_add_commands(&plan, "a", script("touch four"));
	step->undo = script("echo four >>undone");
	code = plan_run(&plan);
	return code;
}

static void test_takes_back(void)
{
	unlink("undone");
	same(run_failing(false), EXIT_PROBLEM, "a line fails on b");
	same_text(content("undone"), "three\ntwo\none",
		"all before it is taken back, the last first");
	same_text(content("b/undone"), "three\none", "and so on b, where half of it may be");
	unlink("undone");
	file_write("one", "", 0, 0644);
	run_failing(false);
	same_text(content("undone"), "three\ntwo", "what was there before stays");
	unlink("undone");
	run_failing(true);
	same_text(content("undone"), "three\ntwo\none",
		"but not if an earlier call of the same has made it");
}

static void test_final(void)
{
	struct plan plan = new_plan();
	struct plan_step *step = plan_add_commands(&plan, "a b", script("touch first"));

	unlink("undone");
	step->undo = script("echo first >>undone");
	step = plan_add_commands(&plan, "a b", script("[ $(basename $PWD) != b ]; touch gone"));
	step->no_rollback = true;
	same(plan_run(&plan), EXIT_PROBLEM, "a line that cannot be undone fails on b");
	same_text(content("undone"), "(none)", "then nothing before it is taken back");
	plan = new_plan();
	plan_add_commands(&plan, "a", script("touch first"))->undo = script("echo first >>undone");
	step = plan_add_commands(&plan, "a", script("false"));
	step->no_rollback = step->atomic = true;
	same(plan_run(&plan), EXIT_PROBLEM, "one that fails changes nothing");
	same_text(content("undone"), "first", "then what was before it is taken back");
}

static void test_holds(void)
{
	struct plan plan = new_plan();
	struct plan_step *step = plan_add_commands(&plan, "a", script("touch disk"));

	step->undo = script("rm disk");
	step = plan_add_commands(&plan, "a", script("touch user"));
	step->undo = script("false");
	step->undo_required = true;
	plan_add_commands(&plan, "a", script("false"))->undo = script("touch later");
	same(plan_run(&plan), EXIT_PROBLEM, "what uses the disk cannot be taken back");
	same_text(content("disk"), "", "then the disk stays");
	same_text(content("later"), "", "and what came after it is taken back");
}

/* Where the guest runs is in the file `place`. */
static void run_following(const char *move, const char *end)
{
	struct plan plan = new_plan();
	struct plan_step *step;

	plan.locate = script("cat place");
	plan_add_commands(
		&plan, "a", script(arena_printf("rm -f told b/told; printf '%s' >place", move)));
	step = plan_add_commands(&plan, "a", script("echo typed >>told"));
	step->undo = script("echo undone >>told");
	step->follows_guest = true;
	plan_add_commands(&plan, "a", script(end));
	plan_run(&plan);
}

static void test_follows(void)
{
	run_following("b\\n", "true");
	same_text(content("b/told"), "typed", "a line follows a guest that has moved meanwhile");
	same_text(content("told"), "(none)", "and is not typed where it was");
	run_following("b\\n", "echo a >place; false");
	same_text(content("told"), "undone", "so does the line that takes it back");
	run_following("b\\na\\n", "true");
	same_text(content("told"), "typed", "but not one that is at two places");
	run_following("gone\\n", "true");
	same_text(content("told"), "typed", "or on a host that the plan does not know");
	run_following("", "true");
	same_text(content("told"), "typed", "or nowhere");
}

static void test_lost_host(void)
{
	struct plan plan = new_plan();

	plan.hosts = "a gone";
	plan_add_commands(&plan, "a", script("touch never"));
	same(plan_run(&plan), EXIT_REFUSED, "a host that does not answer ends it before the begin");
	same_text(content("never"), "(none)", "nothing was typed");
}

/* A plan in a process of its own, which has begun its long line. */
static pid_t start_long(void)
{
	pid_t pid = fork();

	if (pid == 0) {
		struct plan plan = new_plan();
		struct plan_step *step =
			plan_add_commands(&plan, "b", script("touch begun; sleep 100; touch late"));

		step->undo = script("rm begun; touch back");
		_exit(plan_run(&plan));
	}
	while (access("b/begun", F_OK) < 0)
		usleep(1000);
	return pid;
}

static void test_signal(void)
{
	struct plan plan = new_plan();
	pid_t pid = start_long();
	int status;

	plan_add_commands(&plan, "a b", script("true"));
	same(plan_run(&plan), EXIT_REFUSED, "another plan for the guest is refused meanwhile");
	kill(pid, SIGINT);
	waitpid(pid, &status, 0);
	same(WEXITSTATUS(status), EXIT_PROBLEM, "a signal ends a long line");
	same_text(content("b/begun"), "(none)", "and what it did is taken back");
	unlink("b/back");
	pid = start_long();
	kill(pid, SIGKILL);
	waitpid(pid, &status, 0);
	same(plan_run(&plan), EXIT_OK, "after SIGKILL the next plan ends what still runs");
	same_text(content("b/late"), "(none)", "so that it does nothing later");
}

/* DRBD's state is that of a file, and gets good after seven looks, between which nobody sleeps. */
static void test_waits(void)
{
	static const char drbdadm[] =
		"#!/bin/sh\ncase $1 in cstate) echo WFConnection ;;\n"
		"*) [ \"$(wc -l <looks)\" = 7 ] && echo UpToDate/UpToDate || echo UpToDate/DUnknown ;; esac\n";
	static const char sleeps[] = "#!/bin/sh\necho >>looks\n";
	int log = open("said", O_WRONLY | O_CREAT | O_TRUNC, 0644), old = dup(2);
	struct plan plan = new_plan();

	file_write("drbdadm", drbdadm, strlen(drbdadm), 0755);
	file_write("sleep", sleeps, strlen(sleeps), 0755);
	file_write("looks", "", 0, 0644);
	plan_add_step(&plan, "a", "relevo_drbd_await_sync r1/0")->shows_output = true;
	dup2(log, 2);
	same(plan_run(&plan), EXIT_OK, "it waits until a mirror is good");
	dup2(old, 2);
	close(log);
	close(old);
	unlink("sleep");
	ok(strstr(content("said"), "unit-plan: its DRBD resource has lost the other host"),
		"and says once what it waits for");
}

static void test_print(void)
{
	struct plan plan = new_plan();
	auto_free char *text = NULL;
	size_t size;
	FILE *to = open_memstream(&text, &size);

	plan_add_commands(&plan, "a b", script("one"));
	plan_add_commands(&plan, "a b", script("cat >file"))->input = "1\n";
	plan_add_commands(&plan, "b", script("two"));
	plan_print(&plan, to);
	fclose(to);
	same_text(text, "# on a and b\none\ncat >file <<'END'\n1\nEND\n# on b\ntwo\n",
		"the lines for who types them");
}

static void test_print_runs(void)
{
	static const char text[] = "notes\nEND\ntouch ran\nEND2\n";
	struct plan plan = new_plan();
	FILE *to = fopen("printed", "w");

	plan_add_step(&plan, "a", "relevo_replace_private %s", "a file")->input = text;
	plan_add_step(&plan, "a", "relevo_write_file open")->input = "no last newline\nEND";
	plan_add_step(&plan, "a", "relevo_write_file next")->input = "next\n";
	plan_print(&plan, to);
	fclose(to);
	free(host_run("a", "a", shell_command("sh printed"), 10000, NULL));
	same_text(content("a file"), "notes\nEND\ntouch ran\nEND2",
		"a printed plan runs, with the functions that it needs");
	same_text(content("ran"), "(none)", "and no line of its input is taken for a command");
	same_text(content("open"), "no last newline\nEND", "an input needs no last newline");
	same_text(content("next"), "next", "and the next command still runs");
}

static void test_banner(void)
{
	static const char banner[] = "Welcome to b <<relevo-rep\n1234 no line end";
	auto_free char *reply = NULL;
	char why[REASON_MAX] = "";

	file_write("banner", banner, strlen(banner), 0644);
	reply = host_run("a", "b", shell_command("echo 42"), 10000, why);
	same_text(reply, "42\n", "a login banner is not part of the reply");
	ok(!host_run("a", "b", shell_command("false"), 10000, why), "a command fails silently");
	same_text(why, "no error message", "and the banner is not taken for the reason");
	ok(!host_run("a", "locked", shell_command("true"), 10000, why) &&
			strstr(why, "does not run commands"),
		"a login that runs nothing is a failure, even with exit code 0");
	unlink("banner");
}

int main(void)
{
	prepare();
	test_types();
	test_broken_transfer();
	test_flushes();
	test_takes_back();
	test_final();
	test_holds();
	test_follows();
	test_lost_host();
	test_signal();
	test_waits();
	test_print();
	test_print_runs();
	test_banner();
	same(system("cd / && rm -r \"$OLDPWD\""), 0, "the folder is removed");
	return done();
}
