// SPDX-License-Identifier: GPL-2.0-or-later
/* drill_address: the port of an address in HAProxy's words, and lists that people type. */
#include "command/relevo/relocate/probe.c"

#include <errno.h>

#include "base/cleanup.h"
#include "command/relevo/relocate/probe.h"
#include "tap.h"

static struct prefix parse(const char *text)
{
	struct prefix prefix = { 0 };

	prefix_parse(text, &prefix);
	return prefix;
}

static void ports(void)
{
	static const struct {
		const char *text, *address;
		int port;
	} rows[] = {
		{ "frontend a\n\tbind 192.0.2.1:80 transparent\n", "192.0.2.1", 80 },
		{ "\tbind 192.0.2.2:80\r\n\tbind 192.0.2.1:8080\r\n", "192.0.2.1", 8080 },
		{ "bind :443 ssl", "192.0.2.1", 443 },
		{ "bind *:81", "192.0.2.1", 81 },
		{ "bind 192.0.2.7:1,192.0.2.1:82-90", "192.0.2.1", 82 },
		{ "bind [2001:db8::1]:83", "2001:db8::1", 83 },
		{ "bind :::84", "2001:db8::1", 84 },
		{ "bind /run/socket", "192.0.2.1", 0 },
		{ "# bind 192.0.2.1:80", "192.0.2.1", 0 },
		{ "bind 192.0.2.1:99999", "192.0.2.1", 0 },
		{ "bind-process 1", "192.0.2.1", 0 },
		{ "", "192.0.2.1", 0 },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct prefix address = parse(rows[i].address);

		same(probe_find_port(rows[i].text, &address), rows[i].port, rows[i].text);
	}
}

static void lists(void)
{
	static const struct {
		const char *list;
		int result, count;
		const char *last;
	} rows[] = {
		{ "192.0.2.1", 0, 1, "192.0.2.1" },
		{ "192.0.2.1:80, 2001:db8::1,", 0, 2, "2001:db8::1" },
		{ "[2001:db8::1]:443", 0, 1, "[2001:db8::1]:443" },
		{ "192.0.2.1 192.0.2.1", 0, 1, "192.0.2.1" },
		{ "", 0, 0, "" },
		{ "web:80", -EINVAL, 0, "" },
		{ "192.0.2.1:0", -EINVAL, 0, "" },
		{ "192.0.2.1:65536", -EINVAL, 0, "" },
		{ "192.0.2.1:http", -EINVAL, 0, "" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct probe client = { 0 };

		same(probe_add_list(rows[i].list, &client) ? -EINVAL : 0, rows[i].result,
			rows[i].list);
		same(client.count, rows[i].count, "... so many");
		same_text(client.count ? client.targets[client.count - 1].name : "", rows[i].last,
			"... the last one");
	}
}

static void test_silences(void)
{
	struct probe_target target = {
		.answered = 9000, .silences = { { 1000, 3000 } }, .count = 1
	};

	same(probe_downtime(&target, 0, 2500), 1500,
		"a silence is divided where the way back begins");
	same(probe_downtime(&target, 2500, 9000), 500, "... and counted once");
	same(probe_downtime(&target, 10000, 12000), 2000, "... also one that has not ended");
	same(probe_longest_outage(&target, 9050), 2000, "the longest of them");
	same(probe_longest_outage(&target, 12000), 3000, "... may be that one");
}

/* What a target is like after a server has sent this. */
static struct probe_target hear(const char *answer)
{
	struct probe_target target = { .http = true, .error = 500 };
	int ends[2];

	socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends);
	send(ends[1], answer, strlen(answer), 0);
	advance_attempt(&(struct pollfd){ .fd = ends[0], .events = POLLIN },
		&(struct attempt){ &target, deadline_now() });
	close(ends[0]);
	close(ends[1]);
	return target;
}

static void test_errors(void)
{
	struct probe_target bad = hear("HTTP/1.1 503 Service Unavailable\r\n"),
			    good = hear("HTTP/1.1 404 Not Found\r\n");

	ok(bad.error == 503 && !bad.answered, "a server's error is no answer, and is kept");
	ok(!good.error && good.answered, "... until it answers");
}

static void test_sparing(void)
{
	static struct probe_target slow, other;
	struct prober prober = { .count = 2,
		.polled = (struct pollfd[]){ { .events = POLLIN }, { .events = POLLIN } },
		.attempts = (struct attempt[]){ { &slow, 1000 }, { &slow, 1025 } } };

	ok(should_back_off(&prober, &slow, 1050),
		"a server that is at two pages gets no third at once");
	ok(!should_back_off(&prober, &slow, 1025 + BACKOFF_MS),
		"... but later: it may have lost them");
	ok(!should_back_off(&prober, &other, 1050), "... and another one is asked as before");
	prober.polled[1].events = POLLOUT;
	ok(!should_back_off(&prober, &slow, 1050), "connections that reach nobody are no load");
}

static void test_rest(void)
{
	static struct probe_target target;
	static struct prober prober;

	pause_target(&target, 60, 1000);
	ok(!should_back_off(&prober, &target, 1000), "one slow page earns no rest");
	pause_target(&target, 50, 2000);
	ok(should_back_off(&prober, &target, 2199), "the second one does");
	ok(!should_back_off(&prober, &target, 2200), "... of four times what it took");
	same(probe_longest_outage(&target, 2250), 0, "a rest is no silence");
	same(probe_longest_outage(&target, 3000), 800, "... which counts from its end");
	pause_target(&target, 900, 4000);
	pause_target(&target, 900, 5000);
	ok(!should_back_off(&prober, &target, 5400), "no rest is longer than 0.4 s");
}

/* For poll(2) a time below 0 is for ever. */
static void test_late(void)
{
	static struct prober prober;

	alarm(10);
	poll_attempts(&prober, deadline_now() - 5);
	ok(alarm(0) > 0, "a client that is late does not wait");
}

static void test_many_targets(void)
{
	struct probe client = { 0 };
	struct rlimit limit = { 0 };
	char word[32];

	for (int i = 1; i <= 40; i++) {
		snprintf(word, sizeof(word), "127.0.2.%d", i);
		probe_add_list(word, &client);
	}
	same(client.count, 40, "the list of targets grows");
	same_text(client.targets[0].name, "127.0.2.1", "... and keeps the first");
	getrlimit(RLIMIT_NOFILE, &limit);
	limit.rlim_cur = 1024;
	setrlimit(RLIMIT_NOFILE, &limit);
	same(probe_start(&client), 0, "they can be probed");
	probe_stop(&client);
	getrlimit(RLIMIT_NOFILE, &limit);
	ok(limit.rlim_cur > 40 * ATTEMPTS, "... with a socket for each attempt during an outage");

	client.targets[39].count = PROBE_OUTAGES;
	client.targets[39].answered = deadline_now() - PROBE_OUTAGE_MIN_MS;
	ok(!probe_find_overflow(&client), "a full list of outages is complete");
	record_answer(&client.targets[39]);
	ok(probe_find_overflow(&client) == &client.targets[39], "... until one more is lost");
}

int main(void)
{
	test_silences();
	test_errors();
	test_sparing();
	test_rest();
	test_late();
	ports();
	lists();
	test_many_targets();
	return done();
}
