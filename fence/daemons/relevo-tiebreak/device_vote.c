// SPDX-License-Identifier: GPL-2.0-or-later
/* device_vote: the request of corosync-qdevice-tool -sv. The daemon hangs up after its answer. */
#include "device_vote.h"

#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/deadline.h"

#define QDEVICE_SOCKET "/run/corosync-qdevice/corosync-qdevice.sock"
#define STATUS_MAX     32768

static void send_question(struct device_query *query)
{
	static const char request[] = "status verbose\n";
	const struct sockaddr_un address = { .sun_family = AF_UNIX, .sun_path = QDEVICE_SOCKET };

	query->asked_at = deadline_now();
	query->fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (query->fd < 0)
		return;
	if (connect(query->fd, (const struct sockaddr *)&address, sizeof(address)) < 0 ||
		send(query->fd, request, sizeof(request) - 1, MSG_NOSIGNAL) < 0)
		device_query_close(query);
}

enum device_vote device_query_poll(struct device_query *query)
{
	struct pollfd ended = { .fd = query->fd, .events = POLLRDHUP };
	char status[STATUS_MAX];
	ssize_t size;

	if (query->fd < 0) {
		send_question(query);
		return DEVICE_VOTE_UNKNOWN;
	}
	if (poll(&ended, 1, 0) <= 0)
		return DEVICE_VOTE_UNKNOWN;
	size = recv(query->fd, status, sizeof(status) - 1, 0);
	device_query_close(query);
	status[size > 0 ? size : 0] = '\0';
	return guard_parse_device_vote(status);
}

void device_query_close(struct device_query *query)
{
	if (query->fd >= 0)
		close(query->fd);
	query->fd = -1;
}
