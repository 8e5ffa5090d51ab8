// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * xen: finds the guests of this host in xenstore, and the processes that send or receive one.
 *
 * xenstore is the tree of texts that a Xen host's tools and its guests share, such as
 * /local/domain/ID/name and /local/domain/ID/control/shutdown. A message to its daemon, and an
 * answer, is a header of four numbers in the host's byte order, then `length` bytes
 * (xen/io/xs_wire.h).
 */
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/child.h"
#include "base/cleanup.h"
#include "base/file.h"
#include "base/process.h"
#include "guest_claim.h"
#include "net/stream.h"
#include "xen.h"

/* Which argument is the guest's number. */
#define ID 4

#define TYPE    "/sys/hypervisor/type"
#define DOMAINS "/local/domain"
#define ID_LAST 0x7ff0 /* xen/xen.h: DOMID_FIRST_RESERVED */

#define LOOK_INTERVAL 100 /* ms, at a guest that is being ended */

#define PRIVCMD "/dev/xen/privcmd"
#define PAGES   "/dev/xen/hypercall"

/* xen/xen.h, xen/domctl.h: the start of struct xen_domctl, the same since Xen 4.0. */
#define DOMCTL      36
#define GET_INFO    5
#define FIRST_TRIED 0x15 /* the interface's version in Xen 4.16 and 4.17 */
#define LAST_TRIED  0x40
#define LEAST_TRIED 0x07

#define XENSTORE_SOCKET "/run/xenstored/socket"

/* The longest text of a message (XENSTORE_PAYLOAD_MAX). */
#define XENSTORE_MAX 4096

/* enum xsd_sockmsg_type of xen/io/xs_wire.h. */
enum { LIST = 1, READ = 2, WRITE = 11, WATCH_EVENT = 15, REFUSAL = 16 };

struct xenstore_head {
	uint32_t type, request, transaction, length;
};

/* What the daemon sent. */
enum xenstore_kind {
	XENSTORE_ANSWER,
	XENSTORE_REFUSAL,
	XENSTORE_EVENT, /* that belongs to no request */
};

/* Pure: the kind of a message after a request of this type, by its header; or -EBADMSG. */
static int xenstore_judge(const struct xenstore_head *head, uint32_t type)
{
	if (head->length > XENSTORE_MAX)
		return -EBADMSG;
	if (head->type == WATCH_EVENT)
		return XENSTORE_EVENT;
	if (head->request != 0 || head->transaction != 0)
		return -EBADMSG;
	if (head->type == REFUSAL)
		return XENSTORE_REFUSAL;
	return head->type == type ? XENSTORE_ANSWER : -EBADMSG;
}

/* Pure: the errno value for the text of a refusal, such as "ENOENT"; EIO for an unknown one. */
static int xenstore_refusal(const char *word)
{
	static const struct {
		const char *word;
		int error;
	} rows[] = {
		{ "ENOENT", ENOENT },
		{ "EACCES", EACCES },
		{ "EPERM", EPERM },
		{ "EINVAL", EINVAL },
		{ "E2BIG", E2BIG },
		{ "ENOSPC", ENOSPC },
		{ "ENOMEM", ENOMEM },
		{ "EAGAIN", EAGAIN },
		{ "EROFS", EROFS },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		if (strcmp(word, rows[i].word) == 0)
			return rows[i].error;
	return EIO;
}

/* Connects to the daemon: a descriptor or -errno, -ENOENT or -ECONNREFUSED if none runs. */
static int xenstore_open(const struct deadline *deadline)
{
	return control_open(XENSTORE_SOCKET, deadline);
}

/* Reads exactly so many bytes. 0 or -errno; -ECONNRESET if the daemon closed the connection. */
static int receive_bytes(int fd, void *bytes, size_t size, const struct deadline *deadline)
{
	size_t used = 0;

	while (used < size) {
		ssize_t got = tcp_receive(fd, (char *)bytes + used, size - used, deadline);

		if (got <= 0)
			return got < 0 ? (int)got : -ECONNRESET;
		used += (size_t)got;
	}
	return 0;
}

/* Sends a request of `size` bytes and reads the answer, with a '\0'. Its length or -errno. */
static ssize_t send_request(int fd, uint32_t type, const char *bytes, size_t size,
	char answer[XENSTORE_MAX + 1], const struct deadline *deadline)
{
	struct xenstore_head head = { .type = type, .length = (uint32_t)size };
	char message[sizeof(head) + XENSTORE_MAX];
	int r, kind;

	if (size > XENSTORE_MAX)
		return -EMSGSIZE;
	memcpy(message, &head, sizeof(head));
	memcpy(message + sizeof(head), bytes, size);
	r = tcp_send(fd, message, sizeof(head) + size, deadline);
	do {
		if (r == 0)
			r = receive_bytes(fd, &head, sizeof(head), deadline);
		if (r < 0)
			return r;
		kind = xenstore_judge(&head, type);
		if (kind < 0)
			return kind;
		r = receive_bytes(fd, answer, head.length, deadline);
	} while (kind == XENSTORE_EVENT);
	if (r < 0)
		return r;
	answer[head.length] = '\0';
	return kind == XENSTORE_REFUSAL ? -xenstore_refusal(answer) : (ssize_t)head.length;
}

/*
 * Reads the text at a path, and adds a '\0'. Its length or -errno: -ENOENT if there is no such
 * path, -EMSGSIZE if it does not fit, -ETIMEDOUT.
 */
static ssize_t xenstore_read(
	int fd, const char *path, char *text, size_t size, const struct deadline *deadline)
{
	char answer[XENSTORE_MAX + 1];
	ssize_t length = send_request(fd, READ, path, strlen(path) + 1, answer, deadline);

	if (length >= 0 && (size_t)length >= size)
		return -EMSGSIZE;
	if (length >= 0)
		memcpy(text, answer, (size_t)length + 1);
	return length;
}

/* Reads the names below a path, each with a '\0'. Their length in all, or as xenstore_read(). */
static ssize_t xenstore_list(
	int fd, const char *path, char names[XENSTORE_MAX + 1], const struct deadline *deadline)
{
	return send_request(fd, LIST, path, strlen(path) + 1, names, deadline);
}

/* Writes a text to a path. 0 or -errno, as xenstore_read(). */
static int xenstore_write(
	int fd, const char *path, const char *text, const struct deadline *deadline)
{
	char bytes[XENSTORE_MAX], answer[XENSTORE_MAX + 1];
	int length = snprintf(bytes, sizeof(bytes), "%s%c%s", path, '\0', text);
	ssize_t r;

	if (length < 0 || (size_t)length >= sizeof(bytes))
		return -EMSGSIZE;
	r = send_request(fd, WRITE, bytes, (size_t)length, answer, deadline);
	return r < 0 ? (int)r : 0;
}

/* True if the command line is that of a libxl-save-helper with this verb for this guest. */
static bool is_save_helper(const char *verb, const char *cmdline, size_t size, int id)
{
	const char *end = cmdline + size, *name;
	int number = 0;

	for (const char *argument = cmdline; argument < end && number <= ID; number++) {
		size_t length = strnlen(argument, (size_t)(end - argument));

		if (argument + length == end)
			return false;
		name = strrchr(argument, '/');
		if (number == 0 && strcmp(name ? name + 1 : argument, "libxl-save-helper") != 0)
			return false;
		if (number == 1 && strcmp(argument, verb) != 0)
			return false;
		if (number == ID)
			return atoi(argument) == id;
		argument += length + 1;
	}
	return false;
}

/* Pure: true if this command line (arguments end with '\0') is of the guest's saver (restorer). */
static bool xen_is_saver(const char *cmdline, size_t size, int id)
{
	return is_save_helper("--save-domain", cmdline, size, id);
}

static bool xen_is_restorer(const char *cmdline, size_t size, int id)
{
	return is_save_helper("--restore-domain", cmdline, size, id);
}

static bool match_saver(pid_t pid, const char *cmdline, size_t size, const void *data)
{
	(void)pid;
	return xen_is_saver(cmdline, size, *(const int *)data);
}

static bool match_restorer(pid_t pid, const char *cmdline, size_t size, const void *data)
{
	(void)pid;
	return xen_is_restorer(cmdline, size, *(const int *)data);
}

/* Pure: how many bytes a process has written, by the text of its /proc/PID/io (proc(5)). */
static long long xen_save_written(const char *io)
{
	const char *line = strstr(io, "wchar: ");

	return line ? atoll(line + strlen("wchar: ")) : 0;
}

long long xen_save_sent(int id)
{
	struct process saver;
	char path[32], io[512];
	ssize_t size;

	if (process_find(match_saver, &id, &saver) != 1)
		return 0;
	snprintf(path, sizeof(path), "/proc/%d/io", (int)saver.pid);
	size = file_read(path, io, sizeof(io) - 1);
	if (size < 0)
		return 0;
	io[size] = '\0';
	return xen_save_written(io);
}

int xen_save_end(int id)
{
	struct process saver;
	int r = process_find(match_saver, &id, &saver);

	if (r != 1)
		return r;
	r = process_signal(&saver, SIGTERM);
	return r < 0 ? r : 1;
}

int xen_restore_runs(int id)
{
	struct process restorer;

	return process_find(match_restorer, &id, &restorer);
}

/* include/uapi/xen/privcmd.h of the kernel. */
struct hypercall {
	uint64_t number, arguments[5];
};
#define CALL _IOC(_IOC_NONE, 'P', 0, sizeof(struct hypercall))

struct domctl {
	uint32_t command, version;
	uint16_t domain, padding[3];
	struct {
		uint16_t domain, padding;
		uint32_t flags;
		uint8_t rest[1024]; /* more than any version needs */
	} info;
};

bool xen_is_uri(const char *uri)
{
	return strncmp(uri, "xen:///", 7) == 0 || strncmp(uri, "xen+unix:///", 12) == 0;
}

bool xen_is_running(void)
{
	char type[8];

	return file_read(TYPE, type, sizeof(type)) == 4 && memcmp(type, "xen\n", 4) == 0;
}

bool xen_is_here(const char *uri)
{
	return xen_is_uri(uri) && xen_is_running();
}

static bool is_missing(const char *path)
{
	return access(path, F_OK) < 0 && errno == ENOENT;
}

/*
 * A parameter such as "?socket=" may lead to another host. Without sysfs nothing is proven. TYPE is
 * an option of the kernel, which its directory shows. The bus exists in every kernel that could run
 * on Xen, also if it does not.
 */
bool xen_is_absent(const char *uri)
{
	return xen_is_uri(uri) && !strchr(uri, '?') && access("/sys/kernel", F_OK) == 0 &&
	       is_missing(TYPE) && is_missing("/proc/xen") &&
	       (is_missing("/sys/bus/xen") || access("/sys/hypervisor", F_OK) == 0);
}

/* Pure: true if a domain of this name is the guest; `moving`: as it is named during a migration. */
static bool xen_is_name(const char *domain, const char *guest, bool *moving)
{
	static const char before[] = "migrating-";
	size_t length = strlen(guest);

	*moving = true;
	if (strncmp(domain, before, strlen(before)) == 0 &&
		strcmp(domain + strlen(before), guest) == 0)
		return true;
	if (strncmp(domain, guest, length) != 0)
		return false;
	*moving = domain[length] != '\0';
	return !*moving || strcmp(domain + length, "--incoming") == 0 ||
	       strcmp(domain + length, "--migratedaway") == 0;
}

/* Pure: the UUID out of a domain's "/vm/UUID"; false if there is none. */
static bool xen_take_uuid(const char *path, char ret[37])
{
	char uuid[37];

	if (strncmp(path, "/vm/", 4) != 0)
		return false;
	snprintf(uuid, sizeof(uuid), "%.36s", path + 4);
	if (!domain_is_uuid(uuid))
		return false;
	for (int i = 0; i < 37; i++)
		ret[i] = (char)tolower((unsigned char)uuid[i]);
	return true;
}

/* Pure: the flags of getdomaininfo. */
static struct xen_state xen_state_of(uint32_t flags)
{
	return (struct xen_state){ .dying = flags & 1,
		.down = flags & 1 << 2,
		.paused = flags & 1 << 3,
		.code = (int)(flags >> 16 & 0xff) };
}

/* Memory for the call that is not swapped or moved meanwhile. */
static struct domctl *map_page(size_t size)
{
	auto_close int fd = open(PAGES, O_RDWR | O_CLOEXEC);
	int flags = fd < 0 ? MAP_PRIVATE | MAP_ANONYMOUS | MAP_LOCKED : MAP_SHARED;
	void *page = mmap(NULL, size, PROT_READ | PROT_WRITE, flags, fd, 0);

	return page == MAP_FAILED ? NULL : page;
}

/* Has the hypervisor fill the page. 0, or -errno: -EACCES if its interface has another version. */
static int get_info(int fd, struct domctl *page, uint32_t version, int id)
{
	struct hypercall hypercall = { .number = DOMCTL, .arguments = { (uintptr_t)page } };

	memset(page, 0, sizeof(*page));
	page->command = GET_INFO;
	page->version = version;
	page->domain = (uint16_t)id;
	return ioctl(fd, CALL, &hypercall) < 0 ? -errno : 0;
}

/* A hypervisor takes one version only, and refuses any other before it reads the rest. */
static int get_info_by_any_version(int fd, struct domctl *page, int id)
{
	int r = get_info(fd, page, FIRST_TRIED, id);

	for (uint32_t version = FIRST_TRIED + 1; r == -EACCES && version <= LAST_TRIED; version++)
		r = get_info(fd, page, version, id);
	for (uint32_t version = FIRST_TRIED - 1; r == -EACCES && version >= LEAST_TRIED; version--)
		r = get_info(fd, page, version, id);
	return r;
}

int xen_get_state(int id, struct xen_state *ret)
{
	size_t size = (size_t)sysconf(_SC_PAGESIZE);
	auto_close int fd = open(PRIVCMD, O_RDWR | O_CLOEXEC);
	struct domctl *page;
	int r;

	if (fd < 0)
		return -errno;
	page = map_page(size);
	if (!page)
		return -errno;
	r = get_info_by_any_version(fd, page, id);
	/* If no domain has that number, the hypervisor tells of the next one. */
	if (r == 0 && page->info.domain != id)
		r = -ESRCH;
	if (r == 0)
		*ret = xen_state_of(page->info.flags);
	munmap(page, size);
	return r;
}

/* Reads a text of a domain from xenstore. 0, or -errno: -ENOENT if there is none. */
static int read_text(
	int fd, int id, const char *what, char *text, size_t size, const struct deadline *deadline)
{
	char path[64];
	ssize_t r;

	snprintf(path, sizeof(path), DOMAINS "/%d/%s", id, what);
	r = xenstore_read(fd, path, text, size, deadline);
	return r < 0 ? (int)r : 0;
}

/* Is the domain of this number the guest? 1, 0 or -errno. */
static int match_guest(int fd, int id, const char *name, const char *uuid,
	const struct deadline *deadline, struct xen_guest *ret)
{
	char vm[64];
	int r = read_text(fd, id, "vm", vm, sizeof(vm), deadline);

	if (r == -ENOENT || (r == 0 && !xen_take_uuid(vm, ret->uuid)))
		return 0;
	if (r < 0 || (*uuid && strcmp(uuid, ret->uuid) != 0))
		return r;
	r = read_text(fd, id, "name", ret->name, sizeof(ret->name), deadline);
	if (r < 0 && r != -ENOENT)
		return r;
	if (r == -ENOENT)
		ret->name[0] = '\0';
	ret->id = id;
	if (!xen_is_name(ret->name, name, &ret->moving)) {
		ret->moving = false;
		/* It has no name yet, or is known by its UUID alone. Else that is another guest. */
		return *uuid && (!*ret->name || strcmp(name, uuid) == 0);
	}
	return 1;
}

/* The same, and the hypervisor must have the domain, too. */
static int match_existing_guest(int fd, int id, const char *name, const char *uuid,
	const struct deadline *deadline, struct xen_guest *ret)
{
	int r = match_guest(fd, id, name, uuid, deadline, ret);

	if (r != 1)
		return r;
	r = xen_get_state(id, &ret->state);
	if (r == -ESRCH)
		return 0; /* it has ended, and xenstore does not know yet */
	return r < 0 ? r : 1;
}

/* Calls `each` with the number of every guest, until it returns other than 0. */
static int for_each_guest(int fd, const struct deadline *deadline,
	int (*each)(int fd, int id, void *data), void *data)
{
	char names[XENSTORE_MAX + 1];
	ssize_t length = xenstore_list(fd, DOMAINS, names, deadline);
	int r = 0;

	if (length < 0)
		return (int)length;
	for (const char *name = names; r == 0 && name < names + length; name += strlen(name) + 1) {
		int id = atoi(name);

		if (id > 0 && id < ID_LAST) /* 0 is the host itself */
			r = each(fd, id, data);
	}
	return r;
}

struct search {
	const char *name, *uuid;
	const struct deadline *deadline;
	struct xen_guest moving, *found;
};

static int search_guest(int fd, int id, void *data)
{
	struct search *search = data;
	struct xen_guest guest = { 0 };
	int r = match_existing_guest(fd, id, search->name, search->uuid, search->deadline, &guest);

	if (r == 1 && guest.moving) {
		search->moving = guest;
		return 0;
	}
	if (r == 1)
		*search->found = guest;
	return r;
}

int xen_find(const char *name, const char *uuid, int was, const struct deadline *deadline,
	struct xen_guest *ret)
{
	auto_close int fd = xenstore_open(deadline);
	struct search search = { .name = name, .uuid = uuid, .deadline = deadline, .found = ret };
	int r = fd < 0 ? fd : 0;

	if (r == 0 && was)
		r = search_guest(fd, was, &search);
	/* Up to release 0.10.0 the UUID alone counted: then the name in state may be another. */
	if (r == 0 && was && *uuid && !search.moving.id) {
		search.name = uuid;
		r = search_guest(fd, was, &search);
		search.name = name;
	}
	if (r == 0)
		r = for_each_guest(fd, deadline, search_guest, &search);
	if (r == 0 && search.moving.id) {
		*ret = search.moving;
		return 1;
	}
	return r;
}

static int count_guest(int fd, int id, void *data)
{
	(void)fd, (void)id;
	++*(int *)data;
	return 0;
}

int xen_count(const struct deadline *deadline)
{
	auto_close int fd = xenstore_open(deadline);
	int count = 0, r = fd < 0 ? fd : for_each_guest(fd, deadline, count_guest, &count);

	return r < 0 ? r : count;
}

int xen_ask_to_shut_down(int id, const struct deadline *deadline)
{
	auto_close int fd = xenstore_open(deadline);
	char path[64];

	snprintf(path, sizeof(path), DOMAINS "/%d/control/shutdown", id);
	return fd < 0 ? fd : xenstore_write(fd, path, "poweroff", deadline);
}

int xen_find_guest(
	const char *uri, const char *guest, const struct deadline *deadline, struct xen_guest *ret)
{
	char uuid[37];

	if (!xen_is_here(uri))
		return 0;
	if (!domain_is_uuid(guest))
		return xen_find(guest, "", 0, deadline, ret);
	snprintf(uuid, sizeof(uuid), "%s", guest);
	for (char *c = uuid; *c; c++)
		*c = (char)tolower((unsigned char)*c);
	return xen_find(uuid, uuid, 0, deadline, ret);
}

/*
 * Waits until a domain cannot run any more. Xenstore is no proof: xl removes what is there first.
 * 0; 1 if it still can at the deadline; or -errno.
 */
static int await_end(int id, const struct deadline *deadline)
{
	for (;;) {
		struct deadline pause = deadline_slice(deadline, LOOK_INTERVAL);
		struct xen_state state;
		int r = xen_get_state(id, &state);

		if (r == -ESRCH || (r == 0 && state.dying))
			return 0;
		if (r < 0 || deadline_left(deadline) == 0)
			return r < 0 ? r : 1;
		deadline_poll(&pause, NULL, 0);
	}
}

int xen_end_guest(
	const char *uri, const char *guest, const struct deadline *deadline, struct xen_guest *ret)
{
	struct deadline half = deadline_part(deadline, 2);
	char id[16];
	const char *argv[] = { "xl", "destroy", id, NULL };
	struct child child = { .argv = argv };
	int r = xen_find_guest(uri, guest, deadline, ret);

	if (r != 1)
		return r;
	snprintf(id, sizeof(id), "%d", ret->id);
	r = child_run(&child, &half);
	return r == -ENOENT || r == -EACCES ? 1 : await_end(ret->id, deadline);
}
