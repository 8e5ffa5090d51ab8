// SPDX-License-Identifier: GPL-2.0-or-later
/* backup_snapshots: the work is done by remote/scripts/snapshots.sh. */
#include "verbs/backup/backup_snapshots.h"

#include <fcntl.h>
#include <sys/socket.h>

#include "cli/common.h"
#include "guest/guest_groups.h"
#include "remote/host_facts.h"
#include "remote/script_library.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "storage/disk_copy.h"

#define LVM_TIMEOUT_MS  300000
#define PEER_TIMEOUT_MS 30000

/* host_run() needs no ssh for a host that has this name too. */
#define THIS_HOST "localhost"

int backup_snapshots_plan(
	struct backup_snapshots *snapshots, bool is_local, long long size, char why[REASON_MAX])
{
	auto_free char *reply = host_run(THIS_HOST, THIS_HOST,
		shell_command("relevo_plan_snapshots %s %lld %p", is_local ? "local" : "unknown",
			size, &snapshots->devices),
		LVM_TIMEOUT_MS, why);
	char *rest = reply;

	for (int i = 0; reply && i < snapshots->devices.count; i++) {
		const struct words *row = words_split(rest ? strsep(&rest, "\n") : "");
		struct backup_snapshot *snapshot = &snapshots->snapshot[i];

		if (row->count != 3) {
			snprintf(why, REASON_MAX, "LVM does not report the volume of '%s'",
				snapshots->devices.word[i]);
			return -1;
		}
		snapshot->group =
			arena_printf("%.*s", (int)strcspn(row->word[0], "/"), row->word[0]);
		snapshot->path = arena_printf(
			"/dev/%s/backup-%s-%d", snapshot->group, snapshots->uuid, i + 1);
		snapshot->size = strtoll(row->word[1], NULL, 10);
		words_add(&snapshots->arguments, snapshots->devices.word[i]);
		words_add(&snapshots->arguments, row->word[0]);
		words_add(&snapshots->arguments, row->word[2]);
	}
	return reply ? 0 : -1;
}

/* If the WWNs cannot tell a shared group from that of a cloned host, the transport decides. */
static bool is_shared(const struct host_group *own, const struct host_facts *peer)
{
	for (const struct host_group *other = peer->group;
		other && other < peer->group + peer->groups; other++) {
		enum group_match match = guest_compare_groups(own, other->uuid, other->wwns);

		if (match == GROUP_SAME)
			return true;
		if (match == GROUP_SAME_UUID &&
			arena_own(host_run(THIS_HOST, THIS_HOST,
				shell_command("relevo_is_san_group %s", own->name), LVM_TIMEOUT_MS,
				NULL)))
			return true;
	}
	return false;
}

/* A host that is down changes no metadata, and must not prevent the backups of the others. */
int backup_snapshots_check_group(const char *group, const struct words *peers, char why[REASON_MAX])
{
	const struct commands query = shell_command("relevo_group_facts");
	const char *reply = arena_own(host_run(THIS_HOST, THIS_HOST, query, LVM_TIMEOUT_MS, why));
	const struct host_call *calls;
	const struct host_group *own;
	struct host_facts here;
	int r = 0;

	if (!reply)
		return -1;
	host_facts_parse(&here, THIS_HOST, reply);
	own = host_find_group(&here, group);
	if (!own) {
		snprintf(why, REASON_MAX, "LVM does not report the volume group '%s'", group);
		return -1;
	}
	calls = host_ask_each(THIS_HOST, peers, query, PEER_TIMEOUT_MS);
	for (int i = 0; i < peers->count; i++) {
		struct host_facts peer;

		host_facts_parse(&peer, calls[i].host, calls[i].text);
		if (is_shared(own, &peer)) {
			snprintf(why, REASON_MAX,
				"%s sees the volume group '%s' too, so a snapshot in it is unsafe",
				calls[i].host, group);
			r = -1;
		} else if (calls[i].status != 0) {
			cli_report(calls[i].host,
				"cannot tell whether it sees the volume group '%s': %s", group,
				calls[i].why);
		}
	}
	return r;
}

/* An lvcreate that is killed can leave the VM's volume suspended, and its I/O would hang. */
static int run_shell(int socket, void *program)
{
	for (int standard = 0; standard < 3; standard++)
		dup2(socket, standard);
	if (chdir("/") == 0)
		execl("/bin/sh", "sh", "-c", (const char *)program, "sh", "", (char *)NULL);
	return 1;
}

/* The rest of the next line that begins with `word`; or NULL at the end, and the first message. */
static const char *await_reply(
	const struct backup_snapshots *snapshots, const char *word, char why[REASON_MAX])
{
	char line[REASON_MAX];

	*why = '\0';
	while (fgets(line, sizeof(line), snapshots->replies)) {
		line[strcspn(line, "\n")] = '\0';
		if (strncmp(line, word, strlen(word)) == 0)
			return arena_printf("%s", line + strlen(word));
		if (!*why)
			memcpy(why, line, sizeof(line));
		else if (*line)
			cli_report(snapshots->guest, "%s", line);
	}
	if (!*why)
		snprintf(why, REASON_MAX, "the shell that holds its snapshots was killed");
	return NULL;
}

static void await_shell(struct backup_snapshots *snapshots)
{
	char line[REASON_MAX];

	while (fgets(line, sizeof(line), snapshots->replies))
		cli_report(snapshots->guest, "%.*s", (int)strcspn(line, "\n"), line);
	fclose(snapshots->replies);
	guardian_end(&snapshots->shell);
}

long backup_snapshots_create(struct backup_snapshots *snapshots, int id, char why[REASON_MAX])
{
	const char *program = arena_printf("%s%s", script_preamble,
		shell_program(shell_command("relevo_hold_snapshots %s %d %p", snapshots->uuid, id,
			&snapshots->arguments)));
	int r = guardian_start(&snapshots->shell, run_shell, (void *)program);
	const char *took;

	if (r < 0) {
		snprintf(why, REASON_MAX, "cannot start a process: %s", strerror(-r));
		return -1;
	}
	snapshots->replies = fdopen(fcntl(snapshots->shell.socket, F_DUPFD_CLOEXEC, 0), "r");
	if (!snapshots->replies)
		abort();
	took = await_reply(snapshots, "ready ", why);
	if (!took) {
		await_shell(snapshots);
		return -1;
	}
	/* The agent's stop deactivates a local volume, and with it each snapshot that is closed. */
	for (int i = 0; i < snapshots->devices.count; i++)
		snapshots->snapshot[i].fd = open(snapshots->snapshot[i].path, O_RDONLY | O_CLOEXEC);
	/* Only the planned bytes are copied. */
	for (int i = 0; i < snapshots->devices.count; i++)
		if (disk_device_size(snapshots->devices.word[i]) != snapshots->snapshot[i].size) {
			snprintf(why, REASON_MAX, "'%s' has just been resized or deactivated",
				snapshots->devices.word[i]);
			return -1;
		}
	return labs(strtol(took, NULL, 10));
}

int backup_snapshots_remove(struct backup_snapshots *snapshots, char why[REASON_MAX])
{
	bool is_valid;

	if (!snapshots->shell.pid)
		return 0;
	for (int i = 0; i < snapshots->devices.count; i++)
		if (snapshots->snapshot[i].fd >= 0)
			close(snapshots->snapshot[i].fd);
	shutdown(snapshots->shell.socket, SHUT_WR);
	is_valid = await_reply(snapshots, "valid", why);
	await_shell(snapshots);
	return is_valid ? 0 : -1;
}

void backup_snapshots_remove_old(const char *self, const char *host)
{
	auto_free char *reply = host_run(
		self, host, shell_command("relevo_remove_old_snapshots"), LVM_TIMEOUT_MS, NULL);

	for (char *rest = reply, *line; (line = strsep(&rest, "\n"));)
		if (*line)
			cli_report(host, "%s", line);
}
