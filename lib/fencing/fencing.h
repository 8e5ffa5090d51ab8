/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What a fence agent is made of. It switches the power of plugs: nodes, or guests. Each program
 * describes by struct fence_agent how its device reads a plug, switches it and lists all;
 * fencing_main() does the rest.
 */
#ifndef RELEVO_FENCING_H
#define RELEVO_FENCING_H

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <time.h>

#include "base/deadline.h"
#include "ocf/param.h"

/* What a plug reads as. Zero is none of these, so that nothing is off because it was forgotten. */
enum fence_power {
	FENCE_ON = 1,
	FENCE_OFF = 2,
	FENCE_PENDING = 3, /* the device answers, but has not proven yet that the plug is off */
	FENCE_UNDONE = 4,  /* ... and never will: somebody took the command back */
};

/* One line from the device: the evidence for its power, or the reason of a failure. */
struct fence_answer {
	char text[512];
};

/* Called for each plug of a list. `alias` is another name of it, or ""; `power` 0: not known. */
typedef void fence_each(const char *plug, const char *alias, int power, void *data);

struct fence_agent {
	const char *name, *summary, *text;
	const char *example; /* for the manual page: NAME=VALUE as a user would set them */
	/* The program's own parameters; each replaces the common one of the same name. */
	const struct param *params;
	bool login; /* the device is reached by ip, username and password */
	/* Pairs of letters for the command line: another one, and that of the parameter it sets. */
	const char *letters;

	/* Reads a plug (NULL if the device has only one): an enum fence_power or -errno. */
	int (*state)(
		const char *plug, const struct deadline *deadline, struct fence_answer *answer);
	/* Switches a plug. 0 once the device has accepted the command, which proves nothing;
	 * -errno. */
	int (*set)(const char *plug, bool on, const struct deadline *deadline,
		struct fence_answer *answer);
	/* Has the node write a crash dump: 0 once the device has taken the command; -errno. NULL:
	 * the device cannot, and there is no action diag. */
	int (*dump)(const char *plug, const struct deadline *deadline, struct fence_answer *answer);
	/* The action monitor, if it has more to check than a reading: 0 or -errno. May be NULL. */
	int (*monitor)(const struct deadline *deadline, struct fence_answer *answer);
	/* Prints lines name=value about the device: 0 or -errno. NULL: there is no action identify.
	 */
	int (*identify)(const struct deadline *deadline, struct fence_answer *answer);
	/* True if a node that a reboot has switched off starts by itself. NULL: it does not. */
	bool (*comes_back)(void);
	/* Calls `each` for every plug. 0 or -errno. NULL: the device has only one plug. */
	int (*list)(fence_each *each, void *data, const struct deadline *deadline,
		struct fence_answer *answer);
	/* Checks parameters against each other, without contacting the device. May be NULL. */
	void (*check)(struct param_fault *fault);
	/* More checks for validate-all, also without the device: 0 or -errno. May be NULL. */
	int (*validate)(const struct deadline *deadline, struct fence_answer *answer);
	/* Writes in a few words which device it is and how it is reached. May be NULL. */
	void (*describe)(char *text, size_t size);
};

/*
 * Performs the action that the options name and returns the exit code. Keeps the fence agent API of
 * pacemaker's fencer: its actions, options on standard input or on the command line, exit codes 0,
 * 1 and 2 (off). A plug counts as off only when it was read back as off.
 */
int fencing_main(const struct fence_agent *agent, int argc, char **argv);

/* The common parameters. */

#define FENCING_ROWS 56

/*
 * Scope of a parameter that no verdict depends on, neither which plug is switched nor whether it is
 * off: a bad value is said and ignored, for the node must be fenced all the same.
 */
#define FENCING_MINOR OCF_DEGRADED

/* Times are milliseconds. */
struct fencing_settings {
	const char *action, *plug, *nodename;
	const char *plug_separator, *separator, *disable_timeout, *debug_file;
	long power_timeout, power_wait, login_timeout, shell_timeout, status_sleep, delay,
		role_delay, dump_wait;
	long retry_on, verbose_level;
	bool verbose, quiet, explain, help, version;
};

struct fencing_login {
	const char *ip, *username, *password, *password_script, *password_file;
	long port;
	bool port_as_ip;
};

/* Where parameters go that the replaced program has, and that have no effect here. */
struct fencing_unused {
	const char *text;
	bool flag;
};

/* Rows of such a parameter: its name, `why` it has no effect, then more fields. */
#define FENCING_UNUSED(option, why, ...)                                                           \
	{                                                                                          \
		.name = option, .str = &fencing_unused.text, .scope = FENCING_MINOR,               \
		.summary = why, ##__VA_ARGS__                                                      \
	}
#define FENCING_UNUSED_FLAG(option, why, ...)                                                      \
	{                                                                                          \
		.name = option, .flag = &fencing_unused.flag, .fallback = "false",                 \
		.scope = FENCING_MINOR, .summary = why, ##__VA_ARGS__                              \
	}

/* The row of an agent with the action diag. */
#define FENCING_DUMP_WAIT                                                                           \
	{                                                                                           \
		.name = "dump_wait", .ms = &fencing_settings.dump_wait, .max = 3600000,             \
		.fallback = "30", .scope = FENCING_MINOR,                                           \
		.summary =                                                                          \
			"With diag from Pacemaker's fencer: how long the node may write its crash " \
			"dump before it is powered off.",                                           \
		.text = "The fencer's timeout must be longer."                                      \
	}

extern struct fencing_settings fencing_settings;
extern struct fencing_login fencing_login;
extern struct fencing_unused fencing_unused;

/*
 * All parameters of a program, its own first; an empty row ends them. A row of the program replaces
 * the common one of the same name, and takes its letter from any other common one.
 */
const struct param *fencing_rows(const struct fence_agent *agent);

/* The running program's row of this name, for param_blame(). */
const struct param *fencing_row(const char *name);

/* True for a parameter without effect. */
bool fencing_is_unused(const struct param *row);

/* Name of the action with this number, in the order of the metadata; NULL after the last one. */
const char *fencing_action(const struct fence_agent *agent, int index);

/* Metadata of the fence agent API, in which each alias is a deprecated parameter of its own. */
void fencing_metadata_print(const struct fence_agent *agent, const struct param *rows, FILE *to);

/* What --help prints. */
void fencing_metadata_help(const struct fence_agent *agent, const struct param *rows, FILE *to);

/* A manual page for section 8 in man(7) macros. */
void fencing_metadata_man(const struct fence_agent *agent, const struct param *rows, FILE *to);

/* What bash completes. */
void fencing_metadata_completion(
	const struct fence_agent *agent, const struct param *rows, FILE *to);

/* The options as they are read, for ringd and relevo, too. */

struct fencing_input {
	const struct param *rows;
	const char *letters;              /* of struct fence_agent, or NULL */
	const char *values[FENCING_ROWS]; /* one for each row; they point into the input */
	char unknown[64];                 /* the first name that is no parameter, or "" */
	int broken;                       /* the first line that is not name=value, or 0 */
	int misnamed;           /* the first line whose name can be no parameter's, or 0 */
	const char *empty;      /* a parameter with an empty value, action before others */
	bool has_action;        /* by this name, and not by its old one */
	const char *fixed_plug; /* the plug by an old name, such as port, or NULL */
	char **operands;        /* not NULL: a command line may have some; gets the first */
	/*
	 * NULL, or a function that sees each value of a command line before it replaces `earlier`
	 * (NULL: none). `is_next_word` is true for "--name value". The function may change *value,
	 * and returns NULL, or the reason to refuse the command line.
	 */
	const char *(*review)(struct fencing_input *input, const struct param *row,
		const char *earlier, char **value, bool is_next_word);
	void *review_data;
};

/*
 * Reads `size` bytes of lines name=value. They are changed, and `values` points into them. Ignored
 * are empty lines, comments (#), white space around a line, quotes around a value and a byte-order
 * mark; '-' in a name is '_'. An unknown name is noted in `unknown` and ignored, as the fence agent
 * API wants it. The action by its old name, option, does not count beside pacemaker's: its monitor
 * would fence for who has written option=off into a device. A plug by an old name wins over one
 * that is the node's own name: that is what pacemaker adds to a device whose options have no
 * `plug`. 0, or -EINVAL if there is a zero byte.
 */
int fencing_take_lines(struct fencing_input *input, char *lines, size_t size);

/*
 * Reads a command line: -n value, --name=value or --name value, with '-' or '_' in a name; a flag
 * needs no value. Overwrites secrets in `argv`, where ps shows them. 0, -ENOMEM, or -EINVAL with
 * the reason in `problem`.
 */
int fencing_take_arguments(
	struct fencing_input *input, int argc, char **argv, char *problem, size_t size);

/* The value of a parameter, or NULL. A param_source for param_load_from(). */
const char *fencing_value(const char *name, const void *input);

/* The power of plugs. */

#define FENCING_PLUGS 64

struct fencing_plugs {
	const struct fence_agent *agent;
	const char *names[FENCING_PLUGS]; /* a device with only one plug: names[0] is NULL */
	int count;
	bool by_fencer;             /* fencing_by_fencer(), which ends what takes too long */
	bool holds_up;              /* the cluster waits for the end, and not for the result */
	struct fence_answer answer; /* the device's last one */
};

/* True if pacemaker's fencer is the caller: success then means to the cluster that a node is off.
 */
bool fencing_by_fencer(void);

/* "on", "off", or "unknown" for whatever is neither. */
const char *fencing_power_name(int power);

/* Waits for so many ms. */
void fencing_wait(long ms);

/* Deadline of one conversation with the device: login_timeout and shell_timeout. */
struct deadline fencing_deadline(void);

/*
 * Reads all plugs. FENCE_ON if one is on; FENCE_OFF if all are off; FENCE_PENDING or FENCE_UNDONE
 * of the first one that reads so; -errno of the first one that cannot be read.
 */
int fencing_read(struct fencing_plugs *plugs);

/*
 * Switches all plugs and waits until all read so. 0; 1 if they did before. -ETIMEDOUT if one has
 * not become so in time, -ECANCELED if somebody took the command back, or another -errno; the
 * reason is in `answer`.
 */
int fencing_switch(struct fencing_plugs *plugs, bool on);

/* The delay is how long a fence agent waits before off and reboot, in ms. */

#define WORKLOAD_WORDS 64 /* bytes of workload_format() with their end */

struct workload {
	int guests, volumes;
};

/*
 * Counts what runs on this node: guests of qemu by libvirt's files NAME.pid, guests of Xen by its
 * list of domains, guests of other drivers by the records of the agent domain, and volumes of DRBD.
 */
void workload_look(struct workload *ret);

/* Pure: counts the volumes that are Primary and UpToDate in the text of /proc/drbd of 8.4. */
int workload_volumes(const char *proc);

/* Pure: true if a libvirt URI means this node and a driver that is neither qemu nor Xen. */
bool workload_is_other(const char *uri);

/* "2 guests, 1 primary volume", or "nothing". Returns `text`. */
char *workload_format(const struct workload *workload, char text[WORKLOAD_WORDS]);

/* True for the actions that wait, off and reboot, in upper or lower case. */
bool fencing_delays(const char *action);

/*
 * Pure: how much of role_delay a node waits: role_delay / (1 + n), where n counts what runs on it.
 * When two nodes fence each other, the one that runs more is the first.
 */
long fencing_delay_share(long role_delay, const struct workload *workload);

/* Waits for `delay` and the share of role_delay, counted from the instant `began`. */
void fencing_delay(long long began);

/* What is said of an action. */

#define RECEIPT_MAX 1000 /* fits into one line of the system log */

struct receipt {
	const char *program, *action, *device;
	const char *plug, *node; /* what was fenced; NULL: no name was given */
	const char *host;        /* on which the program ran */
	const char *caller;      /* the service or program that asked for it */
	bool done;
	const char *state;    /* "on", "off" or "unknown", as the plug was read last */
	const char *evidence; /* the device's last answer, or the reason of the failure */
	time_t begun;
	long took; /* ms */
};

/* Writes the receipt as a JSON object on one line. Texts that are too long end with "...". */
void receipt_format(const struct receipt *receipt, char line[RECEIPT_MAX]);

#define FENCING_FAILED 1

/*
 * Prints on standard error why the action failed, with the arguments of ocf_fail(), and if `logged`
 * also to the log. Returns FENCING_FAILED.
 */
int fencing_fail(const struct fence_agent *agent, bool logged, int errnum, const char *hint,
	const char *format, ...) __attribute__((format(printf, 5, 6)));

/* Logs the receipt of a fencing that began `took` ms ago. */
void fencing_receipt(const struct fencing_plugs *plugs, const char *action, bool done,
	const char *state, long took);

/* Prints the steps of an action that uses the device, for the parameter explain. */
void fencing_explain(const struct fencing_plugs *plugs, const char *action);

#endif
