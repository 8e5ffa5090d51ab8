/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A domain's status is the file NAME.xml that libvirt's daemon keeps of a guest that runs here. It
 * begins with <domstatus state='paused' reason='ioerror' pid='123'>. Once the daemon is gone, it
 * may be out of date.
 */
#ifndef RELEVO_GUEST_STATUS_H
#define RELEVO_GUEST_STATUS_H

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

/* The folders of qemu's driver and of Xen's. */
#define DOMAIN_STATUS_DIR "/run/libvirt/qemu"
#define DOMAIN_STATUS_XEN "/run/libvirt/libxl"

/* Such a file holds the guest's whole XML, and more. */
#define DOMAIN_STATUS_WHOLE_MAX (16 << 20)

/* Both words are libvirt's own: lower case letters, digits, '-' and single blanks. */
struct domain_status {
	char state[24];  /* "running", "paused", "shutdown", "crashed" ... */
	char reason[32]; /* "booted", "user", "ioerror" ... or empty */
	pid_t pid;       /* of the guest's process, or with Xen its number; or 0 */
};

/* Pure: reads "STATE" or "STATE, REASON", the answer of the helper virt. 0 or -EBADMSG. */
int domain_status_words(const char *text, struct domain_status *ret);

/* Reads the status of the guest called `name`. 0, -ENOENT, -EBADMSG or another -errno. */
int domain_status_load(const char *folder, const char *name, struct domain_status *ret);

/*
 * The path of the guest's qemu monitor, which the same file names. 0, -ENOENT if
 * it names none, -ENAMETOOLONG, or another -errno.
 */
int domain_status_monitor(const char *folder, const char *name, char *ret, size_t size);

/* The list of accepted disks (virt_xml.h) has a short hash for each of up to 128 disks. */
#define ACCEPTED_DISKS_MAX  (2 + 128 * 9)
#define ACCEPTED_DISKS_NONE ","

/*
 * 1 if a disk of this guest of qemu is an overlay, 0 if not, or -errno. `ret_path` is its status
 * file, and `ret_sources` is a positive number that changes with the path of any disk.
 */
int domain_status_has_overlay(const char *name, char ret_path[PATH_MAX], long long *ret_sources);

/* The pid in libvirt's file NAME.pid for a guest of qemu, or -errno: -ENOENT, -EBADMSG ... */
pid_t domain_status_pid(const char *name);

/* True if a daemon runs that keeps these files: it holds a lock in their folder. */
bool domain_status_kept(const char *folder);

/*
 * True if NAME.xml is left over from a start that an earlier daemon did not finish: it names no
 * process, and is older than the daemon that runs now. For qemu's folder. libvirt (9.0) calls such
 * a guest active, and cannot end it, until the daemon is started without that file.
 */
bool domain_status_left(const char *folder, const char *name);

#endif
