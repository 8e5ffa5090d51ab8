// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * ring_socket: serves fence_ring, ringd --status and other local clients on a socket for root
 * (ring_ask.h), and formats the status of this ringd for them.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <qb/qbloop.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <syslog.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/json.h"
#include "base/log.h"
#include "base/state.h"
#include "drbd/window.h"
#include "ring.h"
#include "ring/ring_ask.h"
#include "ring_members.h"
#include "ring_output.h"
#include "ring_replica.h"
#include "ring_request.h"
#include "ring_socket.h"
#include "ring_table.h"
#include "ring_window.h"
#include "ring_witness.h"

#define COUNTERS      17
#define CLIENTS       64
#define LOCK          STATE_DIR "/ringd.lock"
#define LINE_MAX_SIZE (WINDOW_TEXT_MAX + 256)

struct counter {
	const char *key, *words;
	unsigned long value;
};

static void read_counters(const struct ring *ring, struct counter counters[COUNTERS])
{
	const struct ring_counters *c = &ring->counters;
	const struct counter all[COUNTERS] = {
		{ "requests_served", "requests served", c->served },
		{ "requests_unproven", "requests that failed without confirmation", c->unproven },
		{ "requests_denied", "requests that no group allows", c->denied },
		{ "packets", "packets of fence_xvm", c->packets },
		{ "packets_malformed", "packets dropped: malformed", c->malformed },
		{ "packets_unsigned", "packets dropped: not signed by SHA-256",
			c->unsigned_packets },
		{ "packets_forged", "packets dropped: signed with another key", c->forged },
		{ "packets_misplaced", "packets dropped: not sent from the address in them",
			c->misplaced },
		{ "packets_repeated", "packets dropped: repeated", c->repeated },
		{ "challenges_reflected", "connections closed: ringd's own challenge came back",
			c->reflected },
		{ "connections_crowded", "connections closed: too many at once", c->crowded },
		{ "messages", "cluster messages", c->messages },
		{ "messages_bad", "messages dropped: malformed", c->bad_messages },
		{ "messages_repeated", "messages dropped: out of sequence", c->repeated_messages },
		{ "messages_expired", "messages dropped: too late", c->expired_messages },
		{ "watch_starts", "connections to libvirt", c->watch_starts },
		{ "group_joins", "times that this host joined the group", c->group_joins },
	};

	memcpy(counters, all, sizeof(all));
}

static const char *host_state(const struct ring *ring, const struct ring_host *host)
{
	if (!host->member)
		return ring_node_is_up(ring, host->id) ? "without ringd" : "lost";
	return host->announced ? "member" : "blind";
}

static int count_running(const struct ring_host *host)
{
	int count = 0;

	for (size_t i = 0; i < host->count; i++)
		count += host->guests[i].state == GUEST_ON || host->guests[i].state == GUEST_MOVING;
	return count;
}

static void write_text(struct ring *ring, struct ring_output *output)
{
	struct counter counters[COUNTERS];

	ring_output_print(output, "host      %s\nring      %s\nlibvirt   %s: %s\n", ring->name,
		!ring->joined   ? "corosync does not run"
		: ring->quorate ? "joined, quorate"
				: "joined, without quorum",
		ring->settings->uri, ring->guests_known ? "all guests known" : "guests not known");
	ring_output_print(output, "requests  %d in progress\n", ring_requests_count(ring));
	for (int i = 0; i < ring->table.count; i++) {
		const struct ring_host *host = &ring->table.hosts[i];

		ring_output_print(output, "host      %s (%u) %s, %zu guests, %d on\n", host->name,
			host->id, host_state(ring, host), host->count, count_running(host));
	}
	for (size_t i = 0; i < ring->node_count; i++)
		if (!ring_host_find(&ring->table, ring->nodes[i], false))
			ring_output_print(output,
				"node      %u is in the cluster, but has never run ringd: its guests are not known\n",
				ring->nodes[i]);
	read_counters(ring, counters);
	for (int i = 0; i < COUNTERS; i++)
		ring_output_print(output, "%9lu %s\n", counters[i].value, counters[i].words);
}

static json_t *list_hosts(const struct ring *ring)
{
	json_t *hosts = json_array();

	for (int i = 0; i < ring->table.count; i++) {
		const struct ring_host *host = &ring->table.hosts[i];

		json_array_append_new(hosts,
			json_pack("{so sI ss sI sI sI si}", "name", json_text(host->name), "id",
				(json_int_t)host->id, "state", host_state(ring, host), "joined",
				(json_int_t)host->joined, "lost", (json_int_t)host->lost, "guests",
				(json_int_t)host->count, "on", count_running(host)));
	}
	return hosts;
}

static json_t *list_nodes_without_ringd(struct ring *ring)
{
	json_t *nodes = json_array();

	for (size_t i = 0; i < ring->node_count; i++) {
		const struct ring_host *host = ring_host_find(&ring->table, ring->nodes[i], false);

		if (!host || !host->member)
			json_array_append_new(nodes, json_integer(ring->nodes[i]));
	}
	return nodes;
}

static void write_json(struct ring *ring, struct ring_output *output)
{
	json_auto_t *status = json_pack("{so sb sb sb si}", "host", json_text(ring->name), "joined",
		ring->joined, "quorate", ring->quorate, "guests_known", ring->guests_known,
		"requests", ring_requests_count(ring));
	struct counter counters[COUNTERS];
	auto_free char *text = NULL;

	read_counters(ring, counters);
	for (int i = 0; i < COUNTERS; i++)
		json_object_set_new(
			status, counters[i].key, json_integer((json_int_t)counters[i].value));
	json_object_set_new(status, "hosts", list_hosts(ring));
	json_object_set_new(status, "nodes_without_ringd", list_nodes_without_ringd(ring));
	text = json_dumps(status, JSON_COMPACT | JSON_PRESERVE_ORDER);
	if (text)
		ring_output_add(output, text, strlen(text));
	ring_output_add(output, "\n", 1);
}

struct listing {
	struct ring *ring;
	struct ring_output *output;
};

static void print_guest(const struct ring_host *host, const struct ring_guest *guest, void *data)
{
	const struct listing *listing = data;
	char uuid[RING_UUID_TEXT];

	ring_output_print(listing->output, "%s\t%s\t%s\t%s%s\n", guest->name,
		guest_uuid_format(guest->uuid, uuid), guest_state_name(guest->state), host->name,
		host->member ? "" : " (lost)");
}

/* A line "NAME<tab>UUID<tab>STATE<tab>HOST" for each guest. */
static void write_list(struct ring *ring, struct ring_output *output)
{
	struct listing listing = { ring, output };

	ring_table_list(&ring->table, print_guest, &listing);
}

struct ring_client {
	struct ring_client *next;
	struct ring *ring;
	int fd;
	char line[LINE_MAX_SIZE];
	size_t used;
	bool asked;
	struct ring_output output;
};

static void close_client(struct ring_client *client)
{
	struct ring_client **place = &client->ring->clients;

	while (*place != client)
		place = &(*place)->next;
	*place = client->next;
	client->ring->client_count--;
	ring_request_abandon(client->ring, client);
	ring_window_abandon(client->ring, client);
	qb_loop_poll_del(client->ring->loop, client->fd);
	close(client->fd);
	ring_output_free(&client->output);
	free(client);
}

static int32_t handle_client(int32_t fd, int32_t events, void *data);

/* Sends the output as soon as the client reads it. */
static void send_output(struct ring_client *client)
{
	qb_loop_poll_mod(client->ring->loop, QB_LOOP_MED, client->fd, POLLIN | POLLOUT, client,
		handle_client);
}

static void send_error(struct ring_client *client, int error, const char *words)
{
	ring_output_print(&client->output, "error %d %s\n", error, words);
	send_output(client);
}

static void answer_request(void *data, int r, enum ring_verdict state, const char *words)
{
	struct ring_client *client = data;

	if (r < 0) {
		send_error(client, -r, words);
		return;
	}
	ring_output_print(&client->output, "ok %s %s\n", state == RING_IS_ON ? "on" : "off", words);
	send_output(client);
}

static void answer_window(void *data, int error, const char *words)
{
	struct ring_client *client = data;

	if (error) {
		send_error(client, error, words);
		return;
	}
	ring_output_print(&client->output, "ok %s\n", words);
	send_output(client);
}

static void forget_host(struct ring_client *client, const char *host)
{
	int r = ring_members_forget(client->ring, host);

	if (r == -EBUSY)
		send_error(client, EBUSY,
			"that host is in the cluster, and may have guests (shut it down or fence it first)");
	else if (r == -ENOTCONN)
		send_error(client, ENOTCONN, "corosync does not run");
	else if (r < 0)
		send_error(
			client, -r, "no lost host has this name (ringd --status lists all hosts)");
	if (r < 0)
		return;
	ring_output_print(&client->output, "ok \n");
	send_output(client);
}

static void show_status(struct ring_client *client, const char *verb)
{
	ring_output_print(&client->output, "ok ");
	if (strcmp(verb, "list") == 0)
		write_list(client->ring, &client->output);
	else if (strcmp(verb, "json") == 0)
		write_json(client->ring, &client->output);
	else
		write_text(client->ring, &client->output);
	send_output(client);
}

/* Reads "VERB MS ARGUMENT" and does it. */
static void handle_line(struct ring_client *client)
{
	static const char *const ops[] = { [RING_STATUS] = "status",
		[RING_OFF] = "off",
		[RING_ON] = "on",
		[RING_REBOOT] = "reboot" };
	char verb[16];
	int ms, at = 0;

	client->asked = true;
	if (sscanf(client->line, "%15s %d %n", verb, &ms, &at) != 2 || ms <= 0) {
		send_error(client, EPROTO, "the request is malformed");
		return;
	}
	for (size_t i = 0; i < ARRAY_SIZE(ops); i++)
		if (strcmp(verb, ops[i]) == 0) {
			ring_request_begin(client->ring, (enum ring_op)i, client->line + at, ms,
				answer_request, client);
			return;
		}
	if (strcmp(verb, "window") == 0)
		ring_window_ask(client->ring, client->line + at, ms, answer_window, client);
	else if (strcmp(verb, "replica") == 0)
		ring_replica_ask(client->ring, client->line + at, ms, answer_window, client);
	else if (strcmp(verb, "forget") == 0)
		forget_host(client, client->line + at);
	else if (strcmp(verb, "list") == 0 || strcmp(verb, "json") == 0 ||
		 strcmp(verb, "show") == 0)
		show_status(client, verb);
	else
		send_error(client, EPROTO, RING_UNKNOWN_VERB);
}

static int32_t handle_client(int32_t fd, int32_t events, void *data)
{
	struct ring_client *client = data;
	ssize_t part;
	char *line_end;

	if (events & POLLOUT) {
		if (ring_output_send(&client->output, fd) != 0)
			close_client(client);
		return 0;
	}
	part = recv(fd, client->line + client->used, sizeof(client->line) - 1 - client->used,
		MSG_DONTWAIT);
	if (part < 0 && (errno == EAGAIN || errno == EINTR))
		return 0;
	if (part <= 0 || client->asked) {
		close_client(client);
		return 0;
	}
	client->used += (size_t)part;
	line_end = memchr(client->line, '\n', client->used);
	if (line_end) {
		*line_end = '\0';
		handle_line(client);
	} else if (client->used == sizeof(client->line) - 1) {
		close_client(client);
	}
	return 0;
}

static int32_t accept_client(int32_t fd, int32_t events, void *data)
{
	struct ring *ring = data;
	auto_close int accepted = accept4(fd, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
	struct ring_client *client;

	(void)events;
	if (accepted < 0 || ring->client_count >= CLIENTS)
		return 0;
	client = calloc(1, sizeof(*client));
	if (!client)
		return 0;
	*client = (struct ring_client){ .next = ring->clients, .ring = ring, .fd = accepted };
	if (qb_loop_poll_add(ring->loop, QB_LOOP_MED, accepted, POLLIN, client, handle_client) <
		0) {
		free(client);
		return 0;
	}
	ring->clients = client;
	ring->client_count++;
	steal_fd(&accepted);
	return 0;
}

/* The kernel unlocks the file when this process ends; the socket file may stay. */
static int lock_file(void)
{
	int fd = open(LOCK, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);

	if (fd < 0)
		return -errno;
	if (flock(fd, LOCK_EX | LOCK_NB) == 0)
		return fd;
	close(fd);
	return -EADDRINUSE;
}

int ring_socket_open(struct ring *ring)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX, .sun_path = RING_SOCKET };
	auto_close int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	mode_t before;
	int r;

	if (fd < 0)
		return -errno;
	r = state_make_folder();
	if (r == 0)
		r = lock_file();
	if (r < 0)
		return r;
	unlink(RING_SOCKET);
	before = umask(0177);
	r = bind(fd, (struct sockaddr *)&address, sizeof(address)) < 0 ? -errno : 0;
	umask(before);
	if (r == 0 && listen(fd, SOMAXCONN) < 0)
		r = -errno;
	if (r == 0)
		r = qb_loop_poll_add(ring->loop, QB_LOOP_MED, fd, POLLIN, ring, accept_client);
	if (r == 0)
		steal_fd(&fd);
	return r;
}
