// SPDX-License-Identifier: GPL-2.0-or-later
/* balancer: which command lines are an instance's, what its health says, and the paths it gets. */
#include <errno.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include "agents/balancer/balancer_health.h"
#include "agents/balancer/balancer_process.c"
#include "agents/balancer/balancer_record.h"
#include "agents/balancer/haproxy.h"
#include "base/cleanup.h"
#include "fake_clock.h"
#include "private.h"
#include "tap.h"

static struct balancer instance = {
	.program = &haproxy_program,
	.binary = "haproxy",
	.config = "/etc/web.cfg",
	.pid_file = "/run/web.pid",
};

/* Words with blanks between, as the kernel has a command line. */
static bool matches(const char *words)
{
	char line[256];
	size_t size = strlen(words) + 1;

	memcpy(line, words, size);
	for (char *c = line; *c; c++)
		if (*c == ' ')
			*c = '\0';
	return balancer_matches(getpid(), line, size, &instance);
}

static void command_lines(void)
{
	static const struct {
		const char *words;
		bool ours;
	} rows[] = {
		{ "haproxy -W -D -p /run/web.pid -f /other.cfg", true },
		{ "/usr/sbin/haproxy -sf 10 -x sockpair@3 -W -D -f /a.cfg -f /etc/web.cfg", true },
		{ "/usr/sbin/haproxy -f /etc/web.cfg", true },
		{ "/usr/sbin/haproxy -c -f /etc/web.cfg", false },
		{ "haproxy -f /etc/web.cfg.old", false },
		{ "haproxy -f /etc/other.cfg -p /run/other.pid", false },
		{ "haproxy /etc/web.cfg", false },
		{ "haproxy -f", false },
		{ "haproxy", false },
		{ "", false },
		{ "strace -f haproxy -f /etc/web.cfg", false },
		{ "my-haproxy -f /etc/web.cfg", false },
		{ "vi -f /etc/web.cfg", false },
	};
	static const struct {
		const char *words;
		bool ours;
	} several[] = {
		{ "haproxy -f /etc/web.cfg -f /etc/conf.d -W", true },
		{ "haproxy -f /etc/web.cfg", false },
		{ "haproxy -f /etc/conf.d -f /etc/other.cfg", false },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		same(matches(rows[i].words), rows[i].ours, rows[i].words);
	ok(matches("haproxy -p /run/relevo/balancer-b.pid -f /etc/web.cfg"), "a new name");
	instance.varies = true;
	ok(!matches("haproxy -p /run/relevo/balancer-b.pid -f /etc/web.cfg"), "... is another's");
	ok(matches("haproxy -p /run/haproxy.pid -f /etc/web.cfg"), "... but not the old service");
	instance.varies = false;
	strcpy(instance.config, "/etc/web.cfg /etc/conf.d");
	for (size_t i = 0; i < ARRAY_SIZE(several); i++)
		same(matches(several[i].words), several[i].ours, several[i].words);
	instance.config[0] = '\0';
	ok(!matches("haproxy -f /etc/web.cfg"), "without a configuration it is nobody's");
	ok(!matches("haproxy -f "), "... not even with an empty one");
	ok(matches("haproxy -p /run/web.pid"), "... but by its pid file");
	strcpy(instance.binary, "/etc/start-haproxy");
	ok(matches("haproxy -p /run/web.pid"), "a script may start it under its usual name");
	ok(!matches("sh /etc/start-haproxy -p /run/web.pid"), "... and is not the balancer");
}

struct server {
	const char *backend, *name;
	enum server_state state;
};

/* What a balancer with these servers reports; a server without a name ends the list. */
static void reports(long min_up, const struct server *server, enum health wanted, const char *text)
{
	struct balancer_health health = { .min_up = min_up };
	char words[448] = "";

	for (; server->name; server++)
		balancer_health_add_server(&health, server->backend, server->name, server->state);
	balancer_health_end(&health);
	same(balancer_health_describe(&health, words, sizeof(words)), wanted, text);
	same_text(wanted == HEALTH_GOOD ? "" : words, text, "... in these words");
}

static void healths(void)
{
	reports(0, (struct server[]){ { 0 } }, HEALTH_GOOD, "");
	reports(0,
		(struct server[]){ { "a", "s1", SERVER_UP }, { "a", "s2", SERVER_DOWN },
			{ "b", "s1", SERVER_UP }, { 0 } },
		HEALTH_DEGRADED, "has servers that are not up: a/s2");
	reports(0, (struct server[]){ { "a", "s1", SERVER_UP }, { "b", "s1", SERVER_DOWN }, { 0 } },
		HEALTH_DEGRADED,
		"has backends without a server that is up: 'b'; servers that are not up: b/s1");
	reports(1, (struct server[]){ { "a", "s1", SERVER_UP }, { "b", "s1", SERVER_DOWN }, { 0 } },
		HEALTH_FAILED, "has too few servers up (min_up=1): 'b' 0 of 1");
	reports(3, (struct server[]){ { "a", "s1", SERVER_UP }, { 0 } }, HEALTH_FAILED,
		"has too few servers up (min_up=3): 'a' 1 of 1; "
		"a backend has fewer servers than min_up");
}

/* Servers that are missing on purpose, and slots that nobody uses. */
static void resting(void)
{
	reports(2,
		(struct server[]){ { "a", "s1", SERVER_UP }, { "a", "s2", SERVER_RESTING },
			{ "a", "s3", SERVER_UNUSED }, { 0 } },
		HEALTH_GOOD, "");
	reports(1, (struct server[]){ { "a", "s1", SERVER_RESTING }, { 0 } }, HEALTH_DEGRADED,
		"has backends without a server that is up: 'a'");
	reports(2,
		(struct server[]){ { "a", "s1", SERVER_DOWN }, { "a", "s2", SERVER_RESTING },
			{ "a", "s3", SERVER_UNUSED }, { 0 } },
		HEALTH_FAILED, "has too few servers up (min_up=2): 'a' 0 of 3");
	reports(0, (struct server[]){ { "a", "s1", SERVER_UNUSED }, { 0 } }, HEALTH_DEGRADED,
		"has backends without a server that is up: 'a'");
}

static void many(void)
{
	struct balancer_health health = { .min_up = 0 };
	char words[448], name[16];

	for (int i = 0; i < 1000; i++) {
		snprintf(name, sizeof(name), "s%d", i);
		balancer_health_add_server(&health, name, name, SERVER_DOWN);
	}
	balancer_health_end(&health);
	same(balancer_health_describe(&health, words, sizeof(words)), HEALTH_DEGRADED,
		"a thousand are down");
	ok(strstr(words, " more; servers") && strstr(words, "s0/s0"),
		"... of which some are named: %s", words);
	health = (struct balancer_health){ 0 };
	balancer_health_add_peer(&health, "other");
	same(balancer_health_describe(&health, words, sizeof(words)), HEALTH_DEGRADED,
		"a peer that is not there");
	same_text(words, "has peers that are not connected: other", "... is named");
}

static void paths(void)
{
	char path[PATH_MAX], other[PATH_MAX], name[160] = "balancer-";

	balancer_record_path("balancer-web", ".sock", path);
	same_text(path, "/run/relevo/balancer-web.sock", "a path of an instance");
	balancer_record_path("balancer-/etc/a,b@c d", ".pid", path);
	same_text(path, "/run/relevo/balancer--etc-a-b-c-d.pid", "... of an odd one");
	memset(name + 9, 'x', 140);
	balancer_record_path(name, ".sock", path);
	ok(strlen(path) < 80, "a long one is cut: %s", path);
	name[148] = 'y';
	balancer_record_path(name, ".sock", other);
	ok(strcmp(path, other) != 0, "... and still differs from another");
}

static void records(void)
{
	struct balancer old = instance, found = { 0 };
	char socket[] = "/run/web.sock";

	process_look(getpid(), &old.main);
	snprintf(old.config, sizeof(old.config), "/etc/web.cfg");
	snprintf(old.socket, sizeof(old.socket), "%s", socket);
	same(balancer_record_load(&found, "b"), 0, "no record");
	same(balancer_record_save(&old, NULL, "b"), 0, "one that is whole");
	same(balancer_record_save(&old, "is odd", "b"), 1, "what is not whole is news");
	same(balancer_record_save(&old, "is odd", "b"), 0, "... once");
	same(balancer_record_save(&old, "is odder", "b"), 1, "... until it is another");
	same(balancer_record_save(&old, NULL, "b"), 0, "whole again");
	same(balancer_record_save(&old, "is odder", "b"), 1, "... and not");
	same(balancer_record_load(&found, "b"), 1, "a record");
	same(found.main.pid, getpid(), "... its process");
	same_text(found.config, "/etc/web.cfg", "... its configuration");
	same_text(found.socket, socket, "... its socket");
	same(found.reloading, 0, "... that does not reload");
	old.reloading = 1700000000;
	balancer_record_save(&old, "reloads", "b");
	balancer_record_load(&found, "b");
	same(found.reloading, old.reloading, "since when it reloads is kept");
}

/* How the program that answer_late() stands for behaves; its time is in ms. */
static struct {
	int refusals, time;
} late;

static int answer_late(
	const struct balancer *balancer, const struct deadline *deadline, struct balancer_view *ret)
{
	if (late.refusals) {
		late.refusals--;
		return -ECONNREFUSED;
	}
	if (deadline_left(deadline) < late.time) {
		deadline_poll(deadline, NULL, 0);
		return -ETIMEDOUT;
	}
	*ret = (struct balancer_view){ .main = balancer->main.pid, .worker = 1 };
	return 0;
}

/* As a monitor asks that meets a reload, or a program that is very busy. */
static void late_answers(void)
{
	static const struct balancer_program program = { .get_view = answer_late };
	struct balancer balancer = { .program = &program, .socket = "/run/web.sock" };
	struct deadline deadline = fake_clock_action(12500); /* of which 10 s are for work */
	char reason[BALANCER_REASON_MAX];
	struct balancer_view view;

	process_look(getpid(), &balancer.main);
	late.refusals = 100;
	late.time = 100;
	same(balancer_get_view(&balancer, &deadline, &view, reason), BALANCER_OK,
		"one that has no socket for two seconds is asked until it answers");
	deadline = deadline_start(12500);
	late.time = 7000;
	same(balancer_get_view(&balancer, &deadline, &view, reason), BALANCER_OK,
		"one that needs seven of ten seconds for an answer has them");
	fake_clock_stop();
}

/* Shells with a balancer's command line stand for workers of earlier reloads. */
static void many_processes(void)
{
	struct balancer balancer = { .program = &haproxy_program, .binary = "haproxy" };
	auto_free struct process *list = NULL;
	int input[2], started[2];
	pid_t children[130];
	char byte;

	snprintf(balancer.config, sizeof(balancer.config), "/nonexistent/%d.cfg", (int)getpid());
	ok(pipe2(input, O_CLOEXEC) == 0 && pipe2(started, O_CLOEXEC) == 0, "two pipes");
	for (size_t i = 0; i < ARRAY_SIZE(children); i++) {
		children[i] = fork();
		if (children[i] != 0)
			continue;
		dup2(input[0], STDIN_FILENO);
		dup2(started[1], STDOUT_FILENO);
		execl("/bin/sh", "haproxy", "-ec", "exec >&-; read line", "-f", balancer.config,
			NULL);
		_exit(1);
	}
	close(started[1]);
	same(read(started[0], &byte, 1), 0, "130 processes have started");
	same(balancer_find(&balancer, &list), ARRAY_SIZE(children), "... and all are found");
	close(input[1]);
	for (size_t i = 0; i < ARRAY_SIZE(children); i++)
		waitpid(children[i], NULL, 0);
	same(balancer_find(&balancer, &list), 0, "... until they have ended");
	close(input[0]);
	close(started[0]);
}

int main(void)
{
	command_lines();
	late_answers();
	healths();
	resting();
	many();
	many_processes();
	paths();
	if (!private_folder("/run"))
		return skip_rest("needs root");
	records();
	return done();
}
