// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * confine: runs a command without root, and without a way to the machine's daemons or its network.
 * libvirt, D-Bus and the system log accept any local user, so that dropping root is not enough.
 * It guards against mistakes in tests, and is no sandbox for hostile code.
 * usage: confine COMMAND [ARGUMENT...]
 */
#include <endian.h>
#include <errno.h>
#include <grp.h>
#include <linux/filter.h>
#include <linux/net.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#define NOBODY 65534

/* The exit code if this system cannot confine the command, which is then not run. */
#define EXIT_UNSUPPORTED 77

#define NUMBER offsetof(struct seccomp_data, nr)
/* Its lower 32 bits. */
#define FIRST_ARGUMENT (offsetof(struct seccomp_data, args) + (BYTE_ORDER == BIG_ENDIAN ? 4 : 0))

#define LOAD(offset)         BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offset)
#define UNLESS(value, count) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 0, count)
#define REFUSE               BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EACCES)
#define REFUSE_CALL(call)    LOAD(NUMBER), UNLESS(call, 1), REFUSE
#define REFUSE_CALL_WITH(call, argument)                                                           \
	LOAD(NUMBER), UNLESS(call, 3), LOAD(FIRST_ARGUMENT), UNLESS(argument, 1), REFUSE

static int drop_root(void)
{
	if (getuid() != 0 && geteuid() != 0)
		return 0;
	if (setgroups(0, NULL) < 0 || setgid(NOBODY) < 0)
		return -1;
	return setuid(NOBODY);
}

static int refuse_connections(void)
{
	struct sock_filter rules[] = {
		REFUSE_CALL(SYS_connect),
		REFUSE_CALL_WITH(SYS_socket, AF_INET),
		REFUSE_CALL_WITH(SYS_socket, AF_INET6),
#ifdef SYS_socketcall
		/* The address family is out of a filter's reach here. */
		REFUSE_CALL_WITH(SYS_socketcall, SYS_CONNECT),
#endif
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
	};
	struct sock_fprog filter = { .len = sizeof(rules) / sizeof(*rules), .filter = rules };

	if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0)
		return -1;
	return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter);
}

int main(int argc, char **argv)
{
	if (argc < 2) {
		fputs("usage: confine COMMAND [ARGUMENT...]\n", stderr);
		return 2;
	}
	if (drop_root() < 0) {
		perror("confine: cannot become the user nobody");
		return EXIT_UNSUPPORTED;
	}
	if (refuse_connections() < 0) {
		perror("confine: cannot install a seccomp filter");
		return EXIT_UNSUPPORTED;
	}
	execvp(argv[1], argv + 1);
	perror(argv[1]);
	return 127;
}
