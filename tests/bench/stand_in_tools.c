// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Stand-ins for drbdsetup, drbdadm, modprobe and the helper `virt`, chosen by the program's name.
 * They let the real agents and handler fail over more VMs than one machine can run
 * (many_stand_ins.py).
 *
 * REPLICAS is /proc/drbd of DRBD 8.4 in records of RECORD bytes: the version, and then the resource
 * web-N with the minor N. A VM is a file, and takes as many ms to start as START_MS says.
 */
#include <fcntl.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#define DIRECTORY "/run/stand-ins/"
#define REPLICAS  DIRECTORY "drbd"
#define START_MS  DIRECTORY "start-ms"
#define RECORD    128

struct replica {
	int minor;
	char connection[16], role[16], peer_role[16], disk[16], peer_disk[16];
};

/* `word` is a minor, or a resource's name. */
static bool read_replica(const char *word, struct replica *ret)
{
	char text[RECORD + 1] = "";
	int fd = open(REPLICAS, O_RDONLY | O_CLOEXEC);

	ret->minor = (int)strtol(word + strcspn(word, "0123456789"), NULL, 10);
	return pread(fd, text, RECORD, (off_t)ret->minor * RECORD) == RECORD &&
	       sscanf(text, "%*s cs:%15s ro:%15[^/]/%15s ds:%15[^/]/%15s", ret->connection,
		       ret->role, ret->peer_role, ret->disk, ret->peer_disk) == 5;
}

static int set_role(const struct replica *replica, const char *role)
{
	char line[RECORD], text[RECORD + 1];
	int fd = open(REPLICAS, O_WRONLY | O_CLOEXEC);

	snprintf(line, sizeof(line), "%d: cs:%s ro:%s/%s ds:%s/%s C r-----", replica->minor,
		replica->connection, role, replica->peer_role, replica->disk, replica->peer_disk);
	snprintf(text, sizeof(text), "%*s\n", RECORD - 1, line);
	return pwrite(fd, text, RECORD, (off_t)replica->minor * RECORD) != RECORD;
}

/* As drbdadm does it: by a shell. True for the exit codes after which DRBD outdates the peer. */
static bool call_handler(int minor)
{
	char command[160];
	int status = 0;

	snprintf(command, sizeof(command),
		"DRBD_RESOURCE=web-%02d DRBD_PEER=kvm-01 /usr/lib/drbd/mirror-fence-peer fence-peer",
		minor);
	if (fork() == 0) {
		setpriority(PRIO_PROCESS, 0, 0); /* the real one is a child of the kernel */
		execl("/bin/sh", "sh", "-c", command, NULL);
		_exit(1);
	}
	return wait(&status) > 0 && WEXITSTATUS(status) && strchr("\4\5\7", WEXITSTATUS(status));
}

static int promote(struct replica *replica)
{
	if (strcmp(replica->peer_disk, "DUnknown") == 0) {
		if (!call_handler(replica->minor))
			return 11;
		snprintf(replica->peer_disk, sizeof(replica->peer_disk), "Outdated");
	}
	return set_role(replica, "Primary");
}

static void show_events(const char *name, const struct replica *replica)
{
	bool connected = strcmp(replica->connection, "Connected") == 0;

	printf("exists resource name:%s role:%s suspended:no\n", name, replica->role);
	printf("exists connection name:%s peer-node-id:0 conn-name:peer connection:%s role:%s\n",
		name, connected ? "Connected" : "Connecting", replica->peer_role);
	printf("exists device name:%s volume:0 minor:%d disk:%s\n", name, replica->minor,
		replica->disk);
	printf("exists peer-device name:%s peer-node-id:0 conn-name:peer volume:0 replication:%s peer-disk:%s\n",
		name, connected ? "Established" : "Off", replica->peer_disk);
	puts("exists -");
}

static int run_drbdsetup(const char *verb, const char *object)
{
	struct replica replica;
	char path[128];

	snprintf(path, sizeof(path), DIRECTORY "up-%s", object);
	if (strcmp(verb, "adjust") == 0)
		return creat(path, 0600) < 0;
	if (strcmp(verb, "events2") == 0 && access(path, F_OK) < 0)
		return puts("exists -") < 0;
	if (!read_replica(object, &replica))
		return 10;
	if (strcmp(verb, "primary") == 0)
		return promote(&replica);
	if (strcmp(verb, "events2") == 0)
		show_events(object, &replica);
	else if (strcmp(verb, "show") == 0)
		puts("disk {\n\tfencing resource-and-stonith;\n}");
	else
		return set_role(&replica, "Secondary");
	return 0;
}

/* The request's lines are the verb, the URI, the UUID and the name. */
static int run_virt(void)
{
	char verb[32], uuid[40], name[64], path[128], ms[16] = "";

	if (scanf("%31s %*s %39s %63s", verb, uuid, name) != 3)
		return 1;
	snprintf(path, sizeof(path), DIRECTORY "%s", name);
	if (strcmp(verb, "state") == 0)
		return puts(access(path, F_OK) == 0 ? "ok running" : "ok absent") < 0;
	if (strcmp(verb, "create") != 0)
		return unlink(path) < 0 || puts("ok ") < 0;
	if (read(open(START_MS, O_RDONLY | O_CLOEXEC), ms, sizeof(ms) - 1) > 0)
		poll(NULL, 0, (int)strtol(ms, NULL, 10));
	return creat(path, 0600) < 0 || printf("ok %s\n", uuid) < 0;
}

int main(int argc, char **argv)
{
	if (argc > 2 && strcmp(argv[argc - 2], "adjust") == 0)
		return run_drbdsetup("adjust", argv[argc - 1]);
	if (argc > 3 && strcmp(argv[3], "dump") == 0)
		return puts("on kvm-01 {\n}\non kvm-02 {\n}") < 0;
	if (strstr(argv[0], "drbdadm") || strstr(argv[0], "modprobe"))
		return 0;
	return argc > 2 ? run_drbdsetup(argv[1], argv[argc - 1]) : run_virt();
}
