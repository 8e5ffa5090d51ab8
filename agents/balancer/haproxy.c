// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * How the agent talks to HAProxy: commands on the master CLI socket (HAProxy's management guide,
 * sections 9.3 "Unix Socket commands" and 9.4 "Master CLI"), and parsers for its answers and for
 * what it writes on standard error.
 */
#include <ctype.h>
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "balancer_health.h"
#include "balancer_listen.h"
#include "balancer_process.h"
#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/process.h"
#include "haproxy.h"
#include "net/stream.h"

/* The pause before a reload is asked for again, in ms. */
#define PAUSE 20
/* The time that the master gets to refuse a repeated reload, in ms. */
#define REFUSAL_TIMEOUT 1000
/* The most bytes that are read of the master's environment. */
#define ENVIRONMENT_MAX (4 * 1024 * 1024)

/* Bytes of a command line; HAProxy's own limit is its tune.bufsize, 16384 by default. */
#define COMMAND_MAX 8192

#define SECONDS_OF_DAY 86400

static bool begins(const char *text, const char *with)
{
	return strncmp(text, with, strlen(with)) == 0;
}

/* The start of the line after this one, or its end if it is the last. */
static const char *next_line(const char *line)
{
	line += strcspn(line, "\n");
	return *line ? line + 1 : line;
}

/* Reads the digits at `*text` and moves it behind them; false if there are none. */
static bool read_number(const char **text, long *ret)
{
	char *end;

	if (!isdigit((unsigned char)**text))
		return false;
	errno = 0;
	*ret = strtol(*text, &end, 10);
	*text = end;
	return errno == 0;
}

struct row {
	long pid, reloads, failed;
};

/* Moves behind a column and the blanks after it; "[was: 1]" is one column. */
static const char *skip_column(const char *line)
{
	if (*line == '[')
		line += strcspn(line, "]\n");
	line += strcspn(line, " \t\n");
	return line + strspn(line, " \t");
}

/*
 * Reads a line such as "8   master   2 [failed: 1]   0d00h00m03s   2.6.12" if it is of `type`.
 * `relative`: there is a column with the relative PID before the reloads.
 */
static bool read_process(const char *line, const char *type, bool relative, struct row *ret)
{
	static const char failed[] = "[failed: ";

	if (!read_number(&line, &ret->pid) || ret->pid <= 0 || ret->pid > 0x7fffffff)
		return false;
	line += strspn(line, " \t");
	if (!begins(line, type))
		return false;
	line += strlen(type);
	if (*line != ' ' && *line != '\t')
		return false;
	line += strspn(line, " \t");
	if (relative)
		line = skip_column(line);
	if (!read_number(&line, &ret->reloads))
		return false;
	line += strspn(line, " \t");
	ret->failed = 0;
	if (begins(line, failed)) {
		line += strlen(failed);
		return read_number(&line, &ret->failed);
	}
	return true;
}

/*
 * The answer to "show proc". After a reload that failed, the worker that still serves is under
 * "# workers" in versions 2.5 to 3.0, and under "# old workers" in all others.
 */
struct haproxy_processes {
	pid_t master, worker; /* worker: the one under "# workers"; 0: none */
	long reloads, failed; /* failed: how many reloads in a row (since 2.5) */
	pid_t newest_old;     /* the one under "# old workers" with the fewest reloads; 0: none */
};

static void add_old_worker(struct haproxy_processes *found, const struct row *row, long *fewest)
{
	if (!found->newest_old || row->reloads < *fewest) {
		found->newest_old = (pid_t)row->pid;
		*fewest = row->reloads;
	}
}

/* 0, or -EBADMSG. */
static int haproxy_parse_processes(const char *text, struct haproxy_processes *ret)
{
	static const char column[] = "<relative PID>"; /* before version 2.5 */
	struct haproxy_processes found = { 0 };
	bool old = false, relative = false;
	long fewest = 0;

	for (const char *line = text; *line; line = next_line(line)) {
		struct row row;

		if (begins(line, "# programs") || begins(line, "# old programs"))
			break; /* a program may have the name "worker" */
		if (*line == '#') {
			old = begins(line, "# old workers");
			relative |=
				memmem(line, strcspn(line, "\n"), column, strlen(column)) != NULL;
		} else if (read_process(line, "master", relative, &row)) {
			found.master = (pid_t)row.pid;
			found.reloads = row.reloads;
			found.failed = row.failed;
		} else if (read_process(line, "worker", relative, &row)) {
			if (old)
				add_old_worker(&found, &row, &fewest);
			else
				found.worker = (pid_t)row.pid;
		}
	}
	if (!found.master)
		return -EBADMSG;
	*ret = found;
	return 0;
}

/* The number behind "NAME: " in "show info". 0 or -EBADMSG. */
static int haproxy_parse_info(const char *text, const char *name, long long *ret)
{
	size_t length = strlen(name);

	for (const char *line = text; *line; line = next_line(line)) {
		const char *value = line + length;
		long number;

		if (!begins(line, name) || value[0] != ':' || value[1] != ' ')
			continue;
		value += 2;
		if (!read_number(&value, &number))
			return -EBADMSG;
		*ret = number;
		return 0;
	}
	return -EBADMSG;
}

/*
 * Copies a field of a CSV line, which may be quoted (RFC 4180). Returns the start of the next, or
 * the end of the text: a line feed ends the line.
 */
static const char *read_field(const char *at, char *ret, size_t size)
{
	bool quoted = *at == '"';
	size_t used = 0;

	if (quoted)
		at++;
	while (*at && *at != '\n') {
		if (quoted && *at == '"' && *++at != '"')
			quoted = false;
		if (!quoted && (*at == ',' || *at == '\n' || !*at))
			break;
		if (used + 1 < size)
			ret[used++] = *at;
		at++;
	}
	ret[used] = '\0';
	return *at == ',' ? at + 1 : at + strlen(at);
}

/* The columns of a haproxy_stat in the answer, which is CSV. */
enum haproxy_column {
	HAPROXY_PROXY,
	HAPROXY_SERVER,
	HAPROXY_STATUS,
	HAPROXY_CHECK,
	HAPROXY_COLUMNS
};

/* Reads the first line, which names the columns. False if that is no such line. */
static bool haproxy_parse_stat_head(const char *line, int ret_columns[HAPROXY_COLUMNS])
{
	static const char *const names[HAPROXY_COLUMNS] = {
		[HAPROXY_PROXY] = "pxname",
		[HAPROXY_SERVER] = "svname",
		[HAPROXY_STATUS] = "status",
		[HAPROXY_CHECK] = "check_status",
	};
	int found = 1 << HAPROXY_CHECK; /* optional */

	ret_columns[HAPROXY_CHECK] = -1;
	if (!begins(line, "# "))
		return false;
	line += 2;
	for (int number = 0; *line; number++) {
		char field[64];

		line = read_field(line, field, sizeof(field));
		for (int i = 0; i < HAPROXY_COLUMNS; i++) {
			if (strcmp(field, names[i]) == 0) {
				ret_columns[i] = number;
				found |= 1 << i;
			}
		}
	}
	return found == (1 << HAPROXY_COLUMNS) - 1;
}

/* One line of "show stat"; the texts are cut to fit. */
struct haproxy_stat {
	char proxy[64], server[64]; /* server: FRONTEND or BACKEND for a proxy as a whole */
	char status[32];            /* "UP", "DOWN 1/2", "no check", "MAINT", "DRAIN", "OPEN" ... */
	char check[16];             /* "L7OK"; "INI" or "* INI" before the first result */
};

/* Reads one of the other lines. False if it is empty. */
static bool haproxy_parse_stat(
	const char *line, const int columns[HAPROXY_COLUMNS], struct haproxy_stat *ret)
{
	const struct {
		char *text;
		size_t size;
	} fields[HAPROXY_COLUMNS] = {
		[HAPROXY_PROXY] = { ret->proxy, sizeof(ret->proxy) },
		[HAPROXY_SERVER] = { ret->server, sizeof(ret->server) },
		[HAPROXY_STATUS] = { ret->status, sizeof(ret->status) },
		[HAPROXY_CHECK] = { ret->check, sizeof(ret->check) },
	};
	char unused[1];

	if (!*line)
		return false;
	*ret = (struct haproxy_stat){ 0 };
	for (int number = 0; *line; number++) {
		int i = 0;

		while (i < HAPROXY_COLUMNS && columns[i] != number)
			i++;
		line = i < HAPROXY_COLUMNS ? read_field(line, fields[i].text, fields[i].size)
					   : read_field(line, unused, sizeof(unused));
	}
	return true;
}

/* True if the line is of a server. */
static bool haproxy_is_server(const struct haproxy_stat *stat)
{
	return strcmp(stat->server, "FRONTEND") != 0 && strcmp(stat->server, "BACKEND") != 0 &&
	       strcmp(stat->status, "OPEN") != 0;
}

/*
 * What the server does; the texts are in HAProxy's management guide, section 9.1, column "status".
 * One without an address, as its name does not resolve, is SERVER_UNUSED: only haproxy_is_slot()
 * tells whether it is meant to have one.
 */
static enum server_state haproxy_server_state(const struct haproxy_stat *stat)
{
	if (begins(stat->status, "UP") || strcmp(stat->status, "no check") == 0)
		return SERVER_UP;
	if (strcmp(stat->status, "MAINT (resolution)") == 0)
		return SERVER_UNUSED;
	/* NOLB: the server itself asks for no new sessions ("http-check disable-on-404"). */
	if (begins(stat->status, "MAINT") || begins(stat->status, "DRAIN") ||
		begins(stat->status, "NOLB"))
		return SERVER_RESTING;
	return SERVER_DOWN;
}

/* Copies the next word of a line without its quotes, and moves behind it; false: there is none. */
static bool take_word(const char **line, char *ret, size_t size)
{
	size_t used = 0;

	*line += strspn(*line, " \t");
	for (; **line && !strchr(" \t\r\n#", **line); (*line)++)
		if (used + 1 < size && **line != '"' && **line != '\'')
			ret[used++] = **line;
	ret[used] = '\0';
	return used > 0;
}

/* The lines "server-template" of a configuration. All zero is none; free `list`. */
struct haproxy_templates {
	struct haproxy_template {
		char proxy[64], prefix[64]; /* cut to fit as those of a haproxy_stat */
	} * list;
	size_t count;
	bool read; /* there was a configuration */
};

/* Adds those in the text of a file to the haproxy_templates in `data`. */
static void haproxy_add_templates(const char *text, void *data)
{
	struct haproxy_templates *templates = data;
	struct haproxy_template found = { 0 };

	templates->read = true;
	for (const char *line = text; *line; line = next_line(line)) {
		struct haproxy_template *larger;
		char word[32];

		if (!take_word(&line, word, sizeof(word)))
			continue;
		if (strcmp(word, "backend") == 0 || strcmp(word, "listen") == 0)
			take_word(&line, found.proxy, sizeof(found.proxy));
		if (strcmp(word, "server-template") != 0 ||
			!take_word(&line, found.prefix, sizeof(found.prefix)))
			continue;
		larger = reallocarray(templates->list, templates->count + 1, sizeof(*larger));
		if (!larger)
			return;
		templates->list = larger;
		larger[templates->count++] = found;
	}
}

/* True if the server is one of those that such a line makes. */
static bool haproxy_is_slot(
	const struct haproxy_templates *templates, const struct haproxy_stat *stat)
{
	if (!templates->read)
		return true; /* in doubt nothing is lost */
	for (size_t i = 0; i < templates->count; i++) {
		const struct haproxy_template *one = &templates->list[i];

		/* A variable in a name may stand for anything. */
		if ((strchr(one->proxy, '$') || strcmp(stat->proxy, one->proxy) == 0) &&
			(strchr(one->prefix, '$') || begins(stat->server, one->prefix)))
			return true;
	}
	return false;
}

/* A peer of stick tables in the answer to "show peers". */
struct haproxy_peer {
	char name[64];
	bool established;
};

/*
 * Reads a line of the answer to "show peers". False if it is not of a remote peer.
 * "  0x55d0: id=NAME(remote,active) addr=... last_status=ESTA last_hdshk=3s"; in version 2.2
 * "  0x55d0: id=NAME(remote) addr=... status=ESTA reconnect=3s"
 */
static bool haproxy_parse_peer(const char *line, struct haproxy_peer *ret)
{
	const char *name = strstr(line, ": id="), *mark = strstr(line, "(remote");

	if (!name || !mark || mark < name + 5)
		return false;
	name += 5;
	snprintf(ret->name, sizeof(ret->name), "%.*s", (int)(mark - name), name);
	ret->established = strstr(line, "status=ESTA") != NULL;
	return true;
}

/*
 * Finds the message in a line of standard error, after "[ALERT]    (78) : " and "config : ". NULL
 * if the line is no alert (or no warning), or only says that there were errors.
 */
static const char *haproxy_find_message(const char *line, bool warning)
{
	const char *kind = warning ? "[WARNING]" : "[ALERT]";

	if (!begins(line, kind))
		return NULL;
	line += strlen(kind);
	line += strcspn(line, ":\n");
	line += strspn(line, ": ");
	line += begins(line, "config : ") ? 9 : 0;
	return begins(line, "Error(s) found in") || begins(line, "Fatal errors found in") ? NULL
											  : line;
}

/*
 * "could not resolve address 'NAME'" for a server, else "invalid address: 'NAME' in 'NAME:PORT'".
 * It also says so of what is no name.
 */
bool haproxy_is_unresolved(const char *message)
{
	const char *name = strstr(message, "could not resolve address '");
	size_t length;

	if (!name)
		name = strstr(message, "invalid address: '");
	if (!name)
		return false;
	name = strchr(name, '\'') + 1;
	length = strcspn(name, "'");
	return strcspn(name, ":") > length && strspn(name, "0123456789.") < length;
}

/*
 * Sends a command to the master's socket or, with `worker`, through it to the present worker.
 * Returns as control_ask(); -EBADMSG when HAProxy does not know the command or has no such worker.
 */
static ssize_t send_command(const char *socket, bool worker, const char *command,
	const struct deadline *deadline, char **ret_answer)
{
	auto_free char *answer = NULL;
	char line[256];
	int length = snprintf(line, sizeof(line), "%s%s\n", worker ? "@1 " : "", command);
	ssize_t r = control_ask(socket, line, (size_t)length, deadline, &answer);

	if (r < 0)
		return r;
	if (begins(answer, "Unknown command") || begins(answer, "Can't find the target") ||
		begins(answer, "Permission denied"))
		return -EBADMSG;
	*ret_answer = answer;
	answer = NULL;
	return r;
}

/*
 * Finds out why the last reload failed. Since version 2.7 the master keeps its messages; before,
 * what the check of the configuration does not notice is mostly a port that another process has.
 */
static void get_fault(const struct balancer *balancer, pid_t worker,
	const struct deadline *deadline, char ret[BALANCER_FAULT_MAX])
{
	auto_free char *answer = NULL;

	ret[0] = '\0';
	if (send_command(balancer->socket, false, "show startup-logs", deadline, &answer) < 0) {
		balancer_listen_find_rival(balancer, worker, deadline, ret, BALANCER_FAULT_MAX);
		return;
	}
	for (const char *line = answer; *line; line = next_line(line)) {
		const char *alert = haproxy_find_message(line, false);

		if (!alert)
			continue;
		snprintf(ret, BALANCER_FAULT_MAX, "%.*s", (int)strcspn(alert, "\n"), alert);
		return;
	}
}

/*
 * The worker that accepts connections, 0 if there is none. `info` has the answer to "@1 show info",
 * which the worker with the fewest reloads gives, or no such answer. A reload that is under way or
 * has failed leaves the previous worker in service, although it may be listed as an old one.
 */
static pid_t haproxy_find_worker(const struct haproxy_processes *processes, const char *info)
{
	long long pid, stopping;

	if (haproxy_parse_info(info, "Pid", &pid) < 0 ||
		haproxy_parse_info(info, "Stopping", &stopping) < 0)
		return processes->worker || !processes->failed ? processes->worker
							       : processes->newest_old;
	return stopping ? processes->worker : (pid_t)pid;
}

static int haproxy_get_view(
	const struct balancer *balancer, const struct deadline *deadline, struct balancer_view *ret)
{
	auto_free char *answer = NULL;
	struct haproxy_processes processes;
	struct balancer_view view = { 0 };
	ssize_t r =
		send_command(balancer->socket, false, "show proc;@1 show info", deadline, &answer);

	if (r < 0)
		return (int)r;
	if (haproxy_parse_processes(answer, &processes) < 0)
		return -EBADMSG;
	/*
	 * Not the process that SO_PEERCRED names: before version 2.5 that one listened and ended
	 * when HAProxy went to the background.
	 */
	view.main = processes.master;
	view.worker = haproxy_find_worker(&processes, answer);
	view.reloads = processes.reloads;
	view.stale = processes.failed > 0 || (view.worker && !processes.worker);
	if (haproxy_parse_info(answer, "CurrConns", &view.sessions) < 0 && processes.worker)
		return -EBADMSG;
	if (haproxy_parse_info(answer, "Listeners", &view.listeners) < 0)
		view.listeners = -1;
	if (view.stale)
		get_fault(balancer, view.worker, deadline, view.fault);
	*ret = view;
	return 0;
}

/* A line is "unix@/run/haproxy/admin.sock admin all". */
static bool haproxy_is_control(
	const struct balancer *balancer, const char *path, const struct deadline *deadline)
{
	auto_free char *answer = NULL;

	if (send_command(balancer->socket, true, "show cli sockets", deadline, &answer) < 0)
		return true;
	for (const char *line = answer; *line; line = next_line(line)) {
		line += begins(line, "unix@") ? 5 : 0;
		if (begins(line, path) && line[strlen(path)] == ' ')
			return true;
	}
	return false;
}

/* What is read of the answers to "show stat" and "show peers". */
struct report {
	const struct balancer *balancer;
	struct balancer_health *health;
	struct haproxy_templates templates; /* are read when the first server needs them */
	int columns[HAPROXY_COLUMNS];
	bool begun, valid; /* the first line was read, and it names the columns */
};

/* A server whose name has no address is lost, but for a free slot of a server-template. */
static enum server_state get_state(struct report *report, const struct haproxy_stat *stat)
{
	enum server_state state = haproxy_server_state(stat);

	if (state == SERVER_UP && strcmp(stat->status, "no check") == 0)
		return SERVER_UNCHECKED;
	if (state == SERVER_UP && strstr(stat->check, "INI"))
		return SERVER_PENDING;
	if (state != SERVER_UNUSED)
		return state;
	if (!report->templates.read)
		balancer_read_config(report->balancer, haproxy_add_templates, &report->templates);
	return haproxy_is_slot(&report->templates, stat) ? SERVER_UNUSED : SERVER_DOWN;
}

static void read_stat(const char *line, void *data)
{
	struct report *report = data;
	struct haproxy_stat stat;

	if (!report->begun) {
		report->begun = true;
		report->valid = haproxy_parse_stat_head(line, report->columns);
	} else if (report->valid && haproxy_parse_stat(line, report->columns, &stat) &&
		   haproxy_is_server(&stat)) {
		balancer_health_add_server(
			report->health, stat.proxy, stat.server, get_state(report, &stat));
	}
}

static void read_peer(const char *line, void *data)
{
	struct haproxy_peer peer;

	if (haproxy_parse_peer(line, &peer) && !peer.established)
		balancer_health_add_peer(((struct report *)data)->health, peer.name);
}

/* The files that HAProxy names, each with its end. */
struct names {
	char *text;
	size_t size;
	int error; /* 0 or -errno */
};

struct certificates {
	struct balancer_health *health;
	char name[192]; /* the file that is being reported; cut to fit */
};

/* Lines that begin with '#' are headings, with '*' an update that is not yet in use. */
static void add_name(const char *line, void *data)
{
	struct names *names = data;
	size_t length = strlen(line) + 1;
	char *larger;

	if (*line == '#' || *line == '*' || !*line || names->error)
		return;
	larger = realloc(names->text, names->size + length);
	if (!larger) {
		names->error = -ENOMEM;
		return;
	}
	memcpy(larger + names->size, line, length);
	names->text = larger;
	names->size += length;
}

/* Adds the command for one file. False if there is no more room for it. */
static bool add_command(char *command, size_t *used, const char *name)
{
	static const char show[] = "@1 show ssl cert ";

	if (*used + strlen(show) + 2 * strlen(name) + 3 > COMMAND_MAX)
		return false;
	*used += (size_t)snprintf(
		command + *used, COMMAND_MAX - *used, "%s%s", *used ? ";" : "", show);
	for (; *name; name++) {
		if (strchr(" \t;\\", *name))
			command[(*used)++] = '\\';
		command[(*used)++] = *name;
	}
	command[*used] = '\0';
	return true;
}

/* Pure: the time in "notAfter: Sep 13 21:20:24 2030 GMT"; -1 for another line. */
static time_t haproxy_parse_not_after(const char *line)
{
	static const char label[] = "notAfter: ";
	struct tm end = { 0 };

	if (strncmp(line, label, strlen(label)) != 0 ||
		!strptime(line + strlen(label), "%b %d %T %Y", &end))
		return -1;
	return timegm(&end);
}

static void read_certificate(const char *line, void *data)
{
	static const char label[] = "Filename: ";
	struct certificates *report = data;
	time_t end = haproxy_parse_not_after(line);
	const char *slash = strrchr(line, '/');
	char words[224], day[16];
	struct tm date;

	if (strncmp(line, label, strlen(label)) == 0)
		snprintf(report->name, sizeof(report->name), "%s",
			slash ? slash + 1 : line + strlen(label));
	if (end == -1 || (end - time(NULL)) / SECONDS_OF_DAY >= report->health->certificate_days)
		return;
	gmtime_r(&end, &date);
	strftime(day, sizeof(day), "%F", &date);
	snprintf(words, sizeof(words), "%s on %s", report->name, day);
	balancer_health_add_certificate(report->health, words);
}

/*
 * Adds to the health the certificates that are valid for fewer than its `certificate_days`. 0 or
 * -errno.
 */
static int haproxy_get_certificates(const struct balancer *balancer,
	const struct deadline *deadline, struct balancer_health *health)
{
	static const char list[] = "@1 show ssl cert\n";
	struct certificates report = { .health = health };
	struct names names = { 0 };
	int r = control_lines(balancer->socket, list, strlen(list), deadline, add_name, &names);
	auto_free char *text = names.text;

	if (r == 0)
		r = names.error;
	for (const char *name = text; r == 0 && name && name < text + names.size;) {
		char command[COMMAND_MAX + 1] = "";
		size_t used = 0;

		while (name < text + names.size && add_command(command, &used, name))
			name += strlen(name) + 1;
		if (used == 0) {
			name += strlen(name) + 1; /* longer than any path */
			continue;
		}
		command[used++] = '\n';
		r = control_lines(
			balancer->socket, command, used, deadline, read_certificate, &report);
	}
	return r;
}

static int haproxy_get_health(const struct balancer *balancer, const struct deadline *deadline,
	struct balancer_health *ret)
{
	/* Of all proxies (-1) the servers (4), each of them (-1). */
	static const char stats[] = "@1 show stat -1 4 -1\n", peers[] = "@1 show peers\n";
	struct report report = { .balancer = balancer, .health = ret };
	int r = control_lines(balancer->socket, stats, strlen(stats), deadline, read_stat, &report);

	free(report.templates.list);
	if (r == 0 && !report.valid)
		r = -EBADMSG;
	balancer_health_end(ret);
	if (ret->servers_only)
		return r;
	if (r == 0)
		r = control_lines(
			balancer->socket, peers, strlen(peers), deadline, read_peer, &report);
	if (r == 0 && ret->certificate_days)
		r = haproxy_get_certificates(balancer, deadline, ret);
	return r;
}

static int haproxy_reload(const struct balancer *balancer, const struct deadline *deadline)
{
	for (;;) {
		auto_free char *answer = NULL;
		ssize_t r = send_command(balancer->socket, false, "reload", deadline, &answer);

		/*
		 * The reload has begun although there is no answer. Before version 2.7 the master
		 * may close the socket first; later versions answer when the reload is complete.
		 */
		if (r == -ECONNRESET || r == -EPIPE || r == -ETIMEDOUT)
			return 0;
		if (r < 0)
			return (int)r;
		/* Since version 3.1 it refuses one while it starts the worker of another. */
		if (!strstr(answer, "Another reload is still in progress"))
			return 0;
		if (deadline_left(deadline) < REFUSAL_TIMEOUT)
			return -EBUSY;
		poll(NULL, 0, PAUSE);
	}
}

/* The value of a variable in /proc/PID/environ, or NULL. */
static const char *find_variable(const char *environment, size_t size, const char *name)
{
	size_t length = strlen(name);

	for (const char *at = environment; at < environment + size; at += strlen(at) + 1)
		if (begins(at, name) && at[length] == '=')
			return at + length + 1;
	return NULL;
}

/*
 * True if the master process with this environment (of /proc/PID/environ) has not yet read its
 * configuration after a reload began: it then has no other workers than before. A reload executes
 * the master anew, with its workers in HAPROXY_PROCESSES as "...;pid=NUMBER;...". From version 2.5
 * to 3.0 it does so once more when it has started a new worker, or has failed to: with
 * HAPROXY_MWORKER_WAIT_ONLY, as older versions do after a failure alone.
 */
static bool haproxy_is_loading(
	const char *environment, size_t size, const struct process *workers, int count)
{
	const char *known = find_variable(environment, size, "HAPROXY_PROCESSES");

	if (!known || find_variable(environment, size, "HAPROXY_MWORKER_WAIT_ONLY"))
		return false;
	for (int i = 0; i < count; i++) {
		char pid[32];

		snprintf(pid, sizeof(pid), ";pid=%d;", (int)workers[i].pid);
		if (!strstr(known, pid))
			return false;
	}
	return true;
}

/*
 * Since version 3.1 the new worker reads the configuration. The master answers meanwhile, and the
 * previous worker is not told to stop before the new one is ready.
 */
static bool has_worker_to_replace(const char *socket, const struct deadline *deadline)
{
	auto_free char *answer = NULL, *info = NULL;
	struct haproxy_processes processes;
	long long stopping = 1;
	char command[64];

	if (send_command(socket, false, "show proc", deadline, &answer) < 0 ||
		haproxy_parse_processes(answer, &processes) < 0 || !processes.worker ||
		!processes.newest_old)
		return false;
	snprintf(command, sizeof(command), "@!%d show info", (int)processes.newest_old);
	return send_command(socket, false, command, deadline, &info) >= 0 &&
	       haproxy_parse_info(info, "Stopping", &stopping) == 0 && !stopping;
}

static bool haproxy_is_reloading(const struct balancer *balancer, const struct process *workers,
	int count, const struct deadline *deadline)
{
	auto_free char *environment = NULL;
	char path[64];
	size_t size;

	snprintf(path, sizeof(path), "/proc/%d/environ", (int)balancer->main.pid);
	environment = file_text(path, ENVIRONMENT_MAX, &size);
	if (environment && haproxy_is_loading(environment, size, workers, count))
		return true;
	return has_worker_to_replace(balancer->socket, deadline);
}

const struct balancer_program haproxy_program = {
	.name = "haproxy",
	.binary = "haproxy",
	.config = "/etc/haproxy/haproxy.cfg",
	.run = { "-W", "-D" },
	.check = { "-c" },
	.check_master = { "-c", "-W" },
	.socket_option = "-S",
	.generated = true,
	.soft_stop = SIGUSR1,
	.get_view = haproxy_get_view,
	.get_health = haproxy_get_health,
	.reload = haproxy_reload,
	.is_reloading = haproxy_is_reloading,
	.is_control = haproxy_is_control,
	.find_message = haproxy_find_message,
};
