// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * balancer_listen: compares the listeners of the worker with those of all other processes, and with
 * the lines "bind" of HAProxy's configuration (sections 4.2 and 11 of its manual).
 */
#include <ctype.h>
#include <errno.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "balancer_config.h"
#include "balancer_listen.h"
#include "balancer_process.h"
#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/log.h"
#include "base/process.h"
#include "net/listener.h"
#include "net/prefix.h"

#define BLANKS " \t\r\"'"

struct comparison {
	const struct balancer *balancer;
	struct listener_user worker;
	struct listener *list; /* those of all processes */
	int count;
	const struct deadline *deadline;
	char *reason;
};

/* HAProxy binds a Unix socket to PATH.PID.tmp, and then renames that file to PATH. */
static void cut_ending(char *path)
{
	size_t length = strlen(path), digits = 0;

	if (length < 4 || strcmp(path + length - 4, ".tmp") != 0)
		return;
	length -= 4;
	while (digits < length && isdigit((unsigned char)path[length - digits - 1]))
		digits++;
	if (digits && digits < length && path[length - digits - 1] == '.')
		path[length - digits - 1] = '\0';
}

/* True if one of the instance's processes has this socket open. */
static bool is_ours(const struct comparison *all, unsigned long inode)
{
	auto_free struct process *list = NULL;
	struct balancer balancer = *all->balancer;
	int count;

	if (listener_user_has(&all->worker, inode))
		return true;
	count = balancer_find(&balancer, &list);
	for (int i = 0; i < count; i++) {
		auto_listener_user struct listener_user user = { 0 };

		if (listener_user_read(list[i].pid, &user) == 0 && listener_user_has(&user, inode))
			return true;
	}
	return false;
}

/* "process 12 (haproxy) listens on *:80": some process that has the listener open. */
static void name_user(const struct listener *listener, char *ret, size_t size)
{
	char text[LISTENER_TEXT_MAX], name[32] = "?";
	pid_t pid = 0;

	listener_format(listener, text);
	if (listener_holder(listener->inode, &pid, name, sizeof(name)) == 1)
		snprintf(ret, size, "process %d (%s) listens on %s", (int)pid, name, text);
	else
		snprintf(ret, size, "another process listens on %s", text);
}

static enum balancer_result fail_for_other(
	const struct comparison *all, const struct listener *listener)
{
	char words[LISTENER_TEXT_MAX + 64];

	name_user(listener, words, sizeof(words));
	return balancer_fail(BALANCER_FAILED, all->reason, "%s, too", words);
}

/* True if the worker sees the same files as this process: its Unix sockets are found then. */
static bool has_our_files(const struct comparison *all)
{
	char path[64], theirs[64] = "", ours[64] = "";

	snprintf(path, sizeof(path), "/proc/%d/ns/mnt", (int)all->worker.pid);
	return readlink(path, theirs, sizeof(theirs) - 1) > 0 &&
	       readlink("/proc/self/ns/mnt", ours, sizeof(ours) - 1) > 0 &&
	       strcmp(theirs, ours) == 0;
}

/*
 * Fails if clients that connect to the path of `mine` do not find it there any more. A file that
 * belongs to none of the listeners says nothing: some file systems number their files otherwise.
 * One in a container may have the same path and number as ours, which decides then.
 */
static enum balancer_result check_path(const struct comparison *all, const struct listener *mine)
{
	const struct balancer_program *program = all->balancer->program;
	const struct listener *other = NULL;
	struct stat seen;

	if (*mine->path != '/' || !has_our_files(all))
		return BALANCER_OK;
	if (stat(mine->path, &seen) == 0) {
		for (int i = 0; i < all->count; i++) {
			if (all->list[i].file != seen.st_ino ||
				strcmp(all->list[i].path, mine->path) != 0)
				continue;
			if (is_ours(all, all->list[i].inode))
				return BALANCER_OK;
			other = &all->list[i];
		}
		if (!other)
			return BALANCER_OK;
	} else if (errno != ENOENT) {
		return BALANCER_OK;
	}
	if (program->is_control && program->is_control(all->balancer, mine->path, all->deadline))
		return BALANCER_OK;
	return other ? fail_for_other(all, other)
		     : balancer_fail(BALANCER_FAILED, all->reason,
			       "the file of its socket '%s' is gone", mine->path);
}

static enum balancer_result check_address(const struct comparison *all, const struct listener *mine)
{
	char text[LISTENER_TEXT_MAX];

	if (mine->link_gone)
		return balancer_fail(BALANCER_FAILED, all->reason,
			"the interface of its listener %s is gone", listener_format(mine, text));
	for (int i = 0; i < all->count; i++)
		if (listener_takes(&all->list[i], mine) && !is_ours(all, all->list[i].inode))
			return fail_for_other(all, &all->list[i]);
	return BALANCER_OK;
}

static enum balancer_result compare(const struct comparison *all)
{
	int ours = 0;

	for (int i = 0; i < all->count; i++)
		cut_ending(all->list[i].path);
	for (int i = 0; i < all->count; i++) {
		const struct listener *mine = &all->list[i];
		enum balancer_result result;

		if (!listener_user_has(&all->worker, mine->inode))
			continue;
		ours++;
		result = mine->protocol ? check_address(all, mine) : check_path(all, mine);
		if (result != BALANCER_OK)
			return result;
	}
	if (ours)
		return BALANCER_OK;
	return balancer_fail(BALANCER_NO_LISTENER, all->reason,
		"its process %d listens on no address", (int)all->worker.pid);
}

static enum balancer_result check_once(const struct balancer *balancer, pid_t pid,
	const struct deadline *deadline, char ret_reason[BALANCER_REASON_MAX])
{
	auto_listener_user struct listener_user worker = { 0 };
	auto_free struct listener *list = NULL;
	int r = listener_user_read(pid, &worker);

	if (r == -ESRCH)
		return balancer_fail(
			BALANCER_FAILED, ret_reason, "its process %d has exited", (int)pid);
	if (r == 0)
		r = listener_list(&worker, deadline, &list);
	if (r < 0) {
		log_trace("cannot determine on which addresses process %d listens: %s", (int)pid,
			strerror(-r));
		return BALANCER_OK;
	}
	return compare(&(struct comparison){ balancer, worker, list, r, deadline, ret_reason });
}

enum balancer_result balancer_listen_check(const struct balancer *balancer, pid_t worker,
	const struct deadline *deadline, char ret_reason[BALANCER_REASON_MAX])
{
	enum balancer_result result = check_once(balancer, worker, deadline, ret_reason);

	/* A process of ours may have ended, or begun to listen, between two looks at it. */
	return result == BALANCER_FAILED ? check_once(balancer, worker, deadline, ret_reason)
					 : result;
}

/* True for "80", "80-89" and other ranges with this port. */
static bool has_port(const char *range, int port)
{
	char *end;
	long first = strtol(range, &end, 10);
	long last = *end == '-' ? strtol(end + 1, &end, 10) : first;

	return *end == '\0' && first <= port && port <= last;
}

/* True if nobody can listen on this address beside the listener; "" and "*" are any of IPv4. */
static bool has_address(const char *text, const struct listener *listener)
{
	const struct prefix *other = &listener->address;
	struct prefix address;
	char plain[64];

	text += *text == '[';
	snprintf(plain, sizeof(plain), "%.*s", (int)strcspn(text, "]"), text);
	if (prefix_parse(*plain && strcmp(plain, "*") != 0 ? plain : "0.0.0.0", &address) < 0)
		return false;
	if (address.family != other->family)
		return listener->takes_ipv4 || (address.family == AF_INET6 && prefix_any(&address));
	return prefix_any(&address) || prefix_any(other) || prefix_same_address(&address, other);
}

/* Compares one of the addresses of a line, which it changes. */
static bool is_same(char *address, const struct listener *listener)
{
	char *port = strrchr(address, ':'), *start = strchr(address, '@');

	if (!port)
		return false;
	*port++ = '\0';
	return has_port(port, listener->port) && has_address(start ? start + 1 : address, listener);
}

/* `words` is what follows "bind" or "dgram-bind". */
static bool line_binds(const char *words, const struct listener *listener)
{
	char list[1024], *rest = list;

	words += strspn(words, BLANKS);
	snprintf(list, sizeof(list), "%.*s", (int)strcspn(words, BLANKS "\n"), words);
	for (char *address; (address = strsep(&rest, ","));)
		if (is_same(address, listener))
			return true;
	return false;
}

/*
 * Pure: true if a line "bind" or "dgram-bind" of this configuration has the address and the port of
 * the listener. Names of hosts and variables are not looked up: they match nothing.
 */
static bool haproxy_binds(const char *config, const struct listener *listener)
{
	const char *name = listener->protocol == IPPROTO_UDP ? "dgram-bind" : "bind";
	size_t length = strlen(name);

	if (!listener->protocol)
		return false;
	for (const char *line = config; *line; line += *line == '\n') {
		const char *word = line + strspn(line, BLANKS);

		if (strncmp(word, name, length) == 0 && strchr(BLANKS, word[length]) &&
			line_binds(word + length, listener))
			return true;
		line = word + strcspn(word, "\n");
	}
	return false;
}

/* What a search for a rival reads in the configuration. */
struct search {
	struct comparison all;
	const struct listener *rival;
};

static void search_text(const char *text, void *data)
{
	struct search *search = data;
	const struct comparison *all = &search->all;

	for (int i = 0; i < all->count && !search->rival; i++)
		if (haproxy_binds(text, &all->list[i]) && !is_ours(all, all->list[i].inode))
			search->rival = &all->list[i];
}

bool balancer_listen_find_rival(const struct balancer *balancer, pid_t worker,
	const struct deadline *deadline, char *ret, size_t size)
{
	auto_listener_user struct listener_user user = { 0 };
	auto_free struct listener *list = NULL;
	struct search search = { 0 };

	listener_user_read(worker, &user); /* or it counts as having none */
	search.all = (struct comparison){
		.balancer = balancer,
		.worker = user,
		.count = listener_list(NULL, deadline, &list),
	};
	search.all.list = list;
	balancer_files_read_all(balancer->config, balancer->words, search_text, &search);
	if (search.rival)
		name_user(search.rival, ret, size);
	return search.rival;
}

bool balancer_listen_add_holder(char reason[BALANCER_REASON_MAX], const struct deadline *deadline)
{
	const char *address = strrchr(reason, '[');
	auto_free struct listener *list = NULL;
	int count = listener_list(NULL, deadline, &list), length;
	char lines[256], name[32] = "?", *end;
	pid_t pid;

	if (!address)
		return false;
	address++;
	length = (int)strcspn(address, "]");
	end = reason + (address - reason) + length + (address[length] == ']');
	snprintf(lines, sizeof(lines), "bind %.*s\ndgram-bind %.*s", length, address, length,
		address);
	for (int i = 0; i < count; i++) {
		if (!haproxy_binds(lines, &list[i]) ||
			listener_holder(list[i].inode, &pid, name, sizeof(name)) != 1)
			continue;
		snprintf(end, BALANCER_REASON_MAX - (size_t)(end - reason),
			": process %d (%s) listens there", (int)pid, name);
		return true;
	}
	return false;
}
