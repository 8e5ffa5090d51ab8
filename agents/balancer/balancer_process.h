/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A balancer is one running instance of a program that spreads connections over servers. Here are
 * its processes and the state that it reports. What differs between HAProxy and pound is in their
 * rows of balancer_programs.
 */
#ifndef RELEVO_BALANCER_PROCESS_H
#define RELEVO_BALANCER_PROCESS_H

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>
#include <time.h>

#include "balancer_config.h"
#include "balancer_health.h"
#include "base/deadline.h"
#include "base/process.h"

/* Bytes for the reason of a failure with its end. */
#define BALANCER_REASON_MAX 448

/* Bytes for the reason why a reload failed with its end. */
#define BALANCER_FAULT_MAX 200

/* How something ended that was done with a balancer. */
enum balancer_result {
	BALANCER_OK,
	BALANCER_MISCONFIGURED, /* a parameter or its configuration is wrong on this node */
	BALANCER_MISSING,       /* this node lacks something, or the agent may not use it */
	BALANCER_UNRESOLVED,    /* a host name in its configuration does not resolve, perhaps yet */
	BALANCER_NO_ADDRESS,    /* it is to listen on an address that this node does not have */
	BALANCER_NO_LISTENER,   /* it runs and listens on no address */
	BALANCER_RELOADING,     /* its reload is still under way, and its previous worker serves */
	BALANCER_BUSY,          /* the same, but with an earlier reload; this one was not begun */
	BALANCER_FAILED,        /* anything else */
};

struct balancer {
	const struct balancer_program *program;
	char binary[PATH_MAX]; /* a path or a name */
	char config[PATH_MAX]; /* one path or, if the program reads several files, several */
	char pid_file[PATH_MAX];
	char socket[PATH_MAX]; /* where it takes commands; empty: it has no such socket */
	/* Configuration files that the agent writes; empty: it does not read such a file. */
	char first[PATH_MAX], last[PATH_MAX];
	const char *const *words; /* more arguments; ends with NULL */
	bool words_first;         /* the files that these name are read before `config` */
	bool varies; /* other instances may run with the same `config`, and other words or variables
		      */
	struct balancer_environment environment; /* empty: that of this process */
	struct process main;                     /* HAProxy's master process, or pound's first */
	char log[PATH_MAX]; /* where the agent has mounted /dev/log for it; or empty */
	time_t reloading;   /* since when monitor has met a reload under way; 0: none */
};

/* The state that it reports on its socket. */
struct balancer_view {
	pid_t main, worker; /* worker: the process that accepts new connections */
	long reloads;       /* how often it was reloaded */
	bool stale;         /* the last reload failed: its previous configuration is in use */
	char fault[BALANCER_FAULT_MAX]; /* why it failed, in the program's words; or empty */
	long long sessions;
	long long listeners; /* how many it has by its own count; -1: unknown */
};

struct balancer_program {
	const char *name, *binary, *config; /* name, and the usual places of the others */
	const char *run[4];                 /* arguments to start it */
	const char *check[2]; /* to check its configuration; only then it has the first of them */
	const char *check_master[3]; /* to check one that needs a master process; or empty */
	const char *socket_option;   /* its option with the path of the socket; or NULL */
	bool generated; /* reads several configuration files, also such as the agent writes */
	int soft_stop;  /* the signal that ends it after its last session */
	/* Finds the socket that the configuration names; NULL if socket_option names it. */
	void (*find_socket)(struct balancer *balancer);
	/* These return 0 or -errno. `reload` is NULL if the program cannot do that. */
	int (*get_view)(const struct balancer *balancer, const struct deadline *deadline,
		struct balancer_view *ret);
	int (*get_health)(const struct balancer *balancer, const struct deadline *deadline,
		struct balancer_health *ret);
	int (*reload)(const struct balancer *balancer, const struct deadline *deadline);
	/*
	 * True if it has begun a reload and `workers` (`count`), its processes but for the main
	 * one, serve until that is complete. NULL if it cannot reload.
	 */
	bool (*is_reloading)(const struct balancer *balancer, const struct process *workers,
		int count, const struct deadline *deadline);
	/*
	 * True if this Unix socket takes commands, not connections of clients, and if the program
	 * does not tell. NULL: none does.
	 */
	bool (*is_control)(
		const struct balancer *balancer, const char *path, const struct deadline *deadline);
	/* The message in a line of its standard error, if that is an error (or a warning) which
	 * names a cause; else NULL. */
	const char *(*find_message)(const char *line, bool warning);
};

/*
 * Pure: what the program wrote on standard error, in one line: the first error that names a cause,
 * else the last such warning, else the last line. Cut to fit. True if it is an error.
 */
bool balancer_find_message(
	const struct balancer_program *program, const char *text, char *ret, size_t size);

/* Writes the reason of a failure and returns `result`. */
enum balancer_result balancer_fail(
	enum balancer_result result, char ret_reason[BALANCER_REASON_MAX], const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/*
 * Finds all processes of the instance, also those that a reload replaced. Their count, or -errno
 * when /proc cannot be read. The first one found is the main process, and is stored as such.
 * `*list` is NULL or the result of an earlier call; the caller frees it, also after an error.
 */
int balancer_find(struct balancer *balancer, struct process **list);

/* True if the main process that is stored still runs. */
bool balancer_lives(const struct balancer *balancer);

/* Reads the path of the socket from the command line of the main process, if it is there. */
void balancer_find_socket(struct balancer *balancer);

/*
 * Reads from its command line which files the main process reads at a reload: clears `first` and
 * `last` if it does not read these, and sets `words_first`.
 */
void balancer_find_files(struct balancer *balancer);

/*
 * Calls `each` with the text of every configuration file that the command line of the main process
 * names.
 */
void balancer_read_config(
	const struct balancer *balancer, void (*each)(const char *text, void *data), void *data);

/* True if one that does not answer is busy with a reload, while its previous worker serves. */
bool balancer_is_reloading(struct balancer *balancer, const struct deadline *deadline);

/*
 * Asks it for its state, several times if a reload disturbs the answer. A failure also is that it
 * has no worker, or that another process answers on its socket. One without a socket cannot be
 * asked: its main process then counts as the worker.
 */
enum balancer_result balancer_get_view(const struct balancer *balancer,
	const struct deadline *deadline, struct balancer_view *ret,
	char ret_reason[BALANCER_REASON_MAX]);

/*
 * Why a balancer ended that nobody stopped. In the background HAProxy and pound write no messages,
 * but the kernel does when it kills a process or a process crashes.
 */

/* Finds the last such message since the main process began; "" if there is none. */
void balancer_loss_find(const struct balancer *balancer, char ret[BALANCER_FAULT_MAX]);

#endif
