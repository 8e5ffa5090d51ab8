/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The options of `relevo add`, and the VM that it is creating. */
#ifndef RELEVO_ADD_CONTEXT_H
#define RELEVO_ADD_CONTEXT_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>

#include "cli/words.h"
#include "guest/drbd_create.h"
#include "guest/guest.h"
#include "net/prefix.h"
#include "remote/plan.h"
#include "remote/shell.h"

struct add_options {
	const char *image, *iso, *from, *like, *key, *user_data;
	bool adopt;
	const char *home, *hosts, *group, *directory, *bridge, *system, *cpu;
	const char *size_text, *memory_text;
	long long size, memory; /* bytes; 0: as the image or the model has it */
	long vcpus;             /* 0: likewise */
	struct prefix address, gateway;
};
extern struct add_options add_options;

struct add {
	const char *name;
	struct guest guest;
	struct plan plan;
	struct new_drbd mirror;  /* unused with --folder */
	const char *disk;        /* "/dev/drbd5", "/srv/guests/g5.qcow2" */
	const char *home, *peer; /* the preferred node, and the other host */
	const xmlNode *model;    /* the VM whose options are copied; or NULL */
	long long memory;        /* bytes */
	long vcpus;
	char uuid[37], mac[18], bridge[64];
	bool cannot_migrate;              /* its CPU is that of its host, and the hosts differ */
	struct words notes;               /* what the user should know before agreeing */
	const char *image, *image_format; /* as qemu-img takes them */
	const struct words *keys;
	bool has_binary_user_data;
	const char *definition; /* the domain XML */
	const char *cib_xml;    /* the new CIB entries */
	const char *cib_xpath;  /* matches all of these entries */

	/* Of an imported VM: its definition, its disk, and its previous state. */
	char *source_xml;
	const char *old_disk, *old_format;
	long long old_size;
	bool was_running, was_autostarted;
	struct commands close_tunnel; /* empty if there is no tunnel to the disk */
};

/* True if the VM is imported from libvirt, on this host or another one. */
bool add_is_import(void);

/* Adds a note, such as a setting that is dropped or changed. */
void add_note(struct add *add, const char *format, ...) __attribute__((format(printf, 2, 3)));

#endif
