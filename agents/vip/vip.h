/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What the parts of the agent vip share: the parameters, and what is done with the address that
 * they name.
 */
#ifndef RELEVO_VIP_H
#define RELEVO_VIP_H

#include <linux/netfilter/nf_tables.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "base/deadline.h"
#include "base/process.h"
#include "base/state.h"
#include "net/address.h"
#include "net/link.h"
#include "net/netlink.h"
#include "net/prefix.h"
#include "ocf/param.h"

/*
 * A background process goes on after the action that started it has ended. Its name in /proc begins
 * with "vip-", and it writes a record, a state file (state.h) with itself as "process".
 */

/* For the new process: leaves the action's log, signals, session and descriptors, but for two. */
void background_detach(const char *name, int *commands, int *results);

/*
 * Starts one, which calls `begin` and, after that has returned 0, `work`, and ends. What `begin`
 * has returned, or another -errno.
 */
int background_start(const char *name, int (*begin)(void *data), void (*work)(void *data),
	void *data, const struct deadline *deadline);

/* Reads the record and its process. 0, -ENOENT or another -errno. */
int background_load(const char *record, struct state *ret, struct process *ret_process);

/* True while the process with this record runs. */
bool background_runs(const char *record);

/* Kills it, if it still runs, and does not wait for its end. 0, and the process or none; -errno. */
int background_kill(const char *record, struct process *ret);

/*
 * An announcer is a background process that announces an address, while the action that started it
 * goes on and ends. It runs for a limited time, and before each announcement it checks that the
 * address is still on its link. It writes its record, a state file (state.h) that the next action
 * reads: "process", "sent" (how many announcements), "at" (the time of the last one) and, if that
 * failed, "failure" (an errno value), "since" and "to" (the neighbour). "carrier" is "no" if the
 * link had none then, where the kernel drops what is sent without an error.
 */

#define ANNOUNCER_TARGETS 8

struct announcer_plan {
	struct link link;
	struct prefix address;
	long count, interval; /* announcements in a burst, and the ms between them */
	long again;           /* ms until a second burst, or 0 */
	/* Neighbours that get their own announcements, too; AF_UNSPEC: the link's gateway. */
	struct prefix targets[ANNOUNCER_TARGETS];
	unsigned target_count;
	const char *record; /* name of the state file */
	const uint8_t *mac; /* 6 bytes: announced instead of the link's own address; or NULL */
};

struct announcer {
	pid_t pid;
	int commands, results; /* pipes to it and from it */
};

#define auto_announcer __attribute__((cleanup(announcer_close)))

/*
 * Starts an announcer. It opens its packet socket, and then waits for announcer_go(). 0 or -errno;
 * -EPERM without CAP_NET_RAW.
 */
int announcer_open(
	struct announcer *ret, const struct announcer_plan *plan, const struct deadline *deadline);

/*
 * Lets it announce, and waits for the first announcement or, with `whole`, for the first burst. 0
 * or -errno of the announcement.
 */
int announcer_go(struct announcer *announcer, bool whole, const struct deadline *deadline);

/* Closes the pipes: the announcer goes on, or ends if it still waits. All zero is fine. */
void announcer_close(struct announcer *announcer);

/*
 * Kills the announcer with this record, if it still runs, and removes the record. It sends nothing
 * after that; its end is not waited for, because the kernel takes 10 ms or more to close a packet
 * socket. 0 or -errno.
 */
int announcer_stop(const char *record);

/* True if the last announcement failed; `ret_reason` says to whom, since when, and why. */
bool announcer_failed(const char *record, char *ret_reason, size_t size);

/*
 * The parameters of the agent vip, which have the names that they have in IPaddr2, and the checks
 * of how they fit together. Nothing here reads the system.
 */

/* check_link_status: what monitor reports when the link is down or has no carrier. */
enum vip_link { VIP_LINK_FAIL, VIP_LINK_DEGRADE, VIP_LINK_IGNORE };

struct vip_settings {
	struct prefix
		ip; /* with the length from cidr_netmask, and the clone instance's number added */
	char nic[LINK_NAME_MAX]; /* without label; empty: the link is found by the routes */
	char label[IF_NAMESIZE]; /* without the link's name; or empty */
	uint8_t broadcast[4];    /* zero: none */
	uint32_t preferred;      /* seconds, or ADDRESS_FOREVER */
	const char *namespace;   /* name, or empty */
	bool lvs, addrlabel, run_arping, nodad, optimistic, noprefixroute, flush_routes;
	bool arp_bg, kill_connections, unique_clone;
	bool addrlabel_given; /* false: addrlabel has its default */
	long handover;        /* ms that old connections have after a move */
	bool shared;          /* all instances of a clone have the same address */
	bool globally_unique;
	uint32_t part, parts, seed; /* of a shared address: vip_share.c */
	uint8_t mac[6];
	long arp_count, arp_interval, arp_count_refresh, addrlabel_value, virtual_mac;
	enum vip_link link;
	struct prefix targets[ANNOUNCER_TARGETS];
	unsigned target_count;
	int protocol; /* RTPROT_* of the routes that find the link; 0: any */
	struct {      /* texts that vip_check() has still to parse */
		const char *netmask, *nic, *label, *broadcast, *preferred, *targets, *ignored;
		const char *link, *arp_bg, *protocol, *mac, *seed;
	} given;
};

extern struct vip_settings vip;

extern const struct param vip_params[];

/*
 * Sorts what heartbeat gives between slashes: besides ADDRESS/LENGTH/LINK/BROADCAST also
 * ADDRESS/LENGTH/BROADCAST and ADDRESS/LINK. An IPv4 address has lvs_support then, as IPaddr2's has
 * in haresources. Call it before vip_check().
 */
void vip_sort_haresources(void);

/* Parses what one row cannot, and checks how parameters and a clone's attributes fit together. */
void vip_check(struct param_fault *fault);

/*
 * What the agent saves of a virtual IP in its state file (state.h): "address", "link", "degraded"
 * and "since" while it has a problem, and what stop has to restore.
 */

/*
 * Saves a value that stop needs (NULL: removes it). The keys are "loopback": start has "taken"
 * the address from lo, or "kept" it there; "node": the node's own address, which start has refused;
 * "labelled": start gave it a label; "part": the number of the instance's part of a shared address;
 * "namespace": "NAME INODE" of its network namespace. 0 or -errno.
 */
int vip_record_set(const char *name, const char *key, const char *value);

/* Copies a saved value; false if there is none. */
bool vip_record_get(const char *name, const char *key, char *value, size_t size);

/*
 * Finds a virtual IP on the links of this node, checks it there, and adds it. Its place is the link
 * and the address as the kernel has it there.
 */

#define VIP_TEXT_MAX 256

struct vip_place {
	struct address address;
	struct link link;
};

/* The address that an action is about. */
struct vip_goal {
	struct prefix address;
	char nic[LINK_NAME_MAX];  /* the link that should have it, or empty: any */
	char last[LINK_NAME_MAX]; /* where this instance has had it last, if that is another one */
	bool leaving;             /* it moves to another node: what is on lo does not count */
};

/*
 * Reads which address the action is about, from the parameters or, if they are `faulty`, first from
 * the state file `record`, and enters its network namespace. That also works after
 * the namespace has lost its name, if a process still uses it. 1; 0 if the address cannot be on
 * this node; -EBADMSG if the state file cannot be read; or another -errno.
 */
int vip_place_enter(const char *record, bool faulty, struct vip_goal *ret);

/*
 * On which links the address may be this instance's: on its `nic`, the macvlan on that and where it
 * was last, as on any other it is another resource's. Without `nic` on all, but with lvs_support
 * not on lo. 0; -ENODEV if there is no such link; or another -errno.
 */
int vip_place_links(
	struct netlink *netlink, const struct vip_goal *goal, struct address_links *ret);

/*
 * Finds the address on these links; if several have it, on its `nic`. Without `nic`, one on lo
 * counts only if it belongs there: it is a loopback address, or no other link has its network.
 * Otherwise it is that of a server behind a director (LVS with direct routing). 1, 0 if none has
 * it, or -errno.
 */
int vip_place_find(struct netlink *netlink, const struct vip_goal *goal, struct vip_place *ret);

/*
 * True if the address is the node's own, and not that of a resource. Neither the state file
 * `record` nor the kernel knows then that this agent has added it or a monitor has taken it over,
 * and it has a limited lifetime, as from DHCP or router advertisements, or the other nodes need it.
 * The caller saves the answer in `record` as "node", so that stop leaves the address.
 */
bool vip_place_is_own(struct netlink *netlink, const struct vip_place *place, const char *record);

/*
 * True if the other nodes reach this one by the address, so that none of them may ever take it: it
 * is the only address of the node, or corosync's.
 */
bool vip_place_is_needed(struct netlink *netlink, const struct vip_place *place);

/* True if the address has not the label that the parameters ask for. */
bool vip_place_lacks_label(const struct vip_place *place);

/*
 * Gives it that label. The kernel labels only what is added, so that the address is gone for a
 * moment. 0, -ENAMETOOLONG or another -errno.
 */
int vip_place_label(struct netlink *netlink, struct vip_place *place);

/*
 * The reason why the address does not work where it is, or NULL: duplicate address detection
 * failed, or has not ended after some seconds. With `use_parameters` also: the link is down, or is
 * not the one that the parameters name.
 */
const char *vip_place_failure(
	struct netlink *netlink, const struct vip_place *place, bool use_parameters);

/*
 * True if the address works but has a problem, described in `text`: the last announcement failed
 * (read from its `record`), the link is down, or a leg of its bond is.
 */
bool vip_place_degraded(struct netlink *netlink, const struct vip_place *place, const char *record,
	char text[VIP_TEXT_MAX]);

/*
 * Prepares the link of a place for the address: sets it up and waits some seconds for its carrier;
 * adds the label of lvs_ipv6_addrlabel and saves that in `record`; with virtual_mac makes the
 * macvlan on the link, which is then the place. 0; -ENETDOWN if the link has no carrier and
 * check_link_status is fail; or another -errno.
 */
int vip_place_prepare(struct netlink *netlink, struct vip_place *place, const char *record);

/*
 * Adds the address, as address_add() does. 0; -EAFNOSUPPORT if IPv6 is disabled on the link; or
 * another -errno. With virtual_mac it may have to make the macvlan again, and the place changes.
 */
int vip_place_add(struct netlink *netlink, struct vip_place *place);

/*
 * Saves in `record` that the address is on lo, and removes it there with lvs_support. It stays
 * there if that cannot be saved. 0 or -errno.
 */
int vip_place_leave_loopback(struct netlink *netlink, const char *record);

/* vip_record_save() with the network namespace. */
int vip_place_save(const struct vip_place *place, const char *problem, const char *record);

/* Chooses the link for a virtual IP, and the settings with which it is added there. */

/*
 * Uses the parameters and, for what they leave out, the routes and addresses of this node. Changes
 * nothing on the node; sets the length of the network in vip.ip. 0, or -EINVAL: `fault` then has
 * the exit code, the reason and what to do.
 */
int vip_choose(struct netlink *netlink, struct vip_place *ret, struct param_fault *fault);

/* Removes a virtual IP from this node, and restores what start changed for it. */

struct vip_released {
	int connections; /* how many were closed */
	bool unclosed;   /* there are some that this kernel cannot close */
	int index;       /* of the link that had it, or 0 */
	bool own;        /* it is the node's own, and stays */
};

/*
 * Removes the address from all links that may have it (vip_place_links()), but neither the node's
 * own (vip_place_is_own()) nor one that start has kept on lo, as state file `record` says. With
 * kill_connections it closes the address's connections before and after that, for some seconds at
 * most; a failure is only traced, but for `unclosed`. The removal itself may use the `reserve`. How
 * often the address was there, or -errno.
 */
int vip_release(struct netlink *netlink, const struct vip_goal *goal, const char *record,
	const struct deadline *reserve, struct vip_released *ret);

/*
 * After the address was removed from link `index` (0: unknown): removes its macvlan, its label and
 * the rules by which nodes share it, puts it back on lo if start removed it there, and flushes
 * routes. Tries all of that. 0 or the first -errno.
 */
int vip_release_restore(
	struct netlink *netlink, const struct prefix *address, int index, const char *record);

/*
 * A planned move, by migrate_to on the old node, migrate_from on the new one and stop on the old
 * one: the new node asks for the address, and the old one hears that and hides it (vip_leave.c). It
 * goes on serving its open connections, which the new node passes on to it (vip_pass.c). Each has a
 * background process for that, with a record.
 */

/*
 * True if the address can move so on this link, and no other has it: else it moves as by stop and
 * start. One that `returns` may still be hidden on lo.
 */
bool vip_move_possible(struct netlink *netlink, const struct vip_place *place, bool returns);

/*
 * Reads what the record of either node has: the address, and its link, whose index is -1 if it is
 * gone, as 0 would be any. What else there is is in `state`. 1, 0 if there is no record, or -errno.
 */
int vip_move_read(
	const char *record, struct state *state, struct prefix *address, struct link *link);

/* For migrate_to: starts the process that waits for the question. 0 or -errno. */
int vip_leave_begin(
	const struct vip_place *place, const char *record, const struct deadline *deadline);

/* True if the address leaves this node, or has left it and still has connections here. */
bool vip_leave_noted(const char *record);

/*
 * For stop: hides the address if it is to leave and is not hidden yet, as the new node was not
 * heard, or will not come. 1, and how many connections are open; 0 if it does not leave, or without
 * time for them; or -errno.
 */
int vip_leave_stop(struct netlink *netlink, const char *record, int *ret_count);

/* Before the address comes back to this node: ends the process, and keeps what it did. 0, -errno.
 */
int vip_leave_return(const char *record);

/* After that: removes what hid the address, and if it has not `returned` its connections. */
int vip_leave_end(struct netlink *netlink, const char *record, bool returned);

/* Clears up if the process has died. */
void vip_leave_tend(const char *record);

/*
 * For migrate_from, before the address is added: prepares to pass on, and asks for the address
 * until the old node is silent. 0, also if that never is, or -errno.
 */
int vip_pass_begin(struct netlink *netlink, const struct vip_place *place, const char *record);

/* After that: starts the process that ends it. 0, also if there is nothing to pass on, or -errno.
 */
int vip_pass_go(const char *record, const struct deadline *deadline);

/* Ends it now: 0 or -errno; or if its process has died. */
int vip_pass_end(const char *record);
void vip_pass_tend(const char *record);

/* Where IPv4 and IPv6 differ. */
struct vip_layout {
	int family;
	uint32_t source, target, size; /* of an address, in the header */
	uint8_t icmp, errors[3];       /* 0: none */
	uint32_t key_type; /* as nft(8) numbers ip(6)_addr . inet_service . inet_service */
};

const struct vip_layout *vip_layout_of(const struct prefix *address);

/*
 * vip_detour.c: passing on without nf_tables. First a map with the connections that this node has,
 * then the program for the old node's MAC address: each returns a descriptor, or -errno. The
 * program works while it is `there` on the link, also after its descriptor is closed: 0 or -errno.
 */
int detour_prepare(const struct prefix *address, const struct deadline *deadline);
int detour_load(int map, const struct prefix *address, const struct link *link,
	const uint8_t old[6], unsigned *ret_id);
int detour_set(unsigned id, const struct link *link, bool there);

/* Words between the two nodes: how many connections are left on the old one. */

/* A socket for words on a link, or -errno. */
int word_open(const struct link *link);

/* Says it to all on the link. 0 or -errno. */
int word_say(int fd, const struct link *link, const struct prefix *address, int count);

/* The next word about the address from the host with this MAC address, or -EAGAIN. */
int word_hear(int fd, const struct prefix *address, const uint8_t hardware[6]);

/*
 * An instance of a clone whose nodes all have one address on a real link has a part of it: it
 * answers a part of the clients (vip_share.c). IPaddr2 calls such an address a Cluster IP.
 */

/* True if an address on this link is shared like that, not that of a single node or one on lo. */
bool vip_part_wanted(const struct link *link);

/*
 * Waits until no other instance changes its part or the address on this node. A descriptor that
 * stands for that until it is closed; -ENOTSUP if nothing is shared; or another -errno.
 */
int vip_part_lock(const struct deadline *deadline);

/*
 * For stop: reads from state file `record` which part start has added. The cluster no longer says
 * so after the clone was dissolved or its clone-max was changed to 1.
 */
void vip_part_recall(const char *record);

/* Gives this instance its part, as share_add() does, and saves in `record` which one it is. */
int vip_part_add(const struct link *link, const char *record, const struct deadline *deadline);

/* share_has() and share_remove() for this instance. stop names the address that it removes. */
int vip_part_has(const struct deadline *deadline);
int vip_part_remove(const struct prefix *address, const struct deadline *deadline);

/* share_end() after the address was removed from link `index` (0: unknown), if it was shared. */
int vip_part_end(struct netlink *netlink, const struct prefix *address, int index);

/* Announces a virtual IP as its parameters say, by an announcer. */

/* When start announces again, in ms: at first a switch may not forward from this port yet. */
#define VIP_SECOND_BURST_MS 5000

/* The plan for a burst of `count` announcements, and for another one `again` ms later (0: none). */
struct announcer_plan vip_announce_plan(
	const struct vip_place *place, const char *record, long count, long again);

/*
 * For monitor: announces the address arp_count_refresh times, and with virtual_mac at least once,
 * in the background; but as start does it if the last announcement failed or the link had no
 * carrier then. Does nothing while an announcer runs. The result is in the announcer's
 * `record`.
 */
void vip_announce_refresh(
	const struct vip_place *place, const char *record, const struct deadline *deadline);

/*
 * A virtual MAC is a macvlan on a link with the MAC address 00:00:5e:00:01:ID, as VRRP uses it (RFC
 * 5798, 7.3). It moves with its IP addresses, so that the ARP caches of neighbours stay valid after
 * a failover. No other cluster or VRRP router on the same segment may use that ID.
 *
 * Several resources may share one at the same time. Each calls vmac_add(), address_add(),
 * vmac_keep(), and begins again if one of the last two returns -ENODEV (or address_add()
 * -EADDRNOTAVAIL), because another one has removed the macvlan. To stop, each calls
 * address_remove() and vmac_remove_unused().
 *
 * Frames to its addresses arrive on the macvlan. If the addresses have no route
 * (IFA_F_NOPREFIXROUTE), answers leave through the parent with the parent's MAC address. Switches
 * then learn the virtual MAC only from announcements, which must be repeated (RFC 5798, 2.4).
 */

/*
 * Finds the macvlan of `id` (1 to 255) on `parent`, or makes one with the name vmacID.INDEX, and
 * sets it up. It has no link-local address, answers ARP only for its own addresses, accepts packets
 * whose answers leave through the parent (rp_filter), and ignores router advertisements. From then
 * on the parent, too, uses ARP only for its own addresses (arp_ignore, arp_announce; see
 * ip-sysctl); that is not undone. The macvlan belongs to the VRF of the parent. If the parent is
 * itself a macvlan, the kernel uses the link below.
 *
 * 0; -EINVAL: wrong id; -EAFNOSUPPORT: the parent is no Ethernet link; -EBUSY: it is a port of a
 * bridge or bond; -EADDRINUSE: another namespace uses the MAC on this link; -EEXIST: another link
 * has the name; -ENAMETOOLONG; -ENODEV; -EROFS and other -errno. After a failure it removes a
 * macvlan that it made, unless that is in use.
 */
int vmac_add(struct netlink *netlink, const struct link *parent, int id, struct link *ret);

/*
 * Marks the macvlan `index` as used, after an address was added to it. 0; -ENODEV if another caller
 * has removed it, with the address; other -errno.
 */
int vmac_keep(struct netlink *netlink, int index);

/* Finds the macvlan of `id` on a link. 1, 0 if it or the link does not exist, or -errno. */
int vmac_find(struct netlink *netlink, int parent_index, int id, struct link *ret);

/*
 * Removes the link `index` if vmac_add() made it and it has no address except the link-local one of
 * its MAC. 1 if it was removed; 0 if it is in use, was not made by vmac_add(), or does not exist;
 * or -errno.
 */
int vmac_remove_unused(struct netlink *netlink, int index);

/*
 * A label of an IPv6 address tells source address selection where it belongs (RFC 6724, 2.1 and
 * rule 6 of 5): an address with a label of its own is not chosen for destinations without it.
 */

/* Removes the label of this address. 0, also when it has none; -EAFNOSUPPORT for IPv4; -errno. */
int addrlabel_remove(struct netlink *netlink, const struct prefix *address);

#endif
