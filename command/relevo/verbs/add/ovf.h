/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Reads the descriptor of an OVF package (DMTF DSP0243), with the extensions of VMware and
 * VirtualBox. Pure.
 */
#ifndef RELEVO_OVF_H
#define RELEVO_OVF_H

#include <stdbool.h>
#include <stddef.h>

#define OVF_MAX   (8 << 20)
#define OVF_DISKS 16
#define OVF_NICS  16

struct ovf_disk {
	char file[256];      /* a name without a directory; "" for an empty disk */
	long long file_size; /* bytes; 0: not given */
	long long capacity;  /* bytes; 0: not given */
	bool is_compressed;  /* with gzip */
};

struct ovf_nic {
	char mac[18];      /* or "" */
	const char *model; /* of libvirt, for which the system has a driver */
};

struct ovf {
	long long memory; /* bytes; 0: not given */
	long vcpus;       /* 0: not given */
	bool uefi, secure_boot, tpm, is_windows;
	struct ovf_disk disk[OVF_DISKS];
	struct ovf_nic nic[OVF_NICS];
	int disks, nics;
};

/* Returns NULL, or why the VM cannot be imported. The text may come from anywhere. */
const char *ovf_parse(const char *text, size_t size, struct ovf *ret);

#endif
