/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A domain is a guest of a hypervisor, known by its UUID or, without one, by its name. A guest of
 * this node runs if its qemu process (qemu.h) or its domain in Xen (xen.h) is there; libvirt is
 * asked only in which state it is. Of a guest on another host libvirt says both.
 */
#ifndef RELEVO_DOMAIN_H
#define RELEVO_DOMAIN_H

#include <stdbool.h>

#include "base/deadline.h"
#include "base/process.h"
#include "base/state.h"
#include "guest/guest_claim.h"
#include "guest/guest_status.h"
#include "guest/xen.h"

/* What was observed of a guest. The table in domain_condition.h explains the terms. */
struct domain_evidence {
	bool local;                /* it is of qemu or Xen on this node */
	bool starting, kept, left; /* `kept` and `left` are about libvirt's file */
	int process;               /* if local: its pid or number, 0 for none, -errno for unseen */
	bool shut_down;            /* qemu says so, and no daemon runs that would end it */
	bool in_xen, moving;       /* Xen has its domain; as during a migration */
	struct xen_state xen;      /* if in_xen */
	struct domain_status file; /* its state is empty if there is none */
	int asked;                 /* 0: libvirt was not; 1: `answer` is set; -errno: no answer */
	struct domain_status answer; /* libvirt's state and reason, or "absent" */
};

#define DOMAIN_WHY_MAX 1024

struct domain {
	const char *uri;   /* libvirt connection URI */
	const char *guard; /* as in child.h */
	/* Until then a libvirtd that is away may come back; zero: it is not waited for. */
	struct deadline patience;
	char name[DOMAIN_NAME_MAX];
	char uuid[37];                   /* lower case, or empty */
	char kept_uri[256];              /* after domain_recall(): the URI under which it ran */
	struct process process;          /* qemu's, as last seen; pid 0: none */
	int xen;                         /* its number in Xen, as last seen; 0: none */
	bool starting;                   /* state knows of a start, and not how it ended */
	bool inherited;                  /* it is ours, though its tag names another resource */
	char owner[256];                 /* the other resource that runs a guest of this name */
	bool from_file;                  /* this action has read name and UUID from its file */
	const char *disks;               /* ... and these, as helper_xml.c lists them; or NULL */
	char since[PROBLEM_TIME_MAX];    /* when its problem began, after domain_remember() */
	char why[DOMAIN_WHY_MAX];        /* the reason of the last failure */
	struct domain_evidence evidence; /* as last seen */
};

#endif
