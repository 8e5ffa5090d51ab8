/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The VM that an OVF package describes. */
#ifndef RELEVO_OVF_VM_H
#define RELEVO_OVF_VM_H

#include <stdbool.h>

#include "cli/words.h"

#define OVF_DISKS 16
#define OVF_CDS   4
#define OVF_NICS  16

/* Where a device is attached. Each number is -1 if the package does not give it. */
struct ovf_slot {
	const char *instance; /* its InstanceID */
	int controller;       /* the position of its controller among the items */
	long long bus_type;   /* the controller's ResourceType */
	long long bus;        /* the controller's address */
	long long unit;       /* its address on the controller */
	int boot;             /* its place in the boot order, from 1; 0: it does not boot */
};

/* A disk, or a CD drive with an image. */
struct ovf_disk {
	struct ovf_slot slot;
	char file[256];      /* a name without a directory; "" for an empty disk */
	long long file_size; /* bytes; 0: not given */
	long long capacity;  /* bytes; 0: not given */
	bool is_compressed;  /* with gzip */
};

struct ovf_nic {
	struct ovf_slot slot;
	char mac[18];        /* or "" */
	const char *network; /* or "" */
	const char *model;   /* of libvirt, for which the system has a driver */
	bool is_connected;   /* at power-on */
};

/* Disks, CDs and cards are in the order of their addresses. */
struct ovf {
	long long memory; /* bytes; 0: not given */
	long vcpus;       /* 0: not given */
	long cores;       /* of each socket, a divisor of `vcpus`; 0: not given */
	bool uefi, secure_boot, tpm, is_windows;
	bool lacks_ahci; /* Windows before Vista */
	struct ovf_disk disk[OVF_DISKS], cd[OVF_CDS];
	struct ovf_nic nic[OVF_NICS];
	int disks, cds, nics;
	struct words devices, properties; /* the names of what the VM loses */
};

#endif
