/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What differs between KVM and Xen, and which of them a host, a VM or a definition has. */
#ifndef RELEVO_HYPERVISOR_H
#define RELEVO_HYPERVISOR_H

#include "cli/common.h"
#include "guest/guest.h"
#include "guest/vm_definition.h"
#include "remote/host_facts.h"

/* Debian's package grub-xen-host has the kernels with which PV and PVH guests start. */
#define XEN_GRUB_DIRECTORY "/usr/lib/grub-xen/"

enum hypervisor_feature {
	FEATURE_CPU_MODEL,
	FEATURE_FIRMWARE_STATE, /* UEFI variables that last, Secure Boot and a TPM */
	FEATURE_OPTIONAL_MEDIUM,
	FEATURE_IMAGE_GROWTH,    /* of a file, while the VM runs */
	FEATURE_IMAGE_MIGRATION, /* live, with a disk in a file */
	FEATURE_HIDDEN_GROWTH,   /* a running VM sees a larger volume only when it is told to */
	HYPERVISOR_FEATURES
};

struct hypervisor {
	const char *name; /* for messages */
	const char *uri;
	const char *domain_type; /* KVM also runs the type "qemu" */
	const char *disk_driver;
	const char *disk_bus, *disk_prefix; /* of a paravirtual disk */
	const char *image_format;           /* of a new file, and the suffix of its name */
	const char *nic_model;              /* NULL: the hypervisor chooses */
	const char *mac_prefix;

	/* Functions of remote/scripts. Those of both hypervisors take the same arguments. */
	const char *grow_disk, *announce_size, *remove_domain_state;

	const char *lacks[HYPERVISOR_FEATURES]; /* why, as a clause; NULL if it has the feature */
};

extern const struct hypervisor hypervisor_kvm, hypervisor_xen;

/* These are pure. A URI that is not Xen's, or a definition that is not, counts as KVM's. */
const struct hypervisor *hypervisor_of_uri(const char *uri);
const struct hypervisor *hypervisor_of_host(const struct host_facts *facts);
const struct hypervisor *hypervisor_of_domain(const xmlNode *domain);

/* Of the host on which this command runs. */
const struct hypervisor *hypervisor_of_this_host(void);

/* The URI that the agent of a VM's resource uses, and the path of its file or "". */
const char *hypervisor_resource_uri(const xmlNode *primitive);
const char *hypervisor_resource_file(const xmlNode *primitive);

/* The file of a VM's resource (or NULL) as one of the hosts of `guest` has it, or ""; and its
 * model, or NULL. */
const char *guest_resource_file(const struct guest *guest, int host, const xmlNode *primitive);
const struct vm_definition *guest_resource_definition(
	const struct guest *guest, int host, const xmlNode *primitive);

/* Of any VM in the CIB, by its parameters or by its file on the hosts of `guest`. */
const struct hypervisor *hypervisor_of_resource(
	const struct guest *guest, const xmlNode *primitive);

/* Of the VM's hosts, the one on which this command runs, or else the first. */
const struct host_facts *guest_nearest_host(const struct guest *guest);

/* The host that creates or changes a disk of a VM on shared storage. */
const char *guest_choose_writer(const struct guest *guest);

/* Of this VM. One that is not in the CIB has that of this host, or else of its first host. */
const struct hypervisor *guest_hypervisor(const struct guest *guest);

/* Those of the VM's hosts that run its hypervisor. */
struct words hypervisor_list_hosts(const struct guest *guest);

/* Refuses a host that does not run the VM's hypervisor. */
enum exit_code hypervisor_check_host(const struct guest *guest, const struct host_facts *facts);

/* Refuses `request`, such as "--tpm", if the VM's hypervisor lacks the feature. */
enum exit_code hypervisor_require(
	const struct guest *guest, enum hypervisor_feature feature, const char *request);

bool hypervisor_is_xen_grub(const char *kernel);

/* The first name from "xvdFIRST" to "xvdLAST" whose letter no drive has, or NULL. */
const char *hypervisor_free_xen_target(const xmlDoc *definition, char first, char last);

/* True if the file of a resource (or NULL) is an xl configuration. */
bool guest_has_xl_file(const struct guest *guest, const xmlNode *primitive);

#endif
