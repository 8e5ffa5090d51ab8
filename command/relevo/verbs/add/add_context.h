/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The options of `relevo add`, and the VM that it is creating. */
#ifndef RELEVO_ADD_CONTEXT_H
#define RELEVO_ADD_CONTEXT_H

#include "cli/common.h"
#include "guest/firmware_store.h"
#include "guest/guest.h"
#include "net/prefix.h"
#include "remote/plan.h"
#include "storage/storage.h"
#include "verbs/add/ovf.h"

struct add_options {
	const char *image, *iso, *cdrom, *from, *import, *like, *key, *user_data;
	bool adopt, uefi, secure_boot, tpm, pin, no_start;
	const char *xen;
	const char *home, *hosts, *group, *directory, *bridge, *system, *cpu;
	const char *zone, *apart, *priority, *check;
	const char *size_text, *memory_text, *max_memory_text;
	long long max_memory;   /* bytes; 0: not given */
	long long size, memory; /* bytes; 0: as the image or the model has it */
	long vcpus;             /* 0: likewise */
	struct prefix address, gateway;
};
extern struct add_options add_options;

/* What a new disk is copied from. */
struct disk_source {
	const char *name; /* as the user or the definition has it; NULL for an empty disk */
	const char *path, *format; /* as qemu-img takes them */
	struct words arguments;    /* by which qemu opens all of it, on the host that has it */
	const char *snapshot;      /* one of its internal snapshots, or NULL */
	long long size;            /* bytes */
};

/* A disk of the new VM, or its firmware store. */
struct add_disk {
	struct new_disk target;
	struct disk_source source;
};

/* A file with an existing VM's UEFI variables or TPM state, on the host that has the VM. */
struct firmware_source {
	const char *name; /* in the firmware store; NULL if there is no such file */
	const char *path;
};

/* The image of a CD in a package. Each host gets a copy. */
struct packaged_cd {
	const char *source;     /* the file that has it */
	long long offset, size; /* bytes */
	const char *hash;       /* the beginning of its SHA-256 */
	const char *path;       /* of the copies; NULL if the package lacks the image */
};

/* A VM that an xl file describes. */
struct xl_source {
	const char *file;       /* NULL for any other VM */
	const char *name;       /* by which xl knows it */
	struct words autostart; /* the entries by which xendomains starts it */
};

struct add {
	const char *name;
	struct guest guest;
	struct plan plan;
	struct add_disk disk[GUEST_MIRRORS]; /* the VM's disks, and then its firmware store */
	int disks;
	struct add_disk *store; /* NULL for a VM without UEFI and TPM */
	struct storage_choice storage;
	enum host_list_kind host_list;
	const char *zone;     /* of all its hosts, or "" */
	const char *home;     /* the preferred node */
	const xmlNode *model; /* the VM whose options are copied; or NULL */
	long long memory;     /* bytes */
	long vcpus;
	char uuid[37];
	const char *mac;
	const char *bridge;     /* the network of a generated card: see guest/bridges.h */
	struct words networks;  /* of all cards that are plugged in */
	const char *variables;  /* the file of its UEFI variables, or NULL */
	bool cannot_migrate;    /* live; a note has the reason */
	struct words notes;     /* what the user should know before agreeing */
	struct words capacity;  /* what the scheduler says about N+1 */
	struct words resources; /* the ids of the VM and of its clones */
	const struct words *keys;
	bool has_binary_user_data;
	const char *definition; /* the domain XML */
	const char *cib_xml;    /* the new CIB entries */
	const char *cib_xpath;  /* matches all of these entries */

	/* Of an imported VM: its definition or its package, and its previous state. */
	const char *source_xml;
	const struct ovf *ovf;
	struct packaged_cd cd[OVF_CDS];
	struct xl_source xl;
	struct firmware_source firmware[FIRMWARE_ITEMS];
	bool was_running, was_autostarted;
};

/* True if the VM exists already: in libvirt on this host or another one, or as a file. */
bool add_is_import(void);

bool add_is_xen(const struct add *add);

/* The operating system, by its name in virt-install. */
const char *add_choose_system(const struct add *add);

/* True for Windows before Vista, which needs IDE. */
bool add_lacks_ahci(const struct add *add);

/* Gives a device its place in the boot order. Does nothing for 0. */
void add_set_boot_order(xmlNode *device, int place);

/* Refuses an existing VM of another hypervisor than that of the hosts. */
enum exit_code add_check_source_type(const struct add *add, const xmlNode *domain);

/* Appends a disk. Reports that there are too many, and returns NULL. */
struct add_disk *add_append_disk(struct add *add);

/* The number of disks, including the firmware store. */
int add_count_volumes(const struct add *add);

/* True if an existing LVM volume becomes a replica of one of the disks. */
bool add_adopts_volume(const struct add *add);

/* True if the definition of another VM on its hosts has this UUID or MAC address. */
bool add_is_in_use(const struct add *add, const char *identifier);

/* Reserves a UUID or a MAC address of the source against a simultaneous add. False if it is in use.
 */
bool add_claim(struct add *add, const char *identifier);

/* The path of a file in the directory of --import. */
const char *add_beside_import(const char *name);

/* Adds a note, such as a setting that is dropped or changed. */
void add_note(struct add *add, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* True with --pin, and for a copy of a pinned VM that has no failover either. */
bool add_is_pinned(const struct add *add);

#endif
