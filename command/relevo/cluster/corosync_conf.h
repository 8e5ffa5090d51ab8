/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * corosync.conf as text: what it says, and the same with a change. Comments, and what others have
 * set, stay as they are. Pure. Each function that takes `text` as char * frees it, and what it
 * returns is for free().
 */
#ifndef RELEVO_COROSYNC_CONF_H
#define RELEVO_COROSYNC_CONF_H

#include <libxml/tree.h>
#include <stdbool.h>

#define COROSYNC_CONF  "/etc/corosync/corosync.conf"
#define COROSYNC_LINKS 8

/* A host of the ring. */
struct corosync_node {
	char name[256]; /* "": corosync has only its addresses */
	int number;     /* nodeid */
	char address[COROSYNC_LINKS][256];
	int links;
};

#define COROSYNC_CONF_MAX (1 << 20) /* bytes */

/* This host's file, for free(); or NULL, with errno. The only function here that is not pure. */
char *corosync_conf_load(void);

/* True if a quorum device is configured. */
bool corosync_conf_has_qdevice(const char *text);

/* The hosts in the list of nodes, up to `most`; how many there are. */
int corosync_conf_hosts(const char *text, struct corosync_node ret[], int most);

/* The value of a key by its path, "totem.cluster_name", in `ret`; false if there is none. */
bool corosync_conf_get(const char *text, const char *key, char ret[256]);

/* Sets a key, whose sections are made if they are missing; NULL removes it. */
char *corosync_conf_set(char *text, const char *key, const char *value);

/* Adds a host to the list of nodes, or takes out the one of this name or number. */
char *corosync_conf_add(char *text, const struct corosync_node *host);
char *corosync_conf_remove(char *text, const char *name);
char *corosync_conf_remove_number(char *text, int number);

/* Takes out all sections of this path, "quorum.device". */
char *corosync_conf_cut(char *text, const char *section);

/*
 * To be called after hosts or the third vote have changed: two hosts without a third vote need
 * two_node, others must not have it, and a file that counts its versions has a new one.
 */
char *corosync_conf_finish(char *text);

/* crm's ring has only addresses: its hosts get the names that pacemaker has for them. */
void corosync_nodes_name(struct corosync_node ring[], int count, const xmlDoc *cib);

#endif
