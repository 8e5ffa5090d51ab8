/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The requested changes of `relevo change`, and the plan that makes them. */
#ifndef RELEVO_CHANGE_CONTEXT_H
#define RELEVO_CHANGE_CONTEXT_H

#include "cli/common.h"
#include "guest/guest.h"
#include "remote/plan.h"
#include "storage/guest_reload.h"
#include "storage/storage_kind.h"

/* The numbers are part of the key of a recorded operation, so add new kinds at the end. */
enum change_kind {
	CHANGE_DISK_SIZE,   /* vda=+10G, vda=30G */
	CHANGE_MEMORY,      /* memory=4G */
	CHANGE_CPUS,        /* vcpus=4 */
	CHANGE_CPU_MODEL,   /* cpu=auto, cpu=Haswell */
	CHANGE_ADD_NIC,     /* net=+br1 */
	CHANGE_REMOVE_NIC,  /* net=-52:54:00:12:34:56 */
	CHANGE_ADD_DISK,    /* disk=+20G */
	CHANGE_REMOVE_DISK, /* vdb=- */
	CHANGE_FIRMWARE,    /* firmware=replicated */
	CHANGE_ORDER,       /* after=db */
	CHANGE_MOVE,        /* vda@vg-ssd */
	CHANGE_REPLICA,     /* replica=c */
	CHANGE_PIN,         /* pin=on */
	CHANGE_CHECK,       /* check=http://192.0.2.155/ */
	CHANGE_CD,          /* cdrom=/srv/iso/tools.iso, iso=- */
	/* The kinds from here to CHANGE_HOSTS are planned together, by change_placement(). */
	CHANGE_LIVE,     /* live=off */
	CHANGE_PRIORITY, /* priority=5 */
	CHANGE_APART,    /* apart=dns */
	CHANGE_HOME,     /* home=b */
	CHANGE_ZONE,     /* zone=dmz */
	CHANGE_HOSTS,    /* hosts=a,b */
};

struct change_request {
	const char *word; /* as on the command line */
	enum change_kind kind;
	char disk[32];
	const char *argument; /* the value as text; NULL if it removes a setting */
	long long amount;     /* bytes, or vCPUs */
	bool relative;        /* `amount` is added to the present size */
};

struct change {
	struct guest guest;
	struct plan plan;
	struct plan early;        /* the steps that precede writing the definition */
	const char *definition;   /* the new definition; NULL if it is unchanged */
	struct words differing;   /* the hosts on which it replaces a copy that differs */
	bool has_addresses;       /* it has the PCI addresses of the running VM */
	struct disk_change disks; /* see change_disks() */
	FILE *summary;            /* receives the description of the plan */
	/*
	 * What the request that is being planned amounts to: a size in bytes, a MAC address or a
	 * disk's identity. The first run sets it. A repeated command finds it set, so that it does
	 * not apply a relative request twice, or refuse a removal that it has already made.
	 */
	const char *goal;
};

/* What the storage needs of the change. */
struct disk_change *change_disks(struct change *change);

/* Adds a line to the description of the plan, such as "  vda     20 -> 30 GiB now". */
void change_describe(struct change *change, const char *what, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* Returns a text such as "20 -> 30 GiB". */
const char *change_format_transition(const char *old, const char *new);

#endif
