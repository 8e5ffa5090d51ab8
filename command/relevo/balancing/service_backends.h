/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The servers that a service's setting `to` selects among the cluster's VMs and elsewhere. Pure. */
#ifndef RELEVO_SERVICE_BACKENDS_H
#define RELEVO_SERVICE_BACKENDS_H

#include "balancing/service_settings.h"
#include "cli/common.h"

struct backend {
	const char *name;        /* of the server in HAProxy's file; unique */
	const char *host, *port; /* an address, or a name that HAProxy resolves */
	const char *vm;          /* NULL for a server outside the cluster */
	bool needs_lookup;       /* `host` is a name */
	const char *fallback;    /* the last known address of that name, or NULL */
	struct backend *next;
};

struct backends {
	struct backend *first;
	struct words names;
	struct words unmatched; /* the patterns that select no VM */
};

/* `leaving` is a VM that is left out, or NULL. */
struct backends backends_find(
	const xmlNode *cib, const struct service_settings *settings, const char *leaving);

/* True if a list such as "web*:80,db:80" selects the VM. */
bool backends_select(const char *targets, const char *vm);

/* The address that the CIB has for a VM, or NULL. */
const char *backends_vm_address(const xmlNode *vm);

#endif
