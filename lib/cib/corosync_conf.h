/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Reads and edits the text of corosync.conf. Comments and unrelated settings are preserved. Pure. A
 * function that takes `text` as char * frees it, and its result is for free().
 */
#ifndef RELEVO_COROSYNC_CONF_H
#define RELEVO_COROSYNC_CONF_H

#include <libxml/tree.h>
#include <stdbool.h>

#define COROSYNC_CONF  "/etc/corosync/corosync.conf"
#define COROSYNC_LINKS 8

/* A node in the node list. */
struct corosync_node {
	char name[256];                    /* "": corosync has only its addresses */
	int number;                        /* nodeid */
	char address[COROSYNC_LINKS][256]; /* by link number, without gaps for unused numbers */
	int links;
};

#define COROSYNC_CONF_MAX (1 << 20) /* bytes */

/* This host's file, for free(); or NULL, with errno. The only function here that is not pure. */
char *corosync_conf_load(void);

/* True if a quorum device is configured. */
bool corosync_conf_has_qdevice(const char *text);

/* The number of nodes in the node list. */
int corosync_conf_count(const char *text);

/* Reads the first `most` nodes of the node list, and returns how many it has read. */
int corosync_conf_hosts(const char *text, struct corosync_node ret[], int most);

/* True if a node of the node list has this address on its first link. */
bool corosync_conf_lists(const char *text, const char *address);

/* The value of a key by its path, "totem.cluster_name", in `ret`; false if there is none. */
bool corosync_conf_get(const char *text, const char *key, char ret[256]);

/* Sets a key, whose sections are made if they are missing; NULL removes it. */
char *corosync_conf_set(char *text, const char *key, const char *value);

/* The same for a number. A line that has the value already stays as it is. */
long corosync_conf_number(const char *text, const char *key, long fallback);
char *corosync_conf_set_number(char *text, const char *key, long number);

/* A bit for each link number that the nodes have. */
unsigned corosync_conf_links(const char *text);

/* Reads or sets a key, such as "knet_pong_count", in the section totem.interface of a link. */
bool corosync_conf_get_link(const char *text, int link, const char *key, char ret[256]);
char *corosync_conf_set_link(char *text, int link, const char *key, const char *value);

/* Adds a node with the link numbers of the other nodes, or removes a node by its name or id. */
char *corosync_conf_add(char *text, const struct corosync_node *host);
char *corosync_conf_remove(char *text, const char *name);
char *corosync_conf_remove_number(char *text, int number);

/* Removes all sections at this path, such as "quorum.device". */
char *corosync_conf_cut(char *text, const char *section);

/* Increments config_version if the file has one. */
char *corosync_conf_next_version(char *text);

/*
 * Call this after changing nodes or the quorum device. It sets two_node exactly for two nodes
 * without a quorum device, and increments config_version.
 */
char *corosync_conf_finish(char *text);

/* crmsh lists nodes by address only. This gives them their names from Pacemaker. */
void corosync_nodes_name(struct corosync_node ring[], int count, const xmlDoc *cib);

#endif
