// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * probe: finds the service addresses and probes them. It opens a connection to each address every
 * 25 ms, without waiting for earlier attempts, to see the first moment at which the address answers
 * again. The addresses are those of the cluster's resources (vip, IPaddr, IPaddr2 and IPv6addr),
 * with the port of a `bind` line of HAProxy, or those that the user names.
 */
#include "relocate/probe.h"

#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <stdint.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/types.h>
#include <sys/wait.h>

#include "balancing/served.h"
#include "balancing/service_settings.h"
#include "base/file.h"
#include "base/value.h"
#include "cli/arena.h"
#include "cli/common.h"
#include "cluster/cluster_tools.h"
#include "net/prefix.h"
#include "net/service.h"
#include "net/stream.h"

#define INTERVAL_MS 25
/* With this many pending requests a server is slow, and is probed less. */
#define PENDING_MAX 2
/* The interval for a slow server. It is too short to be recorded as an outage. */
#define BACKOFF_MS 75
/* After a response, pause for this multiple of the response time. */
#define PAUSE_FACTOR 4
/* The pause is limited, because it delays the detection of an outage. */
#define PAUSE_MAX_MS      400
#define TIMEOUT_MS        1000
#define STEADY_MS         1000
#define DOWN_MS           500 /* a busy host or network may cause shorter gaps at any time */
#define ATTEMPTS          (TIMEOUT_MS / INTERVAL_MS + 2)
#define TRIED_AT_ONCE     32
#define OTHER_DESCRIPTORS 32 /* that the child process inherits */
#define CONFIGURATION_MAX (1 << 20)

/* A connection attempt in progress. It has the same index as its entry for poll(2). */
struct attempt {
	struct probe_target *target;
	long long started;
};

struct prober {
	struct probe *probe;
	struct pollfd *polled;
	struct attempt *attempts;
	int count, slots;
};

/* Adds a target, unless it is a duplicate. */
static void probe_add_target(struct probe *probe, const struct prefix *address, long port)
{
	struct probe_target target = { .address = *address, .port = (int)port };

	for (int i = 0; i < probe->count; i++)
		if (prefix_same_address(&probe->targets[i].address, address) &&
			probe->targets[i].port == port)
			return;
	target.address.length = PREFIX_NO_LENGTH;
	target.name = prefix_format(&target.address, arena_alloc(PREFIX_TEXT_MAX));
	if (port)
		target.name = service_endpoint(target.name, arena_printf("%ld", port));
	arena_append(probe->targets, probe->count, target);
}

/* Without a known port, use the discard port, on which hardly any host listens. */
static int choose_port(const struct probe_target *target)
{
	return target->port ? target->port : 9;
}

/* Sends a request, and returns true if the server speaks HTTP. */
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

static void *try_target(void *data)
{
	struct probe_target *target = data;
	struct deadline deadline = deadline_in(TIMEOUT_MS);
	auto_close int fd = tcp_connect(&target->address, choose_port(target), &deadline);

	target->answered = 0;
	if (fd >= 0 || (fd == -ECONNREFUSED && !target->port))
		target->answered = deadline_now();
	target->http = fd >= 0 && target->port && speaks_http(target, fd, &deadline);
	return NULL;
}

void probe_try_targets(struct probe *probe)
{
	for (int first = 0; first < probe->count; first += TRIED_AT_ONCE) {
		int left = probe->count - first;

		cluster_at_once(try_target, probe->targets + first, sizeof(*probe->targets),
			left < TRIED_AT_ONCE ? left : TRIED_AT_ONCE);
	}
}

static void record_answer(struct probe_target *target)
{
	long long now = deadline_now(), last = target->answered;

	if (now - last >= PROBE_OUTAGE_MIN_MS && target->count < PROBE_OUTAGES) {
		target->silences[target->count] = (struct probe_outage){ last, now };
		__atomic_store_n(&target->count, target->count + 1, __ATOMIC_RELEASE);
	} else if (now - last >= PROBE_OUTAGE_MIN_MS) {
		target->overflowed = true;
	}
	if (now > last)
		__atomic_store_n(&target->answered, now, __ATOMIC_RELEASE);
}

/* Uses the faster of the last two responses, because the move itself may have delayed one. */
static void pause_target(struct probe_target *target, long took, long long now)
{
	long pause = PAUSE_FACTOR * (took < target->took ? took : target->took);
	long long end = now + (pause < PAUSE_MAX_MS ? pause : PAUSE_MAX_MS);

	target->took = took;
	if (end > target->answered)
		__atomic_store_n(&target->answered, end, __ATOMIC_RELEASE);
}

static void start_attempt(struct prober *prober, struct probe_target *target)
{
	union socket_address to;
	socklen_t size = tcp_fill_address(&to, &target->address, choose_port(target));
	int fd = socket(to.any.sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

	if (fd < 0)
		return;
	if (prober->count == prober->slots ||
		(connect(fd, &to.any, size) < 0 && errno != EINPROGRESS)) {
		if (errno == ECONNREFUSED && !target->port)
			record_answer(target);
		close(fd);
		return;
	}
	prober->polled[prober->count] = (struct pollfd){ fd, POLLOUT, 0 };
	prober->attempts[prober->count++] = (struct attempt){ target, deadline_now() };
}

/* Advances an attempt whose descriptor is ready. Returns true if the attempt has ended. */
static bool advance_attempt(struct pollfd *polled, const struct attempt *attempt)
{
	struct probe_target *target = attempt->target;
	char text[512] = "", host[PREFIX_TEXT_MAX];
	int error = 0, size;

	if (polled->events == POLLIN) {
		if (recv(polled->fd, text, sizeof(text) - 1, 0) < 12 ||
			memcmp(text, "HTTP/1.", 7) != 0)
			return true;
		target->error = text[9] < '5' ? 0 : atoi(text + 9);
		if (text[9] >= '5')
			return true;
		record_answer(target);
		pause_target(target, (long)(deadline_now() - attempt->started), deadline_now());
		return true;
	}
	getsockopt(polled->fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){ sizeof(error) });
	if (!error && target->http) {
		size = http_request(text, sizeof(text), prefix_format(&target->address, host), "/");
		polled->events = POLLIN;
		return size <= 0 || send(polled->fd, text, (size_t)size, MSG_NOSIGNAL) != size;
	}
	if (!error || (error == ECONNREFUSED && !target->port))
		record_answer(target);
	return true;
}

/* Waits until an attempt is ready or the next round is due, and advances all attempts. */
static void poll_attempts(struct prober *prober, long long due)
{
	long long now;

	poll(prober->polled, (nfds_t)prober->count,
		deadline_left(&(struct deadline){ .work = due }));
	now = deadline_now();
	for (int i = prober->count - 1; i >= 0; i--) {
		struct attempt *attempt = &prober->attempts[i];
		bool ready = prober->polled[i].revents;

		if (ready ? !advance_attempt(&prober->polled[i], attempt)
			  : now - attempt->started < TIMEOUT_MS)
			continue;
		close(prober->polled[i].fd);
		prober->count--;
		prober->polled[i] = prober->polled[prober->count];
		prober->attempts[i] = prober->attempts[prober->count];
	}
}

/* The probe must not overload a VM. */
static bool should_back_off(
	const struct prober *prober, const struct probe_target *target, long long now)
{
	bool is_recent = false;
	int waiting = 0;

	for (int i = 0; i < prober->count; i++)
		if (prober->attempts[i].target == target) {
			waiting += prober->polled[i].events == POLLIN;
			is_recent |= now - prober->attempts[i].started < BACKOFF_MS;
		}
	return now < target->answered || (waiting >= PENDING_MAX && is_recent);
}

static _Noreturn void run_probe(struct prober prober)
{
	struct probe *probe = prober.probe;
	long long due = deadline_now();

	while (true) {
		for (int i = 0; i < probe->count; i++)
			if (probe->targets[i].answered &&
				!should_back_off(&prober, &probe->targets[i], deadline_now()))
				start_attempt(&prober, &probe->targets[i]);
		due = due + INTERVAL_MS > deadline_now() ? due + INTERVAL_MS : deadline_now();
		do
			poll_attempts(&prober, due);
		while (deadline_now() < due);
	}
}

/* An attempt without a socket would be recorded as an outage. Returns 0 or -errno. */
static int allow_sockets(int count)
{
	rlim_t needed = (rlim_t)count + OTHER_DESCRIPTORS;
	struct rlimit limit;

	if (getrlimit(RLIMIT_NOFILE, &limit) < 0)
		return -errno;
	if (limit.rlim_cur >= needed)
		return 0;
	limit.rlim_cur = needed;
	if (limit.rlim_max < needed)
		limit.rlim_max = needed;
	return setrlimit(RLIMIT_NOFILE, &limit) < 0 ? -EMFILE : 0;
}

int probe_start(struct probe *probe)
{
	int slots = probe->count * ATTEMPTS, r = allow_sockets(slots);
	struct pollfd *polled = arena_alloc((size_t)slots * sizeof(*polled));
	struct attempt *attempts = arena_alloc((size_t)slots * sizeof(*attempts));
	size_t size = (size_t)probe->count * sizeof(*probe->targets);
	void *shared;
	pid_t parent = getpid();

	if (r < 0 || !probe->count)
		return r;
	shared = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (shared == MAP_FAILED)
		return -errno;
	probe->targets = memcpy(shared, probe->targets, size);
	for (int i = 0; i < probe->count; i++)
		if (probe->targets[i].answered)
			probe->targets[i].answered = deadline_now();
	probe->pid = fork();
	if (probe->pid < 0)
		return -errno;
	if (probe->pid > 0)
		return 0;
	/* Leave the process group, because the parent still needs this process after Ctrl-C. */
	setpgid(0, 0);
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	if (getppid() != parent)
		_exit(0);
	run_probe((struct prober){
		.probe = probe, .polled = polled, .attempts = attempts, .slots = slots });
}

void probe_stop(struct probe *probe)
{
	if (probe->pid <= 0)
		return;
	kill(probe->pid, SIGKILL);
	waitpid(probe->pid, NULL, 0);
	probe->pid = 0;
}

bool probe_is_down(const struct probe_target *target)
{
	long long answered = __atomic_load_n(&target->answered, __ATOMIC_ACQUIRE);

	return answered && deadline_now() - answered >= DOWN_MS;
}

bool probe_is_steady(const struct probe *probe)
{
	for (int i = 0; i < probe->count; i++) {
		const struct probe_target *target = &probe->targets[i];
		int count = __atomic_load_n(&target->count, __ATOMIC_ACQUIRE);
		const struct probe_outage *last = &target->silences[count ? count - 1 : 0];

		if (probe_is_down(target) ||
			(last->to - last->from >= DOWN_MS && deadline_now() - last->to < STEADY_MS))
			return false;
	}
	return true;
}

static long long overlap(struct probe_outage outage, long long from, long long to)
{
	long long begin = outage.from > from ? outage.from : from;
	long long end = outage.to < to ? outage.to : to;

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

const struct probe_target *probe_find_overflow(const struct probe *probe)
{
	for (int i = 0; i < probe->count; i++)
		if (probe->targets[i].overflowed)
			return &probe->targets[i];
	return NULL;
}

long probe_longest_outage(const struct probe_target *target, long long now)
{
	int count = __atomic_load_n(&target->count, __ATOMIC_ACQUIRE);
	long long longest = target->answered ? now - target->answered : 0;

	for (int i = 0; i < count; i++)
		if (target->silences[i].to - target->silences[i].from > longest)
			longest = target->silences[i].to - target->silences[i].from;
	return longest < PROBE_OUTAGE_MIN_MS ? 0 : (long)longest;
}

/* The configuration file of a load balancer, or NULL for another resource. */
static const char *find_haproxy_config(const xmlNode *primitive)
{
	const char *path = cib_parameter(primitive, "config");

	if (!xml_is(primitive, "type", "balancer") && !xml_is(primitive, "type", "haproxy"))
		return NULL;
	if (!*path)
		path = cib_parameter(primitive, "conffile");
	return *path ? path : "/etc/haproxy/haproxy.cfg";
}

/* Reads the IP address that a primitive manages. Returns false for other resources. */
static bool read_address(const xmlNode *primitive, struct prefix *ret)
{
	const char *text = cib_parameter(primitive, "ip");

	if (!*text)
		text = cib_parameter(primitive, "ipv6addr");
	return cib_kind(primitive) == KIND_ADDRESS && prefix_parse(text, ret) == 0;
}

/* The port of the entry in "192.0.2.1:80,:8080,[::]:80" that is `address` or a wildcard, or 0. */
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
		colon[strcspn(colon, "-")] = '\0'; /* use the first port of a range */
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

/* The port on which a haproxy.cfg listens for this address, or 0. Pure. */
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

/* The port of an address's service, or else of the last balancer that listens there; or 0. */
static long find_address_port(const xmlNode *cib, const char *id, const struct prefix *address)
{
	struct served served;
	long port = 0;

	if (served_find_by_member(cib, id, &served) && served.balancer)
		return strtol(served_setting(&served, "port"), NULL, 10); /* of a list, the first */
	cib_each_primitive (primitive, cib) {
		const char *path = find_haproxy_config(primitive);
		auto_free char *text =
			path ? file_text(path, CONFIGURATION_MAX, &(size_t){ 0 }) : NULL;
		int found = text ? probe_find_port(text, address) : 0;

		if (found)
			port = found;
	}
	return port;
}

void probe_add_resources(const xmlDoc *document, long port, struct probe *probe)
{
	const xmlNode *cib = xmlDocGetRootElement(document);
	struct prefix address;

	cib_each_primitive (primitive, cib)
		if (read_address(primitive, &address))
			probe_add_target(probe, &address,
				port ? port
				     : find_address_port(cib, xml_get(primitive, "id"), &address));
}

/* Parses "192.0.2.1", "192.0.2.1:80", "2001:db8::1" or "[2001:db8::1]:80". */
static int parse_endpoint(const char *word, struct prefix *address, long *port)
{
	char *text = (char *)arena_printf("%s", word), *colon = strrchr(text, ':');

	*port = 0;
	if (prefix_parse(text, address) == 0)
		return 0;
	if (!colon || value_integer(colon + 1, port) < 0 || *port < 1 || *port > 65535)
		return -EINVAL;
	*colon = '\0';
	if (*text == '[' && colon[-1] == ']') {
		colon[-1] = '\0';
		return prefix_parse(text + 1, address);
	}
	return strchr(text, ':') ? -EINVAL : prefix_parse(text, address);
}

const char *probe_add_list(const char *list, struct probe *probe)
{
	const struct words *words = words_split_list(list);

	for (int i = 0; i < words->count; i++) {
		struct prefix address;
		long port;

		if (parse_endpoint(words->word[i], &address, &port) < 0)
			return words->word[i];
		probe_add_target(probe, &address, port);
	}
	return NULL;
}
