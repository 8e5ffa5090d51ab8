// SPDX-License-Identifier: GPL-2.0-or-later
/* balancer_environment: files as systemd's EnvironmentFile= reads them, and what the units add. */
#include <errno.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include "agents/balancer/balancer_config.c"
#include "base/cleanup.h"
#include "tap.h"

static void tell(const char *name, const char *value, void *data)
{
	char *text = data;
	size_t used = strlen(text);

	snprintf(text + used, 512 - used, "%s=<%s> ", name, value);
}

static void parsing(void)
{
	static const struct {
		const char *text, *variables;
	} rows[] = {
		{ "", "" },
		{ "A=1\nB=2\n", "A=<1> B=<2> " },
		{ "A=1", "A=<1> " },
		{ "A=", "A=<> " },
		{ "\xef\xbb\xbf"
		  "A=1\r\n\r\nB=\"2\"\r\n",
			"A=<1> B=<2> " },
		{ "# A=1\n;B=2\n  # C=3\nno assignment\nD=4\n", "D=<4> " },
		{ "A = b c  \n", "A=<b c> " },
		{ "A=\" b \"\nB=' $c \\n '\n", "A=< b > B=< $c \\n > " },
		{ "A=\"a \\\"b\\\" \\$c \\d\"\n", "A=<a \"b\" $c \\d> " },
		{ "A=one\\\ntwo\nB=\"three\\\n four\"\n", "A=<onetwo> B=<three four> " },
		{ "A=one\\\r\ntwo\r\n", "A=<onetwo> " },
		{ "A=\"b\" 'c'd # e\n", "A=<bcd # e> " },
		{ "A=it's\n", "A=<it's> " },
		{ "A=`reboot`;$(reboot)\n", "A=<`reboot`;$(reboot)> " },
		{ "1A=1\nA-B=2\nexport C=3\n=4\n", "" },
		{ "A=\"no end\n", "A=<no end\n> " },
		{ "A=x\\", "A=<x\\> " },
	};
	char text[512];

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		text[0] = '\0';
		same(balancer_environment_parse(rows[i].text, tell, text), 0, "a file");
		same_text(text, rows[i].variables, "... its variables");
	}
}

static bool has(const struct balancer_environment *environment, const char *variable)
{
	for (char **at = environment->list; at && *at; at++)
		if (strcmp(*at, variable) == 0)
			return true;
	return false;
}

static void join_options(const struct balancer_environment *environment, char ret[128])
{
	ret[0] = '\0';
	for (int i = 0; environment->options[i]; i++)
		snprintf(ret + strlen(ret), 128 - strlen(ret), "%s ", environment->options[i]);
}

static void reading(void)
{
	char path[] = "/tmp/relevo-environment-XXXXXX", options[128];
	struct balancer_environment environment;
	int fd = mkstemp(path);

	setenv("KEPT", "1", 1);
	setenv("REPLACED", "1", 1);
	setenv("EXTRAOPTS", "--for-another-program", 1);
	dprintf(fd,
		"REPLACED=2\nOPTIONS=\"-de  -p /x -m 16 -sf 1 2 -q -L me\"\nPORT=80\nPORT=81\n");
	close(fd);
	same(balancer_environment_read(path, &environment), 0, "a file is read");
	ok(has(&environment, "KEPT=1"), "a variable of this process stays");
	ok(has(&environment, "REPLACED=2") && !has(&environment, "REPLACED=1"), "one is replaced");
	ok(has(&environment, "PORT=81") && !has(&environment, "PORT=80"), "the last one counts");
	join_options(&environment, options);
	same_text(options, "-de -m 16 -L me ", "options that the agent sets itself are left out");
	balancer_environment_free(&environment);
	unlink(path);
	same(balancer_environment_read(path, &environment), -ENOENT, "a file that is not there");
	balancer_environment_free(&environment);
}

static void many_options(void)
{
	char path[] = "/tmp/relevo-environment-XXXXXX";
	struct balancer_environment environment;
	int fd = mkstemp(path);

	dprintf(fd, "OPTIONS=-de\nEXTRAOPTS=");
	for (int i = 0; i < 100; i++)
		dprintf(fd, "-f /%d.cfg ", i);
	close(fd);
	same(balancer_environment_read(path, &environment), 0, "a file with 201 words");
	same(environment.option_count, 201, "... of which all are taken");
	balancer_environment_free(&environment);
	unlink(path);
}

/* As HAProxy's master process is after a reload. */
static void copying(void)
{
	struct balancer_environment environment;
	char options[128];
	pid_t pid = fork();
	int status;

	if (pid == 0) {
		clearenv();
		setenv("PORT", "80", 1);
		setenv("EXTRAOPTS", "-S /x -L me", 1);
		setenv("HAPROXY_PORT", "81", 1);
		setenv("HAPROXY_MWORKER_REEXEC", "1", 1);
		setenv("HAPROXY_PROCESSES", "|", 1);
		execl("/bin/sh", "sh", "-c", "kill -STOP $$; :", NULL);
		_exit(1);
	}
	/* exec closes descriptors before /proc shows the new environment: wait for the program. */
	ok(waitpid(pid, &status, WUNTRACED) == pid && WIFSTOPPED(status), "a process");
	same(balancer_environment_copy(pid, &environment), 0, "... whose environment is read");
	same((long long)environment.count, 3, "... but for what HAProxy tells itself");
	ok(has(&environment, "PORT=80") && has(&environment, "HAPROXY_PORT=81"), "... by names");
	join_options(&environment, options);
	same_text(options, "-L me ", "... and its options");
	balancer_environment_free(&environment);
	kill(pid, SIGKILL);
	waitpid(pid, NULL, 0);
	same(balancer_environment_copy(pid, &environment), -ENOENT, "one that has ended");
	balancer_environment_free(&environment);
}

int main(void)
{
	parsing();
	reading();
	many_options();
	copying();
	return done();
}
