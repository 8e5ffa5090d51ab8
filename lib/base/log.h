/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The log: one line to the system log per change of state, none for a healthy monitor; and the
 * trace that OCF_TRACE_RA=1 asks for, with parameters, steps and children.
 */
#ifndef RELEVO_LOG_H
#define RELEVO_LOG_H

#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>

/* Names the program and its instance, "vip(web-ip)", in every later line; both are copied. */
void log_open(const char *program, const char *instance);

/*
 * One line to the system log by syslog(3), at a priority of syslog.h. A system log that does not
 * take it is given up on after half a second: logging must never hold up the cluster.
 */
void log_line(int priority, const char *format, ...) __attribute__((format(printf, 2, 3)));

/*
 * Begins the trace if OCF_TRACE_RA says so, or the parameter trace_ra: to OCF_TRACE_FILE (a path,
 * or the number of a descriptor), else to PROGRAM/INSTANCE.ACTION.TIME in the folder trace_dir, by
 * default /var/lib/heartbeat/trace_ra, where the peers' traces are. A trace that cannot be opened
 * is one line in the log, never a failure.
 */
void log_trace_open(const char *program, const char *instance, const char *action);

/* Begins a trace to the file `path`, or to standard error for NULL. 0 or -errno. */
int log_trace_to(const char *path);

/* Ends the trace and lets go of the system log: for a process that keeps no descriptor. */
void log_close(void);

/* True while there is a trace: what only a trace needs may be left out without one. */
bool log_tracing(void);

/* One line of trace after the milliseconds since log_trace_open(). */
void log_trace(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* A reason is one line for the operator: what could not be done, why, and what to do. */

/* Longest reason with its end, in bytes: pacemaker shows one line of a terminal or two. */
#define REASON_MAX 512

/*
 * Writes "WHAT: WHY (HINT)" into `line`, cut to fit. WHY is the text of the positive errno value
 * `errnum` and is left out for 0; HINT is left out for NULL. Control characters, so also line
 * ends that a foreign message brought, become spaces.
 */
void reason_format(char *line, size_t size, int errnum, const char *hint, const char *format,
	va_list args) __attribute__((format(printf, 5, 0)));

/*
 * Makes a line no longer than `most` bytes, for a cluster that cuts off the rest. The cause and the
 * HINT stay. What goes is, as far as needed: the resource's name at the start, which the cluster
 * shows anyway; what follows a "; " in the HINT; a HINT that is only a parameter's summary; the
 * folders of paths, and the middle of long names; the keyword that HAProxy means; what "cannot ...:
 * " says; and the end of WHY, after a whole word.
 */
void reason_fit(char *line, size_t most);

/* Calls `take` for each record that the kernel's log has: "6,1,23,-;TEXT\n", the oldest first. */
void kernel_log_read(void (*take)(char *record, void *data), void *data);

#endif
