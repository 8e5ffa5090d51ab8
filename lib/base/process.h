/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What /proc (proc(5)) says of processes, of this machine's memory, and of who holds a device. A
 * process is a pid and the moment it started, so that a pid that was used again is never taken for
 * it.
 */
#ifndef RELEVO_PROCESS_H
#define RELEVO_PROCESS_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

#include "deadline.h"

/* Bytes for the text of a process with its end. */
#define PROCESS_TEXT_MAX 48

struct process {
	pid_t pid;                /* 0: none */
	unsigned long long start; /* clock ticks after boot, field 22 of /proc/PID/stat */
};

/* What runs under `pid` now. 0, -ESRCH if nothing does or only a zombie, or another -errno. */
int process_look(pid_t pid, struct process *ret);

/* Pure part of process_look(): the start time out of /proc/PID/stat. 0, -ESRCH, -EBADMSG. */
int process_parse_stat(const char *text, unsigned long long *ret_start);

/* True if this very process still runs; also true when that cannot be seen. */
bool process_alive(const struct process *process);

/*
 * Searches every process whose command line (arguments end with '\0') satisfies `match`; the
 * first is `ret`. 1 found; 0 none after a full search; -errno when none was found but a part of
 * /proc could not be read.
 */
int process_find(bool (*match)(pid_t pid, const char *cmdline, size_t size, const void *data),
	const void *data, struct process *ret);

/* The same for what runs under `pid` alone. 1, 0 or -errno. */
int process_match(pid_t pid,
	bool (*match)(pid_t pid, const char *cmdline, size_t size, const void *data),
	const void *data, struct process *ret);

/*
 * True unless it runs and has a command line that does not satisfy `match`. A process that is
 * ending has none any more, and still holds what it had open.
 */
bool process_may_match(const struct process *process,
	bool (*match)(pid_t pid, const char *cmdline, size_t size, const void *data),
	const void *data);

/*
 * False for a process in a container, which may have the same paths and names and is another
 * instance. True if this process may not see that.
 */
bool process_is_local(pid_t pid);

/* A pidfd of this very process, or -ESRCH when it has ended, or another -errno. */
int process_open(const struct process *process);

/* Waits for its end: 0, -ETIMEDOUT or another -errno. */
int process_wait(const struct process *process, const struct deadline *deadline);

/* Sends it `signal`: 0, also when it has ended already, or -errno. Never hits another process. */
int process_signal(const struct process *process, int signal);

/* "PID START" and back, for state. 0 or -EBADMSG. */
char *process_format(const struct process *process, char text[PROCESS_TEXT_MAX]);
int process_parse(const char *text, struct process *ret);

/* In /proc/meminfo: KiB that could be had without swapping, and all that can be swapped out. */
#define MEMINFO_AVAILABLE "MemAvailable"
#define MEMINFO_SWAP      "SwapTotal"

/* Pure: the KiB in the line that begins with this key, or -EBADMSG. */
long long meminfo_parse(const char *text, const char *key);

/* The same of this machine, or -errno. */
long long meminfo_read(const char *key);

/* An opener is what holds a block device or a file open, so that it cannot be let go. */

/*
 * Names one: "the mount '/srv'", "device dm-0", "Xen domain 3", "process 123 (qemu)" or, if there
 * is no other to be seen, "the kernel". `name` is the device's below /sys/block. Looks at no device
 * itself.
 */
void opener_name(const char *name, unsigned major, unsigned minor, char *text, size_t size);

/* True if the device is mounted, or if another block device is built on it. */
bool opener_is_stacked(unsigned major, unsigned minor);

/* Names one of the device or file at `path`, a mount or a device on top of it too; false: none. */
bool opener_find(const char *path, char *text, size_t size);

/*
 * Names the Xen domain to which blkback serves the device, for which no process has it open.
 * `backends` is a directory with an entry vbd-DOMAIN-DISK for each disk, as in sysfs.
 */
bool opener_find_xen(const char *backends, unsigned major, unsigned minor, char *text, size_t size);

/*
 * Pure part: the mount point in a line of /proc/PID/mountinfo (proc(5)) if it is of this device.
 * 1, or 0. Blanks in it stay written as \040.
 */
int opener_parse_mount(const char *line, unsigned major, unsigned minor, char *text, size_t size);

#endif
