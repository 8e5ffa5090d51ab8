// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * daemon: tells systemd how ringd is, by a datagram; and gives up privileges, by the system calls,
 * for libcap would be one more library for three of them.
 */
#include <errno.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/value.h"
#include "daemon.h"

int notify_send(const char *text)
{
	const char *path = getenv("NOTIFY_SOCKET");
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	auto_close int fd = -1;
	size_t length;

	if (!path || !*path)
		return 0;
	length = strlen(path);
	if (length >= sizeof(address.sun_path) || (*path != '/' && *path != '@'))
		return -EINVAL;
	memcpy(address.sun_path, path, length);
	if (*path == '@') /* of the abstract namespace, unix(7) */
		address.sun_path[0] = '\0';
	fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return -errno;
	if (sendto(fd, text, strlen(text), MSG_NOSIGNAL, (struct sockaddr *)&address,
		    (socklen_t)(offsetof(struct sockaddr_un, sun_path) + length)) < 0)
		return -errno;
	return 0;
}

long notify_watchdog(void)
{
	long pid = value_environment("WATCHDOG_PID", getpid());
	long us = value_environment("WATCHDOG_USEC", 0);

	return pid == getpid() && us > 0 ? us / 2000 : 0;
}

int privilege_drop_but(uint64_t kept)
{
	struct __user_cap_header_struct header = { .version = _LINUX_CAPABILITY_VERSION_3 };
	struct __user_cap_data_struct now[_LINUX_CAPABILITY_U32S_3] = { 0 };
	struct __user_cap_data_struct few[_LINUX_CAPABILITY_U32S_3] = { 0 };

	/* First from what an execve() could give back; the kernel says where they end. */
	for (int i = 0; prctl(PR_CAPBSET_READ, i, 0, 0, 0) >= 0; i++)
		if (!(kept & PRIVILEGE(i)) && prctl(PR_CAPBSET_DROP, i, 0, 0, 0) < 0 &&
			errno != EPERM)
			return -errno;
	/* What this process has not got, as in a container, it cannot keep. */
	if (syscall(SYS_capget, &header, now) < 0)
		return -errno;
	for (int i = 0; i < _LINUX_CAPABILITY_U32S_3; i++)
		few[i].permitted = few[i].effective = now[i].permitted & (uint32_t)(kept >> 32 * i);
	if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0)
		return -errno;
	return syscall(SYS_capset, &header, few) < 0 ? -errno : 0;
}
