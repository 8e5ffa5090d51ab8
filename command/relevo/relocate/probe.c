// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * probe: which addresses clients use, and a client that asks them. It begins a connection to
 * each every 25 ms, whatever became of those before, so that the first moment at which an address
 * answers again is seen. Addresses are those of the cluster's resources (vip, IPaddr, IPaddr2 and
 * IPv6addr), with the port of a `bind` line of HAProxy, or such as a person names.
 */
#include "relocate/probe.h"

#include <errno.h>
#include <libxml/tree.h>
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/types.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/value.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "net/prefix.h"
#include "net/service.h"
#include "net/stream.h"

#define INTERVAL          25
#define WAITING           2   /* pages that a server is at; then it is slow, and is spared: */
#define SPARING           75  /* less than a silence, which it must not make itself */
#define REST_PER_PAGE     4   /* a server rests so many times as long as a page has taken it, */
#define REST_MOST         400 /* ... as an outage that begins meanwhile is seen late */
#define PATIENCE          1000
#define STEADY            1000
#define OUTAGE            500 /* a busy host or network may be silent for less at any time */
#define ATTEMPTS          (PATIENCE / INTERVAL + 2)
#define SLOTS             (PROBE_TARGETS * ATTEMPTS)
#define CONFIGURATION_MAX (1 << 20)

/* Attempts that are under way, in the slots of poll(2). */
struct attempt {
	struct probe_target *target;
	long long begun;
};

struct asker {
	struct probe *client;
	struct pollfd polled[SLOTS];
	struct attempt attempts[SLOTS];
	int count;
};

int probe_open(struct probe *client)
{
	void *shared = mmap(NULL, sizeof(struct probe_target) * PROBE_TARGETS,
		PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	*client = (struct probe){ .targets = shared == MAP_FAILED ? NULL : shared };
	return client->targets ? 0 : -errno;
}

/*
 * Names a target, unless it is there already. 0; -EEXIST; -ENOSPC, there are too many; or -EINVAL
 * when `port` is no port.
 */
static int probe_add_target(struct probe *client, const struct prefix *address, long port)
{
	struct prefix plain = *address;
	struct probe_target *target = &client->targets[client->count];
	char text[PREFIX_TEXT_MAX];

	if (port < 0 || port > 65535)
		return -EINVAL;
	for (int i = 0; i < client->count; i++)
		if (prefix_same_address(&client->targets[i].address, address) &&
			client->targets[i].port == port)
			return -EEXIST;
	if (client->count == PROBE_TARGETS)
		return -ENOSPC;
	plain.length = PREFIX_NO_LENGTH;
	target->address = plain;
	target->port = (int)port;
	prefix_format(&plain, text);
	if (port == 0)
		snprintf(target->name, sizeof(target->name), "%s", text);
	else
		snprintf(target->name, sizeof(target->name),
			plain.family == AF_INET6 ? "[%s]:%ld" : "%s:%ld", text, port);
	client->count++;
	return 0;
}

static socklen_t socket_address(const struct probe_target *target, struct sockaddr_storage *ret)
{
	/* Where no port is known it is one on which hardly anybody listens. */
	in_port_t port = htons((uint16_t)(target->port ? target->port : 9));
	struct sockaddr_in6 *six = (struct sockaddr_in6 *)ret;
	struct sockaddr_in *four = (struct sockaddr_in *)ret;

	memset(ret, 0, sizeof(*ret));
	ret->ss_family = (sa_family_t)target->address.family;
	if (ret->ss_family == AF_INET6) {
		six->sin6_port = port;
		memcpy(&six->sin6_addr, target->address.bytes, 16);
		return sizeof(*six);
	}
	four->sin_port = port;
	memcpy(&four->sin_addr, target->address.bytes, 4);
	return sizeof(*four);
}

/* Asks for a page. True if what answers speaks HTTP. */
static bool speaks_http(const struct probe_target *target, int fd, const struct deadline *deadline)
{
	char request[256], answer[16];
	char host[PREFIX_TEXT_MAX];
	int size =
		http_request(request, sizeof(request), prefix_format(&target->address, host), "/");

	return size > 0 && tcp_send(fd, request, (size_t)size, deadline) == 0 &&
	       tcp_receive(fd, answer, sizeof(answer), deadline) >= 12 &&
	       memcmp(answer, "HTTP/1.", 7) == 0;
}

void probe_try_targets(struct probe *client)
{
	for (int i = 0; i < client->count; i++) {
		struct probe_target *target = &client->targets[i];
		struct deadline deadline = deadline_in(PATIENCE);
		struct sockaddr_storage to;
		socklen_t size = socket_address(target, &to);
		auto_close int fd = tcp_connect_to((struct sockaddr *)&to, size, &deadline);

		target->answered = 0;
		if (fd >= 0 || (fd == -ECONNREFUSED && !target->port))
			target->answered = deadline_now();
		target->http = fd >= 0 && target->port && speaks_http(target, fd, &deadline);
	}
}

static void note_answer(struct probe_target *target)
{
	long long now = deadline_now(), last = target->answered;

	if (now - last >= PROBE_OUTAGE_MIN_MS && target->count < PROBE_OUTAGES) {
		target->silences[target->count] = (struct probe_outage){ last, now };
		__atomic_store_n(&target->count, target->count + 1, __ATOMIC_RELEASE);
	}
	if (now > last)
		__atomic_store_n(&target->answered, now, __ATOMIC_RELEASE);
}

/* One slow page may be the move's doing; two say that they are much work for the server. */
static void grant_rest(struct probe_target *target, long took, long long now)
{
	long rest = REST_PER_PAGE * (took < target->took ? took : target->took);
	long long end = now + (rest < REST_MOST ? rest : REST_MOST);

	target->took = took;
	if (end > target->answered)
		__atomic_store_n(&target->answered, end, __ATOMIC_RELEASE);
}

static void begin(struct asker *asker, struct probe_target *target)
{
	struct sockaddr_storage to;
	socklen_t size = socket_address(target, &to);
	int fd = socket(to.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

	if (fd < 0)
		return;
	if (asker->count == SLOTS ||
		(connect(fd, (struct sockaddr *)&to, size) < 0 && errno != EINPROGRESS)) {
		if (errno == ECONNREFUSED && !target->port)
			note_answer(target);
		close(fd);
		return;
	}
	asker->polled[asker->count] = (struct pollfd){ fd, POLLOUT, 0 };
	asker->attempts[asker->count++] = (struct attempt){ target, deadline_now() };
}

/* Goes on with an attempt whose descriptor is ready. True if it has ended. */
static bool go_on(struct pollfd *polled, const struct attempt *attempt)
{
	struct probe_target *target = attempt->target;
	char text[512] = "", host[PREFIX_TEXT_MAX];
	int problem = 0, size;

	if (polled->events == POLLIN) {
		if (recv(polled->fd, text, sizeof(text) - 1, 0) < 12 ||
			memcmp(text, "HTTP/1.", 7) != 0)
			return true;
		target->error = text[9] < '5' ? 0 : atoi(text + 9);
		if (text[9] >= '5')
			return true;
		note_answer(target);
		grant_rest(target, (long)(deadline_now() - attempt->begun), deadline_now());
		return true;
	}
	getsockopt(polled->fd, SOL_SOCKET, SO_ERROR, &problem, &(socklen_t){ sizeof(problem) });
	if (!problem && target->http) {
		size = http_request(text, sizeof(text), prefix_format(&target->address, host), "/");
		polled->events = POLLIN;
		return size <= 0 || send(polled->fd, text, (size_t)size, MSG_NOSIGNAL) != size;
	}
	if (!problem || (problem == ECONNREFUSED && !target->port))
		note_answer(target);
	return true;
}

/* Waits until an attempt is ready or the next ones are due, and goes on with all. */
static void look(struct asker *asker, long long due)
{
	long long now;

	poll(asker->polled, (nfds_t)asker->count, deadline_left(&(struct deadline){ .work = due }));
	now = deadline_now();
	for (int i = asker->count - 1; i >= 0; i--) {
		struct attempt *attempt = &asker->attempts[i];
		bool ready = asker->polled[i].revents;

		if (ready ? !go_on(&asker->polled[i], attempt) : now - attempt->begun < PATIENCE)
			continue;
		close(asker->polled[i].fd);
		asker->count--;
		asker->polled[i] = asker->polled[asker->count];
		asker->attempts[i] = asker->attempts[asker->count];
	}
}

/* A drill must not be what overloads a guest. */
static bool is_spared(const struct asker *asker, const struct probe_target *target, long long now)
{
	bool is_recent = false;
	int waiting = 0;

	for (int i = 0; i < asker->count; i++)
		if (asker->attempts[i].target == target) {
			waiting += asker->polled[i].events == POLLIN;
			is_recent |= now - asker->attempts[i].begun < SPARING;
		}
	return now < target->answered || (waiting >= WAITING && is_recent);
}

static _Noreturn void ask(struct probe *client)
{
	static struct asker asker;
	long long due = deadline_now();

	asker.client = client;
	while (true) {
		for (int i = 0; i < client->count; i++)
			if (client->targets[i].answered &&
				!is_spared(&asker, &client->targets[i], deadline_now()))
				begin(&asker, &client->targets[i]);
		due = due + INTERVAL > deadline_now() ? due + INTERVAL : deadline_now();
		do
			look(&asker, due);
		while (deadline_now() < due);
	}
}

int probe_start(struct probe *client)
{
	pid_t parent = getpid();

	for (int i = 0; i < client->count; i++)
		if (client->targets[i].answered)
			client->targets[i].answered = deadline_now();
	client->pid = fork();
	if (client->pid < 0)
		return -errno;
	if (client->pid > 0)
		return 0;
	/* Ctrl-C is for the drill, which still needs this process then. */
	setpgid(0, 0);
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	if (getppid() != parent)
		_exit(0);
	ask(client);
}

void probe_stop(struct probe *client)
{
	if (client->pid <= 0)
		return;
	kill(client->pid, SIGKILL);
	waitpid(client->pid, NULL, 0);
	client->pid = 0;
}

bool probe_is_down(const struct probe_target *target)
{
	long long answered = __atomic_load_n(&target->answered, __ATOMIC_ACQUIRE);

	return answered && deadline_now() - answered >= OUTAGE;
}

bool probe_is_steady(const struct probe *client)
{
	for (int i = 0; i < client->count; i++) {
		const struct probe_target *target = &client->targets[i];
		int count = __atomic_load_n(&target->count, __ATOMIC_ACQUIRE);
		const struct probe_outage *last = &target->silences[count ? count - 1 : 0];

		if (probe_is_down(target) ||
			(last->to - last->from >= OUTAGE && deadline_now() - last->to < STEADY))
			return false;
	}
	return true;
}

static long long overlap(struct probe_outage silence, long long from, long long to)
{
	long long begin = silence.from > from ? silence.from : from;
	long long end = silence.to < to ? silence.to : to;

	return end > begin ? end - begin : 0;
}

long probe_downtime(const struct probe_target *target, long long from, long long to)
{
	int count = __atomic_load_n(&target->count, __ATOMIC_ACQUIRE);
	long long sum = 0, last = target->answered;

	for (int i = 0; i < count; i++)
		sum += overlap(target->silences[i], from, to);
	if (last && to - last >= PROBE_OUTAGE_MIN_MS)
		sum += overlap((struct probe_outage){ last, to }, from, to);
	return (long)sum;
}

int probe_count_outages(const struct probe_target *target, long long now)
{
	return __atomic_load_n(&target->count, __ATOMIC_ACQUIRE) +
	       (target->answered && now - target->answered >= PROBE_OUTAGE_MIN_MS);
}

long probe_longest_outage(const struct probe_target *target, long long now)
{
	int count = __atomic_load_n(&target->count, __ATOMIC_ACQUIRE);
	long long most = target->answered ? now - target->answered : 0;

	for (int i = 0; i < count; i++)
		if (target->silences[i].to - target->silences[i].from > most)
			most = target->silences[i].to - target->silences[i].from;
	return most < PROBE_OUTAGE_MIN_MS ? 0 : (long)most;
}

/* The configuration of the cluster's balancer, the last one; NULL: it has none. */
static const char *find_configuration(const xmlNode *cib)
{
	const char *path = NULL;

	cib_each_primitive (primitive, cib) {
		if (!xml_is(primitive, "type", "balancer") && !xml_is(primitive, "type", "haproxy"))
			continue;
		path = cib_parameter(primitive, "config");
		if (!*path)
			path = cib_parameter(primitive, "conffile");
		if (!*path)
			path = "/etc/haproxy/haproxy.cfg";
	}
	return path;
}

/* Finds the address that a primitive manages; false if it is another resource. */
static bool read_address(const xmlNode *primitive, struct prefix *ret)
{
	const char *text = cib_parameter(primitive, "ip");

	if (!*text)
		text = cib_parameter(primitive, "ipv6addr");
	return cib_kind(primitive) == KIND_ADDRESS && prefix_parse(text, ret) == 0;
}

/* The port of one of the addresses in "192.0.2.1:80,:8080,[::]:80", if it is `address` or any. */
static int match_bind(char *words, const struct prefix *address)
{
	char *rest = words, *word;

	while ((word = strsep(&rest, ","))) {
		char *colon = strrchr(word, ':');
		struct prefix bound;
		long port;

		if (!colon)
			continue;
		*colon++ = '\0';
		colon[strcspn(colon, "-")] = '\0'; /* a range: its first */
		if (value_integer(colon, &port) < 0 || port < 1 || port > 65535)
			continue;
		word += strspn(word, "[");
		word[strcspn(word, "]")] = '\0';
		if (!*word || strcmp(word, "*") == 0 || strcmp(word, "0.0.0.0") == 0 ||
			strcmp(word, "::") == 0)
			return (int)port;
		if (prefix_parse(word, &bound) == 0 && prefix_same_address(&bound, address))
			return (int)port;
	}
	return 0;
}

/* Pure: the port on which a haproxy.cfg listens for this address; 0: none. */
static int probe_find_port(const char *configuration, const struct prefix *address)
{
	int found = 0;

	for (const char *line = configuration; *line && !found;) {
		char text[512], where[256];
		size_t length = strcspn(line, "\n");

		snprintf(text, sizeof(text), "%.*s", (int)length, line);
		if (sscanf(text, " bind %255s", where) == 1)
			found = match_bind(where, address);
		line += length + (line[length] != '\0');
	}
	return found;
}

void probe_add_resources(const xmlDoc *document, long port, struct probe *client)
{
	const xmlNode *cib = xmlDocGetRootElement(document);
	const char *path = find_configuration(cib);
	auto_free char *text = path ? file_text(path, CONFIGURATION_MAX, &(size_t){ 0 }) : NULL;
	struct prefix address;

	cib_each_primitive (primitive, cib)
		if (read_address(primitive, &address))
			probe_add_target(client, &address,
				port || !text ? port : probe_find_port(text, &address));
}

/* "192.0.2.1", "192.0.2.1:80", "2001:db8::1" or "[2001:db8::1]:80". */
static int parse_word(const char *word, struct prefix *address, long *port)
{
	char text[80];
	char *colon;

	snprintf(text, sizeof(text), "%s", word);
	*port = 0;
	if (prefix_parse(text, address) == 0)
		return 0;
	colon = strrchr(text, ':');
	if (!colon || value_integer(colon + 1, port) < 0 || *port < 1)
		return -EINVAL;
	*colon = '\0';
	if (*text == '[' && colon[-1] == ']') {
		colon[-1] = '\0';
		return prefix_parse(text + 1, address);
	}
	return strchr(text, ':') ? -EINVAL : prefix_parse(text, address);
}

int probe_add_list(const char *list, struct probe *client, char ret_bad[80])
{
	while (*(list += strspn(list, ", "))) {
		struct prefix address;
		long port;
		int r;

		snprintf(ret_bad, 80, "%.*s", (int)strcspn(list, ", "), list);
		r = parse_word(ret_bad, &address, &port);
		if (r == 0)
			r = probe_add_target(client, &address, port);
		if (r < 0 && r != -EEXIST)
			return r;
		list += strcspn(list, ", ");
	}
	return 0;
}
