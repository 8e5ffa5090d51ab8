// SPDX-License-Identifier: GPL-2.0-or-later
/* haproxy: answers as versions 2.4, 2.6 and 3.1 give them, and what is none. */
#include <errno.h>
#include <stdlib.h>

#include "agents/balancer/haproxy.c"
#include "tap.h"

#define HEAD "#<PID>          <type>          <reloads>       <uptime>        <version>      \n"

static void processes(void)
{
	static const char text[] =
		HEAD "8               master          2 [failed: 1]   0d00h00m03s     2.6.12\n"
		     "# workers\n32              worker          0               0d00h00m01s     "
		     "2.6.12\n# old workers\n11              worker          1               "
		     "0d00h00m03s     2.6.12\n12 worker 2 0d00h00m03s 2.6.12\n# programs\n\n";
	static const char *const bad[] = { "", "\n", HEAD, "Unknown command", "8 worker 0",
		"x master 0", "8 masters 0", "8 master x", "0 master 0", "-1 master 0",
		"99999999999999999999 master 0", "8 master 0 [failed: x]" };
	struct haproxy_processes found = { 0 };

	same(haproxy_parse_processes(text, &found), 0, "a master with workers is understood");
	same(found.master, 8, "... its pid");
	same(found.reloads, 2, "... its reloads");
	same(found.failed, 1, "... those that failed");
	same(found.worker, 32, "... its worker");
	same(found.newest_old, 11, "... the newest of the old workers");
	same(haproxy_parse_processes("8 master 0 0d 2.4\n# workers\n# programs\n", &found), 0,
		"a master without a worker is one, also of an older version");
	ok(found.worker == 0 && found.failed == 0 && found.newest_old == 0, "... and has none");
	found.master = 77;
	for (size_t i = 0; i < sizeof(bad) / sizeof(*bad); i++)
		ok(haproxy_parse_processes(bad[i], &found) == -EBADMSG && found.master == 77,
			"text %zu is no answer", i);
}

/* "show proc;@1 show info", the latter without the lines that are not read. */
static void versions(void)
{
	static const struct {
		const char *name, *text;
		pid_t serving;
		long reloads, failed;
	} rows[] = {
		{ "2.4 after a reload",
			"#<PID>          <type>          <relative PID>  <reloads>       <uptime>        "
			"<version>      \n"
			"18              master          0               1               0d00h00m00s     "
			"2.4.0-6cbbecf09\n"
			"# workers\n"
			"28              worker          1               0               0d00h00m00s     "
			"2.4.0-6cbbecf09\n"
			"# old workers\n"
			"19              worker          [was: 1]        1               0d00h00m09s     "
			"2.4.0-6cbbecf09\n"
			"# programs\n\nPid: 28\nCurrConns: 0\nStopping: 0\n\n",
			28, 1, 0 },
		{ "2.4 after a reload that failed",
			"#<PID>          <type>          <relative PID>  <reloads>       <uptime>        "
			"<version>      \n"
			"18              master          0               2               0d00h00m00s     "
			"2.4.0-6cbbecf09\n"
			"# workers\n"
			"# old workers\n"
			"19              worker          [was: 1]        2               0d00h00m09s     "
			"2.4.0-6cbbecf09\n"
			"28              worker          [was: 1]        1               0d00h00m00s     "
			"2.4.0-6cbbecf09\n"
			"# programs\n\nPid: 28\nCurrConns: 0\nStopping: 0\n\n",
			28, 2, 0 },
		{ "3.1 after a reload that failed",
			HEAD "18              master          2 [failed: 1]   0d00h00m02s     "
			     "3.1.0-f2b97918e\n"
			     "# workers\n"
			     "# old workers\n"
			     "28              worker          1               0d00h00m01s     "
			     "3.1.0-f2b97918e\n"
			     "\nPid: 28\nCurrConns: 0\nStopping: 0\n\n",
			28, 2, 1 },
		{ "3.1 while a new worker starts",
			HEAD "18 master 1 [failed: 0] 0d00h00m02s 3.1.9\n# workers\n"
			     "30 worker 0 0d00h00m00s 3.1.9\n# old workers\n"
			     "28 worker 1 0d00h00m01s 3.1.9\n\nPid: 28\nStopping: 0\n\n",
			28, 1, 0 },
		{ "a worker that does not report its state",
			HEAD "18 master 2 [failed: 1] 0d 3.1.9\n# workers\n# old workers\n"
			     "19 worker 2 0d 3.1.9\n28 worker 1 0d 3.1.9\n\n",
			28, 2, 1 },
		{ "only old workers that are ending",
			HEAD "18 master 2 [failed: 0] 0d 3.1.9\n# workers\n# old workers\n"
			     "28 worker 1 0d 3.1.9\n\nPid: 28\nStopping: 1\n\n",
			0, 2, 0 },
		{ "programs with the names of processes",
			HEAD "8 master 0 [failed: 0] 0d 2.6.12\n# workers\n9 worker 0 0d 2.6.12\n"
			     "# programs\n10 worker 0 0d -\n11 master 7 0d -\n\n",
			9, 0, 0 },
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
		struct haproxy_processes found = { 0 };

		same(haproxy_parse_processes(rows[i].text, &found), 0, rows[i].name);
		same(haproxy_find_worker(&found, rows[i].text), rows[i].serving,
			"... the worker that serves");
		same(found.reloads, rows[i].reloads, "... its reloads");
		same(found.failed, rows[i].failed, "... those that failed");
	}
}

static void many_workers(void)
{
	char text[8192] = "8 master 0\n# old workers\n";
	struct haproxy_processes found;

	for (int i = 0; i < 100; i++)
		snprintf(text + strlen(text), sizeof(text) - strlen(text), "%d worker %d\n",
			1000 + i, 100 - i);
	same(haproxy_parse_processes(text, &found), 0, "a hundred old workers");
	same(found.newest_old, 1099, "... of which the last is the newest");
}

static void info(void)
{
	static const char text[] = "Name: HAProxy\nPid: 10\nCurrConns: 3\nHard: 7x\nStopping: 0\n";
	long long value = 5;

	same(haproxy_parse_info(text, "CurrConns", &value), 0, "a number of show info");
	same(value, 3, "... is read");
	same(haproxy_parse_info(text, "Stopping", &value), 0, "also the last");
	same(value, 0, "... is read");
	same(haproxy_parse_info(text, "Conns", &value), -EBADMSG, "a part of a name is none");
	same(haproxy_parse_info(text, "Name", &value), -EBADMSG, "nor is a word a number");
	same(haproxy_parse_info("", "Pid", &value), -EBADMSG, "nothing has none");
	same(haproxy_parse_info("Pid:", "Pid", &value), -EBADMSG, "nor has a name alone");
}

static void stats(void)
{
	static const char head[] = "# pxname,svname,qcur,scur,status,weight,last_chk,";
	static const struct {
		const char *line, *server, *status;
		bool is_server;
		enum server_state state;
	} rows[] = {
		{ "f,FRONTEND,,4,OPEN,,,", "FRONTEND", "OPEN", false, SERVER_DOWN },
		{ "f,sock-1,,4,OPEN,,,", "sock-1", "OPEN", false, SERVER_DOWN },
		{ "b,s1,0,2,UP,1,L4OK,", "s1", "UP", true, SERVER_UP },
		{ "b,\"s,2\",0,0,UP 1/3,1,\"a, \"\"b\"\"\",", "s,2", "UP 1/3", true, SERVER_UP },
		{ "b,s3,0,0,no check,5,,", "s3", "no check", true, SERVER_UP },
		{ "b,s4,0,0,DOWN 1/2,1,,", "s4", "DOWN 1/2", true, SERVER_DOWN },
		{ "b,s5,0,0,DOWN (agent),1,,", "s5", "DOWN (agent)", true, SERVER_DOWN },
		{ "b,s6,0,0,MAINT,1,,", "s6", "MAINT", true, SERVER_RESTING },
		{ "b,s7,0,0,MAINT (via x/y),1,,", "s7", "MAINT (via x/y)", true, SERVER_RESTING },
		{ "b,s8,0,0,DRAIN 1/2,1,,", "s8", "DRAIN 1/2", true, SERVER_RESTING },
		{ "b,s9,0,0,NOLB,1,,", "s9", "NOLB", true, SERVER_RESTING },
		{ "b,s10,0,0,MAINT (resolution),1,,", "s10", "MAINT (resolution)", true,
			SERVER_UNUSED },
		{ "b,BACKEND,0,2,UP,7,,", "BACKEND", "UP", false, SERVER_UP },
		{ "b,s11", "s11", "", true, SERVER_DOWN },
	};
	int columns[HAPROXY_COLUMNS];
	struct haproxy_stat stat;

	ok(haproxy_parse_stat_head(head, columns), "the first line names the columns");
	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
		ok(haproxy_parse_stat(rows[i].line, columns, &stat), "%s", rows[i].line);
		same_text(stat.server, rows[i].server, "... its server");
		same_text(stat.status, rows[i].status, "... its status");
		same(haproxy_is_server(&stat), rows[i].is_server, "... is a server's");
		same(haproxy_server_state(&stat), rows[i].state, "... what that does");
	}
	same_text(stat.proxy, "b", "its proxy");
	ok(!haproxy_parse_stat("", columns, &stat), "an empty line has nothing");
	ok(haproxy_parse_stat("\n", columns, &stat) && !*stat.proxy, "nor has a line feed");
	ok(!haproxy_parse_stat_head("", columns), "nor does it name the columns");
	ok(!haproxy_parse_stat_head("# pxname,svname", columns), "nor one without a column");
	ok(!haproxy_parse_stat_head("pxname,svname,status", columns), "nor one without a mark");
}

static void peers(void)
{
	static const struct {
		const char *line, *name; /* NULL: it is not of a remote peer */
		bool established;
	} rows[] = {
		{ "0x559e883394e0: [21/Nov/2026:15:01:17] id=p disabled=0 flags=0x33", NULL, 0 },
		{ "  0x559e8833c5f0: id=other(remote,inactive) addr=127.0.0.1:1 last_status=CONN",
			"other", false },
		{ "        reconnect=1s heartbeat=<NEVER>", NULL, false },
		{ "  0x559e8833c5f0: id=third(remote,active) addr=127.0.0.1:1236 last_status=ESTA l",
			"third", true },
		{ "  0x559e8833b5a0: id=me(local,inactive) addr=127.0.0.1:1234 last_status=NONE",
			NULL, false },
		/* Version 2.2. */
		{ "  0x55fda0ba7e80: id=other(remote) addr=127.0.0.1:1235 status=CONN", "other",
			false },
		{ "  0x1: id=third(remote) addr=127.0.0.1:1 status=ESTA", "third", true },
		{ "", NULL, false },
		{ "(remote,: id=", NULL, false },
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
		struct haproxy_peer peer = { .name = "" };

		same(haproxy_parse_peer(rows[i].line, &peer), rows[i].name != NULL, rows[i].line);
		same_text(peer.name, rows[i].name ? rows[i].name : "", "... its name");
		same(peer.established, rows[i].established, "... is connected");
	}
}

/* Environments of a master process, with '|' for the end of each variable. */
static void loading(void)
{
	static const struct {
		const char *environment, *what;
		bool loading;
	} rows[] = {
		{ "PATH=/bin|HAPROXY_PROCESSES=type=m;fd=3;pid=8;rpid=0|type=w;fd=5;pid=11;reloads=1|",
			"a list that ends before the worker", false },
		{ "HAPROXY_MWORKER_REEXEC=1|HAPROXY_PROCESSES=+type=w;fd=5;pid=11;reloads=1;+type=w;pid=12;x|",
			"it knows all its workers", true },
		{ "HAPROXY_PROCESSES=+type=w;fd=5;pid=11;reloads=1;|", "one worker is new", false },
		{ "HAPROXY_MWORKER_WAIT_ONLY=1|HAPROXY_PROCESSES=;pid=11;;pid=12;|",
			"it has read its configuration", false },
		{ "PATH=/bin|", "it was never reloaded", false },
	};
	static const struct process workers[] = { { 11, 1 }, { 12, 1 } };

	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
		char text[256];
		size_t size = strlen(rows[i].environment);

		memcpy(text, rows[i].environment, size + 1);
		for (char *c = text; *c; c++)
			if (*c == '|')
				*c = '\0';
		same(haproxy_is_loading(text, size, workers, 2), rows[i].loading, rows[i].what);
	}
}

/* Servers whose names have no address: only those of a server-template may be without. */
static void slots(void)
{
	static const char one[] = "global\n\ndefaults\n mode http\nbackend web # two\r\n"
				  " server app2 app2.test:80\n server-template later 1-3 x:80\r\n"
				  "  server-template\n";
	static const char two[] = "listen \"ab\"\n\tserver-template ${SITE}-app 5 x:80 check";
	static const struct {
		struct haproxy_stat stat;
		bool slot;
	} rows[] = {
		{ { .proxy = "web", .server = "later2" }, true },
		{ { .proxy = "web", .server = "app2" }, false },
		{ { .proxy = "shop", .server = "later2" }, false },
		{ { .proxy = "ab", .server = "north-app4" }, true },
		{ { .proxy = "abc", .server = "north-app4" }, false },
	};
	struct haproxy_templates templates = { 0 };

	ok(haproxy_is_slot(&templates, &rows[1].stat), "without a configuration none is lost");
	haproxy_add_templates("", &templates);
	ok(!haproxy_is_slot(&templates, &rows[0].stat), "an empty one has no template");
	haproxy_add_templates(one, &templates);
	same(haproxy_is_slot(&templates, &rows[3].stat), false, "nor has the first file this one");
	haproxy_add_templates(two, &templates);
	same((int)templates.count, 2, "two lines");
	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++)
		same(haproxy_is_slot(&templates, &rows[i].stat), rows[i].slot, rows[i].stat.server);
	free(templates.list);
}

static void unresolved(void)
{
	static const struct {
		const char *message;
		bool unresolved;
	} rows[] = {
		{ "[a.cfg:8] : 'server a/s' : could not resolve address 'app1.test'.", true },
		{ "[a.cfg:8] : 'server a/s' : could not resolve address '300.1.1.1'.", false },
		{ "'server s' : could not resolve address 'app'.", true },
		{ "parsing [a.cfg:2] : log : invalid address: 'log.test' in 'log.test:514'", true },
		{ "'bind' : invalid address: 'nohost' in 'nohost:80'", true },
		{ "'bind' : invalid address: '300.1.1.1' in '300.1.1.1:80'", false },
		{ "'bind' : invalid address: 'fe80::zz' in 'fe80::zz:80'", false },
		{ "'bind' : invalid address: '' in ':80'", false },
		{ "unknown keyword 'vm'", false },
		{ "invalid address: '", false },
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++)
		same(haproxy_is_unresolved(rows[i].message), rows[i].unresolved, rows[i].message);
}

static void alerts(void)
{
	static const struct {
		const char *text, *words;
	} rows[] = {
		{ "[NOTICE]   (78) : haproxy version is 2.6\n[WARNING]  (78) : config : old\n"
		  "[ALERT]    (78) : config : parsing [/a/b:1]: unknown keyword 'vm'.\n"
		  "[ALERT]    (78) : config : Fatal errors found in configuration.\n",
			"parsing [/a/b:1]: unknown keyword 'vm'." },
		{ "[ALERT]    (49) : Binding [h2.cfg:14] for frontend f: cannot bind\n",
			"Binding [h2.cfg:14] for frontend f: cannot bind" },
		{ "[ALERT]    (50) : [haproxy.main()] Some failed\n",
			"[haproxy.main()] Some failed" },
		{ "[WARNING]  (16) : config : missing timeouts\n"
		  "[WARNING]  (16) : config : parsing [a.cfg:1]: 'program' is deprecated\n"
		  "[ALERT]    (16) : config : Error(s) found in configuration file : a.cfg\n",
			"parsing [a.cfg:1]: 'program' is deprecated" },
		{ "one\nlast words\n\n", "last words" },
		{ "[ALERT]", "" },
		{ "", "" },
	};
	char words[256], few[8];

	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
		balancer_find_message(&haproxy_program, rows[i].text, words, sizeof(words));
		same_text(words, rows[i].words, "the alert that tells");
	}
	balancer_find_message(&haproxy_program, "a long last line\n", few, sizeof(few));
	same_text(few, "a long ", "is cut to fit");
}

static void certificates(void)
{
	same(haproxy_parse_not_after("notAfter: Sep  3 21:20:24 2030 GMT"), 1914700824, "a time");
	same(haproxy_parse_not_after("notBefore: Sep  3 21:20:24 2030 GMT"), -1, "another line");
	same(haproxy_parse_not_after("notAfter: soon"), -1, "no time");
	same(haproxy_parse_not_after(""), -1, "nothing");
}

int main(void)
{
	processes();
	versions();
	many_workers();
	info();
	stats();
	slots();
	unresolved();
	peers();
	loading();
	certificates();
	alerts();
	return done();
}
