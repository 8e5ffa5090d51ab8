/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * DRBD, as the kernel and its tools tell of it: the state of a resource on this node (per volume,
 * per peer, and per volume on each peer), its options, why a tool has failed, and what is wanted of
 * a handler.
 */
#ifndef RELEVO_DRBD_H
#define RELEVO_DRBD_H

#include <stdbool.h>
#include <stddef.h>

#include "base/child.h"

#define DRBD_VOLUMES  64
#define DRBD_PEERS    31  /* a resource of DRBD 9 has 32 nodes at most */
#define DRBD_NAME_MAX 128 /* bytes of a resource's or a node's name, with its end */

enum drbd_role { DRBD_UNKNOWN, DRBD_SECONDARY, DRBD_PRIMARY };

/* DRBD's disk states, about from the worst to the best. */
enum drbd_disk {
	DRBD_DISKLESS,
	DRBD_ATTACHING,
	DRBD_DETACHING,
	DRBD_FAILED,
	DRBD_NEGOTIATING,
	DRBD_INCONSISTENT,
	DRBD_OUTDATED,
	DRBD_DUNKNOWN,
	DRBD_CONSISTENT,
	DRBD_UPTODATE,
};

enum drbd_connection { DRBD_STANDALONE, DRBD_CONNECTING, DRBD_CONNECTED };

/* Who has paused a resync: bits. */
enum drbd_pause {
	DRBD_PAUSED_HERE = 1,  /* drbdadm pause-sync on this node */
	DRBD_PAUSED_THERE = 2, /* the same on the peer */
	DRBD_PAUSED_AFTER = 4, /* it waits for another resync, and goes on by itself */
};

/* Why I/O is suspended: bits. 8.4 does not tell. */
enum drbd_suspension {
	DRBD_SUSPENDED_BY_USER = 1, /* drbdadm suspend-io */
	DRBD_SUSPENDED_NO_DATA = 2,
	DRBD_SUSPENDED_FENCING = 4, /* the fence-peer handler has not proven the peer off */
	DRBD_SUSPENDED_QUORUM = 8,
};

struct drbd_peer {
	char name[DRBD_NAME_MAX]; /* "peer" with 8.4, which does not name it */
	int id;                   /* node id, 0 with 8.4 */
	enum drbd_connection connection;
	char state[24]; /* DRBD's word for the connection or, in a resync, for the replication */
	enum drbd_role role;
	int volumes;                       /* how many disk states were read */
	enum drbd_disk disk, best;         /* the worst and the best of its disks */
	unsigned char disks[DRBD_VOLUMES]; /* each one's enum drbd_disk, as in struct drbd */
	bool client;                       /* DRBD 9: no volume has a disk, by configuration */
	bool source, target;               /* this node's part in a resync, running or paused */
	unsigned paused;                   /* enum drbd_pause, while there is a resync */
	long long out_of_sync;             /* KiB that differ, over all volumes */
};

struct drbd {
	enum drbd_role role; /* of 8.4, where each volume has one, the highest */
	bool mixed;          /* ... and another volume is not primary */
	bool suspended;      /* I/O waits: for fencing, for quorum, or by drbdadm suspend-io */
	unsigned suspension; /* enum drbd_suspension */
	bool fails_io;   /* DRBD 9: it was demoted by force, and whoever has it open gets errors */
	bool no_quorum;  /* DRBD 9: it has lost its quorum */
	bool open;       /* something has a volume open */
	bool tells_open; /* ... and DRBD knows whether: drbd-utils 9.29 with a module 9.1.22
			    or 9.2.11 */
	bool client;     /* DRBD 9: no volume has a disk here, by configuration */
	enum drbd_disk disk; /* the worst disk of its volumes */
			     /* Not from DRBD, but from replica_trust_apply(). */
	bool unconfirmed;    /* an UpToDate disk here must not continue without the peer */
	bool unverified;     /* the best data that a volume can reach may be stale */
	struct {
		bool known;
		int permille; /* done, of the volume that is the furthest behind */
		long seconds; /* until the last volume has finished; -1: not known */
	} resync;
	int volumes, minors[DRBD_VOLUMES], numbers[DRBD_VOLUMES]; /* numbers: DRBD 9's, in order */
	unsigned char disks[DRBD_VOLUMES];                        /* enum drbd_disk */
	int peers;
	struct drbd_peer peer[DRBD_PEERS];
};

/* DRBD's word for a disk state. */
const char *drbd_disk_name(enum drbd_disk disk);

/* The first peer that is connected and UpToDate, or NULL. */
const struct drbd_peer *drbd_good_peer(const struct drbd *drbd);

/* True if this node can reach UpToDate data of every volume, here or on some connected peer. */
bool drbd_has_data(const struct drbd *drbd);

/*
 * True once DRBD 8.4 has finished with a lost connection, and has written its metadata. Until then
 * a change by drbdsetup would wait for a disk that hangs, and block every other drbdsetup.
 */
bool drbd_has_closed_connection(const struct drbd *drbd);

/*
 * True if this node has the only UpToDate copy of a volume that a peer is to have, too, as far as
 * can be seen.
 */
bool drbd_is_only_copy(const struct drbd *drbd);

/* True if every peer is connected; also if there is none. */
bool drbd_is_connected(const struct drbd *drbd);

/* True if every peer is connected that is to have a copy of the data; also if there is none. */
bool drbd_sees_copies(const struct drbd *drbd);

/* True if a connected peer is primary. */
bool drbd_peer_is_primary(const struct drbd *drbd);

/* The first connected peer that is primary, or NULL. */
const struct drbd_peer *drbd_primary_peer(const struct drbd *drbd);

/*
 * What drbdadm calls the connection with a peer: "r0", or "r0:b" if there are several peers.
 * Returns `resource` or `text`.
 */
const char *drbd_object(const struct drbd *drbd, const struct drbd_peer *peer, const char *resource,
	char text[2 * DRBD_NAME_MAX]);

/*
 * The peer on this node, which a cluster may call "alpha" where DRBD says "alpha.example.org". If
 * no name fits, the only peer with a copy of the data; or NULL.
 */
const struct drbd_peer *drbd_find_peer(const struct drbd *drbd, const char *node);

/*
 * The words for roles, disks and replication that /proc/drbd and drbdsetup's output have in common.
 * A word is part of a longer text: it has `length` bytes and no end of its own.
 */

bool drbd_word_is(const char *word, size_t length, const char *wanted);

/* Copies a word, cut to fit. */
void drbd_copy_word(char *to, size_t size, const char *word, size_t length);

enum drbd_disk drbd_read_disk(const char *word, size_t length); /* a new word is DUnknown */
enum drbd_role drbd_read_role(const char *word, size_t length);

/* Reads whether a volume is in a resync with this peer (true), and in which direction. */
bool drbd_read_replication(struct drbd_peer *peer, const char *word, size_t length);

/* A new peer, of which no disk is known yet. There must be room for it. */
struct drbd_peer *drbd_add_peer(struct drbd *drbd);

/*
 * Adds the disk state of one of the peer's volumes, also to its worst and its best one. `volume` is
 * the place in `disks`, or -1.
 */
void drbd_add_peer_disk(struct drbd_peer *peer, int volume, enum drbd_disk disk);

/* Adds how far a volume's resync has come: "66.7%" or "66.70", and its time to go or -1. */
void drbd_add_progress(struct drbd *drbd, const char *done, long seconds);

/* After the last line: a volume without a line for some peer has a disk there that is DUnknown. */
void drbd_add_missing_disks(struct drbd *drbd);

/* A parser of /proc/drbd: the version of DRBD's module and, with version 8.4, its volumes. */

/* The major number of DRBD's devices (the kernel's devices.txt). */
#define DRBD_MAJOR 147

#define DRBD_PROC     "/proc/drbd"
#define DRBD_PROC_MAX 65536 /* enough bytes for all of it */

/* Reads the file as a string. 0, or -errno. The string is empty if the module is not loaded. */
int drbd_read_proc(char *text, size_t size);

/* How many volumes of all resources a module 8.4 has; 9 does not say. */
int drbd_count_devices(const char *proc);

/*
 * Reads the state of a resource that has the `count` volumes with these minors. 1; 0 if none of
 * them is configured; -EBADMSG if the text is not from 8.4 or cannot be understood.
 */
int drbd_parse_proc(const char *text, const int minors[], int count, struct drbd *ret);

/*
 * A version as a number, 0x080411 for 8.4.17, or 0 if there is none: the module's, with which
 * /proc/drbd begins, and one that is a whole text.
 */
unsigned drbd_parse_version(const char *proc);
unsigned drbd_version(const char *text);

/*
 * A parser of "drbdsetup events2 --now --statistics RES", which all versions of DRBD's module
 * answer (manual page drbdsetup-9.0).
 */

struct drbd_events {
	struct lines lines; /* takes the output, by lines_add() */

	const char *resource;
	struct drbd drbd;
	bool found, ended;
	int error;
};

/* Begins to read the state of `resource` from output of any length, which may have others, too. */
void drbd_events_begin(struct drbd_events *ret, const char *resource);

/*
 * After all of it: 1; 0 if there is no such resource; -EBADMSG if the output is cut short or cannot
 * be understood, -E2BIG if it has more peers or volumes than `ret` has room for.
 */
int drbd_events_end(struct drbd_events *events, struct drbd *ret);

/* The same for a whole text. */
int drbd_parse_events(const char *text, const char *resource, struct drbd *ret);

struct drbd_primaries {
	char resource[DRBD_NAME_MAX]; /* the last one that is primary */
	int volumes;
};

/* Counts the UpToDate volumes of all resources that are primary here. To be called with each line.
 */
void drbd_count_primaries(void *primaries, const char *line);

/*
 * The options of a DRBD resource that decide about its safety. They are read from the output of
 * "drbdsetup show --show-defaults RES" (as the kernel has them; manual page drbdsetup-9.0) or of
 * "drbdadm dump RES" (as they are configured). A line is "name value;", perhaps with "# default"
 * after it. 8.4 has fencing in the disk section of a volume, 9 in the net section of a connection.
 */

struct drbd_policy {
	/* DRBD does not keep old data from being promoted: there is no quorum, and the fencing
	 * policy is dont-care for some volume or peer, be it one without a disk. */
	bool dont_care;
	bool quorum;        /* DRBD 9: only a part of the nodes that has a quorum may write */
	bool two_primaries; /* they are allowed with every peer */
	char protocol;      /* 'A', 'B' or 'C'; 0: not known, or not the same with every peer */
	char congestion;    /* the first letter of its on-congestion; 0: not known */
};

/* Reads the options. One that is missing has DRBD's default. */
struct drbd_policy drbd_show_policy(const char *text);

/*
 * The same in the output of "drbdsetup show" for the connection with the peer of this node id
 * alone. Without such a connection all is as by default.
 */
struct drbd_policy drbd_show_peer_policy(const char *text, int id);

/*
 * Finds the cause in what a failed drbdadm wrote to its standard error: several lines, its own and
 * those of the programs that it ran (recorded with drbd-utils 9.22). Pure.
 */

struct drbd_complaint {
	char words[256];  /* the lines that say why, as one; cut to fit */
	const char *hint; /* what the operator can do, or NULL */
	bool local;       /* this node's configuration or disk is missing or unusable */
};

/* `text` may have any length. If it is empty the words are "it does not say why". */
void drbd_complaint_parse(const char *text, struct drbd_complaint *ret);

/*
 * What DRBD wants when it calls a handler. drbdadm calls it with variables in the environment (see
 * "handlers" in drbd.conf(5), 8.4 and 9). If the kernel calls it itself there are almost none, and
 * the event and the resource are arguments.
 *
 * UP_TO_DATE_NODES is left alone: it tells who was UpToDate when DRBD called, which may be minutes
 * ago, and on a node without a disk all its 64 bits are set, as the kernel then knows nothing.
 * drbdsetup tells who is UpToDate now.
 */

#define DRBD_NODES 64 /* DRBD 9 has ids up to 31, and masks for twice as many */

enum drbd_event { DRBD_OTHER, DRBD_FENCE, DRBD_UNFENCE };

struct drbd_call {
	enum drbd_event event;
	char resource[DRBD_NAME_MAX];
	char peer[DRBD_NAME_MAX]; /* the peer's node; empty if DRBD does not name it */
	int peer_id;              /* its node id in DRBD 9; -1 if there is none */
};

/*
 * Reads a call: the arguments `event` and `resource`, which may be NULL, and the environment.
 * `node` is this node's name. For DRBD_OTHER only the event is read. 0, or -EINVAL and `ret_why`.
 * Pure.
 */
int drbd_call_read(struct drbd_call *ret, const char *event, const char *resource,
	const char *const environment[], const char *node, const char **ret_why);

/*
 * The host that has a node id, by the variables of drbdadm 9, or "". A blank is between the names
 * of a pair that shares the id ("on a b"). Pure.
 */
const char *drbd_call_host(const char *const environment[], int id);

/* True if a name can be used in XML, in XPath and as a file's name without quoting. */
bool drbd_name_is_good(const char *name);

#endif
